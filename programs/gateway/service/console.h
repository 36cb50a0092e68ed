/* Serves the static files of the web console and the manual. */
#ifndef PAWL_GATEWAY_CONSOLE_H
#define PAWL_GATEWAY_CONSOLE_H

#include "programs/gateway/http/request.h"

/* Answers a GET or HEAD of any path outside the API: with that file, or else with the console's
 * page, which has routes of its own. */
void console_serve(struct request *request);

#endif
