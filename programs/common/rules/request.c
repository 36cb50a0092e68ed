#include "programs/common/rules/request.h"

#include <sodium.h>

#include "client/lib/nonce.h"
#include "programs/common/rules/evaluate.h"
#include "programs/common/rules/numbers.h"
#include "proto/base/limits.h"
#include "proto/large/lift.h"
#include "proto/names/workflow_id.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"

/* ---- identity ---- */

static void hash_part(crypto_generichash_state *state, struct bytes part)
{
    uint8_t size[8];
    be64_put(size, part.size);
    crypto_generichash_update(state, size, sizeof size);
    crypto_generichash_update(state, part.data, part.size);
}

void uuid_derive(const struct bytes *parts, size_t count, char id_out[REQUEST_UUID_BYTES])
{
    crypto_generichash_state state;
    struct id128 id;
    crypto_generichash_init(&state, NULL, 0, sizeof id.byte);
    for (size_t i = 0; i < count; i++)
        hash_part(&state, parts[i]);
    crypto_generichash_final(&state, id.byte, sizeof id.byte);
    id.byte[6] = (uint8_t)(0x80 | (id.byte[6] & 0x0f));
    id.byte[8] = (uint8_t)(0x80 | (id.byte[8] & 0x3f));
    id128_format(id, id_out);
}

/* The action is included, so that a start and a signal can both use an order's number. */
static enum pawl_error request_id_derive(const struct rule_input *input, struct bytes given,
                                         struct request *request, struct pawl_diag *diag)
{
    static const char *const actions[] = {
        [ACTION_START] = "start", [ACTION_SIGNAL] = "signal", [ACTION_EVENT] = "event"};
    struct bytes parts[] = {bytes_string(input->scope[0]),
                            bytes_string(input->scope[1]),
                            bytes_string(actions[request->rule->action]),
                            {NULL, 0}};
    (void)value_string(given, &parts[3]);
    if (given.size == 0 ||
        (input->can_name_own_id && bytes_equal(parts[3], bytes_string(request->id))))
        memcpy(request->request_id, request->id, sizeof request->id);
    else if (parts[3].size > 0)
        uuid_derive(parts, sizeof parts / sizeof *parts, request->request_id);
    else
        return diag_fail(diag, PAWL_E_INVALID,
                         "requestId must be a number or a string that is not empty");
    return PAWL_OK;
}

/* ---- arguments ---- */

enum part {
    PART_DEFINITION,
    PART_VERSION,
    PART_WORKFLOW,
    PART_ATTRIBUTES,
    PART_EVENT,
    PART_INPUT,
    PART_TRACE
};
enum { PART_COUNT = PART_TRACE + 1 };

/* Appends a member as a C string: a name as it is, otherwise as JSON. */
static enum pawl_error part_append(struct bytes value, const char *key, enum part part,
                                   struct buffer *out, struct pawl_diag *diag)
{
    struct bytes text = {0};
    const bool is_name = part <= PART_WORKFLOW, is_id = part == PART_WORKFLOW;
    if (is_name && (!value_string(value, &text) ||
                    !(is_id ? workflow_id_is_valid(text, RELEASE_LEVEL) : utf8_is_name(text))))
        return diag_fail(diag, PAWL_E_INVALID, "%s must be a number or a string of 1 to %d bytes",
                         key, is_id ? WORKFLOW_ID_BYTES_MAX : NAME_BYTES_MAX);
    if (is_name)
        buffer_append(out, text.data, text.size);
    else
        json_write(value, JSON_COMPACT, out);
    buffer_append(out, "", 1);
    return PAWL_OK;
}

static void calls_fill(struct request *request, const char *const parts[PART_COUNT],
                       size_t input_bytes)
{
    request->start = (struct pawl_start){.size = sizeof request->start,
                                         .definition = parts[PART_DEFINITION],
                                         .version = parts[PART_VERSION],
                                         .workflow_id = parts[PART_WORKFLOW],
                                         .request_id = request->request_id,
                                         .input_msgpack = request->storage.data,
                                         .input_msgpack_bytes = input_bytes,
                                         .on_conflict = request->rule->on_conflict,
                                         .on_reuse = request->rule->on_reuse,
                                         .attributes_json = parts[PART_ATTRIBUTES],
                                         .traceparent = parts[PART_TRACE]};
    request->publish = (struct pawl_publish){.size = sizeof request->publish,
                                             .event_json = parts[PART_EVENT],
                                             .workflow_id = parts[PART_WORKFLOW],
                                             .definition = parts[PART_DEFINITION],
                                             .version = parts[PART_VERSION],
                                             .input_json = parts[PART_INPUT],
                                             .keep_ms = request->rule->ttl_ms,
                                             .request_id = request->request_id};
}

