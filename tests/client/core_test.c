/* The client core: connections, requests, hand-outs. */
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/limits.h"
#include "tests/client/core_rig.h"

static void test_new_bad_node_lists_are_refused(void **state)
{
    (void)state;
    static const char *const lists[] = {"",
                                        ",",
                                        "n1:1,",
                                        "n1",
                                        ":1",
                                        "n1:",
                                        "n1:1,,n2:1",
                                        " ",
                                        "http://n1:1",
                                        "n1:0",
                                        "n1:65536",
                                        "n1:x",
                                        "pawl://n1:1?secret=PRIVATE"};
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        struct client_core *core = NULL;
        struct pawl_diag diag = {0};
        const struct client_options options = {.nodes = bytes_string(lists[i])};
        assert_int_equal(client_new(&options, 0, &core, &diag), PAWL_E_INVALID);
        assert_true(diag.text[0] != '\0');
        assert_null(strstr(diag.text, "PRIVATE"));
        assert_null(core);
    }
}

static void test_request_before_any_leader_is_sent_once_attached(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    ask(&rig, 1, REQUEST_START);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    hear_leader(&rig, 1, 5, 1);
    expect(&rig, "dial 1 n1:1\n"
                 "1> hello\n"
                 "leader 1 term 5\n"
                 "1> attach 1 term 5 credit 0\n");
    hear_attached(&rig, 1, 5, 1, PAWL_OK);
    expect(&rig, "1> request 1 kind 1 attachment 1\n");
    hear_response(&rig, 1, 1, PAWL_E_EXISTS);
    expect(&rig, "answer 1 EXISTS\n");
    hear_response(&rig, 1, 1, PAWL_OK); /* a second answer finds nothing */
    rig_close(&rig);
}

static void test_who_is_turned_away_is_told_and_asks_no_more_by_itself(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    ask(&rig, 1, REQUEST_START);
    ask(&rig, 2, REQUEST_RESULT);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    hear_leader(&rig, 1, 5, 1);
    rig.film.size = 0;
    hear_attached(&rig, 1, 5, 1, PAWL_E_UNAUTHENTICATED);
    expect(&rig, "answer 1 UNAUTHENTICATED\n"
                 "answer 2 UNAUTHENTICATED\n");
    rig.now_ms += 60000;
    tick(&rig);
    expect(&rig, "");
    ask(&rig, 3, REQUEST_START);
    expect(&rig, "1> attach 2 term 5 credit 0\n");
    hear_attached(&rig, 1, 5, 2, PAWL_OK); /* he has been let in meanwhile */
    expect(&rig, "1> request 3 kind 1 attachment 2\n");
    rig_close(&rig);
}

static void test_a_refusal_is_not_for_what_was_asked_after_its_attach(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    ask(&rig, 1, REQUEST_START);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    hear_leader(&rig, 1, 5, 1);
    rig.film.size = 0;
    ask(&rig, 2, REQUEST_START); /* the credential has been made meanwhile */
    hear_attached(&rig, 1, 5, 1, PAWL_E_UNAUTHENTICATED);
    expect(&rig, "answer 1 UNAUTHENTICATED\n");
    tick_due(&rig, 50);
    expect(&rig, "1> attach 2 term 5 credit 0\n");
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    expect(&rig, "1> request 2 kind 1 attachment 2\n");
    rig_close(&rig);
}

static void test_a_delayed_request_makes_a_rejected_client_attach_again(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_START);
    hear_response(&rig, 1, 1, PAWL_E_BUSY);
    offer(&rig, 2);
    hear_attached(&rig, 1, 5, 2, PAWL_E_FORBIDDEN);
    buffer_reset(&rig.film);

    rig.now_ms += 1000;
    tick(&rig);
    expect(&rig, "1> attach 3 term 5 credit 2 charge\n");
    rig_close(&rig);
}

static void test_a_worker_that_is_turned_away_is_told(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 2);
    expect(&rig, "1> attach 2 term 5 credit 2 charge\n");
    hear_attached(&rig, 1, 5, 2, PAWL_E_FORBIDDEN);
    expect(&rig, "refused FORBIDDEN: \n");
    rig.now_ms += 60000;
    tick(&rig);
    expect(&rig, "");
    rig_close(&rig);
}

