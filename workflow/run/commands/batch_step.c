/* CMD_BATCH_STEP: a batch comes to the next run that it means. One decision asks that run, counts
 * what came of it and moves the batch on: so no run is asked twice, and none is left out, whoever
 * leads. */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/filter/filter.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/run/commands/batch.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/state/visit.h"

enum { REASONS_MAX = 10 };              /* that are told apart */
#define BEHIND_US_MAX (uint64_t)1000000 /* what the rate allowed longer ago is not made up for */

/* Returns whether the query asks for unsettled runs, and for no others. */
static bool selects_unsettled(const struct filter *filter)
{
    if (filter->kind == FILTER_BOTH)
        return selects_unsettled(filter->left) || selects_unsettled(filter->right);
    if (filter->kind == FILTER_EITHER)
        return selects_unsettled(filter->left) && selects_unsettled(filter->right);
    return filter->kind == FILTER_COMPARE && filter->order == IS_EQUAL &&
           (filter->subject == OF_UNSETTLED || filter->subject == OF_COMPENSATIONS ||
            filter->subject == OF_OUTCOMES) &&
           filter->value.boolean;
}

/* The run is still as the query wants it, and not left to its parent. */
static enum pawl_error is_meant(struct decide *decide, const struct batch *batch,
                                bool *is_meant_out, bool *is_unsettled_out)
{
    const struct batch_step *step = &decide->command->batch_step;
    const struct filter *filter;
    struct bytes header;
    struct run_row row;
    *is_meant_out = false;
    TRY(filter_read(batch->row.asked.query, batch->row.begun_us, decide->arena, &filter, NULL));
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_INSTANCE, key_run(decide->arena, step->run), &header);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(run_row_read(header, decide->arena, &row));
    TRY(pages_merge_all(&decide->changes, step->run, &row));
    struct filtered run = {.id = step->run, .row = &row, .attributes = step->attributes};
    if (filter_needs_definition(filter, &row))
        TRY(wf_version_get(decide, &row, &run.definition));
    TRY(filter_details_find(filter, &decide->changes, &run));
    *is_meant_out = row.status != RUN_FORGOTTEN && !step->is_left && filter_wants(filter, &run);
    *is_unsettled_out = !run_status_is_open(row.status) && run_concerns(&row) != 0;
    return PAWL_OK;
}

/* An event in a history has its id where a reason would be. That is told behind it: a fork relives
 * only what stands first in a record. */
static enum pawl_error run_signal(struct decide *decide)
{
    const struct msg_batch *asked = &decide->command->batch;
    const struct msg_control *control = &asked->control;
    const struct journal_event sent = {.kind = EV_CONTROLLED,
                                       .type = bytes_string(batch_verb(asked)),
                                       .by = control->by,
                                       .detail = control->reason};
    struct run run;
    bool is_known;
    TRY(wf_run_find(decide, asked->namespace_name, control->workflow_id, control->run, &run));
    TRY(wf_signal(decide, &run, asked->event, &sent, &is_known));
    if (is_known)
        return PAWL_OK;
    if (control->reason.size > 0)
        TRY(wf_journal(decide, &run, &sent));
    TRY(wf_signal_settle(decide, &run, asked->event));
    if (run.row.code.count > 0) /* its function may wait for the signal */
        TRY(wf_advance(decide, &run));
    return wf_run_finish(decide, &run);
}

/* Finds the key of the step or the compensation at which the token is, or no bytes. */
static enum pawl_error token_key(struct decide *decide, const struct run *run,
                                 const struct token_row *token, struct bytes *key_out)
{
    struct step_row step = token->awaited;
    *key_out = token->replaced_key;
    if (token->undoing.undo != 0) {
        struct undo_row undo;
        TRY(wf_undo_get(decide, run, token->undoing.undo, &undo));
        step = (struct step_row){.task = undo.task,
                                 .pointer = undo.pointer,
                                 .visit = undo.visit,
                                 .name = undo.name,
                                 .is_undo = true};
    }
    return step.pointer.size > 0 ? wf_idempotency_key(decide->arena, run->id, &step, key_out)
                                 : PAWL_OK;
}

