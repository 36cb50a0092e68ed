#include "programs/common/files/mounted.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "runtime/bounded.h"
#include "runtime/disk/write_behind.h"

/* A flush may have to send the whole file, over a slow link. */
enum { WRITE_PATIENCE_MS = 20000, FLUSH_BYTES_PER_MS = 2000 };
enum { STRETCH_BYTES = 1 << 20, LISTING_BYTES_MAX = 1 << 30 };

enum verb { EXISTS, OPEN, READ, DRAFT, APPEND, PUBLISH, RELEASE, REMOVE, LIST, MEASURE };

/* An operation may outlive its caller, so it has copies of its arguments, and owns the files. */
struct operation {
    enum verb verb;
    char directory[LOCATION_BYTES];
    char key[OBJECT_KEY_BYTES]; /* or a namespace */
    uint64_t offset, until_s;
    struct object_source source;
    struct object_draft draft;
    struct buffer data; /* of a listing: each entry, followed by its key */
    struct statvfs disk;
    enum pawl_error error;
    struct pawl_diag diag;
};

/* ---- on the operation's thread ---- */

static void files_release(struct operation *operation)
{
    directory_backend.close(&operation->source);
    directory_discard(&operation->draft);
    operation->source.fd = -1;
    operation->draft = (struct object_draft){.fd = -1};
}

static void entry_collect(void *listing, const struct object_entry *entry)
{
    buffer_append(listing, entry, sizeof *entry);
    buffer_append(listing, entry->key, strlen(entry->key) + 1);
    bounded_extend();
}

static enum pawl_error stretch_append(struct operation *operation)
{
    struct object_draft *draft = &operation->draft;
    const uint64_t old_bytes = draft->size;
    TRY(directory_append(draft, buffer_bytes(&operation->data), &operation->diag));

    write_behind(draft->fd, old_bytes, draft->size);
    return PAWL_OK;
}

static enum pawl_error verb_apply(struct operation *operation)
{
    const struct file_location location = {.directory = operation->directory};
    const char *key = operation->key;
    struct buffer *data = &operation->data;
    struct pawl_diag *diag = &operation->diag;

    switch (operation->verb) {
    case EXISTS:
        return directory_backend.open(&location, key, NULL, diag);
    case OPEN:
        return directory_backend.open(&location, key, &operation->source, diag);
    case READ:
        return directory_backend.read(&location, &operation->source, operation->offset, data->data,
                                      data->size, &data->size, diag);
    case DRAFT:
        return directory_backend.draft(&location, key, &operation->draft, diag);
    case APPEND:
        return stretch_append(operation);
    case PUBLISH:
        return directory_backend.publish(&location, &operation->draft, key, diag);
    case REMOVE:
        return directory_backend.remove(&location, key, operation->until_s, diag);
    case LIST:
        return directory_backend.list(&location, key, entry_collect, data, diag);
    case MEASURE:
        return statvfs(location.directory, &operation->disk) == 0 ? PAWL_OK : PAWL_E_NOT_READY;
    case RELEASE:
        files_release(operation);
        break;
    }
    return PAWL_OK;
}

static void operation_run(void *self)
{
    struct operation *operation = self;
    operation->error = verb_apply(operation);
}

static void operation_abandon(void *self)
{
    struct operation *operation = self;
    files_release(operation);
    buffer_done(&operation->data);
    free(operation);
}

/* ---- on the caller's thread ---- */

static struct operation operation_of(enum verb verb, const struct file_location *location,
                                     const char *key)
{
    struct operation operation = {
        .verb = verb, .source.fd = -1, .draft.fd = -1, .data.limit = LISTING_BYTES_MAX};
    if (location != NULL)
        snprintf(operation.directory, sizeof operation.directory, "%s", location->directory);
    snprintf(operation.key, sizeof operation.key, "%s", key);
    return operation;
}

static uint64_t patience_ms_of(const struct operation *operation)
{
    if (operation->verb == PUBLISH)
        return WRITE_PATIENCE_MS + operation->draft.size / FLUSH_BYTES_PER_MS;
    return operation->verb == APPEND ? WRITE_PATIENCE_MS : MOUNT_PATIENCE_MS;
}

/* After a timeout, the operation has neither files nor data. */
static enum pawl_error perform(struct operation *operation, struct pawl_diag *diag)
{
    struct operation *copy = operation->data.is_failed ? NULL : malloc(sizeof *copy);
    if (copy == NULL)
        return PAWL_E_NO_MEMORY;
    *copy = *operation;

    if (!bounded_call(&(struct bounded){"the file store", patience_ms_of(operation), operation_run,
                                        operation_abandon, copy})) {
        operation->source.fd = -1;
        operation->draft = (struct object_draft){.fd = -1};
        operation->data = (struct buffer){0};
        return diag_fail(diag, PAWL_E_NOT_READY,
                         "the file store does not respond; check its mount and its server");
    }

