/* The annex follows the last block of a backup that has no folder, so that one stream carries the
 * stored files too, or states why it does not. Both sides need one pass and no scratch space.
 *
 * After ANNEX_MAGIC come records, of which only the last one is a verdict:
 *
 *   bytes  what (numbers are little-endian)
 *     4    kind
 *     4    size of the text
 *     8    size of the content
 *   then   the text, and the content
 *    16    check: BLAKE2b of the check before, and of all of the above
 *
 * The marks of the store precede the other files. */
#ifndef PAWL_CLI_FILES_ANNEX_H
#define PAWL_CLI_FILES_ANNEX_H

#include <sodium.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum annex_kind {
    ANNEX_FILE = 1, /* the text is its key; no other kind has content */
    ANNEX_LOST = 2, /* the text is the key of a file that the backup needs, but does not have */
    /* Verdicts */
    ANNEX_COMPLETE = 3,
    ANNEX_INCOMPLETE = 4, /* the text is the cause */
    ANNEX_OMITTED = 5,    /* the store is a bucket, or its owner backs it up in another way */
};

enum { ANNEX_CHECK_BYTES = 16, ANNEX_TEXT_BYTES = 1024 };

/* Set `fd`, and zero the rest. */
struct annex_writer {
    int fd;
    uint64_t bytes;
    uint8_t check[ANNEX_CHECK_BYTES];
    bool is_broken; /* a record is unfinished, so no other can follow */
};

/* The content is the first `size` bytes of `source`. Waiting for a slow reader extends a bounded
 * call, because only the store may count as stalled. */
MUST_USE enum pawl_error annex_write_file(struct annex_writer *writer, const char *key, int source,
                                          uint64_t size, struct pawl_diag *diag);
/* Writes a record without content. */
MUST_USE enum pawl_error annex_write(struct annex_writer *writer, enum annex_kind kind,
                                     const char *text, struct pawl_diag *diag);

/* Set `fd`, which is behind the magic, and zero the rest. */
struct annex_reader {
    crypto_generichash_state hash;
    int fd;
    uint8_t check[ANNEX_CHECK_BYTES];

    /* Of the current record. They are unchecked until annex_read_content has succeeded. */
    enum annex_kind kind;
    uint64_t size;
    char text[ANNEX_TEXT_BYTES];
};

/* These return PAWL_E_CORRUPT if the annex is truncated, or cannot be read any further. */
MUST_USE enum pawl_error annex_read_head(struct annex_reader *reader, struct pawl_diag *diag);
/* Writes the content to `target`, unless that is -1. */
MUST_USE enum pawl_error annex_read_content(struct annex_reader *reader, int target,
                                            bool *is_intact_out, struct pawl_diag *diag);

#endif
