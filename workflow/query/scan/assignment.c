#include "workflow/query/scan/assignment.h"

#include "proto/messages/fence_text.h"
#include "proto/messages/traceparent.h"
#include "proto/value/counted.h"
#include "workflow/time/time.h"

static void deadline_pack(uint64_t deadline_ms, uint64_t clock_ms, struct buffer *out)
{
    pack_text(out, "deadline");
    if (deadline_ms == 0) {
        pack_null(out);
        pack_text(out, "timeoutMs");
        pack_null(out);
        return;
    }
    time_pack(deadline_ms * 1000, out);
    pack_pair_unsigned(out, "timeoutMs", deadline_ms > clock_ms ? deadline_ms - clock_ms : 0);
}

void wf_assignment_pack(const struct msg_handout *step, uint64_t clock_ms, struct buffer *out)
{
    char traceparent[TRACEPARENT_BYTES], fence[FENCE_TEXT_BYTES];
    fence_format(&step->fence, fence);
    traceparent_of_step(step->run, step->step, step->attempt, traceparent);

    const struct counted map = counted_map(out);
    if (step->rules != 0)
        pack_pair_unsigned(out, "rules", step->rules);
    if (step->is_of_function)
        pack_pair_unsigned(out, "now", clock_ms);
    if (step->operation != 0)
        pack_pair_unsigned(out, "operation", step->operation);
    if (step->checkpoint.size > 0) {
        pack_text(out, "checkpoint");
        pack_value(out, step->checkpoint);
    }

    pack_pair_string(out, "fence", bytes_string(fence));
    pack_pair_id(out, "run", step->run);
    pack_pair_unsigned(out, "step", step->step);
    pack_pair_unsigned(out, "attempt", step->attempt);
    pack_pair_string(out, "type", step->type);
    pack_pair_string(out, "namespace", step->namespace_name);
    pack_pair_string(out, "workflowId", step->workflow_id);
    pack_pair_string(out, "idempotencyKey", step->idempotency_key);
    pack_text(out, "input");
    pack_value(out, step->input.size > 0 ? step->input : value_null);
    deadline_pack(step->deadline_ms, clock_ms, out);
    pack_text(out, "atMostOnce");
    pack_bool(out, step->is_at_most_once);
    pack_pair_string(out, "traceparent", bytes_string(traceparent));
    pack_optional_string(out, "baggage", step->baggage);
    counted_close(map);
}
