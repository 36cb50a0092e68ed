/* The format of a store, which one row of the table of checkpoints states.
 *
 * Format 6 may contain encoded rows (encoded_row.h). A store has format 5, which older releases
 * read, until a flush brings it a configuration whose cluster version excludes those releases. That
 * row is among the first of a snapshot or a backup, so their values are encoded as they arrive.
 */
#include <sodium.h>

#include "node/store/lmdb/lmdb_store.h"
#include "proto/messages/peer_messages.h"

enum {
    FORMAT_IMPORTED = 4,
    FORMAT_PLAIN = 5,
    FORMAT_ENCODED = 6,
    FIRST_ENCODED_VERSION = 13, /* of a cluster whose releases all read that format */
    FINGERPRINT_BYTES = 16,
    FORMAT_BYTES = 4 + FINGERPRINT_BYTES,
};

static struct row_place format_place(void)
{
    return (struct row_place){UINT32_MAX, LMDB_STATE_TABLE, BYTES_LITERAL("format")};
}

/* The format's number, and a trace of the key of the sums that does not tell it. */
static void format_encode(const struct rows_lmdb *store, uint32_t format, uint8_t out[FORMAT_BYTES])
{
    const struct rows_sum_key *key = &store->options.sum_key;
    le32_put(out, format);
    crypto_generichash(out + 4, FINGERPRINT_BYTES, NULL, 0, key->byte, sizeof key->byte);
}

static enum pawl_error format_write(const struct rows_lmdb *store, MDB_txn *txn, uint32_t format,
                                    struct pawl_diag *diag)
{
    const struct row_place place = format_place();
    uint8_t row[FORMAT_BYTES];
    MDB_cursor *cursor;
    format_encode(store, format, row);
    int code = mdb_cursor_open(txn, store->states, &cursor);
    if (code == 0) {
        code = lmdb_state_put(cursor, &place, bytes_of(row, sizeof row));
        mdb_cursor_close(cursor);
    }
    return code == 0 ? PAWL_OK : lmdb_fail(store, code, "its format", diag);
}

static enum pawl_error format_accept(struct rows_lmdb *store, struct bytes found,
                                     struct pawl_diag *diag)
{
    if (found.size != FORMAT_BYTES)
        return lmdb_damaged("its format", diag);

    const uint32_t format = le32_get(found.data);
    const uint32_t oldest = store->options.is_format_4 ? FORMAT_IMPORTED : FORMAT_PLAIN;
    const uint32_t newest = store->options.is_format_4 ? FORMAT_IMPORTED : FORMAT_ENCODED;
    if (format < oldest || format > newest)
        return diag_fail(diag, PAWL_E_UNSUPPORTED,
                         "the store has format %u and this release reads format %u. Nothing was "
                         "changed; use the release that wrote it",
                         (unsigned)format, (unsigned)(format < oldest ? oldest : newest));

    uint8_t own[FORMAT_BYTES];
    format_encode(store, format, own);
    if (memcmp(found.data, own, FORMAT_BYTES) != 0)
        return diag_fail(diag, PAWL_E_WRONG_CLUSTER, "the store belongs to another cluster");
    store->options.is_encoding = format == FORMAT_ENCODED;
    return PAWL_OK;
}

enum pawl_error lmdb_format_open(struct rows_lmdb *store, MDB_txn *txn, struct pawl_diag *diag)
{
    const struct rows_lmdb_options *options = &store->options;
    const struct row_place place = format_place();
    MDB_val key = lmdb_val(place.key), stored;
    const int code = mdb_get(txn, store->states, &key, &stored);
    if (code == MDB_NOTFOUND && !options->is_read_only) {
        const uint32_t format = options->is_encoding ? FORMAT_ENCODED : FORMAT_PLAIN;
        return format_write(store, txn, options->is_format_4 ? FORMAT_IMPORTED : format, diag);
    }
    if (code != 0)
        return lmdb_fail(store, code, "its format", diag);

    struct bytes found;
    if (!lmdb_value_open(&lmdb_state_key, &place, stored, &found))
        return lmdb_damaged("its format", diag);
    return format_accept(store, found, diag);
}

enum pawl_error lmdb_format_raise(const struct rows_lmdb *store, MDB_txn *txn,
                                  const struct row_write *write, bool *is_raised_out,
                                  struct pawl_diag *diag)
{
    *is_raised_out = false;
    if (write->table != TABLE_META || write->is_deleted ||
        !bytes_equal(write->key, BYTES_LITERAL(CONFIGURATION_KEY)))
        return PAWL_OK;

    struct msg_configuration configuration = {.level = 0};
    struct arena arena = {0};
    const enum pawl_error error =
        codec_decode(&schema_configuration, write->value, &arena, &configuration, NULL);
    arena_done(&arena);

    /* Format 5 is always safe, and the replica judges a row that cannot be decoded. */
    *is_raised_out = error == PAWL_OK && configuration.level >= FIRST_ENCODED_VERSION;
    return *is_raised_out ? format_write(store, txn, FORMAT_ENCODED, diag) : PAWL_OK;
}
