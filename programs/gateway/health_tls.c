#include "programs/gateway/health_tls.h"

#include <gnutls/gnutls.h>

/* Returns a GnuTLS error code, or 0. */
static int session_run(gnutls_session_t session, const char *request, struct buffer *reply)
{
    char chunk[1024];
    ssize_t count;
    do
        count = gnutls_handshake(session);
    while (count < 0 && !gnutls_error_is_fatal((int)count));
    if (count >= 0)
        count = gnutls_record_send(session, request, strlen(request));
    while (!reply->is_failed && (count > 0 || count == GNUTLS_E_AGAIN)) {
        count = gnutls_record_recv(session, chunk, sizeof chunk);
        buffer_append(reply, chunk, count > 0 ? (size_t)count : 0);
    }
    return reply->size > 0 ? 0 : (int)count;
}

static int session_open_and_run(gnutls_certificate_credentials_t credentials, int fd,
                                const char *request, struct buffer *reply)
{
    gnutls_session_t session;
    int result = gnutls_init(&session, GNUTLS_CLIENT);
    if (result < 0)
        return result;
    gnutls_transport_set_int(session, fd);
    result = gnutls_set_default_priority(session);
    if (result >= 0)
        result = gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, credentials);
    if (result >= 0)
        result = session_run(session, request, reply);
    gnutls_deinit(session);
    return result;
}

enum pawl_error health_tls_exchange(const struct arguments *arguments, int fd, const char *request,
                                    struct buffer *reply, struct pawl_diag *diag)
{
    const char *certificate = arguments->values[OPTION_TLS_CERT];
    const char *key = arguments->values[OPTION_TLS_KEY];
    gnutls_certificate_credentials_t credentials;
    enum pawl_error error = PAWL_OK;
    int result = 0;
    if ((certificate == NULL) != (key == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "pass both --tls-cert and --tls-key");
    if (gnutls_certificate_allocate_credentials(&credentials) < 0)
        return PAWL_E_NO_MEMORY;
    if (certificate != NULL)
        result = gnutls_certificate_set_x509_key_file(credentials, certificate, key,
                                                      GNUTLS_X509_FMT_PEM);
    if (result < 0)
        error = diag_fail(diag, PAWL_E_INVALID, "cannot use the certificate %s with the key %s: %s",
                          certificate, key, gnutls_strerror(result));
    else if ((result = session_open_and_run(credentials, fd, request, reply)) < 0)
        error = diag_fail(diag, PAWL_E_NETWORK,
                          "TLS failed: %s If the gateway requires a client certificate, pass "
                          "--tls-cert and --tls-key",
                          gnutls_strerror(result));
    gnutls_certificate_free_credentials(credentials);
    return error;
}
