#include "node/replica/requests/outcomes.h"

#include <assert.h>
#include <stdlib.h>

#include "node/replica/base/mutant.h"
#include "node/replica/base/partition.h"
#include "node/replica/base/rounds.h"
#include "node/replica/base/tally.h"
#include "node/replica/chaos/injection.h"
#include "node/replica/consensus/window.h"
#include "node/replica/membership/cluster_version.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/reads.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/withdrawn.h"

/* Kept for decisions to come. */
enum { FREE_OUTCOMES_MAX = 1024, FREE_FRAMES_BYTES_MAX = 4096 };

static struct outcome *outcome_take(struct partition *partition)
{
    struct outcome *outcome = partition->outcomes.free_first;
    if (outcome == NULL)
        return calloc(1, sizeof *outcome);
    partition->outcomes.free_first = outcome->next;
    partition->outcomes.free_count--;
    return outcome;
}

static void outcome_done(struct outcome *outcome)
{
    arena_done(&outcome->arena);
    buffer_done(&outcome->frames);
    free(outcome);
}

static void outcome_free(struct partition *partition, struct outcome *outcome)
{
    if (partition->outcomes.free_count >= FREE_OUTCOMES_MAX) {
        outcome_done(outcome);
        return;
    }
    if (outcome->frames.capacity > FREE_FRAMES_BYTES_MAX)
        buffer_done(&outcome->frames);
    arena_reset(&outcome->arena);
    buffer_reset(&outcome->frames);
    outcome->next = partition->outcomes.free_first;
    partition->outcomes.free_first = outcome;
    partition->outcomes.free_count++;
}

static void encode_response(const struct partition *partition, struct outcome *outcome,
                            const struct decision *decision)
{
    struct pawl_diag space;
    struct reason reason = decision->reason;
    const struct bytes detail =
        decision->rejection == PAWL_OK
            ? (struct bytes){NULL, 0}
            : cluster_version_explain(partition, decision->rejection, &reason,
                                      bytes_string(decision->diag.text), &space);
    outcome->response_bytes = connection_encode_response(
        outcome->origin, decision->rejection, reason, detail, decision->answer, outcome->index,
        PAWL_E_UNKNOWN_OUTCOME, &outcome->frames);
}

static void encode_handout(const struct partition *partition, struct outcome *outcome,
                           const struct decision_handout *handout)
{
    struct outgoing *outgoing = &outcome->handouts[outcome->handout_count++];
    outgoing->session = handout->session;
    outgoing->bytes = handouts_encode(partition, handout, &outcome->frames, &outgoing->attachment);
}

/* Without memory they are not told; they report, and hear of it then. */
static void keep_withdrawn(struct outcome *outcome, const struct decision *decision)
{
    outcome->withdrawn =
        arena_array(&outcome->arena, decision->withdrawn_count, sizeof *outcome->withdrawn);
    for (size_t i = 0; outcome->withdrawn != NULL && i < decision->release_count; i++)
        if (decision->releases[i].is_withdrawn)
            outcome->withdrawn[outcome->withdrawn_count++] = decision->releases[i];
}

struct outcome *outcome_new(struct partition *partition, struct origin origin,
                            const struct decision *decision, uint64_t index, uint64_t round)
{
    const size_t closed_bytes = decision->closed_count * sizeof *decision->closed;
    struct outcome *outcome = outcome_take(partition);
    if (outcome == NULL)
        return NULL;
    *outcome = (struct outcome){.origin = origin,
                                .index = index,
                                .decided_us = partition->replica->now_us,
                                .clock_us = timekeeper_now_us(partition),
                                .round = round,
                                .frames = outcome->frames,
                                .closed_count = decision->closed_count,
                                .arena = outcome->arena};
    outcome->frames.limit = SIZE_MAX; /* each frame has its own */
    outcome->handouts =
        arena_array(&outcome->arena, decision->handout_count, sizeof *outcome->handouts);
    outcome->closed = arena_room(&outcome->arena, closed_bytes);
    if ((outcome->handouts == NULL && decision->handout_count > 0) ||
        (outcome->closed == NULL && closed_bytes > 0)) {
        outcome_done(outcome);
        return NULL;
    }
    if (origin.connection != 0)
        encode_response(partition, outcome, decision);
    for (size_t i = 0; i < decision->handout_count; i++)
        encode_handout(partition, outcome, &decision->handouts[i]);
    if (closed_bytes > 0)
        memcpy(outcome->closed, decision->closed, closed_bytes);
    if (decision->withdrawn_count > 0)
        keep_withdrawn(outcome, decision);
    if (partition->replica->options.chaos.ask != NULL)
        outcome->started = injection_decided(partition, decision, &outcome->arena);
    return outcome;
}

static void append_to(struct outcome_queue *queue, struct outcome *outcome)
{
    if (queue->first == NULL)
        queue->last_next = &queue->first;
    outcome->next = NULL;
    *queue->last_next = outcome;
    queue->last_next = &outcome->next;
}

void outcomes_add(struct partition *partition, struct outcome *outcome)
{
    append_to(&partition->outcomes.decided, outcome);
}

