#include "workflow/tasks/code/command.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/messages/peer_messages.h"
#include "proto/names/workflow_id.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/calls/function.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/forms/form_schema.h"
#include "workflow/tasks/code/may_fail.h"
#include "workflow/tasks/code/tasks.h"
#include "workflow/time/duration.h"

enum { SOURCE_BYTES_MAX = 256, CORRELATIONS_MAX = 4 };

enum pawl_error code_turn_reject(struct decide *decide, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    decide->turn_error = wf_text_of(decide, format, arguments);
    va_end(arguments);

    decide->is_turn_rejected = true;
    return PAWL_E_INVALID;
}

/* ---- members ---- */

enum member {
    MEMBER_COMMAND,
    MEMBER_ID,
    MEMBER_NAME,
    MEMBER_SOURCE,
    MEMBER_TYPE,
    MEMBER_ARGUMENTS,
    MEMBER_VALUE,
    MEMBER_CALL,
    MEMBER_TIMEOUT,
    MEMBER_RETRY,
    MEMBER_AT_MOST_ONCE,
    MEMBER_HARMLESS,
    MEMBER_COMMIT,
    MEMBER_COMPENSATE,
    MEMBER_COMPENSATE_UNKNOWN,
    MEMBER_UNTIL,
    MEMBER_CORRELATE,
    MEMBER_SINCE,
    MEMBER_WORKFLOW,
    MEMBER_VERSION,
    MEMBER_DETACH,
    MEMBER_WORKFLOW_ID,
    MEMBER_VALUES,
    MEMBER_SIGNAL,
    MEMBER_MESSAGE,
    MEMBER_ERROR,
    MEMBER_LOSERS,
    MEMBER_UNREAD,
    MEMBER_OPERATION,
    MEMBER_ATTEMPT_TIMEOUT,
    MEMBER_DATA,
    MEMBER_DATA_OMITTED,
    MEMBER_EFFECT,
    MEMBER_UNDELIVERABLE,
    MEMBER_COUNT,
};

static const struct {
    struct bytes key;
    enum value_kind kind; /* VALUE_NULL: any */
} member_rules[MEMBER_COUNT] = {
    [MEMBER_COMMAND] = {BYTES_INITIAL("command"), VALUE_STRING},
    [MEMBER_ID] = {BYTES_INITIAL("id"), VALUE_INTEGER},
    [MEMBER_NAME] = {BYTES_INITIAL("name"), VALUE_STRING},
    [MEMBER_SOURCE] = {BYTES_INITIAL("source"), VALUE_STRING},
    [MEMBER_TYPE] = {BYTES_INITIAL("type"), VALUE_STRING},
    [MEMBER_ARGUMENTS] = {BYTES_INITIAL("arguments"), VALUE_NULL},
    [MEMBER_VALUE] = {BYTES_INITIAL("value"), VALUE_NULL},
    [MEMBER_CALL] = {BYTES_INITIAL("call"), VALUE_STRING},
    [MEMBER_TIMEOUT] = {BYTES_INITIAL("timeoutMs"), VALUE_INTEGER},
    [MEMBER_RETRY] = {BYTES_INITIAL("retry"), VALUE_MAP},
    [MEMBER_AT_MOST_ONCE] = {BYTES_INITIAL("atMostOnce"), VALUE_BOOL},
    [MEMBER_HARMLESS] = {BYTES_INITIAL("harmless"), VALUE_BOOL},
    [MEMBER_COMMIT] = {BYTES_INITIAL("commit"), VALUE_STRING},
    [MEMBER_COMPENSATE] = {BYTES_INITIAL("compensate"), VALUE_STRING},
    [MEMBER_COMPENSATE_UNKNOWN] = {BYTES_INITIAL("compensateUnknown"), VALUE_BOOL},
    [MEMBER_UNTIL] = {BYTES_INITIAL("until"), VALUE_INTEGER},
    [MEMBER_CORRELATE] = {BYTES_INITIAL("correlate"), VALUE_MAP},
    [MEMBER_SINCE] = {BYTES_INITIAL("since"), VALUE_STRING},
    [MEMBER_WORKFLOW] = {BYTES_INITIAL("workflow"), VALUE_STRING},
    [MEMBER_VERSION] = {BYTES_INITIAL("version"), VALUE_STRING},
    [MEMBER_DETACH] = {BYTES_INITIAL("detach"), VALUE_BOOL},
    [MEMBER_WORKFLOW_ID] = {BYTES_INITIAL("workflowId"), VALUE_STRING},
    [MEMBER_VALUES] = {BYTES_INITIAL("values"), VALUE_MAP},
    [MEMBER_SIGNAL] = {BYTES_INITIAL("signal"), VALUE_STRING},
    [MEMBER_MESSAGE] = {BYTES_INITIAL("message"), VALUE_STRING},
    [MEMBER_ERROR] = {BYTES_INITIAL("error"), VALUE_MAP},
    [MEMBER_LOSERS] = {BYTES_INITIAL("losers"), VALUE_ARRAY},
    [MEMBER_UNREAD] = {BYTES_INITIAL("unread"), VALUE_STRING},
    [MEMBER_OPERATION] = {BYTES_INITIAL("operation"), VALUE_INTEGER},
    [MEMBER_ATTEMPT_TIMEOUT] = {BYTES_INITIAL("attemptTimeoutMs"), VALUE_INTEGER},
    [MEMBER_DATA] = {BYTES_INITIAL("data"), VALUE_NULL},
    [MEMBER_DATA_OMITTED] = {BYTES_INITIAL("dataOmitted"), VALUE_BOOL},
    [MEMBER_EFFECT] = {BYTES_INITIAL("effect"), VALUE_STRING},
    [MEMBER_UNDELIVERABLE] = {BYTES_INITIAL("undeliverable"), VALUE_STRING},
};

