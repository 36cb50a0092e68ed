/* Runs windows against a model of a partition and of pawl, from seeds. The model loses and reorders
 * requests, answers and commits; consumers crash, and continue after their partition is revoked. */
#include <assert.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "programs/kafka/records/window.h"
#include "proto/base/random.h"

enum { SEEDS = 400, RECORDS = 300, CONSUMERS = 2, MESSAGES_MAX = 4096, FAULTY_STEPS = 6000 };

enum fate { FATE_APPLIED, FATE_SKIPPED, FATE_UNREADABLE, FATE_REJECTED };

struct record {
    int64_t offset;
    uint64_t keys[WINDOW_KEYS];
    enum fate fate;
    bool is_early; /* a signal whose workflow is missing at first */
    bool is_applied, is_dead_letter;
};

struct consumer {
    bool is_running;
    unsigned life;
    struct window window;
    struct entry entries[RECORDS];
    size_t position;
};

/* A request or a dead letter on its way, or the answer to one. */
struct message {
    struct consumer *consumer; /* NULL: it has timed out, and can still take effect */
    unsigned life;
    size_t index;
    bool is_dead_letter, is_answer;
    enum request_outcome outcome;
};

static struct {
    uint64_t seed, random, now_ms;
    bool has_faults;
    struct record records[RECORDS];
    struct consumer consumers[CONSUMERS];
    struct message messages[MESSAGES_MAX];
    size_t message_count;
    int64_t committed;
} world;
static size_t flight_peak, redelivery_count, pause_count, waiting_peak;

