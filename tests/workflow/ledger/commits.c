/* Follows committing steps. Their effect makes the earlier work of their scope final. */
#include "tests/workflow/ledger/entries.h"

enum coverage { NOT_COVERED, PERHAPS_COVERED, COVERED };

/* `work` was first dispatched before `step`. Only work IDs tell iterations apart, and they do not
 * tell the visits before and after a move apart. */
static enum coverage coverage_of(const struct book_entry *step, const struct book_entry *work)
{
    if (!step->commits)
        return NOT_COVERED;
    if (step->run->is_migrated)
        return PERHAPS_COVERED;
    if (step->commit_scope.size == 0)
        return COVERED;
    if (!book_is_inside(work->task, step->commit_scope))
        return NOT_COVERED;

    const struct bytes iteration = book_iteration_of(step->work, step->commit_scope);
    if (iteration.size == 0 || work->work.size == 0)
        return PERHAPS_COVERED;
    if (!book_is_inside(work->work, iteration))
        return NOT_COVERED;
    return work->may_be_repeated ? PERHAPS_COVERED : COVERED;
}

void book_commit_describe(const struct book_page *page, struct book_entry *step,
                          struct bytes pointer)
{
    const struct task *task = book_task_find(page->definition, pointer);
    if (task == NULL || !task->is_committing_step)
        return;

    step->commits = true;
    step->commit_scope =
        arena_copy(&page->books->arena, page->definition->tasks[task->scope]->pointer);
}

void book_commit_follow(const struct book_entry *step)
{
    for (struct book_entry *work = step->next; work != NULL; work = work->next)
        work->is_waived |= coverage_of(step, work) != NOT_COVERED;
}

/* A handler that may still be running counts, even if it never has its effect. */
static bool may_have_effect(const struct book_entry *step)
{
    for (const struct book_assignment *each = step->run->assignments; each != NULL;
         each = each->next)
        if (each->entry == step && (each->is_held || each->may_straggle))
            return true;
    return step->is_performed;
}

void book_commit_check(struct books *books, const struct book_entry *work)
{
    for (const struct book_entry *step = work->run->entries; step != work; step = step->next) {
        if (coverage_of(step, work) != COVERED || !may_have_effect(step))
            continue;

        /* An operator has answered that it did not happen, by `settle` or `skip`. */
        const bool is_denied =
            (step->is_decided || step->was_denied) && !step->is_confirmed && !step->is_recorded;
        if (!is_denied)
            book_violation(books, "reversed: a committing step may have made the effect final",
                           work->key);
    }
}
