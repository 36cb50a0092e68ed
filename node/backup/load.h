/* Reading a backup file, from its first block to its last. */
#ifndef PAWL_NODE_BACKUP_LOAD_H
#define PAWL_NODE_BACKUP_LOAD_H

#include "node/backup/messages.h"

struct backup_content {
    struct backup_head head;
    struct backup_mark mark;
    struct backup_end end;
    struct rows_sum sums[TABLE_COUNT]; /* as of the mark */
    uint64_t file_bytes;               /* up to the end of the last block */
    bool refers_to_files, has_annex;
};

/* Put what the file holds into an empty store, which then is as of content_out->mark and has been
 * compared with its sums; rows NULL: only look whether the file is whole. Little memory is taken,
 * however large it is. Texts are in the arena. PAWL_E_CORRUPT: the file is damaged, cut off, or
 * none; PAWL_E_UNSUPPORTED: of a newer format or cluster version; PAWL_E_IO, PAWL_E_NO_MEMORY,
 * errors of the port's flush. Blocks. */
MUST_USE enum pawl_error backup_load(int fd, const struct rows_port *rows, struct arena *arena,
                                     struct backup_content *content_out, struct pawl_diag *diag);

#endif
