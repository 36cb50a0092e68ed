/* Starting a run: its id, what becomes of an earlier run of the same workflow id, and the first
 * tasks. */
#include "workflow/run/execute/start.h"
#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/messages/traceparent.h"
#include "proto/names/workflow_id.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/find.h"
#include "workflow/run/cancels/replacement.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/eval/priority.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/delay.h"
#include "workflow/run/throttle/id_queue.h"
#include "workflow/run/warnings/held_start.h"
#include "workflow/time/time.h"

static const struct msg_start *start_of(const struct decide *decide)
{
    return &decide->command->start;
}

/* What a start names, with its defaults filled in. */
struct target {
    struct bytes namespace_name, workflow_id, version;
    struct id128 before;   /* the newest run of the id; none: there is none */
    struct id128 id;       /* of the new run; none: it is drawn now */
    bool is_queued;        /* the new run waits until that one has finished */
    uint64_t start_at_us;  /* it waits until then; 0: it is not delayed */
    uint8_t before_status; /* enum run_status */
    struct id128 keeper;   /* a finished run for whose revoked steps it is queued; or none */
    bool may_inherit;      /* that one has failed, and still has signals */
    bool is_unnamed;       /* the request serves as workflow id, and nothing else names it */
    bool is_successor;     /* it replaces a run that has finished in this decision */
};

static bool is_name(struct bytes text)
{
    return text.size == 0 || utf8_is_name(text);
}

static enum pawl_error queue_policy_check(struct decide *decide)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (start_of(decide)->on_reuse != ON_REUSE_ALLOW)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a queued start reuses its workflow ID, so its reuse policy must be "
                         "'allow'; nothing was started");
    return PAWL_OK;
}

enum pawl_error wf_baggage_check(struct decide *decide, struct bytes baggage)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (!baggage_is_valid(baggage)) /* it is payload, so the message does not quote it */
        return diag_fail(diag, PAWL_E_INVALID,
                         "the baggage is malformed; nothing was changed; send at most %d bytes "
                         "like 'tenant=acme,user=Ada%%20L', with percent-encoded values",
                         BAGGAGE_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error start_check(struct decide *decide)
{
    const struct msg_start *start = start_of(decide);
    struct pawl_diag *diag = &decide->decision->diag;
    if (start->definition.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the start names no definition");
    if (!is_name(start->definition) || !is_name(start->namespace_name) || !is_name(start->version))
        return diag_fail(diag, PAWL_E_INVALID, "a name has at most %d bytes of text",
                         NAME_BYTES_MAX);
    if (start->workflow_id.size > 0 &&
        !workflow_id_is_valid(start->workflow_id, decide->context->level))
        return diag_fail(diag, PAWL_E_INVALID, "a workflow ID has at most %u bytes of text",
                         workflow_id_bytes_max(decide->context->level));
    if (start->on_conflict > ON_CONFLICT_QUEUE || start->on_reuse > ON_REUSE_REJECT)
        return diag_fail(diag, PAWL_E_INVALID, "the start has an unknown policy");
    if (start->on_conflict == ON_CONFLICT_QUEUE)
        TRY(queue_policy_check(decide));
    if (start->input.size > VALUE_BYTES_MAX)
        return wf_reject(
            decide, PAWL_E_LIMIT,
            REASON_WITH(decide->arena, VALUE_TOO_LARGE, named_number("limit", VALUE_BYTES_MAX)),
            "an input can have at most %zu bytes", VALUE_BYTES_MAX);
    TRY(wf_delay_check(decide, start->start_at_us));
    return wf_baggage_check(decide, start->baggage);
}

/* Without a workflow id the request's serves as one. */
static enum pawl_error workflow_id_default(struct decide *decide, struct bytes given,
                                           struct bytes *workflow_id_out)
{
    char text[37];
    *workflow_id_out = given;
    if (given.size > 0)
        return PAWL_OK;
    id128_format(decide->command->request, text);
    *workflow_id_out = arena_copy(decide->arena, bytes_of(text, 36));
    return PAWL_OK;
}

/* All rows that a start reads are asked for before the first is missed, so that they are loaded
 * together. */
static enum pawl_error start_touch(struct decide *decide, const struct target *target)
{
    const struct msg_start *start = start_of(decide);
    struct quota_row quota;
    struct bytes value;
    enum pawl_error errors[] = {
        changes_get(&decide->changes, TABLE_META, META_SEARCH_SINCE, &value),
        wf_quota_get(decide, target->namespace_name, &quota),
        changes_get(&decide->changes, TABLE_REQUEST,
                    key_run(decide->arena, decide->command->request), &value),
        changes_get(&decide->changes, TABLE_WORKFLOW,
                    key_name(decide->arena, target->namespace_name, target->workflow_id), &value),
        changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, target->namespace_name, start->definition), &value),
    };
    for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++)
        if (errors[i] != PAWL_OK && errors[i] != PAWL_E_NOT_FOUND)
            return errors[i];
    return PAWL_OK;
}

