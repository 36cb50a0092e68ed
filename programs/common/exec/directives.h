/* The lines that a step's program writes to descriptor 3: `progress JSON`, `log TEXT` and
 * `save JSON`. A line that fails is reported in the worker's log and in the step's. */
#ifndef PAWL_CLI_DIRECTIVES_H
#define PAWL_CLI_DIRECTIVES_H

#include "client/pawl.h"
#include "proto/base/bytes.h"

struct directives {
    struct pawl_task *task;
    struct buffer line; /* incomplete */
    struct buffer save; /* the latest `save` of a chunk, which replaces earlier ones */
    bool is_too_long;
};

/* Implements program.written. */
void directives_take(void *self, struct bytes chunk);
/* Discards a line without its newline, which a killed program may have left. */
void directives_done(struct directives *directives);

#endif
