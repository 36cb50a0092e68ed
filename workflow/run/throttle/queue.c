#include "workflow/run/throttle/queue.h"

#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/ask.h"
#include "workflow/run/slots/lanes.h"
#include "workflow/time/time.h"

/* ---- rows ---- */

/* Where nobody tells keys apart, the gate of the type is all there is. */
static bool has_lane(const struct queues *queues, struct bytes key)
{
    return key.size > 0 || queues->limit.key.size > 0;
}

static enum pawl_error lane_find(struct decide *decide, struct bytes row_key,
                                 struct gate_lane *lane)
{
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_LANE, row_key, &schema_lane, lane);
    const struct command_context *context = decide->context;
    if (context->level >= LEVEL_KEPT_PLACES && !WF_MUTANT(RATE_BURSTS))
        gate_follow_commits(&lane->gate, context->uncommitted_us, context->late_from_us,
                            context->late_until_us);
    lane->has_row = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_queues_get(struct decide *decide, struct bytes type, struct queues *queues_out,
                              bool *is_limited_out)
{
    struct queues queues = {.type = arena_copy(decide->arena, type)};
    *is_limited_out = false;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_LIMIT, queues.type, &schema_limit, &queues.limit);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(lane_find(decide, queues.type, &queues.whole));
    if (WF_MUTANT(GATE_PASSED))
        queues.limit.whole.running *= 2;
    if (WF_MUTANT(RATE_PASSED))
        queues.limit.whole.rate *= 2;
    *queues_out = queues;
    *is_limited_out = true;
    return PAWL_OK;
}

enum pawl_error wf_queues_put(struct decide *decide, const struct queues *queues)
{
    return changes_put_row(&decide->changes, TABLE_LANE, queues->type, &schema_lane, &queues->whole,
                           false);
}

enum pawl_error wf_queues_open(struct decide *decide, struct bytes type, struct queues *queues_out)
{
    bool is_limited;
    TRY(wf_queues_get(decide, type, queues_out, &is_limited));
    if (!is_limited)
        *queues_out = (struct queues){.type = arena_copy(decide->arena, type),
                                      .limit = {.document = value_empty_map, .is_removed = true}};
    return PAWL_OK;
}

bool wf_queues_count_runs(const struct queues *queues)
{
    return limit_counts_runs(slots_name(queues->type));
}

enum pawl_error wf_queues_change(struct decide *decide, struct queues *queues)
{
    struct limit *limit = &queues->limit;
    limit->is_removed = !limit->whole.is_paused && limit->paused.count == 0 &&
                        limit->declared.count == 0 && bytes_equal(limit->document, value_empty_map);
    limit->set_us = decide->context->now_us;
    gate_follow(&limit->whole, &queues->whole.gate);
    if (limit->paused.count > 0 ||
        gate_room(&limit->whole, &queues->whole.gate, limit->set_us).count == 0)
        limit->shut_us = limit->set_us;
    limit->is_reviewed = true;
    limit->reviewed = bytes_of(NULL, 0);
    queues->whole.is_waiting = true; /* steps may wait since before it had limits */
    TRY(changes_put_row(&decide->changes, TABLE_LIMIT, queues->type, &schema_limit, limit, false));
    if (wf_queues_count_runs(queues)) {
        struct slots slots;
        TRY(wf_slots_open(&decide->changes, queues->type, &slots));
        return wf_slots_close(decide, &slots);
    }
    TRY(wf_queues_put(decide, queues));
    return wf_decision_ordered(decide, queues->type);
}

enum pawl_error wf_queues_forget(struct decide *decide, const struct queues *queues)
{
    const struct bytes none = {NULL, 0};
    struct gate_lane keyless = {.has_row = false};
    TRY(changes_delete(&decide->changes, TABLE_LIMIT, queues->type));
    if (queues->whole.has_row)
        TRY(changes_delete(&decide->changes, TABLE_LANE, queues->type));
    TRY(lane_find(decide, key_lane(decide->arena, queues->type, none), &keyless));
    return keyless.has_row ? changes_delete(&decide->changes, TABLE_LANE,
                                            key_lane(decide->arena, queues->type, none))
                           : PAWL_OK;
}

