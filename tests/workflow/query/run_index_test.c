/* The run index: it finds what a scan of all runs finds, and its cost ignores unrelated runs. */
#include <assert.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "proto/base/random.h"
#include "tests/workflow/support/driver.h"
#include "tests/workflow/support/old_rows.h"
#include "workflow/rows/attribute.h"

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])
#define DRAW(array)     (array)[world_random(&driven) % COUNT_OF(array)]

static const char *const spaces[] = {"test", "other"};
static const struct {
    const char *name, *task;
} definitions[] = {
    {"done", "set: { a: 1 }"},
    {"rest", "wait: PT3S"},
    {"late", "call: nobody, timeout: { after: PT2S }"}, /* it fails, and a retry reopens it */
    {"idle", "call: nobody"},
    {"busy", "call: work"}, /* in `test`, a worker takes its step */
};

static void deploy_all(void)
{
    char source[300];
    for (size_t s = 0; s < COUNT_OF(spaces); s++)
        for (size_t d = 0; d < COUNT_OF(definitions); d++)
            for (int version = 2; version > 0; version--) {
                snprintf(source, sizeof source,
                         "document: { dsl: '1.0.3', namespace: %s, name: %s, version: '%d.0.0',\n"
                         "  metadata: { pawl: { attributes: { total: '${ . }' } } } }\n"
                         "do: [ { a: { %s } } ]",
                         spaces[s], definitions[d].name, version, definitions[d].task);
                driver_deploy(source);
            }
}

static enum pawl_error try_start(const char *space, const char *definition, const char *id,
                                 int64_t total, uint8_t on_conflict)
{
    struct buffer input = {.limit = 0};
    pack_integer(&input, total);
    const struct msg_start message = {.namespace_name = bytes_string(space),
                                      .definition = bytes_string(definition),
                                      .version = BYTES_LITERAL("1.0.0"),
                                      .workflow_id = bytes_string(id),
                                      .input = buffer_bytes(&input),
                                      .on_conflict = on_conflict};
    driven.now_us += 10;
    const enum pawl_error error =
        driver_decide((struct command){.kind = CMD_START, .start = message});
    buffer_done(&input);
    return error;
}

static void start(const char *space, const char *definition, const char *id, int64_t total)
{
    assert_int_equal(try_start(space, definition, id, total, ON_CONFLICT_FAIL), PAWL_OK);
}

/* ---- a view that counts, and that can hide the index ---- */

struct meter {
    struct view world;
    bool hides_index;
    size_t row_count; /* each look-up counts as one more */
};

static enum pawl_error meter_get(void *self, enum row_table table, struct bytes key,
                                 struct bytes *value_out)
{
    struct meter *meter = self;
    meter->row_count++;
    if (meter->hides_index && table == TABLE_META && bytes_equal(key, META_SEARCH_SINCE))
        return PAWL_E_NOT_FOUND;
    return meter->world.get(meter->world.self, table, key, value_out);
}

static enum pawl_error meter_scan(void *self, enum row_table table, struct bytes begin,
                                  struct bytes end, size_t row_max, struct row *rows_out,
                                  size_t *count_out)
{
    struct meter *meter = self;
    TRY(meter->world.scan(meter->world.self, table, begin, end, row_max, rows_out, count_out));
    meter->row_count += 1 + *count_out;
    return PAWL_OK;
}

static enum pawl_error meter_scan_back(void *self, enum row_table table, struct bytes begin,
                                       struct bytes end, size_t row_max, struct row *rows_out,
                                       size_t *count_out)
{
    struct meter *meter = self;
    TRY(meter->world.scan_back(meter->world.self, table, begin, end, row_max, rows_out, count_out));
    meter->row_count += 1 + *count_out;
    return PAWL_OK;
}

static struct view meter_view(struct meter *meter)
{
    meter->world = world_view(&driven);
    return (struct view){
        .self = meter, .get = meter_get, .scan = meter_scan, .scan_back = meter_scan_back};
}

/* ---- asking ---- */

static struct bytes ask(struct meter *meter, const struct msg_list *list, struct arena *arena)
{
    const struct view view = meter_view(meter);
    struct pawl_diag diag = {.text = ""};
    struct bytes answer;
    struct id128 run;
    if (wf_query(driven.engine, &view, REQUEST_FIND, codec_encode_in(arena, &schema_list, list),
                 arena, &answer, &run, &diag) != PAWL_OK)
        fail_msg("%.*s: %s", (int)list->query.size, (const char *)list->query.data, diag.text);
    return answer;
}