/* Nobody looks at the single runs of a batch, so it must not lose work that is owed, or the only
 * link to a child. This follows the deletion, whose changes a rejection discards. */
static enum pawl_error deletion_check(struct decide *decide, const struct batch *batch,
                                      bool is_unsettled, enum pawl_error *refusal_out,
                                      struct reason *reason_out)
{
    const struct msg_batch *asked = &batch->row.asked;
    const struct descendants children =
        decide->descendants != NULL ? *decide->descendants : (struct descendants){};
    const struct filter *filter;
    const char *text;
    TRY(filter_read(asked->query, batch->row.begun_us, decide->arena, &filter, NULL));

    /* An evaluation deletes nothing, so it still finds the children that the query matches. */
    const bool leaves_children = children.remaining_count > 0 && decide->context->evaluated == NULL;
    if ((is_unsettled || children.unsettled_count > 0) && !selects_unsettled(filter)) {
        *reason_out = REASON(RUN_UNSETTLED);
        text = "the run or a child has pending compensations or unknown outcomes";
    } else if (leaves_children && !asked->control.leaves_children) {
        *reason_out = REASON(CHILDREN_REMAIN);
        text = "child workflows of the run would remain";
    } else {
        return PAWL_OK;
    }

    wf_decision_forget(decide);
    *refusal_out = diag_fail(&decide->decision->diag, PAWL_E_CONFLICT, "%s", text);
    return PAWL_OK;
}

/* Narrows a retry or a skip to the one place at which the run has stopped, or to the one with the
 * key. A run that has continued since it was selected must not lose a healthy step. */
static enum pawl_error stopped_repair(struct decide *decide)
{
    struct command command = *decide->command;
    struct msg_control *control = &command.control;
    struct run run;
    size_t count = 0;
    TRY(wf_run_find(decide, control->namespace_name, control->workflow_id, control->run, &run));

    if (control->key.size == 0)
        TRY(wf_cancel_question_check(decide, &run));

    const bool has_failed = run.row.status == RUN_FAULTED;
    const struct token_row *tokens = run.row.tokens.elements;
    for (size_t i = 0; i < run.row.tokens.count; i++) {
        struct bytes key = {NULL, 0};
        if (tokens[i].incident == 0 && !has_failed)
            continue;
        if (control->key.size > 0)
            TRY(token_key(decide, &run, &tokens[i], &key));
        if (!bytes_equal(key, control->key))
            continue;
        control->incident = has_failed ? 0 : tokens[i].incident;
        count++;
    }
    if (count == 0)
        return wf_reject(
            decide, PAWL_E_CONFLICT,
            REASON_WITH(decide->arena, RUN_NOT_STOPPED, named_flag("isKey", control->key.size > 0)),
            control->key.size > 0 ? "the run has not stopped at a step with this key"
                                  : "the run has neither failed nor an incident; to "
                                    "skip what it waits for, specify the task");
    if (count > 1 && !has_failed)
        return wf_reject(
            decide, PAWL_E_CONFLICT,
            REASON_WITH(decide->arena, SEVERAL_INCIDENTS, named_number("incidents", count)),
            "the run has several incidents; specify a task or keys, or resolve their cause");

    /* Skipping such an incident would state that its step did not happen. */
    for (const struct token *token = run.tokens; token != NULL; token = token->next)
        if (control->key.size == 0 && token->row.incident != 0 &&
            wf_undo_undecided(&run, token) != NULL)
            return wf_reject(decide, PAWL_E_CONFLICT, REASON(INCIDENT_OPEN),
                             "the run has an open incident about an unknown outcome; find out "
                             "whether the step happened, and settle it");

    control->key = bytes_of(NULL, 0);
    return wf_decide_instead(decide, &command, wf_control_once);
}

