/* The requester works in rounds. In each, it submits a request with `withdraw: exit`, usually
 * withdraws it, and reads its result. It repeats a command until it knows the outcome, and a
 * successful withdrawal sometimes once more. The effect ledger (books.h) checks the effects.
 *
 * 1. P9, P12: a completed request has left by its exit if and only if a withdrawal was accepted.
 * 2. P2: a withdrawal that was accepted is accepted again under its request ID.
 */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

enum { ROUNDS_MAX = 6, ROUND_US = 5000000, RETRY_US = 500000 };

/* The detail of a timer or a request is round * MOVE_COUNT + move. */
enum move { MOVE_SUBMIT, MOVE_WITHDRAW, MOVE_READ, MOVE_COUNT };

struct round {
    struct id128 submission, withdrawal, run;
    bool is_withdrawn;
};

struct requester {
    struct host *host;
    struct round rounds[ROUNDS_MAX];
};

static void plan_move(struct host *host, uint64_t within_us, uint64_t round, enum move move)
{
    host_timer(host, random_between(&host->random, 1, within_us), round * MOVE_COUNT + move);
}

static void timer(void *self, uint64_t detail)
{
    const struct requester *requester = self;
    struct host *host = requester->host;
    const struct round *round = &requester->rounds[detail / MOVE_COUNT];
    const struct bytes space = BYTES_LITERAL(SIM_NAMESPACE);
    const enum move move = (enum move)(detail % MOVE_COUNT);
    if (host->sim->is_finished || (host->sim->is_healing && move == MOVE_SUBMIT))
        return;

    char id[37];
    id128_format(round->run, id);
    const struct msg_start start = {.namespace_name = space,
                                    .definition = BYTES_LITERAL(SIM_REQUEST "0")};
    const struct msg_task_act withdrawal = {
        .namespace_name = space, .id = bytes_string(id), .act = TASK_WITHDRAW};
    const struct msg_target target = {.namespace_name = space, .run = round->run};

    if (move == MOVE_SUBMIT)
        actor_send(host, REQUEST_SUBMIT, round->submission, &start, "", detail);
    else if (move == MOVE_WITHDRAW)
        actor_send(host, REQUEST_REQUESTER_ACT, round->withdrawal, &withdrawal, "", detail);
    else
        actor_send(host, REQUEST_SHOW, (struct id128){{0}}, &target, "", detail);
}

/* Returns the next move. */
static enum move withdrawal_follow(struct host *host, struct round *round, enum pawl_error error)
{
    if (error != PAWL_OK && round->is_withdrawn)
        sim_fail(host->sim, "P2", "a repeated withdrawal is rejected: %s", pawl_error_name(error));
    if (error != PAWL_OK)
        return MOVE_READ;

    if (!round->is_withdrawn)
        totals_count(&host->sim->totals, TOTAL_EXITS);
    round->is_withdrawn = true;
    return random_chance(&host->random, 300000) ? MOVE_WITHDRAW : MOVE_READ;
}

static void result_check(struct sim *sim, const struct round *round, struct bytes shown)
{
    const bool has_closed = value_map_is_true(value_map_part(shown, BYTES_LITERAL("output")),
                                              BYTES_LITERAL("withdrawn"));
    if (has_closed != round->is_withdrawn)
        sim_fail(sim, round->is_withdrawn ? "P9" : "P12", "the request %.*s was %s, but %s",
                 TEXT_OF(value_map_string(shown, BYTES_LITERAL("run"))),
                 round->is_withdrawn ? "withdrawn" : "not withdrawn",
                 has_closed ? "has left by its exit" : "has completed as usual");
}

static void answer(void *self, const struct client_output *answer)
{
    struct requester *requester = self;
    struct host *host = requester->host;
    const uint64_t detail = actor_answered(host, answer), number = detail / MOVE_COUNT;
    struct round *round = &requester->rounds[number];
    const enum move move = (enum move)(detail % MOVE_COUNT);
    const enum pawl_error error = answer->error;
    const bool is_open = error != PAWL_OK && (pawl_error_is_retryable(error) ||
                                              pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN);
    const bool is_undeployed = move == MOVE_SUBMIT && error == PAWL_E_NOT_FOUND;

    if (is_open || is_undeployed) {
        plan_move(host, RETRY_US, number, move);
    } else if (move == MOVE_WITHDRAW) {
        plan_move(host, RETRY_US, number, withdrawal_follow(host, round, error));
    } else if (error == PAWL_OK && move == MOVE_SUBMIT) {
        round->run = host->sim->ledger.operations[answer->token - 1].run;
        const bool withdraws = random_chance(&host->random, 800000);
        plan_move(host, random_chance(&host->random, 500000) ? 200000 : 2000000, number,
                  withdraws ? MOVE_WITHDRAW : MOVE_READ);
    } else if (error == PAWL_OK) {
        const struct bytes status = value_map_string(answer->answer, BYTES_LITERAL("status"));
        if (bytes_equal(status, BYTES_LITERAL("completed")))
            result_check(host->sim, round, answer->answer);
        else if (bytes_equal(status, BYTES_LITERAL("running")) ||
                 bytes_equal(status, BYTES_LITERAL("paused")))
            plan_move(host, ROUND_US, number, MOVE_READ);
    }
}

static void begin(void *self)
{
    struct requester *requester = self;
    struct host *host = requester->host;
    for (uint64_t i = 0; i < ROUNDS_MAX; i++) {
        requester->rounds[i] = (struct round){.submission = random_id(&host->random)};
        requester->rounds[i].withdrawal = random_id(&host->random);
        host_timer(host, (i + 1) * ROUND_US, i * MOVE_COUNT + MOVE_SUBMIT);
    }
}

static void no_handout(void *self, const struct client_output *output)
{
    const struct requester *requester = self;
    (void)output;
    sim_fail(requester->host->sim, "P4", "a step was assigned to a client that is no worker");
}

struct actor requester_new(struct host *host)
{
    struct requester *requester = must_alloc(sizeof *requester);
    requester->host = host;
    return (struct actor){.self = requester,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
