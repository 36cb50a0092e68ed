/* The gateway's memory of JWTs: its times and bounds. The test answers each query itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>
#include <sodium.h>

#include "programs/gateway/callers/jwts.h"

enum { LIFE_MS = 60000 };

static struct {
    struct config config;
    struct loop loop;
    struct log log;
    struct callers callers;
    struct sso sso;
    struct jwts jwts;
    query_answered answered; /* of the open query */
    void *user;
    enum pawl_error decision;
    size_t decision_count;
} world;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
struct query *__wrap_query_start(struct query_queue *queue, struct buffer *content_take,
                                 query_answered answered, void *user);
struct query *__wrap_query_start(struct query_queue *queue, struct buffer *content_take,
                                 query_answered answered, void *user)
{
    assert_null(world.answered);
    buffer_done(content_take);
    world.answered = answered;
    world.user = user;
    return (struct query *)queue;
}

void __wrap_query_cancel(struct query *query);
void __wrap_query_cancel(struct query *query)
{
    if (query != NULL)
        world.answered = NULL;
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void answer(enum pawl_error error)
{
    static const uint8_t secret[KEY_BYTES] = {7};
    const query_answered answered = world.answered;
    struct buffer reply = {0};
    pack_map(&reply, 2);
    pack_pair_unsigned(&reply, "lifeMs", LIFE_MS);
    pack_text(&reply, "secret");
    pack_binary(&reply, bytes_of(secret, sizeof secret));
    world.answered = NULL;
    answered(world.user, error, "the reason", buffer_bytes(&reply));
    buffer_done(&reply);
}

static void decided(struct jwt_use *use, enum pawl_error error, const char *detail,
                    const uint8_t *secret)
{
    (void)use, (void)detail;
    assert_true(error == PAWL_OK ? secret[0] == 7 : secret == NULL);
    world.decision = error;
    world.decision_count++;
}

/* Returns whether pawl sso was asked. It then answers with `error`. */
static bool present(unsigned number, enum pawl_error error)
{
    struct jwt_use use = {.decided = decided};
    char token[32];
    snprintf(token, sizeof token, "a.%u.c", number);
    jwts_exchange(&world.jwts, token, "client", &use);
    if (use.has_waited)
        answer(error);
    assert_int_equal(world.decision, error);
    return use.has_waited;
}

static int set_up(void **state)
{
    (void)state;
    memset(&world, 0, sizeof world);
    world.config = (struct config){.cluster = "cluster=A", .failure_rate = {1, 3600}};
    if (sodium_init() < 0)
        return -1;
    callers_init(&world.callers, &world.config, &world.loop, NULL);
    sso_init(&world.sso, &world.callers, &world.log);
    jwts_init(&world.jwts, &world.sso);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    jwts_done(&world.jwts);
    log_done(&world.log);
    return 0;
}

static void test_each_outcome_is_remembered_for_its_time(void **state)
{
    (void)state;
    assert_true(present(1, PAWL_OK) && present(2, PAWL_E_UNAUTHENTICATED));
    assert_true(present(3, PAWL_E_NOT_READY) && present(3, PAWL_E_NOT_READY));
    world.loop.now_ms = 4999;
    assert_false(present(2, PAWL_E_UNAUTHENTICATED));
    world.loop.now_ms = LIFE_MS - 1;
    assert_true(present(2, PAWL_OK) && !present(1, PAWL_OK));
    world.loop.now_ms = LIFE_MS;
    assert_true(present(1, PAWL_E_UNAUTHENTICATED));
}

static void test_the_memory_is_bounded_and_rejections_displace_nothing(void **state)
{
    (void)state;
    for (unsigned i = 0; i < JWTS_ACCEPTED_MAX; i++)
        assert_true(present(i, PAWL_OK));
    for (unsigned i = 0; i < 2 * JWTS_REJECTED_MAX; i++)
        assert_true(present(JWTS_ACCEPTED_MAX + 1 + i, PAWL_E_FORBIDDEN));
    assert_false(present(0, PAWL_OK));
    assert_true(present(JWTS_ACCEPTED_MAX, PAWL_OK));
    assert_true(!present(0, PAWL_OK) && present(1, PAWL_OK));
    assert_int_equal(world.jwts.accepted.count, JWTS_ACCEPTED_MAX);
    assert_int_equal(world.jwts.rejected.count, JWTS_REJECTED_MAX);
}

static void test_requests_share_a_query_that_ends_with_the_last_of_them(void **state)
{
    struct jwt_use uses[3] = {{.decided = decided}, {.decided = decided}, {.decided = decided}};
    (void)state;
    for (size_t i = 0; i < 3; i++)
        jwts_exchange(&world.jwts, "a.b.c", "client", &uses[i]);
    jwt_release(&uses[1]);
    answer(PAWL_OK);
    assert_int_equal(world.decision_count, 2);
    jwts_exchange(&world.jwts, "d.e.f", "client", &uses[0]);
    jwt_release(&uses[0]);
    assert_true(world.answered == NULL && world.jwts.pending.count == 0);
}

static void test_an_address_with_many_failures_gets_a_part_of_the_queue(void **state)
{
    (void)state;
    world.sso.tokens.waiting_count = 256;
    assert_true(present(1, PAWL_OK));
    (void)callers_count_failure(&world.callers, "client");
    assert_false(present(2, PAWL_E_BUSY) || present(1, PAWL_OK));
}

int main(void)
{
#define CASE(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        CASE(test_each_outcome_is_remembered_for_its_time),
        CASE(test_the_memory_is_bounded_and_rejections_displace_nothing),
        CASE(test_requests_share_a_query_that_ends_with_the_last_of_them),
        CASE(test_an_address_with_many_failures_gets_a_part_of_the_queue),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
