/* Applies an issuer's rules to verified claims. Pure. */
#ifndef PAWL_SSO_GRANT_H
#define PAWL_SSO_GRANT_H

#include "programs/sso/rules.h"
#include "proto/messages/credential.h"

struct grant {
    const char *name;
    const char *email;       /* NULL unless the claims have an address that can be trusted */
    const char *permissions; /* separated by commas */
    const char *groups[GROUPS_MAX];
    size_t group_count;
    struct pawl_diag warning; /* about a rule or groups that were left out; may be empty */
};

struct grant_input {
    struct bytes claims;
    struct bytes allowed_groups; /* an array of patterns; other groups are left out */
    uint64_t now_ms;
};

/* Returns PAWL_E_FORBIDDEN if the claims give no name or no permission. Strings are in the arena.
 */
MUST_USE enum pawl_error grant_decide(const struct issuer *issuer, const struct grant_input *input,
                                      struct arena *arena, struct grant *grant_out,
                                      struct pawl_diag *diag);

#endif
