#include "programs/common/tls/tls.h"

#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <sodium.h>
#include <stdlib.h>

#include "runtime/bounded.h"
#include "runtime/clock.h"
#include "runtime/file.h"
#include "runtime/log.h"
#include "runtime/mistake.h"
#include "runtime/prometheus.h"

/* Only forward-secret key exchanges and AEAD ciphers. */
const char tls_priorities[] =
    "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-KX-ALL:+ECDHE-ECDSA:+ECDHE-RSA:-MAC-ALL:+AEAD:"
    "-CIPHER-ALL:+AES-256-GCM:+CHACHA20-POLY1305:+AES-128-GCM";

/* As in the alert PawlCertificateExpiring. */
enum { WARNING_S_MAX = 14 * 24 * 3600, WARNING_LIFETIME_DIVISOR = 5 };

struct tls {
    size_t reference_count;
    gnutls_certificate_credentials_t credentials;
    bool verifies_clients;
    gnutls_typed_vdata_st purpose;
    int64_t expiry_s, lifetime_s;
    bool has_warned, has_expired;
};

struct pem_files {
    struct buffer certificate, key, client_ca;
};

static gnutls_datum_t datum_of(const struct buffer *buffer)
{
    return (gnutls_datum_t){buffer->data, (unsigned)buffer->size};
}

/* Reads only the server's own certificate, because clients may ignore the rest of the chain. */
static int validity_read(struct tls *tls)
{
    gnutls_x509_crt_t *chain;
    unsigned count;
    const int result = gnutls_certificate_get_x509_crt(tls->credentials, 0, &chain, &count);
    if (result < 0)
        return result;
    tls->expiry_s = gnutls_x509_crt_get_expiration_time(chain[0]);
    tls->lifetime_s = tls->expiry_s - gnutls_x509_crt_get_activation_time(chain[0]);
    for (unsigned i = 0; i < count; i++)
        gnutls_x509_crt_deinit(chain[i]);
    gnutls_free(chain);
    return 0;
}

static enum pawl_error credentials_load(struct tls *tls, const struct tls_paths *paths,
                                        struct pem_files *files, struct pawl_diag *diag)
{
    TRY(mistake_in_option("tls-cert", file_read_regular(paths->certificate, "certificate",
                                                        &files->certificate, diag)));
    TRY(mistake_in_option("tls-key",
                          file_read_regular(paths->key, "private key", &files->key, diag)));
    const gnutls_datum_t certificate = datum_of(&files->certificate), key = datum_of(&files->key);
    int result = gnutls_certificate_set_x509_key_mem(tls->credentials, &certificate, &key,
                                                     GNUTLS_X509_FMT_PEM);
    if (result >= 0)
        result = validity_read(tls);
    if (result < 0)
        return mistake_in_option(
            "tls-cert",
            diag_fail(diag, PAWL_E_INVALID,
                      "cannot use the certificate %s with the key %s (both must be PEM, and the "
                      "key unencrypted): %s",
                      paths->certificate, paths->key, gnutls_strerror(result)));
    if (!tls->verifies_clients)
        return PAWL_OK;
    TRY(mistake_in_option("tls-client-ca", file_read_regular(paths->client_ca, "client CA",
                                                             &files->client_ca, diag)));
    const gnutls_datum_t client_ca = datum_of(&files->client_ca);
    result =
        gnutls_certificate_set_x509_trust_mem(tls->credentials, &client_ca, GNUTLS_X509_FMT_PEM);
    return result > 0 ? PAWL_OK
                      : mistake_in_option("tls-client-ca",
                                          diag_fail(diag, PAWL_E_INVALID,
                                                    "the client CA %s has no PEM certificate",
                                                    paths->client_ca));
}

enum pawl_error tls_load(const struct tls_paths *paths, struct tls **tls_out,
                         struct pawl_diag *diag)
{
    static unsigned char client_purpose[] = GNUTLS_KP_TLS_WWW_CLIENT;
    struct pem_files files = {0};
    struct tls *tls = calloc(1, sizeof *tls);
    if (tls == NULL || gnutls_certificate_allocate_credentials(&tls->credentials) < 0) {
        free(tls);
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the certificate");
    }
    tls->reference_count = 1;
    tls->verifies_clients = paths->client_ca != NULL;
    tls->purpose = (gnutls_typed_vdata_st){GNUTLS_DT_KEY_PURPOSE_OID, client_purpose, 0};
    const enum pawl_error error = credentials_load(tls, paths, &files, diag);
    if (files.key.data != NULL)
        sodium_memzero(files.key.data, files.key.size);
    buffer_done(&files.certificate);
    buffer_done(&files.key);
    buffer_done(&files.client_ca);
    if (error == PAWL_OK)
        *tls_out = tls;
    else
        tls_release(tls);
    return error;
}

struct tls *tls_attach(struct tls *tls, void *session)
{
    /* After a failure the session keeps credentials without a certificate, and cannot be used. */
    (void)gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, tls->credentials);
    if (tls->verifies_clients) {
        gnutls_certificate_server_set_request(session, GNUTLS_CERT_REQUIRE);
        gnutls_session_set_verify_cert2(session, &tls->purpose, 1, 0);
    }
    tls->reference_count++;
    return tls;
}

void tls_release(struct tls *tls)
{
    if (tls == NULL || --tls->reference_count > 0)
        return;
    gnutls_certificate_free_credentials(tls->credentials);
    free(tls);
}

void tls_expiry_check(struct tls *tls)
{
    if (tls == NULL || tls->has_expired)
        return;
    const int64_t left_s = tls->expiry_s - (int64_t)(clock_wall_ms() / 1000);
    if (left_s >= WARNING_S_MAX || left_s >= tls->lifetime_s / WARNING_LIFETIME_DIVISOR)
        return;
    tls->has_expired = left_s < 0;
    if (tls->has_expired)
        log_print("error", "the TLS certificate has expired; replace its file");
    else if (!tls->has_warned)
        log_print("warn", "the TLS certificate expires in %.1f hours; replace its file",
                  (double)left_s / 3600);
    tls->has_warned = true;
}

void tls_metrics_write(const struct tls *tls, struct buffer *out)
{
    if (tls == NULL)
        return;
    prometheus_single(out, "pawl_certificate_expiry_timestamp_seconds", "gauge",
                      "When the server's certificate expires", NULL, (double)tls->expiry_s);
    prometheus_single(out, "pawl_certificate_lifetime_seconds", "gauge",
                      "Length of its validity period", NULL, (double)tls->lifetime_s);
}

int tls_certificate_refuse(gnutls_session_t session, const gnutls_datum_t *issuers,
                           int issuer_count, const gnutls_pk_algorithm_t *algorithms,
                           int algorithm_count, gnutls_pcert_st **chain, unsigned *chain_count,
                           gnutls_privkey_t *key)
{
    (void)session, (void)issuers, (void)issuer_count, (void)algorithms, (void)algorithm_count;
    (void)chain, (void)chain_count, (void)key;
    return -1;
}

bool tls_paths_respond(const struct tls_paths *paths)
{
    enum { PATIENCE_MS = 500 };
    const char *const files[] = {paths->certificate, paths->key, paths->client_ca};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++)
        if (files[i] != NULL && !path_responds(files[i], PATIENCE_MS))
            return false;
    return true;
}
