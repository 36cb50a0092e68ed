#include "programs/common/shell/sdk/token.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/lib/answer.h"
#include "client/open.h"
#include "proto/value/value.h"
#include "runtime/file.h"

enum { ASK_MS = 3000, TOKEN_BYTES = 128 };

static void token_find(char token_out[TOKEN_BYTES])
{
    const char *given = getenv("PAWL_TOKEN");
    const char *path = getenv("PAWL_TOKEN_FILE");
    snprintf(token_out, TOKEN_BYTES, "%s", given != nullptr ? given : "");
    if (token_out[0] != '\0' || path == nullptr)
        return;

    struct buffer file = {};
    struct pawl_diag ignored;
    if (file_read_regular(path, "the token", &file, &ignored) == PAWL_OK)
        snprintf(token_out, TOKEN_BYTES, "%.*s", (int)file.size, (const char *)file.data);
    token_out[strcspn(token_out, " \r\n")] = '\0';
    buffer_done(&file);
}

/* A socket takes no credential, but its node knows the cluster's key and addresses. */
static bool line_find(struct pawl *pawl, struct connection_line *line_out)
{
    struct pawl_answer *answer = nullptr;
    const bool has_key =
        pawl_status(pawl, &answer, nullptr) == PAWL_OK &&
        key_parse(value_map_string(answer->value, BYTES_LITERAL("clusterKey")), line_out->cluster);

    struct value_cursor cursor = value_cursor_of(
        has_key ? value_map_part(answer->value, BYTES_LITERAL("members")) : value_null);
    struct value_head members;
    if (value_next(&cursor, &members) != PAWL_OK || members.kind != VALUE_ARRAY)
        members.count = 0;

    size_t size = 0;
    struct bytes member;
    for (uint32_t i = 0; i < members.count && value_take(&cursor, &member) == PAWL_OK; i++) {
        const struct bytes address = value_map_string(member, BYTES_LITERAL("clientAddress"));
        if (address.size > 0 && size + address.size + 2 < sizeof line_out->nodes)
            size += (size_t)snprintf(line_out->nodes + size, sizeof line_out->nodes - size,
                                     "%s%.*s", size > 0 ? "," : "", (int)address.size,
                                     (const char *)address.data);
    }
    pawl_answer_free(answer);
    return size > 0;
}

bool sdk_token_is_accepted(struct pawl *pawl, const struct access *access, const char *nodes)
{
    char token[TOKEN_BYTES];
    uint8_t key[KEY_BYTES];
    token_find(token);
    if (!key_parse(bytes_string(token), key))
        return false;

    const bool is_socket = access->socket[0] != '\0';
    struct connection_line of_node = {};
    if (!is_socket && memcmp(key, access->line.secret, KEY_BYTES) == 0)
        return true;
    if (is_socket && !line_find(pawl, &of_node))
        return false;

    char connection[CONNECTION_LINE_BYTES];
    connection_line_show(is_socket ? &of_node : &access->line, connection);
    const bool has_members = !is_socket && nodes == nullptr && access->members[0] != '\0';
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = connection,
                                         .secret = token,
                                         .nodes = has_members ? access->members : nodes,
                                         .name = "pawl",
                                         .timeout_ms = ASK_MS};
    struct pawl *tried = nullptr;
    const bool is_accepted = handle_open_raw(&options, &tried, nullptr) == PAWL_OK &&
                             pawl_whoami(tried, nullptr, nullptr) == PAWL_OK;
    pawl_close(tried);
    return is_accepted;
}
