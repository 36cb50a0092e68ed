#include "programs/sso/rules.h"

#include <unistd.h>

#include "programs/common/rules/template.h"
#include "programs/common/shell/arguments.h"
#include "programs/common/shell/sso_protocol.h"
#include "programs/sso/url.h"
#include "proto/base/limits.h"
#include "proto/messages/rights.h"
#include "workflow/definition/read/template.h"

enum { SESSION_MS_DEFAULT = 8 * 3600 * 1000 };

#define CONTEXT_OF(doc) (&(struct template_context){.document = (doc), .variable = "claims"})

static enum pawl_error list_require(const struct document *document, struct bytes map,
                                    const char *what, const char *key,
                                    struct node_elements *elements_out)
{
    const struct bytes node = value_member(map, key);
    TRY(document_require(document, map, what, key));
    if (value_kind_of(node) != VALUE_ARRAY || node_elements_of(node).left == 0)
        return document_fail(document, node, "'%s' must be a list that is not empty", key);
    *elements_out = node_elements_of(node);
    return PAWL_OK;
}

static enum pawl_error url_read(const struct document *document, struct bytes map, const char *key,
                                const char **url_out)
{
    TRY(document_member(document, map, key, url_out));
    if (*url_out == NULL || url_is_protected(*url_out))
        return PAWL_OK;
    return document_fail(document, value_member(map, key),
                         "'%s' must be an https:// URL; http:// is allowed only for loopback", key);
}

static enum pawl_error secret_read(const struct document *document, struct bytes map,
                                   const char *key, struct secret_source *source_out)
{
    const struct bytes node = value_member(map, key);
    const char *value;
    return node.size > 0 ? secret_source_parse(document, node, key, source_out, &value) : PAWL_OK;
}

