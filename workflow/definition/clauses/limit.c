#include "workflow/definition/clauses/limit.h"

#include <stdio.h>

#include "proto/base/arena_take.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/problem.h"
#include "workflow/time/duration.h"

enum {
    COUNT_MAX = 1000000,
    ERRORS_MAX = 16,
    BURSTS_A_SECOND = 10, /* of a rate, if nothing else is said */
    HASH_DIGITS = 16,
};
#define SECOND_US  ((uint64_t)1000000)
#define WINDOW_US  (30 * SECOND_US)
#define WAIT_US    (10 * SECOND_US)
#define PERIOD_MAX (86400 * SECOND_US)

static const struct key_rule whole_keys[] = {{"running", NULL}, {"rate", NULL}, {"burst", NULL},
                                             {"breaker", NULL}, {"key", NULL},  {"each", NULL},
                                             {"keys", NULL},    {NULL, NULL}};
static const struct key_rule each_keys[] = {
    {"running", NULL}, {"rate", NULL}, {"burst", NULL}, {"breaker", NULL}, {NULL, NULL}};
static const struct key_rule exception_keys[] = {{"running", NULL}, {"rate", NULL},
                                                 {"burst", NULL},   {"breaker", NULL},
                                                 {"weight", NULL},  {NULL, NULL}};

static const char steps_only[] = "a limit on runs only counts them; limit their steps instead";
static const struct key_rule run_whole_keys[] = {
    {"running", NULL},    {"key", NULL},           {"each", NULL}, {"keys", NULL},
    {"rate", steps_only}, {"breaker", steps_only}, {NULL, NULL}};
static const struct key_rule run_each_keys[] = {{"running", NULL},
                                                {"runningFrom", NULL},
                                                {"rate", steps_only},
                                                {"breaker", steps_only},
                                                {NULL, NULL}};
static const struct key_rule run_exception_keys[] = {
    {"running", NULL}, {"weight", NULL}, {NULL, NULL}};

/* What a limit counts. */
struct subject {
    const char *name, *source;
    const struct key_rule *whole_keys, *each_keys, *exception_keys;
};
static const struct subject steps = {"the limits of a step type", "the arguments of a step",
                                     whole_keys, each_keys, exception_keys};
static const struct subject runs = {"a limit on runs", "the input of a run", run_whole_keys,
                                    run_each_keys, run_exception_keys};

/* ---- numbers and spans ---- */

enum pawl_error limit_count_read(const struct compile *compile, struct bytes node, const char *what,
                                 int64_t max, uint32_t *count_out)
{
    int64_t count;
    TRY(node_want_integer(compile, node, what, &count));
    if (count < 1 || count > max)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_number("min", 1),
                                    named_number("max", (uint64_t)max)),
                            "%s must be a number from 1 to %lld", what, (long long)max);
    *count_out = (uint32_t)count;
    return PAWL_OK;
}

bool limit_number_take(struct bytes *text, uint32_t *number_out)
{
    uint64_t number = 0;
    size_t i = 0;
    for (; i < text->size && text->data[i] >= '0' && text->data[i] <= '9'; i++)
        if ((number = number * 10 + (uint64_t)(text->data[i] - '0')) > COUNT_MAX)
            return false;
    *text = bytes_of(text->data + i, text->size - i);
    *number_out = (uint32_t)number;
    return i > 0 && number > 0;
}

/* "30s", or as the language has it: "PT30S", {seconds: 30}. */
static enum pawl_error span_read(const struct compile *compile, struct bytes node, const char *what,
                                 uint64_t *us_out)
{
    const char *problem;
    int64_t us = 0;
    if (!duration_read(node, &us, &problem) || us <= 0 || (uint64_t)us > PERIOD_MAX)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(INVALID_DURATION),
                            "%s must be a duration of up to a day, such as 30s, 5m or PT30S", what);
    *us_out = (uint64_t)us;
    return PAWL_OK;
}

enum pawl_error limit_rate_read(const struct compile *compile, struct bytes node,
                                struct gate_rule *rule)
{
    struct bytes text = {NULL, 0};
    uint32_t count = 0;
    int64_t us = 0;
    const bool has_slash = value_string(node, &text) && limit_number_take(&text, &count) &&
                           text.size > 1 && text.data[0] == '/';
    if (has_slash)
        text = bytes_of(text.data + 1, text.size - 1);
    if (!has_slash || duration_parse_period(text, &us) != NULL || us < 1000 ||
        (uint64_t)us > PERIOD_MAX)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "rate")),
                            "a rate must have the form 100/s, 5/m or 1/10s");
    rule->rate_us = (uint64_t)us;
    rule->rate = count;
    const uint64_t burst = count * SECOND_US / rule->rate_us / BURSTS_A_SECOND;
    rule->burst = burst > 1 ? (uint32_t)burst : 1;
    return PAWL_OK;
}

