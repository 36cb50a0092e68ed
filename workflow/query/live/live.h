/* What the rows say to the leader, which joins it with the chunks in its memory for a reader that
 * follows a workflow. */
#ifndef PAWL_WORKFLOW_QUERY_LIVE_H
#define PAWL_WORKFLOW_QUERY_LIVE_H

#include "proto/base/arena.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/rows.h"

/* The engine answers FOLLOW with a map:
 *
 *     outcome    the answer to AWAIT
 *     first      binary: the run with which the continuations began
 *     assigned   binary: the index and the ordinal of each assignment's fence, big-endian
 *     state, or oversizedState, if a function exposes one
 */
enum { LIVE_ASSIGNMENT_BYTES = 12 };

/* A run that has started the attempt's run, or one of its ancestors, as a child to wait for. */
struct live_ancestor {
    struct id128 run, first;
};

struct live_attempt {
    struct id128 run, first;
    uint32_t step, attempt;
    struct bytes name, type, workflow_id;

    /* The parent comes first. They end before another namespace, or a run that was deleted. */
    const struct live_ancestor *ancestors;
    size_t ancestor_count;
};

/* Describes the attempt that a session holds under a fence. It borrows from the view and the
 * arena. Returns PAWL_E_NOT_FOUND if the session does not hold it, or PAWL_E_NOT_LOADED. */
MUST_USE enum pawl_error wf_live_attempt(const struct view *view, struct id128 session,
                                         const struct msg_fence *fence, struct arena *arena,
                                         struct live_attempt *attempt_out);

/* Private to the queries. */
struct query;
struct query_run;
struct id128 query_first_run(const struct query_run *run);
MUST_USE enum pawl_error query_live(struct query *query, const struct query_run *run,
                                    struct bytes outcome, struct bytes *answer_out);

#endif
