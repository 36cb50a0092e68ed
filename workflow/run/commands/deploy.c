/* Deploying a definition. A version never changes once it is there; deploying the same document
 * again is no change. */
#include "proto/messages/peer_messages.h"
#include "proto/value/code_step.h"
#include "workflow/definition/clauses/schedule.h"
#include "workflow/run/commands/schedule.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/heavy.h"
#include "workflow/run/records/builds.h"
#include "workflow/run/records/stored_defaults.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/throttle/declared.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/records/child_commits.h"

static void warning_pack(struct buffer *buffer, const struct definition_warning *warning)
{
    const struct pawl_diag *diag = &warning->diag;
    const struct reason reason = warning->reason;

    pack_map(buffer, 3 + reason_pair_count(reason));
    pack_text(buffer, "line");
    pack_integer(buffer, diag->line);
    pack_text(buffer, "column");
    pack_integer(buffer, diag->column);
    pack_text(buffer, "text");
    pack_text(buffer, diag->text);
    reason_pack(buffer, reason);
}

static bool is_called_before(const struct definition *definition, uint32_t task)
{
    for (uint32_t i = 1; i < task; i++)
        if (bytes_equal(definition->tasks[i]->call_type, definition->tasks[task]->call_type))
            return true;
    return false;
}

/* Whoever writes `call: http` expects it to be carried out. Workers of one's own may come later. */
static uint32_t unserved_pack(struct decide *decide, const struct definition *definition,
                              struct buffer *buffer)
{
    const struct bytes space = definition->namespace_name;
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    uint32_t count = 0;
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct bytes type = definition->tasks[i]->call_type;
        struct pawl_diag diag = {.line = 0};
        if (!connector_is_named(type) || is_called_before(definition, i) ||
            dispatch_serves(decide->context->dispatch, step_type_name(space, type, room)))
            continue;
        (void)diag_fail(&diag, PAWL_OK, "no worker serves '%.*s' in namespace %.*s yet%s",
                        (int)type.size, (const char *)type.data, (int)space.size,
                        (const char *)space.data,
                        connector_is_served(type) ? "; start a connector" : "");
        const struct reason reason =
            REASON_WITH(decide->arena, UNSERVED_STEP_TYPE, named_text("type", type),
                        named_flag("isConnector", connector_is_served(type)));
        warning_pack(buffer, &(struct definition_warning){diag, reason});
        count++;
    }
    return count;
}

static enum pawl_error dissent_pack(struct decide *decide, const struct definition *definition,
                                    struct node_pair limit, struct buffer *buffer, uint32_t *count)
{
    struct definition_warning dissent;
    TRY(wf_limits_dissent(decide, definition, limit.key, limit.value, &dissent));
    if (dissent.diag.text[0] == '\0')
        return PAWL_OK;

    warning_pack(buffer, &dissent);
    ++*count;
    return PAWL_OK;
}

static enum pawl_error dissents_pack(struct decide *decide, const struct definition *definition,
                                     struct buffer *buffer, uint32_t *count)
{
    struct node_pairs pairs = node_pairs_of(limits_declared(definition->value));
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        TRY(dissent_pack(decide, definition, pair, buffer, count));

    pair.value = run_limit_declared(definition->value);
    if (pair.value.size == 0)
        return PAWL_OK;
    pair.key = wf_run_limit_name(decide, definition);
    return dissent_pack(decide, definition, pair, buffer, count);
}

