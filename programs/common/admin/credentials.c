#include "programs/common/admin/credentials.h"

#include <sodium.h>
#include <stdio.h>

#include "proto/messages/join_token.h"
#include "proto/messages/rights.h"
#include "proto/value/value.h"

enum pawl_error credential_generate(const char *name, const char *prefix,
                                    const char *namespace_name,
                                    struct new_credential *credential_out, struct pawl_diag *diag)
{
    struct connection_line *line = &credential_out->line;
    *credential_out = (struct new_credential){.name = ""};
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
    if (name != NULL && strlen(name) > NAME_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the name is longer than %d bytes",
                         (int)NAME_BYTES_MAX);
    randombytes_buf(line->secret, sizeof line->secret);
    (void)crypto_scalarmult_base(credential_out->open, line->secret);
    if (name != NULL)
        snprintf(credential_out->name, sizeof credential_out->name, "%s", name);
    else
        snprintf(credential_out->name, sizeof credential_out->name, "%s-%08x", prefix,
                 (unsigned)randombytes_random());
    if (strcmp(namespace_name, "default") != 0 && strchr(namespace_name, '*') == NULL)
        snprintf(line->namespace_name, sizeof line->namespace_name, "%s", namespace_name);
    return PAWL_OK;
}

static void join_addresses(struct bytes members, char out[CONNECTION_NODES_BYTES])
{
    struct value_cursor cursor = value_cursor_of(members);
    struct value_head head;
    struct bytes member;
    size_t size = 0;
    out[0] = '\0';
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &member) == PAWL_OK; i++) {
        const struct bytes address = value_map_string(member, BYTES_LITERAL("clientAddress"));
        if (address.size > 0 && size + address.size + 2 < CONNECTION_NODES_BYTES)
            size += (size_t)snprintf(out + size, CONNECTION_NODES_BYTES - size, "%s%.*s",
                                     size > 0 ? "," : "", (int)address.size,
                                     (const char *)address.data);
    }
}

enum pawl_error credential_locate_cluster(struct bytes status, struct connection_line *line,
                                          struct pawl_diag *diag)
{
    struct bytes members;
    if (!value_map_get(status, BYTES_LITERAL("members"), &members) ||
        !key_parse(value_map_string(status, BYTES_LITERAL("clusterKey")), line->cluster))
        return diag_fail(diag, PAWL_E_NOT_BOOTSTRAPPED, "%s",
                         pawl_error_text(PAWL_E_NOT_BOOTSTRAPPED));
    join_addresses(members, line->nodes);
    if (line->nodes[0] == '\0')
        return diag_fail(diag, PAWL_E_NO_LEADER,
                         "this node has joined but has not received the member list yet; nothing "
                         "was created; retry, or use another node");
    return PAWL_OK;
}

enum pawl_error credential_join_token(const struct new_credential *credential, struct buffer *out)
{
    const char *nodes = credential->line.nodes;
    struct join_token token = {.addresses = bytes_of(nodes, strlen(nodes))};
    memcpy(token.cluster, credential->line.cluster, sizeof token.cluster);
    memcpy(token.secret, credential->line.secret, sizeof token.secret);
    join_token_write(&token, out);
    sodium_memzero(&token, sizeof token);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_credential_kind credential_default_kind(const char *permissions)
{
    return strstr(permissions, "serve") != NULL ? PAWL_CREDENTIAL_WORKER : PAWL_CREDENTIAL_PERSON;
}

static enum pawl_error require_one(struct bytes whoami, const struct right *wanted,
                                   struct arena *arena, struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(whoami, BYTES_LITERAL("can")));
    struct value_head list, item;
    TRY(value_next(&cursor, &list));
    for (uint32_t i = 0; i < list.count; i++) {
        struct list held;
        TRY(value_next(&cursor, &item));
        const char *text = arena_string(arena, item.bytes);
        if (text == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(rights_parse(text, bytes_of(NULL, 0), arena, &held, diag));
        if (rights_allow(&held, (enum verb)wanted->verb, wanted->namespace_name, wanted->type))
            return PAWL_OK;
    }
    return rights_refuse(value_map_string(whoami, BYTES_LITERAL("name")), (enum verb)wanted->verb,
                         wanted->namespace_name, wanted->type, diag);
}

enum pawl_error credential_require(struct bytes whoami, const char *wanted,
                                   const char *namespace_name, struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct list list = {0};
    enum pawl_error error = rights_parse(wanted, bytes_string(namespace_name), &arena, &list, diag);
    const struct right *rights = list.elements;
    for (size_t i = 0; error == PAWL_OK && i < list.count; i++)
        error = require_one(whoami, &rights[i], &arena, diag);
    arena_done(&arena);
    return error;
}
