/* The operator: adds nodes, removes them, replaces those that are lost and moves them to other
 * addresses, whatever happens meanwhile. It asks for one thing until it is done, and then for the
 * next. */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "tests/sim/world/places.h"

enum chore {
    TASK_DONE,
    TASK_JOIN,
    TASK_LOSE,
    TASK_REPLACE, /* the lost one, by a newcomer of its name */
    TASK_BURY,    /* the lost one leaves */
    TASK_REMOVE,  /* a founder that lives */
    TASK_LEAVE,   /* anybody */
    TASK_FIVE_VOTERS,
    TASK_THREE_VOTERS, /* two leave, one of them may lead */
    TASK_MOVE,
    TASK_MOVE_ALL,
    TASK_RESTORE,
    TASK_RESTORED_VOTERS,
    TASK_END_PARENTS, /* only after a paused restore */
    TASK_RESUME,      /* likewise */
    TASK_STANDBY,     /* the newest node */
    TASK_LOSE_STANDBY,
};

enum { TASKS_MAX = 12 };

static const enum chore tasks_of[][TASKS_MAX] = {
    [CHANGE_NONE] = {TASK_DONE},
    [CHANGE_GROW] = {TASK_JOIN, TASK_JOIN, TASK_FIVE_VOTERS},
    [CHANGE_REMOVE] = {TASK_JOIN, TASK_REMOVE},
    [CHANGE_REPLACE] = {TASK_LOSE, TASK_REPLACE},
    [CHANGE_BEGIN] = {TASK_JOIN, TASK_JOIN, TASK_JOIN, TASK_JOIN, TASK_FIVE_VOTERS,
                      TASK_THREE_VOTERS, TASK_JOIN, TASK_LEAVE},
    [CHANGE_WIPE] = {TASK_LOSE, TASK_JOIN, TASK_BURY, TASK_LOSE, TASK_JOIN, TASK_BURY, TASK_LOSE,
                     TASK_JOIN, TASK_BURY},
    [CHANGE_RESTORE] = {TASK_RESTORE, TASK_JOIN, TASK_JOIN, TASK_JOIN, TASK_JOIN,
                        TASK_RESTORED_VOTERS, TASK_END_PARENTS, TASK_RESUME},
    [CHANGE_STANDBY] = {TASK_JOIN, TASK_STANDBY, TASK_JOIN, TASK_REMOVE, TASK_LOSE_STANDBY,
                        TASK_REPLACE},
    [CHANGE_MOVE] = {TASK_MOVE, TASK_MOVE_ALL, TASK_MOVE, TASK_MOVE_ALL},
};

enum { TIMER_TASK, TIMER_PLACES, TIMER_OFF /* and more: the number of a node */ };

struct operator_actor {
    struct host *host;
    size_t at;              /* of its tasks */
    uint64_t rest_until_us; /* between two of them */
    uint32_t victim;        /* that leaves or is lost */
    uint32_t second;        /* that leaves with it; the same: none does */
    struct id128 request;   /* of a person; none: the next one is another */
    struct id128 data;      /* of the newcomer */
    size_t story_at;        /* the runs before this one were considered for termination */
    bool is_asking;
};

static enum chore task_of(const struct operator_actor *operator)
{
    return tasks_of[operator->host->sim->plan.change][operator->at];
}

/* Work goes on in between; but a cluster that has just begun takes none. */
static void rest(struct operator_actor *operator)
{
    enum { REST_US_MAX = 7000000 };
    struct host *host = operator->host;
    const struct configuration *now = &host->sim->membership.now;
    if (host->sim->plan.change >= CHANGE_BEGIN && now->is_formed &&
        !random_chance(&host->random, 400000))
        operator->rest_until_us =
            host->sim->events.now_us + random_below(&host->random, REST_US_MAX);
}

static void next_task(struct operator_actor *operator)
{
    struct host *host = operator->host;
    operator->at++;
    if (task_of(operator) == TASK_END_PARENTS && !host->sim->plan.restores_paused)
        operator->at += 2;
    operator->request =(struct id128){{0}};
    operator->data = random_id(&host->random);
    host->sim->is_changed = task_of(operator) == TASK_DONE;
    rest(operator);
}

