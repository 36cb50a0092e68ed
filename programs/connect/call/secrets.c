#include "programs/connect/call/secrets.h"

#include <ctype.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/connect/call/values.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/text/callback_token.h"
#include "proto/files/files_guard.h"
#include "runtime/bounded.h"
#include "proto/text/json.h"

/* One step's arguments being filled. */
struct filling {
    const char *directory;
    struct arena *arena;
    struct masks *masks;
    struct pawl_diag *diag;
    struct bytes callback_secret, callback_url;
    struct masks *carried; /* may be NULL */
};

struct named_secret {
    struct bytes name, text;
};

/* ---- one secret ---- */

static bool is_name(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++)
        if (!isalnum(name.data[i]) && (i == 0 || strchr("-_.", name.data[i]) == NULL))
            return false;
    return name.size > 0 && name.size <= NAME_BYTES_MAX;
}

static bool file_read(const struct filling *filling, struct bytes name, struct buffer *out)
{
    char path[4096];
    if (filling->directory == NULL)
        return false;
    const int size = snprintf(path, sizeof path, "%s/%.*s", filling->directory, (int)name.size,
                              (const char *)name.data);
    const int fd = size < (int)sizeof path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    ssize_t count = 0;
    if (fd < 0)
        return false;
    do {
        uint8_t *at = buffer_extend(out, 4096);
        if (at == NULL)
            break;
        count = read(fd, at, 4096);
        out->size -= 4096 - (size_t)(count > 0 ? count : 0);
    } while (count > 0);
    close(fd);
    return count == 0 && !out->is_failed;
}

static bool variable_read(struct bytes name, char variable[], struct buffer *out)
{
    size_t size = strlen(SECRET_VARIABLE);
    memcpy(variable, SECRET_VARIABLE, size);
    for (size_t i = 0; i < name.size; i++)
        variable[size++] = (char)(isalnum(name.data[i]) ? toupper(name.data[i]) : '_');
    variable[size] = '\0';
    const char *value = getenv(variable);
    if (value != NULL)
        buffer_append(out, value, strlen(value));
    return value != NULL;
}

static bool is_blank(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (!isspace(text.data[i]))
            return false;
    return true;
}

/* Its text, without the byte order mark and the line end that editors leave. */
static enum pawl_error text_read(const struct filling *filling, struct bytes name,
                                 struct bytes *text_out)
{
    char variable[sizeof SECRET_VARIABLE + NAME_BYTES_MAX] = "";
    struct buffer text = {.limit = VALUE_BYTES_MAX};
    if (!is_name(name))
        return diag_fail(
            filling->diag, PAWL_E_FORBIDDEN,
            "'%.*s' can be no secret of a connector: letters, digits, '-', '_' and '.'",
            (int)utf8_cut(name, 80).size, (const char *)name.data);
    if (filling->directory != NULL && !path_responds(filling->directory, MOUNT_PATIENCE_MS))
        return diag_fail(filling->diag, PAWL_E_NOT_READY,
                         "cannot read %s: its mount does not respond", filling->directory);
    if (!file_read(filling, name, &text) && !variable_read(name, variable, &text)) {
        buffer_done(&text);
        return diag_fail(filling->diag, PAWL_E_FORBIDDEN,
                         "this connector has no secret '%.*s': neither a file of that name in "
                         "its secrets directory ('secrets' in pawl.yaml, or --secrets) nor %s",
                         (int)name.size, (const char *)name.data, variable);
    }
    if (text.size > 0 && text.data[text.size - 1] == '\n')
        text.size--;
    if (text.size > 0 && text.data[text.size - 1] == '\r')
        text.size--;
    *text_out = arena_copy(filling->arena, text_unmarked(buffer_bytes(&text)));
    const bool is_empty = !text.is_failed && is_blank(text_unmarked(buffer_bytes(&text)));
    const bool is_whole = !text.is_failed && text_out->data != NULL;
    buffer_done(&text);
    if (is_empty)
        return diag_fail(filling->diag, PAWL_E_INVALID, "the secret '%.*s' is empty; check %s",
                         (int)name.size, (const char *)name.data,
                         variable[0] != '\0' ? variable : "its file in --secrets");
    if (!is_whole || !utf8_is_valid(*text_out))
        return diag_fail(filling->diag, PAWL_E_INVALID,
                         "the secret '%.*s' is not UTF-8 text of at most 1 MiB", (int)name.size,
                         (const char *)name.data);
    return PAWL_OK;
}

