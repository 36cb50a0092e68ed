#include "workflow/run/warnings/overdue.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/time/time.h"

static uint64_t deadline_us(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    if (row->tokens.count == 0 || tokens[0].frames.count == 0 || run_is_being_cancelled(row))
        return 0;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].undoing.is_for_cancel || tokens[i].undoing.is_for_fault)
            return 0;

    const struct task_frame *workflow = tokens[0].frames.elements;
    if (workflow->timeout_us == 0)
        return row->stopped_deadline_us;

    /* In an open run, that timeout still has its effect. */
    return row->status == RUN_FAULTED ? workflow->timeout_us : 0;
}

uint64_t wf_overdue_us(const struct run_row *row, const struct definition *definition)
{
    /* A migration can have removed the timeout. */
    return definition->tasks[0]->timeout.is_given ? deadline_us(row) : 0;
}

enum pawl_error wf_child_overdue_us(const struct changes *rows, struct id128 parent,
                                    const struct step_row *step, uint64_t *us_out)
{
    *us_out = 0;
    if (!step->is_child || step->is_undo || id128_is_none(step->session))
        return PAWL_OK;

    struct run_row child;
    struct id128 id;
    const enum pawl_error error = find_child(rows, parent, step->session, &id, &child);
    if (error == PAWL_OK && child.status == RUN_FAULTED)
        *us_out = deadline_us(&child);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static bool lacks_renewal(const struct decide *decide, const struct run *run)
{
    const struct command *command = decide->command;
    if (command->kind != CMD_CONTROL || decide->context->level < LEVEL_OVERDUE_RUNS)
        return false;
    if (command->parent.step != 0) /* the parent's command has been checked */
        return false;

    const uint8_t act = command->control.act;
    const bool continues = act == CONTROL_SETTLE
                               ? run->is_reopened || run->has_resolved
                               : act == CONTROL_RETRY || act == CONTROL_SKIP || act == CONTROL_MOVE;
    return continues && !command->control.continues_overdue;
}

static enum pawl_error time_check(struct decide *decide, uint64_t overdue_us, bool is_child)
{
    if (overdue_us == 0 || overdue_us > decide->context->now_us)
        return PAWL_OK;

    const bool is_settlement = decide->command->control.act == CONTROL_SETTLE;
    char at[25];
    time_format(overdue_us, at);
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, DEADLINE_PASSED, named_string("at", at),
                    named_flag("isChild", is_child)),
        "the deadline of %s passed at %s; nothing was changed; if the remaining work "
        "is still wanted, renew the deadline, and otherwise cancel the run%s",
        is_child ? "its child workflow" : "the workflow", at,
        is_settlement ? "; a step can be settled without its result, or after the cancel" : "");
}

enum pawl_error wf_overdue_check(struct decide *decide, const struct run *run, uint64_t overdue_us)
{
    return lacks_renewal(decide, run) ? time_check(decide, overdue_us, false) : PAWL_OK;
}

enum pawl_error wf_child_overdue_check(struct decide *decide, const struct run *run,
                                       const struct step_row *step)
{
    if (run->reliving != nullptr || !lacks_renewal(decide, run))
        return PAWL_OK;

    uint64_t overdue_us;
    TRY(wf_child_overdue_us(&decide->changes, run->id, step, &overdue_us));
    return time_check(decide, overdue_us, true);
}
