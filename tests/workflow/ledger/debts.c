/* Follows which run must compensate a tracked step (effects.h) if it is cancelled.
 *
 * At first that is the run that dispatched the step, and through it each ancestor. A fork copies a
 * part of the history, and becomes the heir of the work in that part. If it takes over the
 * compensations, it then becomes the debtor. For example, a run completes `a` and `b`, and is
 * forked before `b`: a cancel of the fork must compensate `a`, and one of the original only `b`. */
#include <assert.h>

#include "tests/workflow/ledger/effects.h"
#include "tests/workflow/ledger/entries.h"

void book_track_start(const struct book_page *page, const struct journal_event *event,
                      struct book_entry *entry)
{
    assert(entry->track.debtor == NULL);
    entry->track = (struct book_track){.next = page->books->tracked,
                                       .debtor = page->run,
                                       .task = arena_copy(&page->books->arena, event->task),
                                       .step = event->step};
    page->books->tracked = entry;
}

/* Returns the run that owes a child's work, or NULL. */
static const struct book_run *debtor_of(const struct book_run *run)
{
    return run->call != NULL ? run->call->track.debtor : NULL;
}

/* Whether `top` must compensate the effect; if `top` is NULL, whether any run must. */
static bool is_owed(const struct book_track *track, const struct book_run *top)
{
    if (!track->is_applied || track->is_reverted)
        return false;

    for (; !track->is_waived && track->debtor->last_outcome != EV_WORKFLOW_TERMINATED;
         track = &track->debtor->call->track) {
        if (track->debtor == top)
            return true;
        if (track->debtor->call == NULL)
            return top == NULL && track->debtor->last_outcome != EV_WORKFLOW_COMPLETED;
    }
    return false;
}

static void debts_check(struct books *books, const struct book_run *top)
{
    for (const struct book_entry *entry = books->tracked; entry != NULL; entry = entry->track.next)
        if (is_owed(&entry->track, top))
            book_tracked_violation(books, "owed: a cancel has left the effect", entry->key);
}

bool books_are_settled(struct books *books)
{
    debts_check(books, NULL);
    return books->violation[0] == '\0';
}

/* ---- waivers ---- */

static void skip_follow(const struct book_page *page, const struct journal_event *event)
{
    for (struct book_entry *entry = page->books->tracked; entry != NULL; entry = entry->track.next)
        if (entry->track.debtor == page->run && book_is_same_task(page->run, entry, event))
            entry->track.is_waived = true;
}

static bool confirms_final_step(const struct journal_event *event)
{
    if (book_is_command(event, "settle"))
        return book_has_member(event->value, "effect", "done") &&
               book_contains(event->value, "/" EFFECT_FINAL_TASK);
    return (event->kind == EV_STEP_COMPLETED || event->effect == EFFECT_DONE) &&
           book_contains(event->task, "/" EFFECT_FINAL_TASK);
}

/* A commit ends the list of a loop, so it covers no task outside that list. */
static void commit_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool is_final = confirms_final_step(event);
    if (!is_final &&
        (event->kind != EV_TASK_COMPLETED || !book_contains(event->task, "/" EFFECT_COMMIT_TASK)))
        return;

    for (struct book_entry *entry = page->books->tracked; entry != NULL; entry = entry->track.next)
        if ((entry->track.debtor == page->run || entry->track.heir == page->run) &&
            (is_final || book_is_inside(entry->track.task, book_ancestor_of(event->task, 2))))
            entry->track.is_waived = true;
}

/* A child that an operator continues after its family has finished permanently is on its own. */
static void command_follow(const struct book_run *run)
{
    for (const struct book_run *above = debtor_of(run); above != NULL; above = debtor_of(above))
        if (above->last_outcome == EV_WORKFLOW_TERMINATED ||
            (above->last_outcome == EV_WORKFLOW_COMPLETED && above->call == NULL))
            run->call->track.is_waived = true;
}

/* ---- forks ---- */

/* A fork inside the copied history only matters if it did not take over. */
static void fork_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool takes_over = value_map_is_true(event->value, BYTES_LITERAL("undoes"));
    for (struct book_entry *entry = page->books->tracked; entry != NULL;
         entry = entry->track.next) {
        if (entry->track.heir == page->run && !takes_over)
            entry->track.heir = NULL;
        if (entry->track.heir == page->run && !page->is_past)
            entry->track.debtor = page->run;
    }
}

/* Returns the newest work of the task that the page's run has copied, or NULL. */
static struct book_entry *copied_find(const struct book_page *page, struct bytes task)
{
    for (const struct book_run *run = page->books->runs; run != NULL; run = run->next)
        for (const struct book_assignment *each = run->assignments; each != NULL;
             each = each->next) {
            if (each->copied_by != page->run || !bytes_equal(each->tracked->track.task, task))
                continue;
            if (book_is_child(each->tracked) ? each->step == each->tracked->track.step
                                             : !each->is_compensation)
                return each->tracked;
        }
    return NULL;
}

/* A fork inherits the steps that completed in its copied history, and those that left a
 * compensation there. */
static void copy_follow(const struct book_page *page, const struct journal_event *event)
{
    struct book_assignment *assignment = book_tracked_assignment(page->books, &event->fence);
    struct book_entry *inherited = NULL;
    if (event->kind == EV_COMPENSATION_CAPTURED)
        inherited = copied_find(page, event->task);
    else if (assignment != NULL && event->kind == EV_STEP_HANDED_OUT)
        assignment->copied_by = page->run;
    else if (assignment != NULL && event->kind == EV_STEP_COMPLETED &&
             !book_is_child(assignment->tracked))
        inherited = assignment->tracked;

    if (inherited != NULL)
        inherited->track.heir = page->run;
}

void book_debt_follow(const struct book_page *page, const struct journal_event *event)
{
    commit_follow(page, event);
    if (book_is_command(event, "fork"))
        fork_follow(page, event);
    else if (page->is_past)
        copy_follow(page, event);
    else if (event->kind == EV_STEP_SKIPPED)
        skip_follow(page, event);
    else if (event->kind == EV_CONTROLLED)
        command_follow(page->run);
    else if (event->kind == EV_WORKFLOW_CANCELLED)
        debts_check(page->books, page->run);

    if (!page->is_past &&
        (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_WORKFLOW_TERMINATED ||
         event->kind == EV_WORKFLOW_CANCELLED))
        page->run->last_outcome = event->kind;
}
