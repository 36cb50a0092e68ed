/* The open incidents of one cause, grouped by their error. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_CAUSE_ERRORS_H
#define PAWL_WORKFLOW_QUERY_SCAN_CAUSE_ERRORS_H

#include "workflow/filter/error_group.h"
#include "workflow/query/scan/answer.h"

/* Holds one run at a time, however many it reads. Set `query`, and free `arena` afterwards. */
struct incident_reader {
    const struct query *query;
    struct arena arena;
    struct query_run run;
};

/* Finds whether `id` is the incident's cause, or the part of that cause with its error. */
MUST_USE enum pawl_error cause_selects(struct incident_reader *reader, uint64_t id,
                                       const struct incident_place *place, bool *selects_out);
/* Appends the error's pairs to an open map. */
void grouped_error_pack(struct buffer *out, const struct grouped_error *error);
/* Packs the pair `errors` for up to `max` incidents whose keys in TABLE_STOPPED start with
 * `prefix`, and counts them. Only the most frequent errors are listed. */
MUST_USE enum pawl_error cause_errors_pack(struct query *query, struct bytes prefix, uint32_t max,
                                           uint32_t *count_out);

#endif
