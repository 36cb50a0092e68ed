/* A run while it is being decided: its header, where it is, its values and what has happened to it.
 *
 * 1. A run has one token or several. Who acts on a run says for which of them; a timer, a step and
 * a value find the token that waits for them or names them.
 * 2. A value is known by its number in the run; only values that something still names when the
 * decision ends are written.
 */
#ifndef PAWL_WORKFLOW_RUN_RUN_H
#define PAWL_WORKFLOW_RUN_RUN_H

#include "workflow/run/decision/decide.h"
#include "workflow/run/decision/operations.h"
#include "workflow/run/state/token.h"

/* What a person has changed. */
struct setting {
    struct bytes before, after; /* after empty: nothing */
};

/* A run that relives the past of another one (replay.c). */
struct reliving {
    struct id128 run; /* whose it is: what expressions saw they see again */
    struct bytes workflow_id;
    uint64_t started_us;
    struct bytes last_task; /* pointer: it stops before this one; empty: it goes on */
    struct bytes retried;   /* pointer: this one is tried again; empty: none */
    const struct journal_record *record, *records_end; /* the one at hand, and those to come */
    const struct journal_event *event;                 /* the input of that record */
    bool has_come;                                     /* to the last task */
    size_t read_count, replayed_count; /* events of the record that are passed, and the run's own */
};

struct run {
    struct id128 id;
    struct run_row row;
    uint8_t status_before;               /* as its row has it; 0: it has none yet */
    struct token *tokens;                /* the first; none once the run has ended */
    struct list failed;                  /* struct token_row: where it has, if that is all */
    const struct definition *definition; /* NULL until wf_run_define */
    struct slot *slots;                  /* values: value.h */
    size_t slot_count, slot_capacity;
    struct pending_undo *undos;
    size_t undo_count, undo_capacity;
    size_t arrival_capacity;      /* of `row.arrivals`; 0: as loaded */
    struct journal_event *events; /* what happened to it in this decision */
    size_t event_count, event_capacity, event_bytes;
    struct run_warning *warnings;              /* for those events (warnings/warning.h) */
    struct bytes workflow_variable;            /* $workflow, once something has named it */
    const struct task_variable *task_variable; /* $task, as it was named last; NULL: it was not */
    struct expression_series *series; /* of evaluations over large values; NULL: none so far */
    struct bytes names;               /* the value `row.names`; empty: not read yet */
    struct bytes stopped_by;          /* what the newest incident of this decision says */
    struct setting variables_set, input_set;
    struct {
        const char *reason; /* NULL: there is none */
        struct bytes message;
    } warning;              /* that a `set` does not reach the step */
    struct bytes mapping;   /* its tasks under another version, as a value; empty: nobody asks */
    struct bytes collected; /* likewise, the results of its batch loops */
    struct consequence *consequences; /* of a migration (repair/consequences.h) */
    struct id128 release;             /* the batch that `always` has started; may be none */
    struct bytes outdated_steps;      /* in the dry run of a `set`, as a value; may be empty */
    struct unknowns *unknowns;        /* storage/unknown.h; NULL: not loaded */
    struct caught *caught;            /* repetition/caught.h; NULL: not loaded */
    struct reliving *reliving;        /* NULL: what happens to it happens now */
    struct observer *observer;        /* of that replay (observer.h); NULL: none */
    struct bytes turn;                /* of the report, until its step has ended; empty: none */
    struct bytes journaled_context; /* of a run that keeps a record: $context at its last record */
    struct bytes changed_fields;    /* as in the journal record that is written next */
    size_t operation_capacity, stopping_capacity;
    uint32_t renewed_count, outdated_count; /* pending compensations, after a migration */
    uint64_t queued_us; /* since when the step that it dispatches had waited; 0: it had not */
    bool is_new;
    bool has_caller;       /* a client waits for the answer to its start, in this decision */
    bool is_unchecked;     /* its data was too complex for the check of this migration */
    bool is_reopened;      /* it had failed before this decision */
    bool is_in_batch;      /* the command is one of many */
    bool is_terminated;    /* now: nothing is to be undone */
    bool has_resolved;     /* an incident, in this decision */
    bool has_lost_tokens;  /* this decision has ended some beside another one */
    bool has_slept;        /* a turn of this decision has consumed the end of a sleep */
    bool has_opened_lanes; /* this decision has started concurrent items */
    bool has_discarded;    /* as in the journal record that is written next */
    uint32_t told_count;   /* children that this decision ends with it */
    uint32_t discarded_signal_count, discarded_compensation_count; /* by a skip or a deletion */
};

