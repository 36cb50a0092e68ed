#include "workflow/run/decision/request.h"

#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"

enum { EXPIRIES_MAX = 256 }; /* answers forgotten by one decision */

static struct bytes or_else(struct bytes said, struct bytes usual)
{
    return said.size > 0 ? said : usual;
}

static uint64_t sum_of(uint64_t sum, const struct bytes *parts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        sum = wf_sum(sum, parts[i]);
    return sum;
}

static uint64_t start_sum(uint64_t sum, const struct msg_start *start)
{
    const struct bytes parts[] = {or_else(start->namespace_name, BYTES_LITERAL("default")),
                                  start->definition, start->version, start->workflow_id,
                                  or_else(start->input, value_null)};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static uint64_t control_sum(uint64_t sum, const struct msg_control *control)
{
    const uint8_t act[] = {control->act, control->is_dry_run};
    const struct bytes parts[] = {
        bytes_of(act, sizeof act),  control->namespace_name, control->workflow_id,
        id128_bytes(&control->run), control->task,           control->version};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static uint64_t publish_sum(uint64_t sum, const struct msg_publish *publish)
{
    const struct bytes parts[] = {or_else(publish->namespace_name, BYTES_LITERAL("default")),
                                  publish->event, publish->workflow_id, id128_bytes(&publish->run)};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

/* What is asked for, as a number: an id that is used for something else is a mistake, which would
 * be answered as if it had been done. 0: of other commands their kind is enough. */
static uint32_t content_of(const struct command *command)
{
    uint64_t sum = command->kind;
    if (command->kind == CMD_START)
        sum = start_sum(sum, &command->start);
    else if (command->kind == CMD_CONTROL)
        sum = control_sum(sum, &command->control);
    else if (command->kind == CMD_PUBLISH)
        sum = publish_sum(sum, &command->publish);
    else
        return 0;
    return (uint32_t)sum | 1;
}

enum pawl_error wf_request_find(struct decide *decide, struct request_row *row_out,
                                bool *is_known_out)
{
    const struct command *command = decide->command;
    *is_known_out = false;
    if (id128_is_none(command->request))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "the request has no request id");
    enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, command->request),
                        &schema_request_row, row_out);
    if (error == PAWL_E_NOT_FOUND || WF_MUTANT(REQUEST_FORGOTTEN))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(error);
    if (row_out->kind != command->kind)
        return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                         "the request id was used for another kind of request");
    if (row_out->content != 0 && row_out->content != content_of(command))
        return diag_fail(
            &decide->decision->diag, PAWL_E_CONFLICT,
            "the request id was used for a different request; nothing was changed; use another id");
    *is_known_out = true;
    return PAWL_OK;
}

enum pawl_error wf_request_keep(struct decide *decide, struct request_row *row)
{
    row->kind = (uint8_t)decide->command->kind;
    row->content = content_of(decide->command);
    return changes_put_row(&decide->changes, TABLE_REQUEST,
                           key_run(decide->arena, decide->command->request), &schema_request_row,
                           row, !WF_MUTANT(REQUEST_FORGOTTEN));
}

static uint64_t expiry_us(uint64_t answered_us)
{
    return wf_expiry_tick_us(answered_us + REQUEST_HORIZON_MS * 1000);
}

enum pawl_error wf_request_expire(struct decide *decide, struct id128 request)
{
    return wf_timer_put(decide, TIMER_REQUEST_EXPIRY, expiry_us(decide->context->now_us), request,
                        REQUEST_TIMER_NUMBER);
}

enum pawl_error wf_request_unexpire(struct decide *decide, struct id128 request, uint64_t ended_us)
{
    const struct bytes key =
        key_timer(decide->arena, expiry_us(ended_us), request, REQUEST_TIMER_NUMBER);
    struct bytes value;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TIMER, key, &value);
    if (error == PAWL_E_NOT_FOUND) /* it is forgotten already */
        return PAWL_OK;
    TRY(error);
    return changes_delete(&decide->changes, TABLE_TIMER, key);
}

enum pawl_error wf_request_answered(struct decide *decide, bool *is_answered_out)
{
    struct request_row request;
    TRY(wf_request_find(decide, &request, is_answered_out));
    if (!*is_answered_out)
        return PAWL_OK;
    decide->decision->answer = arena_copy(decide->arena, request.answer);
    return decide->decision->answer.data == NULL ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error wf_request_answer_keep_for(struct decide *decide, uint64_t keep_us)
{
    struct request_row request = {.answer = decide->decision->answer};
    TRY(wf_request_keep(decide, &request));
    return wf_timer_put(decide, TIMER_REQUEST_EXPIRY,
                        wf_expiry_tick_us(decide->context->now_us + keep_us),
                        decide->command->request, REQUEST_TIMER_NUMBER);
}

enum pawl_error wf_request_answer_keep(struct decide *decide)
{
    return wf_request_answer_keep_for(decide, REQUEST_HORIZON_MS * 1000);
}

/* An answer is forgotten with its timer. is_expiry_out false: it is a timer of something else. */
static enum pawl_error request_forget(struct decide *decide, const struct row *timer,
                                      bool *is_expiry_out)
{
    struct timer_row row;
    struct id128 request;
    uint64_t due_us;
    uint32_t number;
    enum pawl_error error =
        codec_decode(&schema_timer_row, timer->value, decide->arena, &row, NULL);
    if (error == PAWL_E_NO_MEMORY)
        return error;
    if (error != PAWL_OK || !key_timer_parse(timer->key, &due_us, &request, &number))
        return PAWL_E_CORRUPT;
    *is_expiry_out = row.kind == TIMER_REQUEST_EXPIRY;
    if (!*is_expiry_out)
        return PAWL_OK;
    TRY(changes_delete(&decide->changes, TABLE_TIMER, arena_copy(decide->arena, timer->key)));
    return changes_delete(&decide->changes, TABLE_REQUEST, key_run(decide->arena, request));
}

/* The answers whose time has come, from one on: with an entry each, forgetting would cost as much
 * as a step. */
enum pawl_error wf_requests_forget(struct decide *decide, struct bytes first, uint64_t due_us)
{
    static const struct id128 none;
    const struct view *view = decide->changes.view;
    uint64_t now_us = decide->context->now_us;
    struct bytes end = key_timer(decide->arena, (due_us > now_us ? due_us : now_us) + 1, none, 0);
    struct row *rows = arena_array(decide->arena, EXPIRIES_MAX, sizeof *rows);
    size_t count;
    bool is_expiry = true;
    if (rows == NULL || end.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_TIMER, first, end, EXPIRIES_MAX, rows, &count));
    for (size_t i = 0; i < count && is_expiry; i++)
        TRY(request_forget(decide, &rows[i], &is_expiry));
    return PAWL_OK;
}
