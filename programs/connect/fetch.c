#include "programs/connect/fetch.h"

#include <stdio.h>

#include "programs/connect/http/kept.h"
#include "programs/connect/http/resource.h"
#include "proto/base/limits.h"

static bool input_read(struct buffer *input)
{
    uint8_t room[4096];
    size_t size;
    while (!input->is_failed && (size = fread(room, 1, sizeof room, stdin)) > 0)
        buffer_append(input, room, size);
    return !input->is_failed && !ferror(stdin);
}

static enum pawl_error fetch(struct call *call, struct bytes input, struct answer *answer_out)
{
    struct pawl_diag diag = {.line = 0};
    struct request request;
    struct bytes authentication;
    const enum pawl_error error = secrets_fill(call->connector->secrets, NULL, input, &call->arena,
                                               &call->arguments, &call->masks, NULL, &diag);
    if (error == PAWL_E_FORBIDDEN || error == PAWL_E_INVALID)
        return call_refuse(call, "authorization", "%s", diag.text);
    TRY(error);
    TRY(request_read(call, call->arguments, &request, &authentication));
    return resource_fetch(call, &request, authentication, answer_out);
}

enum exit_code fetch_run(const char *allow)
{
    struct connector connector = CONNECTOR_EMPTY;
    struct call call = {.connector = &connector, .is_sealed = true, .arena = {.limit = 64 << 20}};
    struct answer answer = {.status = 0};
    struct pawl_diag diag = {.line = 0};
    struct buffer input = {.limit = DEFINITION_BYTES_MAX};
    enum pawl_error error = reach_read(allow, &connector.reach, &diag);
    if (error == PAWL_OK &&
        (!exchange_begin() || !ending_open(&call.running.ending) || !input_read(&input)))
        error = PAWL_E_NO_MEMORY;
    if (error == PAWL_OK)
        error = fetch(&call, buffer_bytes(&input), &answer);
    if (error == PAWL_OK &&
        fwrite(answer.body.data, 1, answer.body.size, stdout) < answer.body.size)
        error = PAWL_E_IO;
    if (error != PAWL_OK)
        fprintf(stderr, "%s\n",
                error == PAWL_E_EXPRESSION ? call.detail
                : diag.text[0] != '\0'     ? diag.text
                                           : pawl_error_text(error));
    buffer_done(&input);
    arena_done(&call.arena);
    exchange_end(&connector);
    kept_free(&connector);
    reach_done(&connector.reach);
    return error == PAWL_OK ? EXIT_OK : EXIT_FAILED;
}
