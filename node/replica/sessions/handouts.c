#include "node/replica/sessions/handouts.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/remote.h"
#include "node/replica/sessions/withdrawn.h"
#include "proto/text/callback_token.h"

/* ---- sending ---- */

/* clock_ms: when it was recorded; 0: it is not told, and the session asks whether it has it still.
 */
static size_t encode_handout(const struct partition *partition, uint64_t attachment,
                             const struct msg_handout *handout, uint64_t clock_ms,
                             struct buffer *out)
{
    struct msg_handout copy = *handout;
    char token[CALLBACK_TOKEN_BYTES];
    if (copy.has_callback) {
        callback_token_make(partition->replica->options.cluster_key.secret, copy.run,
                            copy.idempotency_key, token);
        copy.callback_token = bytes_string(token);
    }
    const struct msg_handouts message = {.partition = partition->number,
                                         .term = partition->role.term,
                                         .attachment = attachment,
                                         .handouts = {.elements = &copy, .count = 1},
                                         .clock_ms = clock_ms,
                                         .monotonic_ms = replica_now_ms(partition->replica)};
    return connection_encode(&schema_handouts, &message, out);
}

static void send_frame(struct partition *partition, struct client_session *session,
                       struct bytes frame)
{
    const struct links_port *links = &partition->replica->options.links;
    (void)links->client_send(links->self, session->connection, FRAME_HANDOUTS, frame);
    silence_assigned(partition, session);
}

static void send_again(struct partition *partition, struct client_session *session,
                       const struct msg_handout *handout)
{
    struct buffer *frame = &partition->replica->frame;
    buffer_reset(frame);
    if (encode_handout(partition, session->attachment, handout, 0, frame) > 0)
        send_frame(partition, session, buffer_bytes(frame));
}

size_t handouts_encode(const struct partition *partition, const struct decision_handout *handout,
                       struct buffer *out, uint64_t *attachment_out)
{
    const struct client_session *session = session_find(partition, handout->session);
    *attachment_out = session != NULL ? session->attachment : 0;
    if (session != NULL && session->remote != NULL)
        return 0; /* its poll reads the rows */
    return encode_handout(partition, *attachment_out, &handout->handout,
                          timekeeper_now_us(partition) / 1000, out);
}

/* It has attached anew since the frame was encoded. Meanwhile the hand-out may have been taken back
 * again, so it is looked up. */
static void send_anew(struct partition *partition, const struct client_session *session,
                      struct bytes frame)
{
    struct msg_handouts message;
    if (codec_decode(&schema_handouts, frame, &partition->replica->turn_arena, &message, NULL) !=
        PAWL_OK)
        return; /* the lease ends it */
    const struct msg_handout *handout = message.handouts.elements;
    handouts_missed(partition, session, &handout->fence, partition->rounds.confirmed);
}

void handouts_send(struct partition *partition, struct id128 id, uint64_t attachment,
                   struct bytes frame)
{
    struct client_session *session = session_find(partition, id);
    if (session == NULL || !session->is_attached)
        return; /* it attaches and is found not to hold it, or it loses the lease */
    if (session->remote != NULL)
        remote_wake(partition, session->remote);
    else if (frame.size == 0)
        return;
    else if (session->attachment == attachment)
        send_frame(partition, session, frame);
    else
        send_anew(partition, session, frame);
}

/* ---- what is recorded ---- */

bool handouts_recorded(struct partition *partition, const struct client_session *session,
                       enum memory_level level, struct fences *recorded_out)
{
    struct arena *arena = &partition->replica->scratch;
    struct memory_reader reader = {.memory = partition->memory, .level = level, .arena = arena};
    const struct view view = memory_view(&reader);
    const size_t row_max = SESSION_CREDIT_MAX;
    struct row *rows = arena_room(arena, row_max * sizeof *rows);
    struct msg_fence *fences = arena_room(arena, row_max * sizeof *fences);
    struct id128 id, after = session->id;
    size_t row_count = 0, count = 0;
    for (int i = 15; i >= 0 && ++after.byte[i] == 0; i--)
        continue;
    if (rows == NULL || fences == NULL)
        return false;
    enum pawl_error error = view.scan(view.self, TABLE_HANDOUT, handout_key_prefix(&session->id),
                                      id128_bytes(&after), row_max, rows, &row_count);
    if (error == PAWL_E_NOT_LOADED)
        loads_own(partition, LOAD_HANDOUTS, &reader);
    if (error != PAWL_OK)
        return false;
    for (size_t i = 0; i < row_count; i++)
        count += handout_key_parse(rows[i].key, &id, &fences[count]);
    *recorded_out = (struct fences){fences, count};
    return true;
}

/* ---- sending again ---- */

void handouts_missed(struct partition *partition, const struct client_session *session,
                     const struct msg_fence *fence, uint64_t round)
{
    struct handouts *handouts = &partition->handouts;
    struct resend *resend = calloc(1, sizeof *resend);
    if (resend == NULL)
        return; /* the lease ends it */
    *resend = (struct resend){
        .session = session->id, .attachment = session->attachment, .fence = *fence, .round = round};
    LIST_APPEND(&handouts->resends, resend, link);
    if (round >= rounds_next(partition))
        rounds_want(partition);
}

static void resend_one(struct partition *partition, struct resend *resend, bool *is_done_out)
{
    struct memory_reader reader = {
        .memory = partition->memory, .level = MEMORY_HEAD, .arena = &partition->replica->scratch};
    const struct view view = memory_view(&reader);
    struct client_session *session = session_find(partition, resend->session);
    struct msg_handout handout;
    *is_done_out = true;
    if (session == NULL || !session->is_attached || session->attachment != resend->attachment)
        return; /* a newer attach has found it again */
    arena_reset(&partition->replica->scratch);
    enum pawl_error error =
        wf_handout(&view, resend->session, &resend->fence, &partition->replica->scratch, &handout);
    if (error == PAWL_E_NOT_LOADED) {
        resend->load = loads_submit(partition, &reader);
        *is_done_out = false;
    } else if (error == PAWL_OK) {
        send_again(partition, session, &handout);
    } else if (error == PAWL_E_NOT_FOUND) { /* it was revoked, and will never arrive */
        withdrawn_reported(partition, session->id, &resend->fence);
    } else {
        session_delivery_failed(partition, session,
                                (struct undelivered){error, handout.run, resend->fence});
        *is_done_out = false;
    }
}

static void resend_end(struct partition *partition, struct resend *resend)
{
    LIST_REMOVE(&partition->handouts.resends, resend, link);
    free(resend);
}

void handouts_resend(struct partition *partition)
{
    struct resend *next;
    for (struct resend *resend = partition->handouts.resends.first; resend != NULL; resend = next) {
        bool is_done = false;
        if (resend->round <= partition->rounds.confirmed && resend->load == 0)
            resend_one(partition, resend, &is_done);
        next = resend->link.next;
        if (is_done)
            resend_end(partition, resend);
    }
}

void handouts_loaded(struct partition *partition, uint64_t token)
{
    for (struct resend *r = partition->handouts.resends.first; r != NULL; r = r->link.next)
        if (r->load == token)
            r->load = 0;
}

void handouts_end(struct partition *partition)
{
    while (partition->handouts.resends.first != NULL)
        resend_end(partition, partition->handouts.resends.first);
}
