/* What a namespace's quota allows (docs/guides/rate-limits.md). Where there is none, nothing is
 * refused and nothing written. A refusal says which part of the quota it is: to people in the diag,
 * and to programs as the decision's answer. */
#ifndef PAWL_WORKFLOW_RUN_QUOTA_H
#define PAWL_WORKFLOW_RUN_QUOTA_H

#include "workflow/run/decision/decide.h"

/* PAWL_E_NOT_FOUND: it has none. */
MUST_USE enum pawl_error wf_quota_get(struct decide *decide, struct bytes namespace_name,
                                      struct quota_row *row_out);
MUST_USE enum pawl_error wf_quota_put(struct decide *decide, struct bytes namespace_name,
                                      const struct quota_row *row);

/* The header of a run is about to be written with that size, or to be deleted as forgotten. */
MUST_USE enum pawl_error wf_quota_count(struct decide *decide, struct id128 run,
                                        const struct run_row *header, size_t header_bytes,
                                        bool is_new);

/* Sets the answer of a rejection. until_us is 0 if it is unknown when a retry can succeed. */
MUST_USE enum pawl_error wf_quota_answer(struct decide *decide, const char *quota, uint64_t most,
                                         uint64_t until_us);

/* The run of decide->command, a start, may begin; it has its share of the rate from now on.
 * PAWL_E_QUOTA, PAWL_E_QUOTA_PAYLOAD. */
MUST_USE enum pawl_error wf_quota_start(struct decide *decide, struct bytes namespace_name);
/* A run that has failed may be open again. PAWL_E_QUOTA. */
MUST_USE enum pawl_error wf_quota_reopen(struct decide *decide, struct bytes namespace_name);
/* A value from outside may come in. what: as "the event". PAWL_E_QUOTA_PAYLOAD. */
MUST_USE enum pawl_error wf_quota_payload(struct decide *decide, struct bytes namespace_name,
                                          const char *what, struct bytes value);
/* The upload of a large member may start. PAWL_E_QUOTA, PAWL_E_QUOTA_PAYLOAD. */
MUST_USE enum pawl_error wf_quota_upload(struct decide *decide, struct bytes namespace_name,
                                         size_t bytes);
/* Like wf_quota_payload, of all that a person gives to a run with decide->command. */
MUST_USE enum pawl_error wf_quota_given(struct decide *decide, struct bytes namespace_name);

/* Of a start that was refused with PAWL_E_QUOTA, and that no client waits for: it is given up. */
MUST_USE enum pawl_error wf_quota_miss(struct decide *decide, struct bytes namespace_name);
/* Or it is tried again then: behind all others that wait, or at latest_us. */
MUST_USE enum pawl_error wf_quota_wait(struct decide *decide, struct bytes namespace_name,
                                       uint64_t latest_us, uint64_t *again_us_out);

#endif
