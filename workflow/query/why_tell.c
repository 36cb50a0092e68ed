/* Why a run stands still, in sentences. */
#include <assert.h>

#include "proto/reasons/doubts.h"
#include "proto/value/counted.h"
#include "workflow/query/why.h"

#include "proto/messages/client_messages.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/read/node.h"
#include "workflow/query/why_words.h"
#include "workflow/time/time.h"

enum {
    NAMED_MAX = 3,  /* workers in a sentence */
    SHOWN_MAX = 20, /* beside it */
    /* A leader has just begun: workers may be on their way to it. */
    SETTLED_US = 15000000,
};

/* ---- a step that no worker has ---- */

struct crew {
    const struct worker_seen *at[SHOWN_MAX];
    size_t count, away_count, drained_count;
    uint64_t places, taken; /* of the others */
};

/* With `is_large`, only the workers that take large values count. */
static struct crew crew_of(const struct teller *teller, const struct wait *wait, bool is_large)
{
    const struct worker_seen *all = teller->workers->now.elements;
    struct crew crew = {.count = 0};
    for (size_t i = 0; i < teller->workers->now.count; i++) {
        const struct worker_seen *worker = &all[i];
        if (!worker_serves(worker, teller->why->namespace_name, wait->type) ||
            (is_large && !worker->takes_large_values))
            continue;
        if (crew.count < SHOWN_MAX)
            crew.at[crew.count] = worker;
        crew.count++;
        crew.away_count += worker->is_away;
        crew.drained_count += !worker->is_away && worker->is_drained;
        if (!worker->is_away && !worker->is_drained) {
            crew.places += worker->places;
            crew.taken += worker->taken;
        }
    }
    return crew;
}

static void say_crew(struct teller *teller, const struct crew *crew)
{
    const size_t named = crew->count < NAMED_MAX ? crew->count : NAMED_MAX;
    for (size_t i = 0; i < named; i++) {
        say(teller, i == 0 ? ": " : ", ");
        say_worker(teller, crew->at[i]);
    }
    if (crew->count > named)
        say(teller, " and %zu more", crew->count - named);
}

static const struct past_worker *last_seen(const struct teller *teller, const struct wait *wait)
{
    const struct past_worker *past = teller->workers->past.elements;
    for (size_t i = 0; i < teller->workers->past.count; i++)
        if (bytes_equal(past[i].type, wait->type) &&
            bytes_equal(past[i].namespace_name, teller->why->namespace_name))
            return &past[i];
    return NULL;
}

static void removed_api_tell(struct teller *teller, const struct wait *wait)
{
    static const struct {
        const char *name, *advice;
    } apis[] = {
        [REMOVED_USES] = {"uses", "a workflow with 'uses' needs a worker with the SDK of 0.8.0"},
        [REMOVED_RULES_1] = {"rules-1",
                             "the run follows rules 1, and needs a worker with the SDK of 0.8.0"},
        [REMOVED_UNSAFE_DEFAULTS] = {"unsafe-defaults",
                                     "a version without safe defaults needs a worker with the SDK "
                                     "of 0.8.0, or in Python and Go one that lists it in 'also'"},
    };
    assert(wait->removed_api != REMOVED_NONE && wait->removed_api < sizeof apis / sizeof apis[0]);
    note(teller, named_string("removedApi", apis[wait->removed_api].name));
    say(teller, "%s", apis[wait->removed_api].advice);
}

static void nobody_tell(struct teller *teller, const struct wait *wait)
{
    const struct past_worker *past = last_seen(teller, wait);
    const struct bytes space = teller->why->namespace_name;
    const uint64_t known_us = since(teller, teller->workers->since_us);
    teller->because = REASON_WAIT_NO_WORKER;
    note(teller, named_flag("isConnector", connector_is_served(wait->type)));
    say(teller, "no worker serves ");
    say_type(teller, wait);
    say(teller, " in namespace %.*s", (int)space.size, (const char *)space.data);
    if (wait->cause == WAIT_FOR_WORKER && wait->detail.size > 0) {
        say(teller, "; its connector last reported: ");
        say_bytes(teller, wait->detail);
    } else if (past != NULL) {
        say(teller, " (last seen ");
        say_time(teller, since(teller, past->at_us));
        say(teller, " ago on host %.*s)", (int)past->host.size,
            past->host.size > 0 ? (const char *)past->host.data : "");
    } else if (known_us < SETTLED_US) {
        say(teller, "; the leader has just changed, and workers may still be reconnecting");
    } else {
        say(teller, " (and none has in the ");
        say_time(teller, known_us);
        say(teller, " since this leader was elected)");
    }
    if (connector_is_served(wait->type))
        say(teller, "; start a connector");
    if (wait->removed_api != REMOVED_NONE) {
        say(teller, "; ");
        removed_api_tell(teller, wait);
    }
}

