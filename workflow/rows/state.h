/* State: the rows of a run and their keys. README.md has the table of them.
 *
 * 1. Rows are messages of the codec: a field's number is never reused, absent fields are zero.
 * 2. Numbers of values, steps, timers, undos and incidents count from 1 within their run; 0 is
 * none.
 * 3. Tasks are named by their index in the run's definition. That changes under a run only when a
 * person has it go on under another version, and then all that names a task does too.
 */
#ifndef PAWL_WORKFLOW_ROWS_STATE_H
#define PAWL_WORKFLOW_ROWS_STATE_H

#include "proto/messages/client_messages.h"
#include "proto/messages/credential.h"
#include "proto/messages/rows.h"
#include "proto/reasons/flaw.h"
#include "workflow/rows/event.h"
#include "workflow/rows/run_status.h"
#include "workflow/rows/topic.h"

enum frame_phase {
    PHASE_BODY = 0,
    PHASE_CATCH = 1, /* of a try: its catch.do runs */
    PHASE_RETRY = 2, /* of a try: waits to run again */
    PHASE_EVENT = 3, /* an event or a message has been taken, and nothing done with it yet */
    PHASE_ROUND = 4, /* foreach.do runs for the newest of them */
    /* Of an extension that applies to the task which it stands around: */
    PHASE_BEFORE = 5,
    PHASE_EXTENDED = 6, /* that task runs */
    PHASE_AFTER = 7,
    PHASE_TOLERATED = 8, /* of a batch: the item has failed with `error`, and is compensated */
    PHASE_USED = 9,      /* of a listen: an earlier run has taken the event that it has found */
};

/* What has completed inside the call of a reusable task that has a compensation. */
enum completed_step {
    COMPLETED_NOTHING = 0,
    COMPLETED_STEP = 1,
    COMPLETED_WRITE =
        2, /* a step that is neither a read nor harmless; from cluster version 17 on */
};

/* A task that has begun and not ended. */
struct task_frame {
    uint32_t task;
    uint8_t phase;
    /* Of a try: the failed steps inside it that must not be sent again (run/state/outcome.h). */
    uint8_t unrepeatable_count;
    bool has_commit;           /* see run/commits/passed_commit.h; from cluster version 17 on */
    uint32_t raw_input, input; /* value numbers; 0: not kept */
    uint32_t error;   /* value: what a try has caught last; 0: nothing, or nobody will ask */
    uint32_t held_ms; /* since it began, the tasks inside it have waited so long behind limits */
    uint64_t started_us;
    uint32_t loops;        /* backward jumps in its list since it, or its last retry, began */
    uint32_t retries;      /* of a try; of the workflow: how often it went on after a failure */
    uint32_t forgiven;     /* so many of them count no more: a person has said so */
    uint32_t retried_step; /* of a try: the step whose failure made it run again */
    uint32_t undo_mark;    /* undos with higher numbers were captured inside it */
    uint32_t timeout_timer;
    uint64_t timeout_us; /* due; with its timer's number */
    union {
        uint64_t lifetime_us;   /* of a subscription, by an expression; 0: none was asked */
        uint64_t gather_end_us; /* of a listen: by `gather.max`, or UINT64_MAX; 0: no timer */
    };
    uint64_t attempt_us; /* limit of the attempt of a try */
    uint32_t attempt_timer;
    /* of a task that runs its list in rounds: */
    union {                      /* a value; the task's kind selects the member, here and below */
        uint32_t items;          /* what the rounds are for; of a listen: what it hands on so far */
        uint32_t corrections;    /* of the workflow: run/state/correction.h */
        uint32_t context_before; /* of a fork: $context when its branches started */
        uint32_t extended_output; /* of an extension: the output of its task */
    };
    uint32_t round; /* that runs now, from 0; of a try: of its catch */
    union {
        uint32_t item_offset;        /* where the round's item starts in `items`, in bytes */
        uint32_t exit_way;           /* of an extension: how its task was left, for task_way */
        uint32_t has_completed_step; /* enum completed_step */
    };
    union {
        uint32_t round_mark; /* undos with higher numbers were captured in this round; 0: all */
        /* of a task with branches, in each token its own, like the next: */
        uint32_t branch; /* from 0 */
    };
    uint32_t context;       /* value: $context there; 0: {} */
    uint32_t collected;     /* value, of a batch: run/state/collected.h; the same in all lanes */
    struct bytes listening; /* of a listen: struct listening, encoded */
};

/* Of a task that collects events or messages: `items` has only the newest of several. */
static inline bool frame_has_discarded(const struct task_frame *frame)
{
    return frame->item_offset == 1 && frame->round + (frame->phase == PHASE_ROUND) > 1;
}

/* The stored form of a branch's place. Use derived/branch_state.h instead. */
enum token_state {
    TOKEN_ENTER = 1,   /* about to enter `task` with `value` */
    TOKEN_STEP = 2,    /* `step` is ready or out */
    TOKEN_WAIT = 3,    /* a wait task's timer runs */
    TOKEN_RETRY = 4,   /* the timer of a retry runs, of a try or of an undo */
    TOKEN_STOPPED = 5, /* an incident waits */
    TOKEN_JOINED = 8,  /* its branch has ended with `value`, and others have not */
    TOKEN_LISTEN = 9,  /* a listen task waits for events */
    TOKEN_QUEUED = 10, /* the run waits for its time, its ID or a slot, and has no frame yet */
    /* Only where a run has failed, or a token is halted or frozen: */
    TOKEN_LEAVE = 6,  /* about to leave the innermost task with `value`; then `flow` */
    TOKEN_RESUME = 7, /* what that task waited for has come, or its list has ended, with `value` */
};

/* What a compensation is doing. */
struct undoing {
    bool is_on;
    bool is_for_fault;  /* the run ends as faulted afterwards */
    bool is_for_cancel; /* the run ends as cancelled afterwards */
    bool keeps_result;  /* it had completed, and does so again if it turns out to be irrevocable */
    bool is_overdue;    /* a `try` finishes interrupted compensations before its next attempt */
    bool has_scope;
    uint32_t scope;    /* task inside which things are undone */
    uint32_t mark;     /* undos with higher numbers */
    uint32_t undo;     /* that runs now; 0: none */
    uint32_t retries;  /* of it */
    uint64_t began_us; /* it */
    uint32_t count;    /* undone so far */
    uint32_t last;     /* the newest compensation when it started beside other branches, or 0 */
};

/* derived/step_state.h decodes it. */
enum step_state {
    STEP_NONE = 0, /* the token has no step, or the step has not been offered yet */
    STEP_READY = 1,
    STEP_OUT = 2,
    STEP_COMPLETED = 3, /* by a report under its fence; so is the next */
    STEP_FAILED = 4,
    STEP_ABANDONED = 5, /* without one: timed out, lost, or its run ended */
    STEP_HELD = 6,      /* awaited as well; it is offered when its run is resumed */
    STEP_DETACHED = 7,  /* awaited, without a lease: run/commands/finish.c */
    STEP_SHELVED = 8,   /* held between two attempts; stored as STEP_HELD with `is_shelved` */
};

/* What failed attempts have done to the outside world. Of two attempts, the higher value counts.
 * run/state/outcome.c has the consequences. */