static void test_lost_connection_resends_under_the_next_attachment(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_START);
    expect(&rig, "1> request 1 kind 1 attachment 1\n");
    uint64_t old = rig.correlation[1];
    lost(&rig, 1);
    assert_false(client_is_attached(rig.core));
    tick_due(&rig, 50);
    dialled(&rig, 2, 2);
    hear_welcome_alone(&rig, 2);
    expect(&rig, "dial 2 n1:1\n"
                 "2> hello to its cluster\n"
                 "2> attach 2 term 5 credit 0\n");
    hear_attached(&rig, 2, 5, 1, PAWL_OK); /* of the older attach: not heard */
    expect(&rig, "");
    hear_attached(&rig, 2, 5, 2, PAWL_OK);
    expect(&rig, "2> request 1 kind 1 attachment 2\n");
    uint64_t correlation = rig.correlation[1];
    assert_true(correlation != old);
    rig.correlation[1] = old;
    hear_response(&rig, 2, 1, PAWL_OK); /* the answer to the first sending counts no more */
    expect(&rig, "");
    rig.correlation[1] = correlation;
    hear_response(&rig, 2, 1, PAWL_OK);
    expect(&rig, "answer 1 OK\n");
    rig_close(&rig);
}

static void test_higher_term_wins_at_once_and_the_new_leader_is_dialled(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    dialled(&rig, 1, 1);
    hear_welcome(&rig, 1, 1);
    buffer_reset(&rig.film);
    /* The second connection went to n2 or n3, by lot. */
    dialled(&rig, 2, 2);
    hear_welcome(&rig, 2, 2);
    hear_leader(&rig, 1, 5, 1);
    hear_attached(&rig, 1, 5, 1, PAWL_OK);
    ask(&rig, 1, REQUEST_START);
    buffer_reset(&rig.film);
    hear_leader(&rig, 2, 4, 2); /* an older term is no news */
    expect(&rig, "");
    hear_leader(&rig, 2, 6, 3);
    assert_false(client_is_attached(rig.core));
    buffer_append(&rig.film, "", 1);
    assert_non_null(strstr((const char *)rig.film.data, "leader 3 term 6\ndial 3 n3:1\n"));
    buffer_reset(&rig.film);
    dialled(&rig, 3, 3);
    hear_welcome(&rig, 3, 3);
    buffer_append(&rig.film, "", 1);
    assert_non_null(strstr((const char *)rig.film.data, "3> attach 2 term 6"));
    buffer_reset(&rig.film);
    hear_attached(&rig, 3, 6, 2, PAWL_OK);
    expect(&rig, "3> request 1 kind 1 attachment 2\n");
    rig_close(&rig);
}

static void test_not_leader_waits_for_news_and_attaches_again(void **state)
{
    (void)state;
    static const enum pawl_error errors[] = {PAWL_E_NOT_LEADER, PAWL_E_NO_LEADER,
                                             PAWL_E_NOT_ATTACHED, PAWL_E_UNKNOWN_OUTCOME};
    for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
        struct rig rig;
        rig_attach(&rig);
        ask(&rig, 1, REQUEST_START);
        ask(&rig, 2, REQUEST_SHOW);
        hear_response(&rig, 1, 1, errors[i]);
        expect(&rig, "1> request 1 kind 1 attachment 1\n"
                     "1> request 2 kind 4 attachment 1\n");
        hear_response(&rig, 1, 2, PAWL_OK); /* of the attachment that was left */
        expect(&rig, "");
        hear_leader(&rig, 1, 6, 1);
        hear_attached(&rig, 1, 6, 2, PAWL_OK);
        buffer_append(&rig.film, "", 1);
        const char *film = (const char *)rig.film.data;
        assert_non_null(strstr(film, "leader 1 term 6\n1> attach 2 term 6 credit 0\n"));
        assert_non_null(strstr(film, "1> request 1 kind 1 attachment 2\n"));
        assert_non_null(strstr(film, "1> request 2 kind 4 attachment 2\n"));
        buffer_reset(&rig.film);
        rig_close(&rig);
    }
}

static void test_refused_attach_is_tried_again_with_backoff(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    hear_leader(&rig, 1, 5, 1);
    buffer_reset(&rig.film);
    for (uint64_t attachment = 1; attachment < 8; attachment++) {
        hear_attached(&rig, 1, 5, attachment, PAWL_E_NOT_READY);
        expect(&rig, "");
        uint64_t before_ms = rig.now_ms;
        tick_due(&rig, 500);
        assert_true(rig.now_ms > before_ms);
        char expected[64];
        snprintf(expected, sizeof expected, "1> attach %llu term 5 credit 0\n",
                 (unsigned long long)attachment + 1);
        expect(&rig, expected);
    }
    rig_close(&rig);
}

