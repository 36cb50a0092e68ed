/* Mutants: deliberate defects that a test switches on to see its checker notice them.
 *
 * They exist only in builds with PAWL_MUTANTS; elsewhere WF_MUTANT(x) is the constant false.
 */
#ifndef PAWL_WORKFLOW_RUN_MUTANT_H
#define PAWL_WORKFLOW_RUN_MUTANT_H

enum wf_mutant {
    WF_MUTANT_NONE,
    WF_MUTANT_FENCE_UNCHECKED,       /* reports under old fences are taken */
    WF_MUTANT_REQUEST_FORGOTTEN,     /* a repeated request is decided again */
    WF_MUTANT_STEP_HANDED_OUT_TWICE, /* a step that is out still waits for a worker */
    WF_MUTANT_UNDO_FORWARD,          /* compensation in the order of completion */
    WF_MUTANT_NAMESPACE_IGNORED,     /* workers get the steps of every namespace */
    WF_MUTANT_TIMER_EARLY,           /* timers fire before they are due */
    WF_MUTANT_ATTEMPT_FORGOTTEN,     /* accepted failures are unknown once the step is tried anew */
    WF_MUTANT_UNDO_DOUBLED,          /* what a try runs again has two captures */
    WF_MUTANT_LOOP_UNCOUNTED,     /* rounds of a loop inside a retried try share idempotency keys */
    WF_MUTANT_ROUND_UNNAMED,      /* so do those of a task that runs its list in rounds */
    WF_MUTANT_PAUSED_RUN_GOES_ON, /* a pause is noted, and nothing waits for its end */
    WF_MUTANT_CANCEL_FORGETS_TO_UNDO, /* a cancelled run ends at once */
    WF_MUTANT_NAMES_LOST,             /* what is done again under another version has another key */
    WF_MUTANT_RIGHTS_UNCHECKED,       /* whoever asks may do everything */
    WF_MUTANT_NAMESPACE_UNCHECKED,    /* a right of one namespace holds in all */
    WF_MUTANT_INCIDENT_UNNAMED,       /* who resolves one resolves whatever stops the run by now */
    WF_MUTANT_INCIDENT_UNTOLD, /* who waits for a result does not hear that it waits for a person */
    WF_MUTANT_ONE_CAUSE_LISTED, /* a list of incidents ends behind its first cause */
    WF_MUTANT_GAP_UNTOLD,       /* nobody hears that events may be missing */
    WF_MUTANT_CHILD_ORPHANED,   /* a child is not told that nobody waits for it */
    WF_MUTANT_CHILD_KEPT,       /* what a child has done stays when its parent is undone */
    WF_MUTANT_EVENT_REPEATED,   /* a run does not know which events it has had */
    WF_MUTANT_EVENT_MISSED,     /* a task hears only of what comes after it has begun */
    WF_MUTANT_EVENT_WAITS_ON,   /* one that has begun a run is there for the next one too */
    WF_MUTANT_CHUNKS_UNCHECKED, /* a run takes a member whose upload is incomplete */
    WF_MUTANT_CHUNK_LEFT,       /* a deleted member leaves its first chunk */
    WF_MUTANT_CLAIM_KEPT,       /* a deleted run still keeps its members */
    WF_MUTANT_CHILD_UNHELD,     /* a child does not hold the members of its input */
    WF_MUTANT_LARGE_TO_ANYBODY, /* a worker that cannot take large values gets one */
    WF_MUTANT_EVENT_UNTOLD,     /* that a run ends before it has taken an event is not told */
    WF_MUTANT_EVENT_UNOWED,     /* an event goes at its time, whoever has not come to it */
    WF_MUTANT_PRIORITY_PASSED,  /* new steps go past one that waits with a priority */
    WF_MUTANT_RATE_PASSED,      /* steps leave twice as fast as they may */
    WF_MUTANT_RATE_BURSTS,      /* a rate ignores that earlier steps wait for their commit */
    WF_MUTANT_TURN_UNPAID,      /* a queue does not pay for what its steps take */
    WF_MUTANT_SHED_ONCE,        /* of those that wait for no breaker only the first fails */
    WF_MUTANT_GATE_UNTOLD,      /* a gate does not hear of steps whose workers are lost */
    WF_MUTANT_GATE_PASSED,      /* steps leave by a gate that is full */
    WF_MUTANT_BATCH_UNGUARDED,  /* a batch believes what was found before it moved on */
    WF_MUTANT_QUOTA_PASSED,     /* one run more is open than a quota allows */
    WF_MUTANT_CENSUS_STALE,     /* what runs do while they are being counted is lost */
    WF_MUTANT_INHERITED_UNDO_REPLACED, /* a fork's retry drops a compensation that it inherited */
    WF_MUTANT_MOVE_KEEPS_KEYS,         /* tasks that a move redoes keep their idempotency keys */
    WF_MUTANT_ORPHAN_RETRIED,          /* a child continues although its parent has given it up */
    WF_MUTANT_GATHER_QUIET_UNRENEWED,  /* an event does not restart the quiet period */
    WF_MUTANT_TIMESTAMP_ROUNDED,       /* a wait for a timestamp is cut to whole seconds */
    WF_MUTANT_ATTRIBUTE_CHANGE_LOST,   /* the header does not keep a changed attribute */
    WF_MUTANT_ARGUMENTS_UNRECORDED,    /* step-scheduled has no arguments despite `record` */
    WF_MUTANT_BUDGET_PASSED,           /* clients can use the reserve of the event budget */
    WF_MUTANT_BUDGET_LEAKED,           /* an expired event is still charged to the budget */
    WF_MUTANT_RANGE_LEFT_OPEN,         /* a range timer also deletes later events */
    WF_MUTANT_CHECKPOINT_UNFENCED,     /* a worker that lost its step can still save */
    WF_MUTANT_CHECKPOINT_LEFT,         /* a finished run keeps its checkpoints */
    WF_MUTANT_CAPTURE_DROPPED,         /* a compensation whose arguments fail is not stored */
    WF_MUTANT_CAPTURE_NEEDS_RESULT,    /* nor is that of a step with an undeliverable result */
    WF_MUTANT_DETACHED_OFFERED,        /* a detached step is dispatched again */
    WF_MUTANT_INBOX_ROW_LEFT,          /* a closed human task stays in an inbox */
    WF_MUTANT_CALLBACK_BY_KEY,         /* the key alone finishes a step with a callback URL */
    WF_MUTANT_CALLBACK_BY_WORKER,      /* the worker's result completes such a step */
    WF_MUTANT_SPELLING_COMPARED,       /* a retry must have the same bytes as the first request */
    WF_MUTANT_SPELLING_ALIAS_LOST,     /* a request is not recognised by its alias */
    WF_MUTANT_QUEUE_OVERTAKEN,         /* a queued run does not wait for its turn */
    WF_MUTANT_DELAY_CUT_SHORT,         /* a delayed run begins as soon as it has its ID */
    WF_MUTANT_SLOT_UNCOUNTED,          /* a run that has waited begins without a slot */
    WF_MUTANT_SLOT_UNAWAITED,          /* a run works while it waits for a slot */
    WF_MUTANT_REVOKED_LEAVES_GATE,     /* a revoked step that still runs is not counted */
    WF_MUTANT_REVOKED_FREES_SLOT,      /* its run gives its slot to the next one */
    WF_MUTANT_REVOKED_FREES_ID,        /* a queued run begins beside it */
    WF_MUTANT_SIGNAL_NOT_FORWARDED,    /* a finishing run drops a signal with start */
    WF_MUTANT_SIGNAL_REDELIVERED,      /* only its own run recognises such a signal */
    WF_MUTANT_ERASE_STALE_SCAN,  /* a version is deleted although it was used since the scan */
    WF_MUTANT_ERASE_CHILD_LEFT,  /* a deletion with children leaves the children */
    WF_MUTANT_ERASE_RECEIPT,     /* a second attempt gets its own answer, not the receipt */
    WF_MUTANT_STEP_NOT_RETRIED,  /* a transient failure is raised instead of retried */
    WF_MUTANT_ERROR_NOT_STOPPED, /* an uncaught error fails the run despite the setting */
    WF_MUTANT_COMMIT_OMITTED,    /* the success of a committing step keeps the compensations */
    WF_MUTANT_COMMIT_UNASKED,    /* they run although such a step is in doubt */
    WF_MUTANT_SCOPE_NOT_DRAINED, /* a running step is revoked despite the setting */
    WF_MUTANT_OUTCOME_UNNAMED,   /* an unknown outcome is not recorded */
    WF_MUTANT_ANSWER_IGNORED,    /* an incident stays although its worker has answered it */
    WF_MUTANT_ANSWER_INVERTED,   /* a late success is settled as having had no effect */
    WF_MUTANT_DOUBT_RULED_OUT,   /* one attempt that never started clears the doubt of all */
    WF_MUTANT_DENIAL_INVERTED,   /* a late failure without effect is settled as done */
    WF_MUTANT_STOP_DENIES,       /* the late report of a stopped handler counts as no effect */
    WF_MUTANT_SILENCE_DENIES,    /* so does each failure that states none */
    WF_MUTANT_BRANCH_KEEPS_ALL,  /* a commit discards nothing while another branch compensates */
    WF_MUTANT_EFFECT_HIDDEN,     /* only the last branch of a child can forbid its repetition */
    WF_MUTANT_CANCEL_DROPPED,    /* a deferred cancel is dropped although it is due */
    WF_MUTANT_HOLD_KEPT,         /* the branches stay parked when a deferred cancel is too late */
    WF_MUTANT_STOP_UNAWAITED,    /* work starts while a cancelled child is still stopping */
    WF_MUTANT_STOP_OWED,         /* a child that has stopped without work keeps a compensation */
    WF_MUTANT_STOP_FORGETS_WORK, /* one that has left work loses it */
    WF_MUTANT_HEIR_EMPTY,        /* a fork drops the compensations that it takes over */
    WF_MUTANT_CATCH_FORGOTTEN,   /* a write starts although a caught failure is in doubt */
    WF_MUTANT_LOSS_NOTED,        /* work that has taken effect unseen is only a note */
    WF_MUTANT_HARMLESS_CALLS,    /* a harmless step is unsettled */
    WF_MUTANT_PAGED_CANCEL_LOST, /* a function's cancel misses an operation that is paged out */
    WF_MUTANT_CHILD_REPEATED,    /* a retry replaces a child whose work remains */
    WF_MUTANT_WRITE_REPEATED,    /* a write that states nothing is sent again without consent */
    WF_MUTANT_ACCEPTED_RESENT,   /* a step that reported its effect as done is retried */
    WF_MUTANT_COMPENSATION_CUT,  /* another branch ends a compensation that has started */
    WF_MUTANT_UNDO_PAGE_EARLY,   /* the oldest page of compensations is run first */
    WF_MUTANT_UNDO_PAGE_LOST,    /* a compensation ends when the header has no more entries */
    WF_MUTANT_UNDO_ROW_LEFT,     /* the rows whose deletion is postponed stay */
    WF_MUTANT_BACKLOG_OVERTAKEN, /* a continuation puts the header's signals before all others */
    WF_MUTANT_BACKLOG_LOST,      /* a continuation takes over no backlog */
    WF_MUTANT_BACKLOG_ROW_LEFT,  /* the rows of signals that a run has outlived stay */
};

#ifdef PAWL_MUTANTS
extern enum wf_mutant wf_mutant; /* chosen by a test before it begins */
#define WF_MUTANT(name) (wf_mutant == WF_MUTANT_##name)
#else
#define WF_MUTANT(name) 0
#endif

#endif
