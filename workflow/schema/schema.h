/* Schemas: JSON Schema 2020-12, on values, metered like expressions.
 *
 * 1. A schema is a value like any other; nothing is compiled. schema_check says once whether it is
 * one that pawl knows whole; after that every value can be held against it.
 * 2. What a schema says of things that pawl does not look at (title, examples, format and so on)
 * means nothing; a word that would have to mean something, and is not known here, is refused.
 * 3. `$ref` leads to a place in the same schema. Nothing is fetched.
 */
#ifndef PAWL_WORKFLOW_SCHEMA_SCHEMA_H
#define PAWL_WORKFLOW_SCHEMA_SCHEMA_H

#include "proto/base/arena.h"
#include "workflow/expression/expression.h"

/* What may be spent, and where memory comes from; fuel is counted down, in expressions' units. */
struct schema_means {
    struct arena *arena;
    uint64_t *fuel;
    bool has_jq_patterns;     /* schema_hold reads patterns as jq does, not as ECMA-262 */
    struct bytes *mismatch;   /* optional; schema_hold sets the values of `schema-mismatch` */
    struct bytes *large_path; /* optional; schema_hold sets it with PAWL_E_LARGE */
};

/* PAWL_E_INVALID: diag says where in the schema, and what. PAWL_E_LIMIT: it is too large. */
MUST_USE enum pawl_error schema_check(struct bytes schema, const struct schema_means *means,
                                      struct pawl_diag *diag);
/* Everything that is wrong with a schema, one after the other. PAWL_E_LIMIT: it is too large. */
typedef void (*schema_each)(void *user, const struct pawl_diag *diag);
MUST_USE enum pawl_error schema_lint(struct bytes schema, const struct schema_means *means,
                                     schema_each each, void *user);
/* The value fits a schema that was checked. PAWL_E_EXPRESSION: it does not; diag says where in the
 * value, and what is expected. PAWL_E_LIMIT: finding out takes more than there is.
 * PAWL_E_LARGE: a rule needs more of a large member than its type and its length. */
MUST_USE enum pawl_error schema_hold(struct bytes schema, struct bytes value,
                                     const struct schema_means *means, struct pawl_diag *diag);

#endif