static void too_old_tell(struct teller *teller, const struct wait *wait, const struct crew *crew)
{
    teller->because = REASON_WAIT_WORKERS_TOO_OLD;
    if (teller->why->workflow_id.size > NAME_BYTES_MAX)
        say(teller, "the workflow ID has more than %d bytes", NAME_BYTES_MAX);
    else
        say(teller, "the step has a value of more than 1 MiB");
    say(teller, ", which needs a worker and a gateway of 0.9.0 or later, or polls with the header "
                "Pawl-Large-Values; upgrade the workers of ");
    say_type(teller, wait);
    say_crew(teller, crew);
}

static void worker_tell(struct teller *teller, const struct wait *wait)
{
    const struct crew all = crew_of(teller, wait, false);
    const struct crew crew = wait->has_large_value ? crew_of(teller, wait, true) : all;
    if (all.count == 0) {
        nobody_tell(teller, wait);
        return;
    }
    if (crew.count == 0) {
        too_old_tell(teller, wait, &all);
        return;
    }
    if (crew.places > crew.taken) {
        teller->because = REASON_WAIT_DISPATCHING;
        say_type(teller, wait);
        say(teller, " is about to be dispatched to a worker");
        return;
    }
    const bool is_nobody_there = crew.away_count + crew.drained_count == crew.count;
    if (!is_nobody_there) {
        teller->because = REASON_WAIT_WORKERS_BUSY;
        note(teller, named_number("slots", crew.places));
        if (crew.places == 1)
            say(teller, "the only worker slot for ");
        else
            say(teller, "all %llu worker slots for ", (unsigned long long)crew.places);
        say_type(teller, wait);
        say(teller, crew.places == 1 ? " is busy" : " are busy");
    } else if (crew.drained_count > 0) {
        teller->because = REASON_WAIT_WORKERS_DRAINED;
        say(teller, "all workers of ");
        say_type(teller, wait);
        say(teller, " are drained and accept no new steps");
    } else {
        teller->because = REASON_WAIT_WORKERS_DISCONNECTED;
        say(teller, "the workers of ");
        say_type(teller, wait);
        say(teller, " have lost their connection");
    }
    say_crew(teller, &crew);
}

static void limit_tell(struct teller *teller, const struct wait *wait)
{
    if (wait->due_us != 0 && wait->due_us <= teller->now_us) {
        worker_tell(teller, wait);
        return;
    }
    teller->because = REASON_WAIT_LIMIT;
    note(teller, named_flag("paused", wait->is_limit_paused));
    say(teller, "a limit holds back ");
    say_type(teller, wait);
    say(teller, ": ");
    say_bytes(teller, wait->detail);
    if (wait->due_us == 0)
        return;
    say(teller, "; it continues in ");
    say_time(teller, until(teller, wait->due_us));
}

/* ---- everything else ---- */

static void report_tell(struct teller *teller, const struct wait *wait)
{
    const struct worker_seen *all = teller->workers->now.elements;
    const struct worker_seen *found = NULL;
    for (size_t i = 0; i < teller->workers->now.count; i++)
        if (id128_equal(all[i].session, wait->session))
            found = &all[i];
    teller->because = REASON_WAIT_STEP_RUNNING;
    say_type(teller, wait);
    say(teller, " is running");
    if (wait->since_us != 0) {
        say(teller, " for ");
        say_time(teller, since(teller, wait->since_us));
    }
    if (wait->attempt > 1)
        say(teller, ", attempt %u", wait->attempt);
    say(teller, ", by ");
    if (found != NULL)
        say_worker(teller, found);
    if (found == NULL || found->is_away)
        say(teller,
            found != NULL ? ", which has lost its connection" : "a worker that is shutting down");
    if (wait->due_us == 0)
        return;
    say(teller, "; at the latest, its outcome counts as unknown in ");
    say_time(teller, until(teller, wait->due_us));
}

static void detached_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_DETACHED;
    note(teller, named_text("key", wait->detail));
    say_type(teller, wait);
    say(teller, wait->detail.size == 0
                    ? " is detached, and waits for a POST to its callback URL"
                    : " is detached, and waits to be completed or failed by its key ");
    say_bytes(teller, wait->detail);
    say(teller, wait->due_us == 0 ? "; it has no timeout" : "; it times out in ");
    if (wait->due_us != 0)
        say_time(teller, until(teller, wait->due_us));
}

static void decision_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_HUMAN_TASK;
    note(teller, named_text("taskId", wait->detail));
    say(teller, "it waits for the human task ");
    say_bytes(teller, wait->detail);
    say(teller, "%s", wait->by.size > 0 ? ", claimed by " : "");
    say_bytes(teller, wait->by);
    say(teller, wait->due_us == 0 ? "; it has no timeout" : "; it times out in ");
    if (wait->due_us != 0)
        say_time(teller, until(teller, wait->due_us));
}

