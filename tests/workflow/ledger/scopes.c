/* Follows what definitions and operators ask for: which work a compensation can reach, and which is
 * final or was decided by an operator. */
#include "proto/reasons/details.h"
#include "tests/workflow/ledger/entries.h"
#include "workflow/definition/read/node.h"

/* A loop or a `try` that compensates by itself is its own scope. */
static const struct task *scope_of(const struct definition *definition, const struct task *task)
{
    if (task->is_batch || task->catch_spec != NULL)
        return task;
    return definition->tasks[task->has_scope ? task->scope : 0];
}

static bool has_key(const struct task *task, const char *key)
{
    return value_map_part(task->source, bytes_string(key)).size > 0;
}

const struct task *book_branch_of(const struct definition *definition, struct bytes pointer)
{
    const struct task *task = book_task_find(definition, pointer);
    for (; task != NULL && task->index != 0; task = definition->tasks[task->owner])
        if (task->concurrency > 0 || has_key(definition->tasks[task->owner], "fork"))
            return task;
    return NULL;
}

void book_commit_describe(const struct book_page *page, struct book_entry *step,
                          struct bytes pointer)
{
    const struct task *task = book_task_find(page->definition, pointer);
    step->commits |= task != NULL && task->is_committing_step;
}

void book_commit_follow(const struct book_entry *step)
{
    for (struct book_entry *work = step->next; work != NULL; work = work->next)
        work->is_waived |= step->commits;
}

static void start_follow(const struct book_page *page, const struct task *task)
{
    struct task *const *tasks = page->definition->tasks;
    const struct task *scope = scope_of(page->definition, task);
    for (const struct task *around = task; around->index != 0; around = tasks[around->owner])
        page->run->compensates_widely |= has_key(around, "fork") && around->index >= scope->index;

    /* Like a fork, a function has steps that complete while it compensates. */
    page->run->compensates_widely |= page->definition->is_code && task->index != 0;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        entry->is_in_scope |= book_is_inside(entry->task, scope->pointer);
}

void book_compensation_follow(struct books *books, struct book_entry *entry)
{
    if (entry->is_ruled_out && bytes_equal(entry->holder, entry->task) && !entry->is_forked)
        book_violation(books, "phantom: the step was settled as not happened", entry->key);
    entry->is_undoing = true;
}

/* The history does not say which iteration commits, so this waives all of them. */
static void commit_follow(const struct book_page *page, const struct task *task)
{
    const struct bytes scope = scope_of(page->definition, task)->pointer;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        entry->is_waived |= page->run->is_migrated || book_is_inside(entry->task, scope);
}

/* Whether an event may concern the entry or its compensation. A migration changes pointers. */
static bool is_meant(const struct book_page *page, const struct journal_event *event,
                     const struct book_entry *entry)
{
    const struct book_assignment *assignment = book_assignment_of(page->run, event->step);
    if (assignment != NULL)
        return assignment->entry == entry;
    return page->run->is_migrated || bytes_equal(entry->task, event->task) ||
           bytes_equal(entry->holder, event->task);
}

static void incident_follow(const struct book_page *page, const struct journal_event *event)
{
    const struct bytes shown = book_show(page->books, page->view, page->run);
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        entry->had_incident |= is_meant(page, event, entry) &&
                               book_contains(event->detail, "may have taken effect") &&
                               book_is_named(shown, entry->key, true);
    if (book_contains(event->detail,
                      "is quarantined")) /* which takes all steps from their workers */
        for (const struct book_assignment *each = page->run->assignments; each != NULL;
             each = each->next)
            each->entry->is_doubtful |= each->is_held && !each->is_compensation;
}

static void resolution_follow(const struct book_page *page, const struct journal_event *event)
{
    if (!book_is_command(page->events, "retry") && !book_is_command(page->events, "skip"))
        return;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        entry->is_decided |= entry->had_incident && is_meant(page, event, entry);
}

static void skip_follow(const struct book_page *page, const struct journal_event *event)
{
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        entry->has_result |= event->value.size > 0 &&
                             (page->run->is_migrated || book_is_inside(entry->task, event->task));
        if (is_meant(page, event, entry)) {
            entry->is_waived = true;
            entry->is_undoing = false;
        }
    }
}

