/* What the system gives a node: its clocks and random bytes. */
#ifndef PAWL_NODE_SYSTEM_H
#define PAWL_NODE_SYSTEM_H

#include <poll.h>

#include "node/replica/base/ports.h"
#include "proto/base/error.h"
#include "wire/wire.h"

/* Before all else. PAWL_E_INTERNAL: there are no random numbers. */
MUST_USE enum pawl_error system_begin(struct pawl_diag *diag);
/* Monotonic. */
uint64_t system_now_us(void);
void system_random(void *out, size_t size);
/* Drawn anew. */
struct noise_keys system_keys(void);

extern const struct clock_port system_clock;
extern const struct entropy_port system_entropy;

/* Wait for one of them, until then or for ten seconds. Interrupted or not, the caller looks at
 * everything. */
void system_poll(struct pollfd *fds, nfds_t count, uint64_t until_us);

#endif