static void test_busy_is_tried_again_under_the_same_attachment(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_START);
    expect(&rig, "1> request 1 kind 1 attachment 1\n");
    for (int i = 0; i < 3; i++) {
        hear_response(&rig, 1, 1, i == 1 ? PAWL_E_NOT_READY : PAWL_E_BUSY);
        expect(&rig, "");
        tick_due(&rig, 1000);
        expect(&rig, "1> request 1 kind 1 attachment 1\n");
    }
    hear_response(&rig, 1, 1, PAWL_OK);
    expect(&rig, "answer 1 OK\n");
    rig_close(&rig);
}

static void test_deadline_says_what_may_have_happened(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    rig_step(&rig, request_of(1, REQUEST_START, rig.now_ms + 40));
    rig_step(&rig, request_of(2, REQUEST_START, rig.now_ms + 40));
    hear_response(&rig, 1, 2, PAWL_E_BUSY);
    buffer_reset(&rig.film);
    rig.now_ms += 40;
    tick(&rig);
    expect(&rig, "answer 2 BUSY\nanswer 1 TIMEOUT\n");
    lost(&rig, 1);
    rig_step(&rig, request_of(3, REQUEST_START, rig.now_ms + 5));
    rig.now_ms += 5;
    tick(&rig);
    expect(&rig, "answer 3 NO_LEADER\n");
    rig_close(&rig);
}

static void test_request_that_was_sent_once_may_have_taken_effect(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    rig_step(&rig, request_of(1, REQUEST_START, rig.now_ms + 5));
    lost(&rig, 1);
    rig.now_ms += 5;
    tick(&rig);
    expect(&rig, "1> request 1 kind 1 attachment 1\nanswer 1 TIMEOUT\n");
    rig_close(&rig);
}

static void test_requests_are_sent_again_in_their_order(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    for (int token = 1; token <= 3; token++)
        ask(&rig, token, REQUEST_START);
    hear_leader(&rig, 1, 6, 1);
    ask(&rig, 4, REQUEST_START);
    buffer_reset(&rig.film);
    hear_attached(&rig, 1, 6, 2, PAWL_OK);
    expect(&rig, "1> request 1 kind 1 attachment 2\n"
                 "1> request 2 kind 1 attachment 2\n"
                 "1> request 3 kind 1 attachment 2\n"
                 "1> request 4 kind 1 attachment 2\n");
    rig_close(&rig);
}

static void test_leader_that_is_told_again_is_no_news(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_leader(&rig, 1, 5, 1);
    expect(&rig, "");
    assert_true(client_is_attached(rig.core));
    rig_close(&rig);
}

static void test_deadline_without_a_leader_names_the_trouble(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    rig_step(&rig, request_of(1, REQUEST_START, rig.now_ms + 10));
    dial_lost(&rig, 1, "Connection refused");
    rig.now_ms += 10;
    tick(&rig);
    expect(&rig, "dial 1 n1:1\nanswer 1 NO_LEADER: n1:1: Connection refused\n");
    rig_close(&rig);
}

static void test_node_without_a_cluster_is_named(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    rig_step(&rig, request_of(1, REQUEST_START, rig.now_ms + 10));
    dialled(&rig, 1, 1);
    const struct msg_welcome welcome = {.version = 1};
    hear(&rig, 1, FRAME_WELCOME, &schema_welcome, &welcome);
    ask(&rig, 2, REQUEST_INIT);
    buffer_reset(&rig.film);
    rig.now_ms += 10;
    tick(&rig);
    expect(&rig, "answer 1 NOT_BOOTSTRAPPED\n");
    hear_response(&rig, 1, 2, PAWL_E_NOT_READY); /* answered as it is */
    expect(&rig, "answer 2 NOT_READY\n");
    rig_close(&rig);
}

