/* A leader of three whose followers fall silent: what it may say before they have confirmed it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/consensus/flows.h"
#include "node/replica/consensus/pages.h"
#include "node/replica/maintenance/comparing.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/held_log.h"
#include "node/replica/membership/members.h"
#include "node/store/rows_lost.h"
#include "tests/node/replica/single.h"

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: default, name: one, version: '1.0.0' }\n"
    "do:\n"
    "  - work: { call: a.work, with: { n: 1 } }\n";

enum { HEARTBEAT_US = 60000 };

static int begin(void **state)
{
    struct single *single = malloc(sizeof *single);
    if (single == NULL)
        return -1;
    single_begin_with_followers(single);
    single_deploy(single, 1, definition);
    single_attach(single, 1, 1, 1);
    *state = single;
    return 0;
}

static int end(void **state)
{
    single_end(*state);
    free(*state);
    return 0;
}

static void start(struct single *single, uint64_t correlation, uint8_t request)
{
    const struct msg_start message = {.definition = BYTES_LITERAL("one")};
    single_request(single, 1, 1, correlation, request, REQUEST_START, &schema_start, &message);
}

static void test_answer_that_writes_nothing_waits_until_the_leader_is_confirmed(void **state)
{
    struct single *single = *state;
    start(single, 1, 11);
    assert_int_equal(single->answers[1].error, PAWL_OK);
    single->are_followers_silent = true;
    start(single, 2, 11);
    single_sleep(single, HEARTBEAT_US);
    assert_false(single->answers[2].is_here);
    single->are_followers_silent = false;
    single_sleep(single, HEARTBEAT_US);
    assert_true(single->answers[2].is_here);
    assert_int_equal(single->answers[2].error, PAWL_OK);
}

static void test_handout_is_sent_again_only_when_the_leader_is_confirmed(void **state)
{
    struct single *single = *state;
    single_attach_worker(single, 2, 2, 1, "a.work");
    start(single, 1, 11);
    assert_int_equal(single->handouts.count, 1);
    assert_true(single->handouts.clock_ms > 0);
    assert_in_range(single->handouts.monotonic_ms, 1, replica_now_ms(single->replica));
    single->are_followers_silent = true;
    single_attach_worker(single, 3, 2, 2, "a.work");
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(single->handouts.count, 1);
    single->are_followers_silent = false;
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(single->handouts.count, 2);
    assert_int_equal(single->handouts.clock_ms, 0); /* it is not as fresh as it looks */
}

/* What it was asked is not answered from there, and it never leads again. */
static void test_leader_whose_store_is_damaged_steps_down(void **state)
{
    struct single *single = *state;
    const uint64_t hour_us = (uint64_t)3600 * 1000 * 1000;
    assert_true(rows_map_damage(single->rows, 0, true));
    start(single, 1, 11); /* nobody knows yet */
    assert_int_equal(single->answers[1].error, PAWL_OK);
    single_sleep(single, hour_us);
    struct replica_status status = replica_status(single->replica);
    assert_non_null(strstr((const char *)status.quarantined.data, "rows, expected"));
    assert_int_equal(status.role, RAFT_FOLLOWER);
    start(single, 2, 12);
    assert_int_equal(single->answers[2].error, PAWL_E_NOT_LEADER);
    single_sleep(single, hour_us);
    assert_int_equal(replica_status(single->replica).role, RAFT_FOLLOWER);
    assert_int_equal(replica_status(single->replica).flushed_index, status.flushed_index);
}

/* Node 1 is this one. */
static void tell_sums(struct single *single, uint64_t node, uint64_t index, uint64_t row_count)
{
    struct partition *partition = &single->replica->partition;
    const struct rows_sum sums[TABLE_COUNT] = {[TABLE_STEP] = {.count = row_count}};
    uint8_t encoded[ROWS_SUMS_BYTES];
    struct buffer body = {0};
    if (node == 1) {
        comparing_stored(partition, index, sums);
        return;
    }
    const size_t size = rows_sums_encode(sums, encoded);
    const struct msg_sums message = {.index = index, .sums = bytes_of(encoded, size)};
    codec_encode(&schema_sums, &message, &body);
    comparing_heard(partition, buffer_bytes(&body), node);
    buffer_done(&body);
}

