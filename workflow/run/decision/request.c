#include "workflow/run/decision/request.h"

#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "proto/value/value_sum.h"
#include "workflow/run/decision/decision.h"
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

static uint64_t start_sum(uint64_t sum, const struct msg_start *start, struct bytes input)
{
    const struct bytes parts[] = {or_else(start->namespace_name, BYTES_LITERAL("default")),
                                  start->definition, start->version, start->workflow_id, input};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static uint64_t control_sum(uint64_t sum, const struct msg_control *control)
{
    const uint8_t act[] = {control->act, control->is_dry_run};
    const struct bytes parts[] = {
        bytes_of(act, sizeof act),  control->namespace_name, control->workflow_id,
        id128_bytes(&control->run), control->task,           control->version};
    if (control->act == CONTROL_SETTLE) { /* the opposite statement is another request */
        const uint8_t flags[] = {control->effect, control->settles_all};
        const struct bytes statement[] = {bytes_of(flags, sizeof flags), control->key};
        sum = sum_of(sum, statement, sizeof statement / sizeof statement[0]);
    }

    /* Stored sums fix how the older options count. */
    for (const struct repair_option *each = repair_options; each->name != NULL; each++)
        if (each->level != 0 && repair_option_get(each, control).size > 0)
            sum = wf_sum(wf_sum(sum, bytes_string(each->name)), repair_option_get(each, control));
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static uint64_t publish_sum(uint64_t sum, const struct msg_publish *publish, struct bytes event)
{
    const struct bytes parts[] = {or_else(publish->namespace_name, BYTES_LITERAL("default")), event,
                                  publish->workflow_id, id128_bytes(&publish->run)};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static struct bytes payload_of(struct bytes value, bool is_by_meaning, uint8_t room[8])
{
    if (!is_by_meaning || WF_MUTANT(SPELLING_COMPARED))
        return value;
    be64_put(room, value_sum(value));
    return bytes_of(room, 8);
}

static uint64_t finish_sum(uint64_t sum, struct bytes name, uint8_t act, struct bytes value)
{
    uint8_t room[8];
    const struct bytes parts[] = {name, bytes_of(&act, 1),
                                  payload_of(or_else(value, value_null), true, room)};
    return sum_of(sum, parts, sizeof parts / sizeof parts[0]);
}

static uint64_t reassign_sum(uint64_t sum, const struct msg_task_act *task)
{
    sum = wf_sum(sum_of(sum, task->users.elements, task->users.count), task->from);
    return sum_of(sum + task->users.count, task->groups.elements, task->groups.count);
}

static uint64_t nonce_sum(uint64_t sum, const struct command *command)
{
    const uint64_t nonce = command->kind == CMD_START     ? command->start.nonce
                           : command->kind == CMD_PUBLISH ? command->publish.nonce
                                                          : 0;
    uint8_t encoded[sizeof nonce];

    be64_put(encoded, nonce);
    return nonce != 0 ? wf_sum(sum, bytes_of(encoded, sizeof encoded)) : sum;
}

/* What is asked for, as a number: an id that is used for something else is a mistake, which would
 * be answered as if it had been done. 0: of other commands their kind is enough. */
static uint32_t content_of(const struct command *command, bool is_by_meaning)
{
    uint8_t room[8];
    uint64_t sum = command->kind;
    if (command->kind == CMD_START)
        sum = start_sum(sum, &command->start,
                        payload_of(or_else(command->start.input, value_null), is_by_meaning, room));
    else if (command->kind == CMD_CONTROL)
        sum = control_sum(sum, &command->control);
    else if (command->kind == CMD_FINISH)
        sum = finish_sum(sum, command->finish.key, command->finish.outcome, command->finish.output);
    else if (command->kind == CMD_TASK)
        sum = finish_sum(sum, command->task.id, command->task.act, command->task.data);
    else if (command->kind == CMD_PUBLISH)
        sum = publish_sum(sum, &command->publish,
                          payload_of(command->publish.event, is_by_meaning, room));
    else if (command->kind == CMD_SCHEDULE && command->schedule.act >= SCHEDULE_SET)
        sum = finish_sum(
            wf_sum(sum, or_else(command->schedule.namespace_name, BYTES_LITERAL("default"))),
            command->schedule.definition, command->schedule.act, command->schedule.settings);
    else
        return 0;
    if (command->kind == CMD_START && command->start.start_at_us != 0) {
        be64_put(room, command->start.start_at_us);
        sum = wf_sum(sum, bytes_of(room, sizeof room));
    }
    if (command->kind == CMD_PUBLISH && command->publish.visit.size > 0)
        sum = wf_sum(sum, command->publish.visit);
    if (command->kind == CMD_PUBLISH && command->publish.wants_reply)
        sum = wf_sum(sum, BYTES_LITERAL("reply"));
    if (command->kind == CMD_PUBLISH && command->publish.definition.size > 0)
        sum = wf_sum(wf_sum(wf_sum(sum, command->publish.definition), command->publish.version),
                     payload_of(or_else(command->publish.input, value_null), true, room));
    if (command->kind == CMD_CONTROL && command->control.visit.size > 0)
        sum = wf_sum(sum, command->control.visit);
    if (command->kind == CMD_CONTROL && command->control.signals.size > 0)
        sum = wf_sum(sum, command->control.signals);
    if (command->kind == CMD_CONTROL && command->control.renews_compensations)
        sum = wf_sum(sum, BYTES_LITERAL("renew"));
    if (command->kind == CMD_CONTROL && command->control.renews_key)
        sum = wf_sum(sum, BYTES_LITERAL("new key"));
    if (command->kind == CMD_TASK && command->task.act == TASK_REASSIGN)
        sum = reassign_sum(sum, &command->task);
    return (uint32_t)nonce_sum(sum, command) | 1;
}

static enum pawl_error row_get(struct decide *decide, struct id128 id, struct request_row *row_out)
{
    return changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, id),
                           &schema_request_row, row_out);
}

/* A start that named no workflow has the ID under which its row was written. */
static enum pawl_error alias_get(struct decide *decide, struct request_row *row_out)
{
    char alias[37];
    TRY(row_get(decide, decide->command->alias, row_out));
    if (row_out->workflow_id.size > 0)
        return PAWL_OK;
    id128_format(decide->command->alias, alias);
    row_out->workflow_id = arena_copy(decide->arena, bytes_string(alias));
    return PAWL_OK;
}

/* Request IDs are shared by all namespaces. Only a stored run shows which one a result is from, so
 * any other result needs the permission for all of them. */
static enum pawl_error may_disclose(struct decide *decide, const struct request_row *row,
                                    bool *may_out)
{
    const struct command *command = decide->command;
    const struct credential_row *by = decide->context->by;
    const struct bytes all = {0};
    const struct bytes asked = command->kind == CMD_START     ? command->start.namespace_name
                               : command->kind == CMD_CONTROL ? command->control.namespace_name
                                                              : command->publish.namespace_name;
    struct id128 id = row->run;
    struct run_row run;
    enum pawl_error error = PAWL_E_NOT_FOUND;
    if (row->answer.size == 0 ||
        id128_parse(value_map_string(row->answer, BYTES_LITERAL("run")), &id))
        error = changes_get_row(&decide->changes, TABLE_INSTANCE, key_run(decide->arena, id),
                                &schema_run_row, &run);
    /* The node redacts by the namespace of this request, which need not be that of the result. */
    const bool may_see_all =
        by == NULL ||
        (rights_allow(&by->rights, command->verb, all, all) &&
         (command->verb != VERB_CONTROL || rights_allow(&by->rights, VERB_READ, all, all)));
    *may_out = error == PAWL_OK
                   ? bytes_equal(run.namespace_name, or_else(asked, BYTES_LITERAL("default")))
                   : may_see_all;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_request_reject(struct decide *decide, bool has_other_content,
                                  struct bytes earlier_use)
{
    const struct reason reason = REASON_WITH(decide->arena, REQUEST_ID_REUSED,
                                             named_flag("hasOtherContent", has_other_content),
                                             named_text("earlierUse", earlier_use));
    return wf_reject(decide, PAWL_E_CONFLICT, reason, "the request id was used %.*s",
                     (int)earlier_use.size, (const char *)earlier_use.data);
}

/* Answers with the first result, and names it, unless it may be from another namespace. */
static enum pawl_error conflict_fail(struct decide *decide, const struct request_row *row)
{
    static const char used[] = "for a different request";
    struct decision *decision = decide->decision;
    const size_t begin = decide->scratch->size;
    char request[37];
    bool is_disclosed = false;
    if (row->kind != CMD_FINISH && row->kind != CMD_TASK)
        TRY(may_disclose(decide, row, &is_disclosed));
    if (!is_disclosed)
        return wf_request_reject(decide, true, wf_text(decide, "%s; nothing was changed", used));
    id128_format(decide->command->request, request);
    if (row->answer.size > 0) {
        pack_value(decide->scratch, row->answer);
    } else {
        pack_map(decide->scratch, 2);
        pack_pair_id(decide->scratch, "run", row->run);
        pack_pair_string(decide->scratch, "workflowId",
                         or_else(row->workflow_id, bytes_string(request)));
    }
    TRY(wf_scratch_take(decide, begin, &decision->answer));
    const bool is_event = row->kind == CMD_PUBLISH;
    const struct bytes name =
        value_map_string(decision->answer, bytes_string(is_event ? "id" : "run"));
    const char *result = is_event                 ? "sent the event"
                         : row->kind == CMD_START ? "started the run"
                                                  : "returned the run";
    return wf_request_reject(decide, true,
                             wf_text(decide, "%s, which %s %.*s; nothing was changed", used, result,
                                     (int)name.size, (const char *)name.data));
}

enum pawl_error wf_request_find(struct decide *decide, struct request_row *row_out,
                                bool *is_known_out)
{
    const struct command *command = decide->command;
    *is_known_out = false;
    if (id128_is_none(command->request))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "the request has no request id");
    enum pawl_error error = row_get(decide, command->request, row_out);
    if (error == PAWL_E_NOT_FOUND && !id128_is_none(command->alias) &&
        !WF_MUTANT(SPELLING_ALIAS_LOST))
        error = alias_get(decide, row_out);
    if (error == PAWL_E_NOT_FOUND || WF_MUTANT(REQUEST_FORGOTTEN))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(error);
    if (row_out->kind != command->kind)
        return wf_request_reject(decide, false, BYTES_LITERAL("for another kind of request"));
    if (row_out->content != 0 && row_out->content != content_of(command, true) &&
        row_out->content != content_of(command, false))
        return conflict_fail(decide, row_out);
    *is_known_out = true;
    return PAWL_OK;
}

enum pawl_error wf_request_keep(struct decide *decide, struct request_row *row)
{
    row->kind = (uint8_t)decide->command->kind;
    row->content = content_of(decide->command, true);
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

/* A gateway derives a new credential's secret from the request ID, and needs it for a replay. */
static enum pawl_error first_request_add(struct decide *decide, struct bytes *answer)
{
    struct value_cursor cursor = value_cursor_of(*answer);
    struct value_head head;
    const size_t begin = decide->scratch->size;
    TRY(value_next(&cursor, &head));
    pack_map(decide->scratch, head.count + 1);
    buffer_append(decide->scratch, cursor.at, (size_t)(cursor.end - cursor.at));
    pack_pair_id(decide->scratch, "firstRequest", decide->command->request);
    return wf_scratch_take(decide, begin, answer);
}

enum pawl_error wf_request_alias_keep(struct decide *decide)
{
    const struct command *command = decide->command;
    struct request_row kept;
    enum pawl_error error = row_get(decide, command->alias, &kept);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    error = row_get(decide, command->request, &kept);
    if (error != PAWL_OK) /* a dry run is not remembered */
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    struct request_row row = {.kind = kept.kind,
                              .content = kept.content,
                              .incident_last = kept.incident_last,
                              .answer = decide->decision->answer};
    if (command->kind == CMD_CREDENTIAL)
        TRY(first_request_add(decide, &row.answer));
    TRY(changes_put_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, command->alias),
                        &schema_request_row, &row, true));
    return wf_request_expire(decide, command->alias);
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
    return PAWL_OK;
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
    TRY(view->scan(view->self, TABLE_TIMER, first, end, EXPIRIES_MAX, rows, &count));
    for (size_t i = 0; i < count && is_expiry; i++)
        TRY(request_forget(decide, &rows[i], &is_expiry));
    return PAWL_OK;
}
