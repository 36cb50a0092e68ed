/* What the engine is asked, and what it answers: data alone. engine.h says what holds of it. */
#ifndef PAWL_WORKFLOW_RUN_COMMAND_H
#define PAWL_WORKFLOW_RUN_COMMAND_H

#include "proto/messages/remote_messages.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/credential.h"
#include "proto/messages/rows.h"
#include "workflow/dispatch/dispatch.h"
#include "workflow/rows/batch.h"
#include "workflow/rows/derived/run_index.h"
#include "workflow/rows/expired.h"
#include "workflow/rows/quota.h"
#include "workflow/rows/state.h"
#include "workflow/run/eval/computation.h"
#include "proto/base/reason.h"

struct engine;
struct zones;

void engine_free(struct engine *engine);
/* Time zones that definitions can name, beside UTC; they live as long as the engine. One that was
 * never told of any takes all for UTC: nothing begins by itself where definitions are tried. */
void engine_know_zones(struct engine *engine, const struct zones *zones);
/* From now on it does not compile a definition whose row is larger: a decision wants that computed,
 * and a query ends with PAWL_E_NOT_LOADED. */
void engine_keep_light(struct engine *engine, size_t row_bytes_max);
/* Makes the engine deploy a new version without lint: for a caller that has linted the text, or a
 * test of what an earlier release may have stored. */
void engine_skip_lint(struct engine *engine);
/* The definitions that were compiled for a command are the engine's from now on. */
void engine_adopt(struct engine *engine, struct computations *computations);
/* Drops all compiled definitions, after a call of the engine was abandoned. */
void engine_discard_cache(struct engine *engine);

struct cache_figures {
    size_t definition_bytes;
    uint64_t definition_misses, expression_misses; /* each one is a compilation */
};
struct cache_figures engine_cache_figures(const struct engine *engine);

enum command_kind {
    CMD_START = 1,
    CMD_STEP_REPORT, /* completed or failed, by the worker that holds it */
    CMD_DEPLOY,
    CMD_TIMER_FIRE,   /* internal: a timer is due */
    CMD_LEASE_LOST,   /* internal: the session of a hand-out is gone, or has let go of it */
    CMD_DISPATCH,     /* internal: hand out ready steps of a type to sessions with credit */
    CMD_CLOCK_JUMP,   /* internal: put on record that the cluster's clock has jumped forward */
    CMD_CONTROL,      /* a person asks something of one run */
    CMD_FORGET,       /* internal: runs whose time is over */
    CMD_RETAIN,       /* how long runs are kept that have ended */
    CMD_RETAIN_ENDED, /* internal: the same of those that had ended before */
    CMD_CREDENTIAL,   /* somebody may do something from now on */
    CMD_REVOKE,       /* and no longer */
    CMD_SCHEDULE,     /* what a person asks of a schedule */
    CMD_ACT,          /* internal: an administrative act that is not a command is put on record */
    CMD_PUBLISH,      /* an event */
    CMD_LIMIT,        /* what limits the steps of a type */
    CMD_BATCH,        /* what a person asks of many runs */
    CMD_BATCH_STEP,   /* internal: it comes to the next of them */
    CMD_QUOTA,        /* what a namespace may use */
    CMD_CENSUS,       /* internal: what some of its runs use that are older than that */
    CMD_INDEX,        /* internal: indexes runs that are older than the run index */
    CMD_STEP_SAVE, /* stores a checkpoint, for the worker that holds the step */
    CMD_TURNS, /* reads the turns of a function for such a worker */
    CMD_UNDEPLOY,     /* deletes a definition version */
    CMD_RECEIPT,      /* stores or returns the answer to an operation that is no command */
    CMD_FINISH,       /* completes or fails a step by its idempotency key */
    CMD_TASK,         /* claims, releases or completes a human task */
    CMD_SERVE_RECORD, /* returns or replaces the record of pawl serve */
    CMD_CHUNK_PUT,    /* stores a chunk of a large member */
};

struct run_starter {
    struct bytes name, subject;
    struct bytes parent_workflow_id; /* of a child */
    struct list co_starters;         /* struct starter_id */
};

