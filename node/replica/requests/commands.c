#include "node/replica/requests/commands.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/entry_cache.h"
#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/base/tally.h"
#include "node/replica/consensus/consensus.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/follow/streams.h"
#include "node/replica/follow/wakes.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/attempt.h"
#include "node/replica/requests/computing.h"
#include "node/replica/requests/defects.h"
#include "node/replica/requests/feeds.h"
#include "node/replica/requests/outcomes.h"
#include "node/replica/requests/pressure.h"
#include "node/replica/requests/timers.h"
#include "node/replica/requests/undeploys.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/credentials.h"
#include "node/replica/sessions/progress.h"
#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/withdrawn.h"
#include "proto/base/array.h"

enum {
    DISPATCHES_PER_TURN = 64,
    DISPATCH_AGAIN_US = 1000000, /* after one that was refused */
    TURN_US = 20000,
    CHAIN_US = 2000,
    TIMERS_PER_LINK = 256,
    LINKS_PER_TURN = 8,
    BATCH_MAX = 256,
};

void commands_init(struct partition *partition, uint64_t map_seed)
{
    waiting_init(&partition->commands.waiting, map_seed);
}

void commands_done(struct partition *partition)
{
    free(partition->commands.batch);
}

/* ---- adopting a decision ---- */

static bool batch_add(struct partition *partition, size_t payload_bytes)
{
    struct commands *commands = &partition->commands;
    if (!ARRAY_RESERVE(&commands->batch, &commands->batch_capacity, commands->batch_count + 1))
        return false;
    if (!entry_cache_push(&partition->cache, partition->role.term, RAFT_ENTRY_COMMAND,
                          payload_bytes))
        return false;
    commands->batch[commands->batch_count++] =
        (struct raft_entry){.bytes = (uint32_t)payload_bytes, .kind = RAFT_ENTRY_COMMAND};
    return true;
}

static uint64_t next_index(const struct partition *partition)
{
    return raft_last_index(partition->raft) + partition->commands.batch_count + 1;
}

static void adopt_dispatch(struct partition *partition, const struct decision *decision)
{
    for (size_t i = 0; i < decision->release_count; i++) {
        const struct decision_release *release = &decision->releases[i];
        if (release->is_withdrawn)
            withdrawn_keep(partition, release);
        else
            dispatch_give_back(partition->dispatch, release->session);
    }
    for (size_t i = 0; i < decision->handout_count; i++)
        dispatch_take(partition->dispatch, decision->handouts[i].session);
    for (size_t i = 0; i < decision->readied_count; i++) {
        const struct decision_readied *readied = &decision->readied[i];
        dispatch_type_waits(partition->dispatch, readied->type, readied->from_us);
        if (readied->is_ordered)
            dispatch_know_plain(partition->dispatch, readied->type, false);
    }
    dispatch_adopt(&decision->draft);
}

/* What is decided next is decided by them. */
static void adopt_credentials(struct partition *partition, const struct decision *decision,
                              uint64_t index)
{
    const uint64_t change_count = partition->credentials.change_count;
    bool is_adopted =
        credentials_decided(partition, index, decision->writes, decision->write_count);
    assert(is_adopted); /* as of its other decisions */
    if (partition->credentials.change_count != change_count)
        callers_suspend(partition);
}

/* The decision becomes an entry of this turn's batch; its payload is in the cache's room. */
static void adopt(struct partition *partition, const struct decision *decision,
                  struct outcome *outcome, size_t payload_bytes)
{
    const uint64_t index = outcome->index;
    tally_decided(partition, decision);
    feeds_decided(partition, decision, index);
    if (partition->progress.map.count > 0)
        progress_decided(partition, decision);
    if (partition->streams.running.first != NULL)
        streams_decided(partition, decision, index);
    if (partition->wakes.reader_count > 0)
        wakes_decided(partition, decision, index);
    if (partition->undeploys.count > 0)
        undeploys_decided(partition, decision, index);
    enum pawl_error error =
        memory_write(partition->memory, index, decision->writes, decision->write_count);
    assert(error == PAWL_OK); /* without memory for its own decisions a node cannot go on */
    bool is_added = batch_add(partition, payload_bytes);
    assert(is_added);
    window_decided(partition, index, payload_bytes);
    timers_decided(partition, decision->writes, decision->write_count);
    adopt_dispatch(partition, decision);
    outcomes_add(partition, outcome);
    adopt_credentials(partition, decision, index);
    partition->commands.decision_count++;
}

