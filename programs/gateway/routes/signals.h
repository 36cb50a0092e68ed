/* The wait for the reply to a signal. */
#ifndef PAWL_GATEWAY_SIGNALS_H
#define PAWL_GATEWAY_SIGNALS_H

#include "programs/gateway/routes/route.h"

/* Continues after pawl_publish: relays the answer, with the reply if the request asks for one. */
void route_event_sent(struct request *request, struct pawl_answer *answer);

#endif
