/* Bounds the wait for a call that may never return, such as one on a mount whose server is gone.
 * Such a call cannot be cancelled, so it runs on a thread of its own, which is left behind. */
#ifndef PAWL_RUNTIME_BOUNDED_H
#define PAWL_RUNTIME_BOUNDED_H

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/error.h"

/* A mount counts as hung after this time. */
enum { MOUNT_PATIENCE_MS = 5000 };

struct bounded {
    /* Names what the call waits for. While a call is overdue, further calls with the same subject
     * fail immediately, so threads do not pile up. */
    const char *subject;
    uint64_t patience_ms;
    void (*run)(void *argument);
    void (*abandon)(void *argument); /* frees the argument, and may block too */
    void *argument;                  /* must not point to memory that the caller frees */
};

/* Returns whether `run` has finished. Otherwise the caller must not touch the argument again:
 * another thread passes it to `abandon`, either after `run` or instead of it. */
MUST_USE bool bounded_call(const struct bounded *call);
/* Restarts the patience. A long `run` calls this whenever it has made progress. */
void bounded_extend(void);

/* Returns false if the file system of a path hangs. The path need not exist. */
bool path_responds(const char *path, uint64_t patience_ms);

#endif