struct command {
    enum command_kind kind;
    uint8_t verb;         /* enum verb: that it needs */
    struct id128 request; /* mutating requests of clients */
    struct id128 alias;   /* a second ID under which the answer is kept; optional */
    struct id128 session; /* whose request this is; none: internal */
    struct {              /* CMD_CONTROL, FORK and DELETE: what a reader has answered */
        uint32_t error;   /* enum pawl_error */
        struct bytes detail, found;
        struct reason reason;
    } past;
    struct parent parent; /* CMD_START, a retry of a child: the run that wants it */
    uint64_t event_index; /* CMD_START: the log entry of the event that starts it; 0: none does */
    bool is_scheduled;    /* CMD_START: nobody asks for it, it is time */
    bool is_late;         /* likewise, but so late that an operator decides whether it runs */
    bool is_scenario;     /* CMD_START: an invalid input fails the run, which a test can expect */
    bool leaves_undos;    /* CMD_STEP_REPORT, of a child: what it has done can be undone */
    bool is_stopping;     /* likewise, but only by children that it has cancelled */
    bool leaves_work;     /* likewise: some of it cannot be compensated */
    bool has_committed;   /* likewise: a commit has made some of it final */
    bool is_irrevocable;  /* likewise: it has passed its point of no return */
    bool is_terminated;   /* likewise: it was terminated, or cannot continue */
    bool is_excused;      /* CMD_STEP_REPORT: see FATE_EXCUSED in proto/chaos/chaos_note.h */
    bool is_for_one_run;  /* CMD_DISPATCH: it dispatches at most one step */
    /* CMD_START: the starter, if it is not the client of this decision. */
    const struct run_starter *started_by;
    union {
        struct msg_start start;
        struct msg_report report;
        struct msg_finish finish;
        struct msg_save save;
        struct msg_task_act task;
        struct msg_deploy deploy;
        struct msg_control control;
        struct msg_credential credential;
        struct msg_revoke revoke;
        struct {
            struct bytes by, key; /* as in struct audit_row */
            struct bytes act, detail;
            struct id128 joined; /* the data of a node that the token `key` lets in; or none */
        } act;
        struct bytes timer_key; /* key of the row in TABLE_TIMER */
        struct {
            struct id128 session;
            struct msg_fence fence;
            bool is_unbegun;     /* the session said so when it left: nothing is spent */
            bool is_handed_over; /* it may have started, but its worker left in order */
            bool is_injected;    /* by a chaos test: see run/attempts/lease.c */
        } lease;
        struct bytes type; /* by dispatch's name */
        uint64_t jump_us;  /* how far */
        struct expired expired;
        struct msg_retention retention;
        struct msg_publish publish;
        struct msg_schedule schedule;
        struct msg_limit limit;
        struct msg_batch batch;
        struct batch_step batch_step;
        struct ended ended;
        struct msg_quota quota;
        struct census_range census;
        struct index_piece index_piece;
        struct undeploy undeploy;
        struct msg_receipt receipt;
        struct msg_serve_record serve_record;
        struct msg_chunk_put chunk_put;
    };
};

/* A defect in the engine that an earlier attempt to decide the command ran into. */
struct defect {
    struct id128 run; /* that the engine was working on */
    uint64_t at_us;
    const char *cause;
};

/* Definition versions that have crashed nodes repeatedly, and that no decision evaluates. */
struct quarantined_versions {
    const uint64_t *sums; /* wf_version_sum */
    size_t count;
    bool aborts; /* reaching one sets decision.has_reached_quarantine instead of a rejection */
};

#define QUARANTINED_VERSION_CAUSE "its definition version has crashed nodes repeatedly"

