/* One decision in the making: what it is given, what it has spent and changed, and what it will
 * tell. Private to the engine.
 *
 * 1. A function that meets a fault of the workflow writes it to decide->fault and returns
 * PAWL_E_EXPRESSION; wf_advance raises it. Any other error ends the decision: NOT_LOADED and
 * NO_MEMORY leave it without a trace, the rest become a rejection.
 * 2. A doubt takes the same way as decide->doubt and PAWL_E_DOUBT, but nothing catches it.
 * 3. Everything points into the command's arena.
 */
#ifndef PAWL_WORKFLOW_RUN_DECIDE_H
#define PAWL_WORKFLOW_RUN_DECIDE_H

#include "proto/base/limits.h"
#include "proto/base/zones.h"
#include "proto/reasons/doubts.h"
#include "workflow/definition/read/problem.h"
#include "workflow/rows/changes.h"
#include "workflow/rows/mutant.h"
#include "workflow/rows/state.h"
#include "workflow/run/decision/command.h"

/* It never leaves a decision, and no command has another use for this code. */
#define PAWL_E_DOUBT PAWL_E_NOT_READY

struct fault {
    struct problem problem;
    struct bytes value;   /* the problem packed; empty until it is raised */
    struct reason reason; /* for a request that is rejected because of the fault */
    bool is_final;
    bool is_deliberate; /* the author or an operator wants it to fail the run if it is uncaught */
    bool is_doubt;      /* an operator has given up at a doubt, which no `catch` may see */
    const struct doubt *large; /* the fault stands for this doubt (warnings/large_member.h) */
    uint64_t retry_after_us;
    uint32_t step;           /* whose failure it is; 0: none */
    uint32_t completed_task; /* it did its work, and only its result has failed; 0: none did */
};

/* Of evaluations that are computed elsewhere: heavy.h. */
struct heavy {
    const struct computation *next; /* at hand, and not yet taken */
    struct computation *wanted;
    uint32_t ordinal; /* of the newest evaluation, heavy or not */
    uint32_t count;   /* of those that were taken, like all that follows */
    uint32_t fuel_spent;
    uint32_t bytes;
    const struct shared_operand *shared;
};

struct decide;
struct run;
struct counterparts;
struct token;

/* Whose doubts count at the moment (warnings/watch.h). */
struct doubt_watch {
    const struct token *token; /* NULL: nobody's */
    struct doubts *kept;       /* receives them for later; NULL: the first one stops the token */
    bool allows_absent;        /* a comparison may have an absent operand */
};

/* Starts the batch that accepts a cause in the other runs of the run's version. */
typedef enum pawl_error (*run_releaser)(struct decide *decide, struct run *run, struct bytes cause);

/* Rejects a migrated run that lacks data. workflow/shape implements it, above this module. */
typedef enum pawl_error (*data_checker)(struct decide *decide, struct run *run,
                                        const struct counterparts *tasks);

struct decide {
    struct engine *engine;
    struct value_cache *values; /* NULL: a query evaluates, without that cache */
    const struct command *command;
    const struct command_context *context;
    struct arena *arena;
    struct buffer *scratch;
    struct decision *decision;
    struct changes changes;
    uint64_t fuel_spent;
    uint64_t fuel_end; /* what the task at hand may spend up to */
    struct heavy heavy;
    uint64_t begun_us; /* the time, wherever an expression can see it: computation.h */
    uint64_t random_state;
    size_t arena_begin;    /* bytes used when the decision began */
    uint32_t record_count; /* of the journal */
    uint32_t event_count;  /* that were given a number */
    uint32_t fence_count;  /* drawn for hand-outs, also those that were taken back */
    size_t handout_capacity, release_capacity, readied_capacity, closed_capacity;
    struct bytes unbounded;      /* a namespace that was found to have no quota */
    struct id128 quarantined;    /* the run at whose quarantine the decision stopped, if any */
    bool is_version_quarantined; /* the decision stopped at one */
    const struct descendants *descendants; /* of the run that it deletes; NULL: there are none */
    struct succession *successions;        /* runs to start after the command; NULL: none */
    struct fault fault;
    struct zone_uses zones; /* by the expressions of the decision */
    struct doubt_watch watch;
    const struct doubt *doubt; /* for which PAWL_E_DOUBT was returned */
    run_releaser release_runs; /* NULL: the command is only a probe */
    struct bytes finished_by;  /* the credential that finishes a step by its key */
    data_checker check_data;   /* set for the commands that can migrate */
    bool is_step_ruled_out;    /* the reported failure has ended the last attempt in doubt */
    bool is_turn_rejected;     /* the report is decided again, without its turn */
    struct bytes turn_error;   /* why that turn is invalid; empty: it is only stale */
    /* About the ending in that turn (tasks/code/dropped_work.h), or NULL. */
    const struct doubt *turn_doubt;
};

/* Blames the run for a defect from here on. */
static inline void wf_blame(const struct decide *decide, struct id128 run)
{
    if (decide->context->run_at_work != NULL)
        *decide->context->run_at_work = run;
}

/* What can be left to a later decision is. */
static inline bool wf_is_spent(const struct decide *decide)
{
    return decide->fuel_spent >= DECIDE_FUEL || decide->heavy.count > 0;
}

#endif
