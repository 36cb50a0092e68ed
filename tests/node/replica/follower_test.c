/* A follower of three: the test is its leader, its log is perfect, its flushes take as long as the
 * test says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "node/replica/base/partition.h"
#include "node/replica/maintenance/comparing.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/membership/fitness.h"
#include "node/replica/membership/timekeeper.h"
#include "node/store/rows_map.h"
#include "raft/raft.h"

enum {
    LEADER = 1,
    FOLLOWER = 2,
    TERM = 1,
    VALUE_BYTES = 4000,
    SEARCH_ROWS = 8,
    WINDOW_BYTES_BUSY = 24 << 10,
    WINDOW_BYTES_STOP = 32 << 10,
    FLUSH_BYTES = 10 << 10,
    CACHE_BYTES = 4 << 10,
    TIMEOUT_MS_MAX = 200000,
};

struct follower {
    struct replica *replica;
    struct rows_map *rows;
    struct job *jobs;
    uint64_t now_us;
    bool holds_flushes, holds_scrubs, writes_topics;
    bool holds_readmission;     /* its record in the log */
    uint8_t search_value_count; /* if not 0, each entry has search rows with so many values */
    bool hears_pieces;          /* its leader's messages arrive in one each */
    size_t sums_count;          /* of the frames that it has sent */
    uint64_t match_index;       /* as it told its leader */
};

static uint64_t now_us(void *self)
{
    return ((const struct follower *)self)->now_us;
}

static void fill(void *self, void *out, size_t size)
{
    (void)self;
    memset(out, 7, size);
}

static void peer_send(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    struct follower *follower = self;
    struct buffer body = {0};
    struct arena arena = {0};
    struct msg_raft message;
    follower->sums_count += type == FRAME_PEER_SUMS;
    if (type == FRAME_PEER_PIECE_TAKEN || type == FRAME_PEER_SUMS)
        return;
    assert_int_equal(type, FRAME_PEER_RAFT);
    for (size_t i = 0; i < part_count; i++)
        buffer_append(&body, parts[i].data, parts[i].size);
    assert_int_equal(raft_message_decode(buffer_bytes(&body), &arena, &message), PAWL_OK);
    if (node == LEADER && message.kind == RAFT_MSG_APPEND_REPLY && !message.is_rejected)
        follower->match_index = message.match_index;
    arena_done(&arena);
    buffer_done(&body);
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    (void)self, (void)connection, (void)type, (void)body;
    return true;
}

static void client_close(void *self, uint64_t connection)
{
    (void)self, (void)connection;
}

static void submit(void *self, struct job *job_take)
{
    struct follower *follower = self;
    struct job **end = &follower->jobs;
    while (*end != NULL)
        end = &(*end)->next;
    job_take->next = NULL;
    *end = job_take;
}

static struct job *take_job(struct follower *follower)
{
    for (struct job **at = &follower->jobs; *at != NULL; at = &(*at)->next) {
        struct job *job = *at;
        if (job->kind == JOB_FLUSH && follower->holds_flushes)
            continue;
        if (job->kind == JOB_SCRUB && follower->holds_scrubs)
            continue;
        if (job->kind == JOB_LOG_APPEND && follower->holds_readmission &&
            job->append.record_count > 0 && job->append.records[0].kind == WAL_INCARNATION)
            return NULL;
        *at = job->next;
        return job;
    }
    return NULL;
}

static void turn(struct follower *follower, const struct replica_input *input)
{
    const struct rows_port rows = rows_map_port(follower->rows);
    struct replica_input done = {.kind = REPLICA_JOB_DONE};
    follower->now_us += 1000;
    replica_turn(follower->replica, input, input != NULL ? 1 : 0);
    replica_check(follower->replica);
    while ((done.job = take_job(follower)) != NULL) {
        if (done.job->kind == JOB_FLUSH)
            (void)job_run_flush(&rows, done.job);
        else if (done.job->kind == JOB_SCRUB)
            (void)job_run_scrub(&rows, done.job);
        replica_turn(follower->replica, &done, 1);
        replica_check(follower->replica);
    }
}

static void hear_frame(struct follower *follower, uint8_t type, struct bytes body)
{
    const struct replica_input input = {
        .kind = REPLICA_PEER_FRAME, .source = LEADER, .type = type, .body = body};
    turn(follower, &input);
}

