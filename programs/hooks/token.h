/* The scheme `token`, in which a request carries the secret itself. Pure. */
#ifndef PAWL_HOOKS_TOKEN_H
#define PAWL_HOOKS_TOKEN_H

#include "programs/hooks/signature.h"

enum signature_state token_verify(const struct signature_check *check, const struct post *post);
/* Returns true if the scheme takes its token from `Authorization`, and so also as a password. */
bool token_can_be_password(const struct scheme *scheme);
/* Replaces the token of a verified request with asterisks wherever the encoded `value` has it as a
 * part of a URL. A proxy repeats the URL in a header, and some senders repeat it in the body. */
void token_mask(const struct scheme *scheme, const struct post *post, struct buffer *value);

#endif
