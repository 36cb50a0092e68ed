#include "programs/cli/process/filter.h"

#include <errno.h>
#include <fcntl.h>
#include <seccomp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include "programs/cli/process/broker.h"

/* Newer than the oldest supported libseccomp. They have the same numbers on every architecture. */
enum { CALL_IO_URING_SETUP = 425, CALL_OPENAT2 = 437, CALL_FCHMODAT2 = 452, CALL_SETXATTRAT = 463 };
enum { NEW_LISTENER = 1 << 3 };

#define DENY SCMP_ACT_ERRNO(EACCES)

/* Two rules for one call must not overlap, because libseccomp chooses their order. */
struct filter {
    scmp_filter_ctx rules;
    int failure; /* the first one, as a negative errno */
};

static void result_note(struct filter *filter, int result)
{
    if (filter->failure == 0)
        filter->failure = result;
}

static void answer(struct filter *filter, int call, uint32_t action)
{
    result_note(filter, seccomp_rule_add(filter->rules, action, call, 0));
}

/* The mask also drops the upper half of the register, which the kernel ignores for an int. */
static void answer_where(struct filter *filter, int call, unsigned argument, uint32_t mask,
                         uint32_t value, uint32_t action)
{
    const struct scmp_arg_cmp condition = {argument, SCMP_CMP_MASKED_EQ, mask, value};
    result_note(filter, seccomp_rule_add_array(filter->rules, action, call, 1, &condition));
}

/* Before version 3, Landlock lets a file be truncated by opening it without write access. */
static void truncation_deny(struct filter *filter, int call, unsigned flags_argument)
{
    answer_where(filter, call, flags_argument, O_ACCMODE | O_TRUNC, O_TRUNC, DENY);
    answer_where(filter, call, flags_argument, O_ACCMODE, O_ACCMODE, DENY);
}

static void calls_restrict(struct filter *filter, uint32_t on_chmod)
{
    /* The node's socket grants full access. A datagram socket could send to any path, and io_uring
     * could create sockets. */
    answer_where(filter, SYS_socket, 0, UINT32_MAX, AF_UNIX, DENY);
    answer_where(filter, SYS_socketpair, 1, SOCK_DGRAM, SOCK_DGRAM, DENY);
    answer(filter, CALL_IO_URING_SETUP, DENY);

    answer(filter, SYS_truncate, DENY);
    truncation_deny(filter, SYS_openat, 2);
    answer(filter, CALL_OPENAT2, SCMP_ACT_ERRNO(ENOSYS));
#ifdef SYS_open
    truncation_deny(filter, SYS_open, 1);
    answer(filter, SYS_chmod, on_chmod);
#endif

    /* Landlock lets the owner change the mode and the ACL of a file that it cannot open. After
     * ENOSYS and ENOTSUP, programs fall back to chmod. */
    answer(filter, SYS_fchmodat, on_chmod);
    answer(filter, CALL_FCHMODAT2, SCMP_ACT_ERRNO(ENOSYS));
    answer(filter, SYS_setxattr, SCMP_ACT_ERRNO(ENOTSUP));
    answer(filter, SYS_lsetxattr, SCMP_ACT_ERRNO(ENOTSUP));
    answer(filter, CALL_SETXATTRAT, SCMP_ACT_ERRNO(ENOTSUP));

    /* With a listener of its own, a process could answer in the place of the broker. */
    answer_where(filter, SYS_seccomp, 1, NEW_LISTENER, NEW_LISTENER, DENY);

    const struct scmp_arg_cmp other_process = {0, SCMP_CMP_NE, 0, 0};
    result_note(filter,
                seccomp_rule_add_array(filter->rules, DENY, SYS_prlimit64, 1, &other_process));
}

/* The C library and our programs read files with O_CLOEXEC. Scripts are exempt, because a signal
 * handler would make the wait for the broker fail with EINTR. */
static void reading_delegate(struct filter *filter)
{
    answer_where(filter, SYS_openat, 2,
                 O_CLOEXEC | O_ACCMODE | O_CREAT | O_TRUNC | O_DIRECTORY | O_PATH, O_CLOEXEC,
                 SCMP_ACT_NOTIFY);
}

/* Returns 0 or a negative errno. *listener_out is negative unless the broker is used. */
static int filter_load(const struct sandbox *sandbox, bool has_broker, int *listener_out)
{
    struct filter filter = {.rules = seccomp_init(SCMP_ACT_ALLOW)};
    if (filter.rules == NULL)
        return -ENOMEM;

    /* The rules cover one architecture, so the calls of another, such as x32, end the process. */
    const uint32_t on_other = sandbox->is_trusted ? SCMP_ACT_ALLOW : SCMP_ACT_KILL;
    result_note(&filter, seccomp_attr_set(filter.rules, SCMP_FLTATR_ACT_BADARCH, on_other));
    result_note(&filter, seccomp_attr_set(filter.rules, SCMP_FLTATR_API_SYSRAWRC, 1));
    if (!sandbox->is_trusted)
        calls_restrict(&filter, has_broker && sandbox->runs_scripts ? SCMP_ACT_NOTIFY : DENY);
    if (has_broker && !sandbox->runs_scripts && sandbox->renewable.count > 0)
        reading_delegate(&filter);
    if (sandbox->guard != NULL)
        answer(&filter, SYS_connect, has_broker ? SCMP_ACT_NOTIFY : DENY);

    if (filter.failure == 0)
        filter.failure = seccomp_load(filter.rules);
    *listener_out = filter.failure == 0 && has_broker ? seccomp_notify_fd(filter.rules) : -1;
    seccomp_release(filter.rules);
    return filter.failure;
}

bool filter_install(const struct sandbox *sandbox, int broker)
{
    int listener = -1;
    if (broker >= 0 && filter_load(sandbox, true, &listener) == 0)
        return listener < 0 || broker_delegate(broker, listener);

    /* A process can have only one listener, which a container manager may hold. */
    if (sandbox->is_trusted && sandbox->guard == NULL)
        return true;
    const int failure = filter_load(sandbox, false, &listener);
    errno = -failure;
    return failure == 0;
}
