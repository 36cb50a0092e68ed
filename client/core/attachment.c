#include "client/core/attachment.h"

#include <stdio.h>

#include "client/core/backoff.h"
#include "client/core/mutant.h"
#include "client/core/state.h"
#include "proto/base/random.h"

enum {
    RETRY_MS_MIN = 20,
    HEARTBEATS_UNHEARD_MAX = 3, /* then the leader is given up */
    LEASE_MS = 1000,
    CLOCK_DIFFERS_BY = 10, /* the leader's clocks run slower or faster by a tenth at most */
};

/* Leaving */

/* The next attach comes after delay_ms. */
static void attachment_leave(struct client_core *core, uint64_t delay_ms)
{
    core->is_settled = false;
    core->attachment.state = ATTACHMENT_NONE;
    core->attachment.retry_at_ms = core->now_ms + delay_ms;
    requests_unsend(&core->requests);
}

void attachment_retry(struct client_core *core)
{
    uint64_t delay_ms = backoff_ms(&core->random, RETRY_MS_MIN, core->attachment.fail_count,
                                   core->addresses.backoff_ms_max);
    core->attachment.fail_count++;
    attachment_leave(core, delay_ms);
}

/* End the link of the attachment, and the attachment with it. */
static void attachment_break(struct client_core *core, struct link *link, const char *trouble)
{
    link_close(core, link, trouble);
    attachment_leave(core, 0);
}

/* The leader */

void leader_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_leader news;
    if (codec_decode(&schema_leader, body, &core->arena, &news, NULL) != PAWL_OK) {
        link_close(core, link, "malformed message");
        return;
    }
    if (news.partition != PARTITION_FIRST)
        return;
    members_learn(core, &news);
    news.members = (struct list){NULL, 0};
    if (news.term > link->told_term)
        link->told_term = news.term;
    const bool is_other = news.term != core->leader.term || news.node != core->leader.node;
    /* A term has one leader: who hears of another one speaks to a cluster that was set back. */
    const bool is_newer =
        news.term > core->leader.term || (news.term == core->leader.term && news.node != 0);
    if (!is_other)
        core->is_leader_doubted = false;
    if (!is_other || (!is_newer && !core->is_leader_doubted))
        return;
    core->is_leader_doubted = false;
    size_t size = news.client_address.size;
    if (size > 0)
        memcpy(core->leader_address, news.client_address.data, size);
    news.client_address = bytes_of(core->leader_address, size);
    core->leader = news;
    core->leader_sought_ms = core->now_ms;
    if (news.node != 0)
        address_learn(&core->addresses, news.client_address, news.node);
    core->attachment.fail_count = 0;
    attachment_leave(core, 0);
}

/* The attachment */

static void lease_extend(struct client_core *core, uint64_t sent_ms)
{
    if (sent_ms + LEASE_MS > core->attachment.lease_until_ms)
        core->attachment.lease_until_ms = sent_ms + LEASE_MS;
}

/* The leader has answered, as the leader, what was sent at sent_ms. */
static void lease_answered(struct client_core *core, uint64_t sent_ms)
{
    if (sent_ms > core->attachment.heard_ms)
        core->attachment.heard_ms = sent_ms;
    lease_extend(core, sent_ms);
}

/* A hand-out that was recorded at made_ms: the leader may have taken the session for lost right
 * after it, if it had not heard of it for so long. */
static void lease_brought(struct client_core *core, uint64_t made_ms)
{
    const uint64_t lost_ms = core->attachment.heard_ms + SESSION_LEASE_MS_MIN;
    lease_extend(core, earlier(made_ms, lost_ms - LEASE_MS));
}

/* What the cluster's clock shows by now, at least. */
static uint64_t clock_now_ms(const struct client_core *core)
{
    const struct attachment *attachment = &core->attachment;
    const uint64_t since_ms = core->now_ms - attachment->clock_heard_ms;
    return attachment->clock_ms + since_ms - since_ms / CLOCK_DIFFERS_BY;
}

static void clock_heard(struct client_core *core, uint64_t clock_ms)
{
    const uint64_t now_ms = clock_now_ms(core);
    core->attachment.clock_ms = clock_ms > now_ms ? clock_ms : now_ms;
    core->attachment.clock_heard_ms = core->now_ms;
}

/* What tells the age of what the leader says: its own clock. The cluster's may jump. Of a leader of
 * an earlier version that is all there is. */
static uint64_t leader_clock_ms(uint64_t monotonic_ms, uint64_t clock_ms)
{
    const bool is_told = monotonic_ms != 0 && !CLIENT_MUTANT(AGE_BY_CLUSTER_CLOCK);
    return is_told ? monotonic_ms : clock_ms;
}