static enum pawl_error text_take(const struct document *document, struct buffer *text,
                                 const char **text_out)
{
    *text_out = text->is_failed ? NULL : arena_string(document->arena, buffer_bytes(text));
    buffer_done(text);
    return *text_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error flag_read(const struct document *document, struct bytes map, const char *key,
                                 bool *flag_out)
{
    const struct bytes node = value_member(map, key);
    if (node.size == 0 || value_boolean(node, flag_out))
        return PAWL_OK;
    return document_fail(document, node, "'%s' must be true or false", key);
}

/* ---- login ---- */

static enum pawl_error scopes_append(const struct document *document, struct bytes node,
                                     struct buffer *scope)
{
    struct node_elements scopes = {0};
    struct bytes element;
    code_append(scope, "openid");
    if (value_member(node, "scopes").size == 0) {
        code_append(scope, " profile email");
        return PAWL_OK;
    }
    TRY(list_require(document, node, "login", "scopes", &scopes));
    while (node_element_next(&scopes, &element)) {
        const char *name;
        TRY(document_text(document, element, "scopes", &name));
        if (strcmp(name, "openid") == 0)
            continue;
        code_append(scope, " ");
        code_append(scope, name);
    }
    return PAWL_OK;
}

static enum pawl_error login_read(const struct document *document, struct bytes node,
                                  struct issuer *issuer)
{
    struct login *login = issuer->login = ARENA_NEW(document->arena, struct login);
    struct buffer scope = {0};
    const char *session = NULL;
    if (login == NULL)
        return PAWL_E_NO_MEMORY;
    *login = (struct login){.label = "single sign-on",
                            .client_id = issuer->audiences[0],
                            .session_ms = SESSION_MS_DEFAULT};
    TRY(document_keys(document, node, "login",
                      NAMES("redirectUrl", "label", "clientId", "clientSecret", "scopes", "session",
                            "userInfo", "groupsUrl", "logout")));
    TRY(document_require(document, node, "login", "redirectUrl"));
    TRY(document_member(document, node, "redirectUrl", &login->redirect_url));
    if (!url_has_path(login->redirect_url, SSO_CALLBACK_PATH))
        return document_fail(document, value_member(node, "redirectUrl"),
                             "'redirectUrl' must be the gateway's public URL followed by "
                             "%s, such as https://pawl.example.com%s",
                             SSO_CALLBACK_PATH, SSO_CALLBACK_PATH);
    TRY(document_member(document, node, "label", &login->label));
    TRY(document_member(document, node, "clientId", &login->client_id));
    TRY(url_read(document, node, "groupsUrl", &login->groups_url));
    TRY(flag_read(document, node, "userInfo", &login->reads_user_info));
    TRY(flag_read(document, node, "logout", &login->has_logout));
    TRY(secret_read(document, node, "clientSecret", &login->client_secret));
    TRY(document_member(document, node, "session", &session));
    if (session != NULL && (cli_duration(session, &login->session_ms, NULL) != PAWL_OK ||
                            login->session_ms < 1000 || login->session_ms > ISSUED_LIFE_MS_MAX))
        return document_fail(document, value_member(node, "session"),
                             "'session' must be a duration from 1s to 30d, such as 8h");
    const enum pawl_error error = scopes_append(document, node, &scope);
    TRY(text_take(document, &scope, &login->scope));
    return error;
}

/* ---- rules ---- */

static enum pawl_error permission_read(const struct document *document, struct bytes node,
                                       const char **permission_out)
{
    struct pawl_diag diag = {0};
    struct buffer written = {0};
    struct list rights;
    const char *text;
    TRY(document_text(document, node, "can", &text));
    if (rights_parse(text, BYTES_LITERAL(""), document->arena, &rights, &diag) != PAWL_OK)
        return document_fail(document, node, "%s", diag.text);
    const struct right *right = rights.elements;
    if (rights.count != 1)
        return document_fail(document, node, "list each permission on its own: [ a/read, b/read ]");
    if (right->verb == VERB_ISSUE || right->verb == VERB_JOIN)
        return document_fail(document, node, "a rule cannot grant the permission %s",
                             verb_rule(right->verb)->text);
    right_write(right, &written);
    return text_take(document, &written, permission_out);
}

static enum pawl_error rule_read(const struct document *document, struct bytes node,
                                 struct grant_rule *rule)
{
    const struct bytes condition = value_member(node, "if");
    struct node_elements permissions = {0};
    struct bytes text, element;
    TRY(document_keys(document, node, "a rule", NAMES("if", "can")));
    if (condition.size > 0 && !value_string(condition, &text))
        return document_fail(document, condition,
                             "'if' must be an expression, such as ${ .sub == \"till\" }");
    if (condition.size > 0)
        TRY(template_compile(CONTEXT_OF(document), condition, text_expression(text),
                             &rule->condition));
    TRY(list_require(document, node, "a rule", "can", &permissions));
    rule->permissions = arena_array(document->arena, permissions.left, sizeof(const char *));
    if (rule->permissions == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_element_next(&permissions, &element))
        TRY(permission_read(document, element, &rule->permissions[rule->permission_count++]));
    return PAWL_OK;
}

/* ---- issuers ---- */

static bool has_expression(struct bytes node)
{
    struct bytes text;
    size_t begin, end;
    return value_string(node, &text) && text_expression_find(text, 0, &begin, &end);
}

static enum pawl_error value_compile(const struct document *document, struct bytes node,
                                     const struct expression **expression_out)
{
    struct buffer code = {0};
    enum pawl_error error = template_append(CONTEXT_OF(document), node, &code);
    if (error == PAWL_OK && code.is_failed)
        error = PAWL_E_NO_MEMORY;
    if (error == PAWL_OK)
        error = template_compile(CONTEXT_OF(document), node, buffer_bytes(&code), expression_out);
    buffer_done(&code);
    return error;
}

static enum pawl_error grants_read(const struct document *document, struct bytes node,
                                   struct issuer *issuer)
{
    const struct bytes name = value_member(node, "name"), groups = value_member(node, "groups");
    struct node_elements rules = {0};
    struct bytes element;
    TRY(document_require(document, node, "an issuer", "name"));
    if (!has_expression(name))
        return document_fail(document, name,
                             "'name' must contain a claim, such as 'sso:${ .sub }'");
    TRY(value_compile(document, name, &issuer->name));
    TRY(expression_make_strict(issuer->name, STRICT_STRINGS, document->arena, &issuer->name));
    if (groups.size > 0 && !has_expression(groups) && value_kind_of(groups) != VALUE_ARRAY)
        return document_fail(document, groups,
                             "'groups' must be a list or an expression, such as ${ .groups }");
    if (groups.size > 0)
        TRY(value_compile(document, groups, &issuer->groups));
    TRY(list_require(document, node, "an issuer", "rules", &rules));
    issuer->rules = arena_array(document->arena, rules.left, sizeof *issuer->rules);
    if (issuer->rules == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_element_next(&rules, &element))
        TRY(rule_read(document, element, &issuer->rules[issuer->rule_count++]));
    return PAWL_OK;
}

static enum pawl_error ca_file_read(const struct document *document, struct bytes node,
                                    struct issuer *issuer)
{
    TRY(document_member(document, node, "caFile", &issuer->ca_file));
    if (issuer->ca_file == NULL)
        return PAWL_OK;
    issuer->ca_file = document_path(document, issuer->ca_file);
    if (issuer->ca_file == NULL)
        return PAWL_E_NO_MEMORY;
    if (access(issuer->ca_file, R_OK) != 0)
        return document_fail(document, value_member(node, "caFile"), "cannot read %s",
                             issuer->ca_file);
    return PAWL_OK;
}

static enum pawl_error audiences_read(const struct document *document, struct bytes map,
                                      struct issuer *issuer)
{
    struct bytes node = value_member(map, "audience");
    struct node_elements all = {0};
    if (value_kind_of(node) == VALUE_ARRAY)
        TRY(list_require(document, map, "an issuer", "audience", &all));
    issuer->audiences = arena_array(document->arena, all.left + 2, sizeof(const char *));
    if (issuer->audiences == NULL)
        return PAWL_E_NO_MEMORY;
    if (all.left == 0)
        return document_text(document, node, "audience", &issuer->audiences[0]);
    for (size_t i = 0; node_element_next(&all, &node); i++)
        TRY(document_text(document, node, "audience", &issuer->audiences[i]));
    return PAWL_OK;
}

static enum pawl_error issuer_read(const struct document *document, struct bytes node,
                                   struct issuer *issuer)
{
    const struct bytes login = value_member(node, "login");
    TRY(document_keys(document, node, "an issuer",
                      NAMES("url", "audience", "name", "groups", "rules", "login", "keysUrl",
                            "caFile", "token", "allowUnverifiedEmail")));
    TRY(document_require(document, node, "an issuer", "url"));
    TRY(document_require(document, node, "an issuer", "audience"));
    TRY(url_read(document, node, "url", &issuer->url));
    TRY(url_read(document, node, "keysUrl", &issuer->keys_url));
    TRY(audiences_read(document, node, issuer));
    TRY(flag_read(document, node, "allowUnverifiedEmail", &issuer->allows_unverified_email));
    TRY(ca_file_read(document, node, issuer));
    TRY(secret_read(document, node, "token", &issuer->token));
    TRY(grants_read(document, node, issuer));
    return login.size > 0 ? login_read(document, login, issuer) : PAWL_OK;
}

enum pawl_error rules_read(const char *path, struct rules *rules_out, struct pawl_diag *diag)
{
    struct rules *rules = rules_out;
    struct document document;
    struct node_elements issuers = {0};
    struct bytes node;
    *rules = (struct rules){.arena = {.limit = HEAVY_ARENA_MAX}};
    TRY(document_read(path, &rules->arena, &document, diag));
    TRY(document_keys(&document, document.root, "the rules file", NAMES("issuers")));
    TRY(list_require(&document, document.root, "the rules file", "issuers", &issuers));
    rules->issuers = arena_array(&rules->arena, issuers.left, sizeof *rules->issuers);
    if (rules->issuers == NULL)
        return PAWL_E_NO_MEMORY;
    while (node_element_next(&issuers, &node)) {
        struct issuer *issuer = &rules->issuers[rules->issuer_count++];
        TRY(issuer_read(&document, node, issuer));
        for (const struct issuer *other = rules->issuers; other < issuer; other++)
            if (strcmp(other->url, issuer->url) == 0)
                return document_fail(&document, value_member(node, "url"),
                                     "the issuer %s is listed twice; merge the two entries, with a "
                                     "list in 'audience'",
                                     issuer->url);
    }
    return PAWL_OK;
}
