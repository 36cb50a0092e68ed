/* Bodies of the type application/x-www-form-urlencoded. Pure. */
#ifndef PAWL_HOOKS_FORM_H
#define PAWL_HOOKS_FORM_H

#include "programs/hooks/post.h"
#include "proto/base/arena.h"

/* Returns true if the request declares a form, and its body starts like one. JSON never does, so
 * the Content-Type, which no signature covers, cannot give a body another meaning. */
bool form_is_posted(const struct post *post);
/* Decodes a name or a value. `data` is NULL if there is no memory. */
struct bytes form_unescape(struct bytes text, struct arena *arena);
/* Returns the first value of that name, not decoded, or an empty view. */
struct bytes form_find(struct bytes form, struct bytes name);
/* Appends a map of strings, with a list for each repeated name. Text that is not UTF-8 is read in
 * the charset that a field or else `media_type` declares. Returns PAWL_E_INVALID if that fails, and
 * PAWL_E_LIMIT for too many fields. */
MUST_USE enum pawl_error form_read(struct bytes body, struct bytes media_type,
                                   struct buffer *value_out, struct pawl_diag *diag);
/* Appends each distinct name and value, sorted and without separators, as Twilio signs them. */
MUST_USE enum pawl_error form_concatenate(struct bytes body, struct buffer *text_out);

#endif