/* The leader has answered what was sent at sent_ms, when its clock showed leader_ms. */
static void age_known(struct client_core *core, uint64_t sent_ms, uint64_t leader_ms)
{
    core->attachment.ahead_ms = leader_ms - sent_ms;
    core->attachment.ahead_known_ms = sent_ms;
}

/* When, on our own clock and at the earliest, the leader's showed this. However long a frame has
 * waited to be read, that tells how old it is. */
static uint64_t shown_ms(const struct client_core *core, uint64_t leader_ms)
{
    const struct attachment *attachment = &core->attachment;
    const uint64_t drift_ms = (core->now_ms - attachment->ahead_known_ms) / CLOCK_DIFFERS_BY;
    const uint64_t at_ms = earlier(leader_ms - attachment->ahead_ms, core->now_ms);
    return at_ms > drift_ms ? at_ms - drift_ms : 0;
}

/* When a deadline has surely passed, on our own clock. */
static uint64_t late_at(const struct client_core *core, uint64_t deadline_ms)
{
    const uint64_t clock_ms = clock_now_ms(core);
    if (deadline_ms == 0)
        return UINT64_MAX;
    if (deadline_ms <= clock_ms)
        return core->now_ms;
    const uint64_t left_ms = deadline_ms - clock_ms;
    return core->now_ms + left_ms + left_ms / (CLOCK_DIFFERS_BY - 1) + 1;
}

/* After a refusal only for what was not refused yet. */
static bool is_anything_new(const struct client_core *core)
{
    return core->attachment.refusal == PAWL_OK || core->offer.is_changed ||
           core->requests.lists[REQUESTS_WAITING].first != NULL ||
           core->requests.lists[REQUESTS_PATIENT].first != NULL;
}

static bool is_attach_wanted(const struct client_core *core, const struct link *link)
{
    const struct attachment *attachment = &core->attachment;
    if (attachment->state == ATTACHMENT_NONE)
        return core->now_ms >= attachment->retry_at_ms && is_anything_new(core);
    return core->offer.is_changed || attachment->term != core->leader.term ||
           attachment->connection != link->connection;
}

/* What the old session holds is void: its leases end with its goodbye, or, if that was lost, when
 * its time is over. A hand-out of it that was forgotten here must never come again under its fence.
 */
static void session_renew(struct client_core *core)
{
    held_clear(&core->held);
    for (size_t i = 0; i < sizeof core->session.byte; i++)
        core->session.byte[i] = (uint8_t)random_next(&core->random);
    core->offer.is_goodbye_due = false;
}

static void attach(struct client_core *core, struct link *link)
{
    struct attachment *attachment = &core->attachment;
    attachment_leave(core, 0);
    if (core->offer.is_goodbye_due && core->offer.credit > 0)
        session_renew(core); /* a new worker does not wait until the old one has taken leave */
    struct msg_attach message = {
        .partition = PARTITION_FIRST,
        .term = core->leader.term,
        .attachment = attachment->number + 1,
        .session = core->session,
        .credit = core->offer.credit,
        .types = {.elements = core->offer.types, .count = core->offer.type_count},
        .fallback_count = core->offer.fallback_count,
        .namespace_name = core->offer.namespace_name,
        .can_confirm = true,
        .takes_large_values = core->takes_large_values,
        .program = label_bytes(&core->name),
        .version = label_bytes(&core->version),
        .host = label_bytes(&core->host),
        .pid = core->pid,
        .serving_ms = core->offer.credit > 0 ? core->now_ms - core->offer.since_ms : 0,
        .held = {.elements = held_first(&core->held), .count = core->held.count},
    };
    if (CLIENT_MUTANT(HELD_LIST_EMPTY))
        message.held.count = 0;
    if (!outbox_send(&core->outbox, link->connection, FRAME_ATTACH, &schema_attach, &message)) {
        attachment_retry(core);
        return;
    }
    core->offer.is_changed = false;
    core->heartbeat_ms = link->heartbeat_ms;
    attachment->state = ATTACHMENT_ASKED;
    attachment->number++;
    attachment->term = core->leader.term;
    attachment->connection = link->connection;
    attachment->asked_ms = core->now_ms;
    attachment->asked_for = core->requests.added_count;
    attachment->heartbeats_unheard = 0;
}

static bool is_newest(const struct client_core *core, const struct link *link, uint64_t term,
                      uint64_t number)
{
    const struct attachment *attachment = &core->attachment;
    return attachment->state != ATTACHMENT_NONE && attachment->connection == link->connection &&
           attachment->term == term && attachment->number == number;
}