    *operation = *copy;
    free(copy);
    if (operation->diag.text[0] != '\0')
        return diag_fail(diag, operation->error, "%s", operation->diag.text);
    return operation->data.is_failed ? PAWL_E_NO_MEMORY : operation->error;
}

static enum pawl_error source_perform(struct operation *operation, struct object_source *source,
                                      struct pawl_diag *diag)
{
    operation->source = *source;
    const enum pawl_error error = perform(operation, diag);
    *source = operation->source;
    return error;
}

static enum pawl_error draft_perform(struct operation *operation, struct object_draft *draft,
                                     struct pawl_diag *diag)
{
    operation->draft = *draft;
    const enum pawl_error error = perform(operation, diag);
    *draft = operation->draft;
    draft->is_mounted = true;
    return error;
}

static enum pawl_error object_open(const struct file_location *location, const char *key,
                                   struct object_source *source, struct pawl_diag *diag)
{
    struct operation operation = operation_of(source != NULL ? OPEN : EXISTS, location, key);
    return source != NULL ? source_perform(&operation, source, diag) : perform(&operation, diag);
}

static enum pawl_error object_read(const struct file_location *location,
                                   struct object_source *source, uint64_t offset, void *data,
                                   size_t capacity, size_t *size_out, struct pawl_diag *diag)
{
    struct operation operation = operation_of(READ, location, "");
    operation.offset = offset;
    (void)buffer_extend(&operation.data, capacity < STRETCH_BYTES ? capacity : STRETCH_BYTES);

    const enum pawl_error error = source_perform(&operation, source, diag);
    if (error == PAWL_OK) {
        assert(operation.data.data != NULL && operation.data.size <= capacity);
        memcpy(data, operation.data.data, operation.data.size);
        *size_out = operation.data.size;
    }
    buffer_done(&operation.data);
    return error;
}

static void object_close(struct object_source *source)
{
    struct operation operation = operation_of(RELEASE, NULL, "");
    if (source->fd >= 0 && source_perform(&operation, source, NULL) == PAWL_E_NO_MEMORY)
        files_release(&operation);
}

static enum pawl_error draft_open(const struct file_location *location, const char *space,
                                  struct object_draft *draft, struct pawl_diag *diag)
{
    struct operation operation = operation_of(DRAFT, location, space);
    return draft_perform(&operation, draft, diag);
}

enum pawl_error mounted_append(struct object_draft *draft, struct bytes data,
                               struct pawl_diag *diag)
{
    struct operation operation = operation_of(APPEND, NULL, "");
    buffer_append(&operation.data, data.data, data.size);

    const enum pawl_error error = draft_perform(&operation, draft, diag);
    buffer_done(&operation.data);
    return error;
}

static enum pawl_error draft_publish(const struct file_location *location,
                                     struct object_draft *draft, const char *key,
                                     struct pawl_diag *diag)
{
    struct operation operation = operation_of(PUBLISH, location, key);
    return draft_perform(&operation, draft, diag);
}

void mounted_discard(struct object_draft *draft)
{
    struct operation operation = operation_of(RELEASE, NULL, "");
    if (draft->fd >= 0 && draft_perform(&operation, draft, NULL) == PAWL_E_NO_MEMORY)
        files_release(&operation);
}

static enum pawl_error object_remove(const struct file_location *location, const char *key,
                                     uint64_t until_s, struct pawl_diag *diag)
{
    struct operation operation = operation_of(REMOVE, location, key);
    operation.until_s = until_s;
    return perform(&operation, diag);
}

static enum pawl_error objects_list(const struct file_location *location, const char *space,
                                    object_visitor visit, void *user, struct pawl_diag *diag)
{
    struct operation operation = operation_of(LIST, location, space);
    const enum pawl_error error = perform(&operation, diag);

    for (size_t at = 0; error == PAWL_OK && at < operation.data.size;) {
        struct object_entry entry;
        memcpy(&entry, operation.data.data + at, sizeof entry);
        entry.key = (const char *)operation.data.data + at + sizeof entry;
        at += sizeof entry + strlen(entry.key) + 1;
        visit(user, &entry);
    }
    buffer_done(&operation.data);
    return error;
}

bool mounted_measure(const struct file_location *location, struct statvfs *disk_out)
{
    struct operation operation = operation_of(MEASURE, location, "");
    const enum pawl_error error = perform(&operation, NULL);
    *disk_out = operation.disk;
    return error == PAWL_OK;
}

const struct backend mounted_backend = {.open = object_open,
                                        .read = object_read,
                                        .close = object_close,
                                        .draft = draft_open,
                                        .publish = draft_publish,
                                        .remove = object_remove,
                                        .list = objects_list};
