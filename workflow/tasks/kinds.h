/* The table of all kinds of tasks, for whoever reads or runs definitions
 * (definition/clauses/kind.h). */
#ifndef PAWL_WORKFLOW_TASKS_KINDS_H
#define PAWL_WORKFLOW_TASKS_KINDS_H

#include "workflow/definition/clauses/kind.h"

extern const struct task_kind *const task_kinds[];

/* What a call of pawl.compensate is. */
extern const struct task_kind task_compensate;
/* What a call of pawl.commit is. */
extern const struct task_kind task_commit;
/* What a call of pawl.attributes is. */
extern const struct task_kind task_attributes;
/* Reads `with.scope` of a compensate or a commit: the name of an enclosing task. */
MUST_USE enum pawl_error task_scope_read(struct compile *compile, struct bytes node,
                                         struct task *task);
/* Reads the option `commit` from metadata.pawl. `is_step`: a worker reports the result. */
MUST_USE enum pawl_error commit_option_read(struct compile *compile, struct bytes options,
                                            bool is_step, struct task *task);
/* Reads a call of pawl.human. */
MUST_USE enum pawl_error human_read(struct compile *compile, struct task *task);
/* Raises a fault if its evaluated arguments are invalid. */
MUST_USE enum pawl_error human_arguments_check(struct decide *decide, struct run *run,
                                               struct token *token, const struct task *task,
                                               struct bytes arguments);
struct for_spec;
/* Reads the loop's metadata.pawl, and makes the task a batch if that has any option. Call it with
 * the loop's variables declared, before the body is read. */
MUST_USE enum pawl_error batch_read(struct compile *compile, struct task *task,
                                    struct for_spec *spec);
/* Reads `until`. It belongs to no item, so the loop's variables must not exist yet. */
MUST_USE enum pawl_error batch_until_read(struct compile *compile, struct task *task);
/* Checks a loop whose body has been read. It is the `read_metadata` of both kinds. */
MUST_USE enum pawl_error batch_body_check(struct compile *compile, struct bytes options,
                                          struct task *task);
/* What a call of pawl.reply is. */
extern const struct task_kind task_reply;
/* What `run: workflow` is. */
extern const struct task_kind task_subflow;
/* What `call: asyncapi` is that waits for messages. */
extern const struct task_kind task_subscription;
/* What stands around a task that is extended. */
extern const struct task_kind task_extension;

/* What a call of a function is that is no step. */
extern const struct task_kind task_function;

/* What runs a program outside: a call by its step type, or one whose result nobody awaits. */
extern const struct task_kind task_call, task_unawaited;

#endif
