#include "node/log/summary.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "node/log/crc32c.h"
#include "node/log/mutant.h"
#include "node/log/segment.h"
#include "node/log/wal.h"
#include "proto/base/limits.h"

/* Source: docs/internals/log-format.md, "Summary". */
enum { CHECKED_OFFSET = 16, HEADER_BYTES = 48, ITEM_BYTES = 32, ENTRY_BYTES = 4 };

static const char magic[] = "pawl-sum";
enum { VERSION = 1 };

void wal_summary_done(struct wal_summary *summary)
{
    buffer_done(&summary->file);
    *summary = (struct wal_summary){.item = 0};
}

/* ---- items ---- */

static void item_encode(const struct wal_record_header *record, uint8_t out[ITEM_BYTES])
{
    memset(out, 0, ITEM_BYTES);
    out[0] = record->kind;
    out[1] = record->entry_kind;
    le32_put(out + 8, record->partition);
    le64_put(out + 16, record->index);
    le64_put(out + 24, record->term);
}

static uint32_t item_count(const uint8_t *item)
{
    return le32_get(item + 4);
}

static void item_decode(const uint8_t *item, uint32_t entry, struct wal_record_header *record_out)
{
    *record_out = (struct wal_record_header){.kind = item[0],
                                             .entry_kind = item[1],
                                             .partition = le32_get(item + 8),
                                             .index = le64_get(item + 16) + entry,
                                             .term = le64_get(item + 24)};
}

static bool item_goes_on(const struct wal_summary *summary, const struct wal_record_header *record)
{
    struct wal_record_header next;
    if (summary->item == 0 || record->kind != WAL_ENTRY)
        return false;
    const uint8_t *item = summary->file.data + summary->item;
    item_decode(item, item_count(item), &next);
    return next.kind == record->kind && next.entry_kind == record->entry_kind &&
           next.partition == record->partition && next.index == record->index &&
           next.term == record->term;
}

void wal_summary_add(struct wal_summary *summary, const struct wal_record_header *record,
                     const uint8_t *state)
{
    struct buffer *file = &summary->file;
    uint8_t size[ENTRY_BYTES];
    if (file->size == 0 && buffer_extend(file, HEADER_BYTES) == NULL)
        return;
    if (!item_goes_on(summary, record)) {
        const size_t item = file->size;
        uint8_t *out = buffer_extend(file, ITEM_BYTES);
        if (out == NULL)
            return;
        item_encode(record, out);
        summary->item = item;
    }
    if (record->kind == WAL_STATE)
        buffer_append(file, state, WAL_STATE_BODY_BYTES);
    if (record->kind != WAL_ENTRY)
        return;
    le32_put(size, record->body_bytes);
    buffer_append(file, size, sizeof size);
    uint8_t *count = file->data + summary->item + 4;
    if (!file->is_failed)
        le32_put(count, le32_get(count) + 1);
}

bool wal_summary_next(const struct wal_summary *summary, struct wal_summary_place *place,
                      struct wal_record_header *record_out, const uint8_t **state_out)
{
    const struct bytes file = buffer_bytes(&summary->file);
    if (place->item == 0)
        place->item = HEADER_BYTES;
    if (file.size < ITEM_BYTES || place->item > file.size - ITEM_BYTES)
        return false;
    const uint8_t *item = file.data + place->item, *body = item + ITEM_BYTES;
    const uint32_t entry = place->entry, count = item_count(item);
    size_t size = item[0] == WAL_STATE ? WAL_STATE_BODY_BYTES : 0;
    if (item[0] == WAL_ENTRY)
        size = (size_t)count * ENTRY_BYTES;
    if (size > file.size - place->item - ITEM_BYTES)
        return false;
    item_decode(item, entry, record_out);
    *state_out = body;
    if (item[0] == WAL_STATE)
        record_out->body_bytes = WAL_STATE_BODY_BYTES;
    if (item[0] == WAL_ENTRY && entry < count)
        record_out->body_bytes = le32_get(body + (size_t)entry * ENTRY_BYTES);
    place->entry++;
    if (item[0] != WAL_ENTRY || place->entry >= count)
        *place = (struct wal_summary_place){.item = place->item + ITEM_BYTES + size};
    return true;
}

/* ---- the file ---- */

static void file_name(uint64_t sequence, char out[WAL_NAME_BYTES])
{
    snprintf(out, WAL_NAME_BYTES, "summary-%020" PRIu64, sequence);
}

