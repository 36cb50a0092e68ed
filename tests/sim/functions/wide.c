/* A function with more operations than the engine runs at once. It keeps its own books of them.
 *
 * 1. Its first turns issue all operations. Later turns cancel a few, which may still be queued.
 * 2. An outcome of an operation that is not open fails the simulation.
 * 3. It returns when none is open, so a lost operation keeps the run from finishing. Only listens
 *    are exempt, because their events may never come; check/engine/hearing.c judges those.
 * 4. It leaves a few errors uncaught, so that the mender repairs lanes among paged ones.
 */
#include <assert.h>
#include <stdio.h>

#include "proto/messages/fence_text.h"
#include "proto/value/counted.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

enum { OPERATIONS = 210, ISSUED_PER_TURN = 105, SIGNAL_SPACING = 30, WAIT_SPACING = 11 };
enum { SLEEP_MS_MAX = 3000 };

/* The books after one turn. The next turn step tells by its fence which turn was accepted. */
struct wide_books {
    const struct wide_books *older;
    char fence[FENCE_TEXT_BYTES];
    bool is_open[OPERATIONS + 1];
    uint32_t last_id, open_count; /* that count omits the listens */
    uint64_t started_ms;
};

struct wide_turn {
    struct sim *sim;
    struct random random;
    struct wide_books *books;
    struct buffer events;
    uint32_t event_count;
    uint64_t uncaught_id;
};

static uint64_t number_of(struct bytes map, const char *key)
{
    return (uint64_t)value_member_integer(map, key);
}

static struct wide_books *books_open(struct workload *workload, const struct msg_handout *handout)
{
    const struct bytes fence = value_map_string(handout->input, BYTES_LITERAL("fence"));
    const struct wide_books *accepted = workload->wide_books;
    while (accepted != NULL && !bytes_equal(bytes_string(accepted->fence), fence))
        accepted = accepted->older;
    assert(accepted != NULL || fence.size == 0);

    struct wide_books *books = ARENA_NEW(&workload->arena, struct wide_books);
    assert(books != NULL);
    if (accepted != NULL)
        *books = *accepted;
    fence_format(&handout->fence, books->fence);
    books->older = workload->wide_books;
    workload->wide_books = books;
    return books;
}

/* The caller adds `member_count` further members. */
static void command_open(struct wide_turn *turn, const char *command, uint32_t member_count)
{
    turn->event_count++;
    pack_map(&turn->events, 1 + member_count);
    pack_pair_string(&turn->events, "command", bytes_string(command));
}

static bool is_listen(uint64_t id)
{
    return id % WAIT_SPACING == 1;
}

static void sleep_open(struct wide_turn *turn, uint64_t from_ms)
{
    command_open(turn, "sleep", 3);
    pack_pair_string(&turn->events, "name", BYTES_LITERAL("nap"));
    pack_pair_unsigned(&turn->events, "until", from_ms + random_below(&turn->random, SLEEP_MS_MAX));
}

static void operation_issue(struct wide_turn *turn)
{
    struct buffer *out = &turn->events;
    const uint32_t id = ++turn->books->last_id;
    turn->books->is_open[id] = true;
    turn->books->open_count += !is_listen(id);

    if (is_listen(id)) {
        command_open(turn, "listen", 3);
        pack_pair_string(out, "type", BYTES_LITERAL("news"));
        pack_text(out, "correlate");
        pack_map(out, 1);
        pack_pair_unsigned(out, "data.n", id % 5);
    } else if (id % WAIT_SPACING == 2) {
        char child[32];
        (void)snprintf(child, sizeof child, SIM_WIDE "-%u", id);
        command_open(turn, "child", 3);
        pack_pair_string(out, "workflow", BYTES_LITERAL(SIM_FUNCTION));
        pack_pair_string(out, "workflowId", bytes_string(child));
    } else if (id % SIGNAL_SPACING == 0) {
        command_open(turn, "signal", 3);
        pack_pair_string(out, "workflowId", BYTES_LITERAL("missing"));
        pack_pair_string(out, "type", BYTES_LITERAL("news"));
    } else if (id % 2 == 0) {
        sleep_open(turn, turn->books->started_ms);
    } else {
        const struct bytes call = bytes_string(id % 5 == 0 ? "book" : "plain");
        char work[32];
        (void)snprintf(work, sizeof work, "/" SIM_WIDE "-%u", id);
        command_open(turn, "step", 4);
        pack_pair_string(out, "name", call);
        pack_pair_string(out, "call", call);
        pack_text(out, "arguments");
        pack_map(out, 1);
        pack_pair_string(out, "work", bytes_string(work));
    }
    pack_pair_unsigned(out, "id", id);
}