enum work_outcome {
    OUTCOME_UNRECORDED = 0,    /* no attempt has failed, or only below cluster version 13 */
    OUTCOME_NONE = 1,          /* the worker has stated that nothing happened */
    OUTCOME_PRESUMED_NONE = 2, /* the error suggests that, or an operator has stated it */
    OUTCOME_UNKNOWN = 3,
    OUTCOME_RESULT_LOST = 4, /* the error suggests that only the result failed; it may be a read */
    OUTCOME_DONE = 5,        /* the worker or an operator has stated that it happened */
};

/* What is known about a step before it runs, from cluster version 15 on (derived/note.h). */
enum step_nature {
    NATURE_WRITE = 0,
    NATURE_READ = 1,     /* according to the arguments of a connector */
    NATURE_HARMLESS = 2, /* according to its author */
    NATURE_MAY_FAIL = 3, /* harmless by the `mayFail` of its function, unless it states `done` */
};

/* Of a write whose author has not stated whether it may be repeated (run/repetition/writes.h). */
enum write_state {
    WRITE_UNGUARDED = 0, /* any other step */
    WRITE_UNSENT = 1,    /* another attempt needs no consent */
    WRITE_SENT = 2,      /* its last attempt may have written */
};

/* What idempotency keys call a task: in a run that has come to another version of its definition
 * what they did before. */
struct task_name {
    uint32_t task;        /* stands for a pointer that is too long */
    struct bytes pointer; /* empty: its own, and its own index */
};

/* A step: in the header while it is awaited, a row of TABLE_STEP once it has ended. That row leaves
 * out what only a hand-out needs, and what the definition says of the task; but where the run has
 * come to another version meanwhile, it keeps the latter. */
struct step_row {
    uint32_t task;
    struct bytes pointer; /* of the task */
    struct bytes visit;   /* which visit of the task, empty for "0": see visit.c */
    struct bytes type;
    uint8_t state;
    bool is_at_most_once, is_undo;
    uint8_t outcome;   /* enum work_outcome, of all attempts under its key that have ended */
    uint32_t attempt;  /* from 1 */
    uint32_t losses;   /* leases lost */
    uint64_t ready_us; /* since when it waits for a worker */
    uint64_t deadline_us;
    uint32_t assigned_s;    /* while a worker has it: see step_assigned_s in attention.h; else 0 */
    struct id128 session;   /* the last that had it */
    struct msg_fence fence; /* of its newest hand-out; index 0: it was never out */
    struct bytes arguments; /* value; gone once the step has ended, like the next */
    uint32_t arguments_value; /* they are this value of the run; 0: they are in `arguments` */
    bool has_row;             /* it has ended before, and is done again */
    bool was_handed_over;     /* a worker that stopped had begun it */
    bool is_child;            /* a run of its own does it, whose workflow id is `session` */
    uint8_t priority;         /* 0: that of its run */
    bool fails_fast;          /* it does not wait for a breaker */
    bool is_human;            /* it is never dispatched, but detached in an inbox */
    bool has_callback;        /* only its callback URL completes it */
    bool is_finished_by_key;  /* its outcome did not come from the worker under `fence` */
    bool has_compensation; /* its task had one, or `commit`, when scheduled; cluster version 13 */
    bool is_shelved;       /* its attempt has ended and has a row; this describes the next one */
    uint8_t write;         /* enum write_state */
    uint8_t empty_segment; /* see run/arguments/argument_check.h */
    uint8_t nature;        /* enum step_nature */
    bool is_workless;      /* its child has failed without leaving any work */
    bool commits_workflow; /* only of a function, whose steps share a task */
    bool may_repeat_child; /* its next dispatch may repeat the work of its child */
    bool has_large_value;  /* only a worker that takes large values gets it */
    bool is_set_aside;     /* it is ready, but its row is in TABLE_SET_ASIDE */
    struct task_name name; /* of its task */
    struct bytes human;    /* struct human_task, encoded, while it has rows in the inbox */
    struct bytes items;    /* as in struct journal_event; gone once the step has ended */
    struct bytes queued;   /* struct queued, encoded: of a type that has limits; empty: of none */
    struct bytes output_filter;  /* for its assignments; gone once the step has ended */
    struct bytes argument_notes; /* likewise; see proto/reasons/argument_notes.h */

    /* See run/recovery/lost_attempt.h: */
    uint64_t lost_index;       /* of that attempt's fence; 0: nothing is counted */
    struct id128 lost_session; /* none once that attempt is ruled out */
    uint32_t doubtful_count;
    bool was_declined; /* its last failure was a worker's refusal to repeat an attempt in doubt */

    uint32_t attempt_timer; /* only while it is out or detached, like the next; else 0 */
    uint64_t attempt_due_us;
    uint64_t attempt_timeout_us; /* counts from each dispatch; 0: none */
};

/* For a step that gets other arguments than its task has computed. */
static inline void step_forget_argument_check(struct step_row *step)
{
    step->empty_segment = EMPTY_SEGMENT_NONE;
    step->argument_notes = bytes_of(NULL, 0);
}

static inline bool step_was_out(const struct step_row *step)
{
    return step->fence.index != 0;
}

/* Returns when the step's current attempt times out, or 0. */
static inline uint64_t step_deadline_us(const struct step_row *step)
{
    const bool is_attempt_first =
        step->attempt_due_us != 0 && step->attempt_due_us < step->deadline_us;
    return is_attempt_first || step->deadline_us == 0 ? step->attempt_due_us : step->deadline_us;
}

enum halt_kind {
    HALT_NONE = 0,
    HALT_BACKOFF = 1,  /* its step is retried when its timer fires */
    HALT_INCIDENT = 2, /* nothing catches `error` */
    /* What the token does when it is no longer frozen: */
    HALT_ERROR = 3,      /* it raises `error` */
    HALT_TIMEOUT = 4,    /* it raises `error` as the timeout of the frame at `depth` */
    HALT_ATTEMPT = 5,    /* the same for the attempt of a `try` */
    HALT_MOVE = 6,       /* it makes the move that its state describes */
    HALT_COMPENSATE = 7, /* it runs its `pawl.compensate`, and then ends the run */
};

/* Why a token of an open run keeps its place (run/recovery/halt.h). A scope is given as the number
 * of frames that all tokens inside it share. */
struct halt {
    uint8_t kind;
    uint8_t frozen; /* the widest draining scope around the token; 0: none */
    uint8_t scope;  /* that drains for this token; 0: none */
    uint8_t depth;
    uint8_t doubted;              /* enum doubted (derived/branch_state.h) */
    bool is_caught;               /* a `catch` will handle the error for which it drains */
    bool is_expired;              /* a timeout has ended the wait for its compensation */
    bool is_final, is_deliberate; /* these and the rest are as in struct fault */
    uint32_t error, step, retry_after_ms;
};

/* One place where a run is. branch_state.h decodes its state. */
struct token_row {
    uint8_t state;
    struct list frames; /* struct task_frame, outermost first; [0] is the workflow itself */
    uint32_t task;
    uint32_t value;
    /* TOKEN_LEAVE: enum flow_kind, and its task; both: how to undo the task is noted already */
    uint8_t flow;
    uint32_t flow_task;
    bool is_settled;      /* TOKEN_STOPPED: see token_row_lacks_arguments */
    bool has_failed_item; /* in a failed run: the error arose here, inside a batch */
    uint32_t step;
    union {
        uint64_t due_us;    /* of its timer: wait, retry or going on */
        uint64_t joined_us; /* TOKEN_JOINED: since when */
    };
    uint32_t timer;    /* 0: it has fired while the run was paused, and counts when that goes on */
    uint32_t incident; /* that stops it; 0: none */
    bool is_postponed; /* it waits for a retry that its worker has put off for long */
    bool is_attended;  /* an operator has acted on the run since that incident was raised */
    struct undoing undoing;
    struct halt halt;
    struct step_row awaited; /* `step` while it is ready or out; state 0: none is */
    struct bytes request;    /* that `pawl.reply` answers here (run/events/reply.h); empty: none */

