/* What node 1 concludes from bounds, and how it gets its vote back after a rollback. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "raft/raft.h"

enum { TERM = 2, LAST = 4 };

/* The voters are 1 to `voter_count`. The log has the terms 1, 1, 2, 2, and is committed up to 2. */
static struct raft *node_start(uint8_t voter_count, const struct raft_bounds *stored,
                               bool has_moved)
{
    static const struct raft_entry entries[LAST] = {{.term = 1, .kind = RAFT_ENTRY_NOOP},
                                                    {.term = 1, .kind = RAFT_ENTRY_COMMAND},
                                                    {.term = 2, .kind = RAFT_ENTRY_NOOP},
                                                    {.term = 2, .kind = RAFT_ENTRY_COMMAND}};
    const struct raft_options options = {
        .self = 1,
        .heartbeat_ms = 50,
        .election_timeout_ms_min = 300,
        .election_timeout_ms_max = 600,
        .append_bytes_max = 100,
        .append_entries_max = 4,
        .window_messages_max = 3,
        .window_bytes_max = 250,
        .uncommitted_bytes_max = 1000,
        .configuration = {.voters = {1, 2, 3}, .voter_count = voter_count}};
    const struct raft_restored restored = {.term = TERM,
                                           .entries = entries,
                                           .entry_count = LAST,
                                           .commit_index = 2,
                                           .bounds = stored,
                                           .is_vote_withheld = has_moved,
                                           .needs_vouch = has_moved};
    struct raft *raft = raft_new(&options, &restored, 0);
    assert_non_null(raft);
    return raft;
}

static struct raft *node_new(uint8_t voter_count, const struct raft_bounds *stored)
{
    return node_start(voter_count, stored, false);
}

/* The disk syncs immediately. Returns the last message that the input itself caused. */
static struct raft_message step(struct raft *raft, struct raft_input input)
{
    struct raft_outputs outputs;
    struct raft_message sent = {};
    struct raft_input synced = {.kind = RAFT_IN_SYNCED};
    do {
        assert_int_equal(raft_step(raft, &input, &outputs), RAFT_OK);
        raft_check(raft);
        synced.synced.term = 0;
        for (size_t i = 0; i < outputs.count; i++) {
            if (outputs.output[i].kind == RAFT_OUT_SEND && input.kind != RAFT_IN_SYNCED)
                sent = outputs.output[i].message;
            if (outputs.output[i].kind == RAFT_OUT_PERSIST)
                synced.synced = outputs.output[i].persist.token;
        }
        input = synced;
    } while (synced.synced.term != 0);
    return sent;
}

static struct raft_message take(struct raft *raft, struct raft_message message)
{
    message.to = 1;
    return step(raft, (struct raft_input){.kind = RAFT_IN_MESSAGE, .message = message});
}

static void wait_long(struct raft *raft)
{
    for (int i = 0; i < 30; i++)
        (void)step(raft, (struct raft_input){.kind = RAFT_IN_TICK, .now_ms = raft_deadline(raft)});
}

static struct raft_bounds bound_of(raft_node node, raft_index index, raft_term term)
{
    return (struct raft_bounds){.at = {{node, index, term}}, .count = 1};
}

/* Node 2 asks for a pre-vote, with a log that ends in TERM. */
static struct raft_message ask(struct raft *raft, raft_index last, const struct raft_bounds *bounds)
{
    return take(raft, (struct raft_message){.kind = RAFT_MSG_PRE_VOTE,
                                            .from = 2,
                                            .term = 4,
                                            .previous_index = last,
                                            .previous_term = TERM,
                                            .bounds = bounds});
}

static bool grants(struct raft *raft, raft_index last)
{
    return !ask(raft, last, nullptr).is_rejected;
}