static void begin(void *self)
{
    struct operator_actor *operator= self;
    struct host *host = operator->host;
    const struct plan *plan = &host->sim->plan;
    operator->data = random_id(&host->random);
    operator->victim =(uint32_t) random_below(&host->random, plan->founder_count);
    host_timer(host,
               plan->change == CHANGE_RESTORE ? random_between(&host->random, 8000000, 48000000)
               : plan->change == CHANGE_BEGIN ? random_below(&host->random, 1000000)
                                              : random_between(&host->random, 3000000, 25000000),
               TIMER_TASK);
    if (plan->change == CHANGE_MOVE)
        host_timer(host, PLACES_EVERY_US, TIMER_PLACES);
}

/* ---- a node joins ---- */

static void ask_to_join(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    struct sim_node *node =
        &sim->nodes[random_below(&operator->host->random, sim->plan.node_count)];
    const uint32_t number = sim->plan.node_count + 1;
    const uint32_t named = task_of(operator) == TASK_REPLACE ? operator->victim + 1 : number;
    char name[16], peer[16], client[16];
    snprintf(name, sizeof name, "n%u", (unsigned)named);
    snprintf(peer, sizeof peer, "n%u:2", (unsigned)number);
    snprintf(client, sizeof client, "n%u:1", (unsigned)number);
    const struct msg_join join = {.name = bytes_string(name),
                                  .peer_address = bytes_string(peer),
                                  .client_address = bytes_string(client),
                                  .data = operator->data,
                                  .level = RELEASE_LEVEL,
                                  .key = id128_bytes(&operator->data)};
    struct buffer body = {0};
    codec_encode(&schema_join, &join, &body);
    sim_node_join_frame(node, packet_new(FRAME_PEER_JOIN, buffer_bytes(&body)));
    buffer_done(&body);
}

/* What a member answers: the newcomer begins, with nothing. */
static void begin_newcomer(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    const uint64_t joined = sim->joined_node;
    sim->joined_node = 0;
    if (joined <= sim->plan.node_count)
        return; /* an answer once more */
    if (joined != sim->plan.node_count + 1) {
        sim_fail(sim, "membership", "node %llu has joined, and %u were there",
                 (unsigned long long)joined, (unsigned)sim->plan.node_count);
        return;
    }
    sim_trace(sim, "node %u: has joined", (unsigned)joined);
    sim_node_begin(sim, sim->plan.node_count++);
    totals_count(&sim->totals, TOTAL_NODES_JOINED);
    next_task(operator);
}

/* ---- nodes leave ---- */

static uint32_t any_member(struct operator_actor *operator)
{
    const struct configuration *now = &operator->host->sim->membership.now;
    const size_t place = random_below(&operator->host->random, now->member_count);
    return (uint32_t)now->members[place].node - 1;
}

static void choose_leavers(struct operator_actor *operator)
{
    const enum chore task = task_of(operator);
    struct host *host = operator->host;
    if (task == TASK_REMOVE || task == TASK_FIVE_VOTERS) /* nobody leaves then */
        operator->victim =(uint32_t) random_below(&host->random, host->sim->plan.founder_count);
    if (task == TASK_THREE_VOTERS || task == TASK_LEAVE)
        operator->victim = any_member(operator);
    if (task == TASK_STANDBY)
        operator->victim = host->sim->plan.node_count - 1;
    operator->second = operator->victim;
    while (task == TASK_THREE_VOTERS && operator->second == operator->victim)
        operator->second = any_member(operator);
}

static void set_leaving(struct operator_actor *operator, bool are_leaving)
{
    struct sim *sim = operator->host->sim;
    sim->nodes[operator->victim].is_leaving = are_leaving;
    sim->nodes[operator->second].is_leaving = are_leaving;
}

