/* Recognises a step's task after a migration has changed its path.
 *
 * From cluster version 15 on, history events identify the task, and the ledger checks that.
 * For a run that started below that version, it accepts any task with the same name. */
#include "tests/workflow/ledger/entries.h"

bool book_is_same_task(const struct book_run *run, const struct book_entry *entry,
                       const struct journal_event *event)
{
    if (run->has_identities && entry->run->has_identities)
        return bytes_equal(entry->identity, event_identity(event));
    if (!run->is_migrated)
        return bytes_equal(entry->track.task, event->task);
    return bytes_equal(book_name_of(entry->track.task), book_name_of(event->task));
}

void book_identity_check(const struct book_page *page, const struct journal_event *event)
{
    const struct book_assignment *assignment = book_assignment_of(page->run, event->step);
    if (!page->run->has_identities || page->definition->is_code || assignment == NULL ||
        event->task.size == 0)
        return;

    /* The incident of an enclosing task names the step at which its branch has stopped. */
    const bool is_of_incident = event->kind == EV_INCIDENT_RAISED ||
                                event->kind == EV_INCIDENT_RESOLVED ||
                                event->kind == EV_STEP_SKIPPED;
    if (is_of_incident && event->task.size < assignment->identity.size &&
        book_is_inside(assignment->identity, event->task))
        return;

    const struct book_entry *entry = assignment->entry;
    const struct bytes key = assignment->is_compensation ? assignment->key : entry->key;
    if (!bytes_equal(event_identity(event), assignment->identity))
        book_violation(page->books, "misnamed: the events of a step have two identities",
                       entry->key);

    /* A child has no key, and a long key has a number in place of the path. */
    if (!book_is_child(entry) && !book_contains(key, "/#") &&
        !book_is_inside(bytes_of(key.data + RUN_TEXT_BYTES, key.size - RUN_TEXT_BYTES),
                        assignment->identity))
        book_violation(page->books, "misnamed: the identity is not the path in the key", key);
}
