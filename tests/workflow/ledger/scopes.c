/* Follows what definitions and operators ask for: which effects must be compensated, which are
 * final, and which may be repeated. History events name tasks, and work IDs name iterations. */
#include <stdlib.h>

#include "proto/reasons/details.h"
#include "tests/workflow/ledger/entries.h"
#include "workflow/definition/read/node.h"

struct bytes book_iteration_of(struct bytes work, struct bytes scope)
{
    const struct bytes name = book_name_of(scope);
    for (size_t end = name.size; name.size > 0 && end < work.size; end++) {
        if (memcmp(work.data + end - name.size, name.data, name.size) != 0 ||
            (work.data[end] != '/' && work.data[end] != '['))
            continue;
        while (end < work.size && work.data[end] != '/')
            end++;
        return bytes_of(work.data, end);
    }
    return bytes_of(NULL, 0);
}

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

void book_drop_follow(const struct book_page *page, struct book_entry *step)
{
    const struct task *branch = book_branch_of(page->definition, step->task);
    if (branch == NULL || page->run->is_migrated)
        return;

    const struct bytes visit = book_iteration_of(step->work, branch->pointer);
    step->is_dropped = true;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        if (visit.size > 0 && entry->is_recorded && entry->is_current &&
            bytes_equal(entry->holder, entry->task) && book_is_inside(entry->work, visit))
            entry->lost_with = step;
}

/* Once a run continues outside all branches, those that it has ended are abandoned. A later cancel
 * would compensate their work, so the final audit would not see it. */
static void abandoned_check(const struct book_page *page, const struct journal_event *event)
{
    const bool continues = event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_WAIT_STARTED ||
                           event->kind == EV_FAULT_CAUGHT;
    if (!continues || page->run->is_migrated ||
        book_branch_of(page->definition, event->task) != NULL)
        return;

    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        const bool is_abandoned = entry->lost_with != NULL && entry->lost_with->is_dropped;
        entry->lost_with = NULL;
        if (!is_abandoned || entry->is_compensated || entry->is_waived || entry->is_decided)
            continue;
        if (!book_is_named(book_show(page->books, page->view, page->run), entry->key, true))
            book_violation(page->books, "hidden: an abandoned branch has kept its effect",
                           entry->key);
    }
}

/* A function's `compensate` can wait, so a later operation can fail after its effect before the
 * compensation starts. Until the function consumes that error, an operator can repeat the step
 * under its key or resume the child, so neither is owed. The clause `hidden` still requires that
 * such a step is named. */
static bool is_later_failure(const struct book_page *page, const struct journal_event *start,
                             const struct book_entry *entry)
{
    const int64_t compensation = book_operation_of(page, start);
    const bool has_failed = entry->has_faulted || (entry->was_accepted && entry->may_have_lost);
    return has_failed && compensation != 0 && entry->operation > compensation;
}

static void start_follow(const struct book_page *page, const struct journal_event *event,
                         const struct task *task)
{
    struct task *const *tasks = page->definition->tasks;
    const struct task *scope = scope_of(page->definition, task);
    const struct bytes pointer = arena_copy(&page->books->arena, scope->pointer);
    bool is_in_loop = false;
    for (const struct task *around = task; around->index != 0; around = tasks[around->owner]) {
        is_in_loop |= has_key(around, "for");
        page->run->compensates_widely |= has_key(around, "fork") && around->index >= scope->index;
    }
    /* Like a fork, a function has steps that complete while it compensates. */
    page->run->compensates_widely |= page->definition->is_code && task->index != 0;
    page->run->owes_all |= task->index == 0;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        const bool is_inside = book_is_inside(entry->task, pointer);

        /* The steps of a compensated scope are new work when the scope runs again. */
        if (is_inside || book_has_moved_into(page, entry, pointer))
            entry->may_be_repeated |= !book_is_child(entry) && task->index != 0;
        if (!is_inside)
            continue;

        entry->is_in_scope = true;
        if (!entry->is_current || entry->work.size == 0 || task->catch_spec != NULL ||
            is_later_failure(page, event, entry))
            continue;
        if (!entry->is_due || pointer.size > entry->scope.size)
            entry->scope = pointer;
        entry->is_due = true;
        entry->is_owed |= !is_in_loop;
    }
}

/* A compensation that covers running branches also reaches steps that began after it did. Like the
 * earlier ones, they are new work when their branch runs them again. */
static void reach_follow(struct book_entry *entry)
{
    entry->may_be_repeated |= entry->run->compensates_widely && !book_is_child(entry);
}

