/* Notes the doubtful operations of an evaluation (proto/reasons/doubts.h), and changes no value.
 *
 * A null knows how it arose. It is *absent* if a path has named a member that does not exist, and
 * *marked* if the author has expected that, as in `.x?`. Its `size` holds this state with the
 * number of the evaluation, so a null that a later evaluation of a series reads is an ordinary one,
 * as it would be after being encoded. An absent null also points to the node of the path.
 *
 * Nothing here is charged, because the checks must not change where an evaluation ends. */
#ifndef PAWL_WORKFLOW_EXPRESSION_DATA_SUSPICION_H
#define PAWL_WORKFLOW_EXPRESSION_DATA_SUSPICION_H

#include "proto/reasons/doubts.h"
#include "workflow/expression/data/work.h"

/* A member that was not found. */
struct absence {
    const struct node *node;
    struct datum target, key;
};

/* The first failure of a check at one node. */
struct suspicion {
    const struct node *node; /* for DOUBT_MISSING_OPERAND, the path of the operand */
    struct datum left, right;

    /* suspicion_note sets these. */
    enum doubt_check check;
    struct absence operand; /* of DOUBT_MISSING_OPERAND */
    struct suspicion *next;
};

enum { ABSENCES_KEPT = 8, SUSPICIONS_MAX = 64 };

/* It is allocated at the first entry, so most evaluations have none. */
struct suspicions {
    struct suspicion *first;
    struct absence absences[ABSENCES_KEPT]; /* the newest of each node, only for messages */
    uint32_t absence_count;
};

static inline bool datum_is_absent(const struct work *work, struct datum datum)
{
    return datum.kind == DATUM_NULL && work->checked != 0 && datum.size == work->checked << 1;
}

static inline bool datum_is_marked(const struct work *work, struct datum datum)
{
    return datum.kind == DATUM_NULL && work->checked != 0 && datum.size == (work->checked << 1 | 1);
}

/* Returns the null of a `?`. */
struct datum null_marked(struct work *work);
/* Returns the null of a member that does not exist. */
struct datum null_absent(struct work *work, struct absence absence);
/* Returns NULL if newer ones have replaced it. */
const struct absence *absence_find(const struct work *work, const struct node *node);

/* Notes that the node has failed the check, unless it has before. */
void suspicion_note(struct work *work, enum doubt_check check, struct suspicion suspicion);

static inline bool datum_spells_false(struct datum datum)
{
    return datum.kind == DATUM_STRING && text_spells_false(datum_bytes(datum));
}

/* Returns whether a value that the node tests is true. */
static inline bool condition_holds(struct work *work, const struct node *node, struct datum value)
{
    if (datum_spells_false(value))
        suspicion_note(work, DOUBT_TEXT_CONDITION, (struct suspicion){.node = node});
    return datum_is_truthy(value);
}

#endif
