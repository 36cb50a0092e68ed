#include "programs/cli/repair/consequence_view.h"

#include <stdio.h>

#include "programs/common/shell/print.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/migration/changed_inputs.h"
#include "workflow/tasks/kinds.h"

static const char input_remedy[] =
    "a task passes its input on with \"output: { as: $input }\"; any task can read $context\n";

static bool is_kind(struct bytes consequence, const char *kind)
{
    return bytes_equal(value_map_string(consequence, BYTES_LITERAL("kind")), bytes_string(kind));
}

void consequences_print(struct bytes answer)
{
    bool has_changed_input = false, has_missing_value = false, is_renewable = false;
    struct node_elements all =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("consequences")));
    for (struct bytes each; node_element_next(&all, &each);) {
        const struct bytes due = value_map_string(each, BYTES_LITERAL("dueAt"));
        has_changed_input |= is_kind(each, "input-changed");
        has_missing_value |= is_kind(each, "value-missing");
        is_renewable |= value_map_is_true(each, BYTES_LITERAL("renewable"));

        if (is_kind(each, "input-changed") || is_kind(each, "deadline-expired") ||
            is_kind(each, "value-missing") || is_kind(each, "approval-skipped"))
            fputs("warning: ", stdout);
        text_print(stdout, value_map_string(each, BYTES_LITERAL("message")));
        if (due.size > 0 && !is_kind(each, "deadline-expired"))
            printf(", %.*s", TEXT_OF(due));
        putchar('\n');
    }

    if (has_changed_input)
        fputs(input_remedy, stdout);
    if (has_missing_value)
        puts("to supply a field, give --variables '{\"request\": {\"KEY\": VALUE}}' to the "
             "migration, or to 'pawl wf set' after it");
    if (is_renewable)
        puts("to apply the new deadlines, migrate with --renew-deadlines");
}

void changed_inputs_warn(const char *path, struct bytes old_source, struct bytes new_source)
{
    struct arena arena = {.limit = 0};
    struct definition *from = NULL, *to = NULL;
    struct changed_input *each = NULL;
    struct counterparts tasks;
    struct pawl_diag diag;
    const bool is_compared =
        definition_read(old_source, task_kinds, &from, &diag) == PAWL_OK &&
        definition_read(new_source, task_kinds, &to, &diag) == PAWL_OK &&
        bytes_equal(from->name, to->name) &&
        counterparts_find(from, to, bytes_of(NULL, 0), &arena, &tasks, &diag) == PAWL_OK &&
        changed_inputs_find(&tasks, &arena, &each) == PAWL_OK;

    for (; is_compared && each != NULL; each = each->next) {
        fprintf(stderr, "%s: warning: ", path);
        text_print(stderr, each->message);
        fprintf(stderr, "\n%s", each->next == NULL ? input_remedy : "");
    }

    definition_free(from);
    definition_free(to);
    arena_done(&arena);
}
