#include "programs/cli/files/annex.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/files/backup_annex.h"
#include "runtime/bounded.h"

enum { HEAD_BYTES = 16, CHUNK_BYTES = 64 << 10, POLL_MS = 1000 };

static void hash_begin(crypto_generichash_state *hash, const uint8_t before[ANNEX_CHECK_BYTES])
{
    (void)crypto_generichash_init(hash, NULL, 0, ANNEX_CHECK_BYTES);
    (void)crypto_generichash_update(hash, before, ANNEX_CHECK_BYTES);
}

/* A pipe that has room takes PIPE_BUF bytes without blocking. Returns false with errno. */
static bool all_write(int fd, struct bytes data)
{
    struct stat file;
    const bool is_regular = fstat(fd, &file) == 0 && S_ISREG(file.st_mode);
    for (size_t done = 0; done < data.size;) {
        const size_t rest = data.size - done;
        bounded_extend();
        if (!is_regular && poll(&(struct pollfd){fd, POLLOUT, 0}, 1, POLL_MS) == 0)
            continue;

        const ssize_t count =
            write(fd, data.data + done, is_regular || rest < PIPE_BUF ? rest : PIPE_BUF);
        if (count < 0 && errno != EINTR)
            return false;
        done += count > 0 ? (size_t)count : 0;
    }
    return true;
}

/* ---- writing ---- */

static enum pawl_error put(struct annex_writer *writer, crypto_generichash_state *hash,
                           struct bytes data, struct pawl_diag *diag)
{
    if (!all_write(writer->fd, data))
        return diag_fail(diag, PAWL_E_IO, "cannot write the backup: %s", strerror(errno));

    if (hash != NULL)
        (void)crypto_generichash_update(hash, data.data, data.size);
    writer->bytes += data.size;
    return PAWL_OK;
}

static enum pawl_error record_write(struct annex_writer *writer, enum annex_kind kind,
                                    const char *text, int source, uint64_t size,
                                    struct pawl_diag *diag)
{
    const struct bytes kept = bytes_of(text, strnlen(text, ANNEX_TEXT_BYTES - 1));
    crypto_generichash_state hash;
    uint8_t chunk[CHUNK_BYTES];
    assert(!writer->is_broken);

    writer->is_broken = true;
    if (writer->bytes == 0)
        TRY(put(writer, NULL, BYTES_LITERAL(ANNEX_MAGIC), diag));
    hash_begin(&hash, writer->check);
    le32_put(chunk, kind);
    le32_put(chunk + 4, (uint32_t)kept.size);
    le64_put(chunk + 8, size);
    TRY(put(writer, &hash, bytes_of(chunk, HEAD_BYTES), diag));
    TRY(put(writer, &hash, kept, diag));

    for (uint64_t at = 0; at < size;) {
        const size_t wanted = size - at < sizeof chunk ? (size_t)(size - at) : sizeof chunk;
        const ssize_t count = TEMP_FAILURE_RETRY(pread(source, chunk, wanted, (off_t)at));
        if (count <= 0)
            return diag_fail(diag, PAWL_E_IO, "cannot read the stored file %s: %s", text,
                             strerror(count == 0 ? ENODATA : errno));
        TRY(put(writer, &hash, bytes_of(chunk, (size_t)count), diag));
        at += (uint64_t)count;
    }

    (void)crypto_generichash_final(&hash, writer->check, ANNEX_CHECK_BYTES);
    TRY(put(writer, NULL, bytes_of(writer->check, ANNEX_CHECK_BYTES), diag));
    writer->is_broken = false;
    return PAWL_OK;
}

enum pawl_error annex_write_file(struct annex_writer *writer, const char *key, int source,
                                 uint64_t size, struct pawl_diag *diag)
{
    return record_write(writer, ANNEX_FILE, key, source, size, diag);
}

enum pawl_error annex_write(struct annex_writer *writer, enum annex_kind kind, const char *text,
                            struct pawl_diag *diag)
{
    assert(kind != ANNEX_FILE);
    return record_write(writer, kind, text, -1, 0, diag);
}

/* ---- reading ---- */

static enum pawl_error take(struct annex_reader *reader, void *data, size_t size,
                            struct pawl_diag *diag)
{
    for (size_t done = 0; done < size;) {
        const ssize_t count =
            TEMP_FAILURE_RETRY(read(reader->fd, (uint8_t *)data + done, size - done));
        if (count < 0)
            return diag_fail(diag, PAWL_E_IO, "cannot read the backup: %s", strerror(errno));
        if (count == 0)
            return diag_fail(diag, PAWL_E_CORRUPT, "the backup is truncated in its stored files");
        done += (size_t)count;
    }
    return PAWL_OK;
}

enum pawl_error annex_read_head(struct annex_reader *reader, struct pawl_diag *diag)
{
    uint8_t head[HEAD_BYTES];
    TRY(take(reader, head, sizeof head, diag));
    const uint32_t kind = le32_get(head), text_size = le32_get(head + 4);
    if (kind < ANNEX_FILE || kind > ANNEX_OMITTED || text_size >= sizeof reader->text)
        return diag_fail(diag, PAWL_E_CORRUPT, "the backup is corrupt in its stored files");

    reader->kind = (enum annex_kind)kind;
    reader->size = le64_get(head + 8);
    TRY(take(reader, reader->text, text_size, diag));
    reader->text[text_size] = '\0';

    hash_begin(&reader->hash, reader->check);
    (void)crypto_generichash_update(&reader->hash, head, sizeof head);
    (void)crypto_generichash_update(&reader->hash, (const uint8_t *)reader->text, text_size);
    return PAWL_OK;
}

enum pawl_error annex_read_content(struct annex_reader *reader, int target, bool *is_intact_out,
                                   struct pawl_diag *diag)
{
    uint8_t chunk[CHUNK_BYTES], check[ANNEX_CHECK_BYTES];
    for (uint64_t rest = reader->size; rest > 0;) {
        const size_t size = rest < sizeof chunk ? (size_t)rest : sizeof chunk;
        TRY(take(reader, chunk, size, diag));
        (void)crypto_generichash_update(&reader->hash, chunk, size);
        if (target >= 0 && !all_write(target, bytes_of(chunk, size)))
            return diag_fail(diag, PAWL_E_IO, "cannot write %s: %s", reader->text, strerror(errno));
        rest -= size;
    }

    /* The next record continues from the stored check, so one bad byte spoils only one file. */
    TRY(take(reader, reader->check, sizeof reader->check, diag));
    (void)crypto_generichash_final(&reader->hash, check, sizeof check);
    *is_intact_out = memcmp(check, reader->check, sizeof check) == 0;
    return PAWL_OK;
}
