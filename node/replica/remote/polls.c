#include "node/replica/remote/polls.h"

#include <inttypes.h>
#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/remote/leaves.h"
#include "node/replica/remote/poll_answer.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/registry.h"
#include "node/replica/sessions/withdrawn.h"

enum {
    /* Only the next poll shows that a revoked step has stopped and that its slot is free. */
    REVOKED_WAIT_US = 1000000,
    ANSWER_STEPS_MAX = 1024,
    ANSWER_INPUT_BYTES = 1 << 20, /* no further step is added beyond this */
    /* One connection carries many workers' responses, and is closed if its output overflows. */
    PERIOD_BYTES = 1 << 20,
    PERIOD_US = 5000,
};

/* ---- arrival ---- */

static enum pawl_error poll_check(const struct partition *partition, struct id128 id,
                                  uint64_t sequence, struct share_holder *holder,
                                  struct pawl_diag *diag)
{
    const struct client_session *session = session_find(partition, id);
    TRY(leaves_check_poll(partition, id, sequence, diag));
    if (session != NULL && (session->is_lost || session->attachment != 0))
        return PAWL_E_BUSY; /* a new session can begin when that one has ended */
    if (session != NULL && session->remote != NULL && sequence <= session->remote->sequence)
        return diag_fail(diag, PAWL_E_STALE,
                         "poll %" PRIu64 " is not newer than poll %" PRIu64
                         " of this worker; poll again with a higher sequence",
                         sequence, session->remote->sequence);
    if (session == NULL && !share_admit(holder, POOL_REMOTE, 1))
        return diag_fail(diag, PAWL_E_QUOTA,
                         "the credential has reached its limit of %" PRIu64
                         " HTTP workers; stop some, and make sure that each keeps one worker ID "
                         "while it runs",
                         holder->held[POOL_REMOTE]);
    return PAWL_OK;
}

/* Creates what is missing. Returns NULL if there is no memory. */
static struct remote_worker *worker_get(struct partition *partition, struct id128 id,
                                        const struct caller *caller)
{
    struct client_session *session = session_find(partition, id);
    if (session == NULL && (session = session_new(partition, id)) == NULL)
        return NULL;
    return session->remote != NULL ? session->remote : remote_new(partition, session, caller);
}