/* Returns whether the operation was open. */
static bool operation_close(struct wide_books *books, uint64_t id)
{
    if (id > OPERATIONS || !books->is_open[id])
        return false;
    books->is_open[id] = false;
    books->open_count -= !is_listen(id);
    return true;
}

static void operation_cancel(struct wide_turn *turn, uint64_t id)
{
    if (!operation_close(turn->books, id))
        return;
    command_open(turn, "cancel", 1);
    pack_pair_unsigned(&turn->events, "id", id);
}

static void input_consume(struct wide_turn *turn, struct bytes input)
{
    const struct bytes kind = value_map_string(input, BYTES_LITERAL("input"));
    turn->event_count++;
    pack_value(&turn->events, input);

    if (bytes_equal(kind, BYTES_LITERAL("start"))) {
        turn->books->started_ms = number_of(input, "at");
    } else if (bytes_equal(kind, BYTES_LITERAL("cancel"))) {
        for (uint32_t id = 1; id <= OPERATIONS; id++)
            operation_cancel(turn, id);
    } else if (!operation_close(turn->books, number_of(input, "id"))) {
        sim_fail(turn->sim, "P3", SIM_WIDE " gets an outcome of operation %u, which is not open",
                 (unsigned)number_of(input, "id"));
    }
}

static void events_add(struct wide_turn *turn, struct bytes offer)
{
    struct node_elements inputs = node_elements_of(value_map_part(offer, BYTES_LITERAL("inputs")));
    const bool has_unsent = value_map_is_true(offer, BYTES_LITERAL("more"));
    for (struct bytes input; !has_unsent && node_element_next(&inputs, &input);) {
        if (value_map_part(input, BYTES_LITERAL("error")).size > 0 &&
            random_chance(&turn->random, 100000)) {
            turn->uncaught_id = number_of(input, "id");
            return;
        }
        input_consume(turn, input);
    }

    for (uint32_t i = 0; i < ISSUED_PER_TURN && turn->books->last_id < OPERATIONS; i++)
        operation_issue(turn);
    operation_cancel(turn, random_between(&turn->random, 1, OPERATIONS));
    if (turn->books->open_count == 0)
        command_open(turn, "return", 0);
}

/* A child sleeps once. */
static void child_events_add(struct wide_turn *turn, struct bytes offer)
{
    struct node_elements inputs = node_elements_of(value_map_part(offer, BYTES_LITERAL("inputs")));
    uint64_t now_ms = 0;
    for (struct bytes input; node_element_next(&inputs, &input); turn->event_count++) {
        pack_value(&turn->events, input);
        now_ms = number_of(input, "at");
    }

    if (number_of(offer, "turn") > 0) {
        command_open(turn, "return", 0);
        return;
    }
    sleep_open(turn, now_ms);
    pack_pair_unsigned(&turn->events, "id", 1);
}

void functions_wide_script(struct sim *sim, const struct msg_handout *handout,
                           struct step_script *script)
{
    const uint64_t number = number_of(handout->input, "turn") + 1;
    struct wide_turn turn = {.sim = sim, .books = books_open(&sim->workload, handout)};
    turn.random = random_fork_named(&sim->root, bytes_string(turn.books->fence));
    const bool is_child = !bytes_equal(handout->workflow_id, BYTES_LITERAL(SIM_WIDE));
    (is_child ? child_events_add : events_add)(&turn, handout->input);

    struct buffer out = {0};
    const struct counted members = counted_map(&out);
    if (turn.uncaught_id != 0)
        pack_pair_unsigned(&out, "uncaught", turn.uncaught_id);
    if (number == 1)
        pack_pair_unsigned(&out, "rules", 2);
    pack_pair_unsigned(&out, "number", number);
    pack_pair_string(&out, "previous", value_map_string(handout->input, BYTES_LITERAL("fence")));
    pack_text(&out, "more");
    pack_bool(&out, !is_child && turn.books->last_id < OPERATIONS);
    pack_text(&out, "events");
    pack_array(&out, turn.event_count);
    buffer_append(&out, turn.events.data, turn.events.size);
    counted_close(members);

    *script = (struct step_script){.duration_us = (uint32_t)random_below(&turn.random, 200000),
                                   .outcome = REPORT_COMPLETED,
                                   .turn = arena_copy(&sim->workload.arena, buffer_bytes(&out))};
    buffer_done(&out);
    buffer_done(&turn.events);
}
