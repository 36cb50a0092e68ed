/* A worker for workflows that the driver starts: completes every step of type bench.item with its
 * arguments. Prints one line when it has reached the leader, and runs until it is killed. */
#include <stdio.h>
#include <unistd.h>

#include "tests/bench/load/crew.h"
#include "tests/bench/load/load.h"

enum { SLOTS = 256 };

static void prepare(struct pawl_worker *worker, void *user)
{
    struct pawl_diag diag = {0};
    if (pawl_worker_handle(worker, "bench.item", load_complete, user, &diag) != PAWL_OK)
        load_die("cannot register the handler", diag.text);
}

int main(void)
{
    const struct crew_options options = {
        .worker_count = 1, .concurrency = SLOTS, .prepare = prepare};
    (void)crew_open(&options);
    if (puts("ready") == EOF || fflush(stdout) == EOF)
        return 1;
    for (;;)
        pause();
}
