/* Human tasks and detached steps in random definitions, which end in every possible way: by a
 * decision, a timeout, a losing branch, an operator's command, deletion or retention.
 *
 * A model follows the history alone. After each command, every user's inbox must list exactly the
 * model's open tasks, and finally no row of any run may remain.
 *
 *   workflow_human_random_test [SEED_COUNT [FIRST_SEED]] */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/workflow/support/inbox.h"
#include "tests/workflow/support/world.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"

enum { ACTIONS = 60, RUNS_MAX = 256, TASKS_MAX = 2048, NAMES_MAX = 512, USERS = 4 };
enum { SECOND_US = 1000000, DEPTH_MAX = 3 };

struct opened {
    struct bytes id, key;
    struct id128 run;
    uint32_t step;
    bool is_open, is_decided;
};

static struct {
    struct world world;
    uint64_t seed, shape;
    unsigned name_count;
    struct id128 runs[RUNS_MAX];
    size_t run_count, task_count;
    struct opened tasks[TASKS_MAX];
    struct credential_row users[USERS];
} test;

/* How often each cause has closed an open task. */
static uint64_t closed_by_act[CONTROL_FORK + 1], closed_by_command[CMD_TASK + 1], finished_by_key;

static const struct bytes space = BYTES_INITIAL("test");
/* A candidate by name and by two groups, by one group, an excluded administrator, and no one. */
static const bool is_candidate[USERS] = {true, true, false, false};

static void require(bool holds, const char *what)
{
    if (holds)
        return;
    printf("seed %llu: %s (last message: %s)\n", (unsigned long long)test.seed, what,
           test.world.decision.diag.text);
    exit(1);
}

static uint64_t draw(uint64_t below)
{
    return world_random(&test.world) % below;
}

/* ---- definitions ---- */

