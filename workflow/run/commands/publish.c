/* Publishing an event: for all who listen in a namespace, or for one run alone. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/commands/signals.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/publication.h"
#include "workflow/run/events/reply.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/repair/precondition.h"

static enum pawl_error options_check(const struct msg_publish *publish, struct pawl_diag *diag)
{
    const bool starts = publish->definition.size > 0;
    if (publish->wants_reply && !publish->is_for_run)
        return diag_fail(diag, PAWL_E_INVALID, "only a signal to one workflow can have a reply");
    if (starts && (!publish->is_for_run || !id128_is_none(publish->run) || publish->visit.size > 0))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a signal with start needs a workflow id, and takes no run id or visit");
    if (!id128_is_none(publish->started_run) && (starts || !publish->is_for_run))
        return diag_fail(diag, PAWL_E_INVALID, "only a signal without start takes a started run");
    if (!starts && (publish->version.size > 0 || publish->input.size > 0))
        return diag_fail(diag, PAWL_E_INVALID, "a version or an input needs a definition to start");
    if (!starts && publish->baggage.size > 0)
        return diag_fail(diag, PAWL_E_INVALID, "baggage needs a definition to start");
    if (!starts && publish->on_reuse != ON_REUSE_ALLOW)
        return diag_fail(diag, PAWL_E_INVALID, "a reuse policy needs a definition to start");
    return PAWL_OK;
}

static enum pawl_error publish_check(struct decide *decide)
{
    const struct msg_publish *publish = &decide->command->publish;
    struct pawl_diag *diag = &decide->decision->diag;
    if (publish->is_for_run && id128_is_none(publish->run) && publish->workflow_id.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing run id or workflow id");
    if (!publish->is_for_run && publish->visit.size > 0)
        return diag_fail(diag, PAWL_E_INVALID, "a visit needs a run id or workflow id");
    TRY(wf_baggage_check(decide, publish->baggage));
    if (publish->keep_ms > EVENT_KEPT_MS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "an event can be kept for %d days at most",
                         (int)(EVENT_KEPT_MS_MAX / (24 * 3600 * 1000)));
    return options_check(publish, diag);
}

/* `known`: it had come before, and nothing has happened now. */
static enum pawl_error answer_make(struct decide *decide, struct bytes event, bool is_known,
                                   const struct run *run, struct id128 replaced)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    const bool starts = decide->command->publish.definition.size > 0;
    pack_map(out, run != NULL ? 5u + starts + !id128_is_none(replaced) : 3);
    pack_pair_string(out, "id", value_map_string(event, BYTES_LITERAL("id")));
    pack_pair_string(out, "source", value_map_string(event, BYTES_LITERAL("source")));
    pack_text(out, "known");
    pack_bool(out, is_known);
    if (run != NULL) {
        pack_pair_id(out, "run", run->id);
        pack_pair_string(out, "workflowId", run->row.workflow_id);
    }
    if (run != NULL && starts) {
        pack_text(out, "started");
        pack_bool(out, run->is_new);
    }
    if (!id128_is_none(replaced))
        pack_pair_id(out, "replacedRun", replaced);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error signal_give(struct decide *decide, struct run *run, struct bytes event,
                                   const struct journal_event *sent, bool *is_known_out)
{
    TRY(wf_signal(decide, run, event, sent, is_known_out));
    if (*is_known_out || !decide->command->publish.wants_reply)
        return PAWL_OK;
    if (!run->definition->has_reply)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(NEVER_REPLIES),
                         "version %.*s of '%.*s' never calls pawl.reply; nothing was changed; send "
                         "the signal without asking for a reply",
                         TEXT_OF(run->row.version), TEXT_OF(run->row.definition));
    return wf_reply_expect(decide, run, event);
}

/* A duplicate is answered as one, although its first delivery has moved the run on. */
static enum pawl_error signal_at(struct decide *decide, struct run *run, struct bytes event,
                                 const struct journal_event *sent, bool *is_known_out)
{
    struct token *token;
    TRY(wf_signal_is_known(decide, run, event, is_known_out));
    if (*is_known_out)
        return PAWL_OK;
    TRY(wf_precondition_check(decide, run, decide->command->publish.visit, &token));
    TRY(signal_give(decide, run, event, sent, is_known_out));
    return run->definition->is_code && token == run->tokens
               ? PAWL_OK
               : wf_event_offer_now(decide, run, token);
}

/* Only the runs of a function record where they pass their signals. */
static enum pawl_error starting_reply_expect(struct decide *decide, struct run *run,
                                             struct bytes event)
{
    if (run->definition->is_code)
        return wf_reply_expect(decide, run, event);
    return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                     "a signal cannot both start its workflow and wait for a reply, because it "
                     "may pass to another run; start the workflow first");
}

