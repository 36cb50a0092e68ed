#include "programs/connect/store/file_commands.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "client/open.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/files/upkeep.h"
#include "programs/common/mentions/mentions.h"
#include "programs/common/shell/session.h"
#include "programs/connect/store/remote.h"
#include "programs/connect/stream/media_type.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/file.h"

enum { CHUNK_BYTES = 256 << 10, REFERENCE_BYTES_MAX = 64 << 10 };

struct job {
    const struct arguments *arguments;
    struct file_store *store; /* NULL: the gateway is used */
    struct file_reference reference;
    int fd;                  /* -1: none is open */
    struct file_draft draft; /* of a download; it owns `fd` */
    bool has_draft;
    struct pawl_diag diag;
};

static uint8_t chunk[CHUNK_BYTES];

static enum pawl_error fail(struct job *job, const char *action, const char *path)
{
    return diag_fail(&job->diag, PAWL_E_IO, "cannot %s %s: %s", action, path, strerror(errno));
}

static enum pawl_error store_find(struct job *job)
{
    if (bytes_string(getenv("PAWL_FILES")).size > 0)
        return file_store_open(&job->store, &job->diag);
    if (bytes_string(getenv("PAWL_URL")).size > 0)
        return PAWL_OK;
    return diag_fail(&job->diag, PAWL_E_INVALID,
                     "this connection does not lead to a file store on this machine; set PAWL_URL "
                     "to the gateway, and PAWL_TOKEN");
}

static enum exit_code job_run(const struct arguments *arguments,
                              enum pawl_error (*work)(struct job *job))
{
    struct job job = {.arguments = arguments, .fd = -1};
    enum pawl_error error = store_find(&job);
    if (error == PAWL_OK)
        error = work(&job);

    if (job.has_draft)
        file_draft_close(&job.draft);
    else if (job.fd > STDERR_FILENO)
        close(job.fd);
    file_store_close(job.store);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, job.diag.text, NULL);
}

/* ---- put ---- */

/* The same namespace as for any other command with this connection. */
static enum pawl_error space_choose(struct job *job)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct access access;
    TRY(session_options(job->arguments, path, &options, &job->diag));

    const char *space = options.namespace_name;
    if (space == NULL && access_find(options.connection, &access, NULL) == PAWL_OK &&
        access.socket[0] == '\0' && access.line.namespace_name[0] != '\0')
        space = access.line.namespace_name;
    if (space != NULL && !file_space_is_valid(bytes_string(space)))
        return diag_fail(&job->diag, PAWL_E_INVALID,
                         "the name of a namespace has only letters, digits and hyphens");

    snprintf(job->reference.space, sizeof job->reference.space, "%s",
             space != NULL ? space : "default");
    return PAWL_OK;
}

static enum pawl_error local_put(struct job *job, uint64_t size)
{
    const struct file_reference wanted = job->reference;
    struct file_writer *writer = NULL;
    TRY(file_writer_open(job->store, wanted.space, size, &writer, &job->diag));

    enum pawl_error error = PAWL_OK;
    for (ssize_t count = 1; error == PAWL_OK && count != 0;) {
        count = TEMP_FAILURE_RETRY(read(job->fd, chunk, sizeof chunk));
        error = count >= 0 ? file_writer_write(writer, bytes_of(chunk, (size_t)count), &job->diag)
                           : fail(job, "read", job->arguments->words[0]);
    }
    if (error == PAWL_OK)
        error = file_writer_commit(writer, bytes_string(wanted.name), bytes_string(wanted.type),
                                   &job->reference, &job->diag);
    file_writer_close(writer);
    return error;
}

static enum pawl_error put(struct job *job)
{
    const char *path = job->arguments->words[0], *name = job->arguments->values[OPTION_NAME];
    const char *type = job->arguments->values[OPTION_TYPE];
    const bool is_input = strcmp(path, "-") == 0;
    struct pawl_diag why = {0};
    struct buffer value = {0};
    uint64_t size = FILE_SIZE_UNKNOWN;
    TRY(space_choose(job));
    job->fd = is_input ? STDIN_FILENO : file_open_regular(path, &size, &why);
    if (job->fd < 0)
        return diag_fail(&job->diag, PAWL_E_INVALID, "cannot read %s: %s", path, why.text);

