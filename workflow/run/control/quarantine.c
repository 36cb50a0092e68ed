#include "workflow/run/control/quarantine.h"

#include "proto/reasons/reasons.h"
#include "workflow/run/attempts/lease.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repair/parked.h"
#include "workflow/run/state/outcome.h"

enum { CLOCK_LAG_US = 1000 * 1000 }; /* of a new leader, behind the one that crashed */

static const char incident_kind[] = "quarantine";

static enum pawl_error step_journal(struct decide *decide, struct run *run,
                                    const struct token *token, enum event_kind kind)
{
    const struct step_row *step = &token->row.awaited;
    const struct journal_event event = {.kind = (uint8_t)kind,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .items = step->items,
                                        .type = step->type,
                                        .step = token->row.step,
                                        .attempt = step->attempt,
                                        .fence = step->fence,
                                        .session = step->session};
    return wf_journal(decide, run, &event);
}

/* ---- entering quarantine ---- */

/* The loss of an at-most-once step raises an error in the workflow, so it waits for the lift. */
static enum pawl_error step_hold(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row step = token->row.awaited;
    if (step.is_child || (step_state_of(&step) != STEP_READY && step_state_of(&step) != STEP_OUT))
        return PAWL_OK;
    TRY(wf_step_withdraw(decide, run, token, &step));
    if (step_state_of(&step) == STEP_OUT && !wf_step_is_sent_once(&step)) {
        TRY(step_journal(decide, run, token, EV_LEASE_LOST));
        step.losses++;
        step.attempt++;
    }
    wf_step_become(&step, STEP_HELD);
    return wf_step_put(decide, run, token, &step);
}

static enum pawl_error run_quarantine(struct decide *decide, struct run *run, const char *cause)
{
    struct token whole_run = {.frame_count = 0}; /* the incident belongs to no single token */
    const struct bytes detail = wf_text(decide,
                                        "the run is quarantined because of a defect in pawl (%s); "
                                        "retry the run to lift the quarantine, or terminate it",
                                        cause);
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(step_hold(decide, run, token));
    run->row.is_quarantined = true;
    decide->decision->has_quarantined = true;
    return wf_run_pause(decide, run, &whole_run, incident_kind, bytes_of(NULL, 0), detail);
}

/* Finds the newest quarantine incident that can concern the defect; zeroed if there is none. */
static enum pawl_error incident_find(struct decide *decide, const struct run *run,
                                     struct incident_row *incident_out)
{
    for (uint32_t number = run->row.incident_last; number > 0; number--) {
        TRY(changes_get_row(&decide->changes, TABLE_INCIDENT,
                            key_run_number(decide->arena, run->id, number), &schema_incident_row,
                            incident_out));
        if (bytes_equal(incident_out->kind, bytes_string(incident_kind)))
            return PAWL_OK;
        if (incident_out->raised_us < decide->context->defect->at_us)
            break;
    }
    *incident_out = (struct incident_row){.raised_us = 0};
    return PAWL_OK;
}

/* Timers of events and queues serve many runs, so they are not parked with one of them. */
static bool is_parkable(const struct command *command)
{
    uint64_t due_us;
    struct id128 owner;
    uint32_t number;
    return command->kind == CMD_TIMER_FIRE &&
           key_timer_parse(command->timer_key, &due_us, &owner, &number) &&
           number != REQUEST_TIMER_NUMBER;
}

static enum pawl_error obsolete_if(struct decide *decide, bool is_obsolete)
{
    decide->decision->is_defect_obsolete = is_obsolete;
    return is_obsolete ? PAWL_OK : PAWL_E_INTERNAL;
}

enum pawl_error wf_quarantine(struct decide *decide)
{
    const struct defect *defect = decide->context->defect;
    struct incident_row incident;
    struct run run;
    const enum pawl_error error = wf_run_load(decide, defect->run, &run);
    if (error == PAWL_E_NOT_FOUND) /* a timer can name a parent that was deleted long before */
        return obsolete_if(decide, decide->command->kind != CMD_TIMER_FIRE);
    TRY(error);
    if (!run_status_is_open(run.row.status))
        return obsolete_if(decide, run.row.ended_us > defect->at_us);
    TRY(incident_find(decide, &run, &incident));
    if (incident.resolved_us > defect->at_us)
        return obsolete_if(decide, true);
    if (run.row.is_quarantined && !is_parkable(decide->command))
        return obsolete_if(decide, incident.raised_us + CLOCK_LAG_US >= defect->at_us);
    if (!run.row.is_quarantined)
        TRY(run_quarantine(decide, &run, defect->cause));
    if (is_parkable(decide->command))
        TRY(wf_timer_park(decide, &run));
    return wf_run_finish(decide, &run);
}

