#include "workflow/run/throttle/turns.h"

#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/priority.h"

enum {
    REVIEWED_MAX = 256, /* queues, in one decision */
    WOKEN_MAX = 64,     /* whose time has come */
};

/* One queue. */
struct turn {
    struct bytes key;
    struct gate_rule rule;
    uint32_t weight;
    struct gate_lane loaded, lane;
    struct front front;
    size_t next;
    bool is_cut; /* more steps wait in it */
};

/* ---- loading ---- */

/* Rows of TABLE_TURN from one place and time up to another. */
static enum pawl_error turns_scan(struct decide *decide, const struct queues *queues,
                                  enum lane_place place, uint64_t from, enum lane_place end_place,
                                  uint64_t end, size_t max, struct row *rows_out, size_t *count_out)
{
    const struct view *view = decide->changes.view;
    const struct bytes none = {NULL, 0};
    const struct bytes begin = key_turn(decide->arena, queues->type, (uint8_t)place, from, none);
    const struct bytes until = key_turn(decide->arena, queues->type, (uint8_t)end_place, end, none);
    return view->scan(view->self, TABLE_TURN, begin, until, max, rows_out, count_out);
}

static enum pawl_error key_of(const struct queues *queues, struct bytes row, struct bytes *key_out)
{
    uint8_t place;
    uint64_t by;
    return key_turn_parse(row, queues->type, &place, &by, key_out) ? PAWL_OK : PAWL_E_CORRUPT;
}

/* Its gate, and up to max of its steps. */
static enum pawl_error turn_load(struct decide *decide, const struct queues *queues, size_t max,
                                 struct turn *turn)
{
    const struct bytes queue = key_ready_queue(decide->arena, queues->type, turn->key);
    turn->rule = limit_rule_of(&queues->limit, turn->key, &turn->weight);
    const enum pawl_error error = wf_lane_get(decide, queues, turn->key, &turn->loaded);
    const enum pawl_error scanned = wf_front_find(decide, queue, max, &turn->front);
    turn->is_cut = scanned == PAWL_OK && turn->front.count == max;
    return error != PAWL_OK ? error : scanned;
}

/* What lies behind those that were looked at. */
static enum pawl_error others_find(struct decide *decide, struct turns *turns)
{
    const uint64_t now_us = decide->context->now_us;
    struct bytes key;
    struct row first;
    size_t count;
    uint8_t place;
    TRY(turns_scan(decide, turns->queues, LANE_LATER, now_us + 1, LANE_SHUT + 1, 0, 1, &first,
                   &count));
    turns->are_others = count > 0;
    if (count == 0)
        return PAWL_OK;
    if (!key_turn_parse(first.key, turns->queues->type, &place, &turns->next_us, &key))
        return PAWL_E_CORRUPT;
    if (place != LANE_LATER)
        turns->next_us = 0;
    return PAWL_OK;
}

enum pawl_error wf_turns_load(struct decide *decide, struct queues *queues, size_t room,
                              struct turns *turns_out)
{
    struct turns turns = {.queues = queues, .whole = queues->whole};
    struct row *rows = arena_array(decide->arena, room + WOKEN_MAX, sizeof *rows);
    size_t served = 0, woken = 0;
    enum pawl_error first =
        turns_scan(decide, queues, LANE_TURN, 0, LANE_LATER, 0, room, rows, &served);
    enum pawl_error error =
        turns_scan(decide, queues, LANE_LATER, 0, LANE_LATER, decide->context->now_us + 1,
                   WOKEN_MAX, rows + served, &woken);
    first = first == PAWL_OK ? error : first;
    error = others_find(decide, &turns);
    TRY(first == PAWL_OK ? error : first);
    turns.are_more = served == room || woken == WOKEN_MAX;
    turns.lane_count = 1 + served + woken; /* the first is the one without a key */
    turns.lanes = arena_array(decide->arena, turns.lane_count, sizeof *turns.lanes);
    const size_t each = room / turns.lane_count + 2; /* one more tells whether it is the last */
    for (size_t i = 0; i < turns.lane_count; i++) {
        turns.lanes[i] = (struct turn){.next = 0};
        if (i > 0)
            TRY(key_of(queues, rows[i - 1].key, &turns.lanes[i].key));
        error = turn_load(decide, queues, each, &turns.lanes[i]);
        first = first == PAWL_OK ? error : first;
    }
    *turns_out = turns;
    return first;
}

/* ---- picking ---- */

/* Steps wait in it, and its gate lets one leave. */
static bool is_open(const struct turn *turn, uint64_t now_us)
{
    return (turn->next < turn->front.count || turn->is_cut) &&
           gate_room(&turn->rule, &turn->lane.gate, now_us).count > 0;
}

/* Where nobody tells keys apart any more, what is left under some has waited longest. */
static struct turn *turn_first(const struct turns *turns, uint64_t now_us)
{
    const bool has_keys = turns->queues->limit.key.size > 0;
    struct turn *first = NULL;
    for (size_t i = has_keys ? 0 : 1; i < turns->lane_count; i++) {
        struct turn *turn = &turns->lanes[i];
        if (is_open(turn, now_us) && (first == NULL || turn->lane.turn < first->lane.turn))
            first = turn;
    }
    return first == NULL && is_open(turns->lanes, now_us) ? turns->lanes : first;
}