static enum pawl_error run_control(struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    const bool has_key = control->key.size > 0;
    if (control->act == CONTROL_RETRY)
        return has_key ? stopped_repair(decide) : wf_control_once(decide);
    if (control->act == CONTROL_SKIP && (has_key || control->task.size == 0))
        return stopped_repair(decide);
    return wf_control_once(decide);
}

/* An operator's statement about all steps of a run cannot have meant one that was still running or
 * had not started. A key names its step, and a note or a late report is judged by itself. */
static enum pawl_error statement_check(struct decide *decide, const struct batch *batch,
                                       enum pawl_error *refusal_out, struct reason *reason_out)
{
    const struct msg_batch *asked = &batch->row.asked;
    struct run_row row;
    *refusal_out = PAWL_OK;
    if (asked->control.act != CONTROL_SETTLE || asked->lists_keys || asked->control.selects_notes ||
        asked->control.uses_late_report)
        return PAWL_OK;

    TRY(find_header(&decide->changes, decide->command->batch_step.run, &row));
    if (row.doubted_us <= batch->row.begun_us)
        return PAWL_OK;

    *reason_out = REASON(RUN_CHANGED);
    *refusal_out =
        diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                  "the outcome of a step became unknown after the batch had started; "
                  "find out whether it happened, and settle the run's steps by their keys");
    return PAWL_OK;
}

/* refusal_out: why it could not be; PAWL_OK: it was. */
static enum pawl_error run_ask(struct decide *decide, const struct batch *batch,
                               enum pawl_error *refusal_out, struct reason *reason_out)
{
    const struct msg_batch *asked = &batch->row.asked;
    const struct batch_step *step = &decide->command->batch_step;
    struct command command = {.kind = CMD_CONTROL, .control = asked->control};
    if (step->refusal != PAWL_OK) {
        *refusal_out = (enum pawl_error)step->refusal;
        return PAWL_OK;
    }
    if (id128_is_none(step->run)) {
        *reason_out =
            REASON_WITH(decide->arena, BATCH_ENTRY_UNKNOWN, named_flag("isKey", asked->lists_keys));
        *refusal_out = diag_fail(&decide->decision->diag, PAWL_E_NOT_FOUND,
                                 "no workflow of the namespace had this %s when the batch started",
                                 asked->lists_keys ? "key" : "ID");
        return PAWL_OK;
    }
    if (asked->event.size > 0) {
        command = (struct command){.kind = CMD_BATCH, .batch = *asked};
        command.batch.control.run = step->run;
        return wf_decide_or_explain(decide, &command, run_signal, refusal_out, reason_out);
    }
    TRY(statement_check(decide, batch, refusal_out, reason_out));
    if (*refusal_out != PAWL_OK)
        return PAWL_OK;
    command.control.run = step->run;
    const uint8_t act = asked->control.act;
    if (asked->lists_keys && (act == CONTROL_SETTLE || act == CONTROL_RETRY || act == CONTROL_SKIP))
        command.control.key = step->entry;
    struct bytes own;
    if (asked->control.outputs.size > 0 && value_map_get(asked->control.outputs, step->entry, &own))
        command.control.output = own;
    command.control.settles_all =
        act == CONTROL_SETTLE && !asked->lists_keys && asked->control.output.size == 0;
    command.past.found = act == CONTROL_MIGRATE ? step->recovered : step->descendants;
    command.past.error = step->scan_error;
    return wf_decide_or_explain(decide, &command, run_control, refusal_out, reason_out);
}

static struct batch_refusal *refusal_find(const struct list *refusals, struct bytes reason)
{
    struct batch_refusal *all = refusals->elements;
    for (size_t i = 0; i < refusals->count; i++)
        if (bytes_equal(all[i].reason, reason))
            return &all[i];
    return NULL;
}