#define HAS(name) (UINT64_C(1) << MEMBER_##name)
#define LABELS    (HAS(NAME) | HAS(SOURCE))
#define STEP_OPTIONS                                                                               \
    (HAS(TYPE) | HAS(AT_MOST_ONCE) | HAS(HARMLESS) | HAS(COMMIT) | HAS(COMPENSATE) |               \
     HAS(COMPENSATE_UNKNOWN))

static const struct command_rule {
    const char *name;
    uint32_t task; /* enum code_task; 0: it is no operation */
    uint64_t required, optional;
} command_rules[] = {
    [COMMAND_STEP] = {"step", CODE_STEP, HAS(ID),
                      LABELS | STEP_OPTIONS | HAS(ARGUMENTS) | HAS(CALL) | HAS(TIMEOUT) |
                          HAS(ATTEMPT_TIMEOUT) | HAS(RETRY)},
    [COMMAND_SLEEP] = {"sleep", CODE_SLEEP, HAS(ID) | HAS(UNTIL), LABELS},
    [COMMAND_LISTEN] = {"listen", CODE_LISTEN, HAS(ID) | HAS(TYPE),
                        LABELS | HAS(CORRELATE) | HAS(SINCE)},
    [COMMAND_HUMAN] = {"human", CODE_HUMAN, HAS(ID) | HAS(ARGUMENTS), LABELS},
    [COMMAND_CHILD] = {"child", CODE_CHILD, HAS(ID) | HAS(WORKFLOW),
                       LABELS | HAS(VERSION) | HAS(ARGUMENTS) | HAS(DETACH) | HAS(TIMEOUT) |
                           HAS(COMMIT) | HAS(WORKFLOW_ID)},
    [COMMAND_SIGNAL] = {"signal", CODE_SIGNAL, HAS(ID) | HAS(WORKFLOW_ID) | HAS(TYPE),
                        LABELS | HAS(ARGUMENTS)},
    [COMMAND_COMPENSATE] = {"compensate", CODE_COMPENSATE, HAS(ID), LABELS},
    [COMMAND_STOP] = {"stop", CODE_SLEEP, HAS(ID) | HAS(OPERATION) | HAS(TIMEOUT), LABELS},
    [COMMAND_CANCEL] = {"cancel", 0, HAS(ID), HAS(SOURCE)},
    [COMMAND_COMMIT] = {"commit", 0, 0, HAS(SOURCE)},
    [COMMAND_ATTRIBUTES] = {"attributes", 0, HAS(VALUES), HAS(SOURCE)},
    [COMMAND_SETTLE] = {"settle", 0, HAS(OPERATION) | HAS(EFFECT), HAS(SOURCE)},
    [COMMAND_REPLY] = {"reply", 0, HAS(SIGNAL), HAS(SOURCE) | HAS(VALUE)},
    [COMMAND_REJECT] = {"reject", 0, HAS(SIGNAL) | HAS(MESSAGE),
                        HAS(SOURCE) | HAS(DATA) | HAS(DATA_OMITTED)},
    [COMMAND_RETURN] = {"return", 0, 0,
                        HAS(SOURCE) | HAS(VALUE) | HAS(UNDELIVERABLE) | HAS(LOSERS) | HAS(UNREAD)},
    [COMMAND_FAIL] = {"fail", 0, 0, HAS(SOURCE) | HAS(ERROR)},
    [COMMAND_CONTINUE] = {"continue", 0, 0, HAS(SOURCE) | HAS(VALUE) | HAS(UNREAD)},
};

