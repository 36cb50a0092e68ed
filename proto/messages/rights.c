#include "proto/messages/rights.h"

#include <stdio.h>

#include "proto/base/limits.h"

static const struct field right_fields[] = {
    FIELD(struct right, verb, 1, FIELD_U8, .is_required = true, .meaning = "what is allowed"),
    FIELD(struct right, namespace_name, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "where; may end in *"),
    FIELD(struct right, type, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "serve: of which steps; may end in *"),
};
const struct schema schema_right = SCHEMA("right", struct right, right_fields);

#define VERB_RULE(name, number, text_, where, meaning_)                                            \
    [number] = {.text = (text_), .scope = IN_##where, .meaning = (meaning_)},
static const struct verb_rule rules[UINT8_MAX + 1] = {VERBS(VERB_RULE)};

const struct verb_rule *verb_rule(uint8_t verb)
{
    return &rules[verb];
}

/* ---- what is allowed ---- */

bool pattern_matches(struct bytes pattern, struct bytes name)
{
    if (pattern.size > 0 && pattern.data[pattern.size - 1] == '*')
        return bytes_have_prefix(name, bytes_of(pattern.data, pattern.size - 1));
    return bytes_equal(pattern, name);
}

static bool right_allows(const struct right *right, enum verb verb, struct bytes namespace_name,
                         struct bytes type)
{
    if (right->verb == VERB_ADMIN)
        return verb != VERB_ISSUE;
    if (right->verb != verb && !(right->verb == VERB_READ && verb == VERB_OBSERVE))
        return false;
    if (verb == VERB_ISSUE)
        return pattern_matches(right->type, type);
    const enum verb_scope scope = verb_rule(right->verb)->scope;
    return (scope == IN_CLUSTER || pattern_matches(right->namespace_name, namespace_name)) &&
           (scope != IN_TYPE || type.size == 0 || pattern_matches(right->type, type));
}

bool rights_allow(const struct list *rights, enum verb verb, struct bytes namespace_name,
                  struct bytes type)
{
    const struct right *right = rights->elements;
    if (verb == VERB_NONE)
        return true;
    for (size_t i = 0; i < rights->count; i++)
        if (right_allows(&right[i], verb, namespace_name, type))
            return true;
    return false;
}

/* A pattern that matches the text of another pattern matches all of its names. */
bool rights_cover(const struct list *rights, const struct right *wanted)
{
    return rights_allow(rights, (enum verb)wanted->verb, wanted->namespace_name, wanted->type);
}

bool rights_issue(const struct list *rights, struct bytes name)
{
    return rights_allow(rights, VERB_ISSUE, bytes_of(NULL, 0), name);
}

bool rights_have(const struct list *rights, enum verb verb)
{
    const struct right *right = rights->elements;
    for (size_t i = 0; i < rights->count; i++)
        if (right[i].verb == verb || right[i].verb == VERB_ADMIN)
            return true;
    return verb == VERB_NONE;
}

enum pawl_error rights_refuse(struct bytes name, enum verb verb, struct bytes namespace_name,
                              struct bytes type, struct pawl_diag *diag)
{
    char where[2 * NAME_BYTES_MAX] = "";
    const struct verb_rule *rule = verb_rule((uint8_t)verb);
    if (verb == VERB_LOCAL)
        return diag_fail(
            diag, PAWL_E_FORBIDDEN,
            "this operation is only allowed on the node itself, over its local socket");
    if (namespace_name.size > 0)
        snprintf(where, sizeof where, " in namespace \"%.*s\"", (int)namespace_name.size,
                 (const char *)namespace_name.data);
    return diag_fail(diag, PAWL_E_FORBIDDEN,
                     "the credential \"%.*s\" has no permission to %s%s%.*s%s", (int)name.size,
                     (const char *)name.data, rule->text, type.size > 0 ? ":" : "", (int)type.size,
                     (const char *)type.data, where);
}

/* ---- as people write them ---- */

/* '*' stands for the rest, so nothing follows it. */
static bool is_pattern(struct bytes text)
{
    return text.size > 0 && text.size <= NAME_BYTES_MAX &&
           memchr(text.data, 0, text.size) == NULL && memchr(text.data, '*', text.size - 1) == NULL;
}

static enum pawl_error refuse_pattern(struct bytes text, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_INVALID,
                     "\"%.*s\" is not a valid name: it must have 1 to %d bytes, and a * is allowed "
                     "only at the end",
                     (int)(text.size < 64 ? text.size : 64), (const char *)text.data,
                     NAME_BYTES_MAX);
}

static enum pawl_error issue_check(const struct right *right, struct pawl_diag *diag)
{
    const struct bytes names = right->type;
    if (right->namespace_name.size == 0 && names.size > 2 && is_pattern(names) &&
        memcmp(names.data + names.size - 2, ":*", 2) == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "issue takes no namespace, and a prefix of names that ends in a colon, such "
                     "as issue:sso:*");
}

