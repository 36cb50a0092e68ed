/* pawl-connect fetch: what `pawl def` gets functions with that stand elsewhere, before a definition
 * is deployed. A request, as `call: http` has it, comes on standard input, and its answer goes to
 * standard output. */
#ifndef PAWL_CONNECT_FETCH_H
#define PAWL_CONNECT_FETCH_H

#include "programs/common/shell/command.h"

/* allow: where it may reach, as with `pawl connect`; NULL: the open internet, over TLS. */
enum exit_code fetch_run(const char *allow);

#endif
