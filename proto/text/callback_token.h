/* The token in a callback URL: "pcb_" and, in hexadecimal, the run, a digest of the step's
 * idempotency key, and a MAC of both under the cluster's private key. Nodes derive it for each
 * assignment, and check it before they decide anything, so that it is never stored. */
#ifndef PAWL_PROTO_CALLBACK_TOKEN_H
#define PAWL_PROTO_CALLBACK_TOKEN_H

#include "proto/base/bytes.h"

#define CALLBACKS_PATH "/v1/callbacks"

/* With the NUL. */
enum { CALLBACK_TOKEN_BYTES = 101, CALLBACK_NAME_BYTES = 70, CALLBACK_SECRET_BYTES = 32 };

void callback_token_make(const uint8_t secret[CALLBACK_SECRET_BYTES], struct id128 run,
                         struct bytes key, char token_out[CALLBACK_TOKEN_BYTES]);
/* Writes the name by which the engine finds the step of a token: RUN/DIGEST. */
void callback_name(struct id128 run, struct bytes key, char name_out[CALLBACK_NAME_BYTES]);
/* Writes that name if the MAC is right, and otherwise returns false. */
bool callback_token_open(const uint8_t secret[CALLBACK_SECRET_BYTES], struct bytes token,
                         char name_out[CALLBACK_NAME_BYTES]);
/* Overwrites the MAC of every token in a text or an encoded value with asterisks. */
void callback_tokens_mask(struct buffer *text);

#endif
