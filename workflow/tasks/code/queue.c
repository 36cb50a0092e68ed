/* Queues the operations of a function without storing them a second time.
 *
 * A function can request thousands of operations, of which admission.c starts only some. Keeping
 * the others in the run's header would make every decision rewrite them. Their commands are already
 * in the rows of the recorded turns, so a queue is only a cursor into those rows (`turn`, `offset`)
 * and a count. Each kind has its own queue, so that waiting steps do not block a sleep. Under rules
 * 1, only steps and children are queued, and they share one queue.
 *
 * Exactly `count` commands of the queue's kind follow the cursor. Their IDs ascend, and none is
 * below `first_id`. A recorded turn never changes, so a cancelled command stays in that count, and
 * a bit in `cancelled` marks it to be skipped.
 *
 * For example, a turn has the commands step 10, sleep 11, step 12 and step 13. After step 10 is
 * taken, the queue of steps points at sleep 11, with `first_id` 11 and `count` 2. If step 12 is
 * then cancelled, the next take passes 11 and 12, returns 13, and leaves the queue empty.
 */
#include "workflow/tasks/code/queue.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"

enum { CANCELLED_BYTES_MAX = 128 << 10 };

static const struct {
    struct bytes command;
    uint32_t task;
} kinds[QUEUE_NONE] = {
    [QUEUE_OF_SIGNALS] = {BYTES_INITIAL("signal"), CODE_SIGNAL},
    [QUEUE_OF_LISTENS] = {BYTES_INITIAL("listen"), CODE_LISTEN},
    [QUEUE_OF_HUMANS] = {BYTES_INITIAL("human"), CODE_HUMAN},
    [QUEUE_OF_SLEEPS] = {BYTES_INITIAL("sleep"), CODE_SLEEP},
    [QUEUE_OF_CHILDREN] = {BYTES_INITIAL("child"), CODE_CHILD},
    [QUEUE_OF_STEPS] = {BYTES_INITIAL("step"), CODE_STEP},
};

enum queue_kind code_queue_kind(const struct run *run, uint32_t task)
{
    if (task >= CODE_STEP)
        return QUEUE_OF_STEPS;
    if (!run_has_rules_2(&run->row))
        return task == CODE_CHILD ? QUEUE_OF_STEPS : QUEUE_NONE;

    enum queue_kind kind = 0;
    while (kind < QUEUE_NONE && kinds[kind].task != task)
        kind++;
    return kind;
}

static enum queue_kind kind_of_event(const struct run *run, struct bytes event)
{
    const struct bytes name = value_map_string(event, BYTES_LITERAL("command"));
    for (size_t i = 0; i < QUEUE_NONE; i++)
        if (bytes_equal(kinds[i].command, name))
            return code_queue_kind(run, kinds[i].task);
    return QUEUE_NONE;
}

/* Returns the queue, or NULL if it is not stored. The queue of steps always exists. The others are
 * stored together, and only while one of them has a command. */
static struct code_queue *queue_of(const struct run *run, enum queue_kind kind)
{
    struct code_row *code = run_code(&run->row);
    assert(kind < QUEUE_NONE);

    if (kind == QUEUE_OF_STEPS)
        return &code->queue;
    return kind < code->queues.count ? (struct code_queue *)code->queues.elements + kind : NULL;
}

bool code_queue_has_before(const struct run *run, enum queue_kind kind, uint32_t id)
{
    const struct code_queue *queue = queue_of(run, kind);
    return queue != NULL && queue->count > 0 && queue->first_id < id;
}

enum pawl_error code_queue_add(struct decide *decide, struct run *run,
                               const struct code_operation *operation, size_t offset)
{
    struct code_row *code = run_code(&run->row);
    assert(code != NULL);

    const enum queue_kind kind = code_queue_kind(run, operation->task);
    if (queue_of(run, kind) == NULL) {
        struct code_queue *queues = arena_array(decide->arena, QUEUE_OF_STEPS, sizeof *queues);
        code->queues = (struct list){queues, QUEUE_OF_STEPS};
    }

    struct code_queue *queue = queue_of(run, kind);
    if (queue->count == 0)
        *queue = (struct code_queue){
            .turn = code->turn_count, .offset = (uint32_t)offset, .first_id = operation->id};
    queue->count++;
    return PAWL_OK;
}

/* ---- cancelling ---- */

/* Returns the index of the byte that has the ID's bit. The bitmap starts at `first_id` rounded down
 * to a multiple of 8, so an advancing queue drops whole bytes and never shifts bits. */
static size_t cancelled_byte(const struct code_queue *queue, uint32_t id)
{
    assert(id >= queue->first_id);
    return id / 8 - queue->first_id / 8;
}

static bool is_queued_cancelled(const struct code_queue *queue, uint32_t id)
{
    const size_t at = cancelled_byte(queue, id);
    return at < queue->cancelled.size && (queue->cancelled.data[at] >> id % 8 & 1) != 0;
}

/* Marks the ID as cancelled. Finding the operation's kind would require reading the turns, so the
 * caller marks every queue that could have the ID. A queue tests only the bits of its own
 * commands. */
static enum pawl_error queued_cancel(struct decide *decide, struct code_queue *queue, uint32_t id)
{
    const size_t at = cancelled_byte(queue, id), before = queue->cancelled.size;
    const size_t size = at < before ? before : at + 1;
    if (size > CANCELLED_BYTES_MAX)
        return code_turn_reject(decide, "the cancelled step is behind more than %d others",
                                CANCELLED_BYTES_MAX * 8);