static enum pawl_error answer_make(struct decide *decide, const struct definition *definition,
                                   bool is_existing, bool is_withdrawn,
                                   const struct definition_warning *of_defaults)
{
    struct buffer *buffer = decide->scratch;
    struct bytes more = {NULL, 0}; /* warnings that only a cluster can give */
    size_t begin = buffer->size, count;
    const struct definition_warning *warnings = definition_warnings(definition, &count);

    uint32_t more_count = unserved_pack(decide, definition, buffer);
    if (of_defaults->diag.text[0] != '\0') {
        warning_pack(buffer, of_defaults);
        more_count++;
    }
    TRY(dissents_pack(decide, definition, buffer, &more_count));
    if (is_withdrawn) {
        warning_pack(buffer,
                     &(struct definition_warning){
                         {.text = "this version stays withdrawn; restore it, or raise the version"},
                         REASON(VERSION_WITHDRAWN)});
        more_count++;
    }
    if (more_count > 0)
        TRY(wf_scratch_take(decide, begin, &more));
    pack_map(buffer, 5);
    pack_pair_string(buffer, "namespace", definition->namespace_name);
    pack_pair_string(buffer, "name", definition->name);
    pack_pair_string(buffer, "version", definition->version);
    pack_text(buffer, "existing");
    pack_bool(buffer, is_existing);
    pack_text(buffer, "warnings");
    pack_array(buffer, (uint32_t)count + more_count);
    for (size_t i = 0; i < count; i++)
        warning_pack(buffer, &warnings[i]);
    buffer_append(buffer, more.data, more.size);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error definition_put(struct decide *decide, const struct definition *definition)
{
    struct definition_row row = {.deployed_us = decide->context->now_us, .has_ecma_patterns = true};
    TRY(wf_defaults_store(decide, definition, &row));
    if (decide->command->deploy.keeps_source)
        row.source = decide->command->deploy.source;
    TRY(changes_put_row(&decide->changes, TABLE_DEFINITION,
                        key_definition(decide->arena, definition->namespace_name, definition->name,
                                       definition->version),
                        &schema_definition_row, &row, true));
    const struct bytes what =
        wf_text(decide, "%.*s/%.*s %.*s", (int)definition->namespace_name.size,
                (const char *)definition->namespace_name.data, (int)definition->name.size,
                (const char *)definition->name.data, (int)definition->version.size,
                (const char *)definition->version.data);
    struct journal_event event = {.kind = EV_DEFINITION_DEPLOYED, .detail = what};
    TRY(wf_journal_cluster(decide, &event));
    return wf_audit_in(decide, definition->namespace_name, "definition-deployed", what);
}

/* The newest version is the highest release, whenever it came. */
static enum pawl_error latest_put(struct decide *decide, const struct definition *definition)
{
    struct bytes key = key_name(decide->arena, definition->namespace_name, definition->name);
    struct bytes latest = {NULL, 0};
    enum pawl_error error = changes_get(&decide->changes, TABLE_LATEST, key, &latest);
    if (error == PAWL_OK && !version_is_later(definition->version, latest))
        return PAWL_OK;
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;
    if (version_is_release(definition->version)) {
        TRY(wf_schedule_adopt(decide, definition));
        TRY(wf_limits_declare(decide, definition, latest));
    }
    struct bytes version = arena_copy(decide->arena, definition->version);
    return changes_put(&decide->changes, TABLE_LATEST, key, version);
}

/* No current SDK can serve such a version. */
static enum pawl_error uses_reject(struct decide *decide, const struct definition *definition)
{
    if (!code_is_generated(definition->value))
        return PAWL_OK;

    const struct reason reason =
        REASON_WITH(decide->arena, USES_REMOVED, named_text("definition", definition->name),
                    named_text("version", definition->version));
    return wf_reject(decide, PAWL_E_INVALID, reason,
                     "'%.*s' %.*s is a workflow with 'uses', which was removed, so it was not "
                     "deployed; write this version as a function",
                     TEXT_OF(definition->name), TEXT_OF(definition->version));
}

static struct reason rejection_of(struct decide *decide, const struct pawl_diag *diag)
{
    return REASON_WITH(decide->arena, DEFINITION_REJECTED,
                       named_number("line", (uint64_t)diag->line),
                       named_number("column", (uint64_t)diag->column));
}

/* Lint is a computation of its own, so that neither a stored version nor a client without the
 * permission causes its work. It has no rule for what an SDK has generated. */
static enum pawl_error lint_check(struct decide *decide, const struct definition *definition)
{
    const struct computation *linted;
    if (engine_lint(decide->engine) == NULL || definition_is_generated(definition))
        return PAWL_OK;
    TRY(wf_heavy_compiled(decide, COMPUTE_LINT, definition->namespace_name,
                          decide->command->deploy.source, &linted));
    if (linted->error == PAWL_OK)
        return wf_child_commits_check(decide, definition);

    decide->decision->diag = linted->diag;
    decide->decision->reason = REASON_ADD(decide->arena, rejection_of(decide, &linted->diag),
                                          named_text("finding", linted->result));
    return linted->error;
}

/* Each run of such a schedule would stop before its first task. */
static enum pawl_error schedule_input_check(struct decide *decide,
                                            const struct definition *definition)
{
    const struct schedule *schedule = definition->schedule;
    if (schedule == NULL || schedule->filter_count > 0 || definition->run_limit == NULL ||
        decide->context->level < LEVEL_KEPT_PLACES)
        return PAWL_OK;

    struct run run = {
        .row = {.namespace_name = definition->namespace_name, .definition = definition->name},
        .definition = definition};
    return wf_slot_input_check(decide, &run, schedule->input,
                               "no run of the schedule could begin, so nothing was deployed");
}

static enum pawl_error deploy_new(struct decide *decide, const struct definition *definition)
{
    struct definition_row row;
    struct bytes key = key_definition(decide->arena, definition->namespace_name, definition->name,
                                      definition->version);
    enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_DEFINITION, key, &schema_definition_row, &row);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;
    bool is_existing = error == PAWL_OK, is_same = true;
    if (is_existing)
        TRY(wf_version_is_same(decide, &row, definition, &is_same));
    if (!is_same)
        return wf_reject(
            decide, PAWL_E_EXISTS,
            REASON_WITH(decide->arena, VERSION_EXISTS, named_text("definition", definition->name),
                        named_text("version", definition->version)),
            "version %.*s of '%.*s' is already deployed with different content; raise the version",
            (int)definition->version.size, (const char *)definition->version.data,
            (int)definition->name.size, (const char *)definition->name.data);
    if (!is_existing) { /* a worker deploys its function again whenever it starts */
        TRY(uses_reject(decide, definition));
        TRY(wf_builds_check(decide, definition));
        TRY(lint_check(decide, definition));
        TRY(schedule_input_check(decide, definition));
    }
    struct definition_warning of_defaults;
    TRY(wf_defaults_warn(decide, definition, is_existing ? &row : NULL, &of_defaults));
    const bool is_withdrawn = is_existing && row.is_withdrawn;
    if (!is_withdrawn) /* a pipeline that deploys every file must not undo a withdrawal */
        TRY(latest_put(decide, definition));
    if (!is_existing)
        TRY(definition_put(decide, definition));
    TRY(answer_make(decide, definition, is_existing, is_withdrawn, &of_defaults));
    struct request_row request = {.answer = decide->decision->answer};
    TRY(wf_request_keep(decide, &request));
    return wf_request_expire(decide, decide->command->request);
}