/* Appends the run IDs of all pages. With `alternates`, every other page is read without the index,
 * so that each side continues the other's cursor. */
static void find_all(struct meter *meter, struct msg_list list, bool alternates, struct buffer *out)
{
    struct arena arena = {.limit = 0};
    do {
        const struct bytes answer = ask(meter, &list, &arena);
        struct value_cursor cursor =
            value_cursor_of(value_map_part(answer, BYTES_LITERAL("instances")));
        struct value_head head;
        assert_int_equal(value_next(&cursor, &head), PAWL_OK);
        for (uint32_t i = 0; i < head.count; i++) {
            struct bytes instance;
            assert_int_equal(value_take(&cursor, &instance), PAWL_OK);
            const struct bytes run = value_map_string(instance, BYTES_LITERAL("run"));
            buffer_append(out, run.data, run.size);
        }
        list.after = value_map_string(answer, BYTES_LITERAL("next"));
        meter->hides_index ^= alternates;
    } while (list.after.size > 0);
    arena_done(&arena);
}

static bool is_complete(void)
{
    const struct view view = world_view(&driven);
    struct run_index_state state;
    assert_int_equal(run_index_state_read(&view, &state), PAWL_OK);
    return state.is_complete;
}

static bool scans(const char *query)
{
    const struct msg_list list = {.namespace_name = BYTES_LITERAL("test"),
                                  .query = bytes_string(query)};
    return value_map_is_true(ask(&(struct meter){0}, &list, &driven.lasting),
                             BYTES_LITERAL("scans"));
}

/* Returns the next CMD_INDEX, cut to `runs_max` runs. */
static struct command piece_find(size_t runs_max)
{
    const struct view view = world_view(&driven);
    struct command command = {.kind = CMD_INDEX};
    struct index_piece *piece = &command.index_piece;
    bool is_found;
    assert_int_equal(wf_index_piece_find(&view, &driven.lasting, piece, &is_found), PAWL_OK);
    assert_int_equal(is_found, !is_complete());
    if (piece->runs.size / 16 > runs_max) {
        piece->runs.size = runs_max * 16;
        memcpy(piece->to.byte, piece->runs.data + piece->runs.size - 16, 16);
    }
    return command;
}

static void index_complete(void)
{
    for (int i = 0; i < 100 && !is_complete(); i++)
        assert_int_equal(driver_decide(piece_find(SIZE_MAX)), PAWL_OK);
    assert_true(is_complete());
}

static void sweep(void)
{
    const struct view view = world_view(&driven);
    struct command command = {.kind = CMD_FORGET};
    struct bytes after = {NULL, 0};
    assert_int_equal(
        wf_expired(&view, driven.now_us, after, &driven.lasting, &command.expired, &after),
        PAWL_OK);
    assert_int_equal(driver_decide(command), PAWL_OK);
}

static void retain(const char *space, const char *definition, uint64_t keep_s)
{
    const struct msg_retention rule = {.namespace_name = bytes_string(space),
                                       .definition = bytes_string(definition),
                                       .keep_s = keep_s};
    assert_int_equal(driver_decide((struct command){.kind = CMD_RETAIN, .retention = rule}),
                     PAWL_OK);
}

static void rules_apply(struct meter *meter)
{
    const struct view view = meter_view(meter);
    struct command command = {.kind = CMD_RETAIN_ENDED};
    for (int i = 0; i < 100; i++) {
        assert_int_equal(wf_ended(&view, &driven.lasting, &command.ended), PAWL_OK);
        if (command.ended.namespace_name.size == 0)
            return;
        assert_int_equal(driver_decide(command), PAWL_OK);
    }
    fail_msg("the rules do not come into force");
}

static size_t table_count(enum row_table table)
{
    size_t count = 0;
    for (size_t i = 0; i < driven.shelf.count; i++)
        count += driven.shelf.row[i].table == table;
    return count;
}

/* ---- the same answers ---- */

