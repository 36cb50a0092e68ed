#include "node/log/residue.h"

#include "node/log/crc32c.h"

enum { SAMPLE_BYTES = 4, CRC_BYTES = 4 };

static size_t sample_offset(uint64_t offset)
{
    return (size_t)(offset / WAL_SECTOR_BYTES) * SAMPLE_BYTES;
}

size_t wal_residue_bytes(uint64_t segment_bytes)
{
    return sample_offset(segment_bytes) + CRC_BYTES;
}

void wal_residue_update(uint8_t *map, uint64_t offset, struct bytes sectors)
{
    for (size_t at = 0; map != NULL && at < sectors.size; at += WAL_SECTOR_BYTES)
        memcpy(map + sample_offset(offset + at), sectors.data + at, SAMPLE_BYTES);
}

static uint32_t map_crc(const uint8_t *map, const struct wal_segment_header *header)
{
    uint8_t owner[16];
    le64_put(owner, header->salt);
    le64_put(owner + 8, header->sequence);
    return wal_crc32c(wal_crc32c(0, owner, sizeof owner), map, sample_offset(header->bytes));
}

void wal_residue_seal(uint8_t *map, const struct wal_segment_header *header)
{
    le32_put(map + sample_offset(header->bytes), map_crc(map, header));
}

void wal_residue_mask(struct bytes map, const struct wal_segment_header *header, uint64_t from,
                      uint8_t *image, uint64_t image_bytes)
{
    if (map.size != wal_residue_bytes(header->bytes) ||
        le32_get(map.data + sample_offset(header->bytes)) != map_crc(map.data, header))
        return;
    /* The sector that contains `from` can be unwritten too, if its old content happens to equal
     * the last byte or two of the preceding record. */
    for (uint64_t at = from - from % WAL_SECTOR_BYTES; at + WAL_SECTOR_BYTES <= image_bytes;
         at += WAL_SECTOR_BYTES) {
        const uint32_t old = le32_get(map.data + sample_offset(at));
        const uint64_t begin = at > from ? at : from;
        if (old != 0 && le32_get(image + at) == old)
            memset(image + begin, 0, (size_t)(at + WAL_SECTOR_BYTES - begin));
    }
}
