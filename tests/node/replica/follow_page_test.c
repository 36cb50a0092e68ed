/* Chunks, cursors and pages together: readers are cut off after any event, and leaders are lost. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/follow/page.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"

enum { ATTEMPTS_MAX = 80 };

struct attempt {
    struct chunks at_worker;
    uint64_t next; /* that the worker sends */
    struct stream *at_leader;
    struct stream_member member; /* of that stream */
    bool has_ended;

    /* The reader's own books */
    bool is_announced, is_end_seen, is_complete;
    uint64_t seen_count, missed_count;
};

struct world {
    uint64_t random, index, term;
    struct stream_set set;
    struct attempt attempts[ATTEMPTS_MAX];
    size_t attempt_count;
    bool is_closed;
    bool is_of_children, is_leader_new; /* the rows show none of the attempts */
    struct buffer last_id;
    bool is_told_of_crowd, has_result;
};

static uint64_t draw(struct world *world, uint64_t bound)
{
    world->random = world->random * 6364136223846793005U + 1442695040888963407U;
    return (world->random >> 33) % bound;
}

static uint64_t number_at(struct bytes map, const char *key)
{
    int64_t number = -1;
    assert_true(value_integer(value_map_part(map, bytes_string(key)), &number));
    return (uint64_t)number;
}

/* ---- workers and the leader ---- */

static void chunk_stream(struct attempt *attempt, size_t padding_bytes)
{
    static const uint8_t padding[CHUNK_BYTES_MAX];
    struct buffer chunk = {0};
    pack_map(&chunk, 2);
    pack_pair_unsigned(&chunk, "n", attempt->at_worker.count);
    pack_pair_string(&chunk, "padding", bytes_of(padding, padding_bytes));
    assert_true(chunks_append(&attempt->at_worker, buffer_bytes(&chunk)));
    buffer_done(&chunk);
}

static void worker_send(struct world *world, struct attempt *attempt, bool is_answer_lost)
{
    if (attempt->at_leader == NULL) {
        attempt->at_leader = calloc(1, sizeof *attempt->at_leader);
        attempt->at_leader->key.index = (uint64_t)(attempt - world->attempts);
        attempt->member = (struct stream_member){.stream = attempt->at_leader};
        LIST_APPEND(&world->set.running, &attempt->member, link);
    }

    const struct chunks *kept = &attempt->at_worker;
    const uint64_t first = attempt->next > kept->oldest ? attempt->next : kept->oldest;
    struct buffer array = {0};
    const struct counted counted = counted_array(&array);
    for (const struct chunk *at = chunks_find(kept, first);
         at != NULL && array.size < CHUNKS_SENT_BYTES; at = at->link.next)
        pack_value(&array, bytes_of(at->value, at->size));
    counted_close(counted);

    chunks_receive(&attempt->at_leader->chunks, kept->oldest, first, buffer_bytes(&array));
    if (!is_answer_lost)
        attempt->next = attempt->at_leader->chunks.count;
    buffer_done(&array);
}

static void attempt_end(struct world *world, struct attempt *attempt)
{
    do
        worker_send(world, attempt, false);
    while (attempt->next < attempt->at_worker.count);

    attempt->has_ended = attempt->at_leader->has_last = true;
    attempt->at_leader->end_order = end_order_of(++world->index, 0);
    LIST_REMOVE(&world->set.running, &attempt->member, link);
    LIST_APPEND(&world->set.ended, &attempt->member, link);
}

static void leader_lose(struct world *world)
{
    for (struct attempt *at = world->attempts; at < world->attempts + world->attempt_count; at++) {
        if (at->at_leader != NULL)
            chunks_done(&at->at_leader->chunks);
        free(at->at_leader);
        at->at_leader = NULL;
    }
    world->set = (struct stream_set){0};
    world->term++;
}

static void live_pack(const struct world *world, struct buffer *out)
{
    uint8_t keys[ATTEMPTS_MAX * LIVE_ASSIGNMENT_BYTES] = {0};
    size_t size = 0;
    for (size_t i = 0; i < world->attempt_count; i++) {
        be64_put(keys + size, i);
        size += world->attempts[i].has_ended || world->is_of_children ? 0 : LIVE_ASSIGNMENT_BYTES;
    }

    pack_map(out, 3);
    pack_text(out, "first");
    pack_binary(out, BYTES_LITERAL("0123456789abcdef"));
    pack_text(out, "assigned");
    pack_binary(out, bytes_of(keys, size));
    pack_text(out, "outcome");
    pack_map(out, 1);
    pack_pair_string(out, world->is_closed ? "output" : "status", BYTES_LITERAL("running"));
}

