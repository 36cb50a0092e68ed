/* Records what workers do, and follows the lives of runs. */
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "proto/base/random.h"
#include "proto/messages/remote_messages.h"
#include "tests/workflow/ledger/entries.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/state/fault.h"

void books_done(struct books *books)
{
    arena_done(&books->arena);
    arena_done(&books->scratch);
}

/* ---- workers ---- */

static struct book_assignment *assignment_find(const struct books *books, struct id128 id,
                                               const struct msg_fence *fence)
{
    const struct book_run *run = book_run_find(books, id);
    struct book_assignment *assignment = run != NULL ? run->assignments : NULL;
    while (assignment != NULL && !fence_equal(&assignment->fence, fence))
        assignment = assignment->next;
    return assignment;
}

static void assignment_perform(struct books *books, struct book_assignment *assignment)
{
    struct book_entry *entry = assignment->entry;
    assignment->has_performed = true;
    if (assignment->is_compensation) {
        entry->is_compensated = true;
    } else if (!entry->is_performed) {
        entry->is_performed = true;
        entry->is_late = entry->is_compensated;
        books->effect_count++;
    }
}

void books_perform(struct books *books, struct id128 run, const struct msg_fence *fence)
{
    struct book_assignment *assignment = assignment_find(books, run, fence);
    if (assignment != NULL)
        assignment_perform(books, assignment);
}

void books_report(struct books *books, const struct msg_report *report)
{
    struct book_assignment *assignment = assignment_find(books, report->run, &report->fence);
    if (assignment == NULL)
        return;
    assignment->entry->had_final_error |= report->fault.is_final;
    if (report->outcome == REPORT_FAILED)
        assignment->stated = report->fault.effect;
    if (report->outcome == REPORT_FAILED && report->fault.effect == EFFECT_NONE) {
        assignment->may_straggle = false;
        assignment->entry->is_denied |= assignment->has_performed;
    }
    if (report->outcome == REPORT_COMPLETED || report->fault.effect == EFFECT_DONE ||
        bytes_equal(report->fault.title, BYTES_LITERAL(REPORT_UNDELIVERABLE)))
        assignment_perform(books, assignment);
}

void books_report_again(struct books *books, const struct msg_report *report)
{
    const struct book_assignment *assignment = assignment_find(books, report->run, &report->fence);
    if (assignment != NULL && !assignment->is_compensation && report->outcome == REPORT_COMPLETED)
        assignment->entry->is_claimed = true;
}

void books_straggle(struct books *books, uint64_t odds)
{
    assert(odds > 0);
    for (const struct book_run *run = books->runs; run != NULL; run = run->next)
        for (struct book_assignment *each = run->assignments; each != NULL; each = each->next)
            if (each->may_straggle && random_next(&books->random) % odds == 0)
                assignment_perform(books, each);
}

bool books_look_up(struct books *books, struct bytes key)
{
    bool has_happened = false;
    for (const struct book_run *run = books->runs; run != NULL; run = run->next)
        for (struct book_assignment *each = run->assignments; each != NULL; each = each->next)
            if (bytes_equal(each->entry->key, key)) {
                each->may_straggle = false;
                has_happened = each->entry->is_performed;
            } else if (key.size > 0 && bytes_equal(each->key, key)) {
                has_happened = each->entry->is_compensated;
            }
    return has_happened;
}

/* ---- runs ---- */

bool books_is_child_waived(const struct books *books, struct id128 child)
{
    const struct book_run *run = book_run_find(books, child);
    while (run != NULL && run->origin != NULL && !run->origin->is_waived)
        run = run->origin->run;
    return run != NULL && run->origin != NULL;
}

/* Searches all runs, because a fork may have become the parent. */
static struct book_entry *call_find(const struct books *books, const struct run_row *child)
{
    struct book_entry *call = books->tracked;
    while (call != NULL && !(book_is_child(call) && id128_equal(call->child, child->request)))
        call = call->track.next;
    return call;
}

