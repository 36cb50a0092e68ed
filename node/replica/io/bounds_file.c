#include "node/replica/io/bounds_file.h"

#include <assert.h>
#include <errno.h>

#include "node/log/crc32c.h"

static const char file_name[] = "bounds";
static const char magic[] = "pawl-bnd";

/* The file is one sector, which a power failure keeps or loses whole, so it is overwritten. */
enum { CLUSTER_AT = 8, COUNT_AT = 24, BOUNDS_AT = 32, CRC_AT = 508, FILE_BYTES = 512 };
static_assert(BOUNDS_AT + BOUNDS_BYTES_MAX <= CRC_AT);

struct bytes bounds_encode(const struct raft_bounds *bounds, uint8_t out[BOUNDS_BYTES_MAX])
{
    assert(bounds->count <= RAFT_NODES_MAX);
    for (size_t i = 0; i < bounds->count; i++) {
        uint8_t *at = out + i * BOUND_BYTES;
        le64_put(at, bounds->at[i].node);
        le64_put(at + 8, bounds->at[i].index);
        le64_put(at + 16, bounds->at[i].term);
    }
    return bytes_of(out, bounds->count * BOUND_BYTES);
}

void bounds_decode(struct bytes bytes, struct raft_bounds *bounds_out)
{
    const bool is_valid = bytes.size % BOUND_BYTES == 0 && bytes.size <= BOUNDS_BYTES_MAX;
    bounds_out->count = is_valid ? bytes.size / BOUND_BYTES : 0;
    for (size_t i = 0; i < bounds_out->count; i++) {
        const uint8_t *at = bytes.data + i * BOUND_BYTES;
        bounds_out->at[i] = (struct raft_bound){
            .node = le64_get(at), .index = le64_get(at + 8), .term = le64_get(at + 16)};
    }
}

static int open_or_create(const struct disk_port *disk, struct disk_file **file_out, bool *is_new)
{
    const int error = disk->open(disk->self, file_name, false, file_out);
    *is_new = error == ENOENT;
    return *is_new ? disk->open(disk->self, file_name, true, file_out) : error;
}

int bounds_file_write(const struct disk_port *disk, struct id128 cluster,
                      const struct raft_bounds *bounds)
{
    uint8_t sector[FILE_BYTES] = {};
    memcpy(sector, magic, CLUSTER_AT);
    memcpy(sector + CLUSTER_AT, cluster.byte, sizeof cluster.byte);
    le32_put(sector + COUNT_AT, (uint32_t)bounds->count);
    (void)bounds_encode(bounds, sector + BOUNDS_AT);
    le32_put(sector + CRC_AT, wal_crc32c(0, sector, CRC_AT));

    struct disk_file *file;
    bool is_new;
    int error = open_or_create(disk, &file, &is_new);
    if (error != 0)
        return error;

    error = disk->write(disk->self, file, 0, sector, sizeof sector);
    if (error == 0)
        error = disk->sync(disk->self, file);
    (void)disk->close(disk->self, file);
    if (error == 0 && is_new)
        error = disk->sync_directory(disk->self);
    if (error != 0 && is_new) /* so that the next attempt syncs the name */
        (void)disk->remove(disk->self, file_name);
    return error;
}

void bounds_file_read(const struct disk_port *disk, struct id128 cluster,
                      struct raft_bounds *bounds_out)
{
    uint8_t sector[FILE_BYTES];
    struct disk_file *file;
    size_t size = 0;
    bounds_out->count = 0;
    if (disk->open(disk->self, file_name, false, &file) != 0)
        return;
    const int error = disk->read(disk->self, file, 0, sector, sizeof sector, &size);
    (void)disk->close(disk->self, file);

    if (error != 0 || size != sizeof sector || memcmp(sector, magic, CLUSTER_AT) != 0 ||
        le32_get(sector + CRC_AT) != wal_crc32c(0, sector, CRC_AT) ||
        memcmp(sector + CLUSTER_AT, cluster.byte, sizeof cluster.byte) != 0)
        return;
    bounds_decode(bytes_of(sector + BOUNDS_AT, (size_t)le32_get(sector + COUNT_AT) * BOUND_BYTES),
                  bounds_out);
}
