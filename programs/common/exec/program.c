#include "programs/common/exec/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/worker/assignment.h"
#include "proto/base/limits.h"
#include "runtime/log.h"
#include "runtime/log_writer.h"

enum { SPACE_CHECK_MS = 50 };

/* Our ends of the pipes; -1: closed. */
struct pipes {
    int output, errors, extra;
};

struct pipe_pair {
    int read_end, write_end;
};

/* What a program is started with; -1: closed. */
struct streams {
    int input, file;
    struct pipe_pair output, errors, extra;
};

static bool pipe_open(struct pipe_pair *pair)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;
    *pair = (struct pipe_pair){ends[0], ends[1]};
    return true;
}

static void close_end(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static void streams_close(struct streams *streams)
{
    close_end(&streams->input);
    close_end(&streams->file);
    close_end(&streams->output.read_end);
    close_end(&streams->output.write_end);
    close_end(&streams->errors.read_end);
    close_end(&streams->errors.write_end);
    close_end(&streams->extra.read_end);
    close_end(&streams->extra.write_end);
}

static bool write_all(int fd, struct bytes bytes)
{
    while (bytes.size > 0) {
        const ssize_t written = write(fd, bytes.data, bytes.size);
        if (written < 0 && errno != EINTR)
            return false;
        if (written > 0)
            bytes = bytes_of(bytes.data + written, bytes.size - (size_t)written);
    }
    return true;
}

/* A file in memory that has the whole input before the program begins: of a pipe it would read less
 * if this process is killed meanwhile, and take that for its input. -1: errno says why. */
static int input_open(struct bytes input)
{
    int fd = memfd_create("input", MFD_CLOEXEC);
    if (fd >= 0 && (!write_all(fd, input) || lseek(fd, 0, SEEK_SET) < 0))
        close_end(&fd);
    return fd;
}

/* Does what `spawn` describes. The parent has threads, so this uses only system calls. */
static void confined_become(const struct program *program, const struct streams *streams)
{
    const int file = streams->extra.write_end >= 0 ? streams->extra.write_end : streams->file;
    const int sources[] = {streams->input, streams->output.write_end, streams->errors.write_end,
                           file};
    for (int fd = 0; fd < 4; fd++)
        if (sources[fd] >= 0 && (dup2(sources[fd], fd) < 0 || fcntl(fd, F_SETFD, 0) != 0))
            return;

    sigset_t none;
    sigemptyset(&none);
    for (int number = 1; number < NSIG; number++) /* a write should fail as on a full disk */
        (void)signal(number, number == SIGXFSZ ? SIG_IGN : SIG_DFL);
    sigprocmask(SIG_SETMASK, &none, NULL);

    struct rlimit limit;
    if (getrlimit(RLIMIT_FSIZE, &limit) != 0)
        return;
    if (limit.rlim_cur > program->confinement->file_bytes_max)
        limit.rlim_cur = limit.rlim_max = program->confinement->file_bytes_max;
    if (setpgid(0, 0) == 0 && setrlimit(RLIMIT_FSIZE, &limit) == 0 &&
        chdir(program->confinement->directory) == 0)
        execvpe(program->words[0], program->words, program->environment);
}

/* posix_spawn can set no limit. The pipe closes at the exec, or brings the errno of a failure. */
static int confined_spawn(const struct program *program, const struct streams *streams,
                          pid_t *pid_out)
{
    struct pipe_pair result;
    if (!pipe_open(&result))
        return errno;

    const pid_t pid = fork();
    if (pid == 0) {
        confined_become(program, streams);
        const int failure = errno;
        _exit(write(result.write_end, &failure, sizeof failure) < 0);
    }

    int failure = pid < 0 ? errno : 0;
    close(result.write_end);
    while (read(result.read_end, &failure, sizeof failure) < 0 && errno == EINTR)
        continue;
    close(result.read_end);
    if (pid > 0 && failure != 0)
        (void)waitpid(pid, NULL, 0);
    *pid_out = pid;
    return failure;
}

/* The program gets its own process group, so that Ctrl-C does not end it in the middle of its step,
 * and no signal blocked or ignored. */
static int spawn(const struct program *program, const struct streams *streams, pid_t *pid_out)
{
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t none, all;
    if (program->confinement != NULL)
        return confined_spawn(program, streams, pid_out);
    sigemptyset(&none);
    sigfillset(&all);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, streams->input, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, streams->output.write_end, STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, streams->errors.write_end, STDERR_FILENO);
    if (streams->file >= 0)
        posix_spawn_file_actions_adddup2(&actions, streams->file, STDERR_FILENO + 1);
    if (streams->extra.write_end >= 0)
        posix_spawn_file_actions_adddup2(&actions, streams->extra.write_end, STDERR_FILENO + 1);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                              POSIX_SPAWN_SETPGROUP);
    posix_spawnattr_setsigmask(&attributes, &none);
    posix_spawnattr_setsigdefault(&attributes, &all);
    int failed = posix_spawnp(pid_out, program->words[0], &actions, &attributes, program->words,
                              program->environment);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return failed;
}

