/* Pages must not change what a run does. Each seed plays the same random function twice: without
 * pages, and with pages from some action on. After every action, the two
 * runs must have the same operations and lanes, in the same order. Neither must wakes, whose turn
 * steps a worker completes without a turn.
 *
 * The optional argument is the number of seeds.
 */
#include <assert.h>
#include <stdlib.h>

#include "proto/base/random.h"
#include "tests/workflow/code/function.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/find.h"

enum { ACTIONS = 120, TOPICS = 24, COMMANDS_MAX = 24 };

static unsigned long seed_count = 8;

/* A comparison of wakes ignores the numbers of steps, because each wake takes one. */
static enum { WAKES_UNTESTED, WAKES_WITHHELD, WAKES_SENT } wakes;
static uint32_t wake_count;

struct player {
    uint64_t random;
    uint32_t last_id;
    struct id128 run;
    struct run_row row;
    struct arena arena;
};

static uint32_t draw(struct player *player, size_t count)
{
    return (uint32_t)(random_next(&player->random) % count);
}

static void row_read(struct player *player)
{
    const struct view view = world_view(&driven);
    const struct changes rows = {.view = &view, .arena = &player->arena};
    arena_reset(&player->arena);
    assert_int_equal(find_run(&rows, player->run, &player->row), PAWL_OK);
}

/* ---- the function ---- */

static const char *command_draw(struct player *player)
{
    const uint32_t kind = draw(player, 12), number = draw(player, 4000);
    if (kind == 0)
        return text("{'command': 'cancel', 'id': %u},", 1 + draw(player, player->last_id + 1));

    const uint32_t id = ++player->last_id;
    const char *options =
        text("'arguments': '%*s', 'timeoutMs': %u", number % 4 == 0 ? 600 : 1, "", 500 + number);
    const char *rest;
    if (kind <= 2)
        rest = text("'child', 'workflow': 'kid', 'workflowId': 'kid-%u', %s", id, options);
    else if (kind <= 4)
        rest = text("'listen', 'type': 'paid', 'correlate': {'data.n': %u}", number % TOPICS);
    else if (kind == 5)
        rest = text("'step', 'type': 'work', %s%s", options, number % 3 == 0 ? UNDOABLE : "");
    else if (kind == 6 && number % 2 == 0)
        rest = "'human', 'arguments': {'title': 't', 'users': ['u']}";
    else
        rest = text("'sleep', 'until': %llu", (unsigned long long)driven.now_us / 1000 + number);
    return text("{'id': %u, 'command': %s},", id, rest);
}

static void turn_take(struct player *player, const char *last_event)
{
    const struct token_row *first = player->row.tokens.elements;
    if (player->row.tokens.count == 0 || step_state_of(&first->awaited) != STEP_OUT)
        return;

    const struct world_handout step = assigned("x", 0);
    struct node_elements inputs =
        node_elements_of(value_map_part(step.handout.input, BYTES_LITERAL("inputs")));
    const bool may_idle = wakes != WAKES_UNTESTED && draw(player, 2) == 0;
    const char *events = "", *members = may_idle ? "" : ", 'more': true";
    for (struct bytes input; node_element_next(&inputs, &input);) {
        const struct bytes kind = value_map_string(input, BYTES_LITERAL("input"));
        int64_t id = 0;
        (void)value_integer(value_map_part(input, BYTES_LITERAL("id")), &id);
        if (bytes_equal(kind, BYTES_LITERAL("error")) && draw(player, 3) == 0) {
            members = text("%s, 'uncaught': %d", members, (int)id);
            break;
        }
        events = text("%s{'input': '%.*s', 'id': %d},", events, TEXT_OF(kind), (int)id);
    }

    for (uint32_t left = 1 + draw(player, COMMANDS_MAX); left > 0; left--)
        events = text("%s%s", events, command_draw(player));
    events = text("%s%s", events, last_event);
    (void)report(step, (struct msg_report){.turn = next_turn("x", events, members)});
}

/* ---- workers, publishers and operators ---- */

