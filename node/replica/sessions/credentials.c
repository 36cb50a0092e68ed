#include "node/replica/sessions/credentials.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/membership/timekeeper.h"
#include "proto/messages/issued.h"
#include "proto/records/old_names_row.h"

/* ---- one ---- */

static struct id128 id_of_key(const uint8_t key[KEY_BYTES])
{
    struct id128 id;
    memcpy(id.byte, key, sizeof id.byte);
    return id;
}

static void credential_free(struct credential *credential)
{
    free(credential->lists);
    free(credential);
}

static bool is_credential(struct bytes row_key)
{
    return issued_kind_of(row_key) == ISSUED_NONE || issued_kind_of(row_key) == ISSUED_BY_KEY;
}

static uint8_t *list_move(struct list *list, size_t element_bytes, uint8_t *to)
{
    if (list->count > 0)
        list->elements = memcpy(to, list->elements, list->count * element_bytes);
    return to + list->count * element_bytes;
}

/* An arena for each credential would take ten times the memory. */
static bool row_decode(struct credential *credential, struct bytes value)
{
    struct credential_row *row = &credential->row;
    struct arena arena = {0};
    if (codec_decode(&schema_credential_row, value, &arena, row, NULL) == PAWL_OK)
        credential->lists = malloc(1 + row->rights.count * sizeof(struct right) +
                                   (row->nodes.count + row->groups.count) * sizeof(struct bytes));
    if (credential->lists != NULL) {
        uint8_t *at = list_move(&row->rights, sizeof(struct right), credential->lists);
        at = list_move(&row->nodes, sizeof(struct bytes), at);
        (void)list_move(&row->groups, sizeof(struct bytes), at);
    }
    arena_done(&arena);
    return credential->lists != NULL;
}

/* Of a row, or of its end. NULL: no memory, or it is no such row. */
static struct credential *credential_new(uint64_t index, const struct row_write *write)
{
    struct credential *credential = calloc(1, sizeof *credential + write->value.size);
    if (credential == NULL)
        return NULL;
    credential->index = index;
    credential->is_deleted = write->is_deleted;
    credential->is_issued = issued_kind_of(write->key) != ISSUED_NONE;
    if (write->value.size > 0)
        memcpy(credential->value, write->value.data, write->value.size);
    const bool is_decoded =
        write->is_deleted || row_decode(credential, bytes_of(credential->value, write->value.size));
    const bool is_half = credential->is_issued && write->is_deleted;
    const struct bytes key = is_half                 ? issued_suffix(write->key)
                             : credential->is_issued ? credential->row.key
                                                     : write->key;
    if (!is_decoded || key.size != (is_half ? KEY_HALF_BYTES : KEY_BYTES)) {
        credential_free(credential);
        return NULL;
    }
    memcpy(credential->key, key.data, key.size);
    return credential;
}

/* ---- all of them ---- */

static void note_expiry(struct credentials *credentials, const struct credential *credential)
{
    const uint64_t expires_us = credential->row.expires_us;
    if (expires_us != 0 && expires_us < credentials->expires_us)
        credentials->expires_us = expires_us;
}

/* Returns the credential whose key has the same first half, which may be a deleted one. */
static const struct credential *newest(const struct credentials *credentials,
                                       const uint8_t key[KEY_BYTES], bool is_committed)
{
    for (const struct credential *c = is_committed ? NULL : credentials->decided.first; c != NULL;
         c = c->link.next)
        if (memcmp(c->key, key, KEY_HALF_BYTES) == 0)
            return c;
    return id_map_get(&credentials->map, id_of_key(key));
}

/* Returns whether a change needs a look at all connections. */
static bool is_disruptive(const struct credentials *credentials, const struct credential *change,
                          bool is_committed, uint64_t now_us)
{
    if (!change->is_issued)
        return true;
    const struct credential *old = newest(credentials, change->key, is_committed);
    if (old == NULL || old->is_deleted || credential_has_expired(&old->row, now_us))
        return false;
    const struct right *rights = old->row.rights.elements;
    bool is_loss = change->is_deleted || memcmp(old->key, change->key, KEY_BYTES) != 0 ||
                   change->row.expires_us < old->row.expires_us ||
                   !bytes_equal(change->row.ended_logins, old->row.ended_logins);
    for (size_t i = 0; i < old->row.rights.count && !is_loss; i++)
        is_loss = !rights_cover(&change->row.rights, &rights[i]);
    return is_loss;
}

static void forget(struct credentials *credentials, const uint8_t key[KEY_BYTES])
{
    struct credential *before = id_map_get(&credentials->map, id_of_key(key));
    if (before == NULL)
        return;
    id_map_remove(&credentials->map, id_of_key(key));
    if (before->is_issued)
        LIST_REMOVE(&credentials->issued, before, link);
    else
        LIST_REMOVE(&credentials->all, before, link);
    credential_free(before);
}

static bool commit(struct credentials *credentials, uint64_t index, const struct row_write *write,
                   uint64_t now_us)
{
    if (!is_credential(write->key))
        return true;
    struct credential *credential = credential_new(index, write);
    if (credential == NULL)
        return false;
    if (is_disruptive(credentials, credential, true, now_us))
        credentials->change_count++;
    else
        credentials->issue_count++;
    forget(credentials, credential->key);
    if (credential->is_deleted) {
        credential_free(credential);
        return true;
    }
    if (credential->is_issued) {
        LIST_PREPEND(&credentials->issued, credential, link);
    } else {
        LIST_PREPEND(&credentials->all, credential, link);
        note_expiry(credentials, credential);
    }
    return id_map_put(&credentials->map, id_of_key(credential->key), credential);
}