struct members {
    struct bytes of[MEMBER_COUNT]; /* empty: absent */
    uint64_t given;
};

static struct bytes text_of(const struct members *members, enum member member)
{
    struct bytes text = {NULL, 0};
    (void)value_string(members->of[member], &text);
    return text;
}

static bool flag_of(const struct members *members, enum member member)
{
    bool flag = false;
    (void)value_boolean(members->of[member], &flag);
    return flag;
}

static enum pawl_error members_read(struct decide *decide, struct bytes event,
                                    struct members *members_out)
{
    struct node_pair pair;
    *members_out = (struct members){.given = 0};
    for (struct node_pairs at = node_pairs_of(event); node_pair_next(&at, &pair);) {
        size_t i = 0;
        while (i < MEMBER_COUNT && !bytes_equal(member_rules[i].key, pair.key))
            i++;
        if (i == MEMBER_COUNT)
            return code_turn_reject(decide, "a command has the unknown member '%.*s'",
                                    TEXT_OF(pair.key));

        const enum value_kind wanted = member_rules[i].kind, kind = value_kind_of(pair.value);
        if (wanted != VALUE_NULL && kind == VALUE_NULL)
            continue;
        if (wanted != VALUE_NULL && kind != wanted)
            return code_turn_reject(decide, "'%.*s' of a command has the wrong type",
                                    TEXT_OF(pair.key));
        members_out->of[i] = pair.value;
        members_out->given |= UINT64_C(1) << i;
    }
    return PAWL_OK;
}

static enum pawl_error kind_find(struct decide *decide, const struct members *members,
                                 enum code_command_kind *kind_out)
{
    const struct bytes name = text_of(members, MEMBER_COMMAND);
    const size_t count = sizeof command_rules / sizeof *command_rules;
    size_t kind = 0;
    while (kind < count && !bytes_equal(bytes_string(command_rules[kind].name), name))
        kind++;
    if (kind == count)
        return code_turn_reject(decide, "'%.*s' is not a command", TEXT_OF(name));

    const struct command_rule *rule = &command_rules[kind];
    const uint64_t missing = rule->required & ~members->given;
    const uint64_t surplus = members->given & ~(rule->required | rule->optional | HAS(COMMAND));
    if ((missing | surplus) != 0)
        return code_turn_reject(
            decide, "the command '%s' %s '%.*s'", rule->name, missing != 0 ? "needs" : "takes no",
            TEXT_OF(member_rules[__builtin_ctzll(missing != 0 ? missing : surplus)].key));

    *kind_out = (enum code_command_kind)kind;
    return PAWL_OK;
}

/* Leaves `us` as it is if the value is absent. */
static enum pawl_error milliseconds_read(struct decide *decide, struct bytes value,
                                         const char *what, int64_t ms_min, uint64_t *us)
{
    int64_t ms;
    if (value_kind_of(value) == VALUE_NULL)
        return PAWL_OK;
    if (!value_integer(value, &ms) || ms < ms_min || (uint64_t)ms > DURATION_US_MAX / 1000)
        return code_turn_reject(decide, "'%s' must be an integer from %d, and at most 100 years",
                                what, (int)ms_min);
    *us = (uint64_t)ms * 1000;
    return PAWL_OK;
}

/* ---- steps ---- */

static enum pawl_error factor_read(struct decide *decide, struct bytes value, uint32_t *permille)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    TRY(value_next(&cursor, &head));

    const double factor = head.kind == VALUE_INTEGER ? (double)head.integer
                          : head.kind == VALUE_FLOAT ? head.real
                                                     : 0;
    if (factor < 1 || factor > 1000)
        return code_turn_reject(decide, "the 'factor' of a retry must be from 1 to 1000");
    *permille = (uint32_t)(factor * 1000);
    return PAWL_OK;
}

