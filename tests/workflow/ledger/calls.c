/* Judges whether listed work calls an operator. A note must hide no loss, and work that pawl knows
 * to be in order must be a note. Some calls are needless by the workers' books although pawl cannot
 * know that; those are only counted. */
#include "tests/workflow/ledger/entries.h"

static uint32_t attempt_count(const struct book_entry *entry, bool of_compensation)
{
    uint32_t count = 0;
    for (const struct book_assignment *each = entry->run->assignments; each != NULL;
         each = each->next)
        count += each->entry == entry && each->is_compensation == of_compensation;
    return count;
}

void book_late_report_follow(const struct journal_event *event,
                             const struct book_assignment *assignment)
{
    struct book_entry *entry = assignment->entry;
    const bool is_kept = event->value.size > 0 || event->value_number != 0;
    if (!assignment->is_compensation && fence_equal(&event->fence, &assignment->fence) && is_kept)
        entry->was_reported_first = attempt_count(entry, true) == 0;
}

/* Returns whether the author has accepted that the effect may remain without an operator. */
static bool is_accepted_risk(const struct book_entry *entry, struct bytes listing)
{
    const bool is_guarded = entry->holder.size > 0 || entry->is_at_most_once;
    if (is_guarded && !entry->run->is_migrated)
        return false;
    return book_has_member(listing, "note", "handled") ||
           (book_has_member(listing, "note", "harmless") && entry->is_harmless);
}

static bool is_known_in_order(const struct book_entry *entry, struct bytes listing)
{
    if (!entry->run->expects_notes || entry->run->is_migrated)
        return false;
    if (entry->is_harmless && entry->holder.size == 0)
        return true;

    const struct bytes report = value_map_part(listing, BYTES_LITERAL("lateReport"));
    return book_has_member(report, "outcome", "completed") && entry->was_reported_first &&
           value_map_is_true(listing, BYTES_LITERAL("compensated")) && entry->is_compensated &&
           !entry->may_be_cut && !entry->was_left && attempt_count(entry, false) == 1;
}

void book_call_check(struct books *books, struct bytes shown, const struct book_entry *entry)
{
    const struct bytes listing = book_listing_of(shown, entry->key);
    if (listing.size == 0)
        return;

    if (book_is_note(listing)) {
        books->tally.notes++;

        /* A `try` can repeat a step whose completion the history already shows. */
        const bool is_excused =
            is_accepted_risk(entry, listing) ||
            (book_has_member(listing, "note", "no-effect") &&
             (entry->is_denied || (entry->is_recorded && entry->holder.size == 0)));
        if (book_remains(entry) && !is_excused) {
            books->tally.missed_losses++;
            book_violation(books, "missed: a loss is only a note", entry->key);
        }
        return;
    }

    books->tally.calls++;
    books->tally.needless_calls += !book_remains(entry) || entry->is_harmless;
    if (is_known_in_order(entry, listing))
        book_violation(books, "needless: work that is in order calls an operator", entry->key);
}