static struct book_run *run_add(struct books *books, const struct view *view, struct id128 id,
                                const struct run_row *row)
{
    const struct book_run *parent = book_run_find(books, row->parent.run);
    struct book_entry *origin = parent != NULL ? parent->entries : NULL;
    while (origin != NULL && !id128_equal(origin->child, row->request))
        origin = origin->next;
    struct book_run *run = ARENA_NEW(&books->arena, struct book_run);
    assert(run != NULL);
    *run = (struct book_run){
        .next = books->runs,
        .id = id,
        .namespace_name = arena_copy(&books->arena, row->namespace_name),
        .origin = origin,
        .expects_notes = row->keeps_notes,
        .has_identities = row->keeps_notes, /* both came with one cluster version */
        .is_tracked = books->tracked_prefix != NULL &&
                      bytes_have_prefix(row->definition, bytes_string(books->tracked_prefix)),
        .call = call_find(books, row)};
    if (origin != NULL) {
        const struct bytes input =
            value_map_part(book_show(books, view, run), BYTES_LITERAL("input"));
        origin->work = arena_copy(&books->arena, value_map_string(input, BYTES_LITERAL("work")));
    }
    return books->runs = run;
}

static void failure_check(const struct book_page *page)
{
    const struct definition *definition = page->definition;
    struct problem error;
    if (definition->is_standard || definition->compensates_on_fault || page->run->is_given_up ||
        page->run->is_migrated)
        return;
    problem_unpack(
        value_map_part(book_show(page->books, page->view, page->run), BYTES_LITERAL("fault")),
        &error);
    const struct task *task = book_task_find(definition, error.instance);
    if (task == NULL) /* only `raise` can give another instance */
        return;
    if (definition->is_code && task->index == CODE_FUNCTION) /* the command `fail` */
        return;
    const bool is_step =
        task->call_type.size > 0 && task->first == 0 && !task->is_human && !task->awaits_child;
    if (value_map_part(task->source, BYTES_LITERAL("raise")).size == 0 &&
        !(problem_is(error.type, PROBLEM_TIMEOUT) && !is_step) &&
        !(problem_is(error.type, PROBLEM_VALIDATION) && task->index == 0))
        book_violation(page->books, "failed: an error has ended a safe run", error.instance);
}

/* A step whose outcome the function has received is a loser only if a drain has made it one. */
static void outcome_follow(const struct book_page *page, struct bytes input)
{
    char item[24];
    int64_t id = 0;
    (void)value_integer(value_map_part(input, BYTES_LITERAL("id")), &id);
    (void)snprintf(item, sizeof item, "[%lld]", (long long)id);

    for (struct book_assignment *each = page->run->assignments; each != NULL; each = each->next) {
        const char *key = arena_string(&page->books->scratch, each->entry->key);
        if (!each->is_compensation && strstr(key, item) != NULL) {
            each->entry->may_have_lost &= each->may_lose;
            return;
        }
    }
}

static void turn_follow(const struct book_page *page, uint32_t number)
{
    struct changes rows = {.view = page->view, .arena = &page->books->scratch};
    struct bytes turn, event;
    const enum pawl_error error =
        changes_get(&rows, TABLE_TAKEN, key_code_turn(rows.arena, page->run->id, number), &turn);
    assert(error == PAWL_OK);

    struct node_elements events = node_elements_of(value_map_part(turn, BYTES_LITERAL("events")));
    while (node_element_next(&events, &event)) {
        const struct bytes kind = value_map_string(event, BYTES_LITERAL("input"));
        if (bytes_equal(kind, BYTES_LITERAL("result")) || bytes_equal(kind, BYTES_LITERAL("error")))
            outcome_follow(page, event);
    }
}

