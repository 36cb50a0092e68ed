/* What a task does with the events or messages that come to it: they gather in its frame (`items`),
 * and with `foreach` a round of tasks runs for each, whose output takes its place there. */
#ifndef PAWL_WORKFLOW_TASKS_FOREACH_H
#define PAWL_WORKFLOW_TASKS_FOREACH_H

#include "workflow/run/eval/run.h"

struct foreach_spec {
    bool is_endless; /* the task: nobody will see what has gathered, so only the newest is kept */
    uint32_t first;  /* task of a round; 0: none */
    uint32_t item_slot, round_slot;
    const struct task *round; /* with the output and export of one; NULL: there are none */
};

/* pointer_part: from the task to the list of a round. */
MUST_USE enum pawl_error foreach_read(struct compile *compile, struct bytes node,
                                      const struct task *task, const char *pointer_part,
                                      struct foreach_spec *spec);
/* The text of a condition is nothing but this word. */
bool condition_is(struct bytes text, const char *word);
/* Returns true if the task can end, and its `condition`, which may be NULL, ignores the items. */
bool foreach_may_discard(const struct foreach_spec *spec, const struct expression *condition);
/* Returns true if `condition`, which may be NULL, or a round's output or export reads $input. */
bool foreach_reads_input(const struct foreach_spec *spec, const struct expression *condition);

/* The others concern the innermost task of the token. Nothing has come to it. */
MUST_USE enum pawl_error foreach_begin(struct decide *decide, struct run *run, struct token *token);
/* What has come is the item of this round. */
MUST_USE enum pawl_error foreach_put(struct decide *decide, struct run *run, struct token *token,
                                     const struct foreach_spec *spec, struct bytes value);
/* The tasks of the round have ended with a value. */
MUST_USE enum pawl_error foreach_end(struct decide *decide, struct run *run, struct token *token,
                                     const struct foreach_spec *spec, uint32_t value);
/* Completes the task with its items, or with null if it has discarded some. */
MUST_USE enum pawl_error foreach_leave(struct decide *decide, struct run *run, struct token *token);
/* As struct task_kind has it, for a kind whose spec begins with a struct foreach_spec. */
MUST_USE enum pawl_error foreach_variable(struct decide *decide, struct run *run,
                                          const struct task_frame *frame, uint32_t slot,
                                          struct bytes *value_out, bool *is_given_out);

/* Has the task go on with a value, wholly or not at all: who has it tried again after a fault finds
 * nothing counted, gathered or exported. */
typedef enum pawl_error (*foreach_move)(struct decide *decide, struct run *run, struct token *token,
                                        uint32_t value);
MUST_USE enum pawl_error foreach_resume(struct decide *decide, struct run *run, struct token *token,
                                        uint32_t value, foreach_move move);

#endif
