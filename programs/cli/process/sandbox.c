#include "programs/cli/process/sandbox.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/capability.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/broker.h"
#include "programs/cli/process/filter.h"
#include "programs/cli/process/fork.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/sibling.h"
#include "runtime/file.h"

/* The kernel's interface, which is newer than the headers of the oldest supported system. These
 * calls have the same numbers on every architecture. */
enum { CALL_CREATE_RULESET = 444, CALL_ADD_RULE = 445, CALL_RESTRICT_SELF = 446 };
enum {
    FS_EXECUTE = 1 << 0,
    FS_WRITE_FILE = 1 << 1,
    FS_READ_FILE = 1 << 2,
    FS_READ_DIR = 1 << 3,
    FS_VERSION_1 = (1 << 13) - 1,
    FS_REFER = 1 << 13,    /* version 2 */
    FS_TRUNCATE = 1 << 14, /* version 3 */
    FS_READ = FS_EXECUTE | FS_READ_FILE | FS_READ_DIR,
    FS_OF_FILES = FS_EXECUTE | FS_WRITE_FILE | FS_READ_FILE | FS_TRUNCATE,
};
enum { QUERY_VERSION = 1, RULE_PATH_BENEATH = 1, SCOPE_SIGNAL = 1 << 1 /* version 6 */ };

/* ---- files ---- */

struct ruleset {
    int fd;
    struct texts hidden, hung;
    bool is_failed;
};

static long landlock_version(void)
{
    return syscall(CALL_CREATE_RULESET, NULL, 0, QUERY_VERSION);
}

static void rule_add(struct ruleset *ruleset, const char *path, uint64_t access, int flags)
{
    struct __attribute__((packed)) {
        uint64_t access;
        int32_t fd;
    } rule = {access, open(path, O_PATH | O_CLOEXEC | flags)};
    struct statx file;
    if (rule.fd < 0)
        return;
    /* The path may be a mount point that nothing watches, so its server is not asked. */
    if (statx(rule.fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE, &file) == 0 &&
        !S_ISLNK(file.stx_mode)) {
        rule.access = S_ISDIR(file.stx_mode) ? access : access & FS_OF_FILES;
        ruleset->is_failed |= syscall(CALL_ADD_RULE, ruleset->fd, RULE_PATH_BENEATH, &rule, 0) != 0;
    }
    close(rule.fd);
}

/* Also true for a copy such as pawl.secret.old or pawl.yaml~. */
static bool is_hidden(const struct ruleset *ruleset, const char *path)
{
    for (size_t i = 0; i < ruleset->hidden.count; i++) {
        const size_t size = strlen(ruleset->hidden.at[i]);
        if (strncmp(path, ruleset->hidden.at[i], size) == 0 && strcspn(path + size, ".~") == 0)
            return true;
    }
    return false;
}

/* Landlock has no exceptions, so a directory with a hidden path is allowed entry by entry. */
static void tree_allow(struct ruleset *ruleset, const char *path)
{
    char inner[PATH_MAX];
    bool has_hidden = false;
    for (size_t i = 0; i < ruleset->hidden.count; i++)
        has_hidden |= path_is_below(ruleset->hidden.at[i], path);
    if (!has_hidden)
        rule_add(ruleset, path, FS_READ, O_NOFOLLOW);
    DIR *directory = has_hidden ? opendir(path) : NULL;
    if (directory == NULL)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            snprintf(inner, sizeof inner, "%s/%s", path[1] != '\0' ? path : "", entry->d_name) <
                PATH_MAX &&
            !is_hidden(ruleset, inner))
            tree_allow(ruleset, inner);
    closedir(directory);
}

static void read_allow(struct ruleset *ruleset, const char *path)
{
    char resolved[PATH_MAX];
    if (path != NULL && !texts_contain(&ruleset->hung, path) && realpath(path, resolved) != NULL)
        tree_allow(ruleset, resolved);
}

static void resolved_append(struct arena *arena, struct texts *paths, const char *path)
{
    char resolved[PATH_MAX];
    if (realpath(path, resolved) != NULL)
        TEXTS_ADD(arena, paths, "%s", resolved);
}

void sandbox_list_system_paths(struct arena *arena, struct texts *paths)
{
    char programs[SIBLING_PATH_BYTES];
    const char *const *at;
    for (at = NAMES("/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc", "/proc", "/sys",
                    "/etc/resolv.conf", "/run/systemd/resolve", "/dev/random", "/dev/urandom",
                    "/dev/zero");
         *at != NULL; at++)
        resolved_append(arena, paths, *at);

    sibling_find(".", programs);
    for (at = NAMES("lib", "share/pawl", "share/pawl/console", "share/pawl/manual"); *at != NULL;
         at++)
        resolved_append(arena, paths, texts_format(arena, "%s/../%s", programs, *at));
}

void sandbox_list_variable_paths(struct arena *arena, struct texts *paths)
{
    for (const char *const *at = NAMES("SSL_CERT_FILE", "SSL_CERT_DIR", "TZDIR"); *at != NULL;
         at++) {
        const char *path = getenv(*at);
        if (path != NULL && path[0] != '\0')
            TEXTS_ADD(arena, paths, "%s", path);
    }
}

