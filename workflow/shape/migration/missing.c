#include "workflow/shape/migration/missing.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/definition/read/on_migrate.h"
#include "workflow/shape/walk.h"
#include "workflow/tasks/specs.h"

enum source { SOURCE_RUN, SOURCE_OLD, SOURCE_NEW, SOURCES };
enum {
    MISSING = PRESENCE_ABSENT | PRESENCE_PARTIAL,
    LIST_BYTES_MAX = 260, /* leaves space for the remedy in an error */
};

/* What all visits of a read have found with one source of data. */
struct read_result {
    unsigned presences, kinds;
    uint32_t origin, uncertain;
    struct bytes missing_field;
    bool is_guarded, is_stored_null;
};

struct read_site {
    struct field_read read;
    struct read_result with[SOURCES];
    const struct task *task;
    bool is_in_condition, is_test;
    struct read_site *next, *next_test;
};

/* ---- observing ---- */

static struct read_site *site_get(struct data_check *check, struct read_site **lists,
                                  const struct scope *scope, const struct field_read *read)
{
    struct read_site **at = &lists[scope->task->index];
    for (; *at != NULL && (*at)->read.site != read->site; at = &(*at)->next)
        check->shapes.work++;
    if (*at == NULL && (*at = shapes_alloc(&check->shapes, 0, sizeof **at)) != NULL)
        **at = (struct read_site){
            .read = *read, .task = scope->task, .is_in_condition = scope->is_condition};
    return *at;
}

static void old_read_note(void *user, const struct scope *scope, const struct field_read *read)
{
    struct data_check *check = user;
    if (read->use <= READ_FOR_TRUTH)
        (void)site_get(check, check->old_sites, scope, read);
}

static bool is_within(const char *path, const char *prefix)
{
    const size_t size = strlen(prefix);
    return strncmp(path, prefix, size) == 0 && strchr(".[", path[size]) != NULL;
}

static bool can_divert(struct data_check *check, const struct task *around)
{
    for (uint32_t i = around->index; i <= around->last && shapes_charge(&check->shapes, 1); i++) {
        const struct task *task = check->tasks->to->tasks[i];
        if (task->flow.kind != FLOW_CONTINUE || task->kind == &task_switch ||
            task->kind == &task_raise)
            return true;
    }
    return false;
}

/* A condition also covers the tasks after its own, if that can avoid them or supply the field. */
static bool covers(struct data_check *check, const struct read_site *test,
                   const struct read_site *site)
{
    const uint32_t index = site->task->index;
    if (!test->is_in_condition)
        return test->task == site->task;
    return (index >= test->task->index && index <= test->task->last) ||
           site->with[check->source].presences != PRESENCE_ABSENT || can_divert(check, test->task);
}

/* A test for truth is a guard only if it guards another read. Otherwise it reads a flag. */
static void guards_apply(struct data_check *check, struct read_site *site)
{
    struct read_result *found = &site->with[check->source];
    for (struct read_site *test = check->tests; test != NULL; test = test->next_test) {
        struct read_result *tested = &test->with[check->source];
        check->shapes.work++;

        /* In `.list[0].id`, the read misses `id` only because `list` is absent. */
        const bool is_below_absent =
            tested->presences == PRESENCE_ABSENT && is_within(site->read.path, test->read.path);
        const bool has_same_cause =
            is_below_absent || bytes_equal(tested->missing_field, found->missing_field);
        if (!has_same_cause || !covers(check, test, site))
            continue;
        const bool is_same_flag =
            site->read.use == READ_FOR_TRUTH && strcmp(site->read.path, test->read.path) == 0;
        if (test->read.use == READ_FOR_PRESENCE ||
            (!is_same_flag && is_within(site->read.path, test->read.path)))
            found->is_guarded = tested->is_guarded = true;
    }
}

