#include "node/replica/remote/poll_answer.h"

#include "proto/messages/fence_text.h"
#include "proto/messages/traceparent.h"
#include "workflow/time/time.h"

static void fence_pack(const struct msg_fence *fence, struct buffer *out)
{
    char text[FENCE_TEXT_BYTES];
    fence_format(fence, text);
    pack_text(out, text);
}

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

static void step_pack(const struct msg_handout *step, uint64_t clock_ms, struct buffer *out)
{
    char traceparent[TRACEPARENT_BYTES];
    traceparent_of_step(step->run, step->step, step->attempt, traceparent);
    pack_map(out, step->checkpoint.size > 0 ? 14 : 13);
    if (step->checkpoint.size > 0) {
        pack_text(out, "checkpoint");
        pack_value(out, step->checkpoint);
    }
    pack_text(out, "fence");
    fence_pack(&step->fence, out);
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
}

void poll_answer_pack(const struct poll_answer *answer, struct buffer *out)
{
    pack_map(out, 3);
    pack_text(out, "steps");
    pack_array(out, (uint32_t)answer->step_count);
    for (size_t i = 0; i < answer->step_count; i++)
        step_pack(&answer->steps[i], answer->clock_ms, out);
    pack_text(out, "revoked");
    pack_array(out, (uint32_t)answer->revoked.count);
    for (size_t i = 0; i < answer->revoked.count; i++)
        fence_pack(&answer->revoked.at[i], out);
    pack_pair_unsigned(out, "leaseMs", answer->lease_ms);
}
