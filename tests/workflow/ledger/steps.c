/* Follows the assignments of steps and children, and how each of them ends. */
#include <assert.h>

#include "proto/messages/remote_messages.h"
#include "proto/reasons/details.h"
#include "tests/workflow/ledger/entries.h"
#include "workflow/run/state/fault.h"

enum { DEFAULT_ATTEMPTS = 10 };

static const struct bytes undo_suffix = BYTES_INITIAL("/undo");

/* ---- dispatch ---- */

/* Returns the task whose compensation reverses a step: the step, or the call of its function. */
static const struct task *holder_of(const struct definition *definition, struct bytes pointer)
{
    const struct task *task = book_task_find(definition, pointer);
    while (task != NULL && task->compensation == NULL)
        task = task->index != 0 ? definition->tasks[task->owner] : NULL;
    return task;
}

static void entry_describe(const struct book_page *page, struct book_entry *entry,
                           struct bytes task)
{
    const struct task *holder = holder_of(page->definition, task);
    entry->task = arena_copy(&page->books->arena, task);
    book_commit_describe(page, entry, task);
    entry->holder = book_is_child(entry) ? entry->task : bytes_of(NULL, 0);
    if (holder != NULL)
        entry->holder = arena_copy(&page->books->arena, holder->pointer);
}

static struct book_entry *entry_find(const struct book_run *run, struct bytes key)
{
    struct book_entry *entry = run != NULL ? run->entries : NULL;
    while (entry != NULL && !bytes_equal(entry->key, key))
        entry = entry->next;
    return entry;
}

static struct book_entry *entry_get(const struct book_page *page, struct bytes key)
{
    struct book_entry *entry = entry_find(page->run, key);
    if (entry != NULL)
        return entry;
    entry = ARENA_NEW(&page->books->arena, struct book_entry);
    assert(entry != NULL);
    *entry = (struct book_entry){
        .next = page->run->entries, .run = page->run, .key = arena_copy(&page->books->arena, key)};
    return page->run->entries = entry;
}

static bool lacks_result(const struct book_entry *entry)
{
    return (entry->is_doubtful || entry->was_accepted) && !entry->is_compensated;
}

/* Returns the step without a result that ran inside the event's task and loop items, or NULL. */
static struct book_entry *held_find(const struct book_page *page, const struct journal_event *event)
{
    struct book_entry *entry = page->run->entries;
    while (entry != NULL && !(lacks_result(entry) && bytes_equal(entry->holder, event->task) &&
                              bytes_equal(entry->items, event->items)))
        entry = entry->next;
    return entry;
}

/* Returns the effect that a compensation reverses: the one under its key. The compensation of a
 * function has another key, and names the effect, or at least the work. If an operator has replaced
 * those arguments, only its task identifies the effect. */
static struct book_entry *compensated_find(const struct book_page *page,
                                           const struct journal_event *event,
                                           const struct msg_handout *handout)
{
    const struct bytes key = handout->idempotency_key;
    const struct bytes effect = value_map_string(handout->input, BYTES_LITERAL("effect"));
    const struct bytes work = value_map_string(handout->input, BYTES_LITERAL("work"));
    struct book_entry *entry =
        entry_find(page->run, bytes_of(key.data, key.size - undo_suffix.size));
    struct id128 run;
    if (entry != NULL)
        return entry;
    if (effect.size > RUN_TEXT_BYTES && id128_parse(bytes_of(effect.data, RUN_TEXT_BYTES), &run))
        return entry_find(book_run_find(page->books, run), effect);
    if (!id128_parse(value_map_string(handout->input, BYTES_LITERAL("run")), &run))
        return page->definition->is_code ? NULL : held_find(page, event);
    if (work.size == 0)
        return NULL;
    const struct book_run *owner = book_run_find(page->books, run);
    for (entry = owner != NULL ? owner->entries : NULL; entry != NULL; entry = entry->next)
        if (bytes_equal(entry->work, work) && lacks_result(entry))
            break;
    return entry;
}