static enum pawl_error retry_member_read(struct decide *decide, const struct node_pair *pair,
                                         struct operation_retry *retry)
{
    int64_t count;
    if (bytes_equal(pair->key, BYTES_LITERAL("delayMs")))
        return milliseconds_read(decide, pair->value, "delayMs", 0, &retry->delay_us);
    if (bytes_equal(pair->key, BYTES_LITERAL("maxDelayMs")))
        return milliseconds_read(decide, pair->value, "maxDelayMs", 0, &retry->delay_us_max);
    if (bytes_equal(pair->key, BYTES_LITERAL("jitterMs")))
        return milliseconds_read(decide, pair->value, "jitterMs", 0, &retry->jitter_us);
    if (bytes_equal(pair->key, BYTES_LITERAL("totalMs")))
        return milliseconds_read(decide, pair->value, "totalMs", 1, &retry->total_us);
    if (bytes_equal(pair->key, BYTES_LITERAL("factor")))
        return factor_read(decide, pair->value, &retry->factor_permille);
    if (!bytes_equal(pair->key, BYTES_LITERAL("retries")))
        return code_turn_reject(decide, "a retry has the unknown member '%.*s'",
                                TEXT_OF(pair->key));

    if (!value_integer(pair->value, &count) || count < 0 || count > INT32_MAX)
        return code_turn_reject(decide, "'retries' must be an integer from 0");
    retry->has_count = true;
    retry->count = (uint32_t)count;
    return PAWL_OK;
}

static enum pawl_error retry_read(struct decide *decide, struct bytes policy,
                                  struct operation_retry *retry_out)
{
    struct node_pair pair;
    *retry_out = (struct operation_retry){
        .is_given = true, .factor_permille = 2000, .delay_us = 500000, .delay_us_max = 60000000};
    for (struct node_pairs at = node_pairs_of(policy); node_pair_next(&at, &pair);)
        if (value_kind_of(pair.value) != VALUE_NULL)
            TRY(retry_member_read(decide, &pair, retry_out));
    return PAWL_OK;
}

/* The arguments of a connector can name secrets, so only a deployed definition may write them. */
static enum pawl_error type_check(struct decide *decide, struct bytes type)
{
    if (!step_type_is_valid(type) || bytes_have_prefix(type, BYTES_LITERAL("pawl.")))
        return code_turn_reject(decide, "'%.*s' is not a valid step type", TEXT_OF(type));
    if (connector_is_named(type))
        return code_turn_reject(decide,
                                "'%.*s' is a connector, so its step must be one of the "
                                "definition's 'calls'",
                                TEXT_OF(type));
    return PAWL_OK;
}

static enum pawl_error call_find(struct decide *decide, const struct run *run,
                                 const struct members *members, struct code_operation *operation)
{
    const struct bytes name = text_of(members, MEMBER_CALL);
    if ((members->given & STEP_OPTIONS) != 0)
        return code_turn_reject(decide, "the definition has the type and the options of '%.*s'",
                                TEXT_OF(name));

    for (uint32_t i = CODE_STEP + 1; i < run->definition->task_count; i++) {
        operation->task = i;
        if (bytes_equal(run->definition->tasks[i]->name, name))
            return PAWL_OK;
    }
    return code_turn_reject(decide,
                            "version %.*s of the function was deployed without the call '%.*s'",
                            TEXT_OF(run->row.version), TEXT_OF(name));
}

static enum pawl_error commit_read(struct decide *decide, const struct members *members,
                                   struct code_operation *operation)
{
    operation->commits_workflow = (members->given & HAS(COMMIT)) != 0;
    if (!operation->commits_workflow)
        return PAWL_OK;

    if (!bytes_equal(text_of(members, MEMBER_COMMIT), BYTES_LITERAL("workflow")))
        return code_turn_reject(decide, "'commit' can only be 'workflow'");
    if ((members->given & HAS(COMPENSATE)) != 0 || operation->is_harmless || operation->is_detached)
        return code_turn_reject(decide, "'commit' excludes 'compensate', 'harmless' and 'detach'");
    return PAWL_OK;
}

