/* Dialling host names, with a stand-in for the system's resolver. All addresses are on loopback. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <semaphore.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "wire/wire.h"

enum { TURNS_MAX = 6000, POLL_MS = 5, LONG_MS = 600000, BLACKHOLE_FDS = 8 };

struct bed {
    struct wire *server, *client;
    uint16_t port;
};

static sem_t lookup_entered, lookup_released;

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker defines these names */
int __real_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found_out);
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found_out);
/* NOLINTEND(bugprone-reserved-identifier) */

/* "three.test" is 127.0.0.2, 127.0.0.3 and 127.0.0.1. "hung.test" is the same once released. */
int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **found_out)
{
    static const char *const addresses[] = {"127.0.0.2", "127.0.0.3", "127.0.0.1"};
    const struct addrinfo numeric = {.ai_socktype = hints->ai_socktype, .ai_flags = AI_NUMERICHOST};
    if (strcmp(host, "hung.test") == 0) {
        sem_post(&lookup_entered);
        sem_wait(&lookup_released);
        sem_post(&lookup_released);
    } else if (strcmp(host, "three.test") != 0) {
        return EAI_NONAME;
    }
    for (size_t i = 0; i < 3; i++, found_out = &(*found_out)->ai_next)
        if (__real_getaddrinfo(addresses[i], port, &numeric, found_out) != 0)
            return EAI_FAIL;
    return 0;
}

static int setup(void **state)
{
    static struct bed bed;
    assert_int_equal(wire_new(NULL, &bed.server, NULL), PAWL_OK);
    assert_int_equal(wire_new(NULL, &bed.client, NULL), PAWL_OK);
    assert_int_equal(wire_listen(bed.server, "127.0.0.1:0", 1, &bed.port, NULL), PAWL_OK);
    *state = &bed;
    return 0;
}

static int teardown(void **state)
{
    struct bed *bed = *state;
    wire_free(bed->client);
    wire_free(bed->server);
    return 0;
}

static uint64_t dial(struct bed *bed, const char *host, uint32_t timeout_ms)
{
    const struct wire_keys keys = {.plane = PLANE_CLIENT,
                                   .self = noise_keys_of(&(struct noise_key){{1}})};
    char address[64];
    snprintf(address, sizeof address, "%s:%u", host, bed->port);
    return wire_dial(bed->client, bytes_string(address), 1, timeout_ms, &keys);
}

/* Returns the first event of the connection, and drops those of others. */
static struct wire_event outcome_of(struct bed *bed, uint64_t connection)
{
    const struct wire_event *events;
    for (int turn = 0; turn < TURNS_MAX; turn++) {
        poll(&(struct pollfd){.fd = wire_fd(bed->client), .events = POLLIN}, 1, POLL_MS);
        const size_t count = wire_take(bed->client, &events);
        for (size_t i = 0; i < count; i++)
            if (events[i].connection == connection)
                return events[i];
    }
    fail_msg("the dial did not finish");
    return (struct wire_event){.kind = WIRE_CLOSED};
}

static void assert_fails(struct bed *bed, uint64_t connection, const char *reason)
{
    const struct wire_event event = outcome_of(bed, connection);
    assert_int_equal(event.kind, WIRE_CLOSED);
    assert_true(bytes_equal(event.reason, bytes_string(reason)));
}

