#include "workflow/run/forms/open_tasks.h"

#include "proto/value/counted.h"
#include "proto/value/handle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/forms/revision.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/run/repair/variables.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/value.h"

/* Makes the step's arguments with the shown parts of `computed`. */
static enum pawl_error arguments_merge(struct decide *decide, struct run *run,
                                       const struct step_row *step, struct bytes computed,
                                       struct bytes *merged_out)
{
    struct bytes old = step->arguments;
    struct node_pair argument;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &old));

    const struct counted map = counted_map(decide->scratch);
    for (struct node_pairs at = node_pairs_of(old); node_pair_next(&at, &argument);) {
        const struct bytes renewed = value_map_part(computed, argument.key);
        const bool is_renewed = wf_argument_is_shown(argument.key) && renewed.size > 0;
        pack_string(decide->scratch, argument.key);
        pack_value(decide->scratch, is_renewed ? renewed : argument.value);
    }
    counted_close(map);
    return wf_scratch_take(decide, map.head, merged_out);
}

/* Returns PAWL_E_INVALID if the task cannot open with the computed arguments. */
static enum pawl_error arguments_renew(struct decide *decide, struct run *run,
                                       struct step_row *step, struct bytes computed)
{
    struct human_task unused;
    struct bytes merged;
    if (value_kind_of(computed) != VALUE_MAP)
        return PAWL_E_INVALID;

    TRY(arguments_merge(decide, run, step, computed, &merged));
    if (value_has_handle(merged))
        return PAWL_E_INVALID;
    TRY(wf_human_arguments_read(decide->arena, merged, &unused, NULL));
    TRY(wf_task_choices_check(merged, NULL));
    return wf_step_give(decide, run, merged, step);
}

enum pawl_error wf_open_tasks_follow(struct decide *decide, struct run *run, struct bytes given)
{
    struct setting context = {.before = {NULL, 0}};

    for (struct token *token = run->tokens; token != NULL; token = token->next) {
        struct step_row *step = &token->row.awaited;
        struct bytes computed;
        if (!step->is_human || !step_is_awaited(step))
            continue;

        TRY(wf_arguments_after_set(decide, run, token, given, &context, &computed));
        const enum pawl_error error =
            computed.size > 0 ? arguments_renew(decide, run, step, computed) : PAWL_OK;
        if (error != PAWL_E_INVALID) {
            TRY(error);
            continue;
        }

        run->warning.reason = "arguments-computed";
        run->warning.message =
            wf_text(decide,
                    "the human task '%.*s' still shows the old values, because its arguments "
                    "cannot be computed from the new ones; correct the variables",
                    TEXT_OF(run->definition->tasks[step->task]->name));
    }
    return PAWL_OK;
}
