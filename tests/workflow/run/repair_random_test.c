/* An operator retries, moves, forks, skips and cancels runs of random definitions (shapes.h) while
 * their steps complete and fail, and defects quarantine them. Finally every run is cancelled.
 * effects.h checks the outcome.
 *
 *   workflow_repair_test [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show] [--batches]
 *
 * With a mutant, the test succeeds if a seed detects it. */
#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tests/workflow/support/effects.h"
#include "tests/workflow/support/inspect.h"
#include "tests/workflow/support/shapes.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/rows/mutant.h"
#include "workflow/run/eval/cache.h"

enum { ACTIONS = 120, RUNS_MAX = 256, CLEANUP_ROUNDS_MAX = 2000 };
#define NEAR_US ((uint64_t)3600 * 1000000) /* later timers never fire */

struct scenario {
    struct world world;
    struct effects ledger;
    struct id128 runs[RUNS_MAX];
    size_t run_count;
    uint64_t outcome_count; /* of a step; five of them are failures */
    bool is_shown, has_batches, is_padded;
    bool has_defects; /* in every fifth seed */
    bool is_fragile;  /* see shapes.h; in every 13th seed */
    uint64_t accepted[CONTROL_FORK + 1], compensated_count, quarantined_count;
};

static const struct bytes test = BYTES_INITIAL("test");

static uint64_t draw(struct scenario *scenario, uint64_t below)
{
    assert(below > 0);
    return world_random(&scenario->world) % below;
}

static void fail(struct scenario *scenario, const char *what, const char *detail)
{
    char *violation = scenario->ledger.violation;
    if (violation[0] == '\0')
        (void)snprintf(violation, sizeof scenario->ledger.violation, "%s: %.300s", what, detail);
}

static void record_follow(struct scenario *scenario, struct bytes value)
{
    const struct view view = world_view(&scenario->world);
    struct journal_record record;
    const enum pawl_error error = journal_record_read(value, &scenario->world.lasting, &record);
    assert(error == PAWL_OK);
    const struct journal_event *first = record.events.elements;
    if (first->kind == EV_WORKFLOW_STARTED && scenario->run_count < RUNS_MAX)
        scenario->runs[scenario->run_count++] = record.run;
    if (scenario->is_shown)
        inspect_print(&record);
    (void)effects_follow(&scenario->ledger, &view, &record);
}

static const struct decision *decide(struct scenario *scenario, struct command command)
{
    command.request = world_id(scenario->world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&scenario->world, &command);
    const struct decision *decision = world_decide(&scenario->world, &command);
    const enum pawl_error rejection = decision->rejection;
    if (rejection == PAWL_E_CORRUPT || rejection == PAWL_E_INTERNAL ||
        rejection == PAWL_E_EXPRESSION || strstr(decision->diag.text, "earlier release") != NULL ||
        (rejection != PAWL_OK && command.kind != CMD_CONTROL && command.kind != CMD_PUBLISH))
        fail(scenario, pawl_error_name(rejection), decision->diag.text);
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL)
            record_follow(scenario, decision->writes[i].value);
    for (size_t i = 0; i < decision->handout_count && scenario->is_shown; i++)
        printf("    -> %.*s\n", TEXT_OF(decision->handouts[i].handout.idempotency_key));
    if (scenario->is_shown && rejection != PAWL_OK && !command.control.is_dry_run)
        printf("    rejected: %s\n", decision->diag.text);
    return decision;
}

/* ---- workers and timers ---- */

/* Returns a random assignment that is still out, or NULL. */
static const struct world_handout *assignment_choose(struct scenario *scenario)
{
    struct world *world = &scenario->world;
    const struct world_handout *chosen = NULL;
    uint64_t count = 0;
    for (size_t i = 0; i < world->handout_count; i++) {
        const struct world_handout *each = &world->handouts[i];
        const struct bytes key = key_handout(&world->trial, each->session, &each->handout.fence);
        struct bytes row;
        if (world_get(world, TABLE_HANDOUT, key, &row) && draw(scenario, ++count) == 0)
            chosen = each;
    }
    return chosen;
}

