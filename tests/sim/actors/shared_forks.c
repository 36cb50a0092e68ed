/* Starts runs whose branches count in one $context: in a shared fork, in a fork with copies inside
 * it, in a race, and in concurrent items. One branch leaves by an exit once it has seen the writes
 * of the others. A run that has lost or repeated a write never finishes, which the simulator
 * reports. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"

enum { RUN_COUNT = 4 };

// clang-format off
#define SHARED "metadata: { pawl: { context: shared } }"
#define COUNT(type, field)                                                                         \
    "{ call: " type ", with: { n: 1 }, export: { as: '$context | ." field " += 1' } }"
#define THRICE(type) "{ for: { in: '[range(3)]' }, do: [ add: " COUNT(type, "count") " ] }"
static const char source[] =
    SIM_STANDARD_HEAD("shared", "1.0.0", "")
    "do:\n"
    "- scope:\n"
    "    try:\n"
    "    - all: { " SHARED ", fork: { branches: [\n"
    "        one: " THRICE("a.one") ", two: " THRICE("a.two") ",\n"
    "        copies: { fork: { branches: [ left: " COUNT("b.left", "left") ",\n"
    "                                      right: " COUNT("b.right", "right") " ] } },\n"
    "        leave: { do: [\n"
    "          poll: { if: '$context != {count: 6, left: 1, right: 1}', wait: PT2S, then: poll },\n"
    "          exit: { raise: { error: { type: 'https://pawl.dev/exits/all', status: 409 } } }\n"
    "        ] } ] } }\n"
    "    catch: { errors: { with: { type: 'https://pawl.dev/exits/all' } } }\n"
    "- race: { metadata: { pawl: { context: shared, background: [ idle, notice ] } },\n"
    "    fork: { compete: true, branches: [\n"
    "    idle: { set: { n: 0 } }, notice: { call: a.one, with: { n: 1 } },\n"
    "    loser: { do: [ mark: { set: { n: 1 }, export: { as: '$context | .count += 1' } },\n"
    "                   rest: { wait: P1D } ] },\n"
    "    winner: { wait: PT1S } ] } }\n"
    "- items:\n"
    "    for: { in: '[1, 2]' }\n"
    "    metadata: { pawl: { concurrency: 2, collect: $context.count } }\n"
    "    do: [ both: { " SHARED ", fork: { branches: [\n"
    "          one: " COUNT("a.one", "count") ", two: " COUNT("a.two", "count") " ] } } ]\n"
    "- lost: { if: '$context != {count: 7, left: 1, right: 1} or . != [9, 9]', wait: P1D }\n";
// clang-format on
static const struct sim_definition shared = {"shared", source, source, false};

void workload_add_shared_forks(struct workload *workload, const struct random *root,
                               const struct plan *plan)
{
    struct random random = random_fork(root, 173);
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_shared_forks; i++) {
        struct intent intent = {
            .kind = REQUEST_DEPLOY,
            .own = &shared,
            .starter = i % plan->starter_count,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        (void)snprintf(intent.workflow_id, sizeof intent.workflow_id, "shared-%u", (unsigned)i);
        *intent_add(workload) = intent;

        intent.kind = REQUEST_START;
        intent.after = workload->intent_count;
        intent.request = random_id(&random);
        *intent_add(workload) = intent;
    }
}
