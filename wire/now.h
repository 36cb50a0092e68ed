/* Calls into a stream that end at once, on the thread that makes them, or are as if they had never
 * been. */
#ifndef PAWL_WIRE_NOW_H
#define PAWL_WIRE_NOW_H

#include <nng/nng.h>

/* nng's result; NNG_ECANCELED: it would have had to wait. The aio has no callback. */
int now_receive(nng_aio *now, nng_stream *stream, const nng_iov *iov, size_t *bytes_out);
int now_send(nng_aio *now, nng_stream *stream, const nng_iov *iov, size_t *bytes_out);
/* Ends an operation that was started with such an aio; the same results. */
int now_end(nng_aio *now, size_t *bytes_out);
/* For people; static. */
const char *result_text(int result);

#endif
