/* Answers and effects that wait. They leave in log order, from the leader of the deciding term,
 * while it still leads.
 */
#ifndef PAWL_NODE_REPLICA_OUTCOMES_H
#define PAWL_NODE_REPLICA_OUTCOMES_H

#include "node/replica/requests/types.h"
#include "node/replica/sessions/connections.h"
#include "workflow/engine.h"

struct partition;

/* A decided command until its answer and its effects may leave: they are encoded at once, so that
 * nothing else of the decision is kept. */
struct outcome {
    struct outcome *next;
    struct origin origin;
    uint64_t index; /* leaves when this is committed ... */
    uint64_t decided_us;
    uint64_t clock_us;    /* the same by the cluster's clock */
    uint64_t round;       /* ... and, when not 0, this read round is confirmed */
    struct buffer frames; /* the response, unless nobody asked, then each hand-out's */
    size_t response_bytes;
    struct share_claim share; /* of one without a log entry */
    struct outgoing {
        struct id128 session;
        uint64_t attachment; /* under which its frame is encoded */
        size_t bytes;
    } * handouts;
    size_t handout_count;
    struct decision_release *withdrawn; /* their sessions are told */
    size_t withdrawn_count;
    struct id128 *closed; /* runs that ended */
    size_t closed_count;
    struct list started; /* see injection.h */
    struct arena arena; /* of handouts, withdrawn, closed and started */
};

/* What leaves of a decision when index is committed, and round (0: none) confirmed. NULL: no
 * memory. */
struct outcome *outcome_new(struct partition *partition, struct origin origin,
                            const struct decision *decision, uint64_t index, uint64_t round);
/* It waits behind the others: of what was written, or (quiet) of what changed nothing. */
void outcomes_add(struct partition *partition, struct outcome *outcome_take);
/* Responds with `overflow` instead if the response exceeds its credential's share. */
void outcomes_add_quiet(struct partition *partition, struct outcome *outcome_take,
                        enum pawl_error overflow);
void outcomes_release(struct partition *partition);
/* This leader has just committed what an earlier one decided, possibly long ago. */
void outcomes_inherit(struct partition *partition);
/* Tells a decision which earlier ones have not left yet, and which have left late. */
void outcomes_describe(const struct partition *partition, struct command_context *context);
void outcomes_fail_all(struct partition *partition);
void outcomes_done(struct partition *partition);

#endif
