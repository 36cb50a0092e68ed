/* Reading a filter: words, and by recursive descent the tree that they make.
 *
 *     either     = both { "or" both }
 *     both       = one { "and" one }
 *     one        = "not" one | "(" either ")" | comparison
 *     comparison = name order value | name ["not"] "in" "(" value { "," value } ")"
 */
#include <stdio.h>

#include "proto/base/suggestion.h"
#include "proto/base/text_place.h"
#include "proto/base/typography.h"
#include "proto/base/utf8.h"
#include "workflow/definition/read/attribute.h"
#include "workflow/filter/fields.h"
#include "workflow/filter/literal.h"
#include "workflow/filter/status.h"
#include "workflow/time/duration.h"
#include "workflow/time/timestamp.h"

enum {
    COMPARISONS_MAX = 100,
    DEPTH_MAX = 32,
    LEVEL_WITHOUT_OLD_WORDS = 17,
};

enum piece_kind {
    PIECE_END,
    PIECE_WORD,   /* letters, digits and what stands in names, numbers and moments */
    PIECE_TEXT,   /* in quotes, without them */
    PIECE_SIGN,   /* = != < <= > >= ( ) , */
    PIECE_BROKEN, /* no end of its quotes, or nothing that belongs here */
};

struct piece {
    enum piece_kind kind;
    struct bytes text;
    size_t at;         /* where it begins */
    bool is_beginning; /* a '*' follows its last letter: the text goes on as it likes */
};

struct reader {
    struct bytes text;
    size_t at;
    struct piece piece; /* the next */
    uint64_t now_us;
    bool rejects_old_words; /* see filter_read_new */
    struct arena *arena;
    struct pawl_diag *diag;
    uint32_t comparisons, depth;
    struct bytes spelling; /* of the last value, if that is a number and also a string */
};

/* ---- pieces ---- */

static bool is_of_word(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           c >= 0x80 || (c != 0 && strchr("_-.:+/@", c) != NULL);
}

