/* A schema and a value in JSON, [schema, value]: what is a schema is held against the value, which
 * fits, does not, or takes more than there is. */
#include <assert.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "workflow/schema/schema.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct arena arena = {.limit = (size_t)8 << 20};
    struct buffer both = {.limit = 0};
    struct value_head head;
    struct bytes schema, value;
    struct pawl_diag diag = {.text = ""};
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = &arena, .fuel = &fuel};
    if (json_read(bytes_of(data, size), NULL, &both, NULL) == PAWL_OK) {
        struct value_cursor cursor = value_cursor_of(buffer_bytes(&both));
        if (value_next(&cursor, &head) == PAWL_OK && head.kind == VALUE_ARRAY && head.count == 2 &&
            value_take(&cursor, &schema) == PAWL_OK && value_take(&cursor, &value) == PAWL_OK &&
            schema_check(schema, &means, &diag) == PAWL_OK) {
            const enum pawl_error error = schema_hold(schema, value, &means, &diag);
            assert(error == PAWL_OK || error == PAWL_E_EXPRESSION || error == PAWL_E_LIMIT);
            assert(error == PAWL_OK || diag.text[0] != '\0');
        }
    }
    buffer_done(&both);
    arena_done(&arena);
    return 0;
}
