/* Credentials, join tokens and the audit log. */
#include <sodium.h>

#include "programs/common/admin/credentials.h"
#include "programs/gateway/http/request_id.h"
#include "programs/gateway/routes/route.h"
#include "proto/value/counted.h"

void route_whoami(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_whoami);
}

static void on_own_permissions(struct request *request, struct pawl_answer *answer)
{
    struct buffer out = {0};
    if (request_relay_error(request, answer))
        return;
    const enum pawl_error error =
        credential_require(answer_value(answer), request_text(request, "permission"),
                           request_text(request, "namespace"), &request->diag);
    if (error != PAWL_OK && error != PAWL_E_FORBIDDEN) {
        route_fail(request, error);
        return;
    }
    pack_map(&out, 1);
    pack_text(&out, "allowed");
    pack_bool(&out, error == PAWL_OK);
    request_reply_take(request, 200, &out);
}

void route_check_permission(struct request *request)
{
    REQUEST_CALL(request, on_own_permissions, pawl_whoami);
}

/* ---- creating ---- */

static const char *const kind_names[] = {[PAWL_CREDENTIAL_PERSON] = "user",
                                         [PAWL_CREDENTIAL_SERVICE] = "service",
                                         [PAWL_CREDENTIAL_WORKER] = "worker",
                                         [PAWL_CREDENTIAL_TOKEN] = "token"};

struct creation {
    struct pawl_credential options;
    const char *namespace_name;
    struct new_credential credential;
    char request_id[37]; /* random; "" without an Idempotency-Key */
    struct buffer permissions, join_token;
};

static void pack_secrets(const struct creation *creation, struct buffer *out)
{
    char text[CONNECTION_LINE_BYTES];
    if (creation->options.kind == PAWL_CREDENTIAL_TOKEN) {
        pack_pair_string(out, "token", buffer_bytes(&creation->join_token));
        return;
    }
    key_format(creation->credential.line.secret, text);
    pack_pair_string(out, "token", bytes_string(text));
    connection_line_write(&creation->credential.line, text);
    pack_pair_string(out, "connection", bytes_string(text));
    sodium_memzero(text, sizeof text);
}

/* A replay needs the first secret, which nothing stores. It follows from the caller's secret and
 * the first request's random ID, which the cluster returns only while it remembers the key. */
static void secret_derive(struct request *request, struct bytes request_id)
{
    struct new_credential *credential = &((struct creation *)request->state)->credential;
    (void)crypto_generichash(credential->line.secret, KEY_BYTES, request_id.data, request_id.size,
                             exchange_of(request)->use.identity, KEY_BYTES);
    (void)crypto_scalarmult_base(credential->open, credential->line.secret);
}

static void on_created(struct request *request, struct pawl_answer *answer)
{
    struct creation *creation = request->state;
    struct buffer out = {0};
    if (request_relay_error(request, answer))
        return;
    const struct bytes first =
        value_map_string(answer_value(answer), BYTES_LITERAL("firstRequest"));
    if (first.size > 0)
        secret_derive(request, first);
    out.is_failed = creation->options.kind == PAWL_CREDENTIAL_TOKEN &&
                    credential_join_token(&creation->credential, &creation->join_token) != PAWL_OK;
    const struct counted map = counted_map(&out);
    pack_pair_string(&out, "name", value_map_string(answer_value(answer), BYTES_LITERAL("name")));
    pack_text(&out, "expiresAt");
    pack_value(&out, value_member(answer_value(answer), "expiresAt"));
    pack_secrets(creation, &out);
    counted_close(map);
    request_reply_take(request, 201, &out);
}

static enum pawl_error generate(struct request *request, struct bytes status)
{
    struct creation *creation = request->state;
    struct new_credential *credential = &creation->credential;
    TRY(credential_generate(body_text(request, "name"), kind_names[creation->options.kind],
                            creation->namespace_name, credential, &request->diag));
    TRY(credential_locate_cluster(status, &credential->line, &request->diag));
    creation->options.name = credential->name;
    creation->options.key = credential->open;
    if (request_key(request) != NULL) {
        struct id128 id;
        randombytes_buf(id.byte, sizeof id.byte);
        id128_format(id, creation->request_id);
        secret_derive(request, bytes_string(creation->request_id));
    }
    return PAWL_OK;
}

static void on_cluster_located(struct request *request, struct pawl_answer *answer)
{
    const struct creation *creation = request->state;
    if (request_relay_error(request, answer))
        return;
    const enum pawl_error error = generate(request, answer_value(answer));
    if (error != PAWL_OK) {
        route_fail(request, error);
        return;
    }
    request_next_call(request, &(struct call_options){.namespace_name = creation->namespace_name,
                                                      .request_id = creation->request_id[0] != '\0'
                                                                        ? creation->request_id
                                                                        : NULL});
    REQUEST_CALL(request, on_created, pawl_credential_create, &creation->options);
}

