#include "node/storage/filled.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/host/remove_tree.h"
#include "node/replica/replica.h"
#include "proto/base/failpoint.h"

static const char filling_name[] = "filling", filled_name[] = "filled", store_name[] = "store";
enum { PATH_BYTES = 4096 };

static enum pawl_error fail(const char *what, const char *name, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_IO, "cannot %s %s in the data directory: %s", what, name,
                     strerror(errno));
}

/* Whatever has become of it. */
static enum pawl_error remove_store(const struct filled_place *place, const char *folder,
                                    struct pawl_diag *diag)
{
    char whole[PATH_BYTES];
    snprintf(whole, sizeof whole, "%s/%s", place->path, folder);
    return remove_tree(whole, diag);
}

static enum pawl_error rename_durably(const struct data_dir *dir, const char *from, const char *to,
                                      struct pawl_diag *diag)
{
    if (renameat(dir->fd, from, dir->fd, to) != 0 || fsync(dir->fd) != 0)
        return fail("rename", from, diag);
    return PAWL_OK;
}

static enum pawl_error open_in(const struct filled_place *place, const char *folder,
                               struct rows_lmdb **store_out, struct pawl_diag *diag)
{
    char whole[PATH_BYTES];
    snprintf(whole, sizeof whole, "%s/%s", place->path, folder);
    const struct rows_lmdb_options options = {
        .path = whole, .partition_count = 1, .sum_key = place->sum_key};
    return rows_lmdb_open(&options, store_out, diag);
}

enum pawl_error filling_open(const struct filled_place *place, struct rows_lmdb **store_out,
                             struct pawl_diag *diag)
{
    TRY(remove_store(place, filling_name, diag));
    if (mkdirat(place->dir->fd, filling_name, 0700) != 0)
        return fail("make", filling_name, diag);
    return open_in(place, filling_name, store_out, diag);
}

enum pawl_error filling_done(const struct filled_place *place, struct pawl_diag *diag)
{
    TRY(remove_store(place, filled_name, diag));
    FAILPOINT("snapshot-written");
    return rename_durably(place->dir, filling_name, filled_name, diag);
}

/* ---- while a node runs ---- */

void filling_store_close(struct filling_store *filling)
{
    if (filling->store != NULL)
        rows_lmdb_close(filling->store);
    filling->store = NULL;
}

/* What an earlier life has left, or an empty one. */
static enum pawl_error reopen(struct filling_store *filling, struct pawl_diag *diag)
{
    const struct filled_place *place = &filling->place;
    if (mkdirat(place->dir->fd, filling_name, 0700) != 0 && errno != EEXIST)
        return fail("make", filling_name, diag);
    return open_in(place, filling_name, &filling->store, diag);
}

static enum pawl_error staging_open(void *self, bool is_new, struct rows_port *rows_out,
                                    struct pawl_diag *diag)
{
    struct filling_store *filling = self;
    if (is_new)
        filling_store_close(filling);
    if (filling->store != NULL)
        FAILPOINT("snapshot-between-chunks");
    else
        TRY(is_new ? filling_open(&filling->place, &filling->store, diag) : reopen(filling, diag));
    *rows_out = rows_lmdb_port(filling->store);
    return PAWL_OK;
}

static enum pawl_error staging_done(void *self, struct pawl_diag *diag)
{
    struct filling_store *filling = self;
    filling_store_close(filling);
    return filling_done(&filling->place, diag);
}

static enum pawl_error staging_drop(void *self, struct pawl_diag *diag)
{
    struct filling_store *filling = self;
    filling_store_close(filling);
    return remove_store(&filling->place, filling_name, diag);
}

struct staging_port filling_store_port(struct filling_store *filling)
{
    return (struct staging_port){
        .self = filling, .open = staging_open, .done = staging_done, .drop = staging_drop};
}

/* ---- at the next start ---- */

bool filled_is_there(const struct data_dir *dir)
{
    return faccessat(dir->fd, filled_name, F_OK, 0) == 0;
}

enum pawl_error filled_install(const struct filled_place *place, struct wal *wal,
                               struct wal_recovery *recovery, struct arena *arena,
                               struct pawl_diag *diag)
{
    struct rows_lmdb *store;
    if (!filled_is_there(place->dir))
        return PAWL_OK;
    TRY(open_in(place, filled_name, &store, diag));
    const struct rows_port rows = rows_lmdb_port(store);
    const enum pawl_error error = replica_follow_store(wal, recovery, &rows, arena, diag);
    rows_lmdb_close(store);
    if (error == PAWL_E_CONFLICT) /* the log has filled this node meanwhile */
        return remove_store(place, filled_name, diag);
    TRY(error);
    TRY(remove_store(place, store_name, diag));
    FAILPOINT("snapshot-installing");
    return rename_durably(place->dir, filled_name, store_name, diag);
}
