#include "programs/sso/grant.h"

#include "programs/common/rules/template.h"
#include "programs/sso/claims.h"
#include "proto/base/limits.h"
#include "proto/messages/rights.h"

static enum pawl_error evaluate(const struct expression *expression,
                                const struct grant_input *input, struct arena *arena,
                                struct bytes *value_out, struct pawl_diag *diag)
{
    const struct bytes variables[VARIABLE_COUNT] = {input->claims, value_null};
    uint64_t fuel = HEAVY_FUEL;
    const struct expression_context context = {.input = input->claims,
                                               .variables = variables,
                                               .now_us = input->now_ms * 1000,
                                               .fuel = &fuel,
                                               .arena = arena};
    return expression_evaluate(expression, &context, value_out, NULL, diag);
}

static bool mentions(const struct expression *expression, const char *claim)
{
    const struct bytes text = expression_text(expression);
    return memmem(text.data, text.size, claim, strlen(claim)) != NULL;
}

/* Groups that the provider left out must not satisfy "is not a contractor". */
static bool reads_unknown_groups(const struct expression *expression,
                                 const struct grant_input *input)
{
    return mentions(expression, "groups") && claims_have_group_overage(input->claims);
}

/* In a history, such a name would look like that of another person. */
static bool has_invisible_bytes(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++)
        if (name.data[i] < ' ' || name.data[i] == 0x7f)
            return true;
    return name.data[name.size - 1] == ' ';
}

static enum pawl_error name_decide(const struct issuer *issuer, const struct grant_input *input,
                                   struct arena *arena, struct grant *grant, struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    struct bytes value, name;
    if (evaluate(issuer->name, input, arena, &value, &cause) != PAWL_OK)
        return diag_fail(diag, PAWL_E_FORBIDDEN, "the token's claims give no name: %s", cause.text);
    if (!value_string(value, &name) || !utf8_is_name(name) || name.data[name.size - 1] == ':')
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "the token's claims give an empty name, or one longer than %d bytes",
                         NAME_BYTES_MAX);
    if (has_invisible_bytes(name))
        return diag_fail(
            diag, PAWL_E_FORBIDDEN,
            "the token's claims give a name with a control character or a final space");
    grant->name = arena_string(arena, name);
    return grant->name != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Rules only add permissions, so one that fails can safely be left out. Only `true` counts: jq
 * would also accept a claim with the text "false". */
static bool rule_applies(const struct issuer *issuer, size_t index, const struct grant_input *input,
                         struct arena *arena, struct pawl_diag *warning)
{
    const struct expression *condition = issuer->rules[index].condition;
    struct pawl_diag cause = {.text = "its condition is neither true nor false"};
    struct bytes value;
    bool is_true = false;
    if (condition == NULL)
        return true;
    if (reads_unknown_groups(condition, input))
        return false;
    if (evaluate(condition, input, arena, &value, &cause) != PAWL_OK ||
        (!value_boolean(value, &is_true) && value_kind_of(value) != VALUE_NULL))
        (void)diag_fail(warning, PAWL_E_EXPRESSION, "rule %zu failed: %s", index + 1, cause.text);
    return is_true;
}

static bool is_listed(const char *const *list, size_t count, struct bytes text)
{
    for (size_t i = 0; i < count; i++)
        if (bytes_equal(bytes_string(list[i]), text))
            return true;
    return false;
}

