/* The server's certificate and the CAs of client certificates. Each connection holds a reference,
 * so that a reload does not disturb it. */
#ifndef PAWL_GATEWAY_TLS_H
#define PAWL_GATEWAY_TLS_H

#include "programs/gateway/base/config.h"
#include "proto/base/error.h"

struct tls;

/* Reads the files that the configuration names. */
MUST_USE enum pawl_error tls_load(const struct config *config, struct tls **tls_out,
                                  struct pawl_diag *diag);
/* Configures a GnuTLS session before its handshake, and returns a new reference. */
struct tls *tls_attach(struct tls *tls, void *session);
/* Accepts NULL. */
void tls_release(struct tls *tls);

#endif