/* Listens on the host without accepting: once the backlog is full, connecting times out. */
static void blackhole_open(const char *host, uint16_t port, int fds_out[BLACKHOLE_FDS])
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    inet_pton(AF_INET, host, &address.sin_addr);
    fds_out[0] = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(bind(fds_out[0], (struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(fds_out[0], 0), 0);
    for (size_t i = 1; i < BLACKHOLE_FDS; i++) {
        fds_out[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        (void)!connect(fds_out[i], (struct sockaddr *)&address, sizeof address);
    }
    struct pollfd backlog = {.fd = fds_out[0], .events = POLLIN};
    assert_int_equal(poll(&backlog, 1, TURNS_MAX * POLL_MS), 1);
}

static void test_refused_and_silent_addresses_are_skipped(void **state)
{
    struct bed *bed = *state;
    const struct wire_event *events;
    int blackhole[BLACKHOLE_FDS];
    blackhole_open("127.0.0.3", bed->port, blackhole);
    assert_int_equal(outcome_of(bed, dial(bed, "three.test", 6000)).kind, WIRE_DIALLED);
    poll(&(struct pollfd){.fd = wire_fd(bed->server), .events = POLLIN}, 1, TURNS_MAX * POLL_MS);
    assert_true(wire_take(bed->server, &events) > 0);
    assert_int_equal(events[0].kind, WIRE_ACCEPTED);
    for (size_t i = 0; i < BLACKHOLE_FDS; i++)
        close(blackhole[i]);
}

/* nng reports about one in ten of these dials as connected when the machine is busy. */
static void test_silent_address_is_never_reported_as_connected(void **state)
{
    struct bed *bed = *state;
    int blackhole[BLACKHOLE_FDS];
    blackhole_open("127.0.0.3", bed->port, blackhole);
    for (int i = 0; i < 200; i++)
        assert_int_equal(outcome_of(bed, dial(bed, "127.0.0.3", 5)).kind, WIRE_CLOSED);
    for (size_t i = 0; i < BLACKHOLE_FDS; i++)
        close(blackhole[i]);
}

static void test_failures_name_their_cause(void **state)
{
    struct bed *bed = *state;
    assert_fails(bed, dial(bed, "unknown.test", LONG_MS), "unknown host name");
    wire_free(bed->server);
    bed->server = NULL;
    assert_fails(bed, dial(bed, "three.test", LONG_MS), "Connection refused");
}

static void test_hung_lookup_delays_nothing_else(void **state)
{
    enum { DIALS = 64, LOOKUPS_MAX = 8 };
    struct bed *bed = *state;
    int lookup_count;
    for (int i = 0; i < DIALS; i++)
        assert_fails(bed, dial(bed, "hung.test", 1), "the name server is not responding");
    assert_int_equal(outcome_of(bed, dial(bed, "three.test", LONG_MS)).kind, WIRE_DIALLED);
    assert_int_equal(outcome_of(bed, dial(bed, "127.0.0.1", LONG_MS)).kind, WIRE_DIALLED);
    sem_wait(&lookup_entered);
    sem_getvalue(&lookup_entered, &lookup_count);
    assert_true(lookup_count < LOOKUPS_MAX);

    const uint64_t closed = dial(bed, "hung.test", LONG_MS);
    wire_close(bed->client, closed);
    assert_fails(bed, closed, "closed locally");

    struct bed freed = {.port = bed->port}; /* its lookup outlives it */
    assert_int_equal(wire_new(NULL, &freed.client, NULL), PAWL_OK);
    assert_true(dial(&freed, "hung.test", LONG_MS) != 0);
    wire_free(freed.client);

    const uint64_t late = dial(bed, "hung.test", LONG_MS);
    sem_post(&lookup_released);
    assert_int_equal(outcome_of(bed, late).kind, WIRE_DIALLED);
}

static _Thread_local time_t wall_lead_s;

/* Replaces the function of libc for nng too, which the linker's --wrap would not. */
/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
__attribute__((visibility("default"), no_sanitize("address", "thread"))) int
clock_gettime(clockid_t clock, struct timespec *now)
{
    const int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_REALTIME)
        now->tv_sec += wall_lead_s;
    return result;
}

static void test_dial_times_out_although_the_wall_clock_is_set_back(void **state)
{
    struct bed *bed = *state;
    int blackhole[BLACKHOLE_FDS];
    blackhole_open("127.0.0.3", bed->port, blackhole);

    wall_lead_s = 3600;
    const uint64_t connection = dial(bed, "127.0.0.3", 20);
    wall_lead_s = 0;
    assert_int_equal(outcome_of(bed, connection).kind, WIRE_CLOSED);

    for (size_t i = 0; i < BLACKHOLE_FDS; i++)
        close(blackhole[i]);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_hung_lookup_delays_nothing_else, setup, teardown),
        cmocka_unit_test_setup_teardown(test_refused_and_silent_addresses_are_skipped, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_silent_address_is_never_reported_as_connected, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(test_failures_name_their_cause, setup, teardown),
        cmocka_unit_test_setup_teardown(test_dial_times_out_although_the_wall_clock_is_set_back,
                                        setup, teardown),
    };
    sem_init(&lookup_entered, 0, 0);
    sem_init(&lookup_released, 0, 0);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
