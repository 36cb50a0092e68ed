#include "workflow/assignment.h"

#include "workflow/query/scan/assignment.h"

void wf_assignment_describe(const struct msg_handout *step, uint64_t clock_ms, struct buffer *out)
{
    wf_assignment_pack(step, clock_ms, out);
}
