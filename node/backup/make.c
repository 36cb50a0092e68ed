#include "node/backup/make.h"

#include "node/backup/block.h"
#include "node/backup/version.h"
#include "node/store/rows_sum.h"

/* As it can have been given out: a file that is over has no next piece. */
static bool is_place(const struct backup_place *place)
{
    const bool is_between =
        place->entry_index >= place->first_index && place->entry_index < place->newest_index;
    return place->has_begun && !place->is_over && place->first_index <= place->newest_index &&
           (place->table < TABLE_COUNT || (place->table == TABLE_COUNT && is_between));
}

enum pawl_error backup_place_read(struct bytes bytes, struct arena *arena,
                                  struct backup_place *place_out, struct pawl_diag *diag)
{
    struct backup_place place = {0};
    if (bytes.size > 0) {
        TRY(codec_decode(&schema_backup_place, bytes, arena, &place, diag));
        if (!is_place(&place))
            return diag_fail(diag, PAWL_E_INVALID, "invalid backup cursor");
    }
    *place_out = place;
    return PAWL_OK;
}

static void put(struct backup_place *place, enum block_kind kind, struct bytes content,
                struct buffer *out)
{
    block_seal(kind, content, &place->check, out);
    place->block_count++;
}

static void put_message(struct backup_place *place, enum block_kind kind,
                        const struct schema *schema, const void *message, struct buffer *out)
{
    struct buffer content = {0};
    codec_encode(schema, message, &content);
    out->is_failed |= content.is_failed;
    put(place, kind, buffer_bytes(&content), out);
    buffer_done(&content);
}

static void put_head(struct backup_place *place, const struct backup_about *about,
                     struct buffer *out)
{
    const struct backup_head head = {.format = BACKUP_FORMAT,
                                     .version = place->version,
                                     .cluster = about->cluster,
                                     .partition = about->partition,
                                     .first_index = place->first_index,
                                     .first_term = place->first_term,
                                     .clock_us = place->newest_clock_us,
                                     .members = about->members,
                                     .cluster_key = about->cluster_key};
    put_message(place, BLOCK_HEAD, &schema_backup_head, &head, out);
}

static void put_mark(struct backup_place *place, const struct rows_sum sums[TABLE_COUNT],
                     struct buffer *out)
{
    uint8_t encoded[ROWS_SUMS_BYTES];
    const size_t size = rows_sums_encode(sums, encoded);
    const struct backup_mark mark = {.index = place->newest_index,
                                     .term = place->newest_term,
                                     .clock_us = place->newest_clock_us,
                                     .row_count = place->row_count,
                                     .version = place->version,
                                     .sums = bytes_of(encoded, size)};
    put_message(place, BLOCK_MARK, &schema_backup_mark, &mark, out);
}

static void put_end(struct backup_place *place, struct buffer *out)
{
    const struct backup_end end = {.block_count = place->block_count,
                                   .entry_count = place->newest_index - place->first_index};
    put_message(place, BLOCK_END, &schema_backup_end, &end, out);
    place->is_over = true;
}

static struct walk walk_of(const struct backup_place *place)
{
    struct walk walk = {
        .has_begun = place->has_begun,
        .first = {.index = place->first_index, .term = place->first_term},
        .newest = {place->newest_index, place->newest_term, place->newest_clock_us, 0},
        .table = place->table,
        .key_bytes = place->key.size};
    if (place->key.size > 0)
        memcpy(walk.key, place->key.data, place->key.size);
    return walk;
}

static enum pawl_error move_on(struct backup_place *place, const struct walk *walk,
                               struct arena *arena)
{
    place->has_begun = true;
    place->first_index = walk->first.index;
    place->first_term = walk->first.term;
    place->newest_index = walk->newest.index;
    place->newest_term = walk->newest.term;
    place->newest_clock_us = walk->newest.clock_us;
    place->table = walk->table;
    place->entry_index = walk->first.index;
    place->key = arena_copy(arena, bytes_of(walk->key, walk->key_bytes));
    return place->key.size == walk->key_bytes ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error backup_make_rows(const struct rows_port *rows, const struct backup_about *about,
                                 struct backup_place *place, struct arena *arena,
                                 struct buffer *out)
{
    struct walk walk = walk_of(place);
    struct backup_place next = *place;
    struct walk_page page;
    TRY(walk_read(rows, about->partition, &walk, about->piece_bytes, arena, &page));
    if (walk.first.index == 0) /* the cluster has not begun */
        return PAWL_E_NOT_READY;
    TRY(move_on(&next, &walk, arena));
    if (!place->has_begun || walk.is_over) /* after the rows, so that none of them is newer */
        TRY(stored_version_read(rows, about->partition, &next.version));
    if (!place->has_begun || next.version > place->version)
        put_head(&next, about, out);
    if (page.row_count > 0)
        put(&next, BLOCK_ROWS, page.rows, out);
    next.row_count += page.row_count;
    if (walk.is_over)
        put_mark(&next, page.sums, out);
    if (walk.is_over && next.entry_index == next.newest_index)
        put_end(&next, out);
    if (out->is_failed)
        return PAWL_E_NO_MEMORY;
    *place = next;
    return PAWL_OK;
}

enum pawl_error backup_make_entries(struct backup_place *place, const struct bytes *payloads,
                                    size_t payload_count, struct buffer *out)
{
    struct backup_place next = *place;
    struct buffer content = {0};
    for (size_t i = 0; i < payload_count; i++) {
        uint8_t size[4];
        le32_put(size, (uint32_t)payloads[i].size);
        buffer_append(&content, size, sizeof size);
        buffer_append(&content, payloads[i].data, payloads[i].size);
    }
    out->is_failed |= content.is_failed;
    put(&next, BLOCK_ENTRIES, buffer_bytes(&content), out);
    buffer_done(&content);
    next.entry_index += payload_count;
    if (next.entry_index == next.newest_index)
        put_end(&next, out);
    if (out->is_failed)
        return PAWL_E_NO_MEMORY;
    *place = next;
    return PAWL_OK;
}
