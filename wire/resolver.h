/* Host name resolution for dials.
 *
 * nng returns only the first address of a name, and all lookups of a process share its four
 * threads, so one name that gets no answer delays every dial. Here each lookup has a thread of its
 * own, and dials to the same name share lookups. Results are not cached.
 *
 * getaddrinfo cannot be interrupted. A lookup therefore holds a reference to the resolver and may
 * outlive the wire. Lock order: connection.mutex, resolver.mutex, then nng's locks.
 */
#ifndef PAWL_WIRE_RESOLVER_H
#define PAWL_WIRE_RESOLVER_H

#include <nng/nng.h>

#include "proto/base/limits.h"
#include "proto/base/list.h"

enum { HOST_ADDRESSES_MAX = 16, NUMERIC_HOST_BYTES = 72 };

struct host_addresses {
    char at[HOST_ADDRESSES_MAX][NUMERIC_HOST_BYTES]; /* "192.0.2.1" or "[2001:db8::1]" */
    size_t count;
    const char *failure; /* static text, never NULL: the reason if count is 0 */
};

struct resolver;

struct resolver_request {
    char host[NAME_BYTES_MAX + 1];
    nng_aio *aio;                 /* completes on a result, or when it is aborted */
    struct host_addresses result; /* valid after resolver_finish */
    bool is_pending;
    LIST_LINK(struct resolver_request) link;
};

/* Returns NULL if out of memory. */
struct resolver *resolver_new(void);
/* Drops the owner's reference without waiting for lookups. Accepts NULL. */
void resolver_release(struct resolver *resolver);

/* Starts to resolve request->host. Returns false, without using the aio, if no thread can be
 * started. */
bool resolver_start(struct resolver *resolver, struct resolver_request *request);
/* Detaches the request from its lookup. The callback of the aio must call this. */
void resolver_finish(struct resolver *resolver, struct resolver_request *request);

#endif
