/* The index of an archive file, which says which runs the file cannot contain.
 *
 * A million runs fill a hundred files, and a search should decompress only one of them. So a file
 * ends with a short hash of each run ID and workflow ID. The hashes are in a skippable frame, which
 * every zstd decoder ignores (RFC 8878, 3.1.2). All numbers are little-endian:
 *
 *   4 magic number | 4 size | 4 for each hash | 8 newest start | 8 offset | 4 size | 8 checksum
 *
 * The offset is the size of the indexed data, which exposes files that were concatenated.
 *
 * An index only saves work. A collision, or an index that is missing or corrupt, makes the reader
 * decompress the file, and never changes the result. */
#ifndef PAWL_CLI_ARCHIVE_INDEX_H
#define PAWL_CLI_ARCHIVE_INDEX_H

#include "proto/base/bytes.h"

/* Starts zeroed. */
struct archive_index {
    struct buffer hashes;
    int64_t newest_us;   /* no run in the file has started later */
    uint64_t data_bytes; /* that precede the index in its file */
};

/* Returns the start of a workflow as pawl wf show has it, or 0. */
int64_t index_start_us(struct bytes workflow);
void index_add(struct archive_index *index, struct bytes workflow);
/* `space` is the namespace of a workflow ID, and empty for a run ID. */
bool index_may_have(const struct archive_index *index, struct bytes space, struct bytes id);
void index_done(struct archive_index *index);

/* Writes the frame to an empty buffer. */
void index_pack(const struct archive_index *index, struct buffer *out);
/* Returns false unless the file ends with an intact index of all that precedes it. */
bool index_read(int fd, uint64_t file_bytes, struct archive_index *out);

#endif
