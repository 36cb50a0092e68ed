#include "node/replica/requests/timers.h"

#include <assert.h>

#include "node/replica/base/partition.h"
#include "node/replica/io/loads.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/pressure.h"

enum {
    PAGE_TIMERS = 256,
    GATHERED_MAX = 1 << 20,
    SLICE_US = 2000,
    STUCK_US = 1000 * 1000,
};

void timers_init(struct partition *partition, uint64_t map_seed)
{
    partition->timers.lines.by_number.seed = map_seed;
}

/* It is also the way out when memory lacks. Who waits already is gathered again then, and finds its
 * row gone the second time. */
void timers_end(struct partition *partition)
{
    struct timers *timers = &partition->timers;
    timer_lines_clear(&timers->lines);
    timer_heap_done(&timers->strays);
    timer_heap_done(&timers->stuck);
    timers->has_gathered = false;
    timers->slice_ends_us = timers->gather_us = timers->overdue_us = 0;
    timers->fired = timers->published = (struct round_bytes){0, 0};
}

static struct timer_key key_of(struct bytes bytes)
{
    struct timer_key key;
    assert(bytes.size == sizeof key.byte); /* no other is ever due */
    memcpy(key.byte, bytes.data, sizeof key.byte);
    return key;
}

/* ---- reading the table ---- */

static struct memory_reader reader_of(const struct partition *partition, struct arena *arena)
{
    return (struct memory_reader){
        .memory = partition->memory, .level = MEMORY_HEAD, .arena = arena};
}

static bool first_from(struct memory_reader *reader, struct bytes begin, struct row *row_out)
{
    const struct view view = memory_view(reader);
    size_t count;
    return view.scan(view.self, TABLE_TIMER, begin, bytes_of(NULL, 0), 1, row_out, &count) ==
               PAWL_OK &&
           count > 0;
}

/* Those that are due from the first row on, as far as memory has them. How many. */
static size_t page_scan(struct partition *partition, uint64_t clock_us, struct row *rows)
{
    struct memory_reader reader = reader_of(partition, &partition->replica->turn_arena);
    const struct view view = memory_view(&reader);
    const struct row first = rows[0];
    uint8_t end[8];
    size_t count;
    be64_put(end, clock_us + 1);
    for (size_t most = PAGE_TIMERS; most > 1; most /= 4)
        if (view.scan(view.self, TABLE_TIMER, first.key, bytes_of(end, sizeof end), most, rows,
                      &count) == PAWL_OK)
            return count;
    rows[0] = first;
    return 1;
}

/* Due timers from `begin` on, and their namespaces. How many: up to the first whose run's header is
 * not here. What is missing is loaded together. */
static size_t page_read(struct partition *partition, struct bytes begin, struct row *rows,
                        struct bytes *names)
{
    struct memory_reader reader = reader_of(partition, &partition->replica->turn_arena);
    const uint64_t clock_us = timekeeper_now_us(partition);
    size_t whole_count = 0;
    if (first_from(&reader, begin, &rows[0]) && timer_key_due_us(rows[0].key) <= clock_us) {
        const struct view view = memory_view(&reader);
        const size_t count = page_scan(partition, clock_us, rows);
        for (size_t i = 0; i < count && rows[i].key.size == TIMER_KEY_BYTES; i++) {
            names[i] = timer_namespace(&view, &rows[i], reader.arena);
            whole_count += reader.missing_count == 0;
        }
    }
    if (reader.missing_count > 0)
        loads_own(partition, LOAD_TIMERS, &reader);
    return whole_count;
}

static void page_load(struct partition *partition, struct bytes begin)
{
    struct row rows[PAGE_TIMERS];
    struct bytes names[PAGE_TIMERS];
    (void)page_read(partition, begin, rows, names);
}

/* PAWL_E_NOT_FOUND: it has fired or was cleared. PAWL_E_NOT_LOADED: it or its run's header is not
 * here, and is loaded with those behind it. */
static enum pawl_error row_get(struct partition *partition, const struct timer_key *key,
                               struct row *row_out)
{
    struct memory_reader reader = reader_of(partition, &partition->replica->turn_arena);
    const struct view view = memory_view(&reader);
    struct bytes header;
    struct id128 run;
    row_out->key = timer_key_bytes(key);
    const enum pawl_error error = view.get(view.self, TABLE_TIMER, row_out->key, &row_out->value);
    if (error == PAWL_OK && timer_run(row_out, reader.arena, &run))
        (void)view.get(view.self, TABLE_INSTANCE, id128_bytes(&run), &header);
    if (reader.missing_count == 0)
        return error;
    page_load(partition, row_out->key);
    return PAWL_E_NOT_LOADED;
}

/* ---- gathering ---- */

static struct bytes gathering_begin(const struct timers *timers, struct arena *arena)
{
    return timers->has_gathered ? arena_next(arena, timer_key_bytes(&timers->gathered))
                                : bytes_of(NULL, 0);
}

