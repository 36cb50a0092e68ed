/* CMD_SERVE_RECORD from a connector: compares and replaces one of its login records. */
#include <assert.h>

#include "proto/value/counted.h"
#include "workflow/rows/derived/login_row.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/records/record_row.h"

struct index_entry {
    struct bytes key, type;
};

/* The records of a namespace, the newest first. */
struct login_index {
    struct index_entry entries[LOGIN_RECORDS_MAX + 1];
    size_t count;
};

/* ---- the index ---- */

/* Appends the stored entries, apart from that of `omitted_key`. */
static enum pawl_error index_read(struct decide *decide, struct bytes index_key,
                                  struct bytes omitted_key, struct login_index *index)
{
    struct bytes row;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, index_key, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    row = arena_copy(decide->arena, row); /* the entries outlive the row's replacement */

    for (struct value_cursor rest = value_cursor_of(row); rest.at != rest.end;) {
        struct value_head key, type;
        if (value_next(&rest, &key) != PAWL_OK || key.kind != VALUE_BINARY ||
            value_next(&rest, &type) != PAWL_OK || type.kind != VALUE_STRING ||
            index->count > LOGIN_RECORDS_MAX)
            return PAWL_E_CORRUPT;
        if (!bytes_equal(key.bytes, omitted_key))
            index->entries[index->count++] = (struct index_entry){key.bytes, type.bytes};
    }
    return PAWL_OK;
}

/* No connector can name the record of a secret that was replaced, so such records pile up under
 * their step type. Removing the oldest of the type that has the most spares the idle logins of
 * other types. */
static struct index_entry index_evict(struct login_index *index)
{
    struct index_entry *entries = index->entries;
    size_t chosen = 0, most = 0;

    for (size_t at = 0; at < index->count; at++) {
        size_t newer_count = 0;
        for (size_t newer = 0; newer < at; newer++)
            newer_count += bytes_equal(entries[newer].type, entries[at].type);
        if (newer_count >= most) {
            most = newer_count;
            chosen = at;
        }
    }
    assert(chosen > 0); /* the first is the one that is being written */

    const struct index_entry evicted = entries[chosen];
    index->count--;
    memmove(entries + chosen, entries + chosen + 1, (index->count - chosen) * sizeof *entries);
    return evicted;
}

/* Leaves *evicted_out unchanged unless another record had to be deleted. */
static enum pawl_error index_update(struct decide *decide, struct bytes space,
                                    struct index_entry written, bool is_stored,
                                    struct index_entry *evicted_out)
{
    const struct bytes key = key_login(decide->arena, space, LOGIN_ROW_INDEX, bytes_of(NULL, 0));
    struct login_index index = {.entries = {written}, .count = is_stored};
    TRY(index_read(decide, key, written.key, &index));
    if (index.count == 0)
        return changes_delete(&decide->changes, TABLE_META, key);

    if (index.count > LOGIN_RECORDS_MAX) {
        *evicted_out = index_evict(&index);
        TRY(changes_delete(&decide->changes, TABLE_META, evicted_out->key));
    }

    const size_t begin = decide->scratch->size;
    struct bytes row;
    for (size_t i = 0; i < index.count; i++) {
        pack_binary(decide->scratch, index.entries[i].key);
        pack_string(decide->scratch, index.entries[i].type);
    }
    TRY(wf_scratch_take(decide, begin, &row));
    return changes_put(&decide->changes, TABLE_META, key, row);
}

/* ---- the command ---- */

static enum pawl_error login_check(struct decide *decide, struct bytes space,
                                   const struct msg_serve_record *given)
{
    const struct credential_row *by = decide->context->by;
    struct pawl_diag *diag = &decide->decision->diag;
    const size_t bytes_max = given->name.size > 0 ? LOGIN_RECORD_BYTES_MAX : WARNING_BYTES_MAX;
    if (by != NULL && !rights_allow(&by->rights, VERB_SERVE, space, given->type))
        return rights_refuse(by->name, VERB_SERVE, space, given->type, diag);

    if (!type_has_login(given->type) || memchr(space.data, '\0', space.size) != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a login record needs a namespace and the step type of a connector");
    if (given->value.size > bytes_max)
        return diag_fail(diag, PAWL_E_LIMIT, "this login record can have at most %zu bytes",
                         bytes_max);
    return PAWL_OK;
}

/* The version is the time of the last write, so it also times a lease. Null deletes the record. */
enum pawl_error wf_login_record(struct decide *decide)
{
    const struct msg_serve_record *given = &decide->command->serve_record;
    const uint64_t now_us = decide->context->now_us;
    const struct bytes space =
        given->namespace_name.size > 0 ? given->namespace_name : BYTES_LITERAL("default");
    const struct bytes key = given->name.size > 0
                                 ? key_login(decide->arena, space, LOGIN_ROW_TOKENS, given->name)
                                 : key_login(decide->arena, space, LOGIN_ROW_PROBLEM, given->type);
    struct msg_serve_record record;
    struct index_entry evicted = {0};
    TRY(login_check(decide, space, given));
    TRY(wf_record_get(decide, key, &record));

    if (given->value.size > 0 && !bytes_equal(given->value, record.value)) {
        const bool is_stored = !bytes_equal(given->value, value_null);
        if (given->version != record.version)
            return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                             "another connector has changed the login record");

        const uint64_t next = now_us > record.version ? now_us : record.version + 1;
        record = (struct msg_serve_record){.version = is_stored ? next : 0, .value = given->value};
        TRY(index_update(decide, space, (struct index_entry){key, given->type}, is_stored,
                         &evicted));
        TRY(is_stored ? wf_record_put(decide, key, &record)
                      : changes_delete(&decide->changes, TABLE_META, key));
    }

    const size_t begin = decide->scratch->size;
    const struct counted map = counted_map(decide->scratch);
    if (evicted.type.size > 0)
        pack_pair_string(decide->scratch, "evictedType", evicted.type);
    pack_pair_unsigned(decide->scratch, "version", record.version);
    pack_pair_unsigned(decide->scratch, "ageMs",
                       now_us > record.version ? (now_us - record.version) / 1000 : 0);
    pack_text(decide->scratch, "value");
    pack_value(decide->scratch, record.value);
    counted_close(map);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}
