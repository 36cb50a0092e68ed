/* Identifies an iteration of a batch, which is a `for` with `concurrency`, `tolerate` or `collect`.
 *
 * The path of an item encodes the counters of all frames up to its loop, so every attempt of an
 * enclosing `try` gives the item the same path. It is a prefix of the paths of nested items, and
 * the empty path stands for the whole run. */
#ifndef PAWL_WORKFLOW_RUN_ITEM_H
#define PAWL_WORKFLOW_RUN_ITEM_H

#include "workflow/run/eval/run.h"

struct item_buffer {
    uint8_t data[FRAMES_MAX * 10];
};

/* Returns the index of the token's innermost frame that is a batch, or 0. */
uint32_t wf_item_depth(const struct run *run, const struct token *token);
/* Returns the path of the iteration that the frame at `depth` runs. It points into `buffer`. */
struct bytes wf_item_path(const struct token *token, uint32_t depth, struct item_buffer *buffer);
/* Orders paths as their items start; a path precedes those that it is a prefix of. */
bool wf_item_precedes(struct bytes a, struct bytes b);
/* Returns the path of the innermost item that contains the whole scope of a compensation. */
struct bytes wf_item_of_scope(const struct run *run, const struct token *token,
                              const struct undoing *scope, struct item_buffer *buffer);
/* Whether a command's `wanted` is empty, or the task's name or pointer, followed by any number of
 * item indices such as "[3]". The last index is that of the innermost batch around `top`, which is
 * the innermost frame of a token or NULL. */
bool wf_item_is_selected(const struct run *run, const struct task *task,
                         const struct task_frame *top, struct bytes wanted);
/* Returns the index of the item in its innermost loop, which in a function is an operation's ID. */
uint32_t wf_item_index(struct bytes path);

#endif