static enum pawl_error right_check(const struct right *right, struct pawl_diag *diag)
{
    const struct verb_rule *rule = verb_rule(right->verb);
    if (rule->text == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "a permission has an unknown verb");
    if (rule->scope == IN_NAMES)
        return issue_check(right, diag);
    if ((rule->scope == IN_CLUSTER) != (right->namespace_name.size == 0))
        return diag_fail(diag, PAWL_E_INVALID, "%s applies to %s", rule->text,
                         rule->scope == IN_CLUSTER ? "the whole cluster, not to a namespace"
                                                   : "a namespace, but none was specified");
    if (rule->scope != IN_CLUSTER && !is_pattern(right->namespace_name))
        return refuse_pattern(right->namespace_name, diag);
    if (rule->scope != IN_TYPE && right->type.size > 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s does not take a step type; only serve and call do", rule->text);
    if (rule->scope == IN_TYPE && right->type.size == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s needs step types: %s:payment.charge, %s:payment.* or %s:*", rule->text,
                         rule->text, rule->text, rule->text);
    return rule->scope != IN_TYPE || is_pattern(right->type) ? PAWL_OK
                                                             : refuse_pattern(right->type, diag);
}

enum pawl_error rights_check(const struct list *rights, struct pawl_diag *diag)
{
    const struct right *right = rights->elements;
    if (rights->count == 0 || rights->count > RIGHTS_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "a credential must have 1 to %d permissions",
                         RIGHTS_MAX);
    for (size_t i = 0; i < rights->count; i++)
        TRY(right_check(&right[i], diag));
    return PAWL_OK;
}

static uint8_t verb_of(struct bytes text)
{
    for (uint8_t verb = 1; verb < VERB_COUNT; verb++)
        if (bytes_equal(text, bytes_string(verb_rule(verb)->text)))
            return verb;
    return VERB_NONE;
}

static enum pawl_error refuse_verb(struct bytes text, struct pawl_diag *diag)
{
    char known[256] = "";
    for (uint8_t verb = 1; verb < VERB_COUNT; verb++)
        snprintf(known + strlen(known), sizeof known - strlen(known), "%s%s%s",
                 verb > 1 ? ", " : "", verb_rule(verb)->text,
                 verb_rule(verb)->scope == IN_TYPE    ? ":TYPE"
                 : verb_rule(verb)->scope == IN_NAMES ? ":PREFIX:*"
                                                      : "");
    return diag_fail(diag, PAWL_E_INVALID, "\"%.*s\" is not a permission; the permissions are: %s",
                     (int)(text.size < 64 ? text.size : 64), (const char *)text.data, known);
}

/* Where text has a byte first, or its end. */
static size_t place_of(struct bytes text, char byte)
{
    const uint8_t *at = text.size > 0 ? memchr(text.data, byte, text.size) : NULL;
    return at == NULL ? text.size : (size_t)(at - text.data);
}

/* text: [NAMESPACE/]VERB[:TYPE] */
static enum pawl_error right_parse(struct bytes text, struct bytes namespace_name,
                                   struct right *right_out, struct pawl_diag *diag)
{
    const size_t colon = place_of(text, ':');
    size_t verb = colon;
    while (verb > 0 && text.data[verb - 1] != '/')
        verb--;
    struct right right = {.verb = verb_of(bytes_of(text.data + verb, colon - verb))};
    if (right.verb == VERB_NONE)
        return refuse_verb(text, diag);
    if (verb > 0)
        right.namespace_name = bytes_of(text.data, verb - 1);
    else if (verb_rule(right.verb)->scope != IN_CLUSTER && right.verb != VERB_ISSUE)
        right.namespace_name = namespace_name.size > 0 ? namespace_name : BYTES_LITERAL("default");
    if (colon < text.size)
        right.type = bytes_of(text.data + colon + 1, text.size - colon - 1);
    *right_out = right;
    return right_check(&right, diag);
}

enum pawl_error rights_parse(const char *text, struct bytes namespace_name, struct arena *arena,
                             struct list *rights_out, struct pawl_diag *diag)
{
    struct bytes rest = arena_copy(arena, bytes_string(text));
    struct bytes where = arena_copy(arena, namespace_name);
    struct right *rights = arena_array(arena, RIGHTS_MAX, sizeof *rights);
    size_t count = 0;
    if (rights == NULL || rest.size != strlen(text) || where.size != namespace_name.size)
        return PAWL_E_NO_MEMORY;
    for (bool is_more = true; is_more; count++) {
        const size_t comma = place_of(rest, ',');
        if (count == RIGHTS_MAX)
            return diag_fail(diag, PAWL_E_LIMIT, "a credential can have at most %d permissions",
                             RIGHTS_MAX);
        TRY(right_parse(bytes_of(rest.data, comma), where, &rights[count], diag));
        is_more = comma < rest.size;
        if (is_more)
            rest = bytes_of(rest.data + comma + 1, rest.size - comma - 1);
    }
    *rights_out = (struct list){.elements = rights, .count = count};
    return PAWL_OK;
}

void right_write(const struct right *right, struct buffer *out)
{
    const char *verb = verb_rule(right->verb)->text;
    if (right->namespace_name.size > 0) {
        buffer_append(out, right->namespace_name.data, right->namespace_name.size);
        buffer_append(out, "/", 1);
    }
    buffer_append(out, verb, strlen(verb));
    if (right->type.size > 0) {
        buffer_append(out, ":", 1);
        buffer_append(out, right->type.data, right->type.size);
    }
}