static void condition_draw(struct buffer *out, int depth)
{
    static const char *const conditions[] = {"status = running",
                                             "status = waiting",
                                             "status = completed",
                                             "status = faulted",
                                             "status = paused",
                                             "status = cancelled",
                                             "status != running",
                                             "definition = done",
                                             "definition = late",
                                             "definition = rest",
                                             "definition = d*",
                                             "definition != idle",
                                             "version = \"2.0.0\"",
                                             "total > 2",
                                             "total >= 5",
                                             "total < 7",
                                             "total <= 5",
                                             "total = 3",
                                             "total > a",
                                             "@workflowId = w3",
                                             "@startedAt > 4s ago",
                                             "@startedAt < 4s ago",
                                             "@finishedAt > 4s ago",
                                             "@assignedAt < 1s ago",
                                             "@unsettled = true"};
    static const char *const joints[] = {" and ", " and ", " or ", " and not "};
    const char *text = DRAW(conditions);
    if (depth == 0 || world_random(&driven) % 4 == 0) {
        buffer_append(out, text, strlen(text));
        return;
    }

    text = DRAW(joints);
    buffer_append(out, "(", 1);
    condition_draw(out, depth - 1);
    buffer_append(out, text, strlen(text));
    condition_draw(out, depth - 1);
    buffer_append(out, ")", 1);
}

/* `not not` hides the conditions from all indexes. Returns the number of runs found. */
static size_t query_compare(uint64_t seed)
{
    static const char *const asked[] = {"test", "test", "other", ""};
    static const char hiding[] = "not not ";
    struct buffer text = {.limit = 0}, found = {.limit = 0}, wanted = {.limit = 0};
    buffer_append(&text, hiding, sizeof hiding - 1);
    condition_draw(&text, 2);
    struct msg_list list = {.namespace_name = bytes_string(DRAW(asked)),
                            .query = buffer_bytes(&text),
                            .asked_us = driven.now_us};
    find_all(&(struct meter){.hides_index = true}, list, false, &wanted);

    list.query = bytes_of(text.data + sizeof hiding - 1, text.size - (sizeof hiding - 1));
    list.limit = 1 + (uint32_t)(world_random(&driven) % 20);
    find_all(&(struct meter){0}, list, world_random(&driven) % 4 == 0, &found);
    if (!bytes_equal(buffer_bytes(&found), buffer_bytes(&wanted)))
        fail_msg("seed %u: %.*s: %zu runs instead of %zu", (unsigned)seed, (int)list.query.size,
                 (const char *)list.query.data, found.size / 36, wanted.size / 36);

    const size_t count = found.size / 36;
    buffer_done(&text);
    buffer_done(&found);
    buffer_done(&wanted);
    return count;
}

/* Many operations are rejected, because the run is in another state. */
static void operation_draw(uint32_t accepted[CONTROL_FORK + 1])
{
    static const uint8_t conflicts[] = {ON_CONFLICT_FAIL, ON_CONFLICT_TERMINATE, ON_CONFLICT_QUEUE};
    static const uint8_t acts[] = {CONTROL_CANCEL, CONTROL_TERMINATE, CONTROL_PAUSE,
                                   CONTROL_RESUME, CONTROL_RETRY,     CONTROL_RETRY,
                                   CONTROL_DELETE, CONTROL_MIGRATE,   CONTROL_FORK};
    const char *space = DRAW(spaces);
    const uint64_t kind = world_random(&driven) % 10;
    char id[8];
    snprintf(id, sizeof id, "w%u", (unsigned)(world_random(&driven) % 12));

    if (kind < 4) {
        const char *definition = DRAW(definitions).name;
        const uint8_t on_conflict = DRAW(conflicts);
        (void)try_start(space, definition, id, (int64_t)(world_random(&driven) % 10), on_conflict);
    } else if (kind < 9) {
        struct msg_control control = {.namespace_name = bytes_string(space),
                                      .workflow_id = bytes_string(id),
                                      .act = DRAW(acts)};
        if (control.act == CONTROL_MIGRATE)
            control.version = BYTES_LITERAL("2.0.0");
        if (control.act == CONTROL_FORK)
            control.task = BYTES_LITERAL("a");
        accepted[control.act] +=
            driver_decide((struct command){.kind = CMD_CONTROL, .control = control}) == PAWL_OK;
    } else {
        driver_advance_ms(1000);
        sweep();
    }
}