static void worker_assign(const struct book_page *page, const struct journal_event *event,
                          struct book_assignment *assignment)
{
    struct msg_handout handout;
    if (wf_handout(page->view, event->session, &event->fence, &page->books->scratch, &handout) !=
        PAWL_OK)
        return; /* it was revoked before it was sent */
    if (value_map_part(handout.input, BYTES_LITERAL("subscription")).size > 0 &&
        entry_find(page->run, handout.idempotency_key) == NULL)
        return; /* it only reads a message, and no migration has given it the key of an effect */
    const struct bytes key = handout.idempotency_key;
    const struct book_assignment *earlier = book_assignment_of(page->run, event->step);
    assignment->is_compensation = bytes_equal(
        bytes_of(key.data + key.size - undo_suffix.size, undo_suffix.size), undo_suffix);
    if (assignment->is_compensation) {
        if (earlier != NULL && earlier->is_confirmed)
            book_violation(page->books, "resent: an operator has confirmed the compensation", key);
        assignment->key = arena_copy(&page->books->arena, key);
        assignment->entry =
            earlier != NULL ? earlier->entry : compensated_find(page, event, &handout);
        assignment->tracked = book_key_check(page, event, &handout, NULL);
        if (assignment->entry == NULL)
            assignment->entry = assignment->tracked;
        return;
    }
    assignment->entry = entry_get(page, key);
    assignment->tracked = book_key_check(page, event, &handout, assignment->entry);
    assignment->is_at_most_once = handout.is_at_most_once;
    assignment->entry->is_at_most_once = handout.is_at_most_once;

    /* The steps of a function have no tasks, so they repeat their declaration as an argument. */
    const struct task *task = book_task_find(page->definition, event->task);
    assignment->entry->is_harmless |=
        page->definition->is_code ? value_map_is_true(handout.input, BYTES_LITERAL("harmless"))
                                  : task != NULL && task->is_harmless;
    assignment->entry->work =
        arena_copy(&page->books->arena, value_map_string(handout.input, BYTES_LITERAL("work")));
}

/* The first step that a child receives is its work. Any other is its compensation. */
static void child_assign(const struct book_page *page, const struct journal_event *event,
                         struct book_assignment *assignment)
{
    char id[37];
    id128_format(event->session, id);
    for (const struct book_run *run = page->books->runs; run != NULL; run = run->next)
        for (const struct book_assignment *each = run->assignments; each != NULL; each = each->next)
            if (!each->is_compensation && id128_equal(each->entry->child, event->session)) {
                assignment->entry = each->entry;
                assignment->tracked = each->tracked;
                assignment->is_compensation = run != page->run || each->step != event->step;
                return;
            }
    assignment->entry = entry_get(page, bytes_string(id));
    assignment->entry->child = event->session;
    if (page->run->is_tracked) {
        assignment->tracked = assignment->entry;
        book_track_start(page, event, assignment->entry);
    }
}

static void dispatch_follow(const struct book_page *page, const struct journal_event *event)
{
    if (page->definition->is_code && event->items.size == 0)
        return; /* a turn step has no effect */

    struct book_assignment *assignment = ARENA_NEW(&page->books->arena, struct book_assignment);
    assert(assignment != NULL);
    *assignment =
        (struct book_assignment){.next = page->run->assignments,
                                 .identity = arena_copy(&page->books->arena, event_identity(event)),
                                 .fence = event->fence,
                                 .step = event->step,
                                 .is_held = true};
    if (memchr(event->type.data, ':', event->type.size) != NULL)
        child_assign(page, event, assignment);
    else
        worker_assign(page, event, assignment);
    struct book_entry *entry = assignment->entry;
    if (entry == NULL)
        return;
    page->run->assignments = assignment;
    if (!assignment->is_compensation) {
        if (entry->is_unrepeatable)
            book_violation(page->books, "resent: no operator has allowed that", entry->key);
        entry->is_ruled_out = false;
        entry->identity = assignment->identity;
        entry->items = arena_copy(&page->books->arena, event->items);
        for (const struct book_doubt *doubt = page->run->doubts; doubt != NULL; doubt = doubt->next)
            entry->is_doubtful |= doubt->step == event->step;
        entry->is_in_branch |= book_branch_of(page->definition, event->task) != NULL;
        if (!entry->is_recorded)
            entry_describe(page, entry, event->task);
        entry->has_result |= entry->is_decided;
        entry->is_decided = entry->had_incident = false;
    } else if (entry->run == page->run) {
        book_compensation_follow(page->books, entry);
    }
}

