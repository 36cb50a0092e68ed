#include "client/lib/access.h"
#include "client/pawl.h"
#include "proto/messages/address.h"
#include "proto/messages/redact.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

static const char usual_socket[] = "/var/lib/pawl/pawl.sock";

bool access_path(const char *name, char out[ACCESS_PATH_BYTES])
{
    const char *config = secure_getenv("XDG_CONFIG_HOME"), *home = secure_getenv("HOME");
    int size = 0;
    if (config != NULL && config[0] == '/')
        size = snprintf(out, ACCESS_PATH_BYTES, "%s/pawl/%s", config, name);
    else if (home != NULL && home[0] == '/')
        size = snprintf(out, ACCESS_PATH_BYTES, "%s/.config/pawl/%s", home, name);
    return size > 0 && size < ACCESS_PATH_BYTES;
}

bool access_members_path(const char *context, char out[ACCESS_PATH_BYTES])
{
    char name[NAME_BYTES_MAX + 32];
    snprintf(name, sizeof name, "contexts/.%s.members", context);
    return access_path(name, out);
}

/* ---- files ---- */

/* Sets access->context if the path is that of a context, or the link to the one in use. */
static void context_identify(const char *path, struct access *access)
{
    static const char folder[] = "contexts/";
    char home[ACCESS_PATH_BYTES], target[sizeof folder + NAME_BYTES_MAX] = "";
    if (!access_path("", home) || strncmp(path, home, strlen(home)) != 0)
        return;
    const char *below = path + strlen(home);
    if (strcmp(below, "context") == 0 && readlink(path, target, sizeof target - 1) > 0)
        below = target;
    if (strncmp(below, folder, strlen(folder)) == 0)
        snprintf(access->context, sizeof access->context, "%s", below + strlen(folder));
}

/* The file is only a hint: every node has to prove that it holds the cluster's key. */
static void members_read(struct access *access)
{
    char path[ACCESS_PATH_BYTES];
    if (access->context[0] == '\0' || !access_members_path(access->context, path))
        return;
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return;
    const ssize_t size = read(fd, access->members, sizeof access->members - 1);
    access->members[size > 0 ? size : 0] = '\0';
    close(fd);
}

static enum pawl_error socket_take(const char *path, struct access *access, struct pawl_diag *diag)
{
    char whole[ACCESS_PATH_BYTES];
    if (realpath(path, whole) == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "cannot open %s: %s", path, strerror(errno));
    if (strlen(whole) >= sizeof access->socket)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a socket path can have at most %zu bytes, and %s is longer; start the "
                         "node with a shorter --data",
                         sizeof access->socket - 1, whole);
    strcpy(access->socket, whole);
    return PAWL_OK;
}

/* A secret that Kubernetes, Docker or systemd mounts has the owner and mode that they chose, and
 * the mount decides who sees it. */
static bool is_mounted_read_only(int fd)
{
    struct statvfs mount;
    return fstatvfs(fd, &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
}

/* A umask never produces a file that its user cannot write, so the group may read it on purpose. */
static bool is_shared_with_group(const struct stat *file)
{
    return (file->st_mode & 077) == S_IRGRP &&
           ((file->st_mode & S_IWUSR) == 0 || file->st_uid != geteuid());
}

/* Who can read a credential has it. */
static enum pawl_error owner_check(int fd, const char *path, bool is_secret, struct pawl_diag *diag)
{
    struct stat file;
    if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode))
        return diag_fail(diag, PAWL_E_INVALID, "%s is neither a file nor a node's socket", path);
    if (is_mounted_read_only(fd))
        return PAWL_OK;
    if (file.st_uid != geteuid() && file.st_uid != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s belongs to another user and cannot be trusted; make your own copy",
                         path);
    if (is_secret && (file.st_mode & 077) != 0 && !is_shared_with_group(&file))
        return diag_fail(diag, PAWL_E_INVALID,
                         "other users can read the credential %s; run chmod 600 %s, and replace "
                         "the credential if it may have leaked; in a container, mount it read-only",
                         path, path);
    return PAWL_OK;
}

static enum pawl_error line_take(struct bytes text, struct access *access, struct pawl_diag *diag)
{
    return access->is_public ? connection_line_read_public(text, &access->line, diag)
                             : connection_line_read(text, &access->line, diag);
}

static enum pawl_error file_take(int fd, const char *path, struct access *access,
                                 struct pawl_diag *diag)
{
    char text[CONNECTION_LINE_BYTES + 16];
    struct pawl_diag why = {0};
    size_t size = 0;
    ssize_t count = 0;
    TRY(owner_check(fd, path, !access->is_public, diag));
    while (size < sizeof text && (count = read(fd, text + size, sizeof text - size)) > 0)
        size += (size_t)count;
    enum pawl_error error = line_take(bytes_of(text, size), access, &why);
    if (count < 0)
        error = diag_fail(&why, PAWL_E_IO, "%s", strerror(errno));
    const bool has_secret = memmem(text, size, "secret=", strlen("secret=")) != NULL;
    sodium_memzero(text, sizeof text);
    if (access->is_public && has_secret)
        TRY(owner_check(fd, path, true, diag));
    return error == PAWL_OK ? error : diag_fail(diag, error, "%s: %s", path, why.text);
}

