#include "tests/workflow/support/shapes.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/random.h"
#include "tests/workflow/support/effects.h"
#include "tests/workflow/support/sizes.h"

enum { DEPTH_MAX = 3 };

struct writer {
    uint64_t *random;
    uint64_t sizes; /* a random state of its own, so padding changes no shape; 0: no padding */
    struct buffer *text;
    unsigned level, task_count, depth, loop_count, fork_count, concurrent_count;
    bool compensates_widely, is_fragile, has_batches;
};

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

static const char *compensation_choose(struct writer *writer)
{
    static const char *const fragile[] = {
        "compensate: { call: " EFFECT_REVERT ", with: { effect: '${ $output.effect }', "
        "run: '${ ($output.effect // $workflow.id) | if $context.fixed then .[:36] "
        "else error(\"<\" + . + \">\") end }' } }",
        "compensate: { call: " EFFECT_REVERT ", with: { effect: null, "
        "run: '${ if $context.ready then $workflow.id else "
        "error(\"<\" + $workflow.id + \">\") end }' } }"};
    const unsigned kind = writer->is_fragile ? draw(writer, 12) : 12;
    return kind < 5 ? fragile[kind / 4] : EFFECT_COMPENSATION;
}

static void step_write(struct writer *writer)
{
    put(writer, "call: " EFFECT_APPLY ", with: { item: '${ [0");
    for (unsigned i = 0; i < writer->loop_count; i++)
        put(writer, ", $i%u", i);
    put(writer, "] }'");
    if (writer->sizes != 0) /* the rest of the arguments has 15 bytes, and one for each loop */
        put(writer, ", pad: '${ \"x\" * %zu }'",
            sizes_draw(&writer->sizes) - 15 - writer->loop_count);
    put(writer, " }, metadata: { pawl: { %s", compensation_choose(writer));
    if (draw(writer, 4) == 0)
        put(writer, ", compensateOn: [completed, unknown]");
    put(writer, "%s } }", draw(writer, 12) == 0 ? ", atMostOnce: true" : "");
}

static void try_write(struct writer *writer)
{
    const unsigned handling = draw(writer, 8);
    put(writer, "try: ");
    list_write(writer, 1, 3);
    put(writer, ", catch: { as: error");
    if (handling < 6)
        put(writer, ", retry: { delay: PT1S, limit: { attempt: { count: %u } } }",
            1 + draw(writer, 2));
    if (handling == 5 || handling == 6)
        put(writer, ", do: [ { t%u: { call: pawl.compensate } } ]", writer->task_count++);
    if (handling == 4 || handling == 7) {
        put(writer, ", do: ");
        list_write(writer, 1, 2);
    }
    put(writer, " }%s", handling == 0 ? ", metadata: { pawl: { onFault: pause } }" : "");
}

static void batch_write(struct writer *writer)
{
    const unsigned concurrency = draw(writer, 4); /* 0: it is sequential */
    put(writer, "for: { each: i%u, in: '[range(%u)]' }, metadata: { pawl: { ", writer->loop_count++,
        draw(writer, 5));
    if (concurrency > 0)
        put(writer, "concurrency: %u, ", concurrency);
    put(writer, "tolerate: %u, collect: '$error.status' } }, do: ", draw(writer, 4));
    writer->concurrent_count += concurrency > 0;
    list_write(writer, 1, 3);
    writer->concurrent_count -= concurrency > 0;
    writer->loop_count--;
    if (draw(writer, 6) == 0) {
        writer->text->size--; /* reopens the list */
        put(writer, ", { " EFFECT_COMMIT_TASK "%u: { call: pawl.commit } } ]",
            writer->task_count++);
    }
}

static void container_write(struct writer *writer)
{
    const bool needs_fork = writer->compensates_widely && writer->task_count == 1;
    const unsigned kind = needs_fork ? 4 : draw(writer, 10);
    writer->depth++;
    if (writer->has_batches && !needs_fork && draw(writer, 2) == 0) {
        batch_write(writer);
    } else if (kind < 4) {
        try_write(writer);
    } else if (kind < 7) {
        put(writer, "fork: { compete: %s, branches: ", draw(writer, 5) == 0 ? "true" : "false");
        writer->fork_count++;
        list_write(writer, 2, 3);
        writer->fork_count--;
        put(writer, " }");
    } else if (kind < 9) {
        put(writer, "do: ");
        list_write(writer, 2, 3);
    } else {
        put(writer, "for: { each: i%u, in: '[1, 2]' }, do: ", writer->loop_count++);
        list_write(writer, 1, 2);
        writer->loop_count--;
        if (writer->is_fragile && draw(writer, 2) == 0) {
            writer->text->size--; /* reopens the list */
            put(writer, ", { " EFFECT_COMMIT_TASK "%u: { call: pawl.commit } } ]",
                writer->task_count++);
        }
    }
    writer->depth--;
}

/* The step before the compensation gives the other branches time to make progress. */
static void wide_compensation_write(struct writer *writer)
{
    put(writer, "do: [ { t%u: { ", writer->task_count++);
    step_write(writer);
    put(writer, " } }, { %s%u: { call: pawl.compensate, with: { scope: all } } } ]",
        writer->fork_count > 0 ? EFFECT_CONCURRENT_TASK : EFFECT_WIDE_TASK, writer->task_count++);
}

static void task_write(struct writer *writer)
{
    const unsigned kind = draw(writer, 20);
    const bool is_wide = writer->compensates_widely;
    put(writer, "\n%*s{ t%u: { ", 2 + 2 * (int)writer->depth, "", writer->task_count++);
    if (is_wide && writer->depth > 0 && writer->concurrent_count == 0 && draw(writer, 4) == 0)
        wide_compensation_write(writer);
    else if (writer->depth + writer->level < DEPTH_MAX &&
             ((is_wide && writer->depth < 2) || draw(writer, 2 + writer->depth) == 0))
        container_write(writer);
    else if (kind < 5 && writer->level + 1 < SHAPE_LEVELS)
        put(writer, "run: { workflow: { namespace: test, name: level%u, version: latest } }",
            writer->level + 1 + draw(writer, SHAPE_LEVELS - 1 - writer->level));
    else if (kind == 5)
        put(writer, "wait: PT2S");
    else if (kind == 6 && writer->concurrent_count == 0)
        put(writer, "listen: { to: { one: { with: { type: go } } } }");
    else
        step_write(writer);
    put(writer, "%s } }", draw(writer, 16) == 0 ? ", timeout: { after: PT5S }" : "");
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
                            .compensates_widely = options.compensates_widely,
                            .is_fragile = options.is_fragile,
                            .has_batches = options.has_batches};
    put(&writer, "document: { dsl: '1.0.3', namespace: test, name: level%u, version: '1.0.0'%s }\n",
        level, draw(&writer, 8) == 0 ? ", metadata: { pawl: { onFault: compensate } }" : "");
    put(&writer, "do:\n- all:\n    do: ");
    writer.depth = 0;
    list_write(&writer, level == 0 ? 2 : 1, level == 0 ? 3 : 2);
    if (level == 0 && draw(&writer, 4) > 0) /* it stays open, so that it can be cancelled */
        put(&writer, "\n- rest: { wait: P9D }");
    put(&writer, "\n");
}
