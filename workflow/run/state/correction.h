/* Corrections: what a person has changed of the data of a task holds in every attempt of the tries
 * around it, although each makes that data anew.
 *
 * 1. A correction is of one visit of one task, by the name that it has in every version.
 * 2. They are one value of the run, an object: `items` of the workflow's own frame, in every token.
 * 3. What a person says later of a task, or of one around it, takes the place of what was said of
 * the same keys before; a whole input takes the place of all that.
 * 4. Outside of a try only arguments are kept that the input knows nothing of: another version may
 * make them anew. */
#ifndef PAWL_WORKFLOW_RUN_CORRECTION_H
#define PAWL_WORKFLOW_RUN_CORRECTION_H

#include "workflow/run/eval/run.h"

/* Each is made of the one before. */
enum corrected {
    CORRECTED_GIVEN = '1',     /* what the task is given */
    CORRECTED_INPUT = '2',     /* what its input.from makes of that */
    CORRECTED_ARGUMENTS = '3', /* of its step */
};

/* A task that has begun, or is about to. */
struct task_at {
    const struct task_frame *around; /* the frames of the tasks around it */
    uint32_t around_count;
    uint32_t task;
};

/* An object is laid over one that is there, key by key; anything else takes its place.
 * PAWL_E_LIMIT, and the detail says so. */
MUST_USE enum pawl_error wf_lay_over(struct decide *decide, struct bytes before, struct bytes given,
                                     struct bytes *after_out);
/* The task has another input; what it was given changes with that, if it was the same. */
MUST_USE enum pawl_error wf_input_put(struct decide *decide, struct run *run,
                                      struct task_frame *frame, struct bytes input);
/* The input of a step's task changes with the arguments, where these had it as it is.
 * is_whole_out false: some that change were made otherwise, and the input knows nothing of it. */
MUST_USE enum pawl_error wf_input_follow(struct decide *decide, struct run *run,
                                         struct task_frame *frame, struct bytes arguments,
                                         struct bytes given, bool *is_whole_out);

/* A person has given that for the task. PAWL_E_LIMIT. */
MUST_USE enum pawl_error wf_correction_note(struct decide *decide, struct run *run,
                                            struct task_at at, enum corrected what,
                                            struct bytes given);

/* The same of arguments that the input of the task does not have as they are. */
MUST_USE enum pawl_error wf_correction_keep(struct decide *decide, struct run *run,
                                            struct task_at at, struct bytes arguments);
/* The same of all that the task is given. */
MUST_USE enum pawl_error wf_correction_replace(struct decide *decide, struct run *run,
                                               struct task_at at, struct bytes input);
/* is_set_out: a person has set arguments of the step of the innermost task. is_stale_out: that task
 * keeps an input which does not have them. */
MUST_USE enum pawl_error wf_correction_check(struct decide *decide, struct run *run,
                                             const struct token *token, bool *is_set_out,
                                             bool *is_stale_out);

static inline bool wf_has_corrections(const struct token *token)
{
    return token->frames[0].corrections != 0;
}

/* Only if it has any. The innermost task of the token has come to its input, or to the arguments of
 * its step: they become what a person has said. */
MUST_USE enum pawl_error wf_correct_input(struct decide *decide, struct run *run,
                                          const struct token *token, enum corrected what);
MUST_USE enum pawl_error wf_correct_arguments(struct decide *decide, struct run *run,
                                              const struct token *token, struct bytes *arguments);

#endif