static void run_follow(const struct book_page *page, const struct journal_event *event)
{
    struct book_run *run = page->run;
    run->is_given_up |= book_is_command(event, "give up");
    run->is_migrated |= book_is_command(event, "migrate");
    if (event->kind == EV_TURN_ACCEPTED)
        turn_follow(page, event->attempt);
    if (event->kind == EV_WORKFLOW_FAULTED) {
        failure_check(page);
        run->is_given_up = false;
    }
    if (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_WORKFLOW_FAULTED ||
        event->kind == EV_WORKFLOW_CANCELLED || event->kind == EV_WORKFLOW_TERMINATED)
        run->outcome = event->kind;
}

/* A fork may take over the compensations of the steps in its copied history. debts.c follows
 * them from there. */
static void replay_follow(const struct books *books, const struct journal_event *event)
{
    for (const struct book_run *run = books->runs; run != NULL && event->kind == EV_STEP_HANDED_OUT;
         run = run->next)
        for (const struct book_assignment *each = run->assignments; each != NULL; each = each->next)
            if (fence_equal(&each->fence, &event->fence))
                each->entry->is_waived = each->entry->is_forked = true;
}

static void doubt_copy(const struct book_page *page, const struct journal_event *event)
{
    if (event->kind != EV_LEASE_LOST && event->kind != EV_STEP_HANDED_OVER)
        return;

    struct book_doubt *doubt = ARENA_NEW(&page->books->arena, struct book_doubt);
    assert(doubt != NULL);
    *doubt = (struct book_doubt){page->run->doubts, event->step};
    page->run->doubts = doubt;
}

/* Resolving an incident removes a name, so the final audit would not see it. */
static void names_check(const struct book_page *page)
{
    bool has_incident = false;
    for (size_t i = 0; i < page->event_count; i++)
        has_incident |= page->events[i].kind == EV_INCIDENT_RAISED;
    if (!has_incident)
        return;
    const struct bytes shown = book_show(page->books, page->view, page->run);
    for (const struct book_entry *entry = page->run->entries; entry != NULL; entry = entry->next)
        book_name_check(page->books, shown, entry);
}

static void event_follow(const struct book_page *page, const struct journal_event *event)
{
    if (page->run->is_tracked)
        book_debt_follow(page, event);
    if (page->run->is_tracked && !page->is_past)
        book_key_follow(page, event);
    if (page->definition == NULL)
        return;

    if (page->is_past) {
        replay_follow(page->books, event);
        doubt_copy(page, event);
        return;
    }
    book_scope_follow(page, event);
    book_step_follow(page, event);
    run_follow(page, event);
}

bool books_follow(struct books *books, const struct view *view, const struct journal_record *record)
{
    const struct changes rows = {.view = view, .arena = &books->scratch};
    struct run_row row;
    struct book_page page = {.books = books,
                             .view = view,
                             .run = book_run_find(books, record->run),
                             .events = record->events.elements,
                             .event_count = record->events.count,
                             .is_past = record->is_past};
    arena_reset(&books->scratch);
    if (find_run(&rows, record->run, &row) != PAWL_OK)
        return books->violation[0] == '\0';
    if (page.run == NULL)
        page.run = run_add(books, view, record->run, &row);
    page.run->expects_notes &= !row.is_quarantined;
    if (wf_definition_get(books->engine, &rows, &row, &page.definition, NULL) != PAWL_OK)
        page.definition = NULL; /* the version of a finished run was deleted */
    if (page.definition != NULL && book_is_forced(&page, bytes_of(NULL, 0)))
        for (struct book_entry *entry = page.run->entries; entry != NULL; entry = entry->next)
            entry->may_be_cut |=
                entry->is_in_scope || page.run->compensates_widely || page.run->is_migrated;
    for (size_t i = 0; i < page.event_count; i++)
        event_follow(&page, &page.events[i]);
    if (page.definition == NULL)
        return books->violation[0] == '\0';

    names_check(&page);
    if (run_status_is_open(row.status))
        page.run->outcome = 0;
    return books->violation[0] == '\0';
}