static void read_note(void *user, const struct scope *scope, const struct field_read *read)
{
    struct data_check *check = user;
    if (read->use == READ_WITH_DEFAULT) {
        struct read_site harmless = {.read = *read, .task = scope->task};
        harmless.with[check->source] =
            (struct read_result){.presences = read->presence, .missing_field = read->field};
        guards_apply(check, &harmless);
        return;
    }
    struct read_site *site = site_get(check, check->sites, scope, read);
    if (site == NULL)
        return;
    struct read_result *found = &site->with[check->source];
    const bool is_null = read->value->kinds == KIND_NULL;
    found->presences |= read->presence;
    found->kinds |= read->value->kinds;
    found->origin = read->origin;
    found->uncertain = read->uncertain > found->uncertain ? read->uncertain : found->uncertain;
    found->is_stored_null |= is_null && read->value->origin == ORIGIN_STORED;
    if (found->missing_field.size > 0 || (read->presence == PRESENCE_CERTAIN && !is_null))
        return;
    found->missing_field = read->field;
    guards_apply(check, site);
    if (read->use != READ_FOR_VALUE && !site->is_test) {
        site->is_test = true;
        site->next_test = check->tests;
        check->tests = site;
    }
}

/* ---- seeding ---- */

static void shape_add(struct data_check *check, const struct shape **to, const struct shape *shape)
{
    if (shape == NULL || shape == &shape_never) /* only a `move` can have led there */
        shape = &shape_any;
    *to = *to != NULL ? shape_union(&check->shapes, *to, shape) : shape;
}

void data_check_seed(struct data_check *check, struct position position, struct state state)
{
    struct task_shapes *task = &check->resumed->tasks[position.task];
    struct state *const states[] = {[STAGE_ENTER] = &task->entry,
                                    [STAGE_OPEN] = &task->resumed.open,
                                    [STAGE_RESULT] = &task->resumed.result,
                                    [STAGE_LIST_END] = &task->resumed.list_end};
    shape_add(check, &states[position.stage]->data, state.data);
    shape_add(check, &states[position.stage]->context, state.context);
}

void data_check_seed_items(struct data_check *check, uint32_t loop, const struct shape *items)
{
    shape_add(check, &check->resumed->tasks[loop].resumed.items, items);
}

/* Returns the source's shapes for a task of the new version. A new task around an old one starts
 * with the data of that one. */
static const struct task_shapes *inferred_at(const struct data_check *check, uint32_t index)
{
    static const struct task_shapes unknown;
    if (check->source == SOURCE_NEW)
        return &check->to->tasks[index];
    for (uint32_t i = index; i <= check->tasks->to->tasks[index]->last; i++)
        if (i == 0 || check->tasks->back[i] != 0)
            return &check->from->tasks[check->tasks->back[i]];
    return &unknown;
}

static void inferred_seed(struct data_check *check, struct position position)
{
    const struct definition *to = check->tasks->to;
    const struct task_shapes *at = inferred_at(check, position.task);
    struct state state = at->entry;
    if (position.stage == STAGE_RESULT)
        state = at->result;
    else if (position.stage == STAGE_LIST_END)
        state =
            at->branch_end.data != NULL ? at->branch_end : (struct state){NULL, at->entry.context};
    if (position.stage != STAGE_OPEN)
        data_check_seed(check, position, state);
    bool is_open = position.stage == STAGE_OPEN || position.stage == STAGE_RESULT;
    for (const struct task *task = to->tasks[position.task];; task = to->tasks[task->owner]) {
        at = inferred_at(check, task->index);
        if (is_open && task_copies_context(task))
            state.context = at->entry.context;
        if (is_open) {
            data_check_seed(check, (struct position){task->index, STAGE_OPEN},
                            (struct state){at->input, state.context});
            data_check_seed_items(check, task->index, at->items);
        }
        if (task->index == 0)
            return;
        is_open = true;
    }
}

static void inferred_follow(struct data_check *check, enum source source,
                            const struct position *positions, size_t count)
{
    struct data_flow *version = source == SOURCE_OLD ? check->from : check->to;
    if (version->tasks[0].input == NULL) /* it is not solved yet */
        data_flow_propagate(version);
    check->source = source;
    data_flow_clear(check->resumed, version->workflow_input);
    for (size_t i = 0; i < count; i++)
        inferred_seed(check, positions[i]);
    data_flow_propagate(check->resumed);
}

/* ---- judging ---- */

/* Returns true if the task does not read the path in the old version. A task without a counterpart
 * may be any such task of the old version under another name. */
