/* A large member is in chunks, and an evaluation sees only its handle (proto/value/handle.h).
 *
 * An operation either gives the answer that it would give for the member itself, or calls
 * work_stop_at. No program can catch that stop, as it cannot catch a limit.
 *
 * Code that checks for a kind fails on DATUM_LARGE, and such a failure becomes the stop: work_fail
 * stops if its message names a large datum, and so does a builtin that fails with one as its input
 * or argument. Only code that would succeed on the wrong kind needs its own check. */
#ifndef PAWL_WORKFLOW_EXPRESSION_DATA_LARGE_H
#define PAWL_WORKFLOW_EXPRESSION_DATA_LARGE_H

#include "workflow/expression/data/work.h"

enum datum_kind large_kind(struct datum large);
/* Returns what `length` gives for the member. */
uint32_t large_length(struct datum large);

/* Returns the kind that a program sees, which is never DATUM_LARGE. */
static inline enum datum_kind datum_apparent_kind(struct datum datum)
{
    return datum.kind == DATUM_LARGE ? large_kind(datum) : (enum datum_kind)datum.kind;
}

/* Ends the evaluation, and returns false. */
bool work_stop_at(struct work *work, struct datum large);

/* Returns true, or stops if the datum is large. */
static inline bool work_may_read(struct work *work, struct datum datum)
{
    return datum.kind != DATUM_LARGE || work_stop_at(work, datum);
}

/* Returns true, or stops if both have one type and either is large. */
static inline bool work_may_read_alike(struct work *work, struct datum a, struct datum b)
{
    return datum_apparent_kind(a) != datum_apparent_kind(b) ||
           (work_may_read(work, a) && work_may_read(work, b));
}

#endif
