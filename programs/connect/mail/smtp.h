/* Submits one message to a mail server, over a connection of its own. */
#ifndef PAWL_CONNECT_SMTP_H
#define PAWL_CONNECT_SMTP_H

#include "programs/connect/call/call.h"
#include "programs/connect/mail/account.h"
#include "programs/connect/mail/message.h"

struct smtp_reply {
    unsigned code;
    const char *text; /* starts with the code; masked */
};

struct submission {
    const struct mail_account *account;
    const char *password;
    const char *token;      /* of OAuth; if not NULL, it is sent instead of the password */
    struct stream *content; /* NULL: only log in */
    const char *addresses[RECIPIENTS_MAX];
    struct smtp_reply replies[RECIPIENTS_MAX]; /* to each address; set by smtp_submit */
    size_t address_count;
    size_t to_count; /* the first addresses, which are those of `to` */
};

/* Returns PAWL_OK if the server accepted the message for at least one address, and rejected the
 * others permanently. If it defers an address, nothing is sent, so a retry repeats no message.
 * Nothing is sent either if it rejects all of `to`, because a copy alone is no delivery. */
MUST_USE enum pawl_error smtp_submit(struct call *call, struct submission *submission);

#endif
