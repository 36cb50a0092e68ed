/* Browser sessions. The cookie is the encrypted token, so the gateway stores no sessions. */
#include "programs/gateway/service/login.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/http/authenticate.h"
#include "runtime/clock.h"

#include "programs/gateway/service/handlers.def"

enum { NO_CONTENT = 204, SEE_OTHER = 303 };

/* Behind a proxy that terminates TLS, only Origin shows that the browser uses HTTPS. */
static void cookie_set(struct request *request, const char *value, uint64_t life_s, bool is_secure)
{
    const struct gateway *gateway = request->gateway;
    is_secure |=
        gateway->tls != NULL || bytes_have_prefix(bytes_string(request_header(request, "Origin")),
                                                  BYTES_LITERAL("https://"));
    char cookie[256];
    snprintf(cookie, sizeof cookie,
             "%s=%s; Path=/v1; Max-Age=%" PRIu64 "; HttpOnly; SameSite=Strict%s",
             gateway->cookie_name, value, life_s, is_secure ? "; Secure" : "");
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
    cookie_set(request, text, (life_ms + 999) / 1000, is_secure);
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

void service_log_out(struct request *request)
{
    cookie_set(request, "", 0, false);
    request_reply_bytes(request, NO_CONTENT, NULL, bytes_of(NULL, 0));
}
