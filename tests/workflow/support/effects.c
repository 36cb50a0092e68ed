#include "tests/workflow/support/effects.h"

#include <assert.h>
#include <stdio.h>

#include "proto/messages/remote_messages.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"

enum { RUN_TEXT_BYTES = 36 }; /* the prefix of an idempotency key */

/* The obligation to compensate an effect, or all effects of a child. */
struct duty {
    struct effect_run *owner; /* NULL: the run is no child */
    struct effect_run *heir;  /* a fork whose replayed history contains it */
    struct bytes task;        /* pointer */
    uint32_t step;            /* of a child: the step that it does; any other compensates it */
    bool is_waived;
};

struct effect_run {
    struct effect_run *next;
    struct id128 id, request; /* a child has no id until it starts */
    struct duty duty;
    uint8_t last_outcome; /* enum event_kind; 0: it never finished */
    bool is_migrated;     /* the paths of its tasks may have changed */
    bool was_set;         /* an operator may have supplied the arguments of a compensation */
};

struct effect {
    struct effect *next;
    struct effect_run *run; /* that dispatched it */
    struct bytes key, item, revert_key;
    struct duty duty;
    bool is_applied, is_reverted;
    bool may_recur, may_be_replaced, is_replaced;
};

struct effect_assignment {
    struct effect_assignment *next;
    struct msg_fence fence;
    struct effect *effect; /* NULL: a child has the step */
    struct duty *duty;
    struct effect_run *replayed_by;
    bool is_revert;
};

void effects_done(struct effects *ledger)
{
    arena_done(&ledger->arena);
}

/* Steps without an `item` are not tracked. */
static bool effect_is_applied_by(const struct msg_handout *handout)
{
    return bytes_equal(handout->type, BYTES_LITERAL(EFFECT_APPLY)) &&
           value_map_part(handout->input, BYTES_LITERAL("item")).size > 0;
}

bool effect_is_result_of(const struct msg_handout *handout)
{
    return effect_is_applied_by(handout) ||
           (bytes_equal(handout->type, BYTES_LITERAL(EFFECT_APPLY)) &&
            value_map_part(handout->input, BYTES_LITERAL("work")).size > 0);
}

void effect_result_pack(struct buffer *out, struct bytes idempotency_key)
{
    pack_map(out, 1);
    pack_pair_string(out, "effect", idempotency_key);
}

static void violation_note(struct effects *ledger, const struct effect *effect, const char *what)
{
    if (ledger->violation[0] == '\0')
        (void)snprintf(ledger->violation, sizeof ledger->violation, "effect %.*s %s",
                       (int)effect->key.size, (const char *)effect->key.data, what);
}

/* ---- pointers ---- */

static struct bytes parent_of(struct bytes pointer)
{
    const uint8_t *slash = pointer.size > 0 ? memrchr(pointer.data, '/', pointer.size) : NULL;
    return bytes_of(pointer.data, slash != NULL ? (size_t)(slash - pointer.data) : 0);
}

static struct bytes suffix_of(struct bytes text, size_t begin)
{
    return bytes_of(text.data + begin, text.size - begin);
}

static bool is_inside(struct bytes pointer, struct bytes outer)
{
    return bytes_have_prefix(pointer, outer) &&
           (pointer.size == outer.size || pointer.data[outer.size] == '/');
}

static bool contains(struct bytes text, const char *part)
{
    return text.size > 0 && memmem(text.data, text.size, part, strlen(part)) != NULL;
}

/* A move may redo its target and the tasks after it in the same list, but no other branch. Lists
 * have fewer than ten tasks, so the first digit orders them. */
static bool is_moved_over(struct bytes pointer, struct bytes target)
{
    const struct bytes list = parent_of(parent_of(target));
    if (bytes_equal(suffix_of(list, parent_of(list).size), BYTES_LITERAL("/branches")))
        return is_inside(pointer, target);
    return is_inside(pointer, list) && pointer.data[list.size + 1] >= target.data[list.size + 1];
}

/* ---- runs ---- */

static struct effect_run *run_add(struct effects *ledger, struct id128 request)
{
    struct effect_run *run = ledger->runs;
    while (run != NULL && !id128_equal(run->request, request))
        run = run->next;
    if (run != NULL)
        return run;
    run = ARENA_NEW(&ledger->arena, struct effect_run);
    assert(run != NULL);
    *run = (struct effect_run){.next = ledger->runs, .request = request};
    return ledger->runs = run;
}

