/* A doubtful value is computed as usual, but is probably not what its author meant. Whoever would
 * send it, or decide with it, stops instead. A run then has an incident of DOUBT_INCIDENT_KIND.
 *
 * To add a check:
 * 1. Add its row to doubts.def, and to the table in docs/reference/repairs.md. Messages, `why` and
 *    the rules for `retry --accept` follow from the row. Only the facts that it has are shown.
 * 2. Where the check fails, fill a struct doubt. The engine passes it to wf_doubt_raise
 *    (workflow/run/warnings/watch.h). A connector passes one about its result to call_doubt
 *    (programs/connect/call/warning.h).
 *
 * To apply the checks of expressions outside a run, see `doubts` in struct expression_context
 * (workflow/expression/expression.h) and flaws_check_result (workflow/definition/calls/flaws.h). */
#ifndef PAWL_PROTO_REASONS_DOUBTS_H
#define PAWL_PROTO_REASONS_DOUBTS_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

#define DOUBT_INCIDENT_KIND "doubtful-value"

enum doubt_check {
    DOUBT_NONE,
#define DOUBT_CHECK(id, ...) DOUBT_##id,
#include "proto/reasons/doubts.def"
#undef DOUBT_CHECK
    DOUBT_CHECK_COUNT,
};

enum doubt_answer { DOUBT_ANSWER_NEVER, DOUBT_ANSWER_ONCE, DOUBT_ANSWER_ALWAYS };

/* A row of doubts.def. */
struct doubt_rule {
    const char *name;
    enum doubt_answer answer;
    const char *acceptance, *problem, *remedy;
};

const struct doubt_rule *doubt_rule(enum doubt_check check);

/* Such a check is about what has happened, so no correction of data or definition answers it. */
static inline bool doubt_is_about_kept_work(enum doubt_check check)
{
    return check == DOUBT_PRECEDES_COMMIT || check == DOUBT_PASSED_COMMIT ||
           check == DOUBT_FORKED_WORK;
}

/* Such a doubt is found once, when the run starts, so no correction removes it. */
static inline bool doubt_is_about_start(enum doubt_check check)
{
    return check == DOUBT_LATE_START || check == DOUBT_UNFIT_INPUT;
}

/* A connector reports such a doubt with its result, so only another result removes it. */
static inline bool doubt_is_about_result(enum doubt_check check)
{
    return check == DOUBT_ROUNDED_NUMBER || check == DOUBT_ENCODED_TEXT ||
           check == DOUBT_UNCERTAIN_HEADER;
}

/* As a condition, such a string fails DOUBT_TEXT_CONDITION. Others that may mean the same, such as
 * "no" and "0", are also codes and IDs, whose presence a condition can test. */
bool text_spells_false(struct bytes text);

/* Every text may be empty. Only `expression` never contains data. */
struct doubt {
    enum doubt_check check;
    uint64_t id;             /* of the check and its place; only a run completes it (watch.h) */
    struct bytes expression; /* short, and on one line */
    struct bytes subject;    /* the part of it that is doubtful */
    struct bytes argument;   /* that would get the value, such as a header */
    struct bytes members;    /* an array: the names that exist in place of a missing one */
    struct bytes fix;        /* the expression as it should probably be written */
};

/* In the order in which they were found. Zeroed: none. */
struct doubts {
    struct doubt *at;
    size_t count;
};

/* Appends a doubt, unless the list has that check at that place. */
MUST_USE enum pawl_error doubts_add(struct doubts *doubts, const struct doubt *doubt,
                                    struct arena *arena);

/* Appends "PROBLEM: FACTS; REMEDY". */
void doubt_describe(const struct doubt *doubt, struct buffer *out);

/* The map is stored, and is the `doubt` of the HTTP API. */
void doubt_pack(const struct doubt *doubt, struct buffer *out);
/* The result points into `value`. Its check is DOUBT_NONE if `value` is empty. */
struct doubt doubt_unpack(struct bytes value);
/* The same for a list, whose stored form has no bytes if it is empty. */
MUST_USE enum pawl_error doubts_pack(struct doubts doubts, struct arena *arena,
                                     struct bytes *value_out);
/* Appends to `doubts`. */
MUST_USE enum pawl_error doubts_unpack(struct bytes value, struct arena *arena,
                                       struct doubts *doubts);

#endif
