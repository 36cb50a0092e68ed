/* The checks around a deletion in the cluster. Each prints what it finds, and returns the command's
 * exit code. With --only-these, they find nothing. */
#ifndef PAWL_CLI_ERASURE_OF_CLUSTER_H
#define PAWL_CLI_ERASURE_OF_CLUSTER_H

#include "programs/common/shell/session.h"

/* For a command that changes nothing. `query` may be NULL. */
void erasure_warn(const struct session *session, const char *query);

/* `preview` is the answer to a dry run of the deletion. Sets *has_searched_out if it has searched
 * the archive for children; otherwise the cluster decides whether there can be any. */
enum exit_code erasure_check_before_run(const struct session *session, struct bytes preview,
                                        bool *has_searched_out);
/* `workflow_id` is NULL if the command has named a run. */
enum exit_code erasure_check_after_run(const struct session *session, const char *workflow_id,
                                       struct bytes run);

enum exit_code erasure_check_before_batch(const struct session *session);
/* `batch` has finished. Returns EXIT_CONFLICT also for any rejection that --only-these does not
 * explain. */
enum exit_code erasure_check_after_batch(const struct session *session, struct bytes batch);

#endif
