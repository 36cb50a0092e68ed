/* What limits the steps of a type, what it holds back now, and why. */
#include <stdarg.h>
#include <stdio.h>

#include "proto/base/utf8.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/dispatch/dispatch.h"
#include "workflow/gate/gate.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/why.h"
#include "workflow/rows/find.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/slots/lanes.h"
#include "workflow/run/throttle/queue.h"
#include "workflow/time/time.h"

enum {
    LIMITS_MAX = 200,  /* types in one answer */
    KEYS_DEFAULT = 50, /* of one type, if nothing is said */
    KEYS_MAX = 1000,
    COUNTED_MAX = 1000, /* steps that wait, of one type; then there are more than that */
};

/* ---- why nothing leaves ---- */

static void say(struct buffer *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void say(struct buffer *out, const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (size > 0)
        buffer_append(out, text, (size_t)size < sizeof text ? (size_t)size : sizeof text - 1);
}

static void breaker_say(struct buffer *out, const struct gate *gate)
{
    char at[25];
    time_format(gate->opened_us, at);
    say(out, "its breaker opened at %s: %u of %u calls had failed", at, gate->opened_failed,
        gate->opened_calls);
    if (gate->error.size > 0)
        say(out, ", the last with %.*s", (int)gate->error.size, (const char *)gate->error.data);
}

/* "5 of 5 are out" */
static void hold_say(struct buffer *out, const struct gate_rule *rule, const struct gate *gate,
                     enum gate_hold hold)
{
    switch (hold) {
    case GATE_FREE:
        return;
    case GATE_PAUSED:
        say(out, "it is paused until the limit is resumed");
        return;
    case GATE_FULL:
        say(out, "its concurrency limit is %u, with %u running", rule->running, gate->running);
        if (gate->revoked > 0)
            say(out, " (%u revoked, but not yet stopped)", gate->revoked);
        return;
    case GATE_EARLY:
        say(out, "its rate limit is reached");
        return;
    case GATE_OPEN:
        breaker_say(out, gate);
        return;
    case GATE_PROBING:
        breaker_say(out, gate);
        say(out, "; a probe is running and decides whether it closes");
        return;
    }
}

/* ---- rows ---- */

/* With its gate as a decision would take it: the row may be older than the rule. */
static enum pawl_error lane_find(struct query *query, struct bytes key,
                                 const struct gate_rule *rule, struct gate_lane *lane_out)
{
    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_LANE, key, &schema_lane, lane_out);
    if (error == PAWL_E_NOT_FOUND)
        *lane_out = (struct gate_lane){.has_row = false};
    else
        TRY(error);
    gate_follow(rule, &lane_out->gate);
    return PAWL_OK;
}

enum pawl_error query_hold(struct query *query, struct bytes type, const struct step_row *step,
                           struct bytes *says_out, uint64_t *until_us_out, bool *is_paused_out)
{
    struct limit limit;
    struct queued queued;
    struct gate_lane whole, lane;
    uint32_t weight;
    const size_t begin = query->scratch->size;
    *says_out = bytes_of(NULL, 0);
    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_LIMIT, type, &schema_limit, &limit);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(codec_decode(&schema_queued, step->queued, query->arena, &queued, query->diag));
    const struct gate_rule rule = limit_rule_of(&limit, queued.key, &weight);
    TRY(lane_find(query, type, &limit.whole, &whole));
    TRY(lane_find(query, key_lane(query->arena, type, queued.key), &rule, &lane));
    /* At the beginning of time: whoever tells it knows what time it is. So a rate may have let them
     * go since, and what waits for no time says more. */
    const struct gate_room room = gate_room(&limit.whole, &whole.gate, 0);
    const struct gate_room own = gate_room(&rule, &lane.gate, 0);
    const bool is_later = own.until_us == 0 || own.until_us > room.until_us;
    if (own.count == 0 && (room.count > 0 || (room.until_us != 0 && is_later))) {
        say(query->scratch, "for the key '%.*s' ", (int)queued.key.size,
            (const char *)queued.key.data);
        hold_say(query->scratch, &rule, &lane.gate, (enum gate_hold)own.hold);
        *until_us_out = own.until_us;
        *is_paused_out = own.hold == GATE_PAUSED;
    } else if (room.count == 0) {
        hold_say(query->scratch, &limit.whole, &whole.gate, (enum gate_hold)room.hold);
        *until_us_out = room.until_us;
        *is_paused_out = room.hold == GATE_PAUSED;
    } else {
        return PAWL_OK;
    }
    return query_answer_take(query, begin, says_out);
}