static bool is_space(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* Inside quotes a backslash keeps the character behind it from meaning anything. */
static struct piece quoted_take(struct reader *reader)
{
    struct piece piece = {.kind = PIECE_BROKEN, .at = reader->at};
    const uint8_t quote = reader->text.data[reader->at++];
    uint8_t *text = arena_room(reader->arena, reader->text.size + 1);
    size_t size = 0;
    while (text != NULL && reader->at < reader->text.size) {
        uint8_t c = reader->text.data[reader->at++];
        const bool is_last =
            reader->at < reader->text.size && reader->text.data[reader->at] == quote;
        if (c == quote) {
            piece.kind = PIECE_TEXT;
            break;
        }
        if (c == '*' && is_last) {
            piece.is_beginning = true;
            continue;
        }
        if (c == '\\' && reader->at < reader->text.size)
            c = reader->text.data[reader->at++];
        text[size++] = c;
    }
    piece.text = bytes_of(text, size);
    return piece;
}

static size_t sign_size(struct bytes rest)
{
    static const char *const signs[] = {"!=", "<>", "<=", ">=", "==", "=", "<", ">", "(", ")", ","};
    for (size_t i = 0; i < sizeof signs / sizeof signs[0]; i++)
        if (bytes_have_prefix(rest, bytes_string(signs[i])))
            return strlen(signs[i]);
    return 0;
}

static struct piece piece_take(struct reader *reader)
{
    const struct bytes text = reader->text;
    while (reader->at < text.size && is_space(text.data[reader->at]))
        reader->at++;
    struct piece piece = {.kind = PIECE_END, .at = reader->at};
    if (reader->at == text.size)
        return piece;
    if (text.data[reader->at] == '"' || text.data[reader->at] == '\'')
        return quoted_take(reader);
    const struct bytes rest = bytes_of(text.data + reader->at, text.size - reader->at);
    size_t size = sign_size(rest);
    piece.kind = size > 0 ? PIECE_SIGN : PIECE_WORD;
    while (piece.kind == PIECE_WORD && size < rest.size && is_of_word(rest.data[size]) &&
           !starts_with_unusual_space(bytes_of(rest.data + size, rest.size - size)))
        size++;
    if (size == 0 || starts_with_typographic_quote(rest)) {
        piece.kind = PIECE_BROKEN;
        return piece;
    }
    piece.text = bytes_of(rest.data, size);
    piece.is_beginning = piece.kind == PIECE_WORD && size < rest.size && rest.data[size] == '*';
    reader->at += size + piece.is_beginning;
    return piece;
}

static void go_on(struct reader *reader)
{
    reader->piece = piece_take(reader);
}

static bool is_sign(const struct reader *reader, const char *sign)
{
    return reader->piece.kind == PIECE_SIGN && bytes_equal(reader->piece.text, bytes_string(sign));
}

static bool is_word(const struct reader *reader, const char *lower)
{
    return reader->piece.kind == PIECE_WORD && word_is(reader->piece.text, lower);
}

/* ---- what is wrong ---- */

static enum pawl_error wrong(struct reader *reader, const struct piece *piece, const char *why)
{
    struct pawl_diag place = {.text = ""};
    text_place_tell(reader->text, piece->at, &place);
    const enum pawl_error error =
        piece->kind == PIECE_END
            ? diag_fail(reader->diag, PAWL_E_INVALID, "at the end of the query: %s", why)
            : diag_fail(reader->diag, PAWL_E_INVALID, "in the query, at column %d: %s",
                        place.column, why);
    if (reader->diag != NULL) {
        reader->diag->line = place.line;
        reader->diag->column = place.column;
    }
    return error;
}

static enum pawl_error wrong_piece(struct reader *reader, const char *wanted)
{
    char why[240];
    const struct piece *piece = &reader->piece;
    const struct bytes shown = utf8_cut(piece->text, 60);
    const struct bytes rest =
        bytes_of(reader->text.data + piece->at, reader->text.size - piece->at);
    if (starts_with_typographic_quote(rest))
        return wrong(reader, piece, "this is a typographic quote; use straight quotes, \" or '");
    if (starts_with_unusual_space(rest))
        return wrong(reader, piece,
                     "this is a no-break space or another unusual space; use a plain space");
    if (is_sign(reader, ",") && rest.size > 1 && rest.data[1] >= '0' && rest.data[1] <= '9')
        return wrong(reader, piece, "a number has no comma: write 1000 or 1.5");
    if (piece->kind == PIECE_BROKEN && piece->text.data == NULL)
        return wrong(reader, piece, "unexpected character; put strings in quotes");
    if (piece->kind == PIECE_BROKEN)
        return wrong(reader, piece, "this string has no closing quote");
    snprintf(why, sizeof why, "%s is missing", wanted);
    if (piece->kind != PIECE_END)
        snprintf(why, sizeof why, "expected %s instead of '%.*s'", wanted, (int)shown.size,
                 (const char *)shown.data);
    return wrong(reader, piece, why);
}

/* ---- comparisons ---- */

static enum pawl_error old_field_check(struct reader *reader)
{
    static const char *const renamed[][2] = {
        {"id", "@workflowId"}, {"started", "@startedAt"}, {"ended", "@finishedAt"}};
    for (size_t i = 0; i < sizeof renamed / sizeof renamed[0]; i++)
        if (reader->rejects_old_words && is_word(reader, renamed[i][0])) {
            char why[64];
            snprintf(why, sizeof why, "'%s' is not a field; write %s", renamed[i][0],
                     renamed[i][1]);
            return wrong(reader, &reader->piece, why);
        }
    return PAWL_OK;
}

static struct name name_of(struct bytes text)
{
    const bool is_marked = bytes_have_prefix(text, BYTES_LITERAL("@"));
    const struct name *field =
        is_marked ? filter_standard_field(bytes_of(text.data + 1, text.size - 1)) : NULL;
    return field != NULL ? *field : filter_field_find(text);
}

static enum pawl_error any_read(struct reader *reader, struct filter *filter)
{
    const struct piece *piece = &reader->piece;
    filter->value = (struct value_head){.kind = VALUE_STRING, .bytes = piece->text};
    if (piece->kind == PIECE_TEXT || piece->is_beginning)
        return PAWL_OK;
    if (is_word(reader, "true") || is_word(reader, "false")) {
        filter->value = (struct value_head){.kind = VALUE_BOOL, .boolean = is_word(reader, "true")};
        return PAWL_OK;
    }
    struct value_head number;
    const enum literal_kind kind = literal_classify(piece->text, &number);
    const bool is_ordering = filter->order != IS_EQUAL && filter->order != IS_UNEQUAL;
    if (kind == LITERAL_TOO_LARGE)
        return wrong(reader, piece, "the number is too large");
    if (kind == LITERAL_QUANTITY && is_ordering)
        return wrong(reader, piece,
                     "this is not a number: write digits only, such as 10000 or 1.5; put it in "
                     "quotes to compare strings");
    if (kind == LITERAL_TEXT || kind == LITERAL_QUANTITY)
        return PAWL_OK;
    filter->value = number;
    if (kind == LITERAL_AMBIGUOUS || (kind == LITERAL_CODE && !is_ordering))
        reader->spelling = piece->text;
    return PAWL_OK;
}

static enum pawl_error status_read(struct reader *reader, struct filter *filter)
{
    struct pawl_diag diag = {.text = ""};
    const struct piece *piece = &reader->piece;
    struct bytes status;
    if (piece->is_beginning || (filter->order != IS_EQUAL && filter->order != IS_UNEQUAL))
        return wrong(reader, piece, "a status can be compared only with = or !=");
    if (reader->rejects_old_words && word_is(piece->text, "failed"))
        return wrong(reader, piece, "'failed' is not a workflow status; write faulted");
    uint8_t *lower = arena_room(reader->arena, piece->text.size + 1);
    if (lower == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < piece->text.size; i++) {
        const bool is_capital = piece->text.data[i] >= 'A' && piece->text.data[i] <= 'Z';
        lower[i] = piece->text.data[i] | (is_capital ? 0x20 : 0);
    }
    if (query_status_read(bytes_of(lower, piece->text.size), &status, &diag) != PAWL_OK)
        return wrong(reader, piece, diag.text);
    filter->value = (struct value_head){.kind = VALUE_STRING, .bytes = status};
    return PAWL_OK;
}

/* Returns the text of the next words, up to the end of the comparison: a value such as
 * `2026-12-31 23:59` or `2 hours ago` has spaces. Leaves the reader at its last word. */
static struct bytes phrase_take(struct reader *reader)
{
    struct bytes phrase = reader->piece.text;
    for (struct reader ahead = *reader; reader->piece.kind == PIECE_WORD; *reader = ahead) {
        go_on(&ahead);
        if (ahead.piece.kind != PIECE_WORD || is_word(&ahead, "and") || is_word(&ahead, "or"))
            break;
        phrase.size = (size_t)(ahead.piece.text.data + ahead.piece.text.size - phrase.data);
    }
    if (reader->piece.kind == PIECE_TEXT) { /* "2h" ago */
        struct reader ahead = *reader;
        go_on(&ahead);
        if (is_word(&ahead, "ago"))
            *reader = ahead;
    }
    return phrase;
}

static enum pawl_error age_read(struct reader *reader, const struct piece *piece, struct bytes text,
                                struct filter *filter)
{
    int64_t us;
    const char *problem = duration_parse(text, &us);
    if (problem != NULL || us < 0)
        return wrong(reader, piece, problem != NULL ? problem : "the duration is negative");
    if (reader->now_us == 0)
        return wrong(reader, piece, "the request does not include the current time; give a date");
    filter->value.unsigned_integer = (uint64_t)us < reader->now_us ? reader->now_us - us : 0;
    return PAWL_OK;
}

/* "2h ago", or a date with or without a time of day. */
static enum pawl_error moment_read(struct reader *reader, struct filter *filter)
{
    const struct piece piece = reader->piece;
    char why[160];
    int64_t us;
    filter->value = (struct value_head){.kind = VALUE_UNSIGNED};
    if (filter->order == IS_EQUAL || filter->order == IS_UNEQUAL)
        return wrong(reader, &piece, "timestamps are compared with < and >");
    struct bytes text = phrase_take(reader);
    if (literal_remove_ago(&text) || is_word(reader, "ago"))
        return age_read(reader, &piece, text, filter);
    if (duration_parse(text, &us) == NULL) {
        go_on(reader);
        return wrong_piece(reader, "'ago'");
    }
    const char *problem = timestamp_parse(text, &us);
    if (problem != NULL) {
        snprintf(why, sizeof why, "neither a timestamp nor an age such as 2h ago: %s", problem);
        return wrong(reader, &piece, why);
    }
    filter->value.unsigned_integer = literal_bound_us(us, filter->order);
    return PAWL_OK;
}

/* A cursor of the event feed is a log index and a cluster. */
static enum pawl_error cursor_read(struct reader *reader, struct filter *filter)
{
    const struct bytes text = reader->piece.text;
    struct id128 cluster;
    uint64_t index = 0;
    size_t size = 0;
    for (; size < text.size && size < 19 && text.data[size] - (unsigned)'0' < 10; size++)
        index = index * 10 + (text.data[size] - '0');
    if (size == 0 || size == text.size || text.data[size] != '-' ||
        !id128_parse(bytes_of(text.data + size + 1, text.size - size - 1), &cluster))
        return wrong(reader, &reader->piece, "the value must be a cursor of the event feed");
    filter->value = (struct value_head){.kind = VALUE_UNSIGNED, .unsigned_integer = index};
    return PAWL_OK;
}

/* The value is the 16 bytes of the ID. */
static enum pawl_error run_read(struct reader *reader, struct filter *filter)
{
    const struct piece *piece = &reader->piece;
    struct id128 *run = ARENA_NEW(reader->arena, struct id128);
    if (run == NULL)
        return PAWL_E_NO_MEMORY;
    if (filter->order != IS_EQUAL && filter->order != IS_UNEQUAL)
        return wrong(reader, piece, "@run can be compared only with = or !=");
    if (piece->is_beginning || !id128_parse(piece->text, run))
        return wrong(reader, piece, "the value must be a complete run ID");
    filter->value = (struct value_head){.kind = VALUE_STRING, .bytes = id128_bytes(run)};
    return PAWL_OK;
}

static enum pawl_error typed_read(struct reader *reader, enum type type, struct filter *filter)
{
    const struct piece *piece = &reader->piece;
    switch (type) {
    case TYPE_STATUS:
        return status_read(reader, filter);
    case TYPE_MOMENT:
        return moment_read(reader, filter);
    case TYPE_CURSOR:
        return cursor_read(reader, filter);
    case TYPE_RUN:
        return run_read(reader, filter);
    case TYPE_TRUTH:
        TRY(any_read(reader, filter));
        return filter->value.kind == VALUE_BOOL
                   ? PAWL_OK
                   : wrong(reader, piece, "the value must be true or false");
    case TYPE_TEXT:
        if (filter->subject == OF_CAUSE && filter->order != IS_EQUAL && filter->order != IS_UNEQUAL)
            return wrong(reader, piece, "@cause can be compared only with = or !=");
        if (filter->subject == OF_REQUEST && filter->order != IS_EQUAL &&
            filter->order != IS_UNEQUAL)
            return wrong(reader, piece, "@request can be compared only with = or !=");
        if ((filter->subject == OF_TASK || filter->subject == OF_PARENT) &&
            filter->order != IS_EQUAL && filter->order != IS_UNEQUAL)
            return wrong(reader, piece, "@task and @parent can be compared only with = or !=");
        filter->value = (struct value_head){.kind = VALUE_STRING, .bytes = piece->text};
        return PAWL_OK;
    case TYPE_ANY:
        break;
    }
    return any_read(reader, filter);
}

static enum pawl_error value_read(struct reader *reader, enum type type, struct filter *filter)
{
    struct piece piece = reader->piece;
    if (piece.kind != PIECE_WORD && piece.kind != PIECE_TEXT)
        return wrong_piece(reader, "a value");
    filter->literal = bytes_of(reader->text.data + piece.at, reader->at - piece.at);
    TRY(typed_read(reader, type, filter));
    filter->is_beginning = piece.is_beginning;
    if (piece.is_beginning && filter->order != IS_EQUAL && filter->order != IS_UNEQUAL)
        return wrong(reader, &piece, "a string that ends with * can be compared only with = or !=");
    go_on(reader);
    return PAWL_OK;
}

static enum pawl_error comparison_new(struct reader *reader, const struct filter *like,
                                      struct filter **filter_out)
{
    struct filter *filter = ARENA_NEW(reader->arena, struct filter);
    if (filter == NULL)
        return PAWL_E_NO_MEMORY;
    if (++reader->comparisons > COMPARISONS_MAX)
        return diag_fail(reader->diag, PAWL_E_LIMIT, "a query can have at most %d comparisons",
                         COMPARISONS_MAX);
    *filter = *like;
    *filter_out = filter;
    return PAWL_OK;
}

static enum pawl_error join(struct reader *reader, enum filter_kind kind,
                            const struct filter *right, const struct filter **left)
{
    struct filter *filter = ARENA_NEW(reader->arena, struct filter);
    if (filter == NULL)
        return PAWL_E_NO_MEMORY;
    *filter = (struct filter){.kind = kind, .left = *left, .right = right};
    *left = filter;
    return PAWL_OK;
}

/* Reads the value of a comparison. One with two readings becomes two comparisons, of which only
 * one can apply to the attribute of a run. */
static enum pawl_error operand_read(struct reader *reader, enum type type,
                                    const struct filter *like, const struct filter **filter_out)
{
    struct filter *filter = NULL;
    reader->spelling = bytes_of(NULL, 0);
    TRY(comparison_new(reader, like, &filter));
    TRY(value_read(reader, type, filter));
    *filter_out = filter;
    if (reader->spelling.size == 0)
        return PAWL_OK;
    struct filter *text = ARENA_NEW(reader->arena, struct filter);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;
    *text = *filter;
    text->value = (struct value_head){.kind = VALUE_STRING, .bytes = reader->spelling};
    return join(reader, like->order == IS_UNEQUAL ? FILTER_BOTH : FILTER_EITHER, text, filter_out);
}

/* One of several values. */
static enum pawl_error list_read(struct reader *reader, enum type type, const struct filter *like,
                                 const struct filter **filter_out)
{
    const struct filter *filter;
    go_on(reader);
    if (!is_sign(reader, "("))
        return wrong_piece(reader, "'('");
    do {
        go_on(reader);
        TRY(operand_read(reader, type, like, &filter));
        if (*filter_out == NULL)
            *filter_out = filter;
        else
            TRY(join(reader, FILTER_EITHER, filter, filter_out));
    } while (is_sign(reader, ","));
    if (!is_sign(reader, ")"))
        return wrong_piece(reader, "',' or ')'");
    go_on(reader);
    return PAWL_OK;
}

static bool order_take(struct reader *reader, enum filter_order *order_out)
{
    static const char *const signs[] = {
        [IS_EQUAL] = "=",    [IS_UNEQUAL] = "!=", [IS_BELOW] = "<",
        [IS_AT_MOST] = "<=", [IS_ABOVE] = ">",    [IS_AT_LEAST] = ">="};
    if (is_sign(reader, "==") || is_sign(reader, "<>"))
        reader->piece.text = bytes_string(is_sign(reader, "==") ? "=" : "!=");
    for (size_t i = 0; i < sizeof signs / sizeof signs[0]; i++)
        if (is_sign(reader, signs[i])) {
            *order_out = (enum filter_order)i;
            go_on(reader);
            return true;
        }
    return false;
}

static enum pawl_error comparison_read(struct reader *reader, const struct filter **filter_out)
{
    const struct bytes name = reader->piece.text;
    const struct name known = name_of(name);
    const struct piece first = reader->piece;
    struct filter like = {.kind = FILTER_COMPARE, .subject = known.subject, .name = name};
    if (reader->piece.kind != PIECE_WORD || reader->piece.is_beginning)
        return wrong_piece(reader, "a field such as status or an attribute");
    TRY(old_field_check(reader));
    if (known.subject == OF_ATTRIBUTE && name.data[0] == '@')
        return wrong_piece(reader, "@workflowId, @startedAt, @finishedAt, @task, @parent, @run, "
                                   "@unsettled or another built-in field");
    if (known.subject == OF_ATTRIBUTE && !attribute_name_is_valid(name))
        return wrong_piece(reader, "a field such as status or an attribute");
    go_on(reader);
    if (is_word(reader, "not")) {
        go_on(reader);
        if (!is_word(reader, "in"))
            return wrong_piece(reader, "'in'");
        TRY(list_read(reader, known.type, &like, filter_out));
        return join(reader, FILTER_NOT, NULL, filter_out);
    }
    if (is_word(reader, "in"))
        return list_read(reader, known.type, &like, filter_out);
    if (!order_take(reader, &like.order))
        return wrong_piece(reader, "one of = != < <= > >= in");
    const enum pawl_error error = operand_read(reader, known.type, &like, filter_out);
    const struct name *field = filter_standard_field(name);
    const bool has_more_words =
        reader->piece.kind == PIECE_WORD && !is_word(reader, "and") && !is_word(reader, "or");
    if (field == NULL || field->type != TYPE_MOMENT ||
        (error == PAWL_OK ? !has_more_words : error != PAWL_E_INVALID))
        return error;
    char why[120]; /* an age or a time of day, which no attribute can be compared with */
    snprintf(why, sizeof why,
             "'%.*s' is the name of an attribute; write %s for the workflow's timestamp",
             (int)name.size, (const char *)name.data, field->text);
    return wrong(reader, &first, why);
}

/* ---- the tree ---- */

static enum pawl_error either_read(struct reader *reader, const struct filter **filter_out);

static enum pawl_error one_read(struct reader *reader, const struct filter **filter_out)
{
    const struct filter *inner = NULL;
    if (reader->depth == DEPTH_MAX) {
        char why[64];
        snprintf(why, sizeof why, "the query is nested too deeply; the limit is %d", DEPTH_MAX);
        return wrong(reader, &reader->piece, why);
    }
    if (is_word(reader, "not")) {
        go_on(reader);
        reader->depth++;
        TRY(one_read(reader, &inner));
        reader->depth--;
        *filter_out = inner;
        return join(reader, FILTER_NOT, NULL, filter_out);
    }
    if (!is_sign(reader, "("))
        return comparison_read(reader, filter_out);
    go_on(reader);
    reader->depth++;
    TRY(either_read(reader, filter_out));
    reader->depth--;
    if (!is_sign(reader, ")"))
        return wrong_piece(reader, "'and', 'or' or ')'");
    go_on(reader);
    return PAWL_OK;
}

static enum pawl_error both_read(struct reader *reader, const struct filter **filter_out)
{
    TRY(one_read(reader, filter_out));
    while (is_word(reader, "and")) {
        const struct filter *right = NULL;
        go_on(reader);
        TRY(one_read(reader, &right));
        TRY(join(reader, FILTER_BOTH, right, filter_out));
    }
    return PAWL_OK;
}

static enum pawl_error either_read(struct reader *reader, const struct filter **filter_out)
{
    TRY(both_read(reader, filter_out));
    while (is_word(reader, "or")) {
        const struct filter *right = NULL;
        go_on(reader);
        TRY(both_read(reader, &right));
        TRY(join(reader, FILTER_EITHER, right, filter_out));
    }
    return PAWL_OK;
}

enum pawl_error filter_read(struct bytes text, uint64_t now_us, struct arena *arena,
                            const struct filter **filter_out, struct pawl_diag *diag)
{
    return filter_read_new(text, now_us, LEVEL_WITHOUT_OLD_WORDS - 1, arena, filter_out, diag);
}

enum pawl_error filter_read_new(struct bytes text, uint64_t now_us, uint32_t level,
                                struct arena *arena, const struct filter **filter_out,
                                struct pawl_diag *diag)
{
    static const struct filter all = {.kind = FILTER_ALL};
    struct reader reader = {.text = text,
                            .now_us = now_us,
                            .rejects_old_words = level >= LEVEL_WITHOUT_OLD_WORDS,
                            .arena = arena,
                            .diag = diag};
    const struct filter *filter = NULL;
    go_on(&reader);
    if (reader.piece.kind == PIECE_END) {
        *filter_out = &all;
        return PAWL_OK;
    }
    TRY(either_read(&reader, &filter));
    if (reader.piece.kind != PIECE_END)
        return wrong_piece(&reader, "'and' or 'or'");
    *filter_out = filter;
    return PAWL_OK;
}
