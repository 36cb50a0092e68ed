#include "wire/now.h"

const char *result_text(int result)
{
    return result == NNG_ECONNSHUT ? "closed by the remote side" : nng_strerror(result);
}

int now_end(nng_aio *now, size_t *bytes_out)
{
    nng_aio_cancel(now);
    nng_aio_wait(now);
    *bytes_out = nng_aio_count(now);
    return nng_aio_result(now);
}

int now_receive(nng_aio *now, nng_stream *stream, const nng_iov *iov, size_t *bytes_out)
{
    nng_aio_set_iov(now, 1, iov);
    nng_stream_recv(stream, now);
    return now_end(now, bytes_out);
}

int now_send(nng_aio *now, nng_stream *stream, const nng_iov *iov, size_t *bytes_out)
{
    nng_aio_set_iov(now, 1, iov);
    nng_stream_send(stream, now);
    return now_end(now, bytes_out);
}
