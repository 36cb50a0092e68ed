#include "programs/cli/dev_gateway.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/admin/pawld.h"
#include "programs/common/admin/ticket.h"
#include "programs/common/exec/gateway_command.h"
#include "proto/text/json.h"
#include "runtime/clock.h"

enum { PATH_BYTES = DEV_PATH_BYTES + 32, KEY_HEX_BYTES = 2 * KEY_BYTES + 1 };

static const char hello[] =
    "document: { dsl: '1.0.3', namespace: default, name: hello, version: '0.2.0',\n"
    "            metadata: { pawl: { defaults: safe } } }\n"
    "do:\n"
    "  - greet: { call: sample.greet, with: { name: '${ .name }' } }\n";

static char *path_of(const struct dev_gateway *gateway, const char *name, char out[PATH_BYTES])
{
    snprintf(out, PATH_BYTES, "%s/%s", gateway->place->directory, name);
    return out;
}

static enum pawl_error file_write(const struct dev_gateway *gateway, const char *name,
                                  const char *text, struct pawl_diag *diag)
{
    char path[PATH_BYTES];
    const int fd =
        open(path_of(gateway, name, path), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const bool is_written = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    if (!is_written)
        (void)diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", path, strerror(errno));
    if (fd >= 0)
        close(fd);
    return is_written ? PAWL_OK : PAWL_E_IO;
}

/* Derived from the credential, so that sessions and credentials survive a restart with --data. */
static void key_derive(const struct dev_place *place, const char *label, uint8_t key_out[KEY_BYTES])
{
    (void)crypto_generichash(key_out, KEY_BYTES, (const uint8_t *)label, strlen(label) + 1,
                             place->line.secret, KEY_BYTES);
}

static void key_text_derive(const struct dev_place *place, const char *label,
                            char text_out[KEY_HEX_BYTES])
{
    uint8_t key[KEY_BYTES];
    key_derive(place, label, key);
    (void)sodium_bin2hex(text_out, KEY_HEX_BYTES, key, sizeof key);
}

static enum pawl_error http_exec(struct dev_gateway *gateway, char *listen, struct launch launch,
                                 struct pawl_diag *diag)
{
    char connection[PATH_BYTES], key[PATH_BYTES], stats[192], stats_key[PATH_BYTES];
    snprintf(stats, sizeof stats, "--stats=%s", gateway->stats.address);
    char *const words[] = {(char[]){"pawl-gateway"},
                           (char[]){"gateway"},
                           (char[]){"--output=json"},
                           listen,
                           (char[]){"--connection"},
                           path_of(gateway, "connection", connection),
                           (char[]){"--cookie-key"},
                           path_of(gateway, "cookie-key", key),
                           gateway->stats.address[0] != '\0' ? stats : NULL,
                           (char[]){"--stats-key"},
                           path_of(gateway, "stats-key", stats_key),
                           NULL};
    launch.words = words;
    return child_start(&gateway->http.child, &launch, diag);
}

static enum pawl_error stats_exec(struct dev_gateway *gateway, char *listen, struct launch launch,
                                  struct pawl_diag *diag)
{
    char connection[PATH_BYTES], key[PATH_BYTES], data[PATH_BYTES];
    char *const words[] = {(char[]){"pawl-stats"},
                           (char[]){"stats"},
                           (char[]){"--output=json"},
                           listen,
                           (char[]){"--connection"},
                           path_of(gateway, "stats-connection", connection),
                           (char[]){"--key"},
                           path_of(gateway, "stats-key", key),
                           (char[]){"--data"},
                           path_of(gateway, "stats", data),
                           NULL};
    launch.words = words;
    return child_start(&gateway->stats.child, &launch, diag);
}

struct server_program {
    const char *file, *title, *log;
    const char *address_member; /* of the line that it prints once it listens */
    enum pawl_error (*exec)(struct dev_gateway *gateway, char *listen, struct launch launch,
                            struct pawl_diag *diag);
};

static const struct server_program http_program = {"pawl-gateway", "gateway", "gateway.log", "url",
                                                   http_exec};
static const struct server_program stats_program = {"pawl-stats", "statistics reader", "stats.log",
                                                    "address", stats_exec};

/* Copies a string member of a line of JSON; "" if there is none. */
static void member_read(const char *line, const char *key, char *out, size_t size)
{
    struct buffer value = {0};
    const struct bytes text = json_read(bytes_string(line), NULL, &value, NULL) == PAWL_OK
                                  ? value_map_string(buffer_bytes(&value), bytes_string(key))
                                  : bytes_of(NULL, 0);
    snprintf(out, size, "%.*s", (int)text.size, text.size > 0 ? (const char *)text.data : "");
    buffer_done(&value);
}

/* A server that cannot start prints a problem object as its last line. */
static enum pawl_error failure_explain(const struct dev_gateway *gateway, struct dev_server *server,
                                       const struct server_program *program, struct pawl_diag *diag)
{
    char path[PATH_BYTES], line[2048] = "", detail[sizeof diag->text];
    child_wait(&server->child);
    if (child_exit_code(&server->child) == PAWLD_NOT_INSTALLED)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s was not found", program->file);
    FILE *log = fopen(path_of(gateway, program->log, path), "r");
    while (log != NULL && fgets(line, sizeof line, log) != NULL)
        continue;
    if (log != NULL)
        fclose(log);
    member_read(line, "detail", detail, sizeof detail);
    return diag_fail(diag, PAWL_E_IO, "the %s did not start: %s", program->title,
                     detail[0] != '\0' ? detail : line);
}

static enum pawl_error server_run(struct dev_gateway *gateway, struct dev_server *server,
                                  const struct server_program *program, const char *address,
                                  struct pawl_diag *diag)
{
    char line[256] = "", listen[192], log[PATH_BYTES];
    int output[2];
    snprintf(listen, sizeof listen, "--listen=%s", address);
    if (pipe2(output, O_CLOEXEC) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));
    const struct launch launch = {.log_path = path_of(gateway, program->log, log),
                                  .output_fd = output[1]};
    const enum pawl_error error = program->exec(gateway, listen, launch, diag);
    close(output[1]);
    const bool has_line = read(output[0], line, sizeof line - 1) > 0;
    close(output[0]);
    TRY(error);
    if (!has_line)
        return failure_explain(gateway, server, program, diag);
    member_read(line, program->address_member, server->address, sizeof server->address);
    return PAWL_OK;
}

