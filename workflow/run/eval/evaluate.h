/* Evaluating the expressions of a definition for a run. One that fails, or passes a limit, is a
 * fault. */
#ifndef PAWL_WORKFLOW_RUN_EVALUATE_H
#define PAWL_WORKFLOW_RUN_EVALUATE_H

#include "workflow/run/eval/run.h"
#include "workflow/run/state/value.h"

/* Expressions over an input or a variable of this size are evaluated in the run's series. */
enum { SERIES_BYTES_MIN = 4096 };
_Static_assert((int)LAZY_BYTES_MIN >= (int)SERIES_BYTES_MIN,
               "only a series takes a deferred input");

struct join_observer;

/* Where something is evaluated. */
struct place {
    const struct token *token;
    const struct task_frame *frame; /* of the token */
    struct bytes dot;               /* data NULL: deferred, see wf_place_dot */
    uint32_t dot_number;            /* of the run's value that `dot` is; 0: unknown */
    struct bytes output;            /* $output; empty: not there */
    struct bytes error;             /* being looked at; empty: none is */
    bool is_inside;                 /* $context is that of the frame's item or branch */
    bool is_merge;                  /* of contexts; see `compares_handles` in expression.h */
    uint32_t error_slot;            /* variable that holds it; 0: none does */
    const struct bytes *kept; /* by slot: variables of a task that the run has left; may be NULL */
    struct join_observer *joins; /* sees the parts of what wf_render makes; may be NULL */
};

MUST_USE enum pawl_error wf_variable_get(struct decide *decide, struct run *run,
                                         const struct place *place, uint32_t slot,
                                         struct bytes *out);
/* `.` is the frame's input. It may stay deferred, as with wf_place_dot. */
MUST_USE enum pawl_error wf_place_of_input(struct decide *decide, struct run *run,
                                           const struct token *token,
                                           const struct task_frame *frame, struct place *place_out);
/* Sets `.` to a value of the run. A large one may stay deferred, so only the functions of this file
 * may use the place. */
MUST_USE static inline enum pawl_error wf_place_dot(struct decide *decide, struct run *run,
                                                    uint32_t number, struct place *place)
{
    place->dot = bytes_of(NULL, 0);
    place->dot_number = number;
    return run->series == NULL ? wf_value_get_lazily(decide, run, number, &place->dot) : PAWL_OK;
}
/* Renders a template as a new value of the run, which may be deferred. */
MUST_USE enum pawl_error wf_render_value(struct decide *decide, struct run *run,
                                         const struct place *place, const struct template *template,
                                         uint32_t *number_out);
/* Neither null nor false. */
MUST_USE enum pawl_error wf_evaluate_truth(struct decide *decide, struct run *run,
                                           const struct place *place,
                                           const struct expression *expression, bool *truth_out);
/* Renders a value that the engine reads or publishes. A large member in it stops the run. */
MUST_USE enum pawl_error wf_render(struct decide *decide, struct run *run,
                                   const struct place *place, const struct template *template,
                                   struct bytes *value_out);
/* Renders data of the run, which can contain large members. */
MUST_USE enum pawl_error wf_render_data(struct decide *decide, struct run *run,
                                        const struct place *place, const struct template *template,
                                        struct bytes *value_out);
/* Renders the `with` of a step of that type, and finds the flaws in a connector's arguments. */
MUST_USE enum pawl_error wf_arguments_render(struct decide *decide, struct run *run,
                                             const struct place *place, struct bytes type,
                                             const struct template *with,
                                             struct bytes *arguments_out, struct flaws *flaws_out);
/* What fits no schema is a fault. schema: of a task, or empty; what: "input". */
MUST_USE enum pawl_error wf_schema_hold(struct decide *decide, struct run *run, struct bytes schema,
                                        struct bytes value, const char *what);
/* 0 when an expression gives a negative one. */
MUST_USE enum pawl_error wf_duration(struct decide *decide, struct run *run,
                                     const struct place *place, const struct duration *duration,
                                     uint64_t *us_out);
/* The same for a value that an expression has given. */
MUST_USE enum pawl_error wf_duration_read(struct decide *decide, struct bytes value,
                                          uint64_t *us_out);

#endif
