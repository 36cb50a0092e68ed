#include "node/cluster/identity.h"

#include <sodium.h>

#include "proto/messages/key_text.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"

static const char file_name[] = "identity.json";
enum { CHECK_BYTES = 16, CHECK_TEXT_BYTES = 2 * CHECK_BYTES + 1 };

/* What other releases wrote is named so that it can be refused in words. */
static const char format_name[] = "pawl-identity-5";
static const char format_name_of_store_4[] = "pawl-identity-1";
static const char format_stem[] = "pawl-identity-";

/* ---- the content ---- */

static void put_key(struct buffer *out, const char *name, const uint8_t *key)
{
    char text[KEY_TEXT_BYTES];
    key_format(key, text);
    pack_pair_string(out, name, bytes_string(text));
    sodium_memzero(text, sizeof text);
}

static void put_members(struct buffer *out, const struct identity *identity)
{
    pack_text(out, "members");
    pack_array(out, (uint32_t)identity->member_count);
    for (size_t i = 0; i < identity->member_count; i++) {
        const struct msg_member *member = &identity->members[i];
        pack_map(out, 5);
        pack_pair_unsigned(out, "node", member->node);
        pack_pair_string(out, "name", member->name);
        pack_pair_string(out, "peer", member->peer_address);
        pack_pair_string(out, "client", member->client_address);
        put_key(out, "key", member->key.data);
    }
}

static void put_contacts(struct buffer *out, const struct identity *identity)
{
    pack_text(out, "contacts");
    pack_array(out, (uint32_t)identity->contact_count);
    for (size_t i = 0; i < identity->contact_count; i++)
        pack_string(out, identity->contacts[i]);
}

/* All of it but the check, as the last pairs of a map; their number. */
static uint32_t put_content(struct buffer *out, const struct identity *identity)
{
    pack_pair_string(out, "format", bytes_string(format_name));
    pack_pair_id(out, "data", identity->data);
    pack_text(out, "begun");
    pack_bool(out, identity->has_begun);
    put_key(out, "secret", identity->key.secret.byte);
    if (id128_is_none(identity->cluster))
        return 4;
    pack_pair_id(out, "cluster", identity->cluster);
    put_key(out, "clusterSecret", identity->cluster_key.secret.byte);
    pack_pair_unsigned(out, "node", identity->node);
    put_members(out, identity);
    pack_pair_string(out, "peer", identity->peer_address);
    pack_pair_unsigned(out, "votersWanted", identity->voters_wanted);
    put_contacts(out, identity);
    pack_pair_unsigned(out, "level", identity->level);
    return 12;
}

static void check_of(struct bytes content, char text_out[CHECK_TEXT_BYTES])
{
    uint8_t check[CHECK_BYTES];
    crypto_generichash(check, sizeof check, content.data, content.size, NULL, 0);
    sodium_bin2hex(text_out, CHECK_TEXT_BYTES, check, sizeof check);
}

/* ---- reading ---- */

static enum pawl_error parse_number(struct bytes map, const char *key, uint64_t *number_out)
{
    int64_t number;
    struct bytes value;
    if (!value_map_get(map, bytes_string(key), &value) || !value_integer(value, &number) ||
        number < 0)
        return PAWL_E_CORRUPT;
    *number_out = (uint64_t)number;
    return PAWL_OK;
}

/* Of an array of at most MEMBERS_MAX. */
static enum pawl_error parse_array(struct bytes map, const char *key, struct value_cursor *at_out,
                                   size_t *count_out)
{
    struct bytes array;
    struct value_head head;
    if (!value_map_get(map, bytes_string(key), &array))
        return PAWL_E_CORRUPT;
    *at_out = value_cursor_of(array);
    TRY(value_next(at_out, &head));
    *count_out = head.count;
    return head.kind == VALUE_ARRAY && head.count <= MEMBERS_MAX ? PAWL_OK : PAWL_E_CORRUPT;
}

