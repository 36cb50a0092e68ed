/* The time zones that this machine knows (the package tzdata). */
#ifndef PAWL_RUNTIME_ZONES_H
#define PAWL_RUNTIME_ZONES_H

#include "proto/base/zones.h"

/* Reads the zones on the first call and keeps them until the process exits. Thread-safe. The count
 * is 0 if tzdata is not installed. */
const struct zones *zones_installed(void);

#endif
