#include "programs/common/rules/rule.h"

#include "programs/common/rules/numbers.h"
#include "programs/common/rules/template.h"
#include "programs/common/shell/arguments.h"
#include "proto/base/limits.h"
#include "runtime/log.h"
#include "workflow/definition/read/template.h"

enum { WAIT_MS_DEFAULT = 30000, WAIT_MS_MAX = 3600000, AWAIT_MS_MAX = 60000 };

struct reading {
    const struct rule_source *source;
    struct template_context context;
};

static bool has_expression(struct bytes node)
{
    struct bytes text;
    size_t begin, end;
    return value_string(node, &text) && text_expression_find(text, 0, &begin, &end);
}

/* `workflowId: .id` would give every message the same ID. */
static enum pawl_error name_check(const struct document *document, struct bytes node,
                                  const char *key)
{
    const char *text;
    if (has_expression(node))
        return PAWL_OK;
    TRY(document_text(document, node, key, &text));
    if (text[0] == '.' || text[0] == '$')
        return document_fail(document, node, "write the expression in '%s' as ${ %.100s }", key,
                             text);
    return PAWL_OK;
}

static enum string_use use_of(const char *key)
{
    for (const char *const *name = NAMES("workflowId", "requestId", "id"); *name != NULL; name++)
        if (strcmp(key, *name) == 0)
            return USE_KEY;
    for (const char *const *name = NAMES("definition", "version", "reply", "split"); *name != NULL;
         name++)
        if (strcmp(key, *name) == 0)
            return USE_REQUIRED;
    return USE_DATA;
}

/* Appends a term for the value of a key. */
static enum pawl_error term_append(const struct reading *reading, const char *key,
                                   struct bytes node, struct buffer *code)
{
    struct template_context context = reading->context;
    context.string.key = key;
    context.string.use = use_of(key);
    return template_append(&context, node, code);
}

/* Appends `+ {KEY: VALUE}` for each of `keys` that the map has. A name can be a number. */
static enum pawl_error members_append(const struct reading *reading, struct bytes map,
                                      const char *const *keys, bool are_names, struct buffer *code)
{
    const struct document *document = reading->context.document;
    for (; *keys != NULL; keys++) {
        const struct bytes node = value_member(map, *keys);
        struct bytes text = {0};
        if (node.size == 0)
            continue;
        (void)value_string(node, &text);
        if (are_names || bytes_have_prefix(text, BYTES_LITERAL(".")))
            TRY(name_check(document, node, *keys));
        code_append(code, " + {");
        code_append(code, *keys);
        code_append(code, ": (");
        TRY(term_append(reading, *keys, node, code));
        code_append(code, are_names ? " | if type == \"number\" then tostring else . end)}" : ")}");
    }
    return PAWL_OK;
}

static enum pawl_error policies_read(const struct document *document, struct bytes node,
                                     struct in_rule *rule)
{
    static const enum pawl_on_reuse reuses[] = {PAWL_REUSE_ALLOW, PAWL_REUSE_ALLOW_IF_FAILED,
                                                PAWL_REUSE_REJECT};
    unsigned on_conflict, on_reuse;
    TRY(document_choice(document, node, "onConflict",
                        NAMES("fail", "use-existing", "terminate", "queue"), &on_conflict));
    TRY(document_choice(document, node, "onReuse", NAMES("allow", "allow-if-failed", "reject"),
                        &on_reuse));
    rule->on_conflict = (enum pawl_on_conflict)on_conflict;
    rule->on_reuse = reuses[on_reuse];
    if (rule->on_conflict == PAWL_CONFLICT_QUEUE && rule->on_reuse != PAWL_REUSE_ALLOW)
        return document_fail(document, node,
                             "'onConflict: queue' reuses the workflow ID; remove 'onReuse'");

    /* A start that queues or terminates is meant to follow another run. */
    if (value_member(node, "workflowId").size == 0 || value_member(node, "onReuse").size > 0 ||
        rule->on_conflict == PAWL_CONFLICT_QUEUE || rule->on_conflict == PAWL_CONFLICT_TERMINATE)
        return PAWL_OK;
    rule->on_reuse = PAWL_REUSE_UNSTATED;
    return document_fail_check(document, node_key(node, "workflowId"),
                               "a start with 'workflowId' needs 'onReuse'; write 'onReuse: reject' "
                               "if an ID may run only once, or 'onReuse: allow' if it may run "
                               "again after it has finished");
}