/* Starts the answer, to which the caller adds `extra_count` pairs. */
static void answer_pairs_pack(struct buffer *buffer, const struct request_row *request,
                              struct bytes workflow_id, uint32_t extra_count)
{
    const bool has_replaced = !id128_is_none(request->replaced);
    char text[37];
    id128_format(request->run, text);
    pack_map(buffer, 3 + extra_count + has_replaced);
    pack_text(buffer, "run");
    pack_text(buffer, text);
    pack_pair_string(buffer, "workflowId", workflow_id);
    pack_text(buffer, "existing");
    pack_bool(buffer, request->is_existing);
    if (has_replaced)
        pack_pair_id(buffer, "replacedRun", request->replaced);
}

static enum pawl_error answer_make(struct decide *decide, const struct request_row *request,
                                   struct bytes workflow_id)
{
    size_t begin = decide->scratch->size;
    const bool is_delayed = request->start_at_us != 0;
    answer_pairs_pack(decide->scratch, request, workflow_id, request->is_queued + is_delayed);
    if (is_delayed)
        time_pair_pack(decide->scratch, "startAt", request->start_at_us);
    if (request->is_queued) {
        pack_text(decide->scratch, "queued");
        pack_bool(decide->scratch, true);
    }
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* Answer, and remember for the same request. */
static enum pawl_error answer_keep(struct decide *decide, struct id128 run,
                                   const struct target *target, bool is_existing)
{
    struct request_row request = {.run = run,
                                  .workflow_id = start_of(decide)->workflow_id,
                                  .is_existing = is_existing,
                                  .is_queued = target->is_queued || !id128_is_none(target->keeper),
                                  .start_at_us = target->start_at_us};
    if (target->is_unnamed)
        request.namespace_name = target->namespace_name;
    if (target->before_status == RUN_FAULTED)
        request.replaced = target->before;
    TRY(answer_make(decide, &request, target->workflow_id));
    return wf_request_keep(decide, &request);
}

/* Adds `status` and `fault` to the answer of a start whose run has already failed. The request
 * row keeps that answer for retries. */
static enum pawl_error answer_add_fault(struct decide *decide, struct run *run)
{
    enum { FAULT_BYTES_MAX = 8192 };
    struct buffer *out = decide->scratch;
    struct request_row request;
    struct bytes fault;
    const struct bytes key = key_run(decide->arena, decide->command->request);
    TRY(changes_get_row(&decide->changes, TABLE_REQUEST, key, &schema_request_row, &request));
    TRY(wf_value_get(decide, run, run->row.result, &fault));
    const size_t begin = out->size;
    answer_pairs_pack(out, &request, run->row.workflow_id, 2);
    pack_pair_string(out, "status", BYTES_LITERAL("faulted"));
    pack_text(out, "fault");
    pack_value(out, fault.size <= FAULT_BYTES_MAX ? fault : value_null);
    TRY(wf_scratch_take(decide, begin, &request.answer));
    decide->decision->answer = request.answer;
    return changes_put_row(&decide->changes, TABLE_REQUEST, key, &schema_request_row, &request,
                           false);
}

static enum pawl_error answer_again(struct decide *decide, const struct request_row *request)
{
    struct bytes workflow_id;
    if (request->answer.size > 0) {
        decide->decision->answer = arena_copy(decide->arena, request->answer);
        return PAWL_OK;
    }
    TRY(workflow_id_default(decide, request->workflow_id, &workflow_id));
    return answer_make(decide, request, workflow_id);
}

static enum pawl_error exists_fail(struct decide *decide, const struct target *target,
                                   const char *why)
{
    char text[37];
    id128_format(target->before, text);
    TRY(answer_make(decide, &(struct request_row){.run = target->before, .is_existing = true},
                    target->workflow_id));
    return wf_reject(decide, PAWL_E_EXISTS,
                     REASON_WITH(decide->arena, WORKFLOW_EXISTS,
                                 named_text("workflowId", target->workflow_id),
                                 named_string("run", text)),
                     "the workflow '%.*s' %s: run %s", (int)target->workflow_id.size,
                     (const char *)target->workflow_id.data, why, text);
}

/* Callers take EXISTS and CONFLICT for "already started", and would drop new work that has an old
 * ID. A start that queues or terminates is meant to follow another run. */
static enum pawl_error unstated_reuse_check(struct decide *decide, const struct target *target)
{
    const struct msg_start *start = start_of(decide);
    const char *status = run_status_name(target->before_status);
    char run[37];
    if (!start->is_reuse_unstated || start->on_conflict == ON_CONFLICT_QUEUE ||
        start->on_conflict == ON_CONFLICT_TERMINATE)
        return PAWL_OK;