/* The answer changed nothing: it leaves when what it read is committed and this node is known to
 * lead still. False: no memory. */
static bool answer_quietly(struct partition *partition, struct origin origin,
                           const struct decision *decision, enum pawl_error overflow)
{
    const bool is_mutant = NODE_MUTANT(REJECT_WITHOUT_READ_ROUND);
    struct outcome *outcome =
        outcome_new(partition, origin, decision, is_mutant ? 0 : next_index(partition) - 1,
                    is_mutant ? 0 : rounds_next(partition));
    if (outcome == NULL)
        return false;
    if (!is_mutant)
        rounds_want(partition);
    outcomes_add_quiet(partition, outcome, overflow);
    partition->commands.rejection_count++;
    tally_refused(partition, decision->rejection);
    return true;
}

/* ---- deciding one command ---- */

static void respond(struct partition *partition, struct origin origin, enum pawl_error error,
                    const char *detail)
{
    connection_respond(partition->replica, origin, error, bytes_string(detail),
                       (struct bytes){NULL, 0}, 0);
}

void commands_answer(struct partition *partition, struct origin origin, enum pawl_error error,
                     const char *detail)
{
    struct decision decision = {.answer = error == PAWL_OK ? value_empty_map : value_null};
    decision.rejection = diag_fail(&decision.diag, error, "%s", detail);
    const enum pawl_error overflow = error == PAWL_OK ? PAWL_E_UNKNOWN_OUTCOME : PAWL_E_BUSY;
    if (!answer_quietly(partition, origin, &decision, overflow))
        respond(partition, origin, PAWL_E_NO_MEMORY, NULL);
}

/* It lists each kind, so that a new command does not compile without this choice. */
static bool is_new_work(const struct command *command)
{
    switch (command->kind) {
    case CMD_START:
    case CMD_DEPLOY:
        return true;
    case CMD_PUBLISH:
        return !command->publish.is_for_run || command->publish.definition.size > 0;
    case CMD_STEP_REPORT:
    case CMD_TIMER_FIRE:
    case CMD_LEASE_LOST:
    case CMD_DISPATCH:
    case CMD_CLOCK_JUMP:
    case CMD_CONTROL:
    case CMD_FORGET:
    case CMD_RETAIN:
    case CMD_RETAIN_ENDED:
    case CMD_CREDENTIAL:
    case CMD_REVOKE:
    case CMD_SCHEDULE:
    case CMD_ACT:
    case CMD_LIMIT:
    case CMD_BATCH:
    case CMD_BATCH_STEP:
    case CMD_QUOTA:
    case CMD_CENSUS:
    case CMD_INDEX:
    case CMD_STEP_SAVE:
    case CMD_TURNS:
    case CMD_UNDEPLOY:
    case CMD_RECEIPT:
    case CMD_FINISH:
    case CMD_TASK:
    case CMD_SERVE_RECORD:
    case CMD_CHUNK_PUT:
        break;
    }
    return false;
}

/* What makes the cluster hold more is refused before what lets it hold less. Only when it is
 * decided: a request that has taken effect gets its answer, whatever room there is now. */
static enum pawl_error admit(const struct partition *partition, const struct command *command)
{
    if (!is_new_work(command))
        return PAWL_OK;
    if (members_lack_space(partition))
        return PAWL_E_DISK_FULL;
    return window_unflushed_bytes(partition) > partition->replica->options.window_bytes_busy
               ? PAWL_E_BUSY
               : PAWL_OK;
}

enum decided { DECIDED, NEEDS_MORE };