static bool is_new_read(struct data_check *check, const struct read_site *site)
{
    const struct counterparts *tasks = check->tasks;
    const uint32_t index = site->task->index, before = tasks->back[index];
    const bool is_added = index != 0 && before == 0;
    const uint32_t end = is_added ? tasks->from->task_count : before + 1;
    for (uint32_t i = is_added ? 1 : before; i < end && shapes_charge(&check->shapes, 1); i++) {
        if (is_added && tasks->there[i] != 0)
            continue;
        for (const struct read_site *old = check->old_sites[i];
             old != NULL && shapes_charge(&check->shapes, 1); old = old->next)
            if (strcmp(old->read.path, site->read.path) == 0)
                return false;
    }
    return true;
}

/* Returns true if the data comes from a new task that the run will not execute. */
static bool is_from_passed_task(const struct data_check *check, uint32_t origin)
{
    return origin > 1 && check->tasks->back[origin - 1] == 0 &&
           check->resumed->tasks[origin - 1].input == NULL;
}

/* Returns true if the new version guarantees more of the path than the source does. */
static bool is_less_certain(const struct read_site *site, enum source source)
{
    const struct read_result *fresh = &site->with[SOURCE_NEW];
    return fresh->presences != 0 && site->with[source].uncertain > fresh->uncertain;
}

/* Returns true if the new version provides the field by then, and the old one does not. */
static bool is_newly_provided(struct data_check *check, const struct read_site *site)
{
    const unsigned old = site->with[SOURCE_OLD].presences, fresh = site->with[SOURCE_NEW].presences;
    if (fresh == 0 || (fresh & PRESENCE_ABSENT) != 0)
        return false;
    if ((old & PRESENCE_ABSENT) != 0 || ((old & MISSING) != 0 && fresh < PRESENCE_OPTIONAL))
        return true;
    return old > PRESENCE_CERTAIN &&
           (is_less_certain(site, SOURCE_OLD) ||
            is_from_passed_task(check, site->with[SOURCE_NEW].origin)) &&
           is_new_read(check, site);
}

/* Returns true if the new version replaces a placeholder, such as `risk: null`, by then. */
static bool is_newly_filled(const struct read_site *site)
{
    const struct read_result *old = &site->with[SOURCE_OLD];
    return site->with[SOURCE_RUN].is_stored_null && old->presences == PRESENCE_CERTAIN &&
           old->kinds == KIND_NULL && site->with[SOURCE_NEW].kinds > KIND_NULL;
}

static bool is_unguarded(const struct read_site *site, enum source source)
{
    return site->read.use <= READ_FOR_TRUTH && !site->with[source].is_guarded;
}

static bool may_be_null(const struct read_site *site)
{
    const struct read_result *run = &site->with[SOURCE_RUN];
    return is_unguarded(site, SOURCE_RUN) &&
           (run->presences > PRESENCE_CERTAIN || run->is_stored_null);
}

static bool is_listed(struct data_check *check, struct bytes paths, const struct read_site *site)
{
    struct node_elements all = node_elements_of(paths);
    for (struct bytes path, text;
         shapes_charge(&check->shapes, 1) && node_element_next(&all, &path);)
        if (value_string(path, &text) && bytes_equal(text, bytes_string(site->read.path)))
            return true;
    return false;
}

/* Returns true if the read finds only null, where a run of the new version can have a value. */
static bool stays_empty(const struct read_site *site, enum source source)
{
    return is_unguarded(site, source) && site->with[source].kinds == KIND_NULL &&
           site->with[SOURCE_NEW].kinds > KIND_NULL;
}

static bool is_missing(struct data_check *check, const struct read_site *site, bool has_run)
{
    const struct on_migrate *added = check->tasks->to->on_migrate;
    if (added != NULL && (site->with[SOURCE_OLD].presences & MISSING) != 0) {
        if (is_listed(check, added->optional, site))
            return false;
        if (is_listed(check, added->required, site))
            return stays_empty(site, has_run ? SOURCE_RUN : SOURCE_OLD);
    }

    if (!has_run)
        return is_unguarded(site, SOURCE_OLD) && is_newly_provided(check, site);
    if (!may_be_null(site))
        return false;
    const unsigned run = site->with[SOURCE_RUN].presences, fresh = site->with[SOURCE_NEW].presences;
    if (is_less_certain(site, SOURCE_RUN) && is_less_certain(site, SOURCE_OLD))
        return true;
    if ((run & MISSING) == 0)
        return is_newly_filled(site);
    const bool is_optional = (fresh & (MISSING | PRESENCE_OPTIONAL)) != 0;
    if (is_optional && (run & PRESENCE_ABSENT) == 0)
        return false;
    return is_newly_provided(check, site) ||
           (!is_optional && site->read.use == READ_FOR_VALUE && is_new_read(check, site));
}