static void page_gather(struct partition *partition)
{
    struct timers *timers = &partition->timers;
    struct row rows[PAGE_TIMERS];
    struct bytes names[PAGE_TIMERS];
    const struct bytes begin = gathering_begin(timers, &partition->replica->turn_arena);
    const size_t count =
        timers->lines.key_count < GATHERED_MAX ? page_read(partition, begin, rows, names) : 0;
    if (count > 0 || partition->loads.own[LOAD_TIMERS] == 0) /* else as soon as it is loaded */
        timers->gather_us = 0;
    for (size_t i = 0; i < count; i++) {
        timers->gathered = key_of(rows[i].key);
        timers->has_gathered = true;
        if (!timer_lines_add(&timers->lines, names[i], timers->gathered)) {
            timers_end(partition);
            return;
        }
    }
}

/* False: some are left, and one of them may have to fire first. */
static bool strays_gather(struct partition *partition)
{
    struct timers *timers = &partition->timers;
    struct memory_reader reader = reader_of(partition, &partition->replica->turn_arena);
    const struct view view = memory_view(&reader);
    struct row row;
    for (int i = 0; i < PAGE_TIMERS && timers->strays.count > 0; i++) {
        const enum pawl_error error = row_get(partition, &timers->strays.at[0], &row);
        if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
            return false;
        if (error == PAWL_OK &&
            !timer_lines_add(&timers->lines, timer_namespace(&view, &row, reader.arena),
                             timers->strays.at[0]))
            timers_end(partition);
        else
            (void)timer_heap_pop(&timers->strays);
    }
    return timers->strays.count == 0;
}

/* A termination descends by one timer for each generation, and each is due when it is written. */
static void overdue_extend(struct partition *partition, const struct row_write *writes,
                           size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (writes[i].table == TABLE_TIMER && !writes[i].is_deleted &&
            timer_ends_child(writes[i].value, &partition->replica->turn_arena))
            partition->timers.overdue_us = timekeeper_now_us(partition);
}

void timers_decided(struct partition *partition, const struct row_write *writes, size_t count)
{
    struct timers *timers = &partition->timers;
    if (timers->overdue_us != 0)
        overdue_extend(partition, writes, count);
    for (size_t i = 0; timers->has_gathered && i < count; i++)
        if (writes[i].table == TABLE_TIMER && !writes[i].is_deleted &&
            bytes_compare(writes[i].key, timer_key_bytes(&timers->gathered)) <= 0 &&
            !timer_heap_push(&timers->strays, key_of(writes[i].key)))
            timers_end(partition);
}

void timers_pass_over(struct partition *partition, struct bytes key)
{
    struct timers *timers = &partition->timers;
    timers->stuck_count++;
    if (timers->stuck.count == 0)
        timers->stuck_until_us = partition->replica->now_us + STUCK_US;
    if (!timer_heap_push(&timers->stuck, key_of(key)))
        timers_end(partition);
}

/* ---- taking turns ---- */

static bool are_held(const struct partition *partition)
{
    return partition->loads.own[LOAD_TIMERS] != 0 || pressure_holds_timers(partition);
}

/* The first that may fire; NULL: none. */
static const struct timer_line *line_next(const struct partition *partition)
{
    const struct timer_line *line = partition->timers.lines.circle.first;
    while (line != NULL && pressure_holds_line(partition, line))
        line = line->link.next;
    return line;
}

static bool is_all_done(const struct partition *partition)
{
    const struct timers *timers = &partition->timers;
    return timers->lines.key_count == 0 && timers->stuck.count == 0 &&
           partition->commands.waiting.timer_count == 0;
}

void timers_gather(struct partition *partition)
{
    struct timers *timers = &partition->timers;
    if (timers->has_gathered && is_all_done(partition)) {
        timers->has_gathered = false;
        timers->strays.count = 0;
    }
    if (timers->stuck.count > 0 && timers->stuck_until_us <= partition->replica->now_us &&
        timers->strays.count == 0) {
        timer_heap_done(&timers->strays);
        timers->strays = timers->stuck;
        timers->stuck = (struct timer_heap){.at = NULL};
    }
    if (!are_held(partition) && line_next(partition) == NULL)
        page_gather(partition);
}

/* The line whose turn it is now becomes the first. False: none may fire. */
static bool turn_give(struct partition *partition, uint64_t now_us)
{
    struct timers *timers = &partition->timers;
    struct timer_lines *lines = &timers->lines;
    if (timers->slice_ends_us != 0 && now_us >= timers->slice_ends_us) {
        timer_lines_rotate(lines);
        timers->slice_ends_us = 0;
    }
    const struct timer_line *line = line_next(partition);
    while (line != NULL && lines->circle.first != line) {
        timer_lines_rotate(lines);
        timers->slice_ends_us = 0;
    }
    return line != NULL;
}

