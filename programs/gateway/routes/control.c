/* Operations on one workflow, on the incidents of a cause, and on a batch. */
#include <stdlib.h>

#include "programs/gateway/routes/deletion_preview.h"
#include "programs/gateway/routes/route.h"
#include "proto/repairs/repair_options.h"
#include "proto/value/counted.h"
#include "workflow/time/timestamp.h"

/* Returns the options in the body as JSON. The schema of each operation admits only its own. */
static const char *options_of(struct request *request)
{
    struct buffer packed = {0};
    const struct counted options = counted_map(&packed);
    for (const struct repair_option *each = repair_options; each->name != NULL; each++)
        pack_optional_value(&packed, each->name, value_member(request->body, each->name));
    pack_optional_flag(&packed, "onlyThese", request_flag(request, "onlyThese"));
    pack_optional_string(&packed, "startedRun",
                         bytes_string(request_text(request, "Pawl-Started-Run")));
    counted_close(options);

    /* libpawl rejects null, so a lack of memory cannot drop the options. */
    const char *json = packed.is_failed ? NULL : request_json(request, buffer_bytes(&packed));
    buffer_done(&packed);
    return json != NULL ? json : "null";
}

static struct pawl_control control_of(struct request *request, const char *operation)
{
    return (struct pawl_control){.size = sizeof(struct pawl_control),
                                 .act = repair_operation_named(operation),
                                 .workflow_id = request_text(request, "workflowId"),
                                 .run = request_text(request, "run"),
                                 .options_json = options_of(request)};
}

void route_control(struct request *request)
{
    const struct pawl_control control = control_of(request, route_action(request));
    REQUEST_CALL(request, request_relay, pawl_control, &control);
}

void route_delete_workflow(struct request *request)
{
    struct pawl_control control = control_of(request, "delete");
    control.reason = request_text(request, "reason");
    control.seen = request_text(request, "unchangedSince");
    control.is_dry_run = request_flag(request, "dryRun");
    if (request_flag(request, "children"))
        control.act = PAWL_ACT_DELETE_WITH_CHILDREN;
    REQUEST_CALL(request, control.is_dry_run ? deletion_preview_relay : request_relay, pawl_control,
                 &control);
}

/* ---- incidents ---- */

static void list_incidents(struct request *request, uint32_t limit, request_continuation listed)
{
    const struct pawl_incidents wanted = {.size = sizeof wanted,
                                          .cause = request_text(request, "cause"),
                                          .limit = limit,
                                          .after = request_text(request, "after")};
    REQUEST_CALL(request, listed, pawl_incidents, &wanted);
}

void route_list_incidents(struct request *request)
{
    list_incidents(request, (uint32_t)request_integer(request, "limit", 0), request_relay);
}

enum { RESOLVE_PAGE = 1000 };

/* The page is listed before the first incident is resolved, so a run that stops again is not
 * resolved twice. */
struct resolution {
    struct pawl_control control;
    struct bytes page;
    int64_t raised_until_us;
    struct members incident; /* the current one */
    uint32_t resolved_count, left_open_count, rejected_count;
    struct buffer rejections;
};

static void reply_resolution(struct request *request)
{
    const struct resolution *resolution = request->state;
    struct buffer out = {.is_failed = resolution->rejections.is_failed};
    const struct counted answer = counted_map(&out);
    pack_pair_unsigned(&out, "resolved", resolution->resolved_count);
    pack_optional_unsigned(&out, "leftOpen", resolution->left_open_count);
    pack_text(&out, "rejections");
    pack_array(&out, resolution->rejected_count);
    buffer_append(&out, resolution->rejections.data, resolution->rejections.size);
    pack_text(&out, "next");
    pack_value(&out, value_member(resolution->page, "next"));
    counted_close(answer);
    request_reply_take(request, 200, &out);
}