    id128_format(target->before, run);
    return wf_reject(decide, PAWL_E_INVALID,
                     REASON_WITH(decide->arena, REUSE_NOT_STATED,
                                 named_text("workflowId", target->workflow_id),
                                 named_string("run", run), named_string("status", status)),
                     "the workflow '%.*s' has already finished (%s): run %s; nothing was started; "
                     "use a new ID, or set the reuse policy to 'allow' to run it again or to "
                     "'reject' to treat this start as a duplicate",
                     TEXT_OF(target->workflow_id), status, run);
}

static enum pawl_error before_terminate(struct decide *decide, struct id128 id)
{
    struct run run;
    TRY(wf_run_load(decide, id, &run));
    if (!id128_is_none(run.row.behind))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(HAS_QUEUED_RUNS),
                         "the workflow '%.*s' has queued runs, which a start that terminates the "
                         "open run would overtake; nothing was changed; queue this start too, or "
                         "cancel the queued runs first",
                         TEXT_OF(run.row.workflow_id));
    TRY(wf_run_define(decide, &run));
    TRY(wf_replacement_check(decide, &run));
    TRY(wf_run_close(decide, &run, RUN_TERMINATED, 0));
    return wf_run_finish(decide, &run);
}

/* The policies. is_answered_out: the start is answered with the run that is there. */
static enum pawl_error before_resolve(struct decide *decide, struct target *target,
                                      bool *is_answered_out)
{
    const struct msg_start *start = start_of(decide);
    *is_answered_out = false;
    if (id128_is_none(target->before))
        return PAWL_OK;
    if (!run_status_is_open(target->before_status)) {
        if (start->on_reuse == ON_REUSE_REJECT)
            return exists_fail(decide, target, "was used before");
        if (start->on_reuse == ON_REUSE_ALLOW_IF_FAILED && target->before_status == RUN_COMPLETED)
            return exists_fail(decide, target, "has completed before");
        return unstated_reuse_check(decide, target);
    }
    if (start->on_conflict == ON_CONFLICT_TERMINATE)
        return before_terminate(decide, target->before);
    target->is_queued = start->on_conflict == ON_CONFLICT_QUEUE;
    if (target->is_queued)
        return wf_id_queue_check_room(decide, target->namespace_name, target->workflow_id);
    if (start->on_conflict != ON_CONFLICT_USE_EXISTING)
        return exists_fail(decide, target, "is running already");
    *is_answered_out = true;
    TRY(answer_keep(decide, target->before, target, true));
    return wf_request_expire(decide, decide->command->request);
}