static enum pawl_error refusal_count(struct decide *decide, struct batch_progress *progress,
                                     struct bytes reason, struct reason stable)
{
    struct list *refusals = &progress->refusals;
    struct batch_refusal *refusal = refusal_find(refusals, reason);
    progress->refused_count++;
    if (refusal == NULL && refusals->count >= REASONS_MAX) {
        reason = bytes_of(NULL, 0);
        refusal = refusal_find(refusals, reason);
    }
    if (reason.size == 0)
        stable = NO_REASON;
    if (refusal == NULL) {
        struct batch_refusal *all = arena_array(decide->arena, refusals->count + 1, sizeof *all);
        if (refusals->count > 0)
            memcpy(all, refusals->elements, refusals->count * sizeof *all);
        refusal = &all[refusals->count];
        *refusal = (struct batch_refusal){.reason = reason,
                                          .run = decide->command->batch_step.run,
                                          .entry = decide->command->batch_step.entry,
                                          .reason_name = stable.name,
                                          .reason_values = stable.values};
        *refusals = (struct list){all, refusals->count + 1};
    }
    refusal->count++;
    return PAWL_OK;
}

/* What is said of a refusal is the batch's to tell: the decision itself is none. */
static struct bytes reason_take(struct decide *decide, enum pawl_error refusal)
{
    struct pawl_diag *diag = &decide->decision->diag;
    const char *said = diag->text[0] != '\0' ? diag->text : pawl_error_text(refusal);
    const struct bytes reason = arena_copy(decide->arena, bytes_string(said));
    *diag = (struct pawl_diag){.text = ""};
    return reason;
}

/* Adds the children of a deleted run. The row is rewritten for each run, so it lists only a few. */
static enum pawl_error children_count(struct decide *decide, struct descendants *all)
{
    enum { LISTED_MAX = 20 };
    const struct descendants *found = decide->descendants;
    const struct child_run *earlier = all->remaining.elements, *added = found->remaining.elements;
    struct child_run *listed = arena_array(decide->arena, LISTED_MAX, sizeof *listed);
    size_t count = 0;
    for (size_t i = 0; i < all->remaining.count && count < LISTED_MAX; i++)
        listed[count++] = earlier[i];
    for (size_t i = 0; i < found->remaining.count && count < LISTED_MAX; i++)
        listed[count++] = added[i];
    all->remaining = (struct list){listed, count};
    all->remaining_count += found->remaining_count;
    all->deleted_count += found->deleted_count;
    return PAWL_OK;
}

static enum pawl_error run_take(struct decide *decide, struct batch *batch)
{
    struct batch_progress *progress = &batch->progress;
    const uint64_t interval_us = batch_interval_us(&batch->row.asked);
    const uint64_t behind_us = decide->context->now_us - BEHIND_US_MAX;
    enum pawl_error refusal;
    struct reason stable = NO_REASON;
    bool is_wanted = true; /* was found so; and what is refused may be past reading */
    bool is_unsettled = false;
    if (decide->command->batch_step.refusal == PAWL_OK &&
        !id128_is_none(decide->command->batch_step.run))
        TRY(is_meant(decide, batch, &is_wanted, &is_unsettled));
    if (!is_wanted) {
        progress->passed_count++;
        return PAWL_OK;
    }

    const uint8_t act = batch->row.asked.control.act;
    const bool deletes = act == CONTROL_DELETE || act == CONTROL_DELETE_WITH_CHILDREN;
    TRY(run_ask(decide, batch, &refusal, &stable));
    if (deletes && refusal == PAWL_OK && decide->context->level >= LEVEL_WHOLE_ERASURES)
        TRY(deletion_check(decide, batch, is_unsettled, &refusal, &stable));
    progress->due_us = (progress->due_us > behind_us ? progress->due_us : behind_us) + interval_us;
    if (refusal != PAWL_OK)
        return refusal_count(decide, progress, reason_take(decide, refusal), stable);
    progress->done_count++;

    if (deletes)
        progress->children.unsettled_count +=
            is_unsettled + (decide->descendants != NULL ? decide->descendants->unsettled_count : 0);
    return decide->descendants != NULL ? children_count(decide, &progress->children) : PAWL_OK;
}

