#include "programs/sql/database/rows.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/sql/database/times.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/text/base64.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

enum { NUMBER_BYTES = 400 };

/* ---- numbers ---- */

static bool number_copy(struct bytes text, char out[NUMBER_BYTES])
{
    if (text.size >= NUMBER_BYTES)
        return false;
    memcpy(out, text.data, text.size);
    out[text.size] = '\0';
    return true;
}

/* Writes the digits before the exponent, without leading and trailing zeros. */
static void significand_of(const char *number, char out[NUMBER_BYTES])
{
    size_t size = 0;
    for (; *number != '\0' && tolower(*number) != 'e'; number++)
        if (isdigit(*number) && (size > 0 || *number != '0'))
            out[size++] = *number;
    while (size > 0 && out[size - 1] == '0')
        size--;
    out[size] = '\0';
}

/* Returns true if a JSON number has the same digits after it was read and written again. */
static bool is_exact(struct bytes text)
{
    char number[NUMBER_BYTES], again[32], before[NUMBER_BYTES], after[NUMBER_BYTES];
    if (!number_copy(text, number))
        return false;
    const size_t sign = number[0] == '-', digits = strspn(number + sign, "0123456789");
    const char *largest = sign ? "9223372036854775808" : "18446744073709551615";
    if (number[sign + digits] == '\0' &&
        (digits < strlen(largest) ||
         (digits == strlen(largest) && strcmp(number + sign, largest) <= 0)))
        return true;
    json_format_float(strtod(number, NULL), again);
    significand_of(number, before);
    significand_of(again, after);
    return strcmp(before, after) == 0;
}

bool number_fits_float(struct bytes text, bool is_single)
{
    char number[NUMBER_BYTES], again[NUMBER_BYTES], before[NUMBER_BYTES], after[NUMBER_BYTES];
    if (!number_copy(text, number))
        return false;
    significand_of(number, before);
    snprintf(again, sizeof again, "%.*g", (int)strlen(before),
             is_single ? (double)strtof(number, NULL) : strtod(number, NULL));
    significand_of(again, after);
    return strcmp(before, after) == 0;
}

static void number_pack(const struct cell *cell, struct buffer *out)
{
    char number[NUMBER_BYTES];
    if (!number_copy(cell->text, number) ||
        (cell->kind == CELL_FLOAT && !isfinite(strtod(number, NULL))))
        pack_string(out, cell->text);
    else if (cell->kind == CELL_FLOAT)
        pack_float(out, strtod(number, NULL));
    else if (number[0] == '-')
        pack_integer(out, strtoll(number, NULL, 10));
    else
        pack_unsigned(out, strtoull(number, NULL, 10));
}

/* ---- JSON ---- */

/* Returns the size of the string, the number or the single other character at the start. */
static size_t token_size(struct bytes json, bool *is_number_out)
{
    size_t size = 1;
    *is_number_out = isdigit(json.data[0]) || json.data[0] == '-';
    if (json.data[0] == '"') {
        while (size < json.size && json.data[size] != '"')
            size += json.data[size] == '\\' ? 2 : 1;
        return size < json.size ? size + 1 : json.size;
    }
    while (*is_number_out && size < json.size && json.data[size] != 0 &&
           strchr("0123456789.eE+-", json.data[size]))
        size++;
    return size;
}

bool json_fits_floats(struct bytes json)
{
    while (json.size > 0) {
        bool is_number;
        const struct bytes token = bytes_of(json.data, token_size(json, &is_number));
        if (is_number && !is_exact(token) && !number_fits_float(token, false))
            return false;
        json = bytes_of(json.data + token.size, json.size - token.size);
    }
    return true;
}

/* A number that would lose digits becomes a string, as a decimal column does. */
static bool json_pack(const struct cell *cell, struct buffer *out, struct failure *failure)
{
    struct buffer json = {.limit = LARGE_BUFFER_BYTES_MAX};
    struct pawl_diag diag = {0};
    for (struct bytes rest = cell->text; rest.size > 0;) {
        bool is_number;
        const struct bytes token = bytes_of(rest.data, token_size(rest, &is_number));
        const size_t quotes = is_number && !is_exact(token);
        buffer_append(&json, "\"", quotes);
        buffer_append(&json, token.data, token.size);
        buffer_append(&json, "\"", quotes);
        rest = bytes_of(rest.data + token.size, rest.size - token.size);
    }
    const enum pawl_error error =
        json.is_failed
            ? PAWL_E_NO_MEMORY
            : json_read_large(buffer_bytes(&json), &value_limits_large, false, out, &diag);
    buffer_done(&json);
    if (error == PAWL_E_NO_MEMORY)
        return failure_no_memory(failure);
    return error == PAWL_OK ||
           failure_set(failure, error == PAWL_E_LIMIT ? FAILURE_TOO_LARGE : FAILURE_DATA,
                       "cannot read the JSON in column '%s': %s", cell->name, diag.text);
}

