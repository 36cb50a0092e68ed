/* Draws the turns of random concurrent functions.
 *
 * 1. The engine cannot tell whether a function is deterministic, so these keep no state. The IDs of
 *    operations follow from the number of the turn.
 * 2. A turn that does not end the function starts an operation that will have an outcome.
 * 3. The arguments of a step name the turn that started it. Its report carries the turn after that
 *    one, which is stale whenever another turn has come between.
 * 4. While a node of the previous release holds the cluster version, the workflow ID decides the
 *    rules of a new run. Under rules 2, a cancel spares only the steps named `tidy`.
 * 5. A job leaves no error uncaught that has `mayFail`, and the effect ledger takes its steps
 *    without a compensation for harmless.
 * 6. Most endings cancel the open work first. The others stop the run if there is any.
 */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/messages/fence_text.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/sim.h"
#include "workflow/definition/read/node.h"

enum {
    IDS_PER_TURN = 16,
    WORK_MAX = 4,
    SHIELDED = IDS_PER_TURN - 2,
    TIDY = IDS_PER_TURN - 1,
    TURNS_MIN = 3,
    CARRIED_TURNS_MAX = 6
};

struct program {
    struct sim *sim;
    struct random random;
    const struct msg_handout *handout;
    struct buffer text;
    unsigned number, next_id;
    bool is_saga, is_job, is_entity, has_rules_2, has_events;
};

__attribute__((format(printf, 2, 3))) static void say(struct program *program, const char *format,
                                                      ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    assert(size >= 0 && (size_t)size < sizeof text);
    buffer_append(&program->text, text, (size_t)size);
}

static bool chance(struct program *program, uint32_t percent)
{
    return random_chance(&program->random, percent * 10000);
}

static unsigned number_of(struct bytes map, const char *key)
{
    return (unsigned)value_member_integer(map, key);
}

/* Opens an event; the caller adds further members and closes it. */
static void event_open(struct program *program, const char *key, struct bytes name)
{
    say(program, "%s{\"%s\": \"%.*s\"", program->has_events ? "," : "", key, TEXT_OF(name));
    program->has_events = true;
}

static void command_open(struct program *program, const char *command)
{
    event_open(program, "command", bytes_string(command));
}

static void operation_open(struct program *program, const char *command)
{
    command_open(program, command);
    say(program, ", \"id\": %u", program->next_id++);
}

/* ---- commands ---- */

static const char harmless[] = ", \"harmless\": true";

/* `option` repeats an option of the step for the effect ledger, or is empty. */
static void arguments_add(struct program *program, const char *option)
{
    char fence[FENCE_TEXT_BYTES];
    fence_format(&program->handout->fence, fence);
    say(program,
        ", \"arguments\": {\"work\": \"/%.*s-%u\", \"id\": %u, \"turn\": %u, \"fence\": \"%s\"%s}}",
        TEXT_OF(program->handout->workflow_id), program->next_id - 1, program->next_id - 1,
        program->number, fence, option);
}

static void step_add(struct program *program)
{
    static const char *const steps[] = {
        "\"plain\", \"call\": \"plain\"",
        "\"plain\", \"type\": \"b.left\"",
        /* An entity has no compensations, so that it can always continue. */
        "\"book\", \"call\": \"book\"",
        "\"book\", \"type\": \"d.reserve\", \"compensate\": \"undo.release\"",
        "\"special\", \"call\": \"special\"",
        ("\"special\", \"type\": \"c.flaky\", \"compensate\": \"undo.refund\","
         " \"retry\": {\"retries\": 2, \"delayMs\": 50}, \"timeoutMs\": 3000"),
    };
    const size_t count = program->is_entity ? 2 : sizeof steps / sizeof *steps;

    const uint64_t drawn = random_below(&program->random, 2 * count);
    const bool is_harmless = drawn / 2 == 1 && drawn % 2 == 1; /* half of the typed plain steps */
    const char *option = is_harmless ? harmless : "";

    operation_open(program, "step");
    say(program, ", \"name\": %s%s", steps[drawn / 2], option);
    if (drawn % 4 == 2) /* half of the typed steps */
        say(program, ", \"attemptTimeoutMs\": 400");
    arguments_add(program, program->is_job && drawn / 2 <= 1 ? harmless : option);
}

