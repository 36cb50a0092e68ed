/* Checks the idempotency keys of tracked steps (effects.h) and of their compensations.
 *
 * A service recognises a repetition only by its key. Another attempt at the same work must
 * therefore keep the key, and work that is done again after a move or a compensation must get a new
 * one. The ledger forbids both a new key and a recurring one, until a history event permits it. For
 * example, the retry of a `try` lets the keys inside it recur, and a move lets the tasks from its
 * target on get new ones. */
#include <stdio.h>

#include "proto/messages/remote_messages.h"
#include "proto/reasons/details.h"
#include "tests/workflow/ledger/effects.h"
#include "tests/workflow/ledger/entries.h"
#include "workflow/definition/read/node.h"

static void violation_note(struct books *books, const char *what, const struct book_entry *entry)
{
    book_tracked_violation(books, what, entry->key);
}

/* Searches all runs, because a fork compensates the steps of another run. */
static struct book_entry *tracked_find(const struct books *books, struct bytes key)
{
    struct book_entry *entry = books->tracked;
    while (entry != NULL && !bytes_equal(entry->key, key))
        entry = entry->track.next;
    return entry;
}

/* ---- the outcomes of a loop ---- */

static void item_check(const struct book_page *page, struct bytes outcome)
{
    const bool has_failed = value_map_is_true(outcome, BYTES_LITERAL("failed"));
    for (const struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next) {
        const struct book_track *track = &entry->track;
        if (track->is_waived ||
            !bytes_equal(track->item, value_map_part(outcome, BYTES_LITERAL("item"))))
            continue;

        if (has_failed && track->is_applied && !track->is_reverted)
            violation_note(page->books, "miscollected: a failed item is not compensated", entry);
        if (!has_failed && track->is_reverted && book_contains(track->task, "/" EFFECT_ITEM_TASK))
            violation_note(page->books, "miscollected: a completed item is compensated", entry);
    }
}

static void outcomes_check(const struct book_page *page, const struct msg_handout *handout)
{
    int64_t count, item, index = 0;
    if (!value_integer(value_map_part(handout->input, BYTES_LITERAL("count")), &count))
        return;

    struct node_elements list =
        node_elements_of(value_map_part(handout->input, BYTES_LITERAL("outcomes")));
    for (struct bytes outcome;
         node_element_next(&list, &outcome) &&
         value_integer(value_map_part(outcome, BYTES_LITERAL("item")), &item) && item == index;
         index++)
        item_check(page, outcome);
    if (index != count || list.left > 0)
        book_tracked_violation(page->books,
                               "miscollected: the results are incomplete or out of order",
                               handout->idempotency_key);
}

/* ---- dispatches ---- */

/* A task in a `catch` handles a new error each time, so its key may change. */
static void predecessors_replace(struct books *books, const struct book_entry *fresh)
{
    if (book_contains(fresh->track.task, "/catch/"))
        return;

    for (struct book_entry *old = fresh->track.next; old != NULL; old = old->track.next) {
        if (old->run != fresh->run || old->track.is_replaced ||
            !bytes_equal(old->track.item, fresh->track.item) ||
            !bytes_equal(old->track.task, fresh->track.task))
            continue;
        if (!old->track.may_be_replaced)
            violation_note(books, "rekeyed: the step is attempted under another key", old);
        old->track.is_replaced = true;
    }
}

static struct book_entry *apply_follow(const struct book_page *page,
                                       const struct journal_event *event,
                                       const struct msg_handout *handout, struct book_entry *own)
{
    struct books *books = page->books;
    const struct bytes item = value_map_part(handout->input, BYTES_LITERAL("item"));
    outcomes_check(page, handout);
    if (item.size == 0)
        return NULL;

    struct book_entry *known = tracked_find(books, handout->idempotency_key);
    if (known == NULL) {
        book_track_start(page, event, own);
        own->track.item = arena_copy(&books->arena, item);
        predecessors_replace(books, own);
        return own;
    }

    if (known->track.revert_key.size > 0)
        violation_note(books, "reused: the key recurs after its compensation", known);
    else if (known->track.is_replaced)
        violation_note(books, "reused: the key recurs after its task got a new one", known);
    else if (known->track.is_applied && !known->track.may_recur)
        violation_note(books, "reused: completed work is redone under its key", known);
    return known;
}

/* Without a result, the effect is the key of the compensation, less its suffixes, in the run that
 * dispatched the step. Returns NULL if no worker has seen that key. */
static struct book_entry *reverted_find(const struct books *books,
                                        const struct msg_handout *handout, struct bytes run)
{
    const struct bytes named = value_map_string(handout->input, BYTES_LITERAL("effect"));
    if (named.size > 0)
        return tracked_find(books, named);

    const struct bytes own = book_ancestor_of(handout->idempotency_key, 1);
    char key[512];
    (void)snprintf(key, sizeof key, "%.*s%.*s", (int)run.size, (const char *)run.data,
                   (int)own.size - RUN_TEXT_BYTES, (const char *)own.data + RUN_TEXT_BYTES);
    return tracked_find(books, bytes_of(key, strcspn(key, "@")));
}