static void add_rejection(struct resolution *resolution, const struct pawl_answer *answer)
{
    struct buffer *out = &resolution->rejections;
    pack_map(out, 5);
    pack_pair_string(out, "workflowId",
                     value_map_string(resolution->incident.value, BYTES_LITERAL("workflowId")));
    pack_pair_string(out, "run", bytes_string(resolution->control.run));
    pack_pair_unsigned(out, "incident", resolution->control.incident);
    pack_pair_string(out, "code", bytes_string(pawl_error_name(pawl_answer_error(answer))));
    pack_pair_string(out, "detail", bytes_string(pawl_answer_detail(answer)));
    resolution->rejected_count++;
}

/* Returns whether the error would also stop the remaining incidents. */
static bool stops_resolution(enum pawl_error error)
{
    return pawl_error_is_retryable(error) || pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN ||
           error == PAWL_E_FORBIDDEN || error == PAWL_E_UNAUTHENTICATED;
}

static void resolve_next(struct request *request);

static void on_resolved(struct request *request, struct pawl_answer *answer)
{
    struct resolution *resolution = request->state;
    const enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_OK) {
        if (value_map_is_true(answer_value(answer), BYTES_LITERAL("incidentLeftOpen")))
            resolution->left_open_count++;
        else
            resolution->resolved_count++;
        resolve_next(request);
    } else if (!stops_resolution(error)) {
        add_rejection(resolution, answer);
        resolve_next(request);
    } else if (resolution->resolved_count == 0) {
        request_relay(request, answer);
    } else {
        request_fail(request, PAWL_E_UNKNOWN_OUTCOME,
                     "%u of %u incidents were resolved before an error: %s; repeat the request "
                     "with the same Idempotency-Key",
                     resolution->resolved_count, resolution->incident.count,
                     pawl_answer_detail(answer));
    }
}

/* Advances to the next incident that was raised in time; returns false after the last. */
static bool next_incident(struct resolution *resolution)
{
    while (members_next(&resolution->incident)) {
        int64_t raised_us = 0;
        (void)timestamp_parse(
            value_map_string(resolution->incident.value, BYTES_LITERAL("raisedAt")), &raised_us);
        if (raised_us <= resolution->raised_until_us)
            return true;
    }
    return false;
}

static void resolve_next(struct request *request)
{
    struct resolution *resolution = request->state;
    struct pawl_control *control = &resolution->control;
    if (!next_incident(resolution)) {
        reply_resolution(request);
        return;
    }
    control->run = request_member_text(request, resolution->incident.value, "run");
    control->incident = (uint32_t)request_member_integer(resolution->incident.value, "incident", 0);
    /* The request ID leaves out the incident's number, which changes if the run stops again. */
    request_next_call(request, &(struct call_options){.id_salt = control->run});
    REQUEST_CALL(request, on_resolved, pawl_control, control);
}

static void end_resolution(struct request *request)
{
    struct resolution *resolution = request->state;
    buffer_done(&resolution->rejections);
}

static void on_incidents_listed(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;
    struct resolution *resolution = route_state(request, sizeof *resolution);
    if (resolution == NULL)
        return;
    request_on_end(request, end_resolution);
    const char *until = body_text(request, "raisedUntil");
    resolution->raised_until_us = INT64_MAX;
    const char *problem =
        until != NULL ? timestamp_parse(bytes_string(until), &resolution->raised_until_us) : NULL;
    if (problem != NULL) {
        request_fail(request, PAWL_E_INVALID, "'raisedUntil' is %s", problem);
        return;
    }
    const char *operation = body_text(request, "resolution");
    resolution->control = control_of(request, operation != NULL ? operation : "");
    resolution->page = request_keep(request, answer_value(answer));
    resolution->incident = members_of(value_member(resolution->page, "incidents"));
    resolve_next(request);
}

static void on_resolver_identified(struct request *request, struct pawl_answer *answer)
{
    if (route_permits(request, answer, "control"))
        list_incidents(request, RESOLVE_PAGE, on_incidents_listed);
}