/* The store has them; who lacks them is filled. */
static void test_leader_goes_on_without_old_entries_that_are_damaged(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    start(single, 1, 11);
    const uint64_t flushed_index = replica_status(single->replica).flushed_index;
    assert_true(flushed_index > 2);
    for (uint64_t last = 2; last <= flushed_index + 1; last += flushed_index - 1) {
        struct job *job = job_new(JOB_LOG_READ, 0);
        assert_non_null(job);
        job->read.first = 1;
        job->read.last = last;
        job->error = PAWL_E_CORRUPT;
        partition_submit(partition, job);
        single_settle(single);
        const uint64_t cut_index = last < flushed_index ? last : flushed_index;
        assert_int_equal(raft_first_index(replica_raft(single->replica)), cut_index + 1);
    }
    const struct replica_status status = replica_status(single->replica);
    assert_true(status.is_active);
    assert_int_equal(status.quarantined.size, 0);
}

/* A reader of what has ended is back, and could not read a row. */
static void bring_unreadable(struct single *single, bool is_store_damaged)
{
    struct replica_input input = {.kind = REPLICA_JOB_DONE, .job = job_new(JOB_ENDED, 0)};
    assert_non_null(input.job);
    input.job->error = PAWL_E_CORRUPT;
    input.job->is_store_damaged = is_store_damaged;
    single->replica->jobs_out++;
    replica_turn(single->replica, &input, 1);
}

/* Every leader would find the same, and step down as well. */
static void test_leader_goes_on_where_a_row_says_nonsense_that_all_nodes_have(void **state)
{
    struct single *single = *state;
    bring_unreadable(single, false);
    assert_int_equal(replica_status(single->replica).quarantined.size, 0);
    start(single, 1, 11);
    assert_int_equal(single->answers[1].error, PAWL_OK);
    bring_unreadable(single, true);
    assert_true(replica_status(single->replica).quarantined.size > 0);
}

/* So the next leader answers, and whoever asked is not told of it. */
static void test_store_that_cannot_be_opened_is_damaged_whoever_reads(void **state)
{
    static const enum job_kind kinds[] = {JOB_QUERY, JOB_ENDED, JOB_LOAD};
    (void)state;
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct job *job = job_new(kinds[i], 0);
        assert_non_null(job);
        job_run_read(&rows_lost, NULL, job);
        assert_int_equal(job->error, PAWL_E_CORRUPT);
        assert_true(job->is_store_damaged);
        job_free(job);
    }
}

static void test_tables_are_right_as_a_majority_has_them(void **state)
{
    struct single *single = *state;
    static const struct {
        uint64_t node, index, row_count;
        bool is_disputed, is_quarantined; /* after it */
    } told[] = {
        {2, 100, 7, false, false}, {1, 100, 7, false, false}, {3, 100, 8, false, false},
        {1, 200, 7, false, false}, {2, 200, 9, false, false}, /* the third may still tell */
        {1, 300, 7, true, false},                             /* it has not */
        {4, 200, 9, true, false},                             /* a stranger */
        {3, 300, 7, true, false},  {1, 400, 7, false, false}, {3, 200, 9, false, true},
    };
    for (size_t i = 0; i < sizeof told / sizeof told[0]; i++) {
        tell_sums(single, told[i].node, told[i].index, told[i].row_count);
        const struct replica_status status = replica_status(single->replica);
        assert_int_equal(status.disputed.size > 0, told[i].is_disputed);
        assert_int_equal(status.quarantined.size > 0, told[i].is_quarantined);
    }
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(replica_status(single->replica).role, RAFT_FOLLOWER);
}

/* It gives a session the right to begin what it holds, and a leader that stood still may have been
 * followed by another. */
static void test_heartbeat_is_answered_only_when_the_leader_is_confirmed(void **state)
{
    struct single *single = *state;
    const struct msg_heartbeat heartbeat = {
        .term = replica_status(single->replica).term, .attachment = 1, .sent_ms = 5};
    single->are_followers_silent = true;
    single_frame(single, 1, FRAME_HEARTBEAT, &schema_heartbeat, &heartbeat);
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(single->heartbeat_count, 0);
    single->are_followers_silent = false;
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(single->heartbeat_count, 1);
}

