#include "programs/connect/file/folder.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/connect/call/values.h"
#include "programs/connect/stream/media_type.h"
#include "programs/connect/stream/stream.h"
#include "runtime/file.h"

enum { CHUNK_BYTES = 64 << 10 };

static struct bytes inputs_of(const struct call *call)
{
    return value_map_part(call->arguments, KEY("inputs"));
}

static struct bytes outputs_of(const struct call *call)
{
    return value_map_part(call->arguments, KEY("outputs"));
}

bool folder_is_needed(const struct call *call)
{
    return inputs_of(call).size > 0 || outputs_of(call).size > 0;
}

/* A name can come from data, and must not lead out of the folder. */
static enum pawl_error path_make(struct call *call, const char *folder, struct bytes name,
                                 char path_out[PATH_MAX])
{
    struct file_reference safe = {0};
    file_reference_label(&safe, name, KEY(""));
    if (!bytes_equal(bytes_string(safe.name), name))
        return call_refuse(call, "configuration",
                           "'%s' in 'inputs' or 'outputs' must be the name of a file, without a "
                           "folder",
                           call_quote(call, name));

    if (snprintf(path_out, PATH_MAX, "%s/%s", folder, safe.name) >= PATH_MAX)
        return call_refuse(call, "configuration", "the path of the script's folder is too long");
    return PAWL_OK;
}

/* ---- inputs ---- */

static enum pawl_error stream_copy(struct call *call, struct stream *stream, const char *path)
{
    uint8_t chunk[CHUNK_BYTES];
    size_t size = 0;
    FILE *file = fopen(path, "wxe");
    bool is_written = file != NULL;

    while (is_written && !call_is_cancelled(call) &&
           stream_read(stream, chunk, sizeof chunk, &size) && size > 0)
        is_written = fwrite(chunk, 1, size, file) == size;
    if (file != NULL && fclose(file) != 0)
        is_written = false;

    if (!is_written)
        return call_fail(call, "runtime", "cannot write %s: %s", path, strerror(errno));
    return call_is_cancelled(call) ? PAWL_E_CANCELLED : streams_check(call);
}

static enum pawl_error inputs_write(struct call *call, const char *folder, uint64_t bytes_max)
{
    struct value_cursor rest = members_of(inputs_of(call));
    if (inputs_of(call).size > 0 && value_kind_of(inputs_of(call)) != VALUE_MAP)
        return call_refuse(call, "configuration", "'inputs' must map names to files");

    for (struct bytes name, value; member_next(&rest, &name, &value);) {
        const struct upload *upload;
        char path[PATH_MAX], what[FILE_NAME_BYTES_MAX + 20];
        TRY(path_make(call, folder, name, path));
        snprintf(what, sizeof what, "the input '%.*s'", (int)name.size, (const char *)name.data);
        TRY(upload_read(call, value, what, &upload));
        if (upload->file.size > bytes_max)
            return call_fail(call, "runtime",
                             "%s does not fit, because the rest of the disk is reserved for the "
                             "node; free disk space",
                             what);
        bytes_max -= upload->file.size;

        struct stream *stream = stream_new(call);
        TRY(stream_add_file(stream, upload, CODING_NONE));
        TRY(stream_copy(call, stream, path));
    }
    return PAWL_OK;
}

/* After the program has run, a failure is final. */
static enum pawl_error outputs_check(struct call *call, const char *folder)
{
    struct value_cursor rest = elements_of(outputs_of(call));
    struct pawl_diag diag = {0};
    struct file_writer *writer = NULL;
    char path[PATH_MAX];

    for (struct bytes item, other; element_next(&rest, &item);) {
        struct bytes name = {0};
        (void)value_string(item, &name);
        TRY(path_make(call, folder, name, path));
        for (struct value_cursor later = rest; element_next(&later, &other);)
            if (bytes_equal(item, other))
                return call_refuse(call, "configuration", "'outputs' has '%s' twice",
                                   call_quote(call, name));
    }
    if (element_count(outputs_of(call)) == 0)
        return PAWL_OK;

    const enum pawl_error error = file_writer_open(call->connector->store, upload_space(call),
                                                   FILE_SIZE_UNKNOWN, &writer, &diag);
    file_writer_close(writer);
    return store_check(call, error, &diag);
}

enum pawl_error folder_fill(struct call *call, const char *folder, uint64_t bytes_max)
{
    TRY(outputs_check(call, folder));
    return inputs_write(call, folder, bytes_max);
}

/* ---- outputs ---- */

static enum pawl_error descriptor_copy(int fd, struct file_writer *writer, struct pawl_diag *diag)
{
    uint8_t chunk[CHUNK_BYTES];

    for (ssize_t count; (count = read(fd, chunk, sizeof chunk)) != 0;)
        if (count > 0)
            TRY(file_writer_write(writer, bytes_of(chunk, (size_t)count), diag));
        else if (errno != EINTR)
            return diag_fail(diag, PAWL_E_IO, "cannot read an output: %s", strerror(errno));
    return PAWL_OK;
}

static enum pawl_error descriptor_store(struct call *call, int fd, uint64_t size, const char *name,
                                        struct buffer *out)
{
    struct pawl_diag diag = {0};
    struct file_writer *writer = NULL;
    struct file_reference reference;
    if (fd < 0)
        return call_refuse(call, "runtime",
                           "the program has not written its output '%s' as a regular file in its "
                           "working directory",
                           name);

    enum pawl_error error =
        file_writer_open(call->connector->store, upload_space(call), size, &writer, &diag);
    if (error == PAWL_OK)
        error = descriptor_copy(fd, writer, &diag);
    if (error == PAWL_OK)
        error = file_writer_commit(writer, bytes_string(name), bytes_string(media_type_of(name)),
                                   &reference, &diag);
    if (error == PAWL_OK)
        file_reference_pack(&reference, out);

    file_writer_close(writer);
    return store_check(call, error, &diag);
}

enum pawl_error folder_collect(struct call *call, const char *folder, struct buffer *out)
{
    struct value_cursor rest = elements_of(outputs_of(call));
    pack_map(out, element_count(outputs_of(call)));

    for (struct bytes item, name; element_next(&rest, &item) && value_string(item, &name);) {
        char path[PATH_MAX];
        TRY(path_make(call, folder, name, path));
        pack_string(out, name);

        /* A link could name a file that only the connector can read. */
        uint64_t size = 0;
        const int fd = file_open_no_link(path, &size, &(struct pawl_diag){0});
        const enum pawl_error error = descriptor_store(call, fd, size, strrchr(path, '/') + 1, out);
        if (fd >= 0)
            close(fd);
        TRY(error);
    }
    return PAWL_OK;
}
