#include "runtime/disk/write_behind.h"

#include <assert.h>
#include <fcntl.h>

enum { STRETCH_BYTES = 1 << 20 };

void write_behind(int fd, uint64_t old_bytes, uint64_t new_bytes)
{
    assert(old_bytes <= new_bytes);

    /* An incomplete stretch is left alone, because its last page would be written twice. */
    const uint64_t start = old_bytes - old_bytes % STRETCH_BYTES;
    const uint64_t end = new_bytes - new_bytes % STRETCH_BYTES;
    if (end > start)
        (void)sync_file_range(fd, (off_t)start, (off_t)(end - start), SYNC_FILE_RANGE_WRITE);
}
