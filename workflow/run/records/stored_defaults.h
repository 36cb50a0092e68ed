/* Keeps the defaults of a stored version the same for every release that reads its row.
 *
 * A row without the key `defaults` is standard, as it was when 0.8.0 wrote it, unless it has
 * `is_safe_by_default`. A node of 0.8.0 knows neither that field nor `defaults: standard`. So below
 * LEVEL_SAFE_BY_DEFAULT, a safe version is stored with `defaults: safe`, and a standard one without
 * the key. */
#ifndef PAWL_WORKFLOW_RUN_RECORDS_STORED_DEFAULTS_H
#define PAWL_WORKFLOW_RUN_RECORDS_STORED_DEFAULTS_H

#include "workflow/definition/definition.h"
#include "workflow/run/decision/decide.h"

/* Sets the value and the defaults in the row of a new version. */
MUST_USE enum pawl_error wf_defaults_store(struct decide *decide,
                                           const struct definition *definition,
                                           struct definition_row *row);
/* Finds whether the row holds this definition, however each of them spells its defaults. */
MUST_USE enum pawl_error wf_version_is_same(struct decide *decide, const struct definition_row *row,
                                            const struct definition *definition, bool *is_same_out);
/* Warns if the definition has no `defaults`, and a version without that key is standard: its own
 * row, `existing`, or else the latest version. The text stays empty if there is no warning. */
MUST_USE enum pawl_error wf_defaults_warn(struct decide *decide,
                                          const struct definition *definition,
                                          const struct definition_row *existing,
                                          struct definition_warning *warning_out);

#endif