static void answer(struct raft *raft, raft_node from, raft_index last, bool has_same_voters)
{
    const uint64_t digest = ask(raft, last, nullptr).voters_digest;
    (void)take(raft, (struct raft_message){.kind = RAFT_MSG_PRE_VOTE_REPLY,
                                           .from = from,
                                           .term = 3,
                                           .is_rejected = true,
                                           .previous_index = last,
                                           .previous_term = TERM,
                                           .voters_digest = has_same_voters ? digest : digest + 2});
}

/* It had entry 8. */
static struct raft *rolled_back_new(uint8_t voter_count)
{
    struct raft *raft = node_new(voter_count, nullptr);
    const struct raft_bounds bounds = bound_of(1, 8, TERM);
    assert_int_equal(ask(raft, 9, &bounds).kind, 0);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_WAITING);
    return raft;
}

static void test_only_a_missing_committed_entry_proves_a_rollback(void **)
{
    static const struct {
        struct raft_bound bound;
        uint8_t voter_count;
        bool is_proof;
    } rows[] = {
        {{1, LAST, TERM}, 3, false},
        {{1, LAST + 1, TERM}, 3, true},
        {{1, 3, 3}, 3, true},            /* the copy is long enough, but its suffix was replaced */
        {{1, 2, 2}, 3, false},           /* of a history that contradicts the committed one */
        {{2, LAST + 1, TERM}, 3, false}, /* of another node */
        {{7, LAST + 1, TERM}, 3, false}, /* of a removed node */
        {{1, LAST + 1, TERM}, 1, false}, /* no node could refill the only voter */
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct raft *raft = node_new(rows[i].voter_count, nullptr);
        const struct raft_bounds bounds = {.at = {rows[i].bound}, .count = 1};
        (void)ask(raft, 9, &bounds);
        assert_int_equal(raft_rollback(raft) != RAFT_ROLLBACK_NONE, rows[i].is_proof);
        assert_int_equal(grants(raft, 9), !rows[i].is_proof && rows[i].voter_count > 1);
        raft_free(raft);
    }
}

static void test_an_uncommitted_match_counts_only_from_the_current_leader(void **)
{
    for (raft_term term = TERM - 1; term <= TERM; term++) {
        struct raft *raft = node_new(3, nullptr);
        (void)take(raft, (struct raft_message){.kind = RAFT_MSG_APPEND,
                                               .from = 2,
                                               .term = term,
                                               .previous_index = 6,
                                               .previous_term = term,
                                               .match_index = 6,
                                               .hint_term = term});
        assert_int_equal(raft_rollback(raft) != RAFT_ROLLBACK_NONE, term == TERM);
        raft_free(raft);
    }
}

/* Node 2 is left over from a history in which the term had another leader. */
static void test_only_the_leader_reports_bounds_of_its_term(void **)
{
    struct raft *raft = node_new(3, nullptr);
    const struct raft_bounds bounds = bound_of(1, 8, TERM);
    struct raft_message heartbeat = {.kind = RAFT_MSG_APPEND, .from = 3, .term = TERM};
    (void)take(raft, heartbeat);
    (void)ask(raft, 9, &bounds);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_NONE);

    heartbeat.bounds = &bounds;
    (void)take(raft, heartbeat);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_WAITING);
    raft_free(raft);
}

static void test_no_log_below_a_known_bound_is_elected(void **)
{
    const struct raft_bounds stored = bound_of(3, 8, TERM);
    struct raft *raft = node_new(3, &stored);
    assert_false(grants(raft, 7));
    assert_true(grants(raft, 8));

    wait_long(raft);
    (void)take(raft,
               (struct raft_message){.kind = RAFT_MSG_PRE_VOTE_REPLY, .from = 2, .term = TERM + 1});
    assert_int_equal(raft_role(raft), RAFT_PRE_CANDIDATE);
    raft_free(raft);
}