static void child_tell(struct teller *teller, const struct wait *wait)
{
    char id[37];
    id128_format(wait->session, id);
    teller->because = REASON_WAIT_CHILD_WORKFLOW;
    note(teller, named_string("child", id));
    note(teller, named_text("blockedWorkflow", wait->place));
    note(teller, named_text("incidentKind", wait->incident_kind));
    if (wait->due_us != 0) {
        say(teller, "it waits for its cancelled child workflow %s to stop, for at most ", id);
        say_time(teller, until(teller, wait->due_us));
    } else {
        say(teller, "its child workflow %s has not finished", id);
    }
    if (wait->since_us != 0) {
        say(teller, " for ");
        say_time(teller, since(teller, wait->since_us));
    }
    if (wait->place.size > 0) {
        say(teller, "; an operator must resolve an incident of the workflow ");
        say_bytes(teller, wait->place);
        say(teller, ": ");
        say_bytes(teller, wait->detail);
        return;
    }
    say(teller, "; explain that run for details");
    const uint8_t *slash =
        wait->type.size > 0 ? memchr(wait->type.data, '/', wait->type.size) : NULL;
    if (slash != NULL)
        say(teller, ", in the namespace %.*s", (int)(slash - wait->type.data),
            (const char *)wait->type.data);
}

static void time_tell(struct teller *teller, const struct wait *wait)
{
    char at[25];
    teller->because = REASON_WAIT_TIMER;
    if (wait->due_us == 0) {
        say(teller, "its wait is over, and it continues when it is resumed");
        return;
    }
    time_format(wait->due_us, at);
    say(teller, "it waits until %s, for ", at);
    say_time(teller, until(teller, wait->due_us));
}

static void event_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_EVENT;
    note(teller, named_packed("events", wait->events));
    note(teller, named_number("gathered", wait->gathered));
    if (wait->is_for_signal) {
        say(teller, "its function accepts a signal of type ");
        say_bytes(teller, wait->detail);
        return;
    }

    say(teller, "it waits for an event of %s", wait->is_type_first ? "type " : "");
    say_bytes(teller, wait->detail);
    say(teller, ", ");
    say_time(teller, since(teller, wait->since_us));
    say(teller, " so far");
    if (wait->due_us != 0) {
        say(teller, ", for at most another ");
        say_time(teller, until(teller, wait->due_us));
    }
    if (wait->gathered > 0)
        say(teller, "; it has gathered %u", wait->gathered);
    if (wait->gather_due_us == 0)
        return;
    say(teller, ", and without another one it continues in ");
    say_time(teller, until(teller, wait->gather_due_us));
}

static void say_place(struct teller *teller, const struct wait *wait)
{
    note(teller, named_text("selector", wait->place));
    if (wait->place.size > 0)
        say(teller, " (task %.*s)", (int)wait->place.size, (const char *)wait->place.data);
}

static void retry_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_RETRY;
    note(teller, named_flag("canMove", (wait->accepted & ACCEPTS_MOVE) != 0));
    if (wait->due_us == 0) {
        say(teller, "the next attempt, number %u, starts when it is resumed", wait->attempt);
    } else {
        say(teller, "the next attempt, number %u, starts in ", wait->attempt);
        say_time(teller, until(teller, wait->due_us));
    }
    if (wait->detail.size > 0) {
        say(teller, "; the last one failed: ");
        say_bytes(teller, wait->detail);
    }
    const bool can_retry = (wait->accepted & ACCEPTS_RETRY) != 0;
    if (can_retry)
        say(teller, "; retry starts it now");
    if ((wait->accepted & ACCEPTS_SKIP) != 0) {
        say(teller, "%s skip", can_retry ? ", and" : ";");
        say_place(teller, wait);
        say(teller, " continues without it");
    }
    if ((wait->accepted & ACCEPTS_MOVE) != 0)
        say(teller, "%s a move with a new input continues at another task",
            can_retry ? ", and" : ";");
}

static void pause_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_PAUSED;
    if (wait->step != 0) {
        say_type(teller, wait);
        say(teller, " starts when the workflow is resumed");
        return;
    }
    say(teller, "it is paused");
    if (wait->by.size > 0)
        say(teller, ", by %.*s", (int)wait->by.size, (const char *)wait->by.data);
    if (wait->since_us != 0) {
        say(teller, ", ");
        say_time(teller, since(teller, wait->since_us));
        say(teller, " ago");
    }
    if (wait->detail.size > 0) {
        say(teller, ": ");
        say_bytes(teller, wait->detail);
    }
}

static void turn_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_YIELDING;
    say(teller, wait->due_us != 0
                    ? "it is running many tasks between two steps, and yields to other workflows"
                    : "its next task starts when it is resumed");
}

static void queue_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = wait->slot.size > 0 ? REASON_WAIT_RUN_LIMIT : REASON_WAIT_QUEUED;
    if (wait->slot.size > 0)
        teller->values = wait->slot;
    say_bytes(teller, wait->detail);
}

