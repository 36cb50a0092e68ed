#include "programs/common/formats/multipart.h"

#include <strings.h>

#include "programs/common/formats/fields.h"
#include "proto/base/utf8.h"

enum { PARTS_MAX = 1000, BOUNDARY_BYTES_MAX = 70 };

struct part {
    struct bytes name, content; /* `name.data` is NULL if there is no name */
    struct bytes file_name, type;
    bool is_file, has_file_name;
    bool is_encoded; /* in base64 or quoted-printable */
};

/* ---- text ---- */

static struct bytes rest_of(struct bytes text, size_t skipped)
{
    return bytes_of(text.data + skipped, text.size - skipped);
}

static struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && text.data[0] <= ' ')
        text = rest_of(text, 1);
    while (text.size > 0 && text.data[text.size - 1] <= ' ')
        text.size--;
    return text;
}

static bool is_word(struct bytes text, const char *word)
{
    text = trimmed(text);
    return text.size == strlen(word) && strncasecmp((const char *)text.data, word, text.size) == 0;
}

/* Moves `rest` past the first separator, and gives what precedes it. Returns false without one. */
static bool until_take(struct bytes *rest, struct bytes separator, struct bytes *taken_out)
{
    const uint8_t *found =
        rest->size > 0 ? memmem(rest->data, rest->size, separator.data, separator.size) : NULL;
    if (found == NULL)
        return false;
    *taken_out = bytes_of(rest->data, (size_t)(found - rest->data));
    *rest = rest_of(*rest, taken_out->size + separator.size);
    return true;
}

/* ---- a part ---- */

/* Takes the text up to the next semicolon outside quotes. Browsers write a quote as %22. */
static struct bytes parameter_take(struct bytes *rest)
{
    size_t size = 0;
    for (bool is_quoted = false; size < rest->size && (is_quoted || rest->data[size] != ';');
         size++)
        is_quoted ^= rest->data[size] == '"';
    const struct bytes parameter = bytes_of(rest->data, size);
    *rest = rest_of(*rest, size + (size < rest->size));
    return parameter;
}

static void disposition_read(struct bytes rest, struct part *part)
{
    while (rest.size > 0) {
        struct bytes key, value = parameter_take(&rest);
        if (!until_take(&value, BYTES_LITERAL("="), &key))
            continue;
        value = trimmed(value);
        if (value.size >= 2 && value.data[0] == '"' && value.data[value.size - 1] == '"')
            value = bytes_of(value.data + 1, value.size - 2);

        if (is_word(key, "name")) {
            part->name = value;
        } else if (is_word(key, "filename") || is_word(key, "filename*")) {
            part->is_file = true;
            part->has_file_name |= value.size > 0;
            if (is_word(key, "filename")) /* RFC 7578 forbids the encoded form */
                part->file_name = value;
        }
    }
}

struct bytes multipart_file_name(struct bytes disposition)
{
    struct part part = {0};
    disposition_read(disposition, &part);
    return part.file_name;
}

/* Returns false if the headers do not end. */
static bool part_parse(struct bytes text, struct part *part_out)
{
    *part_out = (struct part){0};
    for (struct bytes line, header; until_take(&text, BYTES_LITERAL("\r\n"), &line);) {
        if (line.size == 0) {
            part_out->content = text;
            return true;
        }
        if (!until_take(&line, BYTES_LITERAL(":"), &header))
            continue;
        if (is_word(header, "content-disposition"))
            disposition_read(line, part_out);
        else if (is_word(header, "content-type"))
            part_out->type = trimmed(line);
        else if (is_word(header, "content-transfer-encoding"))
            part_out->is_encoded =
                !is_word(line, "7bit") && !is_word(line, "8bit") && !is_word(line, "binary");
    }
    return text.size == 0; /* a part without content needs no empty line */
}

static enum pawl_error part_add(struct bytes text, size_t number,
                                const struct multipart_store *store, struct fields *fields,
                                struct pawl_diag *diag)
{
    struct part part;
    if (!part_parse(text, &part) || part.name.data == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "part %zu has no name, or its headers do not end",
                         number);
    /* A browser sends a file input without a file as an empty file without a name. */
    const bool is_file = part.is_file && (part.has_file_name || part.content.size > 0);
    if (part.is_encoded)
        return diag_fail(diag, PAWL_E_INVALID,
                         "part %zu has a Content-Transfer-Encoding; send it as plain UTF-8",
                         number);
    if (!utf8_is_valid(part.name) || (!is_file && !utf8_is_valid(part.content)))
        return diag_fail(diag, PAWL_E_INVALID, "part %zu is not UTF-8", number);

    pack_string(&fields->pairs, part.name);
    if (is_file)
        return store->put(store->user,
                          &(struct multipart_file){part.content, part.file_name, part.type},
                          &fields->pairs, diag);
    pack_string(&fields->pairs, part.content);
    return PAWL_OK;
}

/* ---- the body ---- */

/* `rest` follows the first boundary's line, and `delimiter` is a line break with the boundary. */
static enum pawl_error parts_read(struct bytes rest, struct bytes delimiter,
                                  const struct multipart_store *store, struct fields *fields,
                                  struct pawl_diag *diag)
{
    for (size_t number = 1; number <= PARTS_MAX; number++) {
        struct bytes text, padding;
        if (!until_take(&rest, delimiter, &text))
            return diag_fail(diag, PAWL_E_INVALID, "no boundary follows part %zu", number);
        TRY(part_add(text, number, store, fields, diag));

        if (bytes_have_prefix(rest, BYTES_LITERAL("--")))
            return PAWL_OK;
        if (!until_take(&rest, BYTES_LITERAL("\r\n"), &padding) || trimmed(padding).size > 0)
            return diag_fail(diag, PAWL_E_INVALID, "the boundary after part %zu is malformed",
                             number);
    }
    return diag_fail(diag, PAWL_E_LIMIT, "it has more than %d parts", PARTS_MAX);
}

bool multipart_has_boundary(struct bytes body)
{
    return bytes_have_prefix(trimmed(body), BYTES_LITERAL("--"));
}

/* A form without fields has only the last boundary. */
static bool is_empty_form(struct bytes body)
{
    return body.size > strlen("----") && memchr(body.data, '\n', body.size) == NULL &&
           bytes_equal(rest_of(body, body.size - 2), BYTES_LITERAL("--"));
}

enum pawl_error multipart_read(struct bytes body, const struct multipart_store *store,
                               struct buffer *value_out, struct pawl_diag *diag)
{
    uint8_t delimiter[sizeof "\r\n--" + BOUNDARY_BYTES_MAX] = "\r\n";
    struct bytes rest = trimmed(body), line = {0};
    struct fields fields = {0};
    enum pawl_error error = PAWL_OK;
    if (!is_empty_form(rest)) {
        const bool has_line = until_take(&rest, BYTES_LITERAL("\r\n"), &line);
        line = trimmed(line);
        if (!has_line || line.size <= strlen("--") || line.size > strlen("--") + BOUNDARY_BYTES_MAX)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the first line must be a boundary, and end with CR LF");
        memcpy(delimiter + 2, line.data, line.size);
        error = parts_read(rest, bytes_of(delimiter, 2 + line.size), store, &fields, diag);
    }

    fields_take(&fields, value_out);
    return error == PAWL_OK && value_out->is_failed ? PAWL_E_NO_MEMORY : error;
}