enum pawl_error wf_lane_get(struct decide *decide, const struct queues *queues, struct bytes key,
                            struct gate_lane *lane_out)
{
    struct gate_lane lane = {.has_row = false};
    uint32_t weight;
    const struct gate_rule rule = limit_rule_of(&queues->limit, key, &weight);
    if (has_lane(queues, key))
        TRY(lane_find(decide, key_lane(decide->arena, queues->type, key), &lane));
    if (!lane.has_row)
        lane.turn = queues->whole.turn;
    gate_follow(&rule, &lane.gate);
    *lane_out = lane;
    return PAWL_OK;
}

/* ---- where a queue is listed ---- */

/* NOWHERE: it has nothing to remember, or one of its steps is out and will tell. */
static enum lane_place place_find(const struct queues *queues, const struct gate_rule *rule,
                                  const struct gate_lane *lane, uint64_t now_us, uint64_t *by_out)
{
    *by_out = 0;
    if (lane->is_waiting) {
        const struct gate_room room = gate_room(rule, &lane->gate, now_us);
        *by_out = room.count > 0 ? lane->turn : room.until_us;
        if (room.count > 0)
            return LANE_TURN;
        return room.until_us != 0 ? LANE_LATER : LANE_SHUT;
    }
    /* It may have had more than others, too: that is remembered for as long, once. */
    const bool is_even =
        lane->turn <= queues->whole.turn || (lane->place == LANE_LATER && lane->listed <= now_us);
    const uint64_t ahead_us = is_even ? 0 : lane->turn - queues->whole.turn;
    const uint64_t blank_us = gate_blank_us(rule, &lane->gate);
    if (blank_us == UINT64_MAX || (blank_us <= now_us && ahead_us == 0))
        return LANE_NOWHERE;
    *by_out = blank_us > now_us + ahead_us ? blank_us : now_us + ahead_us;
    return LANE_LATER;
}

enum pawl_error wf_lane_settle(struct decide *decide, const struct queues *queues, struct bytes key,
                               struct gate_lane *lane)
{
    uint32_t weight;
    uint64_t by;
    struct changes *changes = &decide->changes;
    const struct gate_rule rule = limit_rule_of(&queues->limit, key, &weight);
    const struct bytes row_key = key_lane(decide->arena, queues->type, key);
    if (!has_lane(queues, key))
        return PAWL_OK;
    if (key.size == 0) /* nothing holds it, and it is looked at anyway */
        return changes_put_row(changes, TABLE_LANE, row_key, &schema_lane, lane, false);
    const enum lane_place place = place_find(queues, &rule, lane, decide->context->now_us, &by);
    if (place != lane->place || by != lane->listed) {
        if (lane->place != LANE_NOWHERE)
            TRY(changes_delete(
                changes, TABLE_TURN,
                key_turn(decide->arena, queues->type, lane->place, lane->listed, key)));
        if (place != LANE_NOWHERE)
            TRY(changes_put(changes, TABLE_TURN,
                            key_turn(decide->arena, queues->type, (uint8_t)place, by, key),
                            bytes_of(NULL, 0)));
        lane->place = (uint8_t)place;
        lane->listed = by;
    }
    if (place != LANE_NOWHERE || lane->gate.running > 0)
        return changes_put_row(changes, TABLE_LANE, row_key, &schema_lane, lane, false);
    return lane->has_row ? changes_delete(changes, TABLE_LANE, row_key) : PAWL_OK;
}

/* ---- steps ---- */

enum pawl_error wf_queues_readied(struct decide *decide, const struct queues *queues,
                                  const struct gate_room *room)
{
    return room->count == 0 && room->until_us == 0
               ? PAWL_OK
               : wf_decision_readied(decide, queues->type, room->until_us);
}

struct gate_room wf_queues_room(const struct decide *decide, const struct queues *queues)
{
    return gate_room(&queues->limit.whole, &queues->whole.gate, decide->context->now_us);
}

/* Keys and probes are left to the dispatch command, which also deletes the rows of idle keys and
 * fails the steps that must not wait for a breaker. */
bool wf_queues_are_clear(const struct decide *decide, const struct queues *queues)
{
    const struct limit *limit = &queues->limit;
    return !queues->whole.is_waiting && limit->key.size == 0 && !limit->is_removed &&
           queues->whole.gate.breaker == BREAKER_CLOSED && wf_queues_room(decide, queues).count > 0;
}

