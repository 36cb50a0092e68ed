#include "programs/sql/copy/columns.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "programs/sql/database/times.h"
#include "proto/text/json_quoting.h"

enum { TEXT_BYTES = 400, EXPONENT_MAX = 1000000 };

/* ---- the target's catalog ---- */

static const struct {
    const char *names[DIALECT_COUNT];
    enum column_kind kind;
} kinds[] = {
    {{"real", "float"}, COLUMN_SINGLE},
    {{"double precision", "double"}, COLUMN_DOUBLE},
    {{"date", "date"}, COLUMN_DATE},
    {{"time without time zone", "time"}, COLUMN_TIME},
    {{"timestamp without time zone", "datetime"}, COLUMN_LOCAL_TIMESTAMP},
    {{"timestamp with time zone", "timestamp"}, COLUMN_INSTANT},
    {{"", "year"}, COLUMN_YEAR},
    {{"character varying", "varchar"}, COLUMN_VARCHAR},
    {{"", "char"}, COLUMN_TRIMMED},
    {{"", "binary"}, COLUMN_BINARY},
    {{"bytea", ""}, COLUMN_BYTEA},
    {{"bit", "bit"}, COLUMN_BITS},
    {{"bit varying", ""}, COLUMN_BITS},
    {{"", "enum"}, COLUMN_ENUM},
    {{"", "set"}, COLUMN_SET},
    {{"jsonb", "json"}, COLUMN_PARSED_JSON},
};

static bool column_take(void *self, const struct cell *cells, size_t count, struct failure *failure)
{
    enum { NAME, TYPE, SCALE, LENGTH, DEFINITION, REPLACES_NULL, FIELD_COUNT };
    const struct columns *columns = self;
    const enum dialect dialect = columns->target->dialect;
    const char *fields[FIELD_COUNT];
    (void)count;
    for (size_t i = 0; i < FIELD_COUNT; i++)
        if ((fields[i] = arena_string(columns->arena, cells[i].text)) == NULL)
            return failure_no_memory(failure);
    struct target_column column = {
        .scale = fields[SCALE][0] != '\0' ? strtol(fields[SCALE], NULL, 10) : -1,
        .length = fields[LENGTH][0] != '\0' ? strtol(fields[LENGTH], NULL, 10) : -1,
        .definition = fields[DEFINITION],
        .replaces_null = fields[REPLACES_NULL][0] == '1'};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++)
        if (strcmp(fields[TYPE], kinds[i].names[dialect]) == 0)
            column.kind = kinds[i].kind;
    for (size_t i = 0; i < columns->count; i++)
        if ((dialect == DIALECT_MARIADB ? strcasecmp : strcmp)(fields[NAME], columns->names[i]) ==
            0)
            columns->at[i] = column;
    return true;
}

bool columns_read(struct columns *columns, const struct plan *plan, struct connection *target,
                  struct failure *failure)
{
    struct statement read;
    struct batch batch = {.statements = (struct statement *const[]){&read}, .count = 1};
    columns->at = arena_array(columns->arena, columns->count, sizeof *columns->at);
    if (columns->at == NULL)
        return failure_no_memory(failure);
    for (size_t i = 0; i < columns->count; i++)
        columns->at[i] = (struct target_column){.scale = -1, .length = -1, .definition = ""};
    if (!plan_columns(plan, columns->target->dialect, columns->arena, &read, failure))
        return false;
    read.row_take = column_take;
    read.user = columns;
    return connection_run(target, &batch, failure);
}

/* ---- values ---- */

/* Returns the number of digits after the point, without trailing zeros. */
static long scale_of(struct bytes text)
{
    long digits = 0, exponent = 0;
    const uint8_t *point = memchr(text.data, '.', text.size), *end = text.data + text.size;
    for (const uint8_t *at = point != NULL ? point + 1 : end; at < end && *at >= '0' && *at <= '9';
         at++)
        digits = *at != '0' ? at - point : digits;
    const uint8_t *mark = memchr(text.data, 'e', text.size);
    if (mark != NULL) {
        char rest[TEXT_BYTES];
        snprintf(rest, sizeof rest, "%.*s", (int)(end - mark - 1), (const char *)mark + 1);
        exponent = strtol(rest, NULL, 10);
    }
    return exponent < -EXPONENT_MAX ? EXPONENT_MAX : digits - exponent;
}

