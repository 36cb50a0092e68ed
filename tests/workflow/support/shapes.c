#include "tests/workflow/support/shapes.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/random.h"
#include "tests/workflow/ledger/effects.h"
#include "tests/workflow/support/sizes.h"

enum { DEPTH_MAX = 3 };

/* The work ID of the current task is the expression `base`, followed by the jq string `path`. */
struct work_id {
    const char *base;
    char path[160];
    bool is_in_loop, is_in_function;
};

/* Ends the map `pawl` in the metadata of a step, which a random `try` can repeat. */
#define AT_MOST_ONCE ", atMostOnce: true }, lint: { accept: { repeated-at-most-once: random }"

struct writer {
    uint64_t *random;
    uint64_t sizes; /* a random state of its own, so padding changes no shape; 0: no padding */
    struct buffer *text;
    unsigned level, task_count, depth, loop_count, fork_count, concurrent_count;
    unsigned retry_count; /* of the enclosing tasks that have a retry policy */
    struct shape_options options;
    struct work_id work;
    struct buffer functions;
};

static void task_write(struct writer *writer);
static void list_write(struct writer *writer, unsigned count_min, unsigned count_max);

static unsigned draw(struct writer *writer, unsigned below)
{
    return (unsigned)(random_next(writer->random) % below);
}