static bool only_reads(const struct definition *definition, const struct code_command *command)
{
    const struct code_operation *operation = &command->operation;
    if (operation->task <= CODE_STEP)
        return operation->task == CODE_STEP && operation->compensation.size == 0 &&
               !operation->is_at_most_once && !operation->commits_workflow &&
               step_is_read(operation->type, command->value);

    const struct task *call = definition->tasks[operation->task];
    const struct bytes with = value_map_part(call->source, BYTES_LITERAL("with"));
    return call->compensation == NULL && !call->is_at_most_once && !call->is_committing_step &&
           call->callback_secret.size == 0 &&
           step_is_read(call->call_type, with.size > 0 ? with : command->value);
}

static enum pawl_error step_read(struct decide *decide, const struct run *run,
                                 const struct members *members, struct code_command *command)
{
    struct code_operation *operation = &command->operation;
    TRY(milliseconds_read(decide, members->of[MEMBER_ATTEMPT_TIMEOUT], "attemptTimeoutMs", 1,
                          &operation->attempt_timeout_us));
    if ((members->given & HAS(RETRY)) != 0)
        TRY(retry_read(decide, members->of[MEMBER_RETRY], &operation->retry));
    if ((members->given & HAS(CALL)) != 0)
        return call_find(decide, run, members, operation);

    operation->is_at_most_once = flag_of(members, MEMBER_AT_MOST_ONCE);
    operation->compensates_unknown = flag_of(members, MEMBER_COMPENSATE_UNKNOWN);
    operation->compensation = text_of(members, MEMBER_COMPENSATE);
    if ((members->given & HAS(COMPENSATE)) != 0)
        TRY(type_check(decide, operation->compensation));
    else if (operation->compensates_unknown)
        return code_turn_reject(decide, "'compensateUnknown' needs 'compensate'");

    operation->is_harmless = flag_of(members, MEMBER_HARMLESS);
    if (operation->is_harmless && (operation->is_at_most_once || operation->compensation.size > 0))
        return code_turn_reject(decide,
                                "a step with 'compensate' or 'atMostOnce' cannot be 'harmless'");

    TRY(commit_read(decide, members, operation));

    command->is_inline = (members->given & HAS(TYPE)) == 0;
    if (!command->is_inline)
        return type_check(decide, operation->type);
    if ((members->given & HAS(ARGUMENTS)) != 0 && !run_has_rules_2(&run->row))
        return code_turn_reject(decide, "a step without a type takes no 'arguments'");
    operation->type = code_spec_of(run->definition)->type;
    return PAWL_OK;
}

/* ---- other operations ---- */

static enum pawl_error until_read(struct decide *decide, struct bytes value, uint64_t *us_out)
{
    int64_t ms = 0;
    (void)value_integer(value, &ms);
    if (ms > (int64_t)((decide->context->now_us + DURATION_US_MAX) / 1000))
        return code_turn_reject(decide, "a sleep must end within 100 years");
    *us_out = ms > 0 ? (uint64_t)ms * 1000 : 0;
    return PAWL_OK;
}

/* Names of letters, digits and '_' that start with no digit, joined by dots. */
static bool is_path(struct bytes text)
{
    bool is_first = true;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
        if (!is_letter && (is_first || (c != '.' && (c < '0' || c > '9'))))
            return false;
        is_first = c == '.';
    }
    return !is_first && text.size <= NAME_BYTES_MAX;
}

static enum pawl_error correlation_check(struct decide *decide, struct bytes correlation)
{
    struct node_pairs pairs = node_pairs_of(correlation);
    if (pairs.left > CORRELATIONS_MAX)
        return code_turn_reject(decide, "a listen can correlate at most %d paths",
                                CORRELATIONS_MAX);

    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        const enum value_kind kind = value_kind_of(pair.value);
        if (!is_path(pair.key))
            return code_turn_reject(decide, "'%.*s' is not a path such as data.orderId",
                                    TEXT_OF(pair.key));
        if (kind == VALUE_NULL || kind >= VALUE_BINARY || pair.value.size > CONTROL_TEXT_BYTES_MAX)
            return code_turn_reject(decide,
                                    "the value of '%.*s' must be a short string, a number or a "
                                    "boolean",
                                    TEXT_OF(pair.key));
    }
    return PAWL_OK;
}

static enum pawl_error since_read(struct decide *decide, const struct members *members,
                                  struct code_operation *operation)
{
    const struct bytes since = text_of(members, MEMBER_SINCE);
    if ((members->given & HAS(SINCE)) == 0)
        return PAWL_OK;
    if (decide->context->level < LEVEL_MEANT_MESSAGES)
        return code_turn_reject(decide,
                                "'since' needs cluster version %d; finish the upgrade, and retry",
                                LEVEL_MEANT_MESSAGES);