/* Leaves the rows as a cluster without the run index has stored them. */
static void index_remove(void)
{
    const struct shelf *shelf = &driven.shelf;
    struct row_write *writes = arena_array(&driven.lasting, shelf->count + 1, sizeof *writes);
    size_t count = 0;
    for (const struct shelf_row *row = shelf->row; row < shelf->row + shelf->count; row++)
        if (row->table == TABLE_SEARCH &&
            (memmem(row->key.data, row->key.size, "\0@d", 4) != NULL ||
             memmem(row->key.data, row->key.size, "\0@p", 4) != NULL))
            writes[count++] = (struct row_write){.table = TABLE_SEARCH,
                                                 .is_deleted = true,
                                                 .key = arena_copy(&driven.lasting, row->key)};

    const bool is_checked = driven.is_checked_inside;
    driven.is_checked_inside = false;
    world_adopt(&driven, &(struct decision){.writes = writes, .write_count = count});
    driven.is_checked_inside = is_checked;

    struct search_since since;
    struct bytes row;
    if (!world_get(&driven, TABLE_META, META_SEARCH_SINCE, &row))
        return;
    assert_true(search_since_read(row, &since));
    since.has_run_index = false;
    world_put(&driven, TABLE_META, META_SEARCH_SINCE, search_since_pack(&driven.lasting, since));
}

/* The cluster is upgraded at some point. From then on, each piece is decided some operations after
 * its scan, and some are lost or decided twice, as after a change of leader. */
static void history_play(uint64_t seed, uint32_t accepted[CONTROL_FORK + 1], size_t *found_count)
{
    enum { OPERATIONS = 300 };
    const int upgrade_at = (int)(seed % 4) * 50;
    struct command piece = {.kind = CMD_INDEX};
    driven.random = random_mix(seed);
    deploy_all();
    retain("other", "", 10);

    for (int i = 0; i < OPERATIONS; i++) {
        if (i == upgrade_at)
            index_remove();
        operation_draw(accepted);
        if (i >= upgrade_at && world_random(&driven) % 4 == 0)
            assert_int_equal(driver_decide(piece), PAWL_OK);
        if (i >= upgrade_at && world_random(&driven) % 4 == 0)
            piece = piece_find(5);
        if (i == OPERATIONS - 50)
            index_complete();

        const struct view view = world_view(&driven);
        wf_check_index(&view);
        *found_count += query_compare(seed);
    }
}

static void test_queries_find_what_a_scan_finds_at_every_stage(void **state)
{
    uint32_t accepted[CONTROL_FORK + 1] = {0};
    size_t found_count = 0;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        assert_int_equal(driver_setup(state), 0);
        history_play(seed, accepted, &found_count);
        assert_int_equal(driver_teardown(state), 0);
    }
    assert_true(found_count > 1000);
    assert_true(accepted[CONTROL_RETRY] > 0 && accepted[CONTROL_DELETE] > 0);
    assert_true(accepted[CONTROL_MIGRATE] > 0 && accepted[CONTROL_FORK] > 0);
}

static void test_queries_scan_until_older_runs_are_indexed(void **state)
{
    (void)state;
    deploy_all();
    start("test", "done", "a", 1);
    start("test", "idle", "b", 1);
    index_remove();
    assert_int_equal(table_count(TABLE_SEARCH), 2); /* those of the attribute */
    assert_true(scans("definition = done"));

    start("test", "done", "c", 1);
    assert_true(scans("definition = done"));
    index_complete();
    assert_int_equal(table_count(TABLE_SEARCH), 3 * 3);
    assert_false(scans("definition = done"));
    assert_false(scans("status in (running, waiting, completed)"));
    assert_true(scans("version = \"1.0.0\""));
}

static void test_a_new_cluster_needs_no_backfill(void **state)
{
    (void)state;
    assert_true(is_complete());
    deploy_all();
    start("test", "done", "a", 1);
    assert_true(is_complete());
}

static void test_a_piece_is_bounded(void **state)
{
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false;
    /* Version 12 has finished one run more than a piece holds. */
    old_rows_load(&driven, "unindexed-runs");
    const size_t write_counts[] = {1, 1 + 2 * INDEX_PIECE_RUNS_MAX, 1 + 2};
    for (size_t i = 0; i < COUNT_OF(write_counts); i++) {
        assert_false(is_complete());
        assert_int_equal(driver_decide(piece_find(SIZE_MAX)), PAWL_OK);
        assert_int_equal(driven.decision.write_count, write_counts[i]);
    }
    assert_true(is_complete());
}