#define EXPECT(condition)                                                                          \
    do {                                                                                           \
        if (!(condition))                                                                          \
            fail_msg("seed %llu: %s", (unsigned long long)world.seed, #condition);                 \
    } while (0)

static uint64_t draw(uint64_t bound)
{
    return random_next(&world.random) % bound;
}

static bool fault(uint64_t one_in)
{
    return world.has_faults && draw(one_in) == 0;
}

static void world_init(uint64_t seed)
{
    memset(&world, 0, sizeof world);
    world.seed = world.random = seed;
    world.has_faults = true;
    const uint64_t key_count = seed % 3 == 0 ? 0 : 2 + draw(100); /* 0: ordered by partition */
    int64_t offset = (int64_t)draw(5);
    for (size_t i = 0; i < RECORDS; i++, offset += 1 + (int64_t)(draw(10) == 0) * 7) {
        const uint64_t kind = draw(30);
        world.records[i] = (struct record){
            .offset = offset,
            .keys = {key_count == 0 ? 1 : draw(key_count), draw(4) == 0 ? 1 + draw(20) : 0},
            .fate = kind <= FATE_REJECTED ? (enum fate)kind : FATE_APPLIED};
        struct record *record = &world.records[i];
        if (seed % 2 == 0 && draw(2) == 0)
            record->keys[KEY_SIGNAL] = record->keys[KEY_WORKFLOW];
        record->is_early = record->keys[KEY_SIGNAL] != 0 && draw(2) == 0;
    }
}

static bool is_finished(const struct record *record)
{
    return record->fate == FATE_SKIPPED ||
           (record->fate == FATE_APPLIED ? record->is_applied : record->is_dead_letter);
}

/* pawl applies a request ID once. */
static void record_apply(size_t index)
{
    struct record *record = &world.records[index];
    redelivery_count += record->is_applied;
    for (const struct record *earlier = world.records; earlier < record; earlier++)
        for (size_t slot = 0; slot < WINDOW_KEYS; slot++)
            if (record->keys[slot] != 0 && earlier->keys[slot] == record->keys[slot] &&
                (slot == KEY_SIGNAL || earlier->keys[KEY_SIGNAL] == 0))
                EXPECT(earlier->fate != FATE_APPLIED || earlier->is_applied);
    record->is_applied = true;
}

static void message_add(struct message message)
{
    assert(world.message_count < MESSAGES_MAX);
    world.messages[world.message_count++] = message;
}

static enum request_outcome request_serve(const struct message *message)
{
    struct record *record = &world.records[message->index];
    if (fault(40)) /* backpressure */
        return OUTCOME_RETRY;
    if (message->is_dead_letter) {
        EXPECT(record->fate == FATE_UNREADABLE || record->fate == FATE_REJECTED);
        record->is_dead_letter = true;
    } else if (record->is_early) {
        record->is_early = draw(3) > 0;
        return OUTCOME_WAIT;
    } else if (record->fate == FATE_REJECTED) {
        return OUTCOME_REJECTED;
    } else {
        EXPECT(record->fate == FATE_APPLIED);
        record_apply(message->index);
    }
    return fault(40) ? OUTCOME_RETRY : OUTCOME_ACKNOWLEDGED; /* the answer is lost */
}

static void message_deliver(void)
{
    const size_t at = draw(world.message_count);
    struct message message = world.messages[at];
    struct consumer *consumer = message.consumer;
    world.messages[at] = world.messages[--world.message_count];
    if (message.is_answer) {
        if (consumer == NULL || !consumer->is_running || consumer->life != message.life)
            return;
        window_answer(&consumer->window, &consumer->entries[message.index], message.outcome,
                      world.now_ms);
        if (message.outcome == OUTCOME_RETRY) {
            pause_count++;
            EXPECT(!window_has_room(&consumer->window));
            EXPECT(window_next(&consumer->window, world.now_ms) == NULL);
        }
        return;
    }
    if (fault(60)) { /* it times out, and arrives later */
        struct message late = message;
        late.consumer = NULL;
        message_add(late);
        message.outcome = OUTCOME_RETRY;
    } else {
        message.outcome = request_serve(&message);
    }
    message.is_answer = true;
    message_add(message);
}

static void consumer_start(struct consumer *consumer)
{
    size_t count = consumer->window.count;
    while (window_abandon(&consumer->window) != NULL)
        count--;
    EXPECT(count == 0 && consumer->window.bytes == 0 && consumer->window.waiting_count == 0);
    window_init(&consumer->window);
    consumer->is_running = true;
    consumer->life++;
    consumer->position = 0;
    while (consumer->position < RECORDS &&
           world.records[consumer->position].offset < world.committed)
        consumer->position++;
}

static void consumer_take(struct consumer *consumer)
{
    static const enum entry_state states[] = {[FATE_APPLIED] = ENTRY_READY,
                                              [FATE_SKIPPED] = ENTRY_DONE,
                                              [FATE_UNREADABLE] = ENTRY_REJECTED,
                                              [FATE_REJECTED] = ENTRY_READY};
    for (uint64_t count = draw(60);
         count > 0 && consumer->position < RECORDS && window_has_room(&consumer->window); count--) {
        const struct record *record = &world.records[consumer->position];
        struct entry *entry = &consumer->entries[consumer->position++];
        *entry = (struct entry){.offset = record->offset,
                                .bytes = draw(50) == 0 ? 1 << 20 : 100,
                                .state = states[record->fate],
                                .keys = {record->keys[0], record->keys[1], record->keys[2]}};
        window_add(&consumer->window, entry);
    }
    const struct window *window = &consumer->window;
    waiting_peak = window->waiting_count > waiting_peak ? window->waiting_count : waiting_peak;
    EXPECT(window->waiting_count <= window->count && window->bytes <= 5 << 20);
}

static void consumer_step(struct consumer *consumer)
{
    struct window *window = &consumer->window;
    const int64_t done_before = window->done_offset;
    consumer_take(consumer);
    for (struct entry *entry; (entry = window_next(window, world.now_ms)) != NULL;)
        message_add((struct message){.consumer = consumer,
                                     .life = consumer->life,
                                     .index = (size_t)(entry - consumer->entries),
                                     .is_dead_letter = entry->state == ENTRY_DEAD_LETTER_SENT});
    flight_peak = window->flight_count > flight_peak ? window->flight_count : flight_peak;
    while (window_retire(window) != NULL)
        continue;
    for (size_t i = 0; window->done_offset != done_before && i < RECORDS; i++)
        EXPECT(world.records[i].offset >= window->done_offset || is_finished(&world.records[i]));
    if (window->done_offset != WINDOW_OFFSET_NONE && (!world.has_faults || draw(20) == 0))
        world.committed = window->done_offset;
}

static void world_step(void)
{
    struct consumer *consumer = &world.consumers[draw(CONSUMERS)];
    world.now_ms += draw(10);
    if (fault(500))
        consumer_start(consumer);
    else if (fault(500))
        consumer->is_running = false;
    else if (world.message_count > 0 && draw(4) > 0)
        message_deliver();
    else if (consumer->is_running)
        consumer_step(consumer);
}

static void no_record_is_lost_or_reordered(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        world_init(seed);
        consumer_start(&world.consumers[0]);
        for (uint64_t steps = draw(FAULTY_STEPS); steps > 0; steps--)
            world_step();
        world.has_faults = false;
        world.consumers[1].is_running = false;
        if (!world.consumers[0].is_running)
            consumer_start(&world.consumers[0]);
        const int64_t end = world.records[RECORDS - 1].offset + 1;
        for (int steps = 0; world.committed != end; steps++) {
            EXPECT(steps < 100 * RECORDS);
            world_step();
        }
        for (size_t i = 0; i < RECORDS; i++)
            EXPECT(is_finished(&world.records[i]));
    }
    assert_true(flight_peak > 50 && redelivery_count > 1000 && pause_count > 1000);
    assert_true(waiting_peak > 10);
}

