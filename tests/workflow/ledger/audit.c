/* Compares the books of finished families with the answers of `show`. */
#include "tests/workflow/ledger/entries.h"

static const struct book_run *root_of(const struct book_run *run)
{
    while (run->origin != NULL)
        run = run->origin->run;
    return run;
}

static bool is_settled(const struct books *books, const struct book_run *root)
{
    for (const struct book_run *run = books->runs; run != NULL; run = run->next)
        if (run->outcome == 0 && root_of(run) == root)
            return false;
    return true;
}

/* A timeout may interrupt a compensation, if the operator learns what is left. */
static bool is_cut_openly(struct books *books, const struct view *view,
                          const struct book_entry *entry)
{
    if (!entry->may_be_cut)
        return false;
    const struct bytes shown = book_show(books, view, entry->run);
    return book_is_named(shown, entry->key, true) || book_is_named_interrupted(shown, entry);
}

/* An operator who asks about an ancestor must find the effect too. */
static void ancestors_check(struct books *books, const struct view *view,
                            const struct book_entry *entry)
{
    for (const struct book_entry *above = entry->run->origin; above != NULL;
         above = above->run->origin) {
        const struct bytes shown = book_show(books, view, above->run);
        if (shown.size == 0 || above->is_forked) /* the fork may be its parent now */
            return;
        if (!book_is_named(shown, entry->key, true))
            book_violation(books, "hidden: an ancestor does not name the effect", entry->key);
    }
}

/* Checks a remaining effect that no operator has seen. */
static void unnamed_check(struct books *books, const struct book_entry *entry)
{
    if (entry->was_accepted && !entry->has_result)
        book_violation(books, "hidden: a step has failed after its effect", entry->key);

    if (entry->has_lost && !entry->is_waived)
        book_violation(books, "hidden: a losing branch has kept its effect", entry->key);
}

static void entry_audit(struct books *books, const struct view *view,
                        const struct book_entry *entry, struct bytes shown)
{
    const bool is_listed = book_is_named(shown, entry->key, false);
    books->named_count += is_listed;
    book_name_check(books, shown, entry);
    book_call_check(books, shown, entry);
    if (entry->is_undoing && !is_cut_openly(books, view, entry))
        book_violation(books, "interrupted: the compensation has no outcome", entry->key);
    if (!book_remains(entry) || ((entry->is_decided || entry->is_confirmed) && !entry->is_recorded))
        return;
    if (is_listed)
        ancestors_check(books, view, entry);
    if (!entry->is_recorded && !book_is_named(shown, entry->key, true))
        book_violation(books, "hidden: the effect is not recorded, compensated or named",
                       entry->key);
    if (!entry->is_decided && !book_is_named(shown, entry->key, true))
        unnamed_check(books, entry);
}

/* A run still counts the steps of a deleted descendant, but cannot list them. */
static void count_check(struct books *books, const struct view *view, struct bytes shown)
{
    if (book_is_count_right(shown))
        return;
    for (const struct book_run *run = books->runs; run != NULL; run = run->next)
        if (book_show(books, view, run).size == 0)
            return;
    book_violation(books, "miscounted: a count differs from unknownSteps",
                   value_map_string(shown, BYTES_LITERAL("run")));
}

bool books_audit(struct books *books, const struct view *view)
{
    books->named_count = 0;
    books->tally = (struct book_tally){0};
    for (const struct book_run *run = books->runs; run != NULL; run = run->next) {
        if (run->entries == NULL || !is_settled(books, root_of(run)))
            continue;
        arena_reset(&books->scratch);
        const struct bytes shown = book_show(books, view, run);
        for (const struct book_entry *entry = run->entries; entry != NULL && shown.size > 0;
             entry = entry->next)
            entry_audit(books, view, entry, shown);
        count_check(books, view, shown);
    }
    return books->violation[0] == '\0';
}
