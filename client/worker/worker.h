/* The worker: handlers for step types, and what its threads and tasks share.
 *
 * 1. A task is open, and counts as running, from the hand-out until its report is answered;
 * stopping waits for that.
 * 2. A worker outlives pawl_worker_free while tasks are open: each holds a reference to it.
 * 3. Locks: the worker's mutex, then the handle's.
 */
#ifndef PAWL_CLIENT_WORKER_H
#define PAWL_CLIENT_WORKER_H

#include "client/lib/handle.h"
#include "client/worker/assignment.h"
#include "client/worker/budget.h"
#include "client/worker/status.h"
#include "proto/base/list.h"

struct handler {
    char *type;
    pawl_handler run;
    void *user;
    _Atomic bool is_paused;  /* the type is not offered to the cluster */
    _Atomic bool is_crowded; /* likewise, because too many of its steps wait (shares.h) */
    _Atomic bool is_fallback;
    bool is_one_share;
};

enum { SILENT_SHARES_MAX = 16 };

enum worker_state { WORKER_NEW, WORKER_STARTED, WORKER_STOPPED };

/* What pawl_worker_stop_async waits for. */
enum stop_phase { STOP_NONE, STOP_DRAINING, STOP_HANDING_OVER, STOP_LEAVING };

struct pawl_worker {
    pthread_mutex_t mutex;
    pthread_cond_t work; /* tasks wait, or the end of the threads */
    pthread_cond_t idle; /* running_count fell to 0, or leave was taken */
    struct pawl *pawl;   /* NULL: closed, or the worker was freed */
    enum worker_state state;
    _Atomic uint32_t reference_count;
    uint32_t running_count;
    LIST_OF(struct pawl_task) waiting;  /* for a thread */
    LIST_OF(struct pawl_task) fetching; /* for the large members of their inputs */
    LIST_OF(struct pawl_task) open;     /* all of them */
    uint32_t handover_count;            /* steps being handed over to others */
    bool is_stopping;                   /* nothing begins any more */
    bool is_ending;                     /* the threads */
    bool is_leave_taken;
    struct {
        enum pawl_worker_state state;
        struct pawl_diag cause;
        bool is_offered; /* only the library's thread uses this */
    } status;
    struct {
        bool is_scheduled;        /* the handle's timer is set, or about to be */
        uint32_t sending_count;   /* unanswered requests */
        struct pawl_diag *denial; /* of the latest update, for lack of room; NULL: none */
    } progress;
    struct {
        LIST_OF(struct task_stream) due; /* for the next request */
        bool is_sending;
    } streams;
    struct {
        assignment_sharing share_of; /* NULL: the worker has no shares */
        void *user;
        uint64_t *busy; /* the share of each thread that runs a step */
        size_t busy_count;
        size_t lent_count;                  /* of those threads, the ones beyond their share */
        uint64_t silent[SILENT_SHARES_MAX]; /* shares that may not borrow; 0: a free entry */
        _Atomic int32_t extra_credit;       /* added to `concurrency`; can be negative */
        bool is_offer_stale;                /* only assignments_review uses it */
    } shares;
    struct budget budget;

    /* Only the loop's thread uses this. */
    struct {
        enum stop_phase phase;
        uint64_t deadline_ms; /* of the phase */
        enum pawl_error result;
        pawl_stopped stopped;
        void *user;
    } stop;

    /* Unchanged once started. */
    struct handler *handlers;
    size_t handler_count;
    uint32_t concurrency;
    pthread_t *threads;
    size_t thread_count, started_count;
    bool is_inline, is_in_loop;
    bool has_budget;          /* see assignments_bound_memory */
    bool has_trusted_results; /* see assignments_trust_results */
    pawl_acknowledged acknowledged;
    void *acknowledged_user;
    pawl_withdrawn withdrawn;
    void *withdrawn_user;
    pawl_refused refused;
    void *refused_user;
    pawl_lease_lost lease_lost;
    void *lease_lost_user;
};

const struct handler *handler_find(const struct pawl_worker *worker, struct bytes type);
/* Returns a reference to the handle's worker, or NULL. */
struct pawl_worker *worker_of(struct pawl *pawl);
void worker_hold(struct pawl_worker *worker);
void worker_release(struct pawl_worker *worker);
/* On the library's thread: the cluster gives it nothing any more. */
void worker_refused(struct pawl *pawl, enum pawl_error error, struct bytes detail);
/* Takes the worker's mutex. `cause` may be NULL. */
void worker_status_change(struct pawl_worker *worker, enum status_event event,
                          const struct pawl_diag *cause);
/* Applies the handle's offer_state to its worker, on the library's thread. */
void worker_follow_offer(struct pawl *pawl);
/* On the library's thread: the goodbye of the one that is leaving is said, or never will be. */
void worker_left(struct pawl *pawl);
/* The handle is closed. worker may be NULL. */
void worker_orphan(struct pawl_worker *worker);

#endif
