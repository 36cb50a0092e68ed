#include "workflow/definition/clauses/policy.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/uri.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/problem.h"
#include "workflow/time/duration.h"

static bool has_expression(struct bytes node)
{
    struct bytes text;
    if (value_string(node, &text))
        return memmem(text.data, text.size, "${", 2) != NULL;
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        if (value_string(pair.value, &text) && memmem(text.data, text.size, "${", 2) != NULL)
            return true;
    return false;
}

/* What the language's schema wants of a duration, and running it would not. */
static enum pawl_error duration_check(const struct compile *compile, struct bytes node,
                                      const char *what)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    struct bytes text;
    int64_t amount;
    bool is_right = true;
    if (value_string(node, &text) && !text_is_expression(text)) {
        if (has_expression(node))
            return compile_fail(compile, node, PAWL_E_INVALID, REASON(EXPRESSION_NOT_ALLOWED),
                                "%s has an expression inside a string; use one expression for the "
                                "whole value, such as '${ \"PT\\(.n)S\" }'",
                                what);
        if (text.size > 0 && memchr(text.data, ',', text.size) != NULL)
            return compile_fail(compile, node, PAWL_E_INVALID, REASON(INVALID_DURATION),
                                "%s has a comma; write PT1.5S", what);
    }
    while (node_pair_next(&pairs, &pair)) {
        if (duration_has_unit(pair.key) &&
            (value_integer(pair.value, &amount) ||
             (value_string(pair.value, &text) && text_is_expression(text))))
            continue;
        is_right = false;
        if (duration_has_unit(pair.key))
            CHECK(compile,
                  compile_fail(compile, pair.value, PAWL_E_INVALID,
                               FINDING(compile, INVALID_DURATION, named_text("key", pair.key)),
                               "%s: '%.*s' must be a whole number or an expression", what,
                               TEXT_OF(pair.key)));
        else
            CHECK(compile, compile_fail(compile, pair.key_node, PAWL_E_INVALID,
                                        FINDING(compile, UNKNOWN_KEY, named_text("key", pair.key)),
                                        "%s has '%.*s', which is none of days, hours, minutes, "
                                        "seconds and milliseconds",
                                        what, TEXT_OF(pair.key)));
    }
    return is_right ? PAWL_OK : PAWL_E_INVALID;
}

enum pawl_error compile_duration(struct compile *compile, struct bytes node, const char *what,
                                 struct duration *duration_out)
{
    if (compile_is_new(compile))
        TRY(duration_check(compile, node, what));
    struct duration duration = {.is_given = true};
    const char *problem = "a negative duration";
    int64_t us = 0;
    struct bytes text;
    if (value_string(node, &text) && !has_expression(node) && !duration_is_iso(text)) {
        const char *unreadable = duration_parse(text, &us);
        if (unreadable != NULL)
            return compile_fail(
                compile, node, PAWL_E_INVALID,
                FINDING(compile, INVALID_DURATION, named_string("problem", unreadable)), "%s is %s",
                what, unreadable);
    }
    if (has_expression(node))
        TRY(compile_template(compile, node, PLACE_TASK, &duration.text));
    else if (!duration_read(node, &us, &problem) || us < 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_DURATION, named_string("problem", problem)),
                            "%s is %s", what, problem);
    duration.us = (uint64_t)us;
    *duration_out = duration;
    return PAWL_OK;
}

static enum pawl_error optional_duration(struct compile *compile, struct bytes map, const char *key,
                                         const char *what, struct duration *duration_out)
{
    struct bytes node;
    if (!node_get(map, key, &node))
        return PAWL_OK;
    return compile_duration(compile, node, what, duration_out);
}

/* Nothing was noted that explains why a map under `use` has no entry. */
static bool use_lacks(const struct compile *compile, struct bytes map, const char *what)
{
    struct bytes use;
    if (map.size > 0)
        return node_lacks(compile, map, bytes_of(NULL, 0));
    return node_get(compile->document, "use", &use)
               ? node_lacks(compile, use, bytes_string(what))
               : node_lacks(compile, compile->document, BYTES_LITERAL("use"));
}

