#include "proto/reasons/argument_notes.h"

#include <strings.h>

#include "proto/base/suggestion.h"
#include "proto/value/value.h"

bool header_is_idempotency_key(struct bytes name)
{
    return word_is(name, "idempotency-key") || word_is(name, "x-idempotency-key");
}

bool url_has_dot_segment(const char *text)
{
    const char *const end = text + strcspn(text, "?#");
    for (const char *at = strchr(text, '/'); at != NULL && at < end; at = strchr(at, '/')) {
        int dots = 0;
        for (at++; *at == '.' || strncasecmp(at, "%2e", 3) == 0; dots++)
            at += *at == '.' ? 1 : 3;
        if ((dots == 1 || dots == 2) && (at == end || *at == '/'))
            return true;
    }
    return false;
}

bool warning_line_take(struct bytes *lines, struct bytes *line_out)
{
    if (lines->size == 0)
        return false;

    const uint8_t *end = memchr(lines->data, '\n', lines->size);
    *line_out = bytes_of(lines->data, end != NULL ? (size_t)(end - lines->data) : lines->size);

    const size_t taken = line_out->size + (end != NULL);
    *lines = bytes_of(lines->data + taken, lines->size - taken);
    return true;
}

static uint8_t lower_case(uint8_t character)
{
    return character >= 'A' && character <= 'Z' ? character | 0x20 : character;
}

static bool is_named(struct bytes name, const char *wanted)
{
    if (wanted == NULL || strlen(wanted) != name.size)
        return false;

    for (size_t i = 0; i < name.size; i++)
        if (lower_case(name.data[i]) != lower_case((uint8_t)wanted[i]))
            return false;
    return true;
}

static enum pawl_error list_check(struct bytes list, const char *key_name, const char *problem,
                                  struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    if (list.size == 0 || value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return PAWL_OK;

    for (uint32_t i = 0; i < head.count / 2; i++) {
        struct bytes name, expression;
        TRY(value_take(&cursor, &name));
        TRY(value_take(&cursor, &expression));
        if (!value_string(name, &name) || !value_string(expression, &expression) ||
            (!header_is_idempotency_key(name) && !is_named(name, key_name)))
            continue;

        return diag_fail(diag, PAWL_E_INVALID,
                         "%.*s has a missing value in '%.*s', %s; nothing was sent; correct the "
                         "expression or the data",
                         (int)name.size, (const char *)name.data, (int)expression.size,
                         (const char *)expression.data, problem);
    }
    return PAWL_OK;
}

enum pawl_error argument_notes_check_key(struct bytes notes, const char *key_name,
                                         struct pawl_diag *diag)
{
    if (notes.size == 0)
        return PAWL_OK;

    TRY(list_check(value_map_part(notes, BYTES_LITERAL(NOTE_MISSING_KEYS)), key_name,
                   "and no other value, so it cannot tell this request from others", diag));
    return list_check(value_map_part(notes, BYTES_LITERAL(NOTE_SHARED_KEYS)), key_name,
                      "and so equals the key of an earlier step, item or sibling workflow, which "
                      "would make this request a repeat",
                      diag);
}