static enum pawl_error keeper_find(struct decide *decide, struct target *target)
{
    struct kept_id kept;
    if (target->is_queued || start_of(decide)->workflow_id.size == 0)
        return PAWL_OK;

    TRY(wf_kept_id_get(&decide->changes, target->namespace_name, target->workflow_id, &kept));
    target->keeper = kept.run;
    return PAWL_OK;
}

static enum pawl_error version_find(struct decide *decide, struct target *target)
{
    target->version = start_of(decide)->version;
    if (target->version.size > 0)
        return wf_version_resolve(decide, target->namespace_name, start_of(decide)->definition,
                                  &target->version);
    enum pawl_error error =
        changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, target->namespace_name, start_of(decide)->definition),
                    &target->version);
    if (error == PAWL_E_NOT_FOUND)
        return wf_reject(
            decide, PAWL_E_NOT_FOUND,
            REASON_WITH(decide->arena, DEFINITION_NOT_FOUND,
                        named_text("definition", start_of(decide)->definition)),
            "there is no definition '%.*s' in namespace '%.*s'",
            (int)start_of(decide)->definition.size, (const char *)start_of(decide)->definition.data,
            (int)target->namespace_name.size, (const char *)target->namespace_name.data);
    TRY(error);
    if (version_is_release(target->version))
        return PAWL_OK;
    return wf_reject(
        decide, PAWL_E_NOT_FOUND,
        REASON_WITH(decide->arena, DEFINITION_UNRELEASED,
                    named_text("definition", start_of(decide)->definition),
                    named_text("version", target->version)),
        "the definition '%.*s' has no release yet; to start %.*s, ask for that version",
        (int)start_of(decide)->definition.size, (const char *)start_of(decide)->definition.data,
        (int)target->version.size, (const char *)target->version.data);
}

static enum pawl_error target_find(struct decide *decide, struct target *target)
{
    *target = (struct target){.namespace_name = start_of(decide)->namespace_name};
    if (target->namespace_name.size == 0)
        target->namespace_name = BYTES_LITERAL("default");
    TRY(workflow_id_default(decide, start_of(decide)->workflow_id, &target->workflow_id));
    return start_touch(decide, target);
}

static enum pawl_error before_find(struct decide *decide, struct target *target)
{
    struct run_row before;
    struct id128 run;
    bool is_given = start_of(decide)->workflow_id.size > 0; /* else the request is a new one */
    enum pawl_error error = (is_given ? find_workflow : find_named)(
        &decide->changes, target->namespace_name, target->workflow_id, &run);
    target->is_unnamed = error == PAWL_E_NOT_FOUND && !is_given;
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(find_run(&decide->changes, run, &before));
    target->before = run;
    target->may_inherit = before.status == RUN_FAULTED && run_signal_count(&before) > 0;
    target->before_status = before.status;
    return PAWL_OK;
}

/* A run that an event has started counts from that event. */
static void start_index_record(const struct decide *decide, struct run *run)
{
    const uint64_t index =
        decide->command->event_index != 0 ? decide->command->event_index : decide->context->index;

    if (run->definition->has_listen && decide->context->level >= LEVEL_MEANT_MESSAGES)
        run->row.since_index = run->row.begun_index = index;
    else if (run->definition->listens_since_run)
        run->row.since_index = index;
}

