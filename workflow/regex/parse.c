#include "proto/base/limits.h"
#include "workflow/regex/brackets.h"
#include "workflow/regex/pattern.h"

struct parser {
    struct reader *reader;
    struct names names;
    uint32_t name_capacity;
    uint32_t reference_max;
    uint32_t options; /* enum regex_option, as they are here */
    uint32_t depth;   /* groups that are open */
    bool is_quoted;   /* behind \Q */
};

static void depth_fail(struct reader *reader)
{
    reader->error =
        diag_fail(reader->diag, PAWL_E_LIMIT,
                  "a regular expression nests too deeply; the limit is %d", REGEX_DEPTH_MAX);
}

static struct pattern *parse_choice(struct parser *parser);

static struct pattern *node_new(struct parser *parser, enum pattern_kind kind)
{
    struct pattern *node = reader_alloc(parser->reader, sizeof *node);
    if (node == NULL)
        return NULL;
    node->kind = (uint8_t)kind;
    node->depth = 1;
    node->ignores_case = (parser->options & REGEX_IGNORES_CASE) != 0;
    node->takes_some = kind == PATTERN_CHARACTER || kind == PATTERN_ANY ||
                       kind == PATTERN_ANY_AT_ALL || kind == PATTERN_SET;
    return node;
}

static struct pattern *character_new(struct parser *parser, uint32_t code)
{
    struct pattern *node = node_new(parser, PATTERN_CHARACTER);
    if (node != NULL)
        node->code = code;
    return node;
}

static struct pattern *assertion_new(struct parser *parser, enum assertion assertion)
{
    struct pattern *node = node_new(parser, PATTERN_ASSERT);
    if (node != NULL)
        node->assertion = assertion;
    return node;
}

static struct pattern *reference_new(struct parser *parser, uint32_t group)
{
    struct pattern *node = node_new(parser, PATTERN_REFERENCE);
    if (node != NULL)
        node->group = group;
    if (group > parser->reference_max)
        parser->reference_max = group;
    return node;
}

/* Whether a parent takes some with this child more. */
static bool takes_some_with(const struct pattern *parent, const struct pattern *child)
{
    if (parent->kind == PATTERN_CHOICE)
        return (parent->child == NULL || parent->takes_some) && child->takes_some;
    return parent->kind != PATTERN_AHEAD && parent->kind != PATTERN_BEHIND &&
           (parent->takes_some || child->takes_some);
}

/* A child more at the end, whose place is *end; NULL: there is none, or it is too deep. */
static struct pattern **adopt(struct parser *parser, struct pattern *parent, struct pattern **end,
                              struct pattern *child)
{
    if (child == NULL)
        return NULL;
    if (child->depth >= REGEX_DEPTH_MAX) {
        depth_fail(parser->reader);
        return NULL;
    }
    if (child->depth >= parent->depth)
        parent->depth = (uint16_t)(child->depth + 1);
    parent->takes_some = takes_some_with(parent, child);
    *end = child;
    return &child->sibling;
}

static struct pattern *parent_new(struct parser *parser, enum pattern_kind kind,
                                  struct pattern *child)
{
    struct pattern *node = child != NULL ? node_new(parser, kind) : NULL;
    return node != NULL && adopt(parser, node, &node->child, child) != NULL ? node : NULL;
}

/* Past what means nothing: comments, and in an extended pattern spaces; \Q and \E. */
static bool skip(struct parser *parser)
{
    struct reader *reader = parser->reader;
    struct bytes comment;
    while (!reader_is_at_end(reader)) {
        const uint8_t byte = reader->text.data[reader->at];
        const bool is_extended = (parser->options & REGEX_IS_EXTENDED) != 0 && !parser->is_quoted;
        if (reader_takes(reader, parser->is_quoted ? "\\E" : "\\Q")) {
            parser->is_quoted = !parser->is_quoted;
        } else if (!parser->is_quoted && reader_takes(reader, "(?#")) {
            if (!reader_until(reader, ")", SIZE_MAX, &comment))
                return reader_fail(reader, "end pattern in group");
        } else if (is_extended && byte == '#') {
            if (!reader_until(reader, "\n", SIZE_MAX, &comment))
                reader->at = (uint32_t)reader->text.size;
        } else if (is_extended && (byte == ' ' || (byte >= '\t' && byte <= '\r' && byte != '\v'))) {
            reader->at++;
        } else {
            return true;
        }
    }
    return true;
}

