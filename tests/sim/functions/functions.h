/* The workload `functions`: runs of the task pawl.code. */
#ifndef PAWL_SIM_FUNCTIONS_H
#define PAWL_SIM_FUNCTIONS_H

#include "tests/sim/actors/workload.h"
#include "tests/sim/overflow/overflow.h"

#define SIM_FUNCTION      "function"
#define SIM_FUNCTION_TYPE SIM_FUNCTION ":1.0.0"
#define SIM_JOB           "job" /* the same function with `mayFail`, and the prefix of its IDs */
#define SIM_JOB_TYPE      SIM_JOB ":1.0.0"
/* Prefixes of workflow IDs. The runs of other IDs are children. */
#define SIM_SAGA   "function-"
#define SIM_ENTITY "signalled-function-"
#define SIM_WIDE   "wide-function"

struct sim;

void workload_add_functions(struct workload *workload, const struct random *root,
                            const struct plan *plan);

static inline bool functions_is_turn(struct bytes type)
{
    return bytes_equal(type, BYTES_LITERAL(SIM_FUNCTION_TYPE)) ||
           bytes_equal(type, BYTES_LITERAL(SIM_JOB_TYPE)) ||
           bytes_equal(type, BYTES_LITERAL(SIM_MAILBOX_TYPE));
}

/* Adds the turn that the report of this assignment carries, if there is one. */
void functions_script(struct sim *sim, const struct msg_handout *handout,
                      struct step_script *script);
/* Answers a turn step of the workflow SIM_WIDE, or of one of its children. */
void functions_wide_script(struct sim *sim, const struct msg_handout *handout,
                           struct step_script *script);

#endif
