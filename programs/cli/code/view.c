#include "programs/cli/code/view.h"

#include "workflow/definition/read/node.h"

static bool is(struct bytes text, const char *expected)
{
    return bytes_equal(text, bytes_string(expected));
}

/* Copies a map with a label for its task, and with `value` unless that is empty. A type that only
 * repeats the task's name becomes null. */
static void labelled_pack(struct bytes map, const char *remark, struct bytes value,
                          struct buffer *out)
{
    char label[CODE_LABEL_BYTES];
    const struct bytes task = value_map_string(map, BYTES_LITERAL("task"));
    struct node_pairs pairs = node_pairs_of(map);
    pack_map(out, pairs.left + (value.size > 0));
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_string(out, pair.key);
        if (is(pair.key, "task"))
            pack_string(out, code_label(task, remark, label));
        else if (is(pair.key, "type") &&
                 bytes_equal(value_map_string(map, pair.key), code_label(task, "", label)))
            pack_null(out);
        else
            pack_value(out, pair.value);
    }
    if (value.size > 0) {
        pack_text(out, "value");
        pack_value(out, value);
    }
}

static bool is_hidden(struct bytes name, struct bytes task)
{
    return is(name, "fault-caught") ||
           (code_is_scaffolding(task) && !bytes_have_prefix(name, BYTES_LITERAL("incident-")) &&
            !bytes_have_prefix(name, BYTES_LITERAL("workflow-")) && !is(name, "asked-for"));
}

/* A compensation names the task of an earlier operation. */
static bool is_start(struct bytes name, struct bytes event)
{
    return (is(name, "step-scheduled") || is(name, "wait-started") || is(name, "listen-started") ||
            is(name, "compensation-started")) &&
           !is(value_map_string(event, BYTES_LITERAL("detail")), "undo");
}

/* The arguments of `all` and `race` are a list of operations. */
static struct bytes arguments_of(struct bytes output, struct bytes event)
{
    const struct bytes operation = value_map_string(output, BYTES_LITERAL("operation"));
    const struct bytes task = value_map_string(event, BYTES_LITERAL("task"));
    struct node_elements items = node_elements_of(value_map_part(event, BYTES_LITERAL("items")));
    struct bytes part = value_map_part(output, BYTES_LITERAL("arguments")), item;
    if (!is(operation, "all") && !is(operation, "race"))
        return part;
    int64_t index = memmem(task.data, task.size, "/pawl-second/", strlen("/pawl-second/")) != NULL;
    if (node_element_next(&items, &item))
        (void)value_integer(item, &index);
    struct node_elements parts = node_elements_of(part);
    while (index >= 0 && node_element_next(&parts, &part))
        index--;
    return value_map_part(part, BYTES_LITERAL("arguments"));
}

void code_history_pack(struct code_position *position, struct bytes events, struct buffer *out)
{
    const struct bytes none = {0};
    struct node_elements elements = node_elements_of(events);
    struct buffer kept = {0};
    struct bytes output = none;
    uint32_t count = 0;
    for (struct bytes event; node_element_next(&elements, &event);) {
        const struct bytes name = value_map_string(event, BYTES_LITERAL("event"));
        const struct bytes task = value_map_string(event, BYTES_LITERAL("task"));
        const struct bytes value = value_map_part(event, BYTES_LITERAL("value"));
        if (code_position_follow(position, name, task, value))
            output = value;
        if (position->is_code && is_hidden(name, task))
            continue;
        count++;
        if (!position->is_code || task.size == 0)
            pack_value(&kept, event);
        else if (!is_start(name, event))
            labelled_pack(event, "", none, &kept);
        else
            labelled_pack(event, position->source,
                          is(name, "step-scheduled") ? arguments_of(output, event) : none, &kept);
    }
    pack_array(out, count);
    buffer_append(out, kept.data, kept.size);
    out->is_failed |= kept.is_failed;
    buffer_done(&kept);
}

static struct code_position position_find(const struct session *session)
{
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run")};
    struct node_elements waits =
        node_elements_of(value_map_part(session_value(session), BYTES_LITERAL("waits")));
    struct code_position position = {0};
    struct pawl_answer *shown = NULL;
    size_t size;
    if (waits.left > 0 && pawl_show(session->pawl, &run, &shown, NULL) == PAWL_OK) {
        const void *data = pawl_answer_msgpack(shown, &size);
        (void)code_position_read(&position,
                                 value_map_part(bytes_of(data, size), BYTES_LITERAL("variables")));
    }
    pawl_answer_free(shown);
    for (struct bytes wait; node_element_next(&waits, &wait);) {
        position.is_code |= is(value_map_string(wait, BYTES_LITERAL("task")), CODE_STEP_PATH);
        if (is(value_map_string(wait, BYTES_LITERAL("because")), "compensation"))
            position.source[0] = '\0';
    }
    return position;
}

bool code_why_pack(const struct session *session, struct buffer *out)
{
    const struct code_position position = position_find(session);
    struct node_pairs pairs = node_pairs_of(session_value(session));
    if (!position.is_code)
        return false;
    pack_map(out, pairs.left);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_string(out, pair.key);
        if (value_kind_of(pair.value) != VALUE_ARRAY ||
            (!is(pair.key, "waits") && !is(pair.key, "loops"))) {
            pack_value(out, pair.value);
            continue;
        }
        struct node_elements elements = node_elements_of(pair.value);
        pack_array(out, elements.left);
        for (struct bytes element; node_element_next(&elements, &element);)
            labelled_pack(element, position.source, bytes_of(NULL, 0), out);
    }
    return !out->is_failed;
}
