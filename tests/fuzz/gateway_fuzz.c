/* An HTTP request, "METHOD TARGET", header lines, an empty line and a body, goes through the
 * gateway's header parsers, its router, and the validation against its real document. */
#include <assert.h>

#include "programs/common/admin/ticket.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/openapi/document.h"
#include "programs/gateway/openapi/input.h"
#include "programs/gateway/workers/report_repair.h"
#include "proto/base/utf8.h"
#include "proto/messages/fence_text.h"
#include "proto/text/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { HEADERS_MAX = 16 };

struct headers {
    const char *names[HEADERS_MAX], *values[HEADERS_MAX];
    size_t count;
};

static const char *header_find(void *user, const char *name)
{
    const struct headers *headers = user;
    for (size_t i = 0; i < headers->count; i++)
        if (strcmp(headers->names[i], name) == 0)
            return headers->values[i];
    return NULL;
}

static void field_parse(char *value)
{
    static const uint8_t key[TICKET_KEY_BYTES];
    struct ticket ticket;
    struct msg_fence fence;
    assert(field_weight(value, "application/json") <= 1000);
    assert(field_bearer(value).size <= strlen(value));
    assert(field_host_name(value).size <= strlen(value));
    assert(!ticket_read(field_cookie(value, "session"), TICKET_SESSION, key, &ticket));
    (void)fence_parse(bytes_string(value), &fence);
    (void)field_wait_s(value);
    (void)field_is_token(value);
    tokens_mask(value);
}

static void input_check(const struct route *route, const struct input *input)
{
    for (uint32_t i = 0; i < route->operation->parameter_count; i++) {
        assert(input->parameters[i] != NULL || !route->operation->parameters[i].is_required);
        assert(utf8_is_valid(bytes_string(input->parameters[i])));
    }
}

/* The repair of a batch of reports changes nothing in a body that needs none. */
static void repair_check(struct bytes body, struct arena *arena)
{
    struct report_repairs repairs = {.body = {0}};
    struct buffer value = {0};
    report_repair(body, arena, &repairs);
    if (json_read(body, NULL, &value, NULL) == PAWL_OK &&
        memmem(body.data, body.size, "\\u0000", strlen("\\u0000")) == NULL)
        assert(bytes_equal(buffer_bytes(&repairs.body), body));
    buffer_done(&repairs.body);
    buffer_done(&value);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct api api;
    struct arena arena = {0};
    struct headers headers = {0};
    struct input input = {0};
    struct route route;
    struct pawl_diag diag = {0};
    if (api.operation_count == 0)
        assert(api_init(&api, api_fragments, NULL) == PAWL_OK);
    struct bytes rest = bytes_of(data, size), target = text_split(&rest, '\n');
    const char *method = arena_string(&arena, text_split(&target, ' '));
    const struct bytes path = text_split(&target, '?');
    for (struct bytes line; headers.count < HEADERS_MAX && (line = text_split(&rest, '\n')).size;) {
        headers.names[headers.count] = arena_string(&arena, text_split(&line, ':'));
        headers.values[headers.count++] = arena_string(&arena, text_trim(line));
        field_parse(arena_string(&arena, line));
    }
    const struct message message = {target, header_find, &headers, rest};
    enum pawl_error error = route_find(&api, method, path, &arena, &route, &diag);
    if (error == PAWL_OK && route.operation != NULL) {
        error = input_read(&route, &message, &arena, &input, &diag);
        if (error == PAWL_OK)
            input_check(&route, &input);
    }
    assert(error == PAWL_OK || (pawl_error_http(error) / 100 == 4 && diag.text[0] != '\0'));
    repair_check(rest, &arena);
    input_done(&input);
    arena_done(&arena);
    return 0;
}
