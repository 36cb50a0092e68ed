/* Finds the words that a person has typed in what a page shows, in any letter case and with or
 * without accents. Only reads use it: its Unicode tables may differ between nodes. */
#ifndef PAWL_WORKFLOW_QUERY_WORD_SEARCH_H
#define PAWL_WORKFLOW_QUERY_WORD_SEARCH_H

#include "workflow/query/people/request_view.h"

struct word_search {
    struct bytes words; /* folded, and separated by spaces; none: everything matches */
    size_t cost;        /* proportional to the work so far */
};

MUST_USE enum pawl_error word_search_init(struct query *query, struct bytes typed,
                                          struct word_search *search_out);
/* Returns whether the page has to end, so that other reads are not delayed. */
bool word_search_is_spent(const struct word_search *search);

/* These append to the text that is to be searched. A value and its schema may be empty. */
void word_text_add(struct buffer *out, struct bytes text);
void word_value_add(struct buffer *out, struct bytes value, struct bytes schema);
void word_members_add(struct buffer *out, struct bytes map, struct bytes schemas);

/* Searches the request, the run's ID and the text in the scratch buffer from `begin` on, which it
 * removes. */
MUST_USE enum pawl_error word_search_match(struct query *query, struct word_search *search,
                                           size_t begin, struct id128 run,
                                           const struct request_brief *request, bool *is_match_out);

#endif
