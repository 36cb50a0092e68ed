#include "workflow/run/addressing/unfit_messages.h"

#include <inttypes.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/storage/unknown.h"

/* It is no idempotency key, but only a name by which an operator settles the entry. */
static struct bytes key_of(struct decide *decide, const struct run *run, uint64_t sum)
{
    char id[37];
    id128_format(run->id, id);
    return wf_text(decide, "%s/message/%016" PRIx64, id, sum);
}

static uint64_t signal_sum(struct bytes signal)
{
    uint64_t sum[2];
    wf_event_sum(signal, sum);
    return sum[0];
}

static enum pawl_error entry_add(struct decide *decide, struct run *run, const struct task *task,
                                 struct bytes type, uint64_t sum)
{
    if (decide->context->level < LEVEL_MEANT_MESSAGES || run->reliving != nullptr)
        return PAWL_OK;

    const struct unknown_step entry = {.task = task->pointer,
                                       .type = type,
                                       .key = key_of(decide, run, sum),
                                       .cause = LISTED_UNFIT};
    return wf_unknown_add(decide, run, &entry);
}

enum pawl_error wf_unfit_type_list(struct decide *decide, struct run *run, const struct task *task,
                                   struct bytes type)
{
    return entry_add(decide, run, task, type, wf_sum(0, type));
}

enum pawl_error wf_unfit_signal_list(struct decide *decide, struct run *run,
                                     const struct task *task, struct bytes signal)
{
    return entry_add(decide, run, task, value_map_string(signal, BYTES_LITERAL("type")),
                     signal_sum(signal));
}

enum pawl_error wf_unfit_signal_unlist(struct decide *decide, struct run *run, struct bytes signal)
{
    if (run->row.unknown_count == 0)
        return PAWL_OK;

    const struct bytes key = key_of(decide, run, signal_sum(signal));
    return wf_unknown_change(decide, run, key, UNKNOWN_COMPLETED);
}