static enum pawl_error stats_start(struct dev_gateway *gateway, struct pawl *admin,
                                   struct pawl_diag *diag)
{
    struct connection_line line = gateway->place->line;
    char text[CONNECTION_LINE_BYTES];
    uint8_t public_key[KEY_BYTES];
    const struct pawl_credential credential = {
        .size = sizeof credential, .name = "statistics", .key = public_key, .can = "*/read"};
    key_derive(gateway->place, "pawl dev statistics credential", line.secret);
    (void)crypto_scalarmult_base(public_key, line.secret);
    const enum pawl_error error = pawl_credential_create(admin, &credential, NULL, diag);
    if (error != PAWL_E_EXISTS)
        TRY(error);
    connection_line_write(&line, text);
    TRY(file_write(gateway, "stats-connection", text, diag));
    key_text_derive(gateway->place, "pawl dev statistics key", text);
    TRY(file_write(gateway, "stats-key", text, diag));
    return server_run(gateway, &gateway->stats, &stats_program, "127.0.0.1:0", diag);
}

static void login_url_write(struct dev_gateway *gateway, const char *cookie_key)
{
    struct ticket ticket = {.issued_ms = clock_wall_ms()};
    uint8_t key[TICKET_KEY_BYTES];
    char text[TICKET_TEXT_BYTES];
    memcpy(ticket.secret, gateway->place->line.secret, KEY_BYTES);
    ticket_key_derive(bytes_string(cookie_key), key);
    ticket_write(&ticket, TICKET_LINK, key, text);
    snprintf(gateway->login_url, sizeof gateway->login_url, "%s/v1/login?ticket=%s",
             gateway->http.address, text);
}

enum pawl_error dev_gateway_start(struct dev_gateway *gateway, const struct dev_place *place,
                                  struct pawl *admin, const char *address, struct pawl_diag *diag)
{
    char cookie_key[KEY_HEX_BYTES];
    gateway->place = place;
    key_format(place->line.secret, gateway->token);
    key_text_derive(place, "pawl dev cookie key", cookie_key);
    TRY(file_write(gateway, "cookie-key", cookie_key, diag));
    TRY(file_write(gateway, "hello.yaml", hello, diag));
    if (stats_start(gateway, admin, diag) != PAWL_OK)
        fprintf(stderr, "warning: %s, so there are no statistics\n", diag->text);
    enum pawl_error error = server_run(gateway, &gateway->http, &http_program,
                                       address != NULL ? address : GATEWAY_ADDRESS, diag);
    if (error == PAWL_E_IO && address == NULL)
        error = server_run(gateway, &gateway->http, &http_program, "127.0.0.1:0", diag);
    if (error == PAWL_E_NOT_FOUND && address == NULL) {
        fprintf(stderr, "warning: %s, so there is no HTTP API and no console\n", diag->text);
        return PAWL_OK;
    }
    if (error == PAWL_OK)
        login_url_write(gateway, cookie_key);
    return error;
}

static enum pawl_error server_keep(struct dev_gateway *gateway, struct dev_server *server,
                                   const struct server_program *program, struct pawl_diag *diag)
{
    const char *scheme_end = strstr(server->address, "://");
    server->has_exited |= child_has_exited(&server->child);
    if (!server->has_exited || !child_is_due(&server->child))
        return PAWL_OK;
    server->has_exited = false;
    fprintf(stderr, "the %s exited and is being restarted\n", program->title);
    return server_run(gateway, server, program,
                      scheme_end != NULL ? scheme_end + 3 : server->address, diag);
}

enum pawl_error dev_gateway_keep(struct dev_gateway *gateway, struct pawl_diag *diag)
{
    if (server_keep(gateway, &gateway->stats, &stats_program, diag) != PAWL_OK)
        fprintf(stderr, "warning: %s, so there are no statistics\n", diag->text);
    return server_keep(gateway, &gateway->http, &http_program, diag);
}

void dev_gateway_kill(struct dev_gateway *gateway)
{
    child_kill(&gateway->http.child);
    child_kill(&gateway->stats.child);
}

void dev_gateway_explain(const struct dev_gateway *gateway)
{
    char path[PATH_BYTES];
    struct buffer quoted = {0};
    if (gateway->http.address[0] == '\0')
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
        gateway->http.address, gateway->token, (int)quoted.size, (const char *)quoted.data,
        gateway->login_url);
    printf("to connect an assistant with all permissions, add this to its MCP configuration:\n\n"
           "  {\"mcpServers\": {\"pawl\": {\"type\": \"http\",\n"
           "    \"url\": \"%s/v1/namespaces/default/mcp\",\n"
           "    \"headers\": {\"Authorization\": \"Bearer %s\"}}}}\n\n",
           gateway->http.address, gateway->token);
    buffer_done(&quoted);
}

void dev_gateway_pack(const struct dev_gateway *gateway, struct buffer *out)
{
    pack_pair_string(out, "url", bytes_string(gateway->http.address));
    pack_pair_string(out, "token", bytes_string(gateway->token));
    pack_pair_string(out, "loginUrl", bytes_string(gateway->login_url));
}
