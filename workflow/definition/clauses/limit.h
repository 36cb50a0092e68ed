/* What limits the steps of a type, as people write it:
 *
 *   running: 20        at once            rate: 100/s   in a while      burst: 10   of them at once
 *   breaker: {failures: 50%, window: 30s, wait: 10s, slow: 2s, probes: 1, least: 10, errors: [...]}
 *   key: .customer     an expression over the arguments of a step: its queue
 *   each: {...}        running, rate, burst and breaker of each key
 *   keys: {acme: {weight: 3, running: 5}}   what is different for some
 */
#ifndef PAWL_WORKFLOW_DEFINITION_LIMIT_H
#define PAWL_WORKFLOW_DEFINITION_LIMIT_H

#include "workflow/definition/read/node.h"
#include "workflow/gate/gate.h"

struct compile;

/* Fills the rules, the key and the document; all of it lies in the document and the arena.
 * PAWL_E_INVALID says what is wrong. */
MUST_USE enum pawl_error limit_read(struct bytes document, struct arena *arena,
                                    struct limit *limit_out, struct pawl_diag *diag);
/* The same of what was taken before: checks that came later do not refuse it. */
MUST_USE enum pawl_error limit_load(struct bytes document, struct arena *arena,
                                    struct limit *limit_out, struct pawl_diag *diag);
/* What the value of a definition declares: such documents by their step types. */
struct bytes limits_declared(struct bytes definition);
/* Returns the document of its `runLimit`, or no bytes. */
struct bytes run_limit_declared(struct bytes definition);
/* Reads a limit on runs. It has no rate and no breaker, but can have `each.runningFrom`. */
MUST_USE enum pawl_error run_limit_read(struct bytes document, struct arena *arena,
                                        struct limit *limit_out, struct pawl_diag *diag);
/* Check them, when its tasks have been read. */
MUST_USE enum pawl_error compile_limits(struct compile *compile);
/* The key that a text stands for, whether a step has it or a person names it: LIMIT_KEY_BYTES_MAX
 * at most, and no NUL. A key stands for itself. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error limit_key_fit(struct bytes text, struct arena *arena,
                                       struct bytes *key_out);
/* The same of any value; no bytes: it stands for none. */
MUST_USE enum pawl_error limit_key_of(struct bytes value, struct arena *arena,
                                      struct bytes *key_out);

/* ---- what quotas are written with, too ---- */

/* "10", and where it ends. False: no number from 1 to a million. */
bool limit_number_take(struct bytes *text, uint32_t *number_out);
/* From 1 to max. PAWL_E_INVALID, like the next. */
MUST_USE enum pawl_error limit_count_read(const struct compile *compile, struct bytes node,
                                          const char *what, int64_t max, uint32_t *count_out);
/* "100/s", "5/10m" */
MUST_USE enum pawl_error limit_rate_read(const struct compile *compile, struct bytes node,
                                         struct gate_rule *rule);

#endif
