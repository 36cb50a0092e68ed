/* Gives a reader of a backup the plain bytes of large members, although their chunks are compressed
 * and can come in any order. */
#ifndef PAWL_NODE_OFFLINE_CHUNK_SEAMS_H
#define PAWL_NODE_OFFLINE_CHUNK_SEAMS_H

#include "node/offline/backup_rows.h"

enum { SEAM_SIDE_BYTES = 2048 };

/* Zeroed is empty. */
struct chunk_seams {
    void *halves;   /* a tree of the seams of which one side has come */
    uint8_t *piece; /* of the current chunk */
};

/* Visits a row of TABLE_CHUNK with its piece as the value. Once both chunks at a seam have come, it
 * also visits the SEAM_SIDE_BYTES on each side together. */
MUST_USE enum pawl_error chunk_seams_visit(struct chunk_seams *seams, const struct row_write *chunk,
                                           backup_row_visitor visit, void *user);
void chunk_seams_done(struct chunk_seams *seams);

#endif
