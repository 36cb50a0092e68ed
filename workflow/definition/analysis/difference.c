#include "workflow/definition/analysis/difference.h"

#include <string.h>

#include "proto/memory/arena_try.h"
#include "proto/value/counted.h"
#include "workflow/definition/analysis/counterpart.h"
#include "workflow/definition/read/node.h"

struct difference {
    struct counterparts tasks;
    migration_check check;
    void *user;
    struct arena *arena;
    struct buffer *out;
    struct buffer list; /* the elements of the one that is being made */
    uint32_t count;     /* of them */
};

/* ---- what is in a task itself ---- */

/* What holds tasks is compared task by task. */
static bool holds_tasks(struct bytes key)
{
    return bytes_equal(key, BYTES_LITERAL("do")) || bytes_equal(key, BYTES_LITERAL("try")) ||
           bytes_equal(key, BYTES_LITERAL("branches"));
}

static bool is_same(struct bytes a, struct bytes b)
{
    struct node_pairs pairs = node_pairs_of(a);
    struct node_pair pair;
    struct bytes other;
    if (value_kind_of(a) != VALUE_MAP || value_kind_of(b) != VALUE_MAP)
        return value_equal(a, b);
    uint32_t count = pairs.left;
    while (node_pair_next(&pairs, &pair)) {
        if (!value_map_get(b, pair.key, &other))
            return false;
        if (!holds_tasks(pair.key) && !is_same(pair.value, other))
            return false;
    }
    return count == node_pairs_of(b).left;
}

/* The same `document` but for its version, which always differs. */
static bool is_same_head(struct bytes a, struct bytes b)
{
    struct node_pairs pairs = node_pairs_of(a);
    struct node_pair pair;
    struct bytes other;
    const uint32_t count = pairs.left;
    while (node_pair_next(&pairs, &pair))
        if (!value_map_get(b, pair.key, &other) ||
            (!bytes_equal(pair.key, BYTES_LITERAL("version")) && !value_equal(pair.value, other)))
            return false;
    return count == node_pairs_of(b).left;
}

static bool is_same_part(struct bytes key, struct bytes a, struct bytes b)
{
    if (bytes_equal(key, BYTES_LITERAL("document")))
        return is_same_head(a, b);
    return holds_tasks(key) || is_same(a, b);
}

/* The keys that are in one of them alone, or differ. */
static uint32_t parts_pack(struct bytes a, struct bytes b, struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(a);
    struct node_pair pair;
    struct bytes other;
    uint32_t count = 0;
    while (node_pair_next(&pairs, &pair))
        if (!value_map_get(b, pair.key, &other) || !is_same_part(pair.key, pair.value, other)) {
            pack_string(out, pair.key);
            count++;
        }
    pairs = node_pairs_of(b);
    while (node_pair_next(&pairs, &pair))
        if (!value_map_get(a, pair.key, &other)) {
            pack_string(out, pair.key);
            count++;
        }
    return count;
}

/* ---- changes ---- */

static void change_add(struct difference *difference, const char *what, struct bytes task,
                       struct bytes from)
{
    struct buffer *list = &difference->list;
    pack_map(list, from.size > 0 ? 3 : 2);
    pack_pair_string(list, "change", bytes_string(what));
    pack_pair_string(list, "task", task);
    if (from.size > 0)
        pack_pair_string(list, "from", from);
    difference->count++;
}

static void changed_check(struct difference *difference, const struct task *from,
                          const struct task *to)
{
    struct buffer parts = {.limit = 0}, *list = &difference->list;
    const uint32_t count = parts_pack(from->source, to->source, &parts);
    if (count > 0) {
        pack_map(list, 3);
        pack_pair_string(list, "change", BYTES_LITERAL("changed"));
        pack_pair_string(list, "task", to->index == 0 ? BYTES_LITERAL("/") : to->pointer);
        pack_text(list, "parts");
        pack_array(list, count);
        pack_value(list, buffer_bytes(&parts));
        difference->count++;
    }
    buffer_done(&parts);
}

