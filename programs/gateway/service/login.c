/* Browser sessions. The cookie is the encrypted token, so the gateway stores no sessions. The
 * cluster records those that have logged out. */
#include "programs/gateway/service/login.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>

#include "client/lib/receipts.h"
#include "programs/common/shell/sso_protocol.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/authenticate.h"
#include "runtime/clock.h"

#include "programs/gateway/service/handlers.def"

enum { NO_CONTENT = 204, SEE_OTHER = 303, COOKIE_BYTES_MAX = 4096, LOGOUT_TIMEOUT_MS = 5000 };

struct cookie {
    const char *suffix, *path;
};
static const struct cookie session_cookie = {"", "/v1"};
static const struct cookie logout_cookie = {"_logout", "/v1/sso/logout"};

/* Behind a proxy that terminates TLS, only Origin shows that the browser uses HTTPS. */
static void cookie_set(struct request *request, const struct cookie *kind, const char *value,
                       uint64_t life_s, bool is_secure)
{
    const struct gateway *gateway = request->gateway;
    is_secure |=
        gateway->tls != NULL || bytes_have_prefix(bytes_string(request_header(request, "Origin")),
                                                  BYTES_LITERAL("https://"));
    char cookie[COOKIE_BYTES_MAX];
    snprintf(
        cookie, sizeof cookie, "%s%s=%s; Path=%s; Max-Age=%" PRIu64 "; HttpOnly; SameSite=Strict%s",
        gateway->cookie_name, kind->suffix, value, kind->path, life_s, is_secure ? "; Secure" : "");
    request_add_header(request, "Set-Cookie", cookie);
}

/* A ticket expires a fixed time after it was issued, so a shorter session is dated back. */
void session_start(struct request *request, const uint8_t secret[KEY_BYTES], uint64_t life_ms,
                   bool is_secure)
{
    const uint64_t full_ms = request->gateway->config->session_ms, now_ms = clock_wall_ms();
    life_ms = life_ms < full_ms ? life_ms : full_ms;
    struct ticket ticket = {.issued_ms = now_ms - (full_ms - life_ms)};
    char text[TICKET_TEXT_BYTES];
    memcpy(ticket.secret, secret, KEY_BYTES);
    ticket_write(&ticket, TICKET_SESSION, request->gateway->cookie_key, text);
    sodium_memzero(&ticket, sizeof ticket);
    cookie_set(request, &session_cookie, text, (life_ms + 999) / 1000, is_secure);
}

static void token_confirmed(struct request *request, struct pawl_answer *answer)
{
    /* FORBIDDEN: the token is valid, but may not read the status. */
    if (pawl_answer_error(answer) != PAWL_E_FORBIDDEN && request_relay_error(request, answer))
        return;
    session_start(request, caller_secret(&exchange_of(request)->use), UINT64_MAX, false);
    request_reply_bytes(request, NO_CONTENT, NULL, bytes_of(NULL, 0));
}

/* Any node can answer this, so an operator can also log in while there is no leader. */
static void token_confirm(struct request *request)
{
    REQUEST_CALL(request, token_confirmed, pawl_status);
}

/* People paste the whole connection string, or the export line that `pawl dev` prints. */
static struct bytes token_extract(struct bytes text)
{
    static const char *const markers[] = {"secret=", "PAWL_TOKEN=", "Bearer "};
    for (size_t i = 0; i < sizeof markers / sizeof markers[0] && text.size > 0; i++) {
        const size_t size = strlen(markers[i]);
        const uint8_t *marker = memmem(text.data, text.size, markers[i], size);
        if (marker != NULL)
            text = bytes_of(marker + size, text.size - (size_t)(marker - text.data) - size);
    }
    text = text_trim(text_split(&text, '&'));
    while (text.size > 0 && (text.data[0] == '"' || text.data[0] == '\''))
        text = bytes_of(text.data + 1, text.size - 1);
    while (text.size > 0 && (text.data[text.size - 1] == '"' || text.data[text.size - 1] == '\''))
        text.size--;
    return text;
}

void service_log_in(struct request *request)
{
    const struct bytes text = value_map_string(request->body, BYTES_LITERAL("token"));
    authenticate_token(exchange_of(request), token_extract(text), token_confirm);
}