static bool group_new(struct parser *parser, struct bytes name, uint32_t *group_out)
{
    struct names *names = &parser->names;
    if (names->count == parser->name_capacity) {
        const uint32_t capacity = names->count == 0 ? 4 : 2 * names->count;
        struct bytes *grown = reader_alloc(parser->reader, capacity * sizeof *grown);
        if (grown == NULL)
            return false;
        if (names->count > 0)
            memcpy(grown, names->name, names->count * sizeof *grown);
        names->name = grown;
        parser->name_capacity = capacity;
    }
    names->name[names->count++] = name;
    *group_out = names->count;
    return true;
}

/* What a group holds, and its end; the options are its own. */
static struct pattern *parse_inside(struct parser *parser, uint32_t options)
{
    const uint32_t outside = parser->options;
    if (parser->depth == REGEX_DEPTH_MAX) {
        depth_fail(parser->reader);
        return NULL;
    }
    parser->depth++;
    parser->options = options;
    struct pattern *inside = parse_choice(parser);
    parser->options = outside;
    parser->depth--;
    if (inside != NULL && !reader_takes(parser->reader, ")")) {
        reader_fail(parser->reader, "end pattern with unmatched parenthesis");
        return NULL;
    }
    return inside;
}

static struct pattern *parse_capture(struct parser *parser, struct bytes name)
{
    uint32_t group;
    if (!group_new(parser, name, &group))
        return NULL;
    struct pattern *node = parent_new(parser, PATTERN_GROUP, parse_inside(parser, parser->options));
    if (node != NULL)
        node->group = group;
    return node;
}

static bool is_name(struct bytes name)
{
    uint32_t code = 0;
    for (uint32_t at = 0; at < name.size;) {
        at += character_read(name.data + at, &code);
        if (!character_is(code, CHARACTER_WORD) || (at == 1 && code >= '0' && code <= '9'))
            return false;
    }
    return true;
}

static struct pattern *parse_named(struct parser *parser, const char *end)
{
    struct bytes name = {NULL, 0};
    if (!reader_until(parser->reader, end, SIZE_MAX, &name) || name.size == 0)
        reader_fail(parser->reader, "group name is empty");
    else if (!is_name(name))
        reader_fail_name(parser->reader, "invalid group name <", name, ">");
    else
        return parse_capture(parser, name);
    return NULL;
}

static uint32_t option_of(uint32_t letter)
{
    return letter == 'i'   ? REGEX_IGNORES_CASE
           : letter == 'x' ? REGEX_IS_EXTENDED
           : letter == 's' ? REGEX_DOT_IS_ALL
           : letter == 'm' ? REGEX_BY_LINE
                           : 0;
}

/* (?i-s) for the rest of the group around it, which is an empty sequence then; (?i-s:...) */
static struct pattern *parse_options(struct parser *parser)
{
    struct reader *reader = parser->reader;
    uint32_t options = parser->options;
    bool is_off = false;
    while (!reader_is_at_end(reader)) {
        const uint32_t letter = reader_next(reader);
        const uint32_t option = option_of(letter);
        if (letter == ':')
            return parse_inside(parser, options);
        if (letter == ')') {
            parser->options = options;
            return node_new(parser, PATTERN_SEQUENCE);
        }
        if (letter != '-' && option == 0) {
            reader_fail(reader, "undefined group option");
            return NULL;
        }
        is_off = is_off || letter == '-';
        options = is_off ? options & ~option : options | option;
    }
    reader_fail(reader, "end pattern in group");
    return NULL;
}

