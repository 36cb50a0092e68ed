#include "programs/sso/claims.h"

#include "programs/common/resources/document.h"
#include "proto/value/counted.h"

/* Appends the members of `map` that `other` does not have. */
static void members_append(struct bytes map, struct bytes other, struct buffer *out)
{
    struct node_pair pair;
    for (struct node_pairs pairs = node_pairs_of(map); node_pair_next(&pairs, &pair);) {
        if (value_map_part(other, pair.key).size > 0)
            continue;
        pack_string(out, pair.key);
        pack_value(out, pair.value);
    }
}

static enum pawl_error map_take(struct counted map, struct arena *arena, struct bytes *map_out)
{
    counted_close(map);
    *map_out = map.out->is_failed ? bytes_of(NULL, 0) : arena_copy(arena, buffer_bytes(map.out));
    buffer_done(map.out);
    return map_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error claims_set(struct bytes *claims, const char *name, struct bytes value,
                           struct arena *arena)
{
    struct buffer member = {0}, members = {0};
    struct bytes change;
    const struct counted single = counted_map(&member);
    pack_text(&member, name);
    pack_value(&member, value.size > 0 ? value : value_null);
    TRY(map_take(single, arena, &change));

    const struct counted map = counted_map(&members);
    members_append(*claims, change, &members);
    if (value.size > 0)
        members_append(change, value_empty_map, &members);
    return map_take(map, arena, claims);
}

enum pawl_error claims_add_user_info(struct bytes *claims, struct bytes user_info,
                                     struct arena *arena, struct pawl_diag *diag)
{
    const struct bytes email = value_member(*claims, "email");
    struct buffer members = {0};
    if (!bytes_equal(value_member(*claims, "sub"), value_member(user_info, "sub")))
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED,
                         "the UserInfo response is about another subject than the ID token");
    /* The flag of one source must not verify another address in the other source. */
    if (!bytes_equal(email, value_member(user_info, "email")))
        TRY(claims_set(email.size > 0 ? &user_info : claims, "email_verified", bytes_of(NULL, 0),
                       arena));

    const struct counted map = counted_map(&members);
    members_append(*claims, value_empty_map, &members);
    members_append(user_info, *claims, &members);
    return map_take(map, arena, claims);
}

/* Some providers send flags as strings. */
static bool is_true(struct bytes claims, const char *name)
{
    return value_map_is_true(claims, bytes_string(name)) ||
           bytes_equal(value_map_string(claims, bytes_string(name)), BYTES_LITERAL("true"));
}

bool claims_have_unverified_email(struct bytes claims)
{
    return value_member(claims, "email").size > 0 && !is_true(claims, "email_verified");
}

bool claims_have_group_overage(struct bytes claims)
{
    return value_member(claims, "groups").size == 0 &&
           (value_member(value_member(claims, "_claim_names"), "groups").size > 0 ||
            is_true(claims, "hasgroups"));
}
