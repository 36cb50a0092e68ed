#include "programs/cli/dev_place.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <limits.h>
#include <netinet/in.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/fork.h"
#include "programs/common/shell/context_files.h"
#include "programs/common/shell/session.h"

static const char passing[] = "pawl-dev.";

static enum pawl_error fail(struct pawl_diag *diag, const char *what, const char *path)
{
    return diag_fail(diag, PAWL_E_IO, "cannot %s %s: %s", what, path, strerror(errno));
}

/* ---- who holds it ---- */

/* The lock of a directory that is kept, and of one that goes with its process: only those are ever
 * removed, whatever they are called. */
static const char kept_lock[] = "lock", passing_lock[] = "lock-in-passing";

/* -1: another process does (EWOULDBLOCK), or errno says why not. */
static int lock_try(const char *directory, const char *name, int flags)
{
    char path[DEV_PATH_BYTES + 32];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    const int lock = open(path, O_RDWR | O_CLOEXEC | flags, 0600);
    if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) == 0)
        return lock;
    close(lock);
    errno = EWOULDBLOCK;
    return -1;
}

static bool is_held(const char *directory, const char *name)
{
    const int lock = lock_try(directory, name, 0);
    if (lock >= 0)
        close(lock);
    return lock < 0 && errno != ENOENT;
}

bool dev_place_is_left(const char *connection)
{
    char copy[ACCESS_PATH_BYTES];
    snprintf(copy, sizeof copy, "%s", connection);
    const char *directory = dirname(copy);
    return !is_held(directory, kept_lock) && !is_held(directory, passing_lock);
}

/* ---- what was made in passing ---- */

static int remove_one(const char *path, const struct stat *file, int kind, struct FTW *place)
{
    (void)file;
    (void)kind;
    (void)place;
    return remove(path);
}

static void directory_remove(const char *path)
{
    (void)nftw(path, remove_one, 16, FTW_DEPTH | FTW_PHYS);
}

static const char *temporary(void)
{
    const char *folder = getenv("TMPDIR");
    return folder != NULL && folder[0] == '/' ? folder : "/tmp";
}

static bool is_own(const char *path)
{
    struct stat file;
    return lstat(path, &file) == 0 && file.st_uid == geteuid() && !S_ISLNK(file.st_mode);
}

/* Of one that begins just now, either the directory is empty still, or it finds that its lock is
 * gone, and makes another one. */
static void left_remove(void)
{
    char path[DEV_PATH_BYTES];
    DIR *folder = opendir(temporary());
    if (folder == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        if (strncmp(entry->d_name, passing, strlen(passing)) != 0 ||
            snprintf(path, sizeof path, "%s/%s", temporary(), entry->d_name) >= (int)sizeof path ||
            !is_own(path))
            continue;

        /* Waits for a cleanup in progress, so that an immediate restart gets the same path. */
        const int directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (directory < 0)
            continue;
        (void)flock(directory, LOCK_EX);

        const int lock = lock_try(path, passing_lock, 0);
        if (lock >= 0) {
            directory_remove(path);
            close(lock);
        } else if (errno == ENOENT) {
            (void)rmdir(path);
        }
        close(directory);
    }
    closedir(folder);
}

static bool is_at_path(int directory, const char *path)
{
    struct stat own, found;
    return fstat(directory, &own) == 0 && lstat(path, &found) == 0 && own.st_dev == found.st_dev &&
           own.st_ino == found.st_ino;
}

/* A restart may have reused the path already, and a dying node may still create a file. */
static _Noreturn void cleanup_run(int directory, const char *path)
{
    enum { PASSES_MAX = 100, PAUSE_MS = 10 };
    (void)flock(directory, LOCK_EX);

    for (int pass = 0; pass < PASSES_MAX && is_at_path(directory, path); pass++) {
        directory_remove(path);
        pause_ms(PAUSE_MS);
    }
    _exit(EXIT_SUCCESS);
}

