#include "programs/cli/code/view.h"

#include "programs/cli/code/turns.h"
#include "proto/reasons/details.h"
#include "proto/reasons/legacy.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

static bool is(struct bytes text, const char *expected)
{
    return bytes_equal(text, bytes_string(expected));
}

static struct bytes text_of(struct bytes map, const char *key)
{
    return value_map_string(map, bytes_string(key));
}

/* Appends an array of the `count` values in `elements`. */
static void elements_take(struct buffer *elements, uint32_t count, struct buffer *out)
{
    pack_array(out, count);
    buffer_append(out, elements->data, elements->size);
    out->is_failed |= elements->is_failed;
    buffer_done(elements);
}

/* Appends the value of a map's member without generated names. */
static void member_pack(struct node_pair pair, const char *remark, struct buffer *out)
{
    char label[CODE_LABEL_BYTES];
    struct bytes text;
    const bool is_text = value_string(pair.value, &text);
    if (is_text && (is(pair.key, "task") || is(pair.key, "position")))
        pack_string(out, code_label(text, remark, label));
    else if (is_text && is(pair.key, "detail"))
        pack_string(out, legacy_code_detail(text));
    else
        pack_value(out, pair.value);
}

/* Copies a map with a label for its task, and with `value` unless that is empty. In a history
 * event, a type that only repeats the task's name becomes null. */
static void labelled_pack(struct bytes map, const char *remark, struct bytes value,
                          struct buffer *out)
{
    char label[CODE_LABEL_BYTES];
    const struct bytes task = value_map_string(map, BYTES_LITERAL("task"));
    struct node_pairs pairs = node_pairs_of(map);
    const struct counted copy = counted_map(out);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_string(out, pair.key);
        if (is(pair.key, "type") && text_of(map, "event").size > 0 &&
            bytes_equal(value_map_string(map, pair.key), code_label(task, "", label)))
            pack_null(out);
        else
            member_pack(pair, remark, out);
    }
    if (value.size > 0) {
        pack_text(out, "value");
        pack_value(out, value);
    }
    counted_close(copy);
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
           !is(value_map_string(event, BYTES_LITERAL("detail")), DETAIL_COMPENSATION);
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
        if (position->is_code ? is_hidden(name, task) : turns_is_routine(event))
            continue;
        count++;
        if (!position->is_code || task.size == 0)
            turns_event_pack(event, &kept);
        else if (!is_start(name, event))
            labelled_pack(event, "", none, &kept);
        else
            labelled_pack(event, position->source,
                          is(name, "step-scheduled") ? arguments_of(output, event) : none, &kept);
    }
    elements_take(&kept, count, out);
}

/* Like code_position_follow, but compensations have no line. */
static void line_follow(struct code_position *position, struct bytes event)
{
    const struct bytes name = text_of(event, "event");
    (void)code_position_follow(position, name, text_of(event, "task"),
                               value_map_part(event, BYTES_LITERAL("value")));
    if (is(name, "compensation-started") ||
        (is(name, "step-scheduled") && is(text_of(event, "detail"), DETAIL_COMPENSATION)))
        position->source[0] = '\0';
}

void code_task_print(struct bytes events, struct bytes task)
{
    char label[CODE_LABEL_BYTES];
    struct code_position position = {0};
    struct node_elements elements = node_elements_of(events);
    for (struct bytes event; node_element_next(&elements, &event) && event.data < task.data;)
        line_follow(&position, event);
    text_print(stdout, position.is_code ? code_label(task, position.source, label) : task);
}

/* Answers about a run */

enum { STEPS_SHOWN_MAX = 256 };

struct view {
    struct bytes answer;
    struct code_position position;
    struct step_position {
        uint64_t step;
        struct code_position position;
    } steps[STEPS_SHOWN_MAX]; /* the newest, by their number modulo the size */
};

static struct bytes value_of(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}

static struct node_elements list_of(struct bytes map, const char *key)
{
    return node_elements_of(value_map_part(map, bytes_string(key)));
}

static uint64_t number_of(struct bytes map, const char *key)
{
    int64_t number = 0;
    (void)value_integer(value_map_part(map, bytes_string(key)), &number);
    return (uint64_t)number;
}

/* Reads an answer of pawl_show. A run has no variables at its start and after it has finished. */
static struct code_position position_of(struct bytes run)
{
    struct code_position position = {0};
    struct node_elements steps = list_of(run, "steps");
    (void)code_position_read(&position, value_map_part(run, BYTES_LITERAL("variables")));
    for (struct bytes step; !position.is_code && node_element_next(&steps, &step);)
        position.is_code = is(text_of(step, "task"), CODE_STEP_PATH);
    return position;
}

/* Returns false if the cluster is unavailable. Any error leaves the position unchanged. */
static bool position_fetch(const struct session *session, struct bytes run,
                           struct code_position *position)
{
    char id[37];
    snprintf(id, sizeof id, "%.*s", TEXT_OF(run));
    const struct pawl_target target = {.size = sizeof target, .run = id};
    struct pawl_answer *shown = NULL;
    const enum pawl_error error = pawl_show(session->pawl, &target, &shown, NULL);
    if (error == PAWL_OK)
        *position = position_of(value_of(shown));
    pawl_answer_free(shown);
    return error == PAWL_OK || !pawl_error_is_retryable(error);
}

