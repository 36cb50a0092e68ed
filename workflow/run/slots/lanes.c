#include "workflow/run/slots/lanes.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"

enum {
    RUN_PLACE_BASE = 16, /* plus an enum slot_state: follows the places of lanes in TABLE_TURN */
    STRIDE = 720720,     /* the weights up to 16 divide it */
    TIMERS_MAX = 64,
    READ_AHEAD_MAX = 128, /* runs */
    REVIEWED_MAX = 256,   /* lanes, by one decision */
};

static const struct bytes nothing;

/* ---- keys ---- */

struct bytes slots_type(struct arena *arena, const struct run_row *run)
{
    const size_t prefix_bytes = sizeof LIMIT_RUNS_PREFIX - 1;
    char name[sizeof LIMIT_RUNS_PREFIX + NAME_BYTES_MAX];
    assert(run->definition.size <= NAME_BYTES_MAX);

    memcpy(name, LIMIT_RUNS_PREFIX, prefix_bytes);
    memcpy(name + prefix_bytes, run->definition.data, run->definition.size);
    return key_name(arena, run->namespace_name,
                    bytes_of(name, prefix_bytes + run->definition.size));
}

struct bytes slots_name(struct bytes type)
{
    const size_t begin = key_namespace(type).size + 1;
    return bytes_of(type.data + begin, type.size - begin);
}

/* The key's text ends with a NUL. Without `run`, the result is the prefix of the lane's runs. */
static struct bytes run_key(struct arena *arena, struct bytes type, const struct run_slot *slot,
                            const struct id128 *run)
{
    uint8_t tail[LIMIT_KEY_BYTES_MAX + 1 + sizeof slot->number + sizeof *run] = {0};
    size_t size = slot->key.size + 1;
    assert(slot->key.size <= LIMIT_KEY_BYTES_MAX);

    if (slot->key.size > 0)
        memcpy(tail, slot->key.data, slot->key.size);
    if (run != NULL) {
        be64_put(tail + size, slot->number);
        memcpy(tail + size + sizeof slot->number, run->byte, sizeof *run);
        size += sizeof slot->number + sizeof *run;
    }
    return key_turn(arena, type, (uint8_t)(RUN_PLACE_BASE + slot->state), 0, bytes_of(tail, size));
}

struct bytes slots_run_key(struct arena *arena, struct bytes type, const struct run_slot *slot,
                           struct id128 run)
{
    return run_key(arena, type, slot, &run);
}

/* ---- reading ---- */

static enum pawl_error lane_get(const struct changes *rows, struct bytes key,
                                struct gate_lane *lane_out)
{
    *lane_out = (struct gate_lane){.has_row = false};
    const enum pawl_error error = changes_get_row(rows, TABLE_LANE, key, &schema_lane, lane_out);
    lane_out->has_row = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_slots_open(const struct changes *rows, struct bytes type,
                              struct slots *slots_out)
{
    *slots_out = (struct slots){.type = type};
    const enum pawl_error error =
        changes_get_row(rows, TABLE_LIMIT, type, &schema_limit, &slots_out->limit);
    if (error == PAWL_E_NOT_FOUND) {
        slots_out->limit = (struct limit){.document = value_empty_map, .is_removed = true};
        slots_out->is_new = true;
        return PAWL_OK;
    }

