/* Waiting in wire_wait, and deferred frames. The remote sides are plain local sockets. A wait that
 * misses its wake-up outlasts the test's timeout. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "wire/wire.h"

enum { LONG_MS = 3600000, REMOTES = 2, FRAME_BYTES = FRAME_HEAD_BYTES + 1, ROUNDS = 2000 };

struct bed {
    struct wire *wire;
    char folder[32];
    int fds[REMOTES];
    uint64_t connections[REMOTES];
    _Atomic bool is_woken;
};

/* Returns the first event of the next batch. */
static struct wire_event event_wait(struct wire *wire)
{
    const struct wire_event *events;
    do
        wire_wait(wire, LONG_MS);
    while (wire_take(wire, &events) == 0);
    return events[0];
}

static int setup(void **state)
{
    static struct bed bed;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(bed.folder, sizeof bed.folder, "/tmp/pawl-wait.XXXXXX");
    assert_non_null(mkdtemp(bed.folder));
    snprintf(address.sun_path, sizeof address.sun_path, "%s/socket", bed.folder);
    assert_int_equal(wire_new(NULL, &bed.wire, NULL), PAWL_OK);
    assert_int_equal(wire_listen(bed.wire, address.sun_path, 1, NULL, NULL), PAWL_OK);
    for (size_t i = 0; i < REMOTES; i++) {
        bed.fds[i] = socket(AF_UNIX, SOCK_STREAM, 0);
        assert_int_equal(connect(bed.fds[i], (struct sockaddr *)&address, sizeof address), 0);
        bed.connections[i] = event_wait(bed.wire).connection;
    }
    *state = &bed;
    return 0;
}

static int teardown(void **state)
{
    struct bed *bed = *state;
    wire_free(bed->wire);
    for (size_t i = 0; i < REMOTES; i++)
        close(bed->fds[i]);
    return rmdir(bed->folder);
}

static bool frame_write(int fd, uint8_t byte)
{
    const uint8_t frame[FRAME_BYTES] = {1, 0, 0, 0, 1, 0, 0, 0, byte};
    return write(fd, frame, sizeof frame) == sizeof frame;
}

/* Asserts that exactly the one-byte frames in `expected` have arrived. */
static void assert_arrived(int fd, const char *expected)
{
    uint8_t frames[8 * FRAME_BYTES];
    char bodies[9] = "";
    const ssize_t size = recv(fd, frames, sizeof frames, MSG_DONTWAIT);
    for (ssize_t i = 0; i < size / FRAME_BYTES; i++)
        bodies[i] = (char)frames[i * FRAME_BYTES + FRAME_HEAD_BYTES];
    assert_string_equal(bodies, expected);
}

/* Mostly a frame on the first connection; sometimes one on the second, or a wake-up. */
static size_t source_of(size_t round)
{
    return round % 7 == 3 ? 1 : round % 5 == 2 ? REMOTES : 0;
}

/* Acts once per round, after the owner's answer to the previous round. */
static void *remotes_run(void *self)
{
    struct bed *bed = self;
    uint8_t answer[FRAME_BYTES];
    for (size_t round = 0; round < ROUNDS; round++) {
        const size_t source = source_of(round);
        if (source == REMOTES) {
            atomic_store(&bed->is_woken, true);
            wire_wake(bed->wire);
        } else if (!frame_write(bed->fds[source], (uint8_t)round)) {
            break;
        }
        if (recv(bed->fds[0], answer, sizeof answer, MSG_WAITALL) != sizeof answer)
            break;
    }
    return NULL;
}

