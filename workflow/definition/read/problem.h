/* Problems: RFC 7807 objects {type, status, instance, title, detail}, and the standard types of the
 * language.
 *
 * The language's own texts spell its standard types in three ways (two hosts, two paths). All of
 * them, and the bare last segment, become the spelling of 1.0.3:
 * https://serverlessworkflow.io/spec/1.0.0/errors/<name>.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_PROBLEM_H
#define PAWL_WORKFLOW_DEFINITION_PROBLEM_H

#include "proto/base/arena.h"
#include "proto/base/suggestion.h"
#include "proto/value/error_data.h"

/* Of a cancelled workflow. It has no short form, because definitions may use that word. */
#define PROBLEM_TYPE_CANCELLED "https://pawl.dev/errors/cancelled"

enum problem_kind {
    PROBLEM_CONFIGURATION,
    PROBLEM_VALIDATION,
    PROBLEM_EXPRESSION,
    PROBLEM_AUTHENTICATION,
    PROBLEM_AUTHORIZATION,
    PROBLEM_TIMEOUT,
    PROBLEM_COMMUNICATION,
    PROBLEM_RUNTIME,
    PROBLEM_OUTCOME_UNKNOWN, /* pawl's: an at-most-once step whose worker is gone */
    PROBLEM_BREAKER_OPEN,    /* pawl's too: what a step would call is known to fail */
    PROBLEM_QUOTA,           /* and this: no room for a child, or a result that is too large */
};

struct problem {
    struct bytes type; /* canonical */
    int64_t status;
    struct bytes instance; /* pointer of the task */
    struct bytes title, detail;
    struct bytes effect;  /* "unknown" or "done", if its step must not be sent again */
    struct bytes message; /* `detail` without a stack trace; empty: the same */
    struct error_data data;
};

/* A standard problem without instance and detail. */
struct problem problem_of(enum problem_kind kind);
/* The canonical spelling of a type; text itself when it is none of the standard ones. Static or
 * text. */
struct bytes problem_type_canonical(struct bytes text);
/* What is standard about a canonical type: its status and title; false: not a standard type. */
bool problem_standard(struct bytes type, int64_t *status_out, struct bytes *title_out);
/* Which of the standard types a word may mean. */
void problem_suggest(struct bytes word, struct suggestion *suggestion_out);
/* Like problem_suggest for a type that is not standard, as a word or a URI of the language. Returns
 * true if it is probably a misspelt standard type. */
bool problem_is_misspelt(struct bytes type, struct suggestion *suggestion_out);
bool problem_is(struct bytes type, enum problem_kind kind);
/* What a person wants to read first: its detail, else its title, else its type. */
struct bytes problem_reason(const struct problem *problem);
/* As a value; fields that are empty are left out, type and status never. */
void problem_pack(const struct problem *problem, struct buffer *out);
/* The same back; its texts lie in the value. */
void problem_unpack(struct bytes value, struct problem *problem_out);

#endif
