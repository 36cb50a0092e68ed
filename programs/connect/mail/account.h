/* The settings of a `mail` resource. */
#ifndef PAWL_CONNECT_ACCOUNT_H
#define PAWL_CONNECT_ACCOUNT_H

#include "programs/common/resources/resources.h"
#include "programs/common/resources/secret_source.h"
#include "programs/connect/mail/mailbox.h"

struct mail_account {
    const char *url; /* has no credentials */
    struct mailbox from;
    const char *user; /* NULL: no login */
    struct secret_source password;
};

MUST_USE enum pawl_error mail_account_read(const struct document *document,
                                           const struct resource *resource,
                                           struct mail_account *account_out);

#endif
