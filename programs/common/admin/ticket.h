/* A ticket is a bearer token and a timestamp, encrypted and authenticated with the gateway's cookie
 * key. It is the value of a session cookie, or the secret part of a login link. */
#ifndef PAWL_SHELL_TICKET_H
#define PAWL_SHELL_TICKET_H

#include "proto/messages/key_text.h"

enum { TICKET_KEY_BYTES = 32, TICKET_TEXT_BYTES = 108 /* with the NUL */ };

/* A ticket opens only for the purpose that it was issued for. */
enum ticket_purpose { TICKET_SESSION = 1, TICKET_LINK, TICKET_FOLLOW };

struct ticket {
    uint8_t secret[KEY_BYTES];
    uint64_t issued_ms; /* since 1970 */
    struct id128 id;    /* set by ticket_read: unique, and in the order of `issued_ms` */
};

/* Derives the key from the content of a key file. */
void ticket_key_derive(struct bytes content, uint8_t key_out[TICKET_KEY_BYTES]);
/* The text is base64url. */
void ticket_write(const struct ticket *ticket, enum ticket_purpose purpose,
                  const uint8_t key[TICKET_KEY_BYTES], char text_out[TICKET_TEXT_BYTES]);
bool ticket_read(struct bytes text, enum ticket_purpose purpose,
                 const uint8_t key[TICKET_KEY_BYTES], struct ticket *ticket_out);

#endif
