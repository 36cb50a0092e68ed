#include "node/replica/requests/attempt.h"

#include "node/replica/base/guard.h"
#include "node/replica/base/partition.h"
#include "node/replica/chaos/injection.h"
#include "node/replica/membership/members.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"
#include "node/replica/requests/outcomes.h"
#include "node/replica/requests/pressure.h"
#include "node/replica/requests/timers.h"
#include "node/replica/requests/undeploys.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/connections.h"
#include "proto/base/random.h"
#include "proto/reasons/reasons.h"

struct engine_call {
    struct partition *partition;
    const struct command *command;
    struct origin origin;
    uint64_t index;
    struct attempt *attempt;
    struct decision *decision;
    const struct defect *defect; /* NULL: decide the command itself */
    enum pawl_error error;
    const struct quarantined_versions *quarantined; /* NULL: none */
};

/* ---- calling the engine ---- */

static void random_seed(struct partition *partition, uint64_t seed_out[2])
{
    for (int i = 0; i < 2; i++)
        seed_out[i] = random_next(&partition->replica->seed[i]);
}

static const struct credential_row gone;

/* As it is known at this moment, also when the command has waited. */
static void name_asker(struct partition *partition, struct origin origin,
                       struct command_context *context)
{
    if (origin.connection == 0)
        return;
    struct client_connection *connection = connection_find(partition->replica, origin.connection);
    context->by = connection != NULL ? caller_credential(partition, connection) : &gone;
    if (connection != NULL)
        context->by_key = caller_key(connection);
}

static void engine_decide(void *user)
{
    struct engine_call *call = user;
    struct partition *partition = call->partition;
    const struct command *command = call->command;
    struct attempt *attempt = call->attempt;
    attempt->reader = (struct memory_reader){.memory = partition->memory,
                                             .level = MEMORY_HEAD,
                                             .arena = &partition->replica->turn_arena};
    const struct view view = memory_view(&attempt->reader);
    struct arena *arena = &partition->replica->decision_arena;
    struct command_context context = {
        .now_us = attempt->work.at_us,
        .partition = partition->number,
        .term = partition->role.term,
        .index = call->index,
        .level = partition->members.latest.is.level,
        .level_since_us = partition->commands.level_since_us,
        .tracks_revoked_steps = true,
        .dispatch = pressure_holds_steps(partition) ? partition->nobody_free : partition->dispatch,
        .arena = arena,
        .computed = attempt->computed,
        .defect = call->defect,
        .quarantined = call->quarantined,
        .version_at_work = &attempt->work.version,
        /* A failed quarantine blames no run, or the next attempt would quarantine it again. */
        .run_at_work = call->defect == NULL ? &attempt->work.run : NULL};
    outcomes_describe(partition, &context);
    if (command->kind == CMD_TIMER_FIRE && timer_key_is_runless(command->timer_key))
        context.overtaken_us = timers_overtaken_us(partition);
    if (command->kind == CMD_CHUNK_PUT)
        context.lacks_upload_space = members_lack_upload_space(partition);
    if (command->kind == CMD_UNDEPLOY)
        context.is_scan_current = undeploys_is_current(partition, &command->undeploy);
    arena_reset(arena);
    if (attempt->chance.begun_us == 0) {
        random_seed(partition, attempt->chance.seed);
        attempt->chance.begun_us = context.now_us;
    }
    memcpy(context.seed, attempt->chance.seed, sizeof context.seed);
    context.begun_us = attempt->chance.begun_us;
    name_asker(partition, call->origin, &context);
    call->error = partition->replica->options.chaos.ask != NULL
                      ? injection_decide(partition, &view, command, &context, call->decision)
                      : wf_decide(partition->engine, &view, command, &context, call->decision);
}

/* Returns false if an assertion failed; the decision's diag then names it. */
static bool engine_decide_guarded(struct engine_call *call)
{
    return guard_call(&call->attempt->work, engine_decide, call, &call->decision->diag);
}

/* ---- after a defect ---- */

static struct suspect assertion_contain(const struct engine_call *call)
{
    const struct suspect suspect = suspect_of(&call->attempt->work, call->decision->diag.text);
    engine_discard_cache(call->partition->engine);
    defects_contained(call->partition, &suspect);
    return suspect;
}

/* A worker must keep its step until the run is quarantined. If it dropped the step, the leader
 * would take the assignment for one that never arrived, and send it again. */
static enum pawl_error reject(const struct engine_call *call, const struct suspect *suspect)
{
    struct decision *decision = call->decision;
    *decision = (struct decision){.answer = value_null};
    decision->rejection = defects_explain(call->partition, suspect, &decision->diag);
    decision->reason = REASON(REQUEST_BLOCKED);
    if (call->command->kind == CMD_STEP_REPORT)
        decision->rejection = PAWL_E_BUSY;
    return PAWL_OK;
}

static bool advances_run(const struct command *command)
{
    return command->kind == CMD_TIMER_FIRE || command->kind == CMD_STEP_REPORT ||
           command->kind == CMD_LEASE_LOST || command->kind == CMD_DISPATCH;
}

/* A failed terminate quarantines its run too: a second one then needs no evaluation. */
static bool can_quarantine(const struct engine_call *call, const struct suspect *suspect)
{
    const struct command *command = call->command;
    const bool is_terminate = command->kind == CMD_CONTROL && !command->control.is_dry_run &&
                              command->control.act == CONTROL_TERMINATE;
    return !id128_is_none(suspect->run) && (advances_run(command) || is_terminate);
}