/* As a flow's first piece, which has all of it. */
static void hear_in_piece(struct follower *follower, struct bytes message)
{
    struct buffer data = {0}, body = {0};
    uint8_t size[4];
    le32_put(size, (uint32_t)message.size);
    buffer_append(&data, size, sizeof size);
    buffer_append(&data, message.data, message.size);
    const struct msg_piece piece = {.flow = 77, .data = buffer_bytes(&data)};
    codec_encode(&schema_piece, &piece, &body);
    assert_false(data.is_failed || body.is_failed);
    hear_frame(follower, FRAME_PEER_PIECE, buffer_bytes(&body));
    buffer_done(&data);
    buffer_done(&body);
}

static void hear(struct follower *follower, const struct msg_raft *message)
{
    struct buffer fields = {0}, body = {0};
    struct arena arena = {0};
    struct bytes *parts;
    size_t part_count;
    assert_int_equal(raft_message_encode(message, &arena, &fields, &parts, &part_count), PAWL_OK);
    for (size_t i = 0; i < part_count; i++)
        buffer_append(&body, parts[i].data, parts[i].size);
    assert_false(body.is_failed);
    if (follower->hears_pieces)
        hear_in_piece(follower, buffer_bytes(&body));
    else
        hear_frame(follower, FRAME_PEER_RAFT, buffer_bytes(&body));
    arena_done(&arena);
    buffer_done(&fields);
    buffer_done(&body);
}

static struct msg_raft append_after(uint64_t previous_index)
{
    return (struct msg_raft){.from = LEADER,
                             .to = FOLLOWER,
                             .kind = RAFT_MSG_APPEND,
                             .term = TERM,
                             .level = RELEASE_LEVEL,
                             .previous_index = previous_index,
                             .previous_term = previous_index > 0 ? TERM : 0,
                             .commit_index = previous_index,
                             .wall_us = 1700000000000000};
}

/* The entry behind those that the follower has acknowledged; it is committed with the next one. */
static void append_one(struct follower *follower)
{
    static uint8_t value[VALUE_BYTES];
    uint8_t key[12] = {0};
    be64_put(key, follower->match_index + 1);
    struct row_write writes[1 + SEARCH_ROWS] = {
        {.table = follower->writes_topics ? TABLE_TOPIC : TABLE_JOURNAL,
         .is_new = true,
         .key = bytes_of(key, sizeof key),
         .value = bytes_of(value, sizeof value)}};
    struct entry entry = {.clock_us = 1700000000000000, .writes = writes, .write_count = 1};

    uint8_t search_keys[SEARCH_ROWS][1 + sizeof(struct id128)] = {{0}}; /* value, run */
    for (size_t i = 0; follower->search_value_count > 0 && i < SEARCH_ROWS; i++) {
        search_keys[i][0] = (uint8_t)(i % follower->search_value_count);
        be64_put(search_keys[i] + 1, follower->match_index * SEARCH_ROWS + i);
        writes[entry.write_count++] = (struct row_write){
            .table = TABLE_SEARCH, .key = bytes_of(search_keys[i], sizeof search_keys[i])};
    }

    struct buffer payload = {0};
    entry_encode(&entry, &payload);
    struct msg_raft_entry sent = {
        .term = TERM, .kind = RAFT_ENTRY_COMMAND, .payload = buffer_bytes(&payload)};
    struct msg_raft append = append_after(follower->match_index);
    append.entries = (struct list){&sent, 1};
    hear(follower, &append);
    buffer_done(&payload);
}

static void heartbeat(struct follower *follower)
{
    const struct msg_raft append = append_after(follower->match_index);
    hear(follower, &append);
}

static int begin_restored(void **state, size_t member_count,
                          const struct replica_restored *restored, struct bytes peer_address)
{
    struct follower *follower = calloc(1, sizeof *follower);
    if (follower == NULL)
        return -1;
    *follower = (struct follower){.now_us = 1000000,
                                  .rows = rows_map_new(&(struct rows_map_options){1, {{0}}})};
    struct replica_options options = {.node = FOLLOWER,
                                      .name = BYTES_LITERAL("n2"),
                                      .peer_address = peer_address,
                                      .member_count = member_count,
                                      .clock = {follower, now_us, now_us},
                                      .entropy = {follower, fill},
                                      .links = {follower, peer_send, client_send, client_close},
                                      .jobs = {follower, submit},
                                      .election_timeout_ms_min = TIMEOUT_MS_MAX / 2,
                                      .election_timeout_ms_max = TIMEOUT_MS_MAX,
                                      .window_bytes_busy = WINDOW_BYTES_BUSY,
                                      .window_bytes_stop = WINDOW_BYTES_STOP,
                                      .flush_bytes = FLUSH_BYTES,
                                      .cache_bytes_max = CACHE_BYTES};
    for (size_t i = 0; i < options.member_count; i++)
        options.members[i] = (struct msg_member){.node = i + 1, .name = BYTES_LITERAL("n")};
    *state = follower;
    return replica_new(&options, restored, &follower->replica) == PAWL_OK ? 0 : -1;
}