static void other_add(struct program *program, unsigned long long now_ms)
{
    const uint64_t kind = random_below(&program->random, program->is_entity ? 4 : 10);
    if (kind == 0) {
        operation_open(program, "sleep");
        say(program, ", \"name\": \"nap\", \"until\": %llu}",
            now_ms + random_below(&program->random, 1500));
    } else if (kind == 1) {
        command_open(program, "cancel");
        say(program, ", \"id\": %u}",
            (unsigned)(random_between(&program->random, 0, program->number - 1) * IDS_PER_TURN +
                       random_between(&program->random, 1, 3)));
    } else if (kind == 4 && program->is_saga) {
        operation_open(program, "child");
        say(program, ", \"workflow\": \"" SIM_FUNCTION "\"");
        if (program->has_rules_2 && chance(program, 50)) /* few IDs, so that some conflict */
            say(program, ", \"workflowId\": \"chosen-%u\"", program->number);
        arguments_add(program, "");
    } else if (kind == 5 && chance(program, 50)) {
        operation_open(program, "compensate");
        say(program, "}");
    } else if (kind == 6 && chance(program, 30)) {
        command_open(program, "commit");
        say(program, "}");
    } else if (kind == 7) {
        operation_open(program, "listen");
        say(program, ", \"type\": \"news\"}");
    } else if (kind == 8 && program->has_rules_2) {
        operation_open(program, "stop"); /* the first operation of each turn is a step */
        say(program, ", \"operation\": %u, \"timeoutMs\": 1000}",
            (program->number - 1) * IDS_PER_TURN + 1);
    } else {
        step_add(program);
    }
}

static void tidy_add(struct program *program, unsigned offset)
{
    program->next_id = program->number * IDS_PER_TURN + offset;
    operation_open(program, "step");
    say(program, ", \"name\": \"tidy\", \"call\": \"tidy\"%s}",
        program->is_job ? ", \"arguments\": {\"harmless\": true}" : "");
}

static void work_cancel(struct program *program)
{
    for (unsigned turn = 1; turn < program->number; turn++)
        for (unsigned offset = 1; offset <= WORK_MAX; offset++) {
            command_open(program, "cancel");
            say(program, ", \"id\": %u}", turn * IDS_PER_TURN + offset);
        }
}

static void work_add(struct program *program, unsigned long long now_ms)
{
    step_add(program);
    for (uint64_t left = random_below(&program->random, WORK_MAX); left > 0; left--)
        other_add(program, now_ms);
    if (program->has_rules_2 && program->is_saga && chance(program, 30))
        tidy_add(program, SHIELDED);
}

static void ending_add(struct program *program)
{
    const bool is_unusual = chance(program, program->is_entity ? 50 : 15);
    if (program->is_entity || (!is_unusual && chance(program, 70)))
        work_cancel(program);
    command_open(program, !is_unusual ? "return" : program->is_entity ? "continue" : "fail");
    say(program, "}");
}

/* ---- turns ---- */

static void input_add(struct program *program, struct bytes input)
{
    const struct bytes signal = value_map_string(input, BYTES_LITERAL("signal"));
    event_open(program, "input", value_map_string(input, BYTES_LITERAL("input")));
    if (signal.size == 0) {
        say(program, ", \"id\": %u}", number_of(input, "id"));
        return;
    }

    say(program, ", \"signal\": \"%.*s\"}", TEXT_OF(signal));
    command_open(program, "reply");
    say(program, ", \"signal\": \"%.*s\", \"value\": {\"id\": \"%.*s\"}}", TEXT_OF(signal),
        TEXT_OF(value_map_string(input, BYTES_LITERAL("value"))));
}

/* Returns the member `mayFail` of an error, and checks it by the name of the failed step. */
static bool may_fail_read(const struct program *program, struct bytes input)
{
    const bool may_fail = value_map_is_true(input, BYTES_LITERAL("mayFail"));
    const struct bytes task =
        value_map_string(value_map_part(input, BYTES_LITERAL("error")), BYTES_LITERAL("instance"));
    const struct bytes name = sim_task_name(task);
    const bool is_plain = bytes_equal(name, BYTES_LITERAL("plain"));
    const bool is_guarded =
        bytes_equal(name, BYTES_LITERAL("book")) || bytes_equal(name, BYTES_LITERAL("special"));

    if (may_fail ? is_guarded || !program->is_job : is_plain && program->is_job)
        sim_fail(program->sim, "P22", "an error of %.*s in %.*s has the wrong mayFail",
                 TEXT_OF(task), TEXT_OF(program->handout->workflow_id));
    if (may_fail)
        totals_count(&program->sim->totals, TOTAL_JOBS_FAILED);
    return may_fail;
}

