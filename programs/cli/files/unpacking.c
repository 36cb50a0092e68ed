#include "programs/cli/files/unpacking.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/files/staging.h"
#include "programs/common/resources/document.h"
#include "proto/files/backup_annex.h"

struct unpacking {
    struct annex_reader *reader;
    struct walk *walk;
    const char *data;
    struct texts marks;
    bool needs_claim;
    uint64_t missing_count;
    const char *example;
};

enum pawl_error unpacking_open(struct annex_reader *reader, const char *backup,
                               struct bytes summary, struct pawl_diag *diag)
{
    *reader = (struct annex_reader){.fd = STDIN_FILENO};
    if (strcmp(backup, "-") == 0)
        return annex_read_head(reader, diag);

    /* A pipe with a name continues by itself. If its writer has gone, opening must not block. */
    int64_t offset = 0;
    (void)value_integer(value_member(summary, "bytes"), &offset);
    reader->fd = open(backup, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (reader->fd < 0 || fcntl(reader->fd, F_SETFL, 0) != 0 ||
        (lseek(reader->fd, offset + ANNEX_MAGIC_BYTES, SEEK_SET) < 0 && errno != ESPIPE))
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", backup, strerror(errno));
    return annex_read_head(reader, diag);
}

void unpacking_close(struct annex_reader *reader)
{
    if (reader->fd > STDIN_FILENO)
        close(reader->fd);
}

static enum pawl_error content_give(void *self, int target, bool *is_intact_out)
{
    const struct unpacking *unpacking = self;
    return annex_read_content(unpacking->reader, target, is_intact_out, unpacking->walk->diag);
}

/* A store that has survived can have what the backup is missing. */
static void absence_note(struct unpacking *unpacking, const char *key)
{
    struct walk *walk = unpacking->walk;
    if (walk->to != NULL &&
        (folder_has_intact(walk->to, key, 0) || folder_has_erased(walk->to, key)))
        return;

    fprintf(stderr, "missing or corrupt: %s\n", key);
    if (unpacking->missing_count++ == 0)
        unpacking->example = texts_format(&walk->arena, "%s", key);
}

/* A staging copy writes nothing before the marks show that the store is not the original's. */
static enum pawl_error claim(struct unpacking *unpacking)
{
    if (!unpacking->needs_claim)
        return PAWL_OK;
    unpacking->needs_claim = false;
    return staging_store_claim(unpacking->walk, &unpacking->marks, unpacking->data);
}

static enum pawl_error record_take(struct unpacking *unpacking)
{
    const struct annex_reader *reader = unpacking->reader;
    struct walk *walk = unpacking->walk;
    const char *key = reader->text;
    bool is_intact;
    if (!folder_is_backed_up(key))
        return diag_fail(walk->diag, PAWL_E_CORRUPT, "the backup is corrupt in its stored files");

    if (folder_is_mark(key))
        TEXTS_ADD(&walk->arena, &unpacking->marks, "%s", key);
    else
        TRY(claim(unpacking));

    if (reader->kind == ANNEX_FILE && walk->to != NULL) {
        TRY(folder_receive(walk, key, reader->size, content_give, unpacking, &is_intact));
        walk->count++;
    } else {
        TRY(content_give(unpacking, -1, &is_intact));
    }
    if (!is_intact || reader->kind == ANNEX_LOST)
        absence_note(unpacking, key);
    return PAWL_OK;
}

enum pawl_error unpacking_run(struct annex_reader *reader, struct walk *walk, const char *data)
{
    struct unpacking unpacking = {
        reader, walk, data, .needs_claim = walk->is_for_staging && reader->kind == ANNEX_FILE};
    bool is_intact;
    while (reader->kind == ANNEX_FILE || reader->kind == ANNEX_LOST) {
        TRY(record_take(&unpacking));
        TRY(annex_read_head(reader, walk->diag));
    }
    TRY(claim(&unpacking));

    TRY(content_give(&unpacking, -1, &is_intact));
    if (!is_intact)
        return diag_fail(walk->diag, PAWL_E_CORRUPT, "the backup is corrupt in its stored files");
    if (walk->to == NULL && reader->kind == ANNEX_INCOMPLETE)
        return diag_fail(walk->diag, PAWL_E_CORRUPT,
                         "this backup is incomplete, but its workflows can be restored: %s",
                         reader->text);
    if (unpacking.missing_count == 0)
        return PAWL_OK;
    return diag_fail(walk->diag, PAWL_E_CORRUPT,
                     "%" PRIu64 " of the backup's files are missing or corrupt, such as %s",
                     unpacking.missing_count, unpacking.example);
}
