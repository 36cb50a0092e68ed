#include "programs/connect/share.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>

#include "programs/common/transfer/url.h"
#include "programs/connect/call/values.h"

/* Two names with the same result only share their slots, so the key need not be secret. */
static uint64_t id_of(struct bytes name)
{
    static const uint8_t key[crypto_shorthash_KEYBYTES];
    uint8_t hash[crypto_shorthash_BYTES];

    (void)crypto_shorthash(hash, name.data, name.size, key);
    return be64_get(hash) | 1;
}

/* An endpoint that is a secret, or that is no URL, stands for itself. */
static uint64_t endpoint_id_of(struct bytes endpoint)
{
    struct arena arena = {0};
    struct bytes uri;
    struct url url;
    char authority[300];
    if (value_map_part(endpoint, KEY("uri")).size > 0)
        endpoint = value_map_part(endpoint, KEY("uri"));

    const char *text = value_string(endpoint, &uri) ? arena_string(&arena, uri) : NULL;
    if (text != NULL && url_parse(&arena, NULL, text, &url)) {
        snprintf(authority, sizeof authority, "%s:%s", url.ascii_host, url.port);
        for (char *at = authority; *at != '\0'; at++)
            *at = (char)tolower((unsigned char)*at);
        endpoint = bytes_string(authority);
    }
    arena_done(&arena);
    return id_of(endpoint);
}

bool share_is_whole_type(const char *type)
{
    return strchr(type, '.') != NULL;
}

uint64_t share_of(const struct pawl_task *task, void *unused)
{
    const char *type = pawl_task_type(task);
    size_t size;
    const void *input = pawl_task_input_msgpack(task, &size);
    struct bytes owner = bytes_of(input, size);
    (void)unused;
    if (share_is_whole_type(type))
        return id_of(bytes_string(type));

    /* The server of an operation is not known yet, so the host of its document stands for it. */
    if (strcmp(type, "openapi") == 0)
        owner = value_map_part(owner, KEY("document"));
    else if (strcmp(type, "mcp") == 0)
        owner = value_map_part(value_map_part(owner, KEY("transport")), KEY("http"));

    const struct bytes endpoint = value_map_part(owner, KEY("endpoint"));
    return endpoint.size > 0 ? endpoint_id_of(endpoint) : 0;
}
