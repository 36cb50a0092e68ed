/* The clerk works in rounds. In each, it starts a run with human tasks, reads the inbox, sends two
 * decisions about one task, and ends the task in another way at about the same time. Meanwhile it also claims, releases and reassigns that task. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

#define ASK(title)                                                                                 \
    "{ call: pawl.human, with: { title: " title ", users: [ ada ], groups: [ a, b ] }, "           \
    "timeout: { after: PT3S } }"
#define SOURCE(version, title)                                                                     \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: approval, version: '" version   \
    "' }\ndo: [ first: " ASK(title) ", race: { fork: { compete: true, branches: [ "                \
                                    "left: " ASK("left") ", right: " ASK("right") " ] } } ]"

enum { ROUNDS_MAX = 64, ID_BYTES = 48 };

/* The detail of a timer or a request is round * MOVE_COUNT + move. */
enum move {
    MOVE_ROUND,
    MOVE_DEPLOY,
    MOVE_START,
    MOVE_LIST,
    MOVE_DECIDE,
    MOVE_CLAIM,
    MOVE_RELEASE,
    MOVE_REASSIGN,
    MOVE_CONTROL,
    MOVE_COUNT
};

struct clerk {
    struct host *host;
    unsigned round_count, deployed_count;
    char tasks[ROUNDS_MAX][ID_BYTES];
    bool is_decided[ROUNDS_MAX];
};

static void plan_move(struct host *host, uint64_t within_us, unsigned round, enum move move)
{
    host_timer(host, random_between(&host->random, 1, within_us), round * MOVE_COUNT + move);
}

static void ask(struct host *host, uint64_t detail, enum request_kind kind, const void *message,
                const char *workflow_id)
{
    struct buffer body = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, message, &body);
    const struct client_request request = {.kind = kind,
                                           .request = random_id(&host->random),
                                           .body = buffer_bytes(&body),
                                           .deadline_ms = host_now_ms(host) + 3000};
    actor_ask(host, &request, workflow_id, detail);
    buffer_done(&body);
}

static void control_send(struct host *host, uint64_t detail, const char *id)
{
    static const uint8_t acts[] = {CONTROL_CANCEL,  CONTROL_TERMINATE, CONTROL_SKIP,  CONTROL_MOVE,
                                   CONTROL_MIGRATE, CONTROL_FORK,      CONTROL_DELETE};
    struct msg_control control = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                  .workflow_id = bytes_string(id),
                                  .act = acts[random_below(&host->random, sizeof acts)]};
    char fork[32];
    (void)snprintf(fork, sizeof fork, "%s-%u", id, (unsigned)host->sim->ledger.operation_count);
    if (control.act == CONTROL_MOVE || control.act == CONTROL_FORK)
        control.task = BYTES_LITERAL("first");
    if (control.act == CONTROL_MOVE || control.act == CONTROL_MIGRATE)
        control.input = value_empty_map;
    if (control.act == CONTROL_MIGRATE)
        control.version = BYTES_LITERAL("2.0.0");
    if (control.act == CONTROL_FORK)
        control.new_id = bytes_string(fork);
    ask(host, detail, REQUEST_CONTROL, &control, id);
}

/* The deputies overlap with the candidates, so some inbox rows stay while others move. */
static void change_send(struct host *host, uint64_t detail, struct msg_task_act change)
{
    struct bytes users[] = {BYTES_LITERAL("bob"), BYTES_LITERAL("ada")};
    struct bytes groups[] = {BYTES_LITERAL("b"), BYTES_LITERAL("c")};
    const enum move move = (enum move)(detail % MOVE_COUNT);
    change.act = move == MOVE_CLAIM ? TASK_CLAIM : TASK_RELEASE;
    if (move == MOVE_REASSIGN) {
        change.act = TASK_REASSIGN;
        change.users = (struct list){users, 1 + random_below(&host->random, 2)};
        change.groups = (struct list){groups, random_below(&host->random, 3)};
        change.from = bytes_string(random_below(&host->random, 2) == 0 ? "ada" : "");
    }
    ask(host, detail, move == MOVE_CLAIM ? REQUEST_TASK : REQUEST_OPEN_TASK, &change, "");
}