static void test_frames_of_any_connection_and_wake_ups_end_a_wait(void **state)
{
    struct bed *bed = *state;
    const struct wire_event *events;
    pthread_t thread;
    assert_int_equal(pthread_create(&thread, NULL, remotes_run, bed), 0);
    for (size_t round = 0; round < ROUNDS; round++) {
        const size_t source = source_of(round);
        if (source == REMOTES) {
            while (!atomic_exchange(&bed->is_woken, false)) {
                wire_wait(bed->wire, LONG_MS);
                assert_int_equal(wire_take(bed->wire, &events), 0);
            }
        } else {
            const struct wire_event event = event_wait(bed->wire);
            assert_int_equal(event.connection, bed->connections[source]);
            assert_int_equal(event.body.data[0], (uint8_t)round);
        }
        assert_true(wire_send(bed->wire, bed->connections[0], 1, BYTES_LITERAL("a")));
        wire_flush(bed->wire);
    }
    pthread_join(thread, NULL);
}

static void test_a_timeout_or_the_end_of_the_stream_ends_a_wait(void **state)
{
    struct bed *bed = *state;
    const struct wire_event *events;
    assert_true(frame_write(bed->fds[0], 'a'));
    assert_int_equal(event_wait(bed->wire).kind, WIRE_FRAME);
    for (uint32_t timeout_ms = 0; timeout_ms < 4; timeout_ms++) { /* earlier than LONG_MS */
        wire_wait(bed->wire, timeout_ms);
        assert_int_equal(wire_take(bed->wire, &events), 0);
    }
    assert_int_equal(shutdown(bed->fds[0], SHUT_WR), 0);
    assert_int_equal(event_wait(bed->wire).kind, WIRE_CLOSED);
    for (int i = 0; i < 3; i++) { /* no connection is active now */
        wire_wait(bed->wire, 1);
        assert_int_equal(wire_take(bed->wire, &events), 0);
    }
}

static void defer(const struct bed *bed, size_t remote, const char *body, uint64_t until_us)
{
    assert_true(wire_defer(bed->wire, bed->connections[remote], 1, bytes_string(body), until_us));
}

static void test_a_deferred_frame_leaves_with_the_next_one_or_when_due(void **state)
{
    struct bed *bed = *state;
    defer(bed, 0, "a", 10);
    defer(bed, 1, "b", 20);
    defer(bed, 1, "c", 30);
    assert_int_equal(wire_release(bed->wire, 9), 10);
    wire_flush(bed->wire);
    assert_arrived(bed->fds[0], "");

    assert_true(wire_send(bed->wire, bed->connections[0], 1, BYTES_LITERAL("d")));
    defer(bed, 0, "e", 30);
    assert_int_equal(wire_release(bed->wire, 19), 20);
    wire_flush(bed->wire);
    assert_arrived(bed->fds[0], "ade");
    assert_arrived(bed->fds[1], "");

    assert_int_equal(wire_release(bed->wire, 20), UINT64_MAX);
    wire_flush(bed->wire);
    assert_arrived(bed->fds[1], "bc");
}

static void test_closing_sends_deferred_frames(void **state)
{
    struct bed *bed = *state;
    defer(bed, 0, "a", 10);
    defer(bed, 1, "b", 10);
    wire_close(bed->wire, bed->connections[0]);
    assert_arrived(bed->fds[0], "a");
    wire_free(bed->wire);
    bed->wire = NULL;
    assert_arrived(bed->fds[1], "b");
}

static void test_a_lost_connection_has_no_deferred_frames(void **state)
{
    struct bed *bed = *state;
    defer(bed, 0, "a", 10);
    assert_int_equal(shutdown(bed->fds[0], SHUT_WR), 0);
    assert_int_equal(event_wait(bed->wire).kind, WIRE_CLOSED);
    assert_int_equal(wire_release(bed->wire, 1), UINT64_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_frames_of_any_connection_and_wake_ups_end_a_wait,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_timeout_or_the_end_of_the_stream_ends_a_wait, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_deferred_frame_leaves_with_the_next_one_or_when_due,
                                        setup, teardown),
        cmocka_unit_test_setup_teardown(test_closing_sends_deferred_frames, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_lost_connection_has_no_deferred_frames, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
