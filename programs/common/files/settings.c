#include "programs/common/files/settings.h"

#include <sodium.h>
#include <stdlib.h>

#include "programs/common/files/mounted.h"
#include "programs/common/transfer/transfer.h"
#include "proto/text/json.h"
#include "runtime/bounded.h"
#include "runtime/file.h"

#define VARIABLE "PAWL_FILES"

/* A node rejects new work below 128 MiB of free space. */
enum { FILE_BYTES_MAX = 100 << 20, FREE_BYTES_MIN = 512 << 20 };
#define SPACE_BYTES_MAX (UINT64_C(10) << 30)

/* Returns NULL if the member is absent. */
static char *text_of(struct file_store *store, struct bytes map, const char *key)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    return text.size > 0 ? arena_string(&store->arena, text) : NULL;
}

static uint64_t size_of(struct bytes map, const char *key, uint64_t otherwise)
{
    int64_t size = -1;
    (void)value_integer(value_map_part(map, bytes_string(key)), &size);
    return size >= 0 ? (uint64_t)size : otherwise;
}

/* The member is a string, { env: NAME } or { file: PATH }. */
static enum pawl_error secret_read(struct file_store *store, struct bytes map, const char *key,
                                   const char **out, struct pawl_diag *diag)
{
    const struct bytes source = value_map_part(map, bytes_string(key));
    const char *variable = text_of(store, source, "env"), *path = text_of(store, source, "file");
    struct bytes text = variable != NULL ? bytes_string(getenv(variable))
                                         : value_map_string(map, bytes_string(key));
    if (path != NULL && !path_responds(path, MOUNT_PATIENCE_MS))
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: its mount does not respond", path);

    struct buffer content = {0};
    enum pawl_error error = path != NULL ? file_read_regular(path, key, &content, diag) : PAWL_OK;
    if (path != NULL)
        text = buffer_bytes(&content);
    while (text.size > 0 && text.data[text.size - 1] <= ' ')
        text.size--;

    *out = text.size > 0 ? arena_string(&store->arena, text) : NULL;
    if (error == PAWL_OK && *out == NULL)
        error = diag_fail(diag, PAWL_E_INVALID, "the file store has no '%s'%s%s", key,
                          variable != NULL ? "; set the variable " : "",
                          variable != NULL ? variable : "");
    buffer_done(&content);
    return error;
}

static enum pawl_error bucket_read(struct file_store *store, struct bytes s3,
                                   struct pawl_diag *diag)
{
    struct file_location *location = &store->location;
    char *url = text_of(store, s3, "url");
    const struct bytes prefix = value_map_string(s3, BYTES_LITERAL("prefix"));
    char *folder = arena_alloc(&store->arena, prefix.size + sizeof "/");
    location->region = text_of(store, s3, "region");
    if (url == NULL || folder == NULL || location->region == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "the bucket in " VARIABLE " needs a url and region");

    if (url[strlen(url) - 1] == '/')
        url[strlen(url) - 1] = '\0';
    if (prefix.size > 0) {
        memcpy(folder, prefix.data, prefix.size);
        folder[prefix.size] = prefix.data[prefix.size - 1] != '/' ? '/' : '\0';
    }
    location->url = url;
    location->prefix = folder;
    store->backend = &bucket_backend;

    /* A missing key fails the steps that use files, but not the program's other work. */
    struct pawl_diag why = {0};
    if (secret_read(store, s3, "accessKeyId", &location->access_key_id, &why) != PAWL_OK ||
        secret_read(store, s3, "secretAccessKey", &location->secret_access_key, &why) != PAWL_OK) {
        store->off = arena_string(&store->arena, bytes_string(why.text));
        return store->off != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    }
    return transfers_begin(diag);
}

static enum pawl_error settings_read(struct file_store *store, struct bytes settings,
                                     struct pawl_diag *diag)
{
    const struct bytes s3 = value_map_part(settings, BYTES_LITERAL("s3"));
    const char *directory = text_of(store, settings, "directory");
    store->location.directory = directory;
    store->off = text_of(store, settings, "off");
    store->identity_link = text_of(store, settings, "identity");
    /* Only a store that machines share has an identity. */
    store->backend = store->identity_link != NULL ? &mounted_backend : &directory_backend;
    store->file_bytes_max = size_of(settings, "maxFileBytes", FILE_BYTES_MAX);
    store->space_bytes_max = size_of(settings, "maxNamespaceBytes", SPACE_BYTES_MAX);
    store->free_bytes_min = size_of(settings, "minFreeBytes", FREE_BYTES_MIN);
    if (store->off != NULL)
        return PAWL_OK;

    if (directory == NULL || directory[0] != '/' || strlen(directory) >= LOCATION_BYTES)
        return diag_fail(diag, PAWL_E_INVALID,
                         VARIABLE " must be the absolute path of a directory, or JSON with one");
    return s3.size > 0 ? bucket_read(store, s3, diag) : PAWL_OK;
}

static enum pawl_error text_read(struct bytes text, struct buffer *out, struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    if (text.size > 0 && text.data[0] == '{')
        return json_read(text, NULL, out, &why) == PAWL_OK
                   ? PAWL_OK
                   : diag_fail(diag, PAWL_E_INVALID, VARIABLE " is not valid: %s", why.text);

    pack_map(out, 1);
    if (text.size > 0)
        pack_pair_string(out, "directory", text);
    else
        pack_pair_string(out, "off",
                         BYTES_LITERAL("this program has no file store; run it as a part of the "
                                       "machine's pawl.yaml, or set " VARIABLE " to a directory"));
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error store_open(const char *settings, struct file_store **out,
                                  struct pawl_diag *diag)
{
    struct buffer value = {0};
    struct file_store *store = sodium_init() >= 0 ? calloc(1, sizeof *store) : NULL;
    if (store == NULL)
        return PAWL_E_NO_MEMORY;

    (void)pthread_mutex_init(&store->mutex, NULL);
    enum pawl_error error = text_read(bytes_string(settings), &value, diag);
    if (error == PAWL_OK)
        error = settings_read(store, buffer_bytes(&value), diag);
    buffer_done(&value);

    if (error == PAWL_OK)
        *out = store;
    else
        file_store_close(store);
    return error;
}

enum pawl_error file_store_open(struct file_store **out, struct pawl_diag *diag)
{
    const enum pawl_error error = store_open(getenv(VARIABLE), out, diag);
    (void)unsetenv(VARIABLE);
    return error;
}

void file_store_close(struct file_store *store)
{
    if (store == NULL)
        return;

    (void)pthread_mutex_destroy(&store->mutex);
    arena_done(&store->arena);
    free(store);
}
