/* Queries that the replica loop answers itself, under the guard (base/guard.h). A failed assertion
 * makes them return PAWL_E_INTERNAL. */
#ifndef PAWL_NODE_REPLICA_REQUESTS_LOOP_QUERY_H
#define PAWL_NODE_REPLICA_REQUESTS_LOOP_QUERY_H

#include "node/store/memory/memory.h"
#include "proto/base/reason.h"
#include "proto/messages/requests.h"

struct job;
struct partition;
struct reading;

/* The caller sets the first three members. The results live in the replica's scratch arena. */
struct loop_query {
    struct partition *partition;
    enum request_kind kind;
    struct bytes body;
    struct bytes answer;
    struct pawl_diag diag;
    struct reason reason;
    struct id128 run;
    struct memory_reader reader;
    enum pawl_error error;
};

/* Answers from the committed rows in memory. Errors are those of wf_query. */
MUST_USE enum pawl_error loop_query_memory(struct loop_query *query);
/* Completes the answer to REQUEST_WHY, of which the reader thread has found the stored part, with
 * what the leader knows about workers. */
MUST_USE enum pawl_error loop_query_why(struct loop_query *query, struct bytes found);
/* The run that the query is about stands in the store as it stands in memory: its rows change only
 * together with its header, which was got or missed. Behind an id that was missed, a workflow's or
 * that of the request which serves as one, may be any run. */
bool loop_query_is_settled(const struct partition *partition, const struct memory_reader *reader);
/* Whether an answer that was read from the store alone, for that reason, must be read again. It
 * lists unknown steps, and those of descendants change without the run's header. */
bool loop_query_is_stale(const struct reading *reading, const struct job *job);

#endif
