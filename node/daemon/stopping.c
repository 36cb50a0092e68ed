#include "node/daemon/stopping.h"

#include <sys/signalfd.h>
#include <unistd.h>

#include "node/storage/system.h"

bool stopping_begin(struct stopping *stopping, int stop_fd, const struct notify *notify)
{
    struct signalfd_siginfo signal;
    const bool is_first = stopping->by_us == 0;
    (void)!read(stop_fd, &signal, sizeof signal);
    notify_say(notify, "STOPPING=1");
    stopping->by_us = system_now_us() + stopping->handover_us;
    return is_first;
}

bool stopping_is_over(const struct stopping *stopping, struct replica *replica)
{
    return stopping->by_us != 0 &&
           (replica == NULL || !replica_retire(replica) || system_now_us() >= stopping->by_us);
}
