/* Whether the SDKs in this shell use the same cluster as a command. */
#ifndef PAWL_SHELL_SDK_TOKEN_H
#define PAWL_SHELL_SDK_TOKEN_H

#include "client/lib/access.h"
#include "client/pawl.h"

/* Returns whether PAWL_TOKEN, or else PAWL_TOKEN_FILE, is known to hold a credential of the cluster
 * to which `pawl` is connected through `access`. `nodes` replaces its addresses, unless it is NULL.
 * A token is a private key that never leaves this process, so it is safe to try at any cluster. */
bool sdk_token_is_accepted(struct pawl *pawl, const struct access *access, const char *nodes);

#endif
