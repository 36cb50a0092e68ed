/* The row that `defaults: safe` in pawl.yaml stored up to 0.8.0. */
#ifndef PAWL_PROTO_OLD_NAMES_ROW_H
#define PAWL_PROTO_OLD_NAMES_ROW_H

#include "proto/base/bytes.h"

/* In TABLE_META. While it exists, the command line of 0.8.0 prints the standard names. Only a
 * leader of that release changes it, in an entry that begins with it (sessions/credentials.h). */
#define META_REQUIRED_DEFAULTS BYTES_LITERAL("required-defaults")

#endif