static void start_tell(struct teller *teller, const struct wait *wait)
{
    char at[25];
    time_format(wait->due_us, at);
    teller->because = REASON_WAIT_DELAYED;
    if (wait->due_us <= teller->now_us) {
        say(teller, "its start has been due since %s", at);
        return;
    }
    say(teller, "its start is delayed until %s, for ", at);
    say_time(teller, until(teller, wait->due_us));
}

static void undo_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_COMPENSATION;
    say(teller, "it is compensating in reverse order: %u remaining", wait->count);
}

/* Only the clean-up of a cancelled function gives an incident a deadline. */
static bool is_in_clean_up(const struct wait *wait)
{
    return wait->cause == WAIT_FOR_PERSON && wait->due_us != 0;
}

static bool advises_cancel(const struct wait *wait)
{
    return !wait->omits_cancel && !is_in_clean_up(wait);
}

static void clean_up_tell(struct teller *teller, const struct wait *wait)
{
    char due[25];
    time_format(wait->due_us, due);
    say(teller, "the run was cancelled, and its clean-up time ends at %s, in ", due);
    say_time(teller, until(teller, wait->due_us));
    say(teller, "; it then closes this incident and compensates its uncommitted work");
    if (wait->effect == EFFECT_UNKNOWN || wait->effect == EFFECT_DONE)
        say(teller, ", even if this step has happened");
}

static void accepted_tell(struct teller *teller, const struct wait *wait)
{
    const bool is_turn =
        wait->items.count == 0 && bytes_equal(wait->task, BYTES_LITERAL("/do/0/function/turn"));
    if ((wait->accepted & ACCEPTS_RETRY) != 0) {
        say(teller, is_turn ? "; retry runs the function again, once you have corrected it"
                            : "; retry continues from there");
    } else {
        say(teller, "; retry is rejected (");
        say_bytes(teller, wait->obstacle);
        note(teller, named_text("retryRejection", wait->obstacle_reason));
        say(teller, ")");
    }
    if ((wait->accepted & ACCEPTS_SKIP) != 0) {
        say(teller, "; skip");
        say_place(teller, wait);
        say(teller, " continues without that task");
    }
    if ((wait->accepted & ACCEPTS_CANCEL) != 0 && advises_cancel(wait))
        say(teller, "; cancel runs its compensations");
}

static void unrepeatable_tell(struct teller *teller, const struct wait *wait)
{
    if (wait->effect == EFFECT_DONE) {
        say(teller, "; it has taken effect: settle with the effect done and its result continues "
                    "from there");
    } else {
        say(teller, "; it is an at-most-once step and may have run: if it did, settle it with the "
                    "effect done and its result, otherwise with the effect none before you retry");
    }
}

static void try_tell(struct teller *teller, const struct wait *wait)
{
    if (wait->effect == EFFECT_UNKNOWN) {
        say(teller, "; a step may have taken effect: look up its key, and settle it first");
        return;
    }

    say(teller, "; a step has taken effect, and a retry would send it again: ");
    if ((wait->accepted & ACCEPTS_SKIP) != 0)
        say(teller, "skip with its result continues after the try");
    else if ((wait->accepted & ACCEPTS_MOVE) != 0)
        say(teller, "a move to %.*s with its output as the input continues after it",
            TEXT_OF(wait->place));
    else
        say(teller, "check the history for the work that remains, then move to its first task, or "
                    "do it by hand and skip the try with its result");
    if (advises_cancel(wait))
        say(teller, "; cancel runs its compensations");
}

static const char given_up_note[] =
    "its parent has given it up, so no workflow would use the result of its remaining tasks";

static void given_up_tell(struct teller *teller, const struct wait *wait)
{
    say(teller, "; %s", given_up_note);
    if (wait->effect == EFFECT_UNKNOWN)
        say(teller, "; a step may have taken effect: find out, and settle it without a result");

    if (wait->obstacle.size > 0)
        accepted_tell(teller, wait);
    else if ((wait->accepted & ACCEPTS_CANCEL) != 0 && advises_cancel(wait))
        say(teller, "; cancel runs its compensations");
}

