#include "node/replica/sessions/registry.h"

#include <stdio.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/membership/timekeeper.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"

enum { PAST_MAX = 256 };

static struct bytes namespace_of(const struct msg_attach *attach)
{
    return attach->namespace_name.size > 0 ? attach->namespace_name : BYTES_LITERAL("default");
}

/* ---- who was there ---- */

static void past_free(struct registry *registry, struct past *past)
{
    LIST_REMOVE(&registry->past, past, link);
    registry->past_count--;
    free(past);
}

static void past_drop(struct registry *registry, const struct past_worker *worker)
{
    struct past *past = registry->past.first;
    while (past != NULL && (!bytes_equal(past->worker.type, worker->type) ||
                            !bytes_equal(past->worker.namespace_name, worker->namespace_name)))
        past = past->link.next;
    if (past != NULL)
        past_free(registry, past);
    else if (registry->past_count == PAST_MAX)
        past_free(registry, registry->past.last);
}

static void past_add(struct registry *registry, const struct past_worker *worker)
{
    const struct bytes texts[] = {worker->namespace_name, worker->type, worker->program,
                                  worker->host};
    enum { TEXTS = sizeof texts / sizeof texts[0] };
    struct bytes copies[TEXTS];
    size_t size = 0;
    for (size_t i = 0; i < TEXTS; i++)
        size += texts[i].size;
    past_drop(registry, worker);
    struct past *past = malloc(sizeof *past + size);
    if (past == NULL)
        return; /* it is told that nobody is known */
    size = 0;
    for (size_t i = 0; i < TEXTS; i++) {
        copies[i] = bytes_of(past->texts + size, texts[i].size);
        if (texts[i].size > 0)
            memcpy(past->texts + size, texts[i].data, texts[i].size);
        size += texts[i].size;
    }
    past->worker = (struct past_worker){.namespace_name = copies[0],
                                        .type = copies[1],
                                        .program = copies[2],
                                        .host = copies[3],
                                        .at_us = worker->at_us};
    LIST_PREPEND(&registry->past, past, link);
    registry->past_count++;
}

/* What it said when it became a worker. */
static enum pawl_error card_read(const struct client_session *session, struct arena *arena,
                                 struct msg_attach *attach_out)
{
    return codec_decode(&schema_attach, buffer_bytes(&session->worker.card), arena, attach_out,
                        NULL);
}

static void note_past(struct partition *partition, const struct client_session *session)
{
    struct arena arena = {0};
    struct msg_attach card;
    if (session->worker.card.size > 0 && card_read(session, &arena, &card) == PAWL_OK) {
        const struct bytes *types = card.types.elements;
        for (size_t i = 0; i < card.types.count; i++)
            past_add(&partition->registry,
                     &(struct past_worker){.namespace_name = namespace_of(&card),
                                           .type = types[i],
                                           .program = card.program,
                                           .host = card.host,
                                           .at_us = partition->replica->now_us});
    }
    arena_done(&arena);
}

void registry_begin(struct partition *partition)
{
    partition->registry.since_us = partition->replica->now_us;
}

void registry_end(struct partition *partition)
{
    while (partition->registry.past.first != NULL)
        past_free(&partition->registry, partition->registry.past.first);
}

/* ---- who is there ---- */