enum pawl_error compile_use(const struct compile *compile, struct bytes use, const char *what,
                            struct bytes name_node, struct bytes *entry_out)
{
    struct bytes name;
    TRY(node_want_string(compile, name_node, what, &name));
    if (value_map_get(use, name, entry_out))
        return PAWL_OK;
    if (!use_lacks(compile, use, what))
        return PAWL_E_INVALID;
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    struct node_pairs pairs = node_pairs_of(use);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair))
        suggestion_offer(&suggestion, name, pair.key);
    return compile_fail(compile, name_node, PAWL_E_INVALID,
                        FINDING(compile, UNDEFINED_NAME, named_string("section", what),
                                named_text("name", name),
                                named_string("suggestion", suggestion.word)),
                        "use.%s has no '%.*s'%s", what, TEXT_OF(name), suggestion.text);
}

enum pawl_error compile_timeout(struct compile *compile, struct bytes node,
                                struct duration *duration_out)
{
    static const struct key_rule rules[] = {{"after", NULL}, {NULL, NULL}};
    struct bytes spec = node, after;
    if (value_kind_of(node) == VALUE_STRING)
        TRY(compile_use(compile, compile->timeouts, "timeouts", node, &spec));
    CHECK(compile, node_want_keys(compile, spec, "a timeout", rules));
    TRY(node_want(compile, spec, "a timeout", "after", &after));
    return compile_duration(compile, after, "the timeout", duration_out);
}

static enum pawl_error limit_read(struct compile *compile, struct bytes limit,
                                  struct retry_policy *policy)
{
    static const struct key_rule rules[] = {{"attempt", NULL}, {"duration", NULL}, {NULL, NULL}};
    static const struct key_rule attempt_rules[] = {
        {"count", NULL}, {"duration", NULL}, {NULL, NULL}};
    CHECK(compile, node_want_keys(compile, limit, "the limit of a retry", rules));
    CHECK(compile, optional_duration(compile, limit, "duration", "the retry's limit.duration",
                                     &policy->total_limit));
    struct bytes attempt, count_node;
    if (!node_get(limit, "attempt", &attempt))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, attempt, "the attempt limit of a retry", attempt_rules));
    CHECK(compile, optional_duration(compile, attempt, "duration",
                                     "the retry's limit.attempt.duration", &policy->attempt_limit));
    if (!node_get(attempt, "count", &count_node))
        return PAWL_OK;
    int64_t count;
    TRY(node_want_integer(compile, count_node, "the retry's limit.attempt.count", &count));
    if (count < 0 || count > 1000000)
        return compile_fail(compile, count_node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "count"),
                                    named_number("min", 0), named_number("max", 1000000)),
                            "the retry's limit.attempt.count must be from 0 to 1000000");
    policy->has_count = true;
    policy->count = (uint32_t)count;
    return PAWL_OK;
}

static bool number_of(struct bytes node, double *number_out)
{
    struct value_cursor cursor = value_cursor_of(node);
    struct value_head head;
    int64_t integer;
    if (value_integer(node, &integer)) {
        *number_out = (double)integer;
        return true;
    }
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_FLOAT)
        return false;
    *number_out = head.real;
    return true;
}

static enum pawl_error exponential_read(struct compile *compile, struct bytes node,
                                        struct retry_policy *policy)
{
    static const struct key_rule rules[] = {{"factor", NULL}, {"maxDelay", NULL}, {NULL, NULL}};
    struct bytes factor;
    CHECK(compile, node_want_keys(compile, node, "an exponential backoff", rules));
    CHECK(compile, optional_duration(compile, node, "maxDelay", "the backoff's maxDelay",
                                     &policy->delay_max));
    if (!node_get(node, "factor", &factor))
        return PAWL_OK;
    if (!number_of(factor, &policy->factor) || !(policy->factor >= 1 && policy->factor <= 100))
        return compile_fail(compile, factor, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "factor"),
                                    named_number("min", 1), named_number("max", 100)),
                            "the backoff's factor must be a number from 1 to 100");
    return PAWL_OK;
}

