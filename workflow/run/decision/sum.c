#include "workflow/run/decision/sum.h"

#include "proto/value/value.h"

static uint64_t mix(uint64_t sum, uint64_t word)
{
    const uint64_t odd = 0x9e3779b97f4a7c15;
    sum = (sum ^ word) * odd;
    return sum ^ sum >> 32;
}

uint64_t wf_sum(uint64_t sum, struct bytes part)
{
    const uint8_t *at = part.data;
    size_t left = part.size;
    uint64_t rest = 0;
    sum = mix(sum, part.size);
    for (; left >= sizeof rest; at += sizeof rest, left -= sizeof rest)
        sum = mix(sum, le64_get(at));
    if (left == 0)
        return sum;
    for (size_t i = 0; i < left; i++)
        rest |= (uint64_t)at[i] << (8 * i);
    return mix(sum, rest);
}

void wf_event_sum(struct bytes event, uint64_t sum_out[2])
{
    const struct bytes parts[] = {value_map_string(event, BYTES_LITERAL("source")),
                                  value_map_string(event, BYTES_LITERAL("id"))};
    for (uint64_t i = 0; i < 2; i++)
        sum_out[i] = wf_sum(wf_sum(i + 1, parts[0]), parts[1]);
}

uint64_t wf_version_sum(const struct msg_definition *version)
{
    return wf_sum(wf_sum(wf_sum(0, version->namespace_name), version->name), version->version) | 1;
}