/* The decision's entry, in the cache's room: its size; 0: it writes nothing, or was turned down. */
static size_t entry_of(struct partition *partition, const struct command *command,
                       struct decision *decision)
{
    if (decision->write_count == 0)
        return 0;
    const struct entry entry = {.clock_us = timekeeper_now_us(partition),
                                .writes = decision->writes,
                                .write_count = decision->write_count};
    const size_t bytes = entry_bytes(&entry);
    enum pawl_error refusal = admit(partition, command);
    if (refusal == PAWL_OK && (bytes > ENTRY_BYTES_MAX || decision->write_count > ENTRY_WRITES_MAX))
        refusal = PAWL_E_LIMIT; /* no follower could take it */
    if (refusal != PAWL_OK) {
        *decision = (struct decision){.rejection = refusal}; /* nothing remains but why */
        if (refusal == PAWL_E_LIMIT)
            (void)diag_fail(&decision->diag, refusal,
                            "the request would write %zu rows and %zu bytes; the limit is %zu rows "
                            "and %zu bytes; nothing was changed",
                            (size_t)entry.write_count, bytes, (size_t)ENTRY_WRITES_MAX,
                            ENTRY_BYTES_MAX);
        return 0;
    }
    uint8_t *room = entry_cache_room(&partition->cache, bytes);
    assert(room != NULL); /* without memory for its own decisions a node cannot go on */
    entry_put(&entry, room);
    return bytes;
}

/* What the replica itself wanted was not possible. A batch goes on behind that run, and says so. */
static void note_refusal(struct partition *partition, const struct command *command,
                         enum pawl_error error)
{
    struct command again = *command;
    if (command->kind == CMD_TIMER_FIRE)
        timers_pass_over(partition, command->timer_key);
    if (command->kind == CMD_BATCH_STEP && batch_step_is_given_up(&again.batch_step, error))
        commands_take(partition, &again, (struct origin){0});
}

static void dispatch_repeat(struct partition *partition, const struct engine_work *work,
                            enum pawl_error error)
{
    const bool is_due = defects_dispatch_failed(partition, work, error);
    dispatch_type_waits(partition->dispatch, work->command->type,
                        is_due ? 0 : timekeeper_now_us(partition) + DISPATCH_AGAIN_US);
}

/* It could not be decided. Steps that wait to be handed out still do. */
static void give_up(struct partition *partition, const struct command *command,
                    struct origin origin, enum pawl_error error)
{
    respond(partition, origin, error, NULL);
    if (command->kind == CMD_DISPATCH)
        dispatch_type_waits(partition->dispatch, command->type, 0);
    else if (origin.connection == 0)
        note_refusal(partition, command, error);
}

/* False: no memory; nothing happened. */
static bool conclude(struct partition *partition, const struct command *command,
                     struct origin origin, const struct attempt *attempt, struct decision *decision)
{
    const size_t payload_bytes = entry_of(partition, command, decision);
    if (command->kind == CMD_STEP_REPORT)
        withdrawn_reported(partition, command->session, &command->report.fence);
    if (payload_bytes == 0 && origin.connection != 0)
        return answer_quietly(partition, origin, decision, PAWL_E_BUSY);
    struct outcome *outcome = NULL;
    if (payload_bytes > 0) {
        outcome = outcome_new(partition, origin, decision, next_index(partition), 0);
        if (outcome == NULL)
            return false;
    }
    if (command->kind == CMD_DISPATCH) {
        dispatch_know_plain(partition->dispatch, command->type, decision->is_plain);
        if (decision->has_set_aside)
            dispatch_type_has_set_aside(partition->dispatch, command->type);
        if (decision->has_more)
            dispatch_type_waits(partition->dispatch, command->type, decision->more_us);
    }
    if (payload_bytes > 0 && command->kind == CMD_BATCH)
        partition->commands.batch_request_count++;
    if (payload_bytes > 0)
        timers_note_entry(partition, command->kind, outcome->index, payload_bytes);
    if (payload_bytes > 0)
        adopt(partition, decision, outcome, payload_bytes);
    else if (decision->rejection != PAWL_OK && command->kind == CMD_DISPATCH)
        dispatch_repeat(partition, &attempt->work, decision->rejection);
    else if (decision->rejection != PAWL_OK)
        note_refusal(partition, command, decision->rejection);
    return true;
}

static void forget_run_by_run(struct partition *partition, const struct command *command)
{
    struct expired_run *runs = command->expired.runs.elements;
    for (size_t i = 0; i < command->expired.runs.count; i++)
        commands_take(partition,
                      &(struct command){.kind = CMD_FORGET, .expired.runs = {&runs[i], 1}},
                      (struct origin){0});
}

