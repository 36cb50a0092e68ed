#include "node/host/crash.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

#include "runtime/log.h"

enum { EXIT_DISK_FAILED = 70 };

#define ERROR_LINE(message)                                                                        \
    (log_is_json() ? "{\"level\":\"error\",\"msg\":\"" message "\"}\n"                             \
                   : "level=error msg=\"" message "\"\n")

const char crash_mark[] = "store/unreadable";
static const int signals[] = {SIGBUS, SIGSEGV, SIGABRT, SIGILL, SIGFPE};
static char *const *command;
static int data_dir = -1;
static void (*volatile note_write)(int data_dir, const char *cause);
static _Thread_local volatile sig_atomic_t is_store_blamed;

/* Only calls that a signal's handler may make. */
static void put(int fd, const char *text)
{
    const ssize_t written = write(fd, text, strlen(text));
    (void)written; /* there is nobody left to tell */
}

/* The next start does without the store. If this one did already, what others have filled this node
 * with so far is to blame. False: nothing will be different next time. */
static bool forgo_store(void)
{
    const int mark = openat(data_dir, crash_mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (mark < 0)
        return errno == EEXIST && unlinkat(data_dir, "filling/data.mdb", 0) == 0;
    const int folder = openat(data_dir, "store", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    (void)fsync(folder);
    return true;
}

/* Everything that this process has open closes by itself. */
static void begin_again(void)
{
    sigset_t caught;
    sigemptyset(&caught);
    for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++)
        sigaddset(&caught, signals[i]);
    (void)sigprocmask(SIG_UNBLOCK, &caught, NULL);
    (void)execv("/proc/self/exe", command);
}

static const char *cause_of(int number)
{
    return number == SIGSEGV   ? "a node crashed with SIGSEGV"
           : number == SIGABRT ? "a node crashed with SIGABRT"
           : number == SIGFPE  ? "a node crashed with SIGFPE"
                               : "a node crashed with SIGILL";
}

static void end(int number, siginfo_t *info, void *context)
{
    const bool is_from_outside = info->si_code <= 0 && info->si_pid != getpid();
    const bool can_be_store = number == SIGSEGV || number == SIGABRT;
    (void)context;
    /* a defect of the program: as without this */
    if (number != SIGBUS && !(is_store_blamed && can_be_store)) {
        if (!is_from_outside && note_write != NULL)
            note_write(data_dir, cause_of(number));
        put(STDERR_FILENO, ERROR_LINE("this node crashed because of a bug in pawld; exiting"));
        signal(number, SIG_DFL);
        raise(number);
        return;
    }
    put(STDERR_FILENO,
        ERROR_LINE("the store file is unreadable or corrupt; restarting without it"));
    if (forgo_store())
        begin_again();
    _exit(EXIT_DISK_FAILED);
}

/* What a tool for finding defects has put there stays. */
void crash_catch(char *const words[])
{
    static struct crash_stack stack;
    crash_use_stack(&stack);
    command = words;
    for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++) {
        struct sigaction action;
        if (sigaction(signals[i], NULL, &action) != 0 || action.sa_handler != SIG_DFL)
            continue;
        action = (struct sigaction){.sa_sigaction = end, .sa_flags = SA_SIGINFO | SA_ONSTACK};
        (void)sigaction(signals[i], &action, NULL);
    }
}

void crash_notes_with(void (*note)(int data_dir, const char *cause))
{
    note_write = note;
}

/* A sanitizer's own stack stays in place. */
void crash_use_stack(struct crash_stack *stack)
{
    stack_t current;
    if (sigaltstack(NULL, &current) == 0 && (current.ss_flags & SS_DISABLE) != 0)
        (void)sigaltstack(&(stack_t){.ss_sp = stack->bytes, .ss_size = sizeof stack->bytes}, NULL);
}

void crash_data_dir(int fd)
{
    data_dir = fd;
}

void crash_blames_store(bool is_blamed)
{
    is_store_blamed = is_blamed;
}