    /* The step that a migration has discarded, until the token moves; from cluster version 14. */
    struct bytes replaced_key;
    bool replaced_may_have_effect;

    /* These last until the token has made its next move (run/warnings/watch.h). */
    struct bytes doubts;   /* that stop it before that move, as from doubts_pack */
    struct bytes accepted; /* the IDs of the doubts that an operator has accepted, 8 bytes each */

    /* Until the token leaves a task (run/warnings/result_doubt.h). */
    struct bytes result_doubt; /* as from doubt_pack; empty: none */
    uint32_t doubted_result;   /* the number of the value that it is about */

    uint32_t order; /* among the lanes of a function with pages; 0: after all numbered ones */
};

/* The innermost task. */
static inline const struct task_frame *token_row_top(const struct token_row *token)
{
    const struct task_frame *frames = token->frames.elements;
    return &frames[token->frames.count - 1];
}

/* A value that a run receives, as its input or from a step, and that is larger is written once: it
 * lasts as long as the run. The journal and the steps that get it as it is name it. */
enum { VALUE_REPEATED_BYTES_MAX = 512 };

struct live_value {
    uint32_t number;
    uint32_t size;
    struct bytes inlined; /* the value, when it has no row of its own */
    bool is_lasting;
    bool is_patch;      /* its row refers to other rows */
    uint32_t pin_count; /* references from operations that are paged out (code/pages.h) */
};

/* What the compensation of a child stands for (run/cancels/stopping.h). */
enum cancelled_child {
    CHILD_NOT_CANCELLED = 0, /* or it is that of a step, or older than cluster version 17 */
    CHILD_STOPPING = 1,      /* nothing, unless the child turns out to leave work */
    CHILD_LEFT_WORK = 2,
};

struct pending_undo {
    uint32_t number;
    uint32_t task;      /* of the run's version now */
    struct bytes visit; /* of the task, as in its row */
    struct bytes item;  /* of the innermost batch around the task (run/state/item.h) */
    bool is_inherited;  /* the run's heir undoes it */
    bool is_overdue;    /* a compensation was interrupted before it had finished this one */
    bool is_unknown;    /* so is the outcome of its step, and an operator decides whether it runs */
    bool is_partial;    /* with `is_unknown`: a step of its function is known to have completed */
    bool is_in_doubt;   /* it was interrupted after an attempt that may have taken effect */
    bool is_counted;    /* its work was abandoned, and the list of unknown outcomes was full */
    bool precedes_commit;    /* see run/commits/narrow_commit.h */
    uint8_t cancelled_child; /* enum cancelled_child */
    bool was_started; /* not stored: in this decision, or in the history that a fork replays */

    /* It compensates nothing, but stands for a committing step in doubt (run/recovery/commit.h). */
    bool is_commit;
    bool commits_workflow; /* as in the step that it stands for */
    uint32_t commit_mark;  /* the commit covers compensations with higher numbers */
};

/* A cancelled child that its parent waits for (run/cancels/stopping.h). */
struct stopping_child {
    struct id128 id;    /* as in the `session` of its step */
    uint64_t due_us;    /* when the wait ends */
    uint32_t task;      /* of its call in a definition; 0: a migration has removed that task */
    struct bytes item;  /* as in its compensation */
    uint32_t operation; /* of a function: only those with higher IDs wait */
    bool is_named;      /* that function has chosen its workflow ID */
};

struct child_stop {
    struct list children; /* struct stopping_child, the oldest first */
    uint64_t due_us;      /* of the timer for the first one; a finished run has no timer */
    uint32_t timer;
};

/* The run that has started another one with a step, if it waits for its end. */
struct parent {
    struct id128 run; /* none: no run has */
    uint32_t step;    /* 0: it does not wait, or not any more */
    struct msg_fence fence;
    uint32_t depth; /* how many runs stand above the other one, each waiting for the next */
    uint32_t links; /* how many began one after the other, for which nobody waits; up to a limit */
    uint8_t priority; /* of the other one, unless its definition has one */
};

/* Of its definition, that the run was under before. */
struct past_version {
    struct bytes version;
    uint32_t step_last; /* steps up to here that have no names in their rows are of it */
};

/* A handler's checkpoint (run/eval/checkpoint.h). Its value is a row of TABLE_VALUE. */
struct checkpoint {
    uint32_t number; /* of that row */
    uint32_t size;
    uint32_t step;     /* that was assigned with it last */
    uint32_t try_task; /* the outermost `try` that can retry the step; 0: none */
    uint64_t try_sum;  /* of the loop counters around that `try` */
    uint64_t work_sum; /* of the step's idempotency key and arguments */
    uint64_t sequence; /* of the current attempt's latest save; 0: none */
};

/* What a new child would repeat if it replaced this one. */
enum work_flag {
    WORK_TRACKED = 1, /* it is an awaited child, started at cluster version 12 or later */
    WORK_LASTING = 2, /* it or a descendant has had an effect that no compensation reverses */
    /* Stored rows can also have the bit 4, which is ignored. */
};

/* Why work is listed although its outcome is not in doubt. */
enum listing_cause {
    LISTED_OTHERWISE = 0,  /* it is in doubt, its compensation was interrupted, or it is older */
    LISTED_ACCEPTED = 1,   /* the step has failed after it took effect */
    LISTED_ABANDONED = 2,  /* the run has continued without its branch */
    LISTED_UNFINISHED = 3, /* a function's clean-up, or the work after a commit */
    LISTED_DROPPED = 4,    /* a function has ended while the operation was waiting to run */
    LISTED_UNFIT = 5,      /* no step, but a message (run/addressing/unfit_messages.h) */
    LISTED_UNSTARTED = 9,  /* the start of a detached child was rejected */
};

/* A report that was rejected because it came too late (run/recovery/evidence.h). */
struct late_report {
    uint8_t effect; /* enum step_effect: what it proves about the step; 0: there is no report */
    bool is_failure;
    uint64_t at_us;
    uint32_t size;        /* of its result or error; 0: that exceeded a quota */
    uint32_t value;       /* the number of a large one, which lasts as long as the run */
    struct bytes inlined; /* a small one */
};

/* A step that may have taken effect without being compensated, or a child that has such steps. */
struct unknown_step {
    struct bytes task, type, key;
    struct bytes covered_by; /* the key of the call that has its compensation; may be empty */
    struct list items;       /* uint32_t: its indices in the batch loops, outermost first */
    struct id128 child;      /* a run ID; then nothing else is set */
    bool is_interrupted;     /* it has completed, but its branch or compensation was ended */
    bool is_compensated;     /* but possibly before it took effect */
    bool is_handled;         /* its failure was caught; of a child: all of them were */
    uint32_t step;           /* its number, if catching its failure makes it handled; else 0 */

    /* From cluster version 14 on: */
    uint8_t cause;       /* enum listing_cause; 1 and 2 imply `is_interrupted` */
    struct list numbers; /* uint32_t: the newest steps that had this key */
    struct late_report late;

    /* From cluster version 15 on: */
    uint8_t nature;     /* enum step_nature; with a compensation or `atMostOnce`, it is a write */
    bool is_undeclared; /* a write that its author could declare harmless */
    struct msg_fence sole_attempt; /* the only one in doubt; index 0: there may be others */
    uint8_t sole_effect; /* enum step_effect: what that attempt reported before any compensation */