static void level_note(struct partition *partition)
{
    struct commands *commands = &partition->commands;
    if (commands->level == partition->members.latest.is.level)
        return;

    commands->level = partition->members.latest.is.level;
    commands->level_since_us = timekeeper_now_us(partition);
}

/* Decide once. NEEDS_MORE: the attempt says what; nothing happened. */
static enum decided decide(struct partition *partition, const struct command *command,
                           struct origin origin, struct attempt *attempt)
{
    struct decision decision;
    level_note(partition);
    enum pawl_error error =
        attempt_decide(partition, command, origin, next_index(partition), attempt, &decision);
    attempt->wanted = error == PAWL_OK ? decision.wanted : NULL;
    if (error == PAWL_E_NOT_LOADED || attempt->wanted != NULL) {
        assert(attempt->wanted != NULL || attempt->reader.missing_count > 0);
        return NEEDS_MORE;
    }
    if (error == PAWL_OK && !conclude(partition, command, origin, attempt, &decision))
        error = PAWL_E_NO_MEMORY;
    if (error != PAWL_OK)
        give_up(partition, command, origin, error);
    if (attempt->must_split)
        forget_run_by_run(partition, command);
    return DECIDED;
}

/* ---- waiting for rows and computations ---- */

static struct waiting *wait_add(struct partition *partition, const struct command *command,
                                struct origin origin)
{
    struct waiting_list *list = &partition->commands.waiting;
    struct waiting *waiting = NULL;
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (origin.connection == 0)
        waiting = waiting_add(list, command, origin);
    else
        error = waiting_add_for(list, command, origin,
                                connection_holder(partition->replica, origin.connection), &waiting);
    if (waiting == NULL)
        give_up(partition, command, origin, error);
    else if (command->kind == CMD_LEASE_LOST)
        session_loss_waits(partition, command->lease.session, true);
    return waiting;
}

static void wait_remove(struct partition *partition, struct waiting *waiting)
{
    if (waiting->command.kind == CMD_LEASE_LOST)
        session_loss_waits(partition, waiting->command.lease.session, false);
    computing_leave(partition, waiting);
    waiting_remove(&partition->commands.waiting, waiting);
}

static enum pawl_error wait_for_rows(struct partition *partition, struct waiting *waiting,
                                     const struct memory_reader *reader)
{
    const struct command *command = &waiting->command;
    const uint64_t token = loads_share(partition, reader);
    /* Topics are spread over their table, so most of these timers miss a row. */
    if (command->kind == CMD_TIMER_FIRE && (timer_key_is_listen(command->timer_key) ||
                                            waiting->origin.correlation == TIMER_LINE_EXPIRY))
        waiting_set_aside(&partition->commands.waiting, waiting);
    return token != 0 && waiting_set_load(&partition->commands.waiting, waiting, token)
               ? PAWL_OK
               : PAWL_E_NO_MEMORY;
}

/* The key of an event's ID, a topic or a holder can depend on a generated run ID or on the time.
 * An attempt with other random bits would then miss another row, again and again. */
static bool must_keep_chance(const struct memory_reader *reader)
{
    for (size_t i = 0; i < reader->missing_count; i++)
        if (reader->missing[i].table == TABLE_EVENT_ID || reader->missing[i].table == TABLE_TOPIC ||
            reader->missing[i].table == TABLE_HOLDER)
            return true;
    return false;
}

/* It waits for what the attempt has missed. */
static void wait_for(struct partition *partition, struct waiting *waiting,
                     const struct attempt *attempt)
{
    if (must_keep_chance(&attempt->reader))
        waiting->chance = attempt->chance;
    const enum pawl_error error =
        attempt->wanted != NULL
            ? computing_want(partition, waiting, attempt->wanted, &attempt->work)
            : wait_for_rows(partition, waiting, &attempt->reader);
    if (error == PAWL_OK)
        return;
    give_up(partition, &waiting->command, waiting->origin, error);
    wait_remove(partition, waiting);
}

/* What is left then goes on in the next turn, behind the heartbeats. */
static bool has_lasted(const struct partition *partition, uint64_t us)
{
    const struct replica *replica = partition->replica;
    const struct clock_port *clock = &replica->options.clock;
    return clock->monotonic_us(clock->self) - replica->now_us >= us;
}

