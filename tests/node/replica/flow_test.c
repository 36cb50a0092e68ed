#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/replica/consensus/flow.h"

enum {
    WINDOW_BYTES = 8 << 10,
    MESSAGE_BYTES = 1 << 20,
    UNDER_WAY_MAX = 4096,
    MS = 1000,
    SECOND = 1000 * 1000,
};

/* Two ends of a link that carries bytes_per_s, in virtual time. Answers take delay_us. */
struct link {
    struct outflow out;
    struct inflow in;
    uint64_t bytes_per_s, delay_us;
    unsigned lost_of_16; /* pieces */
    uint64_t now_us, free_us, longest_queue_us;
    struct under_way {
        uint64_t at_us;
        struct msg_piece piece;
        uint8_t *data;
    } under_way[UNDER_WAY_MAX];
    size_t under_way_count;
    uint64_t random, number;
    uint8_t *message;
    size_t arrived_count;
};

static struct link *link_new(uint64_t bytes_per_s, uint64_t delay_us)
{
    struct link *link = calloc(1, sizeof *link);
    assert_non_null(link);
    link->bytes_per_s = bytes_per_s;
    link->delay_us = delay_us;
    link->now_us = SECOND;
    link->message = malloc(MESSAGE_BYTES);
    assert_non_null(link->message);
    for (size_t i = 0; i < MESSAGE_BYTES; i++)
        link->message[i] = (uint8_t)(i * 31 >> 3);
    outflow_init(&link->out, WINDOW_BYTES);
    return link;
}

static void link_free(struct link *link)
{
    for (size_t i = 0; i < link->under_way_count; i++)
        free(link->under_way[i].data);
    outflow_done(&link->out);
    inflow_done(&link->in);
    free(link->message);
    free(link);
}

static void add_message(struct link *link)
{
    const struct bytes parts[] = {bytes_of(link->message, 100),
                                  {NULL, 0},
                                  bytes_of(link->message + 100, MESSAGE_BYTES - 100)};
    assert_true(outflow_add(&link->out, ++link->number, parts, 3));
}

static void send_pieces(struct link *link)
{
    struct msg_piece piece;
    while (outflow_next(&link->out, link->now_us, &piece)) {
        if (link->free_us < link->now_us)
            link->free_us = link->now_us;
        link->free_us += piece.data.size * SECOND / link->bytes_per_s;
        const uint64_t queue_us = link->free_us - link->now_us;
        link->longest_queue_us =
            queue_us > link->longest_queue_us ? queue_us : link->longest_queue_us;
        link->random = link->random * 6364136223846793005u + 1442695040888963407u;
        if (link->random >> 60 < link->lost_of_16)
            continue;
        assert_true(link->under_way_count < UNDER_WAY_MAX);
        struct under_way *added = &link->under_way[link->under_way_count++];
        *added = (struct under_way){link->free_us + link->delay_us, piece, malloc(piece.data.size)};
        assert_non_null(added->data);
        memcpy(added->data, piece.data.data, piece.data.size);
        added->piece.data.data = added->data;
    }
}

static void arrive(struct link *link)
{
    struct under_way first = link->under_way[0];
    struct bytes message;
    link->now_us = first.at_us;
    memmove(link->under_way, link->under_way + 1,
            --link->under_way_count * sizeof *link->under_way);
    const struct msg_piece_taken taken = inflow_take(&link->in, &first.piece);
    free(first.data);
    while (inflow_next(&link->in, &message)) {
        assert_true(bytes_equal(message, bytes_of(link->message, MESSAGE_BYTES)));
        link->arrived_count++;
    }
    outflow_taken(&link->out, &taken, link->now_us);
}

/* Until all has been taken; how long that was. */
static uint64_t run(struct link *link)
{
    const uint64_t begin_us = link->now_us;
    while (outflow_is_busy(&link->out)) {
        send_pieces(link);
        if (link->under_way_count > 0)
            arrive(link);
        else
            link->now_us = outflow_deadline_us(&link->out);
        assert_true(link->now_us < begin_us + 1000 * (uint64_t)SECOND);
    }
    return link->now_us - begin_us;
}