static bool sends_page(struct single *single, const struct msg_page *asked)
{
    struct partition *partition = &single->replica->partition;
    struct buffer body = {0};
    codec_encode(&schema_page, asked, &body);
    pages_asked(partition, buffer_bytes(&body), 2);
    buffer_done(&body);
    single_settle(single);
    const bool is_sent = flows_have_page(partition, 2);
    flows_end(partition);
    return is_sent;
}

/* Who is filled needs the entries behind its first page, and no page that is older than the last.
 */
static void test_leader_holds_its_log_for_who_is_filled(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    start(single, 1, 11);
    single_sleep(single, 1000000);
    const uint64_t flushed_index = replica_status(single->replica).flushed_index;
    struct msg_page asked = {.number = 1};
    assert_int_equal(held_log_index(partition), UINT64_MAX);
    assert_true(sends_page(single, &asked));
    assert_int_equal(held_log_index(partition), flushed_index);
    asked.first_index = asked.newest_index = flushed_index;
    asked.first_term = raft_term_at(partition->raft, flushed_index);
    assert_true(sends_page(single, &asked));
    asked.newest_index++;
    assert_false(sends_page(single, &asked));
}

/* The followers of this rig never report a flush, so they lag by the whole log. */
static void test_log_is_kept_for_a_lagging_member_only_up_to_the_bound(void **state)
{
    struct single *single = *state;
    struct replica *replica = single->replica;
    replica->options.cut_bytes = 1;
    start(single, 1, 11);
    single_sleep(single, 1000000);
    assert_int_equal(raft_first_index(replica_raft(replica)), 1);

    const uint64_t flushed_index = replica_status(replica).flushed_index;
    replica->options.lag_bytes_max = replica->partition.flush.lag_bytes;
    assert_true(replica->options.lag_bytes_max > 0);
    start(single, 2, 12);
    single_sleep(single, 1000000);
    assert_true(raft_first_index(replica_raft(replica)) > flushed_index);
}

static uint32_t level_of(const struct single *single)
{
    struct msg_member members[MEMBERS_MAX];
    return replica_members(single->replica, members).level;
}

static void test_level_rises_when_all_understand_it_and_never_falls(void **state)
{
    struct single *single = *state;
    assert_int_equal(replica_version(single->replica).current, OLDEST_LEVEL);
    single->followers_level = RELEASE_LEVEL;
    single_sleep(single, HEARTBEAT_US);
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(level_of(single), RELEASE_LEVEL);
    single->followers_level = OLDEST_LEVEL; /* both went back to the release before */
    single->holds_flushes = true;           /* it does not come to rest */
    start(single, 1, 11);
    single_sleep(single, HEARTBEAT_US);
    assert_false(single->answers[1].is_here);
    assert_int_equal(level_of(single), RELEASE_LEVEL);
}

static uint32_t level_with(struct single *single, uint32_t own_max, uint32_t followers_max)
{
    single->followers_level = RELEASE_LEVEL;
    single->followers_level_max = followers_max;
    single_sleep(single, HEARTBEAT_US);
    single->replica->options.level_max = own_max;
    single_sleep(single, HEARTBEAT_US);
    single_sleep(single, HEARTBEAT_US);
    return replica_version(single->replica).current;
}

static void test_setting_of_any_member_holds_the_version(void **state)
{
    struct single *single = *state;
    assert_int_equal(level_with(single, OLDEST_LEVEL, OLDEST_LEVEL), OLDEST_LEVEL);
    assert_int_equal(level_with(single, OLDEST_LEVEL, 0), OLDEST_LEVEL);
    assert_int_equal(level_with(single, 0, OLDEST_LEVEL), OLDEST_LEVEL);
    assert_int_equal(level_with(single, 0, 0), RELEASE_LEVEL);
    assert_int_equal(level_with(single, OLDEST_LEVEL, OLDEST_LEVEL), RELEASE_LEVEL);
    start(single, 1, 11);
    single_settle(single);
    assert_true(single->answers[1].is_here);
}

