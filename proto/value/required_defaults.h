/* The row by which a cluster requires `defaults: safe` of new deployments. */
#ifndef PAWL_PROTO_REQUIRED_DEFAULTS_H
#define PAWL_PROTO_REQUIRED_DEFAULTS_H

#include "proto/base/bytes.h"

/* In TABLE_META, with the value "safe". The row exists only while the cluster requires them. An
 * entry that changes it begins with it, so that every node notices (sessions/credentials.h). */
#define META_REQUIRED_DEFAULTS BYTES_LITERAL("required-defaults")

#endif
