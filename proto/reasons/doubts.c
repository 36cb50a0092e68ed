#include "proto/reasons/doubts.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/arena_take.h"
#include "proto/base/suggestion.h"
#include "proto/value/counted.h"

enum { ID_DIGITS = 16 };

static const struct doubt_rule rules[DOUBT_CHECK_COUNT] = {
#define DOUBT_CHECK(id, name, answer, acceptance, problem, remedy)                                 \
    [DOUBT_##id] = {name, DOUBT_ANSWER_##answer, acceptance, problem, remedy},
#include "proto/reasons/doubts.def"
#undef DOUBT_CHECK
};

const struct doubt_rule *doubt_rule(enum doubt_check check)
{
    assert(check > DOUBT_NONE && check < DOUBT_CHECK_COUNT);

    return &rules[check];
}

bool text_spells_false(struct bytes text)
{
    return word_is(text, "false");
}

enum pawl_error doubts_add(struct doubts *doubts, const struct doubt *doubt, struct arena *arena)
{
    for (size_t i = 0; i < doubts->count; i++)
        if (doubts->at[i].check == doubt->check && doubts->at[i].id == doubt->id &&
            bytes_equal(doubts->at[i].expression, doubt->expression) &&
            bytes_equal(doubts->at[i].subject, doubt->subject))
            return PAWL_OK;

    struct doubt *all = arena_array(arena, doubts->count + 1, sizeof *all);
    if (all == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < doubts->count; i++)
        all[i] = doubts->at[i];
    all[doubts->count] = *doubt;
    *doubts = (struct doubts){all, doubts->count + 1};
    return PAWL_OK;
}

/* ---- messages ---- */

static void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* Appends nothing if `text` is empty. */
static void quote_append(struct buffer *out, const char *before, struct bytes text)
{
    if (text.size == 0)
        return;

    text_append(out, before);
    text_append(out, "'");
    buffer_append(out, text.data, text.size);
    text_append(out, "'");
}

static void members_append(struct buffer *out, struct bytes members)
{
    struct value_cursor cursor = value_cursor_of(members);
    struct value_head list, name;
    if (members.size == 0 || value_next(&cursor, &list) != PAWL_OK)
        return;

    for (uint32_t i = 0; i < list.count && value_next(&cursor, &name) == PAWL_OK; i++)
        quote_append(out, i == 0 ? "; the members that exist are " : ", ", name.bytes);
}

/* The fix for a missing member either marks its path, or names a similar member. */
static bool fix_renames(const struct doubt *doubt)
{
    const struct bytes fix = doubt->fix, path = doubt->subject;
    const bool is_missing = doubt->check == DOUBT_MISSING_VALUE ||
                            doubt->check == DOUBT_MISSING_KEY_PART ||
                            doubt->check == DOUBT_MISSING_OPERAND;
    if (!is_missing || fix.size == 0 || path.size == 0)
        return false;

    for (size_t end = path.size; end < fix.size; end++)
        if (fix.data[end] == '?' && memcmp(fix.data + end - path.size, path.data, path.size) == 0)
            return false;
    return true;
}

/* A doubt does not record the options of its step, so the advice states its own limit. */
static bool advises_harmless(enum doubt_check check)
{
    return check == DOUBT_CAUGHT_UNKNOWN || check == DOUBT_DROPPED_WORK ||
           check == DOUBT_UNREAD_ERROR;
}

static void remedy_append(const struct doubt *doubt, struct buffer *out)
{
    /* Only the finished key was seen, so its expression is not the one that has lost the part. */
    const bool is_built_earlier = doubt->check == DOUBT_MISSING_KEY_PART &&
                                  doubt->subject.size == 0 && doubt->argument.size > 0;

    if (is_built_earlier) {
        text_append(out, "correct the data, or the expression that has built this value");
    } else if (fix_renames(doubt)) {
        quote_append(out, "correct the name, as in ", doubt->fix);
        text_append(out, ", or the data, or mark an optional value with ?");
    } else {
        text_append(out, doubt_rule(doubt->check)->remedy);
        if (advises_harmless(doubt->check))
            text_append(out, ", unless it has compensate, commit or atMostOnce");
        quote_append(out, ", as in ", doubt->fix);
    }
}

void doubt_describe(const struct doubt *doubt, struct buffer *out)
{
    const struct doubt_rule *rule = doubt_rule(doubt->check);
    const bool has_subject =
        doubt->subject.size > 0 && !bytes_equal(doubt->subject, doubt->expression);

    text_append(out, rule->problem);
    if (has_subject)
        quote_append(out, ": ", doubt->subject);
    quote_append(out, has_subject ? " in " : ": ", doubt->expression);
    if (!bytes_equal(doubt->argument, doubt->expression))
        quote_append(out, ", for ", doubt->argument);

    text_append(out, "; ");
    remedy_append(doubt, out);
    members_append(out, doubt->members); /* last, because a long message can be cut */
}

/* ---- the stored form ---- */

void doubt_pack(const struct doubt *doubt, struct buffer *out)
{
    char id[ID_DIGITS + 1];
    snprintf(id, sizeof id, "%016" PRIx64, doubt->id);

    const struct counted map = counted_map(out);
    pack_pair_string(out, "check", bytes_string(doubt_rule(doubt->check)->name));
    pack_pair_string(out, "id", bytes_string(id));
    pack_optional_string(out, "expression", doubt->expression);
    pack_optional_string(out, "subject", doubt->subject);
    pack_optional_string(out, "argument", doubt->argument);
    pack_optional_value(out, "members", doubt->members);
    pack_optional_string(out, "fix", doubt->fix);
    counted_close(map);
}

static enum doubt_check check_named(struct bytes name)
{
    for (enum doubt_check check = DOUBT_NONE + 1; check < DOUBT_CHECK_COUNT; check++)
        if (bytes_equal(name, bytes_string(rules[check].name)))
            return check;
    return DOUBT_NONE;
}

static uint64_t id_parse(struct bytes text)
{
    char digits[ID_DIGITS + 1] = "";
    if (text.size == ID_DIGITS)
        memcpy(digits, text.data, text.size);
    return strtoull(digits, NULL, 16);
}

struct doubt doubt_unpack(struct bytes value)
{
    if (value.size == 0)
        return (struct doubt){.check = DOUBT_NONE};

    return (struct doubt){.check = check_named(value_map_string(value, BYTES_LITERAL("check"))),
                          .id = id_parse(value_map_string(value, BYTES_LITERAL("id"))),
                          .expression = value_map_string(value, BYTES_LITERAL("expression")),
                          .subject = value_map_string(value, BYTES_LITERAL("subject")),
                          .argument = value_map_string(value, BYTES_LITERAL("argument")),
                          .members = value_map_part(value, BYTES_LITERAL("members")),
                          .fix = value_map_string(value, BYTES_LITERAL("fix"))};
}

enum pawl_error doubts_pack(struct doubts doubts, struct arena *arena, struct bytes *value_out)
{
    *value_out = bytes_of(NULL, 0);
    if (doubts.count == 0)
        return PAWL_OK;

    struct buffer list = {0};
    pack_array(&list, (uint32_t)doubts.count);
    for (size_t i = 0; i < doubts.count; i++)
        doubt_pack(&doubts.at[i], &list);
    *value_out = arena_take(arena, &list);
    return value_out->size > 0 ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error doubts_unpack(struct bytes value, struct arena *arena, struct doubts *doubts)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head list = {.count = 0};
    if (value.size > 0)
        TRY(value_next(&cursor, &list));

    for (uint32_t i = 0; i < list.count; i++) {
        struct bytes element;
        TRY(value_take(&cursor, &element));
        const struct doubt doubt = doubt_unpack(element);
        TRY(doubt.check != DOUBT_NONE ? doubts_add(doubts, &doubt, arena) : PAWL_E_CORRUPT);
    }
    return PAWL_OK;
}