/* The same list of the other version has it at another place: the fewest tasks that have moved are
 * those that are in no longest run of tasks whose order has stayed. */
static void order_find(const struct counterparts *tasks, const struct task *around, bool *has_moved,
                       uint32_t *length)
{
    const struct definition *from = tasks->from;
    uint32_t longest = 0;
    for (uint32_t i = around->last; i > around->index; i--) {
        if (from->tasks[i]->owner != around->index || tasks->there[i] == 0)
            continue;
        length[i] = 1;
        for (uint32_t k = i + 1; k <= around->last; k++)
            if (from->tasks[k]->owner == around->index && tasks->there[k] > tasks->there[i] &&
                length[k] >= length[i])
                length[i] = length[k] + 1;
        longest = length[i] > longest ? length[i] : longest;
    }
    for (uint32_t i = around->index + 1, at = 0; i <= around->last; i++) {
        if (from->tasks[i]->owner != around->index || tasks->there[i] == 0)
            continue;
        has_moved[i] = length[i] != longest || tasks->there[i] < at;
        if (!has_moved[i]) {
            at = tasks->there[i];
            longest--;
        }
    }
}

/* A task of that name which has no counterpart; 0: there is none. */
static uint32_t namesake_find(const struct counterparts *tasks, const struct task *task)
{
    for (uint32_t i = 1; i < tasks->to->task_count; i++)
        if (tasks->back[i] == 0 && tasks->to->tasks[i]->kind == task->kind &&
            bytes_equal(tasks->to->tasks[i]->name, task->name))
            return i;
    return 0;
}

static enum pawl_error changes_find(struct difference *difference)
{
    const struct counterparts *tasks = &difference->tasks;
    const struct definition *from = tasks->from, *to = tasks->to;
    bool *has_moved = arena_array(difference->arena, from->task_count, sizeof *has_moved);
    bool *is_known = arena_array(difference->arena, to->task_count, sizeof *is_known);
    uint32_t *length = arena_array(difference->arena, from->task_count, sizeof *length);
    if (has_moved == NULL || is_known == NULL || length == NULL)
        return PAWL_E_NO_MEMORY;
    for (uint32_t i = 0; i < from->task_count; i++)
        order_find(tasks, from->tasks[i], has_moved, length);
    changed_check(difference, from->tasks[0], to->tasks[0]);
    for (uint32_t i = 1; i < from->task_count; i++) {
        const struct task *task = from->tasks[i];
        const uint32_t there = tasks->there[i] != 0 ? tasks->there[i] : namesake_find(tasks, task);
        if (there == 0) {
            change_add(difference, "removed", task->pointer, bytes_of(NULL, 0));
            continue;
        }
        is_known[there] = true;
        if (tasks->there[i] == 0 || has_moved[i])
            change_add(difference, "moved", to->tasks[there]->pointer, task->pointer);
        changed_check(difference, task, to->tasks[there]);
    }
    for (uint32_t i = 1; i < to->task_count; i++)
        if (tasks->back[i] == 0 && !is_known[i])
            change_add(difference, "added", to->tasks[i]->pointer, bytes_of(NULL, 0));
    return PAWL_OK;
}

/* ---- refusals ---- */

/* `subject` is the task whose path starts the text, or NULL. */
static void blocker_pack(struct difference *difference, const struct task *task, struct bytes text,
                         const struct task *subject)
{
    struct buffer *list = &difference->list;
    const struct counted map = counted_map(list);
    pack_pair_string(list, "task", task->pointer);
    pack_pair_string(list, "because", text);
    if (subject != NULL && subject != task)
        pack_pair_string(list, "otherTask", subject->pointer);
    pack_optional_flag(list, "needsMapping",
                       subject != NULL && difference->tasks.there[subject->index] == 0);
    counted_close(map);
    difference->count++;
}