/* Returns true if the time of day or the offset that follows one of the `marks` is not zero. */
static bool has_digits_after(struct bytes text, const char *marks, bool is_after_colon)
{
    char copy[TEXT_BYTES];
    snprintf(copy, sizeof copy, "%.*s", TEXT_OF(text));
    const char *at = strchr(copy, ':');
    if (at == NULL)
        return false;
    at = strpbrk(is_after_colon ? at : copy, marks);
    return at != NULL && isdigit((uint8_t)at[1 + strspn(at + 1, "0:.")]);
}

static bool have_same_zone(const struct pool *a, const struct pool *b)
{
    if (a == b || a->zone == NULL || b->zone == NULL)
        return a->zone == b->zone;
    return a->zone[0] != '\0' && strcmp(a->zone, b->zone) == 0;
}

static const char *time_change(const struct columns *columns, enum column_kind kind,
                               const struct cell *cell)
{
    const bool is_instant = cell->kind == CELL_TIMESTAMP_UTC;
    const bool is_postgresql = columns->target->dialect == DIALECT_POSTGRESQL;
    if (kind == COLUMN_DATE)
        return has_digits_after(cell->text, "T ", false) ? "drop the time of" : NULL;
    if (kind == COLUMN_TIME && time_form_of(cell->text) != TIME_NONE)
        return "drop the date of";
    if (kind == COLUMN_INSTANT)
        return cell->kind == CELL_TIMESTAMP && !have_same_zone(columns->source, columns->target)
                   ? "assume another time zone for"
                   : NULL;
    return is_postgresql && (is_instant ? columns->target->zone != NULL
                                        : has_digits_after(cell->text, "+-", true))
               ? "drop the time zone of"
               : NULL;
}

/* The definition doubles quotes and backslashes, and has ? for a character of four bytes. */
static bool is_member(const char *definition, struct bytes text)
{
    for (const char *at = strchr(definition, '\''); at != NULL; at = strchr(at, '\'')) {
        size_t i = 0;
        bool is_equal = true;
        for (at++; *at != '\0' && (*at != '\'' || at[1] == '\''); at++) {
            at += (*at == '\'' || *at == '\\') && at[1] == *at;
            const bool is_replaced = i < text.size && text.data[i] >= 0xf0 && *at == '?';
            is_equal &= is_replaced || (i < text.size && text.data[i] == (uint8_t)*at);
            i += is_replaced ? 4 : 1;
        }
        if (is_equal && i == text.size)
            return true;
        at += *at != '\0';
    }
    return false;
}

static bool are_members(const char *definition, struct bytes text)
{
    for (size_t start = 0, end = 0; start < text.size; start = ++end) {
        while (end < text.size && text.data[end] != ',')
            end++;
        if (!is_member(definition, bytes_of(text.data + start, end - start)))
            return false;
    }
    return true;
}

static bool has_duplicate_key(struct bytes json)
{
    struct buffer value = {0};
    struct value_builder builder;
    value_builder_init(&builder, &value, NULL, NULL);

    const enum pawl_error error = value_builder_finish(&builder, json_build(json, &builder, NULL));
    buffer_done(&value);
    return error != PAWL_OK && builder.has_duplicate_key;
}

static const char *json_change(const struct columns *columns, const struct cell *cell)
{
    if (columns->target->dialect == DIALECT_MARIADB && !json_fits_floats(cell->text))
        return "round a number in";
    if (cell->variant != VARIANT_PARSED && has_duplicate_key(cell->text))
        return "drop a repeated key of";
    return NULL;
}

static bool loses_spaces(const struct target_column *column, const struct cell *cell)
{
    const struct bytes text = cell->text;
    long characters = 0;
    if (text.size == 0 || text.data[text.size - 1] != ' ' || cell->variant == VARIANT_PADDED)
        return false;
    for (size_t i = 0; i < text.size; i++)
        characters += (text.data[i] & 0xc0) != 0x80;
    return column->kind == COLUMN_TRIMMED || (column->length >= 0 && characters > column->length);
}

