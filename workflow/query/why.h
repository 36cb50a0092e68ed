/* Why a run stands still. Rows say what it waits for; who could do it is known to the leader alone.
 * So the answer is made in two parts: wf_query(REQUEST_WHY) finds what rows say, and wf_why_tell
 * puts that and the workers into sentences. */
#ifndef PAWL_WORKFLOW_QUERY_WHY_H
#define PAWL_WORKFLOW_QUERY_WHY_H

#include "proto/codec/codec.h"
#include "workflow/query/workers.h"

enum wait_cause {
    WAIT_FOR_WORKER = 1, /* its step is with nobody */
    WAIT_FOR_REPORT,     /* a worker has it */
    WAIT_FOR_TIME,
    WAIT_FOR_RETRY,
    WAIT_FOR_PERSON, /* an incident stops it */
    WAIT_FOR_RESUME, /* the run is paused */
    WAIT_FOR_TURN,   /* it has much to do at once, and others have their turn */
    WAIT_FOR_UNDO,   /* what it has done is being undone */
    WAIT_FOR_RESCUE, /* it has failed, and goes on if a person wants it */
    WAIT_FOR_CHILD,  /* another workflow does its step */
    WAIT_FOR_EVENT,
    WAIT_FOR_LIMIT, /* of its step's type; from due_us on as WAIT_FOR_WORKER */
    WAIT_FOR_QUEUE, /* another run has its workflow ID, or its slot */
    /* Its step is detached; `detail` is the idempotency key, or empty if it has a callback URL. */
    WAIT_FOR_OUTCOME,
    /* A human task is open; `detail` is its ID, and `by` has claimed it. */
    WAIT_FOR_DECISION,
    WAIT_FOR_DRAIN,   /* of `step_count` steps, or of compensations; `detail` is what follows */
    WAIT_FOR_INQUIRY, /* the finished run has `step_count` unknown outcomes */
    WAIT_FOR_START,   /* the run is delayed */
    WAIT_CAUSES,
};

/* What a person can do about a wait: what the engine takes from him there (run/control/mend.c,
 * run/control/move.c).
 */
enum wait_help {
    HELP_NONE,     /* nothing, as far as is known */
    HELP_START,    /* nothing: what it had done was undone when it failed */
    HELP_TAKEN,    /* cancel at most: another run has its workflow id, or goes on with its work */
    HELP_SKIP,     /* retry, skip */
    HELP_MOVE,     /* retry, move */
    HELP_SET,      /* retry once its data was set */
    HELP_DATA,     /* the same, or move */
    HELP_RAISE,    /* move; it would fail again with any data */
    HELP_NAMED,    /* it may have run, and must not twice: skip, or retry if it is named */
    HELP_UNDO,     /* retry or skip a compensation */
    HELP_OTHER,    /* dry runs contradict those: only what `accepted` lists */
    HELP_TRY,      /* a step of a paused `try` has `effect`; a move would go to `place` */
    HELP_GIVEN_UP, /* cancel, or settle without a result: its parent has given it up */
};

/* What a run has that only the SDKs up to 0.8.0 implement. */
enum removed_api { REMOVED_NONE, REMOVED_USES, REMOVED_RULES_1, REMOVED_UNSAFE_DEFAULTS };

enum { ACCEPTS_RETRY = 1, ACCEPTS_SKIP = 2, ACCEPTS_CANCEL = 4, ACCEPTS_MOVE = 8 };

