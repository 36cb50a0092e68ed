/* The form of a message that programs read. proto/reasons/reasons.h creates and compares it; this
 * header is separate so that a new row in the table of reasons recompiles few files. */
#ifndef PAWL_PROTO_REASON_H
#define PAWL_PROTO_REASON_H

#include "proto/base/bytes.h"

/* Both members are borrowed. */
struct reason {
    struct bytes name;   /* empty if there is no reason; a newer leader may send an unknown one */
    struct bytes values; /* a map; may be empty */
};

#define NO_REASON ((struct reason){{NULL, 0}, {NULL, 0}})

#endif
