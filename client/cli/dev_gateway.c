#include "client/cli/dev_gateway.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/cli/admin/pawld.h"
#include "client/cli/dev_child.h"
#include "client/exec/gateway_command.h"
#include "client/shell/sibling.h"
#include "client/shell/ticket.h"
#include "proto/text/json.h"

enum { PATH_BYTES = DEV_PATH_BYTES + 32, COOKIE_KEY_BYTES = 2 * 32 + 1 };

static const char hello[] =
    "document: { dsl: '1.0.3', namespace: default, name: hello, version: '0.1.0' }\n"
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

/* Derived from the credential, so that a browser's session survives a restart with --data. */
static void cookie_key_derive(const struct dev_place *place, char text_out[COOKIE_KEY_BYTES])
{
    static const uint8_t label[] = "pawl dev cookie key";
    uint8_t key[32];
    (void)crypto_generichash(key, sizeof key, label, sizeof label, place->line.secret, KEY_BYTES);
    (void)sodium_bin2hex(text_out, COOKIE_KEY_BYTES, key, sizeof key);
}

static _Noreturn void gateway_exec(const struct dev_gateway *gateway, const char *address,
                                   int output_fd)
{
    char listen[192], connection[PATH_BYTES], key[PATH_BYTES], log[PATH_BYTES];
    snprintf(listen, sizeof listen, "--listen=%s", address);
    char *const words[] = {(char[]){"pawl-gateway"},
                           (char[]){"gateway"},
                           (char[]){"--output=json"},
                           listen,
                           (char[]){"--connection"},
                           path_of(gateway, "connection", connection),
                           (char[]){"--cookie-key"},
                           path_of(gateway, "cookie-key", key),
                           NULL};
    dev_child_log(path_of(gateway, "gateway.log", log));
    if (dup2(output_fd, STDOUT_FILENO) >= 0)
        sibling_become(words);
    _exit(PAWLD_NOT_INSTALLED);
}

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

/* A gateway that cannot start prints a problem object as its last line. */
static enum pawl_error failure_explain(struct dev_gateway *gateway, struct pawl_diag *diag)
{
    char path[PATH_BYTES], line[2048] = "", detail[sizeof diag->text];
    int status = 0;
    (void)waitpid(gateway->pid, &status, 0);
    gateway->pid = 0;
    if (WIFEXITED(status) && WEXITSTATUS(status) == PAWLD_NOT_INSTALLED)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "pawl-gateway was not found");
    FILE *log = fopen(path_of(gateway, "gateway.log", path), "r");
    while (log != NULL && fgets(line, sizeof line, log) != NULL)
        continue;
    if (log != NULL)
        fclose(log);
    member_read(line, "detail", detail, sizeof detail);
    return diag_fail(diag, PAWL_E_IO, "the gateway did not start: %s",
                     detail[0] != '\0' ? detail : line);
}

static enum pawl_error gateway_run(struct dev_gateway *gateway, const char *address,
                                   struct pawl_diag *diag)
{
    char line[256] = "", url[sizeof gateway->url];
    int output[2];
    if (pipe2(output, O_CLOEXEC) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));
    const enum pawl_error error = dev_child_fork(&gateway->pid, diag);
    if (error == PAWL_OK && gateway->pid == 0)
        gateway_exec(gateway, address, output[1]);
    close(output[1]);
    const bool has_line = read(output[0], line, sizeof line - 1) > 0;
    close(output[0]);
    TRY(error);
    if (!has_line)
        return failure_explain(gateway, diag);
    member_read(line, "url", url, sizeof url);
    memcpy(gateway->url, url, sizeof url);
    return PAWL_OK;
}

static void login_url_write(struct dev_gateway *gateway, const char *cookie_key)
{
    struct ticket ticket = {.issued_ms = ticket_now_ms()};
    uint8_t key[TICKET_KEY_BYTES];
    char text[TICKET_TEXT_BYTES];
    memcpy(ticket.secret, gateway->place->line.secret, KEY_BYTES);
    ticket_key_derive(bytes_string(cookie_key), key);
    ticket_write(&ticket, TICKET_LINK, key, text);
    snprintf(gateway->login_url, sizeof gateway->login_url, "%s/v1/login?ticket=%s", gateway->url,
             text);
}

enum pawl_error dev_gateway_start(struct dev_gateway *gateway, const struct dev_place *place,
                                  const char *address, struct pawl_diag *diag)
{
    char cookie_key[COOKIE_KEY_BYTES];
    gateway->place = place;
    key_format(place->line.secret, gateway->token);
    cookie_key_derive(place, cookie_key);
    TRY(file_write(gateway, "cookie-key", cookie_key, diag));
    TRY(file_write(gateway, "hello.yaml", hello, diag));
    enum pawl_error error = gateway_run(gateway, address != NULL ? address : GATEWAY_ADDRESS, diag);
    if (error == PAWL_E_IO && address == NULL)
        error = gateway_run(gateway, "127.0.0.1:0", diag);
    if (error == PAWL_E_NOT_FOUND && address == NULL) {
        fprintf(stderr, "warning: %s, so there is no HTTP API and no console\n", diag->text);
        return PAWL_OK;
    }
    if (error == PAWL_OK)
        login_url_write(gateway, cookie_key);
    return error;
}

enum pawl_error dev_gateway_keep(struct dev_gateway *gateway, struct pawl_diag *diag)
{
    if (gateway->pid <= 0 || waitpid(gateway->pid, NULL, WNOHANG) != gateway->pid)
        return PAWL_OK;
    gateway->pid = 0;
    fprintf(stderr, "the gateway exited and is being restarted\n");
    return gateway_run(gateway, strstr(gateway->url, "://") + 3, diag);
}

void dev_gateway_kill(struct dev_gateway *gateway)
{
    if (gateway->pid <= 0)
        return;
    (void)kill(gateway->pid, SIGKILL);
    (void)waitpid(gateway->pid, NULL, 0);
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
    buffer_done(&quoted);
}

void dev_gateway_pack(const struct dev_gateway *gateway, struct buffer *out)
{
    pack_pair_string(out, "url", bytes_string(gateway->url));
    pack_pair_string(out, "token", bytes_string(gateway->token));
    pack_pair_string(out, "loginUrl", bytes_string(gateway->login_url));
}