static void test_flow_of_a_thin_link_keeps_its_queue_short(void **state)
{
    (void)state;
    static const uint64_t bytes_per_s[] = {125000, 1250000, 2500000, 12500000};
    for (size_t i = 0; i < sizeof bytes_per_s / sizeof bytes_per_s[0]; i++) {
        struct link *link = link_new(bytes_per_s[i], 200);
        for (int k = 0; k < 3; k++)
            add_message(link);
        const uint64_t took_us = run(link);
        assert_int_equal(link->arrived_count, 3);
        assert_true(link->longest_queue_us < 150 * MS);
        /* and the link is never idle for long */
        assert_true(took_us < 3 * (uint64_t)MESSAGE_BYTES * SECOND / bytes_per_s[i] * 5 / 4);
        link_free(link);
    }
}

static void test_flow_of_a_quick_link_learns_that_it_is(void **state)
{
    (void)state;
    static const uint64_t delays_us[] = {100, 50 * MS};
    for (size_t i = 0; i < sizeof delays_us / sizeof delays_us[0]; i++) {
        struct link *link = link_new(1250000000, delays_us[i]);
        add_message(link);
        (void)run(link);
        for (int k = 0; k < 4; k++)
            add_message(link);
        assert_true(run(link) < 12 * delays_us[i] + 8 * MS);
        assert_int_equal(link->arrived_count, 5);
        assert_true(outflow_window_bytes(&link->out, link->now_us) > WINDOW_BYTES);
        assert_int_equal(outflow_window_bytes(&link->out, link->now_us + 2 * FLOW_KNOWN_US),
                         WINDOW_BYTES);
        link_free(link);
    }
}

/* Its packets take another way from now on. */
static void test_flow_of_a_link_that_becomes_longer_stays_quick(void **state)
{
    (void)state;
    struct link *link = link_new(1250000000, 100);
    add_message(link);
    (void)run(link);
    link->delay_us = 80 * MS;
    for (int k = 0; k < 8; k++)
        add_message(link);
    assert_true(run(link) < 40 * link->delay_us);
    assert_int_equal(link->arrived_count, 9);
    link_free(link);
}

static void test_flow_that_loses_pieces_sends_them_again(void **state)
{
    (void)state;
    struct link *link = link_new(12500000, 300);
    link->lost_of_16 = 2;
    for (int k = 0; k < 3; k++)
        add_message(link);
    (void)run(link);
    assert_int_equal(link->arrived_count, 3);
    link_free(link);
}

/* The one before it had taken a part of a message. */
static struct link *link_to_new_process(void)
{
    struct link *link = link_new(1250000, 300);
    add_message(link);
    for (int pieces = 0; pieces < 20; pieces++) {
        send_pieces(link);
        arrive(link);
    }
    inflow_done(&link->in);
    link->in = (struct inflow){0};
    return link;
}

static void test_flow_to_a_process_that_is_new_is_given_up(void **state)
{
    (void)state;
    struct link *link = link_to_new_process();
    (void)run(link);
    assert_int_equal(link->arrived_count, 0);
    add_message(link); /* and the next one begins anew */
    while (link->under_way_count > 0)
        arrive(link);
    if (!outflow_is_busy(&link->out))
        add_message(link);
    (void)run(link);
    assert_int_equal(link->arrived_count, 1);
    link_free(link);
}

static void test_flow_whose_beginning_comes_late_to_a_new_process_is_given_up(void **state)
{
    (void)state;
    struct link *link = link_to_new_process();
    const struct msg_piece late = {.flow = link->out.number, .data = BYTES_LITERAL("\xff")};
    (void)inflow_take(&link->in, &late);
    for (int seconds = 0; seconds < 3; seconds++, link->now_us += SECOND) {
        send_pieces(link);
        while (link->under_way_count > 0)
            arrive(link);
    }
    assert_false(outflow_is_busy(&link->out));
    link_free(link);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_flow_of_a_thin_link_keeps_its_queue_short),
        cmocka_unit_test(test_flow_of_a_quick_link_learns_that_it_is),
        cmocka_unit_test(test_flow_of_a_link_that_becomes_longer_stays_quick),
        cmocka_unit_test(test_flow_that_loses_pieces_sends_them_again),
        cmocka_unit_test(test_flow_to_a_process_that_is_new_is_given_up),
        cmocka_unit_test(test_flow_whose_beginning_comes_late_to_a_new_process_is_given_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
