/* Limits that definitions declare for the types of their steps.
 *
 * 1. A type has one set of limits, whoever calls it. Its row lists what the newest release of each
 * definition declares, and the last of them holds.
 * 2. What a person has set holds before them all, over any deployment, until he removes it.
 * 3. No other rules end a pause, whoever brings or removes them.
 */
#ifndef PAWL_WORKFLOW_RUN_DECLARED_H
#define PAWL_WORKFLOW_RUN_DECLARED_H

#include "workflow/definition/definition.h"
#include "workflow/run/throttle/queue.h"

/* The rules are those of this document from now on; pauses stay. PAWL_E_INVALID: it is none. */
MUST_USE enum pawl_error wf_rules_take(struct decide *decide, struct bytes document,
                                       struct queues *queues);
/* The same of what was declared last, or of nothing. */
MUST_USE enum pawl_error wf_rules_take_declared(struct decide *decide, struct queues *queues);
/* Returns the type of the limit on the definition's runs. */
struct bytes wf_run_limit_name(struct decide *decide, const struct definition *definition);
/* The definition is the newest release now. before: the version that was the newest; or empty. */
MUST_USE enum pawl_error
wf_limits_declare(struct decide *decide, const struct definition *definition, struct bytes before);
/* Who else says otherwise of a type that the definition limits by this document, as a sentence;
 * an empty one: nobody. */
MUST_USE enum pawl_error wf_limits_dissent(struct decide *decide,
                                           const struct definition *definition, struct bytes type,
                                           struct bytes document,
                                           struct definition_warning *dissent_out);

#endif