/* Fences that are held, and ended without a report. */
static void tell_withdrawn(struct client_core *core, struct link *link, const struct list *fences,
                           uint64_t silent_ms)
{
    const struct msg_fence *fence = fences->elements;
    if (!outbox_reserve(&core->outbox, fences->count)) {
        attachment_break(core, link, "out of memory");
        return;
    }
    for (size_t i = 0; i < fences->count; i++) {
        if (!held_has(&core->held, &fence[i]))
            continue;
        struct client_output *output = outbox_add(&core->outbox, CLIENT_OUT_WITHDRAWN);
        output->handout.fence = fence[i];
        output->silent_ms = silent_ms;
    }
}

/* Returns how long no leader has heard of the session, or 0 if no lease can expire in that time.
 * The leader cannot report an expiry, because it forgets an expired session. */
static uint64_t long_silence_ms(const struct client_core *core)
{
    const uint64_t silent_ms = core->now_ms - core->attachment.heard_ms;

    return silent_ms + silent_ms / CLOCK_DIFFERS_BY >= SESSION_LEASE_MS_MIN ? silent_ms : 0;
}

/* The leader takes back everything that a rejected session holds. */
static void refused(struct client_core *core, struct link *link,
                    const struct msg_attached *attached)
{
    const struct list held = {.elements = held_first(&core->held), .count = core->held.count};
    tell_withdrawn(core, link, &held, 0);
    core->attachment.refusal = pawl_error_from_wire(attached->error);
    snprintf(core->trouble, sizeof core->trouble, "%.*s", (int)attached->detail.size,
             (const char *)attached->detail.data);
    attachment_retry(core);
    if (core->offer.credit == 0)
        return;
    struct client_output *output = outbox_add(&core->outbox, CLIENT_OUT_REFUSED);
    output->error = core->attachment.refusal;
    output->detail = bytes_string(core->trouble);
}

bool attached_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_attached attached;
    struct attachment *attachment = &core->attachment;
    if (codec_decode(&schema_attached, body, &core->arena, &attached, NULL) != PAWL_OK) {
        link_close(core, link, "malformed message");
        return false;
    }
    if (attached.partition != PARTITION_FIRST || attachment->state != ATTACHMENT_ASKED ||
        attachment->connection != link->connection || attachment->number != attached.attachment)
        return false;
    attachment->refusal = PAWL_OK;
    attachment->error = pawl_error_from_wire(attached.error);
    if (attached.error == PAWL_E_UNAUTHENTICATED || attached.error == PAWL_E_FORBIDDEN) {
        refused(core, link, &attached);
        return true;
    }
    if (attached.error != PAWL_OK || attached.term != attachment->term) {
        attachment_retry(core);
        return false;
    }
    const uint64_t silent_ms = long_silence_ms(core);
    attachment->state = ATTACHMENT_HELD;
    core->requests.waits_max = attached.waits_max;
    attachment->confirm_ms = attached.confirm_ms;
    attachment->confirm_at_ms = UINT64_MAX;
    attachment->fail_count = 0;
    attachment->lease_until_ms = 0;
    attachment->heard_ms = attachment->asked_ms;
    if (core->held.count > 0) /* else nobody has confirmed that it leads */
        lease_extend(core, attachment->asked_ms);
    attachment->clock_ms = 0; /* another leader's may have jumped, or begun behind */
    clock_heard(core, attached.clock_ms);
    age_known(core, attachment->asked_ms,
              leader_clock_ms(attached.monotonic_ms, attached.clock_ms));
    attachment->heartbeat_at_ms = core->now_ms + core->heartbeat_ms;
    address_worked(core, link->address);
    tell_withdrawn(core, link, &attached.withdrawn, silent_ms);
    if (core->offer.is_goodbye_due)
        goodbye_send(core);
    return false;
}

void withdrawn_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_withdrawn withdrawn;
    if (codec_decode(&schema_withdrawn, body, &core->arena, &withdrawn, NULL) != PAWL_OK)
        link_close(core, link, "malformed message");
    else if (core->attachment.state == ATTACHMENT_HELD &&
             is_newest(core, link, withdrawn.term, withdrawn.attachment))
        tell_withdrawn(core, link, &withdrawn.fences, 0);
}

