/* The loans of a pool, whose connections are pairs of sockets. */
#include "programs/sql/database/pool.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include "programs/sql/database/driver.h"
#include "tests/programs/texts.h"

struct fake {
    struct connection connection;
    int server_fd;
};

static struct pool pool;
static struct failure failure;
static const char *last_sql;
static const struct watch patient = {.deadline_ms = UINT64_MAX};

static bool fake_run(struct connection *connection, struct batch *batch, struct failure *error)
{
    (void)connection, (void)error;
    last_sql = batch->count > 0 ? batch->statements[0]->sql : "";
    return true;
}

static void fake_close(struct connection *connection)
{
    close(((struct fake *)connection)->server_fd);
}

__typeof__(connection_open) fake_open __asm__("__wrap_connection_open");

struct connection *fake_open(const struct database_url *address, uint32_t timeout_ms,
                             struct failure *error)
{
    static const struct driver driver = {.run = fake_run, .close = fake_close};
    struct fake *fake = ARENA_NEW(&texts, struct fake);
    int fds[2];
    (void)address, (void)timeout_ms, (void)error;
    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
    *fake = (struct fake){{.driver = &driver, .fd = fds[0]}, fds[1]};
    return &fake->connection;
}

static int pool_setup(void **state)
{
    (void)state;
    pool = (struct pool){.source = {.variable = "URL"}, .connections_max = 1};
    return setenv("URL", "postgresql://h/d", 1) != 0 || pool_open(&pool) != PAWL_OK;
}

static int pool_teardown(void **state)
{
    pool_close(&pool);
    return texts_free(state) != 0 || pool.connections != 0;
}

static bool is_asked_again(void *count)
{
    return ++*(int *)count > 1;
}

/* Returns true if a borrower gets a connection without waiting. */
static bool has_room(bool is_extra)
{
    const struct watch watch = {UINT64_MAX, is_asked_again, &(int){0}, is_extra};
    struct connection *connection = pool_borrow(&pool, &watch, &failure);
    if (connection != NULL)
        pool_return(&pool, connection);
    return connection != NULL;
}

static void test_only_an_extra_loan_exceeds_the_limit(void **state)
{
    (void)state;
    struct connection *only = pool_borrow(&pool, &patient, &failure);
    assert_true(has_room(true));
    assert_false(has_room(false));
    assert_int_equal(failure.kind, FAILURE_CANCELLED);
    assert_null(pool_borrow(&pool, &(struct watch){.deadline_ms = 1}, &failure));
    assert_int_equal(failure.kind, FAILURE_TIMEOUT);
    pool_return(&pool, only);
    assert_true(has_room(false));
}

static void test_an_unusable_url_is_a_transient_failure_that_ends_the_loan(void **state)
{
    (void)state;
    static const char *const urls[] = {"", "postgre", "mysql://h/d"};
    pool.first_url = "postgresql://h/earlier"; /* which is no substitute */
    FOR_EACH (url, urls) {
        setenv("URL", *url, 1);
        assert_false(has_room(false));
        assert_int_equal(failure.kind, FAILURE_CONNECTION);
    }
}

static void test_only_a_healthy_connection_is_lent_again_after_a_rollback(void **state)
{
    (void)state;
    enum { HEALTHY, BROKEN, INTERRUPTED, CLOSED_BY_SERVER };
    for (int fate = HEALTHY; fate <= CLOSED_BY_SERVER; fate++) {
        struct connection *first = pool_borrow(&pool, &patient, &failure);
        assert_true(connection_run(first, &(struct batch){.begins = true}, &failure));
        first->is_broken = fate == BROKEN;
        first->interruption = fate == INTERRUPTED ? FAILURE_CANCELLED : 0;
        pool_return(&pool, first);
        if (fate == HEALTHY)
            assert_string_equal(last_sql, "rollback");
        if (fate == CLOSED_BY_SERVER)
            shutdown(((struct fake *)first)->server_fd, SHUT_WR);
        struct connection *second = pool_borrow(&pool, &patient, &failure);
        pool_return(&pool, second);
        assert_int_equal(second == first, fate == HEALTHY);
        assert_int_equal(pool.connections, 1);
    }
}

static void test_a_deadline_ends_a_blocked_call(void **state)
{
    (void)state;
    struct watch watch = patient;
    struct connection *connection = pool_borrow(&pool, &watch, &failure);
    pthread_mutex_lock(&pool.mutex);
    watch.deadline_ms = 1;
    pthread_mutex_unlock(&pool.mutex);
    assert_int_equal(read(connection->fd, &(char){0}, 1), 0);
    assert_false(connection_explain(connection, &failure));
    pool_return(&pool, connection);
    assert_int_equal(failure.kind, FAILURE_TIMEOUT);
}

static void test_an_interrupted_connection_is_reset(void **state)
{
    (void)state;
    struct sockaddr_in loopback = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct sockaddr *address = (struct sockaddr *)&loopback;
    socklen_t size = sizeof loopback;
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct connection connection = {.fd = socket(AF_INET, SOCK_STREAM, 0)};
    assert_true(listener >= 0 && connection.fd >= 0 && bind(listener, address, size) == 0 &&
                listen(listener, 1) == 0 && getsockname(listener, address, &size) == 0 &&
                connect(connection.fd, address, size) == 0);
    struct pollfd server = {.fd = accept(listener, NULL, NULL)}; /* only an error is reported */
    connection_interrupt(&connection, FAILURE_TOO_LARGE);
    close(connection.fd);
    assert_int_equal(poll(&server, 1, 10000), 1);
    close(server.fd);
    close(listener);
}

#define POOL_TEST(name) cmocka_unit_test_setup_teardown(name, pool_setup, pool_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        POOL_TEST(test_only_an_extra_loan_exceeds_the_limit),
        POOL_TEST(test_an_unusable_url_is_a_transient_failure_that_ends_the_loan),
        POOL_TEST(test_only_a_healthy_connection_is_lent_again_after_a_rollback),
        POOL_TEST(test_a_deadline_ends_a_blocked_call),
        TEST(test_an_interrupted_connection_is_reset),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