/* The ranges of the definitions have different lengths, and each needs several pieces. */
static void test_rules_for_some_definitions_reach_all_of_their_runs(void **state)
{
    enum { ROUNDS = 300 };
    (void)state;
    driven.misses_rows = driven.is_checked_inside = false;
    deploy_all();
    for (int i = 0; i < ROUNDS; i++) {
        start("test", "done", "", i);
        start("test", "done", "", i);
        start("test", "rest", "", i);
    }
    start("other", "done", "", 0);
    start("test", "idle", "", 0);
    start("test", "late", "", 0);
    driver_advance_ms(3000);

    retain("test", "done", 100);
    retain("test", "idle", 100);
    retain("test", "rest", 100);
    retain("test", "late", 0);
    rules_apply(&(struct meter){0});
    assert_int_equal(table_count(TABLE_EXPIRY), 3 * ROUNDS);
}

/* ---- the checker ---- */

static bool does_check_fail(struct id128 run)
{
    int status;
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        const struct view view = world_view(&driven);
        (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        (void)signal(SIGABRT, SIG_DFL);
        (void)close(STDERR_FILENO);
        wf_check(driven.engine, &view, run);
        wf_check_index(&view);
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    return !WIFEXITED(status) || WEXITSTATUS(status) != 0;
}

static void test_the_checker_finds_a_missing_row_and_a_wrong_one(void **state)
{
    const struct bytes space = BYTES_LITERAL("test");
    struct arena *arena = &driven.lasting;
    (void)state;
    deploy_all();
    start("test", "idle", "w", 1);
    const struct id128 run = world_run(&driven, "test", "w"), absent = world_id(7);
    const struct {
        struct bytes key;
        bool is_missing;
    } faults[] = {
        {key_run_phase(arena, space, RUN_PHASE_OPEN, &run), true},
        {key_run_definition(arena, space, BYTES_LITERAL("idle"), &run), true},
        {key_run_phase(arena, space, RUN_PHASE_FINISHED, &run), false},
        {key_run_phase(arena, BYTES_LITERAL("other"), RUN_PHASE_OPEN, &run), false},
        {key_run_definition(arena, space, BYTES_LITERAL("done"), &run), false},
        {key_run_phase(arena, space, RUN_PHASE_OPEN, &absent), false},
    };

    for (size_t i = 0; i < COUNT_OF(faults); i++) {
        struct row_write write = {
            .table = TABLE_SEARCH, .key = faults[i].key, .is_deleted = faults[i].is_missing};
        shelf_write(&driven.shelf, &write);
        assert_true(does_check_fail(run));
        write.is_deleted = !write.is_deleted;
        shelf_write(&driven.shelf, &write);
    }
    assert_false(does_check_fail(run));
}

/* ---- the cost ---- */

/* The requests of the overview, the search page, a definition's pages, and the bulk dialogs. */
static const char *const namespace_queries[] = {
    "",
    "status in (running, waiting, paused)",
    "status = waiting",
    "status = completed",
    "status = faulted and @startedAt > 1d ago",
    "status in (cancelled, terminated)",
    "@pendingCompensations = true",
    "@unsettled = true and @unknownOutcomes = true",
    "@assignedAt < 1h ago",
    "@postponed = true",
    "@task = a",
};
static const char *const definition_queries[] = {
    "definition = rest",
    "definition = rest and version = \"1.0.0\"",
    "definition = rest and version = \"1.0.0\" and status in (running, waiting, paused, faulted)",
    "definition = rest and version = \"1.0.0\" and @task = a",
    "definition = rest and status in (completed, faulted) and @finishedAt > 1d ago",
    "definition = rest and (status = faulted or incident = true)",
    "total > 100 and total < 103",
    "total <= 103 and version = \"1.0.0\" and total >= 100",
};

struct costs {
    size_t count;
    struct {
        const char *what;
        size_t row_count;
    } of[64];
};

static void cost_add(struct costs *costs, const char *what, const struct meter *meter)
{
    assert(costs->count < COUNT_OF(costs->of));
    costs->of[costs->count].what = what;
    costs->of[costs->count++].row_count = meter->row_count;
}

static void query_measure(struct costs *costs, const char *space, const char *query)
{
    for (int is_count = 0; is_count < 2; is_count++) {
        struct meter meter = {0};
        const struct msg_list list = {.namespace_name = bytes_string(space),
                                      .query = bytes_string(query),
                                      .is_count = is_count,
                                      .has_details = true,
                                      .asked_us = driven.now_us};
        const struct bytes answer = ask(&meter, &list, &driven.lasting);
        assert_int_equal(value_map_string(answer, BYTES_LITERAL("next")).size, 0);
        cost_add(costs, query, &meter);
    }
}

static void batch_measure(struct costs *costs, const char *space, const char *query)
{
    const struct batch_row row = {
        .asked = {.namespace_name = bytes_string(space), .query = bytes_string(query)},
        .begun_us = driven.now_us};
    const struct batch_progress progress = {.next = run_id_bound(driven.now_us, 0xff)};
    struct meter meter = {0};
    const struct view view = meter_view(&meter);
    uint64_t left;
    bool are_more;
    assert_int_equal(
        wf_batch_left(driven.engine, &view, &row, &progress, &driven.lasting, &left, &are_more),
        PAWL_OK);
    assert_true(left > 0 && !are_more);
    cost_add(costs, "a batch", &meter);
}

static void rule_measure(struct costs *costs, const char *space, const char *definition)
{
    struct meter meter = {0};
    const size_t earlier_count = table_count(TABLE_EXPIRY);
    retain(space, definition, 100);
    rules_apply(&meter);
    assert_true(table_count(TABLE_EXPIRY) > earlier_count);
    cost_add(costs, "a retention rule", &meter);
}

/* `other` has 20 runs, and so has the definition `rest` in `test`. The unrelated runs lie between
 * them: open, assigned and finished ones, with totals on both sides of the range. */
static void costs_measure(int unrelated_per_run, struct costs *costs)
{
    static const char *const unrelated[] = {"done", "idle", "done", "busy"};
    driven.misses_rows = driven.is_checked_inside = false;
    deploy_all();
    for (int i = 0; i < 20; i++) {
        start("other", definitions[i % 4].name, "", 100 + i);
        start("test", "rest", "", 100 + i);
        for (int k = 0; k < unrelated_per_run; k++)
            start("test", unrelated[k % 4], "", k % 2 == 0 ? -k : 1000 + k);
        if (i == 9)
            driver_advance_ms(3000);
    }

    for (size_t i = 0; i < COUNT_OF(namespace_queries); i++)
        query_measure(costs, "other", namespace_queries[i]);
    for (size_t i = 0; i < COUNT_OF(definition_queries); i++)
        query_measure(costs, "test", definition_queries[i]);
    batch_measure(costs, "other", "");
    batch_measure(costs, "test", "definition = rest and status = waiting");
    rule_measure(costs, "other", "");
    rule_measure(costs, "test", "rest");
}

static void test_ten_times_as_many_unrelated_runs_cost_at_most_half_more(void **state)
{
    struct costs few = {0}, many = {0};
    assert_int_equal(driver_setup(state), 0);
    costs_measure(16, &few);
    assert_int_equal(driver_teardown(state), 0);
    assert_int_equal(driver_setup(state), 0);
    costs_measure(160, &many);
    assert_int_equal(driver_teardown(state), 0);

    for (size_t i = 0; i < few.count; i++)
        if (2 * many.of[i].row_count > 3 * few.of[i].row_count)
            fail_msg("'%s' reads %zu rows instead of %zu", few.of[i].what, many.of[i].row_count,
                     few.of[i].row_count);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, driver_setup, driver_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_queries_find_what_a_scan_finds_at_every_stage),
        TEST(test_queries_scan_until_older_runs_are_indexed),
        TEST(test_a_new_cluster_needs_no_backfill),
        TEST(test_a_piece_is_bounded),
        TEST(test_rules_for_some_definitions_reach_all_of_their_runs),
        TEST(test_the_checker_finds_a_missing_row_and_a_wrong_one),
        cmocka_unit_test(test_ten_times_as_many_unrelated_runs_cost_at_most_half_more),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
