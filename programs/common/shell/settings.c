#include "programs/common/shell/settings.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "programs/common/shell/print.h"
#include "proto/text/json.h"

/* ---- words become a map ---- */

/* "breaker.wait=10s": what is left of the name, and the value. */
struct setting {
    struct bytes name, value;
};

/* A name up to its next dot. In quotes it may have dots of its own. */
static struct bytes part_of(struct bytes name)
{
    const bool is_quoted = name.size > 1 && name.data[0] == '"';
    const uint8_t *quote = is_quoted ? memchr(name.data + 1, '"', name.size - 1) : NULL;
    const size_t from = quote != NULL ? (size_t)(quote - name.data) : 0;
    const uint8_t *dot = name.size > 0 ? memchr(name.data + from, '.', name.size - from) : NULL;
    return bytes_of(name.data, dot != NULL ? (size_t)(dot - name.data) : name.size);
}

static struct bytes unquoted(struct bytes part)
{
    const bool is_quoted = part.size > 1 && part.data[0] == '"' && part.data[part.size - 1] == '"';
    return is_quoted ? bytes_of(part.data + 1, part.size - 2) : part;
}

/* How many of them, from the first on, are of one map. */
static size_t group_size(const struct setting *settings, size_t count)
{
    const struct bytes part = part_of(settings[0].name);
    size_t size = 1;
    while (size < count && settings[0].name.size > part.size &&
           settings[size].name.size > part.size && bytes_equal(part_of(settings[size].name), part))
        size++;
    return size;
}

/* They are in the order of their names. */
static void settings_pack(struct setting *settings, size_t count, struct buffer *out)
{
    uint32_t pairs = 0;
    for (size_t i = 0; i < count; i += group_size(&settings[i], count - i))
        pairs++;
    pack_map(out, pairs);
    for (size_t i = 0, size; i < count; i += size) {
        const struct bytes part = part_of(settings[i].name);
        size = group_size(&settings[i], count - i);
        pack_string(out, unquoted(part));
        if (settings[i].name.size > part.size) {
            for (size_t k = i; k < i + size; k++)
                settings[k].name = bytes_of(settings[k].name.data + part.size + 1,
                                            settings[k].name.size - part.size - 1);
            settings_pack(&settings[i], size, out);
        } else if (json_read(settings[i].value, NULL, out, NULL) != PAWL_OK) {
            pack_string(out, settings[i].value); /* 20 is a number, and 100/s a text */
        }
    }
}

static int setting_order(const void *a, const void *b)
{
    const struct setting *left = a, *right = b;
    return bytes_compare(left->name, right->name);
}

enum pawl_error settings_read(const char *const *words, size_t count, struct buffer *out,
                              struct pawl_diag *diag)
{
    struct setting *settings = calloc(count, sizeof *settings);
    if (settings == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the settings");
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < count && error == PAWL_OK; i++) {
        const char *sign = strchr(words[i], '=');
        if (sign == NULL || sign == words[i])
            error = diag_fail(diag, PAWL_E_INVALID,
                              "invalid setting '%s'; expected NAME=VALUE, such as running=20",
                              words[i]);
        else
            settings[i] = (struct setting){.name = bytes_of(words[i], (size_t)(sign - words[i])),
                                           .value = bytes_string(sign + 1)};
    }
    if (error == PAWL_OK) {
        qsort(settings, count, sizeof *settings, setting_order);
        settings_pack(settings, count, out);
        error = value_check(buffer_bytes(out), NULL, diag);
    }
    free(settings);
    return error;
}

/* ---- and back ---- */

/* A word as a shell takes it, behind what is there. */
static void word_write(struct bytes word, struct buffer *out)
{
    bool is_plain = word.size > 0;
    for (size_t i = 0; i < word.size; i++)
        is_plain &= isalnum(word.data[i]) || strchr("%+,-./:=@_", word.data[i]) != NULL;
    if (out->size > 0)
        buffer_append(out, " ", 1);
    buffer_append(out, "'", !is_plain);
    for (size_t i = 0; i < word.size; i++)
        if (word.data[i] == '\'')
            buffer_append(out, "'\\''", 4);
        else
            buffer_append(out, &word.data[i], 1);
    buffer_append(out, "'", !is_plain);
}

/* What is behind `name` in the buffer: each value as a word, unless `except` has its name. */
static void words_write(struct bytes value, struct bytes except, struct buffer *name,
                        struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    const size_t before = name->size;
    struct value_head head, key;
    struct bytes part, text;
    if (value_kind_of(value) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK) {
        if (except.size > 0)
            return;
        buffer_append(name, "=", 1);
        if (value_string(value, &text))
            buffer_append(name, text.data, text.size);
        else
            json_write(value, JSON_COMPACT, name);
        word_write(buffer_bytes(name), out);
        return;
    }
    for (uint32_t i = 0; i < head.count && value_next(&cursor, &key) == PAWL_OK &&
                         value_take(&cursor, &part) == PAWL_OK;
         i++) {
        const bool has_dot = key.bytes.size > 0 && memchr(key.bytes.data, '.', key.bytes.size);
        buffer_append(name, ".", before > 0);
        buffer_append(name, "\"", has_dot);
        buffer_append(name, key.bytes.data, key.bytes.size);
        buffer_append(name, "\"", has_dot);
        words_write(part, value_map_part(except, key.bytes), name, out);
        name->size = before;
    }
}

void settings_write(struct bytes map, struct buffer *out)
{
    struct buffer name = {0};
    words_write(map, bytes_of(NULL, 0), &name, out);
    buffer_done(&name);
}

void settings_removed_warn(enum pawl_error read_error, struct bytes before, struct bytes after)
{
    if (read_error != PAWL_OK && read_error != PAWL_E_NOT_FOUND) {
        fprintf(stderr,
                "warning: this replaced any earlier settings, which could not be read (%s)\n",
                pawl_error_name(read_error));
        return;
    }

    struct buffer name = {0}, words = {0};
    if (before.size > 0 && value_kind_of(before) == VALUE_MAP)
        words_write(before, after, &name, &words);
    if (words.size > 0) {
        fputs("warning: this replaced all earlier settings, and so removed ", stderr);
        text_print(stderr, buffer_bytes(&words));
        fputc('\n', stderr);
        hint_print("to keep them, repeat the command with these settings added");
    }
    buffer_done(&words);
    buffer_done(&name);
}
