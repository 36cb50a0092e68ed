#include "programs/cli/process/broker.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "programs/cli/process/thread.h"
#include "runtime/bounded.h"
#include "runtime/file.h"

/* The kernel's interface, which is newer than the headers of the oldest supported system. */
struct notification {
    uint64_t id;
    uint32_t pid, flags;
    struct seccomp_data call;
};
struct verdict {
    uint64_t id;
    int64_t value;
    int32_t error;
    uint32_t flags;
};
struct added_descriptor {
    uint64_t id;
    uint32_t flags, source, target, target_flags;
};
enum { VERDICT_CONTINUE = 1 };
#define NOTIFICATION_RECEIVE _IOWR('!', 0, struct notification)
#define VERDICT_SEND         _IOWR('!', 1, struct verdict)
#define DESCRIPTOR_ADD       _IOW('!', 3, struct added_descriptor)

#define OWN_PROCESS "/proc/self/"

struct broker {
    int channel;
    struct arena arena;
    const char *directory;
    struct texts files;
    const struct connect_guard *guard;
};

/* Returns the number of bytes that it has read from the caller's memory, or -1. */
static ssize_t memory_fetch(unsigned pid, uint64_t address, void *out, size_t size_max)
{
    char path[32];
    snprintf(path, sizeof path, "/proc/%u/mem", pid);
    const int memory = file_open_regular(path, &(uint64_t){0}, NULL);
    if (memory < 0)
        return -1;
    const ssize_t size = pread(memory, out, size_max, (off_t)address);
    close(memory);
    return size;
}

/* `path_out` starts zeroed. */
static bool path_fetch(unsigned pid, uint64_t address, char path_out[PATH_MAX + 1])
{
    return memory_fetch(pid, address, path_out, PATH_MAX) >= 0;
}

static struct verdict connect_answer(const struct connect_guard *guard,
                                     const struct notification *asked)
{
    struct sockaddr_storage address = {0};
    const socklen_t size = (socklen_t)asked->call.args[2];
    if (size <= sizeof address &&
        memory_fetch(asked->pid, asked->call.args[1], &address, size) == (ssize_t)size &&
        guard->allows(guard->self, (const struct sockaddr *)&address))
        return (struct verdict){.id = asked->id, .flags = VERDICT_CONTINUE};
    return (struct verdict){.id = asked->id, .error = -EACCES};
}

struct opening {
    int fd;
    char path[PATH_MAX + 1];
};

static void opening_run(void *self)
{
    struct opening *opening = self;
    opening->fd = file_open_regular(opening->path, &(uint64_t){0}, NULL);
}

static void opening_free(void *self)
{
    struct opening *opening = self;
    if (opening->fd >= 0)
        close(opening->fd);
    free(opening);
}

/* The caller can change the name after this look. That is harmless, because Landlock still judges a
 * call that continues. */
static struct verdict open_answer(const struct broker *broker, int listener,
                                  const struct notification *asked)
{
    const struct verdict unchanged = {.id = asked->id, .flags = VERDICT_CONTINUE};
    struct opening wanted = {.fd = -1};
    if (!path_fetch(asked->pid, asked->call.args[1], wanted.path) ||
        !texts_contain(&broker->files, wanted.path))
        return unchanged;

    struct opening *opening = malloc(sizeof *opening);
    if (opening == NULL)
        return unchanged;
    *opening = wanted;
    /* Every other read of the part waits for this thread. */
    if (!bounded_call(
            &(struct bounded){wanted.path, MOUNT_PATIENCE_MS, opening_run, opening_free, opening}))
        return (struct verdict){.id = asked->id, .error = -ETIMEDOUT};

    struct added_descriptor added = {
        .id = asked->id, .source = (uint32_t)opening->fd, .target_flags = O_CLOEXEC};
    const int target = opening->fd >= 0 ? ioctl(listener, DESCRIPTOR_ADD, &added) : -1;
    opening_free(opening);
    return target >= 0 ? (struct verdict){.id = asked->id, .value = target} : unchanged;
}