/* The slice, and the time until the next page, begin with one that fires: however slow the disk is,
 * loading does not use them up. */
static struct timer_key first_take(struct timers *timers, uint64_t now_us)
{
    if (timers->gather_us == 0)
        timers->gather_us = now_us + SLICE_US;
    if (timers->lines.circle.first->keys.count == 1)
        timers->slice_ends_us = 0;
    else if (timers->slice_ends_us == 0)
        timers->slice_ends_us = now_us + SLICE_US;
    return timer_lines_take(&timers->lines);
}

bool timers_take(struct partition *partition, struct timer_key *key_out, uint64_t *line_out)
{
    struct timers *timers = &partition->timers;
    const struct clock_port *clock = &partition->replica->options.clock;
    struct row row;
    if (timers->lines.key_count + timers->strays.count == 0 || are_held(partition) ||
        !strays_gather(partition))
        return false;
    const uint64_t now_us = clock->monotonic_us(clock->self);
    if (timers->gather_us != 0 && now_us >= timers->gather_us)
        page_gather(partition);
    enum pawl_error error = PAWL_E_NOT_FOUND;
    for (int i = 0; i < PAGE_TIMERS && error == PAWL_E_NOT_FOUND; i++) {
        if (are_held(partition) || !turn_give(partition, now_us))
            return false;
        *line_out = timers->lines.circle.first->number;
        error = row_get(partition, &timers->lines.circle.first->keys.at[0], &row);
        if (error == PAWL_OK || error == PAWL_E_NOT_FOUND)
            *key_out = first_take(timers, now_us);
    }
    if (error == PAWL_OK && *line_out == TIMER_LINE_EXPIRY &&
        !timer_key_is_range(timer_key_bytes(key_out)))
        timers->expiry_due_us = timer_key_due_us(timer_key_bytes(key_out));
    return error == PAWL_OK;
}

uint64_t timers_overtaken_us(const struct partition *partition)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    uint64_t oldest_us = timer_lines_oldest_us(&partition->timers.lines);
    if (waiting->timer_count > waiting->timer_aside_count && waiting->timer_ahead_us < oldest_us)
        oldest_us = waiting->timer_ahead_us;
    if (waiting->timer_aside_count > 0 && waiting->timer_aside_us < oldest_us)
        return waiting->timer_aside_us;
    return oldest_us != UINT64_MAX ? oldest_us : 0;
}

bool timers_have_caught_up(struct partition *partition)
{
    struct timers *timers = &partition->timers;
    if (timers->overdue_us == 0)
        timers->overdue_us = timekeeper_now_us(partition);

    const uint64_t oldest_us = timers_overtaken_us(partition);
    if (timers->strays.count > 0 || (oldest_us != 0 && oldest_us <= timers->overdue_us))
        return false;

    /* Gathering loads the rows that are missing here. */
    struct memory_reader reader = reader_of(partition, &partition->replica->turn_arena);
    struct row first;
    if (first_from(&reader, gathering_begin(timers, reader.arena), &first))
        return timer_key_due_us(first.key) > timers->overdue_us;
    return reader.missing_count == 0;
}

void timers_resumed(struct partition *partition)
{
    partition->timers.overdue_us = 0;
}

uint64_t timers_deadline_us(const struct partition *partition)
{
    const struct timers *timers = &partition->timers;
    struct arena arena = {0};
    struct memory_reader reader = reader_of(partition, &arena);
    struct row first;
    if (are_held(partition))
        return UINT64_MAX;
    if (timers->strays.count > 0 || line_next(partition) != NULL)
        return partition->replica->now_us;
    uint64_t deadline_us = timers->stuck.count > 0 ? timers->stuck_until_us : UINT64_MAX;
    if (timers->lines.key_count < GATHERED_MAX &&
        first_from(&reader, gathering_begin(timers, &arena), &first)) {
        const uint64_t fire_us = timekeeper_own_us(partition, timer_key_due_us(first.key));
        deadline_us = fire_us < deadline_us ? fire_us : deadline_us;
    }
    arena_done(&arena);
    /* The last page has ended where memory does. Without one, this turn has begun the load. */
    const bool is_unread = timers->has_gathered && reader.missing_count > 0;
    return is_unread ? partition->replica->now_us : deadline_us;
}

void timers_note_entry(struct partition *partition, enum command_kind kind, uint64_t index,
                       size_t entry_bytes)
{
    struct timers *timers = &partition->timers;
    if (kind != CMD_TIMER_FIRE && kind != CMD_PUBLISH)
        return;
    struct round_bytes *round = kind == CMD_PUBLISH ? &timers->published : &timers->fired;
    if (pressure_round_bytes(partition, round) == 0)
        *round = (struct round_bytes){.index = index};
    round->bytes += entry_bytes;
}
