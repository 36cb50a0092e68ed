/* Rejects a number or a time that has more digits after the point than its target column. The
 * servers round most of those values without a warning. */
#ifndef PAWL_SQL_SCALES_H
#define PAWL_SQL_SCALES_H

#include "programs/sql/copy/plan.h"
#include "programs/sql/database/rows.h"

struct scales {
    enum dialect dialect; /* of the target */
    const char *const *columns;
    size_t count; /* 0 checks nothing */
    long *digits; /* for each column; negative: any number */
};

/* Asks the target. In PostgreSQL, the temporary table must exist. */
bool scales_read(struct scales *scales, const struct plan *plan, struct connection *target,
                 struct arena *arena, struct failure *failure);
bool scales_check(const struct scales *scales, const struct cell *cells, struct failure *failure);

#endif
