/* Finds the stored files that the runs of a deletion refer to, for its dry run. A deletion leaves
 * files to the sweep, and afterwards nothing shows whose they were. */
#ifndef PAWL_CLI_BATCH_DELETED_FILES_H
#define PAWL_CLI_BATCH_DELETED_FILES_H

#include "programs/common/shell/session.h"

/* These append a sorted array of NAMESPACE/ID, and follow children if the command has --children.
 * If the array could be incomplete, they warn instead, and return false. */
bool deleted_files_of_run(const struct session *session, const char *run, struct buffer *out);
bool deleted_files_of_query(const struct session *session, const char *query, struct buffer *out);

/* Prints nothing for an empty array. */
void deleted_files_print(struct bytes files);

#endif
