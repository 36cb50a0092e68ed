/* The socket in a data directory: who may open it, and whose place it takes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "proto/base/limits.h"
#include "wire/wire.h"

enum { TURNS_MAX = 2000, POLL_MS = 5, DIAL_MS = 2000 };

struct bed {
    struct wire *server, *client;
    char folder[32], path[64];
};

static struct wire *wire_of(void)
{
    struct wire *wire = NULL;
    assert_int_equal(wire_new(NULL, &wire, NULL), PAWL_OK);
    return wire;
}

static int setup(void **state)
{
    static struct bed bed;
    snprintf(bed.folder, sizeof bed.folder, "/tmp/pawl-socket.XXXXXX");
    assert_non_null(mkdtemp(bed.folder));
    snprintf(bed.path, sizeof bed.path, "%s/pawl.sock", bed.folder);
    bed.server = wire_of();
    bed.client = wire_of();
    *state = &bed;
    return 0;
}

static int teardown(void **state)
{
    struct bed *bed = *state;
    wire_free(bed->client);
    wire_free(bed->server);
    unlink(bed->path);
    return rmdir(bed->folder);
}

/* The next event of this kind, whatever comes before it. */
static struct wire_event wait_for(struct wire *wire, enum wire_event_kind kind)
{
    const struct wire_event *events;
    for (int turn = 0; turn < TURNS_MAX; turn++) {
        struct pollfd fd = {.fd = wire_fd(wire), .events = POLLIN};
        poll(&fd, 1, POLL_MS);
        const size_t count = wire_take(wire, &events);
        for (size_t i = 0; i < count; i++)
            if (events[i].kind == kind)
                return events[i];
    }
    fail_msg("event %d did not come", (int)kind);
    return (struct wire_event){.kind = kind};
}

static void test_frames_pass_both_ways(void **state)
{
    struct bed *bed = *state;
    assert_int_equal(wire_listen(bed->server, bed->path, 7, NULL, NULL), PAWL_OK);
    const uint64_t dialled = wire_dial(bed->client, bytes_string(bed->path), 3, DIAL_MS, NULL);
    assert_true(wire_send(bed->client, dialled, 9, BYTES_LITERAL("there")));
    wire_flush(bed->client);
    (void)wait_for(bed->client, WIRE_DIALLED);
    wire_flush(bed->client);
    const struct wire_event there = wait_for(bed->server, WIRE_FRAME);
    assert_int_equal(there.tag, 7);
    assert_true(bytes_equal(there.body, BYTES_LITERAL("there")));
    assert_true(wire_send(bed->server, there.connection, 9, BYTES_LITERAL("back")));
    wire_flush(bed->server);
    assert_true(bytes_equal(wait_for(bed->client, WIRE_FRAME).body, BYTES_LITERAL("back")));
}

static void test_only_its_user_may_open_it(void **state)
{
    struct bed *bed = *state;
    struct stat socket;
    assert_int_equal(wire_listen(bed->server, bed->path, 7, NULL, NULL), PAWL_OK);
    assert_int_equal(stat(bed->path, &socket), 0);
    assert_int_equal(socket.st_mode & 0777, 0600);
}

static void test_it_takes_the_place_of_a_dead_one_alone(void **state)
{
    struct bed *bed = *state;
    struct pawl_diag diag = {.text = ""};
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof address.sun_path, "%s", bed->path);
    const int dead = socket(AF_UNIX, SOCK_STREAM, 0);
    assert_int_equal(bind(dead, (const struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(dead, 1), 0);
    assert_int_equal(wire_listen(bed->server, bed->path, 7, NULL, &diag), PAWL_E_NETWORK);
    assert_non_null(strstr(diag.text, bed->path));
    close(dead);
    assert_int_equal(wire_listen(bed->server, bed->path, 7, NULL, NULL), PAWL_OK);
}

static void test_a_path_that_is_too_long_is_refused_in_words(void **state)
{
    struct bed *bed = *state;
    struct pawl_diag diag = {.text = ""};
    char path[SOCKET_PATH_BYTES_MAX + 2] = "/";
    memset(path + 1, 'a', sizeof path - 2);
    assert_int_equal(wire_listen(bed->server, path, 7, NULL, &diag), PAWL_E_INVALID);
    assert_non_null(strstr(diag.text, "107 bytes"));
    assert_true(wire_dial(bed->client, bytes_string(path), 3, DIAL_MS, NULL) != 0);
    const struct bytes reason = wait_for(bed->client, WIRE_CLOSED).reason;
    assert_non_null(memmem(reason.data, reason.size, "107 bytes", 9));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_frames_pass_both_ways, setup, teardown),
        cmocka_unit_test_setup_teardown(test_only_its_user_may_open_it, setup, teardown),
        cmocka_unit_test_setup_teardown(test_it_takes_the_place_of_a_dead_one_alone, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_a_path_that_is_too_long_is_refused_in_words, setup,
                                        teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
