/* One reading of a directory store for a backup, on a thread that is left behind if it hangs. */
#ifndef PAWL_CLI_FILES_PASS_H
#define PAWL_CLI_FILES_PASS_H

#include "programs/cli/files/annex.h"
#include "programs/cli/files/folder.h"
#include "programs/cli/files/local.h"

/* Owns all that its thread uses. */
struct pass {
    struct walk walk; /* first, so that a visitor finds its pass */
    struct local_store store;
    enum pawl_error (*run)(struct walk *walk);
    enum pawl_error error;
    struct pawl_diag diag;

    /* Of a stream: */
    struct annex_writer annex;
    struct buffer mentions;
};

struct pass *pass_new(const struct arguments *arguments, enum pawl_error (*run)(struct walk *walk));
/* Accepts NULL. */
void pass_free(void *pass);
/* Runs the pass, unless there is no directory to read. If the store stalls, the thread keeps the
 * pass, and `*pass` becomes NULL. */
MUST_USE enum pawl_error pass_await(struct pass **pass, struct pawl_diag *diag);

#endif