struct command_context {
    uint64_t now_us; /* cluster clock, microseconds since 1970 UTC */
    uint32_t partition;
    uint64_t term, index; /* of the entry this decision will be */
    uint32_t level;       /* the cluster version; at least OLDEST_LEVEL (peer_messages.h) */
    /* No entry of a lower version was decided after this time. 0: there is no such entry. */
    uint64_t level_since_us;
    bool keeps_headers_whole; /* no function is paged out; tests compare a paged run with that */
    bool ignores_limits;      /* on runs: a scenario tests one run by itself */
    bool lacks_upload_space;  /* CMD_CHUNK_PUT: a disk is too full for large values */
    /* CMD_LEASE_LOST tells when a worker lets go of a revoked step. Otherwise it does at once. */
    bool tracks_revoked_steps;
    /* For rates (gate/gate.h). The first is 0 if each decision takes effect immediately. */
    uint64_t uncommitted_us;              /* no earlier decision waits for its commit */
    uint64_t late_from_us, late_until_us; /* decisions in between were committed late, at its end */
    uint64_t seed[2];     /* fresh random bits: ids and jitter are drawn from them */
    uint64_t begun_us;    /* not 0: the time of an earlier attempt, which had the same seed */
    const struct dispatch *dispatch;
    const struct credential_row *by;    /* who asks, as known now; without a name: it is not known.
                                        NULL: the replica itself */
    struct bytes by_key;                /* its open half; empty: somebody on a node itself */
    struct arena *arena;                /* everything the decision points to */
    const struct computation *computed; /* the first of those for this command; NULL: none */
    /* For a timer that is runless: when the oldest was due that has not fired yet, because it waits
     * for a computation or is of another namespace; or 0. Expiries of events do not count. */
    uint64_t overtaken_us;
    struct id128 *run_at_work;   /* receives the run to blame for a defect; may be NULL */
    const struct defect *defect; /* not NULL: quarantine its run instead of deciding the command */
    struct msg_definition *version_at_work;         /* like run_at_work */
    const struct quarantined_versions *quarantined; /* NULL: none */
    bool is_scan_current; /* CMD_UNDEPLOY: no entry since its scan concerns the version */
    /* CMD_BATCH and CMD_BATCH_STEP: the batch is only evaluated, and this replaces its row. */
    const struct batch_row *evaluated;
};

struct decision_handout {
    struct id128 session;
    struct msg_handout handout;
};

struct decision {
    /* Not NULL: there is no decision yet. It borrows from rows, the command and the engine. */
    const struct computation *wanted;
    enum pawl_error rejection; /* PAWL_OK: accepted, or a repeated answer */
    struct pawl_diag diag;     /* detail of a rejection */
    struct reason reason;      /* of a rejection, if its code is too general */
    struct bytes answer;       /* value; for the caller */
    struct row_write *writes;  /* journal rows included; none: a rejection or a repeated answer */
    size_t write_count;
    struct decision_handout *handouts; /* to send after commit */
    size_t handout_count;
    struct decision_release { /* hand-outs that ended */
        struct id128 session;
        struct msg_fence fence;
        /* Not by its report: it may still run there, and its session is to be told. The slot comes
         * back when the session says that nothing runs for it any more; otherwise at once. */
        bool is_withdrawn;
        bool keeps_places; /* until CMD_LEASE_LOST: see run/throttle/revoked.h */
    } * releases;
    size_t release_count, withdrawn_count; /* of all, and of those that are so */
    struct decision_readied {              /* steps that now wait for a worker */
        struct bytes type;                 /* by dispatch's name */
        uint64_t from_us;                  /* none of them can be handed out before; 0: now */
        bool is_ordered; /* by limits or priorities: it is not plain (dispatch.h) */
    } * readied;
    size_t readied_count;
    struct decision_record { /* what it told of a run; the last one first */
        struct decision_record *next;
        struct bytes namespace_name, definition;
        struct list events;  /* struct journal_event */
        uint64_t time_us;    /* of the decision */
        uint64_t started_us; /* of the run */
        uint64_t queued_us;  /* as in struct run */
    } * records;
    struct id128 *closed; /* runs that ended in this decision, or that it lets wait for a person */
    size_t closed_count;
    /* CMD_DISPATCH: more steps of the type may be ready; again, from when on */
    bool has_more;
    uint64_t more_us;
    bool is_plain;           /* the type is (dispatch.h) */
    bool has_set_aside;      /* CMD_DISPATCH: steps of the type may be in TABLE_SET_ASIDE */
    bool has_quarantined;    /* context.defect: its run was quarantined by this decision */
    bool is_defect_obsolete; /* context.defect: nothing was decided; decide without it */
    bool has_reached_quarantine; /* context.quarantined: nothing was decided */
    uint32_t owing_count;    /* CMD_FORGET: deleted runs that still owed work */
    size_t opened_count;     /* circuit breakers that it has opened */
    struct decision_omission { /* starts that an active schedule has omitted; NULL: none */
        struct bytes namespace_name, definition;
        uint64_t count;
        bool is_overlap;
    } * omission;
    struct dispatch_draft draft;
};

#endif
