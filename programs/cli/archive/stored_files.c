#include "programs/cli/archive/stored_files.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/cli/archive/place.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/files/local.h"
#include "programs/cli/process/fork.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"
#include "proto/text/json.h"

enum pawl_error stored_files_find(const struct arguments *arguments, bool *has_store_out,
                                  struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct buffer value = {0};
    const char *settings = local_files_find(arguments, &arena);
    const bool is_found = settings != NULL;
    if (is_found) {
        *has_store_out = json_read(bytes_string(settings), NULL, &value, NULL) != PAWL_OK ||
                         value_member(buffer_bytes(&value), "off").size == 0;
        memory_require(setenv("PAWL_FILES", settings, 1) == 0);
    }

    buffer_done(&value);
    arena_done(&arena);
    return is_found ? PAWL_OK
                    : diag_fail(diag, PAWL_E_INVALID,
                                "--with-files needs the file store; use the socket of pawl serve, "
                                "or set PAWL_FILES");
}

/* `fd` has the problem object that pawl-connect has printed, if any. */
static enum pawl_error problem_read(int fd, const char *key, struct pawl_diag *diag)
{
    char text[4096];
    struct buffer problem = {0};
    struct bytes detail = BYTES_LITERAL("pawl-connect is not installed, or was killed");
    const ssize_t size = pread(fd, text, sizeof text, 0);
    if (size > 0) {
        detail = bytes_of(text, (size_t)size);
        if (json_read(detail, NULL, &problem, NULL) == PAWL_OK)
            detail = value_map_string(buffer_bytes(&problem), BYTES_LITERAL("detail"));
    }

    (void)diag_fail(diag, PAWL_E_IO, "cannot copy the file %s: %.*s", key, (int)detail.size,
                    (const char *)detail.data);
    buffer_done(&problem);
    return PAWL_E_IO;
}

static enum pawl_error download(const char *key, const char *target, struct pawl_diag *diag)
{
    char program[SIBLING_PATH_BYTES];
    int status = 0;
    const int fd = memfd_create("problem", MFD_CLOEXEC);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot start pawl-connect: %s", strerror(errno));

    sibling_find("pawl-connect", program);
    const pid_t child = fork_dependent();
    if (child == 0) {
        if (dup2(fd, STDERR_FILENO) >= 0 && dup2(fd, STDOUT_FILENO) >= 0)
            execlp(program, program, "file", "get", "-o", "json", key, target, (char *)NULL);
        _exit(EXIT_FAILURE);
    }

    const bool has_exited = child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status);
    enum pawl_error error = PAWL_OK;
    if (has_exited && WEXITSTATUS(status) == EXIT_NOT_FOUND)
        error = PAWL_E_NOT_FOUND;
    else if (!has_exited || WEXITSTATUS(status) != EXIT_OK)
        error = problem_read(fd, key, diag);
    close(fd);
    return error;
}

enum pawl_error stored_file_copy(const char *folder, struct bytes key, struct pawl_diag *diag)
{
    char name[PATH_MAX], store[PATH_MAX], target[PATH_MAX], copy[PATH_MAX];
    snprintf(name, sizeof name, "%.*s", (int)key.size, (const char *)key.data);
    folder_join(folder_join(folder, "files", store), name, target);
    const char *space = dirname(folder_join("", target, copy));

    /* A copy gets its name only when it is complete, verified and flushed. */
    if (access(target, F_OK) == 0) {
        /* An administrator who deletes old archives by their age must not delete this copy. */
        (void)utimensat(AT_FDCWD, target, NULL, 0);
    } else {
        TRY(place_create(store, diag));
        TRY(place_create(space, diag));
        TRY(download(name, target, diag));
    }

    /* The process that made an existing copy may have been killed before this point. */
    TRY(place_sync(space, diag));
    return place_sync(store, diag);
}
