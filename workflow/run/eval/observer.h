/* Watches the replay of a run's history for data that a migration needs, and that the run no longer
 * stores: the inputs of its steps, and everything that its compensations were computed from.
 * Observing never changes the replayed run. */
#ifndef PAWL_WORKFLOW_RUN_EVAL_OBSERVER_H
#define PAWL_WORKFLOW_RUN_EVAL_OBSERVER_H

#include "workflow/run/eval/run.h"

/* Each step of the replay looks for its entries, of which a run can have 10,000. */
enum { OBSERVER_BUCKETS = 512 };

struct observed_input {
    struct observed_input *next, *next_in_bucket;
    uint64_t position;       /* wf_position */
    bool is_wanted;          /* by the migration; otherwise only a compensation needs it */
    struct bytes arguments;  /* of the stored step; empty: it has finished */
    struct bytes raw, input; /* before and after `input.from`; empty: not found */
};

struct observed_compensation {
    struct observed_compensation *next, *next_in_bucket;
    uint32_t number;
    const struct task *target; /* in the target version */
    struct undo_row stored;
    enum { RENEWAL_UNSEEN, RENEWAL_NEEDLESS, RENEWAL_COMPUTED, RENEWAL_FAILED } state;
    struct bytes arguments; /* RENEWAL_COMPUTED */
    struct bytes failure;   /* RENEWAL_FAILED */
};

struct observer {
    const struct definition *target;
    struct observed_input *inputs;
    struct observed_compensation *compensations;
    struct observed_input *input_buckets[OBSERVER_BUCKETS];               /* by position */
    struct observed_compensation *compensation_buckets[OBSERVER_BUCKETS]; /* by number */
    bool has_set_input; /* an operator has changed the data of some task */

    /* Receives each new compensation; NULL if none is wanted. `output` is empty if unknown. */
    enum pawl_error (*on_capture)(struct decide *decide, struct run *run, const struct token *token,
                                  struct bytes output, const struct undo_row *captured);
};

/* Identifies one entry into the token's innermost task by the names, iterations and attempts of the
 * tasks around it. Histories store the result, so the formula must not change. */
uint64_t wf_position(const struct run *run, const struct token *token);
/* Asks for the input of the token's innermost task. `step` has state 0 if it has finished. */
MUST_USE enum pawl_error wf_observer_want_input(struct decide *decide, struct run *run,
                                                struct observer *observer,
                                                const struct token *token,
                                                const struct step_row *step);
/* Asks for the arguments that `target` would have given to a pending compensation. */
MUST_USE enum pawl_error wf_observer_want_compensation(struct decide *decide, const struct run *run,
                                                       struct observer *observer, uint32_t number,
                                                       const struct task *target);

/* Notifies run->observer of a step whose task still has its input. */
MUST_USE enum pawl_error wf_observe_step(struct decide *decide, struct run *run,
                                         const struct token *token, const struct step_row *step);

#endif
