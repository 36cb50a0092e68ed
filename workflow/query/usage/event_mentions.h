/* The file IDs that a namespace's kept events may contain, for the sweep of stored files. */
#ifndef PAWL_WORKFLOW_QUERY_USAGE_EVENT_MENTIONS_H
#define PAWL_WORKFLOW_QUERY_USAGE_EVENT_MENTIONS_H

#include "workflow/query/scan/answer.h"

/* Answers REQUEST_QUOTAS with `has_details`. client/event_mentions.h describes the answer. */
MUST_USE enum pawl_error query_event_mentions(struct query *query, const struct msg_list *list,
                                              struct bytes *answer_out);

#endif