/* Returns false if no step is out. */
static bool step_finish(struct scenario *scenario, bool may_fail)
{
    const struct world_handout *out = assignment_choose(scenario);
    if (out == NULL)
        return false;
    const uint64_t outcome = may_fail ? draw(scenario, scenario->outcome_count) : UINT64_MAX;
    struct buffer result = {0};
    struct command command = {.kind = CMD_STEP_REPORT,
                              .session = out->session,
                              .report = {.run = out->handout.run,
                                         .step = out->handout.step,
                                         .fence = out->handout.fence,
                                         .outcome = REPORT_FAILED}};
    effect_result_pack(&result, out->handout.idempotency_key);
    if (outcome == 0) {
        command =
            (struct command){.kind = CMD_LEASE_LOST, .lease = {out->session, out->handout.fence}};
    } else if (outcome < 5) {
        command.report.fault.type = bytes_string(outcome < 3 ? "timeout" : "runtime");
        command.report.fault.is_final = outcome == 4;
    } else {
        command.report.outcome = REPORT_COMPLETED;
        command.report.output = buffer_bytes(&result);
    }
    (void)decide(scenario, command);
    buffer_done(&result);
    return true;
}

/* Fires the first timer if it is due within `ahead_us`; returns whether it was. */
static bool timer_fire(struct scenario *scenario, uint64_t ahead_us)
{
    struct world *world = &scenario->world;
    const struct shelf_row *row = world_first(world, TABLE_TIMER);
    if (row == NULL || timer_key_due_us(row->key) > world->now_us + ahead_us)
        return false;
    if (timer_key_due_us(row->key) > world->now_us)
        world->now_us = timer_key_due_us(row->key);
    const struct command command = {.kind = CMD_TIMER_FIRE,
                                    .timer_key = arena_copy(&world->lasting, row->key)};
    return decide(scenario, command)->rejection == PAWL_OK;
}

/* A defect behind a dispatch blames a random open run. */
static void run_quarantine(struct scenario *scenario)
{
    struct world *world = &scenario->world;
    const struct defect defect = {.run = scenario->runs[draw(scenario, scenario->run_count)],
                                  .at_us = world->now_us,
                                  .cause = "test"};
    const struct run_row row = inspect_run(&scenario->world, defect.run);
    if (!run_status_is_open(row.status) || row.is_quarantined)
        return;
    world->defect = &defect;
    scenario->quarantined_count +=
        decide(scenario, (struct command){.kind = CMD_DISPATCH})->has_quarantined;
    world->defect = NULL;
}

static void ready_dispatch(struct scenario *scenario)
{
    static const char *const types[] = {EFFECT_APPLY, EFFECT_REVERT};
    struct world *world = &scenario->world;
    for (size_t i = 0; i < 2 && world_first(world, TABLE_READY) != NULL; i++)
        (void)decide(scenario,
                     (struct command){.kind = CMD_DISPATCH,
                                      .type = world_type(&world->lasting, "test", types[i])});
}

/* ---- the operator ---- */

static bool control_send(struct scenario *scenario, struct msg_control control)
{
    char run[37];
    id128_format(control.run, run);
    if (scenario->is_shown && !control.is_dry_run)
        printf("act %u on %s %.*s\n", control.act, run + 32, TEXT_OF(control.task));
    control.namespace_name = test;
    const bool is_accepted =
        decide(scenario, (struct command){.kind = CMD_CONTROL, .control = control})->rejection ==
        PAWL_OK;
    scenario->accepted[control.act] += is_accepted && !control.is_dry_run;
    return is_accepted;
}

static const struct definition *definition_of(struct scenario *scenario, const struct run_row *row)
{
    const struct view view = world_view(&scenario->world);
    struct changes rows = {.view = &view, .arena = &scenario->world.lasting};
    const struct definition *definition;
    const enum pawl_error error =
        wf_definition_get(scenario->world.engine, &rows, row, &definition, NULL);
    assert(error == PAWL_OK);
    return definition;
}

