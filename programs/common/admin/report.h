/* What many nodes say of themselves becomes what a person asks of a cluster: who is up, how far
 * behind, what is wrong, whether the next failure is survived, and who may be restarted next.
 *
 * Pure: it knows only the answers. Where they contradict each other the leader of the highest term
 * is right, and without one whoever has most of the log. */
#ifndef PAWL_CLI_REPORT_H
#define PAWL_CLI_REPORT_H

#include "proto/base/bytes.h"

/* A machine lists a part of this name only while its file is not the revision in force. */
#define REPORT_PART_FILE "pawl.yaml"
/* A machine lists this part only in maintenance. It is ready once the machine is idle. */
#define REPORT_PART_MAINTENANCE "maintenance"

enum maintenance { MAINTENANCE_OFF, MAINTENANCE_DRAINING, MAINTENANCE_IDLE };

/* Reads a node's status. */
enum maintenance maintenance_of(struct bytes status);

/* Append the report to out. statuses: answers to STATUS, one a node, in any order; at least one.
 *
 * {cluster, formed, votersWanted, leader, survives, restartNext, stepsWaiting, stepsOut,
 * incidentsWaiting, clusterVersion, versionHeldBy[], problems[], nodes[]}; of each node name, node,
 * role, up, behind, freeBytes, daysUntilFull, version, peerAddress, clientAddress, and what it has
 * decided since it began: stepsCompleted, workflowsStarted, workflowsEnded. leader and restartNext
 * are null when there is none. survives: how many voters more may fail. A node under `pawl serve`
 * also has parts[]. */
void cluster_report(const struct bytes *statuses, size_t status_count, struct buffer *out);
/* Returns whether a majority remains without this node, and without the drained nodes, which may
 * be stopped at any time. */
bool cluster_can_spare(const struct bytes *statuses, size_t status_count, uint64_t node);
/* Returns whether the node has a leader, and is close enough to it to count as healthy. */
bool cluster_has_caught_up(const struct bytes *statuses, size_t status_count, uint64_t node);

#endif