static enum pawl_error start_read(const struct reading *reading, struct bytes node,
                                  struct in_rule *rule, struct buffer *code)
{
    const struct document *document = reading->context.document;
    TRY(document_keys(document, node, "'start'",
                      NAMES("definition", "version", "workflowId", "input", "attributes",
                            "onConflict", "onReuse", "requestId")));
    TRY(document_require(document, node, "'start'", "definition"));
    rule->can_start = true;
    rule->is_definition_fixed = !has_expression(value_member(node, "definition")) &&
                                !has_expression(value_member(node, "version"));
    code_append(code, value_member(node, "input").size > 0 ? "{}" : "{input: .}");
    TRY(members_append(reading, node, NAMES("definition", "version", "workflowId"), true, code));
    TRY(members_append(reading, node, NAMES("input", "attributes"), false, code));
    return policies_read(document, node, rule);
}

static enum pawl_error ttl_read(const struct document *document, struct bytes node,
                                uint64_t *ms_out)
{
    struct pawl_diag diag = {0};
    const char *text;
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_text(document, node, "ttl", &text));
    if (cli_duration(text, ms_out, &diag) != PAWL_OK)
        return document_fail(document, node, "invalid ttl: %s", diag.text);
    if (*ms_out == 0 || *ms_out > EVENT_KEPT_MS_MAX)
        return document_fail(document, node, "'ttl' must be from 1ms to 7d");
    return PAWL_OK;
}

static enum pawl_error wait_read(const struct document *document, struct bytes node,
                                 uint64_t *ms_out)
{
    const char *text;
    *ms_out = WAIT_MS_DEFAULT;
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_text(document, node, "wait", &text));
    *ms_out = 0;
    if (strcmp(text, "0") == 0 || strcmp(text, "0s") == 0 ||
        (cli_duration(text, ms_out, NULL) == PAWL_OK && *ms_out <= WAIT_MS_MAX))
        return PAWL_OK;
    return document_fail(document, node, "'wait' must be a duration from 0s to 1h, such as 5m");
}

static bool reads_query(const struct rule_string *string)
{
    for (size_t i = 0; i < string->count; i++)
        if (expression_reads_member(string->expressions[i], VARIABLE_MESSAGE,
                                    BYTES_LITERAL("query")))
            return true;
    return false;
}

static enum pawl_error request_id_read(const struct reading *reading, struct bytes action,
                                       struct in_rule *rule, struct buffer *code)
{
    const struct document *document = reading->context.document;
    const struct bytes node = value_member(action, "requestId");
    if (node.size > 0 && !has_expression(node))
        return document_fail(document, node,
                             "'requestId' needs an expression, such as ${ .id }; otherwise only "
                             "one %s would take effect",
                             reading->source->noun);
    TRY(members_append(reading, action, NAMES("requestId"), true, code));

    const struct rule_program *program = reading->context.program;
    rule->has_request_id = node.size > 0;
    if (rule->has_request_id)
        rule->is_identified_by_query = reads_query(&program->strings[program->string_count - 1]);
    return PAWL_OK;
}

/* The `start` of a signal. Its input defaults to null, because the message is the event's data. */
static enum pawl_error signal_start_read(const struct reading *reading, struct bytes node,
                                         struct in_rule *rule, struct buffer *code)
{
    const struct document *document = reading->context.document;
    TRY(document_keys(document, node, "the 'start' of a signal",
                      NAMES("definition", "version", "input")));
    TRY(document_require(document, node, "the 'start' of a signal", "definition"));
    rule->can_start = true;
    rule->is_definition_fixed = !has_expression(value_member(node, "definition")) &&
                                !has_expression(value_member(node, "version"));
    TRY(members_append(reading, node, NAMES("definition", "version"), true, code));
    return members_append(reading, node, NAMES("input"), false, code);
}