/* It says of which records it is, so that it is believed of no others. */
static void header_encode(const struct bytes *file, const struct wal_segment_header *segment,
                          uint64_t end_record, uint8_t out[HEADER_BYTES])
{
    memcpy(out, magic, 8);
    le32_put(out + 8, VERSION);
    le64_put(out + 16, segment->sequence);
    le64_put(out + 24, segment->salt);
    le64_put(out + 32, segment->first_record);
    le64_put(out + 40, end_record);
    uint32_t crc = wal_crc32c(0, out + CHECKED_OFFSET, HEADER_BYTES - CHECKED_OFFSET);
    crc = wal_crc32c(crc, file->data + HEADER_BYTES, file->size - HEADER_BYTES);
    le32_put(out + 12, crc);
}

static enum pawl_error file_write(const struct disk_port *disk, const char *name,
                                  struct bytes content, struct pawl_diag *diag)
{
    struct disk_file *file;
    int error = disk->open(disk->self, name, true, &file);
    if (error != 0)
        return wal_disk_error(diag, error, "make", name);
    error = disk->write(disk->self, file, 0, content.data, content.size);
    const int close_error = disk->close(disk->self, file);
    if (error == 0)
        error = close_error;
    return error == 0 ? PAWL_OK : wal_disk_error(diag, error, "write", name);
}

enum pawl_error wal_summary_write(struct wal_summary *summary, const struct disk_port *disk,
                                  const struct wal_segment_header *segment, uint64_t end_record,
                                  struct pawl_diag *diag)
{
    const struct bytes content = buffer_bytes(&summary->file);
    char name[WAL_NAME_BYTES];
    if (summary->file.is_failed || content.size < HEADER_BYTES)
        return PAWL_OK;
    file_name(segment->sequence, name);
    header_encode(&content, segment, end_record, summary->file.data);
    TRY(wal_summary_remove(disk, segment->sequence, diag));
    const enum pawl_error error = file_write(disk, name, content, diag);
    return error == PAWL_E_DISK_FULL ? wal_summary_remove(disk, segment->sequence, diag) : error;
}

static enum pawl_error content_read(struct wal_summary *summary, const struct disk_port *disk,
                                    struct disk_file *file, const char *name,
                                    struct pawl_diag *diag)
{
    uint64_t bytes = 0;
    size_t size = 0;
    int error = disk->size(disk->self, file, &bytes);
    if (error == 0 && bytes > BUFFER_BYTES_MAX)
        return PAWL_E_NOT_FOUND;
    uint8_t *content = buffer_extend(&summary->file, (size_t)bytes);
    if (content == NULL && bytes > 0)
        return PAWL_E_NO_MEMORY;
    if (error == 0 && bytes > 0)
        error = disk->read(disk->self, file, 0, content, (size_t)bytes, &size);
    if (error == 0)
        return size == bytes && size >= HEADER_BYTES ? PAWL_OK : PAWL_E_NOT_FOUND;
    wal_disk_error(diag, error, "read", name);
    return PAWL_E_IO;
}

enum pawl_error wal_summary_read(struct wal_summary *summary, const struct disk_port *disk,
                                 const struct wal_segment_header *segment, uint64_t end_record,
                                 struct pawl_diag *diag)
{
    struct disk_file *file;
    char name[WAL_NAME_BYTES];
    uint8_t wanted[HEADER_BYTES];
    file_name(segment->sequence, name);
    const int error = disk->open(disk->self, name, false, &file);
    if (error == ENOENT)
        return PAWL_E_NOT_FOUND;
    if (error != 0) {
        wal_disk_error(diag, error, "open", name);
        return PAWL_E_IO;
    }
    buffer_reset(&summary->file);
    const enum pawl_error outcome = content_read(summary, disk, file, name, diag);
    disk->close(disk->self, file);
    TRY(outcome);
    const struct bytes content = buffer_bytes(&summary->file);
    header_encode(&content, segment, end_record, wanted);
    const size_t compared = WAL_MUTANT(SUMMARY_BELIEVED) ? 8 : HEADER_BYTES;
    return memcmp(content.data, wanted, compared) == 0 ? PAWL_OK : PAWL_E_NOT_FOUND;
}

enum pawl_error wal_summary_remove(const struct disk_port *disk, uint64_t sequence,
                                   struct pawl_diag *diag)
{
    char name[WAL_NAME_BYTES];
    file_name(sequence, name);
    const int error = disk->remove(disk->self, name);
    if (error == 0 || error == ENOENT)
        return PAWL_OK;
    wal_disk_error(diag, error, "remove", name);
    return PAWL_E_IO;
}