/* A failure is harmless, because the next start also removes the directory. */
static void cleanup_start(struct dev_place *place)
{
    const int directory = open(place->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (directory < 0)
        return;

    place->cleanup = fork_survivor("pawl-cleanup", directory);
    if (place->cleanup == 0)
        cleanup_run(STDIN_FILENO, place->directory);
    close(directory);
}

/* Completes the template with a name that follows from the key. It never adopts a directory that
 * exists, which another user could have prepared. */
static bool project_directory_make(struct dev_place *place)
{
    uint8_t public_key[KEY_BYTES];
    char path[DEV_PATH_BYTES];
    (void)crypto_scalarmult_base(public_key, place->line.secret);
    memcpy(path, place->directory, sizeof path);
    (void)sodium_bin2hex(strrchr(path, '.') + 1, sizeof "XXXXXX", public_key, strlen("XXXXXX") / 2);
    if (mkdir(path, 0700) != 0)
        return false;

    memcpy(place->directory, path, sizeof path);
    return true;
}

/* Clears *has_project_key if the project's directory is taken. */
static enum pawl_error passing_make(struct dev_place *place, bool *has_project_key,
                                    struct pawl_diag *diag)
{
    struct stat file;
    left_remove();
    for (;;) {
        if (snprintf(place->directory, sizeof place->directory, "%s/%sXXXXXX", temporary(),
                     passing) >= (int)sizeof place->directory)
            return diag_fail(diag, PAWL_E_LIMIT,
                             "the path in TMPDIR is too long; the limit is %zu bytes",
                             sizeof place->directory - strlen(passing) - sizeof "/XXXXXX");
        *has_project_key = *has_project_key && project_directory_make(place);
        if (!*has_project_key && mkdtemp(place->directory) == NULL) {
            place->directory[0] = '\0';
            return fail(diag, "create a directory in", temporary());
        }
        place->lock = lock_try(place->directory, passing_lock, O_CREAT);
        if (place->lock >= 0 && fstat(place->lock, &file) == 0 && file.st_nlink > 0)
            return PAWL_OK;
        if (place->lock < 0 && errno != EWOULDBLOCK && errno != ENOENT)
            return fail(diag, "lock", place->directory);
        if (place->lock >= 0)
            close(place->lock);
    }
}

static enum pawl_error kept_make(struct dev_place *place, const char *path, struct pawl_diag *diag)
{
    char whole[ACCESS_PATH_BYTES];
    place->is_kept = true;
    if (mkdir(path, 0700) != 0 && errno != EEXIST)
        return fail(diag, "create", path);
    if (realpath(path, whole) == NULL)
        return fail(diag, "find", path);
    if (strlen(whole) >= sizeof place->directory)
        return diag_fail(diag, PAWL_E_LIMIT, "the path %s is too long; the limit is %zu bytes",
                         path, sizeof place->directory - 1);
    strcpy(place->directory, whole);
    place->lock = lock_try(place->directory, kept_lock, O_CREAT);
    if (place->lock >= 0)
        return PAWL_OK;
    return errno == EWOULDBLOCK ? diag_fail(diag, PAWL_E_LOCKED,
                                            "another pawl dev is running in %s", place->directory)
                                : fail(diag, "lock", place->directory);
}

/* ---- where its nodes listen ---- */

/* Beside each other, and free just now. */
static bool is_free(uint16_t port)
{
    const int one = 1;
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const bool is_bound = fd >= 0 &&
                          setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one) == 0 &&
                          bind(fd, (const struct sockaddr *)&address, sizeof address) == 0;
    if (fd >= 0)
        close(fd);
    return is_bound;
}

/* Below those that systems take for outgoing connections, so that they stay free between two
 * starts. */
static bool port_draw(uint16_t *port_out)
{
    enum { FIRST = 10000, PAIRS = 10000, TRIES = 1000 };
    for (int i = 0; i < TRIES; i++) {
        const uint16_t port = (uint16_t)(FIRST + 2 * randombytes_uniform(PAIRS));
        if (is_free(port) && is_free((uint16_t)(port + 1))) {
            *port_out = port;
            return true;
        }
    }
    return false;
}

static bool has_port(const struct dev_place *place, uint32_t count, uint16_t port)
{
    for (uint32_t i = 0; i < count; i++)
        if (place->ports[i] == port)
            return true;
    return false;
}

/* Those of an earlier start, unless another program has taken one: then that node moves. */
static enum pawl_error ports_find(struct dev_place *place, struct pawl_diag *diag)
{
    size_t size = 0;
    for (uint32_t i = 0; i < place->node_count; i++) {
        uint16_t *port = &place->ports[i];
        while (*port == 0 || has_port(place, i, *port) || !is_free(*port) ||
               !is_free((uint16_t)(*port + 1)))
            if (!port_draw(port))
                return diag_fail(diag, PAWL_E_IO, "no free ports were found on 127.0.0.1");
        size += (size_t)snprintf(place->line.nodes + size, sizeof place->line.nodes - size,
                                 "%s127.0.0.1:%u", i > 0 ? "," : "", *port);
    }
    return PAWL_OK;
}

/* ---- what is in it ---- */

