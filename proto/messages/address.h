/* Where a node is reached: "host:port", or the path of the socket in its data directory, for
 * programs of the same machine. */
#ifndef PAWL_PROTO_ADDRESS_H
#define PAWL_PROTO_ADDRESS_H

#include "proto/base/bytes.h"

/* In the data directory: the client addresses of all members, "host:port,host:port". The context
 * that `pawl cluster init` creates uses them while that node is down. */
#define MEMBER_ADDRESSES_FILE "members"

/* It is "host:port". The host is a name, an IPv4 address, or an IPv6 address in brackets; the port
 * is from 1 to 65535; at most NAME_BYTES_MAX bytes. */
bool address_is_sound(struct bytes text);

/* It has a slash, and no colon before it: no host:port and no URL. A path without one is written
 * ./name. */
static inline bool address_is_path(struct bytes address)
{
    size_t at = 0;
    while (at < address.size && address.data[at] != '/' && address.data[at] != ':')
        at++;
    return at < address.size && address.data[at] == '/';
}

#endif
