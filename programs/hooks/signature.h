/* The signature schemes of webhooks. Pure. Comparisons take constant time. */
#ifndef PAWL_HOOKS_SIGNATURE_H
#define PAWL_HOOKS_SIGNATURE_H

#include "programs/hooks/post.h"

enum scheme { SCHEME_STANDARD, SCHEME_GITHUB, SCHEME_STRIPE, SCHEME_TOKEN };

struct signature_check {
    enum scheme scheme;
    const char *header; /* of SCHEME_TOKEN; NULL: a bearer token in Authorization */
    const char *secret;
    int64_t now_s;
};

enum signature_state {
    SIGNATURE_VALID,
    SIGNATURE_MISSING,
    SIGNATURE_WRONG,
    SIGNATURE_EXPIRED, /* valid, but its timestamp is more than five minutes from now */
};

enum signature_state signature_verify(const struct signature_check *check, const struct post *post);
/* Returns the delivery ID that the scheme signs in a header, or an empty view. */
struct bytes signature_id(enum scheme scheme, const struct post *post);
/* Returns false if the scheme cannot use the secret. */
bool signature_accepts_secret(enum scheme scheme, const char *secret);

#endif
