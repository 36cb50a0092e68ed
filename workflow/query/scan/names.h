/* Names of attributes need not be made known, so one that nobody has is no error; but it may be a
 * mistake. */
#ifndef PAWL_WORKFLOW_QUERY_NAMES_H
#define PAWL_WORKFLOW_QUERY_NAMES_H

#include "workflow/filter/filter.h"
#include "workflow/query/scan/source.h"

/* A sentence in the arena about an attribute that the filter names and no run has, with the name
 * that was probably meant; or nothing. search: as candidates_of has left it. */
MUST_USE enum pawl_error names_note(struct search *search, const struct filter *filter,
                                    struct bytes *note_out);

#endif
