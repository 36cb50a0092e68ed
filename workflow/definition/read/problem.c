#include "workflow/definition/read/problem.h"

#include <stdio.h>

#include "proto/value/counted.h"

#define STANDARD "https://serverlessworkflow.io/spec/1.0.0/errors/"

struct standard {
    enum problem_kind kind;
    const char *name; /* last segment */
    const char *type;
    int64_t status;
    const char *title;
};

static const struct standard standards[] = {
    {PROBLEM_CONFIGURATION, "configuration", STANDARD "configuration", 400, "Configuration error"},
    {PROBLEM_VALIDATION, "validation", STANDARD "validation", 400, "Validation error"},
    {PROBLEM_EXPRESSION, "expression", STANDARD "expression", 400, "Expression error"},
    {PROBLEM_AUTHENTICATION, "authentication", STANDARD "authentication", 401,
     "Authentication error"},
    {PROBLEM_AUTHORIZATION, "authorization", STANDARD "authorization", 403, "Authorization error"},
    {PROBLEM_TIMEOUT, "timeout", STANDARD "timeout", 408, "Timeout"},
    {PROBLEM_COMMUNICATION, "communication", STANDARD "communication", 500, "Communication error"},
    {PROBLEM_RUNTIME, "runtime", STANDARD "runtime", 500, "Runtime error"},
    {PROBLEM_OUTCOME_UNKNOWN, "outcome-unknown", "https://pawl.dev/errors/outcome-unknown", 408,
     "Outcome unknown"},
    {PROBLEM_BREAKER_OPEN, "breaker-open", "https://pawl.dev/errors/breaker-open", 503,
     "Breaker open"},
    {PROBLEM_QUOTA, "quota-exceeded", "https://pawl.dev/errors/quota-exceeded", 429,
     "Quota exceeded"},
};
enum { STANDARD_COUNT = sizeof standards / sizeof standards[0] };

static const char *const hosts[] = {
    "https://serverlessworkflow.io/",
    "http://serverlessworkflow.io/",
    "https://open-workflow-specification.org/",
    "http://open-workflow-specification.org/",
};

struct problem problem_of(enum problem_kind kind)
{
    const struct standard *row = &standards[kind];
    return (struct problem){
        .type = bytes_string(row->type), .status = row->status, .title = bytes_string(row->title)};
}

static struct bytes after(struct bytes text, struct bytes prefix)
{
    return bytes_of(text.data + prefix.size, text.size - prefix.size);
}

/* `spec/<version>/errors/x` or `dsl/errors/types/x`: x; anything else: empty. */
static struct bytes last_segment(struct bytes path)
{
    static const struct bytes none;
    const struct bytes dsl = BYTES_LITERAL("dsl/errors/types/");
    const struct bytes spec = BYTES_LITERAL("spec/"), errors = BYTES_LITERAL("errors/");
    if (bytes_have_prefix(path, dsl))
        return after(path, dsl);
    if (!bytes_have_prefix(path, spec))
        return none;
    path = after(path, spec);
    while (path.size > 0 && path.data[0] != '/')
        path = after(path, bytes_of(path.data, 1));
    if (path.size > 0)
        path = after(path, bytes_of(path.data, 1));
    return bytes_have_prefix(path, errors) ? after(path, errors) : none;
}

static struct bytes name_of(struct bytes text)
{
    for (size_t i = 0; i < sizeof hosts / sizeof hosts[0]; i++)
        if (bytes_have_prefix(text, bytes_string(hosts[i])))
            return last_segment(after(text, bytes_string(hosts[i])));
    return text;
}

struct bytes problem_type_canonical(struct bytes text)
{
    struct bytes name = name_of(text);
    for (size_t i = 0; i < STANDARD_COUNT; i++)
        if (bytes_equal(name, bytes_string(standards[i].name)))
            return bytes_string(standards[i].type);
    return text;
}

bool problem_standard(struct bytes type, int64_t *status_out, struct bytes *title_out)
{
    for (size_t i = 0; i < STANDARD_COUNT; i++) {
        if (!bytes_equal(type, bytes_string(standards[i].type)))
            continue;
        *status_out = standards[i].status;
        *title_out = bytes_string(standards[i].title);
        return true;
    }
    return false;
}

void problem_suggest(struct bytes word, struct suggestion *suggestion_out)
{
    suggestion_begin(suggestion_out);
    for (size_t i = 0; i < STANDARD_COUNT; i++)
        suggestion_offer(suggestion_out, word, bytes_string(standards[i].name));
}

bool problem_is_misspelt(struct bytes type, struct suggestion *suggestion_out)
{
    uint8_t lower[40];
    size_t size = 0;
    const bool is_of_language = name_of(type).data != type.data ||
                                bytes_have_prefix(type, BYTES_LITERAL("https://pawl.dev/errors/"));
    suggestion_begin(suggestion_out);
    if (bytes_equal(type, BYTES_LITERAL(PROBLEM_TYPE_CANCELLED)))
        return false;
    for (size_t i = 0; i < STANDARD_COUNT; i++)
        if (problem_is(type, standards[i].kind))
            return false;
    for (size_t i = 0; i < type.size; i++) {
        const uint8_t c = type.data[i];
        if (c == '/' && !is_of_language)
            return false;
        if (c == '/' && i + 1 < type.size)
            size = 0;
        else if (size < sizeof lower)
            lower[size++] = c >= 'A' && c <= 'Z' ? c | 0x20 : c;
    }
    if (size > 5 && memcmp(lower + size - 5, "error", 5) == 0) /* TimeoutError */
        size -= 5;
    problem_suggest(bytes_of(lower, size), suggestion_out);
    if (bytes_equal(bytes_of(lower, size), BYTES_LITERAL("cancelled")) ||
        bytes_equal(bytes_of(lower, size), BYTES_LITERAL("canceled")))
        snprintf(suggestion_out->text, sizeof suggestion_out->text, "; did you mean '%s'?",
                 PROBLEM_TYPE_CANCELLED);
    return is_of_language || suggestion_out->text[0] != '\0';
}

bool problem_is(struct bytes type, enum problem_kind kind)
{
    return bytes_equal(type, bytes_string(standards[kind].type));
}

struct bytes problem_reason(const struct problem *problem)
{
    if (problem->detail.size > 0)
        return problem->detail;
    return problem->title.size > 0 ? problem->title : problem->type;
}

void problem_unpack(struct bytes value, struct problem *problem_out)
{
    struct bytes status;
    *problem_out = (struct problem){
        .type = value_map_string(value, BYTES_LITERAL("type")),
        .instance = value_map_string(value, BYTES_LITERAL("instance")),
        .title = value_map_string(value, BYTES_LITERAL("title")),
        .detail = value_map_string(value, BYTES_LITERAL("detail")),
        .effect = value_map_string(value, BYTES_LITERAL("effect")),
        .message = value_map_string(value, BYTES_LITERAL("message")),
        .data = error_data_unpack(value),
    };
    if (value_map_get(value, BYTES_LITERAL("status"), &status))
        (void)value_integer(status, &problem_out->status);
}

void problem_pack(const struct problem *problem, struct buffer *out)
{
    const struct counted members = counted_map(out);
    pack_pair_string(out, "type", problem->type);
    pack_text(out, "status");
    pack_integer(out, problem->status);
    pack_optional_string(out, "instance", problem->instance);
    pack_optional_string(out, "title", problem->title);
    pack_optional_string(out, "detail", problem->detail);
    pack_optional_string(out, "effect", problem->effect);
    pack_optional_string(out, "message", problem->message);
    error_data_pack(out, problem->data);
    counted_close(members);
}
