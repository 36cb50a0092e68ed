/* The port of --monitor. It runs on the gateway's loop, so the metrics need no lock. */
#ifndef PAWL_GATEWAY_PROBES_H
#define PAWL_GATEWAY_PROBES_H

#include "programs/common/monitor/monitor.h"
#include "programs/gateway/http/state.h"

struct private_port {
    struct monitor monitor; /* the caller closes it after the loop's last iteration */
    struct watch watch;
    struct timer tick;
};

/* Does nothing without the option. */
MUST_USE enum pawl_error private_port_open(struct private_port *port, struct gateway *gateway,
                                           struct pawl_diag *diag);

#endif
