/* A token that lets its holder follow one workflow.
 *
 * It is the issuer's own token and a restriction, encrypted with the gateways' cookie key. So the
 * cluster stores nothing, and checks each read against the issuer's credential as it is then. */
#ifndef PAWL_GATEWAY_FOLLOW_TOKEN_H
#define PAWL_GATEWAY_FOLLOW_TOKEN_H

#include "programs/common/admin/ticket.h"

#define FOLLOW_TOKEN_PREFIX "pft_"

enum { FOLLOW_TOKEN_TEXT_BYTES = 156 /* with the NUL */ };

/* What the holder may do. */
struct follow_grant {
    struct id128 id;       /* of the token; set when it is read */
    struct id128 workflow; /* see follow_workflow_hash */
    struct id128 first;    /* the run with which the workflow began */
    uint64_t expires_ms;   /* since 1970 */
    bool shows_progress, shows_children;
};

struct id128 follow_workflow_hash(const char *namespace_name, const char *workflow_id);

void follow_token_write(const uint8_t secret[KEY_BYTES], const struct follow_grant *grant,
                        const uint8_t key[TICKET_KEY_BYTES],
                        char text_out[FOLLOW_TOKEN_TEXT_BYTES]);
/* Returns false unless the token was written with this key. It may have expired. */
bool follow_token_read(struct bytes text, const uint8_t key[TICKET_KEY_BYTES],
                       uint8_t secret_out[KEY_BYTES], struct follow_grant *grant_out);

#endif