static enum pawl_error run_signal(struct decide *decide, struct bytes namespace_name,
                                  struct bytes event)
{
    const struct msg_publish *publish = &decide->command->publish;
    const struct journal_event sent = {.by = wf_asker(decide, publish->by),
                                       .session = decide->command->session};
    struct run run;
    struct id128 replaced = {{0}};
    bool is_known;
    if (publish->definition.size > 0) {
        TRY(wf_signal_start(decide, namespace_name, event, &sent, &run, &replaced, &is_known));
        if (!is_known && publish->wants_reply)
            TRY(starting_reply_expect(decide, &run, event));
    } else {
        struct id128 id = publish->run;
        TRY(wf_started_run_follow(decide, namespace_name, publish->workflow_id,
                                  publish->started_run, &id));
        TRY(wf_run_find_header(decide, namespace_name, publish->workflow_id, id, &run));
        if (publish->visit.size > 0)
            TRY(wf_run_load_pages(decide, &run));
        TRY(publish->visit.size > 0 ? signal_at(decide, &run, event, &sent, &is_known)
                                    : signal_give(decide, &run, event, &sent, &is_known));
    }
    if (!is_known) {
        TRY(wf_quota_payload(decide, namespace_name, "the signal", publish->event));
        TRY(wf_signal_settle(decide, &run, event));
        if (run.row.code.count > 0) /* its function may wait for the signal */
            TRY(wf_advance(decide, &run));
    }
    TRY(answer_make(decide, event, is_known, &run, replaced));
    /* The request of a start expires after its run has finished. */
    TRY(run.is_new
            ? wf_request_keep(decide, &(struct request_row){.answer = decide->decision->answer})
            : wf_request_answer_keep(decide));
    return is_known ? PAWL_OK : wf_run_finish(decide, &run);
}

/* The namespace is the source of what names none. */
static enum pawl_error event_take(struct decide *decide, struct bytes namespace_name,
                                  struct bytes *event_out)
{
    char id[37];
    id128_format(decide->command->request, id);
    const struct event_defaults defaults = {
        .id = bytes_of(id, 36),
        .source =
            wf_text(decide, "/%.*s", (int)namespace_name.size, (const char *)namespace_name.data)};
    TRY(wf_event_admit(decide->command->publish.event, &decide->decision->diag));
    return wf_event_make(decide, decide->command->publish.event, &defaults, event_out,
                         &decide->decision->diag);
}

enum pawl_error wf_publish(struct decide *decide)
{
    const struct msg_publish *publish = &decide->command->publish;
    const uint64_t keep_ms = publish->keep_ms > 0 ? publish->keep_ms : EVENT_KEPT_MS;
    const struct bytes namespace_name =
        publish->namespace_name.size > 0 ? publish->namespace_name : BYTES_LITERAL("default");
    struct bytes event;
    struct quota_rule rule;
    bool is_answered, is_known;
    TRY(publish_check(decide));
    TRY(wf_permit(decide, namespace_name));
    if (publish->definition.size > 0)
        TRY(wf_signal_start_permit(decide, namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY(event_take(decide, namespace_name, &event));
    if (publish->is_for_run)
        return run_signal(decide, namespace_name, event);
    TRY(wf_event_settings(decide, namespace_name, &rule));
    /* With the `dedup` setting, the request ID is remembered only as long as the event's ID. */
    const uint64_t id_us = keep_ms * 1000 + EVENT_GRACE_US + rule.dedup_us;
    const bool is_brief = rule.dedup_us != 0 && id_us < REQUEST_HORIZON_MS * 1000;
    const struct publication publication = {.namespace_name = namespace_name,
                                            .event = event,
                                            .ttl_us = keep_ms * 1000,
                                            .publisher = PUBLISHER_CLIENT,
                                            .starter = wf_client_id(decide),
                                            .request = is_brief ? decide->command->request
                                                                : (struct id128){{0}}};
    const enum pawl_error error =
        wf_event_publish(decide, &publication, &is_known, &decide->decision->diag);
    if (error == PAWL_E_QUOTA || (error == PAWL_OK && !is_known)) /* a retry cannot cure this one */
        TRY(wf_quota_payload(decide, namespace_name, "the event", publish->event));
    TRY(error);
    TRY(answer_make(decide, event, is_known, NULL, (struct id128){{0}}));
    if (is_brief && !is_known)
        return wf_request_keep(decide, &(struct request_row){.answer = decide->decision->answer});
    return wf_request_answer_keep_for(decide, is_brief ? id_us : REQUEST_HORIZON_MS * 1000);
}