    if (bytes_equal(since, BYTES_LITERAL("run")))
        operation->since = SINCE_RUN;
    else if (bytes_equal(since, BYTES_LITERAL("any")))
        operation->since = SINCE_ANY;
    else
        return code_turn_reject(decide, "'since' must be 'any' or 'run', not '%.*s'",
                                TEXT_OF(since));
    return PAWL_OK;
}

static enum pawl_error event_type_check(struct decide *decide, struct bytes type)
{
    if (type.size > 0 && type.size <= EVENT_TYPE_BYTES_MAX)
        return PAWL_OK;
    return code_turn_reject(decide, "the type of an event must have 1 to %d bytes",
                            EVENT_TYPE_BYTES_MAX);
}

/* The task checks the other arguments when it opens. */
static enum pawl_error form_check(struct decide *decide, struct bytes arguments)
{
    const struct bytes form = value_map_part(arguments, BYTES_LITERAL("form"));
    struct pawl_diag diag = {.text = "it is too large"};
    if (value_kind_of(arguments) != VALUE_MAP)
        return code_turn_reject(decide, "the arguments of a human task must be an object");

    const enum pawl_error error =
        form.size > 0 ? wf_form_schema_check(decide->arena, form, &diag) : PAWL_OK;
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return code_turn_reject(decide, "the form of a human task is invalid: %s", diag.text);
}

static enum pawl_error workflow_id_read(struct decide *decide, const struct members *members,
                                        struct bytes *id_out)
{
    *id_out = text_of(members, MEMBER_WORKFLOW_ID);
    if (workflow_id_is_valid(*id_out, decide->context->level))
        return PAWL_OK;
    return code_turn_reject(decide, "a workflow ID has 1 to %u bytes",
                            workflow_id_bytes_max(decide->context->level));
}

static enum pawl_error stop_read(struct decide *decide, const struct run *run,
                                 const struct members *members, struct code_command *command)
{
    int64_t id = 0;
    (void)value_integer(members->of[MEMBER_OPERATION], &id);
    if (!run_has_rules_2(&run->row))
        return code_turn_reject(decide, "the command 'stop' needs rules 2");
    if (id < 1 || id >= command->operation.id)
        return code_turn_reject(decide, "'operation' must be the ID of an earlier step");

    command->stopped_id = (uint32_t)id;
    command->operation.until_us = decide->context->now_us + command->operation.timeout_us;
    return PAWL_OK;
}

static enum pawl_error child_read(struct decide *decide, const struct run *run,
                                  const struct members *members, struct code_operation *operation)
{
    const struct bytes name = text_of(members, MEMBER_WORKFLOW);
    operation->type = name;
    operation->version = text_of(members, MEMBER_VERSION);
    operation->is_detached = flag_of(members, MEMBER_DETACH);
    TRY(commit_read(decide, members, operation));

    /* The two characters would let the name select another namespace or version. */
    if (!step_type_is_valid(name) || memchr(name.data, '/', name.size) != NULL ||
        memchr(name.data, ':', name.size) != NULL)
        return code_turn_reject(decide, "'%.*s' is not the name of a workflow", TEXT_OF(name));
    if (operation->version.size > 0 && !version_is_valid(operation->version))
        return code_turn_reject(decide, "'%.*s' is not a version such as 1.0.0",
                                TEXT_OF(operation->version));

    if ((members->given & HAS(WORKFLOW_ID)) == 0)
        return PAWL_OK;
    if (!run_has_rules_2(&run->row))
        return code_turn_reject(decide, "the 'workflowId' of a child needs rules 2");
    return workflow_id_read(decide, members, &operation->child_id);
}

static enum pawl_error labels_read(struct decide *decide, const struct members *members,
                                   struct code_command *command)
{
    struct code_operation *operation = &command->operation;
    operation->task = command_rules[command->kind].task;
    operation->source = utf8_cut(text_of(members, MEMBER_SOURCE), SOURCE_BYTES_MAX);
    operation->name = (members->given & HAS(NAME)) != 0
                          ? text_of(members, MEMBER_NAME)
                          : bytes_string(command_rules[command->kind].name);
    if (task_name_is_valid(operation->name))
        return PAWL_OK;
    return code_turn_reject(decide,
                            "the name '%.*s' must have 1 to %d bytes, no '/', no '~' and no "
                            "control characters",
                            TEXT_OF(operation->name), NAME_BYTES_MAX);
}