void book_compensation_follow(struct books *books, struct book_entry *entry)
{
    const struct book_run *run = entry->run;
    const struct bytes iteration = book_iteration_of(entry->work, entry->scope);
    if (!entry->is_in_scope && !run->compensates_widely && !run->is_migrated)
        book_violation(books, "unprovoked: no compensated scope has the effect", entry->key);
    if (entry->is_ruled_out && bytes_equal(entry->holder, entry->task) && !entry->is_forked)
        book_violation(books, "phantom: the step was settled as not happened", entry->key);
    book_commit_check(books, entry);
    entry->is_undoing = true;
    reach_follow(entry);

    /* The history does not say which iteration compensates, so the compensated step shows it. That
     * fails for a step that is also owed to another branch, which may leave the later steps. */
    const bool may_be_for_other_branch = entry->is_owed && run->compensates_widely;
    if (!entry->is_due || iteration.size == 0 || may_be_for_other_branch)
        return;
    for (struct book_entry *other = run->entries; other != NULL; other = other->next)
        other->is_owed |= other->is_due && book_is_inside(other->work, iteration);
}

/* If a step of the scope has caused the commit, only the iteration of that step is final. */
static void commit_follow(const struct book_page *page, const struct task *task)
{
    const struct bytes scope = scope_of(page->definition, task)->pointer;
    const struct book_assignment *cause = book_assignment_of(page->run, page->events[0].step);
    const struct bytes iteration = cause != NULL && !cause->is_compensation
                                       ? book_iteration_of(cause->entry->work, scope)
                                       : bytes_of(NULL, 0);
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        if ((page->run->is_migrated || book_is_inside(entry->task, scope)) && !entry->is_owed &&
            (entry->work.size == 0 || book_is_inside(entry->work, iteration)))
            entry->is_waived = true;
}

/* A `try` runs again. Its `catch` then handles a new error, and lint warns about its children. */
static void retry_follow(const struct book_page *page, const struct task *task)
{
    const bool is_warned = !page->definition->is_safe && !page->books->rejects_retried_children;
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        if (!book_is_inside(entry->task, task->pointer))
            continue;
        entry->is_current = entry->is_due = false;
        entry->may_be_repeated |=
            book_contains(entry->task, "/catch/") || (book_is_child(entry) && is_warned);
    }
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
    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        /* A task that waits for an operator has not finished, although its step may have. */
        if (is_meant(page, event, entry) && !entry->is_undoing)
            entry->is_current = false;
        if (is_meant(page, event, entry) && book_contains(event->detail, "may have taken effect") &&
            book_is_named(shown, entry->key, true)) {
            entry->had_incident = true;
            reach_follow(entry);
        }
    }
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
            entry->was_denied |= !has_happened;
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
        entry->is_dropped &= page->run->outcome != EV_WORKFLOW_FAULTED;
        entry->may_be_repeated |= repeats && book_is_child(entry);
        entry->is_in_scope |= book_is_command(event, "cancel");
        entry->may_be_cut |= gives_up_function && entry->is_in_scope;
        if (!book_is_command(event, "move"))
            continue;
        entry->may_be_repeated = entry->has_result = true;
        entry->is_current = entry->is_due = entry->is_owed = entry->is_undoing = false;
    }
}

void book_scope_follow(const struct book_page *page, const struct journal_event *event)
{
    const struct task *task = book_task_find(page->definition, event->task);
    abandoned_check(page, event);

    if (event->kind == EV_WORKFLOW_CANCELLED)
        page->run->owes_all = true;
    else if (event->kind == EV_CONTROLLED)
        command_follow(page, event);
    else if (event->kind == EV_STEP_SKIPPED && !book_is_command(page->events, "settle"))
        skip_follow(page, event);
    else if (event->kind == EV_INCIDENT_RAISED)
        incident_follow(page, event);
    else if (event->kind == EV_INCIDENT_RESOLVED)
        resolution_follow(page, event);
    else if (task == NULL) /* of the version before a migration */
        return;
    else if (event->kind == EV_COMPENSATION_STARTED)
        start_follow(page, event, task);
    else if (event->kind == EV_TASK_COMPLETED &&
             (task->is_commit ||
              (page->definition->is_code && book_contains(event->detail, DETAIL_COUNT_COMMITTED))))
        commit_follow(page, task);
    else if (event->kind == EV_TIMER_FIRED && task->catch_spec != NULL &&
             bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_RETRY)))
        retry_follow(page, task);
}
