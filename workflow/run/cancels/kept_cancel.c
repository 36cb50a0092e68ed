#include "workflow/run/cancels/kept_cancel.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"

bool wf_cancel_can_be_kept(const struct decide *decide, const struct run *run)
{
    if (run->reliving != nullptr)
        return value_map_is_true(run->reliving->event->value, BYTES_LITERAL("kept"));
    return run->definition->is_code && decide->context->level >= LEVEL_KEPT_CANCELS;
}

enum pawl_error wf_cancel_keep(struct decide *decide, struct run *run)
{
    struct journal_event *event = &run->events[run->event_count - 1];
    assert(event->kind == EV_CONTROLLED);

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 1);
    pack_text(decide->scratch, "kept");
    pack_bool(decide->scratch, true);
    run->row.is_cancel_kept = true;
    return wf_scratch_take(decide, begin, &event->value);
}

bool wf_kept_cancel_has_ended_child(const struct decide *decide, const struct run *run)
{
    const struct command *command = decide->command;
    return run->row.is_cancel_kept && command->kind == CMD_STEP_REPORT && command->is_irrevocable &&
           bytes_equal(command->report.fault.type, BYTES_LITERAL(PROBLEM_TYPE_CANCELLED));
}