static enum pawl_error path_take(const char *path, struct access *access, struct pawl_diag *diag)
{
    struct stat file;
    if (stat(path, &file) == 0 && S_ISSOCK(file.st_mode))
        return socket_take(path, access, diag);
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_INVALID, "cannot open %s: %s", path, strerror(errno));
    const enum pawl_error error = file_take(fd, path, access, diag);
    close(fd);
    context_identify(path, access);
    members_read(access);
    return error;
}

static bool is_there(const char *path)
{
    struct stat file;
    return lstat(path, &file) == 0;
}

static enum pawl_error given_take(const char *given, struct access *access, struct pawl_diag *diag)
{
    if (connection_line_is_one(bytes_string(given)))
        return line_take(bytes_string(given), access, diag);
    if (!is_there(given) && (strstr(given, "://") != NULL || strstr(given, "secret=") != NULL))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the connection is neither a file nor a connection string; a connection "
                         "string starts with pawl:// and has nothing before it");
    if (!is_there(given) && strchr(given, '/') == NULL &&
        address_is_sound(bytes_of(given, strcspn(given, ","))))
        return diag_fail(diag, PAWL_E_INVALID,
                         "\"%s\" is an address, but a connection also needs a credential; pass the "
                         "file that pawl auth create wrote, and use --nodes for other addresses",
                         given);
    return path_take(given, access, diag);
}

/* ---- what is there ---- */

static enum pawl_error find(const char *given, struct access *access_out, struct pawl_diag *diag)
{
    const char *told = secure_getenv("PAWL_CONNECTION");
    char context[ACCESS_PATH_BYTES];
    struct pawl_diag why = {0};
    if (given != NULL)
        return given_take(given, access_out, diag);
    if (told != NULL && told[0] != '\0') {
        const enum pawl_error error = given_take(told, access_out, &why);
        return error == PAWL_OK ? error : diag_fail(diag, error, "PAWL_CONNECTION: %s", why.text);
    }
    if (access_path("context", context) && is_there(context)) {
        const enum pawl_error error = path_take(context, access_out, &why);
        return error == PAWL_OK ? error
                                : diag_fail(diag, error,
                                            "the current context is unusable; select another one "
                                            "with pawl context use: %s",
                                            why.text);
    }
    if (is_there(usual_socket))
        return path_take(usual_socket, access_out, diag);
    if (errno == EACCES)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "no connection is configured, and permission to access the local node's "
                         "socket %s is denied; run the command as the node's user (sudo), or ask "
                         "an administrator for a credential",
                         usual_socket);
    return diag_fail(diag, PAWL_E_NOT_FOUND,
                     "no connection is configured: none was passed, no context is selected, and "
                     "there is no local node socket at %s",
                     usual_socket);
}

static enum pawl_error find_redacted(const char *given, bool is_public, struct access *access_out,
                                     struct pawl_diag *diag)
{
    *access_out = (struct access){.is_public = is_public};
    const enum pawl_error error = find(given, access_out, diag);
    if (error != PAWL_OK && diag != NULL)
        secrets_redact(diag->text);
    return error;
}

enum pawl_error access_find(const char *given, struct access *access_out, struct pawl_diag *diag)
{
    return find_redacted(given, false, access_out, diag);
}

enum pawl_error access_with_secret(const char *connection, const char *secret,
                                   struct access *access_out, struct pawl_diag *diag)
{
    *access_out = (struct access){0};
    TRY(connection_line_read_public(bytes_string(connection), &access_out->line, diag));
    if (!key_parse(bytes_string(secret), access_out->line.secret))
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED,
                         "the secret is malformed; expected 43 letters, digits, '-' and '_'");
    return PAWL_OK;
}

_Static_assert((int)PAWL_CONNECTION_BYTES >= (int)CONNECTION_LINE_BYTES, "see pawl.h");

enum pawl_error pawl_connection_public(const char *connection, char *out, size_t size,
                                       struct pawl_diag *diag)
{
    struct access access;
    char text[CONNECTION_LINE_BYTES];
    TRY(find_redacted(connection, true, &access, diag));
    if (access.socket[0] != '\0')
        return diag_fail(diag, PAWL_E_INVALID,
                         "the connection is the local socket %s, which has no addresses or cluster "
                         "key; pass a connection string, or a file or context that has one",
                         access.socket);
    connection_line_show(&access.line, text);
    if (strlen(text) >= size)
        return diag_fail(diag, PAWL_E_LIMIT, "the connection string needs %zu bytes",
                         strlen(text) + 1);
    memcpy(out, text, strlen(text) + 1);
    return PAWL_OK;
}