static void the_offset_follows_a_recreated_topic_back(void **state)
{
    struct entry old = {.offset = 900, .keys = {1}}, recreated = {.offset = 0, .keys = {1}};
    struct window window;
    (void)state;
    window_init(&window);
    window_add(&window, &old);
    window_add(&window, &recreated);
    assert_ptr_equal(window_next(&window, 0), &old);
    assert_null(window_next(&window, 0));
    window_answer(&window, &old, OUTCOME_ACKNOWLEDGED, 0);
    assert_ptr_equal(window_next(&window, 0), &recreated);
    window_answer(&window, &recreated, OUTCOME_ACKNOWLEDGED, 0);
    assert_ptr_equal(window_retire(&window), &old);
    assert_ptr_equal(window_retire(&window), &recreated);
    assert_int_equal(window.done_offset, 1);
}

static void up_to_256_records_are_in_flight(void **state)
{
    static struct entry entries[257];
    struct window window;
    size_t count = 0;
    (void)state;
    window_init(&window);
    while (count < 257 && window_has_room(&window)) {
        window_add(&window, &entries[count]);
        assert_ptr_equal(window_next(&window, 0), &entries[count++]);
    }
    assert_int_equal(count, 256);
}

static void records_are_read_until_they_have_4_mib(void **state)
{
    struct entry most = {.bytes = (4 << 20) - 1}, last = {.offset = 1, .bytes = 1};
    struct window window;
    (void)state;
    window_init(&window);
    window_add(&window, &most);
    assert_ptr_equal(window_next(&window, 0), &most);
    window_answer(&window, &most, OUTCOME_WAIT, 0);
    assert_true(window_has_room(&window));

    window_add(&window, &last);
    assert_false(window_has_room(&window));
}

static void a_pause_repeats_the_oldest_record_at_least_once_a_second(void **state)
{
    struct entry entries[4] = {{0}};
    struct window window;
    uint64_t now_ms = 5000, pause_ms = 0;
    (void)state;
    window_init(&window);
    for (size_t i = 0; i < 4; i++)
        window_add(&window, &entries[i]);
    assert_ptr_equal(window_next(&window, now_ms), &entries[0]);
    for (int attempt = 0; attempt < 40; attempt++, now_ms += pause_ms) {
        window_answer(&window, &entries[0], OUTCOME_RETRY, now_ms);
        for (pause_ms = 0; window_next(&window, now_ms + pause_ms) == NULL; pause_ms++)
            assert_true(pause_ms < 1000);
        assert_int_equal(entries[0].state, ENTRY_SENT);
        assert_null(window_next(&window, now_ms + pause_ms));
    }
    assert_int_equal(pause_ms, 1000);
    window_answer(&window, &entries[0], OUTCOME_ACKNOWLEDGED, now_ms);
    assert_true(window_has_room(&window));
    assert_ptr_equal(window_next(&window, now_ms), &entries[1]);
    assert_ptr_equal(window_next(&window, now_ms), &entries[2]);
    assert_null(window_next(&window, now_ms));
}