static void ask(struct operator_actor *operator, enum request_kind kind, const void *message)
{
    struct host *host = operator->host;
    struct buffer body = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, message, &body);
    struct client_input input = {.kind = CLIENT_IN_REQUEST,
                                 .request = {.token = 1,
                                             .kind = kind,
                                             .request = operator->request,
                                             .body = buffer_bytes(&body),
                                             .deadline_ms = host_now_ms(host) + 2000}};
    operator->is_asking = true;
    host_input(host, &input);
    buffer_done(&body);
}

static void ask_for_change(struct operator_actor *operator)
{
    enum { THREE = 3 };
    struct host *host = operator->host;
    const enum chore task = task_of(operator);
    char names[2][16];
    if (operator->is_asking)
        return;
    if (id128_is_none(operator->request)) {
        operator->request = random_id(&host->random);
        choose_leavers(operator);
    }
    snprintf(names[0], sizeof names[0], "n%u", (unsigned)operator->victim + 1);
    snprintf(names[1], sizeof names[1], "n%u", (unsigned)operator->second + 1);
    struct bytes leaving[] = {bytes_string(names[0]), bytes_string(names[1])};
    struct msg_members members = {.remove = {leaving, 1}};
    if (task == TASK_FIVE_VOTERS)
        members = (struct msg_members){.voters = SIM_VOTERS_MAX};
    if (task == TASK_STANDBY)
        members = (struct msg_members){.standby = leaving[0]};
    if (task == TASK_RESTORED_VOTERS)
        members = (struct msg_members){.voters = host->sim->plan.voter_count};
    if (task == TASK_RESUME) {
        members = (struct msg_members){.resumes = true};
        host->sim->restoration.is_paused = false;
    }
    if (task == TASK_THREE_VOTERS)
        members = (struct msg_members){.remove = {leaving, 2}, .voters = THREE};
    set_leaving(operator, members.remove.count> 0);
    ask(operator, REQUEST_MEMBERS, &members);
}

/* Who has left runs on for a while: nobody has switched it off yet. */
static void switch_off_later(struct operator_actor *operator, uint32_t index)
{
    enum { ON_US_MAX = 10000000 };
    struct host *host = operator->host;
    totals_count(&host->sim->totals, TOTAL_NODES_REMOVED);
    host_timer(host, random_below(&host->random, ON_US_MAX), TIMER_OFF + index);
}

static void has_left(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    if (task_of(operator) == TASK_REMOVE) {
        totals_count(&sim->totals, TOTAL_NODES_REMOVED);
        sim_node_lose(&sim->nodes[operator->victim]);
    } else if (task_of(operator) == TASK_THREE_VOTERS || task_of(operator) == TASK_LEAVE) {
        switch_off_later(operator, operator->victim);
        if (operator->second != operator->victim)
            switch_off_later(operator, operator->second);
    }
}

static void answer(void *self, const struct client_output *answer)
{
    struct operator_actor *operator= self;
    struct sim *sim = operator->host->sim;
    operator->is_asking = false;
    sim_trace(sim, "operator: %s %.*s", pawl_error_name(answer->error), (int)answer->detail.size,
              answer->detail.size > 0 ? (const char *)answer->detail.data : "");
    if (task_of(operator) == TASK_END_PARENTS)
        return;
    if (answer->error == PAWL_E_CONFLICT) { /* it leads, or the newcomer is not ready */
        set_leaving(operator, false);
        operator->request =(struct id128){{0}};
    }
    if (answer->error != PAWL_OK)
        return;
    if (task_of(operator) == TASK_STANDBY)
        membership_standby(sim, operator->victim + 1);
    has_left(operator);
    next_task(operator);
}

/* ---- nodes are lost, and move ---- */

/* As soon as the cluster can bear it. It never may, where bits have rotted that nobody reads. */
static void lose(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    if (sim->plan.change == CHANGE_WIPE)
        operator->victim = any_member(operator);
    struct sim_node *node = &sim->nodes[operator->victim];
    if (!membership_survives(sim, node)) {
        while (sim->is_healing && task_of(operator) != TASK_DONE)
            next_task(operator);
        return;
    }
    sim_node_lose(node);
    totals_count(&sim->totals, TOTAL_NODES_LOST);
    next_task(operator);
}

