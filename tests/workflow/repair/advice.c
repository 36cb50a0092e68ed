/* Checks that the engine accepts the commands that `why` recommends. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "tests/workflow/repair/scenario.h"
#include "workflow/definition/read/node.h"

/* Returns the reason of `why` at that position; empty if there are fewer. */
static struct bytes why_ask(struct scenario *scenario, struct id128 run, size_t position)
{
    struct world *world = &scenario->world;
    const struct view view = world_view(world);
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"), .run = run};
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
    const struct definition *definition = repair_definition(scenario, &row);
    const uint32_t task_count = definition->task_count;
    struct msg_control move = {
        .run = run, .act = CONTROL_MOVE, .input = value_empty_map, .is_dry_run = true};
    for (uint32_t i = 1; i < task_count; i++) {
        definition = repair_definition(scenario, &row); /* a decision may evict it */
        move.task = arena_copy(&scenario->world.lasting, definition->tasks[i]->pointer);
        if (repair_control(scenario, move) ||
            strstr(scenario->world.decision.diag.text, "would fail again") != NULL)
            return true;
    }
    return false;
}

static bool has_member(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

static struct msg_control control_of(struct scenario *scenario, struct id128 run,
                                     struct bytes repair)
{
    const struct bytes name = value_map_string(repair, BYTES_LITERAL("operation"));
    struct msg_control control = {
        .run = run, .act = repair_operation_named(arena_string(&scenario->world.lasting, name))};
    const enum pawl_error error =
        repair_options_set(&control, value_map_part(repair, BYTES_LITERAL("request")), NULL);
    assert(error == PAWL_OK);
    return control;
}

/* Each choice must work that needs neither data nor a correction. */
static void choices_check(struct scenario *scenario, struct id128 run, struct bytes wait)
{
    struct node_elements choices = node_elements_of(value_map_part(wait, BYTES_LITERAL("choices")));
    for (struct bytes choice; node_element_next(&choices, &choice);) {
        if (!has_member(choice, "needs", "") || has_member(choice, "when", "corrected") ||
            has_member(choice, "when", "corrected-code"))
            continue;

        struct msg_control control = control_of(scenario, run, choice);
        control.is_dry_run = true;
        if (!repair_control(scenario, control))
            repair_fail(scenario, "a choice of why is rejected",
                        scenario->world.decision.diag.text);
    }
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
            (strstr(says, "retry starts it now") != NULL && !repair_control(scenario, retry)) ||
            (strstr(says, "continues without it") != NULL && !repair_control(scenario, skip)))
            repair_fail(scenario, "a recommended command is rejected", says);
        choices_check(scenario, run, wait);
    }
    scenario->world.index = index;
}

void repair_advice_check(struct scenario *scenario)
{
    static const struct {
        const char *words;
        uint8_t act;
    } advice[] = {{"; retry continues from there, ", CONTROL_RETRY},
                  {" skip (task ", CONTROL_SKIP},
                  {"; skip continues without that", CONTROL_SKIP},
                  {"; retry continues from there;", CONTROL_RETRY},
                  {", skip without", CONTROL_SKIP},
                  {"cancel runs its compensations", CONTROL_CANCEL}};
    const struct id128 run = scenario->runs[repair_draw(scenario, scenario->run_count)];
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
        if (!repair_control(scenario, control))
            repair_fail(scenario, "a recommended command is rejected", says);
    }
}

/* ---- an operator who reads only the fields ---- */

static void repair_send(struct scenario *scenario, struct id128 run, struct bytes repair,
                        struct bytes key)
{
    struct buffer result = {0};
    if (has_member(repair, "needs", "output"))
        effect_result_pack(&result, key);

    struct msg_control control = control_of(scenario, run, repair);
    control.output = buffer_bytes(&result);
    /* `why` cannot know whether the run or the compensation can use the operator's result. */
    if (!repair_control(scenario, control) &&
        (result.size == 0 ||
         (strstr(scenario->world.decision.diag.text, "would fail again") == NULL &&
          !reason_is(scenario->world.decision.reason, REASON_RESULT_NOT_USABLE))))
        repair_fail(scenario, "a repair of why is rejected", scenario->world.decision.diag.text);
    buffer_done(&result);
}

void repair_advice_follow(struct scenario *scenario)
{
    const struct id128 run = scenario->runs[repair_draw(scenario, scenario->run_count)];
    struct bytes wait, key = {NULL, 0};
    size_t position = 0;
    do
        wait = why_ask(scenario, run, position++);
    while (wait.size > 0 && value_map_part(wait, BYTES_LITERAL("repairs")).size == 0);
    if (wait.size == 0)
        return;

    bool has_happened = false;
    struct node_elements keys = node_elements_of(value_map_part(wait, BYTES_LITERAL("keys")));
    for (struct bytes each; node_element_next(&keys, &each) && value_string(each, &key);)
        has_happened |= books_look_up(&scenario->books, key);

    const char *finding = key.size == 0 ? "" : has_happened ? "happened" : "not-happened";
    const bool has_corrected = key.size > 0 && repair_draw(scenario, 2) == 0;

    /* A person's best choice can use a late report, or give the result to the compensation. */
    struct node_elements choices = node_elements_of(value_map_part(wait, BYTES_LITERAL("choices")));
    struct bytes best;
    if (has_happened && node_element_next(&choices, &best) &&
        (has_member(best, "when", "reported") || has_member(best, "when", "happened"))) {
        repair_send(scenario, run, best, key);
        return;
    }

    struct node_elements repairs = node_elements_of(value_map_part(wait, BYTES_LITERAL("repairs")));
    for (struct bytes repair; node_element_next(&repairs, &repair);) {
        const bool holds = has_member(repair, "when", "always") ||
                           has_member(repair, "when", finding) ||
                           (has_corrected && has_member(repair, "when", "corrected"));
        if (holds && !has_member(repair, "needs", "input")) {
            repair_send(scenario, run, repair, key);
            return;
        }
    }
}
