/* The table pawl_steps, which has one row for each step that has committed. */
#ifndef PAWL_SQL_KEYS_H
#define PAWL_SQL_KEYS_H

#include "programs/sql/database/database.h"

struct key_statements {
    const char *schema;
    const char *claim; /* (key) fails for a duplicate, so that the rest of the batch is skipped */
    const char *bar;   /* (key) inserts no row for a duplicate */
    const char *store; /* (result, key) */
    const char *find;  /* (key) returns `result`, which is NULL if a barrier has inserted the row */
};

extern const struct key_statements key_statements[DIALECT_COUNT];

#endif