static struct pattern *parse_group(struct parser *parser)
{
    static const struct {
        const char *sign;
        enum pattern_kind kind;
        bool is_negated;
    } signs[] = {{"?=", PATTERN_AHEAD, false},   {"?!", PATTERN_AHEAD, true},
                 {"?<=", PATTERN_BEHIND, false}, {"?<!", PATTERN_BEHIND, true},
                 {"?>", PATTERN_ATOMIC, false},  {"?:", PATTERN_SEQUENCE, false}};
    struct reader *reader = parser->reader;
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (!reader_takes(reader, signs[i].sign))
            continue;
        struct pattern *node =
            parent_new(parser, signs[i].kind, parse_inside(parser, parser->options));
        if (node != NULL)
            node->is_negated = signs[i].is_negated;
        return node;
    }
    if (reader_takes(reader, "?<"))
        return parse_named(parser, ">");
    if (reader_takes(reader, "?'"))
        return parse_named(parser, "'");
    return reader_takes(reader, "?") ? parse_options(parser)
                                     : parse_capture(parser, (struct bytes){NULL, 0});
}

/* The newest group of the name that took part; NULL: the reader has failed. */
static struct pattern *parse_named_reference(struct parser *parser, const char *end)
{
    struct reader *reader = parser->reader;
    struct bytes name;
    uint32_t number;
    const bool is_relative = reader_takes(reader, "-");
    if (reader_number(reader, parser->names.count, &number) && reader_takes(reader, end) &&
        number > 0)
        return reference_new(parser, is_relative ? parser->names.count + 1 - number : number);
    if (!reader_until(reader, end, SIZE_MAX, &name)) {
        reader_fail(reader, "invalid backref number/name");
        return NULL;
    }
    if (!reader_charge(reader, parser->names.count))
        return NULL;
    struct pattern *choice = node_new(parser, PATTERN_CHOICE);
    struct pattern **last = choice != NULL ? &choice->child : NULL;
    for (uint32_t i = parser->names.count; i > 0 && last != NULL; i--) {
        if (bytes_equal(parser->names.name[i - 1], name))
            last = adopt(parser, choice, last, reference_new(parser, i));
    }
    if (last != NULL && choice->child == NULL)
        reader_fail_name(reader, "undefined name <", name, "> reference");
    return reader->error == PAWL_OK ? parent_new(parser, PATTERN_ATOMIC, choice) : NULL;
}

/* \12 is a group if there are as many so far, or else a character in octal. */
static struct pattern *parse_number(struct parser *parser)
{
    struct reader *reader = parser->reader;
    const uint32_t begin = reader->at;
    const uint32_t groups = parser->names.count < 9 ? 9 : parser->names.count;
    uint32_t number;
    if (reader_number(reader, groups, &number))
        return reference_new(parser, number);
    reader->at = begin;
    return reader_escaped_code(reader, &number) ? character_new(parser, number) : NULL;
}

static struct pattern *set_node(struct parser *parser, const struct set *set)
{
    struct pattern *node = node_new(parser, PATTERN_SET);
    if (node != NULL)
        node->set = set;
    return node;
}

/* \R: a line end of any kind. */
static struct pattern *line_end_new(struct parser *parser)
{
    struct reader *reader = parser->reader;
    struct reader ends = {.text = BYTES_LITERAL("\\n-\\r\\x{85}\\x{2028}\\x{2029}]"),
                          .budget = reader->budget,
                          .diag = reader->diag};
    const struct set *set;
    if (!brackets_read(&ends, false, &set)) {
        reader->error = ends.error;
        return NULL;
    }
    struct pattern *choice = node_new(parser, PATTERN_CHOICE);
    struct pattern *both = choice != NULL ? node_new(parser, PATTERN_SEQUENCE) : NULL;
    struct pattern **last =
        both != NULL ? adopt(parser, both, &both->child, character_new(parser, '\r')) : NULL;
    if (last != NULL)
        last = adopt(parser, both, last, character_new(parser, '\n'));
    if (last != NULL)
        last = adopt(parser, choice, &choice->child, both);
    if (last != NULL)
        last = adopt(parser, choice, last, set_node(parser, set));
    return last != NULL ? parent_new(parser, PATTERN_ATOMIC, choice) : NULL;
}

