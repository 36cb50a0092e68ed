/* A mail message and its text (RFC 5322, 2045 and 2047). No I/O. */
#ifndef PAWL_CONNECT_MESSAGE_H
#define PAWL_CONNECT_MESSAGE_H

#include <time.h>

#include "programs/connect/mail/mailbox.h"

/* It admits every list of `pawl.people`. A server must accept 100, and reports its own limit. */
enum { RECIPIENTS_MAX = 1000 };

struct mailboxes {
    struct mailbox at[RECIPIENTS_MAX];
    size_t count;
};

struct message {
    const char *id; /* with its angle brackets */
    time_t date;
    struct mailbox from;
    struct mailboxes recipients; /* those of To, then those of Cc, then the blind copies */
    size_t to_count, cc_count;
    struct mailboxes reply_to;
    struct bytes subject;
    struct bytes text, html; /* `data` is NULL for one that is absent */
};

/* Appends the message as short lines of ASCII, none of which starts with a dot. `envelope` comes
 * between the headers and those of the text, which it can make the first of several parts. */
void message_write(const struct message *message, const char *envelope, struct buffer *out);

#endif