/* Most polls repeat the previous offer, which then costs the dispatcher nothing. */
static enum pawl_error offer_keep(struct partition *partition, struct remote_worker *worker,
                                  const struct msg_poll *poll)
{
    const struct msg_attach offer = {.session = poll->worker.id,
                                     .credit = poll->slots,
                                     .types = poll->types,
                                     .namespace_name = poll->worker.namespace_name,
                                     .program = poll->program,
                                     .version = poll->version,
                                     .host = poll->host,
                                     .pid = poll->pid,
                                     .takes_large_values = poll->takes_large_values};
    struct buffer *encoded = &partition->replica->frame;
    buffer_reset(encoded);
    if (connection_encode(&schema_attach, &offer, encoded) == 0)
        return PAWL_E_NO_MEMORY;
    if (bytes_equal(buffer_bytes(encoded), buffer_bytes(&worker->offer)))
        return PAWL_OK;
    worker->is_offer_changed = true;
    buffer_reset(&worker->offer);
    buffer_append(&worker->offer, encoded->data, encoded->size);
    return worker->offer.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error polls_take(struct partition *partition, const struct client_connection *connection,
                           const struct msg_poll *poll, struct origin origin,
                           struct pawl_diag *diag)
{
    const uint32_t wait_ms_max = remote_lease_ms(partition) / 2;
    const uint64_t wait_ms = poll->wait_ms < wait_ms_max ? poll->wait_ms : wait_ms_max;
    const struct remote_poll opened = {.state = POLL_ARRIVED,
                                       .origin = origin,
                                       .arrived_us = partition->replica->now_us,
                                       .until_us = remote_timer_us(partition, wait_ms * 1000),
                                       .index = raft_last_index(partition->raft)};
    const struct id128 id = remote_session_id(partition->replica, connection, &poll->worker);
    TRY(poll_check(partition, id, poll->sequence, connection->share.holder, diag));
    struct remote_worker *worker = worker_get(partition, id, &connection->caller);
    if (worker == NULL)
        return PAWL_E_NO_MEMORY;
    if (worker->session->share.holder != connection->share.holder)
        share_force(&worker->session->share, connection->share.holder, POOL_REMOTE, 1);
    TRY(offer_keep(partition, worker, poll));
    if (!remote_poll_open(partition, worker, &poll->held, &opened))
        return PAWL_E_NO_MEMORY;
    worker->sequence = poll->sequence;
    worker->caller = connection->caller; /* a renewed token can have another key */
    remote_lease_renew(partition, worker->session);
    return PAWL_OK;
}

/* ---- admission ---- */

/* Ends the poll if the session or its credential has ended since the poll arrived. */
static bool poll_is_void(struct partition *partition, struct remote_worker *worker)
{
    const struct origin origin = worker->poll.origin;
    if (worker->session->is_lost) {
        remote_poll_fail(partition, worker, PAWL_E_BUSY, NULL);
        return true;
    }
    if (caller_is_known(partition, &worker->caller))
        return false;
    remote_poll_close(partition, worker);
    commands_answer(partition, origin, PAWL_E_UNAUTHENTICATED, "");
    return true;
}

/* A revoked step keeps its slot as long as the worker runs it. Returns false while rows load. */
static bool slots_settle(struct partition *partition, struct remote_worker *worker)
{
    struct fences running, decided = {NULL, 0};
    if (!remote_running(worker, &partition->replica->scratch, &running) ||
        (running.count > 0 &&
         !handouts_recorded(partition, worker->session, MEMORY_HEAD, &decided)))
        return false;
    (void)withdrawn_settle(partition, worker->session, &running, &decided, &decided);
    worker->admitted_count++;
    return true;
}

static enum pawl_error offer_apply(struct partition *partition, struct remote_worker *worker)
{
    struct msg_attach offer;
    if (worker->session->is_attached && !worker->is_offer_changed)
        return PAWL_OK;
    TRY(codec_decode(&schema_attach, buffer_bytes(&worker->offer), &partition->replica->scratch,
                     &offer, NULL));
    offer.serving_ms = (partition->replica->now_us - worker->since_us) / 1000;
    session_attached(worker->session); /* so that a failure suspends it */
    worker->is_offer_changed = false;
    return registry_serve(partition, worker->session, &offer);
}

static void types_reject(struct partition *partition, struct remote_worker *worker)
{
    struct pawl_diag diag;
    (void)diag_fail(&diag, PAWL_E_QUOTA,
                    "the credential's workers serve too many different step types; the limit is "
                    "its share of the cluster's %d; stop some",
                    TYPES_SERVED_MAX);
    remote_poll_fail(partition, worker, PAWL_E_QUOTA, diag.text);
}

static void admit(struct partition *partition, struct remote_worker *worker)
{
    arena_reset(&partition->replica->scratch);
    if (poll_is_void(partition, worker) || !slots_settle(partition, worker))
        return;
    const enum pawl_error error = offer_apply(partition, worker);
    if (error == PAWL_OK)
        worker->poll.state = POLL_ADMITTED;
    else if (error == PAWL_E_LIMIT)
        types_reject(partition, worker);
    else
        remote_poll_fail(partition, worker, error, NULL);
}

void polls_admit(struct partition *partition)
{
    struct remote_worker *next;
    for (struct remote_worker *w = partition->remote.awake.first; w != NULL; w = next) {
        next = w->awake.next;
        if (w->poll.state == POLL_ARRIVED)
            admit(partition, w);
    }
}

/* The commit of an entry that was proposed after the poll arrived proves leadership as well as a
 * read round does. */
void polls_confirm(struct partition *partition)
{
    for (struct remote_worker *w = partition->remote.awake.first; w != NULL; w = w->awake.next) {
        struct remote_poll *poll = &w->poll;
        if (poll->state != POLL_ADMITTED)
            continue;
        if (raft_last_index(partition->raft) == poll->index) {
            poll->round = rounds_next(partition);
            rounds_want(partition);
        }
        poll->index = raft_last_index(partition->raft);
        poll->state = POLL_WAITING;
    }
}

/* ---- responses ---- */

/* Ends the poll early, because only the next one frees the slot of a revoked step. */
static void poll_shorten(struct remote_poll *poll)
{
    if (poll->arrived_us + REVOKED_WAIT_US < poll->until_us)
        poll->until_us = poll->arrived_us + REVOKED_WAIT_US;
}

/* Returns false if there is no step to return until rows are loaded. */
static bool steps_find(struct partition *partition, struct remote_worker *worker,
                       const struct fences *recorded, struct poll_answer *answer)
{
    struct arena *arena = &partition->replica->scratch;
    struct memory_reader reader = {
        .memory = partition->memory, .level = MEMORY_HEAD, .arena = arena};
    const struct view view = memory_view(&reader);
    size_t input_bytes = 0;
    answer->steps = arena_room(arena, (recorded->count + 1) * sizeof *answer->steps);
    if (answer->steps == NULL)
        return false;
    for (size_t i = 0; i < recorded->count && answer->step_count < ANSWER_STEPS_MAX &&
                       input_bytes < ANSWER_INPUT_BYTES;
         i++) {
        struct msg_handout *step = &answer->steps[answer->step_count];
        const struct msg_fence *fence = &recorded->at[i];
        if (fences_have(worker->held, fence) && !NODE_MUTANT(REMOTE_HELD_IGNORED))
            continue;
        const enum pawl_error error = wf_handout(&view, worker->session->id, fence, arena, step);
        if (error == PAWL_OK) {
            input_bytes += step->input.size + step->checkpoint.size + step->baggage.size;
            answer->step_count++;
        } else if (error != PAWL_E_NOT_LOADED && error != PAWL_E_NOT_FOUND) {
            session_delivery_failed(partition, worker->session,
                                    (struct undelivered){error, step->run, *fence});
            poll_shorten(&worker->poll);
        }
    }
    if (reader.missing_count > 0)
        loads_own(partition, LOAD_HANDOUTS, &reader);
    return reader.missing_count == 0 || answer->step_count > 0;
}

static bool revoked_find(const struct remote_worker *worker, const struct fences *recorded,
                         struct arena *arena, struct fences *revoked)
{
    size_t count = 0;
    if (!remote_running(worker, arena, revoked))
        return false;
    for (size_t i = 0; i < revoked->count; i++)
        if (!fences_have(recorded, &revoked->at[i]))
            revoked->at[count++] = revoked->at[i];
    revoked->count = count;
    return true;
}

static bool has_news(const struct remote_worker *worker, const struct poll_answer *answer)
{
    for (size_t i = 0; i < answer->revoked.count; i++)
        if (worker->told == NULL || !fences_have(worker->told, &answer->revoked.at[i]))
            return true;
    return answer->step_count > 0;
}

static void respond(struct partition *partition, struct remote_worker *worker,
                    const struct poll_answer *answer)
{
    const struct list revoked = {answer->revoked.at, answer->revoked.count};
    struct buffer value = {0};
    poll_answer_pack(answer, &value);
    for (size_t i = 0; i < answer->step_count; i++)
        if (answer->steps[i].fence.index > worker->sent_index)
            worker->sent_index = answer->steps[i].fence.index;
    free(worker->told);
    worker->told = revoked.count > 0 ? fences_copy(&revoked) : NULL;
    partition->polls.period_bytes += value.size;
    remote_poll_close(partition, worker);
    remote_lease_renew(partition, worker->session);
    connection_respond(partition->replica, worker->poll.origin,
                       value.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK, bytes_of(NULL, 0),
                       value.is_failed ? bytes_of(NULL, 0) : buffer_bytes(&value),
                       partition->window.applied_index);
    buffer_done(&value);
}

/* The worker stays awake while rows load. */
static void examine(struct partition *partition, struct remote_worker *worker)
{
    struct replica *replica = partition->replica;
    struct remote_poll *poll = &worker->poll;
    struct poll_answer answer = {.lease_ms = remote_lease_ms(partition),
                                 .clock_ms = timekeeper_now_us(partition) / 1000};
    struct fences recorded;
    arena_reset(&replica->scratch);
    if (poll_is_void(partition, worker) ||
        !handouts_recorded(partition, worker->session, MEMORY_COMMITTED, &recorded) ||
        !revoked_find(worker, &recorded, &replica->scratch, &answer.revoked) ||
        !steps_find(partition, worker, &recorded, &answer))
        return;
    if (answer.revoked.count > 0)
        poll_shorten(poll);
    if (has_news(worker, &answer) || poll->until_us <= replica->now_us)
        respond(partition, worker, &answer);
    else
        remote_sleep(partition, worker, poll->until_us);
}

static bool is_confirmed(const struct partition *partition, const struct remote_poll *poll)
{
    return poll->state == POLL_WAITING && ((poll->index <= partition->window.applied_index &&
                                            poll->round <= partition->rounds.confirmed) ||
                                           NODE_MUTANT(REMOTE_POLL_UNCONFIRMED));
}

void polls_answer(struct partition *partition)
{
    struct polls *polls = &partition->polls;
    struct remote_worker *next;
    if (polls->period_ends_us <= partition->replica->now_us)
        *polls = (struct polls){.period_ends_us = partition->replica->now_us + PERIOD_US};
    for (struct remote_worker *w = partition->remote.awake.first;
         w != NULL && polls->period_bytes < PERIOD_BYTES; w = next) {
        next = w->awake.next;
        if (is_confirmed(partition, &w->poll))
            examine(partition, w);
    }
}

uint64_t polls_deadline_us(const struct partition *partition)
{
    const bool is_throttled =
        partition->polls.period_bytes >= PERIOD_BYTES && partition->remote.awake.first != NULL;
    return is_throttled ? partition->polls.period_ends_us : UINT64_MAX;
}
