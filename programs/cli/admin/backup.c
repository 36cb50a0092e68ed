/* pawl backup ...: the file is written here, piece by piece as a node makes it. What needs the rows
 * in it is done by pawld, which knows them. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/files/copies.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/files/mirror.h"
#include "programs/cli/files/packing.h"
#include "programs/cli/process/pawld.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"
#include "runtime/disk/write_behind.h"

enum { PATH_BYTES = 4096, TRIES_MAX = 5, PAUSE_MS = 200, PATIENCE_S = 10 };

/* ---- create ---- */

struct copy {
    struct session session;
    const char *path; /* for messages */
    int fd;
    struct packing packing;
    struct buffer place;
    bool is_over;
    uint64_t bytes;
    int64_t index;
};

static enum pawl_error fail(struct copy *copy, const char *what)
{
    return diag_fail(&copy->session.diag, PAWL_E_IO, "cannot %s %s: %s", what, copy->path,
                     strerror(errno));
}

static enum pawl_error write_all(struct copy *copy, struct bytes data)
{
    for (size_t done = 0; done < data.size;) {
        const ssize_t count = write(copy->fd, data.data + done, data.size - done);
        if (count < 0 && errno != EINTR)
            return fail(copy, "write");
        done += count > 0 ? (size_t)count : 0;
    }

    packing_see(&copy->packing, data);
    write_behind(copy->fd, copy->bytes, copy->bytes + data.size);
    copy->bytes += data.size;
    return PAWL_OK;
}

