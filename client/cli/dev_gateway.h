/* The HTTP gateway of `pawl dev`. */
#ifndef PAWL_CLI_DEV_GATEWAY_H
#define PAWL_CLI_DEV_GATEWAY_H

#include <sys/types.h>

#include "client/cli/dev_place.h"

/* A zeroed one does not run. */
struct dev_gateway {
    const struct dev_place *place;
    pid_t pid;
    char url[160]; /* "" if pawl-gateway is not installed */
    char token[KEY_TEXT_BYTES];
    char login_url[320];
};

/* Returns once the gateway listens. address NULL: the usual one, or else a free port. A missing
 * pawl-gateway is only a warning. */
MUST_USE enum pawl_error dev_gateway_start(struct dev_gateway *gateway,
                                           const struct dev_place *place, const char *address,
                                           struct pawl_diag *diag);
/* Restarts the gateway at the same URL if it has exited. */
MUST_USE enum pawl_error dev_gateway_keep(struct dev_gateway *gateway, struct pawl_diag *diag);
void dev_gateway_kill(struct dev_gateway *gateway);

/* Prints commands to paste, and the link to the console. */
void dev_gateway_explain(const struct dev_gateway *gateway);
/* Packs this many members of a map. */
enum { DEV_GATEWAY_MEMBERS = 3 };
void dev_gateway_pack(const struct dev_gateway *gateway, struct buffer *out);

#endif
