/* Any JSON as the description of a service, and as arguments that say where secrets belong: what
 * comes of it is a value, or an error that says why. */
#include <assert.h>

#include "programs/connect/call/secrets.h"
#include "programs/connect/openapi/binding.h"
#include "programs/connect/openapi/operation.h"
#include "proto/text/json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Every other document is the same one. */
static enum pawl_error document_load(void *user, const char *uri, struct api_document *document_out)
{
    *document_out = (struct api_document){uri, *(const struct bytes *)user};
    return PAWL_OK;
}

static void operation_try(struct bytes document)
{
    struct call call = {.connector = NULL};
    struct buffer operation = {0};
    struct request request;
    struct pawl_diag diag = {.text = ""};
    const struct resolver resolver = {&call.arena, document_load, &document, &diag, NULL};
    const enum pawl_error error =
        operation_find(&resolver, (struct api_document){"https://a.example/b/c", document},
                       BYTES_LITERAL("o"), &operation);
    if (error == PAWL_OK) {
        const struct bytes given = value_map_part(document, BYTES_LITERAL("x-parameters"));
        assert(value_check(buffer_bytes(&operation), NULL, &diag) != PAWL_E_INVALID);
        if (binding_request(&call, buffer_bytes(&operation), given, &request) == PAWL_E_EXPRESSION)
            assert(call.detail[0] != '\0');
    } else {
        assert(error == PAWL_E_NO_MEMORY || diag.text[0] != '\0');
    }
    buffer_done(&operation);
    arena_done(&call.arena);
}

static void arguments_try(struct bytes arguments)
{
    struct arena arena = {0};
    struct masks masks = {0};
    struct bytes filled;
    struct pawl_diag diag = {.text = ""};
    if (secrets_fill(NULL, NULL, arguments, &arena, &filled, &masks, NULL, &diag) == PAWL_OK)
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
