#include "node/backup/load.h"

#include "node/backup/block.h"
#include "node/store/net_change.h"
#include "node/store/rows_sum.h"
#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/file_id.h"

struct load {
    const struct rows_port *rows; /* NULL: none */
    struct arena *arena;
    struct backup_content content;
    enum block_kind last;
    uint64_t row_count, entry_count;
    struct net_change change;
    struct bytes *payloads;
    size_t payload_capacity;
};

static enum pawl_error misplaced(struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT, "the blocks of the backup file are inconsistent");
}

/* Which blocks may follow the last one; 0: none was read. */
static bool may_follow(unsigned last, unsigned kind)
{
    switch (last) {
    case 0:
        return kind == BLOCK_HEAD;
    case BLOCK_HEAD:
    case BLOCK_ROWS:
        return kind == BLOCK_HEAD || kind == BLOCK_ROWS || kind == BLOCK_MARK;
    case BLOCK_MARK:
    case BLOCK_ENTRIES:
        return kind == BLOCK_ENTRIES || kind == BLOCK_END;
    default:
        return false;
    }
}

static struct rows_mark first_mark(const struct load *load)
{
    const struct backup_head *head = &load->content.head;
    return (struct rows_mark){.index = head->first_index,
                              .term = head->first_term,
                              .clock_us = head->clock_us,
                              .settled_index = UINT64_MAX};
}

/* The decoded message outlives its block. */
static enum pawl_error take_message(struct load *load, const struct schema *schema,
                                    struct bytes content, void *message_out, struct pawl_diag *diag)
{
    const struct bytes kept = arena_copy(load->arena, content);
    if (kept.size != content.size)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error = codec_decode(schema, kept, load->arena, message_out, diag);
    return error == PAWL_E_NO_MEMORY || error == PAWL_OK ? error : misplaced(diag);
}

static enum pawl_error take_head(struct load *load, struct bytes content, struct pawl_diag *diag)
{
    struct backup_head repeated;
    struct backup_head *head =
        load->content.head.first_index == 0 ? &load->content.head : &repeated;
    TRY(take_message(load, &schema_backup_head, content, head, diag));
    if (head->format > BACKUP_FORMAT)
        return diag_fail(diag, PAWL_E_UNSUPPORTED,
                         "the backup has format %u and this release reads format %d; use the "
                         "release that wrote it, or a newer one",
                         (unsigned)head->format, BACKUP_FORMAT);
    if (head->version > RELEASE_LEVEL)
        return diag_fail(diag, PAWL_E_UNSUPPORTED,
                         "the backup has cluster version %u and this release supports %d; use the "
                         "release that wrote it, or a newer one",
                         (unsigned)head->version, RELEASE_LEVEL);
    return head->first_index > 0 ? PAWL_OK : misplaced(diag);
}

static enum pawl_error take_rows(struct load *load, struct bytes page, struct pawl_diag *diag)
{
    const struct rows_mark first = first_mark(load);
    return load->rows == NULL
               ? PAWL_OK
               : walk_fill(load->rows, load->content.head.partition, &first, page, diag);
}

static enum pawl_error take_mark(struct load *load, struct bytes content, struct pawl_diag *diag)
{
    struct backup_mark *mark = &load->content.mark;
    const struct rows_mark first = first_mark(load);
    TRY(take_message(load, &schema_backup_mark, content, mark, diag));
    if (mark->index < first.index || !rows_sums_decode(mark->sums, load->content.sums))
        return misplaced(diag);
    return load->rows == NULL
               ? PAWL_OK
               : walk_filled(load->rows, load->content.head.partition, &first, mark->index, diag);
}

/* ---- entries ---- */

static enum pawl_error split(struct load *load, struct bytes content, size_t *count_out,
                             struct pawl_diag *diag)
{
    size_t count = 0, at = 0;
    while (content.size - at >= 4) {
        const size_t size = le32_get(content.data + at);
        at += 4;
        if (size > content.size - at)
            return misplaced(diag);
        if (!ARENA_RESERVE(load->arena, &load->payloads, &load->payload_capacity, count + 1))
            return PAWL_E_NO_MEMORY;
        load->payloads[count++] = bytes_of(content.data + at, size);
        at += size;
    }
    *count_out = count;
    return at == content.size ? PAWL_OK : misplaced(diag);
}

