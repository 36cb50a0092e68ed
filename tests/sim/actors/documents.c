/* Starts runs whose context and arguments are large, and change a little with each step.
 * check/engine/documents.h checks their stored values. */
#include "tests/sim/check/engine/documents.h"

#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"

enum { RUN_COUNT = 4 };

static const char source[] = SIM_STANDARD_HEAD(
    SIM_DOCUMENTS, "1.0.0",
    "") "do:\n"
        "- grow:\n"
        "    for: { in: '[range(8)]' }\n"
        "    do:\n"
        "    - add:\n"
        "        call: a.one\n"
        "        with: { n: '${ $item }', series: '${ $context.series }' }\n"
        "        export:\n"
        "          as: '($context.series // [70000])[-500:] | {series: (. + [.[-1] + range(1; "
        "200)])}'\n";
static const struct sim_definition documents = {SIM_DOCUMENTS, source, source, false};

void workload_add_documents(struct workload *workload, const struct random *root,
                            const struct plan *plan)
{
    struct random random = random_fork(root, 131);
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_documents; i++) {
        struct intent intent = {
            .kind = REQUEST_DEPLOY,
            .own = &documents,
            .starter = i % plan->starter_count,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "document-%u", (unsigned)i);
        *intent_add(workload) = intent;
        intent.kind = REQUEST_START;
        intent.after = workload->intent_count;
        intent.request = random_id(&random);
        *intent_add(workload) = intent;
    }
}
