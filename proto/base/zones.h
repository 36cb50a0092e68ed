/* Time zones by name, as read from TZif files (RFC 8536). */
#ifndef PAWL_PROTO_ZONES_H
#define PAWL_PROTO_ZONES_H

#include "proto/base/bytes.h"

#define ZONES_DIRECTORY "/usr/share/zoneinfo"
enum { ZONE_FILE_BYTES_MAX = 64 << 10 };

struct zones {
    struct zone_name {
        struct bytes name;
        struct bytes rule;  /* after the last transition: "CET-1CEST,M3.5.0,M10.5.0/3" */
        struct bytes table; /* the 64-bit header and data block of its file; may be empty */
    } * names;              /* ascending by name */
    size_t count;
};

enum { ZONE_USE_BITS = 1024 };

/* The zones that expressions can name, and those that they have named. */
struct zone_uses {
    const struct zones *zones; /* NULL: none */
    bool has_any;
    uint64_t used[ZONE_USE_BITS / 64]; /* bit i: the zones whose index is i modulo ZONE_USE_BITS */
};

#endif
