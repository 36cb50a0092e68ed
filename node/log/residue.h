/* The residue map of a segment: the first four bytes of each of its sectors.
 *
 * Recovery must recognise the sectors that a power cut left unwritten. In a zeroed file they are
 * zero, but zeroing doubles the bytes that the log writes. A recycled file keeps its old content
 * instead, and stores the map of that content after the end of the segment. Records are whitened
 * with a new salt, so a sector that still starts with its old bytes was not written.
 */
#ifndef PAWL_NODE_LOG_RESIDUE_H
#define PAWL_NODE_LOG_RESIDUE_H

#include "node/log/format.h"

/* Returns the size of the map of a segment, including its checksum. A zeroed map describes a zeroed
 * segment. */
size_t wal_residue_bytes(uint64_t segment_bytes);
/* Records whole sectors that were written at `offset`. `map` may be NULL. */
void wal_residue_update(uint8_t *map, uint64_t offset, struct bytes sectors);
/* Sets the checksum, which binds the map to the segment that recycles the file. */
void wal_residue_seal(uint8_t *map, const struct wal_segment_header *header);
/* Zeroes the unwritten sectors of a segment's image from offset `from` on. Does nothing unless
 * `map` was sealed for this segment. */
void wal_residue_mask(struct bytes map, const struct wal_segment_header *header, uint64_t from,
                      uint8_t *image, uint64_t image_bytes);

#endif