/* ---- breakers ---- */

/* "50%", or 5 */
static enum pawl_error failures_read(const struct compile *compile, struct bytes node,
                                     struct breaker_rule *rule)
{
    struct bytes text;
    if (!value_string(node, &text))
        return limit_count_read(compile, node, "the failures that open a breaker", COUNT_MAX,
                                &rule->failures);
    if (limit_number_take(&text, &rule->share) && rule->share <= 100 &&
        bytes_equal(text, BYTES_LITERAL("%")))
        return PAWL_OK;
    return compile_fail(
        compile, node, PAWL_E_INVALID,
        FINDING(compile, INVALID_VALUE, named_string("key", "failures")),
        "the failures that open a breaker must be a number, or a percentage such as 50%%");
}

/* One that is misspelt would never open the breaker. Workers may have any of their own. */
static enum pawl_error error_read(const struct compile *compile, struct bytes node,
                                  struct bytes *type_out)
{
    struct suggestion suggestion;
    struct bytes text;
    TRY(node_want_string(compile, node, "an error type", &text));
    *type_out = problem_type_canonical(text);
    problem_suggest(*type_out, &suggestion);
    if (suggestion.text[0] == '\0' || !compile_is_new(compile))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_ERROR_TYPE, named_text("type", text),
                                named_string("suggestion", suggestion.word)),
                        "'%.*s' is not an error type%s", TEXT_OF(text), suggestion.text);
}

static enum pawl_error errors_read(struct compile *compile, struct bytes node, struct list *errors)
{
    struct node_elements elements = node_elements_of(node);
    struct bytes element;
    TRY(node_want_array(compile, node, "the errors that open a breaker"));
    if (elements.left == 0 || elements.left > ERRORS_MAX)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "errors"),
                                    named_number("min", 1), named_number("max", ERRORS_MAX)),
                            "a breaker can have from 1 to %d error types", ERRORS_MAX);
    struct bytes *types = arena_array(compile->arena, elements.left, sizeof *types);
    if (types == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; node_element_next(&elements, &element); i++) {
        TRY(error_read(compile, element, &types[i]));
        errors->count = i + 1;
    }
    errors->elements = types;
    return PAWL_OK;
}

static enum pawl_error breaker_read(struct compile *compile, struct bytes node,
                                    struct breaker_rule *rule)
{
    static const struct key_rule keys[] = {{"failures", NULL}, {"least", NULL}, {"window", NULL},
                                           {"wait", NULL},     {"slow", NULL},  {"probes", NULL},
                                           {"errors", NULL},   {NULL, NULL}};
    struct bytes part;
    *rule =
        (struct breaker_rule){.least = 10, .window_us = WINDOW_US, .wait_us = WAIT_US, .probes = 1};
    TRY(node_want_keys(compile, node, "a breaker", keys));
    TRY(node_want(compile, node, "a breaker", "failures", &part));
    TRY(failures_read(compile, part, rule));
    if (node_get(node, "least", &part))
        TRY(limit_count_read(compile, part, "least", COUNT_MAX, &rule->least));
    if (node_get(node, "probes", &part))
        TRY(limit_count_read(compile, part, "probes", COUNT_MAX, &rule->probes));
    if (node_get(node, "window", &part))
        TRY(span_read(compile, part, "window", &rule->window_us));
    if (node_get(node, "wait", &part))
        TRY(span_read(compile, part, "wait", &rule->wait_us));
    if (node_get(node, "slow", &part))
        TRY(span_read(compile, part, "slow", &rule->slow_us));
    return node_get(node, "errors", &part) ? errors_read(compile, part, &rule->errors) : PAWL_OK;
}

/* ---- rules ---- */

/* What it does not name stays as it is in the rule. */
static enum pawl_error rule_read(struct compile *compile, struct bytes node, struct gate_rule *rule)
{
    struct bytes part;
    if (node_get(node, "running", &part))
        TRY(limit_count_read(compile, part, "running", COUNT_MAX, &rule->running));
    if (node_get(node, "rate", &part))
        TRY(limit_rate_read(compile, part, rule));
    if (node_get(node, "breaker", &part))
        TRY(breaker_read(compile, part, &rule->breaker));
    if (!node_get(node, "burst", &part))
        return PAWL_OK;
    if (rule->rate == 0)
        return compile_fail(compile, part, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "burst"),
                                    named_string("requiredKey", "rate")),
                            "'burst' requires a 'rate'");
    return limit_count_read(compile, part, "burst", rule->rate, &rule->burst);
}