static enum pawl_error parse_keys(struct bytes map, const char *name, struct noise_keys *keys_out)
{
    struct noise_key secret;
    if (!key_parse(value_map_string(map, bytes_string(name)), secret.byte))
        return PAWL_E_CORRUPT;
    *keys_out = noise_keys_of(&secret);
    sodium_memzero(&secret, sizeof secret);
    return PAWL_OK;
}

static enum pawl_error parse_members(struct bytes value, bool has_keys, struct arena *arena,
                                     struct identity *identity)
{
    struct value_cursor cursor;
    size_t count;
    TRY(parse_array(value, "members", &cursor, &count));
    for (; identity->member_count < count; identity->member_count++) {
        struct msg_member *member = &identity->members[identity->member_count];
        struct bytes map;
        TRY(value_take(&cursor, &map));
        TRY(parse_number(map, "node", &member->node));
        member->name = value_map_string(map, BYTES_LITERAL("name"));
        member->peer_address = value_map_string(map, BYTES_LITERAL("peer"));
        member->client_address = value_map_string(map, BYTES_LITERAL("client"));
        if (!has_keys)
            continue;
        uint8_t *key = arena_alloc(arena, KEY_BYTES);
        if (key == NULL)
            return PAWL_E_NO_MEMORY;
        if (member->peer_address.size == 0 ||
            !key_parse(value_map_string(map, BYTES_LITERAL("key")), key))
            return PAWL_E_CORRUPT;
        member->key = bytes_of(key, KEY_BYTES);
    }
    return PAWL_OK;
}

static enum pawl_error parse_contacts(struct bytes value, struct identity *identity)
{
    struct value_cursor cursor;
    size_t count;
    TRY(parse_array(value, "contacts", &cursor, &count));
    for (; identity->contact_count < count; identity->contact_count++) {
        struct bytes contact;
        TRY(value_take(&cursor, &contact));
        if (!value_string(contact, &identity->contacts[identity->contact_count]))
            return PAWL_E_CORRUPT;
    }
    return PAWL_OK;
}

static enum pawl_error parse_life(struct bytes value, struct identity *identity)
{
    struct bytes begun;
    struct value_head head;
    if (!id128_parse(value_map_string(value, BYTES_LITERAL("data")), &identity->data) ||
        !value_map_get(value, BYTES_LITERAL("begun"), &begun))
        return PAWL_E_CORRUPT;
    struct value_cursor cursor = value_cursor_of(begun);
    TRY(value_next(&cursor, &head));
    identity->has_begun = head.boolean;
    return head.kind == VALUE_BOOL ? parse_keys(value, "secret", &identity->key) : PAWL_E_CORRUPT;
}

static enum pawl_error parse_cluster(struct bytes value, struct arena *arena,
                                     struct identity *identity)
{
    const struct bytes cluster = value_map_string(value, BYTES_LITERAL("cluster"));
    struct bytes peer;
    uint64_t wanted, level;
    if (cluster.size == 0)
        return PAWL_OK; /* it belongs to none yet */
    if (!id128_parse(cluster, &identity->cluster))
        return PAWL_E_CORRUPT;
    TRY(parse_keys(value, "clusterSecret", &identity->cluster_key));
    TRY(parse_number(value, "node", &identity->node));
    TRY(parse_members(value, true, arena, identity));
    TRY(parse_number(value, "votersWanted", &wanted));
    identity->voters_wanted = (uint32_t)wanted;
    if (!value_map_get(value, BYTES_LITERAL("peer"), &peer) ||
        !value_string(peer, &identity->peer_address))
        return PAWL_E_CORRUPT;
    TRY(parse_contacts(value, identity));
    TRY(parse_number(value, "level", &level));
    identity->level = (uint32_t)level;
    return PAWL_OK;
}

/* What was read says the same as what was written. */
static bool is_checked(struct bytes value, const struct identity *identity)
{
    struct buffer content = {0};
    char check[CHECK_TEXT_BYTES];
    (void)put_content(&content, identity);
    check_of(buffer_bytes(&content), check);
    const bool is_same =
        !content.is_failed &&
        bytes_equal(value_map_string(value, BYTES_LITERAL("check")), bytes_string(check));
    buffer_done(&content);
    return is_same;
}

