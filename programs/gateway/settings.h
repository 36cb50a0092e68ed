/* Reads the configuration from the command line and the environment. */
#ifndef PAWL_GATEWAY_SETTINGS_H
#define PAWL_GATEWAY_SETTINGS_H

#include "programs/common/shell/command.h"
#include "programs/gateway/base/config.h"

/* Gives each absent option the value of its variable: PAWL_GATEWAY_TLS_CERT for --tls-cert. The
 * configuration borrows from the arguments and the environment. */
MUST_USE enum pawl_error config_read(struct arguments *arguments, struct config *config_out,
                                     struct pawl_diag *diag);

#endif
