#include "programs/cli/backup/tool.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/process/fork.h"
#include "programs/common/shell/sibling.h"
#include "runtime/file.h"

enum { CANNOT_EXECUTE = 127 };

const char *scratch_directory(void)
{
    const char *given = getenv("TMPDIR");
    return given != NULL && given[0] != '\0' ? given : "/var/tmp"; /* /tmp is often in memory */
}

enum pawl_error scratch_open(int *fd_out, struct pawl_diag *diag)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/pawl.scratch-XXXXXX", scratch_directory());
    *fd_out = mkostemp(path, O_CLOEXEC);
    if (*fd_out < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a temporary file in %s: %s",
                         scratch_directory(), strerror(errno));

    (void)unlink(path);
    return PAWL_OK;
}

void scratch_close(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static _Noreturn void tool_become(const char *path, const char *const *words, int input_fd,
                                  int output_fd)
{
    char input[32];
    snprintf(input, sizeof input, "/proc/self/fd/%d", input_fd);
    if (input_fd < 0)
        input_fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    else if (input_fd != STDIN_FILENO) /* opened again, the file has a position of its own */
        input_fd = file_open_regular(input, &(uint64_t){0}, NULL);

    char *const *unchanged; /* execv changes no word, although its type allows that */
    memcpy(&unchanged, &words, sizeof unchanged);
    if (dup2(input_fd, STDIN_FILENO) >= 0 && dup2(output_fd, STDOUT_FILENO) >= 0)
        execv(path, unchanged);
    dprintf(STDERR_FILENO, "cannot execute %s: %s\n", path, strerror(errno));
    _exit(CANNOT_EXECUTE);
}

static enum pawl_error tool_await(const char *const *words, int input_fd, int output_fd,
                                  int *exit_code_out, const char *failure, struct pawl_diag *diag)
{
    char path[SIBLING_PATH_BYTES];
    int status;
    if (!sibling_find_tool(words[0], path))
        return diag_fail(diag, PAWL_E_IO, "%s: %s is not installed; add it to PATH", failure,
                         words[0]);

    (void)fflush(NULL);
    const pid_t child = fork_dependent();
    if (child == 0)
        tool_become(path, words, input_fd, output_fd);
    if (child < 0 || TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) != child)
        return diag_fail(diag, PAWL_E_IO, "%s: cannot start %s: %s", failure, words[0],
                         strerror(errno));

    if (WIFSIGNALED(status))
        return diag_fail(diag, PAWL_E_IO, "%s: %s was killed by signal %d", failure, words[0],
                         WTERMSIG(status));
    if (exit_code_out != NULL)
        *exit_code_out = WEXITSTATUS(status);
    return WEXITSTATUS(status) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_IO, "%s: %s has printed the cause", failure, words[0]);
}

enum pawl_error tool_run(const char *const *words, int input_fd, int output_fd, const char *failure,
                         struct pawl_diag *diag)
{
    return tool_await(words, input_fd, output_fd, NULL, failure, diag);
}

enum pawl_error tool_read(const char *const *words, int input_fd, struct buffer *out,
                          int *exit_code_out, const char *failure, struct pawl_diag *diag)
{
    const int fd = memfd_create("output", MFD_CLOEXEC);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_IO, "%s: %s", failure, strerror(errno));

    const enum pawl_error error = tool_await(words, input_fd, fd, exit_code_out, failure, diag);
    char chunk[4096];
    ssize_t count;
    for (off_t at = 0; (count = pread(fd, chunk, sizeof chunk, at)) > 0; at += count)
        buffer_append(out, chunk, (size_t)count);
    close(fd);

    if (error == PAWL_OK && (count < 0 || out->is_failed))
        return diag_fail(diag, PAWL_E_LIMIT, "%s: the output of %s is too large", failure,
                         words[0]);
    return error;
}