/* A failed child that an operator continues after its family has finished is on its own. */
static void independence_follow(struct book_run *run)
{
    for (const struct book_entry *above = run->origin; above != NULL; above = above->run->origin)
        if (above->run->is_independent || above->run->outcome == EV_WORKFLOW_TERMINATED ||
            (above->run->outcome == EV_WORKFLOW_COMPLETED && above->run->origin == NULL))
            run->is_independent = true;
    if (run->is_independent)
        run->origin = NULL;
}

/* A compensation that an operator confirms has completed, and must not be sent again. */
static void confirmation_follow(const struct book_page *page, struct bytes key)
{
    for (struct book_assignment *each = page->run->assignments; each != NULL; each = each->next)
        if (bytes_equal(each->key, key)) {
            each->entry->is_undoing = false;
            each->is_confirmed = true;
        }
}

static void settlement_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool has_happened =
        bytes_equal(value_map_string(event->value, BYTES_LITERAL("effect")), BYTES_LITERAL("done"));
    struct node_elements steps =
        node_elements_of(value_map_part(event->value, BYTES_LITERAL("steps")));
    for (struct bytes step; node_element_next(&steps, &step);) {
        const struct bytes key = value_map_string(step, BYTES_LITERAL("key"));
        if (has_happened)
            confirmation_follow(page, key);

        for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
            if (!bytes_equal(entry->key, key))
                continue;
            entry->is_decided = true;
            entry->had_final_error |= has_happened;
            entry->is_confirmed = has_happened;
            entry->is_unrepeatable &= has_happened;
            entry->is_ruled_out = !has_happened && !entry->is_undoing;

            if (has_happened) {
                book_commit_describe(page, entry, entry->task);
                book_commit_follow(entry);
            }
        }
    }
}

static void command_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool is_from_parent = book_contains(event->detail, "the workflow that runs this one");
    const bool repeats = value_map_is_true(event->value, BYTES_LITERAL("repeat"));
    if (!is_from_parent && page->run->outcome == EV_WORKFLOW_FAULTED)
        independence_follow(page->run);
    if (book_is_command(event, "settle"))
        settlement_follow(page, event);

    /* That fails a function in its clean-up, before the compensations of the cancel. */
    const bool gives_up_function = page->definition->is_code && book_is_command(event, "give up");
    const bool allows_resending =
        repeats || (book_is_command(event, "retry") && event->task.size > 0);
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        entry->is_unrepeatable &= !allows_resending;
        entry->is_in_scope |= book_is_command(event, "cancel");
        entry->may_be_cut |= gives_up_function && entry->is_in_scope;
        if (!book_is_command(event, "move"))
            continue;
        entry->has_result = true;
        entry->is_undoing = false;
    }
}

/* A cancel can take back the compensation of a stopping child. It is not sent again if that child
 * then leaves no work, which the child's own entries show. */
static void child_stop_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool is_kept = event->detail.size > 0;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        entry->is_undoing &= is_kept || !id128_equal(entry->child, event->session);
}

void book_scope_follow(const struct book_page *page, const struct journal_event *event)
{
    const struct task *task = book_task_find(page->definition, event->task);
    if (event->kind == EV_CONTROLLED)
        command_follow(page, event);
    else if (event->kind == EV_STEP_SKIPPED && !book_is_command(page->events, "settle"))
        skip_follow(page, event);
    else if (event->kind == EV_INCIDENT_RAISED)
        incident_follow(page, event);
    else if (event->kind == EV_INCIDENT_RESOLVED)
        resolution_follow(page, event);
    else if (event->kind == EV_CHILD_STOPPED)
        child_stop_follow(page, event);
    else if (task == NULL) /* of the version before a migration */
        return;
    else if (event->kind == EV_COMPENSATION_STARTED)
        start_follow(page, task);
    else if (event->kind == EV_TASK_COMPLETED &&
             (task->is_commit ||
              (page->definition->is_code && book_contains(event->detail, DETAIL_COUNT_COMMITTED))))
        commit_follow(page, task);
}
