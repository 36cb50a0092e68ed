/* Evaluating the expressions of a definition for a run. One that fails, or passes a limit, is a
 * fault. */
#ifndef PAWL_WORKFLOW_RUN_EVALUATE_H
#define PAWL_WORKFLOW_RUN_EVALUATE_H

#include "workflow/run/eval/run.h"

/* Where something is evaluated. */
struct place {
    const struct token *token;
    const struct task_frame *frame; /* of the token */
    struct bytes dot;
    struct bytes output; /* $output; empty: not there */
    struct bytes error;  /* being looked at; empty: none is */
    uint32_t error_slot; /* variable that holds it; 0: none does */
};

/* `.` is the frame's input. */
MUST_USE enum pawl_error wf_place_of_input(struct decide *decide, struct run *run,
                                           const struct token *token,
                                           const struct task_frame *frame, struct place *place_out);
/* Neither null nor false. */
MUST_USE enum pawl_error wf_evaluate_truth(struct decide *decide, struct run *run,
                                           const struct place *place,
                                           const struct expression *expression, bool *truth_out);
MUST_USE enum pawl_error wf_render(struct decide *decide, struct run *run,
                                   const struct place *place, const struct template *template,
                                   struct bytes *value_out);
/* What fits no schema is a fault. schema: of a task, or empty; what: "input". */
MUST_USE enum pawl_error wf_schema_hold(struct decide *decide, const struct run *run,
                                        struct bytes schema, struct bytes value, const char *what);
/* 0 when an expression gives a negative one. */
MUST_USE enum pawl_error wf_duration(struct decide *decide, struct run *run,
                                     const struct place *place, const struct duration *duration,
                                     uint64_t *us_out);

#endif