static enum pawl_error run_make(struct decide *decide, const struct target *target, struct run *run)
{
    *run = (struct run){.id = id128_is_none(target->id) ? wf_id_make(decide) : target->id};
    run->row = (struct run_row){
        .status = RUN_RUNNING,
        .namespace_name = target->namespace_name,
        .workflow_id = target->workflow_id,
        .definition = start_of(decide)->definition,
        .version = target->version,
        .request = decide->command->request,
        .baggage = start_of(decide)->baggage,
        .started_us = decide->begun_us,
        .is_unnamed = target->is_unnamed,
        .is_named_child =
            !id128_is_none(decide->command->parent.run) && start_of(decide)->workflow_id.size > 0,
        .parent = decide->command->parent,
        .work = decide->command->parent.depth > 0 ? WORK_TRACKED : 0,
        .keeps_notes = true,
        .takes_answers = true,
        .is_scheduled = decide->command->is_scheduled,
    };
    run->has_caller =
        !run->row.is_scheduled && id128_is_none(run->row.parent.run) && !target->is_successor;
    TRY(wf_run_begin(decide, run));
    TRY(wf_run_define(decide, run));
    TRY(wf_starter_record(decide, run));
    start_index_record(decide, run);
    if (target->is_successor)
        return PAWL_OK;

    TRY(wf_quota_start(decide, target->namespace_name));
    return wf_members_permit(decide, target->namespace_name, (struct id128){},
                             start_of(decide)->input);
}

/* A run that has the ID from its request is still found through that request. */
static enum pawl_error before_index(struct decide *decide, const struct target *target)
{
    struct id128 named;
    const enum pawl_error error =
        find_named(&decide->changes, target->namespace_name, target->workflow_id, &named);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return wf_search_id_add(decide, named, target->namespace_name, target->workflow_id);
}

/* The workflow id names the run from now on. */
static enum pawl_error run_name(struct decide *decide, const struct target *target,
                                const struct run *run)
{
    struct workflow_row row = {.run = run->id};
    if (target->is_unnamed) /* the request's row does it */
        return PAWL_OK;
    if (!id128_is_none(target->before))
        TRY(before_index(decide, target));
    return changes_put_row(&decide->changes, TABLE_WORKFLOW,
                           key_name(decide->arena, target->namespace_name, target->workflow_id),
                           &schema_workflow_row, &row, id128_is_none(target->before));
}

static enum pawl_error setting_hold(struct decide *decide, struct run *run, const char *setting)
{
    return wf_start_hold(
        decide, run, (struct doubt){.check = DOUBT_UNFIT_INPUT, .argument = bytes_string(setting)});
}

/* `error` is that of computing the setting from the input. */
static enum pawl_error setting_check(struct decide *decide, struct run *run, const char *setting,
                                     enum pawl_error error)
{
    if (error != PAWL_E_INVALID && error != PAWL_E_LIMIT)
        return error;
    if (run->reliving != NULL) /* the original has started without it */
        return PAWL_OK;
    const bool is_held = decide->fault.large != NULL ? wf_start_stops_at_large(run)
                                                     : wf_start_is_unattended(decide, run);
    decide->fault.large = NULL;
    return is_held ? setting_hold(decide, run, setting) : error;
}

enum pawl_error wf_run_enter(struct decide *decide, struct run *run)
{
    struct bytes input = start_of(decide)->input.size > 0 ? start_of(decide)->input : value_null;
    TRY(wf_value_receive(decide, run, input, &run->row.input));
    TRY(wf_search_begin(decide));
    decide->fault.large = NULL;
    TRY(setting_check(decide, run, "attributes",
                      wf_attributes_give(decide, run, input, start_of(decide)->attributes)));
    TRY(setting_check(decide, run, "priority",
                      wf_priority_give(decide, run, input, start_of(decide)->priority)));
    struct journal_event event = {.kind = EV_WORKFLOW_STARTED,
                                  .by = run->row.started_by,
                                  .value_number = run->row.input,
                                  .value = input};
    if (start_of(decide)->traceparent.size > 0)
        event.detail = traceparent_valid(start_of(decide)->traceparent);
    TRY(wf_journal(decide, run, &event));
    wf_token_enter(run->tokens, 0, run->row.input);
    return PAWL_OK;
}