/* As a flush takes them; the store is not settled before the last one. */
static enum pawl_error apply(struct load *load, size_t payload_count, struct pawl_diag *diag)
{
    const struct backup_mark *last = &load->content.mark;
    const struct rows_mark mark = {.index = load->content.head.first_index + load->entry_count +
                                            payload_count,
                                   .term = last->term,
                                   .clock_us = last->clock_us};
    const struct row_write *writes;
    size_t write_count;
    net_change_begin(&load->change, 0);
    net_change_unsettled(&load->change);
    TRY(net_change_add_payloads(&load->change, load->payloads, payload_count, diag));
    TRY(net_change_end(&load->change, &writes, &write_count));
    return load->rows->flush(load->rows->self, load->content.head.partition, &mark, writes,
                             write_count, diag);
}

static enum pawl_error take_entries(struct load *load, struct bytes content, struct pawl_diag *diag)
{
    const uint64_t wanted = load->content.mark.index - load->content.head.first_index;
    size_t count = 0;
    TRY(split(load, content, &count, diag));
    if (count == 0 || count > wanted - load->entry_count)
        return misplaced(diag);
    if (load->rows != NULL)
        TRY(apply(load, count, diag));
    load->entry_count += count;
    return PAWL_OK;
}

/* ---- the whole ---- */

static enum pawl_error take_end(struct load *load, const struct block_reader *reader,
                                struct bytes content, struct pawl_diag *diag)
{
    struct backup_end *end = &load->content.end;
    TRY(take_message(load, &schema_backup_end, content, end, diag));
    const bool is_whole =
        end->block_count == reader->block_count - 1 && end->entry_count == load->entry_count &&
        load->content.head.first_index + load->entry_count == load->content.mark.index;
    return is_whole ? PAWL_OK : misplaced(diag);
}

static enum pawl_error take(struct load *load, const struct block_reader *reader,
                            enum block_kind kind, struct bytes content, struct pawl_diag *diag)
{
    if (!may_follow(load->last, kind))
        return misplaced(diag);
    load->last = kind;
    struct bytes rest = content, path;
    if (!load->content.refers_to_files)
        load->content.refers_to_files = file_path_search(&rest, &path);

    switch (kind) {
    case BLOCK_HEAD:
        return take_head(load, content, diag);
    case BLOCK_ROWS:
        return take_rows(load, content, diag);
    case BLOCK_MARK:
        return take_mark(load, content, diag);
    case BLOCK_ENTRIES:
        return take_entries(load, content, diag);
    case BLOCK_END:
        return take_end(load, reader, content, diag);
    }
    return misplaced(diag);
}

static enum pawl_error read_all(struct load *load, struct block_reader *reader,
                                struct pawl_diag *diag)
{
    enum block_kind kind;
    struct bytes content;
    while (load->last != BLOCK_END) {
        const enum pawl_error error = block_read(reader, &kind, &content, diag);
        if (error == PAWL_E_NOT_FOUND)
            return diag_fail(diag, PAWL_E_CORRUPT,
                             "the backup is incomplete: its last block is missing");
        TRY(error);
        TRY(take(load, reader, kind, content, diag));
    }
    load->content.file_bytes = reader->offset;
    return block_reader_end(reader, &load->content.has_annex, diag);
}

/* What the store has now is what the cluster had at the mark. */
static enum pawl_error compare(const struct load *load, struct pawl_diag *diag)
{
    const struct rows_port *rows = load->rows;
    const struct rows_sum_key key = rows_sum_key_of(load->content.head.cluster);
    const uint32_t partition = load->content.head.partition;
    struct rows_sum sums[TABLE_COUNT];
    struct rows_snapshot *snapshot;
    TRY(rows->snapshot_open(rows->self, partition, &snapshot));
    const enum pawl_error error = rows_sums_count(rows, snapshot, partition, &key, sums);
    rows->snapshot_close(rows->self, snapshot);
    TRY(error);
    for (unsigned table = 0; table < TABLE_COUNT; table++)
        if (!rows_sum_equal(&sums[table], &load->content.sums[table]))
            return diag_fail(diag, PAWL_E_CORRUPT,
                             "checksum mismatch in table %u: the %llu rows in the backup differ "
                             "from the %llu rows that the cluster had",
                             table, (unsigned long long)sums[table].count,
                             (unsigned long long)load->content.sums[table].count);
    return PAWL_OK;
}

enum pawl_error backup_load(int fd, const struct rows_port *rows, struct arena *arena,
                            struct backup_content *content_out, struct pawl_diag *diag)
{
    struct load load = {.rows = rows, .arena = arena};
    struct block_reader reader = {.fd = fd};
    enum pawl_error error = read_all(&load, &reader, diag);
    block_reader_done(&reader);
    net_change_done(&load.change);
    TRY(error);
    if (rows != NULL)
        TRY(compare(&load, diag));
    *content_out = load.content;
    return PAWL_OK;
}
