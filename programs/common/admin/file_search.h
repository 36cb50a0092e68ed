/* Finds the stored files to which the runs of a deletion refer.
 *
 * No row lists a run's files, so the search reads each run, its history and, if wanted, the list
 * of its children. The command line waits for each answer and the gateway must not, so the caller
 * drives the search, one request at a time:
 *
 *     while (search.stage != FILE_SEARCH_DONE) {
 *         error = file_search_ask(pawl, &search, &answer, diag);
 *         TRY(file_search_take(&search, error, answer, diag));
 *     }
 *
 * A search finds all references or fails, because a partial list would look like a complete one. */
#ifndef PAWL_ADMIN_FILE_SEARCH_H
#define PAWL_ADMIN_FILE_SEARCH_H

#include "client/pawl.h"
#include "proto/base/arena.h"
#include "proto/large/summarised.h"
#include "proto/value/value.h"

/* Each run costs at least two requests, and the dry run of a large clean-up must stay quick. */
enum { FILE_SEARCH_RUNS_MAX = 1000 };

/* The caller sets the first members, whose strings are borrowed, and zeroes the rest. */
struct file_search {
    const char *namespace_name;
    const char *run, *query; /* one of the two */
    bool includes_children;

    enum {
        FILE_SEARCH_PERMISSION,
        FILE_SEARCH_MATCHES, /* of `query`, which later selects the children of a run */
        FILE_SEARCH_RUN,
        FILE_SEARCH_HISTORY,
        FILE_SEARCH_MEMBER, /* a large one, which the run and its history only summarise */
        FILE_SEARCH_DONE,
    } stage;
    struct arena arena;
    char cursor[128], children_query[64];
    const char *runs[FILE_SEARCH_RUNS_MAX];
    size_t run_count, begun_count;
    struct bytes *files; /* with repetitions */
    size_t file_count, file_capacity;
    struct summarised members;
    char member[MEMBER_ID_TEXT_BYTES];
};

/* Sends the next request. The handle must be limited to the search's namespace. */
enum pawl_error file_search_ask(struct pawl *pawl, const struct file_search *search,
                                struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Takes the outcome of that request. Any error ends the search. */
MUST_USE enum pawl_error file_search_take(struct file_search *search, enum pawl_error error,
                                          struct pawl_answer *answer, struct pawl_diag *diag);
/* Appends the result of a complete search: a sorted array of NAMESPACE/ID. */
void file_search_pack(struct file_search *search, struct buffer *out);
void file_search_done(struct file_search *search);

#endif