enum pawl_error wf_run_await_id(struct decide *decide, struct run *run)
{
    struct target target = {.namespace_name = run->row.namespace_name,
                            .workflow_id = run->row.workflow_id};
    TRY(keeper_find(decide, &target));
    return id128_is_none(target.keeper) ? PAWL_OK : wf_id_queue_follow(decide, run, target.keeper);
}

enum pawl_error wf_initial_signal_give(struct decide *decide, struct run *run, struct bytes event,
                                       const struct journal_event *sent, struct starter_id sender)
{
    static const struct journal_event nobody = {.kind = 0};
    bool is_known;
    TRY(wf_event_receive(decide, run, event, sent != NULL ? sent : &nobody, &is_known));
    if (!is_known)
        wf_signal_mark(run, event, SIGNAL_INITIAL, sender);
    return PAWL_OK;
}

enum pawl_error wf_initial_signals_inherit(struct decide *decide, struct id128 failed_id,
                                           struct run *run)
{
    struct run failed;
    size_t kept = 0;
    TRY(wf_run_load(decide, failed_id, &failed));
    struct backlog *backlog = NULL;
    if (wf_backlog_has_mode(&failed.row, SIGNAL_INITIAL))
        TRY(wf_backlog_split(decide, &failed.row, (struct queue_selection){.starting = true},
                             &backlog));

    struct pending_event *arrivals = failed.row.arrivals.elements;
    for (size_t i = 0; i < failed.row.arrivals.count; i++) {
        struct bytes event;
        if (arrivals[i].mode != SIGNAL_INITIAL) {
            arrivals[kept++] = arrivals[i];
            continue;
        }
        TRY(wf_value_get(decide, &failed, arrivals[i].value, &event));
        TRY(wf_initial_signal_give(decide, run, event, NULL, arrivals[i].sender));
        wf_backlog_keep_order(decide, backlog, arrivals[i].number, run);
    }

    wf_backlog_inherit(decide, run, backlog);
    TRY(wf_backlog_expect(decide, run));
    if (kept == failed.row.arrivals.count && backlog == NULL)
        return PAWL_OK;
    failed.row.arrivals.count = kept;
    return wf_run_finish(decide, &failed);
}

enum pawl_error wf_run_new(struct decide *decide, struct run *run)
{
    struct target target;
    bool is_answered;
    TRY(start_check(decide));
    TRY(target_find(decide, &target));
    TRY(before_find(decide, &target));
    TRY(before_resolve(decide, &target, &is_answered));
    TRY(version_find(decide, &target));
    TRY(wf_search_begin(decide)); /* now, whatever time it will be while the run begins */
    target.is_unnamed = false;
    TRY(run_make(decide, &target, run));
    return run_name(decide, &target, run);
}

static enum pawl_error continuation_inherit(struct decide *decide,
                                            const struct succession *succession, struct run *run)
{
    const struct run_row *continued = succession->continued;
    run->row.parent = continued->parent;
    run->row.parent_workflow_id = continued->parent_workflow_id;
    run->row.work = continued->work;
    run->row.no_return = run_commits_parent(continued) ? NO_RETURN_INHERITED : NO_RETURN_AHEAD;
    run->row.is_scheduled = continued->is_scheduled;
    run->row.started_by = continued->started_by;
    run->row.starter_subject = continued->starter_subject;
    run->row.co_starters = continued->co_starters;
    if (!run->definition->is_code)
        return PAWL_OK;

    /* Or a listen would take the published events again that an earlier run has had. */
    run->row.since_index = decide->context->index;
    run->row.begun_index = 0;
    TRY(wf_code_begin(decide, run));
    struct code_row *code = run_code(&run->row);
    code->first = succession->first;
    code->forked_lineage = run_code(continued)->forked_lineage;
    code->worker = run_code(continued)->worker;
    code->oversized_state = run_code(continued)->oversized_state;
    wf_run_resume_work(decide, run);
    if (continued->caught_count > 0)
        TRY(wf_caught_inherit(decide, run, succession->continued_id));
    return succession->state.size > 0 ? wf_value_add(decide, run, succession->state, &code->state)
                                      : PAWL_OK;
}