static void put(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static void task_write(struct buffer *out, unsigned depth, bool is_child, bool is_changed);

static void list_write(struct buffer *out, unsigned depth, bool is_child, bool is_changed)
{
    put(out, "[");
    task_write(out, depth + 1, is_child, is_changed);
    put(out, ",");
    task_write(out, depth + 1, is_child, is_changed);
    put(out, "]");
}

static void task_write(struct buffer *out, unsigned depth, bool is_child, bool is_changed)
{
    static const struct {
        const char *before, *after; /* around a list of tasks, if `after` is not NULL */
    } shapes[] = {
        {"call: work", NULL},
        {"run: {workflow: {namespace: test, name: child, version: '1.0.0'}}", NULL},
        {"do: ", ""},
        {"fork: {compete: true, branches: ", "}"},
        {"fork: {branches: ", "}"},
        {"try: ", ", catch: {retry: {delay: PT1S, limit: {attempt: {count: 1}}}}"},
        {"try: ", ", catch: {}, metadata: {pawl: {onFault: pause}}"},
        {"for: {in: [1, 2, 3]}, metadata: {pawl: {concurrency: 2}}, do: ", ""},
    };
    char name[32];
    const uint64_t kind = draw(depth == DEPTH_MAX ? 2 : 8);
    const bool is_human = draw(depth == DEPTH_MAX ? 3 : 5) < 2 || (kind == 1 && is_child);
    const bool is_retitled = draw(2) == 0 && is_changed;
    (void)snprintf(name, sizeof name, "{t%u: {", test.name_count++);
    put(out, name);
    if (is_human) {
        put(out, "call: pawl.human, with: {users: [ada], groups: [a, b], except: [root], ");
        put(out, is_retitled ? "title: new" : "title: old");
        put(out, ", form: {type: 'null'}}");
    } else {
        put(out, shapes[kind].before);
    }
    if (!is_human && shapes[kind].after != NULL) {
        list_write(out, depth, is_child, is_changed);
        put(out, shapes[kind].after);
    }
    put(out, draw(4) == 0 ? ", timeout: {after: PT5S}}}" : "}}");
}

/* ---- the model ---- */

static void event_follow(const struct command *command, struct id128 run,
                         const struct journal_event *event)
{
    const bool is_step_over = event->kind == EV_STEP_COMPLETED || event->kind == EV_STEP_SKIPPED ||
                              event->kind == EV_STEP_ABANDONED;
    for (struct opened *task = test.tasks; task < test.tasks + test.task_count; task++) {
        if (!is_step_over || !task->is_open || task->step != event->step ||
            !id128_equal(task->run, run))
            continue;
        task->is_open = false;
        task->is_decided = event->kind == EV_STEP_COMPLETED;
        require(!task->is_decided ||
                    (command->kind == CMD_TASK && bytes_equal(command->task.id, task->id) &&
                     bytes_equal(event->by, test.world.by->name)),
                "a task is completed without its decision");
        closed_by_command[command->kind]++;
        closed_by_act[command->kind == CMD_CONTROL ? command->control.act : 0]++;
    }
    if (event->kind != EV_HUMAN_TASK_OPENED)
        return;
    char key[256];
    require(test.task_count < TASKS_MAX, "too many tasks");
    (void)snprintf(key, sizeof key, "%.36s%.*s/0", event->detail.data, TEXT_OF(event->task));
    test.tasks[test.task_count++] =
        (struct opened){.id = arena_copy(&test.world.lasting, event->detail),
                        .key = arena_copy(&test.world.lasting, bytes_string(key)),
                        .run = run,
                        .step = event->step,
                        .is_open = true};
}

static void record_follow(const struct command *command, struct bytes value)
{
    struct journal_record record;
    require(journal_record_read(value, &test.world.lasting, &record) == PAWL_OK, "a bad record");
    const struct journal_event *events = record.events.elements;
    if (events->kind == EV_WORKFLOW_STARTED) {
        require(test.run_count < RUNS_MAX, "too many runs");
        test.runs[test.run_count++] = record.run;
    }
    for (size_t i = 0; i < record.events.count && !record.is_past; i++)
        event_follow(command, record.run, &events[i]);
}

static bool is_open(struct bytes id)
{
    for (size_t i = 0; i < test.task_count; i++)
        if (test.tasks[i].is_open && bytes_equal(test.tasks[i].id, id))
            return true;
    return false;
}

/* Returns the number of tasks in all pages of a user's inbox. */
static size_t inbox_count(const struct credential_row *user)
{
    const struct view view = world_view(&test.world);
    struct arena arena = {0};
    struct msg_tasks asked = {.namespace_name = space, .limit = 3, .viewer = task_viewer_of(user)};
    size_t count = 0;
    do {
        struct bytes page, task;
        require(wf_query(test.world.engine, &view, REQUEST_TASKS,
                         codec_encode_in(&arena, &schema_tasks, &asked), &arena, &page, NULL,
                         NULL) == PAWL_OK,
                "an inbox cannot be read");
        struct node_elements tasks = node_elements_of(value_map_part(page, BYTES_LITERAL("tasks")));
        for (; node_element_next(&tasks, &task); count++)
            require(is_open(value_map_string(task, BYTES_LITERAL("id"))),
                    "a closed task is listed");
        asked.after = value_map_string(page, BYTES_LITERAL("next"));
    } while (asked.after.size > 0);
    arena_done(&arena);
    return count;
}

static enum pawl_error decide(struct command command)
{
    struct world *world = &test.world;
    const struct view view = world_view(world);
    const size_t user = draw(USERS);
    size_t open_count = 0;
    command.request = world_id(world->index + 100);
    if (command.kind == CMD_CONTROL && command.control.act == CONTROL_FORK)
        world_past(world, &command);
    const struct decision *decision = world_decide(world, &command);
    require(decision->rejection != PAWL_E_INTERNAL && decision->rejection != PAWL_E_CORRUPT,
            "an internal error");
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL && !decision->writes[i].is_deleted)
            record_follow(&command, decision->writes[i].value);
    for (size_t i = 0; i < test.task_count; i++)
        open_count += test.tasks[i].is_open;
    require(inbox_orphan_count(&view, "test") == 0, "an inbox row has no open task");
    require(inbox_count(&test.users[user]) == (is_candidate[user] ? open_count : 0),
            "an inbox differs from the open tasks");
    const struct shelf_row *ready = world_first(world, TABLE_READY); /* pawl.human sorts first */
    require(ready == NULL || bytes_have_prefix(ready->key, BYTES_LITERAL("test\0work")),
            "a task waits for a worker");
    return decision->rejection;
}

