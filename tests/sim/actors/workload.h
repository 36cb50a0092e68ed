/* What the people around the cluster want from it: definitions to deploy, workflows to start; and
 * what the handler of a step does, attempt by attempt. All of it follows from the seed.
 */
#ifndef PAWL_SIM_WORKLOAD_H
#define PAWL_SIM_WORKLOAD_H

#include "client/core/core.h"
#include "tests/sim/plan.h"

struct intent {
    enum request_kind
        kind; /* REQUEST_DEPLOY, _START, _CONTROL, _RETENTION_SET, _SCHEDULE, _LIMIT, _PUBLISH,
                 _BATCH, _QUOTA */
    uint32_t starter; /* whose it is */
    uint32_t definition;
    const struct sim_definition *own; /* used in place of `definition`, or NULL */
    uint32_t version; /* of it, from 0: to deploy, to start, or where a run comes to */
    struct id128 request;
    char workflow_id[40];
    uint64_t at_us;
    uint8_t on_conflict;
    uint8_t priority;
    uint64_t start_at_us; /* of a delayed start, by the wall clock; else 0 */
    enum control_act act; /* of a control */
    size_t after;         /* asked once this intent is done, counted from 1; 0: at its time */
    int32_t input;
    uint32_t ballast_bytes; /* ... that nobody reads */
    uint64_t sizes;         /* of a `set`: draws the size of an input; 0: it sets variables */
    uint32_t keep_s;        /* of a retention */
    enum retention_change retention_change;
    enum schedule_act schedule_act;
    enum limit_act limit_act; /* of the type `step`, in workload.c; input: which limits */
    const char *run_limit;    /* replaces those limits, and `workflow_id` their type; or NULL */
    bool is_of_key;           /* a pause, or its end */
    uint32_t step;            /* of a fork: from which it goes on ... */
    bool is_renamed;          /* ... under another workflow id */
    const char *task;         /* pointer: the goal of a move; of a fork, used in place of `step` */
    bool is_signal;           /* of an event: for the workflow alone */
    uint32_t rate;            /* of a batch, runs a second */
    uint32_t spelling;        /* of a start whose retries spell the input differently; else 0 */
    struct id128 alias;       /* of a start that is also sent under another request ID */
    bool is_by_run;           /* of a control: it names the run of the start before it ... */
    struct id128 run;         /* ... once that is known */
    bool wants_reply;         /* of a REQUEST_SIGNAL, which then has a start only with `own` */
    uint32_t consumed_count, reply_count; /* of that signal, in committed entries */
    struct id128 keeper;                  /* the failed run in which the signal waits */
    struct id128 event_id; /* of that signal; a redelivery has that of an earlier intent */
    uint64_t first_received_us, last_received_us;
    bool is_done, is_acknowledged;
};

struct workload {
    struct intent *intents; /* the deploys come first */
    size_t intent_count, intent_capacity;
    size_t definition_count; /* that are deployed */
    size_t deploy_count;
    uint64_t twice_count, conflict_count, control_count;
    struct arena arena; /* of generated definitions */

    const struct wide_books *wide_books; /* functions/wide.c: a list in `arena`, newest first */
    struct overflow_books *overflow;     /* in `arena`; NULL without that workload */
};

void workload_draw(struct workload *workload, const struct random *root, const struct plan *plan);
/* Appends an intent to start a workflow; the caller fills it in. */
struct intent *intent_add(struct workload *workload);
/* repairs.c */
void workload_add_repairs(struct workload *workload, const struct random *root,
                          const struct plan *plan);
/* families.c: appends an intent, and prepares the one that follows it. */
void intent_add_next(struct workload *workload, struct random *random, struct intent *intent);
/* processes.c */
void workload_add_processes(struct workload *workload, const struct random *root,
                            const struct plan *plan);
/* shared_forks.c */
void workload_add_shared_forks(struct workload *workload, const struct random *root,
                               const struct plan *plan);
/* documents.c */
void workload_add_documents(struct workload *workload, const struct random *root,
                            const struct plan *plan);
/* families.c */
void workload_add_families(struct workload *workload, const struct random *root,
                           const struct plan *plan);
/* The same file: deploys the family that requests/requester.c submits. */
void workload_add_request_forms(struct workload *workload, const struct random *root,
                                const struct plan *plan);
/* gatherings.c */
void workload_add_gatherings(struct workload *workload, const struct random *root,
                             const struct plan *plan);
/* batch_loops.c */
void workload_add_batch_loops(struct workload *workload, const struct random *root,
                              const struct plan *plan);
/* queued_starts.c */
void workload_add_queued_starts(struct workload *workload, const struct random *root,
                                const struct plan *plan);
/* The same file: draws whether a start is delayed, and until when. That may be in the past. */
void intent_draw_delay(struct intent *intent, struct random *random);
/* Passes the run in the answer to a start to the control that follows the start. */
void workload_note_run(struct workload *workload, size_t number, struct bytes answer);
/* signals.c */
void workload_add_signals(struct workload *workload, const struct random *root,
                          const struct plan *plan);
void workload_signal_encode(const struct intent *intent, struct buffer *out);
/* captures.c */
void workload_add_captures(struct workload *workload, const struct random *root,
                           const struct plan *plan);
void workload_spell(const struct intent *intent, struct buffer *out);
void workload_done(struct workload *workload);
bool workload_is_done(const struct workload *workload);
/* What it follows has been answered. */
bool workload_is_in_turn(const struct workload *workload, const struct intent *intent);
/* It may be asked now. */
bool workload_is_due(const struct workload *workload, const struct intent *intent);
/* What runs and steps get and give: {key: number}, sometimes padded to a size around a storage
 * threshold. Equal arguments give equal values. */
void workload_value(struct buffer *out, const char *key, uint64_t number, struct id128 salt);
/* Turns the newest intent, a retry, into the usual repair: `set --input`, and then that retry. */
void workload_add_input(struct workload *workload, struct random *random);
/* The encoded request body, into out. */
void workload_encode(const struct intent *intent, struct buffer *out);

struct step_script { /* what becomes of one attempt */
    uint32_t duration_us;
    enum report_outcome outcome;
    bool is_final;
    bool performs_early;   /* it takes effect when it starts, even if it then fails or is lost */
    bool is_undeliverable; /* it takes effect, and fails because of its result */
    uint8_t effect;        /* enum step_effect, that a failure states */
    struct bytes turn;     /* of a function, which a completion carries; may be empty */
};

/* Depends on the seed, the step's idempotency key and the attempt, so every worker would do the
 * same. */
struct step_script step_script_of(const struct random *root, const struct plan *plan,
                                  const struct msg_handout *handout);
/* Returns the fault that a failed attempt reports. */
struct msg_fault step_script_fault(const struct step_script *script);
/* Decides whether a worker detaches a step of this type. */
bool step_draw_detached(struct random *random, const struct plan *plan, struct bytes type);
/* Returns true if the outcome of a detached step need not be sent again after this answer. */
bool step_outcome_is_settled(enum pawl_error error);

#endif
