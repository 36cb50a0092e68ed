/* Computations: evaluations that are too heavy for a decision, made wherever that hinders nobody.
 *
 * 1. A decision that meets one stops without a trace and names it. Its caller keeps a copy, has it
 * computed, and decides the command afresh with all that was computed for it so far.
 * 2. A result is taken only in the same place of the decision, for the same program and values.
 * 3. So that these come out the same, the command keeps the random bits of the attempt that named
 * the first one, and its time as far as expressions can see it. All else goes by the clock.
 * 4. Limits are counts: what is heavy, and what is too heavy, is the same on every machine.
 */
#ifndef PAWL_WORKFLOW_RUN_COMPUTATION_H
#define PAWL_WORKFLOW_RUN_COMPUTATION_H

#include "proto/arena.h"
#include "proto/error.h"

/* Behind these stand the variables, each as its name and its value. */
enum { OPERAND_PROGRAM, OPERAND_INPUT, OPERAND_VARIABLES };

struct computation {
    struct computation *next;
    struct bytes namespace_name;
    uint64_t begun_us, seed; /* of its command */
    bool is_anew; /* what was computed before does not fit any more: the run has changed since */

    uint32_t ordinal; /* among all evaluations of the decision */
    bool is_schema;   /* its program; else that is the text of an expression */
    uint64_t now_us;
    struct bytes *operands;
    size_t operand_count;

    enum pawl_error error; /* as of expression_evaluate, or schema_hold */
    struct bytes result;   /* the value; of an error, what people read */
    uint64_t fuel_spent;
};

/* Those of one command, in its order. Zeroed: none. */
struct computations {
    struct computation *first, *last;
    struct arena arena;
};

/* A copy that borrows nothing becomes the last one. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error computations_add(struct computations *computations,
                                          const struct computation *wanted);
/* The last one gets its result. On any thread; takes up to HEAVY_FUEL. */
void computations_run(struct computations *computations);
void computations_done(struct computations *computations);

#endif
