#include "node/replica/timers.h"

#include "node/replica/loads.h"
#include "node/replica/partition.h"

enum {
    TIMERS_PER_TURN = 256,
    PASSED_US = 1000 * 1000, /* until what could not be decided is tried again */
};

/* The least key that is larger. */
static void put_behind(struct buffer *buffer, struct bytes key)
{
    buffer_reset(buffer);
    buffer_append(buffer, key.data, key.size);
    buffer_append(buffer, "", 1);
}

/* This one does not wait aside. */
static void come_back_to(struct timers *timers, struct bytes key)
{
    if (bytes_compare(key, buffer_bytes(&timers->aside_key)) >= 0)
        return;
    buffer_reset(&timers->aside_key);
    buffer_append(&timers->aside_key, key.data, key.size);
}

bool timers_overtake(struct partition *partition, struct bytes first)
{
    const struct waiting_list *waiting = &partition->commands.waiting;
    if (waiting->timer_aside_count == 0 || !waiting_has_timer(waiting, first))
        return false;
    put_behind(&partition->timers.aside_key, first);
    return true;
}

void timers_decided(struct partition *partition, const struct row_write *writes, size_t count)
{
    struct timers *timers = &partition->timers;
    if (timers->aside_key.size == 0)
        return;
    if (partition->commands.waiting.timer_aside_count == 0)
        buffer_reset(&timers->aside_key);
    for (size_t i = 0; i < count; i++)
        if (writes[i].table == TABLE_TIMER && !writes[i].is_deleted)
            come_back_to(timers, writes[i].key);
}

void timers_pass_over(struct partition *partition, struct bytes key)
{
    struct timers *timers = &partition->timers;
    timers->stuck_count++;
    timers->passed_until_us = partition->replica->now_us + PASSED_US;
    put_behind(&timers->passed_key, key);
    come_back_to(timers, key);
}

void timers_end(struct partition *partition)
{
    partition->timers.passed_until_us = 0;
    buffer_reset(&partition->timers.aside_key);
}

bool timers_first(const struct partition *partition, struct memory_reader *reader,
                  struct bytes *key_out)
{
    const bool is_passing = partition->timers.passed_until_us > partition->replica->now_us;
    const struct bytes none = {NULL, 0};
    const struct bytes passed = is_passing ? buffer_bytes(&partition->timers.passed_key) : none;
    const struct bytes aside = partition->commands.waiting.timer_aside_count > 0
                                   ? buffer_bytes(&partition->timers.aside_key)
                                   : none;
    const struct bytes begin = aside.size > 0 && bytes_compare(aside, passed) > 0 ? aside : passed;
    const struct view view = memory_view(reader);
    struct row row;
    size_t count;
    if (view.scan(view.self, TABLE_TIMER, begin, none, 1, &row, &count) != PAWL_OK || count == 0)
        return false;
    *key_out = row.key;
    return true;
}

int timers_count_loaded(struct partition *partition, struct bytes first, uint64_t clock_us)
{
    struct memory_reader reader = {.memory = partition->memory,
                                   .level = MEMORY_HEAD,
                                   .arena = &partition->replica->turn_arena};
    const struct view view = memory_view(&reader);
    struct row rows[TIMERS_PER_TURN];
    uint8_t end[8];
    size_t count;
    int loaded = 0;
    be64_put(end, clock_us + 1);
    if (view.scan(view.self, TABLE_TIMER, first, bytes_of(end, sizeof end), TIMERS_PER_TURN, rows,
                  &count) != PAWL_OK)
        return 1; /* the last that is here */
    for (size_t i = 0; i < count; i++) {
        struct id128 run;
        struct bytes header;
        if (timer_run(&rows[i], &partition->replica->turn_arena, &run))
            (void)view.get(view.self, TABLE_INSTANCE, id128_bytes(&run), &header);
        loaded += reader.missing_count == 0;
    }
    if (reader.missing_count > 0)
        loads_own(partition, LOAD_TIMERS, &reader);
    return loaded;
}

void timers_done(struct partition *partition)
{
    buffer_done(&partition->timers.aside_key);
    buffer_done(&partition->timers.passed_key);
}