/* ---- other cells ---- */

/* RFC 3339 has no form for infinity or for years outside 0 to 9999, so those keep their text. */
static void timestamp_pack(const struct cell *cell, struct buffer *out, struct buffer *instants)
{
    enum { SECONDS_END = TIME_SECONDS_END };
    char text[NUMBER_BYTES], room[TIME_BYTES];
    const struct bytes given =
        cell->kind == CELL_TIMESTAMP_UTC ? time_in_utc(cell->text, room) : cell->text;
    if (given.size < SECONDS_END || given.size > SECONDS_END + 10 || !number_copy(given, text) ||
        text[DATE_BYTES] != ' ') {
        pack_string(out, cell->text);
        return;
    }
    size_t size = SECONDS_END + strspn(text + SECONDS_END, ".0123456789");
    if (text[size] != '\0' && strcmp(text + size, "+00") != 0) {
        pack_string(out, cell->text);
        return;
    }
    while (size > SECONDS_END && (text[size - 1] == '0' || text[size - 1] == '.'))
        size--;
    text[DATE_BYTES] = 'T';
    if (cell->kind == CELL_TIMESTAMP_UTC)
        text[size++] = 'Z';
    pack_string(out, bytes_of(text, size));
    if (cell->kind == CELL_TIMESTAMP_UTC && instants != NULL)
        buffer_append(instants, &(size_t){out->size - size}, sizeof(size_t));
}

static bool cell_pack(const struct cell *cell, struct statement *statement, struct failure *failure)
{
    struct buffer *out = &statement->rows;
    if (cell->text.data == NULL) {
        pack_null(out);
        return true;
    }
    switch (cell->kind) {
    case CELL_TEXT:
        if (!utf8_is_valid(cell->text))
            return failure_set(failure, FAILURE_DATA, "column '%s' is not valid UTF-8", cell->name);
        pack_string(out, cell->text);
        break;
    case CELL_BOOL:
        pack_bool(out, cell->text.data[0] == 't');
        break;
    case CELL_INTEGER:
    case CELL_FLOAT:
        number_pack(cell, out);
        break;
    case CELL_JSON:
        return json_pack(cell, out, failure);
    case CELL_BYTES:
        base64_pack(cell->text, out);
        break;
    case CELL_TIMESTAMP:
    case CELL_TIMESTAMP_UTC:
        timestamp_pack(cell, out, statement->instants);
        break;
    }
    return true;
}

static bool names_check(const struct cell *cells, size_t count, struct failure *failure)
{
    for (size_t i = 0; i < count; i++)
        for (size_t j = 0; j < i; j++)
            if (strcmp(cells[i].name, cells[j].name) == 0)
                return failure_set(failure, FAILURE_INVALID,
                                   "two columns are named '%s'; rename one with 'as'",
                                   cells[i].name);
    return true;
}

bool row_append(struct batch *batch, struct statement *statement, const struct cell *cells,
                size_t count, struct failure *failure)
{
    const size_t bytes_max = batch->bytes_max > 0 ? batch->bytes_max : VALUE_BYTES_MAX;
    struct buffer *rows = &statement->rows;
    rows->limit = LARGE_BUFFER_BYTES_MAX;
    if (statement->returned == 0 && !names_check(cells, count, failure))
        return false;
    const size_t before = rows->size;
    bool fits = true;
    pack_map(rows, (uint32_t)count);
    for (size_t i = 0; i < count && fits; i++) {
        /* The text of JSON can be longer than its value. */
        fits = cells[i].text.size <= 8 * bytes_max && rows->size - before <= bytes_max;
        pack_text(rows, cells[i].name);
        if (fits && !cell_pack(&cells[i], statement, failure))
            return false;
    }
    statement->returned++;
    batch->bytes += statement->sink == NULL ? rows->size - before : 0;
    if (!fits || batch->bytes > bytes_max)
        return failure_set(failure, FAILURE_TOO_LARGE,
                           "the result exceeds %zu bytes; return fewer rows or columns%s",
                           bytes_max,
                           statement->sink == NULL ? ", or set the statement's 'file'" : "");
    if (rows->is_failed)
        return failure_no_memory(failure);
    if (statement->sink == NULL)
        return true;

    const bool is_added = statement->sink->add(statement->sink, buffer_bytes(rows), failure);
    buffer_reset(rows);
    return is_added;
}
