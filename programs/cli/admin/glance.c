#include "programs/cli/admin/glance.h"

#include <math.h>
#include <stdlib.h>
#include <time.h>

#include "proto/base/array.h"
#include "workflow/definition/read/node.h"
#include "workflow/time/timestamp.h"

static struct bytes at(struct bytes map, const char *key)
{
    struct bytes value;
    return value_map_get(map, bytes_string(key), &value) ? value : value_null;
}

static uint64_t number_at(struct bytes map, const char *key)
{
    int64_t number;
    return value_integer(at(map, key), &number) && number > 0 ? (uint64_t)number : 0;
}

/* The elements of the array at the key; nothing else is there. */
static struct node_elements elements_at(struct bytes map, const char *key)
{
    return node_elements_of(at(map, key));
}

/* ---- how much is done ---- */

/* Each node counts what it has decided, from when it began. */
static uint64_t done_by(struct bytes node, struct bytes before, const char *key)
{
    struct node_elements nodes = elements_at(before, "nodes");
    struct bytes earlier;
    const uint64_t count = number_at(node, key);
    while (node_element_next(&nodes, &earlier))
        if (number_at(earlier, "node") == number_at(node, "node"))
            return count >= number_at(earlier, key) ? count - number_at(earlier, key) : count;
    return 0;
}

static void rate_pack(const struct glance_sources *sources, const char *name, const char *key,
                      struct buffer *out)
{
    struct node_elements nodes = elements_at(sources->report, "nodes");
    struct bytes node;
    uint64_t count = 0;
    while (node_element_next(&nodes, &node))
        count += done_by(node, sources->before, key);
    pack_text(out, name);
    if (sources->before.size == 0 || sources->between_ms == 0)
        pack_null(out);
    else
        pack_float(out, round((double)count * 10000 / (double)sources->between_ms) / 10);
}

/* ---- steps, by type ---- */

struct line {
    struct bytes type;
    uint64_t waiting, waiting_s;
    bool are_more;
    uint64_t workers, taken, free;
    struct bytes held_by; /* value */
};

struct lines {
    struct line *at;
    size_t count, capacity;
};

/* NULL: no memory. */
static struct line *line_of(struct lines *lines, struct bytes type)
{
    for (size_t i = 0; i < lines->count; i++)
        if (bytes_equal(lines->at[i].type, type))
            return &lines->at[i];
    if (!ARRAY_RESERVE(&lines->at, &lines->capacity, lines->count + 1))
        return NULL;
    lines->at[lines->count] = (struct line){.type = type};
    return &lines->at[lines->count++];
}

/* "2026-11-23T14:05:06.789Z"; 0: it is none. */
static uint64_t seconds_read(struct bytes text)
{
    int64_t us;
    return timestamp_parse(text, &us) == NULL && us > 0 ? (uint64_t)us / 1000000 : 0;
}

static void waiting_add(const struct glance_sources *sources, struct lines *lines)
{
    struct node_elements steps = elements_at(sources->steps, "steps");
    struct bytes step;
    while (node_element_next(&steps, &step)) {
        struct line *line = line_of(lines, value_map_string(step, BYTES_LITERAL("type")));
        const uint64_t since_s = seconds_read(value_map_string(step, BYTES_LITERAL("since")));
        if (line == NULL)
            return;
        line->waiting = number_at(step, "waiting");
        line->are_more = value_map_is_true(step, BYTES_LITERAL("areMore"));
        line->waiting_s = sources->now_s > since_s ? sources->now_s - since_s : 0;
    }
}

static void serving_add(const struct glance_sources *sources, struct lines *lines)
{
    struct node_elements workers = elements_at(sources->workers, "workers");
    struct bytes worker, type, name;
    while (node_element_next(&workers, &worker)) {
        struct node_elements types = elements_at(worker, "types");
        while (node_element_next(&types, &type)) {
            struct line *line = value_string(type, &name) ? line_of(lines, name) : NULL;
            if (line == NULL)
                return;
            line->workers++;
            line->taken += number_at(worker, "taken");
            line->free += number_at(worker, "free");
        }
    }
}