static enum pawl_error exceptions_read(struct compile *compile, struct bytes node,
                                       const struct key_rule *keys, struct limit *limit)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    TRY(node_want_map(compile, node, "'keys'"));
    if (pairs.left > LIMIT_EXCEPTIONS_MAX)
        return compile_fail(compile, node, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_string("key", "keys"),
                                    named_number("limit", LIMIT_EXCEPTIONS_MAX)),
                            "at most %d keys can be named", LIMIT_EXCEPTIONS_MAX);
    struct limit_exception *exceptions =
        arena_array(compile->arena, pairs.left + 1, sizeof *exceptions);
    if (exceptions == NULL)
        return PAWL_E_NO_MEMORY;
    limit->exceptions.elements = exceptions;
    for (; node_pair_next(&pairs, &pair); limit->exceptions.count++) {
        struct limit_exception *exception = &exceptions[limit->exceptions.count];
        struct bytes part;
        *exception = (struct limit_exception){.weight = 1, .rule = limit->each};
        TRY(limit_key_fit(pair.key, compile->arena, &exception->key));
        TRY(node_want_keys(compile, pair.value, "the limits of a key", keys));
        TRY(rule_read(compile, pair.value, &exception->rule));
        if (node_get(pair.value, "weight", &part))
            TRY(limit_count_read(compile, part, "a weight", LIMIT_WEIGHT_MAX, &exception->weight));
    }
    return PAWL_OK;
}

static enum pawl_error expression_read(struct compile *compile, struct bytes node, const char *what,
                                       struct bytes *text_out)
{
    const struct expression_names none = {NULL, 0};
    const struct expression *expression;
    struct pawl_diag diag;
    TRY(node_want_string(compile, node, what, text_out));
    *text_out = text_expression(*text_out);
    const enum pawl_error error =
        expression_compile(*text_out, &none, compile->arena, &expression, &diag);
    if (error != PAWL_OK && error != PAWL_E_NO_MEMORY)
        return compile_fail(
            compile, node, error,
            FINDING(compile, INVALID_EXPRESSION, named_string("problem", diag.text)),
            "%s is not a valid expression: %s", what, diag.text);
    return error;
}

static enum pawl_error allowed_read(struct compile *compile, struct bytes node, struct limit *limit)
{
    if (limit->each.running > 0)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "runningFrom")),
                            "'each' takes 'running' or 'runningFrom', not both; an expression "
                            "can have a default, as in .slots // 1");
    return expression_read(compile, node, "'runningFrom'", &limit->allowed);
}

static enum pawl_error whole_read(struct compile *compile, struct bytes document,
                                  const struct subject *subject, struct limit *limit_out)
{
    struct limit limit = {.document = document};
    struct bytes part, each = {NULL, 0};
    if (document.size > LIMIT_DOCUMENT_BYTES_MAX)
        return compile_fail(
            compile, document, PAWL_E_LIMIT,
            FINDING(compile, TOO_LARGE, named_number("limit", LIMIT_DOCUMENT_BYTES_MAX)),
            "limits can have at most %d bytes", LIMIT_DOCUMENT_BYTES_MAX);
    TRY(node_want_keys(compile, document, subject->name, subject->whole_keys));
    TRY(rule_read(compile, document, &limit.whole));
    if (node_get(document, "key", &part))
        TRY(expression_read(compile, part, "'key'", &limit.key));
    if (node_get(document, "each", &each)) {
        TRY(node_want_keys(compile, each, "'each'", subject->each_keys));
        TRY(rule_read(compile, each, &limit.each));
        if (node_get(each, "runningFrom", &part))
            TRY(allowed_read(compile, part, &limit));
    }
    if (node_get(document, "keys", &part))
        TRY(exceptions_read(compile, part, subject->exception_keys, &limit));
    if (limit.key.size == 0 && (each.size > 0 || limit.exceptions.count > 0))
        return compile_fail(compile, document, PAWL_E_INVALID,
                            FINDING(compile, MISSING_KEY, named_string("key", "key")),
                            "'each' and 'keys' need a 'key': an expression over %s, such as "
                            ".customer",
                            subject->source);
    *limit_out = limit;
    return PAWL_OK;
}

enum pawl_error limit_read(struct bytes document, struct arena *arena, struct limit *limit_out,
                           struct pawl_diag *diag)
{
    const struct yaml_places nowhere = {.count = 0}; /* it is new, though no text is at hand */
    struct compile compile = {
        .arena = arena, .document = document, .places = &nowhere, .diag = diag};
    return whole_read(&compile, document, &steps, limit_out);
}

enum pawl_error limit_load(struct bytes document, struct arena *arena, struct limit *limit_out,
                           struct pawl_diag *diag)
{
    struct compile compile = {.arena = arena, .document = document, .diag = diag};
    return whole_read(&compile, document, &steps, limit_out);
}

