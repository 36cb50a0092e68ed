/* Computations: work that is too heavy for a decision, done wherever that hinders nobody.
 *
 * 1. A decision that meets one stops without a trace and names it. Its caller keeps a copy, has it
 * computed, and decides the command afresh with all that was computed for it so far.
 * 2. The value of an expression or a schema is taken only in the same place of the decision, for
 * the same program and values; a compiled definition wherever it is needed.
 * 3. So that these come out the same, the command keeps the random bits of the attempt that named
 * the first one, and its time as far as expressions can see it. All else goes by the clock.
 * 4. Limits are counts: what is heavy, and what is too heavy, is the same on every machine.
 * 5. A large value that many of them read is copied once, and compared once in each attempt.
 */
#ifndef PAWL_WORKFLOW_RUN_COMPUTATION_H
#define PAWL_WORKFLOW_RUN_COMPUTATION_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/base/zones.h"
#include "workflow/expression/expression.h"

struct definition;
struct task_kind;

enum computation_kind {                     /* by what its program is */
                        COMPUTE_EXPRESSION, /* its text */
                        COMPUTE_SCHEMA,
                        COMPUTE_SOURCE, /* the text of a definition that is to be deployed */
                        COMPUTE_ROW,    /* of a definition that is */
                        COMPUTE_LINT,   /* the text of a new version, which compiles */
};

/* Is admission_check (shape/deploy/admission.h), which knows the kinds of tasks. */
typedef enum pawl_error source_lint(struct bytes source, struct bytes *finding_out,
                                    struct pawl_diag *diag);

/* Behind these stand the variables, each as its name and its value. */
enum { OPERAND_PROGRAM, OPERAND_INPUT, OPERAND_VARIABLES };

/* Not only equal: they are the same bytes. */
static inline bool operand_is_shared(struct bytes a, struct bytes b)
{
    return a.data == b.data && a.size == b.size;
}

struct computation {
    struct computation *next;
    struct bytes namespace_name;
    uint64_t begun_us, seed; /* of its command */
    bool is_anew; /* what was computed before does not fit any more: the run has changed since */

    enum computation_kind kind;
    bool has_jq_patterns;       /* of a schema */
    bool compares_handles;      /* of an expression */
    enum strictness strictness; /* likewise */
    uint32_t ordinal;           /* among all evaluations of the decision */
    uint64_t now_us;
    struct zone_uses zones;
    const struct task_kind *const *kinds; /* with which a definition is compiled */
    source_lint *lint;
    struct bytes *operands;
    size_t operand_count;

    enum pawl_error error; /* as of expression_evaluate, schema_hold, definition_read */
    struct pawl_diag diag;
    struct bytes result; /* with PAWL_E_LARGE, the path of the member */
    /* Its own. Beside an error: what the text was to a release that checked less, or NULL. */
    struct definition *definition;
    uint64_t fuel_spent;
    struct bytes doubts; /* of an expression, as from doubts_pack */
};

/* Those of one command, in its order. Zeroed: none. */
struct computations {
    struct computation *first, *last;
    struct arena arena;
};

/* A copy that borrows from the earlier ones alone becomes the last one. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error computations_add(struct computations *computations,
                                          const struct computation *wanted);
/* The last one gets its result. On any thread; an evaluation takes up to heavy_budget_of. */
void computations_run(struct computations *computations);
void computations_done(struct computations *computations);

struct definition_row;

/* Returns whether the stored version has the specification's rules of failure. */
bool definition_row_is_standard(const struct definition_row *row);
/* COMPUTE_ROW, at once. Errors as of definition_load. */
MUST_USE enum pawl_error definition_of_row(struct bytes row, const struct task_kind *const kinds[],
                                           struct arena *work, struct definition **definition_out,
                                           struct pawl_diag *diag);

#endif
