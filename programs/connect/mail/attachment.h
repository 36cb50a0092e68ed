/* A mail with attachments (RFC 2046 and 2231), as a stream. */
#ifndef PAWL_CONNECT_MAIL_ATTACHMENT_H
#define PAWL_CONNECT_MAIL_ATTACHMENT_H

#include "programs/connect/mail/message.h"
#include "programs/connect/stream/stream.h"

/* Returns the text of the message, with the step's argument `attachments`. */
MUST_USE enum pawl_error message_stream(struct call *call, const struct message *message,
                                        struct stream **stream_out);

#endif