void commands_propose(struct partition *partition)
{
    struct commands *commands = &partition->commands;
    const size_t count = commands->batch_count;
    commands->batch_count = 0;
    if (count > 0)
        consensus_propose(partition, commands->batch, count);
}

/* Returns whether an overloaded leader still decides the command. */
static bool is_exempt(struct partition *partition, const struct command *command,
                      uint64_t connection)
{
    struct client_connection *asker = connection_find(partition->replica, connection);
    const struct bytes none = {NULL, 0};
    return (command->kind == CMD_RECEIPT || command->kind == CMD_ACT) && asker != NULL &&
           !pressure_holds_administration(partition) &&
           rights_allow(&caller_credential(partition, asker)->rights, VERB_ADMIN, none, none);
}

/* Decides without waiting. Returns false if rows are missing; they are loaded for a retry. */
static bool decide_now(struct partition *partition, const struct command *command,
                       struct origin origin)
{
    struct attempt attempt = {.computed = NULL};
    if (decide(partition, command, origin, &attempt) == DECIDED)
        return true;
    (void)loads_submit(partition, &attempt.reader);
    return false;
}

void commands_take(struct partition *partition, const struct command *command, struct origin origin)
{
    const struct waiting *ahead =
        waiting_youngest(&partition->commands.waiting, command_subject(command));
    if (pressure_is_overloaded(partition) ||
        (ahead != NULL && ahead->is_aside && origin.connection != 0 &&
         pressure_is_crowded(partition))) {
        if (!is_exempt(partition, command, origin.connection) || !role_decides(partition) ||
            !decide_now(partition, command, origin))
            respond(partition, origin, PAWL_E_BUSY, NULL);
        return;
    }
    if (command->kind == CMD_CHUNK_PUT && command->chunk_put.data.size > 0 &&
        pressure_holds_uploads(partition)) {
        respond(partition, origin, PAWL_E_BUSY, NULL);
        return;
    }
    if (ahead != NULL) {
        (void)wait_add(partition, command, origin);
        return;
    }
    if (has_lasted(partition, TURN_US) || !role_decides(partition)) {
        struct waiting *postponed = wait_add(partition, command, origin);
        if (postponed != NULL)
            waiting_postpone(&partition->commands.waiting, postponed);
        return;
    }
    struct attempt attempt = {.computed = NULL};
    if (decide(partition, command, origin, &attempt) == NEEDS_MORE) {
        struct waiting *waiting = wait_add(partition, command, origin);
        if (waiting != NULL)
            wait_for(partition, waiting, &attempt);
    }
    if (partition->commands.batch_count >= BATCH_MAX)
        commands_propose(partition);
}

bool commands_take_now(struct partition *partition, const struct command *command,
                       uint64_t connection)
{
    const uint64_t decision_count = partition->commands.decision_count;
    if ((!pressure_is_overloaded(partition) || is_exempt(partition, command, connection)) &&
        role_decides(partition))
        (void)decide_now(partition, command, (struct origin){0});
    commands_propose(partition);
    return partition->commands.decision_count > decision_count;
}

static bool is_from_remote_worker(const struct waiting *waiting)
{
    const struct command *command = &waiting->command;
    if (command->kind == CMD_STEP_SAVE || command->kind == CMD_TURNS)
        return !id128_is_none(command->save.worker.id);
    return waiting->origin.part != NULL;
}

/* A session that has attached again repeats its requests, and relies on the responses to those. A
 * remote worker has no attachment: the one in its origin belongs to the gateway. */
static bool is_superseded(const struct partition *partition, const struct waiting *waiting)
{
    return waiting->origin.connection != 0 && !is_from_remote_worker(waiting) &&
           !session_is_newest(partition, waiting->command.session, waiting->origin.attachment);
}

static void decide_waiting(struct partition *partition)
{
    struct waiting *waiting;
    for (bool is_first = true;
         (is_first || !has_lasted(partition, TURN_US)) && !pressure_holds_decisions(partition) &&
         (waiting = waiting_take_awake(&partition->commands.waiting)) != NULL;
         is_first = false) {
        struct attempt attempt = {.computed = computing_results(partition, waiting),
                                  .chance = waiting->chance};
        const struct command *command = &waiting->command;
        if (is_superseded(partition, waiting)) {
            respond(partition, waiting->origin, PAWL_E_NOT_ATTACHED, NULL);
            wait_remove(partition, waiting);
        } else if (decide(partition, command, waiting->origin, &attempt) == NEEDS_MORE) {
            wait_for(partition, waiting, &attempt);
        } else {
            wait_remove(partition, waiting);
        }
        if (partition->commands.batch_count >= BATCH_MAX)
            commands_propose(partition);
    }
}

