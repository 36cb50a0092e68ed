/* pawl def diff: what another version of a definition changes. */
#include <stdio.h>

#include "programs/cli/definition/commands.h"
#include "programs/cli/definition/lint.h"
#include "programs/cli/repair/consequence_view.h"
#include "programs/common/shell/print.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/reasons/reasons.h"
#include "proto/value/value.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/migration/version_check.h"

static bool is_empty(struct bytes list)
{
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    return value_next(&cursor, &head) != PAWL_OK || head.count == 0;
}

static void difference_print(struct bytes difference, const struct definition *to)
{
    static const struct column changes[] = {
        {"CHANGE", "change"}, {"TASK", "task"}, {"FROM", "from"}, {"PARTS", "parts"}, {0}};
    static const struct column refusals[] = {{"AT", "task"}, {"REASON", "because"}, {0}};
    const struct bytes changed = value_map_part(difference, BYTES_LITERAL("changes"));
    const struct bytes refused = value_map_part(difference, BYTES_LITERAL("refusals"));
    const struct bytes version = definition_version(to);
    if (is_empty(changed)) {
        printf("the tasks are identical\n");
        return;
    }
    table_print(changed, changes);
    printf(is_empty(refused) ? "\nruns can migrate to %.*s from any task\n"
                             : "\nruns cannot migrate to %.*s while they are at these tasks:\n",
           (int)version.size, (const char *)version.data);
    if (!is_empty(refused))
        table_print(refused, refusals);

    const char *hint = NULL;
    struct node_elements blockers = node_elements_of(refused);
    for (struct bytes blocker; hint == NULL && node_element_next(&blockers, &blocker);)
        hint = hint_for_reason((struct reason){REASON(MIGRATION_BLOCKED).name, blocker});
    hint_print(hint);
    consequences_print(difference);
}

enum exit_code difference_run(const struct arguments *arguments)
{
    struct arena arena = {.limit = 0};
    struct buffer difference = {.limit = 0};
    struct definition *from = definition_of(arguments, arguments->words[0]);
    struct definition *to = definition_of(arguments, arguments->words[1]);
    enum exit_code code = EXIT_FAILED;
    if (from != NULL && to != NULL) {
        const enum pawl_error error = versions_compare(from, to, &arena, &difference);
        code = error == PAWL_OK ? EXIT_OK : error_print(arguments, error, NULL, NULL);
    }
    if (code == EXIT_OK && wants_json(arguments))
        answer_json_print(arguments, API_DefinitionDiff, buffer_bytes(&difference));
    else if (code == EXIT_OK)
        difference_print(buffer_bytes(&difference), to);
    buffer_done(&difference);
    arena_done(&arena);
    definition_free(from);
    definition_free(to);
    return code;
}
