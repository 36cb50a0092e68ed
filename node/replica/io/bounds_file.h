/* The bounds of the members' logs (raft/README.md) as bytes: in messages, and in the file `bounds`
 * beside the log's segments (docs/internals/log-format.md).
 *
 * No promise waits for the file. Bounds stay true, so an outdated, corrupt or missing file only
 * makes the node know less.
 */
#ifndef PAWL_NODE_REPLICA_BOUNDS_FILE_H
#define PAWL_NODE_REPLICA_BOUNDS_FILE_H

#include "node/log/disk.h"
#include "raft/raft.h"

enum { BOUND_BYTES = 24, BOUNDS_BYTES_MAX = RAFT_NODES_MAX * BOUND_BYTES };

/* Returns the used part of `out`. */
struct bytes bounds_encode(const struct raft_bounds *bounds, uint8_t out[BOUNDS_BYTES_MAX]);
/* Malformed bytes yield no bounds. */
void bounds_decode(struct bytes bytes, struct raft_bounds *bounds_out);

/* Writes and syncs the file. Returns 0 or an errno value. Blocks. */
int bounds_file_write(const struct disk_port *disk, struct id128 cluster,
                      const struct raft_bounds *bounds);
/* Yields no bounds unless the file is intact and belongs to this cluster. Blocks. */
void bounds_file_read(const struct disk_port *disk, struct id128 cluster,
                      struct raft_bounds *bounds_out);

#endif