static enum pawl_error backoff_read(struct compile *compile, struct bytes node,
                                    struct retry_policy *policy)
{
    static const struct key_rule rules[] = {
        {"constant", NULL}, {"linear", NULL}, {"exponential", NULL}, {NULL, NULL}};
    static const struct key_rule none[] = {{NULL, NULL}};
    TRY(node_want_keys(compile, node, "a backoff", rules));
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair = {.key = {NULL, 0}};
    if (pairs.left != 1 || !node_pair_next(&pairs, &pair))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "backoff")),
                            "a backoff must be exactly one of constant, linear and exponential");
    if (bytes_equal(pair.key, BYTES_LITERAL("exponential"))) {
        policy->backoff = BACKOFF_EXPONENTIAL;
        return exponential_read(compile, pair.value, policy);
    }
    bool is_linear = bytes_equal(pair.key, BYTES_LITERAL("linear"));
    policy->backoff = is_linear ? BACKOFF_LINEAR : BACKOFF_CONSTANT;
    return node_want_keys(compile, pair.value, "a constant or linear backoff", none);
}

static enum pawl_error jitter_read(struct compile *compile, struct bytes node,
                                   struct retry_policy *policy)
{
    static const struct key_rule rules[] = {{"from", NULL}, {"to", NULL}, {NULL, NULL}};
    struct bytes from, to;
    CHECK(compile, node_want_keys(compile, node, "a jitter", rules));
    TRY(node_want(compile, node, "a jitter", "from", &from));
    TRY(node_want(compile, node, "a jitter", "to", &to));
    CHECK(compile, compile_duration(compile, from, "the jitter's from", &policy->jitter_from));
    TRY(compile_duration(compile, to, "the jitter's to", &policy->jitter_to));
    const bool is_known = policy->jitter_from.text == NULL && policy->jitter_to.text == NULL;
    if (is_known && policy->jitter_from.us > policy->jitter_to.us && compile_is_new(compile))
        return compile_fail(compile, to, PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "to"),
                                    named_string("otherKey", "from")),
                            "the jitter's to is less than its from");
    return PAWL_OK;
}

static enum pawl_error retry_conditions(struct compile *compile, struct bytes node,
                                        struct retry_policy *policy)
{
    struct bytes part;
    if (node_get(node, "when", &part))
        CHECK(compile, compile_error_condition(compile, part, "the retry's when", &policy->when));
    if (node_get(node, "exceptWhen", &part))
        TRY(compile_error_condition(compile, part, "the retry's exceptWhen", &policy->except_when));
    return PAWL_OK;
}

enum pawl_error compile_retry(struct compile *compile, struct bytes node,
                              const struct retry_policy **policy_out)
{
    static const struct key_rule rules[] = {
        {"when", NULL},  {"exceptWhen", NULL}, {"delay", NULL}, {"backoff", NULL},
        {"limit", NULL}, {"jitter", NULL},     {NULL, NULL}};
    struct bytes spec = node, part;
    if (value_kind_of(node) == VALUE_STRING)
        TRY(compile_use(compile, compile->retries, "retries", node, &spec));
    struct retry_policy *policy = ARENA_NEW(compile->arena, struct retry_policy);
    const size_t error_count = compile->findings != NULL ? compile->findings->error_count : 0;
    policy->factor = 2;
    CHECK(compile, node_want_keys(compile, spec, "a retry policy", rules));
    CHECK(compile, retry_conditions(compile, spec, policy));
    CHECK(compile, optional_duration(compile, spec, "delay", "the retry's delay", &policy->delay));
    if (node_get(spec, "backoff", &part))
        CHECK(compile, backoff_read(compile, part, policy));
    if (node_get(spec, "limit", &part))
        CHECK(compile, limit_read(compile, part, policy));
    if (node_get(spec, "jitter", &part))
        CHECK(compile, jitter_read(compile, part, policy));
    const bool is_right =
        compile->findings == NULL || compile->findings->error_count == error_count;
    if (is_right && !policy->has_count && !policy->total_limit.is_given)
        TRY(compile_warn(compile, spec, REASON(UNLIMITED_RETRY),
                         "this retry policy has neither limit.attempt.count nor limit.duration: it "
                         "retries forever"));
    *policy_out = policy;
    return PAWL_OK;
}