static void test_status_needs_no_leader_and_moves_to_another_node(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    dialled(&rig, 1, 1);
    hear_welcome_alone(&rig, 1);
    buffer_reset(&rig.film);
    ask(&rig, 1, REQUEST_STATUS);
    expect(&rig, "1> request 1 kind 10 attachment 0\n");
    lost(&rig, 1);
    tick_due(&rig, 50);
    dialled(&rig, 2, 2);
    hear_welcome_alone(&rig, 2);
    expect(&rig, "dial 2 n1:1\n"
                 "2> hello to its cluster\n"
                 "2> request 1 kind 10 attachment 0\n");
    hear_response(&rig, 2, 1, PAWL_E_NOT_LEADER);
    expect(&rig, "answer 1 NOT_LEADER\n");
    rig_close(&rig);
}

/* All nodes that a client was told of at first have been replaced. */
static void test_members_that_came_later_are_dialled(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    struct msg_member members[] = {{.node = 1, .client_address = BYTES_LITERAL("n1:1")},
                                   {.node = 4, .client_address = BYTES_LITERAL("n4:1")}};
    const struct msg_leader news = {.term = 5,
                                    .node = 1,
                                    .client_address = BYTES_LITERAL("n1:1"),
                                    .members = {.elements = members, .count = 2},
                                    .members_index = 9};
    hear(&rig, 1, FRAME_LEADER, &schema_leader, &news);
    expect(&rig, "dial 2 n4:1\n");
    rig_close(&rig);
}

/* The node of the address that was dialled as this slot. */
static uint64_t node_dialled(struct rig *rig, uint32_t slot)
{
    char line[16];
    snprintf(line, sizeof line, "dial %u n", (unsigned)slot);
    buffer_append(&rig->film, "", 1);
    const char *found = strstr((const char *)rig->film.data, line);
    assert_non_null(found);
    rig->film.size--;
    return (uint64_t)(found[strlen(line)] - '0');
}

/* They have left the cluster, or are cut off from it. */
static void test_nodes_that_know_no_leader_give_way(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1,n2:1,n3:1");
    tick(&rig);
    const uint64_t first = node_dialled(&rig, 1), second = node_dialled(&rig, 2);
    dialled(&rig, 1, 1);
    hear_welcome(&rig, 1, first);
    dialled(&rig, 2, 2);
    hear_welcome(&rig, 2, second);
    buffer_reset(&rig.film);
    tick_due(&rig, 1500);
    assert_int_equal(node_dialled(&rig, 3), 6 - first - second);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static size_t lines_with(struct rig *rig, const char *begin)
{
    size_t count = 0;
    buffer_append(&rig->film, "", 1);
    for (const char *at = (const char *)rig->film.data; (at = strstr(at, begin)) != NULL; at++)
        count++;
    rig->film.size--;
    return count;
}

/* As after a process stood still: a full frame waits, and meanwhile every deadline has passed. */
static void test_handouts_and_expired_requests_fit_into_one_step(void **state)
{
    enum { REQUESTS = 100, HANDOUTS = 240 };
    struct msg_handout handout[HANDOUTS];
    struct rig rig;
    (void)state;
    rig_attach(&rig);
    offer(&rig, HANDOUTS);
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    for (int token = 1; token <= REQUESTS; token++)
        rig_step(&rig, request_of(token, REQUEST_START, rig.now_ms + 100));
    for (size_t i = 0; i < HANDOUTS; i++)
        handout[i] = (struct msg_handout){.fence = {.term = 5, .index = 10 + i, .ordinal = 1},
                                          .run = {{3}},
                                          .step = 1,
                                          .attempt = 1,
                                          .type = BYTES_LITERAL("charge")};
    const struct msg_handouts handouts = {
        .term = 5, .attachment = 2, .handouts = {.elements = handout, .count = HANDOUTS}};
    rig.now_ms += 200;
    hear(&rig, 1, FRAME_HANDOUTS, &schema_handouts, &handouts);
    assert_int_equal(lines_with(&rig, "\nhandout "), HANDOUTS);
    assert_int_equal(lines_with(&rig, "\nanswer "), REQUESTS);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void test_handouts_are_held_until_their_report_is_answered(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 3);
    expect(&rig, "1> attach 2 term 5 credit 3 charge\n");
    offer(&rig, 3);                 /* no change, no attach */
    hear_handout(&rig, 1, 5, 2, 9); /* before it is attached */
    expect(&rig, "");
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    hear_handout(&rig, 1, 5, 2, 10);
    hear_handout(&rig, 1, 5, 2, 11);
    hear_handout(&rig, 1, 5, 2, 11); /* held already */
    hear_handout(&rig, 1, 5, 1, 12); /* of an older attachment */
    expect(&rig, "handout 10.1\nhandout 11.1\n");
    report(&rig, 1, 5, 10);
    lost(&rig, 1);
    tick_due(&rig, 50);
    dialled(&rig, 2, 2);
    hear_welcome_alone(&rig, 2);
    expect(&rig, "1> request 1 kind 2 attachment 2\n"
                 "dial 2 n1:1\n"
                 "2> hello to its cluster\n"
                 "2> attach 3 term 5 credit 3 charge held 10.1 held 11.1\n");
    hear_attached(&rig, 2, 5, 3, PAWL_OK);
    hear_response(&rig, 2, 1, PAWL_E_STALE);
    expect(&rig, "2> request 1 kind 2 attachment 3\n"
                 "answer 1 STALE\n");
    offer(&rig, 2);
    expect(&rig, "2> attach 4 term 5 credit 2 charge held 11.1\n");
    hear_attached(&rig, 2, 5, 4, PAWL_OK);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_DROP,
                                         .fence = {.term = 5, .index = 11, .ordinal = 1}});
    offer(&rig, 1);
    expect(&rig, "2> attach 5 term 5 credit 1 charge\n");
    rig_close(&rig);
}

