#include "programs/cli/code/turns.h"

#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

static bool has_text(struct bytes map, const char *key, const char *expected)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(expected));
}

static bool is_about_turn(struct bytes step_or_event)
{
    return has_text(step_or_event, "task", "/do/0/function/turn") &&
           value_map_part(step_or_event, BYTES_LITERAL("items")).size == 0;
}

bool turns_are_listed(struct bytes answer)
{
    struct node_elements steps = node_elements_of(value_map_part(answer, BYTES_LITERAL("steps")));
    for (struct bytes step; node_element_next(&steps, &step);)
        if (is_about_turn(step))
            return true;
    return false;
}

static bool turns_is_routine(struct bytes step_or_event)
{
    const struct bytes each = step_or_event;
    return is_about_turn(each) &&
           (has_text(each, "state", "completed") || has_text(each, "event", "step-scheduled") ||
            has_text(each, "event", "step-handed-out") ||
            has_text(each, "event", "step-completed"));
}

/* Returns whether the event has the member. */
static bool member_say(struct buffer *out, const char *before, struct bytes event, const char *key)
{
    const struct bytes value = value_map_part(event, bytes_string(key));
    struct bytes text;
    if (value.size == 0)
        return false;

    buffer_append(out, before, strlen(before));
    if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else
        json_write(value, JSON_COMPACT, out);
    return true;
}

static void turn_say(struct bytes turn, struct buffer *out)
{
    struct node_elements events = node_elements_of(value_map_part(turn, BYTES_LITERAL("events")));
    for (struct bytes event; node_element_next(&events, &event);) {
        const char *between = out->size > 0 ? "; " : "";
        if (!member_say(out, between, event, "input"))
            (void)member_say(out, between, event, "command");
        (void)member_say(out, " ", event, "id");
        if (!member_say(out, " ", event, "name"))
            (void)member_say(out, " ", event, "type");
        if (member_say(out, " (", event, "source"))
            buffer_append(out, ")", 1);
    }
    (void)member_say(out, out->size > 0 ? "; uncaught error " : "uncaught error ", turn,
                     "uncaught");
}

static void turns_event_pack(struct bytes event, struct buffer *out)
{
    struct buffer line = {0};
    if (!has_text(event, "event", "turn-accepted")) {
        pack_value(out, event);
        return;
    }

    turn_say(value_map_part(event, BYTES_LITERAL("value")), &line);
    pack_map(out, 3);
    pack_pair_string(out, "event", BYTES_LITERAL("turn-accepted"));
    pack_pair_string(out, "time", value_map_string(event, BYTES_LITERAL("time")));
    pack_pair_string(out, "detail", buffer_bytes(&line));
    out->is_failed |= line.is_failed;
    buffer_done(&line);
}

void turns_history_pack(struct bytes events, struct buffer *out)
{
    struct node_elements elements = node_elements_of(events);
    const struct counted kept = counted_array(out);
    for (struct bytes event; node_element_next(&elements, &event);)
        if (!turns_is_routine(event))
            turns_event_pack(event, out);
    counted_close(kept);
}

bool turns_show_pack(struct bytes answer, struct buffer *out)
{
    const struct node_elements all =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("steps")));
    struct node_pairs pairs = node_pairs_of(answer);
    struct bytes step;
    uint32_t kept = 0;
    for (struct node_elements steps = all; node_element_next(&steps, &step);)
        kept += !turns_is_routine(step);
    if (kept == all.left)
        return false;

    pack_map(out, pairs.left);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_string(out, pair.key);
        if (!bytes_equal(pair.key, BYTES_LITERAL("steps"))) {
            pack_value(out, pair.value);
            continue;
        }
        pack_array(out, kept);
        for (struct node_elements steps = all; node_element_next(&steps, &step);)
            if (!turns_is_routine(step))
                pack_value(out, step);
    }
    return true;
}