enum pawl_error wf_queued_put(struct decide *decide, const struct queued *queued,
                              struct step_row *step)
{
    step->queued = wf_encode(decide, &schema_queued, queued);
    return PAWL_OK;
}

enum pawl_error wf_queued_read(struct decide *decide, const struct step_row *step,
                               struct queued *queued_out)
{
    *queued_out = (struct queued){.cost = 0};
    return step->queued.size > 0 && codec_decode(&schema_queued, step->queued, decide->arena,
                                                 queued_out, NULL) != PAWL_OK
               ? PAWL_E_CORRUPT
               : PAWL_OK;
}

static uint32_t keyed_of(const struct queues *queues)
{
    return queues->limit.key.size > 0 ? (uint32_t)wf_sum(0, queues->limit.key) | 1 : 0;
}

bool wf_queued_is_astray(const struct queues *queues, const struct queued *queued)
{
    return queues->limit.key.size > 0 && queued->keyed != keyed_of(queues);
}

/* `large_path_out` is empty unless the key needs a large member. */
static enum pawl_error key_find(struct decide *decide, const struct queues *queues,
                                struct bytes arguments, struct bytes *key_out,
                                struct bytes *large_path_out)
{
    const struct asked asked = {key_namespace(queues->type), arguments, large_path_out};
    struct bytes value;
    bool is_given = false;
    *large_path_out = bytes_of(NULL, 0);
    if (queues->limit.key.size > 0)
        TRY(wf_ask_text(decide, queues->limit.key, asked, &value, &is_given));
    return limit_key_of(is_given ? value : value_null, decide->arena, key_out);
}

enum pawl_error wf_queue_key_doubt(struct decide *decide, const struct queues *queues,
                                   struct bytes arguments, struct doubt *doubt_out)
{
    enum { QUOTED_BYTES = 80 };
    struct bytes key;
    *doubt_out = (struct doubt){.check = DOUBT_LARGE_MEMBER,
                                .id = keyed_of(queues),
                                .expression = utf8_cut(queues->limit.key, QUOTED_BYTES),
                                .argument = BYTES_LITERAL("key of the limit")};
    return key_find(decide, queues, arguments, &key, &doubt_out->subject);
}

enum pawl_error wf_queue_join(struct decide *decide, struct queues *queues, struct bytes arguments,
                              struct step_row *step)
{
    struct queued queued = {};
    struct gate_lane lane;
    struct bytes large_path;
    uint32_t weight;
    TRY(key_find(decide, queues, arguments, &queued.key, &large_path));
    if (large_path.size == 0) /* otherwise it stays astray, and so cannot leave */
        queued.keyed = keyed_of(queues);

    TRY(wf_lane_get(decide, queues, queued.key, &lane));
    const struct gate_rule rule = limit_rule_of(&queues->limit, queued.key, &weight);
    if (!lane.is_waiting) {
        if (lane.turn <= queues->whole.turn) /* what it has not wanted it does not have left */
            lane.turn = queues->whole.turn + queues->whole.took_us / 2 / weight;
        lane.is_waiting = true;
        TRY(wf_lane_settle(decide, queues, queued.key, &lane));
    }
    if (!queues->whole.is_waiting) {
        queues->whole.is_waiting = true;
        TRY(wf_queues_put(decide, queues));
    }
    const struct gate_room own = gate_room(&rule, &lane.gate, decide->context->now_us);
    const struct gate_room whole = wf_queues_room(decide, queues);
    TRY(wf_queues_readied(decide, queues, own.count == 0 ? &own : &whole));
    queued.was_held = own.count == 0 || whole.count == 0;
    return wf_queued_put(decide, &queued, step);
}

enum pawl_error wf_queues_of(struct decide *decide, const struct run *run,
                             const struct step_row *step, struct queues *queues_out,
                             bool *is_limited_out)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    return wf_queues_get(decide, step_type_name(run->row.namespace_name, step->type, room),
                         queues_out, is_limited_out);
}

/* Paused or not. */
static bool is_broken(const struct decide *decide, const struct gate_rule *rule,
                      const struct gate *gate)
{
    const struct gate_rule breaker = {.breaker = rule->breaker};
    return gate_room(&breaker, gate, decide->context->now_us).count == 0;
}

