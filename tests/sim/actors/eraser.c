/* The eraser works in rounds. In each, it deletes a definition version while it starts a run of
 * it, deletes a finished run with its children, and stores two receipts under one request ID. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

#define HEAD(name, version)                                                                        \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " name ", version: '" version   \
    "' }\n"
#define DONE "do: [ done: { set: { a: 1 } } ]"
#define CHILD(task)                                                                                \
    task ": { run: { workflow: { namespace: " SIM_NAMESPACE ", name: kin, version: '1.0.0' } } }"

/* The detail of a timer or a request is round * MOVE_COUNT + move. */
enum move {
    MOVE_ROUND,
    MOVE_DEPLOY_CHILD,
    MOVE_DEPLOY_FAMILY,
    MOVE_DEPLOY_SPARE,
    MOVE_START_SPARE,
    MOVE_DELETE_SPARE,
    MOVE_START_FAMILY,
    MOVE_DELETE_FAMILY,
    MOVE_RECEIPT,
    MOVE_COUNT
};

struct eraser {
    struct host *host;
    unsigned round_count;
    bool has_family; /* its definitions are deployed */
};

static void plan_move(struct host *host, uint64_t within_us, unsigned round, enum move move)
{
    host_timer(host, random_between(&host->random, 1, within_us), round * MOVE_COUNT + move);
}

static void ask(struct host *host, uint64_t detail, enum request_kind kind, const void *message,
                const char *workflow_id)
{
    struct random of_round = random_fork(&host->sim->root, 7000 + detail / MOVE_COUNT);
    struct buffer body = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, message, &body);
    const struct client_request request = {
        .kind = kind,
        .request = random_id(kind == REQUEST_RECEIPT ? &of_round : &host->random),
        .body = buffer_bytes(&body),
        .deadline_ms = host_now_ms(host) + 3000};
    actor_ask(host, &request, workflow_id, detail);
    buffer_done(&body);
}

static void deploy(struct host *host, uint64_t detail, const char *source)
{
    ask(host, detail, REQUEST_DEPLOY, &(struct msg_deploy){.source = bytes_string(source)}, "");
}

static void receipt_store(struct host *host, uint64_t detail)
{
    struct buffer value = {0};
    pack_map(&value, 1);
    pack_pair_unsigned(&value, "attempt", random_u64(&host->random) >> 16);
    ask(host, detail, REQUEST_RECEIPT, &(struct msg_receipt){.answer = buffer_bytes(&value)}, "");
    buffer_done(&value);
}

static void round_begin(struct eraser *eraser)
{
    struct host *host = eraser->host;
    const unsigned round = ++eraser->round_count;
    host_timer(host, 1500000, MOVE_ROUND);
    plan_move(host, 1000, round, MOVE_DEPLOY_SPARE);
    plan_move(host, 1000, round, eraser->has_family ? MOVE_START_FAMILY : MOVE_DEPLOY_CHILD);
    plan_move(host, 1000, round, MOVE_RECEIPT);
    plan_move(host, round % 2 == 0 ? 1000 : 5000000, round, MOVE_RECEIPT);
}

static void timer(void *self, uint64_t detail)
{
    struct eraser *eraser = self;
    struct host *host = eraser->host;
    const unsigned round = (unsigned)(detail / MOVE_COUNT);
    const enum move move = (enum move)(detail % MOVE_COUNT);
    const bool is_spare = move <= MOVE_DELETE_SPARE;
    const struct bytes space = BYTES_LITERAL(SIM_NAMESPACE);
    char version[24], id[24], source[256];
    if (host->sim->is_healing)
        return;
    (void)snprintf(version, sizeof version, "1.0.%u", is_spare ? round : 0);
    (void)snprintf(id, sizeof id, "%s-%u", is_spare ? "spare" : "family", round);
    const struct msg_start start = {.namespace_name = space,
                                    .definition = bytes_string(is_spare ? "spare" : "family"),
                                    .version = bytes_string(version),
                                    .workflow_id = bytes_string(id)};
    const struct msg_definition spare = {
        .namespace_name = space, .name = start.definition, .version = start.version};
    const struct msg_control deletion = {.namespace_name = space,
                                         .workflow_id = start.workflow_id,
                                         .act = CONTROL_DELETE_WITH_CHILDREN,
                                         .leaves_children = true};
    switch (move) {
    case MOVE_ROUND:
        round_begin(eraser);
        break;
    case MOVE_DEPLOY_CHILD:
        deploy(host, detail, HEAD("kin", "1.0.0") DONE);
        break;
    case MOVE_DEPLOY_FAMILY:
        deploy(host, detail, HEAD("family", "1.0.0") "do: [ " CHILD("a") ", " CHILD("b") " ]");
        break;
    case MOVE_DEPLOY_SPARE:
        (void)snprintf(source, sizeof source, HEAD("spare", "%s") DONE, version);
        deploy(host, detail, source);
        break;
    case MOVE_START_SPARE:
    case MOVE_START_FAMILY:
        ask(host, detail, REQUEST_START, &start, id);
        break;
    case MOVE_DELETE_SPARE:
        ask(host, detail, REQUEST_UNDEPLOY, &spare, "");
        break;
    case MOVE_DELETE_FAMILY:
        ask(host, detail, REQUEST_CONTROL, &deletion, id);
        break;
    case MOVE_RECEIPT:
    case MOVE_COUNT:
        receipt_store(host, detail);
        break;
    }
}

static void answer(void *self, const struct client_output *answer)
{
    struct eraser *eraser = self;
    struct host *host = eraser->host;
    const uint64_t detail = actor_answered(host, answer);
    const unsigned round = (unsigned)(detail / MOVE_COUNT);
    const enum move move = (enum move)(detail % MOVE_COUNT);
    if (answer->error != PAWL_OK)
        return;
    erasures_answered(host->sim, &host->sim->ledger.operations[answer->token - 1], answer);
    eraser->has_family |= move == MOVE_DEPLOY_FAMILY;
    if (move == MOVE_DEPLOY_CHILD)
        plan_move(host, 1000, round, MOVE_DEPLOY_FAMILY);
    if (move == MOVE_START_FAMILY)
        plan_move(host, 500000, round, MOVE_DELETE_FAMILY);
    if (move == MOVE_DEPLOY_SPARE) {
        plan_move(host, 1000, round, MOVE_DELETE_SPARE);
        plan_move(host, 30000, round, MOVE_START_SPARE);
    }
}

static void begin(void *self)
{
    const struct eraser *eraser = self;
    host_timer(eraser->host, 2000000, MOVE_ROUND);
}

static void no_handout(void *self, const struct client_output *output)
{
    const struct eraser *eraser = self;
    (void)output;
    sim_fail(eraser->host->sim, "P4", "a step was assigned to a client that is no worker");
}

struct actor eraser_new(struct host *host)
{
    struct eraser *eraser = must_alloc(sizeof *eraser);
    eraser->host = host;
    return (struct actor){.self = eraser,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
