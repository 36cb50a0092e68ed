#include "proto/messages/formation.h"

#include <sodium.h>

#include "proto/base/utf8.h"
#include "proto/messages/address.h"
#include "proto/messages/credential.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

static const struct bytes format_name = BYTES_INITIAL("pawl-formation-1");
static const struct bytes founded_format_name = BYTES_INITIAL("pawl-changed-formation-1");

/* For "%.*s". */
#define SHOWN(text) (int)utf8_cut(text, NAME_BYTES_MAX).size, (const char *)(text).data

/* Building */

size_t formation_find(const struct formation *formation, struct bytes name)
{
    size_t i = 0;
    while (i < formation->member_count && !bytes_equal(formation->members[i].name, name))
        i++;
    return i;
}

size_t formation_voter_count(const struct formation *formation)
{
    size_t count = 0;
    for (size_t i = 0; i < formation->member_count; i++)
        count += !formation->members[i].is_standby;
    return count;
}

enum pawl_error formation_add_member(struct formation *formation, struct bytes name,
                                     struct bytes client_address, struct pawl_diag *diag)
{
    if (!utf8_is_name(name))
        return diag_fail(diag, PAWL_E_INVALID, "a member's name must be 1 to %d bytes of UTF-8",
                         NAME_BYTES_MAX);
    if (!address_is_sound(client_address))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the address of member \"%.*s\" is not of the form HOST:PORT",
                         SHOWN(name));
    if (formation_find(formation, name) < formation->member_count)
        return diag_fail(diag, PAWL_E_INVALID, "member \"%.*s\" is listed twice", SHOWN(name));
    for (size_t i = 0; i < formation->member_count; i++)
        if (bytes_equal(formation->members[i].client_address, client_address))
            return diag_fail(diag, PAWL_E_INVALID, "two members have the address %.*s",
                             SHOWN(client_address));
    if (formation->member_count == MEMBERS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a cluster has at most %d members", MEMBERS_MAX);
    formation->members[formation->member_count++] =
        (struct formation_member){.name = name, .client_address = client_address};
    if (!formation->is_founded)
        formation->founder = formation->members[0].client_address;
    return PAWL_OK;
}

enum pawl_error formation_check_size(const struct formation *formation, struct pawl_diag *diag)
{
    if (formation_voter_count(formation) % 2 == 1)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "a cluster must have 1, 3, 5, 7 or 9 initial members, not %zu",
                     formation_voter_count(formation));
}

static bool has_verb(const struct list *rights, enum verb verb)
{
    const struct right *right = rights->elements;
    for (size_t i = 0; i < rights->count; i++)
        if (right[i].verb == verb)
            return true;
    return false;
}

static void token_public_key(const struct formation *formation, uint8_t key_out[KEY_BYTES])
{
    (void)crypto_scalarmult_base(key_out, formation->token_secret);
}

/* Rejects whatever the cluster would reject, because nobody could be told at the founding. */
static enum pawl_error check_unused(const struct formation *formation, struct bytes name,
                                    const uint8_t public_key[KEY_BYTES], struct pawl_diag *diag)
{
    uint8_t token[KEY_BYTES];
    token_public_key(formation, token);
    bool is_name_used = bytes_equal(name, BYTES_LITERAL(FORMATION_TOKEN_NAME));
    bool is_key_used = memcmp(token, public_key, KEY_BYTES) == 0;
    for (size_t i = 0; i < formation->credential_count; i++) {
        is_name_used |= bytes_equal(formation->credentials[i].name, name);
        is_key_used |= memcmp(formation->credentials[i].public_key, public_key, KEY_BYTES) == 0;
    }
    if (!is_name_used && !is_key_used)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "the %s of credential \"%.*s\" is already in use",
                     is_name_used ? "name" : "key", SHOWN(name));
}

/* Returns whether the name of one credential is reserved for what another may issue. */
static bool is_reserved(const struct formation *formation, const struct formation_credential *added)
{
    bool is_so = rights_issue(&added->rights, added->name);
    for (size_t i = 0; i < formation->credential_count; i++)
        is_so |= rights_issue(&added->rights, formation->credentials[i].name) ||
                 rights_issue(&formation->credentials[i].rights, added->name);
    return is_so;
}

