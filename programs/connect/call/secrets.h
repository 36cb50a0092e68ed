/* Secrets: their values stay in this program, and go only where a definition has put their names.
 *
 * 1. A secret is a file of its name in the directory that the connector was given, else a variable
 * of its environment. It is read for each step anew, so that it can be changed at any time.
 * 2. One that is a JSON object has members.
 * 3. Whatever is told of a step has been masked before.
 */
#ifndef PAWL_CONNECT_SECRETS_H
#define PAWL_CONNECT_SECRETS_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

enum {
    CARRIED_BYTES_MIN = 8
}; /* masking a shorter secret in a result would change ordinary data */

/* "PAWL_SECRET_STOCK_KEY" is that of stock-key. */
#define SECRET_VARIABLE "PAWL_SECRET_"

/* The texts that were put in for one step; in an arena. */
struct masks {
    struct bytes *texts;
    size_t count, capacity;
    struct named_secret *named; /* those with a control character */
    size_t named_count, named_capacity;
};

/* The arguments of a step with all secrets in their places, where the list that came with them says
 * that they are. directory NULL: there is none. PAWL_E_FORBIDDEN: one is not here; PAWL_E_INVALID:
 * one is empty or of another form. diag never shows one. callback_url, unless NULL, is the value of
 * the secret that the argument `callback` names. `carried`, unless NULL, gets the secrets that a
 * result must not repeat, apart from those of an `authentication`. */
MUST_USE enum pawl_error secrets_fill(const char *directory, const char *callback_url,
                                      struct bytes arguments, struct arena *arena,
                                      struct bytes *filled_out, struct masks *masks,
                                      struct masks *carried, struct pawl_diag *diag);
/* Returns the end of an error message that names a secret with a control character in `text`, or ""
 * if there is none. */
const char *masks_control_hint(const struct masks *masks, struct arena *arena, struct bytes text);
/* One more text that nothing tells. It must last as long as the arena. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error masks_add(struct masks *masks, struct arena *arena, struct bytes text);
/* The same for a secret that masks_control_hint can name. */
MUST_USE enum pawl_error masks_add_named(struct masks *masks, struct arena *arena,
                                         struct bytes name, struct bytes text);
/* Returns whether masks_write would replace one of them. */
bool masks_occur(const struct masks *masks, struct bytes text);
/* Appends `text` with "***" for each of them, also where it is percent-encoded or escaped as in a
 * JSON string. */
void masks_write(const struct masks *masks, struct bytes text, struct buffer *out);
/* The same for the keys and strings of a value, and for its numbers, because a secret can be a PIN.
 * Returns true if it has replaced anything. */
bool masks_write_value(const struct masks *masks, struct bytes value, struct buffer *out);

#endif
