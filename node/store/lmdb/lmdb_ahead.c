/* Reading ahead, where that is of use.
 *
 * Left to itself the kernel reads as much as the disk's read-ahead, often half a megabyte, around
 * every page of a map that is not in memory: fifty rows of old runs cost 25 MB. So the map has
 * none, and who reads says what will be wanted. All of it is advice, which may fail.
 */
#include <sys/mman.h>
#include <unistd.h>

#include "node/store/lmdb/lmdb_store.h"

enum {
    BLOCK_BYTES = 256 << 10,
    PAGE_BYTES = 4096, /* at least */
    NEAR_PAGES = 3,    /* in one block, one after the other: the rest of it will be wanted */
};

static void want(uintptr_t begin, size_t size)
{
    const uintptr_t before = begin % (uintptr_t)getpagesize();
    (void)madvise((void *)(begin - before), before + size, MADV_WILLNEED);
}

void lmdb_ahead_value(MDB_val value)
{
    if (value.mv_size > 2 * PAGE_BYTES)
        want((uintptr_t)value.mv_data, value.mv_size);
}

void lmdb_ahead_row(struct lmdb_ahead *ahead, MDB_val value)
{
    const uintptr_t page = (uintptr_t)value.mv_data / PAGE_BYTES * PAGE_BYTES;
    const uintptr_t block = page / BLOCK_BYTES * BLOCK_BYTES;
    if (page == ahead->page)
        return;
    ahead->near_count = ahead->page - block < BLOCK_BYTES ? ahead->near_count + 1 : 1;
    ahead->page = page;
    if (ahead->near_count == NEAR_PAGES)
        want(block, BLOCK_BYTES);
}