enum pawl_error credentials_init(struct partition *partition, uint64_t map_seed,
                                 const struct replica_restored *restored)
{
    struct credentials *credentials = &partition->credentials;
    *credentials = (struct credentials){.map.seed = map_seed,
                                        .expires_us = UINT64_MAX,
                                        .are_defaults_required = restored->are_defaults_required};
    for (size_t i = 0; i < restored->credential_count; i++) {
        const struct row *row = &restored->credentials[i];
        if (!commit(credentials, restored->mark.index,
                    &(struct row_write){.key = row->key, .value = row->value}, 0))
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

/* What this leader has decided is applied up to an index, or void. */
static void drop_decided(struct credentials *credentials, uint64_t index)
{
    struct credential *next;
    for (struct credential *c = credentials->decided.first; c != NULL; c = next) {
        next = c->link.next;
        if (c->index > index)
            continue;
        LIST_REMOVE(&credentials->decided, c, link);
        credentials->change_count += !c->is_issued; /* a connection may have cached it */
        credential_free(c);
    }
}

void credentials_done(struct partition *partition)
{
    struct credentials *credentials = &partition->credentials;
    drop_decided(credentials, UINT64_MAX);
    while (credentials->all.first != NULL)
        forget(credentials, credentials->all.first->key);
    while (credentials->issued.first != NULL)
        forget(credentials, credentials->issued.first->key);
    id_map_done(&credentials->map);
}

/* ---- changes ---- */

static bool defaults_applied(struct credentials *credentials, struct bytes payload)
{
    struct arena arena = {0};
    struct entry entry;
    const bool is_sound = entry_decode(payload, &arena, &entry) == PAWL_OK;
    if (is_sound && bytes_equal(entry.writes[0].key, META_REQUIRED_DEFAULTS))
        credentials->are_defaults_required = !entry.writes[0].is_deleted;
    arena_done(&arena);
    return is_sound;
}

bool credentials_applied(struct partition *partition, uint64_t index, struct bytes payload)
{
    struct credentials *credentials = &partition->credentials;
    struct arena arena = {0};
    struct entry entry;
    if (entry_begins_with(payload, TABLE_META))
        return defaults_applied(credentials, payload);
    if (!entry_begins_with(payload, TABLE_CREDENTIAL))
        return true;
    bool is_sound = entry_decode(payload, &arena, &entry) == PAWL_OK;
    for (size_t i = 0; is_sound && i < entry.write_count; i++)
        if (entry.writes[i].table == TABLE_CREDENTIAL)
            is_sound = commit(credentials, index, &entry.writes[i], timekeeper_now_us(partition));
    arena_done(&arena);
    drop_decided(credentials, index);
    return is_sound;
}

bool credentials_decided(struct partition *partition, uint64_t index,
                         const struct row_write *writes, size_t write_count)
{
    struct credentials *credentials = &partition->credentials;
    if (write_count == 0 || writes[0].table != TABLE_CREDENTIAL)
        return true;
    for (size_t i = 0; i < write_count; i++) {
        if (writes[i].table != TABLE_CREDENTIAL || !is_credential(writes[i].key))
            continue;
        struct credential *credential = credential_new(index, &writes[i]);
        if (credential == NULL)
            return false;
        credentials->change_count +=
            is_disruptive(credentials, credential, false, timekeeper_now_us(partition));
        LIST_PREPEND(&credentials->decided, credential, link);
        if (!credential->is_issued)
            note_expiry(credentials, credential);
    }
    return true;
}

void credentials_end_leading(struct partition *partition)
{
    struct credentials *credentials = &partition->credentials;
    if (credentials->decided.first == NULL)
        return;
    drop_decided(credentials, UINT64_MAX);
    credentials->change_count++;
}

/* ---- finding one ---- */

static const struct credential *find(const struct partition *partition,
                                     const uint8_t key[KEY_BYTES], bool is_committed)
{
    const struct credential *found = newest(&partition->credentials, key, is_committed);
    if (found == NULL || found->is_deleted || memcmp(found->key, key, KEY_BYTES) != 0 ||
        (found->row.expires_us != 0 && found->row.expires_us <= timekeeper_now_us(partition)))
        return NULL;
    return found;
}

const struct credential_row *credentials_find(const struct partition *partition,
                                              const uint8_t key[KEY_BYTES], bool is_committed)
{
    const struct credential *found = find(partition, key, is_committed);
    if (found == NULL || !found->is_issued)
        return found != NULL ? &found->row : NULL;
    const struct credential *issuer = found->row.issuer.size == KEY_BYTES
                                          ? find(partition, found->row.issuer.data, is_committed)
                                          : NULL;
    if (issuer == NULL || found->row.rights.count == 0 ||
        !issued_is_backed(&found->row, &issuer->row, 0))
        return NULL;
    /* Only the expiry of one that is in use matters. Each expiry makes the node look up all of
     * those again, so no scan of all issued credentials is needed. */
    note_expiry(&partition->replica->partition.credentials, found);
    return &found->row;
}

/* Which of them has expired is seen by who looks them up; here only when the next one does. */
static void find_next_expiry(struct credentials *credentials, uint64_t now_us)
{
    credentials->expires_us = UINT64_MAX;
    for (const struct credential *c = credentials->all.first; c != NULL; c = c->link.next)
        if (c->row.expires_us > now_us)
            note_expiry(credentials, c);
    for (const struct credential *c = credentials->decided.first; c != NULL; c = c->link.next)
        if (c->row.expires_us > now_us)
            note_expiry(credentials, c);
}

bool credentials_expire(struct partition *partition)
{
    struct credentials *credentials = &partition->credentials;
    const uint64_t now_us = timekeeper_now_us(partition);
    if (credentials->expires_us > now_us)
        return false;
    find_next_expiry(credentials, now_us);
    credentials->change_count++;
    return true;
}
