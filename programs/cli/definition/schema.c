/* pawl def schema: what a definition can be, for editors. */
#include <stdio.h>

#include "programs/cli/definition/commands.h"
#include "programs/common/authoring/authoring.h"
#include "programs/common/shell/print.h"
#include "proto/text/json.h"

enum exit_code schema_run(const struct arguments *arguments)
{
    struct buffer value = {.limit = 0}, text = {.limit = 0};
    struct pawl_diag diag = {.line = 0};
    const enum pawl_error error = authoring_schema(&value, &diag);
    if (error == PAWL_OK) {
        json_write(buffer_bytes(&value), JSON_INDENTED, &text);
        printf("%.*s\n", (int)text.size, (const char *)text.data);
    }
    buffer_done(&text);
    buffer_done(&value);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, diag.text, NULL);
}
