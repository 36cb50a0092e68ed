#include "node/offline/backup_rows.h"

#include <unistd.h>

#include "node/backup/block.h"
#include "proto/messages/peer_messages.h"
#include "runtime/file.h"

struct scan {
    struct block_reader reader;
    struct arena arena; /* of one entry */
    backup_row_visitor visit;
    void *user;
};

static enum pawl_error entry_visit(struct scan *scan, struct bytes payload)
{
    struct entry entry;
    if (payload.size == 0)
        return PAWL_OK;

    arena_reset(&scan->arena);
    TRY(entry_decode(payload, &scan->arena, &entry));
    for (size_t i = 0; i < entry.write_count; i++)
        if (entry.writes[i].value.size > 0)
            TRY(scan->visit(scan->user, &entry.writes[i]));
    return PAWL_OK;
}

static enum pawl_error block_visit(struct scan *scan, enum block_kind kind, struct bytes content)
{
    if (kind != BLOCK_ENTRIES)
        return kind == BLOCK_ROWS ? entry_visit(scan, content) : PAWL_OK;

    for (size_t at = 0; at < content.size;) {
        if (content.size - at < 4 || le32_get(content.data + at) > content.size - at - 4)
            return PAWL_E_CORRUPT;

        const struct bytes payload = bytes_of(content.data + at + 4, le32_get(content.data + at));
        TRY(entry_visit(scan, payload));
        at += 4 + payload.size;
    }
    return PAWL_OK;
}

static enum pawl_error blocks_visit(struct scan *scan, struct pawl_diag *diag)
{
    for (enum block_kind kind = BLOCK_HEAD; kind != BLOCK_END;) {
        struct bytes content;
        TRY(block_read(&scan->reader, &kind, &content, diag));
        const enum pawl_error error = block_visit(scan, kind, content);
        if (error != PAWL_OK)
            return diag_fail(diag, error, "cannot read the rows of the backup: %s",
                             pawl_error_text(error));
    }
    return PAWL_OK;
}

enum pawl_error backup_rows_visit(const char *file, backup_row_visitor visit, void *user,
                                  struct pawl_diag *diag)
{
    struct pawl_diag why = {0};
    uint64_t size;
    const int fd = strcmp(file, "-") == 0 ? STDIN_FILENO : file_open_regular(file, &size, &why);
    struct scan scan = {.reader.fd = fd, .visit = visit, .user = user};
    if (scan.reader.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open %s: %s", file, why.text);

    const enum pawl_error error = blocks_visit(&scan, diag);
    close(scan.reader.fd);
    block_reader_done(&scan.reader);
    arena_done(&scan.arena);
    return error;
}