static enum pawl_error error_field(struct compile *compile, struct bytes spec, const char *key,
                                   const struct template **out)
{
    struct bytes node;
    if (!node_get(spec, key, &node))
        return PAWL_OK;
    return compile_template(compile, node, PLACE_TASK, out);
}

static enum pawl_error error_words(struct compile *compile, struct bytes spec, const char *key,
                                   const struct template **out)
{
    struct bytes text;
    TRY(error_field(compile, spec, key, out));
    const struct template *words = *out;
    if (words == NULL || words->kind != TEMPLATE_VALUE ||
        value_kind_of(words->value) == VALUE_NULL || !compile_is_new(compile))
        return PAWL_OK;
    return node_want_string(compile, words->value, "the title or detail of an error", &text);
}

static enum pawl_error type_spelling_check(struct compile *compile, struct bytes node,
                                           struct bytes type)
{
    struct suggestion suggestion;
    if (!problem_is_misspelt(problem_type_canonical(type), &suggestion))
        return PAWL_OK;
    return compile_warn(compile, node,
                        FINDING(compile, UNKNOWN_ERROR_TYPE, named_text("type", type)),
                        "'%.*s' is not a standard error type%s", TEXT_OF(type), suggestion.text);
}

/* Returns true for `/errors/stock` or `urn:shop:stock`. A single word is a URI reference too, but
 * is more likely a misspelt standard type. */
static bool is_uri_reference(struct bytes text)
{
    bool has_separator = false;

    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] <= ' ')
            return false;
        has_separator |= text.data[i] == '/' || text.data[i] == ':';
    }
    return has_separator;
}

/* A URI, or the last word of one of the language's own. */
static enum pawl_error error_type_check(struct compile *compile, struct bytes node)
{
    struct bytes text, title;
    int64_t status;
    TRY(node_want_string(compile, node, "the type of an error", &text));
    if (text_is_expression(text))
        return PAWL_OK;
    if (uri_has_scheme(text))
        return type_spelling_check(compile, node, text);
    if (is_uri_reference(text))
        return PAWL_OK;
    const struct bytes type = problem_type_canonical(text);
    if (problem_standard(type, &status, &title))
        return compile_warn(compile, node,
                            FINDING(compile, SHORT_ERROR_TYPE, named_text("type", type)),
                            "other engines require the full type here: %.*s", TEXT_OF(type));
    return compile_fail(
        compile, node, PAWL_E_INVALID, FINDING(compile, INVALID_URI, named_string("key", "type")),
        "the type of an error must be a URI, like https://example.com/errors/stock");
}

/* What the language's schema wants of an error, and running it would not. */
static enum pawl_error error_check(struct compile *compile, struct bytes spec)
{
    static const char *const texts[] = {"title", "detail", "instance"};
    struct bytes node, text;
    int64_t status;
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (node_get(spec, texts[i], &node))
            CHECK(compile,
                  node_want_string(compile, node, "the title or detail of an error", &text));
    if (node_get(spec, "instance", &node) && value_string(node, &text) && text.size > 0 &&
        text.data[0] != '/' && !text_is_expression(text))
        CHECK(compile,
              compile_fail(compile, node, PAWL_E_INVALID,
                           FINDING(compile, INVALID_VALUE, named_string("key", "instance")),
                           "the instance of an error must be a pointer to a task, like "
                           "/do/0/pay"));
    if (node_get(spec, "status", &node) && !(value_string(node, &text) && text_is_expression(text)))
        CHECK(compile, node_want_integer(compile, node, "the status of an error", &status));
    return node_get(spec, "type", &node) ? error_type_check(compile, node) : PAWL_OK;
}

