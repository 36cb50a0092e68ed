#include "node/replica/requests/leases.h"

#include <assert.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/chaos/held_steps.h"
#include "node/replica/consensus/role.h"
#include "node/replica/consensus/window.h"
#include "node/replica/follow/streams.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/commands.h"
#include "node/replica/requests/defects.h"
#include "node/replica/requests/outcomes.h"
#include "node/replica/sessions/attaching.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/heartbeats.h"
#include "node/replica/sessions/progress.h"
#include "node/replica/sessions/registry.h"
#include "node/replica/sessions/remote.h"
#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/withdrawn.h"

enum { ROWS_PER_SCAN = 128, LOST_PER_TURN = 128, AGAIN_US = 10000 };

/* Scans the recorded assignments, or the revoked ones. Returns false while rows load. */
static bool assignments_scan(struct partition *partition, bool are_revoked, struct bytes begin,
                             struct bytes end, size_t row_max, struct row *rows_out,
                             size_t *count_out)
{
    struct memory_reader reader = {.memory = partition->memory,
                                   .level = MEMORY_HEAD,
                                   .arena = &partition->replica->turn_arena};
    const struct view view = memory_view(&reader);
    const enum pawl_error error =
        are_revoked ? wf_revoked_scan(&view, reader.arena, begin, end, row_max, rows_out, count_out)
                    : view.scan(view.self, TABLE_HANDOUT, begin, end, row_max, rows_out, count_out);

    if (error == PAWL_E_NOT_LOADED)
        loads_own(partition, partition->role.is_active ? LOAD_LOST : LOAD_HANDOUTS, &reader);
    return error == PAWL_OK;
}

/* The same for one session. */
static bool session_scan(struct partition *partition, const struct client_session *session,
                         bool are_revoked, size_t row_max, struct row *rows_out, size_t *count_out)
{
    struct id128 after = session->id;
    for (int i = 15; i >= 0 && ++after.byte[i] == 0; i--)
        continue;
    return assignments_scan(partition, are_revoked, handout_key_prefix(&session->id),
                            id128_bytes(&after), row_max, rows_out, count_out);
}

/* ---- a term's beginning and end ---- */

void leases_begin(struct partition *partition)
{
    buffer_reset(&partition->leases.cursor);
    partition->leases.recalls_revoked = false;
    dispatch_clear(partition->dispatch);
    registry_begin(partition);
    streams_begin(partition);
}

static void end_session(struct partition *partition, struct client_session *session)
{
    attaching_forget(partition, session);
    withdrawn_forget(partition, session);
    registry_forget(partition, session);
    remote_forget(partition, session);
    session_free(partition, session);
}

void leases_end(struct partition *partition)
{
    while (partition->sessions.all.first != NULL)
        end_session(partition, partition->sessions.all.first);
    registry_end(partition);
    progress_end(partition);
    streams_end(partition);
    heartbeats_end(partition);
    handouts_end(partition);
    dispatch_clear(partition->dispatch);
}

/* One recorded hand-out: its session exists, attached or not yet, and has a slot less. However many
 * sessions there are: a hand-out without one would never be taken back. */
static void recall(struct partition *partition, struct id128 id)
{
    struct client_session *session = session_find(partition, id);
    if (session == NULL)
        session = session_new(partition, id);
    assert(session != NULL); /* without memory for what is out a node cannot lead */
    if (!dispatch_session_has(partition->dispatch, id) &&
        dispatch_session_put(partition->dispatch, id, NULL, 0, 0) != PAWL_OK)
        return; /* its slots are not counted then: it may be offered more than it takes */
    dispatch_take(partition->dispatch, id);
}

/* Read on among the hand-outs or the revoked ones; true: to their end. */
static bool recall_scan(struct partition *partition, bool are_revoked)
{
    struct buffer *cursor = &partition->leases.cursor;
    struct row rows[ROWS_PER_SCAN];
    size_t count = ROWS_PER_SCAN;
    while (count == ROWS_PER_SCAN) {
        if (!assignments_scan(partition, are_revoked, buffer_bytes(cursor), bytes_of(NULL, 0),
                              ROWS_PER_SCAN, rows, &count))
            return false;
        for (size_t i = 0; i < count; i++) {
            struct id128 id;
            struct msg_fence fence;
            if (!handout_key_parse(rows[i].key, &id, &fence))
                continue;
            recall(partition, id);
            if (are_revoked)
                withdrawn_recall(partition, session_find(partition, id), &fence);
        }
        if (count > 0) { /* the next scan begins right after the last key */
            buffer_reset(cursor);
            buffer_append(cursor, rows[count - 1].key.data, rows[count - 1].key.size);
            buffer_append(cursor, "", 1);
        }
    }
    return true;
}