static void test_report_given_up_stays_held(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 3);
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    hear_handout(&rig, 1, 5, 2, 10);
    report(&rig, 1, 5, 10);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CANCEL, .token = 1});
    buffer_reset(&rig.film);
    offer(&rig, 1);
    expect(&rig, "1> attach 3 term 5 credit 1 charge held 10.1\n");
    rig_close(&rig);
}

static void test_goodbye_ends_the_session_and_a_new_offer_begins_another(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 3);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_GOODBYE});
    expect(&rig, "1> attach 2 term 5 credit 3 charge\n"); /* said once it is attached */
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    expect(&rig, "1> goodbye\n");
    tick_due(&rig, 50);
    expect(&rig, "1> attach 3 term 5 credit 0 in a new session\n");
    hear_attached(&rig, 1, 5, 3, PAWL_OK);
    hear_handout(&rig, 1, 5, 2, 10);
    expect(&rig, "");
    rig_close(&rig);
}

/* Whatever comes between the wish and the attachment. */
static void test_goodbye_says_what_may_have_begun(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_handout(&rig, 1, 5, 1, 10);
    offer(&rig, 0);
    hear_handout(&rig, 1, 5, 1, 11); /* was on its way, and never begins */
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_GOODBYE});
    assert_true(client_is_leaving(rig.core));
    expect(&rig, "handout 10.1\n1> attach 2 term 5 credit 0 charge held 10.1\n");
    hear_leader(&rig, 1, 6, 1);
    expect(&rig, "leader 1 term 6\n1> attach 3 term 6 credit 0 held 10.1\n");
    hear_attached(&rig, 1, 6, 3, PAWL_OK);
    expect(&rig, "1> goodbye begun 10.1\n");
    tick_due(&rig, 50);
    expect(&rig, "1> attach 4 term 6 credit 0 in a new session\n");
    assert_true(client_is_leaving(rig.core)); /* an exit now could discard the goodbye */
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CLOSED, .connection = 1});
    assert_false(client_is_leaving(rig.core));
    rig_close(&rig);
}

static void test_new_offer_while_a_goodbye_is_due_begins_another_session(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 3);
    hear_attached(&rig, 1, 5, 2, PAWL_OK);
    hear_handout(&rig, 1, 5, 2, 10);
    offer(&rig, 4);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_GOODBYE}); /* held is forgotten */
    buffer_reset(&rig.film);
    offer(&rig, 5);
    expect(&rig, "1> attach 4 term 5 credit 5 in a new session charge\n");
    rig_close(&rig);
}

static void test_silent_leader_is_given_up_after_three_heartbeats(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    const struct msg_heartbeat echo = {.term = 5, .attachment = 1};
    for (int i = 0; i < 5; i++) {
        tick_due(&rig, 100);
        expect(&rig, "1> heartbeat 1\n");
        hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    }
    tick_due(&rig, 100);
    tick_due(&rig, 100);
    tick_due(&rig, 100);
    expect(&rig, "1> heartbeat 1\n1> heartbeat 1\n1> heartbeat 1\n");
    tick_due(&rig, 100);
    expect(&rig, "close 1\n");
    tick_due(&rig, 50);
    expect(&rig, "dial 2 n1:1\n");
    rig_close(&rig);
}

