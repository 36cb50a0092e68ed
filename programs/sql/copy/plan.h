/* The arguments of a copy step, and the statements that follow from them. */
#ifndef PAWL_SQL_PLAN_H
#define PAWL_SQL_PLAN_H

#include "programs/sql/database/database.h"

enum { KEY_COLUMNS_MAX = 32 }; /* as in an index */

/* An upsert in MariaDB fails with this SQLSTATE instead of updating a row with another key. */
#define SQLSTATE_OTHER_ROW "21000"

struct names {
    const char *at[KEY_COLUMNS_MAX];
    size_t count;
};

/* Everything that it points to is in the arguments or in the arena. */
struct plan {
    const char *source; /* the step type: "sql.crm" */
    const char *query;
    const char *schema; /* may be NULL */
    const char *table;
    struct names key, upsert;
    uint32_t rows_max;
    struct bytes after; /* a list, or null */

    /* Counts, as `n`, the rows that a null in their key hides from `read`. Its `sql` is NULL if
     * there is no `after`, and in MariaDB, which sorts nulls first. */
    struct statement hidden;
    /* Only in MariaDB: returns the key of any one row, for the types of its columns. */
    struct statement probe;
    struct parameter *bounds; /* the parameters of `read` that come from `after`, or NULL */
    /* Returns up to rows_max + 1 rows in the order of the key. An extra last column has each row's
     * rank, which repeats if a key does. */
    struct statement read;
};

/* The statements for the target, which depend on the columns of the query. */
struct writes {
    /* PostgreSQL */
    const char *stage; /* creates a temporary table */
    const char *load;  /* COPY into that table */
    const char *merge; /* from that table into the target */
    /* MariaDB: `insert`, then a list that repeats `row`, then `update` */
    const char *insert, *row, *update;
};

bool plan_read(struct bytes arguments, struct arena *arena, struct plan *plan_out,
               struct failure *failure);
/* Writes the statements for the source. */
bool plan_reads(struct plan *plan, enum dialect dialect, struct arena *arena,
                struct failure *failure);
/* Only in MariaDB: sets the type with which `after` is compared with a column of the key. */
void plan_bound_type_set(const struct plan *plan, size_t column, enum parameter_type type);
bool plan_writes(const struct plan *plan, enum dialect dialect, const char *const *columns,
                 size_t count, struct arena *arena, struct writes *writes_out,
                 struct failure *failure);
/* A statement that describes each column of the target, for columns.h. */
bool plan_columns(const struct plan *plan, enum dialect dialect, struct arena *arena,
                  struct statement *statement_out, struct failure *failure);
/* Only in PostgreSQL, once the temporary table exists: a statement that returns the names of the
 * sequences from which the written columns take their defaults. */
bool plan_sequences(const struct plan *plan, struct arena *arena, struct statement *statement_out,
                    struct failure *failure);
/* Only in MariaDB: a statement that returns the unique indexes with the columns of `upsert`. */
bool plan_index(const struct plan *plan, struct arena *arena, struct statement *statement_out,
                struct failure *failure);

/* Returns `count` if the name is not among the names. */
size_t name_find(const char *const *names, size_t count, const char *name);

#endif