static enum pawl_error ports_read(struct dev_place *place, uint32_t node_count,
                                  struct pawl_diag *diag)
{
    const char *at = place->line.nodes;
    place->node_count = 0;
    while (place->node_count < MEMBERS_MAX && (at = strchr(at, ':')) != NULL)
        place->ports[place->node_count++] = (uint16_t)strtoul(++at, NULL, 10);
    if (node_count != 0 && node_count != place->node_count)
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "%s holds a %u-node cluster; omit --nodes, or choose another directory",
                         place->directory, place->node_count);
    return PAWL_OK;
}

/* Somebody may mean another directory, whatever is in that one. */
static bool is_unused(const char *directory)
{
    DIR *folder = opendir(directory);
    bool is_so = folder != NULL;
    for (const struct dirent *entry; is_so && (entry = readdir(folder)) != NULL;)
        is_so =
            entry->d_name[0] == '.' || strncmp(entry->d_name, kept_lock, strlen(kept_lock)) == 0;
    if (folder != NULL)
        closedir(folder);
    return is_so;
}

/* Derives the key from the project's path and the user's own random key, so that nothing secret is
 * stored in the project. Returns false if the user has no home to keep that key in. */
static bool project_key_derive(const char *project, uint8_t key_out[KEY_BYTES])
{
    char path[ACCESS_PATH_BYTES], file[PATH_MAX];
    struct connection_line own = {.nodes = "127.0.0.1:1"}; /* only its key counts */
    struct access access;
    if (project == NULL || realpath(project, file) == NULL || !access_path("dev-key", path) ||
        context_folders_make(path, NULL) != PAWL_OK)
        return false;

    randombytes_buf(own.secret, sizeof own.secret);
    const enum pawl_error error = connection_file_make(&own, path, NULL);
    if ((error != PAWL_OK && !is_own(path)) || access_find(path, &access, NULL) != PAWL_OK)
        return false;

    (void)crypto_generichash(key_out, KEY_BYTES, (const uint8_t *)file, strlen(file),
                             access.line.secret, KEY_BYTES);
    sodium_memzero(&access, sizeof access);
    return true;
}

static enum pawl_error connection_take(struct dev_place *place, uint32_t node_count,
                                       bool has_project_key, struct pawl_diag *diag)
{
    struct access access;
    if (is_own(place->connection)) {
        TRY(access_find(place->connection, &access, diag));
        place->line = access.line;
        sodium_memzero(&access, sizeof access);
        return ports_read(place, node_count, diag);
    }
    if (!is_unused(place->directory))
        return diag_fail(
            diag, PAWL_E_CONFLICT,
            "%s is not empty; nothing was changed; choose a new directory with --data DIR",
            place->directory);
    place->node_count = node_count != 0 ? node_count : 1;
    if (!has_project_key)
        randombytes_buf(place->line.secret, sizeof place->line.secret);
    return PAWL_OK;
}

enum pawl_error dev_place_open(struct dev_place *place, const char *path, uint32_t node_count,
                               const char *project, struct pawl_diag *diag)
{
    *place = (struct dev_place){.lock = -1};
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
    bool has_project_key = project_key_derive(project, place->line.secret);
    TRY(path != NULL ? kept_make(place, path, diag) : passing_make(place, &has_project_key, diag));
    if (!place->is_kept)
        cleanup_start(place);
    snprintf(place->connection, sizeof place->connection, "%s/connection", place->directory);
    TRY(connection_take(place, node_count, has_project_key, diag));
    TRY(ports_find(place, diag));
    return connection_file_replace(&place->line, place->connection, diag);
}

enum pawl_error dev_place_keep(struct dev_place *place, const uint8_t cluster[KEY_BYTES],
                               struct pawl_diag *diag)
{
    memcpy(place->line.cluster, cluster, KEY_BYTES);
    return connection_file_replace(&place->line, place->connection, diag);
}

enum pawl_error dev_place_write(const struct dev_place *place, const char *name, const char *text,
                                struct pawl_diag *diag)
{
    char path[DEV_PATH_BYTES + 32];
    snprintf(path, sizeof path, "%s/%s", place->directory, name);
    const int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const bool is_written = fd >= 0 && write(fd, text, strlen(text)) == (ssize_t)strlen(text);
    const enum pawl_error error = is_written ? PAWL_OK : fail(diag, "write", path);
    if (fd >= 0)
        close(fd);
    return error;
}

void dev_place_close(struct dev_place *place)
{
    if (place->directory[0] != '\0' && !place->is_kept)
        directory_remove(place->directory);
    if (place->cleanup > 0) {
        (void)kill(place->cleanup, SIGKILL);
        (void)waitpid(place->cleanup, NULL, 0);
    }
    if (place->lock >= 0)
        close(place->lock);
    sodium_memzero(&place->line, sizeof place->line);
}
