/* Converts the rows that a release with store format 4 wrote. Most of them are still valid. These
 * are not:
 *
 * 1. Ready steps were in table 7, without a namespace.
 * 2. A paused run did not name its incident, and open incidents were not indexed.
 * 3. Errors were caught by other rules, so each definition is marked to keep them.
 */
#ifndef PAWL_WORKFLOW_FORMAT_4_H
#define PAWL_WORKFLOW_FORMAT_4_H

#include "proto/base/arena.h"
#include "proto/messages/rows.h"

/* Returns in `arena` the writes that bring the rows of `view` to the current format, ascending by
 * table and key. Returns PAWL_E_CORRUPT if a row is malformed, or the error of a definition that
 * this release cannot compile. */
MUST_USE enum pawl_error wf_format_4_convert(const struct view *view, struct arena *arena,
                                             const struct row_write **writes_out,
                                             size_t *write_count_out, struct pawl_diag *diag);

#endif
