/* The entries of a person's lists of tasks and decisions, and the search among them.
 *
 * A match tells the viewer that a word occurs. A search therefore reads only what the viewer can
 * see anyway: the page of an open task, or that of a decision. */
#ifndef PAWL_WORKFLOW_QUERY_TASK_SEARCH_H
#define PAWL_WORKFLOW_QUERY_TASK_SEARCH_H

#include "workflow/query/people/task_view.h"
#include "workflow/query/people/word_search.h"

/* Packs a task of which the viewer is a candidate, if it matches. */
MUST_USE enum pawl_error task_search_open(struct query *query, struct word_search *search,
                                          struct open_task *found, bool *is_packed_out);
/* Packs a task that the viewer has decided, if it matches and its run still exists. */
MUST_USE enum pawl_error task_search_decided(struct query *query, struct word_search *search,
                                             struct id128 run, uint32_t number,
                                             bool *is_packed_out);
/* Packs a task that the viewer has completed, with the page of its request. PAWL_E_NOT_FOUND. */
MUST_USE enum pawl_error task_decided_show(struct query *query, const struct msg_tasks *asked,
                                           struct id128 run, uint32_t number);

#endif