static bool recall_handouts(struct partition *partition)
{
    struct leases *leases = &partition->leases;
    if (!leases->recalls_revoked) {
        if (!recall_scan(partition, false))
            return false;
        buffer_reset(&leases->cursor);
        leases->recalls_revoked = true;
    }
    return recall_scan(partition, true);
}

void leases_activate(struct partition *partition)
{
    if (partition->role.is_active || partition->role.kind != RAFT_LEADER)
        return;
    window_remember(partition);
    const bool is_ready = !window_is_remembering(partition) &&
                          (partition->window.applied_index >= partition->role.noop_index ||
                           NODE_MUTANT(DECIDE_BEFORE_NOOP));
    if (!is_ready || !cluster_version_is_supported(partition) || !recall_handouts(partition))
        return;
    role_activate(partition);
    outcomes_inherit(partition);
    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = s->link.next) {
        /* Nobody knows when the previous leader last heard of a worker, so every lease restarts. */
        const uint64_t lease_us =
            remote_is_session_id(s->id)
                ? remote_grace_us(partition)
                : (uint64_t)partition->replica->options.session_lease_ms * 1000;
        session_expire_at(partition, s,
                          partition->replica->now_us +
                              (NODE_MUTANT(LEASE_RENEWED_IN_PART) ? lease_us / 2 : lease_us));
    }
}

/* ---- sessions that go ---- */

void leases_goodbye(struct partition *partition, const struct msg_goodbye *goodbye)
{
    struct client_session *session = session_find(partition, goodbye->session);
    if (session == NULL)
        return;
    session_dismiss(partition, session);
    if (goodbye->is_begun_known && session->begun == NULL)
        session->begun = fences_copy(&goodbye->begun); /* without memory all may have begun */
}

/* Releases the places of the revoked steps that the session's worker does not run any more.
 * Returns true if there was none to release. */
static bool places_release(struct partition *partition, struct client_session *session)
{
    struct arena *scratch = &partition->replica->scratch;
    const struct list listed = {session->withdrawn.at, session->withdrawn.count};
    struct fences running;
    size_t count, ended_count = 0;
    if (!session->withdrawn.keep_places)
        return true;

    arena_reset(scratch);
    struct row *rows = arena_room(scratch, SESSION_HELD_MAX * sizeof *rows);
    if (rows == NULL || !fences_sort(&listed, scratch, &running) ||
        !session_scan(partition, session, true, SESSION_HELD_MAX, rows, &count))
        return false;
    session->withdrawn.keep_places = count > 0;

    struct msg_fence ended[LOST_PER_TURN];
    for (size_t i = 0; i < count && ended_count < LOST_PER_TURN; i++) {
        struct msg_fence *fence = &ended[ended_count];
        struct id128 id;
        ended_count += handout_key_parse(rows[i].key, &id, fence) &&
                       (session->is_lost || !(fences_have(&running, fence) ||
                                              remote_may_omit(partition, session, fence)));
    }
    for (size_t i = 0; i < ended_count; i++) {
        const struct command command = {.kind = CMD_LEASE_LOST,
                                        .lease = {.session = session->id, .fence = ended[i]}};
        commands_take(partition, &command, (struct origin){0});
    }
    return ended_count == 0;
}

/* A busy leader drops commands, so this looks again until none is left. */
static void ended_release(struct partition *partition, struct client_session *session)
{
    if (!session->withdrawn.have_ended || session->is_lost)
        return;

    if (session->losses_waiting == 0 && places_release(partition, session))
        session->withdrawn.have_ended = false;
    else
        sessions_check_by(&partition->sessions, partition->replica->now_us + AGAIN_US);
}

