/* The definitions of the workload, and their workers' side. */
#include <assert.h>
#include <stdio.h>

#include "proto/value/counted.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

/* Two pages are compensated. More than one decision can delete are discarded. */
#define PAGED(count, last)                                                                         \
    SIM_STANDARD_HEAD(SIM_PAGED, "1.0.0", "")                                                      \
    "do:\n"                                                                                        \
    "- each:\n"                                                                                    \
    "    for: { in: '[range(" count ")]' }\n"                                                      \
    "    do:\n"                                                                                    \
    "    - book: { call: " SIM_QUICK_TYPE ", with: {},\n"                                          \
    "              metadata: { pawl: { compensate: { call: " SIM_QUICK_UNDO " } } } }\n"           \
    "- last: { call: " last " }\n"

static const char compensating[] = PAGED("590", "pawl.compensate");
static const char discarding[] = PAGED("1100", "pawl.commit");
static_assert(PAGED_STEPS_MAX == 1100 && (int)PAGED_STEPS_MAX > (int)UNDOS_PENDING_MAX);

static const char mailbox[] =
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " SIM_MAILBOX ",\n"
    "            version: '1.0.0' }\n"
    "do: [ function: { call: pawl.code, with: { calls: {} } } ]\n";

#define PACED_HEAD                                                                                 \
    SIM_STANDARD_HEAD(SIM_PACED, "1.0.0", "limits: { " SIM_PACED_TYPE ": { rate: 4/s, burst: 1 } }")
static const char paced[] = PACED_HEAD "do:\n"
                                       "- each:\n"
                                       "    for: { in: '[range(120)]' }\n"
                                       "    metadata: { pawl: { concurrency: 8 } }\n"
                                       "    do: [ pace: { call: " SIM_PACED_TYPE ", with: {} } ]\n";

static const struct sim_definition definitions[] = {{SIM_PAGED, discarding, discarding, false},
                                                    {SIM_PAGED, compensating, compensating, false},
                                                    {SIM_PACED, paced, paced, false},
                                                    {SIM_MAILBOX, mailbox, mailbox, false}};

static void run_add(struct workload *workload, struct random *random, const struct plan *plan,
                    const struct sim_definition *definition)
{
    struct intent intent = {
        .kind = REQUEST_DEPLOY, .own = definition, .request = random_id(random)};
    *intent_add(workload) = intent;

    intent.kind = REQUEST_START;
    intent.after = workload->intent_count;
    intent.request = random_id(random);
    intent.at_us = random_between(random, plan->start_from_us,
                                  (plan->start_from_us + plan->start_until_us) / 2);
    (void)snprintf(intent.workflow_id, sizeof intent.workflow_id, "%s", definition->name);
    *intent_add(workload) = intent;
}

void workload_add_overflow(struct workload *workload, const struct random *root,
                           const struct plan *plan)
{
    enum { FEW = 20 }; /* which leaves a backlog when the function returns */
    struct random random = random_fork_named(root, BYTES_LITERAL(SIM_PAGED));
    if (!plan->has_overflow)
        return;

    struct overflow_books *books = workload->overflow =
        ARENA_NEW(&workload->arena, struct overflow_books);
    assert(books != nullptr);
    books->compensates = random_chance(&random, 650000);
    books->wanted_count = random_chance(&random, 650000) ? MAILBOX_SIGNALS : FEW;

    run_add(workload, &random, plan, &definitions[books->compensates]);
    run_add(workload, &random, plan, &definitions[2]);
    run_add(workload, &random, plan, &definitions[3]);
    books->mailbox_intent = workload->intent_count - 1;
}

size_t overflow_types_add(struct bytes *types)
{
    static const char *const names[] = {SIM_QUICK_TYPE, SIM_QUICK_UNDO, SIM_PACED_TYPE,
                                        SIM_MAILBOX_TYPE};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        types[i] = bytes_string(names[i]);
    return sizeof names / sizeof *names;
}

/* ---- the function ---- */

/* The first run waits for the type g, then for b alone, and continues without consuming those. Its
 * continuation consumes a and b. Returns the types to wait for, a letter each. */
static const char *events_add(struct overflow_books *books, const struct msg_handout *handout,
                              struct buffer *out)
{
    struct node_elements inputs = node_elements_of(value_member(handout->input, "inputs"));
    const char *awaited = nullptr;
    for (struct bytes input; node_element_next(&inputs, &input);) {
        const struct bytes value = value_member(input, "value");
        const bool is_start =
            bytes_equal(value_member_string(input, "input"), BYTES_LITERAL("start"));
        int64_t number = -1;
        (void)value_integer(value, &number);
        if (is_start && value_kind_of(value) == VALUE_MAP)
            books->first_mailbox = handout->run;

        const bool is_first = id128_equal(handout->run, books->first_mailbox);
        const bool continues = is_first && !is_start && number < MAILBOX_SIGNALS;
        if (!continues)
            pack_value(out, input);
        if (continues || (!is_first && !is_start && number + 1 == books->wanted_count)) {
            pack_map(out, 2);
            pack_pair_string(out, "command", bytes_string(continues ? "continue" : "return"));
            pack_pair_unsigned(out, "value", 0);
            return nullptr;
        }
        awaited = !is_first ? "ab" : is_start ? "g" : "b";
    }
    return awaited;
}

static struct bytes turn_make(struct sim *sim, const struct msg_handout *handout)
{
    int64_t number = 0;
    struct buffer out = {};
    (void)value_integer(value_member(handout->input, "turn"), &number);

    const struct counted members = counted_map(&out);
    if (number == 0)
        pack_pair_unsigned(&out, "rules", 2);
    pack_pair_unsigned(&out, "number", (uint64_t)number + 1);
    pack_pair_string(&out, "previous", value_member_string(handout->input, "fence"));

    pack_text(&out, "events");
    const struct counted events = counted_array(&out);
    const char *awaited = events_add(sim->workload.overflow, handout, &out);
    counted_close(events);

    pack_text(&out, "signals");
    const struct counted types = counted_array(&out);
    for (; awaited != nullptr && *awaited != '\0'; awaited++)
        pack_string(&out, bytes_of(awaited, 1));
    counted_close(types);
    counted_close(members);

    const struct bytes turn = arena_copy(&sim->workload.arena, buffer_bytes(&out));
    buffer_done(&out);
    return turn;
}

void overflow_script(struct sim *sim, const struct msg_handout *handout, struct step_script *script)
{
    enum { QUICK_US = 1000 };
    const bool is_turn = bytes_equal(handout->type, BYTES_LITERAL(SIM_MAILBOX_TYPE));
    if (is_turn || bytes_equal(handout->workflow_id, BYTES_LITERAL(SIM_PAGED)) ||
        bytes_equal(handout->workflow_id, BYTES_LITERAL(SIM_PACED)))
        *script = (struct step_script){.duration_us = QUICK_US, .outcome = REPORT_COMPLETED};
    if (is_turn)
        script->turn = turn_make(sim, handout);
}