/* What a limit holds back. */
static void held_add(const struct glance_sources *sources, struct lines *lines)
{
    struct node_elements limits = elements_at(sources->limits, "limits");
    struct bytes limit;
    while (node_element_next(&limits, &limit)) {
        const struct bytes held_by = at(limit, "heldBy");
        struct line *line = value_kind_of(held_by) != VALUE_NULL
                                ? line_of(lines, value_map_string(limit, BYTES_LITERAL("type")))
                                : NULL;
        if (line != NULL)
            line->held_by = held_by;
    }
}

static int line_order(const void *a, const void *b)
{
    const struct line *left = a, *right = b;
    if (left->waiting != right->waiting)
        return left->waiting > right->waiting ? -1 : 1;
    return bytes_compare(left->type, right->type);
}

static void line_pack(const struct line *line, struct buffer *out)
{
    pack_map(out, 8);
    pack_pair_string(out, "type", line->type);
    pack_pair_unsigned(out, "waiting", line->waiting);
    pack_text(out, "areMore");
    pack_bool(out, line->are_more);
    pack_text(out, "waitingSeconds");
    if (line->waiting > 0)
        pack_unsigned(out, line->waiting_s);
    else
        pack_null(out);
    pack_pair_unsigned(out, "taken", line->taken);
    pack_pair_unsigned(out, "free", line->free);
    pack_pair_unsigned(out, "workers", line->workers);
    pack_text(out, "heldBy");
    pack_value(out, line->held_by.size > 0 ? line->held_by : value_null);
}

static void steps_pack(const struct glance_sources *sources, struct buffer *out)
{
    struct lines lines = {.at = NULL};
    pack_text(out, "steps");
    if (sources->steps.size == 0) {
        pack_null(out);
        return;
    }
    waiting_add(sources, &lines);
    serving_add(sources, &lines);
    held_add(sources, &lines);
    if (lines.count > 0)
        qsort(lines.at, lines.count, sizeof *lines.at, line_order);
    pack_array(out, (uint32_t)lines.count);
    for (size_t i = 0; i < lines.count; i++)
        line_pack(&lines.at[i], out);
    free(lines.at);
}

/* ---- all of it ---- */

static void problems_pack(const struct glance_sources *sources, struct buffer *out)
{
    struct node_elements problems = elements_at(sources->report, "problems");
    struct bytes problem;
    const bool is_troubled = sources->trouble[0] != '\0';
    pack_text(out, "problems");
    pack_array(out, problems.left + is_troubled);
    while (node_element_next(&problems, &problem))
        pack_value(out, problem);
    if (is_troubled)
        pack_text(out, sources->trouble);
}

static void pair_pack(struct buffer *out, const char *name, struct bytes map, const char *key)
{
    pack_text(out, name);
    pack_value(out, at(map, key));
}

void glance_make(const struct glance_sources *sources, struct buffer *out)
{
    static const char *const told[] = {
        "cluster",      "leader",   "survives",         "nodes",
        "stepsWaiting", "stepsOut", "incidentsWaiting", "problemReasons"};
    enum { TOLD = sizeof told / sizeof told[0] };
    pack_map(out, TOLD + 10);
    for (size_t i = 0; i < TOLD; i++)
        pair_pack(out, told[i], sources->report, told[i]);
    problems_pack(sources, out);
    rate_pack(sources, "stepsPerSecond", "stepsCompleted", out);
    rate_pack(sources, "startedPerSecond", "workflowsStarted", out);
    rate_pack(sources, "endedPerSecond", "workflowsEnded", out);
    pack_text(out, "namespace");
    pack_text(out, sources->namespace_name);
    pair_pack(out, "workflowsOpen", sources->open, "count");
    pack_text(out, "areMoreOpen");
    pack_bool(out, value_kind_of(at(sources->open, "next")) != VALUE_NULL);
    steps_pack(sources, out);
    pair_pack(out, "workers", sources->workers, "workers");
    pair_pack(out, "incidents", sources->incidents, "incidents");
}