void outcomes_add_quiet(struct partition *partition, struct outcome *outcome,
                        enum pawl_error overflow)
{
    struct share_holder *holder = connection_holder(partition->replica, outcome->origin.connection);
    if (share_take(&outcome->share, holder, POOL_RESPONSES,
                   sizeof *outcome + outcome->frames.capacity)) {
        append_to(&partition->outcomes.quiet, outcome);
        return;
    }
    connection_respond(partition->replica, outcome->origin, overflow, bytes_of(NULL, 0),
                       bytes_of(NULL, 0), 0);
    outcome_free(partition, outcome);
}

static struct outcome *take_first(struct outcome_queue *queue)
{
    struct outcome *outcome = queue->first;
    queue->first = outcome->next;
    return outcome;
}

/* The next frame of so many bytes; *at moves behind it. */
static struct bytes frame_take(const uint8_t **at, size_t bytes)
{
    const uint8_t *begin = *at;
    *at += bytes;
    return bytes_of(begin, bytes);
}

static void leave(struct partition *partition, struct outcome *outcome)
{
    const uint8_t *at = outcome->frames.data;
    if (outcome->started.count > 0)
        injection_committed(partition, outcome->started);
    if (outcome->origin.connection != 0)
        connection_respond_with(partition->replica, outcome->origin,
                                frame_take(&at, outcome->response_bytes));
    for (size_t i = 0; i < outcome->withdrawn_count; i++)
        withdrawn_tell(partition, &outcome->withdrawn[i]);
    for (size_t i = 0; i < outcome->handout_count; i++) {
        const struct outgoing *handout = &outcome->handouts[i];
        handouts_send(partition, handout->session, handout->attachment,
                      frame_take(&at, handout->bytes));
    }
    for (size_t i = 0; i < outcome->closed_count; i++)
        reads_run_closed(partition, outcome->closed[i], outcome->index);
    outcome_free(partition, outcome);
}

/* An entry belongs to the last stall if it was decided before that began to end. */
static void lateness_note(struct partition *partition, const struct outcome *outcome)
{
    struct outcomes *outcomes = &partition->outcomes;
    if (!wf_commit_is_late(partition->replica->now_us - outcome->decided_us))
        return;

    outcomes->late.until_us = timekeeper_now_us(partition);
    if (outcome->clock_us < outcomes->late.first_us)
        return;
    outcomes->late.from_us = outcome->clock_us;
    outcomes->late.first_us = outcomes->late.until_us;
}

/* A worker has lost an assignment that is older than a lease. */
void outcomes_inherit(struct partition *partition)
{
    struct outcomes *outcomes = &partition->outcomes;
    const uint64_t now_us = timekeeper_now_us(partition);
    const uint64_t lease_us = (uint64_t)SESSION_LEASE_MS * 1000;

    outcomes->late.from_us = now_us > lease_us ? now_us - lease_us : 0;
    outcomes->late.first_us = outcomes->late.until_us = now_us;
}

void outcomes_describe(const struct partition *partition, struct command_context *context)
{
    const struct outcomes *outcomes = &partition->outcomes;
    const struct outcome *oldest = outcomes->decided.first;

    context->uncommitted_us = oldest != NULL ? oldest->clock_us : context->now_us;
    context->late_from_us = outcomes->late.from_us;
    context->late_until_us = outcomes->late.until_us;
}

void outcomes_release(struct partition *partition)
{
    struct outcome_queue *decided = &partition->outcomes.decided;
    struct outcome_queue *quiet = &partition->outcomes.quiet;
    const uint64_t committed =
        NODE_MUTANT(ANSWER_BEFORE_COMMIT) ? UINT64_MAX : partition->window.applied_index;
    while (decided->first != NULL && decided->first->index <= committed) {
        tally_answered(partition, decided->first->decided_us);
        lateness_note(partition, decided->first);
        leave(partition, take_first(decided));
    }
    while (quiet->first != NULL && quiet->first->index <= committed &&
           quiet->first->round <= partition->rounds.confirmed) {
        share_release(&quiet->first->share);
        leave(partition, take_first(quiet));
    }
}

static void fail_queue(struct partition *partition, struct outcome_queue *queue,
                       enum pawl_error error)
{
    while (queue->first != NULL) {
        struct outcome *outcome = take_first(queue);
        share_release(&outcome->share);
        connection_respond(partition->replica, outcome->origin, error, (struct bytes){NULL, 0},
                           (struct bytes){NULL, 0}, 0);
        outcome_free(partition, outcome);
    }
}

void outcomes_fail_all(struct partition *partition)
{
    fail_queue(partition, &partition->outcomes.decided, PAWL_E_UNKNOWN_OUTCOME);
    fail_queue(partition, &partition->outcomes.quiet, PAWL_E_UNKNOWN_OUTCOME);
}

void outcomes_done(struct partition *partition)
{
    while (partition->outcomes.free_first != NULL) {
        struct outcome *outcome = partition->outcomes.free_first;
        partition->outcomes.free_first = outcome->next;
        outcome_done(outcome);
    }
}
