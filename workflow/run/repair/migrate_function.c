#include "workflow/run/repair/migrate_function.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/repair/migrate_data.h"

enum { FUNCTION_FRAMES = 2 }; /* of the workflow and of `pawl.code`; the turn step is inside */

/* Returns NULL if the run can migrate. */
static const char *obstacle_find(const struct decide *decide, const struct run *run,
                                 const struct definition *to)
{
    const struct msg_control *control = &decide->command->control;
    const struct code_row *code = run_code(&run->row);
    if (!run->definition->is_code || !to->is_code)
        return "only one of the two versions is a function";
    if (code != NULL && code->turn_count > 0)
        return "its function has already run";
    if (!run_status_is_open(run->row.status))
        return "it has failed";
    if (control->input.size > 0 || control->map.size > 0)
        return "a function takes neither a new input nor a task map";
    if (control->renews_deadlines)
        return "the deadlines of a function cannot be renewed";
    return NULL;
}

/* The task then schedules another turn step, whose type has the new version. A worker that has the
 * old step cannot have caused an effect, because a turn is recorded before its operations run. */
static enum pawl_error turn_revoke(struct decide *decide, struct run *run, struct token *token)
{
    assert(token->frames[FUNCTION_FRAMES].task == CODE_TURN);
    TRY(wf_token_interrupt(decide, run, token));
    while (token->frame_count > FUNCTION_FRAMES)
        TRY(wf_frame_pop(decide, run, token));

    wf_token_wait(token, BRANCH_LISTENING);
    return PAWL_OK;
}

enum pawl_error wf_function_migrate(struct decide *decide, struct run *run,
                                    const struct definition *to)
{
    const char *obstacle = obstacle_find(decide, run, to);
    if (obstacle != NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(FOLLOWS_FUNCTION),
                         "the run cannot migrate to version %.*s: %s; nothing was changed; keep a "
                         "worker for version %.*s until the run finishes or continues",
                         TEXT_OF(to->version), obstacle, TEXT_OF(run->row.version));
    if (!run->definition->reads_starter)
        TRY(wf_starter_require(decide, &run->row, to));

    /* No task needs mapping, since the fixed tasks have the same numbers in all functions. */
    assert(run->tokens != NULL && run->tokens->next == NULL && run->undo_count == 0);
    if (run->tokens->frame_count > FUNCTION_FRAMES)
        TRY(turn_revoke(decide, run, run->tokens));
    return wf_version_change(decide, run, to);
}
