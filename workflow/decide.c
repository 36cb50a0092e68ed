/* wf_decide: one switch over the commands. */
#include <assert.h>

#include "proto/memory/arena_try.h"
#include "proto/value/handle.h"
#include "workflow/engine.h"
#include "workflow/run/commands/batch.h"
#include "workflow/run/commands/signals.h"
#include "workflow/run/control/quarantine.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/heavy.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/reports/unbegun.h"
#include "workflow/run/state/human.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/density.h"
#include "workflow/run/storage/value_cache.h"
#include "workflow/shape/deploy/admission.h"
#include "workflow/shape/migration/run_check.h"
#include "workflow/tasks/code/code.h"
#include "workflow/tasks/kinds.h"

struct engine *engine_new(void)
{
    return engine_of_kinds(task_kinds, admission_check);
}

/* The chunks of one member keep their order. */
static struct id128 member_subject(struct bytes packed)
{
    struct value_handle handle;
    struct id128 subject = {};
    if (value_handle(packed, &handle))
        memcpy(subject.byte, handle.id, sizeof subject.byte);
    return subject;
}

struct id128 command_subject(const struct command *command)
{
    static const struct id128 none;
    struct id128 run;
    uint64_t due_us;
    uint32_t number;
    switch (command->kind) {
    case CMD_STEP_REPORT:
        return command->report.run;
    case CMD_TASK:
        return wf_human_id_parse(command->task.id, &run, &number) ? run : none;
    case CMD_FINISH:
        return wf_key_run(command->finish.key);
    case CMD_TURNS:
    case CMD_STEP_SAVE:
        return command->save.run;
    case CMD_TIMER_FIRE:
        if (key_timer_parse(command->timer_key, &due_us, &run, &number))
            return run;
        return none;
    case CMD_CONTROL:
        return id128_is_none(command->control.run) ? command->request : command->control.run;
    case CMD_PUBLISH:
        return id128_is_none(command->publish.run) ? command->request : command->publish.run;
    case CMD_START:
    case CMD_DEPLOY:
    case CMD_UNDEPLOY:
    case CMD_RECEIPT:
    case CMD_SERVE_RECORD:
    case CMD_CREDENTIAL:
    case CMD_REVOKE:
    case CMD_RETAIN:
    case CMD_SCHEDULE:
    case CMD_LIMIT:
    case CMD_BATCH:
    case CMD_QUOTA:
        return command->request;
    case CMD_BATCH_STEP:
        return command->batch_step.batch;
    case CMD_CHUNK_PUT:
        return member_subject(command->chunk_put.handle);
    case CMD_LEASE_LOST:
    case CMD_DISPATCH:
    case CMD_CLOCK_JUMP:
    case CMD_ACT:
    case CMD_FORGET:
    case CMD_RETAIN_ENDED:
    case CMD_CENSUS:
    case CMD_INDEX:
        return none;
    }
    return none;
}

static enum pawl_error task_decide(struct decide *decide)
{
    return decide->command->verb == VERB_REQUEST && decide->command->task.act == TASK_WITHDRAW
               ? wf_request_withdraw(decide)
               : wf_task_act(decide);
}

static enum pawl_error control_decide(struct decide *decide)
{
    decide->check_data = migrated_run_check;
    decide->release_runs = wf_batch_release;
    return decide->command->control.act == CONTROL_FORK ? wf_fork(decide) : wf_control(decide);
}

static enum pawl_error command_decide(struct decide *decide)
{
    switch (decide->command->kind) {
    case CMD_START:
        return decide->command->verb == VERB_REQUEST ? wf_submit(decide) : wf_start(decide);
    case CMD_STEP_REPORT:
        return decide->command->report.turn.size > 0 ? code_report(decide)
                                                     : wf_report_and_settle(decide);
    case CMD_TURNS:
        return code_turns_read(decide);
    case CMD_TASK:
        return task_decide(decide);
    case CMD_FINISH:
        return wf_finish(decide);
    case CMD_STEP_SAVE:
        return wf_save(decide);
    case CMD_DEPLOY:
        return wf_deploy(decide);
    case CMD_UNDEPLOY:
        return wf_undeploy(decide);
    case CMD_TIMER_FIRE:
        return wf_timer(decide);
    case CMD_LEASE_LOST:
        return wf_lease(decide);
    case CMD_DISPATCH:
        return wf_ready(decide);
    case CMD_CLOCK_JUMP:
        return wf_clock(decide);
    case CMD_CONTROL:
        return control_decide(decide);
    case CMD_CREDENTIAL:
        return decide->command->verb == VERB_ISSUE ? wf_issue(decide) : wf_credential(decide);
    case CMD_REVOKE:
        return id128_is_none(decide->command->revoke.login) ? wf_revoke(decide)
                                                            : wf_log_out(decide);
    case CMD_ACT:
        return wf_act(decide);
    case CMD_FORGET:
        return wf_forget(decide);
    case CMD_RETAIN:
        return wf_retain(decide);
    case CMD_RETAIN_ENDED:
        return wf_retain_ended(decide);
    case CMD_PUBLISH:
        return wf_publish(decide);
    case CMD_SCHEDULE:
        return wf_schedule(decide);
    case CMD_LIMIT:
        return wf_throttle(decide);
    case CMD_BATCH:
        return wf_batch(decide);
    case CMD_BATCH_STEP:
        decide->check_data = migrated_run_check;
        return wf_batch_step(decide);
    case CMD_RECEIPT:
        return wf_receipt(decide);
    case CMD_SERVE_RECORD:
        return decide->command->verb == VERB_SERVE ? wf_login_record(decide)
                                                   : wf_serve_record(decide);
    case CMD_CHUNK_PUT:
        return wf_chunk_put(decide);
    case CMD_QUOTA:
        return wf_allot(decide);
    case CMD_CENSUS:
        return wf_census(decide);
    case CMD_INDEX:
        return wf_index(decide);
    }
    return PAWL_E_INVALID;
}

