/* Reads one folder of an archive, and decides which lines and stored files an erasure removes.
 *
 * A repeated command must find whatever a killed one has left. Only a line that matches the query
 * leads to the other lines, so the lines are erased in rounds, and those that match come last:
 *
 *   round 1      the lines that match the query
 *   round 2      other copies of those runs, which archiving wrote before they changed
 *   round 2 + N  their descendants of depth N, with --children
 *
 * A family can be split between the archive and the cluster, so the cluster's runs get rounds too,
 * although none of them is erased here. */
#ifndef PAWL_CLI_ARCHIVE_SURVEY_H
#define PAWL_CLI_ARCHIVE_SURVEY_H

#include "programs/cli/archive/match.h"

enum { ROUND_NONE = 0, ROUND_MATCHES = 1, ROUND_COPIES = 2 };
enum { VARIANTS_MAX = 8 };

struct surveyed_line {
    struct id128 run, parent;
    uint32_t file;  /* an index of `files` */
    uint32_t round; /* ROUND_NONE: the line stays */
};

struct surveyed_reference {
    struct bytes key; /* NAMESPACE/ID of a stored file */
    size_t line;      /* an index of `lines` */
};

struct survey {
    const struct archive_query *query;
    bool includes_children;
    const struct archive_query *variants; /* of the query; their matches are only counted */
    size_t variant_count;
    struct surveyed_line *live; /* owned: the cluster's runs, of which the matches have a round */
    size_t live_count;

    struct dirent **files;
    size_t file_count;
    struct surveyed_line *lines; /* in the order of the files */
    size_t line_count, line_capacity;
    struct surveyed_reference *references; /* sorted by key */
    size_t reference_count, reference_capacity;

    size_t own_line_count; /* of the query's namespace */
    size_t run_count;      /* that are erased, each counted once */
    size_t fragment_count; /* erased lines of runs that were deleted while they were archived */
    uint32_t comparable;   /* match_comparable of all own lines */
    size_t variant_lines[VARIANTS_MAX];
    size_t orphan_count;    /* children of erased lines that stay in the archive */
    size_t dependent_count; /* erased lines to which only a run in the cluster leads */
    size_t stranded_count;  /* runs in the cluster to which only an erased line leads */
    struct id128 stranded;  /* one of them */
    uint32_t last_round;
    struct arena arena;
};

/* Set the members up to `live_count`, and zero the rest. Fails if any file is unreadable, because
 * that file may have a matching run, or need a stored file. */
MUST_USE enum pawl_error survey_read(struct survey *survey, const char *folder,
                                     struct pawl_diag *diag);
/* Finds the next stored file of an erased run. `at` starts as 0. A shared file is also needed by a
 * line that stays. */
bool survey_next_file(const struct survey *survey, size_t *at, struct bytes *key_out,
                      bool *is_shared_out);
void survey_done(struct survey *survey);

#endif