/* Only what leaves and what opens its breaker shuts a gate by itself. */
static bool has_moved(const struct gate *gate, uint64_t since_us)
{
    return gate->left_us >= since_us || gate->opened_us >= since_us;
}

enum pawl_error wf_queue_hold(struct decide *decide, const struct run *run,
                              const struct step_row *step, enum queue_hold *hold_out)
{
    struct queues queues;
    struct queued queued;
    struct gate_lane lane;
    uint32_t weight;
    bool is_limited;
    *hold_out = QUEUE_FREE;
    TRY(wf_queues_of(decide, run, step, &queues, &is_limited));
    if (!is_limited)
        return PAWL_OK;
    TRY(wf_queued_read(decide, step, &queued));
    TRY(wf_lane_get(decide, &queues, queued.key, &lane));
    const struct gate_rule rule = limit_rule_of(&queues.limit, queued.key, &weight);
    const struct gate_room whole = wf_queues_room(decide, &queues);
    const struct gate_room own = gate_room(&rule, &lane.gate, decide->context->now_us);
    if (is_broken(decide, &queues.limit.whole, &queues.whole.gate) ||
        is_broken(decide, &rule, &lane.gate))
        *hold_out = QUEUE_BROKEN;
    else if (whole.count == 0 || own.count == 0 || queued.was_held ||
             queues.limit.shut_us >= step->ready_us ||
             has_moved(&queues.whole.gate, step->ready_us) || has_moved(&lane.gate, step->ready_us))
        *hold_out = QUEUE_HELD;
    return PAWL_OK;
}

/* ---- steps that wait for no breaker ---- */

enum pawl_error wf_queue_shed(struct decide *decide, struct bytes prefix)
{
    const struct timer_row row = {.kind = TIMER_SHED, .row = prefix};
    return wf_timer_row_put(decide, decide->context->now_us, wf_id_make(decide),
                            REQUEST_TIMER_NUMBER, &row);
}

enum pawl_error wf_queue_failing_fast(struct decide *decide, struct bytes prefix, size_t max,
                                      struct row *rows_out, size_t *count_out)
{
    const struct view *view = decide->changes.view;
    const struct bytes end = key_end(decide->arena, prefix);
    return view->scan(view->self, TABLE_FAIL_FAST, prefix, end, max, rows_out, count_out);
}

enum pawl_error wf_queue_shed_if_any(struct decide *decide, struct bytes prefix)
{
    struct row first;
    size_t count;
    TRY(wf_queue_failing_fast(decide, prefix, 1, &first, &count));
    return count > 0 ? wf_queue_shed(decide, prefix) : PAWL_OK;
}

enum pawl_error wf_queue_fail_fast(struct decide *decide, const struct run *run,
                                   const struct step_row *step, struct bytes key)
{
    enum queue_hold hold;
    TRY(changes_put_new(&decide->changes, TABLE_FAIL_FAST, key, bytes_of(NULL, 0)));
    TRY(wf_queue_hold(decide, run, step, &hold));
    return hold == QUEUE_BROKEN ? wf_queue_shed(decide, key) : PAWL_OK;
}

/* ---- for people ---- */

void wf_limit_pack(struct buffer *out, struct bytes type, const struct limit *limit)
{
    const struct bytes *paused = limit->paused.elements;
    const size_t space = strnlen((const char *)type.data, type.size);
    pack_pair_string(out, "namespace", bytes_of(type.data, space));
    pack_pair_string(out, "type", bytes_of(type.data + space + 1, type.size - space - 1));
    pack_text(out, "limits");
    pack_value(out, limit->document);
    pack_text(out, "declaredBy");
    if (limit->by.size > 0)
        pack_string(out, limit->by);
    else
        pack_null(out);
    pack_text(out, "setAt");
    time_pack(limit->set_us, out);
    pack_text(out, "isPaused");
    pack_bool(out, limit->whole.is_paused);
    pack_text(out, "pausedKeys");
    pack_array(out, (uint32_t)limit->paused.count);
    for (size_t i = 0; i < limit->paused.count; i++)
        pack_string(out, paused[i]);
}