/* The request of a run with a generated ID names its continuation from now on. */
static enum pawl_error successor_request_put(struct decide *decide,
                                             const struct succession *succession, struct run *run)
{
    struct request_row request = {.kind = CMD_START, .workflow_id = run->row.workflow_id};
    run->row.is_named_child =
        succession->continued != NULL && succession->continued->is_named_child;
    if (run_keeps_request(&run->row)) {
        run->row.request = succession->continued->request;
        TRY(changes_get_row(&decide->changes, TABLE_REQUEST,
                            key_run(decide->arena, run->row.request), &schema_request_row,
                            &request));
    }
    request.run = run->id;
    return changes_put_row(&decide->changes, TABLE_REQUEST,
                           key_run(decide->arena, run->row.request), &schema_request_row, &request,
                           !run_keeps_request(&run->row));
}

enum pawl_error wf_run_succeed(struct decide *decide, const struct succession *succession,
                               struct run *run)
{
    /* No target_find: the generated request ID would be another missing row in each attempt. */
    struct target target = {.namespace_name = start_of(decide)->namespace_name,
                            .workflow_id = start_of(decide)->workflow_id,
                            .id = succession->run};
    TRY(before_find(decide, &target));
    target.is_unnamed = succession->continued != NULL && succession->continued->is_unnamed;
    target.version = start_of(decide)->version;
    target.is_successor = true;
    target.is_queued = run_status_is_open(target.before_status); /* a queued run has the ID now */
    TRY(run_make(decide, &target, run));
    if (!target.is_queued)
        TRY(run_name(decide, &target, run));
    TRY(successor_request_put(decide, succession, run));
    if (succession->continued != NULL)
        TRY(continuation_inherit(decide, succession, run));

    const struct bytes input = start_of(decide)->input;
    TRY(wf_value_receive(decide, run, input, &run->row.input));
    run->row.priority = start_of(decide)->priority;
    /* The input may not suit the attributes. A rejection would lose the signals and the end of the
     * earlier run, so the run is held, even if a parent awaits it. */
    const enum pawl_error error = wf_attributes_give(decide, run, input, bytes_of(NULL, 0));
    if (error != PAWL_E_INVALID && error != PAWL_E_LIMIT)
        TRY(error);
    else if (decide->context->level >= LEVEL_KEPT_STARTS)
        TRY(setting_hold(decide, run, "attributes"));
    wf_token_enter(run->tokens, 0, run->row.input);
    const struct journal_event started = {.kind = EV_WORKFLOW_STARTED,
                                          .by = run->row.started_by,
                                          .value_number = run->row.input,
                                          .value = input};
    TRY(wf_journal(decide, run, &started));
    if (target.is_queued)
        TRY(wf_id_queue_append(decide, run));
    return wf_slot_inherit(decide, run, &succession->slot, succession->continued != NULL);
}

/* ---- an invalid input ---- */

enum pawl_error wf_input_reject(struct decide *decide, const char *outcome)
{
    const struct bytes detail = utf8_cut(problem_reason(&decide->fault.problem), 400);
    if (reason_is(decide->fault.reason, REASON_SCHEMA_MISMATCH))
        return wf_reject(decide, PAWL_E_INVALID, decide->fault.reason, "%.*s; %s", TEXT_OF(detail),
                         outcome);
    return wf_reject(decide, PAWL_E_INVALID,
                     REASON_WITH(decide->arena, WOULD_FAIL, named_flag("failsSchema", false)),
                     "the workflow cannot start with this input: %.*s; %s", TEXT_OF(detail),
                     outcome);
}

