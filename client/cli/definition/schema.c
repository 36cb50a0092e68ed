/* pawl def schema: what a definition can be, for editors. */
#include <stdio.h>

#include "client/cli/definition/commands.h"
#include "client/shell/print.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"

extern const uint8_t definition_schema[]; /* definition.schema.yaml, which the build packs */
extern const size_t definition_schema_size;

enum exit_code schema_run(const struct arguments *arguments)
{
    struct arena arena = {.limit = 0};
    struct buffer value = {.limit = 0}, text = {.limit = 0};
    struct pawl_diag diag = {.line = 0};
    const enum pawl_error error = yaml_read(bytes_of(definition_schema, definition_schema_size),
                                            &value_limits_default, &arena, &value, NULL, &diag);
    if (error == PAWL_OK) {
        json_write(buffer_bytes(&value), JSON_INDENTED, &text);
        printf("%.*s\n", (int)text.size, (const char *)text.data);
    }
    buffer_done(&text);
    buffer_done(&value);
    arena_done(&arena);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, diag.text, NULL);
}