void service_log_in_with_link(struct request *request)
{
    struct gateway *gateway = request->gateway;
    struct ticket ticket;
    /* A HEAD request, as from a link preview, must not use the link up. */
    const bool is_valid = strcmp(exchange_of(request)->method, "GET") == 0 &&
                          ticket_read(bytes_string(request_text(request, "ticket")), TICKET_LINK,
                                      gateway->cookie_key, &ticket) &&
                          ticket.issued_ms > gateway->link_issued_after_ms;
    if (is_valid) {
        gateway->link_issued_after_ms = ticket.issued_ms;
        session_start(request, ticket.secret, UINT64_MAX, false);
    }
    sodium_memzero(&ticket, sizeof ticket);
    request_add_header(request, "Location", is_valid ? "/" : "/?login=expired");
    request_reply_bytes(request, SEE_OTHER, NULL, bytes_of(NULL, 0));
}

static void logout_recorded(struct request *request, struct pawl_answer *answer)
{
    /* Until an upgrade is final, the cluster cannot record it. Older nodes know no such request. */
    const enum pawl_error error = pawl_answer_error(answer);
    const bool is_too_old = error == PAWL_E_VERSION || error == PAWL_E_UNSUPPORTED;
    if (is_too_old || error == PAWL_E_UNAUTHENTICATED || !request_relay_error(request, answer))
        request_reply_bytes(request, NO_CONTENT, NULL, bytes_of(NULL, 0));
}

static void logout_record(struct request *request)
{
    const struct id128 *login = request->state;
    request_next_call(request, &(struct call_options){.timeout_ms = LOGOUT_TIMEOUT_MS});
    REQUEST_CALL(request, logout_recorded, log_out_ask, *login);
}

/* A failure deletes the cookie too, because the person may be leaving a shared computer. */
void service_log_out(struct request *request)
{
    struct id128 *login = request->state = request_alloc(request, sizeof *login);
    cookie_set(request, &session_cookie, "", 0, false);
    if (login == NULL || !authenticate_logout(exchange_of(request), login, logout_record))
        request_reply_bytes(request, NO_CONTENT, NULL, bytes_of(NULL, 0));
}

/* ---- logout at the provider ---- */

/* The URL is encrypted: it contains the ID token, and a forged cookie must not redirect. */
enum {
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    OVERHEAD_BYTES = NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    BASE64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};
static const uint8_t logout_label[] = "logout";

void session_keep_logout(struct request *request, struct bytes url, uint64_t life_ms,
                         bool is_secure)
{
    uint8_t raw[OVERHEAD_BYTES + SSO_LOGOUT_URL_BYTES_MAX];
    char text[sodium_base64_ENCODED_LEN(sizeof raw, BASE64)];
    if (url.size == 0 || url.size > SSO_LOGOUT_URL_BYTES_MAX)
        return;
    randombytes_buf(raw, NONCE_BYTES);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(raw + NONCE_BYTES, NULL, url.data, url.size,
                                                     logout_label, sizeof logout_label, NULL, raw,
                                                     request->gateway->cookie_key);
    (void)sodium_bin2base64(text, sizeof text, raw, OVERHEAD_BYTES + url.size, BASE64);
    cookie_set(request, &logout_cookie, text, (life_ms + 999) / 1000, is_secure);
}

void service_sso_logout(struct request *request)
{
    const struct gateway *gateway = request->gateway;
    uint8_t raw[OVERHEAD_BYTES + SSO_LOGOUT_URL_BYTES_MAX], url[SSO_LOGOUT_URL_BYTES_MAX + 1] = {0};
    char name[sizeof gateway->cookie_name + 8];
    size_t size;
    snprintf(name, sizeof name, "%s%s", gateway->cookie_name, logout_cookie.suffix);
    const struct bytes text = field_cookie(request_header(request, "Cookie"), name);
    const bool is_valid = text.size > 0 &&
                          sodium_base642bin(raw, sizeof raw, (const char *)text.data, text.size,
                                            NULL, &size, NULL, BASE64) == 0 &&
                          size > OVERHEAD_BYTES &&
                          crypto_aead_xchacha20poly1305_ietf_decrypt(
                              url, NULL, NULL, raw + NONCE_BYTES, size - NONCE_BYTES, logout_label,
                              sizeof logout_label, raw, gateway->cookie_key) == 0;
    if (is_valid)
        cookie_set(request, &logout_cookie, "", 0, false);
    request_add_header(request, "Location", is_valid ? (const char *)url : "/");
    request_reply_bytes(request, SEE_OTHER, NULL, bytes_of(NULL, 0));
}
