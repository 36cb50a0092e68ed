/* The argument `table` of a mail, as lines of text and as HTML. No I/O. */
#ifndef PAWL_CONNECT_MAIL_TABLE_H
#define PAWL_CONNECT_MAIL_TABLE_H

#include "programs/connect/call/call.h"
#include "programs/connect/mail/message.h"

/* If the call has a table, appends it to the message's text, and makes an HTML part of both. No
 * value is ever interpreted as HTML. */
MUST_USE enum pawl_error mail_table_add(struct call *call, struct message *message);

#endif