static void step_take(struct turns *turns, struct turn *turn, uint64_t now_us, struct pick *pick)
{
    struct queues *queues = turns->queues;
    const uint64_t cost = turn->lane.took_us / turn->weight;
    *pick = (struct pick){.step = turn->front.steps[turn->next++].key,
                          .queued = {.key = turn->key, .out_us = now_us}};
    pick->queued.is_probe = gate_take(&queues->limit.whole, &queues->whole.gate, now_us);
    if (turn->key.size == 0 && queues->limit.key.size == 0)
        return;
    if (turn->key.size > 0)
        pick->queued.is_probe_of_key = gate_take(&turn->rule, &turn->lane.gate, now_us);
    pick->queued.cost = cost > 0 ? cost : 1;
    if (queues->whole.turn < turn->lane.turn)
        queues->whole.turn = turn->lane.turn;
    turn->lane.turn += pick->queued.cost;
}

size_t wf_turns_pick(struct turns *turns, uint64_t now_us, size_t room, struct pick *picks)
{
    struct queues *queues = turns->queues;
    size_t count = 0;
    queues->whole = turns->whole;
    for (size_t i = 0; i < turns->lane_count; i++) {
        turns->lanes[i].lane = turns->lanes[i].loaded;
        turns->lanes[i].next = 0;
    }
    while (count < room && gate_room(&queues->limit.whole, &queues->whole.gate, now_us).count > 0) {
        struct turn *turn = turn_first(turns, now_us);
        if (turn == NULL || turn->next == turn->front.count)
            break; /* nothing waits, or the one that does is not at hand */
        step_take(turns, turn, now_us, &picks[count++]);
    }
    turns->picked = count;
    return count;
}

/* ---- what is left ---- */

/* When the next step can leave; false: no time says. */
static bool next_find(const struct turns *turns, uint64_t now_us, uint64_t *next_us_out)
{
    const struct queues *queues = turns->queues;
    const struct gate_room room = gate_room(&queues->limit.whole, &queues->whole.gate, now_us);
    uint64_t next_us = turns->next_us;
    bool is_now = turns->are_more;
    for (size_t i = 0; i < turns->lane_count; i++) {
        const struct turn *turn = &turns->lanes[i];
        is_now |= is_open(turn, now_us);
        if (turn->lane.place == LANE_LATER && (next_us == 0 || turn->lane.listed < next_us))
            next_us = turn->lane.listed;
    }
    *next_us_out = is_now ? room.until_us : next_us;
    return is_now ? room.count > 0 || room.until_us != 0 : next_us != 0;
}

/* Its row has to say something else. */
static bool is_changed(const struct turn *turn, uint64_t now_us)
{
    return turn->next > 0 || turn->lane.is_waiting != turn->loaded.is_waiting ||
           turn->loaded.place == LANE_LATER ||
           (turn->loaded.place == LANE_TURN && !is_open(turn, now_us));
}

enum pawl_error wf_turns_end(struct decide *decide, struct turns *turns)
{
    struct queues *queues = turns->queues;
    struct decision *decision = decide->decision;
    bool is_waiting = turns->are_more || turns->are_others;
    for (size_t i = 0; i < turns->lane_count; i++) {
        struct turn *turn = &turns->lanes[i];
        turn->lane.is_waiting = turn->next < turn->front.count || turn->is_cut;
        if (turn->lane.gate.probing > turn->loaded.gate.probing)
            TRY(wf_queue_shed_if_any(decide,
                                     key_ready_queue(decide->arena, queues->type, turn->key)));
        if (is_changed(turn, decide->context->now_us))
            TRY(wf_lane_settle(decide, queues, turn->key, &turn->lane));
        is_waiting |= turn->lane.is_waiting || turn->lane.place != LANE_NOWHERE;
    }
    if (queues->whole.gate.probing > turns->whole.gate.probing)
        TRY(wf_queue_shed_if_any(decide, key_ready_prefix(decide->arena, queues->type)));
    decision->has_more = next_find(turns, decide->context->now_us, &decision->more_us);
    queues->whole.is_waiting = is_waiting;
    if (queues->limit.is_removed && !is_waiting && queues->whole.gate.running == 0)
        return wf_queues_forget(decide, queues);
    return turns->picked > 0 || is_waiting != turns->whole.is_waiting
               ? wf_queues_put(decide, queues)
               : PAWL_OK;
}

/* ---- other limits than before ---- */

enum pawl_error wf_turns_review(struct decide *decide, struct queues *queues, bool *are_any_out)
{
    struct limit *limit = &queues->limit;
    const struct view *view = decide->changes.view;
    const struct bytes none = {NULL, 0};
    struct row *rows = arena_array(decide->arena, REVIEWED_MAX, sizeof *rows);
    const struct bytes begin = key_turn(decide->arena, queues->type, LANE_LATER, 0, none);
    const struct bytes end = key_turn(decide->arena, queues->type, LANE_SHUT + 1, 0, none);
    size_t count;
    TRY(view->scan(view->self, TABLE_TURN, limit->reviewed.size > 0 ? limit->reviewed : begin, end,
                   REVIEWED_MAX, rows, &count));
    for (size_t i = 0; i < count; i++) {
        struct gate_lane lane;
        struct bytes key;
        TRY(key_of(queues, rows[i].key, &key));
        TRY(wf_lane_get(decide, queues, key, &lane));
        TRY(wf_lane_settle(decide, queues, key, &lane));
    }
    *are_any_out = count > 0;
    limit->is_reviewed = count == REVIEWED_MAX;
    limit->reviewed = limit->is_reviewed ? rows[count - 1].key : none;
    decide->decision->has_more = true;
    return changes_put_row(&decide->changes, TABLE_LIMIT, queues->type, &schema_limit, limit,
                           false);
}
