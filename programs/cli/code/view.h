/* Rewrites answers about a workflow written as code, to name its steps and source lines. */
#ifndef PAWL_CLI_CODE_VIEW_H
#define PAWL_CLI_CODE_VIEW_H

#include "programs/common/shell/session.h"
#include "proto/value/code_step.h"

/* Appends the events of a history page without the scaffolding. `position` carries over to the next
 * page. The events of other workflows are copied. */
void code_history_pack(struct code_position *position, struct bytes events, struct buffer *out);
/* Prints a task's path, or its label if the run is code. `task` points into `events`. */
void code_task_print(struct bytes events, struct bytes task);

/* Appends the session's answer with labels for its tasks, for which it may query the cluster.
 * Returns false if the answer is to be printed unchanged. */
typedef bool code_packer(const struct session *session, struct buffer *out);
bool code_why_pack(const struct session *session, struct buffer *out);
bool code_show_pack(const struct session *session, struct buffer *out);
/* Like code_show_pack, but without a cluster. */
bool code_archived_pack(struct bytes workflow, struct buffer *out);
/* Accepts any answer of pawl_control, and changes only that of a fork. */
bool code_fork_pack(const struct session *session, struct buffer *out);
bool code_causes_pack(const struct session *session, struct buffer *out);

/* Like session_answered, but `print` receives the result of `pack`. JSON output is unchanged. */
enum exit_code code_answered(struct session *session, enum pawl_error error, code_packer *pack,
                             void (*print)(struct bytes answer));

#endif