static void test_the_stored_bound_protects_entries_that_the_store_lacks(void **)
{
    const struct raft_bounds stored = bound_of(1, LAST, TERM);
    struct raft *raft = node_new(3, &stored);
    struct raft_outputs outputs;
    const struct raft_input input = {.kind = RAFT_IN_MESSAGE,
                                     .message = {.kind = RAFT_MSG_APPEND,
                                                 .from = 2,
                                                 .to = 1,
                                                 .term = 3,
                                                 .previous_index = 3,
                                                 .previous_term = 3}};
    assert_int_equal(raft_step(raft, &input, &outputs), RAFT_LEADER_BEHIND);
    raft_free(raft);
}

static void test_a_probation_needs_every_voter_and_elects_the_best_log(void **)
{
    struct raft *raft = rolled_back_new(3);
    answer(raft, 2, 8, true);
    wait_long(raft);
    assert_false(grants(raft, 9));

    answer(raft, 3, 9, true);
    assert_false(grants(raft, 9)); /* the other two get their chance first */
    wait_long(raft);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_PROBATION);
    assert_false(grants(raft, 8));
    assert_true(grants(raft, 9));
    raft_free(raft);
}

static void test_one_of_two_voters_recovers_without_reusing_a_vote(void **)
{
    struct raft *raft = rolled_back_new(2);
    answer(raft, 2, 8, true);
    wait_long(raft);
    assert_true(grants(raft, 8));

    const struct raft_message vote = {
        .kind = RAFT_MSG_VOTE, .from = 2, .term = 3, .previous_index = 8, .previous_term = TERM};
    assert_true(take(raft, vote).is_rejected);

    const struct raft_entry command = {.term = TERM, .kind = RAFT_ENTRY_COMMAND};
    const struct raft_entry entries[] = {
        command, command, command, command, {.term = 4, .kind = RAFT_ENTRY_NOOP}};
    struct raft_message append = {.kind = RAFT_MSG_APPEND,
                                  .from = 2,
                                  .term = 4,
                                  .previous_index = LAST,
                                  .previous_term = TERM,
                                  .commit_index = 8,
                                  .entries = entries,
                                  .entry_count = 5};
    (void)take(raft, append);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_PROBATION);
    append.commit_index = 9;
    assert_int_equal(take(raft, append).match_index, 9);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_NONE);
    raft_free(raft);
}

static void test_a_certain_loss_or_other_voters_allow_no_probation(void **)
{
    for (int is_lost = 0; is_lost <= 1; is_lost++) {
        struct raft *raft = rolled_back_new(3);
        answer(raft, 2, 7, true);
        answer(raft, 3, is_lost ? 7 : 8, is_lost);
        wait_long(raft);
        assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_STRANDED);
        assert_false(grants(raft, 9));
        raft_free(raft);
    }
}

static void test_a_moved_copy_notices_its_rollback_and_still_needs_a_vouch(void **)
{
    struct raft *raft = node_start(2, nullptr, true);
    const struct raft_bounds bounds = bound_of(1, 8, TERM);
    (void)ask(raft, 9, &bounds);
    answer(raft, 2, 8, true);
    wait_long(raft);
    assert_int_equal(raft_rollback(raft), RAFT_ROLLBACK_WAITING);

    (void)step(raft, (struct raft_input){.kind = RAFT_IN_VOUCH});
    assert_false(grants(raft, 8));
    wait_long(raft);
    assert_true(grants(raft, 8));
    raft_free(raft);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_a_missing_committed_entry_proves_a_rollback),
        cmocka_unit_test(test_an_uncommitted_match_counts_only_from_the_current_leader),
        cmocka_unit_test(test_only_the_leader_reports_bounds_of_its_term),
        cmocka_unit_test(test_no_log_below_a_known_bound_is_elected),
        cmocka_unit_test(test_the_stored_bound_protects_entries_that_the_store_lacks),
        cmocka_unit_test(test_a_probation_needs_every_voter_and_elects_the_best_log),
        cmocka_unit_test(test_one_of_two_voters_recovers_without_reusing_a_vote),
        cmocka_unit_test(test_a_certain_loss_or_other_voters_allow_no_probation),
        cmocka_unit_test(test_a_moved_copy_notices_its_rollback_and_still_needs_a_vouch),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
