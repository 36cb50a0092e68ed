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
#include "programs/cli/backup/source.h"
#include "programs/cli/backup/target.h"
#include "programs/cli/backup/tool.h"
#include "programs/cli/backup/watch.h"
#include "programs/cli/files/copies.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/files/mirror.h"
#include "programs/cli/files/packing.h"
#include "programs/cli/process/pawld.h"
#include "programs/cli/process/texts.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"
#include "runtime/disk/write_behind.h"

enum { PATH_BYTES = 4096, TRIES_MAX = 5, PAUSE_MS = 200, PATIENCE_S = 10 };

/* ---- create ---- */

struct copy {
    struct session session;
    struct target target;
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
    copy->path = texts_format(&copy->target.arena, "%s", path);

    snprintf(folder, sizeof folder, "%s", path);
    const int fd = open(dirname(folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool is_synced = fd >= 0 && fsync(fd) == 0;
    if (fd >= 0)
        close(fd);
    if (!is_synced)
        return fail(copy, "sync the directory of");

    target_prune_directory(&copy->target);
    return PAWL_OK;
}

/* Only an older file may lose its name to the new one, never a device, a folder or a link. */
static enum pawl_error check_place(struct copy *copy, const char *path)
{
    struct stat there;
    if (lstat(path, &there) != 0 || S_ISREG(there.st_mode))
        return PAWL_OK;
    return diag_fail(&copy->session.diag, PAWL_E_INVALID,
                     "%s exists and is not a regular file; nothing was written; %s", path,
                     S_ISDIR(there.st_mode) ? "add a slash to write into it"
                                            : "choose another path");
}

static enum pawl_error incomplete_fail(struct copy *copy, const struct pawl_diag *why)
{
    return diag_fail(&copy->session.diag, PAWL_E_IO,
                     "the workflows are backed up as %s, but not all stored files: %s", copy->path,
                     why->text);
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
    return incomplete_fail(copy, &why);
}

/* The connection of a scheduled backup is the socket in the data directory. */
static void disk_warn(const struct copy *copy, int fd)
{
    const char *socket = copy->session.arguments->values[OPTION_CONNECTION];
    struct stat node, backup;
    if (socket != NULL && stat(socket, &node) == 0 && fstat(fd, &backup) == 0 &&
        node.st_dev == backup.st_dev)
        fprintf(stderr, "warning: this backup is on the node's own disk; mount other storage at "
                        "'backup.to', or copy the backups elsewhere\n");
}

static enum pawl_error draft_open(struct copy *copy, struct file_draft *draft)
{
    struct target *target = &copy->target;
    const bool is_series = target->kind == TARGET_DIRECTORY;
    const char *prefix = texts_format(&target->arena, "%s%s" DRAFT_SUFFIX,
                                      is_series ? target->place : "", target->name);
    TRY(check_place(copy, copy->path));

    /* The machines watch the draft of a scheduled backup, and delete one that is abandoned. */
    if (!file_draft_open(draft, prefix, 0600, is_series))
        return fail(copy, "create");
    if (is_series) {
        watch_draft(draft);
        disk_warn(copy, draft->fd);
    }
    return PAWL_OK;
}

static enum pawl_error copy_snapshot(struct copy *copy, bool has_annex)
{
    enum pawl_error error = PAWL_E_NOT_FOUND;
    for (int try = 0; try < TRIES_MAX && error == PAWL_E_NOT_FOUND; try++) {
        packing_done(&copy->packing);
        packing_init(&copy->packing, &copy->session, has_annex);
        copy->packing.is_unattended = has_annex;
        error = copy_once(copy);
    }
    return error;
}

/* The stored files are checked as they are copied into the folder. */
static enum pawl_error copy_plain(struct copy *copy, struct file_draft *draft)
{
    copy->fd = draft->fd;
    TRY(copy_snapshot(copy, false));
    if (copy->target.kind == TARGET_DIRECTORY)
        TRY(target_verify(draft->fd, false, &copy->session.diag));
    return copy_finish(copy, draft, copy->path);
}

static enum pawl_error staged_upload(struct copy *copy)
{
    struct pawl_diag *diag = &copy->session.diag;
    const bool is_incomplete = copy->packing.is_incomplete;
    if (copy->target.recipients == NULL)
        return target_upload(&copy->target, copy->fd, is_incomplete, diag);

    int encrypted_fd;
    TRY(scratch_open(&encrypted_fd, diag));
    enum pawl_error error = target_encrypt(&copy->target, copy->fd, encrypted_fd, diag);
    if (error == PAWL_OK)
        error = target_upload(&copy->target, encrypted_fd, is_incomplete, diag);
    close(encrypted_fd);
    return error;
}

/* Writes the backup with its files to a temporary file, and verifies it. Then encrypts it into
 * `draft`, or uploads it if that is NULL. The temporary file stays open until the process exits,
 * because a thread that has stalled on the file store may still write to it. */
static enum pawl_error copy_staged(struct copy *copy, struct file_draft *draft)
{
    struct pawl_diag *diag = &copy->session.diag, why = {0};
    const struct packing *packing = &copy->packing;
    copy->path = texts_format(&copy->target.arena, "a temporary file in %s", scratch_directory());
    (void)signal(SIGPIPE, SIG_IGN);
    TRY(scratch_open(&copy->fd, diag));
    TRY(copy_snapshot(copy, true));
    if (packing_finish_stream(&copy->packing, copy->fd, &why) != PAWL_OK && !packing->is_incomplete)
        return diag_fail(diag, PAWL_E_IO, "%s", why.text);
    TRY(target_verify(copy->fd, packing->annex_bytes > 0 && !packing->is_incomplete, diag));

    copy->path = target_location(&copy->target, packing->is_incomplete);
    if (draft == NULL) {
        TRY(staged_upload(copy));
    } else {
        TRY(target_encrypt(&copy->target, copy->fd, draft->fd, diag));
        TRY(check_place(copy, copy->path));
        TRY(name_file(copy, draft, copy->path));
    }
    return packing->is_incomplete ? incomplete_fail(copy, &why) : PAWL_OK;
}

static enum pawl_error copy_all(struct copy *copy)
{
    struct file_draft draft;
    TRY(target_open(&copy->target, &copy->session));
    if (copy->target.is_covered)
        return PAWL_OK;

    const bool has_draft = copy->target.kind != TARGET_BUCKET;
    const bool is_staged = target_is_staged(&copy->target);
    copy->path = target_location(&copy->target, false);
    if (has_draft)
        TRY(draft_open(copy, &draft));

    const enum pawl_error error =
        is_staged ? copy_staged(copy, has_draft ? &draft : NULL) : copy_plain(copy, &draft);
    if (has_draft)
        file_draft_close(&draft);
    return error;
}

/* A stream cannot start again. After a failure it has no last block, so every reader rejects it. */
static enum pawl_error copy_stream(struct copy *copy)
{
    copy->path = "standard output";
    packing_init(&copy->packing, &copy->session, true);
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
    const bool is_covered = copy->target.is_covered, is_series = copy->target.kind != TARGET_FILE;
    char size[SIZE_TEXT_BYTES];
    if (wants_json(copy->session.arguments)) {
        struct buffer value = {0};
        pack_map(&value, is_covered ? 0 : 2 + is_series);
        if (!is_covered) {
            pack_pair_unsigned(&value, "bytes", bytes);
            pack_pair_unsigned(&value, "entry", (uint64_t)copy->index);
        }
        if (!is_covered && is_series)
            pack_pair_string(&value, "location", bytes_string(copy->path));
        json_print(buffer_bytes(&value));
        buffer_done(&value);
        return;
    }

    size_write(bytes, size);
    if (is_covered)
        printf("%s already has a backup of this interval\n", copy->target.place);
    else
        printf("%s: %s, up to log index %lld\n", copy->path, size, (long long)copy->index);
}

enum exit_code backup_create(const struct arguments *arguments)
{
    struct copy copy = {.fd = -1};
    struct pawl_diag why = {0};
    const bool is_stream = strcmp(arguments->words[0], "-") == 0;
    enum exit_code code = EXIT_OK;
    if (target_parse(&copy.target, arguments, &why) != PAWL_OK) {
        (void)error_print(arguments, PAWL_E_INVALID, why.text, NULL);
        code = EXIT_USAGE;
    }
    if (code == EXIT_OK && is_stream)
        code = stream_open(arguments, &copy.fd);
    if (code == EXIT_OK)
        code = session_open(&copy.session, arguments);
    if (code != EXIT_OK) {
        target_close(&copy.target);
        return code;
    }

    const enum pawl_error error = is_stream ? copy_stream(&copy) : copy_all(&copy);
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
    target_close(&copy.target);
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

static enum exit_code local_inspect(const struct arguments *arguments, void *)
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

enum exit_code backup_list(const struct arguments *arguments)
{
    return source_list(arguments);
}

enum exit_code backup_inspect(const struct arguments *arguments)
{
    return source_use(arguments, local_inspect, NULL);
}

static enum exit_code local_verify(const struct arguments *arguments, void *)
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

enum exit_code backup_verify(const struct arguments *arguments)
{
    return source_use(arguments, local_verify, NULL);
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

static enum exit_code local_restore(const struct arguments *arguments, void *has_node_out)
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
    return node_restore(arguments, words, has_node_out);
}

enum exit_code backup_restore(const struct arguments *arguments, bool *has_node_out)
{
    *has_node_out = false;
    if (arguments->values[OPTION_DATA] != NULL)
        return source_use(arguments, local_restore, has_node_out);

    (void)error_print(arguments, PAWL_E_INVALID,
                      "missing data directory of the new node; pass --data DIR", NULL);
    return EXIT_USAGE;
}