static void end_creation(struct request *request)
{
    struct creation *creation = request->state;
    sodium_memzero(&creation->credential, sizeof creation->credential);
    if (creation->join_token.data != NULL)
        sodium_memzero(creation->join_token.data, creation->join_token.size);
    buffer_done(&creation->join_token);
    buffer_done(&creation->permissions);
}

static struct creation *start_creation(struct request *request)
{
    struct creation *creation = route_state(request, sizeof *creation);
    if (creation == NULL)
        return NULL;
    request_on_end(request, end_creation);
    const char *namespace_name = body_text(request, "namespace");
    creation->namespace_name = namespace_name != NULL ? namespace_name : "default";
    creation->options.size = sizeof creation->options;
    creation->options.life_ms = (uint64_t)request_member_integer(request->body, "ttlMs", 0);
    return creation;
}

static enum pawl_credential_kind kind_of(struct bytes name, const char *permissions)
{
    for (enum pawl_credential_kind kind = PAWL_CREDENTIAL_PERSON; kind <= PAWL_CREDENTIAL_WORKER;
         kind++)
        if (bytes_equal(name, bytes_string(kind_names[kind])))
            return kind;
    return credential_default_kind(permissions);
}

/* Returns the groups of the body, quoted and separated by commas, or NULL if it has none. */
static const char *groups_join(struct request *request)
{
    size_t count, size = 0;
    const char **groups = body_texts(request, "groups", &count);
    char *text =
        count > 0 ? request_alloc(request, 2 * value_member(request->body, "groups").size + count)
                  : NULL;
    for (size_t i = 0; text != NULL && i < count; i++) {
        text[size++] = '"';
        for (const char *at = groups[i]; *at != '\0'; at++) {
            text[size++] = *at;
            if (*at == '"')
                text[size++] = '"';
        }
        text[size++] = '"';
        text[size++] = i + 1 < count ? ',' : '\0';
    }
    return text;
}

void route_create_credential(struct request *request)
{
    struct creation *creation = start_creation(request);
    if (creation == NULL)
        return;
    for (struct members at = members_of(value_member(request->body, "permissions"));
         members_next(&at);) {
        struct bytes text = {NULL, 0};
        (void)value_string(at.value, &text);
        buffer_append(&creation->permissions, text.data, text.size);
        buffer_append(&creation->permissions, at.taken < at.count ? "," : "", 1);
    }
    if (creation->permissions.is_failed) {
        route_fail(request, PAWL_E_NO_MEMORY);
        return;
    }
    creation->options.can = (const char *)creation->permissions.data;
    creation->options.groups = groups_join(request);
    creation->options.email = body_text(request, "email");
    creation->options.kind =
        kind_of(value_map_string(request->body, BYTES_LITERAL("kind")), creation->options.can);
    REQUEST_CALL(request, on_cluster_located, pawl_status);
}

void route_create_join_token(struct request *request)
{
    struct creation *creation = start_creation(request);
    if (creation == NULL)
        return;
    struct pawl_credential *options = &creation->options;
    options->kind = PAWL_CREDENTIAL_TOKEN;
    options->can = "join";
    options->nodes = body_texts(request, "nodes", &options->node_count);
    if (options->life_ms == 0 && options->node_count == 0)
        options->life_ms = JOIN_TOKEN_LIFE_MS;
    REQUEST_CALL(request, on_cluster_located, pawl_status);
}

/* ---- listing and revoking ---- */

void route_list_credentials(struct request *request)
{
    const struct pawl_list list = route_page(request);
    REQUEST_CALL(request, request_relay, pawl_credential_list, &list);
}

void route_list_issued_credentials(struct request *request)
{
    struct pawl_list list = route_page(request);
    list.status = "issued";
    list.query = request_text(request, "prefix");
    REQUEST_CALL(request, request_relay, pawl_credential_list, &list);
}

void route_unblock_credential(struct request *request)
{
    REQUEST_CALL(request, request_relay, pawl_credential_unblock, request_text(request, "name"),
                 NULL);
}

void route_list_join_tokens(struct request *request)
{
    struct pawl_list list = route_page(request);
    list.status = "token";
    REQUEST_CALL(request, request_relay, pawl_credential_list, &list);
}

static void on_revoked(struct request *request, struct pawl_answer *answer)
{
    bool is_revoked;
    if (request_relay_error(request, answer))
        return;
    if (value_boolean(value_member(answer_value(answer), "revoked"), &is_revoked) && !is_revoked)
        request_add_header(request, "Pawl-Revoked", "false");
    request_relay(request, answer);
}

void route_revoke_credential(struct request *request)
{
    REQUEST_CALL(request, on_revoked, pawl_credential_delete, request_text(request, "name"), NULL);
}

void route_list_audit_records(struct request *request)
{
    const struct pawl_list list = route_page(request);
    REQUEST_CALL(request, request_relay, pawl_audit, &list);
}