void heartbeat_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_heartbeat heartbeat;
    if (codec_decode(&schema_heartbeat, body, &core->arena, &heartbeat, NULL) != PAWL_OK) {
        link_close(core, link, "malformed message");
    } else if (core->attachment.state == ATTACHMENT_HELD &&
               is_newest(core, link, heartbeat.term, heartbeat.attachment) &&
               heartbeat.sent_ms <= core->now_ms) {
        if (heartbeat.sent_ms == 0) /* a node of an earlier version does not repeat it */
            heartbeat.sent_ms = core->attachment.beat_ms;
        lease_answered(core, heartbeat.sent_ms);
        clock_heard(core, heartbeat.clock_ms);
        age_known(core, heartbeat.sent_ms,
                  leader_clock_ms(heartbeat.monotonic_ms, heartbeat.clock_ms));
    }
}

/* The leader stops assigning steps unless a frame follows soon. That is usually a report, so the
 * confirmation waits, and quick steps need none. */
static void confirmation_schedule(struct client_core *core)
{
    struct attachment *attachment = &core->attachment;
    if (attachment->confirm_ms == 0 || attachment->confirm_at_ms != UINT64_MAX)
        return;

    attachment->confirm_at_ms = core->now_ms + attachment->confirm_ms;
}

static void confirm(struct client_core *core, struct link *link)
{
    const struct msg_heartbeat message = {.partition = PARTITION_FIRST,
                                          .term = core->attachment.term,
                                          .attachment = core->attachment.number,
                                          .is_confirmation = true};

    core->attachment.confirm_at_ms = UINT64_MAX;
    if (!outbox_send(&core->outbox, link->connection, FRAME_HEARTBEAT, &schema_heartbeat, &message))
        attachment_break(core, link, "out of memory");
}

void handouts_take(struct client_core *core, struct link *link, struct bytes body)
{
    struct msg_handouts handouts;
    if (codec_decode(&schema_handouts, body, &core->arena, &handouts, NULL) != PAWL_OK) {
        link_close(core, link, "malformed message");
        return;
    }
    bool is_current = core->attachment.state == ATTACHMENT_HELD &&
                      is_newest(core, link, handouts.term, handouts.attachment);
    if (!is_current && !CLIENT_MUTANT(OLD_HANDOUT_TAKEN))
        return;
    if (!outbox_reserve(&core->outbox, handouts.handouts.count)) {
        link_close(core, link, "out of memory");
        return;
    }
    const struct msg_handout *handout = handouts.handouts.elements;
    confirmation_schedule(core);
    if (handouts.clock_ms != 0) {
        clock_heard(core, handouts.clock_ms);
        lease_brought(core,
                      shown_ms(core, leader_clock_ms(handouts.monotonic_ms, handouts.clock_ms)));
    }
    for (size_t i = 0; i < handouts.handouts.count; i++) {
        if (!held_add(&core->held, &handout[i].fence))
            continue; /* not held, it is sent again after the next attach */
        struct client_output *output = outbox_add(&core->outbox, CLIENT_OUT_HANDOUT);
        output->handout = handout[i];
        output->late_at_ms = late_at(core, handout[i].deadline_ms);
    }
}

void attachment_heard(struct client_core *core, uint64_t sent_ms)
{
    const uint64_t next_ms = sent_ms + core->heartbeat_ms;
    if (next_ms > core->attachment.heartbeat_at_ms)
        core->attachment.heartbeat_at_ms = next_ms;
    lease_answered(core, sent_ms);
}

static void heartbeat(struct client_core *core, struct link *link)
{
    struct attachment *attachment = &core->attachment;
    if (attachment->heartbeats_unheard >= HEARTBEATS_UNHEARD_MAX) {
        attachment_break(core, link, "the leader stopped responding");
        return;
    }
    const struct msg_heartbeat message = {.partition = PARTITION_FIRST,
                                          .term = attachment->term,
                                          .attachment = attachment->number,
                                          .sent_ms = core->now_ms};
    if (!outbox_send(&core->outbox, link->connection, FRAME_HEARTBEAT, &schema_heartbeat,
                     &message)) {
        attachment_break(core, link, "out of memory");
        return;
    }
    if (attachment->heartbeats_unheard == 0)
        attachment->beat_ms = core->now_ms;
    attachment->heartbeats_unheard++;
    attachment->confirm_at_ms = UINT64_MAX;
    attachment->heartbeat_at_ms = core->now_ms + core->heartbeat_ms;
}

void attachment_renew(struct client_core *core)
{
    struct link *link = link_find(core, core->attachment.connection);
    if (core->attachment.state == ATTACHMENT_HELD && link != NULL &&
        core->attachment.heartbeats_unheard == 0)
        heartbeat(core, link); /* else the answer to one is on its way */
}