static struct bytes task_choose(struct scenario *scenario, const struct run_row *row)
{
    const struct definition *definition = definition_of(scenario, row);
    const uint64_t task = 1 + draw(scenario, definition->task_count - 1);
    return arena_copy(&scenario->world.lasting, definition->tasks[task]->pointer);
}

/* Tries several runs and tasks, because most combinations are rejected. */
static void operator_act(struct scenario *scenario)
{
    static const uint8_t acts[] = {
        CONTROL_RETRY, CONTROL_RETRY,  CONTROL_RETRY,  CONTROL_RETRY,  CONTROL_RETRY,
        CONTROL_RETRY, CONTROL_MOVE,   CONTROL_MOVE,   CONTROL_MOVE,   CONTROL_MOVE,
        CONTROL_FORK,  CONTROL_FORK,   CONTROL_FORK,   CONTROL_FORK,   CONTROL_SKIP,
        CONTROL_PAUSE, CONTROL_RESUME, CONTROL_RESUME, CONTROL_CANCEL, CONTROL_TERMINATE};
    struct msg_control control = {.act = acts[draw(scenario, sizeof acts)]};
    const bool needs_task = control.act == CONTROL_MOVE || control.act == CONTROL_FORK;
    char id[32];
    (void)snprintf(id, sizeof id, "fork-%" PRIu64, scenario->world.index);
    for (int tries = needs_task || control.act == CONTROL_RETRY ? 4 : 1; tries > 0; tries--) {
        control.run = scenario->runs[draw(scenario, scenario->run_count)];
        const struct run_row row = inspect_run(&scenario->world, control.run);
        control.task =
            needs_task || draw(scenario, 4) == 0 ? task_choose(scenario, &row) : bytes_of(NULL, 0);
        if (scenario->has_batches && !needs_task && draw(scenario, 2) == 0)
            control.task = bytes_of(&"[0][1][2]"[3 * draw(scenario, 3)], 3);
        if (control.act == CONTROL_MOVE)
            control.input = value_empty_map;
        const struct bytes ids[] = {bytes_string(id), row.workflow_id, {NULL, 0}};
        if (control.act == CONTROL_FORK)
            control.new_id = ids[draw(scenario, 3)];
        const struct msg_control set = {
            .run = control.run, .act = CONTROL_SET, .input = BYTES_LITERAL("\x81\xa1n\x01")};
        if (scenario->is_padded && control.act == CONTROL_RETRY && row.status == RUN_FAULTED)
            (void)control_send(scenario, set);
        if (control_send(scenario, control))
            return;
    }
}

/* If the incident quotes an effect whose compensation has no arguments, sets them. */
static void arguments_set(struct scenario *scenario, struct id128 run, struct incident_row incident)
{
    enum { RUN_BYTES = 36 };
    const char *quoted = strchr(arena_string(&scenario->world.lasting, incident.detail), '<');
    struct buffer input = {0};
    if (quoted == NULL)
        return;
    const size_t size = strcspn(++quoted, ">");
    pack_map(&input, 2);
    pack_pair_string(&input, "effect", bytes_of(quoted, size > RUN_BYTES ? size : 0));
    pack_pair_string(&input, "run", bytes_of(quoted, RUN_BYTES));
    (void)control_send(scenario, (struct msg_control){.run = run,
                                                      .act = CONTROL_SET,
                                                      .task = incident.pointer,
                                                      .input = buffer_bytes(&input)});
    buffer_done(&input);
}

/* Sets the arguments or the variables for a random incident, and retries it. */
static void arguments_repair(struct scenario *scenario)
{
    const struct id128 run = scenario->runs[draw(scenario, scenario->run_count)];
    const struct run_row row = inspect_run(&scenario->world, run);
    const struct token_row *tokens = row.tokens.elements;
    const uint32_t incident =
        row.tokens.count > 0 ? tokens[draw(scenario, row.tokens.count)].incident : 0;
    struct buffer variables = {0};
    if (incident == 0 || row.is_quarantined)
        return;
    if (draw(scenario, 2) == 0)
        arguments_set(scenario, run, inspect_incident(&scenario->world, run, incident));
    pack_map(&variables, 2);
    pack_text(&variables, "ready");
    pack_bool(&variables, true);
    pack_text(&variables, "fixed");
    pack_bool(&variables, draw(scenario, 3) == 0);
    (void)control_send(scenario, (struct msg_control){.run = run,
                                                      .act = CONTROL_SET,
                                                      .variables = buffer_bytes(&variables)});
    (void)control_send(
        scenario, (struct msg_control){.run = run, .act = CONTROL_RETRY, .incident = incident});
    buffer_done(&variables);
}