static int begin_with(void **state, size_t member_count)
{
    const struct replica_restored restored = {.is_vote_withheld = false};
    return begin_restored(state, member_count, &restored, (struct bytes){NULL, 0});
}

static int begin(void **state)
{
    return begin_with(state, 3);
}

static int begin_newcomer(void **state)
{
    return begin_with(state, 0);
}

static int end(void **state)
{
    struct follower *follower = *state;
    for (struct job *job = follower->jobs, *next; job != NULL; job = next) {
        next = job->next;
        replica_abandon(follower->replica, job);
    }
    replica_free(follower->replica);
    rows_map_free(follower->rows);
    free(follower);
    return 0;
}

static void test_follower_whose_store_stands_still_takes_only_so_much(void **state)
{
    enum { MORE_THAN_FIT = 200 };
    struct follower *follower = *state;
    follower->holds_flushes = true;
    for (int i = 0; i < MORE_THAN_FIT; i++)
        append_one(follower);
    heartbeat(follower);
    const uint64_t taken = follower->match_index;
    assert_true(taken * VALUE_BYTES > WINDOW_BYTES_STOP);
    assert_true(taken * VALUE_BYTES < 3 * WINDOW_BYTES_STOP);
    const struct replica_status status = replica_status(follower->replica);
    assert_int_equal(status.commit_index, taken);
    assert_true(status.applied_index * VALUE_BYTES < WINDOW_BYTES_STOP + 2 * VALUE_BYTES);

    follower->holds_flushes = false;
    heartbeat(follower);
    for (int i = 0; i < MORE_THAN_FIT; i++) {
        follower->now_us += 200000;
        append_one(follower);
    }
    assert_int_equal(follower->match_index, taken + MORE_THAN_FIT);
}

static uint64_t flushed_index(const struct follower *follower)
{
    return replica_status(follower->replica).flushed_index;
}

/* One entry more in the window, and its leader says that it is committed. */
static void apply_one(struct follower *follower)
{
    append_one(follower);
    heartbeat(follower);
    assert_int_equal(replica_status(follower->replica).applied_index, follower->match_index);
}

/* Milliseconds until the window is flushed, a turn in each. */
static uint64_t flush_await(struct follower *follower)
{
    const uint64_t begun_us = follower->now_us;
    while (flushed_index(follower) < follower->match_index) {
        assert_true(follower->now_us - begun_us < 1000000);
        heartbeat(follower);
    }
    return (follower->now_us - begun_us) / 1000;
}

static void test_follower_flushes_when_the_oldest_of_its_window_has_waited(void **state)
{
    enum { INTERVAL_MS = 200, ROUNDS = 3 };
    struct follower *follower = *state;
    for (int i = 0; i < ROUNDS; i++) {
        apply_one(follower);
        const uint64_t applied_us = follower->now_us;
        apply_one(follower); /* goes with the first, and puts nothing off */
        const uint64_t later_ms = (follower->now_us - applied_us) / 1000;
        assert_int_equal(flushed_index(follower), follower->match_index - 2);
        const uint64_t waited_ms = later_ms + flush_await(follower);
        assert_true(waited_ms >= INTERVAL_MS - 1 && waited_ms <= INTERVAL_MS + 1);
    }
}

static void test_follower_flushes_at_once_when_its_window_is_large(void **state)
{
    struct follower *follower = *state;
    apply_one(follower);
    apply_one(follower);
    assert_int_equal(flushed_index(follower), 0);
    apply_one(follower);
    assert_true(follower->match_index * VALUE_BYTES > FLUSH_BYTES);
    assert_true(flush_await(follower) <= 2);
}

static void test_follower_does_not_count_a_running_flush_towards_the_next(void **state)
{
    struct follower *follower = *state;
    follower->holds_flushes = true;
    for (int i = 0; i < 5; i++)
        apply_one(follower);
    follower->holds_flushes = false;
    assert_true(flush_await(follower) > 100);
}