/* When an attach that was not answered is given up. */
static uint64_t asked_deadline(const struct client_core *core)
{
    const struct attachment *attachment = &core->attachment;
    return attachment->asked_ms + (uint64_t)HEARTBEATS_UNHEARD_MAX * core->heartbeat_ms;
}

void attachment_tick(struct client_core *core)
{
    struct attachment *attachment = &core->attachment;
    if (attachment->state != ATTACHMENT_NONE && link_find(core, attachment->connection) == NULL)
        attachment_leave(core, 0);
    struct link *link = link_leader(core);
    if (link == NULL)
        return;
    if (is_attach_wanted(core, link))
        attach(core, link);
    else if (attachment->state == ATTACHMENT_ASKED && core->now_ms >= asked_deadline(core))
        attachment_break(core, link, "the leader does not answer");
    else if (attachment->state == ATTACHMENT_HELD && core->now_ms >= attachment->heartbeat_at_ms)
        heartbeat(core, link);
    else if (attachment->state == ATTACHMENT_HELD && core->now_ms >= attachment->confirm_at_ms)
        confirm(core, link);
}

uint64_t attachment_deadline(const struct client_core *core)
{
    if (!links_reach_leader(core))
        return UINT64_MAX;
    switch (core->attachment.state) {
    case ATTACHMENT_NONE:
        return is_anything_new(core) ? core->attachment.retry_at_ms : UINT64_MAX;
    case ATTACHMENT_ASKED:
        return asked_deadline(core);
    case ATTACHMENT_HELD:
        break;
    }
    return core->attachment.heartbeat_at_ms;
}

/* The offer */

static bool offer_is(const struct offer *offer, const struct client_input *input)
{
    bool is_equal = offer->credit == input->worker.credit &&
                    offer->type_count == input->worker.type_count &&
                    offer->fallback_count == input->worker.fallback_count &&
                    bytes_equal(offer->namespace_name, input->worker.namespace_name);
    for (size_t i = 0; is_equal && i < offer->type_count; i++)
        is_equal = bytes_equal(offer->types[i], input->worker.types[i]);
    return is_equal;
}

enum pawl_error offer_set(struct client_core *core, const struct client_input *input)
{
    struct offer *offer = &core->offer;
    size_t count = input->worker.type_count;
    if (count > SESSION_TYPES_MAX || input->worker.credit > SESSION_CREDIT_MAX)
        return PAWL_E_LIMIT;
    if (offer_is(offer, input))
        return PAWL_OK;
    struct arena arena = {0};
    struct bytes *types = arena_array(&arena, count, sizeof *types);
    bool has_memory = types != NULL;
    for (size_t i = 0; has_memory && i < count; i++) {
        types[i] = arena_copy(&arena, input->worker.types[i]);
        has_memory = types[i].size == input->worker.types[i].size;
    }
    const struct bytes namespace_name = arena_copy(&arena, input->worker.namespace_name);
    if (!has_memory || namespace_name.size != input->worker.namespace_name.size) {
        arena_done(&arena);
        return PAWL_E_NO_MEMORY;
    }
    arena_done(&offer->arena);
    *offer = (struct offer){.arena = arena,
                            .types = types,
                            .type_count = count,
                            .fallback_count = input->worker.fallback_count,
                            .namespace_name = namespace_name,
                            .credit = input->worker.credit,
                            .since_ms = offer->credit > 0 ? offer->since_ms : core->now_ms,
                            .is_changed = true,
                            .is_goodbye_due = offer->is_goodbye_due};
    return PAWL_OK;
}

/* Hand-outs may be on their way, and are dropped when they come: only what is held can have begun.
 */
void goodbye_send(struct client_core *core)
{
    struct offer *offer = &core->offer;
    const struct msg_goodbye message = {
        .session = core->session,
        .begun = {.elements = held_first(&core->held), .count = core->held.count},
        .is_begun_known = true};
    offer->credit = 0;
    offer->type_count = offer->fallback_count = 0;
    if (core->attachment.state != ATTACHMENT_HELD && core->attachment.number > 0) {
        offer->is_goodbye_due = true; /* said once it is attached */
        return;
    }
    struct link *link = link_find(core, core->attachment.connection);
    if (core->attachment.state == ATTACHMENT_HELD && link != NULL) {
        /* A goodbye has no answer. But a connection serves one session, so the node closes this
         * one at the next attach, which it reads after the goodbye. */
        core->goodbye_connection = link->connection;
        if (!outbox_send(&core->outbox, link->connection, FRAME_GOODBYE, &schema_goodbye, &message))
            link_close(core, link, "out of memory");
    }
    session_renew(core);
    attachment_retry(core); /* what is still asked begins a new session */
}
