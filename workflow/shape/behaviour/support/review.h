/* What the checks of behaviour share.
 *
 * The checks of decisions and of missing values judge by a log of the fields that expressions read.
 * Inference does not enter the functions of jq, so each check stays silent where one could hide a
 * read. */
#ifndef PAWL_WORKFLOW_SHAPE_BEHAVIOUR_SUPPORT_REVIEW_H
#define PAWL_WORKFLOW_SHAPE_BEHAVIOUR_SUPPORT_REVIEW_H

#include "workflow/definition/read/compile.h"
#include "workflow/expression/syntax/node.h"
#include "workflow/shape/scope.h"

struct logged_read {
    struct field_read read;
    struct bytes name; /* the last field of the path */
    const struct task *task;
    const struct shape *context; /* at that task */
    bool is_condition, is_export;
    const struct logged_read *next;
};

struct review {
    struct compile *compile;
    struct data_flow *flow;
    const struct logged_read *reads;
    bool has_blocks;      /* the designer has written the definition */
    struct bytes *blocks; /* then, by task, its metadata.designer */
    struct bytes fields;  /* and the declarations of the request's fields */
};

/* Notes a warning, whose code is its reason. */
#define REVIEW_WARN(review, node, reason, ...)                                                     \
    review_mark((review), compile_warn((review)->compile, (node), (reason), __VA_ARGS__))
MUST_USE enum pawl_error review_mark(const struct review *review, enum pawl_error error);
/* Returns whether a finding has this reason, with the same values. */
bool review_has_warned(const struct review *review, struct reason reason);

/* `names` is a list in the document. */
bool names_contain(struct bytes names, struct bytes name);

static inline struct bytes task_form_of(const struct task *human)
{
    return value_member(value_member(human->source, "with"), "form");
}

static inline bool task_contains(const struct task *outer, uint32_t index)
{
    return outer->index <= index && index <= outer->last;
}

/* Returns the task that makes values of this shape, or the workflow if that is unknown. Of the two
 * origins of a union, a shape keeps the later. */
const struct task *review_origin(const struct review *review, const struct shape *shape);
/* Returns whether a task from `first` to `last` acts outside the run, other than by asking a
 * person. */
bool review_has_effect(const struct review *review, uint32_t first, uint32_t last);
/* Returns whether the task sends a mail. */
bool task_is_mail(const struct task *task);
/* Returns whether the expression is written inside that member of the map. */
bool site_is_under(const struct expression_site *site, struct bytes map, const char *key);
/* Returns whether the expression is in the subject or the text of a mail. */
bool site_is_mail_text(const struct expression_site *site);
/* Returns whether the read is the last step of the path `node`. */
bool read_is_node(const struct logged_read *read, const struct node *node);
/* Returns the template of a call's argument, or NULL if it has no expression. */
const struct template *task_argument(const struct task *task, const char *name);
/* Returns the innermost `try` or tolerant loop that takes the task's timeout, or NULL. */
const struct task *review_deadline_handler(const struct review *review, const struct task *timed);
bool review_has_kind(const struct review *review, uint32_t first, uint32_t last,
                     const struct task_kind *kind);
/* Returns the innermost task with which `task` starts. */
const struct task *review_first_leaf(const struct review *review, const struct task *task);

/* Sets `has_blocks`, `blocks` and `fields`. */
void review_blocks_find(struct review *review);
/* Returns metadata.designer of the innermost block around the task, or no bytes. */
struct bytes review_block(const struct review *review, const struct task *task);
/* Returns whether the task is the `try` around the blocks that "Send back" repeats. */
bool task_is_round(const struct review *review, const struct task *task);
/* Returns whether the task is a block, or holds a round of blocks. */
bool task_is_block(const struct review *review, const struct task *task);

/* Returns whether the step changes a system, and doing so twice would matter. A mail does not. */
bool review_is_write(const struct review *review, const struct task *task);

#endif
