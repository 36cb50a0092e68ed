#include "programs/connect/table/record.h"

#include <csv.h>
#include <inttypes.h>

enum { BLOCK_BYTES = 4096 };

static void cell_add(void *text, size_t size, void *user)
{
    struct record *record = user;
    pack_string(&record->cells, size > 0 ? bytes_of(text, size) : BYTES_LITERAL(""));

    record->size.count++;
    if (size > 0) {
        record->size.filled++;
        record->size.extent = record->size.count;
    }
}

static int is_space(unsigned char byte)
{
    return byte == ' ';
}

static bool text_parse(struct csv_parser *parser, struct bytes text, bool is_strict,
                       struct record *record)
{
    (void)csv_set_opts(parser, is_strict ? CSV_STRICT : 0);
    return text.size == 0 ||
           csv_parse(parser, text.data, text.size, cell_add, NULL, record) == text.size;
}

/* Only the strict mode notices text after a closing quote, by which one cell could swallow the
 * following rows. But it also rejects the inch mark in an unquoted cell. */
static bool line_parse(struct csv_parser *parser, struct bytes line, struct record *record)
{
    for (const uint8_t *quote; line.size > 0 && (quote = memchr(line.data, '"', line.size));) {
        const size_t size = (size_t)(quote - line.data);
        if (!text_parse(parser, bytes_of(line.data, size), true, record) ||
            !text_parse(parser, bytes_of(quote, 1), parser->quoted != 0, record))
            return false;
        line = bytes_of(quote + 1, line.size - size - 1);
    }
    return text_parse(parser, line, true, record) &&
           text_parse(parser, BYTES_LITERAL("\n"), true, record);
}

static enum pawl_error record_parse(struct csv_parser *parser, struct lines *lines,
                                    struct record *record, bool *has_ended_out,
                                    struct pawl_diag *diag)
{
    buffer_reset(&record->cells);
    record->size = (struct record_size){0};
    record->start = lines->next;

    do {
        struct bytes line;
        TRY(lines_next(lines, &line, diag));
        *has_ended_out = line.data == NULL;
        const bool is_endless =
            *has_ended_out || lines->next.offset - record->start.offset > ROW_BYTES_MAX;
        if (parser->quoted && is_endless)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the row at line %" PRIu64 " has a quote that is not closed",
                             record->start.count + 1);

        if (line.data == NULL)
            return PAWL_OK;
        if (line_parse(parser, line, record))
            continue;
        if (csv_error(parser) != CSV_EPARSE)
            return PAWL_E_NO_MEMORY;
        return diag_fail(diag, PAWL_E_INVALID,
                         "the row at line %" PRIu64 " has text after a closing quote; write a "
                         "quote inside a quoted cell twice",
                         record->start.count + 1);
    } while (parser->quoted);
    return record->cells.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error record_next(struct lines *lines, char delimiter, struct record *record,
                            struct pawl_diag *diag)
{
    const uint64_t first = lines->next.count;
    struct csv_parser parser;
    if (csv_init(&parser, 0) != 0)
        return PAWL_E_NO_MEMORY;
    csv_set_delim(&parser, (unsigned char)delimiter);
    csv_set_space_func(&parser, is_space);
    csv_set_blk_size(&parser, BLOCK_BYTES);

    enum pawl_error error;
    bool has_ended = false;
    record->follows_blank_line = false;
    do {
        error = record_parse(&parser, lines, record, &has_ended, diag);
        record->follows_blank_line |= record->size.count != 1 && record->size.filled == 0;
    } while (error == PAWL_OK && !has_ended && record->size.filled == 0);

    record->follows_gap = record->start.count > first;
    csv_free(&parser);
    return error;
}

struct bytes cell_next(struct value_cursor *cells)
{
    struct value_head head;
    return cells->at != cells->end && value_next(cells, &head) == PAWL_OK ? head.bytes
                                                                          : BYTES_LITERAL("");
}
