/* pawl def graph: draws a definition. */
#include <stdio.h>

#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/lint.h"
#include "programs/common/shell/print.h"
#include "proto/value/value.h"
#include "workflow/definition/analysis/chart.h"
#include "workflow/definition/definition.h"

enum exit_code chart_run(const struct arguments *arguments)
{
    struct buffer chart = {.limit = 0}, value = {.limit = 0};
    struct definition *definition = definition_of(arguments, arguments->words[0]);
    if (definition == NULL)
        return EXIT_FAILED;
    chart_write(definition, &chart);
    pack_string(&value, buffer_bytes(&chart));
    if (wants_json(arguments))
        json_print(buffer_bytes(&value));
    else
        fwrite(chart.data, 1, chart.size, stdout);
    buffer_done(&chart);
    buffer_done(&value);
    definition_free(definition);
    return EXIT_OK;
}