static struct book_entry *revert_follow(const struct book_page *page,
                                        const struct msg_handout *handout)
{
    struct books *books = page->books;
    const struct bytes key = handout->idempotency_key;
    struct bytes origin = value_map_string(handout->input, BYTES_LITERAL("run"));

    /* Where arguments cannot be computed, the simulator's operator sets some that name no run. */
    if (origin.size == 0 && page->run->was_set)
        origin = bytes_of(key.data, RUN_TEXT_BYTES);

    struct book_entry *entry = reverted_find(books, handout, origin);
    if (entry == NULL)
        return NULL;

    if (entry->track.is_reverted)
        violation_note(books, "miscompensated: the effect is compensated twice", entry);
    if (!bytes_equal(origin, bytes_of(entry->key.data, RUN_TEXT_BYTES)))
        violation_note(books, "miscompensated: other arguments were captured", entry);
    if (entry->track.revert_key.size > 0 && !bytes_equal(entry->track.revert_key, key))
        violation_note(books, "miscompensated: the compensation has two keys", entry);
    for (const struct book_entry *other = books->tracked; other != NULL; other = other->track.next)
        if (other != entry && bytes_equal(other->track.revert_key, key))
            violation_note(books, "miscompensated: another compensation has the key", entry);

    entry->track.revert_key = arena_copy(&books->arena, key);
    return entry;
}

struct book_entry *book_key_check(const struct book_page *page, const struct journal_event *event,
                                  const struct msg_handout *handout, struct book_entry *own)
{
    if (!page->run->is_tracked)
        return NULL;
    if (bytes_equal(handout->type, BYTES_LITERAL(EFFECT_APPLY)))
        return apply_follow(page, event, handout, own);
    if (bytes_equal(handout->type, BYTES_LITERAL(EFFECT_REVERT)))
        return revert_follow(page, handout);
    return NULL;
}

/* ---- history events ---- */

static bool proves_effect(const struct journal_event *event)
{
    return event->kind == EV_STEP_COMPLETED || event->effect == EFFECT_DONE ||
           (event->kind == EV_STEP_FAILED &&
            book_has_member(event->value, "title", REPORT_UNDELIVERABLE));
}

static void completion_follow(struct books *books, const struct journal_event *event)
{
    const struct book_assignment *assignment = book_tracked_assignment(books, &event->fence);
    if (assignment == NULL || book_is_child(assignment->tracked))
        return;

    struct book_track *track = &assignment->tracked->track;
    if (assignment->is_compensation) {
        track->is_reverted = true;
        books->compensated_count++;
    } else {
        track->is_applied = true;
        track->may_recur = event->kind == EV_STEP_FAILED;
    }
}

/* A move may redo its target and the tasks after it in the same list, but no other branch. Lists
 * have fewer than ten tasks, so the first digit orders them. */
static bool is_moved_over(struct bytes pointer, struct bytes target)
{
    const struct bytes list = book_ancestor_of(target, 2);
    if (bytes_equal(book_name_of(list), BYTES_LITERAL("/branches")))
        return book_is_inside(pointer, target);
    return book_is_inside(pointer, list) &&
           pointer.data[list.size + 1] >= target.data[list.size + 1];
}

static bool is_renewed_by_compensation(struct bytes pointer, struct bytes compensation)
{
    if (book_contains(compensation, "/" EFFECT_CONCURRENT_TASK))
        return false;
    return book_contains(compensation, "/" EFFECT_WIDE_TASK) ||
           book_is_inside(pointer, book_ancestor_of(compensation, 4)); /* less /catch/do/0/NAME */
}

/* If the outcome of the step is unknown, the compensation asks an operator first. */
static bool is_reached_by_compensation(const struct journal_event *event)
{
    if (event->kind == EV_INCIDENT_RAISED)
        return book_contains(event->detail, "may have taken effect");
    return event->kind == EV_STEP_SCHEDULED &&
           bytes_equal(event->detail, BYTES_LITERAL(DETAIL_COMPENSATION));
}

/* Notes whether the entry's key may change or recur from now on. */
static void key_release(struct book_entry *entry, const struct journal_event *event)
{
    struct book_track *track = &entry->track;
    if (event->kind == EV_COMPENSATION_STARTED)
        track->may_be_replaced |= is_renewed_by_compensation(track->task, event->task);
    else if (is_reached_by_compensation(event))
        track->may_be_replaced |= book_is_same_task(entry->run, entry, event);
    else if (book_is_command(event, "retry") && !track->is_applied)
        track->may_be_replaced |= value_map_is_true(event->value, BYTES_LITERAL("newKey"));
    else if (book_is_command(event, "move"))
        track->may_be_replaced |= is_moved_over(track->task, event->task);
    else if (event->kind == EV_TIMER_FIRED &&
             bytes_equal(event->detail, BYTES_LITERAL(DETAIL_TIMER_RETRY)))
        track->may_recur |= book_is_inside(track->task, event->task);
}

void book_key_follow(const struct book_page *page, const struct journal_event *event)
{
    page->run->was_set |= book_is_command(event, "set");
    if (proves_effect(event))
        completion_follow(page->books, event);

    for (struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        if (entry->track.item.size > 0)
            key_release(entry, event);
}