static enum pawl_error permissions_decide(const struct issuer *issuer,
                                          const struct grant_input *input, struct arena *arena,
                                          struct grant *grant, struct pawl_diag *diag)
{
    const char *found[RIGHTS_MAX];
    struct buffer text = {0};
    size_t count = 0;
    for (size_t i = 0; i < issuer->rule_count; i++) {
        const struct grant_rule *rule = &issuer->rules[i];
        if (!rule_applies(issuer, i, input, arena, &grant->warning))
            continue;
        for (size_t j = 0; j < rule->permission_count; j++) {
            if (is_listed(found, count, bytes_string(rule->permissions[j])))
                continue;
            if (count == RIGHTS_MAX)
                return diag_fail(diag, PAWL_E_FORBIDDEN,
                                 "the rules grant %s more than %d permissions", grant->name,
                                 RIGHTS_MAX);
            found[count++] = rule->permissions[j];
        }
    }
    if (count == 0)
        return diag_fail(diag, PAWL_E_FORBIDDEN, "no rule grants %s a permission", grant->name);
    for (size_t i = 0; i < count; i++) {
        code_append(&text, i > 0 ? "," : "");
        code_append(&text, found[i]);
    }
    grant->permissions = text.is_failed ? NULL : arena_string(arena, buffer_bytes(&text));
    buffer_done(&text);
    return grant->permissions != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static bool is_allowed(struct bytes patterns, struct bytes group)
{
    struct bytes element, pattern;
    if (value_kind_of(patterns) != VALUE_ARRAY)
        return false;
    for (struct node_elements all = node_elements_of(patterns); node_element_next(&all, &element);)
        if (value_string(element, &pattern) && pattern_matches(pattern, group))
            return true;
    return false;
}

static enum pawl_error group_add(struct bytes value, const struct grant_input *input,
                                 struct arena *arena, struct grant *grant)
{
    struct bytes group;
    if (!value_string(value, &group) || !utf8_is_name(group) || group.data[group.size - 1] == '*' ||
        !is_allowed(input->allowed_groups, group) ||
        is_listed(grant->groups, grant->group_count, group))
        return PAWL_OK;
    if (grant->group_count == GROUPS_MAX) {
        (void)diag_fail(&grant->warning, PAWL_E_LIMIT, "only the first %d groups are kept",
                        GROUPS_MAX);
        return PAWL_OK;
    }
    const char *copy = arena_string(arena, group);
    grant->groups[grant->group_count++] = copy;
    return copy != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error groups_decide(const struct issuer *issuer, const struct grant_input *input,
                                     struct arena *arena, struct grant *grant)
{
    struct pawl_diag cause = {0};
    struct bytes value = value_null, element;
    if (issuer->groups == NULL || reads_unknown_groups(issuer->groups, input))
        return PAWL_OK;
    if (evaluate(issuer->groups, input, arena, &value, &cause) != PAWL_OK) {
        (void)diag_fail(&grant->warning, PAWL_E_EXPRESSION, "'groups' failed: %s", cause.text);
        return PAWL_OK;
    }
    if (value_kind_of(value) != VALUE_ARRAY)
        return group_add(value, input, arena, grant);
    for (struct node_elements all = node_elements_of(value); node_element_next(&all, &element);)
        TRY(group_add(element, input, arena, grant));
    return PAWL_OK;
}

static bool issuer_mentions(const struct issuer *issuer, const char *claim)
{
    for (size_t i = 0; i < issuer->rule_count; i++)
        if (issuer->rules[i].condition != NULL && mentions(issuer->rules[i].condition, claim))
            return true;
    return mentions(issuer->name, claim) ||
           (issuer->groups != NULL && mentions(issuer->groups, claim));
}

static enum pawl_error email_decide(struct bytes claims, struct arena *arena, struct grant *grant)
{
    const struct bytes email = value_map_string(claims, BYTES_LITERAL("email"));
    if (!credential_email_is_valid(email))
        return PAWL_OK;

    grant->email = arena_string(arena, email);
    return grant->email != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error grant_decide(const struct issuer *issuer, const struct grant_input *input,
                             struct arena *arena, struct grant *grant_out, struct pawl_diag *diag)
{
    /* Many providers let a user enter any address. */
    const bool hides_email =
        !issuer->allows_unverified_email && claims_have_unverified_email(input->claims);
    struct grant_input trusted = *input;
    *grant_out = (struct grant){0};
    if (hides_email)
        TRY(claims_set(&trusted.claims, "email", bytes_of(NULL, 0), arena));
    TRY(email_decide(trusted.claims, arena, grant_out));
    enum pawl_error error = name_decide(issuer, &trusted, arena, grant_out, diag);
    if (error == PAWL_OK)
        error = permissions_decide(issuer, &trusted, arena, grant_out, diag);
    if (error == PAWL_OK)
        error = groups_decide(issuer, &trusted, arena, grant_out);
    if (hides_email && issuer_mentions(issuer, "email"))
        (void)diag_fail(&grant_out->warning, PAWL_E_FORBIDDEN,
                        "'email' is hidden because 'email_verified' is not true; use another "
                        "claim, or set allowUnverifiedEmail");
    else if (claims_have_group_overage(input->claims) && issuer_mentions(issuer, "groups"))
        (void)diag_fail(&grant_out->warning, PAWL_E_LIMIT,
                        "the provider left the groups out of the token (group overage), so they "
                        "grant nothing; send fewer groups, or for logins set groupsUrl");
    return error;
}
