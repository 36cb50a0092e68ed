/* Regular expressions: the builtins over workflow/regex.
 *
 * Every pattern that an evaluation uses is compiled once in it, as long as they are few. The steps
 * of a search are paid for in fuel, so a pattern that goes on and on ends like any other program.
 */
#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/failure.h"
#include "workflow/regex/regex.h"

enum { STEPS_PER_UNIT = 16, PATTERNS_KEPT = 8 };

struct known_pattern {
    struct bytes text;
    uint32_t options;
    struct regex regex;
};

struct regexes {
    struct regex_budget budget;
    struct regex_search search;
    uint32_t steps_owed; /* less than a unit */
    uint32_t count;      /* patterns compiled so far; the oldest makes room */
    struct known_pattern known[PATTERNS_KEPT];
};

/* One search through a text, for all matches or the first. */
struct hunt {
    struct work *work;
    const struct regex *regex;
    const struct regex_place *place; /* of the match, then of its groups */
    struct bytes text;
    uint32_t previous;        /* where the match before it ended */
    uint32_t byte, character; /* a place, and its number in characters */
    struct datum found;       /* what the search is for */
    struct datum gaps;        /* cut: what stands before each match */
};

/* Take note of a match; false: work says why. */
typedef bool (*take_match)(struct hunt *hunt);

static struct regexes *regexes_of(struct work *work)
{
    if (work->regexes != NULL)
        return work->regexes;
    struct regexes *regexes = work_alloc_charged(work, sizeof *regexes);
    if (regexes != NULL) {
        regexes->budget.arena = work->arena;
        regexes->search.budget = &regexes->budget;
    }
    work->regexes = regexes;
    return regexes;
}

/* The steps that the fuel pays for: all of it may go into one regular expression. */
static uint64_t budget_open(struct work *work)
{
    const uint64_t units = work->fuel < UINT32_MAX ? work->fuel : UINT32_MAX;
    work->regexes->budget.steps = units * STEPS_PER_UNIT;
    return work->regexes->budget.steps;
}

/* Charge what has been spent of them. */
static bool budget_settle(struct work *work, uint64_t given)
{
    struct regexes *regexes = work->regexes;
    const uint64_t steps = given - regexes->budget.steps + regexes->steps_owed;
    regexes->steps_owed = (uint32_t)(steps % STEPS_PER_UNIT);
    return work_charge(work, steps / STEPS_PER_UNIT);
}

static bool fail_pattern(struct work *work, enum pawl_error error, const struct pawl_diag *diag)
{
    if (error == PAWL_E_INVALID)
        return work_fail(work, "Regex failure: %s", diag->text);
    const char *limit = arena_string(work->arena, bytes_string(diag->text));
    return work_limit(work, limit != NULL ? limit : REGEX_TOO_MUCH_MEMORY);
}

static const struct regex *pattern_find(struct work *work, struct bytes text, uint32_t options)
{
    struct regexes *regexes = regexes_of(work);
    struct pawl_diag diag = {.text = ""};
    if (regexes == NULL || !work_charge_bytes(work, text.size))
        return NULL;
    for (uint32_t i = 0; i < PATTERNS_KEPT && i < regexes->count; i++) {
        const struct known_pattern *known = &regexes->known[i];
        if (known->options == options && bytes_equal(known->text, text))
            return &known->regex;
    }
    const uint64_t given = budget_open(work);
    struct regex regex;
    const enum pawl_error error = regex_compile(text, options, &regexes->budget, &regex, &diag);
    if (!budget_settle(work, given))
        return NULL;
    if (error != PAWL_OK) {
        fail_pattern(work, error, &diag);
        return NULL;
    }
    struct known_pattern *place = &regexes->known[regexes->count++ % PATTERNS_KEPT];
    *place = (struct known_pattern){text, options, regex};
    return &place->regex;
}

