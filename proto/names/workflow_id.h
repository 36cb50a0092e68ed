/* The rule for workflow IDs, which may be longer than other names. */
#ifndef PAWL_PROTO_NAMES_WORKFLOW_ID_H
#define PAWL_PROTO_NAMES_WORKFLOW_ID_H

#include <string.h>

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"

/* The longest keys have two bytes, a namespace, a NUL and an ID. */
static_assert(2 + NAME_BYTES_MAX + 1 + WORKFLOW_ID_BYTES_MAX <= ROW_KEY_BYTES_MAX);

/* `level` is the cluster version. */
static inline unsigned workflow_id_bytes_max(uint32_t level)
{
    return level >= LEVEL_HIGHER_LIMITS ? WORKFLOW_ID_BYTES_MAX : NAME_BYTES_MAX;
}

static inline bool workflow_id_is_valid(struct bytes id, uint32_t level)
{
    return id.size > 0 && id.size <= workflow_id_bytes_max(level) && utf8_is_valid(id) &&
           memchr(id.data, '\0', id.size) == nullptr;
}

#endif