static void signal_send(struct scenario *scenario)
{
    struct buffer event = {0};
    pack_map(&event, 1);
    pack_pair_string(&event, "type", BYTES_LITERAL("go"));
    const struct msg_publish publish = {.namespace_name = test,
                                        .event = buffer_bytes(&event),
                                        .is_for_run = true,
                                        .run = scenario->runs[draw(scenario, scenario->run_count)]};
    (void)decide(scenario, (struct command){.kind = CMD_PUBLISH, .publish = publish});
    buffer_done(&event);
}

/* Returns the reason of `why` at that position; empty if there are fewer. */
static struct bytes why_ask(struct scenario *scenario, struct id128 run, size_t position)
{
    struct world *world = &scenario->world;
    const struct view view = world_view(world);
    const struct msg_target target = {.namespace_name = test, .run = run};
    const struct workers_seen nobody = {.since_us = 0};
    struct bytes found, answer, wait = {NULL, 0};
    struct value_head head;
    enum pawl_error error = wf_query(world->engine, &view, REQUEST_WHY,
                                     codec_encode_in(&world->lasting, &schema_target, &target),
                                     &world->lasting, &found, NULL, NULL);
    assert(error == PAWL_OK);
    error = wf_why_tell(found, &nobody, world->now_us, &world->lasting, &answer);
    assert(error == PAWL_OK);
    struct value_cursor waits = value_cursor_of(value_map_part(answer, BYTES_LITERAL("waits")));
    error = value_next(&waits, &head);
    for (size_t i = 0; position < head.count && i <= position && error == PAWL_OK; i++)
        error = value_take(&waits, &wait);
    assert(error == PAWL_OK);
    return wait;
}

static const char *message_of(struct scenario *scenario, struct bytes wait)
{
    return arena_string(&scenario->world.lasting, value_map_string(wait, BYTES_LITERAL("says")));
}

/* The data is the operator's to choose, so a run that would fail again with {} counts too. */
static bool can_move(struct scenario *scenario, struct id128 run)
{
    const struct run_row row = inspect_run(&scenario->world, run);
    const struct definition *definition = definition_of(scenario, &row);
    const uint32_t task_count = definition->task_count;
    struct msg_control move = {
        .run = run, .act = CONTROL_MOVE, .input = value_empty_map, .is_dry_run = true};
    for (uint32_t i = 1; i < task_count; i++) {
        definition = definition_of(scenario, &row); /* a decision may evict it */
        move.task = arena_copy(&scenario->world.lasting, definition->tasks[i]->pointer);
        if (control_send(scenario, move) ||
            strstr(scenario->world.decision.diag.text, "would fail again") != NULL)
            return true;
    }
    return false;
}

/* Checks the advice for each task that waits for a retry, and any advice to move. */
static void waits_check(struct scenario *scenario, struct id128 run)
{
    const uint64_t index = scenario->world.index; /* recorded seeds do not count these decisions */
    struct bytes wait;
    for (size_t i = 0; (wait = why_ask(scenario, run, i)).size > 0; i++) {
        const char *says = message_of(scenario, wait);
        const char *option = strstr(says, "skip (task ");
        struct msg_control retry = {.run = run, .act = CONTROL_RETRY, .is_dry_run = true};
        struct msg_control skip = {.run = run, .act = CONTROL_SKIP, .is_dry_run = true};
        if (option != NULL)
            skip.task = bytes_of(strchr(option, '/'), strcspn(strchr(option, '/'), ")"));
        if ((strstr(says, "move with a new input") != NULL && !can_move(scenario, run)) ||
            (strstr(says, "retry starts it now") != NULL && !control_send(scenario, retry)) ||
            (strstr(says, "continues without it") != NULL && !control_send(scenario, skip)))
            fail(scenario, "a recommended command is rejected", says);
    }
    scenario->world.index = index;
}