/* ---- answers and errors ---- */

void code_signal_name(const uint64_t sum[2], char text_out[SIGNAL_NAME_BYTES + 1])
{
    snprintf(text_out, SIGNAL_NAME_BYTES + 1, "%016" PRIx64 "%016" PRIx64, sum[0], sum[1]);
}

bool code_signal_parse(struct bytes text, uint64_t sum_out[2])
{
    static const char digits[] = "0123456789abcdef";
    sum_out[0] = sum_out[1] = 0;
    for (size_t i = 0; i < text.size && text.size == SIGNAL_NAME_BYTES; i++) {
        const char *digit = memchr(digits, text.data[i], sizeof digits - 1);
        if (digit == NULL)
            return false;
        sum_out[i / 16] = sum_out[i / 16] << 4 | (uint64_t)(digit - digits);
    }
    return text.size == SIGNAL_NAME_BYTES;
}

static enum pawl_error answer_read(struct decide *decide, const struct members *members,
                                   struct code_command *command)
{
    command->data = error_data_of(members->of[MEMBER_DATA], flag_of(members, MEMBER_DATA_OMITTED));

    if (command->kind == COMMAND_REJECT)
        command->value = utf8_cut(text_of(members, MEMBER_MESSAGE), CONTROL_TEXT_BYTES_MAX);
    if (!code_signal_parse(text_of(members, MEMBER_SIGNAL), command->signal))
        return code_turn_reject(decide, "'signal' must be the `signal` of an input");
    if (command->value.size > PUBLISH_BYTES_MAX)
        return code_turn_reject(decide, "a reply has %zu bytes; the limit is %zu",
                                command->value.size, PUBLISH_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error settlement_read(struct decide *decide, const struct run *run,
                                       const struct members *members, struct code_command *command)
{
    int64_t id = 0;
    (void)value_integer(members->of[MEMBER_OPERATION], &id);
    if (decide->context->level < LEVEL_OWN_SETTLEMENTS)
        return code_turn_reject(decide,
                                "'settle' needs cluster version %d; finish the upgrade, and retry",
                                LEVEL_OWN_SETTLEMENTS);
    if (id < 1 || id > run_code(&run->row)->operation_last)
        return code_turn_reject(decide, "'operation' must be the ID of an earlier step");

    command->settled_id = (uint32_t)id;
    command->effect = step_effect_parse(text_of(members, MEMBER_EFFECT));
    if (command->effect != EFFECT_UNSTATED)
        return PAWL_OK;
    return code_turn_reject(decide, "the effect must be 'done', 'none' or 'unknown', not '%.*s'",
                            TEXT_OF(text_of(members, MEMBER_EFFECT)));
}

static enum pawl_error own_read(struct decide *decide, const struct run *run,
                                const struct members *members, struct code_command *command)
{
    struct code_operation *operation = &command->operation;
    switch (command->kind) {
    case COMMAND_STEP:
        return step_read(decide, run, members, command);
    case COMMAND_SLEEP:
        return until_read(decide, members->of[MEMBER_UNTIL], &operation->until_us);
    case COMMAND_LISTEN:
        operation->correlation = members->of[MEMBER_CORRELATE];
        TRY(event_type_check(decide, operation->type));
        TRY(since_read(decide, members, operation));
        return correlation_check(decide, operation->correlation);
    case COMMAND_HUMAN:
        return form_check(decide, command->value);
    case COMMAND_CHILD:
        return child_read(decide, run, members, operation);
    case COMMAND_STOP:
        return stop_read(decide, run, members, command);
    case COMMAND_SIGNAL:
        TRY(workflow_id_read(decide, members, &operation->workflow_id));
        return event_type_check(decide, operation->type);
    case COMMAND_ATTRIBUTES:
        command->value = members->of[MEMBER_VALUES];
        return PAWL_OK;
    case COMMAND_SETTLE:
        return settlement_read(decide, run, members, command);
    case COMMAND_REPLY:
    case COMMAND_REJECT:
        return answer_read(decide, members, command);
    case COMMAND_FAIL:
        command->value =
            (members->given & HAS(ERROR)) != 0 ? members->of[MEMBER_ERROR] : value_empty_map;
        return PAWL_OK;
    case COMMAND_RETURN:
    case COMMAND_CONTINUE:
        command->undeliverable =
            utf8_cut(text_of(members, MEMBER_UNDELIVERABLE), CONTROL_TEXT_BYTES_MAX);
        command->losers = members->of[MEMBER_LOSERS];
        command->unread = utf8_cut(text_of(members, MEMBER_UNREAD), NAME_BYTES_MAX);
        return PAWL_OK;
    case COMMAND_COMPENSATE:
    case COMMAND_CANCEL:
    case COMMAND_COMMIT:
        break;
    }
    return PAWL_OK;
}

enum pawl_error code_command_read(struct decide *decide, const struct run *run, struct bytes event,
                                  struct code_command *command_out)
{
    struct members members;
    int64_t id = 0;
    *command_out = (struct code_command){.value = value_null};
    TRY(members_read(decide, event, &members));
    TRY(kind_find(decide, &members, &command_out->kind));

    if (value_integer(members.of[MEMBER_ID], &id) && (id < 1 || id > INT32_MAX))
        return code_turn_reject(decide, "the ID of an operation must be from 1 to %d", INT32_MAX);
    command_out->operation.id = (uint32_t)id;
    command_out->operation.type = text_of(&members, MEMBER_TYPE);

    if ((members.given & HAS(ARGUMENTS)) != 0)
        command_out->value = members.of[MEMBER_ARGUMENTS];
    if ((members.given & HAS(VALUE)) != 0)
        command_out->value = members.of[MEMBER_VALUE];

    TRY(labels_read(decide, &members, command_out));
    TRY(milliseconds_read(decide, members.of[MEMBER_TIMEOUT], "timeoutMs", 1,
                          &command_out->operation.timeout_us));
    TRY(own_read(decide, run, &members, command_out));

    command_out->operation.is_read = only_reads(run->definition, command_out);
    command_out->operation.may_fail =
        code_may_fail(run->definition, &command_out->operation, command_out->value);
    return PAWL_OK;
}

/* ---- permissions ---- */

static enum pawl_error permit(struct decide *decide, const struct run *run, enum verb verb,
                              struct bytes type)
{
    const struct credential_row *by = decide->context->by;
    const struct bytes space = run->row.namespace_name;
    struct pawl_diag diag;
    if (by == NULL || rights_allow(&by->rights, verb, space, type))
        return PAWL_OK;
    if (verb == VERB_CALL && rights_allow(&by->rights, VERB_SERVE, space, type))
        return PAWL_OK;

    (void)rights_refuse(by->name, verb, space, type, &diag);
    return code_turn_reject(decide, "%s", diag.text);
}

enum pawl_error code_serve_permit(struct decide *decide, const struct run *run)
{
    const struct credential_row *by = decide->context->by;
    const struct bytes space = run->row.namespace_name, type = code_spec_of(run->definition)->type;
    if (by == NULL || rights_allow(&by->rights, VERB_SERVE, space, type))
        return PAWL_OK;
    return rights_refuse(by->name, VERB_SERVE, space, type, &decide->decision->diag);
}

static enum pawl_error payload_check(struct decide *decide, const struct run *run,
                                     struct bytes value)
{
    const enum pawl_error error =
        wf_quota_payload(decide, run->row.namespace_name, "a value of the function", value);
    if (error != PAWL_E_QUOTA_PAYLOAD)
        return error;
    return code_turn_reject(decide, "%s", decide->decision->diag.text);
}

enum pawl_error code_command_permit(struct decide *decide, const struct run *run,
                                    const struct code_command *command)
{
    const struct code_operation *operation = &command->operation;
    const struct bytes none = {NULL, 0};
    if (command->kind != COMMAND_REJECT) /* its value is text */
        TRY(payload_check(decide, run, command->value));

    switch (operation->task) {
    case CODE_STEP:
        if (operation->compensation.size > 0)
            TRY(permit(decide, run, VERB_CALL, operation->compensation));
        return permit(decide, run, VERB_CALL, operation->type);
    case CODE_HUMAN:
        return permit(decide, run, VERB_CALL, BYTES_LITERAL("pawl.human"));
    case CODE_CHILD:
        return permit(decide, run, VERB_START, none);
    case CODE_SIGNAL:
        return permit(decide, run, VERB_SIGNAL, none);
    case CODE_LISTEN:
        return permit(decide, run, VERB_READ, none);
    default: /* whoever has deployed the definition has allowed its `calls` */
        return PAWL_OK;
    }
}