/* Only what is not refused there. */
static void rescue_tell(struct teller *teller, const struct wait *wait)
{
    const bool can_move = (wait->accepted & ACCEPTS_MOVE) != 0;
    note(teller, named_flag("canMove", can_move));
    switch ((enum wait_help)wait->help) {
    case HELP_NONE:
        return;
    case HELP_OTHER:
        accepted_tell(teller, wait);
        return;
    case HELP_TRY:
        try_tell(teller, wait);
        return;
    case HELP_GIVEN_UP:
        given_up_tell(teller, wait);
        return;
    case HELP_UNDO:
        say(teller,
            wait->effect == EFFECT_UNKNOWN
                ? "; the compensation may have taken effect: look up its key, and settle it "
                  "with the effect done, or with the effect none before you retry"
                : "; retry runs the compensation again, and skip leaves the work in place");
        return;
    case HELP_START:
        say(teller, "; it cannot continue because it was compensated: start a new workflow");
        return;
    case HELP_TAKEN:
        say(teller, "; it cannot continue because another run has replaced it: cancel it by its "
                    "run id to run any compensations that it still has");
        return;
    case HELP_SKIP:
        say(teller, "; retry continues from there, skip");
        say_place(teller, wait);
        say(teller, " without that task");
        break;
    case HELP_NAMED:
        unrepeatable_tell(teller, wait);
        break;
    case HELP_MOVE:
        say(teller, "; retry continues from there%s",
            can_move ? ", a move with a new input at another task" : "");
        break;
    case HELP_SET:
        say(teller, "; correct its data with set, then retry");
        break;
    case HELP_DATA:
        say(teller, "; correct its data with set");
        if (wait->operation == 0) /* a function cannot be migrated */
            say(teller, " or its definition with migrate%s",
                wait->items.count > 0 ? " (set cannot change a loop's item)" : "");
        say(teller, ", then retry%s",
            can_move ? ", or continue at another task by a move with a new input" : "");
        break;
    case HELP_RAISE:
        if (can_move)
            say(teller, "; a move with a new input continues at another task");
        if (advises_cancel(wait))
            say(teller, "%s cancel runs its compensations", can_move ? ", and" : ";");
        return;
    }
    if (advises_cancel(wait))
        say(teller, ", and cancel runs its compensations");
}

static void effect_tell(struct teller *teller, const struct wait *wait)
{
    const bool names_retry = wait->help == HELP_SKIP || wait->help == HELP_OTHER;
    if (!names_retry || wait->is_harmless)
        return;
    if (wait->effect == EFFECT_UNKNOWN)
        say(teller, "; a step may have taken effect: unless its service ignores a repeated key, "
                    "find out and settle it first");
    else if (wait->effect == EFFECT_DONE)
        say(teller, "; a step has taken effect: settle supplies its result without repeating it");
}

/* The effect comes first, because a reader stops at the first command that sounds right. */
static void repairs_tell(struct teller *teller, const struct wait *wait)
{
    effect_tell(teller, wait);
    rescue_tell(teller, wait);
    if (wait->offers_new_key)
        say(teller, "; it had no effect, so a corrected request can be retried under a new key");
}

static void runtime_tell(struct teller *teller, const struct wait *wait)
{
    const struct bytes recorded = wait->recorded_runtime, failed = wait->failed_runtime;
    if (wait->removed_api != REMOVED_NONE) {
        removed_api_tell(teller, wait);
        say(teller, "; start one beside the others, and retry");
        return;
    }

    if (wait_has_certain_runtime_change(wait))
        say(teller,
            "the runtime has changed from %.*s to %.*s since the function's last turn; start a "
            "worker on %.*s beside the others, and retry",
            TEXT_OF(recorded), TEXT_OF(failed), TEXT_OF(recorded));
    else if (failed.size > 0)
        say(teller,
            "the runtime may have changed: the function has failed on %.*s, and the SDK of its "
            "last turn (0.8.0 or older) recorded no runtime; if the code is unchanged, start a "
            "worker with that SDK and its runtime beside the others, and retry",
            TEXT_OF(failed));
    else
        say(teller,
            "the runtime may have changed: the function took its last turn on %.*s, and has "
            "failed with an SDK (0.8.0 or older) that states no runtime; if the code is unchanged, "
            "start a worker with the newer SDK on %.*s beside the others, and retry",
            TEXT_OF(recorded), TEXT_OF(recorded));
}

/* The detail has the correction, and a plain retry would only stop again. */
static void doubt_tell(struct teller *teller, const struct doubt *doubt)
{
    static const char *const answers[] = {
        [DOUBT_ANSWER_NEVER] = "",
        [DOUBT_ANSWER_ONCE] = "; if it is right as it is, retry with accept continues the run",
        [DOUBT_ANSWER_ALWAYS] = "; if the value is right, retry with accept continues the run, and "
                                "with always also the other runs of its version"};

    if (doubt->check == DOUBT_CAUGHT_UNKNOWN)
        say(teller, "; the run continues if it did not happen; retry with accept continues "
                    "without an answer, and with always also the other runs of its version");
    else if (doubt->check == DOUBT_CAUGHT_EFFECT)
        say(teller, "; if the task is right all the same, retry with accept runs it");
    else if (doubt_is_about_start(doubt->check))
        say(teller, "%s", answers[doubt_rule(doubt->check)->answer]);
    else if (doubt_is_about_result(doubt->check))
        say(teller, "; the step has completed; after a correction, move runs it again%s",
            answers[doubt_rule(doubt->check)->answer]);
    else if (!doubt_is_about_kept_work(doubt->check))
        say(teller, "; retry continues after a correction with set or migrate%s",
            answers[doubt_rule(doubt->check)->answer]);
}