/* The engine accepts each command that `why` recommends for a run. */
static void advice_check(struct scenario *scenario)
{
    static const struct {
        const char *words;
        uint8_t act;
    } advice[] = {{"; retry continues from there, ", CONTROL_RETRY},
                  {"otherwise retry (task ", CONTROL_RETRY},
                  {" skip (task ", CONTROL_SKIP},
                  {"; skip continues", CONTROL_SKIP},
                  {"; retry continues from there;", CONTROL_RETRY},
                  {", skip without", CONTROL_SKIP},
                  {", skip continues", CONTROL_SKIP},
                  {"cancel runs its compensations", CONTROL_CANCEL}};
    const struct id128 run = scenario->runs[draw(scenario, scenario->run_count)];
    const uint64_t random = scenario->world.random;
    waits_check(scenario, run);
    scenario->world.random = random;
    if (inspect_run(&scenario->world, run).status != RUN_FAULTED)
        return;
    const char *says = message_of(scenario, why_ask(scenario, run, 0));
    for (size_t i = 0; i < sizeof advice / sizeof advice[0]; i++) {
        const char *found = strstr(says, advice[i].words);
        struct msg_control control = {.run = run, .act = advice[i].act, .is_dry_run = true};
        if (found == NULL)
            continue;
        const char *task = found + strlen(advice[i].words);
        if (strstr(advice[i].words, "(task") != NULL)
            control.task = bytes_of(task, strcspn(task, " )"));
        if (!control_send(scenario, control))
            fail(scenario, "a recommended command is rejected", says);
    }
}

/* ---- the end ---- */

/* A child cannot be compensated after it was terminated, or after a fork took over from it. */
static bool incident_resolve(struct scenario *scenario, struct id128 run, uint32_t incident)
{
    const struct incident_row row = inspect_incident(&scenario->world, run, incident);
    const char *detail = arena_string(&scenario->world.lasting, row.detail);
    arguments_set(scenario, run, row);
    const bool is_hopeless =
        strstr(detail, "was terminated") != NULL || strstr(detail, "goes on with what") != NULL;
    return control_send(scenario,
                        (struct msg_control){.run = run,
                                             .act = is_hopeless ? CONTROL_SKIP : CONTROL_RETRY,
                                             .incident = incident});
}

/* Returns whether a command was accepted. */
static bool run_cancel(struct scenario *scenario, struct id128 run)
{
    const struct run_row row = inspect_run(&scenario->world, run);
    const struct token_row *token = row.tokens.elements;
    if (row.tokens.count == 0)
        return false;
    if (row.is_quarantined)
        return control_send(scenario, (struct msg_control){.run = run, .act = CONTROL_RETRY});
    const bool is_ending = token->undoing.is_for_cancel || token->undoing.is_for_fault;
    if (is_ending && token->incident != 0)
        return incident_resolve(scenario, run, token->incident);
    if (is_ending ? !row.is_held : row.parent.depth > 0)
        return false;
    return control_send(scenario, (struct msg_control){.run = run, .act = CONTROL_CANCEL});
}

static void everything_cancel(struct scenario *scenario)
{
    bool has_progress = true;
    for (int round = 0; has_progress && scenario->ledger.violation[0] == '\0'; round++) {
        if (round == CLEANUP_ROUNDS_MAX)
            fail(scenario, "cancelling does not finish", "too many rounds");
        ready_dispatch(scenario);
        has_progress = timer_fire(scenario, 0);
        const size_t first = draw(scenario, scenario->run_count);
        for (size_t i = 0; i < scenario->run_count && !has_progress; i++)
            has_progress = run_cancel(scenario, scenario->runs[(first + i) % scenario->run_count]);
        has_progress =
            has_progress || step_finish(scenario, false) || timer_fire(scenario, NEAR_US);
    }
    (void)effects_are_settled(&scenario->ledger);
}

