#include "node/replica/sessions/credentials.h"

#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/membership/timekeeper.h"

/* ---- one ---- */

static struct id128 id_of_key(const uint8_t key[KEY_BYTES])
{
    struct id128 id;
    memcpy(id.byte, key, sizeof id.byte);
    return id;
}

static void credential_free(struct credential *credential)
{
    arena_done(&credential->arena);
    free(credential);
}

/* Of a row, or of its end. NULL: no memory, or it is no such row. */
static struct credential *credential_new(uint64_t index, const struct row_write *write)
{
    struct credential *credential = calloc(1, sizeof *credential);
    if (credential == NULL || write->key.size != KEY_BYTES) {
        free(credential);
        return NULL;
    }
    memcpy(credential->key, write->key.data, KEY_BYTES);
    credential->index = index;
    credential->is_deleted = write->is_deleted;
    const struct bytes value = arena_copy(&credential->arena, write->value);
    if (!write->is_deleted && codec_decode(&schema_credential_row, value, &credential->arena,
                                           &credential->row, NULL) != PAWL_OK) {
        credential_free(credential);
        return NULL;
    }
    return credential;
}

/* ---- all of them ---- */

static void note_expiry(struct credentials *credentials, const struct credential *credential)
{
    const uint64_t expires_us = credential->row.expires_us;
    if (expires_us != 0 && expires_us < credentials->expires_us)
        credentials->expires_us = expires_us;
}

static void forget(struct credentials *credentials, const uint8_t key[KEY_BYTES])
{
    struct credential *before = id_map_get(&credentials->map, id_of_key(key));
    if (before == NULL)
        return;
    id_map_remove(&credentials->map, id_of_key(key));
    LIST_REMOVE(&credentials->all, before, link);
    credential_free(before);
}

static bool commit(struct credentials *credentials, uint64_t index, const struct row_write *write)
{
    struct credential *credential = credential_new(index, write);
    if (credential == NULL)
        return false;
    forget(credentials, credential->key);
    if (credential->is_deleted) {
        credential_free(credential);
        return true;
    }
    LIST_PREPEND(&credentials->all, credential, link);
    note_expiry(credentials, credential);
    return id_map_put(&credentials->map, id_of_key(credential->key), credential);
}

enum pawl_error credentials_init(struct partition *partition, uint64_t map_seed,
                                 const struct replica_restored *restored)
{
    struct credentials *credentials = &partition->credentials;
    *credentials = (struct credentials){.map.seed = map_seed, .expires_us = UINT64_MAX};
    for (size_t i = 0; i < restored->credential_count; i++) {
        const struct row *row = &restored->credentials[i];
        if (!commit(credentials, restored->mark.index,
                    &(struct row_write){.key = row->key, .value = row->value}))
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
        credential_free(c);
    }
}

void credentials_done(struct partition *partition)
{
    struct credentials *credentials = &partition->credentials;
    drop_decided(credentials, UINT64_MAX);
    while (credentials->all.first != NULL)
        forget(credentials, credentials->all.first->key);
    id_map_done(&credentials->map);
}

/* ---- changes ---- */

bool credentials_applied(struct partition *partition, uint64_t index, struct bytes payload)
{
    struct credentials *credentials = &partition->credentials;
    struct arena arena = {0};
    struct entry entry;
    if (!entry_begins_with(payload, TABLE_CREDENTIAL))
        return true;
    bool is_sound = entry_decode(payload, &arena, &entry) == PAWL_OK;
    for (size_t i = 0; is_sound && i < entry.write_count; i++)
        if (entry.writes[i].table == TABLE_CREDENTIAL)
            is_sound = commit(credentials, index, &entry.writes[i]);
    arena_done(&arena);
    drop_decided(credentials, index);
    credentials->change_count++;
    return is_sound;
}

bool credentials_decided(struct partition *partition, uint64_t index,
                         const struct row_write *writes, size_t write_count)
{
    struct credentials *credentials = &partition->credentials;
    if (write_count == 0 || writes[0].table != TABLE_CREDENTIAL)
        return true;
    for (size_t i = 0; i < write_count; i++) {
        if (writes[i].table != TABLE_CREDENTIAL)
            continue;
        struct credential *credential = credential_new(index, &writes[i]);
        if (credential == NULL)
            return false;
        LIST_PREPEND(&credentials->decided, credential, link);
        note_expiry(credentials, credential);
    }
    credentials->change_count++;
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

static const struct credential *newest(const struct credentials *credentials,
                                       const uint8_t key[KEY_BYTES], bool is_committed)
{
    for (const struct credential *c = is_committed ? NULL : credentials->decided.first; c != NULL;
         c = c->link.next)
        if (memcmp(c->key, key, KEY_BYTES) == 0)
            return c;
    const struct credential *found = id_map_get(&credentials->map, id_of_key(key));
    return found != NULL && memcmp(found->key, key, KEY_BYTES) == 0 ? found : NULL;
}

const struct credential_row *credentials_find(const struct partition *partition,
                                              const uint8_t key[KEY_BYTES], bool is_committed)
{
    const struct credential *found = newest(&partition->credentials, key, is_committed);
    if (found == NULL || found->is_deleted ||
        (found->row.expires_us != 0 && found->row.expires_us <= timekeeper_now_us(partition)))
        return NULL;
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