static bool is_overdue(const struct teller *teller, const struct wait *wait)
{
    return wait->overdue_us != 0 && wait->overdue_us <= teller->now_us &&
           wait->help != HELP_GIVEN_UP;
}

static void overdue_tell(struct teller *teller, const struct wait *wait)
{
    char at[25];
    time_format(wait->overdue_us, at);
    say(teller, "the deadline passed at %s, so a retry, a skip or a move must renew it", at);
}

static void person_tell(struct teller *teller, const struct wait *wait)
{
    const struct doubt doubt = doubt_unpack(wait->doubt);
    teller->because = REASON_WAIT_INCIDENT;
    note(teller, named_text("incidentKind", wait->incident_kind));
    say_incident(teller, wait);
    if (wait_has_runtime_change(wait)) {
        say(teller, "; ");
        runtime_tell(teller, wait);
    } else if (doubt.check != DOUBT_NONE) {
        doubt_tell(teller, &doubt);
    } else {
        repairs_tell(teller, wait);
    }
    if (is_in_clean_up(wait)) {
        say(teller, "; ");
        clean_up_tell(teller, wait);
    } else if (wait->accepted != 0 && wait->help != HELP_TRY) {
        say(teller, "; resolving the incident with give-up fails the run");
    }
}

static void drain_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_DRAINING;
    note(teller, named_number("steps", wait->step_count));
    if (wait->is_cancel_deferred)
        say(teller, "it has received a cancel, and waits for the outcome of its committing step");
    else if (wait->step_count == 0)
        say(teller, "it waits for the compensations that have started");
    else
        say(teller, "it waits for %u running step%s with a compensation or a commit",
            wait->step_count, wait->step_count > 1 ? "s" : "");
    say(teller, "; then ");
    say_bytes(teller, wait->detail);
}

static void inquiry_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_UNKNOWN_OUTCOMES;
    note(teller, named_number("steps", wait->step_count));
    say(teller, "%u %s unsettled; check each key in the service, and settle it", wait->step_count,
        wait->step_count > 1 ? "steps are" : "step is");
}

static void failure_tell(struct teller *teller, const struct wait *wait)
{
    teller->because = REASON_WAIT_FAILED;
    say(teller, "it faulted ");
    say_time(teller, since(teller, wait->since_us));
    say(teller, " ago: ");
    say_bytes(teller, wait->detail);
    if (wait->omits_cancel)
        say(teller, "; it may have passed its point of no return, so settle that step first");
    repairs_tell(teller, wait);
}

/* These waits end by a dispatch or a timer. */
static bool is_held_by_cluster(const struct teller *teller, const struct wait *wait)
{
    const bool has_timer = wait->cause == WAIT_FOR_TIME || wait->cause == WAIT_FOR_RETRY ||
                           wait->cause == WAIT_FOR_START;
    const bool is_due = has_timer && wait->due_us != 0 && wait->due_us <= teller->now_us;
    return teller->workers->is_cluster_paused &&
           (is_due || wait->cause == WAIT_FOR_WORKER || wait->cause == WAIT_FOR_LIMIT ||
            wait->cause == WAIT_FOR_TURN);
}

static void cluster_pause_tell(struct teller *teller)
{
    teller->because = REASON_WAIT_PAUSED;
    note(teller, named_flag("isCluster", true));
    say(teller, "the cluster is paused; no step is dispatched and no timer fires until an operator "
                "resumes the cluster");
}

static void wait_tell(struct teller *teller, const struct wait *wait)
{
    static void (*const tell[WAIT_CAUSES])(struct teller *, const struct wait *) = {
        [WAIT_FOR_WORKER] = worker_tell,     [WAIT_FOR_REPORT] = report_tell,
        [WAIT_FOR_CHILD] = child_tell,       [WAIT_FOR_TIME] = time_tell,
        [WAIT_FOR_RETRY] = retry_tell,       [WAIT_FOR_PERSON] = person_tell,
        [WAIT_FOR_RESUME] = pause_tell,      [WAIT_FOR_TURN] = turn_tell,
        [WAIT_FOR_UNDO] = undo_tell,         [WAIT_FOR_RESCUE] = failure_tell,
        [WAIT_FOR_EVENT] = event_tell,       [WAIT_FOR_LIMIT] = limit_tell,
        [WAIT_FOR_QUEUE] = queue_tell,       [WAIT_FOR_OUTCOME] = detached_tell,
        [WAIT_FOR_DECISION] = decision_tell, [WAIT_FOR_DRAIN] = drain_tell,
        [WAIT_FOR_INQUIRY] = inquiry_tell,   [WAIT_FOR_START] = start_tell,
    };
    const uint32_t *items = wait->items.elements;
    buffer_reset(teller->says);
    teller->values = value_empty_map;
    if (wait->source.size > 0)
        say(teller, "%.*s: ", (int)wait->source.size, (const char *)wait->source.data);
    for (size_t i = 0; i < wait->items.count && wait->operation == 0; i++)
        say(teller, "%s%u%s", i == 0 ? "item " : ",", items[i],
            i + 1 < wait->items.count ? "" : ": ");

    const bool is_held = is_held_by_cluster(teller, wait);
    if (is_held)
        cluster_pause_tell(teller);
    else
        tell[wait->cause](teller, wait);
    if (is_overdue(teller, wait)) {
        say(teller, "; ");
        overdue_tell(teller, wait);
    }
    say_bytes(teller, wait->signals);

    /* Such a wait keeps its own reason, because resuming the cluster does not end it. */
    if (teller->workers->is_cluster_paused && !is_held)
        say(teller, "; the cluster is paused, so no step is dispatched and no timer fires");
}

