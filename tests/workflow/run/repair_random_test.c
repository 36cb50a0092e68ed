/* An operator retries, moves, forks, skips and cancels runs of random definitions (shapes.h) while
 * their steps complete and fail, and defects quarantine them. Finally every run is cancelled.
 * books.h checks the outcome.
 *
 *   workflow_repair_test [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show] [--batches]
 *                        [--families] [--effects] [--blocks]
 *
 * With --families, definitions have work IDs and every shape, and some have `defaults: safe`.
 * With --effects, their workers also state effects, and the operator also follows `why` blindly.
 * With --blocks, a designed process (designs.h) migrates between two versions.
 * With a mutant, the test succeeds if a seed detects it. */
#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/workflow/repair/scenario.h"
#include "tests/workflow/support/designs.h"
#include "workflow/rows/mutant.h"

enum { ACTIONS = 120 };

/* A pre-release is not the latest version, so only a migration reaches it. */
static const char *const versions[] = {"1.0.0", "2.0.0-other"};

/* A defect behind a dispatch blames a random open run. */
static void run_quarantine(struct scenario *scenario)
{
    struct world *world = &scenario->world;
    const struct defect defect = {.run = scenario->runs[repair_draw(scenario, scenario->run_count)],
                                  .at_us = world->now_us,
                                  .cause = "test"};
    const struct run_row row = inspect_run(&scenario->world, defect.run);
    if (!run_status_is_open(row.status) || row.is_quarantined)
        return;
    world->defect = &defect;
    scenario->quarantined_count +=
        repair_decide(scenario, (struct command){.kind = CMD_DISPATCH})->has_quarantined;
    world->defect = NULL;
}

static struct bytes task_choose(struct scenario *scenario, const struct run_row *row)
{
    const struct definition *definition = repair_definition(scenario, row);
    const struct task *task =
        definition->tasks[1 + repair_draw(scenario, definition->task_count - 1)];
    /* A move to the start of a function would replace the input that has the work ID. */
    while (bytes_equal(task->name, BYTES_LITERAL(SHAPE_INNER_TASK)) ||
           (task->owner != 0 &&
            value_map_part(definition->tasks[task->owner]->source, BYTES_LITERAL("call")).size > 0))
        task = definition->tasks[task->owner];
    return arena_copy(&scenario->world.lasting, task->pointer);
}