    if (name == NULL)
        name = is_input ? "" : path;
    file_reference_label(&job->reference, bytes_string(name),
                         bytes_string(type != NULL ? type : media_type_of(name)));
    if (type != NULL && strcmp(type, job->reference.type) != 0)
        return diag_fail(&job->diag, PAWL_E_INVALID,
                         "--type must be a media type such as text/csv");
    TRY(job->store != NULL ? local_put(job, size)
                           : remote_put(job->fd, size, &job->reference, &job->diag));

    file_reference_pack(&job->reference, &value);
    const enum pawl_error error = value.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    if (error == PAWL_OK)
        json_print(buffer_bytes(&value));
    buffer_done(&value);
    return error;
}

enum exit_code file_put_run(const struct arguments *arguments)
{
    return job_run(arguments, put);
}

/* ---- get and rm ---- */

static enum pawl_error reference_read(struct job *job, const char *word)
{
    struct bytes text = bytes_string(word), inner;
    struct buffer input = {0}, value = {0};
    enum pawl_error error = PAWL_OK;
    if (bytes_equal(text, BYTES_LITERAL("-"))) {
        error = file_read("/dev/stdin", REFERENCE_BYTES_MAX, &input, &job->diag);
        text = buffer_bytes(&input);
    }
    while (text.size > 0 && text.data[text.size - 1] <= ' ')
        text.size--;

    if (error == PAWL_OK && json_read(text, NULL, &value, NULL) != PAWL_OK)
        error = file_reference_parse(text, &job->reference, &job->diag);
    else if (error == PAWL_OK && value_string(buffer_bytes(&value), &inner))
        error = file_reference_parse(inner, &job->reference, &job->diag);
    else if (error == PAWL_OK)
        error = file_reference_read(buffer_bytes(&value), &job->reference, &job->diag);
    buffer_done(&input);
    buffer_done(&value);
    return error;
}

static enum pawl_error local_get(struct job *job, const char *path)
{
    struct file_reader *reader = NULL;
    TRY(file_reader_open(job->store, job->reference.space, &job->reference, 0, &reader,
                         &job->diag));

    enum pawl_error error = PAWL_OK;
    for (size_t size = 1; error == PAWL_OK && size > 0;) {
        error = file_reader_read(reader, chunk, sizeof chunk, &size, &job->diag);
        for (size_t done = 0; error == PAWL_OK && done < size;) {
            const ssize_t count = TEMP_FAILURE_RETRY(write(job->fd, chunk + done, size - done));
            error = count >= 0 ? PAWL_OK : fail(job, "write", path);
            done += (size_t)count;
        }
    }
    file_reader_close(reader);
    return error;
}

static enum pawl_error draft_open(struct job *job, const char *path)
{
    const char *slash = strrchr(path, '/');
    const int folder_size = slash != NULL ? (int)(slash + 1 - path) : 0;
    char prefix[PATH_MAX];
    snprintf(prefix, sizeof prefix, "%.*s.pawl-part-", folder_size, path);

    job->has_draft = file_draft_open(&job->draft, prefix, 0666, false);
    job->fd = job->draft.fd;
    return job->has_draft ? PAWL_OK : fail(job, "write", path);
}

/* The file gets its name only when it is complete. A device or a pipe is written directly. */
static enum pawl_error target_open(struct job *job, const char *path, bool is_given)
{
    struct stat there;
    const bool exists = lstat(path, &there) == 0;
    if (exists && !is_given)
        return diag_fail(&job->diag, PAWL_E_EXISTS, "%s exists; nothing was written; pass a PATH",
                         path);
    if (exists && !S_ISREG(there.st_mode)) {
        job->fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);
        return job->fd >= 0 ? PAWL_OK : fail(job, "write", path);
    }
    return draft_open(job, path);
}

static enum pawl_error get(struct job *job)
{
    const bool is_given = job->arguments->word_count > 1;
    TRY(reference_read(job, job->arguments->words[0]));
    const char *path = is_given ? job->arguments->words[1] : job->reference.name;
    const bool is_output = is_given && strcmp(path, "-") == 0;

