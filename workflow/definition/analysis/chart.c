#include "workflow/definition/analysis/chart.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/utf8.h"
#include "workflow/definition/analysis/counterpart.h"
#include "workflow/definition/read/node.h"

enum { LABEL_BYTES = 60 };

struct chart {
    const struct definition *definition;
    struct buffer *out;
    int depth;
    /* Lines to the end of the workflow. A box takes in what is named in it, so they come last. */
    struct buffer last;
};

/* ---- writing ---- */

static void put(struct chart *chart, const char *format, ...) __attribute__((format(printf, 2, 3)));

static void put(struct chart *chart, const char *format, ...)
{
    char text[200];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_append(chart->out, text, strlen(text));
}

static void line_begin(struct chart *chart)
{
    put(chart, "%*s", 2 * chart->depth, "");
}

/* What a definition says, inside of quotes. */
static void put_label(struct chart *chart, struct bytes text)
{
    const struct bytes cut = utf8_cut(text, LABEL_BYTES);
    for (size_t i = 0; i < cut.size; i++) {
        const uint8_t c = cut.data[i];
        if (c < 0x20)
            put(chart, " ");
        else if (strchr("\"#<>&`\\;", c) != NULL)
            put(chart, "#%d;", c);
        else
            buffer_append(chart->out, &c, 1);
    }
    if (cut.size < text.size)
        put(chart, "...");
}

/* What it is called: extensions are not drawn, and the outermost one of a task is what others lead
 * to. */
static uint32_t id_of(const struct chart *chart, const struct task *task)
{
    const struct task *owner = chart->definition->tasks[task->owner];
    while (owner->extension != NULL && owner->extension->inner == task) {
        task = owner;
        owner = chart->definition->tasks[task->owner];
    }
    return task->index;
}

/* ---- a task ---- */

/* What it does, in a word or two: the type of its step, or its kind with what stands there. */
static void put_deed(struct chart *chart, const struct task *task)
{
    struct bytes part, text;
    if (task->call_type.size > 0) {
        put_label(chart, task->call_type);
        put(chart, workflow_run_by(task).size > 0 ? " " : "");
        put_label(chart, workflow_run_by(task));
        return;
    }
    if (task->kind->key == NULL) { /* a call that is none: pawl.compensate */
        put_label(chart, value_map_string(task->source, BYTES_LITERAL("call")));
        return;
    }
    put(chart, "%s", task->kind->key);
    if (!node_get(task->source, task->kind->key, &part) || !value_string(part, &text))
        return;
    put(chart, " ");
    put_label(chart, text);
}

static bool has_cases(const struct task *task)
{
    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        if (way.name.size > 0)
            return true;
    return false;
}

static void put_node(struct chart *chart, const struct task *task)
{
    const uint32_t id = id_of(chart, task);
    const bool is_choice = has_cases(task);
    line_begin(chart);
    put(chart, "t%u%s\"", id, is_choice ? "{" : "[");
    put_label(chart, task->name);
    if (!is_choice) {
        put(chart, "<br/>");
        put_deed(chart, task);
    }
    put(chart, "\"%s\n", is_choice ? "}" : "]");
    if (task->compensation == NULL)
        return;
    line_begin(chart);
    put(chart, "u%u[/\"", id);
    put_label(chart, task->compensation->type);
    put(chart, "\"/]\n");
    line_begin(chart);
    put(chart, "t%u -. undo .- u%u\n", id, id);
}

/* ---- the ways on from it ---- */

static void put_way(struct chart *chart, const struct task *task, const struct way_on *way)
{
    const struct flow *flow = way->flow;
    const uint32_t next = flow->kind == FLOW_TASK       ? flow->task
                          : flow->kind == FLOW_CONTINUE ? task->next
                                                        : 0;
    const bool ends = flow->kind == FLOW_END || (next == 0 && task->owner == 0);
    const bool is_plain = way->name.size == 0 && !way->is_skipped;
    if (next == 0 && !ends && is_plain && task->next == 0)
        return; /* the last one of a box */
    struct buffer *const out = chart->out;
    chart->out = ends ? &chart->last : out;
    if (ends)
        put(chart, "  ");
    else
        line_begin(chart);
    put(chart, "t%u ", task->index);
    if (is_plain) {
        put(chart, "--> ");
    } else {
        put(chart, "-- \"");
        put_label(chart, way->is_skipped ? BYTES_LITERAL("if not") : way->name);
        put(chart, "\" --> ");
    }
    if (ends)
        put(chart, "stop([\"end\"])\n");
    else if (next != 0)
        put(chart, "t%u\n", next);
    else
        put(chart, "out%u((\" \"))\n", task->owner);
    chart->out = out;
}

