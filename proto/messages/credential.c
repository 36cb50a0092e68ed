#include "proto/messages/credential.h"

#include <sodium.h>

#include "proto/messages/client_messages.h"
#include "proto/messages/issued.h"

static const struct field credential_row_fields[] = {
    FIELD(struct credential_row, name, 1, FIELD_STRING),
    FIELD(struct credential_row, kind, 2, FIELD_U8),
    FIELD(struct credential_row, rights, 3, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_right),
    FIELD(struct credential_row, created_us, 4, FIELD_U64),
    FIELD(struct credential_row, expires_us, 5, FIELD_U64),
    FIELD(struct credential_row, created_by, 6, FIELD_STRING),
    FIELD(struct credential_row, nodes, 7, FIELD_STRING, .is_list = true),
    FIELD(struct credential_row, joined, 8, FIELD_ID),
    FIELD(struct credential_row, groups, 9, FIELD_STRING, .is_list = true),
    FIELD(struct credential_row, key, 10, FIELD_BINARY),
    FIELD(struct credential_row, subject, 11, FIELD_BINARY),
    FIELD(struct credential_row, issuer, 12, FIELD_BINARY),
    FIELD(struct credential_row, issuer_created_us, 13, FIELD_U64),
    FIELD(struct credential_row, is_blocked, 14, FIELD_BOOL),
    FIELD(struct credential_row, primary_key, 15, FIELD_BINARY),
    FIELD(struct credential_row, scoped_keys, 16, FIELD_BINARY),
    FIELD(struct credential_row, own_expires_us, 17, FIELD_U64),
    FIELD(struct credential_row, email, 18, FIELD_STRING),
    FIELD(struct credential_row, has_standard_names, 19, FIELD_BOOL),
    FIELD(struct credential_row, is_new, 20, FIELD_BOOL),
    FIELD(struct credential_row, ended_logins, 21, FIELD_BINARY),
};
const struct schema schema_credential_row =
    SCHEMA("credential-row", struct credential_row, credential_row_fields);

static const struct field credential_fields[] = {
    FIELD(struct msg_credential, name, 1, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "for people; no other one has it"),
    FIELD(struct msg_credential, key, 2, FIELD_BINARY, .is_required = true, .max = KEY_BYTES,
          .meaning = "its open half"),
    FIELD(struct msg_credential, kind, 3, FIELD_U8, .is_required = true,
          .meaning = "1 person, 2 service, 3 worker, 4 join token"),
    FIELD(struct msg_credential, rights, 4, FIELD_MESSAGE, .is_list = true, .max = RIGHTS_MAX,
          .schema = &schema_right, .meaning = "what its holder may do"),
    FIELD(struct msg_credential, life_ms, 5, FIELD_U64, .meaning = "0: until it is deleted"),
    FIELD(struct msg_credential, nodes, 6, FIELD_STRING, .is_list = true, .max = MEMBERS_MAX,
          .meaning = "join token: names of the nodes that it lets in, again and again"),
    FIELD(struct msg_credential, groups, 7, FIELD_STRING, .is_list = true, .max = GROUPS_MAX,
          .meaning = "for human tasks"),
    FIELD(struct msg_credential, subject, 8, FIELD_BINARY, .max = SUBJECT_BYTES,
          .meaning = "of an issued credential: a digest of the identity"),
    FIELD(struct msg_credential, scoped_key, 9, FIELD_BINARY, .max = KEY_BYTES,
          .meaning = "of an issued credential: gets the permissions in place of key"),
    FIELD(struct msg_credential, email, 10, FIELD_STRING, .meaning = "for request forms"),
    FIELD(struct msg_credential, generation, 11, FIELD_U64,
          .meaning = "of an issued credential's subject; 0: it is not checked"),
};
const struct schema schema_credential =
    SCHEMA("credential", struct msg_credential, credential_fields);

bool credential_login_has_ended(const struct credential_row *row, struct id128 login)
{
    const struct bytes ended = row->ended_logins;
    const bool is_full = ended.size == ENDED_LOGINS_MAX * sizeof login;
    if (id128_is_none(login))
        return false;

    for (size_t at = 0; at + sizeof login <= ended.size; at += sizeof login) {
        const int order = memcmp(login.byte, ended.data + at, sizeof login);
        if (order <= 0)
            return order == 0 || (is_full && at == 0);
    }
    return false;
}

bool credential_email_is_valid(struct bytes text)
{
    enum { EMAIL_BYTES_MAX = 254 };
    size_t at_count = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] <= ' ' || strchr(",;<>\"", text.data[i]) != NULL)
            return false;
        at_count += text.data[i] == '@';
    }
    return at_count == 1 && text.size <= EMAIL_BYTES_MAX && text.data[0] != '@' &&
           text.data[text.size - 1] != '@';
}

struct id128 credential_session(const uint8_t key[KEY_BYTES], struct id128 drawn)
{
    struct id128 session;
    (void)crypto_generichash(session.byte, sizeof session.byte, drawn.byte, sizeof drawn.byte, key,
                             KEY_BYTES);
    return session;
}

struct id128 cluster_session(struct id128 cluster, struct id128 session)
{
    struct id128 renamed;
    (void)crypto_generichash(renamed.byte, sizeof renamed.byte, session.byte, sizeof session.byte,
                             cluster.byte, sizeof cluster.byte);
    return renamed;
}

struct id128 namespace_session(struct bytes namespace_name, struct id128 worker)
{
    struct id128 session;
    (void)crypto_generichash(session.byte, sizeof session.byte, namespace_name.data,
                             namespace_name.size, worker.byte, sizeof worker.byte);
    return session;
}

struct bytes issued_key(struct arena *arena, enum issued_kind kind, struct bytes suffix)
{
    const size_t size = KEY_BYTES + 1 + suffix.size;
    uint8_t *key = arena_room(arena, size);
    if (key == NULL)
        return bytes_of(NULL, 0);
    memset(key, 0xff, KEY_BYTES);
    key[KEY_BYTES] = (uint8_t)kind;
    if (suffix.size > 0)
        memcpy(key + KEY_BYTES + 1, suffix.data, suffix.size);
    return bytes_of(key, size);
}

struct bytes issued_key_of(struct arena *arena, struct bytes public_key)
{
    const size_t size = public_key.size < KEY_HALF_BYTES ? public_key.size : KEY_HALF_BYTES;
    return issued_key(arena, ISSUED_BY_KEY, bytes_of(public_key.data, size));
}
