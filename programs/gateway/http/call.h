/* The libpawl calls of an exchange; request.h has the part that handlers use. */
#ifndef PAWL_GATEWAY_CALL_H
#define PAWL_GATEWAY_CALL_H

#include "programs/gateway/http/exchange.h"

/* If the exchange has a long poll pending, cancels it and lets the handler answer. */
void call_drain(struct exchange *exchange);
/* Cancels the pending call without its continuation. */
void call_cancel(struct exchange *exchange);

#endif
