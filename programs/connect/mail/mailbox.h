/* One sender or recipient: `ada@example.com` or `Ada Lovelace <ada@example.com>`. */
#ifndef PAWL_CONNECT_MAILBOX_H
#define PAWL_CONNECT_MAILBOX_H

#include "proto/base/arena.h"

struct mailbox {
    struct bytes name;   /* without quotes; may be empty */
    const char *address; /* ASCII, and safe in a header and in an SMTP command */
    /* After a failure: the address, if only it is wrong, and a credential can have it. */
    struct bytes unusable;
};

/* Returns NULL, or what is wrong with the text, as the predicate of a sentence. */
const char *mailbox_parse(struct bytes text, struct arena *arena, struct mailbox *mailbox_out);
/* Returns true if the text has a line break or another control character, except a tab. */
bool has_control_character(struct bytes text);

#endif