/* ---- the reader ---- */

static bool is_named(struct bytes event, const char *name)
{
    return bytes_equal(value_map_string(event, BYTES_LITERAL("event")), bytes_string(name));
}

static void event_check(struct world *world, struct bytes event)
{
    const struct bytes key = value_map_string(event, BYTES_LITERAL("stream"));
    assert_false(world->has_result);
    if (key.size == 0) {
        world->has_result = is_named(event, "result");
        world->is_told_of_crowd |= is_named(event, "gap");
        return;
    }

    struct attempt *attempt = &world->attempts[strtoul((const char *)key.data, NULL, 10)];
    assert_false(attempt->is_end_seen);
    assert_int_equal(attempt->is_announced, !is_named(event, "attempt"));
    attempt->is_announced = true;
    if (is_named(event, "gap")) {
        attempt->missed_count += number_at(event, "missed");
    } else if (is_named(event, "chunk")) {
        assert_int_equal(number_at(value_map_part(event, BYTES_LITERAL("data")), "n"),
                         attempt->seen_count + attempt->missed_count);
        attempt->seen_count++;
    } else if (is_named(event, "attempt-end")) {
        assert_true(attempt->has_ended);
        attempt->is_end_seen = true;
        attempt->is_complete = value_map_is_true(event, BYTES_LITERAL("complete"));
    }

    if (attempt->is_complete)
        assert_int_equal(attempt->seen_count + attempt->missed_count, attempt->at_worker.count);
}

static void page_read(struct world *world, uint64_t event_count_max)
{
    struct buffer live = {0}, page = {0};
    struct follow_cursor cursor;
    live_pack(world, &live);
    assert_int_equal(follow_cursor_parse(buffer_bytes(&world->last_id), &cursor, NULL), PAWL_OK);
    const struct page_source source = {.live = buffer_bytes(&live),
                                       .index = world->index,
                                       .term = world->term,
                                       .set = &world->set,
                                       .may_lack_children = world->is_leader_new};
    (void)page_pack(&source, &cursor, &page);
    assert_true(page.size < PAGE_BYTES + CHUNK_BYTES_MAX + FOLLOW_ID_BYTES_MAX);

    struct value_cursor events =
        value_cursor_of(value_map_part(buffer_bytes(&page), BYTES_LITERAL("events")));
    struct value_head head;
    struct bytes event;
    assert_int_equal(value_next(&events, &head), PAWL_OK);
    for (uint64_t i = 0; i < event_count_max && value_take(&events, &event) == PAWL_OK; i++) {
        const struct bytes id = value_map_string(event, BYTES_LITERAL("id"));
        event_check(world, event);
        buffer_reset(&world->last_id);
        buffer_append(&world->last_id, id.data, id.size);
    }
    buffer_done(&live);
    buffer_done(&page);
}

static void world_finish(struct world *world)
{
    for (struct attempt *at = world->attempts; at < world->attempts + world->attempt_count; at++)
        if (!at->has_ended)
            attempt_end(world, at);
    world->is_closed = true;
    for (size_t i = 0; i < 10000 && !world->has_result; i++)
        page_read(world, 1 + draw(world, 200));
    assert_true(world->has_result);

    leader_lose(world);
    for (struct attempt *at = world->attempts; at < world->attempts + world->attempt_count; at++) {
        assert_int_equal(at->is_end_seen, at->is_announced);
        chunks_done(&at->at_worker);
    }
    buffer_done(&world->last_id);
}

/* ---- cases ---- */

/* Returns how many chunks the reader has missed. */
static uint64_t world_run(uint64_t seed, size_t padding_bytes)
{
    struct world world = {.random = seed, .index = 1, .term = 1, .attempt_count = 6};
    bool is_lost[ATTEMPTS_MAX] = {false};
    page_read(&world, 1);
    for (size_t turn = 0; turn < 400; turn++) {
        struct attempt *attempt = &world.attempts[draw(&world, world.attempt_count)];
        const uint64_t choice = draw(&world, 100);
        if (choice < 2) {
            for (size_t i = 0; i < world.attempt_count; i++)
                is_lost[i] |= world.attempts[i].has_ended && !world.attempts[i].is_end_seen;
            leader_lose(&world);
        } else if (choice < 25 || attempt->has_ended) {
            page_read(&world, draw(&world, padding_bytes > 0 ? 2 : 8));
        } else if (choice < 26) {
            attempt_end(&world, attempt);
        } else if (choice < 45) {
            worker_send(&world, attempt, choice < 30);
        } else {
            chunk_stream(attempt, padding_bytes);
        }
    }
    world_finish(&world);

    uint64_t missed_count = 0;
    for (size_t i = 0; i < world.attempt_count; i++) {
        const struct attempt *attempt = &world.attempts[i];
        assert_true(attempt->is_complete || is_lost[i] || attempt->at_worker.count == 0);
        missed_count += attempt->missed_count;
    }
    return missed_count;
}