/* ---- why a run has not begun ---- */

enum { HOLDERS_MAX = 5 };

/* Describes the gate that holds the run, and returns the key whose runs fill it; NULL: all do. */
static const struct bytes *slots_say(struct buffer *out, const struct slots *slots,
                                     bool *is_paused_out)
{
    const struct gate_rule rule = wf_slots_rule(slots);
    const struct gate_room own = gate_room(&rule, &slots->lane.gate, 0);
    const struct gate_rule whole_rule = limit_rule_of_whole(&slots->limit, &slots->whole);
    const struct gate_room whole = gate_room(&whole_rule, &slots->whole.gate, 0);
    const bool is_own = own.count == 0 && whole.hold != GATE_PAUSED;
    *is_paused_out = (is_own ? own : whole).hold == GATE_PAUSED;

    say(out, "the limit '%.*s' holds the run back: ", TEXT_OF(slots_name(slots->type)));
    if (is_own) {
        say(out, "for the key '%.*s' ", TEXT_OF(slots->key));
        hold_say(out, &rule, &slots->lane.gate, (enum gate_hold)own.hold);
    } else if (whole.count == 0) {
        hold_say(out, &whole_rule, &slots->whole.gate, (enum gate_hold)whole.hold);
    } else {
        say(out, "a slot is free, and the run waits for its turn");
    }
    return is_own ? &slots->key : NULL;
}

/* A run that holds a slot. */
struct holder {
    struct bytes workflow_id;
    uint32_t incident; /* the first of its open ones; 0: it has none */
};

static uint32_t first_incident(const struct run_row *run)
{
    const struct token_row *tokens = run->tokens.elements;
    uint32_t first = run_own_incident(run);
    for (size_t i = 0; i < run->tokens.count; i++)
        if (tokens[i].incident != 0 && (first == 0 || tokens[i].incident < first))
            first = tokens[i].incident;
    return first;
}

/* Says why the run does not finish, unless it simply works. The detail of an incident can quote
 * payloads, so it is left to `why` of that run. */
static enum pawl_error obstacle_say(struct query *query, struct id128 id, const struct run_row *run)
{
    const uint32_t number = first_incident(run);
    struct incident_row incident;
    if (number == 0) {
        if (run_is_paused_by_operator(run))
            say(query->scratch, " (paused)");
        return PAWL_OK;
    }

    TRY(changes_get_row(&query->rows, TABLE_INCIDENT, key_run_number(query->arena, id, number),
                        &schema_incident_row, &incident));
    say(query->scratch, " (stopped by its incident %u: %.*s%s%.*s)", number, TEXT_OF(incident.kind),
        incident.pointer.size > 0 ? " at " : "", TEXT_OF(utf8_cut(incident.pointer, 200)));
    return PAWL_OK;
}

static enum pawl_error holder_say(struct query *query, struct id128 id, struct holder *holder_out)
{
    struct kept_run kept;
    struct run_row run;
    TRY(wf_kept_run_get(&query->rows, id, &kept));
    if (kept.slot_type.size > 0) {
        *holder_out = (struct holder){.workflow_id = kept.workflow_id};
        say(query->scratch, "'%.*s' (finished, but a worker has not stopped its revoked step)",
            TEXT_OF(kept.workflow_id));
        return PAWL_OK;
    }