/* Evaluates what the workflow will make of its input when it is entered, and keeps nothing. */
static enum pawl_error input_try(struct decide *decide, struct run *run)
{
    const struct task *workflow = run->definition->tasks[0];
    struct task_frame frame = {
        .raw_input = run->row.input, .input = run->row.input, .started_us = decide->begun_us};
    struct place place = {.token = run->tokens, .frame = &frame};
    struct bytes transformed;
    TRY(wf_value_get(decide, run, run->row.input, &place.dot));

    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    TRY(wf_schema_hold(decide, run, workflow->input_schema, place.dot, "input"));
    return workflow->input_from != NULL
               ? wf_render_data(decide, run, &place, workflow->input_from, &transformed)
               : PAWL_OK;
}

enum pawl_error wf_start_input_check(struct decide *decide, struct run *run)
{
    const struct token_row *failed = run->failed.elements;
    if (!run->has_caller || decide->command->is_scenario)
        return PAWL_OK;
    if (run->definition->is_standard) /* the specification wants a failed run */
        return PAWL_OK;

    /* Without a frame, the workflow has failed to be entered, or will be entered later. */
    enum pawl_error error = PAWL_OK;
    if (run->failed.count > 0 && run->row.status == RUN_FAULTED && failed[0].frames.count == 0)
        error = PAWL_E_EXPRESSION;
    else if (run->tokens != NULL && run->tokens->frame_count == 0)
        error = input_try(decide, run);
    return error == PAWL_E_EXPRESSION ? wf_input_reject(decide, "nothing was started") : error;
}

static enum pawl_error start_decide(struct decide *decide, bool is_triggered)
{
    struct target target;
    struct request_row request;
    struct run run;
    bool is_answered;
    TRY(start_check(decide));
    TRY(wf_permit(decide, start_of(decide)->namespace_name));
    TRY(target_find(decide, &target));
    TRY(wf_request_find(decide, &request, &is_answered));
    if (is_answered)
        return answer_again(decide, &request);
    TRY(before_find(decide, &target));
    TRY(before_resolve(decide, &target, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY(keeper_find(decide, &target));
    TRY(version_find(decide, &target));
    TRY(run_make(decide, &target, &run));
    run.has_caller |= is_triggered;
    TRY(wf_delay_begin(decide, &run, start_of(decide)->start_at_us));
    target.start_at_us = run.row.start_at_us;
    TRY(answer_keep(decide, run.id, &target, false));
    if (!target.is_queued)
        TRY(run_name(decide, &target, &run));
    TRY(wf_run_enter(decide, &run));
    if (!id128_is_none(target.keeper))
        TRY(wf_id_queue_follow(decide, &run, target.keeper));
    else if (target.is_queued)
        TRY(wf_id_queue_append(decide, &run));
    else if (run.row.is_delayed)
        TRY(wf_id_queue_hold(decide, &run));
    TRY(wf_slot_claim(decide, &run));
    if (target.may_inherit)
        TRY(wf_initial_signals_inherit(decide, target.before, &run));
    if (decide->command->is_late)
        TRY(wf_start_hold(decide, &run, (struct doubt){.check = DOUBT_LATE_START}));
    TRY(wf_advance(decide, &run));
    TRY(wf_start_input_check(decide, &run));
    if (run.row.status == RUN_FAULTED && run.has_caller)
        TRY(answer_add_fault(decide, &run));
    return wf_run_finish(decide, &run);
}

enum pawl_error wf_start(struct decide *decide)
{
    return start_decide(decide, false);
}

enum pawl_error wf_start_triggered(struct decide *decide)
{
    return start_decide(decide, true);
}