enum pawl_error formation_add_credential(struct formation *formation, struct bytes name,
                                         struct bytes can, const uint8_t public_key[KEY_BYTES],
                                         struct arena *arena, struct reason *reason_out,
                                         struct pawl_diag *diag)
{
    struct formation_credential credential = {.name = name, .can = can};
    struct pawl_diag why = {.text = ""};
    const char *text = arena_string(arena, can);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;
    if (!utf8_is_name(name))
        return diag_fail(diag, PAWL_E_INVALID, "a credential name must be 1 to %d bytes of UTF-8",
                         NAME_BYTES_MAX);
    if (formation->credential_count == FORMATION_CREDENTIALS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "at most %d credentials can be prepared",
                         FORMATION_CREDENTIALS_MAX);
    TRY(check_unused(formation, name, public_key, diag));
    enum pawl_error error = rights_parse(text, bytes_of(NULL, 0), arena, &credential.rights, &why);
    if (error == PAWL_OK && (strlen(text) != can.size || !utf8_is_valid(can)))
        error = diag_fail(&why, PAWL_E_INVALID, "the permissions are not valid text");
    if (error == PAWL_OK && has_verb(&credential.rights, VERB_JOIN)) {
        error = diag_fail(&why, PAWL_E_INVALID, "the join permission belongs only to join tokens");
        if (reason_out != NULL)
            *reason_out = REASON(JOIN_PERMISSION);
    }
    if (error == PAWL_OK && is_reserved(formation, &credential))
        error = diag_fail(&why, PAWL_E_INVALID, "a name has the prefix of an issue permission");
    if (error != PAWL_OK)
        return diag_fail(diag, error, "credential \"%.*s\": %s", SHOWN(name), why.text);
    memcpy(credential.public_key, public_key, KEY_BYTES);
    formation->credentials[formation->credential_count++] = credential;
    return PAWL_OK;
}

/* Writing */

static void pack_key(struct buffer *out, const char *name, const uint8_t key[KEY_BYTES])
{
    char text[KEY_TEXT_BYTES];
    key_format(key, text);
    pack_pair_string(out, name, bytes_string(text));
}

void formation_write(const struct formation *formation, struct buffer *out)
{
    struct buffer value = {0};
    const struct counted map = counted_map(&value);
    pack_pair_string(&value, "format", formation->is_founded ? founded_format_name : format_name);
    if (formation->is_founded)
        pack_pair_string(&value, "founder", formation->founder);
    if (formation->is_new) {
        pack_text(&value, "isNew");
        pack_bool(&value, true);
    }
    pack_key(&value, "clusterSecret", formation->cluster_secret);
    pack_key(&value, "tokenSecret", formation->token_secret);
    pack_text(&value, "members");
    pack_array(&value, (uint32_t)formation->member_count);
    for (size_t i = 0; i < formation->member_count; i++) {
        const struct counted member = counted_map(&value);
        pack_pair_string(&value, "name", formation->members[i].name);
        pack_pair_string(&value, "client", formation->members[i].client_address);
        if (formation->members[i].is_standby) {
            pack_text(&value, "standby");
            pack_bool(&value, true);
        }
        counted_close(member);
    }
    pack_text(&value, "credentials");
    pack_array(&value, (uint32_t)formation->credential_count);
    for (size_t i = 0; i < formation->credential_count; i++) {
        pack_map(&value, 3);
        pack_pair_string(&value, "name", formation->credentials[i].name);
        pack_pair_string(&value, "can", formation->credentials[i].can);
        pack_key(&value, "publicKey", formation->credentials[i].public_key);
    }
    counted_close(map);

    out->is_failed |= value.is_failed;
    if (!value.is_failed)
        json_write(buffer_bytes(&value), JSON_INDENTED, out);
    buffer_append(out, "\n", 1);
    buffer_done(&value);
}

/* Reading */

static enum pawl_error read_key(struct bytes map, const char *name, uint8_t key_out[KEY_BYTES],
                                struct pawl_diag *diag)
{
    if (key_parse(value_map_string(map, bytes_string(name)), key_out))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is missing or is not a key", name);
}