static void quarantine_conclude(const struct engine_call *call, const struct suspect *suspect)
{
    struct decision *decision = call->decision;
    char run[37];
    if (decision->has_quarantined)
        defects_quarantined(call->partition, suspect);
    id128_format(suspect->run, run);
    decision->has_more = true; /* a dispatch continues with the other runs */
    decision->reason = REASON_WITH(&call->partition->replica->turn_arena, RUN_QUARANTINED,
                                   named_string("run", run));
    decision->rejection =
        diag_fail(&decision->diag, PAWL_E_INTERNAL,
                  "the request hit a defect in pawl (%s); it was not applied, and run %s is "
                  "quarantined; retry the run to lift the quarantine, or terminate it",
                  suspect->cause, run);
    if (call->command->kind == CMD_TIMER_FIRE && timer_key_is_runless(call->command->timer_key))
        timers_pass_over(call->partition, call->command->timer_key); /* it was not parked */
}

/* Decides a suspect command without evaluating it. Leaves decision->is_defect_obsolete set if the
 * suspect no longer applies. */
static enum pawl_error suspect_decide(const struct engine_call *asked, struct suspect suspect)
{
    const struct defect defect = {suspect.run, suspect.at_us, suspect.cause};
    struct engine_call call = *asked;
    if (!can_quarantine(&call, &suspect))
        return reject(&call, &suspect);
    call.defect = &defect;
    call.attempt->work.run = (struct id128){{0}};
    call.attempt->work.version = (struct msg_definition){.name = {NULL, 0}};
    if (!engine_decide_guarded(&call)) {
        const struct suspect second = assertion_contain(&call);
        defects_remember(call.partition, &second);
        return reject(&call, &second);
    }
    TRY(call.error);
    if (call.decision->wanted != NULL)
        return PAWL_OK;
    if (call.decision->is_defect_obsolete)
        defects_dismiss(call.partition, &suspect);
    else if (call.decision->rejection != PAWL_OK)
        return reject(&call, &suspect);
    else
        quarantine_conclude(&call, &suspect);
    return PAWL_OK;
}

static bool covers_many_runs(const struct command *command)
{
    return (command->kind == CMD_DISPATCH && !command->is_for_one_run) ||
           (command->kind == CMD_FORGET && command->expired.runs.count > 1);
}

static enum pawl_error retry_run_by_run(const struct engine_call *call)
{
    if (call->command->kind == CMD_DISPATCH)
        defects_dispatch_singly(call->partition);
    else
        call->attempt->must_split = true;
    *call->decision = (struct decision){.answer = value_null, .has_more = true};
    return PAWL_OK;
}

static enum pawl_error assertion_decide(const struct engine_call *call)
{
    const struct suspect suspect = assertion_contain(call);
    if (covers_many_runs(call->command))
        return retry_run_by_run(call);
    defects_remember(call->partition, &suspect);
    TRY(suspect_decide(call, suspect));
    return call->decision->is_defect_obsolete ? reject(call, &suspect) : PAWL_OK;
}

static const struct suspect *suspect_find(const struct engine_call *call)
{
    const uint64_t fingerprint = engine_work_fingerprint(&call->attempt->work);
    if (call->command->kind != CMD_FORGET)
        return defects_find(call->partition, fingerprint, NULL);
    const struct expired_run *runs = call->command->expired.runs.elements;
    const struct suspect *suspect = NULL;
    for (size_t i = 0; i < call->command->expired.runs.count && suspect == NULL; i++)
        suspect = defects_find(call->partition, fingerprint, &runs[i].run);
    return suspect;
}

/* Returns true, with call->error set, if the command is a suspect and must not be evaluated. */
static bool suspects_decide(struct engine_call *call)
{
    for (const struct suspect *suspect; (suspect = suspect_find(call)) != NULL;) {
        call->error = call->command->kind == CMD_FORGET && covers_many_runs(call->command)
                          ? retry_run_by_run(call)
                          : suspect_decide(call, *suspect);
        if (call->error != PAWL_OK || !call->decision->is_defect_obsolete)
            return true;
    }
    return false;
}

/* Decides the command, but evaluates no quarantined version. */
static enum pawl_error screened_decide(const struct engine_call *asked)
{
    const struct defects *defects = &asked->partition->defects;
    const struct quarantined_versions versions = {defects->version_sums, defects->version_count,
                                                  advances_run(asked->command)};
    struct engine_call call = *asked;
    call.quarantined = &versions;
    if (!engine_decide_guarded(&call))
        return assertion_decide(asked);
    if (call.error != PAWL_OK || !call.decision->has_reached_quarantine)
        return call.error;
    const struct suspect suspect = suspect_of(&call.attempt->work, QUARANTINED_VERSION_CAUSE);
    TRY(suspect_decide(asked, suspect));
    return call.decision->is_defect_obsolete ? reject(asked, &suspect) : PAWL_OK;
}

enum pawl_error attempt_decide(struct partition *partition, const struct command *command,
                               struct origin origin, uint64_t index, struct attempt *attempt,
                               struct decision *decision_out)
{
    struct engine_call call = {partition,    command, origin, index, attempt,
                               decision_out, NULL,    0,      NULL};
    attempt->work.command = command;
    attempt->work.at_us = timekeeper_now_us(partition);
    if (partition->defects.count > 0)
        return suspects_decide(&call) ? call.error : screened_decide(&call);
    return engine_decide_guarded(&call) ? call.error : assertion_decide(&call);
}
