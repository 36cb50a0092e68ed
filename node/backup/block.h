/* Blocks: what a backup file is made of. Each is compressed by itself and checked, and its check
 * begins with that of the block before: what is damaged, missing or in another place shows.
 *
 *   bytes  what (numbers are little-endian)
 *     4    "pawB"
 *     4    kind
 *     4    bytes stored
 *     4    bytes of content
 *     8    check: XXH3 of the 16 bytes before and of the stored bytes, seeded with the check before
 *   then   the content, as one frame of Zstandard
 *
 * Sources: RFC 8878, the specification of XXH3.
 */
#ifndef PAWL_NODE_BACKUP_BLOCK_H
#define PAWL_NODE_BACKUP_BLOCK_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum block_kind {
    BLOCK_HEAD = 1,    /* backup_head; the first */
    BLOCK_ROWS = 2,    /* a page of a walk (node/store/walk.h) */
    BLOCK_MARK = 3,    /* backup_mark, behind all rows: as of when the file is */
    BLOCK_ENTRIES = 4, /* payloads of entries, each behind its size (4 bytes), in their order */
    BLOCK_END = 5,     /* backup_end; the last: the file is whole */
};

/* Append a block to out. *check: of the block before, 0 for the first; then its own. An error shows
 * in out->is_failed. */
void block_seal(enum block_kind kind, struct bytes content, uint64_t *check, struct buffer *out);

/* A file that is read, block by block. */
struct block_reader {
    int fd; /* the caller's */
    uint64_t check, offset, block_count;
    struct buffer stored, content;
};

/* The next block; its content lives until the one after it. PAWL_E_NOT_FOUND: the file ends here.
 * PAWL_E_CORRUPT: the file is damaged, or is none; PAWL_E_IO, PAWL_E_NO_MEMORY. Blocks. */
MUST_USE enum pawl_error block_read(struct block_reader *reader, enum block_kind *kind_out,
                                    struct bytes *content_out, struct pawl_diag *diag);
/* The last block was read, so the file ends here, or has the magic of an annex, behind which the
 * reader stops. PAWL_E_CORRUPT: it goes on otherwise; PAWL_E_IO. */
MUST_USE enum pawl_error block_reader_end(const struct block_reader *reader, bool *has_annex_out,
                                          struct pawl_diag *diag);
void block_reader_done(struct block_reader *reader);

#endif