/* Returns the first lane from a random place on that has a step, or NULL. */
static const struct token_row *lane_draw(struct player *player)
{
    const struct token_row *tokens = player->row.tokens.elements;
    for (size_t i = 1 + draw(player, player->row.tokens.count); i < player->row.tokens.count; i++)
        if (step_is_running(&tokens[i].awaited) && !tokens[i].awaited.is_human)
            return &tokens[i];
    return NULL;
}

static void lane_complete(struct player *player)
{
    const struct token_row *lane = lane_draw(player);
    if (lane == NULL || lane->awaited.is_undo)
        return;

    const uint32_t id = event_operation(lane->awaited.items);
    if (lane->awaited.is_child) {
        driver_signal(text("kid-%u", id), json_text("{'type': 'end'}"));
    } else if (step_state_of(&lane->awaited) == STEP_OUT) {
        /* The two cluster versions remove a cancelled step that is detached at different times. */
        const bool is_open = operation_find(run_code(&player->row), id)->state == OPERATION_OPEN;
        const uint8_t outcome = is_open ? REPORT_DETACHED : REPORT_COMPLETED;
        (void)report(assigned("x", id), (struct msg_report){.outcome = outcome});
    } else {
        const struct msg_finish finish = {.key = assigned("x", id).handout.idempotency_key,
                                          .outcome = REPORT_COMPLETED};
        assert_int_equal(driver_decide((struct command){.kind = CMD_FINISH, .finish = finish}),
                         PAWL_OK);
    }
}

static void operate(struct player *player, bool may_end)
{
    static const uint8_t acts[] = {CONTROL_RETRY,  CONTROL_SKIP,    CONTROL_PAUSE,
                                   CONTROL_CANCEL, CONTROL_GIVE_UP, CONTROL_TERMINATE};
    const uint8_t act = player->row.is_held ? CONTROL_RESUME : acts[draw(player, may_end ? 6 : 3)];
    struct msg_control asked = {.act = act, .continues_overdue = true};

    const struct token_row *tokens = player->row.tokens.elements;
    const bool resolves = act == CONTROL_RETRY || act == CONTROL_SKIP || act == CONTROL_GIVE_UP;
    for (size_t i = 0; resolves && i < player->row.tokens.count && asked.incident == 0; i++)
        asked.incident = tokens[i].incident;
    (void)driver_control("x", asked);
}

static void action_play(struct player *player, bool may_end)
{
    static const char *const endings[] = {RETURN(1), COMMAND("'fail'"),
                                          COMMAND("'compensate', 'id': 9000")};
    const uint32_t action = draw(player, 12);
    if (action == 0 || !run_status_is_open(player->row.status)) {
        operate(player, may_end);
    } else if (action <= 2) {
        turn_take(player, may_end && action == 1 ? endings[draw(player, 3)] : "");
    } else if (action <= 4) {
        for (uint32_t left = 1 + draw(player, 4); left > 0; left--)
            paid_publish(draw(player, 2 * TOPICS));
        driver_advance_ms(0);
    } else if (action == 5) {
        const struct msg_publish signal = {
            .namespace_name = BYTES_LITERAL("test"),
            .event = json(text("{'type': 'paid', 'data': {'n': %u}}", draw(player, TOPICS))),
            .is_for_run = true,
            .run = player->run};
        (void)driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal});
    } else if (action <= 8) {
        lane_complete(player);
    } else {
        driver_advance_ms(draw(player, 200));
    }
}

static void wake_play(const struct player *player)
{
    const struct token_row *first = player->row.tokens.elements;
    const bool is_idle = player->row.tokens.count > 0 && branch_place(first) == BRANCH_LISTENING;
    if (player->row.is_held) /* the turn step would outlast the pause */
        return;

    if (wake("x", 1) != PAWL_OK || !is_idle)
        return;
    assert_string_equal(report(assigned("x", 0), (struct msg_report){0}), "");
    wake_count++;
}

/* ---- the comparison ---- */

static uint32_t step_shown(uint32_t step)
{
    return wakes == WAKES_UNTESTED ? step : step != 0;
}

