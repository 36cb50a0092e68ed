/* The changes of a request's fields, from its history, and the values that they have replaced. */
#ifndef PAWL_WORKFLOW_QUERY_FIELD_CHANGES_H
#define PAWL_WORKFLOW_QUERY_FIELD_CHANGES_H

#include "workflow/query/scan/answer.h"

struct field_changes {
    const struct field_changes *next; /* later ones */
    uint64_t time_us;
    bool is_operator_edit;
    struct bytes fields; /* see run/storage/request_record.h */
};

struct change_list {
    const struct field_changes *oldest;
    size_t bytes;
    bool is_truncated;
};

/* Adds the changes of a record, if it has any. The caller passes a run's records newest first. */
MUST_USE enum pawl_error change_list_note(struct query *query, const struct journal_record *record,
                                          struct change_list *list);

/* The fields of a request at an earlier time. */
struct past_fields {
    struct bytes record; /* a map */
    bool is_truncated;   /* it lacks a field whose earlier value is not known */
    bool is_altered;     /* a field that had a value has changed since */
    size_t read_bytes;   /* of the history */
};

/* Reverts in `record` each change after `time_us`. Only the fields of `schemas` are kept. */
MUST_USE enum pawl_error past_fields_find(struct query *query, const struct query_run *run,
                                          struct bytes schemas, struct bytes record,
                                          uint64_t time_us, struct past_fields *past_out);

#endif