/* Who was among the first members, or was restored from a backup, is told by them alone where it is
 * looked for. */
static void find_own_address(struct identity *identity)
{
    for (size_t i = 0; i < identity->member_count && identity->peer_address.size == 0; i++)
        if (identity->members[i].node == identity->node)
            identity->peer_address = identity->members[i].peer_address;
}

static enum pawl_error parse(struct bytes value, struct arena *arena, struct identity *identity_out)
{
    struct identity identity = {.node = 0};
    TRY(parse_life(value, &identity));
    TRY(parse_cluster(value, arena, &identity));
    if (!is_checked(value, &identity))
        return PAWL_E_CORRUPT;
    find_own_address(&identity);
    *identity_out = identity;
    return PAWL_OK;
}

/* PAWL_E_VERSION: it is of a release whose nodes had no keys, or of a newer one. */
static enum pawl_error check_format(struct bytes value, struct pawl_diag *diag)
{
    const struct bytes name = value_map_string(value, BYTES_LITERAL("format"));
    const struct bytes stem = bytes_string(format_stem);
    if (bytes_equal(name, bytes_string(format_name)))
        return PAWL_OK;
    if (bytes_equal(name, bytes_string(format_name_of_store_4)))
        return diag_fail(diag, PAWL_E_VERSION,
                         "this directory has store format 4, which this release cannot run on. "
                         "Nothing was changed; convert it with pawl offline import FILE --data "
                         "DIR, then restore FILE with pawl backup restore");
    if (name.size != stem.size + 1 || memcmp(name.data, stem.data, stem.size) != 0)
        return PAWL_E_CORRUPT;
    return name.data[stem.size] > '5'
               ? diag_fail(diag, PAWL_E_VERSION,
                           "this directory was written by a newer release. Nothing was changed; "
                           "start the newer release on it")
               : diag_fail(diag, PAWL_E_VERSION,
                           "this directory was written by a release without node keys. Nothing was "
                           "changed; start the cluster with that release, run pawl backup create, "
                           "then run pawl backup restore with this release");
}

static enum pawl_error check_level(uint32_t level, struct pawl_diag *diag)
{
    return level <= RELEASE_LEVEL
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_VERSION,
                           "the cluster requires a newer release (cluster version %u; this release "
                           "supports %u). Nothing was changed; upgrade pawld on this node",
                           (unsigned)level, (unsigned)RELEASE_LEVEL);
}

static enum pawl_error read_value(const struct data_dir *dir, struct arena *arena,
                                  struct bytes *value_out, struct pawl_diag *diag)
{
    struct buffer text = {0}, value = {0};
    enum pawl_error error = data_dir_read(dir, file_name, &text, diag);
    if (error == PAWL_OK)
        error = json_read(buffer_bytes(&text), NULL, &value, diag);
    *value_out = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&text);
    buffer_done(&value);
    return error;
}

enum pawl_error identity_read(const struct data_dir *dir, struct arena *arena,
                              struct identity *identity_out, struct pawl_diag *diag)
{
    struct bytes kept;
    enum pawl_error error = read_value(dir, arena, &kept, diag);
    if (error == PAWL_OK)
        error = check_format(kept, diag);
    if (error == PAWL_E_NOT_FOUND || error == PAWL_E_IO || error == PAWL_E_NO_MEMORY ||
        error == PAWL_E_VERSION)
        return error;
    if (error != PAWL_OK || parse(kept, arena, identity_out) != PAWL_OK)
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "%s in the data directory is corrupt; restore it from a copy", file_name);
    return check_level(identity_out->level, diag);
}