static enum pawl_error event_read(const struct reading *reading, struct bytes node,
                                  struct in_rule *rule, struct buffer *code)
{
    const struct document *document = reading->context.document;
    const bool is_signal = rule->action == ACTION_SIGNAL;
    const bool can_wait = reading->source->can_signals_wait;
    TRY(document_keys(document, node, is_signal ? "'signal'" : "'event'",
                      NAMES("type", "source", "id", "subject", "data", "requestId",
                            is_signal ? "workflowId" : "ttl",
                            !is_signal ? NULL
                            : can_wait ? "wait"
                                       : "start",
                            can_wait ? "start" : NULL)));
    const struct bytes start = value_member(node, "start");
    if (start.size > 0 && value_member(node, "wait").size > 0)
        return document_fail(document, start, "a signal with 'start' has no 'wait'; remove one");
    if (is_signal) {
        TRY(document_require(document, node, "'signal'", "workflowId"));
        TRY(wait_read(document, value_member(node, "wait"), &rule->wait_ms));
    }
    TRY(ttl_read(document, value_member(node, "ttl"), &rule->ttl_ms));
    code_append(code, "{event: ((");
    code_append(code, reading->source->event_defaults);
    code_append(code, " + $event + (if $event.data_base64 then {} else {data: .} end)");
    if (value_member(node, "data").size > 0)
        code_append(code, " | del(.data_base64, .datacontenttype)");
    code_append(code, ")");
    TRY(members_append(reading, node, NAMES("type", "source", "id", "subject"), true, code));
    TRY(members_append(reading, node, NAMES("data"), false, code));
    code_append(code, ")}");
    if (start.size > 0)
        TRY(signal_start_read(reading, start, rule, code));
    return members_append(reading, node, NAMES("workflowId"), true, code);
}

static enum pawl_error reply_read(const struct reading *reading, struct bytes node,
                                  struct buffer *code)
{
    struct bytes text;
    if (value_string(node, &text) && bytes_have_prefix(text, BYTES_LITERAL(".")))
        TRY(name_check(reading->context.document, node, "reply"));
    code_append(code, "{input: (");
    TRY(term_append(reading, "reply", node, code));
    code_append(code, " | if . == null then error(\"reply is null\") else . end)}");
    return PAWL_OK;
}

static enum pawl_error action_read(const struct reading *reading, struct bytes entry,
                                   struct in_rule *rule)
{
    const struct document *document = reading->context.document;
    static const char *const keys[] = {
        [ACTION_START] = "start", [ACTION_SIGNAL] = "signal", [ACTION_EVENT] = "event"};
    struct buffer code = {0};
    rule->is_reply = value_member(entry, "reply").size > 0;
    unsigned count = rule->is_reply;
    for (unsigned i = 0; i < sizeof keys / sizeof *keys; i++) {
        if (value_member(entry, keys[i]).size == 0)
            continue;
        rule->action = (enum rule_action)i;
        count++;
    }
    if (count != 1)
        return document_fail(document, entry,
                             "a rule needs exactly one of 'start', 'signal' and 'event'%s",
                             reading->source->can_reply ? ", or a 'reply' instead" : "");
    const struct bytes node = value_member(entry, rule->is_reply ? "reply" : keys[rule->action]);
    enum pawl_error error = rule->is_reply                 ? reply_read(reading, node, &code)
                            : rule->action == ACTION_START ? start_read(reading, node, rule, &code)
                                                           : event_read(reading, node, rule, &code);
    if (error == PAWL_OK && !rule->is_reply)
        error = request_id_read(reading, node, rule, &code);
    if (error == PAWL_OK)
        error = template_compile_whole(&reading->context, node, &code);
    rule->arguments = reading->context.program;
    buffer_done(&code);
    return error;
}

static enum pawl_error condition_read(const struct reading *reading, struct bytes node,
                                      struct in_rule *rule)
{
    const struct document *document = reading->context.document;
    struct bytes text;
    if (node.size == 0)
        return PAWL_OK;
    if (!value_string(node, &text))
        return document_fail(document, node, "'if' must be an expression, such as ${ .paid }");

    const struct bytes number = numbers_long_literal_find(text);
    if (number.size > 0)
        log_print(
            "warn",
            "the number %.*s in a rule's 'if' has more digits than a double keeps, so it also "
            "equals its neighbours; to compare an ID, write it in quotes",
            (int)number.size, (const char *)number.data);
    return template_compile(&reading->context, node, text_expression(text), &rule->condition);
}

