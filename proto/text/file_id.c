#include "proto/text/file_id.h"

#include <assert.h>
#include <sodium.h>

#include "proto/base/limits.h"
#include "proto/value/value.h"

enum { KEYED_DIGITS = 24, CONTENT_DIGITS = 16, OWNER_DIGITS = 24 };
enum { OWNER_AT = KEYED_DIGITS + CONTENT_DIGITS };

static void hash_format(const uint8_t *key, struct bytes fixed, struct bytes rest,
                        char hex_out[2 * FILE_HASH_BYTES + 1])
{
    crypto_generichash_state state;
    uint8_t hash[FILE_HASH_BYTES];
    (void)crypto_generichash_init(&state, key, key != NULL ? FILE_KEY_BYTES : 0, sizeof hash);
    (void)crypto_generichash_update(&state, fixed.data, fixed.size);
    if (rest.size > 0)
        (void)crypto_generichash_update(&state, rest.data, rest.size);
    (void)crypto_generichash_final(&state, hash, sizeof hash);
    sodium_bin2hex(hex_out, 2 * FILE_HASH_BYTES + 1, hash, sizeof hash);
}

void file_id_make(const uint8_t key[FILE_KEY_BYTES], struct bytes space,
                  const uint8_t sha256[FILE_HASH_BYTES], struct bytes owner,
                  char id_out[FILE_ID_DIGITS + 1])
{
    char hex[2 * FILE_HASH_BYTES + 1];
    hash_format(key, bytes_of(sha256, FILE_HASH_BYTES), space, id_out);
    sodium_bin2hex(id_out + KEYED_DIGITS, CONTENT_DIGITS + 1, sha256, CONTENT_DIGITS / 2);

    hash_format(NULL, bytes_of(id_out, OWNER_AT), owner, hex);
    memcpy(id_out + OWNER_AT, hex, OWNER_DIGITS);
    id_out[FILE_ID_DIGITS] = '\0';
}

static bool is_digit(uint8_t byte)
{
    return byte >= '0' && byte <= '9';
}

bool file_id_is_valid(struct bytes id)
{
    if (id.size != FILE_ID_DIGITS)
        return false;
    for (size_t i = 0; i < id.size; i++)
        if (!is_digit(id.data[i]) && (id.data[i] < 'a' || id.data[i] > 'f'))
            return false;
    return true;
}

bool file_id_fits_content(struct bytes id, const uint8_t sha256[FILE_HASH_BYTES])
{
    char hex[CONTENT_DIGITS + 1];
    assert(id.size == FILE_ID_DIGITS);

    sodium_bin2hex(hex, sizeof hex, sha256, CONTENT_DIGITS / 2);
    return memcmp(id.data + KEYED_DIGITS, hex, CONTENT_DIGITS) == 0;
}

bool file_id_fits_owner(struct bytes id, struct bytes owner)
{
    char hex[2 * FILE_HASH_BYTES + 1];
    assert(id.size == FILE_ID_DIGITS);

    hash_format(NULL, bytes_of(id.data, OWNER_AT), owner, hex);
    return owner.size > 0 && memcmp(id.data + OWNER_AT, hex, OWNER_DIGITS) == 0;
}

bool file_id_fits_key(struct bytes id, const uint8_t key[FILE_KEY_BYTES], struct bytes space,
                      const uint8_t sha256[FILE_HASH_BYTES])
{
    char own[FILE_ID_DIGITS + 1];
    assert(id.size == FILE_ID_DIGITS);

    file_id_make(key, space, sha256, bytes_of(NULL, 0), own);
    return memcmp(id.data, own, OWNER_AT) == 0;
}

bool file_id_find_hash(struct bytes id, struct bytes encoded, struct bytes *hex_out)
{
    /* In MessagePack: the key, and the head of a string of 64 bytes. */
    const struct bytes head = BYTES_LITERAL("\xa6sha256\xd9\x40");
    assert(id.size == FILE_ID_DIGITS);

    for (size_t at = 0; at + head.size + FILE_ID_DIGITS <= encoded.size; at++) {
        *hex_out = bytes_of(encoded.data + at + head.size, FILE_ID_DIGITS);
        if (memcmp(encoded.data + at, head.data, head.size) == 0 &&
            memcmp(hex_out->data, id.data + KEYED_DIGITS, CONTENT_DIGITS) == 0 &&
            file_id_is_valid(*hex_out))
            return true;
    }
    return false;
}

bool file_space_is_valid(struct bytes space)
{
    for (size_t i = 0; i < space.size; i++) {
        const uint8_t byte = space.data[i];
        const bool is_letter = (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z');
        if (!is_letter && !is_digit(byte) && (byte != '-' || i == 0))
            return false;
    }
    return space.size > 0 && space.size <= NAME_BYTES_MAX;
}

bool file_path_split(struct bytes path, struct bytes *space_out, struct bytes *id_out)
{
    if (path.size <= FILE_ID_DIGITS + 1 || path.data[path.size - FILE_ID_DIGITS - 1] != '/')
        return false;

    *space_out = bytes_of(path.data, path.size - FILE_ID_DIGITS - 1);
    *id_out = bytes_of(path.data + space_out->size + 1, FILE_ID_DIGITS);
    return file_space_is_valid(*space_out) && file_id_is_valid(*id_out);
}

/* The heads of a value follow each other in the order of its text, so no stack is needed. */
bool file_path_next(struct bytes *rest, struct bytes *path_out)
{
    struct value_cursor cursor = value_cursor_of(*rest);
    struct value_head head;
    struct bytes space, id;
    while (cursor.at != cursor.end) {
        const struct bytes node = bytes_of(cursor.at, (size_t)(cursor.end - cursor.at));
        if (value_next(&cursor, &head) != PAWL_OK)
            return false;
        if (head.kind != VALUE_MAP)
            continue;

        *path_out = value_map_string(node, BYTES_LITERAL(FILE_MEMBER));
        if (file_path_split(*path_out, &space, &id)) {
            *rest = bytes_of(cursor.at, (size_t)(cursor.end - cursor.at));
            return true;
        }
    }
    return false;
}

bool file_path_search(struct bytes *rest, struct bytes *path_out)
{
    /* In MessagePack: the key of a reference, and the head of a string whose size follows. */
    const struct bytes start = BYTES_LITERAL("\xa5" FILE_MEMBER "\xd9");
    const uint8_t *at;
    while (rest->size > 0 &&
           (at = memmem(rest->data, rest->size, start.data, start.size)) != NULL) {
        struct bytes space, id;
        at += start.size;
        *rest = bytes_of(at, rest->size - (size_t)(at - rest->data));
        if (rest->size > 0 && *at < rest->size &&
            file_path_split(bytes_of(at + 1, *at), &space, &id)) {
            *path_out = bytes_of(at + 1, *at);
            return true;
        }
    }
    return false;
}

bool file_path_is_in(struct bytes value, struct bytes path)
{
    for (struct bytes found; file_path_next(&value, &found);)
        if (bytes_equal(found, path))
            return true;
    return false;
}
