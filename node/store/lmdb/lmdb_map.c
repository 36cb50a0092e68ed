/* The store's map of its file: the address space in which it can grow.
 *
 * 1. It is larger than the file and doubles when the store has filled it, so only the disk bounds
 * the store, and a full disk is the only thing that is reported as one.
 * 2. Where a process may not use that much address space (ulimit -v) it takes what there is, and
 * leaves some for everybody else.
 * 3. LMDB moves the map when it grows, so no transaction may be open: snapshots hold map_lock.
 */
#include <sys/mman.h>

#include "node/store/lmdb/lmdb_store.h"

#define MIB ((uint64_t)1 << 20)

/* Is there address space for so many bytes more, and for what the process needs beside them? */
static bool has_room(uint64_t bytes)
{
    const uint64_t reserve = 512 * MIB;
    if (bytes > SIZE_MAX - reserve)
        return false;
    void *probe = mmap(NULL, (size_t)(bytes + reserve), PROT_NONE,
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (probe == MAP_FAILED)
        return false;
    munmap(probe, (size_t)(bytes + reserve));
    return true;
}

/* The most of `bytes` that there is room for, in halves; 0: hardly anything. */
static uint64_t room_within(uint64_t bytes)
{
    const uint64_t least = 16 * MIB;
    while (bytes >= least && !has_room(bytes))
        bytes /= 2;
    return bytes >= least ? bytes / MIB * MIB : 0;
}

uint64_t lmdb_map_begin(uint64_t bytes_min, uint64_t file_bytes)
{
    uint64_t bytes = bytes_min;
    while (bytes < 2 * file_bytes)
        bytes *= 2;
    if (bytes <= 16 * MIB || has_room(bytes))
        return bytes;
    return file_bytes + room_within(bytes - file_bytes);
}

static uint64_t map_bytes(const struct rows_lmdb *store)
{
    MDB_envinfo info;
    mdb_env_info(store->env, &info);
    return info.me_mapsize;
}

enum pawl_error lmdb_map_grow(struct rows_lmdb *store, struct pawl_diag *diag)
{
    const uint64_t before = map_bytes(store),
                   more = room_within(before < 16 * MIB ? 16 * MIB : before);
    if (more == 0)
        return diag_fail(diag, PAWL_E_DISK_FULL,
                         "the store has used all %llu MiB of its address space, and this process "
                         "cannot map more; raise its limit (ulimit -v)",
                         (unsigned long long)(before / MIB));
    pthread_rwlock_wrlock(&store->map_lock);
    int code = mdb_env_set_mapsize(store->env, (size_t)(before + more));
    pthread_rwlock_unlock(&store->map_lock);
    if (code != 0) { /* the old map is gone */
        (void)lmdb_fail(store, code, "growing the memory map", diag);
        return PAWL_E_IO;
    }
    if (map_bytes(store) <= before)
        return diag_fail(diag, PAWL_E_DISK_FULL,
                         "the store: cannot grow the memory map beyond %llu MiB",
                         (unsigned long long)(before / MIB));
    return PAWL_OK;
}
