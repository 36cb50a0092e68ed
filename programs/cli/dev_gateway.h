/* What `pawl dev` prints about its HTTP gateway. */
#ifndef PAWL_CLI_DEV_GATEWAY_H
#define PAWL_CLI_DEV_GATEWAY_H

#include "programs/cli/dev_place.h"
#include "programs/cli/serve/secret.h"

struct dev_gateway {
    const struct dev_place *place;
    char url[160]; /* "": pawl-gateway is not installed */
    char token[KEY_TEXT_BYTES];
    char login_url[320];
};

/* Call this once the gateway listens, because it rejects links from before its start. */
MUST_USE enum pawl_error dev_gateway_describe(struct dev_gateway *gateway,
                                              const struct dev_place *place,
                                              const struct secret *secret, const char *url,
                                              struct pawl_diag *diag);

/* Prints commands to paste, the link to the console, and the configuration of an MCP client. */
void dev_gateway_explain(const struct dev_gateway *gateway);
/* Appends the gateway's members to an open map. */
void dev_gateway_pack(const struct dev_gateway *gateway, struct buffer *out);

#endif