static void move(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    const uint32_t node = any_member(operator);
    for (uint32_t i = 0; i < sim->plan.node_count; i++)
        if (i == node || task_of(operator) == TASK_MOVE_ALL) {
            places_move(&sim->nodes[i]);
            totals_count(&sim->totals, TOTAL_NODES_MOVED);
        }
    next_task(operator);
}

/* Once there is a backup; and then as many nodes as are wanted. */
static void restore(struct operator_actor *operator)
{
    struct sim *sim = operator->host->sim;
    while (sim->is_healing && task_of(operator) != TASK_DONE)
        next_task(operator);
    if (sim->is_healing || sim->restoration.file.size == 0)
        return;
    restoration_strike(sim);
    next_task(operator);
    for (uint32_t i = sim->plan.voter_count; i < SIM_VOTERS_MAX; i++)
        next_task(operator);
}

static bool awaits_child(const struct story *story)
{
    for (size_t i = 0; i < story->step_count && !story->is_ended; i++)
        if (story->steps[i].is_out && !id128_is_none(story->steps[i].child))
            return true;
    return false;
}

/* Terminates one parent with each call. Its children have to end before the resumed cluster
 * dispatches their steps (promises.h). */
static void end_parent(struct operator_actor *operator)
{
    struct host *host = operator->host;
    const struct promises *promises = &host->sim->promises;
    if (operator->is_asking)
        return;

    size_t at = operator->story_at;
    while (at < promises->story_count && !awaits_child(&promises->stories[at]))
        at++;
    if (at == promises->story_count) {
        next_task(operator);
        return;
    }

    const struct msg_control control = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                        .run = promises->stories[at].run,
                                        .act = CONTROL_TERMINATE};
    operator->story_at = at + 1;
    operator->request = random_id(&host->random);
    ask(operator, REQUEST_CONTROL, &control);
}

/* ---- what is next ---- */

static void go_on(struct operator_actor *operator)
{
    switch (task_of(operator)) {
    case TASK_DONE:
        return;
    case TASK_JOIN:
    case TASK_REPLACE:
        if (operator->host->sim->joined_node != 0)
            begin_newcomer(operator);
        else
            ask_to_join(operator);
        return;
    case TASK_LOSE:
        lose(operator);
        return;
    case TASK_LOSE_STANDBY:
        operator->victim = operator->host->sim->membership.standby - 1;
        sim_node_lose(&operator->host->sim->nodes[operator->victim]);
        next_task(operator);
        return;
    case TASK_STANDBY:
    case TASK_BURY:
    case TASK_REMOVE:
    case TASK_LEAVE:
    case TASK_FIVE_VOTERS:
    case TASK_THREE_VOTERS:
    case TASK_RESTORED_VOTERS:
    case TASK_RESUME:
        ask_for_change(operator);
        return;
    case TASK_END_PARENTS:
        end_parent(operator);
        return;
    case TASK_RESTORE:
        restore(operator);
        return;
    case TASK_MOVE:
    case TASK_MOVE_ALL:
        move(operator);
        return;
    }
}

static void timer(void *self, uint64_t detail)
{
    struct operator_actor *operator= self;
    struct host *host = operator->host;
    struct sim *sim = host->sim;
    if (detail >= TIMER_OFF) {
        sim_node_lose(&sim->nodes[detail - TIMER_OFF]);
        return;
    }
    if (detail == TIMER_PLACES) {
        places_tell(sim);
        host_timer(host, PLACES_EVERY_US, TIMER_PLACES);
        return;
    }
    host_timer(host, random_between(&host->random, 50000, 600000), TIMER_TASK);
    if (sim->events.now_us >= operator->rest_until_us)
        go_on(operator);
}

static void no_handout(void *self, const struct client_output *output)
{
    struct operator_actor *operator= self;
    (void)output;
    sim_fail(operator->host->sim, "P4", "a client that works for nobody was handed a step");
}

struct actor operator_new(struct host *host)
{
    struct operator_actor *operator= must_alloc(sizeof *operator);
    *operator=(struct operator_actor){.host = host};
    return (struct actor){.self = operator,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
