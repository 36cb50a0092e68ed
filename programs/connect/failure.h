/* The report of a failed call, which states its effect and whether another attempt can help. */
#ifndef PAWL_CONNECT_FAILURE_H
#define PAWL_CONNECT_FAILURE_H

#include "programs/connect/call/call.h"

/* Fails the call's step with the problem that call_fail or call_refuse has noted. */
void failure_report(struct call *call);

#endif
