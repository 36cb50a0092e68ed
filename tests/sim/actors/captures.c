/* Starts runs in which something fails between the effect of a step and its record, and cancels
 * them. Two clients send each start, under one request ID or one alias, and each attempt spells the
 * input differently. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"

enum { RUN_COUNT = 4, TWIN_US_MAX = 2000000, CANCEL_US_MAX = 12000000 };

void workload_add_captures(struct workload *workload, const struct random *root,
                           const struct plan *plan)
{
    struct random random = random_fork(root, 53);
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_captures; i++) {
        struct intent intent = {
            .kind = REQUEST_START,
            .starter = i % plan->starter_count,
            .definition = (uint32_t)sim_definition_count,
            .input = 2,
            .spelling = 1,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "capture-%u", (unsigned)i);
        if (i % 2 == 1)
            intent.alias = random_id(&random);
        *intent_add(workload) = intent;
        intent.starter = (i + 1) % plan->starter_count;
        intent.spelling = 2;
        if (!id128_is_none(intent.alias))
            intent.request = random_id(&random);
        intent.at_us += random_below(&random, TWIN_US_MAX);
        *intent_add(workload) = intent;
        intent.kind = REQUEST_CONTROL;
        intent.act = CONTROL_CANCEL;
        intent.spelling = 0;
        intent.alias = (struct id128){{0}};
        intent.after = workload->intent_count;
        intent.request = random_id(&random);
        intent.at_us += random_below(&random, CANCEL_US_MAX);
        *intent_add(workload) = intent;
    }
}

/* Writes {"n": N, "note": "x"} in either order, with N as an integer or a float. */
void workload_spell(const struct intent *intent, struct buffer *out)
{
    const bool is_reversed = intent->spelling % 2 == 0;
    pack_map(out, 2);
    if (is_reversed)
        pack_pair_string(out, "note", BYTES_LITERAL("x"));
    pack_text(out, "n");
    if (intent->spelling % 3 == 0)
        pack_float(out, intent->input);
    else
        pack_integer(out, intent->input);
    if (!is_reversed)
        pack_pair_string(out, "note", BYTES_LITERAL("x"));
}
