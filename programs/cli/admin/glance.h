/* What a cluster is busy with, in one value: who is up, how much is done a second, and what waits
 * for whom. Pure: it knows only the answers. */
#ifndef PAWL_CLI_GLANCE_H
#define PAWL_CLI_GLANCE_H

#include "proto/base/bytes.h"

/* Each may be without bytes: it is not known. */
struct glance_sources {
    struct bytes report, before;            /* of cluster_report, now and earlier */
    uint64_t between_ms;                    /* them */
    struct bytes steps, workers, incidents; /* answers of libpawl, like the next two */
    struct bytes limits;
    struct bytes open;          /* how many workflows have not ended */
    uint64_t now_s;             /* since 1970 */
    const char *namespace_name; /* of those answers */
    const char *trouble;        /* why something is not known; "": nothing is wrong */
};

/* Append {cluster, leader, survives, nodes[], stepsWaiting, stepsOut, incidentsWaiting as in the
 * report; problems[]; stepsPerSecond, startedPerSecond, endedPerSecond; and of the namespace:
 * namespace, workflowsOpen, areMoreOpen, steps[], workers[], incidents[]}, null for what is not
 * known. steps has a line for each type that somebody waits for or serves, or that a limit holds
 * back, the longest queue first: type, waiting, areMore, waitingSeconds (the first of them), of the
 * workers that serve it workers, taken and free, and heldBy: the limit, or null. */
void glance_make(const struct glance_sources *sources, struct buffer *out);

#endif