    uint8_t *bits = arena_alloc(decide->arena, size);
    if (before > 0)
        memcpy(bits, queue->cancelled.data, before);
    bits[at] |= (uint8_t)(1u << id % 8);
    queue->cancelled = bytes_of(bits, size);
    return PAWL_OK;
}

enum pawl_error code_queue_cancel(struct decide *decide, struct run *run, uint32_t id)
{
    for (enum queue_kind kind = 0; kind < QUEUE_NONE; kind++)
        if (id <= run_code(&run->row)->operation_last && code_queue_has_before(run, kind, id + 1))
            TRY(queued_cancel(decide, queue_of(run, kind), id));
    return PAWL_OK;
}

/* ---- taking ---- */

/* Removes the command `id`, which was just read, from the count and the bitmap. */
static void queue_pass(struct code_queue *queue, uint32_t id)
{
    const size_t passed = cancelled_byte(queue, id + 1);
    const struct bytes bits = queue->cancelled;
    queue->cancelled =
        passed < bits.size ? bytes_of(bits.data + passed, bits.size - passed) : bytes_of(NULL, 0);
    queue->first_id = id + 1;
    if (--queue->count == 0)
        *queue = (struct code_queue){.count = 0};
}

/* Returns the next recorded event. The events are the last member of a turn's row. */
static enum pawl_error event_next(struct decide *decide, const struct run *run,
                                  struct code_queue *queue, struct bytes *event_out)
{
    for (;; queue->turn++, queue->offset = 0) {
        struct bytes row;
        if (queue->turn > run_code(&run->row)->turn_count)
            return PAWL_E_CORRUPT;
        TRY(changes_get(&decide->changes, TABLE_TAKEN,
                        key_code_turn(decide->arena, run->id, queue->turn), &row));
        if (queue->offset > row.size)
            return PAWL_E_CORRUPT;

        struct value_cursor cursor = {row.data + queue->offset, row.data + row.size};
        if (queue->offset == 0)
            cursor.at = node_elements_of(value_map_part(row, BYTES_LITERAL("events"))).cursor.at;
        if (cursor.at == cursor.end)
            continue;

        TRY(value_take(&cursor, event_out));
        queue->offset = (uint32_t)(cursor.at - row.data);
        return PAWL_OK;
    }
}

static enum pawl_error command_next(struct decide *decide, const struct run *run,
                                    enum queue_kind kind, struct code_queue *queue,
                                    struct code_command *command_out)
{
    struct bytes event;
    assert(queue->count > 0);

    do {
        TRY(event_next(decide, run, queue, &event));
    } while (kind_of_event(run, event) != kind);
    return code_command_read(decide, run, event, command_out);
}

static enum pawl_error inline_input_make(struct decide *decide,
                                         const struct code_operation *operation, uint32_t turn,
                                         struct bytes *input_out)
{
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 3);
    pack_pair_unsigned(decide->scratch, "inline", operation->id);
    pack_pair_string(decide->scratch, "name", operation->name);
    pack_pair_unsigned(decide->scratch, "turn", turn);
    return wf_scratch_take(decide, begin, input_out);
}

static void empty_queues_drop(struct run *run)
{
    for (enum queue_kind kind = 0; kind < QUEUE_OF_STEPS; kind++)
        if (code_queue_has_before(run, kind, UINT32_MAX))
            return;
    run_code(&run->row)->queues = (struct list){NULL, 0};
}

enum pawl_error code_queue_take(struct decide *decide, struct run *run, enum queue_kind kind,
                                struct code_command *command_out)
{
    struct code_queue *queue = queue_of(run, kind);
    struct code_operation *operation = &command_out->operation;
    operation->id = 0;

    while (operation->id == 0 && queue != NULL && queue->count > 0) {
        TRY(command_next(decide, run, kind, queue, command_out));
        const uint32_t id = operation->id;
        if (is_queued_cancelled(queue, id))
            operation->id = 0;
        else if (command_out->is_inline)
            TRY(inline_input_make(decide, operation, queue->turn, &command_out->value));
        queue_pass(queue, id);
    }

    empty_queues_drop(run);
    return PAWL_OK;
}

/* ---- looking ahead ---- */

struct code_queue code_queue_cursor(const struct run *run, enum queue_kind kind)
{
    const struct code_queue *queue = queue_of(run, kind);
    return queue != NULL ? *queue : (struct code_queue){.count = 0};
}

enum pawl_error code_queue_read(struct decide *decide, struct run *run, enum queue_kind kind,
                                struct code_queue *cursor, struct code_command *command_out)
{
    struct code_queue *queue = queue_of(run, kind);
    TRY(command_next(decide, run, kind, cursor, command_out));

    const uint32_t id = command_out->operation.id;
    const bool is_removed = cursor->count == queue->count && is_queued_cancelled(queue, id);
    queue_pass(cursor, id);
    if (is_removed) {
        *queue = *cursor;
        empty_queues_drop(run);
    }
    return PAWL_OK;
}

enum pawl_error code_queue_peek(struct decide *decide, const struct run *run, enum queue_kind kind,
                                struct code_queue *cursor, struct code_command *command_out)
{
    TRY(command_next(decide, run, kind, cursor, command_out));

    const uint32_t id = command_out->operation.id;
    if (is_queued_cancelled(cursor, id))
        command_out->operation.id = 0;
    queue_pass(cursor, id);
    return PAWL_OK;
}