    /* Somebody else may have chosen the name, and programs run hidden files such as .bashrc. */
    if (!is_given && path[0] == '.')
        return diag_fail(&job->diag, PAWL_E_INVALID, "%s would be a hidden file; pass a PATH",
                         path);
    if (is_output)
        job->fd = STDOUT_FILENO;
    else
        TRY(target_open(job, path, is_given));

    TRY(job->store != NULL ? local_get(job, path)
                           : remote_get(&job->reference, job->fd, &job->diag));
    if (job->has_draft && !file_draft_publish(&job->draft, path))
        return fail(job, "write", path);

    if (!is_given && !wants_json(job->arguments)) {
        text_print(stdout, bytes_string(path));
        putchar('\n');
    }
    return PAWL_OK;
}

enum exit_code file_get_run(const struct arguments *arguments)
{
    return job_run(arguments, get);
}

static enum pawl_error mentions_find(struct job *job, const struct file_reference *files,
                                     size_t count, struct sweep *sweep)
{
    const char *space = files[0].space;
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct pawl *pawl = NULL;
    for (size_t i = 0; i < count; i++) {
        sweep_add(sweep, bytes_string(files[i].id), 0);
        if (strcmp(files[i].space, files[0].space) != 0)
            space = NULL;
    }
    if (sweep->has_failed)
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = session_options(job->arguments, path, &options, &job->diag);
    options.timeout_ms = option_number(job->arguments, OPTION_TIMEOUT);
    if (error == PAWL_OK)
        error = handle_open_raw(&options, &pawl, &job->diag);
    if (error == PAWL_OK)
        error = mentions_read_now(pawl, space, sweep, &job->diag);
    pawl_close(pawl);
    if (error == PAWL_OK)
        return PAWL_OK;

    const struct pawl_diag why = job->diag;
    return diag_fail(&job->diag, error == PAWL_E_NOT_FOUND ? PAWL_E_INVALID : error,
                     "cannot tell whether a run needs the file: %s; nothing was deleted; connect "
                     "with the permission read, or pass --force",
                     why.text);
}

/* A file that must stay, or is gone already, does not stop the others. */
static enum pawl_error files_erase(struct job *job, const struct file_reference *files,
                                   size_t count, struct sweep *sweep)
{
    enum pawl_error result = PAWL_OK;
    for (const struct file_reference *file = files; file < files + count; file++) {
        struct pawl_diag why = {0};
        enum pawl_error error = PAWL_E_CONFLICT;
        if (sweep_has_seen(sweep, file->id))
            (void)diag_fail(&why, error,
                            "%s/%s stays, because a run, an event, a schedule or a definition "
                            "mentions it; --force deletes it for all of them",
                            file->space, file->id);
        else
            error = job->store != NULL ? file_store_erase(job->store, file, &why)
                                       : remote_erase(file, &why);
        if (error == PAWL_OK)
            continue;

        if (result != PAWL_OK && !wants_json(job->arguments))
            (void)error_print(job->arguments, result, job->diag.text, NULL);
        job->diag = why;
        result = error;
        if (error != PAWL_E_CONFLICT && error != PAWL_E_NOT_FOUND)
            break;
    }
    return result;
}

static enum pawl_error erase(struct job *job)
{
    const size_t count = job->arguments->word_count;
    struct file_reference *files = calloc(count, sizeof *files);
    struct sweep sweep;
    if (files == NULL)
        return PAWL_E_NO_MEMORY;
    sweep_init(&sweep, "", bytes_of(NULL, 0), clock_wall_ms() / 1000);

    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < count && error == PAWL_OK; i++) {
        error = reference_read(job, job->arguments->words[i]);
        files[i] = job->reference;
    }
    if (error == PAWL_OK && job->arguments->values[OPTION_FORCE] == NULL)
        error = mentions_find(job, files, count, &sweep);
    if (error == PAWL_OK)
        error = files_erase(job, files, count, &sweep);

    sweep_done(&sweep);
    free(files);
    return error;
}

enum exit_code file_rm_run(const struct arguments *arguments)
{
    return job_run(arguments, erase);
}