static enum pawl_error arguments_take(struct request *request, struct bytes arguments,
                                      struct bytes traceparent, struct pawl_diag *diag)
{
    static const char *const keys[PART_TRACE] = {"definition", "version", "workflowId",
                                                 "attributes", "event",   "input"};
    /* A start takes its input as a value, and a signal with start as JSON. */
    const bool is_start = request->rule->action == ACTION_START;
    const struct bytes input = is_start ? value_member(arguments, "input") : bytes_of(NULL, 0);
    struct buffer *storage = &request->storage;
    const char *parts[PART_COUNT];
    size_t bounds[PART_COUNT + 1] = {input.size};
    storage->limit = LARGE_BUFFER_BYTES_MAX;
    buffer_append(storage, input.data, input.size);
    for (size_t i = 0; i < PART_TRACE; i++) {
        const struct bytes value = value_member(arguments, keys[i]);
        if (value.size > 0 && !(is_start && i == PART_INPUT))
            TRY(part_append(value, keys[i], (enum part)i, storage, diag));
        bounds[i + 1] = storage->size;
    }
    buffer_append(storage, traceparent.data, traceparent.size);
    buffer_append(storage, "", traceparent.size > 0);
    bounds[PART_COUNT] = storage->size;
    if (storage->is_failed)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < PART_COUNT; i++)
        parts[i] = bounds[i + 1] > bounds[i] ? (const char *)storage->data + bounds[i] : NULL;
    calls_fill(request, parts, input.size);
    return PAWL_OK;
}

/* A long number must be a number in `.total < 100`, and a string in `.id == .parent`. If the two
 * results differ, either its type or its last digits decide. A string of the rounded digits tells
 * which: if that changes the result of the strings, the digits decide, and the strings are right.
 */
static enum pawl_error digits_heed(const struct rule_run *run, const struct in_rule *rule,
                                   bool *is_match)
{
    const struct rule_input *input = run->input;
    struct rule_run second = *run, third = *run; /* have their own fuel */
    struct pawl_diag ignored = {0};              /* such as of arithmetic with a string */
    bool holds_exactly, holds_quoted;
    if (rule_condition_evaluate(&second, rule->condition, input->data, UNCHECKED, &holds_exactly,
                                &ignored) != PAWL_OK ||
        holds_exactly == *is_match)
        return PAWL_OK;

    struct buffer quoted = {0};
    numbers_quote_rounded(input->data, input->rounded, &quoted);
    const enum pawl_error error = quoted.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    if (error == PAWL_OK &&
        rule_condition_evaluate(&third, rule->condition, buffer_bytes(&quoted), UNCHECKED,
                                &holds_quoted, &ignored) == PAWL_OK &&
        holds_quoted != holds_exactly)
        *is_match = holds_exactly;
    buffer_done(&quoted);
    return error;
}

/* A long ID in quotes is doubtful beside the rounded number, but not beside the exact string. The
 * doubt is a false alarm if the condition has the result of the strings anyway. */
static bool is_exactly_right(const struct rule_run *run, const struct in_rule *rule, bool is_match)
{
    struct rule_run second = *run; /* has its own fuel */
    struct pawl_diag ignored = {0};
    bool holds;
    return rule_condition_evaluate(&second, rule->condition, run->input->data, CHECKED, &holds,
                                   &ignored) == PAWL_OK &&
           holds == is_match;
}

struct rule_run rule_run_of(const struct rule_input *input, struct arena *scratch)
{
    /* Passing a large message on to a start measures and copies it a few times. */
    const size_t extra = input->data.size > VALUE_BYTES_MAX ? 4 * input->data.size : 0;
    if (extra > 0)
        scratch->limit = HEAVY_ARENA_MAX + extra;

