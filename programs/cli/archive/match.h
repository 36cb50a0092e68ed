/* Evaluates a query of pawl wf ls for archived runs, with the cluster's own filter. */
#ifndef PAWL_CLI_ARCHIVE_MATCH_H
#define PAWL_CLI_ARCHIVE_MATCH_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

struct filter;

enum { CHECKED_COMPARISONS_MAX = 32 }; /* the bits of match_comparable */

struct archive_query {
    struct bytes space;
    const struct filter *filter;
    const struct filter *comparisons[CHECKED_COMPARISONS_MAX]; /* the first ones of attributes */
    size_t comparison_count;
};

/* Returns PAWL_E_INVALID also if the query has a field that an archive does not keep. */
MUST_USE enum pawl_error match_prepare(struct bytes space, struct bytes text, struct arena *arena,
                                       struct archive_query *query_out, struct pawl_diag *diag);
/* `workflow` is that of a line, in the names of any release. */
bool match_is_in_space(const struct archive_query *query, struct bytes workflow);
bool match_wants(const struct archive_query *query, struct bytes workflow);
/* Sets a bit for each of `comparisons` whose attribute the workflow has. */
uint32_t match_comparable(const struct archive_query *query, struct bytes workflow);
/* These return no ID if the workflow has none. */
struct id128 match_run_of(struct bytes workflow);
struct id128 match_parent_of(struct bytes workflow);

#endif
