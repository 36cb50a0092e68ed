/* CMD_SERVE_RECORD: compares and replaces the record of `pawl serve`, or a login record of the
 * connectors. Its row in TABLE_META has the version in 8 bytes, and then the value. */
#include "workflow/rows/derived/login_row.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"

#define META_SERVE_RECORD BYTES_LITERAL("serve-record")

static enum pawl_error record_get(struct decide *decide, struct bytes key,
                                  struct msg_serve_record *record_out)
{
    struct bytes row;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, key, &row);
    *record_out = (struct msg_serve_record){.value = value_null};
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (row.size <= 8)
        return PAWL_E_CORRUPT;

    record_out->version = be64_get(row.data);
    record_out->value = bytes_of(row.data + 8, row.size - 8);
    return PAWL_OK;
}

static enum pawl_error record_put(struct decide *decide, struct bytes key,
                                  const struct msg_serve_record *record)
{
    uint8_t *row = arena_alloc(decide->arena, 8 + record->value.size);
    if (row == NULL)
        return PAWL_E_NO_MEMORY;

    be64_put(row, record->version);
    memcpy(row + 8, record->value.data, record->value.size);
    return changes_put(&decide->changes, TABLE_META, key, bytes_of(row, 8 + record->value.size));
}

/* ---- login records ---- */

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

/* No connector can name the record of a secret that was replaced. A namespace therefore keeps the
 * records that were written last, and deletes the others. */
static enum pawl_error login_index_update(struct decide *decide, struct bytes space,
                                          struct bytes key, bool is_stored)
{
    const struct bytes index_key =
        key_login(decide->arena, space, LOGIN_ROW_INDEX, bytes_of(NULL, 0));
    struct bytes index = {0}, keys[LOGIN_RECORDS_MAX] = {key};
    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, index_key, &index);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    size_t count = is_stored;
    for (struct value_cursor rest = value_cursor_of(index);
         error == PAWL_OK && rest.at != rest.end;) {
        struct value_head other;
        if (value_next(&rest, &other) != PAWL_OK || other.kind != VALUE_BINARY)
            return PAWL_E_CORRUPT;
        if (bytes_equal(other.bytes, key))
            continue;
        if (count < LOGIN_RECORDS_MAX)
            keys[count++] = other.bytes;
        else
            TRY(changes_delete(&decide->changes, TABLE_META,
                               arena_copy(decide->arena, other.bytes)));
    }
    if (count == 0)
        return changes_delete(&decide->changes, TABLE_META, index_key);

    const size_t begin = decide->scratch->size;
    for (size_t i = 0; i < count; i++)
        pack_binary(decide->scratch, keys[i]);
    TRY(wf_scratch_take(decide, begin, &index));
    return changes_put(&decide->changes, TABLE_META, index_key, index);
}

/* The version is the time of the last write, so it also times a lease. Null deletes the record. */
static enum pawl_error login_record(struct decide *decide, const struct msg_serve_record *given)
{
    const uint64_t now_us = decide->context->now_us;
    const struct bytes space =
        given->namespace_name.size > 0 ? given->namespace_name : BYTES_LITERAL("default");
    const struct bytes key = given->name.size > 0
                                 ? key_login(decide->arena, space, LOGIN_ROW_TOKENS, given->name)
                                 : key_login(decide->arena, space, LOGIN_ROW_PROBLEM, given->type);
    struct msg_serve_record record;
    TRY(login_check(decide, space, given));
    TRY(record_get(decide, key, &record));

    if (given->value.size > 0 && !bytes_equal(given->value, record.value)) {
        const bool is_stored = !bytes_equal(given->value, value_null);
        if (given->version != record.version)
            return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                             "another connector has changed the login record");

        const uint64_t next = now_us > record.version ? now_us : record.version + 1;
        record = (struct msg_serve_record){.version = is_stored ? next : 0, .value = given->value};
        TRY(login_index_update(decide, space, key, is_stored));
        TRY(is_stored ? record_put(decide, key, &record)
                      : changes_delete(&decide->changes, TABLE_META, key));
    }

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 3);
    pack_pair_unsigned(decide->scratch, "version", record.version);
    pack_pair_unsigned(decide->scratch, "ageMs",
                       now_us > record.version ? (now_us - record.version) / 1000 : 0);
    pack_text(decide->scratch, "value");
    pack_value(decide->scratch, record.value);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* ---- the command ---- */

/* A repetition finds its own value and succeeds, so no request row is stored. */
enum pawl_error wf_serve_record(struct decide *decide)
{
    const struct msg_serve_record *given = &decide->command->serve_record;
    struct msg_serve_record record;
    if (decide->command->verb == VERB_SERVE)
        return login_record(decide, given);
    TRY(record_get(decide, META_SERVE_RECORD, &record));

    if (given->value.size > 0 && !bytes_equal(given->value, record.value)) {
        if (given->version != record.version)
            return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                             "another machine has changed the shared configuration record");
        record = (struct msg_serve_record){.version = record.version + 1, .value = given->value};
        TRY(record_put(decide, META_SERVE_RECORD, &record));
    }

    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    pack_pair_unsigned(decide->scratch, "version", record.version);
    pack_text(decide->scratch, "value");
    pack_value(decide->scratch, record.value);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}