static enum pawl_error take_piece(struct copy *copy)
{
    const struct bytes answer = session_value(&copy->session);
    const struct bytes place = value_map_binary(answer, BYTES_LITERAL("place"));
    struct bytes index;
    TRY(write_all(copy, value_map_binary(answer, BYTES_LITERAL("data"))));
    buffer_reset(&copy->place);
    buffer_append(&copy->place, place.data, place.size);
    copy->is_over = value_map_is_true(answer, BYTES_LITERAL("isOver"));
    if (value_map_get(answer, BYTES_LITERAL("index"), &index))
        (void)value_integer(index, &copy->index);
    return copy->place.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error next_piece(struct copy *copy)
{
    struct session *session = &copy->session;
    const enum pawl_error error = pawl_backup(session->pawl, copy->place.data, copy->place.size,
                                              &session->answer, &session->diag);
    const enum pawl_error taken = error == PAWL_OK ? take_piece(copy) : error;
    pawl_answer_free(session->answer);
    session->answer = NULL;
    return taken;
}

static time_t now_s(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

/* From its beginning; a change of leader, or a node that starts again, is waited for, but not
 * longer than PATIENCE_S and the time limit of one request. */
static enum pawl_error copy_once(struct copy *copy)
{
    time_t served_s = now_s();
    if (copy->bytes > 0 && (ftruncate(copy->fd, 0) != 0 || lseek(copy->fd, 0, SEEK_SET) != 0))
        return fail(copy, "truncate");
    buffer_reset(&copy->place);
    copy->bytes = 0;
    copy->is_over = false;
    while (!copy->is_over) {
        const enum pawl_error error = next_piece(copy);
        if (error != PAWL_OK &&
            (!pawl_error_is_retryable(error) || now_s() - served_s >= PATIENCE_S))
            return error;
        if (error == PAWL_OK)
            served_s = now_s();
        else
            pause_ms(PAUSE_MS);
    }
    return PAWL_OK;
}

/* The name is that of a whole file only. */
static enum pawl_error name_file(struct copy *copy, struct file_draft *draft, const char *path)
{
    char folder[PATH_BYTES];
    if (!file_draft_publish(draft, path))
        return fail(copy, "write");

    snprintf(folder, sizeof folder, "%s", path);
    const int fd = open(dirname(folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool is_synced = fd >= 0 && fsync(fd) == 0;
    if (fd >= 0)
        close(fd);
    return is_synced ? PAWL_OK : fail(copy, "sync the directory of");
}

/* Only an older file may lose its name to the new one, never a device, a folder or a link. */
static enum pawl_error check_place(struct copy *copy, const char *path)
{
    struct stat there;
    if (lstat(path, &there) != 0 || S_ISREG(there.st_mode))
        return PAWL_OK;
    return diag_fail(
        &copy->session.diag, PAWL_E_INVALID,
        "%s exists and is not a regular file; nothing was written; choose another path", path);
}

/* The workflows are worth keeping even without their files. */
static enum pawl_error copy_finish(struct copy *copy, struct file_draft *draft, const char *path)
{
    char incomplete[PATH_BYTES];
    struct pawl_diag why = {0};
    if (packing_finish_file(&copy->packing, path, copy->index, draft, &why) == PAWL_OK)
        return name_file(copy, draft, path);
    if (!copy->packing.is_incomplete)
        return diag_fail(&copy->session.diag, PAWL_E_IO, "%s", why.text);

    snprintf(incomplete, sizeof incomplete, "%s" INCOMPLETE_SUFFIX, path);
    TRY(check_place(copy, incomplete));
    TRY(name_file(copy, draft, incomplete));
    mirror_salvage(incomplete);
    return diag_fail(&copy->session.diag, PAWL_E_IO,
                     "the workflows are backed up as %s, but not all stored files: %s", incomplete,
                     why.text);
}

/* The connection of a scheduled backup is the socket in the data directory. */
static void disk_warn(const struct copy *copy)
{
    const char *socket = copy->session.arguments->values[OPTION_CONNECTION];
    struct stat node, backup;
    if (socket != NULL && stat(socket, &node) == 0 && fstat(copy->fd, &backup) == 0 &&
        node.st_dev == backup.st_dev)
        fprintf(stderr, "warning: this backup is on the node's own disk; mount other storage at "
                        "'backup.to', or copy the backups elsewhere\n");
}

static enum pawl_error copy_all(struct copy *copy, const char *path)
{
    char prefix[PATH_BYTES];
    struct file_draft draft;
    TRY(check_place(copy, path));

    /* The machines watch the draft of a scheduled backup, and delete one that is abandoned. */
    copy->path = path;
    snprintf(prefix, sizeof prefix, "%s.part-", path);
    if (!file_draft_open(&draft, prefix, 0600, layout_scheduled_s(path) != 0))
        return fail(copy, "create");
    copy->fd = draft.fd;
    if (layout_scheduled_s(path) != 0)
        disk_warn(copy);

    enum pawl_error error = PAWL_E_NOT_FOUND;
    for (int try = 0; try < TRIES_MAX && error == PAWL_E_NOT_FOUND; try++)
        error = copy_once(copy);
    if (error == PAWL_OK)
        error = copy_finish(copy, &draft, path);
    file_draft_close(&draft);
    return error;
}

/* A stream cannot start again. After a failure it has no last block, so every reader rejects it. */
static enum pawl_error copy_stream(struct copy *copy)
{
    copy->path = "standard output";
    TRY(copy_once(copy));

    struct pawl_diag why = {0};
    const enum pawl_error error = packing_finish_stream(&copy->packing, copy->fd, &why);
    if (fsync(copy->fd) != 0 && errno != EINVAL)
        return fail(copy, "sync");
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(&copy->session.diag, PAWL_E_IO, "%s%s",
                     copy->packing.is_incomplete
                         ? "the output has the workflows, but not all stored files: "
                         : "",
                     why.text);
}

/* Reserves standard output for the backup. Anything printed afterwards goes to standard error. */
static enum exit_code stream_open(const struct arguments *arguments, int *fd_out)
{
    (void)signal(SIGPIPE, SIG_IGN);
    *fd_out = isatty(STDOUT_FILENO) ? -1 : fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    if (*fd_out >= 0 && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0)
        return EXIT_OK;
    return error_print(arguments, PAWL_E_INVALID,
                       "cannot write a backup to a terminal or a closed stream; nothing was "
                       "written; redirect standard output, or name a file",
                       NULL);
}

static void created_print(const struct copy *copy)
{
    const uint64_t bytes = copy->bytes + copy->packing.annex_bytes;
    char size[SIZE_TEXT_BYTES];
    if (wants_json(copy->session.arguments)) {
        struct buffer value = {0};
        pack_map(&value, 2);
        pack_pair_unsigned(&value, "bytes", bytes);
        pack_pair_unsigned(&value, "entry", (uint64_t)copy->index);
        json_print(buffer_bytes(&value));
        buffer_done(&value);
        return;
    }

    size_write(bytes, size);
    printf("%s: %s, up to log index %lld\n", copy->path, size, (long long)copy->index);
}

enum exit_code backup_create(const struct arguments *arguments)
{
    struct copy copy = {.fd = -1};
    const char *path = arguments->words[0];
    const bool is_stream = strcmp(path, "-") == 0;
    enum exit_code code = is_stream ? stream_open(arguments, &copy.fd) : EXIT_OK;
    if (code == EXIT_OK)
        code = session_open(&copy.session, arguments);
    if (code != EXIT_OK)
        return code;
    packing_init(&copy.packing, &copy.session, is_stream);
    const enum pawl_error error = is_stream ? copy_stream(&copy) : copy_all(&copy, path);
    packing_done(&copy.packing);
    if (error == PAWL_E_NOT_FOUND && is_stream)
        code = session_fail(&copy.session, error,
                            "the cluster no longer has the log that this backup needs; discard the "
                            "incomplete output, and retry with a faster reader or with a file");
    else if (error != PAWL_OK && is_stream && copy.bytes > 0 && !copy.packing.is_incomplete)
        code = session_fail(&copy.session, error, "discard the incomplete output, and retry");
    else if (error == PAWL_E_NOT_FOUND)
        code = session_fail(&copy.session, error,
                            "the cluster changes faster than the backup is written; retry under "
                            "less load, or write to a faster disk");
    else if (error != PAWL_OK)
        code = session_fail(&copy.session, error, NULL);
    else
        created_print(&copy);
    buffer_done(&copy.place);
    session_close(&copy.session);
    return code;
}

/* ---- what pawld does ---- */

/* An upload that no run mentioned yet may be missing, even if no other file is. */
static enum exit_code completeness_report(const struct arguments *arguments, enum exit_code code)
{
    if (code != EXIT_OK || !layout_is_incomplete(arguments->words[0]) ||
        arguments->values[OPTION_WITHOUT_FILES] != NULL)
        return code;
    return error_print(arguments, PAWL_E_CORRUPT,
                       "this backup is incomplete, because the file store could not be copied; its "
                       "workflows can still be restored",
                       NULL);
}

enum exit_code backup_inspect(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    struct buffer summary = {0};
    const struct pawld_words words = {.word = {"--inspect", arguments->words[0]},
                                      .answer_out = &summary};
    const enum exit_code code = pawld_ask(arguments, &words);

    const enum pawl_error error =
        code == EXIT_OK ? copies_inspect(arguments, buffer_bytes(&summary), &diag) : PAWL_OK;
    buffer_done(&summary);
    return error == PAWL_OK ? completeness_report(arguments, code)
                            : error_print(arguments, error, diag.text, NULL);
}

enum exit_code backup_verify(const struct arguments *arguments)
{
    static const char *const verdicts[] = {
        [COPIES_ALL] = "no damage was found",
        [COPIES_OMITTED] = "no damage was found in the workflows; stored files are not included",
        [COPIES_OF_THIS_STORE] = "the workflows are intact, but stored files may be missing"};
    const bool must_run = arguments->values[OPTION_BOOT] != NULL;
    struct pawl_diag diag = {0};
    struct buffer summary = {0};
    const struct pawld_words words = {
        .word = {must_run ? "--trial" : "--verify", arguments->words[0]}, .answer_out = &summary};
    const enum exit_code code = pawld_ask(arguments, &words);

    enum pawl_error error = PAWL_OK;
    enum copies_extent extent = COPIES_ALL;
    if (code == EXIT_OK)
        error = copies_verify(arguments, buffer_bytes(&summary), &extent, &diag);
    buffer_done(&summary);
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);

    const enum exit_code verdict = completeness_report(arguments, code);
    if (verdict == EXIT_OK && !wants_json(arguments))
        puts(verdicts[extent]);
    return verdict;
}

static enum exit_code node_restore(const struct arguments *arguments, struct pawld_words words,
                                   bool *has_node_out)
{
    struct pawl_diag diag = {0};
    struct buffer summary = {0};
    words.answer_out = &summary;
    const enum exit_code code = pawld_ask(arguments, &words);
    *has_node_out = code == EXIT_OK;

    const enum pawl_error error =
        *has_node_out ? copies_restore(arguments, buffer_bytes(&summary), &diag) : PAWL_OK;
    buffer_done(&summary);
    return error == PAWL_OK ? code : error_print(arguments, error, diag.text, NULL);
}

enum exit_code backup_restore(const struct arguments *arguments, bool *has_node_out)
{
    static const enum option passed[] = {OPTION_DATA,    OPTION_NAME, OPTION_PEER,   OPTION_CLIENT,
                                         OPTION_NEW_KEY, OPTION_ONCE, OPTION_RESUME, OPTION_COPY};
    const char *next =
        arguments->values[OPTION_CONFIG] == NULL
            ? NULL
            : "start pawl serve here. On any other machine of the file, restore nothing, and "
              "start it with an empty data directory";
    const struct pawld_words words = {.word = {"--restore", arguments->words[0]},
                                      .next = next,
                                      .passed = passed,
                                      .passed_count = sizeof passed / sizeof passed[0]};
    if (arguments->values[OPTION_DATA] != NULL)
        return node_restore(arguments, words, has_node_out);

    *has_node_out = false;
    (void)error_print(arguments, PAWL_E_INVALID,
                      "missing data directory of the new node; pass --data DIR", NULL);
    return EXIT_USAGE;
}