static struct pattern *parse_escape(struct parser *parser)
{
    static const char edges[] = "AzZbBG";
    static const enum assertion assertions[] = {ASSERT_TEXT_BEGINS,    ASSERT_TEXT_ENDS,
                                                ASSERT_LAST_LINE_ENDS, ASSERT_WORD_EDGE,
                                                ASSERT_NO_WORD_EDGE,   ASSERT_SEARCH_BEGINS};
    struct reader *reader = parser->reader;
    struct set_item class;
    const struct set *set;
    bool is_class;
    uint32_t code;
    if (!reader_escaped_class(reader, &class, &is_class))
        return NULL;
    if (is_class)
        return brackets_of_class(reader, class, &set) ? set_node(parser, set) : NULL;
    const uint8_t letter = reader_is_at_end(reader) ? 0 : reader->text.data[reader->at];
    const char *edge = letter != 0 ? strchr(edges, letter) : NULL;
    if (letter >= '1' && letter <= '9')
        return parse_number(parser);
    if (reader_takes(reader, "k<"))
        return parse_named_reference(parser, ">");
    if (reader_takes(reader, "k'"))
        return parse_named_reference(parser, "'");
    if (letter != 0 && strchr("gXyY", letter) != NULL) {
        reader_fail_name(reader, "\\", bytes_of(&letter, 1), " is not known here");
        return NULL;
    }
    if (edge == NULL && (letter == 0 || strchr("KNOR", letter) == NULL))
        return reader_escaped_code(reader, &code) ? character_new(parser, code) : NULL;
    reader->at++;
    if (edge != NULL)
        return assertion_new(parser, assertions[edge - edges]);
    return letter == 'K'   ? node_new(parser, PATTERN_KEEP)
           : letter == 'N' ? node_new(parser, PATTERN_ANY)
           : letter == 'O' ? node_new(parser, PATTERN_ANY_AT_ALL)
                           : line_end_new(parser);
}

/* {2}, {2,} or {2,3}; whatever else begins with a brace is text. */
static bool take_interval(struct parser *parser, uint32_t *min_out, uint32_t *max_out,
                          bool *is_taken_out)
{
    struct reader *reader = parser->reader;
    const uint32_t begin = reader->at;
    *is_taken_out = false;
    if (!reader_takes(reader, "{"))
        return true;
    const uint32_t digits = reader->at;
    bool is_small = reader_number(reader, REPEAT_MAX, min_out);
    const bool has_min = reader->at > digits;
    *max_out = *min_out;
    if (has_min && reader_takes(reader, ",")) {
        *max_out = REPEAT_FOREVER;
        if (!reader_sees(reader, "}"))
            is_small = reader_number(reader, REPEAT_MAX, max_out) && is_small;
    }
    if (!has_min || !reader_takes(reader, "}")) {
        reader->at = begin;
        return true;
    }
    *is_taken_out = true;
    if (!is_small)
        return reader_fail(reader, "too big number for repeat range");
    return *min_out <= *max_out ||
           reader_fail(reader, "upper is smaller than lower in repeat range");
}

static bool take_repeat(struct parser *parser, uint32_t *min_out, uint32_t *max_out,
                        bool *is_taken_out)
{
    struct reader *reader = parser->reader;
    *is_taken_out = true;
    *min_out = 0;
    *max_out = REPEAT_FOREVER;
    if (reader_takes(reader, "*"))
        return true;
    *min_out = 1;
    if (reader_takes(reader, "+"))
        return true;
    *min_out = 0;
    *max_out = 1;
    return reader_takes(reader, "?") || take_interval(parser, min_out, max_out, is_taken_out);
}