    TRY(find_header(&query->rows, id, &run));
    *holder_out = (struct holder){run.workflow_id, first_incident(&run)};
    say(query->scratch, "'%.*s'", TEXT_OF(run.workflow_id));
    return obstacle_say(query, id, &run);
}

static void incidents_pack(struct buffer *out, const struct holder *holders, size_t count)
{
    pack_text(out, "incidents");
    const struct counted incidents = counted_array(out);
    for (size_t i = 0; i < count; i++) {
        if (holders[i].incident == 0)
            continue;
        pack_map(out, 2);
        pack_pair_string(out, "workflowId", holders[i].workflow_id);
        pack_pair_unsigned(out, "incident", holders[i].incident);
    }
    counted_close(incidents);
}

static enum pawl_error slot_values_pack(struct query *query, const struct slots *slots,
                                        const struct holder *holders, size_t count,
                                        struct wait *wait)
{
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    pack_map(out, 4 + (slots->key.size > 0));
    pack_pair_string(out, "limit", slots_name(slots->type));
    if (slots->key.size > 0)
        pack_pair_string(out, "key", slots->key);

    pack_text(out, "holders");
    pack_array(out, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        pack_string(out, holders[i].workflow_id);
    incidents_pack(out, holders, count);

    pack_text(out, "paused");
    pack_bool(out, wait->is_limit_paused);
    return query_answer_take(query, begin, &wait->slot);
}

static enum pawl_error slot_wait(struct query *query, const struct run_row *run, struct wait *wait)
{
    const struct run_slot *slot = run->slot.elements;
    struct buffer *out = query->scratch;
    struct id128 runs[HOLDERS_MAX + 1];
    struct holder holders[HOLDERS_MAX];
    struct slots slots;
    size_t found;
    TRY(wf_slots_open(&query->rows, slots_type(query->arena, run), &slots));
    TRY(wf_slots_select(&query->rows, &slots, slot->key));

    const size_t begin = out->size;
    const struct bytes *key = slots_say(out, &slots, &wait->is_limit_paused);
    TRY(wf_slots_holders(&query->rows, &slots, key, HOLDERS_MAX + 1, runs, &found));

    const size_t count = found < HOLDERS_MAX ? found : HOLDERS_MAX;
    for (size_t i = 0; i < count; i++) {
        say(out, "%s", i == 0 ? "; held by " : ", ");
        TRY(holder_say(query, runs[i], &holders[i]));
    }
    if (found > count)
        say(out, " and others");

    TRY(query_answer_take(query, begin, &wait->detail));
    return slot_values_pack(query, &slots, holders, count, wait);
}

static enum pawl_error id_wait_say(struct query *query, const struct query_run *run)
{
    const struct run_row *row = &run->row;
    struct buffer *out = query->scratch;
    struct workflow_row queue;
    struct kept_id kept;
    char ahead[37], first[37];
    TRY(find_queue(&query->rows, row->namespace_name, row->workflow_id, &queue));
    TRY(wf_kept_id_get(&query->rows, row->namespace_name, row->workflow_id, &kept));

    if (id128_equal(queue.run, run->id)) {
        id128_format(kept.run, first);
        say(out, "it is the first in its queue, and starts ");
        if (!row->is_held && kept.count > 0)
            say(out, "when a worker has stopped a revoked step of run %s", first);
        else
            say(out, "%s", row->is_held ? "when it is resumed" : "now");
        return PAWL_OK;
    }

    struct run_row holder;
    TRY(find_header(&query->rows, queue.run, &holder));
    id128_format(row->ahead, ahead);
    id128_format(queue.run, first);
    if (id128_equal(queue.run, row->ahead)) {
        say(out, "it is queued behind run %s, which has the workflow ID", ahead);
        return obstacle_say(query, queue.run, &holder);
    }