static void a_start_passes_the_signals_that_wait_for_it(void **state)
{
    static struct entry signals[2048], others[1000];
    struct window window;
    (void)state;
    window_init(&window);
    for (int64_t i = 0; i < 2047; i++) {
        signals[i] = (struct entry){.offset = i, .keys = {1, 7, 7}};
        assert_true(window_has_room(&window));
        window_add(&window, &signals[i]);
        assert_ptr_equal(window_next(&window, 0), i == 0 ? signals : NULL);
        if (i == 0)
            window_answer(&window, signals, OUTCOME_WAIT, 0);
    }
    for (int64_t i = 0; i < 1000; i++) {
        others[i] = (struct entry){.offset = 3000 + i, .keys = {1, 7}};
        assert_true(window_has_room(&window));
        window_add(&window, &others[i]);
        assert_ptr_equal(window_next(&window, 0), &others[i]);
        window_answer(&window, &others[i], OUTCOME_ACKNOWLEDGED, 0);
        assert_ptr_equal(window_retire(&window), &others[i]);
    }
    signals[2047] = (struct entry){.offset = 5000, .keys = {1, 7, 7}};
    window_add(&window, &signals[2047]);
    assert_null(window_next(&window, 0));
    assert_false(window_has_room(&window));
    assert_int_equal(window.done_offset, WINDOW_OFFSET_NONE);
    for (int64_t i = 0; i < 2047; i++) {
        assert_ptr_equal(window_next(&window, 20), &signals[i]);
        assert_null(window_next(&window, 20));
        window_answer(&window, &signals[i], OUTCOME_ACKNOWLEDGED, 20);
        assert_ptr_equal(window_retire(&window), &signals[i]);
        assert_int_equal(window.done_offset, i < 2046 ? i + 1 : 4000);
    }
}

static void a_wait_counts_from_its_start_or_from_the_last_pause(void **state)
{
    struct entry first = {.keys = {1, 7, 7}}, second = first;
    struct window window;
    (void)state;
    window_init(&window);
    window_add(&window, &first);
    window_add(&window, &second);
    assert_ptr_equal(window_next(&window, 9000), &first);
    assert_false(window_may_wait(&window, &first, 0, 9000));
    assert_true(window_may_wait(&window, &first, 1, 9000));
    window_answer(&window, &first, OUTCOME_WAIT, 9000);
    assert_null(window_next(&window, 9000));
    assert_true(window_may_wait(&window, &second, 500, 9499));
    assert_false(window_may_wait(&window, &second, 500, 9500));
    assert_ptr_equal(window_next(&window, 50000), &first);
    window_answer(&window, &first, OUTCOME_WAIT, 50000);
    assert_ptr_equal(window_next(&window, 52000), &first);
    window_answer(&window, &first, OUTCOME_RETRY, 52000);
    assert_true(window_may_wait(&window, &first, 500, 52500));
    assert_false(window_may_wait(&window, &first, 500, 53000));
    window_hold(&window, 90000);
    assert_ptr_equal(window_next(&window, 90000), &first);
    assert_true(window_may_wait(&window, &first, 500, 90499));
    assert_false(window_may_wait(&window, &first, 500, 90500));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_record_is_lost_or_reordered),
        cmocka_unit_test(a_start_passes_the_signals_that_wait_for_it),
        cmocka_unit_test(a_wait_counts_from_its_start_or_from_the_last_pause),
        cmocka_unit_test(records_are_read_until_they_have_4_mib),
        cmocka_unit_test(up_to_256_records_are_in_flight),
        cmocka_unit_test(a_pause_repeats_the_oldest_record_at_least_once_a_second),
        cmocka_unit_test(the_offset_follows_a_recreated_topic_back)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