    return (struct rule_run){
        .input = input, .scratch = scratch, .fuel = HEAVY_FUEL + extra, .extra_bytes = extra};
}

enum pawl_error rule_test(struct rule_run *run, const struct in_rule *rule, bool *is_match_out,
                          struct pawl_diag *diag)
{
    const struct rule_input *input = run->input;
    *is_match_out = true;
    if (rule->condition == NULL)
        return PAWL_OK;
    if (input->rounded.size == 0)
        return rule_condition_evaluate(run, rule->condition, input->data, CHECKED, is_match_out,
                                       diag);

    struct rule_run checked = *run; /* has its own fuel */
    struct pawl_diag doubt = {0};
    bool unused;
    enum pawl_error error = rule_condition_evaluate(run, rule->condition, input->rounded, UNCHECKED,
                                                    is_match_out, diag);
    if (error == PAWL_OK)
        error = digits_heed(run, rule, is_match_out);
    const bool is_doubtful = rule_condition_evaluate(&checked, rule->condition, input->rounded,
                                                     CHECKED, &unused, &doubt) != PAWL_OK &&
                             checked.is_doubtful;
    if (!is_doubtful || (error == PAWL_OK && is_exactly_right(run, rule, *is_match_out)))
        return error;

    run->is_doubtful = true;
    return diag_fail(diag, PAWL_E_EXPRESSION, "%s", doubt.text);
}

/* A long number is a string in `data`, which the checks would take for the sender's. They see the
 * rounded numbers instead, and numbers_check_results finds what the strings have changed. */
static struct bytes checked_data(const struct rule_input *input)
{
    return input->rounded.size > 0 ? input->rounded : input->data;
}

enum pawl_error rule_apply(struct rule_run *run, const struct in_rule *rule,
                           struct request *request, struct pawl_diag *diag)
{
    struct bytes arguments, traceparent = run->input->traceparent;
    struct rule_run second = *run; /* has its own fuel */
    request->rule = rule;
    TRY(rule_program_evaluate(run, rule->arguments, checked_data(run->input), CHECKED, &arguments,
                              diag));
    if (run->input->rounded.size > 0) {
        const struct bytes rounded = arguments;
        TRY(rule_program_evaluate(&second, rule->arguments, run->input->data, UNCHECKED, &arguments,
                                  diag));
        TRY(numbers_check_results(arguments, rounded, diag));
    }
    if (traceparent.size == 0)
        (void)value_string(value_member(run->input->event, "traceparent"), &traceparent);
    TRY(request_id_derive(run->input, value_member(arguments, "requestId"), request, diag));
    return arguments_take(request, arguments, traceparent, diag);
}