/* The second of three members has the second 10 ms of every 30. */
static void test_follower_flushes_a_busy_window_in_its_slot(void **state)
{
    struct follower *follower = *state;
    follower->replica->options.flush_slot_bytes = VALUE_BYTES;
    for (int i = 0; i < 4; i++) {
        follower->now_us += 7000;
        apply_one(follower);
        assert_true(flush_await(follower) <= 31);
        assert_in_range(timekeeper_now_us(&follower->replica->partition) % 30000, 9900, 11000);
    }
}

/* Returns the milliseconds from a flush that took 40 to the next one. */
static uint64_t rest_after_a_slow_flush(struct follower *follower)
{
    follower->replica->options.flush_slot_bytes = VALUE_BYTES;
    follower->holds_flushes = true;
    apply_one(follower);
    while (!follower->replica->partition.flush.is_under_way)
        heartbeat(follower);
    follower->now_us += 40000;
    follower->holds_flushes = false;
    (void)flush_await(follower);
    apply_one(follower);
    return flush_await(follower);
}

static void test_follower_skips_slots_after_a_slow_flush(void **state)
{
    assert_in_range(rest_after_a_slow_flush(*state), 75, 115);
}

static void test_follower_rests_for_longer_after_a_scattered_flush(void **state)
{
    struct follower *follower = *state;
    follower->writes_topics = true;
    assert_in_range(rest_after_a_slow_flush(follower), 275, 330);
}

static void test_search_rows_of_many_values_are_scattered(void **state)
{
    struct follower *follower = *state;
    follower->search_value_count = SEARCH_ROWS;
    assert_in_range(rest_after_a_slow_flush(follower), 275, 330);
}

static void test_search_rows_of_one_value_are_not_scattered(void **state)
{
    struct follower *follower = *state;
    follower->search_value_count = 1;
    assert_in_range(rest_after_a_slow_flush(follower), 75, 115);
}

/* A leader of the next term begins anew behind the first `kept` entries. */
static void hear_one_who_lost(struct follower *follower, uint64_t kept)
{
    struct msg_raft_entry noop = {.term = TERM + 1, .kind = RAFT_ENTRY_NOOP};
    struct msg_raft append = append_after(kept);
    append.term = TERM + 1;
    append.entries = (struct list){&noop, 1};
    hear(follower, &append);
}

static bool has_stopped(const struct follower *follower)
{
    return replica_status(follower->replica).stopped.size > 0;
}

static void test_follower_whose_leader_lacks_what_is_committed_stops_and_keeps_it(void **state)
{
    struct follower *follower = *state;
    for (int i = 0; i < 3; i++)
        apply_one(follower);
    hear_one_who_lost(follower, 1);
    assert_false(has_stopped(follower));
    follower->now_us += (uint64_t)TIMEOUT_MS_MAX * 1000;
    hear_one_who_lost(follower, 1);
    assert_true(has_stopped(follower));
    follower->match_index = 0;
    for (int i = 0; i < 3; i++) { /* it answers nobody, and its store gets what it had applied */
        heartbeat(follower);
        follower->now_us += 1000000;
    }
    const struct replica_status status = replica_status(follower->replica);
    assert_int_equal(follower->match_index, 0);
    assert_int_equal(status.last_index, 3);
    assert_int_equal(status.commit_index, 3);
    assert_int_equal(status.flushed_index, 3);
    assert_int_equal(status.term, TERM);
}

/* Its leader's term had another leader before a majority forgot: terms are equal, entries are not.
 */
static void test_follower_sees_other_entries_of_the_same_term(void **state)
{
    struct follower *follower = *state;
    for (int i = 0; i < 3; i++)
        apply_one(follower);
    for (int i = 0; i < 2; i++) {
        assert_false(has_stopped(follower));
        struct msg_raft append = append_after(2);
        append.previous_check = 12345;
        hear(follower, &append);
        follower->now_us += (uint64_t)TIMEOUT_MS_MAX * 1000;
    }
    assert_true(has_stopped(follower));
}

static void test_follower_believes_no_single_message_that_its_leader_lacks_something(void **state)
{
    struct follower *follower = *state;
    for (int i = 0; i < 3; i++)
        apply_one(follower);
    for (int i = 0; i < 3; i++) {
        struct msg_raft append = append_after(1);
        append.previous_term = TERM + 1; /* somebody else wrote it in the leader's name */
        append.term = TERM + 1;
        hear(follower, &append);
        append = append_after(3);
        append.term = TERM + 1;
        hear(follower, &append);
        follower->now_us += (uint64_t)TIMEOUT_MS_MAX * 1000;
    }
    assert_false(has_stopped(follower));
}