static bool files_restrict(const struct sandbox *sandbox, const char *program)
{
    const long version = landlock_version();
    const uint64_t all =
        FS_VERSION_1 | (version >= 2 ? FS_REFER : 0) | (version >= 3 ? FS_TRUNCATE : 0);
    const uint64_t attributes[] = {all, 0, sandbox_confines_signals() ? SCOPE_SIGNAL : 0};
    struct ruleset ruleset = {
        .fd = (int)syscall(CALL_CREATE_RULESET, attributes, sizeof attributes, 0),
        .hidden = *sandbox->hidden,
        .hung = sandbox->hung};
    struct texts readable = sandbox->readable;
    struct arena arena = {0};
    if (ruleset.fd < 0)
        return false;

    sandbox_list_system_paths(&arena, &readable);
    sandbox_list_variable_paths(&arena, &readable);
    read_allow(&ruleset, program);
    if (sandbox->is_trusted) {
        char sibling[SIBLING_PATH_BYTES];
        sibling_find("pawld", sibling); /* a backup asks it which files it mentions */
        read_allow(&ruleset, sibling);
        sibling_find("pawl-connect", sibling); /* copies the files of an archive */
        read_allow(&ruleset, sibling);
    }
    for (size_t i = 0; i < sandbox->tools.count; i++) {
        char tool[SIBLING_PATH_BYTES];
        if (sibling_find_tool(sandbox->tools.at[i], tool))
            read_allow(&ruleset, tool);
    }
    rule_add(&ruleset, "/dev/null", all, 0);
    for (size_t i = 0; i < readable.count; i++)
        read_allow(&ruleset, readable.at[i]);
    for (size_t i = 0; i < sandbox->writable.count; i++)
        rule_add(&ruleset, sandbox->writable.at[i], all, 0);
    arena_done(&arena);
    return !ruleset.is_failed && syscall(CALL_RESTRICT_SELF, ruleset.fd, 0) == 0;
}

void sandbox_list_system_files(const struct sandbox *sandbox, struct arena *arena,
                               struct texts *files)
{
    bool is_split = false;
    for (size_t i = 0; i < sandbox->hidden->count; i++)
        is_split |= path_is_below(sandbox->hidden->at[i], "/etc");

    for (const char *const *name =
             NAMES("hosts", "resolv.conf", "nsswitch.conf", "host.conf", "gai.conf", "passwd",
                   "group", "services", "protocols", "localtime", "ld.so.cache");
         *name != NULL; name++) {
        char *path = texts_format(arena, "/etc/%s", *name);
        /* Network managers make resolv.conf a link to a file of their own. */
        const bool is_elsewhere = strcmp(*name, "resolv.conf") == 0 && access(path, F_OK) == 0 &&
                                  !path_is_within(path, "/etc") &&
                                  !path_is_within(path, "/run/systemd/resolve");
        if (is_split || is_elsewhere)
            texts_append(arena, files, path);
    }
}

/* ---- the process ---- */

/* Keeps two capabilities that cannot bypass Landlock. A hardened unit has none, and no capset. */
static bool capabilities_drop(void)
{
    const uint32_t kept = 1U << CAP_DAC_OVERRIDE | 1U << CAP_NET_BIND_SERVICE;
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct held[2] = {0};
    if (syscall(SYS_capget, &header, held) != 0)
        return false;
    const struct __user_cap_data_struct fewer[2] = {
        {held[0].effective & kept, held[0].permitted & kept, held[0].inheritable & kept}};
    return ((held[0].permitted & ~kept) == 0 && held[1].permitted == 0) ||
           syscall(SYS_capset, &header, fewer) == 0;
}

bool sandbox_enter(const struct sandbox *sandbox, const char *program, int broker)
{
    enum { SET_MDWE = 65, REFUSE_EXEC_GAIN = 1 }; /* from Linux 6.3 */
    if (!sandbox->runs_scripts)
        (void)prctl(SET_MDWE, REFUSE_EXEC_GAIN, 0, 0, 0);
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && capabilities_drop() &&
           files_restrict(sandbox, program) && filter_install(sandbox, broker);
}

bool sandbox_confines_signals(void)
{
    return landlock_version() >= 6;
}

/* Tries it in a child, because a filter around this process may answer with a signal. */
const char *sandbox_problem(void)
{
    int status = 0;
    const pid_t probe = fork_dependent();
    if (probe == 0)
        _exit(!sandbox_enter(&(struct sandbox){.hidden = &(struct texts){0}}, NULL, -1) ||
              open("/", O_RDONLY | O_DIRECTORY | O_CLOEXEC) >= 0);
    if (probe > 0 && waitpid(probe, &status, 0) == probe && status == 0)
        return NULL;
    return "cannot isolate the parts, so no scripts are run; this needs Linux 5.13, and permission "
           "to use Landlock and seccomp";
}

/* The child closes its own descriptor, so only the broker can find a file under that name. */
bool sandbox_can_renew(void)
{
    char path[32];
    const int file = memfd_create("probe", MFD_CLOEXEC);
    snprintf(path, sizeof path, "/proc/self/fd/%d", file);
    const struct sandbox trusted = {.renewable = {(char *[]){path}, 1}, .is_trusted = true};
    const int broker = file >= 0 ? broker_open(NULL, &trusted) : -1;

    int status = 0;
    const pid_t probe = broker >= 0 ? fork_dependent() : -1;
    if (probe == 0)
        _exit(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || !filter_install(&trusted, broker) ||
              close(file) != 0 || file_open_regular(path, &(uint64_t){0}, NULL) < 0);
    if (broker >= 0)
        close(broker);

    const bool can_renew = probe > 0 && waitpid(probe, &status, 0) == probe && status == 0;
    if (file >= 0)
        close(file);
    return can_renew;
}
