/* The rules of a run's backlog of signals (rows/overflow/backlog.h).
 *
 * 1. Once the header has ARRIVALS_MAX signals, further ones join the backlog, until the header has
 *    room for all again. A signal that waits for a reply or names a visit cannot: it is consumed
 *    immediately, or rejected.
 * 2. The run *receives* such a signal only when it can consume it, in a decision that looks for
 *    events. Its history records it then, so a replay knows no backlog.
 * 3. A function receives those of the types that it waits for, in their order. Listens are offered
 *    one after the other, and start over when another listen waits.
 * 4. A continuation takes over the backlog, and a successor its signals with start. A failed run
 *    keeps it for a retry. Otherwise timers drop it, a few rows at a time.
 */
#ifndef PAWL_WORKFLOW_RUN_EVENTS_BACKLOG_H
#define PAWL_WORKFLOW_RUN_EVENTS_BACKLOG_H

#include "workflow/rows/overflow/backlog.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/events/coming.h"

/* ---- joining ---- */

/* Returns whether a new signal has no room in the run's header. */
bool wf_header_is_full(const struct run *run);
/* Returns whether it then has room in the backlog. */
bool wf_backlog_has_room(const struct decide *decide, const struct run *run, struct bytes event,
                         bool is_starting);
MUST_USE enum pawl_error wf_backlog_add(struct decide *decide, struct run *run,
                                        struct waiting_signal signal, bool is_starting);

/* ---- leaving ---- */

struct found_signal {
    struct backlog_queue *queue; /* NULL: there is none */
    struct waiting_signal signal;
    struct event_number number;
    size_t row_bytes;
};

/* Returns whether waiting listens have yet to be offered a signal of the backlog. */
bool wf_backlog_is_unseen(const struct run *run, const struct listeners *listeners);
/* Finds the first such signal of a type that one of them may want. */
MUST_USE enum pawl_error wf_backlog_find_unseen(struct decide *decide, struct run *run,
                                                const struct listeners *listeners,
                                                struct found_signal *found_out);

/* Returns the number of the oldest signal there that the run's function waits for, or
 * EVENT_NOWHERE. The second function finds that signal. */
struct event_number wf_backlog_awaited(const struct run *run);
MUST_USE enum pawl_error wf_backlog_find_awaited(struct decide *decide, struct run *run,
                                                 struct found_signal *found_out);

/* Finds the oldest signal, if the header has room for the whole backlog. */
MUST_USE enum pawl_error wf_backlog_find_rest(struct decide *decide, struct run *run,
                                              struct found_signal *found_out);
/* Has the run look for events if that is so. A few unwanted signals must not keep a backlog. */
MUST_USE enum pawl_error wf_backlog_expect(struct decide *decide, const struct run *run);

/* `found` is invalid afterwards, except for its signal and number. */
MUST_USE enum pawl_error wf_backlog_remove(struct decide *decide, struct run *run,
                                           const struct found_signal *found);

/* ---- whole queues ---- */

/* Returns whether the backlog has signals that count as SIGNAL_STARTING or SIGNAL_INITIAL. */
bool wf_backlog_has_mode(const struct run_row *row, enum signal_mode mode);

/* Selects queues. An empty `type` stands for all. */
struct queue_selection {
    bool plain, starting;
    struct bytes type;
};

/* Takes the selected queues from a run. `part_out` is NULL if there are none. */
MUST_USE enum pawl_error wf_backlog_split(struct decide *decide, struct run_row *row,
                                          struct queue_selection selection,
                                          struct backlog **part_out);
/* The new run's newest arrival had `number` in the old one. If a function has had it admitted ahead
 * of older signals of `part`, which is not inherited yet, it keeps its position behind those. */
void wf_backlog_keep_order(const struct decide *decide, const struct backlog *part,
                           struct event_number number, struct run *run);
/* Finds the sender of the oldest signal of such a part. */
MUST_USE enum pawl_error wf_backlog_first_sender(struct decide *decide, const struct backlog *part,
                                                 struct starter_id *sender_out);
/* Gives such a part, or NULL, to a new run. */
void wf_backlog_inherit(const struct decide *decide, struct run *run, struct backlog *part);

/* These values are stored. */
enum backlog_fate {
    BACKLOG_OUTLIVED = 1, /* the run has finished, and its history records each signal */
    BACKLOG_SKIPPED = 2,  /* the signals can be sent again */
    BACKLOG_DELETED = 3,  /* with the run */
};

/* Takes the selected queues from a run, and has timers delete them. */
MUST_USE enum pawl_error wf_backlog_drop(struct decide *decide, struct id128 run,
                                         struct run_row *row, struct queue_selection selection,
                                         enum backlog_fate fate);
/* Handles such a TIMER_BACKLOG, which has this number. */
MUST_USE enum pawl_error wf_backlog_drop_continue(struct decide *decide, struct id128 run,
                                                  uint32_t number, const struct timer_row *timer);

#endif