/* The types that it serves as dispatch names them: of its namespace. */
static enum pawl_error types_name(const struct msg_attach *attach, struct arena *arena,
                                  struct bytes *names_out)
{
    const struct bytes *types = attach->types.elements;
    const struct bytes namespace_name = namespace_of(attach);
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    for (size_t i = 0; i < attach->types.count; i++) {
        if (!utf8_is_name(types[i]) || !utf8_is_name(namespace_name))
            return PAWL_E_INVALID;
        names_out[i] = arena_copy(arena, step_type_name(namespace_name, types[i], room));
        if (names_out[i].data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

/* Without what it holds. */
static enum pawl_error card_write(struct partition *partition, struct client_session *session,
                                  const struct msg_attach *attach)
{
    struct msg_attach card = *attach;
    card.held = (struct list){NULL, 0};
    session->worker.is_leaving = attach->credit == 0;
    if (session->worker.is_leaving) { /* it finishes what it has: who it is stays known */
        note_past(partition, session);
        return PAWL_OK;
    }
    const uint64_t now_us = partition->replica->now_us, age_us = attach->serving_ms * 1000;
    session->worker.since_us = age_us < now_us ? now_us - age_us : 0;
    buffer_reset(&session->worker.card);
    codec_encode(&schema_attach, &card, &session->worker.card);
    if (!session->worker.card.is_failed)
        return PAWL_OK;
    buffer_done(&session->worker.card);
    return PAWL_E_NO_MEMORY;
}

static uint32_t places_of(const struct msg_attach *attach)
{
    return attach->credit < SESSION_CREDIT_MAX ? attach->credit : SESSION_CREDIT_MAX;
}

/* Dispatch offers it what it takes. */
static enum pawl_error offer(struct partition *partition, const struct client_session *session,
                             const struct msg_attach *attach, struct arena *arena)
{
    struct bytes *types = arena_array(arena, attach->types.count + 1, sizeof *types);
    const uint32_t credit = session->worker.is_drained ? 0 : places_of(attach);
    if (types == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(types_name(attach, arena, types));
    TRY(dispatch_session_put_for(partition->dispatch, session->id, types, attach->types.count,
                                 credit, session->share.holder, POOL_TYPES));
    dispatch_session_take_large(partition->dispatch, session->id, attach->takes_large_values);
    dispatch_session_fall_back(partition->dispatch, session->id, types,
                               attach->fallback_count < attach->types.count ? attach->fallback_count
                                                                            : attach->types.count);
    for (size_t i = 0; i < attach->types.count && credit > 0; i++)
        dispatch_type_waits(partition->dispatch, types[i], 0);
    return PAWL_OK;
}

enum pawl_error registry_serve(struct partition *partition, struct client_session *session,
                               const struct msg_attach *attach)
{
    TRY(offer(partition, session, attach, &partition->replica->scratch));
    return card_write(partition, session, attach);
}

bool registry_is_permitted(const struct client_session *session, const struct list *rights)
{
    struct arena arena = {0};
    struct msg_attach card;
    if (session->worker.card.size == 0)
        return true;
    bool is_permitted = card_read(session, &arena, &card) == PAWL_OK;
    for (size_t i = 0; is_permitted && i < card.types.count; i++)
        is_permitted = rights_allow(rights, VERB_SERVE, namespace_of(&card),
                                    ((const struct bytes *)card.types.elements)[i]);
    arena_done(&arena);
    return is_permitted;
}

void registry_forget(struct partition *partition, struct client_session *session)
{
    if (!session->worker.is_leaving)
        note_past(partition, session);
    buffer_done(&session->worker.card);
}

static enum pawl_error worker_read(const struct partition *partition,
                                   const struct client_session *session, struct arena *arena,
                                   struct worker_seen *worker_out)
{
    struct msg_attach card;
    const uint64_t now_us = partition->replica->now_us;
    TRY(card_read(session, arena, &card));
    *worker_out = (struct worker_seen){
        .session = session->id,
        .worker_id = session->remote != NULL ? card.session : (struct id128){{0}},
        .program = card.program,
        .version = card.version,
        .host = card.host,
        .pid = card.pid,
        .namespace_name = namespace_of(&card),
        .types = card.types,
        .places = places_of(&card),
        .taken = dispatch_session_taken(partition->dispatch, session->id),
        .since_us = timekeeper_now_us(partition) - (now_us - session->worker.since_us),
        .is_away = !session->is_attached || silence_is_long(partition, session),
        .is_leaving = session->worker.is_leaving,
        .takes_large_values = card.takes_large_values,
        .is_drained = session->worker.is_drained};
    return PAWL_OK;
}

void registry_report_expiry(const struct partition *partition, const struct client_session *session,
                            uint32_t step_count)
{
    const struct replica_options *options = &partition->replica->options;
    struct worker_seen worker = {.session = session->id};
    struct arena arena = {0};
    if (options->lease_expired == NULL)
        return;

    /* Of a worker that has never reached this leader, only the session is known. */
    if (session->worker.card.size > 0)
        (void)worker_read(partition, session, &arena, &worker);
    options->lease_expired(&worker, step_count, options->session_lease_ms);
    arena_done(&arena);
}

/* Times of the cluster's clock from those of this node. */
static enum pawl_error past_list(const struct partition *partition, struct arena *arena,
                                 struct list *list_out)
{
    const struct registry *registry = &partition->registry;
    struct past_worker *past = arena_array(arena, registry->past_count, sizeof *past);
    size_t count = 0;
    if (past == NULL && registry->past_count > 0)
        return PAWL_E_NO_MEMORY;
    for (const struct past *at = registry->past.first; at != NULL; at = at->link.next) {
        past[count] = at->worker;
        past[count++].at_us =
            timekeeper_now_us(partition) - (partition->replica->now_us - at->worker.at_us);
    }
    *list_out = (struct list){past, count};
    return PAWL_OK;
}

enum pawl_error registry_list(const struct partition *partition, struct arena *arena,
                              struct workers_seen *workers_out)
{
    const struct registry *registry = &partition->registry;
    struct worker_seen *workers = arena_array(arena, partition->sessions.count, sizeof *workers);
    size_t count = 0;
    if (workers == NULL && partition->sessions.count > 0)
        return PAWL_E_NO_MEMORY;
    for (const struct client_session *s = partition->sessions.all.first; s != NULL;
         s = s->link.next)
        if (s->worker.card.size > 0)
            TRY(worker_read(partition, s, arena, &workers[count++]));
    workers_out->now = (struct list){workers, count};
    workers_out->since_us =
        timekeeper_now_us(partition) - (partition->replica->now_us - registry->since_us);
    return past_list(partition, arena, &workers_out->past);
}

/* ---- asked for ---- */

static bool is_meant(const struct worker_seen *worker, const struct msg_workers *wanted)
{
    const struct bytes name = wanted->worker;
    char session[37], place[WORKER_TEXT_BYTES_MAX + 1];
    struct id128 id;
    if (wanted->namespace_name.size > 0 &&
        !bytes_equal(wanted->namespace_name, worker->namespace_name))
        return false;
    if (id128_parse(name, &id) && !id128_is_none(id) && id128_equal(id, worker->worker_id))
        return true;
    id128_format(worker->session, session);
    snprintf(place, sizeof place, "%.*s:%u", (int)worker->host.size,
             worker->host.size > 0 ? (const char *)worker->host.data : "", worker->pid);
    return name.size == 0 || bytes_equal(name, bytes_string(session)) ||
           bytes_equal(name, worker->program) || bytes_equal(name, worker->host) ||
           bytes_equal(name, bytes_string(place));
}

static enum pawl_error drain(struct partition *partition, struct worker_seen *worker,
                             bool is_drained, struct arena *arena)
{
    struct client_session *session = session_find(partition, worker->session);
    struct msg_attach card;
    session->worker.is_drained = worker->is_drained = is_drained;
    if (!session->is_attached || session->worker.is_leaving)
        return PAWL_OK; /* it counts when it is back */
    TRY(card_read(session, arena, &card));
    return offer(partition, session, &card, arena);
}

/* Those who are meant, as the request's body says. */
static enum pawl_error find_meant(const struct partition *partition,
                                  const struct msg_workers *wanted, struct arena *arena,
                                  struct list *meant_out, struct pawl_diag *diag)
{
    struct workers_seen workers;
    uint32_t count = 0;
    TRY(registry_list(partition, arena, &workers));
    struct worker_seen *all = workers.now.elements;
    for (size_t i = 0; i < workers.now.count; i++)
        if (is_meant(&all[i], wanted))
            all[count++] = all[i];
    if (count == 0 && wanted->worker.size > 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "there is no worker \"%.*s\"",
                         (int)wanted->worker.size, (const char *)wanted->worker.data);
    *meant_out = (struct list){all, count};
    return PAWL_OK;
}

enum pawl_error registry_answer(const struct partition *partition, struct bytes body,
                                struct arena *arena, struct bytes *answer_out,
                                struct pawl_diag *diag)
{
    struct msg_workers wanted;
    struct list meant;
    TRY(codec_decode(&schema_workers, body, arena, &wanted, diag));
    TRY(find_meant(partition, &wanted, arena, &meant, diag));
    return workers_pack(&meant, arena, answer_out);
}

enum pawl_error registry_drain(struct partition *partition, struct bytes body, struct arena *arena,
                               struct bytes *answer_out, struct pawl_diag *diag)
{
    struct msg_workers wanted;
    struct list meant;
    TRY(codec_decode(&schema_workers, body, arena, &wanted, diag));
    if (wanted.worker.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing worker name");
    TRY(find_meant(partition, &wanted, arena, &meant, diag));
    struct worker_seen *workers = meant.elements;
    for (size_t i = 0; i < meant.count; i++)
        TRY(drain(partition, &workers[i], !wanted.is_over, arena));
    return workers_pack(&meant, arena, answer_out);
}
