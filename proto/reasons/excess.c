#include "proto/reasons/excess.h"

#include "proto/base/arena_take.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/value/value.h"

enum { LABEL_BYTES_MAX = 128 };

const char *command_payload_key(struct bytes command)
{
    if (bytes_equal(command, BYTES_LITERAL("step")) || bytes_equal(command, BYTES_LITERAL("child")))
        return "arguments";
    if (bytes_equal(command, BYTES_LITERAL("return")) ||
        bytes_equal(command, BYTES_LITERAL("continue")))
        return "value";
    return NULL;
}

/* Returns the first command that is invalid by itself, or else the largest one. */
static struct bytes culprit_find(struct bytes turn)
{
    const struct bytes events = value_map_part(turn, BYTES_LITERAL("events"));
    struct value_cursor cursor = value_cursor_of(events);
    struct value_head head;
    struct bytes event, largest = {NULL, 0};
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return largest;

    for (uint32_t i = 0; i < head.count && value_take(&cursor, &event) == PAWL_OK; i++) {
        if (value_check(event, NULL, NULL) != PAWL_OK)
            return event;
        if (event.size > largest.size)
            largest = event;
    }

    /* Otherwise the excess is in another member of the turn, such as its memo. */
    return largest.size > turn.size / 2 ? largest : bytes_of(NULL, 0);
}

static struct bytes label_of(struct bytes command, const char *key)
{
    const struct bytes label = value_map_string(command, bytes_string(key));

    return label.size > 0 ? utf8_cut(label, LABEL_BYTES_MAX) : BYTES_LITERAL("");
}

static const char *subject_of(struct bytes command)
{
    static const struct {
        const char *command, *subject;
    } subjects[] = {{"continue", "the input of the continuation"},
                    {"return", "the output of the function"},
                    {"reply", "the reply to an update"},
                    {"attributes", "the change of the attributes"}};

    for (size_t i = 0; i < sizeof subjects / sizeof *subjects; i++)
        if (bytes_equal(label_of(command, "command"), bytes_string(subjects[i].command)))
            return subjects[i].subject;
    return label_of(command, "name").size > 0 ? "the input of " : "the function's turn";
}

static void turn_excess_describe(struct bytes turn, struct bytes command, const char *ending,
                                 struct pawl_diag *description_out)
{
    const struct bytes source = label_of(command, "source"), name = label_of(command, "name");
    struct pawl_diag cause;
    const struct value_limits any_size = {
        .bytes_max = SIZE_MAX, .depth_max = VALUE_DEPTH_MAX, .nodes_max = UINT32_MAX};
    const bool has_other_excess = value_check(turn, &any_size, &cause) != PAWL_OK;
    const char *limit = command.size > LARGE_VALUE_BYTES_MAX &&
                                command_payload_key(label_of(command, "command")) != NULL
                            ? "the limit is 64 MiB"
                            : "the limit is 1 MiB";

    (void)diag_fail(description_out, PAWL_E_LIMIT,
                    "%.*s%s%s%.*s has %zu bytes, and %s; pass less data, or a file%s",
                    (int)source.size, (const char *)source.data, source.size > 0 ? ": " : "",
                    subject_of(command), (int)name.size, (const char *)name.data,
                    command.size > 0 ? command.size : turn.size,
                    has_other_excess ? cause.text : limit, ending);
}

static struct bytes valid_text(const struct pawl_diag *description)
{
    const struct bytes text = bytes_string(description->text);
    return bytes_of(text.data, utf8_valid_size(text));
}

void undeliverable_return_pack(struct bytes cause, struct buffer *out)
{
    pack_map(out, 2);
    pack_pair_string(out, "command", BYTES_LITERAL("return"));
    pack_pair_string(out, "undeliverable", cause);
}

/* `command` lies inside the turn. No container states its size in bytes, so none changes. */
static void return_replace(struct bytes turn, struct bytes command, struct buffer *out)
{
    const size_t begin = (size_t)(command.data - turn.data), end = begin + command.size;
    struct pawl_diag description;
    turn_excess_describe(turn, command, "", &description);

    buffer_append(out, turn.data, begin);
    undeliverable_return_pack(valid_text(&description), out);
    buffer_append(out, turn.data + end, turn.size - end);
}

struct bytes turn_admit(struct bytes turn, struct arena *arena)
{
    const enum pawl_error error = value_check(turn, NULL, NULL);
    if (error != PAWL_E_LIMIT)
        return error == PAWL_OK ? turn : value_null;

    const struct bytes command = culprit_find(turn);
    struct buffer packed = {0};
    if (bytes_equal(label_of(command, "command"), BYTES_LITERAL("return")))
        return_replace(turn, command, &packed);

    if (packed.size == 0 || value_check(buffer_bytes(&packed), NULL, NULL) != PAWL_OK) {
        struct pawl_diag description;
        turn_excess_describe(turn, command, ", and retry", &description);
        buffer_reset(&packed);
        pack_string(&packed, valid_text(&description));
    }

    const struct bytes replacement = arena_take(arena, &packed);
    return replacement.data != NULL ? replacement : value_null;
}
