/* The server's certificate and the CAs of client certificates. Each connection holds a reference,
 * so that a reload does not disturb it. */
#ifndef PAWL_TLS_H
#define PAWL_TLS_H

#include <gnutls/abstract.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct tls;

/* PEM files. Without client_ca, clients need no certificate. */
struct tls_paths {
    const char *certificate, *key, *client_ca;
};

/* For MHD_OPTION_HTTPS_PRIORITIES. */
extern const char tls_priorities[];
/* For MHD_OPTION_HTTPS_CERT_CALLBACK: libmicrohttpd needs a source of certificates, but tls_attach
 * replaces it for each connection. */
gnutls_certificate_retrieve_function2 tls_certificate_refuse;

MUST_USE enum pawl_error tls_load(const struct tls_paths *paths, struct tls **tls_out,
                                  struct pawl_diag *diag);
/* Configures a GnuTLS session before its handshake, and returns a new reference. */
struct tls *tls_attach(struct tls *tls, void *session);
/* Accepts NULL. */
void tls_release(struct tls *tls);

/* Logs once that the certificate expires soon, and once that it has expired. Both accept NULL. */
void tls_expiry_check(struct tls *tls);
void tls_metrics_write(const struct tls *tls, struct buffer *out);
/* Returns false while a mount of the files hangs. Only the first such call waits, and briefly, so a
 * server can ask before it looks for a renewal. */
bool tls_paths_respond(const struct tls_paths *paths);

#endif