static void turn_step_answer(struct program *program)
{
    struct node_elements inputs =
        node_elements_of(value_map_part(program->handout->input, BYTES_LITERAL("inputs")));
    bool is_cancelled = false, has_tidied = false, is_only_shielded = true, gives_up = false;
    int64_t now_ms = 0;

    for (struct bytes input; node_element_next(&inputs, &input);) {
        const struct bytes kind = value_map_string(input, BYTES_LITERAL("input"));
        const bool is_shielded = number_of(input, "id") % IDS_PER_TURN == SHIELDED;
        /* A shielded outcome alone starts no work, so no later turn would make up for this one. */
        const bool would_strand = is_shielded && !is_only_shielded;
        const bool is_error = bytes_equal(kind, BYTES_LITERAL("error"));
        const bool may_fail = is_error && may_fail_read(program, input);
        if (is_error && !program->is_entity && chance(program, 40) && !would_strand) {
            gives_up = may_fail;
            if (!may_fail) {
                say(program, "], \"uncaught\": %u}", number_of(input, "id"));
                return;
            }
        }

        input_add(program, input);
        (void)value_integer(value_map_part(input, BYTES_LITERAL("at")), &now_ms);
        is_cancelled |= bytes_equal(kind, BYTES_LITERAL("cancel"));
        has_tidied |= number_of(input, "id") % IDS_PER_TURN == TIDY;
        is_only_shielded &= is_shielded;
    }

    if (is_cancelled && program->has_rules_2)
        work_cancel(program);
    if (gives_up) {
        command_open(program, is_cancelled || has_tidied ? "return" : "fail");
        say(program, "}");
    } else if (is_cancelled && chance(program, 70)) {
        tidy_add(program, TIDY);
    } else if (is_cancelled || has_tidied || (program->number > TURNS_MIN && chance(program, 40))) {
        ending_add(program);
    } else if (!is_only_shielded) { /* such a result can arrive during the clean-up */
        work_add(program, (unsigned long long)now_ms);
    }
    say(program, "]}");
}

/* Only a cluster below LEVEL_NO_NEW_RULES_1 gives a new run rules 1. */
static bool chooses_rules_2(const struct sim *sim, const struct msg_handout *handout)
{
    bool is_held = false;
    for (size_t i = 0; i < SIM_NODES_MAX; i++)
        is_held |= sim->nodes[i].replica != NULL && sim->nodes[i].level < LEVEL_NO_NEW_RULES_1;
    return !is_held || handout->workflow_id.data[handout->workflow_id.size - 1] % 3 != 0;
}

void functions_script(struct sim *sim, const struct msg_handout *handout,
                      struct step_script *script)
{
    const struct bytes input = handout->input;
    const bool is_turn = functions_is_turn(handout->type);
    const unsigned number = number_of(input, "turn") + 1;
    char fence[FENCE_TEXT_BYTES];
    if ((!is_turn && (number == 1 || number > CARRIED_TURNS_MAX)) ||
        bytes_equal(handout->type, BYTES_LITERAL(SIM_MAILBOX_TYPE)))
        return;
    if (bytes_have_prefix(handout->workflow_id, BYTES_LITERAL(SIM_WIDE))) {
        functions_wide_script(sim, handout, script);
        return;
    }

    fence_format(&handout->fence, fence);
    const bool is_job = bytes_have_prefix(handout->workflow_id, BYTES_LITERAL(SIM_JOB));
    struct program program = {
        .sim = sim,
        .random = random_fork_named(&sim->root, bytes_string(fence)),
        .handout = handout,
        .number = number,
        .next_id = number * IDS_PER_TURN + 1,
        .is_saga = is_job || bytes_have_prefix(handout->workflow_id, BYTES_LITERAL(SIM_SAGA)),
        .is_job = is_job,
        .is_entity = bytes_have_prefix(handout->workflow_id, BYTES_LITERAL(SIM_ENTITY))};
    program.has_rules_2 = number == 1 ? chooses_rules_2(sim, handout)
                                      : promises_has_rules_2(&sim->promises, handout->run);
    say(&program, "{%s", number == 1 && program.has_rules_2 ? "\"rules\": 2, " : "");
    say(&program,
        "\"number\": %u, \"previous\": \"%.*s\", \"signals\": [\"" SIM_SIGNALLED "\"],"
        " \"state\": %u, \"events\": [",
        number, TEXT_OF(value_map_string(input, BYTES_LITERAL("fence"))), number);

    if (is_turn) {
        const bool has_bug = !program.is_entity && chance(&program, 3);
        *script =
            (struct step_script){.duration_us = (uint32_t)random_below(&program.random, 50000),
                                 .outcome = has_bug ? REPORT_FAILED : REPORT_COMPLETED,
                                 .is_final = true};
        turn_step_answer(&program);
    } else {
        event_open(&program, "input", BYTES_LITERAL("result"));
        say(&program, ", \"id\": %u}", number_of(input, "id"));
        work_add(&program, 0);
        say(&program, "]}");
    }

    struct buffer value = {0};
    const enum pawl_error error = json_read(buffer_bytes(&program.text), NULL, &value, NULL);
    assert(error == PAWL_OK);
    script->turn = arena_copy(&sim->workload.arena, buffer_bytes(&value));
    buffer_done(&value);
    buffer_done(&program.text);
}