static enum pawl_error items_evaluate(struct rule_run *run, const struct in_rule *rule,
                                      struct bytes data, enum checking checking,
                                      struct buffer *items, size_t *count_out,
                                      struct pawl_diag *diag)
{
    TRY(rule_items_evaluate(run, rule->items, data, checking, items, count_out, diag));
    if (*count_out > RULE_ITEMS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the batch has more than %d items", RULE_ITEMS_MAX);
    return items->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error rule_split(struct rule_run *run, const struct in_rule *rule,
                           struct rule_items *items, struct pawl_diag *diag)
{
    const struct rule_input *input = run->input;
    struct rule_run second = *run; /* has its own fuel */
    size_t rounded_count;
    if (input->rounded.size == 0)
        return items_evaluate(run, rule, input->data, CHECKED, &items->exact, &items->count, diag);

    /* A long number is a string, so `select` or arithmetic could give other items in silence. */
    TRY(items_evaluate(run, rule, input->rounded, CHECKED, &items->rounded, &rounded_count, diag));
    TRY(items_evaluate(&second, rule, input->data, UNCHECKED, &items->exact, &items->count, diag));
    struct value_cursor left = value_cursor_of(buffer_bytes(&items->exact));
    struct value_cursor right = value_cursor_of(buffer_bytes(&items->rounded));
    for (size_t i = 0; i < items->count || i < rounded_count; i++) {
        struct bytes item = value_null, twin = value_empty_map; /* these two differ */
        if (i < items->count && i < rounded_count) {
            TRY(value_take(&left, &item));
            TRY(value_take(&right, &twin));
        }
        TRY(numbers_check_results(item, twin, diag));
    }
    return PAWL_OK;
}

enum pawl_error request_build(const struct rule_input *input, struct arena *scratch,
                              struct request *request, struct pawl_diag *diag)
{
    struct rule_run run = rule_run_of(input, scratch);
    for (size_t i = 0; i < input->rule_count; i++) {
        bool is_match;
        const enum pawl_error error = rule_test(&run, &input->rules[i], &is_match, diag);
        request->is_undecided = run.is_doubtful;
        TRY(error);
        if (is_match)
            return rule_apply(&run, &input->rules[i], request, diag);
    }
    return PAWL_OK;
}

enum pawl_error request_send(struct pawl *pawl, const struct request *request,
                             pawl_answered answered, void *user, struct pawl_diag *diag)
{
    return request->rule->action == ACTION_START
               ? pawl_start_async(pawl, &request->start, answered, user, diag)
               : pawl_publish_async(pawl, &request->publish, answered, user, diag);
}

enum pawl_error request_call(struct pawl *pawl, const struct request *request,
                             struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    uint64_t nonce = 0;
    while (request->rule->is_identity_guessed && nonce == 0)
        randombytes_buf(&nonce, sizeof nonce);

    return request->rule->action == ACTION_START
               ? start_with_nonce(pawl, &request->start, nonce, answer_out, diag)
               : publish_with_nonce(pawl, &request->publish, nonce, answer_out, diag);
}

/* ---- answers ---- */

/* The default workflow ID is the request ID. */
bool request_is_late_repeat(const struct request *request, enum pawl_error error)
{
    return request->rule->action == ACTION_START && request->start.workflow_id == NULL &&
           (error == PAWL_E_EXISTS || error == PAWL_E_CONFLICT);
}

const char *request_doubt(const struct request *request, enum pawl_error error,
                          struct reason reason)
{
    if (reason_is(reason, REASON_REUSE_NOT_STATED))
        return "its workflow ID has finished, and the rule has no 'onReuse'; set that to 'reject' "
               "if this is a duplicate, or to 'allow' if it is new work";
    if (request->rule->is_identity_guessed &&
        (reason_is(reason, REASON_REQUEST_ID_REUSED) || request_is_late_repeat(request, error)))
        return "an earlier delivery had the same body, and the rule has no 'requestId'; set that "
               "to the sender's ID, or to ${ $delivery.id } if equal bodies are redeliveries";
    return NULL;
}

enum request_outcome request_outcome(const struct request *request, enum pawl_error error,
                                     struct reason reason)
{
    if (request_doubt(request, error, reason) != NULL)
        return OUTCOME_RETRY;
    /* The message has taken effect under an earlier version of its rule. */
    if (error == PAWL_OK || reason_is(reason, REASON_REQUEST_ID_REUSED))
        return OUTCOME_ACKNOWLEDGED;
    /* A definition that is not deployed yet is no fault of the message. */
    if (error == PAWL_E_NOT_FOUND && request->rule->is_definition_fixed)
        return OUTCOME_RETRY;
    if (error == PAWL_E_NOT_FOUND && request->rule->action == ACTION_SIGNAL &&
        request->publish.definition == NULL)
        return OUTCOME_WAIT;
    if (error == PAWL_E_LIMIT && reason_is(reason, REASON_MAILBOX_FULL))
        return OUTCOME_RETRY;
    const bool is_about_message =
        error == PAWL_E_INVALID || error == PAWL_E_LIMIT || error == PAWL_E_UNSUPPORTED ||
        error == PAWL_E_EXPRESSION || error == PAWL_E_NOT_FOUND || error == PAWL_E_EXISTS ||
        error == PAWL_E_CONFLICT || error == PAWL_E_QUOTA_PAYLOAD || error == PAWL_E_INTERNAL;
    return is_about_message ? OUTCOME_REJECTED : OUTCOME_RETRY;
}

bool request_error_can_quote(enum pawl_error error)
{
    return error == PAWL_E_EXPRESSION || error == PAWL_E_INVALID;
}
