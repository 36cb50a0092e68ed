/* Sends the progress values and logs of a worker's tasks: changes once a second, and everything
 * again at a longer interval, for a new leader. */
#ifndef PAWL_CLIENT_PROGRESS_H
#define PAWL_CLIENT_PROGRESS_H

#include "client/worker/task.h"

/* Runs on the library's thread when the worker's timer is due. */
void progress_send(struct pawl *pawl);

#endif