static void test_answered_request_is_as_good_as_a_heartbeat(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig); /* a heartbeat would be due after 100 ms */
    rig.now_ms += 60;
    ask(&rig, 1, REQUEST_START);
    rig.now_ms += 30;
    hear_response(&rig, 1, 1, PAWL_OK);
    expect(&rig, "1> request 1 kind 1 attachment 1\nanswer 1 OK\n");
    rig.now_ms += 69;
    tick(&rig);
    expect(&rig, "");
    rig.now_ms += 1; /* 100 ms after it was sent */
    tick(&rig);
    expect(&rig, "1> heartbeat 1\n");
    rig_close(&rig);
}

/* A cluster that is brought back from copies of its folders may lead in a term that is known, with
 * another leader, or in a lower one. */
static void test_cluster_that_was_set_back_is_followed(void **state)
{
    (void)state;
    static const struct {
        uint64_t term, node;
        const char *film;
    } cases[] = {
        {5, 2, "leader 2 term 5\n"},
        {3, 1, "leader 1 term 3\n2> attach 3 term 3"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct rig rig;
        rig_attach(&rig);
        rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CLOSED, .connection = 1});
        tick_due(&rig, 1000);
        dialled(&rig, 2, 2);
        hear_welcome_alone(&rig, 2);
        buffer_reset(&rig.film);
        hear_leader(&rig, 2, cases[i].term, cases[i].node);
        buffer_append(&rig.film, "", 1);
        assert_non_null(strstr((const char *)rig.film.data, cases[i].film));
        buffer_reset(&rig.film);
        rig_close(&rig);
    }
}

static void test_paused_process_does_not_give_the_leader_up(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    rig.now_ms += 3600000;
    tick(&rig);
    expect(&rig, "1> heartbeat 1\n");
    rig_close(&rig);
}

static void test_refused_greeting_backs_off(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    uint64_t pause_ms = 0;
    for (uint32_t i = 1; i < 12; i++) {
        buffer_reset(&rig.film);
        dialled(&rig, i, i);
        const struct msg_welcome welcome = {.error = PAWL_E_VERSION};
        hear(&rig, i, FRAME_WELCOME, &schema_welcome, &welcome);
        uint64_t before_ms = rig.now_ms;
        tick_due(&rig, 500);
        pause_ms = rig.now_ms - before_ms;
        assert_true(pause_ms >= 10);
    }
    assert_true(pause_ms >= 250);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void test_mute_node_is_closed(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    dialled(&rig, 1, 1);
    tick_due(&rig, 5000);
    expect(&rig, "dial 1 n1:1\n1> hello\nclose 1\n");
    rig_close(&rig);
}

static void test_frames_that_are_none_close_the_connection(void **state)
{
    (void)state;
    static const uint8_t types[] = {FRAME_WELCOME,  FRAME_LEADER,    FRAME_ATTACHED, FRAME_RESPONSE,
                                    FRAME_HANDOUTS, FRAME_WITHDRAWN, FRAME_HEARTBEAT};
    for (size_t i = 0; i < sizeof types; i++) {
        struct rig rig;
        rig_attach(&rig);
        rig_step(&rig, (struct client_input){.kind = CLIENT_IN_FRAME,
                                             .connection = 1,
                                             .type = types[i],
                                             .body = BYTES_LITERAL("\xc1rubbish")});
        expect(&rig, "close 1\n");
        rig_close(&rig);
    }
}

static void test_a_malformed_answer_fails_only_its_request(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_START);
    ask(&rig, 2, REQUEST_START);
    buffer_reset(&rig.film);

    const struct msg_response response = {.correlation = rig.correlation[1],
                                          .answer = BYTES_LITERAL("\x82\xa1k\1")}; /* one pair */
    hear(&rig, 1, FRAME_RESPONSE, &schema_response, &response);
    hear_response(&rig, 1, 2, PAWL_OK);
    expect(&rig, "answer 1 INTERNAL: the node's answer is malformed; the request may have taken "
                 "effect; please report this\nanswer 2 OK\n");
    rig_close(&rig);
}

static void test_slow_dial_does_not_keep_others_from_being_tried(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "\xef\xbb\xbf"
                   "a:1, b:1,\r\n c:1\r\n"); /* as files have it */
    tick(&rig);
    buffer_reset(&rig.film); /* two of the three; neither gets anywhere */
    tick_due(&rig, 300);
    assert_true(rig.film.size > 0); /* the third */
    buffer_reset(&rig.film);
    dialled(&rig, 3, 1);
    expect(&rig, "1> hello\n");
    rig_close(&rig);
}

