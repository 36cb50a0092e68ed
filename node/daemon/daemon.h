/* The daemon: the thread that owns the loop, the sockets' events and the finished jobs.
 *
 * 1. Without an identity it waits and says for what; with one it runs a replica. The change happens
 * in place.
 * 2. SIGTERM and SIGINT end it cleanly; kill -9 at any moment loses nothing that was acknowledged.
 */
#ifndef PAWL_NODE_DAEMON_H
#define PAWL_NODE_DAEMON_H

#include "node/daemon/timing.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct daemon_options {
    const char *data_path;
    const char *name;
    const char *peer_address, *client_address; /* host:port, as others dial them */
    const char *peer_listen, *client_listen;   /* where it listens for them; "": the same */
    const char *join;         /* a token, to join with it without being asked; "": none */
    const char *formation;    /* the path of a formation file; "": none */
    const char *http_address; /* of health and metrics; "": they are not served */
    bool is_debug;            /* its log says more */
    bool logs_reads;          /* of payloads */
    const char *log_format;   /* "text" or "json" */
    const char *version_max;  /* the cluster version to hold, in digits; "": none */
    struct timing timing;
};

/* Run until stop_fd, a signalfd, is readable. A node that leads hands that over first, for
 * timing_handover_us at most; told again, it ends at once. Errors are those that keep it from
 * starting, with what to do in diag; later ones that cannot be survived end the process. */
MUST_USE enum pawl_error daemon_run(const struct daemon_options *options, int stop_fd,
                                    struct pawl_diag *diag);

#endif
