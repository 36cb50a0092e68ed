#include "programs/cli/dev_gateway.h"

#include <stdio.h>

#include "programs/common/admin/ticket.h"
#include "runtime/clock.h"

enum { PATH_BYTES = DEV_PATH_BYTES + 32 };

static const char hello[] =
    "document: { dsl: '1.0.3', namespace: default, name: hello, version: '0.2.0' }\n"
    "do:\n"
    "  - greet: { call: sample.greet, with: { name: '${ .name }' } }\n";

static char *path_of(const struct dev_gateway *gateway, const char *name, char out[PATH_BYTES])
{
    snprintf(out, PATH_BYTES, "%s/%s", gateway->place->directory, name);
    return out;
}

enum pawl_error dev_gateway_describe(struct dev_gateway *gateway, const struct dev_place *place,
                                     const struct secret *secret, const char *url,
                                     struct pawl_diag *diag)
{
    struct ticket ticket = {.issued_ms = clock_wall_ms()};
    uint8_t cookie_key[KEY_BYTES], key[TICKET_KEY_BYTES];
    char cookie_text[KEY_TEXT_BYTES], text[TICKET_TEXT_BYTES];
    gateway->place = place;
    snprintf(gateway->url, sizeof gateway->url, "%s", url);
    key_format(place->line.secret, gateway->token);
    if (url[0] == '\0')
        return PAWL_OK;

    secret_derive(secret, "cookie key", cookie_key);
    key_format(cookie_key, cookie_text);
    ticket_key_derive(bytes_string(cookie_text), key);
    memcpy(ticket.secret, place->line.secret, KEY_BYTES);
    ticket_write(&ticket, TICKET_LINK, key, text);
    snprintf(gateway->login_url, sizeof gateway->login_url, "%s/v1/login?ticket=%s", url, text);
    return dev_place_write(place, "hello.yaml", hello, diag);
}

void dev_gateway_explain(const struct dev_gateway *gateway)
{
    char path[PATH_BYTES];
    struct buffer quoted = {0};
    if (gateway->url[0] == '\0')
        return;
    for (const char *at = path_of(gateway, "hello.yaml", path); *at != '\0'; at++)
        buffer_append(&quoted, *at == '\'' ? "'\\''" : at, *at == '\'' ? 4 : 1);
    printf(
        "or over HTTP:\n\n"
        "  export PAWL_URL=%s\n"
        "  export PAWL_TOKEN=%s\n"
        "  [ -e hello.yaml ] || cp '%.*s' .\n"
        "  curl -H \"Authorization: Bearer $PAWL_TOKEN\" -H 'Content-Type: application/yaml' \\\n"
        "       --data-binary @hello.yaml $PAWL_URL/v1/namespaces/default/definitions\n"
        "  curl -H \"Authorization: Bearer $PAWL_TOKEN\" -H 'Content-Type: application/json' "
        "-H 'Prefer: wait=10' \\\n"
        "       -d '{\"definition\":\"hello\",\"workflowId\":\"first\","
        "\"input\":{\"name\":\"Ada\"}}' $PAWL_URL/v1/namespaces/default/workflows\n\n"
        "the console is at this link, which logs you in once:\n\n  %s\n\n",
        gateway->url, gateway->token, (int)quoted.size, (const char *)quoted.data,
        gateway->login_url);
    printf("to connect an assistant with all permissions, add this to its MCP configuration:\n\n"
           "  {\"mcpServers\": {\"pawl\": {\"type\": \"http\",\n"
           "    \"url\": \"%s/v1/namespaces/default/mcp\",\n"
           "    \"headers\": {\"Authorization\": \"Bearer %s\"}}}}\n\n",
           gateway->url, gateway->token);
    buffer_done(&quoted);
}

void dev_gateway_pack(const struct dev_gateway *gateway, struct buffer *out)
{
    pack_pair_string(out, "url", bytes_string(gateway->url));
    pack_pair_string(out, "token", bytes_string(gateway->token));
    pack_pair_string(out, "loginUrl", bytes_string(gateway->login_url));
}
