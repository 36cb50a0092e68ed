#include "tests/workflow/support/fork_audit.h"

#include <assert.h>
#include <stdio.h>

#include "proto/base/array.h"
#include "workflow/rows/past.h"

/* The first event of each record that came from outside. A replay computes the others again. */
struct inputs {
    struct journal_event *events;
    size_t count, capacity;
};

static void inputs_add(struct inputs *inputs, const struct journal_record *record,
                       struct arena *arena)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++) {
        if (!event_is_from_outside(&events[i]) || events[i].kind == EV_STEP_HANDED_OUT)
            continue;
        const bool has_room =
            ARENA_RESERVE(arena, &inputs->events, &inputs->capacity, inputs->count + 1);
        assert(has_room);
        inputs->events[inputs->count++] = events[i];
        return;
    }
}

static struct inputs original_inputs(const struct command *command, struct arena *arena)
{
    struct inputs inputs = {};
    struct past past;
    const enum pawl_error error =
        codec_decode(&schema_past, command->past.found, arena, &past, NULL);
    assert(error == PAWL_OK);

    const struct journal_record *records = past.records.elements;
    for (size_t i = 0; i < past.records.count; i++)
        inputs_add(&inputs, &records[i], arena);
    return inputs;
}

static struct inputs copied_inputs(const struct decision *decision, struct arena *arena)
{
    struct inputs inputs = {};
    for (size_t i = 0; i < decision->write_count; i++) {
        const struct row_write *write = &decision->writes[i];
        struct journal_record record;
        if (write->table != TABLE_JOURNAL || write->is_deleted)
            continue;
        const enum pawl_error error = journal_record_read(write->value, arena, &record);
        assert(error == PAWL_OK);
        if (record.is_past)
            inputs_add(&inputs, &record, arena);
    }
    return inputs;
}

static bool fences_equal(struct msg_fence a, struct msg_fence b)
{
    return fence_equal(&a, &b);
}

static bool numbers_equal(uint64_t a, uint64_t b)
{
    return a == b;
}

#define IS_EQUAL(a, b)                                                                             \
    _Generic(a,                                                                                    \
        struct bytes: bytes_equal,                                                                 \
        struct id128: id128_equal,                                                                 \
        struct msg_fence: fences_equal,                                                            \
        default: numbers_equal)(a, b)

static bool is_kept(struct journal_event original, struct journal_event copy)
{
    bool is_whole = true;

    /* These only say how the event is stored. */
    copy.is_same = original.is_same;
    if (copy.value_number != 0)
        copy.value = original.value;
    copy.value_number = original.value_number;

#define EVENT_FIELD(member, ...)                                                                   \
    if (!IS_EQUAL(original.member, copy.member)) {                                                 \
        fprintf(stderr, "a fork changes `" #member "` of %s; see event_fields.def\n",              \
                event_name(original.kind));                                                        \
        is_whole = false;                                                                          \
    }
#include "workflow/rows/event_fields.def"
    return is_whole;
}

bool fork_audit(const struct command *command, const struct decision *decision)
{
    if (command->kind != CMD_CONTROL || command->control.act != CONTROL_FORK ||
        command->control.is_dry_run || decision->rejection != PAWL_OK || decision->write_count == 0)
        return true;

    struct arena arena = {};
    const struct inputs original = original_inputs(command, &arena);
    const struct inputs copy = copied_inputs(decision, &arena);
    bool is_whole = original.count == copy.count;
    if (!is_whole)
        fprintf(stderr, "a fork has %zu of %zu inputs\n", copy.count, original.count);
    for (size_t i = 0; i < original.count && is_whole; i++)
        is_whole = is_kept(original.events[i], copy.events[i]);
    arena_done(&arena);
    return is_whole;
}