void route_resolve_incidents(struct request *request)
{
    REQUEST_CALL(request, on_resolver_identified, pawl_whoami);
}

/* ---- batches ---- */

/* The schema admits only the form "100/s", with the units s, m and h. */
static void read_rate(const char *text, struct pawl_batch *batch)
{
    char *slash;
    batch->rate = (uint32_t)strtoul(text, &slash, 10);
    batch->rate_s = slash[1] == 'h' ? 3600 : slash[1] == 'm' ? 60 : 1;
}

static enum pawl_error check_batch(const struct pawl_batch *batch, struct bytes body,
                                   bool has_children, struct pawl_diag *diag)
{
    const bool is_signal = batch->asks == 0, is_migration = batch->asks == PAWL_ACT_MIGRATE;
    if (is_signal && batch->event == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "the operation signal requires 'event'");
    if (!is_signal && batch->event != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "'event' applies only to the operation signal");
    if (has_children && batch->asks != PAWL_ACT_DELETE)
        return diag_fail(diag, PAWL_E_INVALID, "'children' applies only to the operation delete");
    if (is_migration && value_member(body, "version").size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the operation migrate requires 'version'");
    if (!is_migration &&
        (value_member(body, "version").size > 0 || value_member(body, "input").size > 0 ||
         value_member(body, "taskMap").size > 0))
        return diag_fail(diag, PAWL_E_INVALID,
                         "'version', 'taskMap' and 'input' apply only to the operation migrate");
    return PAWL_OK;
}

void route_start_batch(struct request *request)
{
    const char *operation = body_text(request, "operation"), *rate = body_text(request, "rate");
    const struct pawl_publish event = {.size = sizeof event,
                                       .event_json = body_json(request, "event")};
    struct pawl_batch batch = {.size = sizeof batch,
                               .act = PAWL_BATCH_BEGIN,
                               .query = body_text(request, "query"),
                               .asks = repair_operation_named(operation != NULL ? operation : ""),
                               .event = event.event_json != NULL ? &event : NULL,
                               .options_json = options_of(request)};
    if (value_map_part(request->body, BYTES_LITERAL("ids")).size > 0)
        batch.ids = body_texts(request, "ids", &batch.id_count);
    if (value_map_part(request->body, BYTES_LITERAL("keys")).size > 0)
        batch.keys = body_texts(request, "keys", &batch.key_count);
    if (batch.query != NULL && batch.query[0] == '\0')
        batch.query = NULL;
    if (rate != NULL)
        read_rate(rate, &batch);
    const bool has_children = value_map_is_true(request->body, BYTES_LITERAL("children"));
    const enum pawl_error error = check_batch(&batch, request->body, has_children, &request->diag);
    if (error != PAWL_OK) {
        route_fail(request, error);
        return;
    }
    if (has_children)
        batch.asks = PAWL_ACT_DELETE_WITH_CHILDREN;
    if (route_action_is(request, "batch-evaluations"))
        REQUEST_CALL(request, request_relay, pawl_batch_evaluate, &batch,
                     request_text(request, "after"));
    else
        REQUEST_CALL(request, request_relay, pawl_batch, &batch);
}

void route_change_batch(struct request *request)
{
    const struct pawl_batch batch = {.size = sizeof batch,
                                     .act = route_action_is(request, "pause")    ? PAWL_BATCH_PAUSE
                                            : route_action_is(request, "resume") ? PAWL_BATCH_RESUME
                                                                                 : PAWL_BATCH_STOP,
                                     .batch = request_text(request, "batchId")};
    REQUEST_CALL(request, request_relay, pawl_batch, &batch);
}

void route_list_batches(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_batches, NULL);
}

static void on_batch(struct request *request, struct pawl_answer *answer)
{
    route_relay_item(request, answer, "batches", "there is no such batch");
}

void route_get_batch(struct request *request)
{
    REQUEST_CALL(request, on_batch, pawl_batches, request_text(request, "batchId"));
}