/* An entry behind what is there, by the leader of a term, says that a fourth node is a learner. */
static void append_configuration(struct follower *follower, uint64_t term, uint64_t previous_index)
{
    struct configuration next = {.member_count = 4, .voters_wanted = 3, .last_node = 4};
    struct buffer payload = {0};
    for (size_t i = 0; i < next.member_count; i++)
        next.members[i] = (struct msg_member){
            .node = i + 1, .name = BYTES_LITERAL("n"), .votes = i < 3 ? MEMBER_VOTES : 0};
    next.index = previous_index + 1;
    next.number = term;
    configuration_entry_encode(&next, &payload);
    struct msg_raft_entry sent = {
        .term = term, .kind = RAFT_ENTRY_CONFIGURATION, .payload = buffer_bytes(&payload)};
    struct msg_raft append = append_after(previous_index);
    append.term = term;
    append.entries = (struct list){&sent, 1};
    hear(follower, &append);
    buffer_done(&payload);
}

static size_t member_count(const struct follower *follower)
{
    struct msg_member members[MEMBERS_MAX];
    return replica_members(follower->replica, members).count;
}

static void test_follower_that_loses_a_configuration_has_the_one_before(void **state)
{
    struct follower *follower = *state;
    apply_one(follower);
    assert_int_equal(member_count(follower), 3);
    append_configuration(follower, TERM, 1);
    assert_int_equal(member_count(follower), 4);
    hear_one_who_lost(follower, 1); /* it was never committed */
    assert_int_equal(member_count(follower), 3);
}

/* What is cut off behind a configuration does not touch it. */
static void test_follower_that_loses_other_entries_keeps_its_configuration(void **state)
{
    struct follower *follower = *state;
    apply_one(follower);
    append_configuration(follower, TERM, 1);
    append_one(follower);
    assert_int_equal(follower->match_index, 3);
    hear_one_who_lost(follower, 2);
    assert_int_equal(member_count(follower), 4);
}

static void test_node_that_has_joined_takes_pieces_before_it_knows_a_member(void **state)
{
    struct follower *follower = *state;
    assert_int_equal(member_count(follower), 0);
    follower->hears_pieces = true;
    append_one(follower);
    assert_int_equal(follower->match_index, 1);
}

static enum raft_role role_once_handed(struct follower *follower)
{
    struct msg_raft transfer = append_after(follower->match_index);
    transfer.kind = RAFT_MSG_TRANSFER;
    hear(follower, &transfer);
    return replica_status(follower->replica).role;
}

/* Its leader has not heard of it yet. */
static void test_follower_that_was_drained_does_not_take_the_leadership(void **state)
{
    struct follower *follower = *state;
    apply_one(follower);
    fitness_drain(&follower->replica->partition, true);
    assert_int_equal(role_once_handed(follower), RAFT_FOLLOWER);
    fitness_drain(&follower->replica->partition, false);
    assert_int_equal(role_once_handed(follower), RAFT_CANDIDATE);
}

static void test_follower_has_caught_up_only_once_it_can_lead(void **state)
{
    struct follower *follower = *state;
    follower->holds_scrubs = true;
    apply_one(follower);
    heartbeat(follower);
    assert_int_equal(role_once_handed(follower), RAFT_FOLLOWER);
    assert_non_null(replica_lag(follower->replica));

    follower->holds_scrubs = false;
    heartbeat(follower);
    assert_null(replica_lag(follower->replica));
    assert_int_equal(role_once_handed(follower), RAFT_CANDIDATE);
}

/* It was told where it is now, and killed. Whether anybody else has that entry is not known. */
static int begin_moved(void **state)
{
    const struct bytes address = BYTES_LITERAL("moved:1");
    struct configuration next = {.member_count = 3, .voters_wanted = 3, .last_node = 3, .index = 1};
    struct buffer payload = {0};
    for (size_t i = 0; i < next.member_count; i++)
        next.members[i] =
            (struct msg_member){.node = i + 1, .name = BYTES_LITERAL("n"), .votes = MEMBER_VOTES};
    next.members[FOLLOWER - 1].peer_address = address;
    configuration_entry_encode(&next, &payload);
    const struct raft_configuration configuration = configuration_for_raft(&next);
    struct raft_entry entry = {.term = TERM,
                               .kind = RAFT_ENTRY_CONFIGURATION,
                               .bytes = (uint32_t)payload.size,
                               .configuration = &configuration};
    struct wal_entry tail = {.index = 1,
                             .term = TERM,
                             .kind = RAFT_ENTRY_CONFIGURATION,
                             .payload = buffer_bytes(&payload)};
    const struct replica_restored restored = {
        .log = {.term = TERM, .last_index = 1}, .entries = &entry, .tail = &tail, .tail_count = 1};
    const int result = begin_restored(state, 3, &restored, address);
    buffer_done(&payload);
    return result;
}