/* Describes the run after an accepted operation, in words that similar runs share. */
static enum pawl_error change_describe(struct decide *decide, struct bytes *detail_out)
{
    const struct bytes answer = decide->decision->answer;
    struct run_row row;
    const enum pawl_error error = find_run(&decide->changes, decide->command->batch_step.run, &row);
    if (error == PAWL_E_NOT_FOUND || decide->changes.count == 0) {
        *detail_out = bytes_string(error == PAWL_E_NOT_FOUND ? "deleted" : "unchanged");
        return PAWL_OK;
    }
    TRY(error);

    const struct token_row *tokens = row.tokens.elements;
    const char *state = run_status_name(row.status), *remark = "";
    bool has_incident = row.question_incident != 0;
    for (size_t i = 0; i < row.tokens.count && run_status_is_open(row.status); i++) {
        has_incident |= tokens[i].incident != 0;
        if (tokens[i].undoing.undo != 0)
            state = "compensating";
    }
    if (value_map_part(answer, BYTES_LITERAL("renewedCompensations")).size > 0)
        remark = "; pending compensations are renewed";
    if (value_map_part(answer, BYTES_LITERAL("outdatedCompensations")).size > 0)
        remark = "; pending compensations keep their old arguments unless they are renewed";
    *detail_out = wf_text(decide, "%s afterwards%s%s", state,
                          has_incident ? ", with an incident" : "", remark);

    struct node_elements all =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("consequences")));
    for (struct bytes each; detail_out->data != NULL && node_element_next(&all, &each);) {
        const struct bytes message = value_map_string(each, BYTES_LITERAL("message"));
        *detail_out =
            wf_text(decide, "%.*s; %.*s", (int)detail_out->size, (const char *)detail_out->data,
                    (int)message.size, (const char *)message.data);
    }
    return PAWL_OK;
}

/* Takes the step as a running batch would, answers {outcome, detail, reason, values}, and discards
 * the changes. */
static enum pawl_error step_evaluate(struct decide *decide)
{
    struct batch batch = {.row = *decide->context->evaluated};
    const char *outcome = "skipped";
    struct reason stable = NO_REASON;
    struct bytes detail =
        bytes_string(decide->command->batch_step.is_left ? "finishes with its parent workflow"
                                                         : "does not match the query");
    TRY(run_take(decide, &batch));

    if (batch.progress.refused_count > 0) {
        const struct batch_refusal *rejection = batch.progress.refusals.elements;
        outcome = "rejected";
        detail = rejection->reason;
        stable = (struct reason){rejection->reason_name, rejection->reason_values};
    } else if (batch.progress.children.unsettled_count > 0) {
        outcome = "applied";
        detail = BYTES_LITERAL("deleted; pending compensations or unknown outcomes are discarded");
    } else if (batch.progress.done_count > 0) {
        outcome = "applied";
        TRY(change_describe(decide, &detail));
    }
    wf_decision_forget(decide);

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2 + reason_pair_count(stable));
    pack_pair_string(decide->scratch, "outcome", bytes_string(outcome));
    pack_pair_string(decide->scratch, "detail", detail);
    reason_pack(decide->scratch, stable);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* Whatever was found before the batch moved, or was told to wait, comes to nothing. */
enum pawl_error wf_batch_step(struct decide *decide)
{
    const struct batch_step *step = &decide->command->batch_step;
    struct batch batch;
    if (decide->context->evaluated != NULL)
        return step_evaluate(decide);
    const enum pawl_error error =
        wf_batch_get(&decide->changes, step->namespace_name, step->batch, &batch);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    const bool is_next =
        id128_equal(batch.progress.next, step->from) && batch.progress.offset == step->offset;
    if (batch.progress.state != BATCH_IS_ON || (!is_next && !WF_MUTANT(BATCH_UNGUARDED)))
        return PAWL_OK;
    if (step->entry.size > 0)
        batch.progress.offset = step->offset + (uint32_t)step->entry.size + 1;
    if (!id128_is_none(step->run) || step->entry.size > 0)
        TRY(run_take(decide, &batch));
    batch.progress.next = step->to;
    if (step->is_last)
        batch.progress.state = BATCH_IS_DONE;
    return wf_batch_put(decide, &batch);
}
