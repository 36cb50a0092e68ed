#include "workflow/run/events/signal_ids.h"

#include <assert.h>

#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/state/value.h"

static bool is_enabled()
{
    return !WF_MUTANT(SIGNAL_REDELIVERED);
}

static struct id128 digest_of(struct bytes namespace_name, struct bytes workflow_id,
                              struct bytes event)
{
    struct id128 digest;
    uint64_t sum[2];
    wf_event_sum(event, sum);
    for (size_t i = 0; i < 2; i++)
        be64_put(digest.byte + 8 * i, wf_sum(wf_sum(sum[i], workflow_id), namespace_name));
    return digest;
}

/* No published event has this key, because an ID cannot contain a control character. */
static struct bytes key_of(struct decide *decide, struct bytes namespace_name, struct id128 digest)
{
    const uint64_t sum[2] = {be64_get(digest.byte), be64_get(digest.byte + 8)};
    return key_event_id(decide->arena, namespace_name, BYTES_LITERAL("\1"), sum);
}

static enum pawl_error id_get(struct decide *decide, struct bytes namespace_name,
                              struct id128 digest, struct event_id_row *id_out)
{
    if (id128_is_none(digest))
        return PAWL_E_NOT_FOUND;
    return changes_get_row(&decide->changes, TABLE_EVENT_ID, key_of(decide, namespace_name, digest),
                           &schema_event_id_row, id_out);
}

enum pawl_error wf_signal_id_find(struct decide *decide, struct bytes namespace_name,
                                  struct bytes workflow_id, struct bytes event,
                                  struct id128 *run_out)
{
    struct event_id_row id;
    if (!is_enabled())
        return PAWL_E_NOT_FOUND;
    TRY(id_get(decide, namespace_name, digest_of(namespace_name, workflow_id, event), &id));
    *run_out = id.run;
    return PAWL_OK;
}

static enum pawl_error id_put(struct decide *decide, const struct run *run, struct id128 digest)
{
    const struct bytes namespace_name = run->row.namespace_name;
    uint64_t dedup_us;
    if (!is_enabled())
        return PAWL_OK;
    TRY(wf_event_dedup_get(decide, namespace_name, &dedup_us));
    const struct event_id_row id = {.until_us =
                                        wf_expiry_tick_us(decide->context->now_us + dedup_us),
                                    .is_over = true,
                                    .run = run->id};
    struct expired_id expired = {.key = key_of(decide, namespace_name, digest)};
    const struct timer_row timer = {.kind = TIMER_EVENT_EXPIRY, .ids = {&expired, 1}};
    TRY(changes_put_row(&decide->changes, TABLE_EVENT_ID, expired.key, &schema_event_id_row, &id,
                        true));
    return wf_timer_row_put(decide, id.until_us, digest, REQUEST_TIMER_NUMBER, &timer);
}

static enum pawl_error id_delete(struct decide *decide, struct bytes namespace_name,
                                 struct id128 digest, uint64_t until_us)
{
    TRY(changes_delete(&decide->changes, TABLE_TIMER,
                       key_timer(decide->arena, until_us, digest, REQUEST_TIMER_NUMBER)));
    return changes_delete(&decide->changes, TABLE_EVENT_ID, key_of(decide, namespace_name, digest));
}

enum pawl_error wf_signal_id_keep(struct decide *decide, const struct run *run, struct bytes event)
{
    return id_put(decide, run, digest_of(run->row.namespace_name, run->row.workflow_id, event));
}

void wf_signal_mark(struct run *run, struct bytes event, enum signal_mode mode,
                    struct starter_id sender)
{
    assert(run->row.arrivals.count > 0 && mode >= SIGNAL_STARTING);
    struct pending_event *arrivals = run->row.arrivals.elements;
    struct pending_event *newest = &arrivals[run->row.arrivals.count - 1];
    newest->mode = (uint8_t)mode;
    newest->sender = sender;
    if (is_enabled())
        newest->digest = digest_of(run->row.namespace_name, run->row.workflow_id, event);
}

enum pawl_error wf_signal_id_delete(struct decide *decide, struct run_row *row, size_t index)
{
    assert(index < row->arrivals.count);
    struct pending_event *arrivals = row->arrivals.elements;
    const struct id128 digest = arrivals[index].digest;
    struct event_id_row id;
    const enum pawl_error error = id_get(decide, row->namespace_name, digest, &id);
    for (size_t i = index + 1; error == PAWL_E_NOT_LOADED && i < row->arrivals.count; i++)
        (void)id_get(decide, row->namespace_name, arrivals[i].digest, &id); /* one load for all */
    /* A failed run keeps a dropped signal, and must not delete the ID of a later delivery. */
    arrivals[index].digest = (struct id128){{0}};
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return id_delete(decide, row->namespace_name, digest, id.until_us);
}

enum pawl_error wf_signal_drop(struct decide *decide, struct run *run, size_t index)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    struct bytes event;
    TRY(wf_signal_id_delete(decide, &run->row, index));
    TRY(wf_value_get(decide, run, arrivals[index].value, &event));
    const struct journal_event dropped = {.kind = EV_EVENT_DROPPED,
                                          .type = value_map_string(event, BYTES_LITERAL("type")),
                                          .detail = value_map_string(event, BYTES_LITERAL("id"))};
    return wf_journal(decide, run, &dropped);
}

/* ---- plain signals to a function ---- */

static bool is_continuation(const struct run *run)
{
    const struct code_row *code = run_code(&run->row);
    return code != NULL && !id128_is_none(code->first);
}

static struct id128 chain_digest_of(const struct run *run, struct bytes event)
{
    const struct id128 first = is_continuation(run) ? run_code(&run->row)->first : run->id;
    return digest_of(run->row.namespace_name, id128_bytes(&first), event);
}

enum pawl_error wf_chain_signal_find(struct decide *decide, const struct run *run,
                                     struct bytes event, struct id128 *run_out)
{
    struct event_id_row id;
    if (!is_continuation(run))
        return PAWL_E_NOT_FOUND;

    TRY(id_get(decide, run->row.namespace_name, chain_digest_of(run, event), &id));
    *run_out = id.run;
    return PAWL_OK;
}

enum pawl_error wf_chain_signal_keep(struct decide *decide, const struct run *run,
                                     struct bytes event)
{
    return run->row.code.count > 0 ? id_put(decide, run, chain_digest_of(run, event)) : PAWL_OK;
}

enum pawl_error wf_chain_signal_delete(struct decide *decide, const struct run *run,
                                       struct bytes event)
{
    /* The replay of a fork has stored no IDs. */
    if (run->row.code.count == 0 || run->reliving != NULL)
        return PAWL_OK;

    return wf_signal_digest_delete(decide, run->row.namespace_name, chain_digest_of(run, event));
}

/* ---- signals in a backlog ---- */

struct id128 wf_signal_digest(const struct run *run, struct bytes event, bool is_starting)
{
    if (is_starting)
        return digest_of(run->row.namespace_name, run->row.workflow_id, event);
    return run->row.code.count > 0 ? chain_digest_of(run, event) : (struct id128){};
}

enum pawl_error wf_signal_digest_delete(struct decide *decide, struct bytes namespace_name,
                                        struct id128 digest)
{
    struct event_id_row id;
    const enum pawl_error error = id_get(decide, namespace_name, digest, &id);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return id_delete(decide, namespace_name, digest, id.until_us);
}