    /* From cluster version 17 on: */
    uint8_t settled_effect; /* enum step_effect: as its function has settled it; never `done` */
};

/* In TABLE_ATTEMPT, under the run and the number 0, while `unknown_count` is above zero. */
struct unknown_row {
    struct list steps; /* struct unknown_step, the oldest first */
};

/* Where a run is relative to its point of no return. These values are stored. */
enum no_return {
    NO_RETURN_AHEAD = 0,     /* or it has none */
    NO_RETURN_PASSED = 1,    /* a step with `commit: workflow` has taken effect */
    NO_RETURN_INHERITED = 2, /* only a run that it continues has passed it */
};

enum slot_state {
    SLOT_NONE = 0,    /* the limit does not count the run */
    SLOT_WAITING = 1, /* it is in the queue of its key */
    SLOT_ASIDE = 2,   /* its turn came while it was paused; it returns to the queue when resumed */
    SLOT_HELD = 3,
};

/* A run's part in the limit on the runs of its definition (run/slots/slots.h). */
struct run_slot {
    uint8_t state;
    struct bytes key; /* empty: none */
    uint32_t allowed; /* runs of that key at a time, according to its input; 0: not from there */
    uint32_t keyed;   /* a digest of the expressions that found those two */
    uint64_t number;  /* orders the queue; 0: it has not waited */

    uint64_t suspended_us; /* since when a retried or forked run has waited; 0: it does not */
};

/* A fork that relies on something that the run keeps (run/forks/forks.h). */
struct run_fork {
    struct id128 run;   /* none: it stands for those that have found the list full */
    uint32_t undo_last; /* it has copied the work of the compensations up to this number */
};

struct run_row {
    uint8_t status;
    struct bytes namespace_name, definition, version;
    struct bytes workflow_id; /* left out of the row when `request` serves as one */
    bool is_unnamed;          /* it does; not in the row */
    bool is_named_child;      /* its parent chose its ID, and finds it through `request` */
    bool is_held;             /* a person has paused it: no task and no step begins */
    bool is_quarantined;      /* nothing of it is evaluated; its newest incident gives the cause */
    bool has_attributes;      /* in a row of their own */
    struct id128 request;     /* that started it */
    struct bytes started_by;  /* name of a credential; empty: none, or an earlier release */
    struct bytes starter_subject;    /* of that credential, if it was issued; see starter.h */
    struct list co_starters;         /* struct starter_id; likewise */
    struct bytes submission;         /* empty unless it is a request; see run/forms/submission.h */
    struct bytes request_outcome;    /* of a completed request, as a text; may be empty */
    struct bytes baggage;            /* W3C baggage of its start; it is payload */
    struct bytes parent_workflow_id; /* only of a function, from cluster version 15 on */
    uint64_t started_us, ended_us;
    uint64_t start_at_us;         /* of a delayed start (run/throttle/delay.h); else 0 */
    bool is_delayed;              /* it still waits for that time */
    uint64_t stopped_deadline_us; /* of its timeout while that is cleared (warnings/overdue.h) */
    uint64_t last_index;          /* its newest journal record */
    uint32_t last_ordinal;
    uint32_t value_last, step_last, timer_last, undo_last, incident_last; /* numbers given so far */
    uint32_t undo_rounds;                     /* compensations that undid something of all */
    struct list undo_scopes;                  /* struct undo_scope: of a task only */
    uint32_t input, context, result, archive; /* values; output or fault; see renewals.h */
    struct list values;                       /* struct live_value */
    struct list undos;                        /* struct pending_undo, ascending */
    struct list tokens;        /* struct token_row; of a run that has failed: where it did */
    bool has_lanes;            /* not stored: the tokens include those of a concurrent loop */
    struct bytes lanes;        /* only in the stored row: replaces such `tokens` (codec_delta.h) */
    struct list past_versions; /* struct past_version, the first one first */
    uint32_t names;    /* value: those of tasks that are not called by their place (state/name.c) */
    struct id128 heir; /* run that undoes what this one has done, if need be; none: this one */
    struct list forks; /* struct run_fork */
    struct parent parent;
    struct id128 ahead, behind; /* in the queue of its workflow ID (run/throttle/id_queue.h) */
    struct list arrivals;       /* struct pending_event, in the order in which they came */
    uint32_t commit_count;      /* of its committing steps that have taken effect */
    bool has_committed;         /* it or a child has made work final; from cluster version 15 */
    uint8_t no_return;          /* enum no_return */
    bool is_cancel_deferred;    /* with `is_held`; see run/execute/deferred_cancel.h */
    bool is_cancel_kept;        /* see run/cancels/kept_cancel.h */
    bool is_stop_awaited;       /* its parent lists it as stopping */
    struct child_stop stopping; /* from cluster version 17 on, like those two */
    uint32_t question_incident; /* of a deferred cancel, outside any branch; 0: none */
    uint32_t question_undo;     /* the pending commit about which that incident asks */
    bool is_question_attended;  /* like `is_attended` of a token */
    bool has_taken;             /* events: which, TABLE_TAKEN says */
    bool is_scheduled;          /* it has begun by itself */
    uint8_t priority;           /* 0: the usual one */
    uint8_t work;               /* enum work_flag */
    uint8_t indexed_concerns;   /* a bit for each enum concern that has a row (attention.h) */
    bool is_cancelling;         /* it drains, and is cancelled afterwards */
    uint32_t unknown_count;     /* steps with an unknown outcome, including those of descendants */
    uint32_t handled_count;     /* of those; see run/recovery/handled.h */
    uint32_t note_count;        /* of the others; see derived/note.h */
    uint64_t doubted_us;        /* when an own step was last listed; from cluster version 17 on */
    uint32_t caught_count;      /* its records of caught failures (run/repetition/caught.h) */
    bool keeps_notes;           /* it has started at cluster version 15 or later */
    bool takes_answers;         /* it has started at cluster version 16 or later */
    bool may_have_rethrown;     /* when it last finished; `handled_count` then does not apply */
    struct list checkpoints;    /* struct checkpoint, oldest first */
    uint64_t stored_bytes;      /* of its journal, values, replies and turns, without their keys */
    uint64_t member_bytes;      /* of the large members that it holds (values/member_row.h) */
    uint64_t since_index; /* the first log entry whose events `since: run` considers; 0: all */
    /* The log entry from which it has had its workflow ID (run/addressing/used_events.h). It is 0
     * in a continuation, in a run that cannot listen, and below cluster version 17. */
    uint64_t begun_index;
    struct bytes warned;             /* see run/warnings/warning.h */
    struct bytes changed_attributes; /* a map, see attribute.h; empty: none were changed */
    struct list code;                /* one struct code_row if it follows a function; else empty */
    struct list slot;                /* one struct run_slot if a limit has met it; else empty */
    struct list undo_pages;          /* struct undo_page: older ones of `undos` */
    struct list backlog;             /* one struct backlog if `arrivals` overflow; else empty */
};

static inline enum slot_state run_slot_state(const struct run_row *run)
{
    const struct run_slot *slot = run->slot.elements;
    return run->slot.count > 0 ? (enum slot_state)slot->state : SLOT_NONE;
}

/* It is under way, but has been retried or forked and has no slot yet. */
static inline bool run_waits_to_continue(const struct run_row *run)
{
    const struct run_slot *slot = run->slot.elements;
    return run->slot.count > 0 && slot->suspended_us != 0;
}