static enum pawl_error state_add(const struct document *document, struct bytes node,
                                 struct in_rule *rule)
{
    static const char *const names[] = {[TARGET_MISSING] = "missing",
                                        [TARGET_FINISHED] = "finished",
                                        [TARGET_EXISTING] = "existing"};
    struct bytes text = {0};
    (void)value_string(node, &text);
    for (size_t state = 0; state < TARGET_STATE_COUNT; state++) {
        const bool is_possible = state == TARGET_EXISTING
                                     ? rule->action == ACTION_START && rule->can_start
                                     : rule->action == ACTION_SIGNAL && !rule->can_start;
        if (is_possible && bytes_equal(text, bytes_string(names[state]))) {
            rule->acknowledges[state] = true;
            return PAWL_OK;
        }
    }
    return document_fail(document, node,
                         "'acknowledge' can list 'missing' and 'finished' for a signal without "
                         "'start', and 'existing' for a start");
}

static enum pawl_error acknowledge_read(const struct document *document, struct bytes node,
                                        struct in_rule *rule)
{
    if (value_kind_of(node) != VALUE_ARRAY)
        return node.size > 0 ? state_add(document, node, rule) : PAWL_OK;
    for (struct node_elements all = node_elements_of(node); node_element_next(&all, &node);)
        TRY(state_add(document, node, rule));
    return PAWL_OK;
}

static enum pawl_error split_read(const struct reading *reading, struct bytes node,
                                  struct in_rule *rule)
{
    const struct document *document = reading->context.document;
    struct bytes text;
    if (node.size == 0)
        return PAWL_OK;
    if (!value_string(node, &text) || !text_is_expression(text))
        return document_fail(document, node,
                             "'split' must be an expression for a list, such as ${ .events }");
    if (rule->is_reply)
        return document_fail(document, node, "a rule with 'reply' has no 'split'");

    struct reading own = *reading;
    own.context.program = ARENA_NEW(document->arena, struct rule_program);
    own.context.string.can_split = false;
    if (own.context.program == NULL)
        return PAWL_E_NO_MEMORY;

    /* The code has the expression itself in place of its term; see rule_items_evaluate. */
    const struct bytes list = text_expression(text);
    struct buffer code = {0};
    enum pawl_error error = term_append(&own, "split", node, &code);
    buffer_reset(&code);
    code_append(&code, "[");
    buffer_append(&code, list.data, list.size);
    code_append(&code, "\n] | if length == 1 and (.[0] | type) == \"array\" then .[0][] else "
                       "error(\"'split' must give one list, as in ${ .events }\") end");
    if (error == PAWL_OK)
        error = template_compile_whole(&own.context, node, &code);
    buffer_done(&code);
    TRY(error);

    rule->items = own.context.program;
    rule->is_identified_by_query |= reads_query(rule->items->strings);
    return PAWL_OK;
}

static enum pawl_error await_read(const struct document *document, struct bytes node,
                                  struct in_rule *rule)
{
    const char *text;
    uint64_t ms = 0;
    if (node.size == 0)
        return PAWL_OK;
    if (value_kind_of(node) != VALUE_STRING ||
        document_text(document, node, "await", &text) != PAWL_OK ||
        cli_duration(text, &ms, NULL) != PAWL_OK || ms == 0 || ms > AWAIT_MS_MAX)
        return document_fail(document, node, "'await' must be a duration of up to 1m, such as 10s");
    if (rule->action != ACTION_START || rule->is_reply || rule->items != NULL)
        return document_fail(document, node, "'await' needs a 'start' without 'split'");
    if (rule->acknowledges[TARGET_EXISTING])
        return document_fail(document, node,
                             "an acknowledged delivery has no result; replace 'acknowledge' with "
                             "'onConflict: use-existing'");
    rule->await_ms = (uint32_t)ms;
    return PAWL_OK;
}

enum pawl_error rule_read(const struct rule_source *source, const struct document *document,
                          struct bytes entry, struct in_rule *rule_out)
{
    const struct reading reading = {source,
                                    {.document = document,
                                     .variable = source->noun,
                                     .program = ARENA_NEW(document->arena, struct rule_program),
                                     .string.can_split = source->can_split}};
    if (reading.context.program == NULL)
        return PAWL_E_NO_MEMORY;
    *rule_out = (struct in_rule){0};
    TRY(condition_read(&reading, value_member(entry, "if"), rule_out));
    TRY(action_read(&reading, entry, rule_out));
    TRY(acknowledge_read(document, value_member(entry, "acknowledge"), rule_out));
    TRY(split_read(&reading, value_member(entry, "split"), rule_out));
    return await_read(document, value_member(entry, "await"), rule_out);
}
