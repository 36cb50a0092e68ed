/* Authoring without a cluster: the logic that `pawl def`, `pawl expr` and the gateway's authoring
 * routes share. The callers supply all texts; nothing here fetches or prints. */
#ifndef PAWL_CLIENT_AUTHORING_H
#define PAWL_CLIENT_AUTHORING_H

#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/expression/expression.h"
#include "workflow/trial/play.h"

/* Calls definition_lint with all task kinds and this machine's time zones. `functions` is a map of
 * remote functions, or empty. */
MUST_USE enum pawl_error authoring_lint(struct bytes source, struct bytes functions,
                                        struct arena *arena, struct findings *findings_out,
                                        struct definition **definition_out);

/* Appends the JSON Schema of definitions as a value. */
MUST_USE enum pawl_error authoring_schema(struct buffer *value_out, struct pawl_diag *diag);

/* Passes each output to `each`, under the limits that a node applies to a heavy expression. */
MUST_USE enum pawl_error authoring_evaluate(const struct expression *expression, struct bytes input,
                                            const struct bytes *variables, expression_each each,
                                            void *user, struct pawl_diag *diag);

/* Returns PAWL_E_INVALID if `text` is a definition, which would otherwise be reported as a
 * scenario file with several errors. */
MUST_USE enum pawl_error authoring_expect_scenarios(struct bytes text, struct pawl_diag *diag);

/* Runs one scenario and appends its failures to `findings`, which must be the list that the
 * scenarios were read with. The result lives in that list's arena. Returns PAWL_OK or
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error authoring_run_scenario(const struct scenarios *scenarios, size_t number,
                                                struct findings *findings,
                                                struct played *played_out);

#endif