/* One thing that a run waits for. privacy/redact_why.c must hide any text that quotes payloads. */
struct wait {
    uint8_t cause;          /* enum wait_cause */
    struct bytes task;      /* pointer */
    struct bytes type;      /* of its step */
    struct bytes source;    /* the line of a function that has started it; may be empty */
    struct bytes function;  /* a map from code/failure_place.h, if its own code has failed */
    uint32_t operation;     /* of a function, which is then its only item; 0: none */
    bool is_for_signal;     /* WAIT_FOR_EVENT: the function itself waits, for a signal */
    uint32_t step, attempt; /* of WAIT_FOR_RETRY: the next one */
    uint32_t incident;      /* its number */
    struct list items;    /* uint32_t: the indices in the batch loops around it, outermost first */
    struct id128 session; /* that has the step; CHILD: the workflow id of who does it */
    uint64_t fence_index; /* with the next, identifies the assignment of a running step */
    uint32_t fence_ordinal;
    uint64_t since_us;       /* 0: not known */
    uint64_t due_us;         /* 0: no time moves it on */
    struct bytes by, detail; /* who has paused it; his reason, the error, which events or limit */
    uint32_t count;          /* WAIT_FOR_UNDO: steps to go */
    uint32_t step_count;
    bool is_cancel_deferred; /* WAIT_FOR_DRAIN: for a committing step, which may not be running */
    bool omits_cancel;       /* as in struct adviser */
    uint8_t help;            /* enum wait_help; of WAIT_FOR_RESCUE and WAIT_FOR_PERSON */
    struct bytes place;      /* where it helps, if the run is at several places; CHILD: the workflow
                                that an incident stops, which `detail` tells */
    uint8_t accepted;      /* HELP_OTHER and WAIT_FOR_RETRY: ACCEPTS_...; any help: ACCEPTS_MOVE */
    struct bytes obstacle; /* HELP_OTHER: why retry is rejected */
    struct bytes obstacle_reason; /* the same for programs; may be empty */
    bool has_response;            /* the error has a service's response as its data */
    struct bytes incident_kind;   /* of the incident that `detail` describes */
    struct bytes doubt;           /* of that incident, as from doubt_pack; may be empty */
    struct bytes error_type;      /* of the error that it describes; may be empty */
    uint32_t error_status;
    struct bytes recorded_runtime, failed_runtime; /* as in run/attempts/runtime_change.h */
    uint8_t removed_api; /* enum removed_api, if the step needs the code of its workflow */
    struct bytes events; /* WAIT_FOR_EVENT: a list of the filters that are not met yet */
    bool is_type_first;  /* WAIT_FOR_EVENT: `detail` starts with an event type */
    bool is_limit_paused;
    bool has_large_value;   /* as in struct step_row */
    struct bytes slot;      /* WAIT_FOR_QUEUE of a limit: the values of its reason; else empty */
    uint32_t gathered;      /* WAIT_FOR_EVENT: the events that a task with `gather` has */
    uint64_t gather_due_us; /* when it completes without another one; 0: never */
    struct bytes visit;     /* of its token (run/repair/precondition.h); empty: it has none */
    struct bytes signals;   /* a clause about the signals that depend on it; may be empty */
    uint8_t effect;         /* enum step_effect, of the step that `repairs` are about */
    bool is_harmless;       /* that effect is unknown, and does not matter */
    bool offers_new_key;
    struct bytes repairs; /* the pairs `keys` and `repairs` (repairs.h); may be empty */
    struct bytes choices; /* the pair `choices` (choices.h); may be empty */

    /* From this time on, the next two replace those (run/warnings/overdue.h); 0: never. */
    uint64_t overdue_us;
    struct bytes overdue_repairs, overdue_choices;
};

static inline bool wait_has_runtime_change(const struct wait *wait)
{
    return wait->recorded_runtime.size > 0 || wait->failed_runtime.size > 0;
}

/* An SDK that states no runtime may have had the same one. */
static inline bool wait_has_certain_runtime_change(const struct wait *wait)
{
    return wait->recorded_runtime.size > 0 && wait->failed_runtime.size > 0;
}

struct why {
    struct bytes namespace_name, workflow_id, status, visit;
    struct id128 run;
    struct list waits;    /* struct wait */
    struct bytes unknown; /* the pairs of query/scan/unknown.h; empty: none */
    struct bytes loops;   /* from query_loops */
};
extern const struct schema schema_why;

/* found: the answer of wf_query(REQUEST_WHY). now_us: the cluster's clock. answer_out is a value in
 * the arena. PAWL_E_NO_MEMORY, PAWL_E_CORRUPT. */
MUST_USE enum pawl_error wf_why_tell(struct bytes found, const struct workers_seen *workers,
                                     uint64_t now_us, struct arena *arena,
                                     struct bytes *answer_out);

#endif