static void test_version_of_an_earlier_term_does_not_count(void **state)
{
    struct single *single = *state;
    struct partition *partition = &single->replica->partition;
    assert_int_equal(level_with(single, OLDEST_LEVEL, OLDEST_LEVEL), OLDEST_LEVEL);
    assert_int_equal(level_with(single, OLDEST_LEVEL, 0), OLDEST_LEVEL);
    single->replica->options.level_max = 0;
    assert_int_equal(cluster_version_target(partition), RELEASE_LEVEL);
    members_heard(
        partition,
        &(struct msg_raft){.from = 3, .term = partition->role.term - 1, .level = RELEASE_LEVEL});
    assert_true(cluster_version_target(partition) <= OLDEST_LEVEL);
    assert_string_equal(cluster_version_hold(partition, 2), "unreachable");
}

/* With whom a cluster begins is in no log, and who has lost his hears of it by an entry. */
static void test_who_has_lost_everything_is_told_who_belongs(void **state)
{
    struct single *single = *state;
    const struct members *members = &single->replica->partition.members;
    assert_int_equal(members->latest.is.index, 0);
    single->emptied = 3;
    single_sleep(single, HEARTBEAT_US);
    single_sleep(single, HEARTBEAT_US);
    const uint64_t index = members->latest.is.index;
    assert_in_range(index, 1, replica_status(single->replica).commit_index);
    assert_int_equal(members->latest.is.member_count, 3);
    single_sleep(single, HEARTBEAT_US);
    assert_int_equal(members->latest.is.index, index); /* once is enough */
}

static void migrate(struct single *single, uint64_t correlation, uint8_t request)
{
    const struct msg_control message = {.act = CONTROL_MIGRATE,
                                        .workflow_id = BYTES_LITERAL("nobody"),
                                        .version = BYTES_LITERAL("2.0.0"),
                                        .required_level = RELEASE_LEVEL};
    single_request(single, 1, 1, correlation, request, REQUEST_CONTROL, &schema_control, &message);
}

static void test_what_older_nodes_do_not_know_is_refused_while_there_are_some(void **state)
{
    struct single *single = *state;
    migrate(single, 1, 11);
    assert_int_equal(single->answers[1].error, PAWL_E_VERSION);
    assert_non_null(strstr(single->detail, "runs an older release"));
    single->followers_level = RELEASE_LEVEL;
    single_sleep(single, HEARTBEAT_US);
    single_sleep(single, HEARTBEAT_US);
    migrate(single, 2, 12);
    assert_int_equal(single->answers[2].error, PAWL_E_NOT_FOUND);
}

static void survey(struct single *single, uint64_t correlation)
{
    const struct msg_status message = {.is_of_all = true};
    single_request(single, 1, 1, correlation, 0, REQUEST_STATUS, &schema_status, &message);
}

/* What a member says to a question; its links are gone with kind REPLICA_PEER_LOST. */
static void tell(struct single *single, uint64_t node, uint64_t number,
                 enum replica_input_kind kind)
{
    struct buffer status = {0}, body = {0};
    pack_map(&status, 1);
    pack_pair_unsigned(&status, "node", node);
    const struct msg_survey message = {.number = number, .status = buffer_bytes(&status)};
    codec_encode(&schema_survey, &message, &body);
    const struct replica_input input = {
        .kind = kind, .source = node, .type = FRAME_PEER_SURVEY, .body = buffer_bytes(&body)};
    replica_turn(single->replica, &input, 1);
    buffer_done(&status);
    buffer_done(&body);
}