enum pawl_error wf_quarantine_with_version(struct decide *decide, struct run *run)
{
    if (run->row.is_quarantined || !run_status_is_open(run->row.status) ||
        !wf_version_is_quarantined(decide, &run->row))
        return PAWL_OK;
    return run_quarantine(decide, run, QUARANTINED_VERSION_CAUSE);
}

enum pawl_error wf_quarantine_defer(struct decide *decide)
{
    struct run run;
    char id[37];
    wf_decision_forget(decide);
    if (decide->command->kind == CMD_TIMER_FIRE) {
        TRY(wf_run_load(decide, decide->quarantined, &run));
        TRY(wf_timer_park(decide, &run));
        return wf_header_put(decide, run.id, &run.row, false);
    }
    id128_format(decide->quarantined, id);
    return wf_reject(decide, PAWL_E_INCIDENT_OPEN,
                     REASON_WITH(decide->arena, RUN_QUARANTINED, named_string("run", id)),
                     "run %s is quarantined; nothing was changed; retry the run to lift the "
                     "quarantine, or terminate it",
                     id);
}

/* ---- leaving quarantine ---- */

static enum pawl_error quarantine_end(struct decide *decide, struct run *run)
{
    struct token whole_run = {.row.incident = run->row.incident_last};
    run->row.is_quarantined = false;
    TRY(wf_incident_resolve(decide, run, &whole_run));
    return wf_parked_restore(decide, run);
}

/* Returns a token whose at-most-once step was revoked from its worker, or NULL. */
static struct token *revoked_find(const struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (wf_step_awaits_loss(&token->row.awaited))
            return token;
    return NULL;
}

/* A run that an operator has paused stays paused after a retry. */
static enum pawl_error run_lift(struct decide *decide, struct run *run)
{
    const bool stays_paused = run->row.is_cancel_deferred ||
                              (run->row.is_held && decide->command->control.act == CONTROL_RETRY);
    TRY(quarantine_end(decide, run));
    TRY(wf_run_define(decide, run));
    run->row.is_held = true; /* no step is dispatched before all losses are known */
    for (struct token *token; (token = revoked_find(run)) != NULL;) {
        struct step_row step = token->row.awaited;
        TRY(wf_step_lost(decide, run, token, &step));
    }
    if (run->row.is_held && !stays_paused)
        TRY(wf_unpause(decide, run));
    return wf_advance(decide, run);
}

/* Unlike wf_token_interrupt, this captures no compensation, which would need the definition. */
static enum pawl_error step_abandon(struct decide *decide, struct run *run, struct token *token)
{
    if (step_state_of(&token->row.awaited) == STEP_SHELVED)
        TRY(wf_step_reopen(decide, run, token));
    struct step_row step = token->row.awaited;
    if (!step_is_awaited(&step))
        return PAWL_OK;
    TRY(step_journal(decide, run, token, EV_STEP_ABANDONED));
    TRY(wf_child_is_former(&step) ? wf_child_withdraw(decide, run, &step)
                                  : wf_step_withdraw(decide, run, token, &step));
    wf_step_become(&step, STEP_ABANDONED);
    TRY(wf_step_put(decide, run, token, &step));
    token->row.step = 0;
    return wf_effect_unknown(decide, run, token, &step);
}

static enum pawl_error run_terminate(struct decide *decide, struct run *run)
{
    run->is_terminated = true;
    TRY(quarantine_end(decide, run));
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        TRY(step_abandon(decide, run, token));
    return wf_run_close(decide, run, RUN_TERMINATED, 0);
}

enum pawl_error wf_quarantine_control(struct decide *decide, struct run *run,
                                      struct journal_event *event)
{
    const struct msg_control *control = &decide->command->control;
    const bool is_lift = control->act == CONTROL_RETRY || control->act == CONTROL_RESUME;
    const bool is_end = control->act == CONTROL_TERMINATE || control->act == CONTROL_GIVE_UP;
    if ((!is_lift && !is_end && control->act != CONTROL_PAUSE) ||
        (control->incident != 0 && control->incident != run->row.incident_last))
        return wf_run_define(decide, run); /* which stops the decision */
    if (is_lift)
        event->type = BYTES_LITERAL(QUARANTINE_LIFT_NAME);
    TRY(wf_journal(decide, run, event));
    TRY(is_lift  ? run_lift(decide, run)
        : is_end ? run_terminate(decide, run)
                 : wf_pause(decide, run));
    return wf_run_finish(decide, run);
}
