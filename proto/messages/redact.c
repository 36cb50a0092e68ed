#include "proto/messages/redact.h"

#include <string.h>
#include <strings.h>

static const char base64url[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

enum { MASK_BYTES = 3 };

static const struct {
    const char *prefix;
    size_t size_min; /* a shorter run is ordinary text, such as "secret=KEY" or the host "pawl1" */
} markers[] = {{"secret=", 4}, {"secret%3D", 4}, {"pawl1", 32}};

void secrets_redact(char *text)
{
    for (; *text != '\0'; text++)
        for (size_t i = 0; i < sizeof markers / sizeof markers[0]; i++) {
            const size_t prefix_size = strlen(markers[i].prefix);
            if (strncasecmp(text, markers[i].prefix, prefix_size) != 0)
                continue;
            char *secret = text + prefix_size;
            const size_t size = strspn(secret, base64url);
            if (size < markers[i].size_min)
                continue;
            memset(secret, '*', MASK_BYTES);
            memmove(secret + MASK_BYTES, secret + size, strlen(secret + size) + 1);
        }
}
