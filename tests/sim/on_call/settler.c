/* The settler works in rounds. In each, it starts a run whose step may time out, and cancels or
 * terminates the run. If the step is then listed as unknown, two operators state opposite effects
 * at about the same time, and may repeat the request. The mender may resolve the incident first. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

static const char source[] =
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " SIM_DOUBTED
    ", version: '1.0.0' }\n"
    "do:\n"
    "  - charge:\n"
    "      call: f.slow\n"
    "      with: { n: 1 }\n"
    "      timeout: { after: PT1S }\n"
    "      metadata: { pawl: { compensate: { call: undo.refund, with: { n: 2 } } } }\n";

enum { ROUND_US = 2000000, KEY_BYTES_KEPT = 128 };

/* The detail of a timer or a request is round * MOVE_COUNT + move. */
enum move {
    MOVE_ROUND,
    MOVE_DEPLOY,
    MOVE_START,
    MOVE_STOP,
    MOVE_SHOW,
    MOVE_CONFIRM,
    MOVE_RULE_OUT,
    MOVE_COUNT
};

struct doubt {
    struct id128 run;
    char key[KEY_BYTES_KEPT]; /* empty until the step is listed */
    struct id128 confirmation, ruling_out;
};

struct settler {
    struct host *host;
    bool is_deployed;
    unsigned round_count;
    struct doubt doubts[SETTLED_RUNS_MAX];
};

static void plan_move(struct host *host, uint64_t within_us, unsigned round, enum move move)
{
    host_timer(host, random_between(&host->random, 1, within_us), round * MOVE_COUNT + move);
}

static enum step_effect effect_of(enum move move)
{
    return move == MOVE_CONFIRM ? EFFECT_DONE : EFFECT_NONE;
}

static void timer(void *self, uint64_t detail)
{
    struct settler *settler = self;
    struct host *host = settler->host;
    const struct doubt *doubt = &settler->doubts[detail / MOVE_COUNT];
    const enum move move = (enum move)(detail % MOVE_COUNT);
    const struct bytes space = BYTES_LITERAL(SIM_NAMESPACE);
    char id[24];
    if (host->sim->is_healing)
        return;

    (void)snprintf(id, sizeof id, "doubt-%u", (unsigned)(detail / MOVE_COUNT));
    const struct id128 request = random_id(&host->random);
    const struct msg_start start = {.namespace_name = space,
                                    .definition = BYTES_LITERAL(SIM_DOUBTED),
                                    .workflow_id = bytes_string(id)};
    struct msg_control control = {.namespace_name = space, .run = doubt->run};
    switch (move) {
    case MOVE_ROUND:
        if (settler->round_count == SETTLED_RUNS_MAX)
            break;
        host_timer(host, ROUND_US, MOVE_ROUND);
        plan_move(host, 1000, settler->round_count++,
                  settler->is_deployed ? MOVE_START : MOVE_DEPLOY);
        break;
    case MOVE_DEPLOY:
        actor_send(host, REQUEST_DEPLOY, request,
                   &(struct msg_deploy){.source = bytes_string(source)}, "", detail);
        break;
    case MOVE_START:
        actor_send(host, REQUEST_START, request, &start, id, detail);
        break;
    case MOVE_STOP:
        control.act = random_chance(&host->random, 700000) ? CONTROL_CANCEL : CONTROL_TERMINATE;
        actor_send(host, REQUEST_CONTROL, request, &control, id, detail);
        break;
    case MOVE_SHOW:
        actor_send(host, REQUEST_SHOW, (struct id128){{0}},
                   &(struct msg_target){.namespace_name = space, .run = doubt->run}, id, detail);
        break;
    case MOVE_CONFIRM:
    case MOVE_RULE_OUT:
    case MOVE_COUNT:
        control.act = CONTROL_SETTLE;
        control.key = bytes_string(doubt->key);
        control.effect = (uint8_t)effect_of(move);
        actor_send(host, REQUEST_CONTROL,
                   move == MOVE_CONFIRM ? doubt->confirmation : doubt->ruling_out, &control, id,
                   detail);
        break;
    }
}

static void statements_plan(struct settler *settler, unsigned round, struct bytes shown)
{
    struct host *host = settler->host;
    struct doubt *doubt = &settler->doubts[round];
    struct node_elements steps =
        node_elements_of(value_map_part(shown, BYTES_LITERAL("unknownSteps")));
    struct bytes step;
    if (doubt->key[0] != '\0' || !node_element_next(&steps, &step))
        return;

    (void)snprintf(doubt->key, sizeof doubt->key, "%.*s",
                   TEXT_OF(value_map_string(step, BYTES_LITERAL("key"))));
    doubt->confirmation = random_id(&host->random);
    doubt->ruling_out = random_id(&host->random);
    plan_move(host, 20000, round, MOVE_CONFIRM);
    plan_move(host, 20000, round, MOVE_RULE_OUT);
}

static void answer(void *self, const struct client_output *answer)
{
    struct settler *settler = self;
    struct host *host = settler->host;
    const uint64_t detail = actor_answered(host, answer);
    const unsigned round = (unsigned)(detail / MOVE_COUNT);
    const enum move move = (enum move)(detail % MOVE_COUNT);
    struct doubt *doubt = &settler->doubts[round];
    if (move == MOVE_CONFIRM || move == MOVE_RULE_OUT) {
        settlements_answered(host->sim, doubt->run, effect_of(move), answer);
        if (random_chance(&host->random, 400000))
            plan_move(host, 500000, round, move);
    }
    if (answer->error != PAWL_OK)
        return;

    settler->is_deployed |= move == MOVE_DEPLOY;
    if (move == MOVE_START) {
        doubt->run = host->sim->ledger.operations[answer->token - 1].run;
        plan_move(host, 1200000, round, MOVE_STOP);
    }
    if (move == MOVE_STOP) { /* a cancel waits for the step until its timeout */
        plan_move(host, 500000, round, MOVE_SHOW);
        plan_move(host, 2000000, round, MOVE_SHOW);
    }
    if (move == MOVE_SHOW)
        statements_plan(settler, round, answer->answer);
}

static void begin(void *self)
{
    const struct settler *settler = self;
    host_timer(settler->host, 2000000, MOVE_ROUND);
}

static void no_handout(void *self, const struct client_output *output)
{
    const struct settler *settler = self;
    (void)output;
    sim_fail(settler->host->sim, "P4", "a step was assigned to a client that is no worker");
}

struct actor settler_new(struct host *host)
{
    struct settler *settler = must_alloc(sizeof *settler);
    settler->host = host;
    return (struct actor){.self = settler,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
