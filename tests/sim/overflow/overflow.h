/* The workload `overflow`: more of something than a run's header or a limit admits at once.
 *
 *   P7   a function and its continuation consume a backlog of signals in their order, each once
 *   P8   compensations in pages run in reverse order, each once
 *   P13  no compensation and no signal leaves a row behind when its run has finished
 *
 * A third run keeps steps waiting behind a rate throughout the faults, for engine/gating.c. */
#ifndef PAWL_SIM_OVERFLOW_H
#define PAWL_SIM_OVERFLOW_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/actors/host.h"
#include "tests/sim/actors/workload.h"

/* Definitions, which are also the IDs of their workflows. signals_are_over waits for the second. */
#define SIM_PAGED   "overflow-pages"
#define SIM_MAILBOX "signalled-mailbox"
#define SIM_PACED   "overflow-rate"

#define SIM_MAILBOX_TYPE SIM_MAILBOX ":1.0.0"
#define SIM_QUICK_TYPE   "o.quick"
#define SIM_QUICK_UNDO   "undo.quick"
#define SIM_PACED_TYPE   "o.paced"

enum {
    PAGED_STEPS_MAX = 1100,
    /* The header's signals have the type a, and those of the backlog a or b. A last one, of the
     * type g, lets the function continue. */
    MAILBOX_SIGNALS = ARRIVALS_MAX + 60,
    MAILBOX_QUEUES_MAX = 8,
};

struct overflow_books {
    /* What the seed has chosen: */
    size_t mailbox_intent; /* the start of the function */
    uint32_t wanted_count; /* of the signals, which its continuation consumes before it returns */
    bool compensates;      /* otherwise the run discards its compensations */

    struct id128 first_mailbox; /* the function's first run */
    uint32_t consumed_count;
    struct id128 queues[MAILBOX_QUEUES_MAX]; /* that a header has listed */
    size_t queue_count;

    struct id128 paged_run;
    bool is_pending[PAGED_STEPS_MAX]; /* by the index of the loop */
    bool was_skipped;                 /* by an operator, who then need not keep the books even */
};

/* starts.c */
void workload_add_overflow(struct workload *workload, const struct random *root,
                           const struct plan *plan);
/* Appends the step types of this workload, and returns their number. */
size_t overflow_types_add(struct bytes *types);
/* Makes its steps quick, and answers the turns of its function. */
void overflow_script(struct sim *sim, const struct msg_handout *handout,
                     struct step_script *script);

/* sender.c */
struct actor sender_new(struct host *host);

/* books.c: call it for a committed entry that the chain has applied. */
void overflow_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* Returns whether rows remain that timers delete after their run has finished. */
bool overflow_has_leftovers(struct sim *sim);

#endif