static bool read_flags(struct work *work, struct datum flags, uint32_t *options_out,
                       bool *is_global_out)
{
    static const struct {
        char letter;
        uint8_t options;
    } letters[] = {{'i', REGEX_IGNORES_CASE},
                   {'x', REGEX_IS_EXTENDED},
                   {'m', REGEX_DOT_IS_ALL},
                   {'p', REGEX_DOT_IS_ALL},
                   {'l', REGEX_IS_LONGEST},
                   {'n', REGEX_IS_NOT_EMPTY},
                   {'s', 0},
                   {'g', 0}};
    *options_out = 0;
    *is_global_out = false;
    if (flags.kind == DATUM_NULL)
        return true;
    if (flags.kind != DATUM_STRING)
        return work_fail(work, "%v is not a string", &flags);
    for (uint32_t i = 0; i < flags.size; i++) {
        size_t at = 0;
        while (at < sizeof letters / sizeof *letters && letters[at].letter != flags.text[i])
            at++;
        if (at == sizeof letters / sizeof *letters)
            return work_fail(work, "%a is not a valid modifier string", &flags);
        *options_out |= letters[at].options;
        *is_global_out = *is_global_out || flags.text[i] == 'g';
    }
    return work_charge_elements(work, flags.size);
}

static bool find(struct hunt *hunt, uint32_t from, bool *is_found_out)
{
    struct regexes *regexes = hunt->work->regexes;
    const uint64_t given = budget_open(hunt->work);
    const enum pawl_error error =
        regex_find(hunt->regex, hunt->text, from, &regexes->search, is_found_out);
    const bool is_spent = regexes->budget.steps == 0;
    hunt->place = regexes->search.place;
    if (!budget_settle(hunt->work, given))
        return false;
    return error == PAWL_OK ||
           work_limit(hunt->work, is_spent ? REGEX_TOO_MUCH_WORK : REGEX_TOO_MUCH_MEMORY);
}

/* Where the next search begins: behind the match, and behind a character if that was empty.
 * UINT32_MAX: there is none. */
static uint32_t next_from(const struct hunt *hunt)
{
    uint32_t at = hunt->place[0].end;
    uint32_t rune;
    if (hunt->place[0].begin < at)
        return at;
    if (at == hunt->text.size)
        return UINT32_MAX;
    at += (uint32_t)text_rune(bytes_of(hunt->text.data + at, hunt->text.size - at), &rune);
    return at;
}

/* Each match in turn goes to take(). */
static bool hunt_through(struct hunt *hunt, bool is_global, take_match take)
{
    uint32_t from = 0;
    do {
        bool is_found;
        if (!find(hunt, from, &is_found))
            return false;
        if (!is_found)
            return true;
        if (!take(hunt))
            return false;
        hunt->previous = hunt->place[0].end;
        from = next_from(hunt);
    } while (is_global && from != UINT32_MAX);
    return true;
}

static bool hunt_for(struct hunt *hunt, struct work *work, struct datum input, struct datum pattern,
                     struct datum flags, take_match take)
{
    uint32_t options;
    bool is_global;
    hunt->work = work;
    if (input.kind != DATUM_STRING)
        return work_fail(work, "%v cannot be matched, as it is not a string", &input);
    if (pattern.kind != DATUM_STRING)
        return work_fail(work, "%v is not a string", &pattern);
    if (!read_flags(work, flags, &options, &is_global))
        return false;
    hunt->text = datum_bytes(input);
    hunt->regex = pattern_find(work, datum_bytes(pattern), options);
    return hunt->regex != NULL && hunt_through(hunt, is_global, take);
}

/* The argument of test/1, match/1 and capture/1: a pattern, or an array of it and its flags. */
static bool hunt_for_either(struct hunt *hunt, struct work *work, struct datum input,
                            struct datum either, take_match take)
{
    struct datum pattern = either;
    struct datum flags = datum_null();
    const struct datum type = datum_text(bytes_string(datum_type(either)));
    if (either.kind == DATUM_ARRAY && datum_count(either) > 0) {
        if (!datum_array_get(work, either, 0, &pattern) ||
            !datum_array_get(work, either, 1, &flags))
            return false;
    } else if (either.kind != DATUM_STRING) {
        return work_fail(work, "%a not a string or array", &type);
    }
    return hunt_for(hunt, work, input, pattern, flags, take);
}

static struct datum text_at(const struct hunt *hunt, struct regex_place place)
{
    if (place.begin == REGEX_NOWHERE)
        return datum_null();
    return datum_text(bytes_of(hunt->text.data + place.begin, place.end - place.begin));
}

static bool put(struct work *work, struct datum *object, const char *key, struct datum value)
{
    return datum_object_put(work, object, datum_text(bytes_string(key)), value);
}

