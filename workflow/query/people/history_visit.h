/* Reads the history of a run from its end, within the bounds of one query. */
#ifndef PAWL_WORKFLOW_QUERY_HISTORY_VISIT_H
#define PAWL_WORKFLOW_QUERY_HISTORY_VISIT_H

#include "workflow/query/scan/answer.h"

struct history_visit {
    /* The record lasts only for the call. */
    enum pawl_error (*visit)(struct query *query, const struct journal_record *record,
                             struct history_visit *visit);
    void *state;
    bool is_done;      /* `visit` sets it to read no older record */
    bool is_truncated; /* the history is too long, or no longer complete */
    size_t bytes;      /* of the records that were read */
};

MUST_USE enum pawl_error history_visit_run(struct query *query, const struct query_run *run,
                                           struct history_visit *visit);

#endif