/* The list is short, so a long path loses its middle. Its end says which task it is. */
static struct bytes path_shorten(const struct task *task, struct pawl_diag *storage)
{
    enum { PATH_BYTES_MAX = 120, HEAD_BYTES_MAX = 40 };
    if (task->pointer.size <= PATH_BYTES_MAX)
        return task->pointer;

    int head = HEAD_BYTES_MAX;
    while (head > 0 && task->pointer.data[head] != '/')
        head--;
    snprintf(storage->text, sizeof storage->text, "%.*s/.../%.*s", head,
             (const char *)task->pointer.data, TEXT_OF(task->name));
    return utf8_cut(bytes_string(storage->text), PATH_BYTES_MAX);
}

/* Returns false if the text is full. */
static bool site_describe(const struct read_site *site, struct pawl_diag *text)
{
    const size_t size = strlen(text->text);
    struct pawl_diag path;
    const struct bytes task =
        site->task->index != 0 ? path_shorten(site->task, &path) : BYTES_LITERAL("the workflow");
    char part[LIST_BYTES_MAX];
    snprintf(part, sizeof part, "%.*s reads %s", TEXT_OF(task), site->read.path);
    const char *known = strstr(text->text, part + task.size);
    if (known != NULL && strchr(",", known[strlen(part + task.size)]) != NULL)
        return true;
    const bool fits = size + strlen(part) < LIST_BYTES_MAX;
    snprintf(text->text + size, sizeof text->text - size, "%s%s", size > 0 ? ", " : "",
             fits ? part : "and more");
    return fits;
}

/* Returns false if the run has every field, so that the versions need no analysis. */
static bool run_follow(struct data_check *check)
{
    check->source = SOURCE_RUN;
    data_flow_propagate(check->resumed);
    for (uint32_t i = 0; i < check->tasks->to->task_count; i++)
        for (const struct read_site *site = check->sites[i]; site != NULL; site = site->next)
            if (may_be_null(site))
                return true;
    return false;
}

void data_check_describe(struct data_check *check, const struct position *positions, size_t count,
                         bool has_run, struct pawl_diag *text_out)
{
    const uint32_t task_count = check->tasks->to->task_count;
    text_out->text[0] = '\0';
    if (!shapes_charge(&check->shapes, task_count))
        return;
    for (uint32_t i = 0; i < task_count; i++)
        for (struct read_site *site = check->sites[i]; site != NULL; site = site->next)
            memset(site->with, 0, sizeof site->with);
    if (has_run && !run_follow(check))
        return;
    inferred_follow(check, SOURCE_OLD, positions, count);
    inferred_follow(check, SOURCE_NEW, positions, count);
    for (uint32_t i = 0; i < task_count && !check->shapes.is_exhausted; i++)
        for (const struct read_site *site = check->sites[i]; site != NULL; site = site->next)
            if (is_missing(check, site, has_run) && !site_describe(site, text_out))
                return;
}

enum pawl_error data_check_init(struct data_check *check, const struct counterparts *tasks,
                                struct arena *arena)
{
    *check = (struct data_check){.tasks = tasks};
    shapes_init(&check->shapes, arena);
    check->sites = arena_array(arena, tasks->to->task_count, sizeof *check->sites);
    check->old_sites = arena_array(arena, tasks->from->task_count, sizeof *check->old_sites);
    check->from = data_flow_new(tasks->from, &check->shapes);
    check->to = data_flow_new(tasks->to, &check->shapes);
    check->resumed = data_flow_new(tasks->to, &check->shapes);
    if (check->sites == NULL || check->old_sites == NULL || check->from == NULL ||
        check->to == NULL || check->resumed == NULL)
        return PAWL_E_NO_MEMORY;
    check->from->observe_read = old_read_note;
    check->resumed->observe_read = read_note;
    check->from->user = check->resumed->user = check;
    return PAWL_OK;
}