static void refusal_add(struct difference *difference, const struct task *task, const char *because,
                        const struct task *other)
{
    struct buffer text = {0};
    buffer_append(&text, other->pointer.data, other->pointer.size);
    buffer_append(&text, " ", 1);
    buffer_append(&text, because, strlen(because));

    blocker_pack(difference, task, buffer_bytes(&text), other);
    difference->list.is_failed |= text.is_failed;
    buffer_done(&text);
}

/* A task that a run is in, or at. False: that was told. */
static bool around_check(struct difference *difference, const struct task *task,
                         const struct task *around)
{
    const struct counterparts *tasks = &difference->tasks;
    const uint32_t there = tasks->there[around->index];
    const char *because = NULL;
    if (counterpart_leaves(tasks, around, task))
        return true;
    if (there == 0)
        because = "is missing in the new version; map it to its replacement";
    else if (counterpart_started_entry(tasks, around) != there)
        because = "is inside another task in the new version";
    else if ((around->until != NULL) != (tasks->to->tasks[there]->until != NULL))
        because = "gains or loses 'until' in the new version";
    else if (!batch_can_become(around, tasks->to->tasks[there]))
        because = "gains or loses concurrency, tolerate or collect in the new version";
    else if (!counterpart_has_kind(tasks, around))
        because = "is another kind of task in the new version";
    else if (tasks->to->tasks[there]->shares_context != around->shares_context)
        because = "gains or loses 'context: shared' in the new version";
    else if (around->kind->has_branches && !counterpart_has_branches(tasks, around))
        because = "has other branches in the new version";
    else if (!bytes_equal(tasks->to->tasks[there]->call_type, around->call_type))
        because =
            "calls another step type in the new version, which matters once a worker has the step";
    if (because != NULL)
        refusal_add(difference, task, because, around);
    return because == NULL;
}

static void refusal_find(struct difference *difference, const struct task *task)
{
    const struct counterparts *tasks = &difference->tasks;
    const struct definition *from = tasks->from;
    for (const struct task *around = task; around->index != 0; around = from->tasks[around->owner])
        if (!around_check(difference, task, around))
            return;
    for (uint32_t i = 1; i < from->task_count; i++) {
        const enum task_order order =
            counterpart_order(tasks, task->index, tasks->there[task->index], i);
        if (order == ORDER_KEPT)
            continue;
        refusal_add(difference, task,
                    order == ORDER_AGAIN
                        ? "may be complete by then, but comes later in the new version"
                        : "has not run by then, but comes earlier in the new version",
                    from->tasks[i]);
        return;
    }
    struct pawl_diag reason = {.text = ""};
    difference->check(difference->user, task->index, &reason);
    if (reason.text[0] != '\0')
        blocker_pack(difference, task, bytes_string(reason.text), NULL);
}

/* ---- all together ---- */

static void list_pack(struct difference *difference, const char *name)
{
    pack_text(difference->out, name);
    pack_array(difference->out, difference->count);
    pack_value(difference->out, buffer_bytes(&difference->list));
    difference->list.size = 0;
    difference->count = 0;
}

enum pawl_error difference_pack(const struct counterparts *tasks, migration_check check, void *user,
                                struct arena *arena, struct buffer *out)
{
    const struct definition *from = tasks->from;
    struct difference difference = {*tasks, check, user, .arena = arena, .out = out};
    BUFFER_SCOPED(&difference.list);
    enum pawl_error error = changes_find(&difference);
    list_pack(&difference, "changes");
    for (uint32_t i = 1; i < from->task_count; i++)
        if (from->tasks[i]->last == i) /* a run is never only in what holds others */
            refusal_find(&difference, from->tasks[i]);
    list_pack(&difference, "refusals");
    if (difference.list.is_failed)
        error = PAWL_E_NO_MEMORY;
    return error;
}