static enum pawl_error open_array(struct bytes map, const char *name,
                                  struct value_cursor *cursor_out, uint32_t *count_out,
                                  struct pawl_diag *diag)
{
    struct value_head head;
    *cursor_out = value_cursor_of(value_map_part(map, bytes_string(name)));
    if (value_next(cursor_out, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is missing or is not an array", name);
    *count_out = head.count;
    return PAWL_OK;
}

static enum pawl_error read_format(struct bytes value, struct formation *formation,
                                   struct pawl_diag *diag)
{
    const struct bytes format = value_map_string(value, BYTES_LITERAL("format"));
    if (bytes_equal(format, format_name))
        return PAWL_OK;
    if (!bytes_equal(format, founded_format_name))
        return diag_fail(diag, PAWL_E_INVALID, "\"format\" is not \"%.*s\" or \"%.*s\"",
                         SHOWN(format_name), SHOWN(founded_format_name));
    formation->is_founded = true;
    formation->founder = value_map_string(value, BYTES_LITERAL("founder"));
    if (address_is_sound(formation->founder))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "\"founder\" is missing or is not of the form HOST:PORT");
}

static enum pawl_error read_value(struct bytes value, struct arena *arena,
                                  struct formation *formation, struct pawl_diag *diag)
{
    struct value_cursor cursor;
    struct bytes item;
    uint32_t count = 0;
    TRY(read_format(value, formation, diag));
    formation->is_new = value_map_is_true(value, BYTES_LITERAL("isNew"));
    TRY(read_key(value, "clusterSecret", formation->cluster_secret, diag));
    TRY(read_key(value, "tokenSecret", formation->token_secret, diag));
    TRY(open_array(value, "members", &cursor, &count, diag));
    for (uint32_t i = 0; i < count; i++) {
        TRY(value_take(&cursor, &item));
        TRY(formation_add_member(formation, value_map_string(item, BYTES_LITERAL("name")),
                                 value_map_string(item, BYTES_LITERAL("client")), diag));
        formation->members[i].is_standby = value_map_is_true(item, BYTES_LITERAL("standby"));
        if (formation->members[0].is_standby)
            return diag_fail(diag, PAWL_E_INVALID, "the first member cannot be a standby");
    }
    TRY(open_array(value, "credentials", &cursor, &count, diag));
    for (uint32_t i = 0; i < count; i++) {
        uint8_t key[KEY_BYTES];
        TRY(value_take(&cursor, &item));
        TRY(read_key(item, "publicKey", key, diag));
        TRY(formation_add_credential(formation, value_map_string(item, BYTES_LITERAL("name")),
                                     value_map_string(item, BYTES_LITERAL("can")), key, arena, NULL,
                                     diag));
    }
    return formation_check_size(formation, diag);
}

enum pawl_error formation_read(struct bytes text, struct arena *arena,
                               struct formation *formation_out, struct pawl_diag *diag)
{
    struct buffer value = {0};
    struct pawl_diag syntax = {.text = ""}; /* its text may quote the file */
    const enum pawl_error error = json_read(text, NULL, &value, &syntax);
    const struct bytes kept = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&value);
    if (error != PAWL_OK)
        return diag_fail(diag, error, "it is not valid JSON (line %u)", (unsigned)syntax.line);
    if (kept.data == NULL)
        return PAWL_E_NO_MEMORY;
    *formation_out = (struct formation){.member_count = 0};
    return read_value(kept, arena, formation_out, diag);
}

/* What the founder installs */

static enum credential_kind kind_of(const struct list *rights)
{
    if (has_verb(rights, VERB_SERVE))
        return CREDENTIAL_WORKER;
    return has_verb(rights, VERB_ADMIN) ? CREDENTIAL_PERSON : CREDENTIAL_SERVICE;
}

enum pawl_error formation_credentials(const struct formation *formation, struct arena *arena,
                                      struct list *list_out)
{
    const size_t count = formation->credential_count;
    struct msg_credential *all = arena_array(arena, count + 1, sizeof *all);
    struct bytes *names = arena_array(arena, formation->member_count, sizeof *names);
    struct right *join = ARENA_NEW(arena, struct right);
    uint8_t *token = arena_alloc(arena, KEY_BYTES);
    if (all == NULL || names == NULL || join == NULL || token == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < count; i++) {
        const struct formation_credential *credential = &formation->credentials[i];
        all[i] = (struct msg_credential){.name = credential->name,
                                         .key = bytes_of(credential->public_key, KEY_BYTES),
                                         .kind = (uint8_t)kind_of(&credential->rights),
                                         .rights = credential->rights};
    }
    for (size_t i = 0; i < formation->member_count; i++)
        names[i] = formation->members[i].name;
    join->verb = VERB_JOIN;
    token_public_key(formation, token);
    all[count] = (struct msg_credential){.name = BYTES_LITERAL(FORMATION_TOKEN_NAME),
                                         .key = bytes_of(token, KEY_BYTES),
                                         .kind = CREDENTIAL_TOKEN,
                                         .rights = {join, 1},
                                         .nodes = {names, formation->member_count}};
    *list_out = (struct list){all, count + 1};
    return PAWL_OK;
}