/* Tries several runs and tasks, because most combinations are rejected. */
static void operator_act(struct scenario *scenario)
{
    static const uint8_t acts[] = {
        CONTROL_RETRY, CONTROL_RETRY,  CONTROL_RETRY,  CONTROL_RETRY,  CONTROL_RETRY,
        CONTROL_RETRY, CONTROL_MOVE,   CONTROL_MOVE,   CONTROL_MOVE,   CONTROL_MOVE,
        CONTROL_FORK,  CONTROL_FORK,   CONTROL_FORK,   CONTROL_FORK,   CONTROL_SKIP,
        CONTROL_PAUSE, CONTROL_RESUME, CONTROL_RESUME, CONTROL_CANCEL, CONTROL_TERMINATE};
    struct msg_control control = {.act = acts[repair_draw(scenario, sizeof acts)]};
    const bool needs_task = control.act == CONTROL_MOVE || control.act == CONTROL_FORK;
    char id[32];
    (void)snprintf(id, sizeof id, "fork-%" PRIu64, scenario->world.index);
    for (int tries = needs_task || control.act == CONTROL_RETRY ? 4 : 1; tries > 0; tries--) {
        control.run = scenario->runs[repair_draw(scenario, scenario->run_count)];
        const struct run_row row = inspect_run(&scenario->world, control.run);
        control.task = needs_task || repair_draw(scenario, 4) == 0 ? task_choose(scenario, &row)
                                                                   : bytes_of(NULL, 0);
        if ((scenario->has_batches || scenario->has_families) && !needs_task &&
            repair_draw(scenario, 2) == 0)
            control.task = bytes_of(&"[0][1][2]"[3 * repair_draw(scenario, 3)], 3);
        if (control.act == CONTROL_MOVE)
            control.input = value_empty_map;
        const struct bytes ids[] = {bytes_string(id), row.workflow_id, {NULL, 0}};
        if (control.act == CONTROL_FORK)
            control.new_id = ids[repair_draw(scenario, 3)];
        const struct msg_control set = {
            .run = control.run, .act = CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1n\x01")};
        if (scenario->is_padded && control.act == CONTROL_RETRY && row.status == RUN_FAULTED)
            (void)repair_control(scenario, set);
        if (repair_control(scenario, control))
            return;
    }
}

/* Sets the arguments or the variables for a random incident, and retries it. */
static void arguments_repair(struct scenario *scenario)
{
    const struct id128 run = scenario->runs[repair_draw(scenario, scenario->run_count)];
    const struct run_row row = inspect_run(&scenario->world, run);
    const struct token_row *tokens = row.tokens.elements;
    const uint32_t incident =
        row.tokens.count > 0 ? tokens[repair_draw(scenario, row.tokens.count)].incident : 0;
    struct buffer variables = {0};
    if (incident == 0 || row.is_quarantined)
        return;
    if (repair_draw(scenario, 2) == 0)
        repair_arguments_set(scenario, run, inspect_incident(&scenario->world, run, incident));
    pack_map(&variables, 2);
    pack_text(&variables, "ready");
    pack_bool(&variables, true);
    pack_text(&variables, "fixed");
    pack_bool(&variables, repair_draw(scenario, 3) == 0);
    (void)repair_control(scenario, (struct msg_control){.run = run,
                                                        .act = CONTROL_SET,
                                                        .variables = buffer_bytes(&variables)});
    (void)repair_control(
        scenario, (struct msg_control){.run = run, .act = CONTROL_RETRY, .incident = incident});
    buffer_done(&variables);
}

/* Resolves an incident in any way, retries a failed run, or else may migrate or cancel it. */
static void family_act(struct scenario *scenario)
{
    static const uint8_t acts[] = {CONTROL_RETRY, CONTROL_RETRY, CONTROL_SKIP, CONTROL_GIVE_UP};
    struct msg_control control = {.run =
                                      scenario->runs[repair_draw(scenario, scenario->run_count)]};
    const struct run_row row = inspect_run(&scenario->world, control.run);
    const struct token_row *tokens = row.tokens.elements;
    if (row.tokens.count == 0)
        return;
    const uint32_t incident = tokens[repair_draw(scenario, row.tokens.count)].incident;
    if (scenario->is_migrating && repair_draw(scenario, 3) == 0) {
        control.act = CONTROL_MIGRATE;
        control.accepts_doubt = true; /* few random versions keep all inputs */
        control.version = bytes_string(versions[repair_draw(scenario, 2)]);
    } else if (incident != 0) {
        control.act = acts[repair_draw(scenario, sizeof acts)];
        control.incident = incident;
        if (!row.is_quarantined && control.act == CONTROL_RETRY)
            repair_arguments_set(scenario, control.run,
                                 inspect_incident(&scenario->world, control.run, incident));
    } else if (row.status == RUN_FAULTED) {
        control.act = CONTROL_RETRY;
    } else {
        control.act = repair_draw(scenario, 12) == 0 ? CONTROL_CANCEL : CONTROL_RESUME;
    }
    if (repair_control(scenario, control) || control.act != CONTROL_RETRY)
        return;
    control.repeats = repair_draw(scenario, 2) == 0;
    (void)repair_control(scenario, control);
}

/* ---- scenarios ---- */

/* The other version has the same tasks, and may differ in the setting. */
static void level_deploy(struct scenario *scenario, unsigned level, uint64_t seed)
{
    const bool is_family = scenario->has_families;
    struct shape_options options = {.compensates_widely = seed % 7 == 1,
                                    .is_fragile = scenario->is_fragile,
                                    .has_batches = scenario->has_batches ||
                                                   (is_family && repair_draw(scenario, 2) == 0),
                                    .is_padded = scenario->is_padded,
                                    .is_family = is_family,
                                    .is_safe = is_family && repair_draw(scenario, 2) < seed % 3,
                                    .namespace_name = "test",
                                    .prefix = "level"};
    options.ends_early = seed % 11 >= 8;
    options.has_final_steps =
        is_family && !options.compensates_widely && seed % 3 == 2 && seed % 17 >= 6;
    options.avoids_child_retry = options.is_safe || scenario->is_migrating;
    const uint64_t random = scenario->world.random;
    for (int i = 0; i <= scenario->is_migrating; i++) {
        struct buffer text = {0};
        scenario->world.random = random;
        options.version = versions[i];
        options.is_safe ^= i == 1 && (random & 1) == 0;
        if (scenario->has_blocks)
            design_write((struct design_options){"test", "level0", versions[i], random, i == 1},
                         &text);
        else
            shape_write(level, options, &scenario->world.random, &text);
        if (scenario->is_shown)
            (void)fwrite(text.data, 1, text.size, stdout);
        (void)repair_decide(scenario, (struct command){.kind = CMD_DEPLOY,
                                                       .deploy = {.source = buffer_bytes(&text)}});
        buffer_done(&text);
    }
}

static void scenario_start(struct scenario *scenario, uint64_t seed)
{
    struct world *world = &scenario->world;
    world_init(world);
    engine_skip_lint(world->engine); /* a stored version can be any generated one */
    world->random = seed * 0xd1342543de82ef95u;
    world->misses_rows = seed % 8 == 0;
    scenario->books = (struct books){.engine = world->engine, .random = seed, .tracked_prefix = ""};
    scenario->run_count = 0;
    scenario->is_migrating = scenario->has_families && repair_draw(scenario, 6) == 0;
    scenario->is_restrained = scenario->has_families && repair_draw(scenario, 2) == 0;
    if (scenario->has_blocks)
        scenario->is_migrating = scenario->is_restrained = true;
    scenario->has_defects = seed % 5 == 0;
    scenario->is_padded = seed % 4 == 1;
    scenario->is_fragile = seed % 13 == 6;
    scenario->outcome_count = 10 + repair_draw(scenario, 20);
    const struct bytes types[] = {world_type(&world->lasting, "test", EFFECT_APPLY),
                                  world_type(&world->lasting, "test", EFFECT_REVERT)};
    const enum pawl_error error = dispatch_session_put(world->dispatch, world_id(1), types, 2,
                                                       2 + (uint32_t)repair_draw(scenario, 8));
    assert(error == PAWL_OK);
    for (unsigned level = 0; level < (scenario->has_blocks ? 1 : SHAPE_LEVELS); level++)
        level_deploy(scenario, level, seed);
    (void)repair_decide(scenario,
                        (struct command){.kind = CMD_START,
                                         .start = {.namespace_name = BYTES_LITERAL("test"),
                                                   .definition = BYTES_LITERAL("level0"),
                                                   .workflow_id = BYTES_LITERAL("w")}});
}

/* Messages between runs are timers that are due at once. Sometimes a command overtakes them, as it
 * can after a failover. */
static void action_take(struct scenario *scenario)
{
    const uint64_t kind = repair_draw(scenario, 20);
    while (repair_draw(scenario, 16) > 0 && repair_timer_fire(scenario, 0))
        continue;
    if (repair_draw(scenario, 4) > 0)
        repair_dispatch(scenario);
    scenario->world.now_us += 1000;
    if (scenario->has_defects && repair_draw(scenario, 10) == 0)
        run_quarantine(scenario);
    if (scenario->is_fragile && repair_draw(scenario, 3) == 0)
        arguments_repair(scenario);
    books_straggle(&scenario->books, 8);
    if (scenario->has_families && repair_draw(scenario, 8) == 0)
        repair_finish_by_key(scenario);
    if (scenario->states_effects && repair_draw(scenario, 2) == 0)
        repair_advice_follow(scenario);
    if (kind < 10)
        (void)repair_step_finish(scenario, true);
    else if (kind < 13)
        (void)repair_timer_fire(scenario, NEAR_US);
    else if (kind < 14)
        repair_signal(scenario);
    else if (kind < 15)
        repair_advice_check(scenario);
    else if (scenario->is_restrained || (scenario->has_families && kind < 17))
        family_act(scenario);
    else
        operator_act(scenario);
}

/* Returns false if there is a violation. */
static bool scenario_run(struct scenario *scenario, uint64_t seed)
{
    scenario_start(scenario, seed);
    const uint64_t action_count = 10 + repair_draw(scenario, ACTIONS);
    for (uint64_t i = 0; i < action_count && scenario->books.violation[0] == '\0'; i++)
        action_take(scenario);
    if (scenario->has_families && repair_draw(scenario, 2) == 0)
        repair_audit(scenario);
    if (scenario->has_families && repair_draw(scenario, 2) == 0)
        repair_recover(scenario);
    if (scenario->books.violation[0] == '\0')
        repair_cancel_all(scenario);
    scenario->compensated_count += scenario->books.compensated_count;
    scenario->effect_count += scenario->books.effect_count;
    scenario->named_count += scenario->books.named_count;
    scenario->tally.notes += scenario->books.tally.notes;
    scenario->tally.calls += scenario->books.tally.calls;
    scenario->tally.missed_losses += scenario->books.tally.missed_losses;
    scenario->tally.needless_calls += scenario->books.tally.needless_calls;
    books_done(&scenario->books);
    world_done(&scenario->world);
    return scenario->books.violation[0] == '\0';
}

static bool mutant_choose(const char *name)
{
#ifdef PAWL_MUTANTS
    static const struct {
        const char *name;
        enum wf_mutant mutant;
    } mutants[] = {
        {"inherited-undo-replaced", WF_MUTANT_INHERITED_UNDO_REPLACED},
        {"move-keeps-keys", WF_MUTANT_MOVE_KEEPS_KEYS},
        {"orphan-retried", WF_MUTANT_ORPHAN_RETRIED},
        {"step-not-retried", WF_MUTANT_STEP_NOT_RETRIED},
        {"error-not-stopped", WF_MUTANT_ERROR_NOT_STOPPED},
        {"scope-not-drained", WF_MUTANT_SCOPE_NOT_DRAINED},
        {"outcome-unnamed", WF_MUTANT_OUTCOME_UNNAMED},
        {"loss-noted", WF_MUTANT_LOSS_NOTED},
        {"harmless-calls", WF_MUTANT_HARMLESS_CALLS},
        {"accepted-step-resent", WF_MUTANT_ACCEPTED_RESENT},
        {"compensation-cut", WF_MUTANT_COMPENSATION_CUT},
    };
    for (size_t i = 0; i < sizeof mutants / sizeof mutants[0]; i++)
        if (strcmp(mutants[i].name, name) == 0) {
            wf_mutant = mutants[i].mutant;
            return true;
        }
#endif
    fprintf(stderr, "this build has no mutant '%s'\n", name);
    return false;
}

static char seed_line[40]; /* of the current seed */

static void abort_report(int number)
{
    const ssize_t written = write(STDOUT_FILENO, seed_line, strlen(seed_line));
    (void)written;
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

int main(int argc, char **argv)
{
    static struct scenario scenario;
    uint64_t first = 1, count = 1, failure_count = 0;
    bool is_mutant = false;
    for (int i = 1; i < argc; i++) {
        const bool has_value = i + 1 < argc;
        if (strcmp(argv[i], "--show") == 0)
            scenario.is_shown = true;
        else if (strcmp(argv[i], "--batches") == 0)
            scenario.has_batches = true;
        else if (strcmp(argv[i], "--families") == 0)
            scenario.has_families = true;
        else if (strcmp(argv[i], "--blocks") == 0)
            scenario.has_families = scenario.has_blocks = true;
        else if (strcmp(argv[i], "--effects") == 0)
            scenario.has_families = scenario.states_effects = true;
        else if (strcmp(argv[i], "--seeds") == 0 && has_value)
            count = strtoull(argv[++i], NULL, 0);
        else if (strcmp(argv[i], "--seed") == 0 && has_value)
            first = strtoull(argv[++i], NULL, 0);
        else if (strcmp(argv[i], "--mutant") == 0 && has_value && mutant_choose(argv[++i]))
            is_mutant = true;
        else
            return 2;
    }
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    (void)signal(SIGABRT, abort_report);
    for (uint64_t seed = first; seed < first + count; seed++) {
        (void)snprintf(seed_line, sizeof seed_line, "seed %" PRIu64 ": aborted\n", seed);
        if (scenario_run(&scenario, seed))
            continue;
        printf("seed %" PRIu64 ": %s\n", seed, scenario.books.violation);
        if (is_mutant)
            return 0;
        failure_count++;
    }
    printf("%" PRIu64 " seeds: %" PRIu64 " retries, %" PRIu64 " moves, %" PRIu64 " forks, %" PRIu64
           " quarantines, %" PRIu64 " effects, %" PRIu64 " compensated, %" PRIu64 " named, %" PRIu64
           " settled, %" PRIu64 " migrations\n",
           count, scenario.accepted[CONTROL_RETRY], scenario.accepted[CONTROL_MOVE],
           scenario.accepted[CONTROL_FORK], scenario.quarantined_count, scenario.effect_count,
           scenario.compensated_count, scenario.named_count, scenario.accepted[CONTROL_SETTLE],
           scenario.accepted[CONTROL_MIGRATE]);
    printf("%" PRIu64 " notes, %" PRIu64 " missed losses; %" PRIu64 " calls, %" PRIu64
           " needless\n",
           scenario.tally.notes, scenario.tally.missed_losses, scenario.tally.calls,
           scenario.tally.needless_calls);
    return is_mutant || failure_count > 0;
}