/* ---- actions ---- */

static void time_pass(uint64_t us)
{
    struct world *world = &test.world;
    const uint64_t end_us = world->now_us + us;
    const struct shelf_row *timer;
    while ((timer = world_first(world, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= end_us) {
        if (timer_key_due_us(timer->key) > world->now_us)
            world->now_us = timer_key_due_us(timer->key);
        require(decide((struct command){.kind = CMD_TIMER_FIRE,
                                        .timer_key = arena_copy(&world->lasting, timer->key)}) ==
                    PAWL_OK,
                "a timer is rejected");
    }
    world->now_us = end_us;
}

static size_t recent(size_t count)
{
    return count - 1 - draw(count < 5 ? count : 5);
}

static void task_decide(void)
{
    const struct opened before = test.tasks[recent(test.task_count)];
    const size_t user = draw(2) == 0 ? 0 : draw(USERS);
    const bool is_valid = draw(5) > 0;
    const struct msg_task_act act = {.namespace_name = space,
                                     .id = before.id,
                                     .act = TASK_COMPLETE,
                                     .data = is_valid ? value_null : value_empty_map};
    require(decide((struct command){.kind = CMD_FINISH,
                                    .finish = {.namespace_name = space,
                                               .key = before.key,
                                               .outcome = REPORT_COMPLETED}}) != PAWL_OK,
            "a task is completed by its key");
    const enum pawl_error expected = user == 3 || !(before.is_open || before.is_decided)
                                         ? PAWL_E_NOT_FOUND
                                     : user == 2         ? PAWL_E_FORBIDDEN
                                     : before.is_decided ? PAWL_E_CONFLICT
                                     : is_valid          ? PAWL_OK
                                                         : PAWL_E_INVALID;
    test.world.by = &test.users[user];
    const enum pawl_error error =
        decide((struct command){.kind = CMD_TASK, .verb = VERB_WORK, .task = act});
    test.world.by = NULL;
    /* The decisions of a deleted run are gone. */
    require(error == expected || (before.is_decided && error == PAWL_E_NOT_FOUND),
            "a decision gets the wrong answer");
    require(is_open(before.id) == (before.is_open && error != PAWL_OK), "a wrong task state");
}

static void step_detach_or_finish(void)
{
    const struct world_handout out = test.world.handouts[recent(test.world.handout_count)];
    require(bytes_equal(out.handout.type, BYTES_LITERAL("work")), "a task is dispatched");
    (void)decide((struct command){.kind = CMD_STEP_REPORT,
                                  .session = out.session,
                                  .report = {.run = out.handout.run,
                                             .step = out.handout.step,
                                             .fence = out.handout.fence,
                                             .outcome = REPORT_DETACHED}});
    const struct msg_finish finish = {.namespace_name = space,
                                      .key = out.handout.idempotency_key,
                                      .outcome = draw(3) == 0 ? REPORT_FAILED : REPORT_COMPLETED};
    if (draw(2) == 0)
        finished_by_key +=
            decide((struct command){.kind = CMD_FINISH, .finish = finish}) == PAWL_OK;
}

static enum pawl_error control_send(struct msg_control control)
{
    control.namespace_name = space;
    return decide((struct command){.kind = CMD_CONTROL, .control = control});
}

static void operator_act(void)
{
    static const uint8_t acts[] = {
        CONTROL_CANCEL,  CONTROL_TERMINATE, CONTROL_PAUSE, CONTROL_RESUME,
        CONTROL_RESUME,  CONTROL_RETRY,     CONTROL_RETRY, CONTROL_SKIP,
        CONTROL_SKIP,    CONTROL_DELETE,    CONTROL_MOVE,  CONTROL_MOVE,
        CONTROL_MIGRATE, CONTROL_MIGRATE,   CONTROL_FORK,  CONTROL_FORK};
    struct msg_control control = {.run = test.runs[draw(test.run_count)],
                                  .act = acts[draw(sizeof acts)]};
    const bool needs_task = control.act == CONTROL_MOVE || control.act == CONTROL_FORK;
    char task[16], id[32];
    (void)snprintf(id, sizeof id, "fork-%llu", (unsigned long long)test.world.index);
    for (int tries = 0; tries < 4; tries++) {
        (void)snprintf(task, sizeof task, "t%u", (unsigned)draw(test.name_count));
        control.task =
            bytes_string(needs_task || (control.act == CONTROL_SKIP && tries) ? task : "");
        if (control.act == CONTROL_MOVE || (control.act == CONTROL_MIGRATE && tries > 0))
            control.input = value_empty_map;
        if (control.act == CONTROL_MIGRATE)
            control.version = bytes_string(tries < 3 ? "2.0.0" : "1.0.0");
        if (control.act == CONTROL_FORK)
            control.new_id = bytes_string(id);
        if (control_send(control) == PAWL_OK)
            return;
    }
}

/* ---- one seed ---- */

/* Both versions of `main` have the same shape. */
static void deploy(const char *name, const char *version)
{
    struct buffer text = {0};
    const bool is_child = strcmp(name, "child") == 0;
    test.world.random = test.shape + is_child;
    test.name_count = 0;
    put(&text, "{document: {dsl: '1.0.3', namespace: test, name: ");
    put(&text, name);
    put(&text, ", version: '");
    put(&text, version);
    put(&text, "', metadata: {pawl: {defaults: standard}}}, do: "); /* a try can repeat a child */
    list_write(&text, is_child ? 1 : 0, is_child, version[0] == '2');
    put(&text, "}");
    require(decide((struct command){.kind = CMD_DEPLOY,
                                    .deploy = {.source = buffer_bytes(&text)}}) == PAWL_OK,
            "a definition is rejected");
    buffer_done(&text);
}

static void seed_begin(uint64_t seed)
{
    static struct bytes groups[] = {BYTES_INITIAL("c"), BYTES_INITIAL("a"), BYTES_INITIAL("b")};
    static const struct {
        const char *name, *rights;
        struct list groups;
    } users[USERS] = {{"ada", "work", {groups, 3}},
                      {"bob", "work", {groups + 2, 1}},
                      {"root", "admin", {NULL, 0}},
                      {"sam", "work", {groups, 1}}};
    struct world *world = &test.world;
    world_init(world);
    engine_skip_lint(world->engine); /* a stored version can be any generated one */
    world->misses_rows = seed % 4 == 0;
    test.seed = seed;
    test.shape = seed * 0xd1342543de82ef95u;
    test.run_count = test.task_count = 0;
    for (size_t i = 0; i < USERS; i++) {
        test.users[i] = (struct credential_row){.name = bytes_string(users[i].name),
                                                .kind = CREDENTIAL_PERSON,
                                                .groups = users[i].groups};
        require(rights_parse(users[i].rights, space, &world->lasting, &test.users[i].rights,
                             NULL) == PAWL_OK,
                "bad permissions");
    }
    const struct bytes type = world_type(&world->lasting, "test", "work");
    require(dispatch_session_put(world->dispatch, world_id(1), &type, 1, 1000) == PAWL_OK,
            "memory");
    deploy("child", "1.0.0");
    deploy("main", "1.0.0");
    deploy("main", "2.0.0");
    const struct msg_retention rule = {.namespace_name = space, .keep_s = 3600};
    const struct msg_start start = {.namespace_name = space,
                                    .definition = BYTES_LITERAL("main"),
                                    .version = BYTES_LITERAL("1.0.0")};
    require(decide((struct command){.kind = CMD_RETAIN, .retention = rule}) == PAWL_OK &&
                decide((struct command){.kind = CMD_START, .start = start}) == PAWL_OK,
            "the start is rejected");
}

/* Retention keeps these runs. One that its parent still needs is deleted by a later call. */
static void unsettled_delete(void)
{
    for (size_t i = 0; i < test.world.shelf.count; i++) {
        const struct shelf_row *stored = &test.world.shelf.row[i];
        struct msg_control control = {.act = CONTROL_DELETE};
        struct run_row row;
        if (stored->table != TABLE_INSTANCE)
            continue;
        require(run_row_read(stored->value, &test.world.lasting, &row) == PAWL_OK,
                "a header cannot be read");
        memcpy(control.run.byte, stored->key.data, sizeof control.run.byte);
        if (run_concerns(&row) != 0)
            (void)control_send(control);
    }
}

static void seed_end(void)
{
    static const enum row_table tables[] = {TABLE_INSTANCE, TABLE_STEP, TABLE_TAKEN, TABLE_HANDOUT,
                                            TABLE_VALUE};
    for (size_t i = 0; i < test.run_count; i++) {
        (void)control_send((struct msg_control){.run = test.runs[i], .act = CONTROL_TERMINATE});
        time_pass(0);
    }
    time_pass((uint64_t)30 * 86400 * SECOND_US);
    for (size_t count = 1; count > 0;) {
        unsettled_delete();
        const struct view view = world_view(&test.world);
        struct command forget = {.kind = CMD_FORGET};
        struct bytes after = {NULL, 0};
        require(wf_expired(&view, test.world.now_us, after, &test.world.lasting, &forget.expired,
                           &after) == PAWL_OK,
                "the expired runs cannot be read");
        count = forget.expired.runs.count;
        require(count == 0 || decide(forget) == PAWL_OK, "retention is rejected");
        time_pass((uint64_t)600 * SECOND_US); /* a child may have waited for its parent */
    }
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++) {
        char what[48];
        (void)snprintf(what, sizeof what, "a row of table %d outlasts its run", (int)tables[i]);
        require(world_first(&test.world, tables[i]) == NULL, what);
    }
    world_done(&test.world);
}

int main(int argc, char **argv)
{
    static const uint8_t closers[] = {CONTROL_CANCEL, CONTROL_TERMINATE, CONTROL_SKIP, CONTROL_MOVE,
                                      CONTROL_MIGRATE};
    const uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : 1000;
    const uint64_t first = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
    for (uint64_t seed = first; seed < first + count; seed++) {
        seed_begin(seed);
        for (uint64_t left = 1 + draw(ACTIONS); left > 0; left--) {
            const uint64_t kind = draw(10);
            if (kind < 3 && test.task_count > 0)
                task_decide();
            else if (kind < 5 && test.world.handout_count > 0)
                step_detach_or_finish();
            else if (kind < 7)
                time_pass(draw(2) * 2 * SECOND_US);
            else
                operator_act();
        }
        seed_end();
    }
    for (size_t i = 0; i < sizeof closers && count >= 100; i++)
        require(closed_by_act[closers[i]] > 0, "one of the commands never closed a task");
    require(count < 100 || (closed_by_command[CMD_TASK] > 0 && finished_by_key > 0 &&
                            closed_by_command[CMD_TIMER_FIRE] > 0),
            "no decision, no outcome or no timeout");
    printf("%llu decisions and losing branches, %llu timeouts, %llu outcomes by key\n",
           (unsigned long long)closed_by_command[CMD_TASK],
           (unsigned long long)closed_by_command[CMD_TIMER_FIRE],
           (unsigned long long)finished_by_key);
    return 0;
}
