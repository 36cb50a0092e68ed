/* The arguments of a copy step, and the statements that follow from them. */
#ifndef PAWL_SQL_PLAN_H
#define PAWL_SQL_PLAN_H

#include "programs/sql/database/database.h"

enum { KEY_COLUMNS_MAX = 32 }; /* as in an index */

struct names {
    const char *at[KEY_COLUMNS_MAX];
    size_t count;
};

/* Everything that it points to is in the arguments or in the arena. */
struct plan {
    const char *source; /* the step type: "sql.crm" */
    const char *schema; /* may be NULL */
    const char *table;
    struct names key, upsert;
    uint32_t rows_max;
    struct bytes after; /* a list, or null */

    /* Counts, as `n`, the rows that a null in their key hides from `read`. Its `sql` is NULL if
     * there is no `after`. */
    struct statement hidden;
    /* Returns up to rows_max + 1 rows in the order of the key. An extra last column has each row's
     * rank, which repeats if a key does. */
    struct statement read;
};

/* The statements for the target, which depend on the columns of the query. */
struct writes {
    const char *stage; /* creates a temporary table */
    const char *load;  /* COPY into that table */
    const char *merge; /* from that table into the target */
};

bool plan_read(struct bytes arguments, struct arena *arena, struct plan *plan_out,
               struct failure *failure);
bool plan_writes(const struct plan *plan, const char *const *columns, size_t count,
                 struct arena *arena, struct writes *writes_out, struct failure *failure);

/* Returns `count` if the name is not among the names. */
size_t name_find(const char *const *names, size_t count, const char *name);

#endif