/* A step that precedes the newest page of the history gets no line. */
static void step_positions_fetch(const struct session *session, struct view *view)
{
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run")};
    struct pawl_answer *page = NULL;
    if (pawl_history(session->pawl, &run, &page, NULL) == PAWL_OK) {
        struct code_position position = {0};
        struct node_elements events = list_of(value_of(page), "events");
        for (struct bytes event; node_element_next(&events, &event);) {
            const uint64_t step = number_of(event, "step");
            line_follow(&position, event);
            if (is(text_of(event, "event"), "step-scheduled"))
                view->steps[step % STEPS_SHOWN_MAX] = (struct step_position){step, position};
        }
    }
    pawl_answer_free(page);
}

/* Returns NULL for a code step, unless it is open or has met a defect. */
static const char *step_source(const struct view *view, struct bytes step)
{
    const struct bytes task = text_of(step, "task"), state = text_of(step, "state");
    const uint64_t number = number_of(step, "step");
    const struct step_position *known = &view->steps[number % STEPS_SHOWN_MAX];
    if (!code_is_scaffolding(task))
        return known->step == number ? known->position.source : "";
    return is(state, "completed") || (is(state, "failed") && !is(task, CODE_STEP_PATH)) ? NULL : "";
}

/* Returns false if the element is omitted. */
static bool element_pack(const struct view *view, struct bytes list, struct bytes element,
                         struct buffer *out)
{
    const struct bytes owner = text_of(element, "workflowId");
    const bool is_current = is(list, "waits") || is(list, "loops") || is(list, "positions");
    const char *source = is_current ? view->position.source : "";
    if (is(list, "steps") && (source = step_source(view, element)) == NULL)
        return false;
    if (is(list, "unknownSteps") && !bytes_equal(owner, text_of(view->answer, "workflowId")))
        pack_value(out, element); /* of a child, which need not be code */
    else
        labelled_pack(element, source, bytes_of(NULL, 0), out);
    return true;
}

static bool has_tasks(struct bytes list)
{
    return is(list, "waits") || is(list, "loops") || is(list, "positions") || is(list, "steps") ||
           is(list, "compensations") || is(list, "incidents") || is(list, "unknownSteps");
}

static bool view_pack(const struct view *view, struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(view->answer);
    if (!view->position.is_code)
        return false;
    pack_map(out, pairs.left);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        pack_string(out, pair.key);
        if (value_kind_of(pair.value) != VALUE_ARRAY || !has_tasks(pair.key)) {
            member_pack(pair, view->position.source, out);
            continue;
        }
        struct node_elements elements = node_elements_of(pair.value);
        struct buffer kept = {0};
        uint32_t count = 0;
        for (struct bytes element; node_element_next(&elements, &element);)
            count += element_pack(view, pair.key, element, &kept);
        elements_take(&kept, count, out);
    }
    return true;
}

bool code_why_pack(const struct session *session, struct buffer *out)
{
    struct view view = {.answer = session_value(session)};
    struct node_elements waits = list_of(view.answer, "waits");
    if (waits.left > 0)
        (void)position_fetch(session, text_of(view.answer, "run"), &view.position);
    for (struct bytes wait; node_element_next(&waits, &wait);)
        if (is(text_of(wait, "because"), "compensation"))
            view.position.source[0] = '\0';
    return view_pack(&view, out);
}

bool code_show_pack(const struct session *session, struct buffer *out)
{
    struct view view = {.answer = session_value(session)};
    view.position = position_of(view.answer);
    if (!view.position.is_code)
        return turns_show_pack(view.answer, out);
    step_positions_fetch(session, &view);
    return view_pack(&view, out);
}

bool code_archived_pack(struct bytes workflow, struct buffer *out)
{
    const struct view view = {.answer = workflow, .position = position_of(workflow)};
    return view.position.is_code ? view_pack(&view, out) : turns_show_pack(workflow, out);
}

bool code_fork_pack(const struct session *session, struct buffer *out)
{
    struct view view = {.answer = session_value(session)};
    const struct bytes original = text_of(view.answer, "from");
    if (original.size > 0)
        (void)position_fetch(session, original, &view.position);
    view.position.source[0] = '\0'; /* the original run is further on */
    return view_pack(&view, out);
}

/* The incidents of one cause can be at several lines. A defect's line is in its detail. */
bool code_causes_pack(const struct session *session, struct buffer *out)
{
    struct node_elements causes = list_of(session_value(session), "incidents");
    pack_map(out, 1);
    pack_text(out, "incidents");
    pack_array(out, causes.left);
    for (struct bytes cause; node_element_next(&causes, &cause);) {
        struct code_position position = {0};
        const struct bytes task = text_of(cause, "task");
        const bool has_line = number_of(cause, "count") == 1 &&
                              is(text_of(cause, "kind"), "fault") && !code_is_scaffolding(task);
        if (task.size > 0 && !position_fetch(session, text_of(cause, "run"), &position))
            return false;
        if (position.is_code)
            labelled_pack(cause, has_line ? position.source : "", bytes_of(NULL, 0), out);
        else
            pack_value(out, cause);
    }
    return true;
}

enum exit_code code_answered(struct session *session, enum pawl_error error, code_packer *pack,
                             void (*print)(struct bytes answer))
{
    struct buffer labelled = {0}, converted = {0};
    const bool is_labelled = error == PAWL_OK && !wants_json(session->arguments) &&
                             pack(session, &labelled) && !labelled.is_failed;
    if (is_labelled) {
        names_convert_values(session->schema, buffer_bytes(&labelled), &converted);
        print(buffer_bytes(&converted));
    }
    buffer_done(&converted);
    buffer_done(&labelled);
    return is_labelled ? EXIT_OK : session_answered(session, error, print);
}
