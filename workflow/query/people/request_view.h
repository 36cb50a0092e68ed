/* A request, as far as each audience may see it. The definition decides that for all but operators,
 * who can read the whole run anyway. */
#ifndef PAWL_WORKFLOW_QUERY_REQUEST_VIEW_H
#define PAWL_WORKFLOW_QUERY_REQUEST_VIEW_H

#include "workflow/query/scan/answer.h"
#include "workflow/run/forms/revision.h"
#include "workflow/run/state/human.h"

enum audience {
    AUDIENCE_LIST, /* the requester, in the list of their requests */
    AUDIENCE_REQUESTER,
    AUDIENCE_CANDIDATE, /* of one of the run's open tasks */
    AUDIENCE_DECIDER,   /* has completed one of its tasks */
    AUDIENCE_OPERATOR,
};

/* Returns no bytes if the run is no request, or if a candidate may see nothing of it. `viewer`
 * is NULL for an operator. The caller has checked that the viewer is that audience. */
MUST_USE enum pawl_error request_view_make(struct query *query, const struct query_run *run,
                                           enum audience audience, const struct task_viewer *viewer,
                                           struct bytes *view_out);
/* The same for a past decider, with the fields as the decision has left them. */
MUST_USE enum pawl_error request_view_of_decider(struct query *query, const struct query_run *run,
                                                 const struct task_viewer *viewer,
                                                 const struct human_task *decided,
                                                 struct bytes *view_out);

/* Finds the request's part of the page of each of the run's tasks. */
MUST_USE enum pawl_error request_page_find(struct query *query, const struct query_run *run,
                                           struct task_page *page_out);

/* Finds the array of decisions that the request's page shows. It has no bytes if there is none. */
MUST_USE enum pawl_error request_decisions_find(struct query *query, const struct query_run *run,
                                                struct bytes *decisions_out);

/* What a list says about a request, and what a search reads of it. */
struct request_brief {
    struct bytes title, requester;
    struct bytes fields, schemas, outcome; /* maps; empty unless the fields were asked for */
    size_t read_bytes;                     /* of the history */
};
/* For a candidate, or the decider of a task that is not NULL. All of it is empty if they may not
 * see the request's page. */
MUST_USE enum pawl_error request_brief_find(struct query *query, const struct query_run *run,
                                            const struct human_task *decided, bool wants_fields,
                                            struct request_brief *brief_out);
MUST_USE enum pawl_error request_brief_of_requester(struct query *query,
                                                    const struct query_run *run,
                                                    struct request_brief *brief_out);

#endif