static void put_ways(struct chart *chart, const struct task *task)
{
    struct way_on way;
    for (uint32_t i = 0; task_way(task, i, &way); i++)
        put_way(chart, task, &way);
}

/* ---- boxes ---- */

static void put_task(struct chart *chart, const struct task *task);

static void box_begin(struct chart *chart, const char *id, uint32_t index)
{
    line_begin(chart);
    put(chart, "subgraph %s%u [\"", id, index);
    chart->depth++;
}

static void box_end(struct chart *chart)
{
    chart->depth--;
    line_begin(chart);
    put(chart, "end\n");
}

/* The tasks of one of its lists. */
static void put_list(struct chart *chart, const struct task *task, bool are_in_catch)
{
    const struct definition *definition = chart->definition;
    bool is_empty = true;
    for (uint32_t i = task->index + 1; i <= task->last; i = definition->tasks[i]->last + 1) {
        if (task_is_in_catch(definition, definition->tasks[i]) != are_in_catch)
            continue;
        put_task(chart, definition->tasks[i]);
        is_empty = false;
    }
    if (!is_empty)
        return;
    line_begin(chart);
    put(chart, "none%u%s[\" \"]\n", task->index, are_in_catch ? "c" : "");
}

/* What becomes of an error: it is tried again, and then the catch has it. */
static void put_catch(struct chart *chart, const struct task *task)
{
    const struct catch_spec *spec = task->catch_spec;
    const uint32_t index = task->index;
    const char *from = "try";
    if (spec->retry != NULL) {
        line_begin(chart);
        if (spec->retry->has_count)
            put(chart, "retry%u([\"try again, up to %u times\"])\n", index, spec->retry->count);
        else
            put(chart, "retry%u([\"try again\"])\n", index);
        line_begin(chart);
        put(chart, "try%u -. error .-> retry%u -.-> try%u\n", index, index, index);
        from = "retry";
    }
    if (spec->first == 0)
        return;
    box_begin(chart, "catch", index);
    put(chart, "catch\"]\n");
    put_list(chart, task, true);
    box_end(chart);
    line_begin(chart);
    put(chart, "%s%u -. error .-> catch%u\n", from, index, index);
}

static void put_box(struct chart *chart, const struct task *task)
{
    struct bytes part = value_map_part(task->source, bytes_string(task->kind->key));
    box_begin(chart, "t", id_of(chart, task));
    put_label(chart, task->name);
    put(chart, ": %s", task->kind->key);
    if (value_map_string(part, BYTES_LITERAL("in")).size > 0) {
        put(chart, " each of ");
        put_label(chart, value_map_string(part, BYTES_LITERAL("in")));
    }
    put(chart,
        value_map_is_true(part, BYTES_LITERAL("compete")) ? ", the first wins\"]\n" : "\"]\n");
    if (task->catch_spec == NULL) {
        put_list(chart, task, false);
    } else {
        box_begin(chart, "try", task->index);
        put(chart, " \"]\n");
        put_list(chart, task, false);
        box_end(chart);
        put_catch(chart, task);
    }
    box_end(chart);
}

static void put_task(struct chart *chart, const struct task *task)
{
    const struct task *itself = task_extended(task);
    if (itself->last > itself->index || itself->catch_spec != NULL)
        put_box(chart, itself);
    else
        put_node(chart, itself);
    put_ways(chart, task);
}

void chart_write(const struct definition *definition, struct buffer *out)
{
    struct chart chart = {.definition = definition, .out = out, .depth = 1};
    const struct task *workflow = definition->tasks[0];
    put(&chart, "flowchart TD\n  start([\"");
    put_label(&chart, definition->name);
    put(&chart, "\"]) --> t%u\n", workflow->first);
    put_list(&chart, workflow, false);
    buffer_append(out, chart.last.data, chart.last.size);
    buffer_done(&chart.last);
}