static void decision_reject(struct decide *decide, enum pawl_error error)
{
    struct decision *decision = decide->decision;
    wf_decision_forget(decide);
    decision->rejection = error;
    if (decision->diag.text[0] == '\0')
        (void)diag_fail(&decision->diag, error, "%s", pawl_error_text(error));
}

static enum pawl_error decision_make(void *user)
{
    struct decide *decide = user;
    struct decision *decision = decide->decision;
    const bool has_defect = decide->context->defect != NULL;
    enum pawl_error error = wf_permit_command(decide);
    if (error == PAWL_OK && !wf_takes_dense_values(decide))
        error = wf_command_density_check(decide);
    if (error == PAWL_OK)
        error = has_defect ? wf_quarantine(decide) : command_decide(decide);
    if (error == PAWL_OK && decide->successions != NULL)
        error = wf_successors_start(decide);
    if (error == PAWL_OK && !has_defect && !id128_is_none(decide->command->alias))
        error = wf_request_alias_keep(decide);
    if (error == PAWL_E_NOT_LOADED && !decide->is_version_quarantined &&
        !id128_is_none(decide->quarantined))
        error = wf_quarantine_defer(decide);
    if (error == PAWL_OK && decide->heavy.wanted == NULL)
        error = changes_writes(&decide->changes, &decision->writes, &decision->write_count);
    return error;
}

enum pawl_error wf_decide(struct engine *engine, const struct view *view,
                          const struct command *command, const struct command_context *context,
                          struct decision *decision_out)
{
    const struct computation *computed = context->computed;
    const uint64_t seed =
        computed != NULL ? computed->seed : context->seed[0] ^ context->seed[1] << 1;
    const uint64_t begun_us = context->begun_us != 0 ? context->begun_us : context->now_us;
    *decision_out = (struct decision){.answer = value_null, .draft = {.arena = context->arena}};
    struct decide decide = {
        .engine = engine,
        .values = engine_values(engine),
        .command = command,
        .context = context,
        .arena = context->arena,
        .scratch = engine_scratch(engine),
        .decision = decision_out,
        .changes = {.view = view, .arena = context->arena},
        .heavy = {.next = wf_heavy_first(computed)},
        .begun_us = computed != NULL ? computed->begun_us : begun_us,
        .random_state = seed,
        .arena_begin = context->arena->used,
        .fuel_end = MOVE_FUEL,
        .zones = {.zones = engine_zones(engine)},
    };
    value_cache_begin(decide.values, context->term, context->index);
    const enum pawl_error error = arena_try(context->arena, decision_make, &decide);
    if (error == PAWL_E_NO_MEMORY) {
        value_cache_clear(decide.values); /* a memo may be incomplete */
        *decision_out = (struct decision){};
        return error;
    }
    if (error == PAWL_E_NOT_LOADED && decide.is_version_quarantined) {
        *decision_out = (struct decision){.has_reached_quarantine = true};
        return PAWL_OK;
    }
    if (decide.heavy.wanted != NULL) {
        decide.heavy.wanted->begun_us = decide.begun_us;
        decide.heavy.wanted->seed = seed;
        *decision_out = (struct decision){.wanted = decide.heavy.wanted};
        return PAWL_OK;
    }
    if (error == PAWL_E_NOT_LOADED) {
        *decision_out = (struct decision){};
        return error;
    }
    if (error != PAWL_OK)
        decision_reject(&decide, error);
    return PAWL_OK;
}

enum pawl_error wf_decide_whole(struct engine *engine, const struct view *view,
                                const struct command *command,
                                const struct command_context *context,
                                struct decision *decision_out)
{
    struct computations computations = {.first = NULL};
    struct command_context again = *context;
    enum pawl_error error = wf_decide(engine, view, command, context, decision_out);
    while (error == PAWL_OK && decision_out->wanted != NULL) {
        assert(!decision_out->wanted->is_anew); /* the rows are the same */
        error = computations_add(&computations, decision_out->wanted);
        if (error != PAWL_OK)
            break;
        computations_run(&computations);
        again.computed = computations.first;
        arena_reset(context->arena);
        error = wf_decide(engine, view, command, &again, decision_out);
    }
    engine_adopt(engine, &computations);
    computations_done(&computations);
    return error;
}

void wf_follow(struct dispatch *dispatch, const struct decision *decision)
{
    for (size_t i = 0; i < decision->release_count; i++) {
        const struct decision_release *release = &decision->releases[i];
        if (release->is_withdrawn)
            dispatch_let_go(dispatch, release->session);
        else
            dispatch_give_back(dispatch, release->session);
    }
    for (size_t i = 0; i < decision->handout_count; i++)
        dispatch_take(dispatch, decision->handouts[i].session);
    dispatch_adopt(&decision->draft);
}