static void test_status_of_all_waits_for_who_is_there_and_a_second_at_most(void **state)
{
    struct single *single = *state;
    survey(single, 1);
    tell(single, 2, 1, REPLICA_PEER_FRAME);
    tell(single, 2, 1, REPLICA_PEER_FRAME); /* again */
    tell(single, 4, 1, REPLICA_PEER_FRAME); /* a stranger */
    tell(single, 3, 7, REPLICA_PEER_FRAME); /* to another question */
    assert_false(single->answers[1].is_here);
    tell(single, 3, 1, REPLICA_PEER_FRAME);
    assert_true(single->answers[1].is_here);
    survey(single, 2);
    tell(single, 2, 2, REPLICA_PEER_FRAME);
    single_sleep(single, 900 * 1000);
    assert_false(single->answers[2].is_here);
    single_sleep(single, 200 * 1000);
    assert_true(single->answers[2].is_here);
    tell(single, 3, 0, REPLICA_PEER_LOST);
    single->are_followers_silent = true;
    survey(single, 3);
    tell(single, 2, 3, REPLICA_PEER_FRAME);
    assert_true(single->answers[3].is_here);
}

static void test_many_who_ask_for_the_status_of_all_are_all_answered(void **state)
{
    enum { ASKED = 40 };
    struct single *single = *state;
    for (uint64_t i = 1; i <= ASKED; i++)
        survey(single, i);
    assert_true(single->answers[1].is_here);
    assert_false(single->answers[ASKED].is_here);
    single_sleep(single, 1100 * 1000);
    for (uint64_t i = 1; i <= ASKED; i++)
        assert_int_equal(single->answers[i].count, 1);
}

static void test_drain_is_answered_after_its_audit_record_is_committed(void **state)
{
    struct single single;
    char session[37];
    (void)state;
    single_begin(&single);
    single_attach(&single, 1, 1, 1);
    single_attach_worker(&single, 2, 2, 1, "a.work");
    id128_format((struct id128){.byte[15] = 2}, session);
    for (uint8_t request = 1; request <= 2; request++) { /* the first may have to load rows */
        single.holds_appends = request == 2;
        single_request(&single, 1, 1, request, request, REQUEST_WORKER_DRAIN, &schema_workers,
                       &(struct msg_workers){.worker = bytes_string(session)});
        single_run(&single, 8);
    }
    assert_int_equal(single_held(&single, JOB_LOG_APPEND), 1);
    assert_false(single.answers[2].is_here);
    single.holds_appends = false;
    single_settle(&single);
    assert_true(single.answers[2].is_here);
    assert_int_equal(single.answers[2].error, PAWL_OK);
    single_end(&single);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_leader_whose_store_is_damaged_steps_down, begin, end),
        cmocka_unit_test_setup_teardown(test_leader_goes_on_without_old_entries_that_are_damaged,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_log_is_kept_for_a_lagging_member_only_up_to_the_bound,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_leader_holds_its_log_for_who_is_filled, begin, end),
        cmocka_unit_test_setup_teardown(
            test_leader_goes_on_where_a_row_says_nonsense_that_all_nodes_have, begin, end),
        cmocka_unit_test(test_store_that_cannot_be_opened_is_damaged_whoever_reads),
        cmocka_unit_test_setup_teardown(test_tables_are_right_as_a_majority_has_them, begin, end),
        cmocka_unit_test_setup_teardown(
            test_answer_that_writes_nothing_waits_until_the_leader_is_confirmed, begin, end),
        cmocka_unit_test_setup_teardown(
            test_handout_is_sent_again_only_when_the_leader_is_confirmed, begin, end),
        cmocka_unit_test_setup_teardown(
            test_what_older_nodes_do_not_know_is_refused_while_there_are_some, begin, end),
        cmocka_unit_test_setup_teardown(test_level_rises_when_all_understand_it_and_never_falls,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_setting_of_any_member_holds_the_version, begin, end),
        cmocka_unit_test_setup_teardown(test_version_of_an_earlier_term_does_not_count, begin, end),
        cmocka_unit_test_setup_teardown(test_who_has_lost_everything_is_told_who_belongs, begin,
                                        end),
        cmocka_unit_test_setup_teardown(
            test_heartbeat_is_answered_only_when_the_leader_is_confirmed, begin, end),
        cmocka_unit_test_setup_teardown(
            test_status_of_all_waits_for_who_is_there_and_a_second_at_most, begin, end),
        cmocka_unit_test_setup_teardown(test_many_who_ask_for_the_status_of_all_are_all_answered,
                                        begin, end),
        cmocka_unit_test(test_drain_is_answered_after_its_audit_record_is_committed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