static inline const struct task *wf_run_task(const struct run *run, const struct task_frame *frame)
{
    return wf_task_in(run->definition, &run->row, frame, frame->task);
}

/* PAWL_E_NOT_FOUND, PAWL_E_NOT_LOADED, PAWL_E_CORRUPT. */
MUST_USE enum pawl_error wf_run_load(struct decide *decide, struct id128 id, struct run *run_out);
/* The two halves of wf_run_load. A frequent command calls only the first, and then pages in the
 * operations that it needs (paging/page_in.h). Nothing may change the run between the two. */
MUST_USE enum pawl_error wf_run_load_header(struct decide *decide, struct id128 id,
                                            struct run *run_out);
MUST_USE enum pawl_error wf_run_load_pages(struct decide *decide, struct run *run);
/* The version of a definition that a header names. PAWL_E_NOT_FOUND: there is none, and the detail
 * says so. */
MUST_USE enum pawl_error wf_version_get(struct decide *decide, const struct run_row *row,
                                        const struct definition **definition_out);
/* pawl dev deploys the saves of a file with the version 1.0.0 as 1.0.0+dev.N. Replaces such a
 * file's own version by its last save, which is what that version will mean in production. */
MUST_USE enum pawl_error wf_version_resolve(struct decide *decide, struct bytes namespace_name,
                                            struct bytes name, struct bytes *version);
/* Returns true if the run's version is among context->quarantined. */
bool wf_version_is_quarantined(const struct decide *decide, const struct run_row *row);
/* Blames the run's version for a crash from here on, or stops the decision if the version is
 * quarantined. wf_run_define calls this. */
MUST_USE enum pawl_error wf_version_enter(struct decide *decide, const struct run *run);
/* The run as it is loaded, with its definition. */
MUST_USE enum pawl_error wf_run_define(struct decide *decide, struct run *run);
/* Returns to the run after the decision has worked on another one. */
void wf_run_resume_work(struct decide *decide, const struct run *run);
/* Gives a run that follows a function its code_row, unless it has one. */
MUST_USE enum pawl_error wf_code_begin(struct decide *decide, struct run *run);
/* Its tokens, from its header. */
MUST_USE enum pawl_error wf_tokens_open(struct decide *decide, struct run *run);
/* A new run, with one token that has not begun. */
MUST_USE enum pawl_error wf_run_begin(struct decide *decide, struct run *run);
/* Write what the decision changed of the run: values that are still named, and the header. */
MUST_USE enum pawl_error wf_run_finish(struct decide *decide, struct run *run);
/* What happened to it is told, and more is to come in the same decision. */
MUST_USE enum pawl_error wf_run_tell(struct decide *decide, struct run *run);
/* Stores only the header, and the index rows that follow from it. */
MUST_USE enum pawl_error wf_header_put(struct decide *decide, struct id128 id, struct run_row *row,
                                       bool is_new);
/* Clears the timeouts of the tasks around the token, for every token inside them. */
MUST_USE enum pawl_error wf_timeouts_stop(struct decide *decide, struct run *run,
                                          struct token *token);
/* Keeps the due time of the workflow's timeout, which is about to be cleared. */
void wf_deadline_keep(const struct decide *decide, struct run *run, const struct token *token);
/* An incident stops the token until a person has resolved it; the timeouts around it count no more.
 * Other tokens go on. */
MUST_USE enum pawl_error wf_run_pause(struct decide *decide, struct run *run, struct token *token,
                                      const char *kind, struct bytes pointer, struct bytes detail);
/* Only opens the incident: the token keeps its state, and the timeouts keep running. */
MUST_USE enum pawl_error wf_incident_raise(struct decide *decide, struct run *run,
                                           struct token *token, const char *kind,
                                           struct bytes pointer, struct bytes detail);
/* The same for decide->doubt, with `detail` from wf_doubt_describe. */
MUST_USE enum pawl_error wf_incident_raise_doubt(struct decide *decide, struct run *run,
                                                 struct token *token, struct bytes pointer,
                                                 struct bytes detail);
/* What stopped the token, if anything did, does no more. */
MUST_USE enum pawl_error wf_incident_resolve(struct decide *decide, struct run *run,
                                             struct token *token);

#endif
