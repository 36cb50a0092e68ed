/* Finds what a query selects in the archive of one namespace, and how that is related to the runs
 * in the cluster. It reads the whole archive, and lists the whole namespace. */
#ifndef PAWL_CLI_ERASURE_CENSUS_H
#define PAWL_CLI_ERASURE_CENSUS_H

#include <limits.h>

#include "client/pawl.h"
#include "programs/cli/archive/archive_file.h"
#include "programs/cli/archive/survey.h"
#include "programs/cli/erasure/variants.h"

enum { CENSUS_FOLDERS_MAX = 2 }; /* the directory of --archive, and the namespace's folder in it */

/* The caller sets the first members, whose strings are borrowed, and zeroes the rest. */
struct census {
    const char *path, *space, *text; /* the last one is the query */
    bool includes_children;
    bool locks; /* archiving waits until census_unlock */

    struct arena arena;
    struct archive_query query, variant_queries[VARIANTS_MAX];
    struct texts variants;
    struct surveyed_line *live;
    size_t live_count, live_capacity, live_match_count;

    char inner[PATH_MAX];
    size_t folder_count, joined_count;
    const char *names[CENSUS_FOLDERS_MAX];
    struct archive_file folders[CENSUS_FOLDERS_MAX];
    struct survey surveys[CENSUS_FOLDERS_MAX];

    /* The sums of the surveys. */
    size_t run_count, fragment_count, own_line_count, variant_lines[VARIANTS_MAX];
    size_t orphan_count, dependent_count, stranded_count;
    struct id128 stranded;
    uint32_t comparable;
};

/* Returns PAWL_E_INVALID if an archive cannot answer the query. */
MUST_USE enum pawl_error census_prepare(struct census *census, struct pawl_diag *diag);
/* `pawl` is limited to the namespace; with NULL, the cluster counts as empty. Returns
 * PAWL_E_NOT_FOUND if the archive has no files of the namespace. */
MUST_USE enum pawl_error census_take(struct census *census, struct pawl *pawl,
                                     struct pawl_diag *diag);
void census_unlock(struct census *census);
void census_done(struct census *census);

#endif