/* No task and no step of the run begins. */
static inline bool run_is_suspended(const struct run_row *run)
{
    return run->is_held || run_waits_to_continue(run);
}

static inline bool run_is_paused_by_operator(const struct run_row *run)
{
    return run->is_held && !run->is_cancel_deferred;
}

/* Returns the newest open incident that belongs to no branch, or 0. */
static inline uint32_t run_own_incident(const struct run_row *run)
{
    return run->is_quarantined ? run->incident_last : run->question_incident;
}

static inline bool run_is_irrevocable(const struct run_row *run)
{
    return run->no_return == NO_RETURN_PASSED;
}

/* A continuation can be cancelled again, but its parent must still not reverse earlier work. */
static inline bool run_commits_parent(const struct run_row *child)
{
    return child->no_return != NO_RETURN_AHEAD;
}

static inline bool run_is_queued(const struct run_row *run)
{
    return !id128_is_none(run->ahead);
}

static inline bool run_awaits_slot(const struct run_row *run)
{
    return run_slot_state(run) == SLOT_WAITING || run_slot_state(run) == SLOT_ASIDE;
}

/* It waits before its first task: for its time, for its workflow ID or for a slot. */
static inline bool run_is_unbegun(const struct run_row *run)
{
    return run->is_delayed || run_is_queued(run) ||
           (run_awaits_slot(run) && !run_waits_to_continue(run));
}

/* Returns the time from which a run counts that was created at `started_us`. A fork has the start
 * time of its past, which precedes its own creation. */
static inline uint64_t run_due_us(const struct run_row *run, uint64_t started_us)
{
    return run->start_at_us > started_us ? run->start_at_us : started_us;
}

static inline bool run_was_delayed(const struct run_row *run)
{
    return run->start_at_us > run->started_us;
}

static inline uint8_t step_priority(const struct run_row *run, const struct step_row *step)
{
    const uint8_t given = step->priority != 0 ? step->priority : run->priority;
    return given != 0 ? given : PRIORITY_USUAL;
}

/* What is done again inside of the task is new work, as often as it was undone. */
struct undo_scope {
    uint32_t task, rounds;
    struct bytes item; /* only in this item of a batch (run/state/item.h); empty: everywhere */
};

struct flaws {
    struct list list; /* struct flaw */
    bool is_observed; /* otherwise the parts of the arguments are not known */
};

struct undo_row {
    uint32_t task; /* like the next, as of the version under which it was captured */
    struct bytes pointer, visit;
    struct bytes type;
    struct bytes arguments;
    uint64_t captured_us;
    struct task_name name;
    struct id128 child;  /* workflow ID of the run that compensates itself; none: a worker does */
    struct bytes error;  /* why `arguments` could not be computed; empty: they are valid */
    struct bytes items;  /* as in struct journal_event */
    bool is_renewed;     /* a migration has replaced its type and arguments */
    struct bytes doubts; /* about the expressions of `arguments`, as from doubts_pack */
    bool is_provisional; /* its task has stopped at a doubtful output, which may yet change */
    struct flaws flaws;  /* of `arguments`; from cluster version 16 on */

    /* From cluster version 14 on; see run/eval/undo_result.h. */
    bool lacks_result;     /* its arguments read a result that no worker has delivered */
    struct list variables; /* with `lacks_result`: struct bytes, by slot; empty ones are not kept */
    struct bytes supplied_output; /* its $output, if an operator has supplied the result */

    struct id128 origin; /* the run whose step was in doubt when a fork inherited this; or none */
};

/* For arguments that its template has not just computed. */
static inline void undo_arguments_set(struct undo_row *undo, struct bytes arguments)
{
    undo->arguments = arguments;
    undo->flaws = (struct flaws){.is_observed = false};
    undo->doubts = bytes_of(NULL, 0);
    undo->is_provisional = false;
}

enum timer_kind {
    TIMER_WAIT = 1,
    TIMER_RETRY = 2,
    TIMER_TIMEOUT = 3, /* of the frame whose timer it is */
    TIMER_ATTEMPT = 4, /* of a try or a step: this attempt took too long */
    TIMER_CONTINUE = 5,
    TIMER_REQUEST_EXPIRY = 6, /* the key names a request in place of a run */
    TIMER_ERRAND = 7,         /* due at once; the key names the run that sends it, or a child */
    /* Events, due at once as well: */
    TIMER_EVENT = 8,        /* an event comes to its topics */
    TIMER_EVENT_EXPIRY = 9, /* it goes */
    TIMER_TELLING = 10,     /* more of those who listen at a topic are told of it */
    TIMER_LISTEN = 11,      /* the run looks for events */
    TIMER_SCHEDULE = 12,    /* the key names the schedule of `errand.type` in its namespace */
    TIMER_HEARD = 13,       /* of an event again: that schedule is told of it */
    TIMER_SHED = 14,        /* a breaker is open for the steps whose keys begin with `row` */
    TIMER_PARKED = 15,      /* of a quarantined run: holds the timer with key `row`, row `after` */
    TIMER_CREDENTIAL = 20,  /* the issued credential with the public key `row` expires */
    TIMER_ADMISSION = 21,   /* the limit named `row` can let a waiting run begin */
    TIMER_DISCARD = 23,     /* deletes the compensations that `row` lists */
    TIMER_BACKLOG = 24,     /* drops the signals of the backlog in `row` */
    TIMER_REVOKED = 25,     /* the revoked step with the key `row` keeps its places no longer */
    TIMER_MEMBER = 26,      /* the unclaimed member with the ID `after` is deleted */
};

enum errand_kind {
    ERRAND_START = 1,     /* a child is to do a step */
    ERRAND_CANCEL = 2,    /* it is not wanted any more */
    ERRAND_TERMINATE = 3, /* nor is what it has done to be undone */
    ERRAND_UNDO = 4,      /* what it has done is to be undone, and that is a step */
    ERRAND_REPORT = 5,    /* it has ended, and the step with it */
    ERRAND_RETRY = 6,     /* it has had the step before, and is to go on with it */
    ERRAND_DELETE = 7,    /* `value` has the run IDs of descendants of a deleted run */
    ERRAND_OUTCOMES = 8,  /* the `unknown_count` of the run `child` has changed */
    ERRAND_ANSWER = 9,    /* to itself: an incident about that step, or any, may be answered */
    ERRAND_STOPPED = 10,  /* the cancelled child has stopped */
};

/* What one run wants of another: decided for that one as a command of its own, in the same turn. */
struct errand {
    uint8_t kind;
    struct parent parent;         /* whose step it is about */
    struct bytes namespace_name;  /* like the next, but for REPORT */
    struct id128 child;           /* its workflow id */
    struct bytes type;            /* START: its definition, as a step has it: "name:version" */
    struct bytes value;           /* START: the input; REPORT: the output, the error, or why */
    struct bytes started_by;      /* START: as in the run that sends it */
    struct bytes starter_subject; /* likewise */
    struct list co_starters;      /* likewise */
    struct bytes baggage;         /* likewise */
    struct bytes workflow_id;     /* likewise */
    struct bytes child_id;        /* START: the workflow ID that its parent has chosen, if any */
    struct bytes task;            /* START of a detached child: the pointer of its parent's task */
    uint8_t status;               /* REPORT: enum run_status, how it has ended */
    bool has_committed;           /* REPORT: as in its header */
    bool is_irrevocable;          /* likewise; only such a child reports RUN_RUNNING */
    bool leaves_undos;            /* REPORT: what it has done could be undone */
    bool leaves_work;             /* REPORT: some of it cannot be compensated */
    bool is_stopping;             /* CANCEL, REPORT: its parent lists it as stopping */
    bool repeats;                 /* RETRY: as in struct msg_control */
    struct id128 kept_run;        /* TERMINATE: it keeps its places until then (slots/kept.h) */
    uint32_t unknown_before, unknown_count; /* OUTCOMES */
    uint32_t handled_before, handled_count; /* likewise */
    uint32_t notes_before, note_count;      /* likewise */
};