static void test_abandoned_dial_that_succeeds_is_closed(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1");
    tick(&rig);
    rig.now_ms += 20000;
    tick(&rig);
    buffer_reset(&rig.film);
    dialled(&rig, 1, 1);
    expect(&rig, "close 1\n");
    rig_close(&rig);
}

static void test_second_name_of_a_linked_node_is_closed(void **state)
{
    (void)state;
    struct rig rig;
    rig_open(&rig, "n1:1,alias:1");
    tick(&rig);
    dialled(&rig, 1, 1);
    dialled(&rig, 2, 2);
    hear_welcome_alone(&rig, 1);
    buffer_reset(&rig.film);
    hear_welcome_alone(&rig, 2);
    expect(&rig, "close 2\n");
    rig.now_ms += 1000;
    tick(&rig);
    rig_close(&rig);
}

/* Half of them wait for results, half for events. */
static void test_window_leaves_room_for_reports_behind_what_waits(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    for (int token = 1; token <= 2000; token++) {
        struct client_input input =
            request_of(token, token % 2 == 0 ? REQUEST_EVENTS : REQUEST_RESULT, 0);
        input.request.is_patient = token % 2 == 0;
        rig_step(&rig, input);
    }
    buffer_append(&rig.film, "", 1);
    size_t lines = 0;
    for (const uint8_t *at = rig.film.data; *at != '\0'; at++)
        lines += *at == '\n';
    assert_int_equal(lines, CONNECTION_REQUESTS_MAX / 2);
    buffer_reset(&rig.film);
    report(&rig, 2001, 5, 10);
    expect(&rig, "1> request 2001 kind 2 attachment 1\n");
    hear_response(&rig, 1, 1, PAWL_OK);
    expect(&rig, "answer 1 OK\n1> request 513 kind 7 attachment 1\n");
    rig_close(&rig);
}

static void test_too_large_request_is_refused(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    uint8_t *body = calloc(1, FRAME_BYTES_MAX);
    struct client_input input = request_of(1, REQUEST_START, 0);
    input.request.body = bytes_of(body, FRAME_BYTES_MAX);
    assert_int_equal(rig_try(&rig, input), PAWL_E_LIMIT);
    free(body);
    rig_close(&rig);
}

static void test_result_carries_the_time_that_is_left(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_RESULT);
    assert_int_equal(rig.wait_ms, 0);
    rig_step(&rig, request_of(2, REQUEST_RESULT, rig.now_ms + 80));
    assert_in_range(rig.wait_ms, 88, 160);
    hear_response(&rig, 1, 2, PAWL_E_BUSY); /* evicted */
    rig.now_ms += 72;
    tick(&rig);
    assert_in_range(rig.wait_ms, 9, 16);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void test_result_that_never_fits_the_window_fails_as_busy(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    for (int token = 1; token <= CONNECTION_REQUESTS_MAX / 2; token++)
        ask(&rig, token, REQUEST_RESULT);
    rig_step(&rig, request_of(2000, REQUEST_RESULT, rig.now_ms + 10));
    buffer_reset(&rig.film);
    tick_due(&rig, 10);
    expect(&rig, "answer 2000 BUSY\n");
    rig_close(&rig);
}

/* Like rig_attach, with another window for waits. */
static void attach_with_waits(struct rig *rig, uint32_t waits_max)
{
    rig_attach(rig);
    offer(rig, 1);
    const struct msg_attached attached = {.term = 5, .attachment = 2, .waits_max = waits_max};
    hear(rig, 1, FRAME_ATTACHED, &schema_attached, &attached);
    buffer_reset(&rig->film);
}

static void test_cancelled_wait_is_released_on_the_node(void **state)
{
    (void)state;
    enum { WAITS = 2 * CONNECTION_REQUESTS_MAX };
    struct rig rig;
    attach_with_waits(&rig, WAITS);
    for (int token = 1; token < WAITS; token++)
        ask(&rig, token, REQUEST_RESULT);
    buffer_reset(&rig.film);
    ask(&rig, 3000, REQUEST_RESULT);
    ask(&rig, 3001, REQUEST_RESULT);
    ask(&rig, 3002, REQUEST_SHOW);
    expect(&rig, "1> request 3000 kind 7 attachment 2\n1> request 3002 kind 4 attachment 2\n");
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CANCEL, .token = 7});
    expect(&rig, "1> cancel 7\nanswer 7 CANCELLED\n1> request 3001 kind 7 attachment 2\n");
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CANCEL, .token = 3002});
    expect(&rig, "answer 3002 CANCELLED\n");
    rig_close(&rig);
}