static void timer(void *self, uint64_t detail)
{
    static const char *const sources[] = {SOURCE("1.0.0", "old"), SOURCE("2.0.0", "new")};
    struct clerk *clerk = self;
    struct host *host = clerk->host;
    const unsigned round = (unsigned)(detail / MOVE_COUNT);
    const struct bytes space = BYTES_LITERAL(SIM_NAMESPACE);
    char id[16];
    if (host->sim->is_healing)
        return;
    (void)snprintf(id, sizeof id, "ask-%u", round);
    const struct msg_deploy deploy = {.source = bytes_string(sources[clerk->deployed_count % 2])};
    const struct msg_start start = {.namespace_name = space,
                                    .definition = BYTES_LITERAL("approval"),
                                    .version = BYTES_LITERAL("1.0.0"),
                                    .workflow_id = bytes_string(id)};
    /* The ledger repeats the read, so the viewer is the one that a node sets. */
    const struct msg_tasks list = {.namespace_name = space,
                                   .viewer = {.name = BYTES_LITERAL("local"), .is_admin = true}};
    const struct msg_task_act decision = {
        .namespace_name = space, .id = bytes_string(clerk->tasks[round]), .act = TASK_COMPLETE};
    switch ((enum move)(detail % MOVE_COUNT)) {
    case MOVE_ROUND:
        if (++clerk->round_count + 1 < ROUNDS_MAX)
            host_timer(host, 1000000, MOVE_ROUND);
        plan_move(host, 1000, clerk->round_count,
                  clerk->deployed_count < 2 ? MOVE_DEPLOY : MOVE_START);
        break;
    case MOVE_DEPLOY:
        ask(host, clerk->deployed_count * MOVE_COUNT + MOVE_DEPLOY, REQUEST_DEPLOY, &deploy, "");
        break;
    case MOVE_START:
        ask(host, detail, REQUEST_START, &start, id);
        break;
    case MOVE_LIST:
        ask(host, detail, round % 2 == 0 ? REQUEST_TASKS : REQUEST_OPEN_TASKS, &list, "");
        break;
    case MOVE_DECIDE:
        ask(host, detail, REQUEST_TASK, &decision, "");
        break;
    case MOVE_CLAIM:
    case MOVE_RELEASE:
    case MOVE_REASSIGN:
        change_send(host, detail, decision);
        break;
    case MOVE_CONTROL:
    case MOVE_COUNT:
        control_send(host, detail, id);
        break;
    }
}

static void task_choose(struct clerk *clerk, unsigned round, struct bytes page)
{
    struct node_elements tasks = node_elements_of(value_map_part(page, BYTES_LITERAL("tasks")));
    struct bytes task;
    for (uint64_t seen = 1; node_element_next(&tasks, &task); seen++)
        if (random_below(&clerk->host->random, seen) == 0)
            (void)snprintf(clerk->tasks[round], ID_BYTES, "%.*s",
                           TEXT_OF(value_map_string(task, BYTES_LITERAL("id"))));
    for (int i = 0; i < 2 && clerk->tasks[round][0] != '\0'; i++)
        plan_move(clerk->host, 20000, round, MOVE_DECIDE);
    for (int move = MOVE_CLAIM; move <= MOVE_REASSIGN && clerk->tasks[round][0] != '\0'; move++)
        plan_move(clerk->host, 10000, round, (enum move)move);
}

static void decision_accepted(struct clerk *clerk, unsigned round)
{
    for (unsigned i = 0; i < ROUNDS_MAX; i++)
        if (clerk->is_decided[i] && strcmp(clerk->tasks[i], clerk->tasks[round]) == 0)
            sim_fail(clerk->host->sim, "P3", "two decisions about %s won", clerk->tasks[round]);
    clerk->is_decided[round] = true;
    totals_count(&clerk->host->sim->totals, TOTAL_DECISIONS);
}

static void answer(void *self, const struct client_output *answer)
{
    struct clerk *clerk = self;
    struct host *host = clerk->host;
    const uint64_t detail = actor_answered(host, answer);
    const unsigned round = (unsigned)(detail / MOVE_COUNT);
    const enum move move = (enum move)(detail % MOVE_COUNT);
    if (answer->error != PAWL_OK)
        return;
    if (move == MOVE_DEPLOY && round == clerk->deployed_count)
        clerk->deployed_count++;
    if (move == MOVE_START) {
        plan_move(host, 100000, round, MOVE_LIST);
        plan_move(host, 200000, round, MOVE_CONTROL);
        plan_move(host, 5000000, round, MOVE_CONTROL);
    }
    if (move == MOVE_LIST)
        task_choose(clerk, round, answer->answer);
    if (move == MOVE_RELEASE || move == MOVE_REASSIGN)
        totals_count(&host->sim->totals,
                     move == MOVE_RELEASE ? TOTAL_TASK_RELEASES : TOTAL_REASSIGNMENTS);
    if (move == MOVE_DECIDE)
        decision_accepted(clerk, round);
}

static void begin(void *self)
{
    const struct clerk *clerk = self;
    host_timer(clerk->host, 2000000, MOVE_ROUND);
}

static void no_handout(void *self, const struct client_output *output)
{
    const struct clerk *clerk = self;
    (void)output;
    sim_fail(clerk->host->sim, "P4", "a step was assigned to a client that is no worker");
}

struct actor clerk_new(struct host *host)
{
    struct clerk *clerk = must_alloc(sizeof *clerk);
    clerk->host = host;
    return (struct actor){.self = clerk,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
