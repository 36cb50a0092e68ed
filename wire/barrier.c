#include "wire/barrier.h"

#include <nng/nng.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#ifndef NNG_OPT_SOCKET_FD
#define NNG_OPT_SOCKET_FD "socket:fd"
#endif

/* The loaded library decides, because it may be newer than the headers of the build. */
static bool is_barrier_needed(void)
{
    const char *dot = strchr(nng_version(), '.');
    return dot != NULL && strtol(dot + 1, NULL, 10) >= 9;
}

/* Allocating a listener resolves its address, and binds nothing. The resolver's threads complete
 * every operation under one mutex. */
static bool resolver_pass(void)
{
    nng_stream_listener *listener;
    if (nng_stream_listener_alloc(&listener, "tcp://127.0.0.1:0") != 0)
        return false;
    nng_stream_listener_free(listener);
    return true;
}

/* Takes ownership of fd. Returns NULL on failure. */
static nng_stream *stream_of(int fd, nng_aio *aio)
{
    nng_stream_listener *listener = NULL;
    nng_stream *stream = NULL;
    if (nng_stream_listener_alloc(&listener, "socket://") == 0 &&
        nng_stream_listener_set_int(listener, NNG_OPT_SOCKET_FD, fd) == 0) {
        nng_stream_listener_accept(listener, aio);
        nng_aio_wait(aio);
        stream = nng_aio_result(aio) == 0 ? nng_aio_get_output(aio, 0) : NULL;
    } else {
        close(fd);
    }
    if (listener != NULL)
        nng_stream_listener_free(listener);
    return stream;
}

/* A receive that has to wait is completed by the poller, which is a single thread. */
static bool poller_pass(nng_aio *aio)
{
    int fds[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0)
        return false;
    nng_stream *stream = stream_of(fds[0], aio);
    if (stream == NULL) {
        close(fds[1]);
        return false;
    }
    char byte;
    nng_aio_set_iov(aio, 1, &(nng_iov){.iov_buf = &byte, .iov_len = 1});
    nng_stream_recv(stream, aio);
    shutdown(fds[1], SHUT_RDWR);
    nng_aio_wait(aio);
    close(fds[1]);
    nng_stream_close(stream);
    nng_stream_free(stream);
    return true;
}

bool barrier_pass(void)
{
    if (!is_barrier_needed())
        return true;

    nng_aio *aio;
    if (!resolver_pass() || nng_aio_alloc(&aio, NULL, NULL) != 0)
        return false;
    const bool has_passed = poller_pass(aio);
    nng_aio_free(aio);
    return has_passed;
}
