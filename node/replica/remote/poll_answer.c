#include "node/replica/remote/poll_answer.h"

#include "proto/messages/fence_text.h"
#include "workflow/assignment.h"

static void fence_pack(const struct msg_fence *fence, struct buffer *out)
{
    char text[FENCE_TEXT_BYTES];
    fence_format(fence, text);
    pack_text(out, text);
}

void poll_answer_pack(const struct poll_answer *answer, struct buffer *out)
{
    pack_map(out, 3);
    pack_text(out, "steps");
    pack_array(out, (uint32_t)answer->step_count);
    for (size_t i = 0; i < answer->step_count; i++)
        wf_assignment_describe(&answer->steps[i], answer->clock_ms, out);
    pack_text(out, "revoked");
    pack_array(out, (uint32_t)answer->revoked.count);
    for (size_t i = 0; i < answer->revoked.count; i++)
        fence_pack(&answer->revoked.at[i], out);
    pack_pair_unsigned(out, "leaseMs", answer->lease_ms);
}