/* Bits are digits in PostgreSQL, and an integer in MariaDB. Only PostgreSQL escapes bytes. */
static bool is_misread(const struct columns *columns, const struct target_column *column,
                       const struct cell *cell)
{
    const bool is_from_mariadb = columns->source->dialect == DIALECT_MARIADB;
    if (cell->variant == VARIANT_BITS)
        return !is_from_mariadb &&
               (column->kind == COLUMN_BITS
                    ? columns->target->dialect == DIALECT_MARIADB && cell->text.size > 64
                    : column->scale >= 0 && cell->text.size > 1);
    if (columns->target->dialect == DIALECT_MARIADB)
        return column->kind == COLUMN_BITS && cell->kind != CELL_INTEGER &&
               cell->kind != CELL_BOOL && cell->kind != CELL_BYTES;
    if (column->kind == COLUMN_BITS)
        return cell->kind == CELL_INTEGER && cell->text.size > 1;
    if (column->kind == COLUMN_BYTEA)
        return is_from_mariadb && cell->kind != CELL_BYTES &&
               memchr(cell->text.data, '\\', cell->text.size) != NULL;
    return is_from_mariadb && cell->kind == CELL_BYTES;
}

/* Returns what the column would do to the value, or NULL. */
static const char *change_of(const struct columns *columns, const struct target_column *column,
                             const struct cell *cell)
{
    const struct bytes text = cell->text;
    const bool is_hex = cell->kind == CELL_BYTES && columns->source->dialect == DIALECT_POSTGRESQL;
    const bool is_single = column->kind == COLUMN_SINGLE;
    switch (column->kind) {
    case COLUMN_SINGLE:
    case COLUMN_DOUBLE:
        if (cell->kind == CELL_FLOAT && (!is_single || cell->variant == VARIANT_SINGLE))
            return NULL;
        return number_fits_float(text, is_single) ? NULL : "round";
    case COLUMN_DATE:
    case COLUMN_TIME:
    case COLUMN_LOCAL_TIMESTAMP:
    case COLUMN_INSTANT:
        return time_change(columns, column->kind, cell);
    case COLUMN_YEAR:
        return text.size == 4 || (cell->kind == CELL_INTEGER && text.data[0] == '0')
                   ? NULL
                   : "guess the year of";
    case COLUMN_VARCHAR:
    case COLUMN_TRIMMED:
        return loses_spaces(column, cell) ? "drop trailing spaces of" : NULL;
    case COLUMN_BINARY:
        return (long)(is_hex ? text.size / 2 - 1 : text.size) < column->length ? "pad" : NULL;
    case COLUMN_ENUM:
        return is_member(column->definition, text) ? NULL : "store another value for";
    case COLUMN_SET:
        return are_members(column->definition, text) ? NULL : "store another value for";
    case COLUMN_PARSED_JSON:
        return json_change(columns, cell);
    case COLUMN_BYTEA:
    case COLUMN_BITS:
    case COLUMN_OTHER:
        break;
    }
    return NULL;
}

static bool scale_check(const struct target_column *column, const struct cell *cell,
                        struct failure *failure)
{
    if (column->scale < 0 || cell->kind == CELL_BYTES || scale_of(cell->text) <= column->scale)
        return true;
    return failure_set(failure, FAILURE_DATA,
                       "column '%s' keeps %ld digits after the point, and would round '%.*s'; "
                       "change the column, or round the value in the query",
                       cell->name, column->scale, TEXT_OF(cell->text));
}

bool columns_check(const struct columns *columns, const struct cell *cells, struct failure *failure)
{
    for (size_t i = 0; i < columns->count; i++) {
        const struct target_column *column = &columns->at[i];
        const struct cell *cell = &cells[i];
        const bool is_null = cell->text.data == NULL;
        const char *change = is_null ? (column->replaces_null ? "generate a value for" : NULL)
                             : is_misread(columns, column, cell) ? "misread"
                                                                 : change_of(columns, column, cell);
        if (change != NULL)
            return failure_set(failure, FAILURE_DATA,
                               "column '%s' of the type %.100s would %s '%.*s'; change the column, "
                               "or convert the value in the query",
                               cell->name, column->definition, change,
                               TEXT_OF(is_null ? BYTES_LITERAL("null") : cell->text));
        if (!is_null && !scale_check(column, cell, failure))
            return false;
    }
    return true;
}
