#include "node/replica/chaos/held_steps.h"

#include <assert.h>

#include "node/replica/base/partition.h"
#include "node/replica/chaos/injection.h"
#include "node/replica/io/loads.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/remote.h"
#include "proto/base/array.h"

bool held_steps_are_watched(const struct partition *partition)
{
    if (partition->replica->options.chaos.ask == NULL)
        return false;

    for (const struct client_session *s = partition->sessions.all.first; s != NULL;
         s = s->link.next)
        if (dispatch_session_taken(partition->dispatch, s->id) > 0)
            return true;
    return false;
}

static enum report_fate fate_ask(struct partition *partition, const struct client_session *session,
                                 const struct msg_handout *step)
{
    struct replica *replica = partition->replica;
    struct chaos_note note = injection_note_of(NOTE_STEP_HELD, step);
    note.look = replica->now_us;
    note.session = session->id;
    note.is_received =
        session->remote == NULL
            ? session->is_attached
            : session->remote->held != NULL && remote_is_running(session->remote, &step->fence);

    struct msg_attach card;
    if (session->worker.card.size > 0 &&
        codec_decode(&schema_attach, buffer_bytes(&session->worker.card), &replica->scratch, &card,
                     NULL) == PAWL_OK)
        note.pid = card.pid;

    /* The draft is discarded, so the pick takes no slot. */
    struct dispatch_draft draft = {.arena = &replica->scratch};
    struct id128 picked;
    uint8_t name[STEP_TYPE_NAME_BYTES_MAX];
    const struct bytes type = step_type_name(step->namespace_name, step->type, name);
    note.has_free_slot = dispatch_pick(partition->dispatch, type, &draft, &picked);

    return replica->options.chaos.ask(replica->options.chaos.self, &note);
}

static void step_note(struct partition *partition, struct client_session *session,
                      const struct msg_handout *step, struct held_steps *held)
{
    const enum report_fate fate = fate_ask(partition, session, step);
    held->count++;

    /* Until its connection closes, a dead worker could be assigned an at-most-once step. */
    if (fate == FATE_WORKER_KILLED && session->remote != NULL)
        remote_poll_fail(partition, session->remote, PAWL_E_CANCELLED, NULL);
    else if (fate == FATE_WORKER_KILLED)
        session_suspend(partition, session);

    if ((fate != FATE_LOST && fate != FATE_REVOKED) || step->is_at_most_once ||
        !ARENA_RESERVE(&partition->replica->turn_arena, &held->losses, &held->loss_capacity,
                       held->loss_count + 1))
        return;
    held->losses[held->loss_count++] =
        (struct command){.kind = CMD_LEASE_LOST,
                         .lease = {.session = session->id,
                                   .fence = step->fence,
                                   .is_injected = true,
                                   .is_handed_over = fate == FATE_REVOKED}};
}

/* A step whose rows are not in memory is noted in a later look. */
static void session_look(struct partition *partition, struct client_session *session,
                         bool is_at_most_once, struct held_steps *held)
{
    struct arena *scratch = &partition->replica->scratch;
    struct memory_reader reader = {
        .memory = partition->memory, .level = MEMORY_HEAD, .arena = scratch};
    const struct view view = memory_view(&reader);
    struct fences fences;

    arena_reset(scratch);
    if (session->is_lost || session->losses_waiting > 0 ||
        dispatch_session_taken(partition->dispatch, session->id) == 0 ||
        !handouts_recorded(partition, session, MEMORY_HEAD, &fences))
        return;

    for (size_t i = 0; i < fences.count; i++) {
        struct msg_handout step;
        const bool is_committed = fences.at[i].index <= partition->window.applied_index;
        if ((is_committed || is_at_most_once) &&
            wf_handout(&view, session->id, &fences.at[i], scratch, &step) == PAWL_OK &&
            step.is_at_most_once == is_at_most_once)
            step_note(partition, session, &step, held);
    }
    if (reader.missing_count > 0)
        loads_own(partition, LOAD_LOST, &reader);
}

struct held_steps held_steps_look(struct partition *partition)
{
    struct held_steps held = {0};
    assert(partition->replica->options.chaos.ask != NULL);

    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = s->link.next)
        session_look(partition, s, true, &held);
    for (struct client_session *s = partition->sessions.all.first; s != NULL; s = s->link.next)
        session_look(partition, s, false, &held);
    return held;
}