enum pawl_error compile_error(struct compile *compile, struct bytes node,
                              const struct error_spec **error_out)
{
    static const struct key_rule rules[] = {{"type", NULL},   {"status", NULL},   {"title", NULL},
                                            {"detail", NULL}, {"instance", NULL}, {"data", NULL},
                                            {NULL, NULL}};
    struct bytes spec = node, part;
    if (value_kind_of(node) == VALUE_STRING)
        TRY(compile_use(compile, compile->errors, "errors", node, &spec));
    struct error_spec *error = ARENA_NEW(compile->arena, struct error_spec);
    CHECK(compile, node_want_keys(compile, spec, "an error", rules));
    CHECK(compile, node_want(compile, spec, "an error", "type", &part));
    CHECK(compile, node_want(compile, spec, "an error", "status", &part));
    if (compile_is_new(compile))
        CHECK(compile, error_check(compile, spec));
    CHECK(compile, error_field(compile, spec, "type", &error->type));
    CHECK(compile, error_field(compile, spec, "status", &error->status));
    CHECK(compile, error_words(compile, spec, "title", &error->title));
    CHECK(compile, error_words(compile, spec, "detail", &error->detail));
    CHECK(compile, error_words(compile, spec, "instance", &error->instance));
    CHECK(compile, error_field(compile, spec, "data", &error->data));
    *error_out = error;
    int64_t status;
    if (error->status != NULL && error->status->kind == TEMPLATE_VALUE)
        CHECK(compile,
              node_want_integer(compile, error->status->value, "the status of an error", &status));
    struct bytes type;
    if (error->type != NULL && error->type->kind == TEMPLATE_VALUE)
        TRY(node_want_string(compile, error->type->value, "the type of an error", &type));
    return PAWL_OK;
}

static enum pawl_error filter_text(struct compile *compile, struct bytes with, const char *key,
                                   struct bytes *text_out)
{
    struct bytes node;
    if (!node_get(with, key, &node))
        return PAWL_OK;
    TRY(node_want_string(compile, node, "a field of an error filter", text_out));
    if (!compile_is_new(compile))
        return PAWL_OK;
    if (text_is_expression(*text_out))
        return compile_warn(compile, node, REASON(EXPRESSION_IN_ERROR_FILTER),
                            "an error filter is compared literally, so this expression is not "
                            "evaluated; use 'when'");
    return strcmp(key, "type") == 0 ? type_spelling_check(compile, node, *text_out) : PAWL_OK;
}

enum pawl_error compile_error_filter(struct compile *compile, struct bytes node,
                                     struct error_filter *filter_out)
{
    static const struct key_rule rules[] = {{"with", NULL}, {NULL, NULL}};
    static const struct key_rule with_rules[] = {
        {"type", NULL},   {"status", NULL},  {"instance", NULL}, {"title", NULL},
        {"detail", NULL}, {"details", NULL}, {NULL, NULL}};
    struct bytes with, status;
    CHECK(compile, node_want_keys(compile, node, "catch.errors", rules));
    if (!node_get(node, "with", &with))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, with, "an error filter", with_rules));
    struct node_pairs fields = node_pairs_of(with);
    if (fields.left == 0 && compile_is_new(compile))
        return compile_fail(compile, with, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "with")),
                            "the error filter is empty; omit 'with' to catch every error");
    CHECK(compile, filter_text(compile, with, "type", &filter_out->type));
    CHECK(compile, filter_text(compile, with, "instance", &filter_out->instance));
    CHECK(compile, filter_text(compile, with, "title", &filter_out->title));
    CHECK(compile, filter_text(compile, with, "details", &filter_out->detail));
    CHECK(compile, filter_text(compile, with, "detail", &filter_out->detail));
    filter_out->type = problem_type_canonical(filter_out->type);
    if (!node_get(with, "status", &status))
        return PAWL_OK;
    filter_out->has_status = true;
    return node_want_integer(compile, status, "the status of an error filter", &filter_out->status);
}
