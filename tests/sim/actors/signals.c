/* Sends signals with start, and some that ask for a reply, to a few workflow IDs. Each run consumes
 * one signal, so most of them arrive while a run is finishing. Every second signal with start is
 * redelivered under another request ID, usually after its run has finished. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"

enum { SIGNAL_COUNT = 16, KEY_COUNT = 3 };

#define SIGNALLED(version)                                                                         \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " SIM_SIGNALLED ",\n"           \
    "            version: '" version "' }\n"                                                       \
    "do:\n"                                                                                        \
    "- one: { listen: { to: { one: { with: { type: " SIM_SIGNALLED " }, correlate: {} } } } }\n"   \
    "- answer: { call: pawl.reply, with: { id: '${ .[0] }' } }\n"                                  \
    "- rest: { wait: PT1S }\n"

const char sim_signalled_source[] = SIGNALLED("1.0.0"), sim_signalled_later[] = SIGNALLED("2.0.0");

void workload_add_signals(struct workload *workload, const struct random *root,
                          const struct plan *plan)
{
    struct random random = random_fork(root, 89), again = random_fork(root, 8900);
    uint64_t at_us = plan->start_from_us;
    for (uint32_t i = 0; i < SIGNAL_COUNT && plan->has_signals; i++) {
        at_us += random_below(&random, (plan->start_until_us - plan->start_from_us) / 16 + 1);
        struct intent *intent = intent_add(workload);
        *intent = (struct intent){.kind = REQUEST_SIGNAL,
                                  .starter = i % plan->starter_count,
                                  .request = random_id(&random),
                                  .at_us = at_us,
                                  .wants_reply = random_chance(&random, 250000)};
        snprintf(intent->workflow_id, sizeof intent->workflow_id, "signalled-%u",
                 (unsigned)random_below(&random, KEY_COUNT));
        intent->event_id = intent->request;
        if (intent->wants_reply || i % 2 != 0)
            continue;
        struct intent redelivery = *intent;
        redelivery.request = random_id(&again);
        redelivery.at_us += random_below(&again, 4000000);
        *intent_add(workload) = redelivery;
    }
}

void workload_signal_encode(const struct intent *intent, struct buffer *out)
{
    struct buffer event = {0};
    char id[37];
    id128_format(intent->event_id, id);
    pack_map(&event, 3);
    pack_pair_string(&event, "id", bytes_string(id));
    pack_pair_string(&event, "type", BYTES_LITERAL(SIM_SIGNALLED));
    pack_pair_string(&event, "data", bytes_string(id));
    const struct msg_publish signal = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                       .event = buffer_bytes(&event),
                                       .is_for_run = true,
                                       .workflow_id = bytes_string(intent->workflow_id),
                                       .wants_reply = intent->wants_reply,
                                       .definition =
                                           bytes_string(intent->own != NULL   ? intent->own->name
                                                        : intent->wants_reply ? NULL
                                                                              : SIM_SIGNALLED)};
    codec_encode(&schema_publish, &signal, out);
    buffer_done(&event);
}