/* The ID of a deleted event. */
struct expired_id {
    struct bytes key;     /* of its row in TABLE_EVENT_ID */
    struct id128 request; /* its row is deleted with the ID; none: it has a timer of its own */
};

struct timer_row {
    uint8_t kind;
    struct errand errand; /* TIMER_ERRAND; of a schedule two names; EVENT_EXPIRY: see expiry_of */
    struct bytes row;     /* of one event: the key of its row in TABLE_EVENT_ID */
    struct bytes after;   /* TELLING: the key of the last who was told */
    uint8_t late_count;   /* EVENT_EXPIRY: how often it was postponed because it fired late */
    struct list ids;      /* EVENT_EXPIRY: struct expired_id, if the events are deleted already */
    struct bytes end;     /* EVENT_EXPIRY of a range: `row` and this are keys in TABLE_EVENT */
};

struct workflow_row {
    struct id128 run; /* that has the ID: the newest, except for those that are queued */
    struct id128 last_queued;
    uint32_t queued_count;
};

struct definition_row {
    struct bytes value;
    uint64_t deployed_us;
    bool has_format_4_rules; /* imported: it catches errors as it did in store format 4 */
    bool has_ecma_patterns;  /* in its schemas: it was deployed at cluster version 7 or later */
    struct bytes source;     /* the deployed text; empty: not stored */
    bool is_withdrawn;       /* it is never the latest */
    bool is_safe_by_default; /* otherwise a value without the key `defaults` is standard */
};

/* How long runs are kept after their end. */
struct retention_rule {
    struct bytes definition; /* empty: of all that have no rule of their own */
    uint64_t keep_us;        /* 0: for ever */
    uint64_t keep_failed_s;  /* as in struct msg_retention */
};
struct retention_row {
    struct list rules;        /* struct retention_rule */
    uint64_t set_us;          /* runs that end later find the rules themselves */
    struct id128 seen;        /* runs before it that had ended earlier have them by now */
    bool is_in_force;         /* so have all */
    uint64_t forgotten_index; /* the newest entry that told of a run that was deleted since */
    bool is_suspended;        /* no rule applies, because the runs are to be archived */
    uint64_t archived_us;     /* when a run was last archived; from cluster version 17 on */
};

/* Consecutive scheduled times that have all had their run. */
struct time_span {
    uint64_t first_us, last_us;
};

/* When runs of a definition begin by themselves, as its newest release says. */
struct schedule_row {
    struct id128 id; /* of its timers, and how the requests of its runs begin */
    struct bytes version;
    uint64_t begun_us; /* from which intervals are counted */
    uint64_t interval_us;
    uint64_t next_us; /* 0: only when the run before has ended, or never */
    bool is_paused;
    struct id128 last_run;
    uint64_t started_count, missed_count; /* missed: paused, too late, or the one before was open */
    uint64_t filled_us, fill_until_us;    /* a backfill is at the first, and goes to the second */
    struct bytes topics;                  /* where it is told of events */
    uint64_t since_index;                 /* of the log: those published before begin nothing */
    struct bytes zone;      /* the rule of its time zone, as a leader has known it last */
    struct list overlapped; /* struct id128: runs that were open when last_run started */
    bool is_fill_blocked;   /* the backfill has no timer; it resumes when no run is open */
    struct list served;     /* struct time_span, ascending; it outlives the runs */
    uint64_t served_sum;    /* of the timetable that `served` refers to */
    /* Of the running backfill; `fill_from_us` is 0 if an earlier release has written the row. */
    uint64_t fill_from_us, fill_total, fill_done;
    struct bytes settings;       /* of a schedule with a key, as they were set; otherwise empty */
    uint64_t deferred_us;        /* the time whose start waits for a quota; 0: none does */
    struct id128 late_run;       /* the newest time's run, if it started so late that it was held */
    struct starter_id author;    /* of `settings` */
    struct starter_id filled_by; /* has asked for the running backfill */
};

struct handout_row {
    struct id128 run;
    uint32_t step;
};

/* What answers a request that comes again. */
struct request_row {
    uint8_t kind;             /* enum command_kind */
    uint32_t content;         /* a sum of what was asked for; 0: none is kept */
    uint32_t incident_last;   /* CONTROL that resolved an incident: the run's newest before it */
    struct bytes answer;      /* DEPLOY; START: if the run failed in that decision */
    struct id128 run;         /* START */
    struct id128 replaced;    /* START: the failed run that had the workflow ID */
    struct bytes workflow_id; /* START; empty: the request had to serve as one */
    bool is_existing;         /* START: the run was there before */
    bool is_queued;           /* START: the run had to wait for its workflow ID */
    uint64_t start_at_us;     /* START: the time for which it had to wait; 0: none */
    /* START: `request` is the workflow id of the run in this namespace, and the row stays as long
     * as the run does; empty: it is not */
    struct bytes namespace_name;
};

struct incident_row {
    struct bytes kind; /* such as "compensation-exhausted", "instance-too-large" or "fault" */
    struct bytes pointer;
    struct bytes detail;
    uint64_t raised_us;
    uint32_t step;
    uint64_t resolved_us;                 /* 0: it waits */
    bool is_listed;                       /* in TABLE_STOPPED, while it waits */
    struct bytes error_type, error_title; /* of the error that raised it; empty: not recorded */
    uint32_t error_status;
    struct bytes original_task; /* as in struct journal_event */
    struct bytes doubt;         /* as from doubt_pack; empty: it is of another kind */
};

/* An administrative act. */
struct audit_row {
    uint64_t at_us;
    struct bytes by;  /* name of a credential */
    struct bytes key; /* its open half; empty: over the socket of a node */
    struct bytes act; /* "credential-created" and so on */
    struct bytes detail;
    struct bytes reason;         /* as the caller gave it */
    struct bytes namespace_name; /* empty: the cluster, or not recorded */
    uint32_t count; /* of the operations that share this record; 0: it is never shared */
};

/* The types of event_fields.def. */
#define EVENT_TYPE_BOOL        bool
#define EVENT_TYPE_U8          uint8_t
#define EVENT_TYPE_U32         uint32_t
#define EVENT_TYPE_TIME        uint64_t /* microseconds */
#define EVENT_TYPE_ID          struct id128
#define EVENT_TYPE_FENCE       struct msg_fence
#define EVENT_TYPE_TEXT        struct bytes
#define EVENT_TYPE_DETAIL      struct bytes /* text; EV_WORKFLOW_STARTED has a traceparent there */
#define EVENT_TYPE_PACKED      struct bytes /* a value */
#define EVENT_TYPE_EFFECT      uint8_t      /* enum step_effect */
#define EVENT_TYPE_EFFECT_FLAG bool         /* an answer has it whenever it has `effect` */

struct journal_event {
#define EVENT_FIELD(member, number, type, ...) EVENT_TYPE_##type member;
#include "workflow/rows/event_fields.def"
};