/* ---- outcomes ---- */

/* The request may have reached its target. A 4xx other than 408 says that it was rejected, and so
 * does a worker that makes its own error final. */
static bool is_ambiguous(const struct problem *error, bool is_retryable)
{
    if (error->status == 408 || (error->status >= 502 && error->status <= 504))
        return true;
    if (problem_is(error->type, PROBLEM_RUNTIME))
        return error->status >= 500 && is_retryable;
    return error->status / 100 != 4 && (problem_is(error->type, PROBLEM_TIMEOUT) ||
                                        problem_is(error->type, PROBLEM_COMMUNICATION) ||
                                        problem_is(error->type, PROBLEM_OUTCOME_UNKNOWN));
}

static bool has_default_retries(const struct definition *definition, const struct task *task)
{
    if (definition->is_standard || task == NULL || task->is_at_most_once)
        return false;
    for (; task->index != 0; task = definition->tasks[task->owner])
        if (task->catch_spec != NULL && task->catch_spec->retry != NULL)
            return false;
    return true;
}

static void retry_check(const struct book_page *page, const struct journal_event *event,
                        const struct book_entry *entry, int64_t status)
{
    if ((status < 500 && status != 408 && status != 429) || entry->had_final_error ||
        event->attempt >= DEFAULT_ATTEMPTS || page->run->is_migrated ||
        !has_default_retries(page->definition, book_task_find(page->definition, event->task)))
        return;
    const struct journal_event *next = event + 1, *end = page->events + page->event_count;
    while (next < end && next->kind == EV_COMPENSATION_CAPTURED)
        next++;
    if (next < end && next->kind == EV_TASK_FAULTED && bytes_equal(next->task, event->task))
        book_violation(page->books, "unretried: a transient error has failed a task", entry->key);
}

static void completion_follow(const struct book_page *page, const struct journal_event *event,
                              struct book_entry *entry)
{
    entry_describe(page, entry, event->task);
    const struct book_assignment *assignment = book_assignment_of(page->run, event->step);

    /* A function can discard an outcome until one of its turns consumes it (books.c). */
    entry->may_have_lost = assignment->may_lose || page->definition->is_code;
    entry->has_lost = assignment->loses;

    entry->was_accepted = event->kind == EV_STEP_FAILED;
    entry->has_result = false;
    entry->is_recorded = true;
    entry->is_doubtful &= event->kind == EV_STEP_FAILED;
    entry->is_waived = false;
    book_commit_follow(entry);
}

/* Returns the effect that a worker stated for this failure. A step that is finished by its key has
 * no fence, so the statement can come from the worker of any attempt. */
static uint8_t stated_effect(const struct book_page *page, const struct journal_event *event,
                             const struct book_assignment *assignment)
{
    if (event->fence.index != 0)
        return assignment->stated;
    if (event->is_inferred)
        return EFFECT_UNSTATED;

    for (const struct book_assignment *each = page->run->assignments; each != NULL;
         each = each->next)
        if (each->entry == assignment->entry && each->stated == event->effect)
            return each->stated;
    return EFFECT_UNSTATED;
}

static void failure_follow(const struct book_page *page, const struct journal_event *event,
                           struct book_assignment *assignment)
{
    struct book_entry *entry = assignment->entry;
    struct problem error;
    problem_unpack(event->value, &error);

    /* A cluster below version 13 records no effect, and goes by the error. */
    const bool is_recorded = event->effect != EFFECT_UNSTATED;
    const uint8_t stated = is_recorded ? stated_effect(page, event, assignment) : EFFECT_UNSTATED;
    if (stated != EFFECT_UNSTATED && (event->effect != stated || event->is_inferred))
        book_violation(page->books, "misrecorded: the worker stated another effect", entry->key);

