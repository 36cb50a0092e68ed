/* The names of the fields that every run has. Case is ignored. */
#ifndef PAWL_WORKFLOW_FILTER_FIELDS_H
#define PAWL_WORKFLOW_FILTER_FIELDS_H

#include "workflow/filter/filter.h"

struct name {
    const char *text;
    enum filter_subject subject;
    enum type {
        TYPE_TEXT,
        TYPE_STATUS,
        TYPE_MOMENT,
        TYPE_TRUTH,
        TYPE_CURSOR,
        TYPE_RUN,
        TYPE_ANY
    } type;
};

/* Returns the field, or else an attribute. */
struct name filter_field_find(struct bytes text);
/* Returns @startedAt for "startedAt", and so on; NULL if the API has no such field. */
const struct name *filter_standard_field(struct bytes text);

#endif