/* ---- as a value ---- */

static void fields_pack(struct buffer *out, const struct wait *wait)
{
    pack_optional_string(out, "visit", wait->visit);
    pack_optional_string(out, "task", wait->task);
    pack_optional_string(out, "type", wait->type);
    pack_optional_string(out, "source", wait->source);
    pack_optional_value(out, "failedFunction", wait->function);
    pack_optional_string(out, "by", wait->by);
    pack_optional_string(out, "effect", bytes_string(step_effect_name(wait->effect)));
    pack_optional_flag(out, "harmless", wait->is_harmless);
    pack_optional_string(out, "detail", wait->detail);
    pack_optional_value(out, "doubt", wait->doubt);

    if (wait_has_runtime_change(wait)) {
        pack_text(out, "runtimeChange");
        const struct counted change = counted_map(out);
        pack_optional_string(out, "recorded", wait->recorded_runtime);
        pack_optional_string(out, "failed", wait->failed_runtime);
        counted_close(change);
    }

    pack_optional_unsigned(out, "step", wait->step);
    pack_optional_unsigned(out, "attempt", wait->attempt);
    pack_optional_unsigned(out, "incident", wait->incident);
    pack_optional_unsigned(out, "toUndo", wait->count);
    if (wait->items.count > 0) {
        pack_text(out, "items");
        pack_array(out, (uint32_t)wait->items.count);
        for (size_t i = 0; i < wait->items.count; i++)
            pack_unsigned(out, ((const uint32_t *)wait->items.elements)[i]);
    }

    if (wait->since_us != 0)
        time_pair_pack(out, "since", wait->since_us);
    if (wait->due_us != 0)
        time_pair_pack(out, "due", wait->due_us);
}

/* The stored text of an unknown outcome consists of its key and its repairs. */
static struct bytes summary_of(const struct wait *wait)
{
    if (!bytes_equal(wait->incident_kind, BYTES_LITERAL("outcome-unknown")))
        return wait->detail;
    return bytes_string(
        wait->effect == EFFECT_DONE
            ? "the run is compensating, and only a part of this reusable task has completed"
            : "the run is compensating, and this task may have taken effect");
}

/* Packs the parts of the sentence separately, for a display that gives each its own line. */
static void parts_pack(struct teller *teller, struct buffer *out, const struct wait *wait)
{
    enum { SEPARATOR_BYTES = sizeof "; " - 1 };
    pack_pair_string(out, "summary", summary_of(wait));
    pack_value(out, is_overdue(teller, wait) ? wait->overdue_choices : wait->choices);

    pack_text(out, "notes");
    const struct counted notes = counted_array(out);
    if (is_overdue(teller, wait)) {
        buffer_reset(teller->says);
        overdue_tell(teller, wait);
        pack_string(out, buffer_bytes(teller->says));
    }
    if (wait_has_runtime_change(wait)) {
        buffer_reset(teller->says);
        runtime_tell(teller, wait);
        pack_string(out, buffer_bytes(teller->says));
    }
    if (is_in_clean_up(wait)) {
        buffer_reset(teller->says);
        clean_up_tell(teller, wait);
        pack_string(out, buffer_bytes(teller->says));
    }

    const bool is_explained = wait->effect == EFFECT_UNKNOWN || wait->effect == EFFECT_DONE;
    const bool is_retry_rejected =
        wait->help == HELP_GIVEN_UP
            ? wait->obstacle.size > 0
            : wait->help == HELP_OTHER && (wait->accepted & ACCEPTS_RETRY) == 0;
    if (is_retry_rejected && !is_explained) {
        buffer_reset(teller->says);
        say(teller, "retry is rejected: ");
        say_bytes(teller, wait->obstacle);
        pack_string(out, buffer_bytes(teller->says));
    }
    if (wait->help == HELP_GIVEN_UP)
        pack_text(out, given_up_note);
    if (wait->has_response)
        pack_text(out, "the full history has the service's response, as 'data' of the error");
    if (wait->help == HELP_DATA && wait->items.count > 0 && wait->operation == 0)
        pack_text(out, "set cannot change the item of a loop");
    if (wait->signals.size > SEPARATOR_BYTES)
        pack_string(out, bytes_of(wait->signals.data + SEPARATOR_BYTES,
                                  wait->signals.size - SEPARATOR_BYTES));
    if (teller->workers->is_cluster_paused)
        pack_text(out, "the cluster is paused, so no step is dispatched and no timer fires");
    counted_close(notes);
}

