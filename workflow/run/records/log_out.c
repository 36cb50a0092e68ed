/* CMD_REVOKE with a login: ends one browser session of the caller's own credential.
 *
 * Starting a login writes nothing, so it needs no leader. The credential's row lists the logins
 * that have ended, and every node rejects those as it rejects a deleted credential.
 */
#include <assert.h>

#include "proto/messages/issued.h"
#include "workflow/run/decision/commands.h"

/* Inserts the login at its place. A full list loses its first, for which the next one stands. */
static struct bytes ended_logins_add(struct arena *arena, struct bytes ended, struct id128 login)
{
    assert(ended.size <= ENDED_LOGINS_MAX * sizeof login);

    uint8_t *all = arena_room(arena, ended.size + sizeof login);
    size_t place = ended.size;

    if (ended.size > 0)
        memcpy(all, ended.data, ended.size);
    for (; place > 0 && memcmp(all + place - sizeof login, login.byte, sizeof login) > 0;
         place -= sizeof login)
        memcpy(all + place, all + place - sizeof login, sizeof login);
    memcpy(all + place, login.byte, sizeof login);

    const bool is_full = ended.size == ENDED_LOGINS_MAX * sizeof login;
    return is_full ? bytes_of(all + sizeof login, ended.size)
                   : bytes_of(all, ended.size + sizeof login);
}

/* Repeating it is harmless, so no request row is stored. */
enum pawl_error wf_log_out(struct decide *decide)
{
    const struct command_context *context = decide->context;
    const struct id128 login = decide->command->revoke.login;
    if (context->by_key.size == 0)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "a caller without a credential has no login to end");

    const struct bytes key = context->by->issuer.size > 0
                                 ? issued_key_of(decide->arena, context->by_key)
                                 : arena_copy(decide->arena, context->by_key);
    struct credential_row row;
    TRY(changes_get_row(&decide->changes, TABLE_CREDENTIAL, key, &schema_credential_row, &row));
    if (credential_login_has_ended(&row, login))
        return PAWL_OK;

    row.ended_logins = ended_logins_add(decide->arena, row.ended_logins, login);
    assert(credential_login_has_ended(&row, login));
    return changes_put_row(&decide->changes, TABLE_CREDENTIAL, key, &schema_credential_row, &row,
                           false);
}
