#include "programs/connect/table/lines.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

#include "programs/common/formats/charset.h"

enum { CHUNK_BYTES = 64 << 10, HEAD_BYTES = 256 };

/* ---- bytes ---- */

static bool window_has_next(const struct lines *lines)
{
    return lines->raw.size > 0 && lines->next.offset >= lines->raw_offset &&
           lines->next.offset - lines->raw_offset < lines->raw.size;
}

/* Returns the bytes from the next line on: at least `size` of them, unless the file ends. */
static enum pawl_error window_get(struct lines *lines, size_t size, struct bytes *window_out,
                                  struct pawl_diag *diag)
{
    struct buffer *raw = &lines->raw;
    size_t skipped = window_has_next(lines) ? lines->next.offset - lines->raw_offset : raw->size;

    for (size_t count = 1; raw->size - skipped < size && count > 0; skipped = 0) {
        if (skipped > 0)
            memmove(raw->data, raw->data + skipped, raw->size - skipped);
        raw->size -= skipped;
        lines->raw_offset = lines->next.offset;

        const uint64_t offset = lines->raw_offset + raw->size;
        uint8_t *end = buffer_extend(raw, CHUNK_BYTES);
        if (end == NULL)
            return PAWL_E_NO_MEMORY;
        raw->size -= CHUNK_BYTES;
        TRY(lines->source->read(lines->source->user, offset, end, CHUNK_BYTES, &count, diag));
        raw->size += count;
    }
    *window_out = bytes_of(raw->data + skipped, raw->size - skipped);
    return PAWL_OK;
}

/* ---- the start of the file ---- */

static enum pawl_error kind_check(struct bytes head, struct pawl_diag *diag)
{
    static const char *const kinds[][2] = {
        {"PK\3\4", "a workbook or a ZIP archive; save the sheet as CSV"},
        {"\xd0\xcf\x11\xe0", "an Excel workbook; save the sheet as CSV"},
        {"\x1f\x8b", "compressed with gzip; unpack it first"},
        {"%PDF-", "a PDF document"},
        {"<!DOCTYPE", "a web page, such as a login page"},
        {"<html", "a web page, such as a login page"},
        {"```", "Markdown; remove the lines with ```"},
        {"<?xml", "XML; read it with pawl.file.read"}};

    if (bytes_have_prefix(head, BYTES_LITERAL("\xef\xbb\xbf")))
        head = bytes_of(head.data + 3, head.size - 3);
    while (head.size > 0 && isspace(head.data[0]))
        head = bytes_of(head.data + 1, head.size - 1);

    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
        if (head.size >= strlen(kinds[i][0]) &&
            strncasecmp((const char *)head.data, kinds[i][0], strlen(kinds[i][0])) == 0)
            return diag_fail(diag, PAWL_E_INVALID, "it is %s", kinds[i][1]);
    return PAWL_OK;
}

enum pawl_error lines_begin(struct lines *lines, const char *encoding, struct bytes media_type,
                            struct pawl_diag *diag)
{
    struct bytes head;
    assert(lines->next.offset == 0);
    TRY(window_get(lines, HEAD_BYTES, &head, diag));
    TRY(kind_check(head, diag));

    struct bytes text = head, name = charset_of_body(&text, media_type);
    lines->next.offset = head.size - text.size;
    if (lines->next.offset == 0 && encoding != NULL)
        name = bytes_string(encoding);
    snprintf(lines->encoding, sizeof lines->encoding, "%.*s", (int)name.size,
             (const char *)name.data);
    return PAWL_OK;
}

/* ---- a line ---- */

/* In every encoding that is read, a line ends with code units that are part of no character. */
struct units {
    size_t size;
    bool is_big_endian;
};

static unsigned unit_at(struct units units, struct bytes window, size_t at)
{
    if (units.size == 1)
        return window.data[at];
    return (unsigned)window.data[at + !units.is_big_endian] << 8 |
           window.data[at + units.is_big_endian];
}

static enum pawl_error raw_line_take(struct lines *lines, struct bytes *line_out,
                                     struct pawl_diag *diag)
{
    const bool is_big_endian = strcasecmp(lines->encoding, "UTF-16BE") == 0;
    const bool is_wide = is_big_endian || strcasecmp(lines->encoding, "UTF-16LE") == 0;
    const struct units units = {is_wide ? 2 : 1, is_big_endian};
    struct bytes window = {0};
    size_t size = 0, end_size = 0;

    for (; end_size == 0; size += end_size == 0 ? units.size : 0) {
        if (size > ROW_BYTES_MAX)
            return diag_fail(diag, PAWL_E_INVALID, "line %" PRIu64 " is longer than %d KiB",
                             lines->next.count + 1, ROW_BYTES_MAX >> 10);
        if (size + 2 * units.size > window.size)
            TRY(window_get(lines, size + 2 * units.size, &window, diag));
        if (size + units.size > window.size) {
            size = window.size;
            break;
        }

        const unsigned unit = unit_at(units, window, size);
        if (unit == '\r' && size + 2 * units.size <= window.size &&
            unit_at(units, window, size + units.size) == '\n')
            end_size = 2 * units.size;
        else if (unit == '\r' || unit == '\n')
            end_size = units.size;
    }

    *line_out = bytes_of(size + end_size > 0 ? window.data : NULL, size);
    lines->next.offset += size + end_size;
    lines->next.count += size + end_size > 0;
    return PAWL_OK;
}

enum pawl_error lines_next(struct lines *lines, struct bytes *line_out, struct pawl_diag *diag)
{
    struct buffer *decoded = &lines->decoded;
    TRY(raw_line_take(lines, line_out, diag));
    if (line_out->size == 0)
        return PAWL_OK;

    /* UTF-16 without a byte order mark passes for UTF-8 with zero bytes. */
    buffer_reset(decoded);
    lines->is_undecodable =
        !charset_decode(*line_out, bytes_string(lines->encoding), decoded, NULL) ||
        (decoded->size > 0 && memchr(decoded->data, '\0', decoded->size) != NULL);
    if (lines->is_undecodable)
        return diag_fail(diag, PAWL_E_INVALID,
                         "line %" PRIu64 " is not %s text; save the file as CSV UTF-8, or set "
                         "'encoding', such as windows-1252, windows-1250, cp932 or utf-16le",
                         lines->next.count, lines->encoding);

    *line_out = decoded->size > 0 ? buffer_bytes(decoded) : BYTES_LITERAL("");
    if (bytes_equal(*line_out, BYTES_LITERAL("\x1a"))) /* the end-of-file mark of DOS */
        line_out->size = 0;
    return decoded->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

void lines_done(struct lines *lines)
{
    buffer_done(&lines->raw);
    buffer_done(&lines->decoded);
}
