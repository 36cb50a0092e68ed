/* Connecting: resolves a host name, then tries its addresses in order. Each of these stages has an
 * aio and a dialer of its own, both freed after it by the reaper. */
#ifndef PAWL_WIRE_DIAL_H
#define PAWL_WIRE_DIAL_H

#include "wire/connection.h"

/* The owner's thread. connection is new; from here on its end is reported as WIRE_CLOSED, whatever
 * happens. */
void dial_begin(struct connection *connection, struct bytes address, uint32_t timeout_ms);
/* What nng calls the address. NULL, or why it is none (static). */
const char *url_of(struct bytes address, char *url_out, size_t url_size);

#endif
