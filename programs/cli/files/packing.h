/* Gives a new backup its stored files. A backup in a file gets a folder, which later backups can
 * share, and a stream gets an annex. A backup that needs neither gets an annex that states so, and
 * a check can then tell it from one that has lost its files. */
#ifndef PAWL_CLI_FILES_PACKING_H
#define PAWL_CLI_FILES_PACKING_H

#include "programs/cli/files/local.h"
#include "programs/cli/process/pawld.h"
#include "programs/common/shell/session.h"

struct file_draft;

struct packing {
    const struct session *session;
    enum local_kind store;
    bool is_omitting; /* by --without-files, or because the store is a bucket */
    /* Set this if no operator can fall back to a file with a folder. The stream then has the files
     * during an upgrade too, although the previous release cannot read it. */
    bool is_unattended;
    bool is_feeding;
    struct pawld_feed feed; /* finds the references in a stream */
    uint64_t annex_bytes;
    bool is_incomplete; /* despite the error, the workflows are intact */
};

/* Call this before the snapshot. */
void packing_init(struct packing *packing, const struct session *session, bool is_stream);
void packing_done(struct packing *packing);

/* Takes the next piece of the snapshot. */
void packing_see(struct packing *packing, struct bytes piece);
/* Call one of these after the snapshot. The first is for a draft that will be named `backup`. */
MUST_USE enum pawl_error packing_finish_file(struct packing *packing, const char *backup,
                                             int64_t index, const struct file_draft *snapshot,
                                             struct pawl_diag *diag);
MUST_USE enum pawl_error packing_finish_stream(struct packing *packing, int fd,
                                               struct pawl_diag *diag);

#endif