/* Returns the total size of the members whose size varies. */
static inline size_t journal_event_bytes(const struct journal_event *event)
{
    size_t total = 0;
#define EVENT_FIELD(member, ...)                                                                   \
    total += _Generic(event->member, struct bytes: event->member, default: (struct bytes){}).size;
#include "workflow/rows/event_fields.def"
    return total;
}

/* Makes the event independent of the memory from which it was read. */
MUST_USE enum pawl_error journal_event_own(struct journal_event *event, struct arena *arena);

/* Returns the path that all events of a step share, also across migrations. */
static inline struct bytes event_identity(const struct journal_event *event)
{
    return event->original_task.size > 0 ? event->original_task : event->task;
}

/* What one entry tells of one run. An event is known by the log index and the ordinal of its
 * record's key, and its place in the record. */
struct journal_record {
    struct id128 run; /* none: of the cluster */
    uint64_t time_us;
    uint64_t previous_index; /* the run's record before this one; 0: none */
    uint32_t previous_ordinal;
    struct list events;   /* struct journal_event, as they happened */
    bool is_past;         /* they happened in another run, whose past this one has */
    uint64_t computed_us; /* so much earlier was the time that expressions saw */
    bool has_discarded;   /* a task discarded items that nothing reads; a replay does the same */
    struct bytes zones;   /* that expressions have used; see run/decision/used_zones.h */
    struct bytes changed_fields; /* of a request; see run/storage/request_record.h */
};
/* How it begins: enough to follow the chain. */
struct journal_link {
    struct id128 run;
    uint64_t time_us, previous_index;
    uint32_t previous_ordinal;
};

/* How a run has ended: its header begins with it. */
struct ending {
    uint8_t status;
    uint32_t result;
    struct list values;
    struct bytes namespace_name;
};

/* The step that an open run waits for, when it is this one; NULL: it is not. */
const struct step_row *awaited_step(const struct run_row *row, uint32_t number);
/* A row of TABLE_INSTANCE, what it leaves out filled in. PAWL_E_CORRUPT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error run_row_read(struct bytes value, struct arena *arena,
                                      struct run_row *row_out);
/* A value that is in the header, of the values there; no bytes: it is not. */
struct bytes inlined_value(const struct list *values, uint32_t number);
/* A row of TABLE_JOURNAL, every event as it was noted. PAWL_E_CORRUPT, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error journal_record_read(struct bytes value, struct arena *arena,
                                             struct journal_record *record_out);

/* The tasks of a definition that is the task `pawl.code`, by their index. Its `calls` follow. */
enum code_task {
    CODE_FUNCTION = 1, /* its frame has the ID of the lane's operation as `round`; 0: turns */
    CODE_TURN,
    CODE_SLEEP,
    CODE_LISTEN,
    CODE_HUMAN,
    CODE_SIGNAL,
    CODE_COMPENSATE,
    CODE_CHILD,
    CODE_RETRY, /* the `try` around a step that has a retry policy */
    CODE_STEP,
};

enum operation_state {
    OPERATION_OPEN = 0,      /* it has a lane */
    OPERATION_CANCELLED = 1, /* it has a lane until its step has drained, and gives no input */
    OPERATION_DEFERRED = 2,  /* a compensation behind earlier steps, or a sleep behind others */
    OPERATION_COMPLETED = 3, /* this and the next: it is a pending input */
    OPERATION_FAILED = 4,
};

struct operation_retry {
    bool is_given, has_count;
    uint32_t count;
    uint32_t factor_permille;
    uint64_t delay_us, delay_us_max, jitter_us;
    uint64_t total_us; /* 0: no limit */
};

struct task;

/* What a command has started, until a turn consumes its outcome. */
struct code_operation {
    uint32_t id;
    uint32_t task; /* enum code_task, or one of the `calls` */
    uint8_t state;
    bool is_at_most_once, is_harmless, commits_workflow, compensates_unknown, is_detached;
    bool may_fail; /* the function's `mayFail` applies to it (tasks/code/may_fail.h) */
    bool is_read;  /* it is a connector's step that changes nothing */
    struct bytes name, source;
    struct bytes type; /* of the step, event or signal; the definition of a child */
    union {
        struct bytes compensation; /* of a step: a type; empty: none */
        struct bytes version;      /* of a child; empty: the latest */
        struct bytes workflow_id;  /* that receives the signal */
        struct bytes correlation;  /* of a listen: a map from paths to values; empty: none */
    };
    union {
        uint64_t timeout_us; /* 0: none */
        uint64_t until_us;   /* of a sleep */
    };
    struct operation_retry retry;
    uint64_t attempt_timeout_us; /* of a step; 0: none */
    struct bytes child_id;       /* the workflow ID of a child; empty: it is generated */
    uint8_t since;               /* of a listen: enum listen_since */
    bool has_argument_row;       /* which the end of its lane deletes */
    bool frees_slot;             /* its step was detached, so another step can start */
    /* A `stop` is a sleep that ends early when the worker of a cancelled step reports. */
    uint32_t stopping_step; /* the number of that step; 0: it is no `stop` */
    bool has_stopped;
    uint64_t ended_us;
    uint32_t outcome;  /* value: its result or its error */
    struct list place; /* FAILED: one struct token_row, from which an incident can continue */
    /* Not stored: copies of its fixed tasks with these options (run/decision/operations.h). */
    const struct task *own_task, *own_retry;
};

enum code_phase {
    CODE_RUNNING = 0,
    CODE_CLEANING_UP = 1, /* after a cancel */
    CODE_ENDED = 2,       /* the function takes no more turns */
};

enum code_ending {
    ENDING_NONE = 0,
    ENDING_RETURN,
    ENDING_FAIL,
    ENDING_CONTINUE,
    ENDING_CANCEL,
    ENDING_UNFINISHED, /* as ENDING_CANCEL, but the clean-up has failed or timed out */
};

/* Operations of one kind that have not started. Their commands stay in the recorded turns. */
struct code_queue {
    uint32_t count;         /* including cancelled ones */
    uint32_t turn, offset;  /* the row and the byte where the search for the next one starts */
    uint32_t first_id;      /* no queued operation has a lower one */
    struct bytes cancelled; /* a bit for each ID, from `first_id` rounded down to a whole byte */
};

/* An operation in a page (code/pages.h): the body to which its stub points. */
struct paged_operation {
    struct code_operation operation;
    struct list lane; /* one struct token_row, or none */
    /* The values that it refers to. Those that nothing else refers to leave the header with it. */
    struct list own_values;    /* struct live_value */
    struct list pinned_values; /* uint32_t: the others, whose `pin_count` includes it */
};

struct page_row {
    struct bytes stubs, bodies;
};

/* A page, as the header lists it. */
struct listed_page {
    uint32_t number, row_bytes;
    uint64_t present;    /* a bit for each stub whose operation is still paged out */
    struct page_row row; /* not stored; empty until it is read */
};

struct paging {
    struct list pages;              /* struct listed_page */
    struct list counts;             /* uint32_t, by enum paged_count */
    uint32_t page_last, order_last; /* the numbers given to pages and to lanes so far */
    struct event_number searched;   /* run/paged_events/listeners.h */
};

extern const struct schema schema_paging, schema_page_row, schema_paged_operation;

