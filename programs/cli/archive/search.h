/* Finds a run in the files of an archive, without a cluster.
 *
 * A file of a release before 0.7.0 has no index (index.h). The first search reads all of it, and
 * keeps an index in the user's cache directory, because an archive may be read-only. */
#ifndef PAWL_CLI_ARCHIVE_SEARCH_H
#define PAWL_CLI_ARCHIVE_SEARCH_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct archive_search {
    struct bytes space; /* of a workflow ID, whose newest run is wanted; empty for a run ID */
    struct bytes id;

    struct buffer line; /* the best match so far, as a value; the caller frees it */
    size_t file_count;
    struct pawl_diag damage; /* of a file that may have the run; empty if there is none */
};

/* Searches one file, or those of a directory. A damaged file does not end the search. */
MUST_USE enum pawl_error archive_search(struct archive_search *search, const char *path,
                                        struct pawl_diag *diag);

#endif