static struct effect_run *run_get(struct effects *ledger, const struct view *view, struct id128 id)
{
    struct effect_run *run = ledger->runs;
    while (run != NULL && !id128_equal(run->id, id))
        run = run->next;
    if (run != NULL)
        return run;
    const struct changes rows = {.view = view, .arena = &ledger->arena};
    struct run_row row;
    if (find_run(&rows, id, &row) != PAWL_OK)
        return NULL;
    run = run_add(ledger, row.request);
    run->id = id;
    return run;
}

/* Whether `top` must compensate the effect; if `top` is NULL, whether any run must. */
static bool is_owed(const struct effect *effect, const struct effect_run *top)
{
    if (!effect->is_applied || effect->is_reverted)
        return false;
    const struct duty *duty = &effect->duty;
    for (; !duty->is_waived && duty->owner->last_outcome != EV_WORKFLOW_TERMINATED;
         duty = &duty->owner->duty) {
        if (duty->owner == top)
            return true;
        if (duty->owner->duty.owner == NULL)
            return top == NULL && duty->owner->last_outcome != EV_WORKFLOW_COMPLETED;
    }
    return false;
}

static void debts_check(struct effects *ledger, const struct effect_run *top)
{
    for (const struct effect *effect = ledger->effects; effect != NULL; effect = effect->next)
        if (is_owed(effect, top))
            violation_note(ledger, effect, "is not compensated after a cancel");
}

bool effects_are_settled(struct effects *ledger)
{
    debts_check(ledger, NULL);
    return ledger->violation[0] == '\0';
}

/* ---- assignments ---- */

static struct effect *effect_find(const struct effects *ledger, struct bytes key)
{
    struct effect *effect = ledger->effects;
    while (effect != NULL && !bytes_equal(effect->key, key))
        effect = effect->next;
    return effect;
}

/* A task in a `catch` handles a new error each time, so its key may change. */
static void predecessors_replace(struct effects *ledger, const struct effect *fresh)
{
    if (contains(fresh->duty.task, "/catch/"))
        return;
    for (struct effect *old = fresh->next; old != NULL; old = old->next) {
        if (old->run != fresh->run || old->is_replaced || !bytes_equal(old->item, fresh->item) ||
            !bytes_equal(old->duty.task, fresh->duty.task))
            continue;
        if (!old->may_be_replaced)
            violation_note(ledger, old, "is attempted again under another key");
        old->is_replaced = true;
    }
}

static void item_check(struct effects *ledger, const struct effect_run *run, struct bytes outcome)
{
    const bool has_failed = value_map_is_true(outcome, BYTES_LITERAL("failed"));
    for (const struct effect *effect = ledger->effects; effect != NULL; effect = effect->next) {
        if (effect->run != run || effect->duty.is_waived ||
            !bytes_equal(effect->item, value_map_part(outcome, BYTES_LITERAL("item"))))
            continue;
        if (has_failed && effect->is_applied && !effect->is_reverted)
            violation_note(ledger, effect, "is not compensated, although its item has failed");
        if (!has_failed && effect->is_reverted && contains(effect->duty.task, "/" EFFECT_ITEM_TASK))
            violation_note(ledger, effect, "is compensated, although its item has completed");
    }
}

static void outcomes_check(struct effects *ledger, const struct effect_run *run,
                           const struct msg_handout *handout)
{
    struct node_elements list =
        node_elements_of(value_map_part(handout->input, BYTES_LITERAL("outcomes")));
    struct bytes outcome;
    int64_t count, item, index = 0;
    if (!value_integer(value_map_part(handout->input, BYTES_LITERAL("count")), &count))
        return;
    for (; node_element_next(&list, &outcome) &&
           value_integer(value_map_part(outcome, BYTES_LITERAL("item")), &item) && item == index;
         index++)
        item_check(ledger, run, outcome);
    if (index != count || list.left > 0)
        violation_note(ledger, &(struct effect){.key = handout->idempotency_key},
                       "follows a loop whose results are incomplete or out of order");
}