/* How often a node stands, as often as that is said. */
static struct pattern *parse_repeats(struct parser *parser, struct pattern *node)
{
    struct reader *reader = parser->reader;
    while (node != NULL) {
        uint32_t min;
        uint32_t max;
        bool is_taken;
        if (!skip(parser))
            return NULL;
        if (parser->is_quoted)
            return node;
        if (!take_repeat(parser, &min, &max, &is_taken))
            return NULL;
        if (!is_taken)
            return node;
        if (node->kind == PATTERN_ASSERT || node->kind == PATTERN_KEEP ||
            node->kind == PATTERN_AHEAD || node->kind == PATTERN_BEHIND) {
            reader_fail(reader, "target of repeat operator is invalid");
            return NULL;
        }
        struct pattern *repeat = parent_new(parser, PATTERN_REPEAT, node);
        if (repeat == NULL)
            return NULL;
        repeat->min = min;
        repeat->max = max;
        repeat->takes_some = min > 0 && node->takes_some;
        repeat->is_lazy = reader_takes(reader, "?");
        node = !repeat->is_lazy && reader_takes(reader, "+")
                   ? parent_new(parser, PATTERN_ATOMIC, repeat)
                   : repeat;
    }
    return node;
}

static struct pattern *parse_one(struct parser *parser)
{
    struct reader *reader = parser->reader;
    const uint32_t options = parser->options;
    const struct set *set;
    uint32_t min;
    uint32_t max;
    bool is_repeat;
    if (parser->is_quoted)
        return character_new(parser, reader_next(reader));
    if (!take_repeat(parser, &min, &max, &is_repeat))
        return NULL;
    if (is_repeat) {
        reader_fail(reader, "target of repeat operator is not specified");
        return NULL;
    }
    const uint32_t code = reader_next(reader);
    switch (code) {
    case '(':
        return parse_group(parser);
    case '[':
        return brackets_read(reader, (options & REGEX_IGNORES_CASE) != 0, &set)
                   ? set_node(parser, set)
                   : NULL;
    case '\\':
        return parse_escape(parser);
    case '.':
        return node_new(parser, options & REGEX_DOT_IS_ALL ? PATTERN_ANY_AT_ALL : PATTERN_ANY);
    case '^':
        return assertion_new(parser,
                             options & REGEX_BY_LINE ? ASSERT_LINE_BEGINS : ASSERT_TEXT_BEGINS);
    case '$':
        return assertion_new(parser,
                             options & REGEX_BY_LINE ? ASSERT_LINE_ENDS : ASSERT_LAST_LINE_ENDS);
    default:
        return character_new(parser, code);
    }
}

static bool ends_sequence(const struct parser *parser)
{
    const struct reader *reader = parser->reader;
    return reader_is_at_end(reader) ||
           (!parser->is_quoted && (reader_sees(reader, "|") || reader_sees(reader, ")")));
}

static struct pattern *parse_sequence(struct parser *parser)
{
    struct pattern *sequence = node_new(parser, PATTERN_SEQUENCE);
    struct pattern **last = sequence != NULL ? &sequence->child : NULL;
    while (last != NULL && skip(parser)) {
        if (ends_sequence(parser))
            return sequence;
        last = adopt(parser, sequence, last, parse_repeats(parser, parse_one(parser)));
    }
    return NULL;
}

static struct pattern *parse_choice(struct parser *parser)
{
    struct pattern *first = parse_sequence(parser);
    if (first == NULL || !reader_sees(parser->reader, "|"))
        return first;
    struct pattern *choice = node_new(parser, PATTERN_CHOICE);
    struct pattern **last = choice != NULL ? adopt(parser, choice, &choice->child, first) : NULL;
    while (last != NULL && reader_takes(parser->reader, "|"))
        last = adopt(parser, choice, last, parse_sequence(parser));
    return last != NULL ? choice : NULL;
}

const struct pattern *pattern_parse(struct reader *reader, uint32_t options,
                                    struct names *names_out)
{
    struct parser parser = {.reader = reader, .options = options};
    const struct pattern *whole = parse_choice(&parser);
    if (whole == NULL)
        return NULL;
    if (!reader_is_at_end(reader)) {
        reader_fail(reader, "unmatched close parenthesis");
        return NULL;
    }
    if (parser.reference_max > parser.names.count) {
        reader_fail(reader, "invalid backref number/name");
        return NULL;
    }
    *names_out = parser.names;
    return whole;
}
