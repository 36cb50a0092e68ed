#include "programs/cli/files/local.h"

#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"
#include "programs/common/shell/session.h"
#include "proto/text/json.h"
#include "runtime/file.h"

/* Returns the resolved path of the socket or the file that the command connects with. */
static char *connection_path(const struct arguments *arguments, char out[PATH_MAX])
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct access access;
    if (session_options(arguments, path, &options, NULL) != PAWL_OK ||
        access_find(options.connection, &access, NULL) != PAWL_OK)
        return NULL;
    if (access.socket[0] != '\0')
        return realpath(access.socket, out);

    const char *file = options.connection != NULL ? options.connection : getenv("PAWL_CONNECTION");
    if (bytes_string(file).size == 0)
        file = access_path("context", path) ? path : NULL;
    return file != NULL && realpath(file, out) != NULL &&
                   strcmp(strrchr(out, '/'), "/connection") == 0
               ? out
               : NULL;
}

const char *local_data_find(const struct arguments *arguments, struct arena *arena)
{
    char resolved[PATH_MAX];
    return connection_path(arguments, resolved) != NULL
               ? texts_format(arena, "%s", dirname(resolved))
               : NULL;
}

const char *local_files_find(const struct arguments *arguments, struct arena *arena)
{
    const char *given = getenv("PAWL_FILES"), *settings = NULL;
    struct buffer text = {0};
    if (bytes_string(given).size > 0)
        return given;
    const char *data = local_data_find(arguments, arena);
    if (data == NULL)
        return NULL;

    const char *path = texts_format(arena, "%s/parts/files.json", data);
    if (file_read_regular(path, "settings", &text, NULL) == PAWL_OK)
        settings = arena_string(arena, buffer_bytes(&text));
    buffer_done(&text);
    return settings;
}

static struct local_store store_describe(struct bytes settings, struct arena *arena)
{
    const struct bytes directory = value_map_string(settings, BYTES_LITERAL("directory"));
    const struct bytes link = value_map_string(settings, BYTES_LITERAL("identity"));
    struct bytes bucket;
    if (value_map_get(settings, BYTES_LITERAL("s3"), &bucket))
        return (struct local_store){.kind = STORE_BUCKET};
    if (directory.size == 0)
        return (struct local_store){.kind = STORE_OFF};

    const char *path =
        texts_format(arena, "%.*s", (int)directory.size, (const char *)directory.data);
    if (link.size == 0)
        return (struct local_store){STORE_LAZY, path, NULL};

    char identity[64] = "";
    if (readlink(texts_format(arena, "%.*s", (int)link.size, (const char *)link.data), identity,
                 sizeof identity - 1) <= 0)
        return (struct local_store){STORE_UNUSED, path, NULL};
    return (struct local_store){STORE_MOUNTED, path,
                                texts_format(arena, "%s/.store-%s", path, identity)};
}

struct local_store local_store_of(const char *settings, struct arena *arena)
{
    struct buffer value = {0};
    if (bytes_string(settings).size == 0)
        return (struct local_store){.kind = STORE_UNKNOWN};

    struct local_store store = {STORE_MOUNTED, settings, settings};
    if (json_read(bytes_string(settings), NULL, &value, NULL) == PAWL_OK)
        store = store_describe(buffer_bytes(&value), arena);
    buffer_done(&value);
    return store;
}
