/* The open incidents of one cause, grouped by their error. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_CAUSE_ERRORS_H
#define PAWL_WORKFLOW_QUERY_SCAN_CAUSE_ERRORS_H

#include "workflow/query/scan/answer.h"

/* Finds whether `id` is the incident's cause, or the part of that cause with its error. */
MUST_USE enum pawl_error cause_selects(const struct query *query, uint64_t id,
                                       const struct incident_place *place, bool *selects_out);
/* Packs the pair `errors` for up to `max` incidents whose keys in TABLE_STOPPED start with
 * `prefix`, and counts them. Only the most frequent errors are listed. */
MUST_USE enum pawl_error cause_errors_pack(struct query *query, struct bytes prefix, uint32_t max,
                                           uint32_t *count_out);

#endif