    assignment->may_straggle = stated != EFFECT_UNSTATED
                                   ? stated == EFFECT_UNKNOWN
                                   : is_ambiguous(&error, event->is_retryable);
    entry->is_doubtful |= assignment->may_straggle;
    entry->had_final_error |= stated == EFFECT_DONE;
    entry->is_unrepeatable |=
        stated == EFFECT_DONE ||
        (is_recorded && assignment->is_at_most_once && assignment->may_straggle);
    if (stated == EFFECT_DONE || bytes_equal(error.title, BYTES_LITERAL(REPORT_UNDELIVERABLE)) ||
        problem_is(error.type, PROBLEM_QUOTA))
        completion_follow(page, event, entry); /* only the result has failed */
    else if (!assignment->is_drained)
        retry_check(page, event, entry, error.status);
}

static void end_follow(const struct book_page *page, const struct journal_event *event,
                       struct book_assignment *assignment)
{
    struct book_entry *entry = assignment->entry;
    if (assignment->is_compensation) {
        entry->is_undoing &= event->kind != EV_STEP_COMPLETED;
    } else if (book_is_child(entry)) {
        /* Its own run records how it has ended. */
    } else if (event->kind == EV_STEP_COMPLETED) {
        completion_follow(page, event, entry);
    } else if (event->kind == EV_STEP_FAILED) {
        entry->was_left = true;
        failure_follow(page, event, assignment);
    } else if (assignment->is_held && event->kind != EV_STEP_RETURNED) {
        assignment->may_straggle = event->kind != EV_STEP_DETACHED;
        entry->was_left |= event->kind != EV_STEP_ABANDONED;
        entry->is_doubtful |= event->kind != EV_STEP_ABANDONED ||
                              (holder_of(page->definition, event->task) == NULL &&
                               (!entry->commits || page->run->is_migrated)) ||
                              book_is_forced(page, event->task) ||
                              (book_is_command(page->events, "skip") && event == page->events + 1);
    }
    assignment->is_held = event->kind == EV_STEP_DETACHED;
}

/* Inside a loop, the pointer of a drain also matches the steps of other items. */
static void drain_follow(const struct book_page *page, const struct journal_event *event)
{
    const bool discards = bytes_equal(event->detail, BYTES_LITERAL(DETAIL_DRAIN_WINNER)) ||
                          bytes_equal(event->detail, BYTES_LITERAL(DETAIL_DRAIN_END)) ||
                          bytes_equal(event->detail, BYTES_LITERAL(DETAIL_DRAIN_CATCH));

    for (struct book_assignment *each = page->run->assignments; each != NULL; each = each->next) {
        const bool is_inside = book_is_inside(each->entry->task, event->task);
        each->is_drained |= is_inside;
        each->may_lose |= discards && (is_inside || page->run->is_migrated);
        if (is_inside)
            each->loses = discards && event->items.size == 0 && !page->run->is_migrated;
    }
}

/* A function that waits for a step to stop cleans up after it, unless a compensation should. */
static void stop_follow(const struct journal_event *event, const struct book_assignment *assignment)
{
    struct book_entry *entry = assignment->entry;
    if (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_REPORT_STOPPED)) && event->value.size == 0)
        entry->is_decided |= entry->holder.size == 0 && !assignment->is_at_most_once;
}

void book_step_follow(const struct book_page *page, const struct journal_event *event)
{
    static const uint8_t ends[] = {EV_STEP_COMPLETED, EV_STEP_FAILED,   EV_STEP_ABANDONED,
                                   EV_STEP_SKIPPED,   EV_STEP_RETURNED, EV_STEP_HANDED_OVER,
                                   EV_STEP_DETACHED,  EV_LEASE_LOST};
    struct book_assignment *assignment = book_assignment_of(page->run, event->step);
    book_identity_check(page, event);
    if (assignment != NULL && event->kind == EV_REPORT_REJECTED)
        book_late_report_follow(event, assignment);

    if (event->kind == EV_DRAIN_STARTED)
        drain_follow(page, event);
    else if (event->kind == EV_STEP_HANDED_OUT)
        dispatch_follow(page, event);
    else if (assignment != NULL && event->kind == EV_REPORT_REJECTED)
        stop_follow(event, assignment);
    else if (assignment != NULL && memchr(ends, event->kind, sizeof ends) != NULL)
        end_follow(page, event, assignment);
}