static void test_request_to_a_busy_node_is_sent_again(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    ask(&rig, 1, REQUEST_DRAIN);
    expect(&rig, "1> request 1 kind 18 attachment 0\n");
    hear_response(&rig, 1, 1, PAWL_E_BUSY);
    tick_due(&rig, 10);
    expect(&rig, "1> request 1 kind 18 attachment 0\n");
    hear_response(&rig, 1, 1, PAWL_OK);
    expect(&rig, "answer 1 OK\n");
    rig_close(&rig);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_new_bad_node_lists_are_refused),
        cmocka_unit_test(test_request_before_any_leader_is_sent_once_attached),
        cmocka_unit_test(test_who_is_turned_away_is_told_and_asks_no_more_by_itself),
        cmocka_unit_test(test_a_refusal_is_not_for_what_was_asked_after_its_attach),
        cmocka_unit_test(test_a_delayed_request_makes_a_rejected_client_attach_again),
        cmocka_unit_test(test_a_worker_that_is_turned_away_is_told),
        cmocka_unit_test(test_lost_connection_resends_under_the_next_attachment),
        cmocka_unit_test(test_higher_term_wins_at_once_and_the_new_leader_is_dialled),
        cmocka_unit_test(test_not_leader_waits_for_news_and_attaches_again),
        cmocka_unit_test(test_refused_attach_is_tried_again_with_backoff),
        cmocka_unit_test(test_busy_is_tried_again_under_the_same_attachment),
        cmocka_unit_test(test_deadline_says_what_may_have_happened),
        cmocka_unit_test(test_request_that_was_sent_once_may_have_taken_effect),
        cmocka_unit_test(test_requests_are_sent_again_in_their_order),
        cmocka_unit_test(test_leader_that_is_told_again_is_no_news),
        cmocka_unit_test(test_deadline_without_a_leader_names_the_trouble),
        cmocka_unit_test(test_node_without_a_cluster_is_named),
        cmocka_unit_test(test_status_needs_no_leader_and_moves_to_another_node),
        cmocka_unit_test(test_members_that_came_later_are_dialled),
        cmocka_unit_test(test_nodes_that_know_no_leader_give_way),
        cmocka_unit_test(test_handouts_are_held_until_their_report_is_answered),
        cmocka_unit_test(test_handouts_and_expired_requests_fit_into_one_step),
        cmocka_unit_test(test_report_given_up_stays_held),
        cmocka_unit_test(test_goodbye_ends_the_session_and_a_new_offer_begins_another),
        cmocka_unit_test(test_goodbye_says_what_may_have_begun),
        cmocka_unit_test(test_new_offer_while_a_goodbye_is_due_begins_another_session),
        cmocka_unit_test(test_silent_leader_is_given_up_after_three_heartbeats),
        cmocka_unit_test(test_answered_request_is_as_good_as_a_heartbeat),
        cmocka_unit_test(test_cluster_that_was_set_back_is_followed),
        cmocka_unit_test(test_paused_process_does_not_give_the_leader_up),
        cmocka_unit_test(test_refused_greeting_backs_off),
        cmocka_unit_test(test_mute_node_is_closed),
        cmocka_unit_test(test_frames_that_are_none_close_the_connection),
        cmocka_unit_test(test_a_malformed_answer_fails_only_its_request),
        cmocka_unit_test(test_slow_dial_does_not_keep_others_from_being_tried),
        cmocka_unit_test(test_abandoned_dial_that_succeeds_is_closed),
        cmocka_unit_test(test_second_name_of_a_linked_node_is_closed),
        cmocka_unit_test(test_window_leaves_room_for_reports_behind_what_waits),
        cmocka_unit_test(test_too_large_request_is_refused),
        cmocka_unit_test(test_result_carries_the_time_that_is_left),
        cmocka_unit_test(test_result_that_never_fits_the_window_fails_as_busy),
        cmocka_unit_test(test_cancelled_wait_is_released_on_the_node),
        cmocka_unit_test(test_request_to_a_busy_node_is_sent_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
