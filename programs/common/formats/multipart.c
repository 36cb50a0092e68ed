#include "programs/common/formats/multipart.h"

#include "programs/common/formats/charset.h"
#include "programs/common/formats/disposition.h"
#include "programs/common/formats/fields.h"
#include "programs/common/formats/header_text.h"

enum { PARTS_MAX = 1000, BOUNDARY_BYTES_MAX = 70 };

struct part {
    struct bytes disposition, type, content;
    bool is_encoded; /* in base64 or quoted-printable */
};

struct form {
    const struct multipart_store *store;
    struct bytes delimiter; /* a line break with the boundary */
    struct bytes charset;   /* the field _charset_, or empty */
    struct fields fields;
    struct buffer text; /* the latest decoded name or value */
};

typedef enum pawl_error (*part_visit)(struct form *form, const struct part *part, size_t number,
                                      struct pawl_diag *diag);

/* ---- a part ---- */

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
            part_out->disposition = line;
        else if (is_word(header, "content-type"))
            part_out->type = trimmed(line);
        else if (is_word(header, "content-transfer-encoding"))
            part_out->is_encoded =
                !is_word(line, "7bit") && !is_word(line, "8bit") && !is_word(line, "binary");
    }
    return text.size == 0; /* a part without content needs no empty line */
}

static enum pawl_error part_survey(struct form *form, const struct part *part, size_t number,
                                   struct pawl_diag *diag)
{
    if (part->is_encoded)
        return diag_fail(diag, PAWL_E_INVALID,
                         "part %zu has a Content-Transfer-Encoding; send it as plain UTF-8",
                         number);

    if (is_word(disposition_parameter(part->disposition, "name"), "_charset_"))
        form->charset = trimmed(part->content);
    return PAWL_OK;
}

/* A browser sends a file input without a file as an empty file without a name. */
static bool part_is_file(const struct part *part)
{
    const struct bytes plain = disposition_parameter(part->disposition, "filename");
    const struct bytes encoded = disposition_parameter(part->disposition, "filename*");

    return (plain.data != NULL || encoded.data != NULL) &&
           plain.size + encoded.size + part->content.size > 0;
}

static enum pawl_error text_take(struct form *form, bool is_decoded, size_t number,
                                 struct pawl_diag *diag)
{
    if (!is_decoded)
        return diag_fail(diag, PAWL_E_INVALID,
                         "part %zu is not UTF-8; name its charset in its own Content-Type, or in a "
                         "field _charset_",
                         number);

    pack_string(&form->fields.pairs, buffer_bytes(&form->text));
    form->fields.pairs.is_failed |= form->text.is_failed;
    buffer_reset(&form->text);
    return PAWL_OK;
}

static enum pawl_error part_add(struct form *form, const struct part *part, size_t number,
                                struct pawl_diag *diag)
{
    const struct bytes name = disposition_parameter(part->disposition, "name");
    const struct bytes own = charset_of_type(part->type);
    const struct bytes charset = own.size > 0 ? own : form->charset;
    buffer_reset(&form->text);
    TRY(text_take(form, disposition_decode(name, charset, &form->text), number, diag));
    if (!part_is_file(part))
        return text_take(form, charset_decode_field(part->content, charset, &form->text), number,
                         diag);

    disposition_file_name(part->disposition, charset, &form->text);
    const struct multipart_file file = {part->content, buffer_bytes(&form->text), part->type};
    return form->store->put(form->store->user, &file, &form->fields.pairs, diag);
}

/* ---- the body ---- */

/* `rest` follows the first boundary's line. */
static enum pawl_error parts_visit(struct form *form, struct bytes rest, part_visit visit,
                                   struct pawl_diag *diag)
{
    for (size_t number = 1; number <= PARTS_MAX; number++) {
        struct bytes text, padding;
        struct part part;
        if (!until_take(&rest, form->delimiter, &text))
            return diag_fail(diag, PAWL_E_INVALID, "no boundary follows part %zu", number);
        if (!part_parse(text, &part) ||
            disposition_parameter(part.disposition, "name").data == NULL)
            return diag_fail(diag, PAWL_E_INVALID,
                             "part %zu has no name, or its headers do not end", number);
        TRY(visit(form, &part, number, diag));

        if (bytes_have_prefix(rest, BYTES_LITERAL("--")))
            return PAWL_OK;
        if (!until_take(&rest, BYTES_LITERAL("\r\n"), &padding) || trimmed(padding).size > 0)
            return diag_fail(diag, PAWL_E_INVALID, "the boundary after part %zu is malformed",
                             number);
    }
    return diag_fail(diag, PAWL_E_LIMIT, "it has more than %d parts", PARTS_MAX);
}

/* A preamble ends at the first line that starts with two hyphens, and that a header follows. */
static struct bytes preamble_skip(struct bytes body)
{
    const size_t size = strlen("content-");
    struct bytes rest = trimmed(body), line;
    if (bytes_have_prefix(rest, BYTES_LITERAL("--")))
        return rest;

    for (struct bytes start = rest; until_take(&rest, BYTES_LITERAL("\n"), &line); start = rest)
        if (bytes_have_prefix(line, BYTES_LITERAL("--")) && rest.size > size &&
            is_word(bytes_of(rest.data, size), "content-"))
            return start;
    return trimmed(body);
}

bool multipart_has_boundary(struct bytes body)
{
    return bytes_have_prefix(preamble_skip(body), BYTES_LITERAL("--"));
}

/* A form without fields has only the last boundary. One that has lost its line feeds, as with
 * `curl -d @FILE`, has the semicolon of a Content-Disposition, which no boundary has. */
static bool is_empty_form(struct bytes body)
{
    return body.size > strlen("----") && memchr(body.data, '\n', body.size) == NULL &&
           memchr(body.data, ';', body.size) == NULL &&
           bytes_equal(rest_of(body, body.size - 2), BYTES_LITERAL("--"));
}

enum pawl_error multipart_read(struct bytes body, const struct multipart_store *store,
                               struct buffer *value_out, struct pawl_diag *diag)
{
    uint8_t delimiter[sizeof "\r\n--" + BOUNDARY_BYTES_MAX] = "\r\n";
    struct bytes rest = preamble_skip(body), line = {0};
    struct form form = {.store = store};
    enum pawl_error error = PAWL_OK;
    if (!is_empty_form(rest)) {
        const bool has_line = until_take(&rest, BYTES_LITERAL("\r\n"), &line);
        line = trimmed(line);
        if (!has_line || line.size <= strlen("--") || line.size > strlen("--") + BOUNDARY_BYTES_MAX)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the first line must be a boundary, and end with CR LF");
        memcpy(delimiter + 2, line.data, line.size);
        form.delimiter = bytes_of(delimiter, 2 + line.size);

        /* The field _charset_ also applies to those before it. */
        TRY(parts_visit(&form, rest, part_survey, diag));
        error = parts_visit(&form, rest, part_add, diag);
    }

    buffer_done(&form.text);
    fields_take(&form.fields, value_out);
    return error == PAWL_OK && value_out->is_failed ? PAWL_E_NO_MEMORY : error;
}