static void crew_pack(struct teller *teller, struct buffer *out, const struct wait *wait)
{
    const struct crew crew = crew_of(teller, wait, wait->has_large_value);
    const size_t shown = crew.count < SHOWN_MAX ? crew.count : SHOWN_MAX;
    pack_text(out, "workers");
    pack_array(out, (uint32_t)shown);
    for (size_t i = 0; i < shown; i++)
        worker_pack(crew.at[i], out);
}

/* Some reasons were released under other names, which the gateway and the CLI translate. */
static struct bytes because_name(enum reason_id id)
{
    static const struct {
        enum reason_id id;
        const char *name;
    } released[] = {
        {REASON_WAIT_NO_WORKER, "nobody-serves"},
        {REASON_WAIT_WORKERS_BUSY, "places-taken"},
        {REASON_WAIT_WORKERS_DISCONNECTED, "workers-away"},
        {REASON_WAIT_DISPATCHING, "free"},
        {REASON_WAIT_STEP_RUNNING, "worker-has-it"},
        {REASON_WAIT_TIMER, "time"},
        {REASON_WAIT_YIELDING, "turn"},
        {REASON_WAIT_CHILD_WORKFLOW, "workflow"},
    };
    for (size_t i = 0; i < sizeof released / sizeof released[0]; i++)
        if (released[i].id == id)
            return bytes_string(released[i].name);
    return reason_from(id).name;
}

static void wait_pack(struct teller *teller, struct buffer *out, const struct wait *wait)
{
    wait_tell(teller, wait);
    out->is_failed |= teller->says->is_failed;

    const struct counted answer = counted_map(out);
    pack_pair_string(out, "because", because_name(teller->because));
    pack_pair_string(out, "says", buffer_bytes(teller->says));
    fields_pack(out, wait);
    if (wait->cause == WAIT_FOR_WORKER)
        crew_pack(teller, out, wait);
    if (is_overdue(teller, wait))
        time_pair_pack(out, "overdueSince", wait->overdue_us);
    pack_value(out, is_overdue(teller, wait) ? wait->overdue_repairs : wait->repairs);
    (void)progress_pack(teller->workers, wait, teller->why->waits.count, out);
    pack_text(out, "values");
    pack_value(out, teller->values);
    if (wait->choices.size > 0)
        parts_pack(teller, out, wait);
    counted_close(answer);
}

static void why_pack(struct teller *teller, struct buffer *out)
{
    const struct why *why = teller->why;
    const struct wait *waits = why->waits.elements;
    const struct counted answer = counted_map(out);
    pack_pair_string(out, "namespace", why->namespace_name);
    pack_pair_string(out, "workflowId", why->workflow_id);
    pack_pair_id(out, "run", why->run);
    pack_pair_string(out, "status", why->status);
    if (why->visit.size > 0)
        pack_pair_string(out, "visit", why->visit);
    buffer_append(out, why->unknown.data, why->unknown.size);
    pack_value(out, why->loops);
    pack_text(out, "waits");
    pack_array(out, (uint32_t)why->waits.count);
    for (size_t i = 0; i < why->waits.count; i++)
        wait_pack(teller, out, &waits[i]);
    counted_close(answer);
}

static bool is_sound(const struct why *why)
{
    const struct wait *waits = why->waits.elements;
    for (size_t i = 0; i < why->waits.count; i++)
        if (waits[i].cause == 0 || waits[i].cause >= WAIT_CAUSES)
            return false;
    return true;
}

enum pawl_error wf_why_tell(struct bytes found, const struct workers_seen *workers, uint64_t now_us,
                            struct arena *arena, struct bytes *answer_out)
{
    struct why why;
    struct buffer out = {0}, says = {0};
    struct teller teller = {
        .why = &why, .workers = workers, .now_us = now_us, .arena = arena, .says = &says};
    const enum pawl_error error = codec_decode(&schema_why, found, arena, &why, NULL);
    if (error != PAWL_OK || !is_sound(&why))
        return error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT;
    why_pack(&teller, &out);
    struct bytes answer = arena_copy(arena, buffer_bytes(&out));
    if (out.is_failed || says.is_failed)
        answer.data = NULL;
    buffer_done(&out);
    buffer_done(&says);
    if (answer.data == NULL)
        return PAWL_E_NO_MEMORY;
    *answer_out = answer;
    return PAWL_OK;
}
