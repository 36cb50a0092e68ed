#include "client/values/restoration.h"

#include <stdlib.h>

static struct bytes part_copy(uint8_t **at, struct bytes part)
{
    const struct bytes copy = bytes_of(*at, part.size);
    if (part.size > 0)
        memcpy(*at, part.data, part.size);
    *at += part.size;
    return copy;
}

struct restoration *restoration_copy(const struct restoration *given)
{
    struct restoration *copy = malloc(sizeof *copy + given->value.size +
                                      given->namespace_name.size + given->json_prefix.size);
    if (copy == NULL)
        return NULL;

    uint8_t *at = (uint8_t *)(copy + 1);
    *copy = *given;
    copy->value = part_copy(&at, given->value);
    copy->namespace_name = part_copy(&at, given->namespace_name);
    copy->json_prefix = part_copy(&at, given->json_prefix);
    return copy;
}
