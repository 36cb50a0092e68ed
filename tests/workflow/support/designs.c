#include "tests/workflow/support/designs.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/base/random.h"
#include "tests/workflow/ledger/effects.h"

struct writer {
    struct buffer *text;
    uint64_t blocks, edits; /* random states; both versions share the first */
    unsigned block_count, depth;
    unsigned loop; /* the ID of the enclosing loop, or 0 */
    bool is_edited;
};

static void list_write(struct writer *writer, unsigned count);

static unsigned draw(uint64_t *state, unsigned below)
{
    return (unsigned)(random_next(state) % below);
}

static bool is_added(struct writer *writer)
{
    return writer->is_edited && draw(&writer->edits, 2) == 0;
}

__attribute__((format(printf, 2, 3))) static void put(struct writer *writer, const char *format,
                                                      ...)
{
    char part[512];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(part, sizeof part, format, arguments);
    va_end(arguments);

    assert(size >= 0 && (size_t)size < sizeof part);
    buffer_append(writer->text, part, (size_t)size);
}

static void step_write(struct writer *writer, unsigned id)
{
    put(writer, "} }, do: [ b%u: { call: " EFFECT_APPLY ", with: { ", id);
    if (writer->loop != 0)
        put(writer, "item: '${ $index }', work: '/b%u-block[${ $index }]/b%u'", writer->loop, id);
    else
        put(writer, "item: 0, work: /b%u", id);
    put(writer, " }, metadata: { pawl: { " EFFECT_COMPENSATION " } } } ]");
}

/* Writes a wait or a group, in a race if it has reminders. */
static void waiting_write(struct writer *writer, unsigned id, bool is_group)
{
    const unsigned reminder_count = (draw(&writer->blocks, 3) == 0 ? 1u : 0u) + is_added(writer);
    put(writer, "} }, do: [ ");
    if (reminder_count > 0)
        put(writer,
            "b%u-race: { metadata: { pawl: { context: shared } }, "
            "fork: { compete: true, branches: [ b%u-rival0: { do: [ ",
            id, id);

    if (is_group) {
        put(writer, "b%u-0: { do: ", id);
        list_write(writer, 2);
        put(writer, " }");
    } else {
        put(writer, "b%u-on0: { wait: PT2S }", id);
    }

    for (unsigned i = 1; i <= reminder_count; i++)
        put(writer, " ] }, b%u-rival%u: { do: [ b%u-on%u: { wait: PT1S }, b%u-%u: { wait: P1D }",
            id, i, id, i, id, i);
    put(writer, "%s ]", reminder_count > 0 ? " ] } ] } }" : "");
}

static void choice_write(struct writer *writer, unsigned id)
{
    const unsigned last = is_added(writer);
    put(writer, ", branches: [ %s{ on: otherwise } ] } }, do: [ b%u-switch: { switch: [ ",
        last > 0 ? "{ on: case }, " : "", id);
    if (last > 0)
        put(writer, "b%u-0: { when: $context.never, then: b%u-0 }, ", id, id);
    put(writer, "b%u-%u: { then: b%u-%u } ] }, ", id, last, id, last);
    if (last > 0)
        put(writer, "b%u-0: { then: exit, do: [ b%u-never: { wait: P1D } ] }, ", id, id);

    put(writer, "b%u-%u: { then: exit, do: ", id, last);
    list_write(writer, 2);
    put(writer, " } ]");
}

static void vote_write(struct writer *writer, unsigned id)
{
    const unsigned concurrency = 2 + draw(&writer->blocks, 2);
    put(writer, "}, pawl: { concurrency: %u, until: length >= %u } }, for: { in: [1, 2, 3] }, do: ",
        concurrency, 1 + draw(&writer->blocks, 3));
    writer->loop = id;
    list_write(writer, 2);
    writer->loop = 0;
}

static void block_write(struct writer *writer)
{
    const unsigned id = ++writer->block_count;
    const unsigned kind = draw(&writer->blocks, writer->depth < 2 ? 8 : 5);
    put(writer, "\n  b%u-block: { metadata: { designer: { id: b%u ", id, id);

    writer->depth++;
    if (kind < 2)
        step_write(writer, id);
    else if (kind < 6)
        waiting_write(writer, id, kind == 5);
    else if (kind == 6 || writer->loop != 0)
        choice_write(writer, id);
    else
        vote_write(writer, id);
    writer->depth--;
    put(writer, " }, ");
}

/* The first round that reaches the end of the stage is sent back. */
static void stage_close(struct writer *writer, unsigned id)
{
    put(writer,
        "\n  b%u-sender: { if: '$context.b%u == null', "
        "raise: { error: { type: 'https://pawl.dev/exits/b%u', status: 303 } } }, "
        "b%u-exit: { set: { isBack: false } } ], ",
        id, id, id, id);
    put(writer,
        "catch: { errors: { with: { type: 'https://pawl.dev/exits/b%u' } }, do: [ "
        "b%u-undo-round: { call: pawl.compensate }, b%u-back: { set: { isBack: true } } ] } }, ",
        id, id, id);
    put(writer,
        "b%u-returned: { if: .isBack, set: { b%u: true }, export: { as: '$context + .' }, "
        "then: b%u-round } ] }, ",
        id, id, id);
}

static void list_write(struct writer *writer, unsigned count)
{
    /* The list has no stage if `first` is beyond its end. */
    const unsigned first = draw(&writer->edits, count + 1 + 2 * writer->depth);
    const unsigned last = first < count ? first + draw(&writer->edits, count - first) : count;
    unsigned target = 0;

    put(writer, "[ ");
    for (unsigned i = 0; i < count; i++) {
        if (i == first) {
            target = writer->block_count + 1;
            put(writer, "\n  b%u-stage: { do: [ b%u-round: { try: [ ", target, target);
        }
        block_write(writer);
        if (i == last)
            stage_close(writer, target);
    }
    put(writer, "]");
}

void design_write(struct design_options options, struct buffer *text)
{
    struct writer writer = {.text = text,
                            .blocks = options.seed,
                            .edits = random_mix(options.seed + options.is_edited),
                            .is_edited = options.is_edited};
    put(&writer,
        "document: { dsl: '1.0.3', namespace: %s, name: %s, version: '%s',\n"
        "  metadata: { designer: {}, pawl: { onSet: [$context + .] } } }\n"
        "do: [ request-0: { do: ",
        options.namespace_name, options.name, options.version);
    list_write(&writer, 4);
    put(&writer, " } ]\n");
}