void commands_loaded(struct partition *partition, uint64_t token)
{
    (void)waiting_wake(&partition->commands.waiting, token);
}

void commands_fail_all(struct partition *partition, enum pawl_error error)
{
    for (const struct waiting *w = partition->commands.waiting.all.first; w != NULL;
         w = w->link.next)
        respond(partition, w->origin, error, NULL);
    computing_end(partition);
    waiting_clear(&partition->commands.waiting);
    timers_end(partition);
}

/* ---- what is due ---- */

static const struct origin nobody = {0};

/* Those that are due now, as far as their rows are here. False: there is none. */
static bool fire_due(struct partition *partition)
{
    struct timer_key key = {{0}};
    struct origin origin = nobody;
    const struct command command = {.kind = CMD_TIMER_FIRE, .timer_key = timer_key_bytes(&key)};
    int count = 0;
    timers_gather(partition);
    for (; count < TIMERS_PER_LINK && (count == 0 || !has_lasted(partition, TURN_US)) &&
           timers_take(partition, &key, &origin.correlation);
         count++)
        commands_take(partition, &command, origin);
    return count > 0;
}

/* What runs do to each other is due at once: a short chain of it costs one round of the quorum. */
static void fire_timers(struct partition *partition)
{
    int links = LINKS_PER_TURN;
    while (fire_due(partition) && --links > 0 && !has_lasted(partition, CHAIN_US))
        continue;
}

/* Hand out steps of one type. What it needs may be loading then: until that is decided, the type
 * counts as one of which nothing waits. */
static void dispatch_type(struct partition *partition, struct bytes type)
{
    const struct command command = {.kind = CMD_DISPATCH,
                                    .is_for_one_run = defects_take_single_dispatch(partition),
                                    .type = type};
    struct attempt attempt = {.computed = NULL};
    if (decide(partition, &command, nobody, &attempt) == DECIDED)
        return;
    struct waiting *waiting = wait_add(partition, &command, nobody);
    if (waiting != NULL)
        wait_for(partition, waiting, &attempt);
}

/* Steps that waited for a worker meet credit that has come free. */
static void dispatch_ready(struct partition *partition)
{
    struct bytes type;
    dispatch_wake(partition->dispatch, timekeeper_now_us(partition));
    for (int i = 0; i < DISPATCHES_PER_TURN && !pressure_holds_steps(partition) &&
                    (i == 0 || !has_lasted(partition, TURN_US)) &&
                    dispatch_offer_take(partition->dispatch, &type);
         i++) {
        dispatch_type(partition, type);
        if (partition->commands.batch_count >= BATCH_MAX)
            commands_propose(partition);
    }
}

/* A jump of the cluster's clock goes on record before anything that it makes due. */
static void record_jump(struct partition *partition)
{
    if (partition->timekeeper.jump_us == 0 || pressure_is_overloaded(partition))
        return;
    const struct command command = {.kind = CMD_CLOCK_JUMP,
                                    .jump_us = timekeeper_take_jump(partition)};
    commands_take(partition, &command, nobody);
}

static void end_minute(struct partition *partition)
{
    const struct entry entry = {.clock_us = timekeeper_now_us(partition)};
    const size_t bytes = entry_bytes(&entry);
    if (entry.clock_us < window_minute_ends_us(partition))
        return;
    const uint64_t index = next_index(partition);
    uint8_t *room = entry_cache_room(&partition->cache, bytes);
    assert(room != NULL); /* as of its own decisions */
    entry_put(&entry, room);
    bool is_added = batch_add(partition, bytes);
    assert(is_added);
    window_decided(partition, index, bytes);
}

void commands_due(struct partition *partition)
{
    if (!role_decides(partition))
        return;
    decide_waiting(partition);
    record_jump(partition);
    fire_timers(partition);
    dispatch_ready(partition);
    end_minute(partition);
}
