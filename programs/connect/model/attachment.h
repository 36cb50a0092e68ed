/* The argument `files` of a model step: they become parts of the last message of the user. */
#ifndef PAWL_CONNECT_MODEL_ATTACHMENT_H
#define PAWL_CONNECT_MODEL_ATTACHMENT_H

#include "programs/connect/stream/stream.h"

/* Adds a part for each file to `messages`. The part of a text file has its text. That of any other
 * has a placeholder for its bytes, which attachments_stream replaces. */
MUST_USE enum pawl_error attachments_add(struct call *call, struct bytes *messages);
/* Makes a stream of the JSON text of a request, or sets NULL if the step has no placeholders. */
MUST_USE enum pawl_error attachments_stream(struct call *call, struct bytes json,
                                            struct stream **stream_out);

#endif
