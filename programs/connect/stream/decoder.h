/* Reverses the Content-Encoding of a response as it arrives.
 *
 * libcurl can do that, but fails on a value that it does not know. Servers send "UTF-8", "binary"
 * and "aws-chunked" with a plain body, and the response to a write cannot be requested again. */
#ifndef PAWL_CONNECT_STREAM_DECODER_H
#define PAWL_CONNECT_STREAM_DECODER_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct decoder;

/* Takes decoded bytes. Returns false to stop. */
typedef bool (*decoder_sink)(void *user, struct bytes chunk);

/* `header` may be NULL. Returns PAWL_E_UNSUPPORTED for a compression that cannot be reversed. */
MUST_USE enum pawl_error decoder_new(const char *header, decoder_sink sink, void *user,
                                     struct decoder **out);
/* Returns PAWL_E_CORRUPT for invalid data, and PAWL_E_CANCELLED if the sink has stopped. */
MUST_USE enum pawl_error decoder_write(struct decoder *decoder, struct bytes chunk);
/* Accepts NULL. */
void decoder_free(struct decoder *decoder);

#endif