/* ---- scenarios ---- */

static void scenario_start(struct scenario *scenario, uint64_t seed)
{
    struct world *world = &scenario->world;
    world_init(world);
    world->random = seed * 0xd1342543de82ef95u;
    world->misses_rows = seed % 8 == 0;
    scenario->ledger = (struct effects){.effects = NULL};
    scenario->run_count = 0;
    scenario->has_defects = seed % 5 == 0;
    scenario->is_padded = seed % 4 == 1;
    scenario->is_fragile = seed % 13 == 6;
    scenario->outcome_count = 10 + draw(scenario, 20);
    const struct bytes types[] = {world_type(&world->lasting, "test", EFFECT_APPLY),
                                  world_type(&world->lasting, "test", EFFECT_REVERT)};
    const enum pawl_error error = dispatch_session_put(world->dispatch, world_id(1), types, 2,
                                                       2 + (uint32_t)draw(scenario, 8));
    assert(error == PAWL_OK);
    for (unsigned level = 0; level < SHAPE_LEVELS; level++) {
        struct buffer text = {0};
        const struct shape_options options = {seed % 7 == 1, scenario->is_fragile,
                                              scenario->has_batches, scenario->is_padded};
        shape_write(level, options, &world->random, &text);
        if (scenario->is_shown)
            (void)fwrite(text.data, 1, text.size, stdout);
        (void)decide(scenario, (struct command){.kind = CMD_DEPLOY,
                                                .deploy = {.source = buffer_bytes(&text)}});
        buffer_done(&text);
    }
    (void)decide(scenario, (struct command){.kind = CMD_START,
                                            .start = {.namespace_name = test,
                                                      .definition = BYTES_LITERAL("level0"),
                                                      .workflow_id = BYTES_LITERAL("w")}});
}

/* Messages between runs are timers that are due at once. Sometimes a command overtakes them, as it
 * can after a failover. */
static void action_take(struct scenario *scenario)
{
    const uint64_t kind = draw(scenario, 20);
    while (draw(scenario, 16) > 0 && timer_fire(scenario, 0))
        continue;
    if (draw(scenario, 4) > 0)
        ready_dispatch(scenario);
    scenario->world.now_us += 1000;
    if (scenario->has_defects && draw(scenario, 10) == 0)
        run_quarantine(scenario);
    if (scenario->is_fragile && draw(scenario, 3) == 0)
        arguments_repair(scenario);
    if (kind < 10)
        (void)step_finish(scenario, true);
    else if (kind < 13)
        (void)timer_fire(scenario, NEAR_US);
    else if (kind < 14)
        signal_send(scenario);
    else if (kind < 15)
        advice_check(scenario);
    else
        operator_act(scenario);
}

/* Returns false if there is a violation. */
static bool scenario_run(struct scenario *scenario, uint64_t seed)
{
    scenario_start(scenario, seed);
    const uint64_t action_count = 10 + draw(scenario, ACTIONS);
    for (uint64_t i = 0; i < action_count && scenario->ledger.violation[0] == '\0'; i++)
        action_take(scenario);
    if (scenario->ledger.violation[0] == '\0')
        everything_cancel(scenario);
    scenario->compensated_count += scenario->ledger.compensated_count;
    effects_done(&scenario->ledger);
    world_done(&scenario->world);
    return scenario->ledger.violation[0] == '\0';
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
        printf("seed %" PRIu64 ": %s\n", seed, scenario.ledger.violation);
        if (is_mutant)
            return 0;
        failure_count++;
    }
    printf("%" PRIu64 " seeds: %" PRIu64 " retries, %" PRIu64 " moves, %" PRIu64 " forks, %" PRIu64
           " quarantines, %" PRIu64 " effects compensated\n",
           count, scenario.accepted[CONTROL_RETRY], scenario.accepted[CONTROL_MOVE],
           scenario.accepted[CONTROL_FORK], scenario.quarantined_count, scenario.compensated_count);
    return is_mutant || failure_count > 0;
}
