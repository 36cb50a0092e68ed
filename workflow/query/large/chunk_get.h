/* Reads the chunks of large members. */
#ifndef PAWL_WORKFLOW_QUERY_LARGE_CHUNK_GET_H
#define PAWL_WORKFLOW_QUERY_LARGE_CHUNK_GET_H

#include "workflow/query/scan/answer.h"

/* Answers the requests whose body is a struct msg_chunk_get. It needs the view of a snapshot.
 * `run_out` may be null. */
MUST_USE enum pawl_error query_chunk(struct query *query, enum request_kind kind, struct bytes body,
                                     struct bytes *answer_out, struct id128 *run_out);

#endif
