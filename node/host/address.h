/* Addresses as the system's calls want them. */
#ifndef PAWL_NODE_HOST_ADDRESS_H
#define PAWL_NODE_HOST_ADDRESS_H

#include <netdb.h>

#include "proto/base/bytes.h"

/* Of a "host:port", for streams; flags are those of getaddrinfo. For freeaddrinfo; NULL: there is
 * none. Blocks on the system's resolver. */
struct addrinfo *address_find(struct bytes address, int flags);

#endif