static void test_node_that_may_have_moved_has_no_vote_until_others_know(void **state)
{
    const struct follower *follower = *state;
    assert_true(replica_status(follower->replica).is_vote_withheld);
}

static int begin_without_vote(void **state)
{
    const struct replica_restored restored = {.is_vote_withheld = true};
    return begin_restored(state, 2, &restored, (struct bytes){NULL, 0});
}

/* An operator who sees the vote may stop the next node, so it must survive a power cut. */
static void test_vote_is_reported_only_when_it_is_durable(void **state)
{
    struct follower *follower = *state;
    follower->holds_readmission = true;
    append_one(follower);
    const struct msg_raft commit = append_after(1);
    hear(follower, &commit);
    assert_false(follower->replica->partition.consensus.is_vote_withheld);
    assert_true(replica_status(follower->replica).is_vote_withheld);

    follower->holds_readmission = false;
    heartbeat(follower);
    assert_false(replica_status(follower->replica).is_vote_withheld);
}

static void test_sums_without_an_answer_are_sent_again(void **state)
{
    static const struct rows_sum sums[TABLE_COUNT];
    struct follower *follower = *state;
    append_one(follower);
    comparing_stored(&follower->replica->partition, 1, sums);
    assert_int_equal(follower->sums_count, 2);

    follower->now_us += (uint64_t)follower->replica->options.compare_interval_ms * 1000;
    turn(follower, NULL);
    assert_int_equal(follower->sums_count, 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_sums_without_an_answer_are_sent_again, begin, end),
        cmocka_unit_test_setup_teardown(test_vote_is_reported_only_when_it_is_durable,
                                        begin_without_vote, end),
        cmocka_unit_test_setup_teardown(test_follower_whose_store_stands_still_takes_only_so_much,
                                        begin, end),
        cmocka_unit_test_setup_teardown(
            test_follower_flushes_when_the_oldest_of_its_window_has_waited, begin, end),
        cmocka_unit_test_setup_teardown(test_follower_flushes_at_once_when_its_window_is_large,
                                        begin, end),
        cmocka_unit_test_setup_teardown(
            test_follower_does_not_count_a_running_flush_towards_the_next, begin, end),
        cmocka_unit_test_setup_teardown(test_follower_skips_slots_after_a_slow_flush, begin, end),
        cmocka_unit_test_setup_teardown(test_follower_rests_for_longer_after_a_scattered_flush,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_search_rows_of_many_values_are_scattered, begin, end),
        cmocka_unit_test_setup_teardown(test_search_rows_of_one_value_are_not_scattered, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_follower_flushes_a_busy_window_in_its_slot, begin,
                                        end),
        cmocka_unit_test_setup_teardown(
            test_follower_whose_leader_lacks_what_is_committed_stops_and_keeps_it, begin, end),
        cmocka_unit_test_setup_teardown(test_follower_sees_other_entries_of_the_same_term, begin,
                                        end),
        cmocka_unit_test_setup_teardown(
            test_follower_believes_no_single_message_that_its_leader_lacks_something, begin, end),
        cmocka_unit_test_setup_teardown(test_follower_that_loses_a_configuration_has_the_one_before,
                                        begin, end),
        cmocka_unit_test_setup_teardown(
            test_follower_that_loses_other_entries_keeps_its_configuration, begin, end),
        cmocka_unit_test_setup_teardown(
            test_node_that_has_joined_takes_pieces_before_it_knows_a_member, begin_newcomer, end),
        cmocka_unit_test_setup_teardown(test_follower_has_caught_up_only_once_it_can_lead, begin,
                                        end),
        cmocka_unit_test_setup_teardown(test_follower_that_was_drained_does_not_take_the_leadership,
                                        begin, end),
        cmocka_unit_test_setup_teardown(test_node_that_may_have_moved_has_no_vote_until_others_know,
                                        begin_moved, end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
