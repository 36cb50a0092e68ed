#include "programs/cli/files/pass.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/texts.h"
#include "runtime/bounded.h"

enum { STALL_MS = 30000 };

struct pass *pass_new(const struct arguments *arguments, enum pawl_error (*run)(struct walk *walk))
{
    struct pass *pass = malloc(sizeof *pass);
    memory_require(pass != NULL);
    assert(pass != NULL);

    *pass = (struct pass){.walk = {.snapshot_fd = -1, .diag = &pass->diag}, .run = run};
    pass->store = local_store_of(local_files_find(arguments, &pass->walk.arena), &pass->walk.arena);
    pass->walk.from = pass->store.directory;
    return pass;
}

void pass_free(void *self)
{
    struct pass *pass = self;
    if (pass == NULL)
        return;

    if (pass->walk.snapshot_fd >= 0)
        close(pass->walk.snapshot_fd);
    buffer_done(&pass->mentions);
    walk_done(&pass->walk);
    free(pass);
}

static enum pawl_error mount_check(struct pass *pass)
{
    if (pass->store.kind != STORE_MOUNTED || access(pass->store.proof, F_OK) == 0)
        return PAWL_OK;
    return diag_fail(&pass->diag, PAWL_E_IO,
                     "%s is not the file store of this cluster; mount the store", pass->walk.from);
}

static enum pawl_error store_read(struct pass *pass)
{
    if (pass->store.kind == STORE_LAZY && access(pass->walk.from, F_OK) != 0 && errno == ENOENT)
        return PAWL_OK;

    TRY(mount_check(pass));
    TRY(pass->run(&pass->walk));
    return mount_check(pass); /* the files of a store that was unmounted meanwhile look deleted */
}

static void pass_run(void *self)
{
    struct pass *pass = self;
    pass->error = store_read(pass);
}

enum pawl_error pass_await(struct pass **pass, struct pawl_diag *diag)
{
    char store[PATH_MAX];
    if ((*pass)->store.kind != STORE_LAZY && (*pass)->store.kind != STORE_MOUNTED)
        return PAWL_OK;

    snprintf(store, sizeof store, "%s", (*pass)->walk.from);
    if (!path_responds(store, MOUNT_PATIENCE_MS))
        return diag_fail(diag, PAWL_E_IO, "the file store %s does not answer", store);
    if (!bounded_call(&(struct bounded){store, STALL_MS, pass_run, pass_free, *pass})) {
        *pass = NULL;
        return diag_fail(diag, PAWL_E_IO, "reading the file store %s has stalled", store);
    }

    if ((*pass)->error != PAWL_OK)
        *diag = (*pass)->diag;
    return (*pass)->error;
}