static void put(struct writer *writer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void put(struct writer *writer, const char *format, ...)
{
    char part[512];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(part, sizeof part, format, arguments);
    va_end(arguments);
    buffer_append(writer->text, part, (size_t)size);
}

/* Draws nothing for other shapes, so that their recorded seeds keep their meaning. */
static bool family_chance(struct writer *writer, unsigned odds)
{
    return writer->options.is_family && draw(writer, odds) == 0;
}

static void work_extend(struct writer *writer, const char *before, unsigned number,
                        const char *after)
{
    const size_t size = strlen(writer->work.path);
    (void)snprintf(writer->work.path + size, sizeof writer->work.path - size, "%s%u%s", before,
                   number, after);
}

static void work_put(struct writer *writer, const char *key)
{
    put(writer, "%s: '${ %s + \"%s\" }'", key, writer->work.base, writer->work.path);
}

/* The names of a family are unique, because a work ID has those of several definitions. */
static void task_open(struct writer *writer)
{
    const char letter[] = {'/', "tuv"[writer->options.is_family ? writer->level : 0], '\0'};
    work_extend(writer, letter, writer->task_count, "");
    put(writer, "{ %c%u: { ", letter[1], writer->task_count++);
}

static void loop_open(struct writer *writer)
{
    work_extend(writer, "[\\($i", writer->loop_count, ")]");
    writer->work.is_in_loop = true;
    put(writer, "for: { each: i%u, in: ", writer->loop_count++);
}

static const char *end_choose(struct writer *writer, unsigned odds)
{
    return writer->concurrent_count == 0 && family_chance(writer, odds) ? ", then: end" : "";
}

static void commit_append(struct writer *writer)
{
    writer->text->size--; /* reopens the list */
    put(writer, ", { " EFFECT_COMMIT_TASK "%u: { call: pawl.commit } } ]", writer->task_count++);
}

static const char *compensation_choose(struct writer *writer)
{
    static const char *const fragile[] = {
        "compensate: { call: " EFFECT_REVERT ", with: { effect: '${ $output.effect }', "
        "run: '${ ($output.effect // $workflow.id) | if $context.fixed then .[:36] "
        "else error(\"<\" + . + \">\") end }' } }",
        "compensate: { call: " EFFECT_REVERT ", with: { effect: null, "
        "run: '${ if $context.ready then $workflow.id else "
        "error(\"<\" + $workflow.id + \">\") end }' } }"};
    const unsigned kind = writer->options.is_fragile ? draw(writer, 12) : 12;
    return kind < 5 ? fragile[kind / 4] : EFFECT_COMPENSATION;
}

static void step_write(struct writer *writer)
{
    put(writer, "call: " EFFECT_APPLY ", with: { ");
    if (writer->options.is_family) {
        work_put(writer, "work");
        const unsigned kind = draw(writer, 8);
        if (kind % 4 == 0) {
            put(writer, " }%s", kind == 0 ? "" : ", metadata: { pawl: { harmless: true } }");
            return;
        }
        work_put(writer, ", item");
    } else {
        put(writer, "item: '${ [0");
        for (unsigned i = 0; i < writer->loop_count; i++)
            put(writer, ", $i%u", i);
        put(writer, "] }'");
    }
    if (writer->sizes != 0) /* the rest of the arguments has 15 bytes, and one for each loop */
        put(writer, ", pad: '${ \"x\" * %zu }'",
            sizes_draw(&writer->sizes) - 15 - writer->loop_count);
    put(writer, " }, metadata: { pawl: { %s", compensation_choose(writer));
    if (draw(writer, writer->options.is_family ? 8 : 4) == 0)
        put(writer, ", compensateOn: [completed, unknown]");
    if (writer->options.is_family && writer->task_count % 4 == 3)
        put(writer, ", attemptTimeout: PT0.3S");
    put(writer, "%s } }", draw(writer, 12) == 0 ? AT_MOST_ONCE : "");
}

/* Either the call has the compensation of the function's only step, or the function has any tasks.
 * A loop of one iteration then keeps the caller's work ID in a variable. */
static void function_write(struct writer *writer, bool has_compensation)
{
    struct buffer body = {0}, *text = writer->text;
    put(writer, "call: f%u, with: { ", writer->task_count);
    work_put(writer, "work");
    put(writer, " }");
    if (has_compensation) {
        put(writer, ", metadata: { pawl: { compensate: { call: " EFFECT_REVERT
                    ", with: { effect: '${ $output.effect }', run: '${ $workflow.id }'");
        work_put(writer, ", work");
        put(writer, " } } } }");
    }
    writer->text = &body;
    put(writer, "\n  f%u: { ", writer->task_count);
    if (has_compensation) {
        put(writer, "do: [ { " SHAPE_INNER_TASK ": { call: " EFFECT_APPLY " } } ]");
    } else {
        writer->work = (struct work_id){.base = "$caller", .is_in_function = true};
        put(writer, "for: { each: caller, in: '[.work]' }, do: ");
        list_write(writer, 1, 2);
    }
    put(writer, " },");
    buffer_append(&writer->functions, body.data, body.size);
    buffer_done(&body);
    writer->text = text;
}

/* The simulator's nodes lint what they deploy. */
#define NARROW "commit-too-narrow: random"

static void child_write(struct writer *writer)
{
    put(writer, "run: { workflow: { namespace: %s, name: %s%u, version: latest",
        writer->options.namespace_name, writer->options.prefix,
        writer->level + 1 + draw(writer, SHAPE_LEVELS - 1 - writer->level));
    if (writer->options.is_family) {
        work_put(writer, ", input: { work");
        put(writer, " }");
    }
    put(writer, " } }%s",
        writer->options.is_unattended ? ", metadata: { lint: { accept: { " NARROW " } } }" : "");
}

static void raise_write(struct writer *writer)
{
    if (writer->work.is_in_loop)
        put(writer, "if: '$i%u == 1', ", writer->loop_count - 1);
    put(writer, "raise: { error: { type: runtime, status: 500 } }");
}

static void try_write(struct writer *writer)
{
    const unsigned handling = family_chance(writer, 2) ? 6 : draw(writer, 8);
    writer->retry_count += handling < 6;
    put(writer, "try: ");
    list_write(writer, 1, 3);
    put(writer, ", catch: { as: error");
    if (handling < 6)
        put(writer, ", retry: { delay: PT1S, limit: { attempt: { count: %u } } }",
            1 + draw(writer, 2));
    if (handling == 5 || handling == 6)
        put(writer, ", do: [ { t%u: { call: pawl.compensate%s } } ]", writer->task_count++,
            end_choose(writer, 8));
    if (handling == 6 && family_chance(writer, 2)) { /* a fallback follows the compensation */
        writer->text->size--;
        put(writer, ",");
        task_write(writer);
        put(writer, " ]");
    }
    if (handling == 4 || handling == 7) {
        put(writer, ", do: ");
        list_write(writer, 1, 2);
    }
    put(writer, " }%s", handling == 0 ? ", metadata: { pawl: { onFault: pause } }" : "");
    writer->retry_count -= handling < 6;
}

static void batch_write(struct writer *writer)
{
    const unsigned concurrency = draw(writer, 4); /* 0: it is sequential */
    loop_open(writer);
    put(writer, "'[range(%u)]' }, metadata: { pawl: { ", draw(writer, 5));
    if (concurrency > 0)
        put(writer, "concurrency: %u, ", concurrency);
    if (writer->options.ends_early)
        put(writer, "until: 'length >= %u', ", 1 + writer->task_count % 2);
    put(writer, "tolerate: %u, collect: '$error.status' } }, do: ", draw(writer, 4));
    writer->concurrent_count += concurrency > 0;
    list_write(writer, 1, 3);
    writer->concurrent_count -= concurrency > 0;
    writer->loop_count--;
    if (draw(writer, 6) == 0 || family_chance(writer, 4))
        commit_append(writer);
}

static void container_write(struct writer *writer)
{
    const bool needs_fork = writer->options.compensates_widely && writer->task_count == 1;
    const unsigned kind = needs_fork ? 4 : draw(writer, 10);
    writer->depth++;
    if (writer->options.has_batches && !needs_fork && draw(writer, 2) == 0) {
        batch_write(writer);
    } else if (kind < 4) {
        try_write(writer);
    } else if (kind < 7) {
        put(writer, "fork: { compete: %s, branches: ",
            draw(writer, 5) == 0 || family_chance(writer, 4) ? "true" : "false");
        writer->fork_count++;
        list_write(writer, 2, 3);
        writer->fork_count--;
        put(writer, " }");
    } else if (kind < 9 && family_chance(writer, 2)) {
        function_write(writer, false);
    } else if (kind < 9) {
        put(writer, "do: ");
        list_write(writer, 2, 3);
    } else {
        loop_open(writer);
        put(writer, "'[1, 2]' }, do: ");
        list_write(writer, 1, 2);
        writer->loop_count--;
        if ((writer->options.is_fragile || writer->options.is_family) && draw(writer, 2) == 0)
            commit_append(writer);
    }
    writer->depth--;
}

/* The step before the compensation gives the other branches time to make progress. */
static void wide_compensation_write(struct writer *writer)
{
    put(writer, "do: [ ");
    task_open(writer);
    step_write(writer);
    put(writer, " } }, { %s%u: { call: pawl.compensate, with: { scope: all }%s } } ]",
        writer->fork_count > 0 ? EFFECT_CONCURRENT_TASK : EFFECT_WIDE_TASK, writer->task_count++,
        end_choose(writer, 4));
}

/* Writes a step, and then one that commits it. A `try` may repeat only the second. */
static void sale_write(struct writer *writer)
{
    static const char *const catches[] = {"", "retry: { limit: { attempt: { count: 2 } } }"};
    const unsigned guard = draw(writer, 6), number = writer->task_count++;

    const struct work_id outer = writer->work;
    put(writer, "do: [ ");
    task_open(writer);
    step_write(writer);
    put(writer, " } }, ");
    writer->work = outer;

    if (guard < 2)
        put(writer, "{ guard%u: { catch: { %s }, try: [ ", number, catches[guard]);
    work_extend(writer, "/" EFFECT_FINAL_TASK, number, "");
    put(writer, "{ " EFFECT_FINAL_TASK "%u: { call: " EFFECT_APPLY ", with: { ", number);
    work_put(writer, "work");
    put(writer, " }%s", draw(writer, 2) == 0 ? ", timeout: { after: PT1S }" : "");
    put(writer, ", metadata: { pawl: { commit: %s%s }, lint: { accept: { %s, %s } } } } }%s ]",
        writer->options.is_safe ? "true" : "false",
        draw(writer, 4) == 0 ? ", atMostOnce: true" : "", "repeated-at-most-once: random",
        writer->options.is_unattended ? NARROW : "", guard < 2 ? " ] } }" : "");
}

static void task_write(struct writer *writer)
{
    const unsigned kind = draw(writer, 20);
    const bool is_wide = writer->options.compensates_widely && !writer->work.is_in_function;
    const struct work_id outer = writer->work;
    put(writer, "\n%*s", 2 + 2 * (int)writer->depth, "");
    task_open(writer);
    if (is_wide && writer->depth > 0 && writer->concurrent_count == 0 && draw(writer, 4) == 0)
        wide_compensation_write(writer);
    else if (writer->depth + writer->level < DEPTH_MAX &&
             ((is_wide && writer->depth < 2) || draw(writer, 2 + writer->depth) == 0))
        container_write(writer);
    else if (kind >= 11 && writer->options.has_final_steps && writer->retry_count == 0)
        sale_write(writer);
    else if (kind < 5 && writer->level + 1 < SHAPE_LEVELS &&
             !(writer->options.avoids_child_retry && writer->retry_count > 0))
        child_write(writer);
    else if (kind == 5)
        put(writer, "wait: PT2S");
    else if (kind == 6 && writer->concurrent_count == 0 && !writer->options.is_unattended)
        put(writer, "listen: { to: { one: { with: { type: go } } } }");
    else if (kind == 7 && writer->options.is_family && writer->depth > 0)
        raise_write(writer);
    else if (kind == 8 && writer->options.is_family)
        function_write(writer, true);
    else
        step_write(writer);
    put(writer, "%s", end_choose(writer, 40));
    put(writer, "%s } }", draw(writer, 16) == 0 ? ", timeout: { after: PT5S }" : "");
    writer->work = outer;
}

static void list_write(struct writer *writer, unsigned count_min, unsigned count_max)
{
    put(writer, "[");
    for (unsigned left = count_min + draw(writer, count_max - count_min + 1); left > 0; left--) {
        task_write(writer);
        put(writer, "%s", left > 1 ? "," : " ]");
    }
}

void shape_write(unsigned level, struct shape_options options, uint64_t *random,
                 struct buffer *text)
{
    struct writer writer = {.random = random,
                            .sizes = options.is_padded ? *random : 0,
                            .text = text,
                            .level = level,
                            .options = options,
                            .work = {.base = "$workflow.input.work"}};
    put(&writer, "document: { dsl: '1.0.3', namespace: %s, name: %s%u, version: '%s',\n",
        options.namespace_name, options.prefix, level, options.version);
    put(&writer, "  metadata: { pawl: { %s%s%s } } }\n",
        options.is_safe ? "" : "defaults: standard, ",
        options.is_request ? "request: { withdraw: exit }, " : "",
        draw(&writer, 8) == 0 ? "onFault: compensate" : "");
    put(&writer, "do:\n- all:\n    %s: ", options.is_request ? "try" : "do");
    list_write(&writer, level == 0 ? 2 : 1, level == 0 ? 3 : 2);
    if (family_chance(&writer, 8))
        commit_append(&writer);
    if (options.is_request)
        put(&writer, "\n    catch: { errors: { with: { type: 'https://pawl.dev/exits/request' } },"
                     "\n      do: [ back: { call: pawl.compensate },"
                     "\n            closing: { set: { withdrawn: true } } ] }");
    /* It stays open, so that it can be cancelled. */
    if (level == 0 && draw(&writer, options.is_family ? 2 : 4) > 0 && !options.is_unattended)
        put(&writer, "\n- rest: { wait: P9D }");
    if (writer.functions.size > 0) {
        put(&writer, "\nuse: { functions: {");
        buffer_append(text, writer.functions.data, writer.functions.size);
        put(&writer, " } }");
    }
    put(&writer, "\n");
    buffer_done(&writer.functions);
}
