#include "tests/workflow/repair/scenario.h"

#include <assert.h>
#include <stdio.h>

#include "proto/messages/remote_messages.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/cache.h"

uint64_t repair_draw(struct scenario *scenario, uint64_t below)
{
    assert(below > 0);
    return world_random(&scenario->world) % below;
}

void repair_fail(struct scenario *scenario, const char *what, const char *detail)
{
    char *violation = scenario->books.violation;
    if (violation[0] == '\0')
        (void)snprintf(violation, sizeof scenario->books.violation, "%s: %.340s", what, detail);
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
    (void)books_follow(&scenario->books, &view, &record);
}

void repair_audit(struct scenario *scenario)
{
    const struct view view = world_view(&scenario->world);
    while (repair_timer_fire(scenario, 0)) /* messages between runs */
        continue;
    books_straggle(&scenario->books, 1);
    (void)books_audit(&scenario->books, &view);
}

const struct decision *repair_decide(struct scenario *scenario, struct command command)
{
    command.request = world_id(scenario->world.index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(&scenario->world, &command);
    const struct decision *decision = world_decide(&scenario->world, &command);
    const enum pawl_error rejection = decision->rejection;
    if (rejection == PAWL_E_CORRUPT || rejection == PAWL_E_INTERNAL ||
        rejection == PAWL_E_EXPRESSION || strstr(decision->diag.text, "earlier release") != NULL ||
        (rejection != PAWL_OK && command.kind != CMD_CONTROL && command.kind != CMD_PUBLISH &&
         command.kind != CMD_FINISH))
        repair_fail(scenario, pawl_error_name(rejection), decision->diag.text);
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
        if (world_get(world, TABLE_HANDOUT, key, &row) && repair_draw(scenario, ++count) == 0)
            chosen = each;
    }
    return chosen;
}

/* Replaces a failure with one of the other ways in which an attempt ends without a result. */
static void failure_vary(struct scenario *scenario, struct bytes type, struct msg_report *report)
{
    static const uint32_t statuses[] = {400, 404, 408, 429, 503};
    static const uint8_t outcomes[] = {REPORT_RETURNED, REPORT_HANDED_OVER, REPORT_DETACHED};
    const uint64_t kind = repair_draw(scenario, 16);
    if (kind < 3) {
        report->outcome = outcomes[kind];
        report->fault = (struct msg_fault){.status = 0};
    } else if (kind < 8) {
        report->fault.type = BYTES_LITERAL("communication");
        report->fault.status = statuses[kind - 3];
    } else if (kind == 8 && bytes_equal(type, BYTES_LITERAL(EFFECT_APPLY))) {
        report->fault =
            (struct msg_fault){.title = BYTES_LITERAL(REPORT_UNDELIVERABLE), .is_final = true};
    }
}

void repair_finish_by_key(struct scenario *scenario)
{
    const struct world *world = &scenario->world;
    struct buffer result = {0};
    if (world->handout_count == 0)
        return;
    const struct msg_handout handout =
        world->handouts[repair_draw(scenario, world->handout_count)].handout;
    effect_result_pack(&result, handout.idempotency_key);
    const struct command command = {.kind = CMD_FINISH,
                                    .verb = VERB_SERVE,
                                    .finish = {.key = handout.idempotency_key,
                                               .outcome = REPORT_COMPLETED,
                                               .output = buffer_bytes(&result)}};
    if (repair_decide(scenario, command)->rejection == PAWL_OK)
        books_perform(&scenario->books, handout.run, &handout.fence);
    buffer_done(&result);
}

bool repair_step_finish(struct scenario *scenario, bool may_fail)
{
    const struct world_handout *out = assignment_choose(scenario);
    if (out == NULL)
        return false;
    const uint64_t outcome = may_fail ? repair_draw(scenario, scenario->outcome_count) : UINT64_MAX;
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
        if (scenario->has_families)
            failure_vary(scenario, out->handout.type, &command.report);
        if (scenario->states_effects && command.report.outcome == REPORT_FAILED &&
            command.report.fault.title.size == 0) {
            /* The statement is true, whatever the error suggests. */
            command.report.fault.effect = (uint8_t)repair_draw(scenario, EFFECT_DONE + 1);
            command.report.fault.is_retryable = repair_draw(scenario, 4) == 0;
        }
    } else {
        command.report.outcome = REPORT_COMPLETED;
        command.report.output = buffer_bytes(&result);
    }
    if (command.kind == CMD_STEP_REPORT)
        books_report(&scenario->books, &command.report);
    (void)repair_decide(scenario, command);
    buffer_done(&result);
    return true;
}