enum pawl_error run_limit_read(struct bytes document, struct arena *arena, struct limit *limit_out,
                               struct pawl_diag *diag)
{
    struct compile compile = {.arena = arena, .document = document, .diag = diag};
    return whole_read(&compile, document, &runs, limit_out);
}

/* ---- in a definition ---- */

static struct bytes setting_find(struct bytes definition, const char *name, struct bytes otherwise)
{
    const char *const way[] = {"document", "metadata", "pawl", name};
    struct bytes at = definition;
    for (size_t i = 0; i < sizeof way / sizeof way[0]; i++)
        if (!node_get(at, way[i], &at))
            return otherwise;
    return at;
}

struct bytes limits_declared(struct bytes definition)
{
    return setting_find(definition, "limits", value_empty_map);
}

struct bytes run_limit_declared(struct bytes definition)
{
    return setting_find(definition, "runLimit", bytes_of(NULL, 0));
}

/* A name that is misspelt would limit nothing, and nobody would see it. */
static enum pawl_error type_check(const struct compile *compile, const struct node_pair *pair)
{
    for (uint32_t i = 1; i < compile->task_count && utf8_is_name(pair->key); i++) {
        const struct task *task = compile->tasks[i];
        if (bytes_equal(task->call_type, pair->key) ||
            (task->compensation != NULL && bytes_equal(task->compensation->type, pair->key)))
            return PAWL_OK;
    }
    return compile_fail(
        compile, pair->key_node, PAWL_E_INVALID,
        FINDING(compile, UNUSED_LIMITS, named_text("type", pair->key)),
        "limits are declared for '%.*s', but no step of the definition has that type",
        TEXT_OF(pair->key));
}

enum pawl_error compile_limits(struct compile *compile)
{
    const struct bytes node = limits_declared(compile->document);
    const bool are_tasks_whole = compile->findings == NULL || compile->findings->error_count == 0;
    struct node_pair pair;
    struct limit limit;
    TRY(node_want_map(compile, node, "'limits'"));
    struct node_pairs pairs = node_pairs_of(node);
    if (pairs.left > LIMIT_DECLARED_MAX)
        return compile_fail(compile, node, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_string("key", "limits"),
                                    named_number("limit", LIMIT_DECLARED_MAX)),
                            "a definition can limit at most %d types", LIMIT_DECLARED_MAX);
    while (node_pair_next(&pairs, &pair)) {
        if (are_tasks_whole)
            CHECK(compile, type_check(compile, &pair));
        CHECK(compile, whole_read(compile, pair.value, &steps, &limit));
    }

    const struct bytes run_limit = run_limit_declared(compile->document);
    if (run_limit.size == 0)
        return PAWL_OK;

    struct limit *own = ARENA_NEW(compile->arena, struct limit);
    compile->definition->run_limit = own;
    CHECK(compile, whole_read(compile, run_limit, &runs, own));
    return PAWL_OK;
}

/* ---- keys ---- */

/* What is too long for a row's key, or would end it: its beginning, and a sum of all of it. */
static enum pawl_error key_shorten(struct bytes text, struct arena *arena, struct bytes *key_out)
{
    const struct bytes beginning = utf8_cut(text, LIMIT_KEY_BYTES_MAX - HASH_DIGITS - 1);
    const size_t plain = strnlen((const char *)beginning.data, beginning.size);
    uint64_t hash = UINT64_C(0xcbf29ce484222325); /* FNV-1a */
    char *key = arena_room(arena, LIMIT_KEY_BYTES_MAX + 1);
    if (key == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < text.size; i++)
        hash = (hash ^ text.data[i]) * UINT64_C(0x100000001b3);
    memcpy(key, beginning.data, plain);
    (void)snprintf(key + plain, HASH_DIGITS + 2, "~%016llx", (unsigned long long)hash);
    *key_out = bytes_of(key, plain + 1 + HASH_DIGITS);
    return PAWL_OK;
}

enum pawl_error limit_key_fit(struct bytes text, struct arena *arena, struct bytes *key_out)
{
    if (text.size > LIMIT_KEY_BYTES_MAX || memchr(text.data, 0, text.size) != NULL)
        return key_shorten(text, arena, key_out);
    *key_out = text;
    return PAWL_OK;
}

enum pawl_error limit_key_of(struct bytes value, struct arena *arena, struct bytes *key_out)
{
    struct buffer text = {0};
    struct bytes key;
    *key_out = bytes_of(NULL, 0);
    if (value_kind_of(value) == VALUE_NULL)
        return PAWL_OK;
    if (!value_string(value, &key)) {
        json_write(value, JSON_COMPACT, &text);
        key = arena_take(arena, &text);
    }
    return limit_key_fit(key, arena, key_out);
}
