/* Reasons why a run needs an operator although it has no incident.
 *
 * 1. Each concern follows from the run's header alone.
 * 2. From cluster version 13 on, a header is stored together with a row of TABLE_SEARCH for each of
 *    its concerns. Searches and metrics read those rows.
 * 3. A handler that never returns causes no decision, and so no row. TABLE_HANDOUT leads to it.
 */
#ifndef PAWL_WORKFLOW_ROWS_DERIVED_ATTENTION_H
#define PAWL_WORKFLOW_ROWS_DERIVED_ATTENTION_H

#include "proto/value/value.h"
#include "workflow/rows/state.h"

enum concern {
    CONCERN_COMPENSATIONS = 0, /* the run has failed with pending compensations */
    CONCERN_OUTCOMES = 1,      /* it has finished with unknown outcomes that are not handled */
    CONCERN_POSTPONED = 2,     /* a worker has put off a retry by more than POSTPONED_US */
    CONCERN_COUNT,
};

#define POSTPONED_US ((uint64_t)3600 * 1000000)

/* The name of the rows, which no attribute can have. */
#define SEARCH_CONCERN BYTES_LITERAL("@concern")

static inline struct value_head concern_value(enum concern concern)
{
    return (struct value_head){.kind = VALUE_INTEGER, .integer = concern};
}

/* Returns the key of a row or, if `run` is NULL, the prefix of all. No data means no memory. */
struct bytes key_concern(struct arena *arena, struct bytes namespace_name, enum concern concern,
                         const struct id128 *run);

/* Returns a bit for each concern of the run. */
uint8_t run_concerns(const struct run_row *row);

static inline bool concerns_have(uint8_t concerns, enum concern concern)
{
    return (concerns & 1u << concern) != 0;
}

/* Returns the number of compensations that cancelling a failed run would start. */
uint32_t run_owed_compensations(const struct run_row *row);

/* Returns the number of unknown outcomes that need an operator once the run has finished. */
uint32_t run_unhandled_outcomes(const struct run_row *row);

/* Encodes the time of an assignment as the second of the run, from 1. Every step stores it, and
 * most need one byte. */
static inline uint32_t step_assigned_s(const struct run_row *row, uint64_t now_us)
{
    return now_us > row->started_us ? (uint32_t)((now_us - row->started_us) / 1000000) + 1 : 1;
}

/* Returns when the step's worker received it, up to a second early, or 0 if no worker has it. */
uint64_t step_assigned_us(const struct run_row *row, const struct step_row *step);
/* Returns the earliest such time among the steps of the run, or 0. */
uint64_t run_assigned_us(const struct run_row *row);

#endif