/* As a value: an object, or the text. */
static enum pawl_error value_make(const struct filling *filling, struct bytes text,
                                  struct bytes *value_out)
{
    struct buffer value = {.limit = 0};
    const bool is_object =
        text.size > 0 && text.data[0] == '{' && json_read(text, NULL, &value, NULL) == PAWL_OK;
    if (!is_object)
        pack_string(&value, text);
    *value_out = arena_copy(filling->arena, buffer_bytes(&value));
    buffer_done(&value);
    return value_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error masks_add(struct masks *masks, struct arena *arena, struct bytes text)
{
    if (text.size == 0)
        return PAWL_OK;
    if (!ARENA_RESERVE(arena, &masks->texts, &masks->capacity, masks->count + 1))
        return PAWL_E_NO_MEMORY;
    masks->texts[masks->count++] = text;
    return PAWL_OK;
}

enum pawl_error masks_add_named(struct masks *masks, struct arena *arena, struct bytes name,
                                struct bytes text)
{
    size_t at = 0;
    while (at < text.size && (!iscntrl(text.data[at]) || text.data[at] == '\t'))
        at++;
    if (at < text.size) {
        if (!ARENA_RESERVE(arena, &masks->named, &masks->named_capacity,
                           masks->named_count + 1))
            return PAWL_E_NO_MEMORY;
        masks->named[masks->named_count++] = (struct named_secret){name, text};
    }
    return masks_add(masks, arena, text);
}

const char *masks_control_hint(const struct masks *masks, struct arena *arena, struct bytes text)
{
    for (size_t i = 0; i < masks->named_count; i++) {
        const struct named_secret *secret = &masks->named[i];
        char hint[PATH_MAX + 80];
        if (text.size == 0 ||
            memmem(text.data, text.size, secret->text.data, secret->text.size) == NULL)
            continue;
        snprintf(hint, sizeof hint,
                 ": the secret '%.*s' has a line break or another control character",
                 (int)secret->name.size, (const char *)secret->name.data);
        const char *copy = arena_string(arena, bytes_string(hint));
        return copy != NULL ? copy : "";
    }
    return "";
}

static enum pawl_error text_carry(const struct filling *filling, struct bytes text)
{
    const struct bytes scheme = BYTES_LITERAL("Bearer ");
    if (bytes_have_prefix(text, scheme)) /* a service can repeat the token alone */
        text = bytes_of(text.data + scheme.size, text.size - scheme.size);