/* What is deployed already may come again, whatever is checked since. Else the text is refused. */
static enum pawl_error refusal_check(struct decide *decide, const struct computation *read)
{
    const struct definition *known = read->definition;
    struct definition_row row;
    enum pawl_error error =
        known != NULL ? wf_permit(decide, known->namespace_name) : PAWL_E_NOT_FOUND;
    if (error == PAWL_OK)
        error = changes_get_row(
            &decide->changes, TABLE_DEFINITION,
            key_definition(decide->arena, known->namespace_name, known->name, known->version),
            &schema_definition_row, &row);
    bool is_same = false;
    if (error == PAWL_OK)
        error = wf_version_is_same(decide, &row, known, &is_same);
    if (error != PAWL_E_NOT_FOUND && (error != PAWL_OK || is_same))
        return error;
    decide->decision->diag = read->diag;
    decide->decision->reason = rejection_of(decide, &read->diag);
    return read->error;
}

/* Whose a text is, nobody knows before it is read: all of them wait as those of one namespace. */
enum pawl_error wf_deploy(struct decide *decide)
{
    const struct computation *read;
    bool is_answered;
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY(wf_heavy_compiled(decide, COMPUTE_SOURCE, BYTES_LITERAL(""), decide->command->deploy.source,
                          &read));
    if (read->error != PAWL_OK)
        TRY(refusal_check(decide, read));
    TRY(wf_permit(decide, read->definition->namespace_name));
    if (read->definition->level > decide->context->level)
        return diag_fail(
            &decide->decision->diag, PAWL_E_VERSION,
            "the definition uses a feature that not all nodes support; upgrade them first");
    return deploy_new(decide, read->definition);
}