struct code_row {
    uint8_t phase;
    uint8_t ending;        /* that the last turn has asked for */
    uint32_t ending_value; /* the output, the error, or the next run's input */
    bool has_more;         /* the last turn had no room for all commands */
    bool is_given_up;      /* an operator lets an error fail the run, so no lane catches it */
    uint32_t turn_count;
    uint32_t offered_count; /* `turn_count` when the newest turn step was due; a wake: 1 less */
    struct msg_fence fence; /* of the report that carried the last turn */
    struct id128 worker;    /* its session */
    uint32_t operation_last;
    struct list operations;  /* struct code_operation, by ascending ID */
    struct code_queue queue; /* of steps; under rules 1 also of children */
    struct list queues;      /* struct code_queue, of the other kinds; empty while all are */
    uint8_t rules;           /* 0: rules 1. Before the first turn, the highest that it can choose */
    bool is_holding;         /* nothing starts, because the function has not answered a cancel */
    bool is_cancel_first; /* the cancel precedes the pending inputs, on which a turn has failed */
    uint32_t oversized_state; /* the bytes of a state that was too large to store; else 0 */
    struct bytes signals;     /* an array of the types that the function waits for; empty: none */
    uint32_t state;           /* value: what the function exposes; 0: nothing */
    uint64_t cancelled_us;    /* while the cancellation is a pending input; else 0 */
    struct id128 first;       /* the run with which the continuations began; none: this one */
    struct id128 next;        /* the run that has its unconsumed signals; none: no run has */
    struct bytes committed;   /* a bit for each operation (run/commits/kept_operations.h) */
    uint32_t committed_from;  /* the ID for which the first of those bits stands */
    struct bytes accepted;    /* digests of changed arguments (run/repair/arguments.h) */
    struct list paging;       /* one struct paging if it has pages (code/pages.h); else empty */
    struct id128 forked_lineage; /* of a fork and its continuations (code/lineage.h); else none */
};

extern const struct schema schema_run_row, schema_ending, schema_step_row, schema_undo_row,
    schema_timer_row, schema_workflow_row, schema_definition_row, schema_handout_row,
    schema_request_row, schema_incident_row, schema_journal_record, schema_journal_link,
    schema_retention_row, schema_audit_row, schema_schedule_row, schema_token, schema_undo_scope,
    schema_run_use, schema_unknown_row, schema_code_row, schema_pending_undo;

/* Keys, in the arena; no data: no memory. */
struct bytes key_definition(struct arena *arena, struct bytes namespace_name, struct bytes name,
                            struct bytes version); /* version empty: the prefix of all of them */
struct bytes key_name(struct arena *arena, struct bytes namespace_name, struct bytes name);
/* Of any key that begins with a namespace; it points into the key. */
struct bytes key_namespace(struct bytes key);
struct bytes key_run(struct arena *arena, struct id128 run);
struct bytes key_run_number(struct arena *arena, struct id128 run, uint32_t number);
/* Where a step stands in its queue. */
struct ready_place {
    uint8_t priority;
    uint64_t ready_us;
    struct id128 run;
    uint32_t step;
};
/* queue: the key that the step has for the limits of its type, if any. */
struct bytes key_ready(struct arena *arena, struct bytes type, struct bytes queue,
                       const struct ready_place *place);
/* Of such a key: the smallest one behind all steps of that queue and priority. */
struct bytes key_ready_next_priority(struct arena *arena, struct bytes key);
/* Of all steps of a type; of those in one of its queues. */
struct bytes key_ready_prefix(struct arena *arena, struct bytes type);
struct bytes key_ready_queue(struct arena *arena, struct bytes type, struct bytes queue);
/* The queue of a key; what is of the type as a whole stands under the name of the type alone. */
struct bytes key_lane(struct arena *arena, struct bytes type, struct bytes queue);
/* Where a queue is listed; place is one of enum lane_place, and what it is sorted by there. */
struct bytes key_turn(struct arena *arena, struct bytes type, uint8_t place, uint64_t by,
                      struct bytes queue);
/* False: not a key of TABLE_TURN that belongs to the type. */
bool key_turn_parse(struct bytes key, struct bytes type, uint8_t *place_out, uint64_t *by_out,
                    struct bytes *queue_out);
/* False: not a key of TABLE_READY. */
bool key_ready_parse(struct bytes key, struct ready_place *place_out);
struct bytes key_handout(struct arena *arena, struct id128 session, const struct msg_fence *fence);
struct bytes key_attempt(struct arena *arena, struct id128 run, uint32_t step,
                         const struct msg_fence *fence);
enum { TIMER_KEY_BYTES = 28 };
struct bytes key_timer(struct arena *arena, uint64_t due_us, struct id128 run, uint32_t number);
/* The number of a timer whose key names a request or an event, and no run; and of the one that has
 * a run look for events. */
enum { REQUEST_TIMER_NUMBER = 0 };
#define LISTEN_TIMER_NUMBER  UINT32_MAX
#define DEQUEUE_TIMER_NUMBER (UINT32_MAX - 1)
#define DELAY_TIMER_NUMBER   (UINT32_MAX - 2)
#define EVENT_RANGE_PART     UINT32_MAX          /* ends the owner in the key of a range timer */
#define TIMER_PARKED_US      ((uint64_t)1 << 62) /* the due time of all parked timers */
bool key_timer_parse(struct bytes key, uint64_t *due_out, struct id128 *run_out,
                     uint32_t *number_out);
struct bytes key_expiry(struct arena *arena, uint64_t due_us, struct id128 run);
bool key_expiry_parse(struct bytes key, uint64_t *due_out, struct id128 *run_out);
/* Incidents of one cause are those of a kind at one task of a definition, whatever its version. */
uint64_t incident_cause(struct bytes definition, const struct incident_row *incident);
/* Returns the ID of the part of `cause` that has the incident's error. Both IDs start with the same
 * CAUSE_PREFIX_BYTES, so either leads to the rows in TABLE_STOPPED. */
enum { CAUSE_PREFIX_BYTES = 4 };
uint64_t incident_error_cause(uint64_t cause, const struct incident_row *incident);
/* What a key of TABLE_STOPPED says. */
struct incident_place {
    uint64_t cause;
    struct id128 run;
    uint32_t incident;
};
struct bytes key_stopped(struct arena *arena, struct bytes namespace_name,
                         const struct incident_place *stopped);
bool key_stopped_parse(struct bytes key, struct incident_place *stopped_out);
struct bytes key_journal(struct arena *arena, uint64_t index, uint32_t ordinal);
struct bytes key_audit(struct arena *arena, uint64_t number);
/* The smallest key above every key that begins with prefix; empty: there is none. */
struct bytes key_end(struct arena *arena, struct bytes prefix);

/* How the id of a run begins that was started then: a UUID of version 7 (RFC 9562), milliseconds
 * and 12 bits of the microseconds. So ids sort by that time. */
static inline uint64_t run_id_beginning(uint64_t started_us)
{
    return started_us / 1000 << 16 | 0x7000 | started_us % 1000 * 4096 / 1000;
}

/* No run that was started then has a smaller id (rest 0), or a larger one (0xff). */
static inline struct id128 run_id_bound(uint64_t started_us, uint8_t rest)
{
    struct id128 id;
    memset(id.byte, rest, sizeof id.byte);
    be64_put(id.byte, run_id_beginning(started_us));
    return id;
}

/* When that was. */
static inline uint64_t run_id_started_us(struct id128 run)
{
    const uint64_t beginning = be64_get(run.byte);
    return (beginning >> 16) * 1000 + ((beginning & 0xfff) * 1000 + 4095) / 4096;
}

static inline bool fence_equal(const struct msg_fence *a, const struct msg_fence *b)
{
    return a->partition == b->partition && a->term == b->term && a->index == b->index &&
           a->ordinal == b->ordinal;
}

#endif