    if (filling->carried == NULL || text.size < CARRIED_BYTES_MIN)
        return PAWL_OK;
    return masks_add(filling->carried, filling->arena, text);
}

/* Masks every string in a value, and every number that is long enough to be a credential. */
static enum pawl_error value_mask(const struct filling *filling, struct bytes secret,
                                  struct bytes value)
{
    enum { NUMBER_BYTES_MIN = 4 };
    struct value_cursor elements = elements_of(value), members = members_of(value);
    struct buffer buffer = {0};
    struct bytes name, part;
    while (element_next(&elements, &part) || member_next(&members, &name, &part))
        TRY(value_mask(filling, secret, part));
    if (value_string(value, &part)) {
        TRY(text_carry(filling, part));
        return masks_add_named(filling->masks, filling->arena, secret, part);
    }
    if (value_kind_of(value) != VALUE_INTEGER && value_kind_of(value) != VALUE_UNSIGNED)
        return PAWL_OK;
    value_text_append(value, &buffer);
    part = arena_take(filling->arena, &buffer);
    if (part.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(text_carry(filling, part));
    return part.size < NUMBER_BYTES_MIN ? PAWL_OK : masks_add(filling->masks, filling->arena, part);
}

/* way: [NAME, MEMBER...] */
static enum pawl_error secret_read(const struct filling *filling, struct bytes way,
                                   struct bytes *value_out)
{
    struct value_cursor cursor = value_cursor_of(way);
    struct value_head head;
    struct bytes name = {NULL, 0}, part, text;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY || head.count == 0 ||
        value_take(&cursor, &part) != PAWL_OK || !value_string(part, &name))
        return diag_fail(filling->diag, PAWL_E_INVALID, "a secret without a name");
    if (bytes_equal(name, BYTES_LITERAL(FILES_GUARD)) ||
        bytes_equal(name, BYTES_LITERAL(RESULTS_GUARD)) ||
        bytes_equal(name, BYTES_LITERAL(SENSITIVE_GUARD))) {
        *value_out = value_null;
        return PAWL_OK;
    }
    if (filling->callback_url.size > 0 && bytes_equal(name, filling->callback_secret))
        text = filling->callback_url;
    else
        TRY(text_read(filling, name, &text));
    TRY(value_make(filling, text, value_out));
    while (cursor.at != cursor.end) {
        if (value_take(&cursor, &part) != PAWL_OK || !value_string(part, &text) ||
            !value_map_get(*value_out, text, value_out))
            return diag_fail(filling->diag, PAWL_E_FORBIDDEN,
                             "the secret '%.*s' is no JSON object with the member '%.*s'",
                             (int)name.size, (const char *)name.data, (int)utf8_cut(text, 80).size,
                             (const char *)text.data);
    }
    return value_mask(filling, name, *value_out);
}

/* ---- arguments ---- */

/* Texts and {"secret": WAY} by turns; a secret that stands alone stays what it is. */
static enum pawl_error place_fill(const struct filling *filling, struct bytes parts,
                                  struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(parts);
    struct buffer text = {.limit = VALUE_BYTES_MAX};
    struct value_head head;
    struct bytes part = value_null, way;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return diag_fail(filling->diag, PAWL_E_INVALID, "a place of a secret that has none");
    const bool is_alone = head.count == 1;
    enum pawl_error error = PAWL_OK;
    while (error == PAWL_OK && cursor.at != cursor.end && value_take(&cursor, &part) == PAWL_OK) {
        if (value_map_get(part, BYTES_LITERAL("secret"), &way))
            error = secret_read(filling, way, &part);
        if (error == PAWL_OK && !is_alone)
            value_text_append(part, &text);
    }
    if (error == PAWL_OK && is_alone)
        pack_value(out, part);
    else if (error == PAWL_OK)
        pack_string(out, buffer_bytes(&text));
    buffer_done(&text);
    return error;
}

/* Ways that lead to places below a value; each is what is left of it. */
struct ways {
    struct value_cursor *at;
    size_t count;
};

/* Those that go on with a key, or with the place of an element. */
static bool ways_follow(const struct filling *filling, const struct ways *ways,
                        const struct bytes *key, uint32_t element, struct ways *out)
{
    *out = (struct ways){.at = arena_array(filling->arena, ways->count, sizeof *out->at)};
    for (size_t i = 0; i < ways->count && out->at != NULL; i++) {
        struct value_cursor cursor = ways->at[i];
        struct bytes step, text;
        int64_t number;
        if (value_take(&cursor, &step) == PAWL_OK &&
            (key != NULL ? value_string(step, &text) && bytes_equal(text, *key)
                         : value_integer(step, &number) && number == element))
            out->at[out->count++] = cursor;
    }
    return out->at != NULL;
}

static enum pawl_error fill(const struct filling *filling, struct bytes value,
                            const struct ways *ways, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes key, part;
    struct ways next;
    if (ways->count == 0) {
        pack_value(out, value);
        return PAWL_OK;
    }
    if (ways->at[0].at == ways->at[0].end)
        return place_fill(filling, value, out);
    if (value_next(&cursor, &head) != PAWL_OK ||
        (head.kind != VALUE_MAP && head.kind != VALUE_ARRAY))
        return diag_fail(filling->diag, PAWL_E_INVALID, "a way to a secret that leads nowhere");
    const bool is_map = head.kind == VALUE_MAP;
    if (is_map)
        pack_map(out, head.count);
    else
        pack_array(out, head.count);
    for (uint32_t i = 0; i < head.count; i++) {
        if (is_map) {
            TRY(value_take(&cursor, &part));
            (void)value_string(part, &key);
            pack_value(out, part);
        }
        TRY(value_take(&cursor, &part));
        if (!ways_follow(filling, ways, is_map ? &key : NULL, i, &next))
            return PAWL_E_NO_MEMORY;

        /* Results have user names and addresses. authenticate.c knows which parts are proofs. */
        struct filling below = *filling;
        if (is_map && bytes_equal(key, BYTES_LITERAL("authentication")))
            below.carried = NULL;
        TRY(fill(&below, part, &next, out));
    }
    return PAWL_OK;
}

static enum pawl_error ways_read(const struct filling *filling, struct bytes places,
                                 struct ways *ways_out)
{
    struct value_cursor cursor = value_cursor_of(places);
    struct value_head head;
    struct bytes way;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return PAWL_OK;
    ways_out->at = arena_array(filling->arena, head.count, sizeof *ways_out->at);
    if (ways_out->at == NULL)
        return PAWL_E_NO_MEMORY;
    while (cursor.at != cursor.end && value_take(&cursor, &way) == PAWL_OK) {
        struct value_cursor inner = value_cursor_of(way);
        if (value_next(&inner, &head) == PAWL_OK && head.kind == VALUE_ARRAY && head.count > 0)
            ways_out->at[ways_out->count++] = inner;
    }
    return PAWL_OK;
}

enum pawl_error secrets_fill(const char *directory, const char *callback_url,
                             struct bytes arguments, struct arena *arena, struct bytes *filled_out,
                             struct masks *masks, struct masks *carried, struct pawl_diag *diag)
{
    const struct bytes name = value_map_string(arguments, BYTES_LITERAL("callback"));
    const struct bytes url = bytes_string(callback_url);
    const struct filling filling = {directory, arena, masks, diag, name, url, carried};
    struct buffer filled = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct ways ways = {.count = 0};
    struct bytes places;
    *filled_out = arguments;
    if (!value_map_get(arguments, BYTES_LITERAL("secrets"), &places))
        return PAWL_OK;
    TRY(ways_read(&filling, places, &ways));
    enum pawl_error error = fill(&filling, arguments, &ways, &filled);
    if (error == PAWL_OK)
        *filled_out = arena_copy(arena, buffer_bytes(&filled));
    if (error == PAWL_OK && (filled.is_failed || filled_out->data == NULL))
        error = PAWL_E_NO_MEMORY;
    buffer_done(&filled);
    return error;
}

/* ---- what is told ---- */

enum spelling { VERBATIM, PERCENT_ENCODED, BACKSLASH_ESCAPED, SPELLINGS };

static bool hex_read(struct bytes text, size_t at, size_t size, uint32_t *number_out)
{
    char digits[5] = "";
    for (size_t i = 0; i < size; i++) {
        if (at + i >= text.size || !isxdigit(text.data[at + i]))
            return false;
        digits[i] = (char)text.data[at + i];
    }
    *number_out = (uint32_t)strtoul(digits, NULL, 16);
    return true;
}

/* Matches the escape sequence at the start of `text` against the start of `secret`. Returns the
 * size of the sequence, or 0, and the number of bytes that it stands for in `matched_out`. */
static size_t escape_match(struct bytes text, struct bytes secret, size_t *matched_out)
{
    static const char letters[] = "bfnrt", controls[] = "\b\f\n\r\t";
    struct buffer value = {0};
    struct bytes character;
    uint32_t code;
    if (text.data[1] != 'u' || !hex_read(text, 2, 4, &code)) {
        const char *letter = memchr(letters, text.data[1], sizeof letters - 1);
        const uint8_t meant = letter != NULL ? (uint8_t)controls[letter - letters] : text.data[1];
        return meant == secret.data[0] ? 2 : 0;
    }
    char json[16];
    const int size = code >= 0xd800 && code < 0xdc00 && text.size >= 12 ? 12 : 6;
    snprintf(json, sizeof json, "\"%.*s\"", size, (const char *)text.data);
    const bool is_match = json_read(bytes_string(json), NULL, &value, NULL) == PAWL_OK &&
                          value_string(buffer_bytes(&value), &character) &&
                          bytes_have_prefix(secret, character);
    *matched_out = is_match ? character.size : 0;
    buffer_done(&value);
    return is_match ? (size_t)size : 0;
}

/* Returns the size of `secret` as it is spelled at the start of `text`, or 0. */
static size_t secret_match(struct bytes text, struct bytes secret, enum spelling spelling)
{
    size_t at = 0;
    while (secret.size > 0 && at < text.size) {
        const uint8_t c = text.data[at];
        size_t size = c == secret.data[0], matched = 1;
        uint32_t code;
        if (spelling == PERCENT_ENCODED && c == '%' && hex_read(text, at + 1, 2, &code))
            size = code == secret.data[0] ? 3 : 0;
        else if (spelling == PERCENT_ENCODED && c == '+' && secret.data[0] == ' ')
            size = 1;
        else if (spelling == BACKSLASH_ESCAPED && c == '\\' && at + 1 < text.size)
            size = escape_match(bytes_of(text.data + at, text.size - at), secret, &matched);
        if (size == 0)
            return 0;
        at += size;
        secret = bytes_of(secret.data + matched, secret.size - matched);
    }
    return secret.size == 0 ? at : 0;
}

/* The longest that a text begins with. */
static size_t mask_size(const struct masks *masks, struct bytes text)
{
    size_t longest = 0;
    for (size_t i = 0; i < masks->count; i++)
        for (enum spelling spelling = VERBATIM; spelling < SPELLINGS; spelling++) {
            const size_t size = secret_match(text, masks->texts[i], spelling);
            longest = size > longest ? size : longest;
        }
    return longest;
}

/* Returns true if `text` has one of the masks in a spelling that starts with the byte `first`. */
static bool masks_occur_from(const struct masks *masks, struct bytes text, uint8_t first)
{
    for (const uint8_t *at; text.size > 0 && (at = memchr(text.data, first, text.size)) != NULL;) {
        const size_t left = text.size - (size_t)(at - text.data);
        if (mask_size(masks, bytes_of(at, left)) > 0)
            return true;
        text = bytes_of(at + 1, left - 1);
    }
    return false;
}

/* Whole files pass through here, so it looks only where a spelling can start. */
bool masks_occur(const struct masks *masks, struct bytes text)
{
    for (size_t i = 0; i < masks->count; i++)
        if (masks->texts[i].size > 0 && masks_occur_from(masks, text, masks->texts[i].data[0]))
            return true;

    for (const char *escape = "%+\\"; *escape != '\0' && masks->count > 0; escape++)
        if (masks_occur_from(masks, text, (uint8_t)*escape))
            return true;
    return false;
}

void masks_write(const struct masks *masks, struct bytes text, struct buffer *out)
{
    if (!masks_occur(masks, text)) { /* that search is much faster */
        buffer_append(out, text.data, text.size);
        text.size = 0;
    }
    for (size_t at = 0, size; at<text.size; at += size> 0 ? size : 1) {
        size = mask_size(masks, bytes_of(text.data + at, text.size - at));
        if (size > 0)
            buffer_append(out, "***", 3);
        else
            buffer_append(out, text.data + at, 1);
    }
    callback_tokens_mask(out);
}

bool masks_write_value(const struct masks *masks, struct bytes value, struct buffer *out)
{
    struct buffer text = {0}, masked = {0};
    struct value_cursor rest = value_cursor_of(value);
    struct value_head head;
    bool has_replaced = false;

    for (const uint8_t *at = rest.at; value_next(&rest, &head) == PAWL_OK; at = rest.at) {
        const struct bytes encoded = bytes_of(at, (size_t)(rest.at - at));
        buffer_reset(&text);
        buffer_reset(&masked);
        if (head.kind == VALUE_STRING || head.kind == VALUE_INTEGER || head.kind == VALUE_UNSIGNED)
            value_text_append(encoded, &text);
        masks_write(masks, buffer_bytes(&text), &masked);

        const bool is_changed = !bytes_equal(buffer_bytes(&text), buffer_bytes(&masked));
        out->is_failed |= text.is_failed || masked.is_failed;
        has_replaced |= is_changed;
        if (is_changed)
            pack_string(out, buffer_bytes(&masked));
        else
            buffer_append(out, encoded.data, encoded.size);
    }
    buffer_done(&text);
    buffer_done(&masked);
    return has_replaced;
}
