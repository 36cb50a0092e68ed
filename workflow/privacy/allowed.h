/* What a caller without the permission `read` may learn. Anything that is not listed is hidden. */
#ifndef PAWL_WORKFLOW_PRIVACY_ALLOWED_H
#define PAWL_WORKFLOW_PRIVACY_ALLOWED_H

#include "proto/base/bytes.h"
#include "proto/messages/requests.h"

#define HIDDEN_TEXT "(hidden)"

enum { ALLOWED_NESTED_MAX = 12 };

/* The fields of a map, or of each map in an array. Commas separate the names in a string. */
struct allowed {
    const char *shown;  /* scalars, and arrays of scalars */
    const char *masked; /* the field stays, and any value but null becomes HIDDEN_TEXT */
    const char *label;  /* a shown field whose text precedes HIDDEN_TEXT; may be NULL */
    struct {
        const char *names;
        const struct allowed *fields;
    } nested[ALLOWED_NESTED_MAX];
    /* Returns fields that this particular map allows in addition, or NULL. They take precedence. */
    const struct allowed *(*further)(struct bytes map);
};

/* For a value that has nothing from the data of a run. */
extern const struct allowed allowed_everything;
/* For the answer, and the values of the reason, that come with an error. */
extern const struct allowed allowed_error_answer, allowed_reason_values;

/* Returns NULL if the request has no useful answer without payloads. */
const struct allowed *allowed_answer(enum request_kind kind);
/* Returns whether the messages and values of this reason never quote a payload. */
bool allowed_message(struct bytes reason);
/* Returns PAWL_E_FORBIDDEN if a search compares a hidden field, or the error of an invalid one. */
MUST_USE enum pawl_error allowed_search(struct bytes query, struct pawl_diag *diag);

/* `names` may be NULL. */
bool allowed_names_have(const char *names, struct bytes name);

#endif
