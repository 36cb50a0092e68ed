/* Lets a supervisor with nothing to do sleep through its ticks, until its next deadline or until
 * something happens that a tick would notice: a signal, a request for a reload, another result of a
 * probe, the mark of maintenance, or a replaced file in /etc. */
#ifndef PAWL_CLI_LIFECYCLE_REST_H
#define PAWL_CLI_LIFECYCLE_REST_H

#include <signal.h>

#include "programs/cli/lifecycle/reload.h"

struct rest {
    int signals, directories; /* a signalfd and an inotify instance; -1: there is none */
    bool was_interrupted;
};

/* The signals must be blocked. If the system has no descriptors to spare, rest_wait ticks. */
void rest_open(struct rest *rest, const sigset_t *awaited, const char *data);
/* Waits until the next tick is due. Returns the number of an awaited signal, or -1. */
int rest_wait(struct rest *rest, const sigset_t *awaited, const struct machine *machine,
              const struct reloads *reloads);
void rest_close(struct rest *rest);

#endif