int program_spawn(const struct program *program, int input_fd, int output_fd, int errors_fd,
                  pid_t *pid_out)
{
    const struct streams streams = {input_fd, -1, {-1, output_fd}, {-1, errors_fd}, {-1, -1}};
    return spawn(program, &streams, pid_out);
}

static void output_read(int *fd, struct buffer *into)
{
    char chunk[65536];
    ssize_t size = read(*fd, chunk, sizeof chunk);
    if (size > 0)
        buffer_append(into, chunk, (size_t)size);
    else if (size == 0 || (errno != EAGAIN && errno != EINTR))
        close_end(fd);
}

static void line_log(struct buffer *line)
{
    struct log log = {0};
    const bool is_empty = line->size == 0;
    buffer_append(line, "", 1);
    if (!is_empty && !line->is_failed) {
        log_begin(&log, "info", (const char *)line->data);
        log_text(&log, "source", "step");
        log_end(&log);
        if (!log.lines.is_failed)
            log_writer_put_output(buffer_bytes(&log.lines));
        buffer_done(&log.lines);
    }
    buffer_reset(line);
}

/* In a JSON log, each line becomes a record. */
static void errors_forward(struct program *program, struct bytes text)
{
    enum { LINE_BYTES_MAX = 16 << 10 };
    if (!log_is_json()) {
        log_writer_put_output(text);
        return;
    }
    for (size_t i = 0; i < text.size; i++) {
        const bool is_separator = text.data[i] == '\n' || text.data[i] == '\0';
        if (is_separator || program->line.size >= LINE_BYTES_MAX)
            line_log(&program->line);
        buffer_append(&program->line, &text.data[i], !is_separator);
    }
}

/* Of what it says to people, the worker's own standard error gets all and the report the end. */
static void errors_read(int *fd, struct program *program)
{
    struct buffer *into = &program->errors;
    const size_t before = into->size;
    const size_t kept =
        program->errors_bytes_kept > 0 ? program->errors_bytes_kept : ERRORS_BYTES_KEPT;
    output_read(fd, into);
    if (into->size > before && !program->keeps_errors)
        errors_forward(program, bytes_of(into->data + before, into->size - before));
    if (into->size <= kept)
        return;
    memmove(into->data, into->data + into->size - kept, kept);
    into->size = kept;
}

/* One read takes all that the pipe holds, so nothing is left when the command has exited. */
static void extra_read(int *fd, const struct program *program)
{
    struct buffer chunk = {0};
    output_read(fd, &chunk);
    program->written(program->user, buffer_bytes(&chunk));
    buffer_done(&chunk);
}

static bool is_any_open(const struct pipes *pipes)
{
    return pipes->output >= 0 || pipes->errors >= 0;
}

/* Until the command has ended, which makes ended_fd readable, and its outputs are closed or late.
 */
static enum pawl_error talk(struct program *program, pid_t pid, struct pipes *pipes, int ended_fd)
{
    struct ending *ending = program->ending;
    uint64_t late_ms = UINT64_MAX; /* when output is no longer waited for */
    while (late_ms == UINT64_MAX || (is_any_open(pipes) && ending_now_ms() < late_ms)) {
        struct pollfd pollers[5] = {{.fd = pipes->output, .events = POLLIN},
                                    {.fd = pipes->errors, .events = POLLIN},
                                    {.fd = ended_fd, .events = POLLIN},
                                    {.fd = ending != NULL ? ending->fd : -1, .events = POLLIN},
                                    {.fd = pipes->extra, .events = POLLIN}};
        const bool has_ended = late_ms != UINT64_MAX;
        int pause_ms = has_ended ? LATE_OUTPUT_MS : ending != NULL ? ending_look(ending, pid) : -1;
        if (program->confinement != NULL && !has_ended) {
            if (program->confinement->is_full(program->confinement))
                return PAWL_E_DISK_FULL;
            pause_ms = pause_ms >= 0 && pause_ms < SPACE_CHECK_MS ? pause_ms : SPACE_CHECK_MS;
        }
        if (!has_ended && !assignment_result_grow(program->task, program->output.size)) {
            pollers[0].fd = -1; /* the program blocks once its pipe is full */
            pause_ms = ASSIGNMENT_MEMORY_POLL_MS;
        }
        if (poll(pollers, has_ended ? 2 : 5, pause_ms) < 0 && errno != EINTR)
            return PAWL_E_IO;
        if (pollers[0].revents != 0)
            output_read(&pipes->output, &program->output);
        if (pollers[1].revents != 0)
            errors_read(&pipes->errors, program);
        if (pollers[4].revents != 0)
            extra_read(&pipes->extra, program);
        if (program->output.is_failed || program->output.size > program->output_bytes_max)
            return PAWL_E_LIMIT;
        if (!has_ended && pollers[2].revents != 0)
            late_ms = ending_now_ms() + LATE_OUTPUT_MS;
    }
    return PAWL_OK;
}