/* The number of the character at a byte, counted from the last one that was asked for. */
static bool count_to(struct hunt *hunt, uint32_t byte, int64_t *character_out)
{
    const uint32_t begin = byte < hunt->byte ? byte : hunt->byte;
    const uint32_t end = byte < hunt->byte ? hunt->byte : byte;
    uint32_t count;
    if (!text_rune_count(hunt->work, bytes_of(hunt->text.data + begin, end - begin), &count))
        return false;
    hunt->character = byte < hunt->byte ? hunt->character - count : hunt->character + count;
    hunt->byte = byte;
    *character_out = hunt->character;
    return true;
}

/* {offset, length, string} of a match or a group. */
static bool describe(struct hunt *hunt, struct regex_place place, struct datum *object_out)
{
    struct work *work = hunt->work;
    int64_t begin = -1;
    int64_t end = -1;
    if (place.begin != REGEX_NOWHERE &&
        (!count_to(hunt, place.begin, &begin) || !count_to(hunt, place.end, &end)))
        return false;
    return datum_object_new(work, 4, object_out) &&
           put(work, object_out, "offset", datum_integer(begin)) &&
           put(work, object_out, "length", datum_integer(end - begin)) &&
           put(work, object_out, "string", text_at(hunt, place));
}

static struct datum name_of(const struct hunt *hunt, uint32_t group)
{
    const struct bytes name = hunt->regex->name[group - 1];
    return name.data != NULL ? datum_text(name) : datum_null();
}

static bool take_test(struct hunt *hunt)
{
    hunt->found = datum_bool(true);
    return true;
}

static bool take_description(struct hunt *hunt)
{
    struct work *work = hunt->work;
    struct datum match;
    struct datum captures;
    if (!describe(hunt, hunt->place[0], &match) ||
        !datum_array_new(work, hunt->regex->group_count, &captures))
        return false;
    for (uint32_t i = 1; i <= hunt->regex->group_count; i++) {
        struct datum capture;
        if (!describe(hunt, hunt->place[i], &capture) ||
            !put(work, &capture, "name", name_of(hunt, i)) ||
            !datum_array_push(work, &captures, capture))
            return false;
    }
    return put(work, &match, "captures", captures) && datum_array_push(work, &hunt->found, match);
}

/* An object of the groups that have a name. */
static bool take_names(struct hunt *hunt)
{
    struct datum object;
    if (!datum_object_new(hunt->work, 0, &object))
        return false;
    for (uint32_t i = 1; i <= hunt->regex->group_count; i++) {
        const struct datum name = name_of(hunt, i);
        if (name.kind == DATUM_STRING &&
            !datum_object_put(hunt->work, &object, name, text_at(hunt, hunt->place[i])))
            return false;
    }
    return datum_array_push(hunt->work, &hunt->found, object);
}

/* The text of the match, or those of its groups if there are any. */
static bool take_texts(struct hunt *hunt)
{
    struct datum texts = text_at(hunt, hunt->place[0]);
    const uint32_t group_count = hunt->regex->group_count;
    if (group_count > 0 && !datum_array_new(hunt->work, group_count, &texts))
        return false;
    for (uint32_t i = 1; i <= group_count; i++) {
        if (!datum_array_push(hunt->work, &texts, text_at(hunt, hunt->place[i])))
            return false;
    }
    return datum_array_push(hunt->work, &hunt->found, texts);
}

static bool push_gap(struct hunt *hunt, uint32_t end)
{
    const struct regex_place gap = {hunt->previous, end > hunt->previous ? end : hunt->previous};
    return datum_array_push(hunt->work, &hunt->gaps, text_at(hunt, gap));
}

static bool take_gap(struct hunt *hunt)
{
    return push_gap(hunt, hunt->place[0].begin);
}

static bool take_gap_and_names(struct hunt *hunt)
{
    return take_gap(hunt) && take_names(hunt);
}

bool regex_test(struct work *work, struct datum input, const struct datum *arguments,
                struct datum *output_out)
{
    struct hunt hunt = {.found = datum_bool(false)};
    if (!hunt_for_either(&hunt, work, input, arguments[0], take_test))
        return false;
    *output_out = hunt.found;
    return true;
}

bool regex_test_with(struct work *work, struct datum input, const struct datum *arguments,
                     struct datum *output_out)
{
    struct hunt hunt = {.found = datum_bool(false)};
    if (!hunt_for(&hunt, work, input, arguments[0], arguments[1], take_test))
        return false;
    *output_out = hunt.found;
    return true;
}