static struct effect *apply_follow(struct effects *ledger, struct effect_run *run,
                                   struct bytes task, const struct msg_handout *handout)
{
    struct effect *effect = effect_find(ledger, handout->idempotency_key);
    outcomes_check(ledger, run, handout);
    if (!effect_is_applied_by(handout))
        return NULL;
    if (effect == NULL) {
        effect = ARENA_NEW(&ledger->arena, struct effect);
        assert(effect != NULL);
        *effect = (struct effect){.next = ledger->effects,
                                  .run = run,
                                  .key = handout->idempotency_key,
                                  .item = value_map_part(handout->input, BYTES_LITERAL("item")),
                                  .duty = {.owner = run, .task = task}};
        ledger->effects = effect;
        predecessors_replace(ledger, effect);
    } else if (effect->revert_key.size > 0) {
        violation_note(ledger, effect, "is redone under its old key after its compensation");
    } else if (effect->is_replaced) {
        violation_note(ledger, effect, "recurs after its task got a new key");
    } else if (effect->is_applied && !effect->may_recur) {
        violation_note(ledger, effect, "is redone under its old key");
    }
    return effect;
}

/* Without a result, the effect is the key of the compensation, less its suffixes, in the run that
 * dispatched the step. Returns NULL if no worker has seen that key. */
static struct effect *reverted_find(struct effects *ledger, const struct msg_handout *handout,
                                    struct bytes run)
{
    const struct bytes named = value_map_string(handout->input, BYTES_LITERAL("effect"));
    if (named.size > 0)
        return effect_find(ledger, named);
    const struct bytes path = suffix_of(parent_of(handout->idempotency_key), RUN_TEXT_BYTES);
    char key[512];
    (void)snprintf(key, sizeof key, "%.*s%.*s", (int)run.size, (const char *)run.data,
                   (int)path.size, (const char *)path.data);
    return effect_find(ledger, bytes_of(key, strcspn(key, "@")));
}

static struct effect *revert_follow(struct effects *ledger, const struct effect_run *run,
                                    const struct msg_handout *handout)
{
    const struct bytes key = handout->idempotency_key;
    struct bytes origin = value_map_string(handout->input, BYTES_LITERAL("run"));

    /* Where arguments cannot be computed, the simulator's operator sets some that name no run. */
    if (origin.size == 0 && run->was_set)
        origin = bytes_of(key.data, RUN_TEXT_BYTES);

    struct effect *effect = reverted_find(ledger, handout, origin);
    if (effect == NULL)
        return NULL;
    if (effect->is_reverted)
        violation_note(ledger, effect, "is compensated twice");
    if (!bytes_equal(origin, bytes_of(effect->key.data, RUN_TEXT_BYTES)))
        violation_note(ledger, effect, "is compensated with other arguments than were captured");
    if (effect->revert_key.size > 0 && !bytes_equal(effect->revert_key, key))
        violation_note(ledger, effect, "is compensated under two keys");
    for (const struct effect *other = ledger->effects; other != NULL; other = other->next)
        if (other != effect && bytes_equal(other->revert_key, key))
            violation_note(ledger, effect, "is compensated under the key of another compensation");
    effect->revert_key = key;
    return effect;
}

static void assignment_follow(struct effects *ledger, const struct view *view,
                              struct effect_run *run, const struct journal_event *event)
{
    struct effect_assignment assignment = {
        .next = ledger->assignments,
        .fence = event->fence,
        .is_revert = bytes_equal(event->type, BYTES_LITERAL(EFFECT_REVERT))};
    struct msg_handout handout;
    if (contains(event->type, ":")) {
        assignment.duty = &run_add(ledger, event->session)->duty;
        if (assignment.duty->owner == NULL)
            *assignment.duty = (struct duty){
                .owner = run, .task = arena_copy(&ledger->arena, event->task), .step = event->step};
        assignment.is_revert = event->step != assignment.duty->step;
    } else if ((assignment.is_revert || bytes_equal(event->type, BYTES_LITERAL(EFFECT_APPLY))) &&
               wf_handout(view, event->session, &event->fence, &ledger->arena, &handout) ==
                   PAWL_OK) {
        assignment.effect =
            assignment.is_revert
                ? revert_follow(ledger, run, &handout)
                : apply_follow(ledger, run, arena_copy(&ledger->arena, event->task), &handout);
        assignment.duty = assignment.effect != NULL ? &assignment.effect->duty : NULL;
    }
    if (assignment.duty == NULL)
        return;
    ledger->assignments = ARENA_NEW(&ledger->arena, struct effect_assignment);
    assert(ledger->assignments != NULL);
    *ledger->assignments = assignment;
}

