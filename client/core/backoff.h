/* Pauses between tries that fail: each twice as long as the one before, and partly random, so that
 * clients that failed together do not come back together. */
#ifndef PAWL_CLIENT_BACKOFF_H
#define PAWL_CLIENT_BACKOFF_H

#include <stdint.h>

/* After `count` earlier failures: base_ms << count, at most max_ms, less a random part of up to a
 * half. random: the state of proto/base/random.h. */
uint64_t backoff_ms(uint64_t *random, uint64_t base_ms, uint32_t count, uint64_t max_ms);

#endif