static char *row_describe(const struct run_row *row)
{
    const struct code_operation *operations = run_code(row)->operations.elements;
    const struct token_row *tokens = row->tokens.elements;
    struct buffer out = {0};
    const char *part =
        text("status %u, %u steps, %u incidents, %zu signals, %zu compensations;", row->status,
             step_shown(row->step_last), row->incident_last, row->arrivals.count, row->undos.count);
    buffer_append(&out, part, strlen(part));

    for (size_t i = 0; i < run_code(row)->operations.count; i++) {
        part = text(" %u:%u", operations[i].id, operations[i].state);
        buffer_append(&out, part, strlen(part));
    }
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        part = text(" %u/%u/%u/%u", tokens[i].frames.count > 1 ? frames[1].round : 0,
                    branch_state_of(&tokens[i]).tag, step_shown(tokens[i].step),
                    frames[0].timeout_timer);
        buffer_append(&out, part, strlen(part));
    }

    assert(out.data != NULL);
    char *description = strndup((const char *)out.data, out.size);
    buffer_done(&out);
    return description;
}

/* Returns after how many actions the run had pages. */
static uint32_t seed_play(uint64_t seed, uint32_t paged_from, char *descriptions[ACTIONS])
{
    struct player player = {.random = seed};
    uint32_t paged = 0;
    assert_int_equal(driver_setup(NULL), 0);
    worker_put(1, 500);
    driver_deploy(FUNCTION("1.0.0", "") "timeout: { after: PT2.5S }\n");
    driver_deploy(DRIVER_HEAD("kid", "1.0.0", "") "do: [ { a: { listen: { to: { one: { with: "
                                                  "{ type: end }, correlate: {} } } } } } ]\n");
    driver_start("fn", "x", "1");
    turn("x", START, RULES_2 ", 'more': true");
    player.run = world_run(&driven, "test", "x");
    row_read(&player);

    for (uint32_t i = 0; i < ACTIONS; i++) {
        driven.misses_rows = driven.is_checked_inside = i >= paged_from;
        driven.keeps_headers_whole = i < paged_from;
        if (wakes == WAKES_SENT && i % 4 == 0) {
            wake_play(&player);
            row_read(&player);
        }
        action_play(&player, i > ACTIONS * 3 / 4);
        row_read(&player);
        descriptions[i] = row_describe(&player.row);
        paged += run_paging(&player.row) != NULL;
    }

    arena_done(&player.arena);
    assert_int_equal(driver_teardown(NULL), 0);
    return paged;
}

static void descriptions_compare(unsigned long seed, char *expected[ACTIONS], char *actual[ACTIONS])
{
    for (uint32_t i = 0; i < ACTIONS; i++) {
        if (strcmp(expected[i], actual[i]) != 0)
            fail_msg("seed %lu, action %u:\n%s\n%s", seed, i, expected[i], actual[i]);
        free(expected[i]);
        free(actual[i]);
    }
}

static void a_run_with_pages_equals_one_without(void **state)
{
    (void)state;
    uint32_t paged = 0;
    for (unsigned long seed = 1; seed <= seed_count; seed++) {
        char *expected[ACTIONS], *actual[ACTIONS];
        assert_int_equal(seed_play(seed, ACTIONS, expected), 0);
        paged += seed_play(seed, seed % 2 == 0 ? 0 : ACTIONS / 3, actual);
        descriptions_compare(seed, expected, actual);
    }
    assert_true(paged > seed_count * ACTIONS / 3);
}

static void a_run_with_wakes_equals_one_without(void **state)
{
    (void)state;
    for (unsigned long seed = 1; seed <= seed_count; seed += 2) {
        char *expected[ACTIONS], *actual[ACTIONS];
        wakes = WAKES_WITHHELD;
        (void)seed_play(seed, 0, expected);
        wakes = WAKES_SENT;
        (void)seed_play(seed, 0, actual);
        descriptions_compare(seed, expected, actual);
    }
    assert_true(wake_count > 0);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_run_with_pages_equals_one_without),
                                       cmocka_unit_test(a_run_with_wakes_equals_one_without)};
    if (argc > 1)
        seed_count = strtoul(argv[1], NULL, 10);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
