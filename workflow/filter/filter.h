/* Filters: which runs are wanted, as people write it, and as a tree.
 *
 *     status = faulted and @startedAt > 2h ago and (customer = "acme" or total >= 100)
 *     not definition = order and customer = "ac*"
 *
 * 1. A name is one of those that every run has (struct name of fields.h), or an attribute.
 * 2. A comparison with an attribute that a run does not have, or has with a value of another kind,
 *    is false; so `not` and `!=` find that run.
 * 3. Whatever is wrong in a text is told with its place and, where one is near, the word that was
 *    probably meant.
 */
#ifndef PAWL_WORKFLOW_FILTER_FILTER_H
#define PAWL_WORKFLOW_FILTER_FILTER_H

#include "proto/base/arena.h"
#include "proto/value/value.h"
#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

enum filter_kind {
    FILTER_ALL,
    FILTER_BOTH,
    FILTER_EITHER,
    FILTER_NOT, /* left */
    FILTER_COMPARE,
};

enum filter_subject {
    OF_STATUS = 1,
    OF_DEFINITION,
    OF_VERSION,
    OF_ID,
    OF_STARTED,
    OF_ENDED,
    OF_INCIDENT,
    OF_UNSETTLED, /* these five: rows/derived/attention.h */
    OF_COMPENSATIONS,
    OF_OUTCOMES,
    OF_POSTPONED,
    OF_ASSIGNED,
    OF_CHANGED, /* the log index of the newest history event */
    OF_ATTRIBUTE,
    OF_TASK,
    OF_CAUSE,
    OF_PARENT,
    OF_RUN,
    OF_ERROR,
    OF_REQUEST,
    OF_PERSON,
    OF_FAILING,
};

enum filter_order { IS_EQUAL, IS_UNEQUAL, IS_BELOW, IS_AT_MOST, IS_ABOVE, IS_AT_LEAST };

struct filter {
    enum filter_kind kind;
    const struct filter *left, *right;
    /* of a comparison: */
    enum filter_subject subject;
    struct bytes name; /* of an attribute */
    enum filter_order order;
    struct value_head value; /* of a moment: UNSIGNED, microseconds */
    bool is_beginning;       /* the text goes on as it likes */
    struct bytes literal;    /* the value as it is written: a part of the query's text */
};

/* What a text says; empty: all. now_us: what `2h ago` counts from; 0: unknown. PAWL_E_INVALID,
 * PAWL_E_LIMIT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error filter_read(struct bytes text, uint64_t now_us, struct arena *arena,
                                     const struct filter **filter_out, struct pawl_diag *diag);
/* Like filter_read, for a query that a client sends. From cluster version 17 on, it rejects `id`,
 * `started`, `ended` and the status `failed`, and names the word to use. Stored batches still have
 * those words, and the parts of 0.8.0 send them during an upgrade. */
MUST_USE enum pawl_error filter_read_new(struct bytes text, uint64_t now_us, uint32_t level,
                                         struct arena *arena, const struct filter **filter_out,
                                         struct pawl_diag *diag);

struct definition;

/* A run, and what it is found by (a row of TABLE_ATTRIBUTES, or nothing). */
struct filtered {
    struct id128 id;
    const struct run_row *row;
    struct bytes attributes;
    const struct definition *definition; /* for OF_TASK; NULL: the run is at no task */
    struct bytes parent_id; /* for OF_PARENT: its workflow ID, if it is in the same namespace */
    struct bytes error;     /* for OF_ERROR */
    struct list causes;     /* for OF_CAUSE: uint64_t */
    struct list errors;     /* for OF_CAUSE: struct grouped_error */
};
bool filter_wants(const struct filter *filter, const struct filtered *run);
/* It asks for attributes. */
bool filter_has_attributes(const struct filter *filter);
/* Returns true if filter_wants needs the definition of the run. */
bool filter_needs_definition(const struct filter *filter, const struct run_row *row);
/* Sets `parent_id`, `error` and `causes` if the filter needs them. Fails if a row is unreadable. */
MUST_USE enum pawl_error filter_details_find(const struct filter *filter,
                                             const struct changes *rows, struct filtered *run);

#endif