    TRY(error);
    return lane_get(rows, type, &slots_out->whole);
}

enum pawl_error wf_slots_select(const struct changes *rows, struct slots *slots, struct bytes key)
{
    slots->key = key;
    return lane_get(rows, key_lane(rows->arena, slots->type, key), &slots->lane);
}

struct gate_rule wf_slots_rule(const struct slots *slots)
{
    uint32_t weight;
    return limit_rule_of_lane(&slots->limit, slots->key, &slots->lane, &weight);
}

static uint64_t stride_of(const struct slots *slots)
{
    uint32_t weight;
    (void)limit_rule_of(&slots->limit, slots->key, &weight);
    return STRIDE / weight;
}

/* No rule of a limit on runs depends on the time. */
static uint32_t whole_room(const struct slots *slots)
{
    const struct gate_rule rule = limit_rule_of_whole(&slots->limit, &slots->whole);
    return gate_room(&rule, &slots->whole.gate, 0).count;
}

static uint32_t lane_room(const struct slots *slots)
{
    const struct gate_rule rule = wf_slots_rule(slots);
    return gate_room(&rule, &slots->lane.gate, 0).count;
}

static uint32_t lesser(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

bool wf_slots_of_key_are_full(const struct slots *slots)
{
    return slots->key.size > 0 && slots->lane.gate.running >= slots->terms.of_key;
}

bool wf_slots_of_all_are_full(const struct slots *slots)
{
    return slots->whole.gate.running >= slots->terms.of_all;
}

bool wf_slots_are_free(const struct slots *slots)
{
    const struct gate_lane *whole = &slots->whole;
    if (slots->limit.whole.is_paused || wf_slots_rule(slots).is_paused ||
        slots->lane.waiting_count > 0 || wf_slots_of_key_are_full(slots))
        return false;

    /* Runs with a higher limit must not starve the waiting runs of a version with a lower one. */
    return (uint64_t)whole->gate.running + whole->ready_count < slots->terms.of_all &&
           (whole->ready_count == 0 || whole_room(slots) > whole->ready_count);
}

static enum pawl_error turns_scan(const struct changes *rows, struct bytes begin, struct bytes end,
                                  size_t max, struct row **rows_out, size_t *count_out)
{
    *rows_out = arena_array(rows->arena, max, sizeof **rows_out);
    return rows->view->scan(rows->view->self, TABLE_TURN, begin, end, max, *rows_out, count_out);
}

static enum pawl_error runs_scan(const struct changes *rows, struct bytes begin, struct bytes end,
                                 size_t max, struct id128 *runs_out, size_t *count_out)
{
    struct row *found;
    TRY(turns_scan(rows, begin, end, max, &found, count_out));
    for (size_t i = 0; i < *count_out; i++) {
        const struct bytes row = found[i].key;
        memcpy(runs_out[i].byte, row.data + row.size - sizeof *runs_out, sizeof *runs_out);
    }
    return PAWL_OK;
}

enum pawl_error wf_slots_holders(const struct changes *rows, const struct slots *slots,
                                 const struct bytes *key, size_t max, struct id128 *runs_out,
                                 size_t *count_out)
{
    const struct run_slot slot = {.state = SLOT_HELD, .key = key != NULL ? *key : nothing};
    struct bytes prefix = run_key(rows->arena, slots->type, &slot, NULL);

    prefix.size -= key == NULL;
    return runs_scan(rows, prefix, key_end(rows->arena, prefix), max, runs_out, count_out);
}

/* A scan loads its whole range. So the first one ends where `max` runs are expected to end. */
enum pawl_error wf_slots_waiters(const struct changes *rows, const struct slots *slots, size_t max,
                                 struct id128 *runs_out, size_t *count_out)
{
    static const struct id128 lowest;
    const struct gate_lane *lane = &slots->lane;
    assert(lane->waiting_count > 0 && lane->number_near <= lane->number_last);

    const uint64_t gap = (lane->number_last - lane->number_near) / lane->waiting_count + 1;
    const struct run_slot bound = {.state = SLOT_WAITING,
                                   .key = slots->key,
                                   .number = lane->number_near + gap * max + gap / 2 + 1};
    const struct bytes prefix = run_key(rows->arena, slots->type, &bound, NULL);
    TRY(runs_scan(rows, prefix, run_key(rows->arena, slots->type, &bound, &lowest), max, runs_out,
                  count_out));
    if (*count_out > 0)
        return PAWL_OK;
    return runs_scan(rows, prefix, key_end(rows->arena, prefix), max, runs_out, count_out);
}

/* ---- lanes ---- */

static enum pawl_error lane_list(struct decide *decide, struct slots *slots, enum lane_place place)
{
    struct gate_lane *lane = &slots->lane;
    const uint64_t by = place == LANE_TURN ? lane->turn : 0;
    if (place == lane->place && by == lane->listed)
        return PAWL_OK;

    if (lane->place != LANE_NOWHERE)
        TRY(changes_delete(
            &decide->changes, TABLE_TURN,
            key_turn(decide->arena, slots->type, lane->place, lane->listed, slots->key)));
    lane->place = (uint8_t)place;
    lane->listed = by;
    if (place == LANE_NOWHERE)
        return PAWL_OK;
    return changes_put_new(&decide->changes, TABLE_TURN,
                           key_turn(decide->arena, slots->type, lane->place, by, slots->key),
                           nothing);
}

/* Notes the limit of a run that waits in the lane, or is about to. */
static void first_note(struct gate_lane *lane, uint32_t running, bool is_own)
{
    lane->is_mixed |= !is_own || (lane->waiting_count > 0 && lane->first_running != running);
    lane->first_running = running;
}

static void terms_note(struct slots *slots)
{
    first_note(&slots->lane, slots->terms.of_key, slots->terms.are_own);
    first_note(&slots->whole, slots->terms.of_all, slots->terms.are_own);
}

/* Another run may be the first one now. */
static void first_forget(struct gate_lane *lane)
{
    if (lane->waiting_count == 0) {
        lane->is_mixed = false;
        lane->first_running = 0;
    } else if (lane->is_mixed) {
        lane->first_running = SLOTS_UNLIMITED;
    }
}

static enum pawl_error lane_store(struct decide *decide, struct slots *slots)
{
    struct gate_lane *lane = &slots->lane;
    first_forget(&slots->whole);

    const uint32_t ready_count = lesser(lane->waiting_count, lane_room(slots));
    assert(slots->whole.ready_count >= lane->ready_count);
    slots->whole.ready_count += ready_count - lane->ready_count;
    lane->ready_count = ready_count;

    /* It follows the lanes that are listed already, so new keys cannot starve those. */
    if (lane->place != LANE_TURN)
        lane->turn = slots->whole.turn + stride_of(slots);
    const enum lane_place idle = lane->waiting_count > 0 ? LANE_SHUT : LANE_NOWHERE;
    TRY(lane_list(decide, slots, ready_count > 0 ? LANE_TURN : idle));

    const struct bytes key = key_lane(decide->arena, slots->type, slots->key);
    const bool had_row = lane->has_row;
    lane->has_row = lane->waiting_count > 0 || lane->gate.running > 0;
    if (lane->has_row)
        return changes_put_row(&decide->changes, TABLE_LANE, key, &schema_lane, lane, !had_row);
    return had_row ? changes_delete(&decide->changes, TABLE_LANE, key) : PAWL_OK;
}

static enum pawl_error listed_select(struct decide *decide, struct slots *slots, struct bytes row)
{
    struct bytes key;
    uint8_t place;
    uint64_t by;
    if (!key_turn_parse(row, slots->type, &place, &by, &key))
        return PAWL_E_CORRUPT;
    return wf_slots_select(&decide->changes, slots, key);
}

enum pawl_error wf_slots_turn(struct decide *decide, struct slots *slots)
{
    struct row *first;
    size_t count;
    if (slots->whole.ready_count == 0 || whole_room(slots) == 0)
        return PAWL_E_NOT_FOUND;

    TRY(turns_scan(&decide->changes, key_turn(decide->arena, slots->type, LANE_TURN, 0, nothing),
                   key_turn(decide->arena, slots->type, LANE_TURN + 1, 0, nothing), 1, &first,
                   &count));
    assert(count == 1);
    TRY(listed_select(decide, slots, first->key));
    if (lane_room(slots) == 0) { /* it was listed under other rules */
        TRY(lane_store(decide, slots));
        return PAWL_E_NOT_FOUND;
    }
    return PAWL_OK;
}

void wf_slots_charge(struct slots *slots)
{
    slots->whole.turn = slots->lane.turn;
    slots->lane.turn += stride_of(slots);
}

enum pawl_error wf_slots_block(struct decide *decide, struct slots *slots)
{
    terms_note(slots);
    TRY(lane_store(decide, slots));
    if (slots->lane.place == LANE_TURN) /* it keeps its turn */
        slots->whole.first_running = slots->terms.of_all;

    assert(slots->lane.place == LANE_SHUT || whole_room(slots) == 0);
    return PAWL_OK;
}

static void lane_read_ahead(const struct changes *rows, struct slots *slots, struct bytes key,
                            size_t max)
{
    struct id128 runs[READ_AHEAD_MAX];
    struct bytes header;
    size_t count;
    if (wf_slots_select(rows, slots, key) != PAWL_OK || slots->lane.waiting_count == 0 ||
        wf_slots_waiters(rows, slots, max, runs, &count) != PAWL_OK)
        return;

    for (size_t i = 0; i < count; i++)
        if (changes_get(rows, TABLE_INSTANCE, id128_bytes(&runs[i]), &header) == PAWL_E_NO_MEMORY)
            return;
}

void wf_slots_read_ahead(const struct changes *rows, struct slots *slots)
{
    struct row *listed;
    size_t count;
    if (turns_scan(rows, key_turn(rows->arena, slots->type, LANE_TURN, 0, nothing),
                   key_turn(rows->arena, slots->type, LANE_TURN + 1, 0, nothing), READ_AHEAD_MAX,
                   &listed, &count) != PAWL_OK)
        return;

    for (size_t i = 0; i < count; i++) {
        struct bytes key;
        uint8_t place;
        uint64_t by;
        if (key_turn_parse(listed[i].key, slots->type, &place, &by, &key))
            lane_read_ahead(rows, slots, key, READ_AHEAD_MAX / count);
    }
}

/* Returns the count that includes the runs in that state, or NULL. */
static uint32_t *count_of(struct gate_lane *lane, enum slot_state state)
{
    return state == SLOT_HELD      ? &lane->gate.running
           : state == SLOT_WAITING ? &lane->waiting_count
                                   : NULL;
}

enum pawl_error wf_slots_move(struct decide *decide, struct slots *slots, struct id128 run,
                              struct run_slot *slot, enum slot_state state)
{
    const enum slot_state before = (enum slot_state)slot->state;
    const bool changes_queue = before == SLOT_WAITING || state == SLOT_WAITING;
    assert(bytes_equal(slot->key, slots->key) && state != before);
    if (changes_queue && slots->terms.of_all != 0 && decide->context->level >= LEVEL_KEPT_PLACES)
        terms_note(slots);

    if (count_of(&slots->lane, before) != NULL) {
        assert(*count_of(&slots->lane, before) > 0 && *count_of(&slots->whole, before) > 0);
        --*count_of(&slots->lane, before);
        --*count_of(&slots->whole, before);
        TRY(changes_delete(&decide->changes, TABLE_TURN,
                           run_key(decide->arena, slots->type, slot, &run)));
    }

    slot->state = (uint8_t)state;
    if (state == SLOT_WAITING && slot->number == 0)
        slot->number = ++slots->whole.number_last;
    if (state == SLOT_WAITING && slot->number > slots->lane.number_last)
        slots->lane.number_last = slot->number;
    if (state == SLOT_WAITING ? slots->lane.waiting_count == 0
                              : before == SLOT_WAITING && state != SLOT_NONE)
        slots->lane.number_near = slot->number;

    if (count_of(&slots->lane, state) != NULL) {
        ++*count_of(&slots->lane, state);
        ++*count_of(&slots->whole, state);
        TRY(changes_put_new(&decide->changes, TABLE_TURN,
                            run_key(decide->arena, slots->type, slot, &run), nothing));
    }
    if (changes_queue)
        first_forget(&slots->lane);
    return lane_store(decide, slots);
}

enum pawl_error wf_slots_review(struct decide *decide, struct slots *slots)
{
    struct limit *limit = &slots->limit;
    struct row *rows;
    size_t count;
    const struct bytes begin = limit->reviewed.size > 0
                                   ? limit->reviewed
                                   : key_turn(decide->arena, slots->type, LANE_SHUT, 0, nothing);
    TRY(turns_scan(&decide->changes, begin,
                   key_turn(decide->arena, slots->type, LANE_SHUT + 1, 0, nothing), REVIEWED_MAX,
                   &rows, &count));

    for (size_t i = 0; i < count; i++) {
        TRY(listed_select(decide, slots, rows[i].key));
        if (lane_room(slots) > 0)
            TRY(lane_store(decide, slots));
    }

    limit->is_reviewed = count == REVIEWED_MAX;
    limit->reviewed = limit->is_reviewed ? rows[count - 1].key : nothing;
    return changes_put_row(&decide->changes, TABLE_LIMIT, slots->type, &schema_limit, limit, false);
}

/* ---- the whole limit ---- */

/* The node decides the timers of one owner in order, so only the first of them loads rows. */
static struct id128 timer_owner(const struct slots *slots)
{
    struct id128 owner = {{0}};
    be64_put(owner.byte, wf_sum(0, slots->type) | 1);
    return owner;
}

/* A timer admits one run. Each decision adds two at most, so their number can double quickly. */
static enum pawl_error timers_set(struct decide *decide, struct slots *slots)
{
    const struct timer_row timer = {.kind = TIMER_ADMISSION, .row = slots->type};
    struct gate_lane *whole = &slots->whole;
    const uint32_t wanted = slots->limit.is_reviewed
                                ? 1
                                : lesser(lesser(whole->ready_count, whole_room(slots)), TIMERS_MAX);

    for (int added = 0; added < 2 && whole->timer_count < wanted; added++) {
        whole->timer_count++;
        const uint32_t number = (uint32_t)(++whole->number_last % INT32_MAX) + 1;
        TRY(wf_timer_row_put(decide, decide->context->now_us, timer_owner(slots), number, &timer));
    }
    return PAWL_OK;
}

enum pawl_error wf_slots_close(struct decide *decide, struct slots *slots)
{
    const struct gate_lane *whole = &slots->whole;
    TRY(timers_set(decide, slots));

    const bool is_idle = whole->gate.running + whole->waiting_count + whole->timer_count == 0;
    if (slots->is_new && is_idle)
        return PAWL_OK;
    if (slots->is_new)
        TRY(changes_put_row(&decide->changes, TABLE_LIMIT, slots->type, &schema_limit,
                            &slots->limit, true));
    if (!slots->limit.is_removed || !is_idle)
        return changes_put_row(&decide->changes, TABLE_LANE, slots->type, &schema_lane, whole,
                               false);

    TRY(changes_delete(&decide->changes, TABLE_LIMIT, slots->type));
    return changes_delete(&decide->changes, TABLE_LANE, slots->type);
}