static void ending_take(struct program *program, pid_t pid)
{
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    program->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    program->exit_code = program->signal != 0 ? 128 + program->signal : WEXITSTATUS(status);
}

/* Talk to a program that runs, and see it end. */
static enum pawl_error attend(struct program *program, pid_t pid, struct pipes *pipes,
                              struct pawl_diag *diag)
{
    int ended_fd = (int)syscall(SYS_pidfd_open, pid, 0);
    enum pawl_error error = PAWL_E_IO;
    if (ended_fd >= 0)
        error = talk(program, pid, pipes, ended_fd);
    if (error == PAWL_E_IO)
        (void)diag_fail(diag, error, "cannot watch %s: %s", program->words[0], strerror(errno));
    if (error == PAWL_E_LIMIT)
        (void)diag_fail(diag, error, "%s said more than %zu bytes on standard output",
                        program->words[0], program->output_bytes_max);
    close_end(&ended_fd);
    if (error != PAWL_OK)
        kill(-pid, SIGKILL);
    ending_take(program, pid);

    /* A program that handles the signal can exit with 0 in the middle of its work. */
    const bool is_signalled = program->ending != NULL && program->ending->signal != 0;
    return error == PAWL_OK && is_signalled ? PAWL_E_CANCELLED : error;
}

static enum pawl_error run_to_end(struct program *program, struct streams *streams,
                                  struct pawl_diag *diag)
{
    pid_t pid = 0;
    int failed = spawn(program, streams, &pid);
    if (failed != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot start %s: %s", program->words[0],
                         strerror(failed));
    program->has_started = true;
    struct pipes pipes = {streams->output.read_end, streams->errors.read_end,
                          streams->extra.read_end};
    streams->extra.read_end = streams->output.read_end = streams->errors.read_end = -1;
    streams_close(streams);
    enum pawl_error error = attend(program, pid, &pipes, diag);
    close_end(&pipes.output);
    close_end(&pipes.errors);
    close_end(&pipes.extra);
    line_log(&program->line);
    buffer_done(&program->line);
    return error;
}

static bool is_program(const char *directory, size_t directory_size, const char *name)
{
    char path[4096];
    struct stat file;
    int size = snprintf(path, sizeof path, "%.*s%s%s", (int)directory_size, directory,
                        directory_size > 0 ? "/" : "", name);
    return size > 0 && (size_t)size < sizeof path && access(path, X_OK) == 0 &&
           stat(path, &file) == 0 && S_ISREG(file.st_mode);
}

enum pawl_error program_find(const char *name, struct pawl_diag *diag)
{
    const char *path = getenv("PATH");
    const char *at = path != NULL ? path : "/bin:/usr/bin"; /* as execvp has it */
    if (strchr(name, '/') != NULL)
        return is_program("", 0, name)
                   ? PAWL_OK
                   : diag_fail(diag, PAWL_E_NOT_FOUND, "%s is no program that may be run", name);
    for (size_t size; at != NULL; at = at[size] == ':' ? at + size + 1 : NULL) {
        size = strcspn(at, ":");
        if (is_program(at, size, name))
            return PAWL_OK;
    }
    return diag_fail(diag, PAWL_E_NOT_FOUND, "there is no program %s in PATH", name);
}

enum pawl_error program_execute(struct program *program, struct pawl_diag *diag)
{
    struct streams streams = {.input = input_open(program->input),
                              .file = program->file.data != NULL ? input_open(program->file) : -1,
                              .output = {-1, -1},
                              .errors = {-1, -1},
                              .extra = {-1, -1}};
    bool is_open = streams.input >= 0 && (streams.file >= 0 || program->file.data == NULL) &&
                   pipe_open(&streams.output) && pipe_open(&streams.errors) &&
                   (program->written == NULL || pipe_open(&streams.extra));
    if (program->output_bytes_max >= BUFFER_BYTES_MAX)
        program->output.limit = program->output_bytes_max;
    enum pawl_error error = is_open ? run_to_end(program, &streams, diag)
                                    : diag_fail(diag, PAWL_E_IO, "no file or pipe for %s: %s",
                                                program->words[0], strerror(errno));
    streams_close(&streams);
    return error;
}
