/* The holders of credentials: whom a form offers, and whom a human task reaches. */
#ifndef PAWL_WORKFLOW_QUERY_DIRECTORY_H
#define PAWL_WORKFLOW_QUERY_DIRECTORY_H

#include "workflow/query/scan/answer.h"
#include "workflow/run/state/human.h"

struct directory {
    const struct directory_entry *first;
    bool is_complete; /* false: the cluster has more credentials than one query reads */
};

MUST_USE enum pawl_error directory_read(struct query *query, struct directory *directory_out);
/* Returns true if it is certain that only an administrator could complete the task. */
bool directory_lacks_candidate(const struct directory *directory, const struct run_row *run,
                               const struct human_task *task);
/* Packs a form. If a field has `x-person`, the form gets the names to offer as `x-people`. If a
 * field takes `email`, which may be empty, the form gets that address as `x-requester-email`. */
MUST_USE enum pawl_error directory_form_pack(struct query *query, struct bytes space,
                                             struct bytes form, struct bytes email);

#endif