/* The checksum is not verified: the log and the store both reject a wrong cluster or node. */
enum pawl_error identity_read_format_4(const struct data_dir *dir, struct arena *arena,
                                       struct identity *identity_out, struct pawl_diag *diag)
{
    struct identity identity = {.node = 0};
    struct bytes value;
    TRY(read_value(dir, arena, &value, diag));
    if (!bytes_equal(value_map_string(value, BYTES_LITERAL("format")),
                     bytes_string(format_name_of_store_4)))
        return diag_fail(diag, PAWL_E_VERSION,
                         "this directory does not have store format 4, so it cannot be imported. "
                         "Nothing was changed; start pawld on it and use pawl backup create");
    if (!id128_parse(value_map_string(value, BYTES_LITERAL("cluster")), &identity.cluster) ||
        parse_number(value, "node", &identity.node) != PAWL_OK ||
        parse_members(value, false, arena, &identity) != PAWL_OK)
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "%s in the data directory is corrupt; restore it from a copy", file_name);
    *identity_out = identity;
    return PAWL_OK;
}

/* ---- writing ---- */

static void write_text(const struct identity *identity, struct buffer *text_out)
{
    struct buffer content = {0}, value = {0};
    char check[CHECK_TEXT_BYTES];
    const uint32_t count = put_content(&content, identity);
    check_of(buffer_bytes(&content), check);
    pack_map(&value, 1 + count);
    pack_pair_string(&value, "check", bytes_string(check));
    buffer_append(&value, content.data, content.size);
    json_write(buffer_bytes(&value), JSON_INDENTED, text_out);
    buffer_append(text_out, "\n", 1);
    text_out->is_failed |= content.is_failed || value.is_failed;
    buffer_done(&content);
    buffer_done(&value);
}

enum pawl_error identity_write(const struct data_dir *dir, const struct identity *identity,
                               struct pawl_diag *diag)
{
    struct buffer text = {0};
    write_text(identity, &text);
    const enum pawl_error error = text.is_failed
                                      ? PAWL_E_NO_MEMORY
                                      : data_dir_write(dir, file_name, buffer_bytes(&text), diag);
    buffer_done(&text);
    return error;
}

struct wire_keys identity_keys(const struct identity *identity, enum wire_plane plane)
{
    struct wire_keys keys = {.plane = plane, .self = identity->key};
    if (plane == PLANE_CLIENT)
        keys.self = identity->cluster_key;
    else
        crypto_generichash(keys.prologue.byte, sizeof keys.prologue.byte, identity->cluster.byte,
                           sizeof identity->cluster.byte, identity->cluster_key.secret.byte,
                           sizeof identity->cluster_key.secret.byte);
    return keys;
}

struct identity identity_copy(const struct identity *identity, struct arena *arena)
{
    struct identity copy = *identity;
    copy.peer_address = arena_copy(arena, identity->peer_address);
    for (size_t i = 0; i < copy.contact_count; i++)
        copy.contacts[i] = arena_copy(arena, identity->contacts[i]);
    for (size_t i = 0; i < copy.member_count; i++) {
        struct msg_member *member = &copy.members[i];
        member->name = arena_copy(arena, member->name);
        member->peer_address = arena_copy(arena, member->peer_address);
        member->client_address = arena_copy(arena, member->client_address);
        member->key = arena_copy(arena, member->key);
    }
    return copy;
}

enum pawl_error identity_rise(const struct data_dir *dir, struct identity *identity, uint32_t level,
                              struct pawl_diag *diag)
{
    struct identity risen = *identity;
    if (level <= identity->level)
        return PAWL_OK;
    risen.level = level;
    TRY(check_level(level, diag));
    TRY(identity_write(dir, &risen, diag));
    identity->level = level;
    return PAWL_OK;
}

enum pawl_error identity_meet(const struct data_dir *dir, struct identity *identity,
                              const struct msg_member *members, size_t member_count,
                              struct arena *arena, struct pawl_diag *diag)
{
    struct identity met = *identity;
    if (identity->contact_count > 0 || identity->member_count != 1)
        return PAWL_OK;
    for (size_t i = 0; i < member_count; i++)
        if (members[i].node != identity->node)
            met.contacts[met.contact_count++] = members[i].peer_address;
    if (met.contact_count == 0)
        return PAWL_OK;
    TRY(identity_write(dir, &met, diag));
    *identity = identity_copy(&met, arena);
    return PAWL_OK;
}
