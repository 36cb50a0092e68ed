/* The doubts that an operator has accepted: for the next move of one token, or for a version.
 *
 * A version's answers are one row of TABLE_META, which is read only when a run has a doubt. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_ANSWERS_H
#define PAWL_WORKFLOW_RUN_WARNINGS_ANSWERS_H

#include "workflow/run/eval/run.h"

bool wf_token_has_accepted(const struct token *token, uint64_t id);
MUST_USE enum pawl_error wf_version_has_accepted(struct decide *decide, const struct run *run,
                                                 uint64_t id, bool *has_accepted_out);

/* Stores the answer of decide->command, a retry, or rejects it if the check does not allow it. */
MUST_USE enum pawl_error wf_answer_store(struct decide *decide, const struct run *run,
                                         struct token *token, const struct doubt *doubt);
/* For a version that is being deleted. `version_key` is that of its row. */
MUST_USE enum pawl_error wf_answers_delete(struct decide *decide, struct bytes version_key);

/* The token has done what its answers were for. */
static inline void wf_answers_forget(struct token *token)
{
    token->row.accepted.size = 0;
    token->resolved_doubt = 0;
}

#endif
