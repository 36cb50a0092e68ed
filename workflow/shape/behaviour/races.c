#include "workflow/shape/behaviour/races.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/behaviour/support/paths.h"
#include "workflow/tasks/specs.h"

/* A field of $context that an export writes. */
struct field_change {
    struct field_path path;
    const struct task *task, *branch;
    bool is_derived; /* it is computed from the current $context, so the order does not matter */
    const struct field_change *next;
};

struct field_changes {
    const struct review *review;
    const struct task *task, *branch; /* of the export that is being read */
    const struct field_change *first;
};

/* ---- what an export writes ---- */

static void change_add(struct field_changes *changes, struct field_path path, bool is_derived)
{
    struct field_change *change = shapes_alloc(changes->review->flow->shapes, 0, sizeof *change);
    if (change == NULL)
        return;

    *change =
        (struct field_change){path, changes->task, changes->branch, is_derived, changes->first};
    changes->first = change;
}

static struct field_path path_extend(struct field_path path, struct bytes name)
{
    assert(path.count < FIELD_PATH_MAX);

    path.name[path.count++] = name;
    return path;
}

static bool reads_field(const struct field_path *read, const void *field)
{
    return field_path_is_of_context(read) && field_path_starts_with(read, field);
}

static bool update_read(struct field_changes *changes, const struct node *node,
                        struct field_path path, bool is_piped);

/* Notes the members of `added` in `OLD + added`. */
static void members_read(struct field_changes *changes, const struct node *added,
                         struct field_path path, bool is_piped)
{
    const struct shape *output = changes->review->flow->tasks[changes->task->index].output;
    for (uint32_t i = 0; added->kind == NODE_IDENTITY && !is_piped && i < output->field_count; i++)
        change_add(changes, path_extend(path, output->fields[i].name), false);

    for (uint32_t i = 0; added->kind == NODE_OBJECT && i < added->count; i += 2) {
        const struct bytes name = literal_text(added->child[i]);
        const struct node *value = added->child[i + 1];
        const struct field_path member = path_extend(path, name);
        if (name.size == 0 || update_read(changes, value, member, false))
            continue;

        change_add(changes, member,
                   is_piped || field_path_find(changes->review, value, reads_field, &member));
    }
}

/* Returns true if `node` is the old value at `path` with additions, and notes those. `is_piped`
 * means that `.` is that value. The parser limits the depth. */
static bool update_read(struct field_changes *changes, const struct node *node,
                        struct field_path path, bool is_piped)
{
    if (node->kind == NODE_DEFINE)
        return update_read(changes, node->child[0], path, is_piped);

    if (node->kind == NODE_PIPE) {
        for (uint32_t i = 0; i < node->count; i++)
            if (!update_read(changes, node->child[i], path, is_piped || i > 0))
                return false;
        return true;
    }

    if (node->kind == NODE_OPERATE && node->operation == OPERATE_ADD) {
        if (path.count == FIELD_PATH_MAX || !update_read(changes, node->child[1], path, is_piped))
            return false;
        members_read(changes, node->child[0], path, is_piped);
        return true;
    }

    const struct field_path read = field_path_of(node);
    return (is_piped && node->kind == NODE_IDENTITY) ||
           (read.count == path.count && reads_field(&read, &path));
}

static const struct field_change *changes_find(const struct review *review, const struct task *fork)
{
    struct field_changes changes = {.review = review, .branch = fork};
    for (uint32_t i = fork->index + 1; i <= fork->last; i++) {
        const struct task *task = review->compile->tasks[i];
        changes.task = task;
        if (task->owner == fork->index)
            changes.branch = task;

        const bool exports = task->export_as != NULL && review->flow->tasks[i].exported != NULL;
        if (exports && task->export_as->kind == TEMPLATE_EXPRESSION)
            (void)update_read(&changes, task->export_as->expression->root,
                              (struct field_path){.count = 0}, false);
        if (task->concurrency > 0) /* its items write to copies */
            i = task->last;
    }
    return changes.first;
}

/* ---- what the other branches do ---- */

static const struct task *writer_find(const struct review *review,
                                      const struct field_change *change)
{
    for (const struct field_change *other = change->next;
         other != NULL && shapes_charge(review->flow->shapes, 1); other = other->next) {
        const bool overlaps = field_path_starts_with(&other->path, &change->path) ||
                              field_path_starts_with(&change->path, &other->path);
        if (overlaps && other->branch != change->branch &&
            !(other->is_derived && change->is_derived))
            return other->task;
    }
    return NULL;
}

/* A designed task computes its `except` again for the answer, so it sees every earlier change. The
 * notice of that task has the same expression, and at worst reaches one person too many. */
static bool is_late_exclusion(const struct review *review, const struct expression_site *site)
{
    const struct bytes with = value_map_part(site->task->source, BYTES_LITERAL("with"));
    const struct bytes call = value_map_string(site->task->source, BYTES_LITERAL("call"));
    return review->has_blocks &&
           (site->task->is_human || bytes_equal(call, BYTES_LITERAL("pawl.people"))) &&
           bytes_equal(value_map_part(with, BYTES_LITERAL("except")), site->node);
}

static const struct task *reader_find(const struct review *review, const struct task *fork,
                                      const struct field_change *change)
{
    /* The task that a reminder is about has started before the first reminder. */
    const bool is_race = ((const struct fork_spec *)fork->spec)->is_competing;
    const struct task *awaited = is_race ? review_first_leaf(review, fork) : NULL;
    if (!shapes_charge(review->flow->shapes, review->compile->site_count / 16))
        return NULL;

    for (size_t i = 0; i < review->compile->site_count; i++) {
        const struct expression_site *site = &review->compile->sites[i];
        const struct task *task = site->task;
        if (task == NULL || task == fork || task == awaited || !task_contains(fork, task->index) ||
            task_contains(change->branch, task->index) || is_late_exclusion(review, site))
            continue;

        const bool is_export =
            task->export_as != NULL && task->export_as->expression == site->expression;
        if (!is_export &&
            field_path_find(review, site->expression->root, reads_field, &change->path))
            return task;
    }
    return NULL;
}

enum pawl_error races_check(const struct review *review, const struct task *fork)
{
    /* Outside blocks, a race shares $context so that the winner sees how far the loser got. */
    if (((const struct fork_spec *)fork->spec)->is_competing && !review->has_blocks)
        return PAWL_OK;

    /* A field of its own explains a conflict better than one that is derived from it. */
    const struct field_change *found = NULL;
    const struct task *other = NULL;
    for (const struct field_change *change = changes_find(review, fork);
         change != NULL && (found == NULL || found->is_derived); change = change->next) {
        const struct task *writer = writer_find(review, change);
        const struct task *user = writer != NULL ? writer : reader_find(review, fork, change);
        if (user != NULL) {
            found = change;
            other = user;
        }
    }
    if (found == NULL)
        return PAWL_OK;
    assert(found->task != NULL);

    char path[ACCESS_PATH_BYTES] = "$context";
    for (uint32_t i = 0; i < found->path.count; i++)
        access_path_add_field(path, found->path.name[i]);

    return REVIEW_WARN(review, fork->name,
                       FINDING(review->compile, RACING_EXPORT, named_text("fork", fork->name),
                               named_string("path", path), named_text("task", found->task->name),
                               named_text("otherTask", other->name)),
                       "'%.*s' changes '%s' while '%.*s' uses it in another branch; give each "
                       "branch its own fields, or move one task out of the fork",
                       TEXT_OF(found->task->name), path, TEXT_OF(other->name));
}