/* An array of what is taken of each match. */
static bool gather(struct work *work, struct datum input, const struct datum *arguments,
                   bool has_flags, take_match take, struct datum *output_out)
{
    struct hunt hunt = {.previous = 0};
    if (!datum_array_new(work, 0, &hunt.found) ||
        !(has_flags ? hunt_for(&hunt, work, input, arguments[0], arguments[1], take)
                    : hunt_for_either(&hunt, work, input, arguments[0], take)))
        return false;
    *output_out = hunt.found;
    return true;
}

bool regex_match(struct work *work, struct datum input, const struct datum *arguments,
                 struct datum *output_out)
{
    return gather(work, input, arguments, false, take_description, output_out);
}

bool regex_match_with(struct work *work, struct datum input, const struct datum *arguments,
                      struct datum *output_out)
{
    return gather(work, input, arguments, true, take_description, output_out);
}

bool regex_capture(struct work *work, struct datum input, const struct datum *arguments,
                   struct datum *output_out)
{
    return gather(work, input, arguments, false, take_names, output_out);
}

bool regex_capture_with(struct work *work, struct datum input, const struct datum *arguments,
                        struct datum *output_out)
{
    return gather(work, input, arguments, true, take_names, output_out);
}

bool regex_scan(struct work *work, struct datum input, const struct datum *arguments,
                struct datum *output_out)
{
    return gather(work, input, arguments, true, take_texts, output_out);
}

/* What stands between the matches, before the first and behind the last. */
bool regex_split(struct work *work, struct datum input, const struct datum *arguments,
                 struct datum *output_out)
{
    struct hunt hunt = {.previous = 0};
    if (!datum_array_new(work, 0, &hunt.gaps) ||
        !hunt_for(&hunt, work, input, arguments[0], arguments[1], take_gap) ||
        !push_gap(&hunt, input.size))
        return false;
    *output_out = hunt.gaps;
    return true;
}

/* [what stands between the matches, the named groups of each match] */
bool regex_cut(struct work *work, struct datum input, const struct datum *arguments,
               struct datum *output_out)
{
    struct hunt hunt = {.previous = 0};
    return datum_array_new(work, 0, &hunt.gaps) && datum_array_new(work, 0, &hunt.found) &&
           hunt_for(&hunt, work, input, arguments[0], arguments[1], take_gap_and_names) &&
           push_gap(&hunt, input.size) && datum_array_new(work, 2, output_out) &&
           datum_array_push(work, output_out, hunt.gaps) &&
           datum_array_push(work, output_out, hunt.found);
}

/* The n-th text with which every match that has so many is replaced. */
static bool join_nth(struct work *work, struct datum gaps, struct datum texts, uint32_t n,
                     struct datum *joined_out)
{
    struct text joined = {.work = work};
    for (uint32_t i = 0; i < texts.size; i++) {
        const struct datum gap = gaps.items->at[i];
        const struct datum choice = texts.items->at[i];
        if (n >= choice.size)
            continue;
        const struct datum text = choice.items->at[n];
        if (text.kind != DATUM_STRING && text.kind != DATUM_NULL)
            return work_fail(work, "%v and %v cannot be added", &gap, &text);
        text_append(&joined, datum_bytes(gap));
        if (text.kind == DATUM_STRING)
            text_append(&joined, datum_bytes(text));
    }
    text_append(&joined, datum_bytes(gaps.items->at[texts.size]));
    return text_take(&joined, joined_out) && work_charge_elements(work, texts.size);
}

/* Arguments: what regex_cut has left between the matches, and for each match an array of texts in
 * its place. The outputs of sub, in an array: the input, if there are no such texts. */
bool regex_join(struct work *work, struct datum input, const struct datum *arguments,
                struct datum *output_out)
{
    const struct datum texts = arguments[1];
    uint32_t output_count = 0;
    if (!datum_array_new(work, 1, output_out))
        return false;
    for (uint32_t i = 0; i < texts.size; i++) {
        const uint32_t count = texts.items->at[i].size;
        output_count = count > output_count ? count : output_count;
    }
    for (uint32_t i = 0; i < output_count; i++) {
        struct datum joined;
        if (!join_nth(work, arguments[0], texts, i, &joined) ||
            !datum_array_push(work, output_out, joined))
            return false;
    }
    return output_count > 0 || datum_array_push(work, output_out, input);
}