static void test_a_reader_misses_and_repeats_nothing(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 200; seed++)
        assert_int_equal(world_run(seed, 0), 0);
}

static void test_a_reader_is_told_of_each_dropped_chunk(void **state)
{
    uint64_t missed_count = 0;
    (void)state;
    for (uint64_t seed = 1; seed <= 5; seed++)
        missed_count += world_run(seed, 60000);
    assert_true(missed_count > 0);
}

static void test_attempts_beyond_the_limit_take_turns(void **state)
{
    struct world world = {.index = 1, .term = 1, .attempt_count = ATTEMPTS_MAX};
    (void)state;
    for (size_t i = 0; i < ATTEMPTS_MAX; i++) {
        chunk_stream(&world.attempts[i], 0);
        worker_send(&world, &world.attempts[i], false);
    }
    page_read(&world, UINT64_MAX);
    page_read(&world, UINT64_MAX);
    assert_true(world.is_told_of_crowd);
    assert_int_equal(world.attempts[FOLLOWED_ATTEMPTS_MAX - 1].seen_count, 1);
    assert_false(world.attempts[FOLLOWED_ATTEMPTS_MAX].is_announced);

    attempt_end(&world, &world.attempts[ATTEMPTS_MAX - 1]);
    world_finish(&world);
    for (size_t i = 0; i < ATTEMPTS_MAX; i++)
        assert_true(world.attempts[i].is_complete);
}

static void test_a_new_leader_waits_for_the_attempts_of_children(void **state)
{
    (void)state;
    for (int is_closing = 0; is_closing <= 1; is_closing++) {
        struct world world = {.index = 1, .term = 1, .attempt_count = 2, .is_of_children = true};
        struct attempt *running = &world.attempts[0], *ended = &world.attempts[1];
        for (struct attempt *at = running; at <= ended; at++) {
            chunk_stream(at, 0);
            worker_send(&world, at, false);
        }
        page_read(&world, UINT64_MAX);
        attempt_end(&world, ended);

        leader_lose(&world);
        world.is_leader_new = true;
        page_read(&world, UINT64_MAX);
        assert_false(running->is_end_seen);

        worker_send(&world, running, false);
        world.is_leader_new = is_closing;
        page_read(&world, UINT64_MAX);
        assert_int_equal(ended->is_end_seen, !is_closing);

        world_finish(&world);
        assert_true(running->is_complete && !ended->is_complete);
    }
}

static void test_a_malformed_id_is_rejected(void **state)
{
    static const char *const ids[] = {".",
                                      "1.1.0.0.0.0.0",
                                      "1.1.0.0.0.0.0.0.",
                                      "1.1.0.0.0.0.0.0.1",
                                      "0.0.0.0.0.0.0.0",
                                      "1.1.0.0.0.0.0.A",
                                      "1.1.0.0.0.0.0.zzzzzzzzzzzzz"};
    struct follow_cursor cursor;
    (void)state;
    for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++)
        assert_int_equal(follow_cursor_parse(bytes_string(ids[i]), &cursor, NULL), PAWL_E_INVALID);

    struct buffer id = {0};
    buffer_append(&id, "1.1.0.0.0.0.0.0", 15);
    for (size_t count = 0; count <= FOLLOWED_ATTEMPTS_MAX + 1; count++) {
        assert_int_equal(follow_cursor_parse(buffer_bytes(&id), &cursor, NULL), PAWL_OK);
        buffer_append(&id, ".1.2.3", 6);
    }
    assert_int_equal(follow_cursor_parse(buffer_bytes(&id), &cursor, NULL), PAWL_E_INVALID);
    buffer_done(&id);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_reader_misses_and_repeats_nothing),
        cmocka_unit_test(test_a_reader_is_told_of_each_dropped_chunk),
        cmocka_unit_test(test_attempts_beyond_the_limit_take_turns),
        cmocka_unit_test(test_a_new_leader_waits_for_the_attempts_of_children),
        cmocka_unit_test(test_a_malformed_id_is_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
