/* Any JSON as the description of a service, and as arguments that say where secrets belong: what
 * comes of it is a value, or an error that says why. */
#include <assert.h>

#include "client/connect/call/secrets.h"
#include "client/connect/http/operation.h"
#include "proto/text/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void operation_try(struct bytes document)
{
    struct buffer operation = {0};
    struct pawl_diag diag = {.text = ""};
    const enum pawl_error error =
        operation_find(document, BYTES_LITERAL("o"), "https://a.example/b/c", &operation, &diag);
    if (error == PAWL_OK)
        assert(value_check(buffer_bytes(&operation), NULL, &diag) == PAWL_OK);
    else
        assert(diag.text[0] != '\0');
    buffer_done(&operation);
}

static void arguments_try(struct bytes arguments)
{
    struct arena arena = {0};
    struct masks masks = {0};
    struct bytes filled;
    struct pawl_diag diag = {.text = ""};
    if (secrets_fill(NULL, arguments, &arena, &filled, &masks, &diag) == PAWL_OK)
        assert(value_check(filled, NULL, &diag) == PAWL_OK);
    else
        assert(diag.text[0] != '\0');
    arena_done(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct buffer value = {0};
    if (json_read(bytes_of(data, size), NULL, &value, NULL) == PAWL_OK) {
        operation_try(buffer_bytes(&value));
        arguments_try(buffer_bytes(&value));
    }
    buffer_done(&value);
    return 0;
}