    say(out, "it is queued behind run %s; run %s has the workflow ID", ahead, first);
    TRY(obstacle_say(query, queue.run, &holder));
    say(out, ", and %u runs are queued", queue.queued_count);
    return PAWL_OK;
}

enum pawl_error query_queue_wait(struct query *query, const struct query_run *run,
                                 struct wait *wait)
{
    const size_t begin = query->scratch->size;
    if (run_slot_state(&run->row) == SLOT_WAITING)
        return slot_wait(query, &run->row, wait);

    if (run_slot_state(&run->row) == SLOT_ASIDE)
        say(query->scratch, "it returns to the queue of its limit when it is resumed");
    else
        TRY(id_wait_say(query, run));
    return query_answer_take(query, begin, &wait->detail);
}

/* ---- the list ---- */

static void text_or_null(struct buffer *out, const char *name, const char *text)
{
    pack_text(out, name);
    if (text != NULL)
        pack_text(out, text);
    else
        pack_null(out);
}

/* Steps wait, and the gates of their keys hold all of them. */
struct keys_hold {
    uint32_t count;    /* of those keys; 0: it is not so */
    uint64_t until_us; /* when the first of them opens by itself; 0: none does */
    bool is_of_runs;
};

static enum pawl_error keys_hold_find(struct query *query, struct bytes type,
                                      const struct limit *limit, uint64_t now_us,
                                      struct keys_hold *hold_out)
{
    const struct view *view = query->rows.view;
    const struct bytes all = key_ready_prefix(query->arena, type);
    const struct bytes end = key_end(query->arena, all);
    struct keys_hold hold = {.count = 0};
    *hold_out = hold;
    for (struct bytes begin = all; hold.count < KEYS_MAX; hold.count++) {
        struct gate_lane lane;
        struct row row;
        size_t found;
        uint32_t weight;
        TRY(view->scan(view->self, TABLE_READY, begin, end, 1, &row, &found));
        if (found == 0)
            break;
        const char *name = (const char *)row.key.data + all.size;
        const struct bytes key = bytes_of(name, strnlen(name, row.key.size - all.size));
        const struct gate_rule rule = limit_rule_of(limit, key, &weight);
        begin = key_end(query->arena, key_ready_queue(query->arena, type, key));
        TRY(lane_find(query, key_lane(query->arena, type, key), &rule, &lane));
        const struct gate_room room = gate_room(&rule, &lane.gate, now_us);
        if (room.count > 0)
            return PAWL_OK;
        if (room.until_us != 0 && (hold.until_us == 0 || room.until_us < hold.until_us))
            hold.until_us = room.until_us;
    }
    *hold_out = hold;
    return PAWL_OK;
}

/* keys: what holds steps before they come to this gate, which is open then. */
static void gate_pack(struct query *query, const struct gate_rule *rule, const struct gate *gate,
                      struct keys_hold keys, uint64_t now_us)
{
    static const char *const holds[] = {
        [GATE_FREE] = NULL,    [GATE_PAUSED] = "paused", [GATE_FULL] = "running",
        [GATE_EARLY] = "rate", [GATE_OPEN] = "breaker",  [GATE_PROBING] = "breaker"};
    static const char *const states[] = {
        [BREAKER_CLOSED] = "closed", [BREAKER_OPEN] = "open", [BREAKER_HALF_OPEN] = "half-open"};
    const bool has_breaker = rule->breaker.failures > 0 || rule->breaker.share > 0;
    const struct gate_room room = gate_room(rule, gate, now_us);
    const uint64_t until_us = keys.count > 0 ? keys.until_us : room.until_us;
    struct buffer *out = query->scratch, says = {0};
    pack_pair_unsigned(out, "running", gate->running);
    text_or_null(out, "heldBy", keys.count > 0 ? "keys" : holds[room.hold]);
    pack_text(out, "until");
    if (until_us != 0)
        time_pack(until_us, out);
    else
        pack_null(out);
    text_or_null(out, "breaker", has_breaker ? states[gate->breaker] : NULL);
    hold_say(&says, rule, gate, (enum gate_hold)room.hold);
    if (keys.count > 0)
        say(&says, "each waiting %s is held by the limits of its key",
            keys.is_of_runs ? "run" : "step");
    pack_text(out, "says");
    if (says.size > 0)
        pack_string(out, buffer_bytes(&says));
    else
        pack_null(out);
    out->is_failed |= says.is_failed;
    buffer_done(&says);
}
enum { GATE_PAIRS = 5 };

static enum pawl_error waiting_pack(struct query *query, struct bytes prefix,
                                    const struct gate_lane *lane)
{
    uint32_t waiting; /* steps; a lane counts its runs itself */
    TRY(query_count(query, TABLE_READY, prefix, COUNTED_MAX, &waiting));
    pack_pair_unsigned(query->scratch, "waiting", waiting + lane->waiting_count);
    pack_text(query->scratch, "areMore");
    pack_bool(query->scratch, waiting == COUNTED_MAX);
    return PAWL_OK;
}
enum { WAITING_PAIRS = 2 };

static enum pawl_error key_pack(struct query *query, struct bytes type, const struct limit *limit,
                                struct bytes key, const struct row *row, uint64_t now_us)
{
    struct gate_lane lane;
    uint32_t weight;
    TRY(codec_decode(&schema_lane, row->value, query->arena, &lane, query->diag));
    const struct gate_rule rule = limit_rule_of_lane(limit, key, &lane, &weight);
    gate_follow(&rule, &lane.gate);
    pack_map(query->scratch, 2 + GATE_PAIRS + WAITING_PAIRS);
    pack_pair_string(query->scratch, "key", key);
    pack_pair_unsigned(query->scratch, "weight", weight);
    gate_pack(query, &rule, &lane.gate, (struct keys_hold){.count = 0}, now_us);
    return waiting_pack(query, key_ready_queue(query->arena, type, key), &lane);
}

/* Those of which steps are out or wait, by their names. */
static enum pawl_error keys_pack(struct query *query, struct bytes type, const struct limit *limit,
                                 const struct msg_list *list)
{
    const struct view *view = query->rows.view;
    const uint32_t wanted = list->limit == 0 ? KEYS_DEFAULT : list->limit;
    const size_t max = wanted < KEYS_MAX ? wanted : KEYS_MAX;
    const struct bytes all = key_lane(query->arena, type, bytes_of(NULL, 0));
    const struct bytes end = key_end(query->arena, all);
    const struct bytes after = list->after.size > 0 ? list->after : BYTES_LITERAL("\1");
    const struct bytes begin = key_lane(query->arena, type, after);
    struct row *rows = arena_array(query->arena, max + 2, sizeof *rows);
    size_t found, first = 0;
    TRY(view->scan(view->self, TABLE_LANE, begin, end, max + 2, rows, &found));
    if (list->after.size > 0 && found > 0 && bytes_equal(rows[0].key, begin))
        first = 1; /* the last one of the page before */
    const size_t count = found - first < max ? found - first : max;
    pack_text(query->scratch, "keys");
    pack_array(query->scratch, (uint32_t)count);
    for (size_t i = first; i < first + count; i++)
        TRY(key_pack(query, type, limit,
                     bytes_of(rows[i].key.data + all.size, rows[i].key.size - all.size), &rows[i],
                     list->asked_us));
    pack_text(query->scratch, "areMoreKeys");
    pack_bool(query->scratch, first + count < found);
    return PAWL_OK;
}
enum { KEYS_PAIRS = 2 };

/* list: names this type; its keys are wanted too. */
static enum pawl_error limit_pack(struct query *query, struct bytes type, const struct limit *limit,
                                  const struct msg_list *list)
{
    const bool has_keys = list->definition.size > 0;
    struct gate_lane whole;
    struct keys_hold keys = {.count = 0};
    TRY(lane_find(query, type, &limit->whole, &whole));
    const struct gate_rule rule = limit_rule_of_whole(limit, &whole);
    const bool is_open = gate_room(&rule, &whole.gate, list->asked_us).count > 0;
    if (is_open && whole.waiting_count > 0)
        keys = (struct keys_hold){.count = whole.ready_count == 0, .is_of_runs = true};
    else if (is_open)
        TRY(keys_hold_find(query, type, limit, list->asked_us, &keys));
    pack_map(query->scratch,
             LIMIT_PAIRS + GATE_PAIRS + WAITING_PAIRS + (has_keys ? KEYS_PAIRS : 0));
    wf_limit_pack(query->scratch, type, limit);
    gate_pack(query, &rule, &whole.gate, keys, list->asked_us);
    TRY(waiting_pack(query, key_ready_prefix(query->arena, type), &whole));
    return has_keys ? keys_pack(query, type, limit, list) : PAWL_OK;
}

/* Rows of the types that are wanted: of one, of a namespace, or all. */
static enum pawl_error limits_find(struct query *query, const struct msg_list *list,
                                   struct row *rows_out, size_t *count_out)
{
    const struct view *view = query->rows.view;
    const struct bytes space =
        list->namespace_name.size > 0 ? list->namespace_name : BYTES_LITERAL("default");
    struct bytes begin = {NULL, 0}, end = {NULL, 0};
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    if (list->definition.size > 0) {
        rows_out[0].key = arena_copy(query->arena, step_type_name(space, list->definition, room));
        *count_out = 1;
        return changes_get(&query->rows, TABLE_LIMIT, rows_out[0].key, &rows_out[0].value);
    }
    if (list->namespace_name.size > 0) {
        begin = key_name(query->arena, list->namespace_name, bytes_of("", 0));
        end = key_end(query->arena, begin);
    }
    return view->scan(view->self, TABLE_LIMIT, begin, end, LIMITS_MAX, rows_out, count_out);
}

static enum pawl_error limits_pack(struct query *query, const struct msg_list *list,
                                   uint32_t *count_out, bool *are_more_out)
{
    struct row *rows = arena_array(query->arena, LIMITS_MAX, sizeof *rows);
    size_t found;
    TRY(limits_find(query, list, rows, &found));
    *are_more_out = found == LIMITS_MAX;
    for (size_t i = 0; i < found; i++) {
        struct limit limit;
        TRY(codec_decode(&schema_limit, rows[i].value, query->arena, &limit, query->diag));
        struct gate_lane whole = {.waiting_count = 0};
        if (limit.is_removed) /* runs can wait behind the limit of an earlier version */
            TRY(lane_find(query, rows[i].key, &limit.whole, &whole));
        if (limit.is_removed && whole.waiting_count == 0)
            continue;
        TRY(limit_pack(query, rows[i].key, &limit, list));
        ++*count_out;
    }
    return PAWL_OK;
}

enum pawl_error query_limits(struct query *query, const struct msg_list *list,
                             struct bytes *answer_out)
{
    const size_t begin = query->scratch->size;
    struct bytes packed = {NULL, 0};
    uint32_t count = 0;
    bool are_more;
    const enum pawl_error error = limits_pack(query, list, &count, &are_more);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && count == 0 && list->definition.size > 0))
        return query_fail(
            query, PAWL_E_NOT_FOUND,
            REASON_WITH(query->arena, LIMIT_NOT_FOUND, named_text("type", list->definition)),
            "the step type '%.*s' has no limits", (int)utf8_cut(list->definition, 80).size,
            (const char *)list->definition.data);
    TRY(error);
    if (count > 0)
        TRY(query_answer_take(query, begin, &packed));
    pack_map(query->scratch, 2);
    pack_text(query->scratch, "limits");
    pack_array(query->scratch, count);
    buffer_append(query->scratch, packed.data, packed.size);
    pack_text(query->scratch, "areMore");
    pack_bool(query->scratch, are_more);
    return query_answer_take(query, begin, answer_out);
}
