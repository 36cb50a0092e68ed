/* A join token: all that a new node needs to find a cluster, to know that it is the right one, and
 * to be let in. One line: "pawl1" and base64url of the cluster's open key, the token's secret half,
 * and the client addresses of members, parted by commas.
 */
#ifndef PAWL_PROTO_JOIN_TOKEN_H
#define PAWL_PROTO_JOIN_TOKEN_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/messages/key_text.h"

enum { JOIN_TOKEN_BYTES_MAX = 2048 };

struct join_token {
    uint8_t cluster[KEY_BYTES]; /* the open half of its key */
    uint8_t secret[KEY_BYTES];  /* of the token's own key */
    struct bytes addresses;
};

/* Append it. An error shows in out->is_failed. */
void join_token_write(const struct join_token *token, struct buffer *out);
/* Addresses are in the arena. PAWL_E_INVALID: it is none, or not whole; PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error join_token_read(struct bytes text, struct arena *arena,
                                         struct join_token *token_out, struct pawl_diag *diag);

#endif