static struct effect_assignment *assignment_find(const struct effects *ledger,
                                                 const struct msg_fence *fence)
{
    struct effect_assignment *assignment = ledger->assignments;
    while (assignment != NULL && !fence_equal(&assignment->fence, fence))
        assignment = assignment->next;
    return assignment;
}

static void completion_follow(struct effects *ledger, const struct journal_event *event)
{
    const struct effect_assignment *assignment = assignment_find(ledger, &event->fence);
    if (assignment == NULL || assignment->effect == NULL)
        return;
    if (assignment->is_revert) {
        assignment->effect->is_reverted = true;
        ledger->compensated_count++;
    } else {
        assignment->effect->is_applied = true;
        assignment->effect->may_recur = event->kind == EV_STEP_FAILED;
    }
}

/* ---- history events ---- */

static bool is_command(const struct journal_event *event, const char *name)
{
    return event->kind == EV_CONTROLLED && bytes_equal(event->type, bytes_string(name));
}

static bool is_undeliverable(const struct journal_event *event)
{
    return event->kind == EV_STEP_FAILED &&
           bytes_equal(value_map_string(event->value, BYTES_LITERAL("title")),
                       BYTES_LITERAL(REPORT_UNDELIVERABLE));
}

static bool is_renewed_by_compensation(struct bytes pointer, struct bytes compensation)
{
    if (contains(compensation, "/" EFFECT_CONCURRENT_TASK))
        return false;
    return contains(compensation, "/" EFFECT_WIDE_TASK) ||
           is_inside(pointer, parent_of(parent_of(parent_of(parent_of(compensation)))));
}

/* If the outcome of the step is unknown, the compensation asks an operator first. */
static bool is_reached_by_compensation(const struct journal_event *event)
{
    if (event->kind == EV_INCIDENT_RAISED)
        return contains(event->detail, "may have taken effect");
    return event->kind == EV_STEP_SCHEDULED && bytes_equal(event->detail, BYTES_LITERAL("undo"));
}

/* A migration by block changes the path of a task, and keeps its name. */
static bool is_same_task(const struct effect_run *run, struct bytes a, struct bytes b)
{
    if (!run->is_migrated)
        return bytes_equal(a, b);
    return bytes_equal(suffix_of(a, parent_of(a).size), suffix_of(b, parent_of(b).size));
}

/* Notes which keys of the run may change or recur from now on. */
static void keys_release(struct effects *ledger, const struct effect_run *run,
                         const struct journal_event *event)
{
    const bool is_retry =
        event->kind == EV_TIMER_FIRED && bytes_equal(event->detail, BYTES_LITERAL("retry"));
    for (struct effect *effect = ledger->effects; effect != NULL; effect = effect->next) {
        if (effect->run != run)
            continue;
        if (event->kind == EV_COMPENSATION_STARTED)
            effect->may_be_replaced |= is_renewed_by_compensation(effect->duty.task, event->task);
        else if (is_reached_by_compensation(event))
            effect->may_be_replaced |= is_same_task(run, effect->duty.task, event->task);
        else if (is_command(event, "retry") && !effect->is_applied)
            effect->may_be_replaced |= value_map_is_true(event->value, BYTES_LITERAL("newKey"));
        else if (is_command(event, "move"))
            effect->may_be_replaced |= is_moved_over(effect->duty.task, event->task);
        else if (is_retry)
            effect->may_recur |= is_inside(effect->duty.task, event->task);
    }
}

static void skip_follow(struct effects *ledger, const struct effect_run *run, struct bytes task)
{
    for (struct effect_assignment *each = ledger->assignments; each != NULL; each = each->next)
        if (each->duty->owner == run && is_same_task(run, each->duty->task, task))
            each->duty->is_waived = true;
}

static bool confirms_final_step(const struct journal_event *event)
{
    if (is_command(event, "settle"))
        return bytes_equal(value_map_string(event->value, BYTES_LITERAL("effect")),
                           BYTES_LITERAL("done")) &&
               contains(event->value, "/" EFFECT_FINAL_TASK);
    return (event->kind == EV_STEP_COMPLETED || event->effect == EFFECT_DONE) &&
           contains(event->task, "/" EFFECT_FINAL_TASK);
}