/* Opens a path in the caller's memory as the caller would resolve it. */
static int target_open(unsigned pid, int base, uint64_t address)
{
    char given[PATH_MAX + 1] = "", path[PATH_MAX + 64];
    if (!path_fetch(pid, address, given))
        return -1;
    if (strncmp(given, OWN_PROCESS, strlen(OWN_PROCESS)) == 0)
        snprintf(path, sizeof path, "/proc/%u/%s", pid, given + strlen(OWN_PROCESS));
    else if (given[0] == '/' || given[0] == '\0')
        snprintf(path, sizeof path, "%s", given);
    else if (base == AT_FDCWD)
        snprintf(path, sizeof path, "/proc/%u/cwd/%s", pid, given);
    else
        snprintf(path, sizeof path, "/proc/%u/fd/%d/%s", pid, base, given);
    return open(path, O_PATH | O_CLOEXEC);
}

/* Returns 0 or an errno. It checks and changes the open file, because the name can be replaced. */
static int mode_change(const struct notification *asked, const char *directory)
{
    const struct seccomp_data *call = &asked->call;
    const size_t first = call->nr == SYS_fchmodat ? 1 : 0;
    const int fd =
        target_open(asked->pid, first > 0 ? (int)call->args[0] : AT_FDCWD, call->args[first]);
    char path[32];
    int failure = EACCES;
    if (fd < 0)
        return errno;
    snprintf(path, sizeof path, OWN_PROCESS "fd/%d", fd);
    if (directory != NULL && path_is_within(path, directory))
        failure = chmod(path, (mode_t)call->args[first + 1]) == 0 ? 0 : errno;
    close(fd);
    return failure;
}

/* Sends *fd, or receives it if it is negative. */
static bool descriptor_transfer(int channel, int *fd)
{
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof *fd)] = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){&(char){0}, 1},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    const struct cmsghdr header = {
        .cmsg_len = CMSG_LEN(sizeof *fd), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(control, &header, sizeof header);
    memcpy(control + CMSG_LEN(0), fd, sizeof *fd);
    if (*fd >= 0)
        return sendmsg(channel, &message, MSG_NOSIGNAL) == 1;
    if (recvmsg(channel, &message, MSG_CMSG_CLOEXEC) == 1)
        memcpy(fd, control + CMSG_LEN(0), sizeof *fd);
    return *fd >= 0;
}

static void broker_free(struct broker *broker)
{
    close(broker->channel);
    arena_done(&broker->arena);
    free(broker);
}

static void *broker_run(void *self)
{
    struct broker *broker = self;
    struct pollfd listener = {.fd = -1, .events = POLLIN};
    if (descriptor_transfer(broker->channel, &listener.fd)) {
        while ((listener.revents & POLLHUP) == 0) {
            struct notification asked = {0};
            if (poll(&listener, 1, -1) != 1 || listener.revents != POLLIN ||
                ioctl(listener.fd, NOTIFICATION_RECEIVE, &asked) != 0)
                continue;

            struct verdict verdict = {.id = asked.id};
            if (asked.call.nr == SYS_openat)
                verdict = open_answer(broker, listener.fd, &asked);
            else if (asked.call.nr == SYS_connect)
                verdict = connect_answer(broker->guard, &asked);
            else
                verdict.error = -mode_change(&asked, broker->directory);
            (void)ioctl(listener.fd, VERDICT_SEND, &verdict);
        }
        close(listener.fd);
    }
    broker_free(broker);
    return NULL;
}

int broker_open(const char *directory, const struct sandbox *sandbox)
{
    const struct texts *files = &sandbox->renewable;
    int ends[2];
    struct broker *broker = calloc(1, sizeof *broker);
    if (broker == NULL || socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        free(broker);
        return -1;
    }

    broker->channel = ends[0];
    broker->guard = sandbox->guard;
    if (directory != NULL)
        broker->directory = texts_format(&broker->arena, "%s", directory);
    for (size_t i = 0; i < files->count; i++)
        TEXTS_ADD(&broker->arena, &broker->files, "%s", files->at[i]);

    if (thread_start_detached(broker_run, broker) == 0)
        return ends[1];
    broker_free(broker);
    close(ends[1]);
    return -1;
}

bool broker_delegate(int channel, int listener)
{
    return descriptor_transfer(channel, &listener);
}