/* Take back what a lost session holds; true: nothing is left. */
static bool take_back(struct partition *partition, const struct client_session *session)
{
    struct row rows[LOST_PER_TURN];
    struct msg_fence fences[LOST_PER_TURN];
    struct id128 id;
    size_t count, fence_count = 0;
    if (!session_scan(partition, session, false, LOST_PER_TURN, rows, &count))
        return false;
    for (size_t i = 0; i < count; i++)
        if (handout_key_parse(rows[i].key, &id, &fences[fence_count]))
            fence_count++;
    for (size_t i = 0; i < fence_count; i++) {
        const bool has_left = session->begun != NULL;
        const bool is_unbegun = has_left ? !fences_have(session->begun, &fences[i])
                                         : remote_was_never_sent(partition, session, &fences[i]);
        const struct command command = {
            .kind = CMD_LEASE_LOST,
            .lease = {.session = session->id,
                      .fence = fences[i],
                      .is_unbegun = is_unbegun,
                      .is_handed_over = has_left && remote_is_session_id(session->id)}};
        commands_take(partition, &command, (struct origin){0});
    }
    return fence_count == 0;
}

static void lose(struct partition *partition, struct client_session *session)
{
    /* Revoked steps occupy slots too, but the worker has lost them already. */
    const uint32_t slot_count = dispatch_session_taken(partition->dispatch, session->id);
    if (!session->is_lost && !session->is_dismissed && slot_count > session->withdrawn.count)
        registry_report_expiry(partition, session, slot_count - (uint32_t)session->withdrawn.count);

    session_lose(partition, session);
    attaching_forget(partition, session);
    if (session->losses_waiting == 0 && take_back(partition, session) &&
        places_release(partition, session)) {
        end_session(partition, session);
        return;
    }
    session_expire_at(partition, session, partition->replica->now_us + AGAIN_US);
}

/* The loss of the lease is made a suspect, so deciding it quarantines the run. A shortage of memory
 * is not the run's fault, and the delivery is only repeated. */
static void undelivered_revoke(struct partition *partition, struct client_session *session)
{
    const struct undelivered step = session_take_undelivered(session);
    if (step.error == PAWL_OK || step.error == PAWL_E_NO_MEMORY || session->losses_waiting > 0)
        return;
    const struct command command = {.kind = CMD_LEASE_LOST,
                                    .lease = {.session = session->id, .fence = step.fence}};
    const struct engine_work work = {
        .command = &command, .at_us = timekeeper_now_us(partition), .run = step.run};
    (void)defects_dispatch_failed(partition, &work, step.error);
    commands_take(partition, &command, (struct origin){0});
}

static void chaos_look(struct partition *partition)
{
    enum { STEP_US = 500 }; /* so that the notes of many steps leave time for the work */
    const struct replica *replica = partition->replica;
    if (replica->now_us < partition->leases.look_due_us || !held_steps_are_watched(partition))
        return;

    const struct held_steps held = held_steps_look(partition);
    for (size_t i = 0; i < held.loss_count; i++)
        commands_take(partition, &held.losses[i], (struct origin){0});
    partition->leases.look_due_us =
        replica->now_us + (uint64_t)replica->options.chaos.look_ms * 1000 + held.count * STEP_US;
}

/* All are looked at only when one may be due: seldom, since heartbeats put off what is known. */
void leases_due(struct partition *partition)
{
    const uint64_t now_us = partition->replica->now_us;
    struct client_session *next;
    if (!role_decides(partition))
        return;
    chaos_look(partition);
    if (!sessions_are_due(partition))
        return;

    /* First, so that the steps of an expired session do not go to a silent one. */
    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = s->link.next)
        silence_check(partition, s);

    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = next) {
        next = s->link.next;
        undelivered_revoke(partition, s);
        ended_release(partition, s);
        if (s->is_lost || s->expires_us <= now_us)
            lose(partition, s);
        else
            session_expire_at(partition, s, s->expires_us);
    }
}

uint64_t leases_deadline_us(const struct partition *partition)
{
    const uint64_t due_us = partition->sessions.due_us, look_us = partition->leases.look_due_us;
    if (!role_decides(partition))
        return UINT64_MAX;
    return look_us < due_us && held_steps_are_watched(partition) ? look_us : due_us;
}

void leases_done(struct partition *partition)
{
    buffer_done(&partition->leases.cursor);
}