/* A commit ends the list of a loop, so it covers no task outside that list. */
static void commit_follow(struct effects *ledger, const struct effect_run *run,
                          const struct journal_event *event)
{
    const bool is_final = confirms_final_step(event);
    if (!is_final &&
        (event->kind != EV_TASK_COMPLETED || !contains(event->task, "/" EFFECT_COMMIT_TASK)))
        return;
    for (struct effect_assignment *each = ledger->assignments; each != NULL; each = each->next)
        if ((each->duty->owner == run || each->duty->heir == run) &&
            (is_final || is_inside(each->duty->task, parent_of(parent_of(event->task)))))
            each->duty->is_waived = true;
}

/* A child that an operator continues after its family has finished for good is on its own. */
static void command_follow(struct effect_run *run)
{
    for (const struct effect_run *above = run->duty.owner; above != NULL; above = above->duty.owner)
        if (above->last_outcome == EV_WORKFLOW_TERMINATED ||
            (above->last_outcome == EV_WORKFLOW_COMPLETED && above->duty.owner == NULL))
            run->duty.is_waived = true;
}

/* A fork inside the replayed history only matters if it did not take over. */
static void fork_follow(struct effects *ledger, struct effect_run *run,
                        const struct journal_event *event, bool is_past)
{
    const bool takes_over = value_map_is_true(event->value, BYTES_LITERAL("undoes"));
    for (struct effect_assignment *each = ledger->assignments; each != NULL; each = each->next) {
        if (each->duty->heir == run && !takes_over)
            each->duty->heir = NULL;
        if (each->duty->heir == run && !is_past)
            each->duty->owner = run;
    }
}

/* A fork inherits the steps that completed in its replayed history, and those that left a
 * compensation there. */
static void replay_follow(struct effects *ledger, struct effect_run *run,
                          const struct journal_event *event)
{
    struct effect_assignment *assignment = assignment_find(ledger, &event->fence);
    if (event->kind == EV_STEP_HANDED_OUT && assignment != NULL)
        assignment->replayed_by = run;
    if (event->kind == EV_COMPENSATION_CAPTURED)
        for (assignment = ledger->assignments; assignment != NULL; assignment = assignment->next)
            if (assignment->replayed_by == run && !assignment->is_revert &&
                bytes_equal(assignment->duty->task, event->task))
                break;
    const bool is_inherited =
        event->kind == EV_COMPENSATION_CAPTURED ||
        (event->kind == EV_STEP_COMPLETED && assignment != NULL && assignment->effect != NULL);
    if (is_inherited && assignment != NULL)
        assignment->duty->heir = run;
}

static void event_follow(struct effects *ledger, const struct view *view, struct effect_run *run,
                         const struct journal_event *event)
{
    if (event->kind == EV_STEP_HANDED_OUT)
        assignment_follow(ledger, view, run, event);
    else if (event->kind == EV_STEP_COMPLETED || event->effect == EFFECT_DONE ||
             is_undeliverable(event))
        completion_follow(ledger, event);
    else if (event->kind == EV_STEP_SKIPPED)
        skip_follow(ledger, run, event->task);
    else if (event->kind == EV_WORKFLOW_CANCELLED)
        debts_check(ledger, run);
    else
        keys_release(ledger, run, event);
    if (event->kind == EV_CONTROLLED)
        command_follow(run);
    run->was_set |= is_command(event, "set");
    run->is_migrated |= is_command(event, "migrate");
    if (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_WORKFLOW_TERMINATED ||
        event->kind == EV_WORKFLOW_CANCELLED)
        run->last_outcome = event->kind;
}

bool effects_follow(struct effects *ledger, const struct view *view,
                    const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    struct effect_run *run = id128_is_none(record->run) ? NULL : run_get(ledger, view, record->run);
    for (size_t i = 0; run != NULL && i < record->events.count; i++) {
        commit_follow(ledger, run, &events[i]);
        if (is_command(&events[i], "fork"))
            fork_follow(ledger, run, &events[i], record->is_past);
        else if (record->is_past)
            replay_follow(ledger, run, &events[i]);
        else
            event_follow(ledger, view, run, &events[i]);
    }
    return ledger->violation[0] == '\0';
}