bool repair_timer_fire(struct scenario *scenario, uint64_t ahead_us)
{
    struct world *world = &scenario->world;
    const struct shelf_row *row = world_first(world, TABLE_TIMER);
    if (row == NULL || timer_key_due_us(row->key) > world->now_us + ahead_us)
        return false;
    if (timer_key_due_us(row->key) > world->now_us)
        world->now_us = timer_key_due_us(row->key);
    const struct command command = {.kind = CMD_TIMER_FIRE,
                                    .timer_key = arena_copy(&world->lasting, row->key)};
    return repair_decide(scenario, command)->rejection == PAWL_OK;
}

void repair_dispatch(struct scenario *scenario)
{
    static const char *const types[] = {EFFECT_APPLY, EFFECT_REVERT};
    struct world *world = &scenario->world;
    for (size_t i = 0; i < 2 && world_first(world, TABLE_READY) != NULL; i++)
        (void)repair_decide(
            scenario, (struct command){.kind = CMD_DISPATCH,
                                       .type = world_type(&world->lasting, "test", types[i])});
}

/* ---- the operator ---- */

bool repair_control(struct scenario *scenario, struct msg_control control)
{
    char run[37];
    id128_format(control.run, run);
    if (scenario->is_shown && !control.is_dry_run)
        printf("act %u on %s %.*s\n", control.act, run + 32, TEXT_OF(control.task));
    control.namespace_name = BYTES_LITERAL("test");
    const bool is_accepted =
        repair_decide(scenario, (struct command){.kind = CMD_CONTROL, .control = control})
            ->rejection == PAWL_OK;
    scenario->accepted[control.act] += is_accepted && !control.is_dry_run;
    return is_accepted;
}

const struct definition *repair_definition(struct scenario *scenario, const struct run_row *row)
{
    const struct view view = world_view(&scenario->world);
    struct changes rows = {.view = &view, .arena = &scenario->world.lasting};
    const struct definition *definition;
    const enum pawl_error error =
        wf_definition_get(scenario->world.engine, &rows, row, &definition, NULL);
    assert(error == PAWL_OK);
    return definition;
}

void repair_arguments_set(struct scenario *scenario, struct id128 run, struct incident_row incident)
{
    enum { RUN_BYTES = 36 };
    static const char phrase[] = "under the key ";
    const char *detail = arena_string(&scenario->world.lasting, incident.detail);
    const char *key = strstr(detail, phrase), *quoted = key != NULL ? key : strchr(detail, '<');
    struct buffer input = {0};
    if (quoted == NULL)
        return;
    quoted += key != NULL ? strlen(phrase) : 1;
    const size_t size = strcspn(quoted, ">;");
    pack_map(&input, 2);
    pack_pair_string(&input, "effect", bytes_of(quoted, size > RUN_BYTES ? size : 0));
    pack_pair_string(&input, "run", bytes_of(quoted, RUN_BYTES));
    (void)repair_control(scenario, (struct msg_control){.run = run,
                                                        .act = CONTROL_SET,
                                                        .task = incident.pointer,
                                                        .input = buffer_bytes(&input)});
    buffer_done(&input);
}

void repair_signal(struct scenario *scenario)
{
    struct buffer event = {0};
    pack_map(&event, 1);
    pack_pair_string(&event, "type", BYTES_LITERAL("go"));
    const struct msg_publish publish = {
        .namespace_name = BYTES_LITERAL("test"),
        .event = buffer_bytes(&event),
        .is_for_run = true,
        .run = scenario->runs[repair_draw(scenario, scenario->run_count)]};
    (void)repair_decide(scenario, (struct command){.kind = CMD_PUBLISH, .publish = publish});
    buffer_done(&event);
}
