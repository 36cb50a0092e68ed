#include "programs/cli/chaos/worker_faults.h"

#include <assert.h>
#include <search.h>
#include <unistd.h>

#include "programs/cli/process/descendants.h"
#include "proto/base/random.h"

enum {
    TASK_INTERRUPTIONS_MAX = 20,
    TASK_KILLS_MAX = 2,
    FUNCTION_KILLS_MAX = 4, /* two processes can order a small set alike by chance */
    KILLS_MAX = 100,        /* a function can invent any number of tasks */
    KILL_PATIENCE_MS = 5000,
    CANCEL_CLEARANCE_MS = 2000, /* outlasts an election */
    LAST_REPORT_MS = 200,       /* for which a report of a killed worker can be on its way */
    FREEZE_MS = 1000,
    OVERLAP_AFTER_MS = 10,
    ASSUMED_DURATION_MS = 300,
};

/* A new leader does not know the process of a dead session, so the test remembers it. */
struct worker_session {
    struct id128 id;
    pid_t pid; /* 0: it is not known yet */
    struct worker_life life;
    bool is_connector; /* or another part of pawl dev */
};

/* One look at one step. */
struct sighting {
    const struct chaos_note *note;
    const struct worker_session *session;
    struct ledger_step *step;
    uint64_t now_ms;
};

static int session_compare(const void *a, const void *b)
{
    const struct worker_session *left = a, *right = b;
    return memcmp(&left->id, &right->id, sizeof left->id);
}

static const struct worker_session *session_ensure(struct worker_faults *faults,
                                                   const struct chaos_note *note)
{
    const struct worker_session wanted = {.id = note->session};
    struct worker_session **found = tfind(&wanted, &faults->session_tree, session_compare);
    if (found == NULL) {
        struct worker_session *added = arena_room(&faults->ledger->arena, sizeof *added);
        memory_require(added != NULL);
        *added = wanted;
        found = tsearch(added, &faults->session_tree, session_compare);
        memory_require(found != NULL);
    }

    /* An HTTP worker with a fixed ID keeps its session through a restart. */
    struct worker_session *session = *found;
    if (note->pid != 0 && session->pid != (pid_t)note->pid) {
        session->pid = (pid_t)note->pid;
        session->life = workers_find(faults->workers, session->pid);
        session->is_connector = process_parent(session->pid) == getpid();
    }
    return session;
}

static bool has_kills_left(const struct ledger *ledger)
{
    return ledger->faults.has[CHAOS_WORKER_KILL] &&
           ledger->fault_counts[CHAOS_WORKER_KILL] < KILLS_MAX;
}

static bool worker_kill(struct worker_faults *faults, const struct sighting *seen)
{
    const struct worker_life life = seen->session->life;
    if (seen->now_ms < faults->spared_until_ms ||
        faults->of_worker[life.index].spared_look == seen->note->look ||
        !workers_kill(faults->workers, life, seen->session->pid))
        return false;

    faults->of_worker[life.index].killed_start = life.start;
    faults->killed_ms = seen->now_ms;
    faults->ledger->fault_counts[CHAOS_WORKER_KILL]++;
    return true;
}

bool worker_faults_admit_cancel(struct worker_faults *faults, const struct ledger_run *run,
                                uint64_t now_ms)
{
    if (now_ms < faults->killed_ms + LAST_REPORT_MS)
        return false;
    for (const struct ledger_step *step = run->steps; step != NULL; step = step->next)
        if (!step->task->is_turn && ledger_step_owes_report(step))
            return false;

    faults->spared_until_ms = now_ms + CANCEL_CLEARANCE_MS;
    return true;
}

/* ---- after the report ---- */

bool worker_faults_await_kill(const struct worker_faults *faults, const struct ledger_step *step,
                              uint64_t now_ms)
{
    const uint32_t kills_max = step->turn > 0 ? FUNCTION_KILLS_MAX : TASK_KILLS_MAX;
    const bool has_nothing_to_replay = step->task->is_turn && step->turn <= 1;

    return has_kills_left(faults->ledger) && step->fate == FATE_LOST && !step->is_at_most_once &&
           !has_nothing_to_replay && step->task->kill_count < kills_max &&
           step->spared_delivery != step->delivery && now_ms < step->reported_ms + KILL_PATIENCE_MS;
}

static enum report_fate reported_strike(struct worker_faults *faults, const struct sighting *seen)
{
    struct ledger_step *step = seen->step;
    if (seen->session->pid != 0 && seen->session->life.start == 0)
        step->spared_delivery = step->delivery;
    if (!worker_faults_await_kill(faults, step, seen->now_ms) || !worker_kill(faults, seen))
        return FATE_ACCEPTED;

    step->task->kill_count++;
    return FATE_WORKER_KILLED;
}

/* ---- while the handler runs ---- */

/* Returns whether this is the first step of its task that has room for a second attempt. */
static bool first_overlap_claim(const struct sighting *seen)
{
    struct ledger_task *task = seen->step->task;
    if (task->overlap == OVERLAP_HAD_SLOT)
        return false;

    task->overlap = seen->note->has_free_slot ? OVERLAP_HAD_SLOT : OVERLAP_NO_SLOT;
    return seen->note->has_free_slot;
}

/* The first step of a task that finds a free slot overlaps with itself. Apart from that, the first
 * two steps lose their worker, the third is frozen with it, and the following ones overlap. */
static void interruption_plan(struct worker_faults *faults, const struct sighting *seen)
{
    struct ledger_step *step = seen->step;
    const bool *has = faults->ledger->faults.has;
    const bool is_own = seen->session->life.start != 0;
    const uint32_t number = ++step->task->interruption_count;
    assert(step->interruption.state == INTERRUPTION_UNPLANNED);

    /* Between 30 and 90 % of the time that the handler is expected to take. */
    const uint64_t duration_ms =
        step->task->duration_ms > 0 ? step->task->duration_ms : ASSUMED_DURATION_MS;
    const uint64_t midway_ms = duration_ms * (30 + random_next(&faults->random) % 60) / 100;
    struct interruption plan = {INTERRUPTION_PLANNED, CHAOS_OVERLAP, seen->now_ms + midway_ms};

    if (has[CHAOS_OVERLAP] && first_overlap_claim(seen)) {
        plan.due_ms = seen->now_ms + OVERLAP_AFTER_MS;
        step->interruption = plan;
        return;
    }

    if (is_own && has_kills_left(faults->ledger) && number <= 2)
        plan.kind = CHAOS_WORKER_KILL;
    else if (is_own && has[CHAOS_WORKER_FREEZE] && number == 3)
        plan.kind = CHAOS_WORKER_FREEZE;
    else if (!has[CHAOS_OVERLAP] || number > TASK_INTERRUPTIONS_MAX)
        plan.state = INTERRUPTION_NONE;
    else if (number % 2 == 1)
        plan.due_ms = seen->now_ms + OVERLAP_AFTER_MS;
    step->interruption = plan;
}

static enum report_fate step_revoke(struct worker_faults *faults, const struct sighting *seen,
                                    enum fault_kind kind)
{
    if (kind == CHAOS_WORKER_FREEZE &&
        !workers_freeze(faults->workers, seen->session->life, seen->session->pid, FREEZE_MS))
        return FATE_ACCEPTED;

    faults->ledger->fault_counts[kind]++;
    seen->step->revoked_delivery = seen->note->delivery;
    return FATE_REVOKED;
}

/* A test with one workflow has no third step of a task, and still gets one freeze. That freeze
 * leaves the first delivery to the other faults, if there are any. */
static bool is_first_freeze_due(const struct ledger *ledger, const struct ledger_step *step)
{
    return ledger->faults.has[CHAOS_WORKER_FREEZE] &&
           ledger->fault_counts[CHAOS_WORKER_FREEZE] == 0 &&
           (step->state == LEDGER_STEP_LOST || !ledger->faults.has[CHAOS_REPEAT]);
}

static enum report_fate running_strike(struct worker_faults *faults, const struct sighting *seen)
{
    struct ledger_step *step = seen->step;
    if (seen->session->life.start != 0 && is_first_freeze_due(faults->ledger, step))
        return step_revoke(faults, seen, CHAOS_WORKER_FREEZE);
    if (!seen->note->is_received || step->delivery != 0)
        return FATE_ACCEPTED;

    if (step->received_delivery != seen->note->delivery) {
        step->received_delivery = seen->note->delivery;
        step->received_ms = seen->now_ms;
    }
    if (step->interruption.state == INTERRUPTION_UNPLANNED)
        interruption_plan(faults, seen);
    if (step->interruption.state != INTERRUPTION_PLANNED ||
        seen->now_ms < step->interruption.due_ms ||
        seen->now_ms < step->received_ms + OVERLAP_AFTER_MS)
        return FATE_ACCEPTED;

    step->interruption.state = INTERRUPTION_OVER;
    if (step->interruption.kind == CHAOS_WORKER_KILL)
        return worker_kill(faults, seen) ? FATE_WORKER_KILLED : FATE_ACCEPTED;
    return step_revoke(faults, seen, step->interruption.kind);
}

/* ---- either ---- */

static enum report_fate orphan_fate(const struct sighting *seen)
{
    struct ledger_step *step = seen->step;
    if (seen->note->is_at_most_once) {
        step->run->has_injected_doubt = true;
        return FATE_ACCEPTED;
    }

    /* The kill was aimed at another step. It may have rolled back the writes of both attempts. */
    if (step->interruption.state == INTERRUPTION_OVER && step->interruption.kind == CHAOS_OVERLAP)
        step->interruption.state = INTERRUPTION_PLANNED;

    step->revoked_delivery = seen->note->delivery;
    return seen->now_ms < step->deferred_until_ms ? FATE_ACCEPTED : FATE_LOST;
}

enum report_fate worker_faults_choose(struct worker_faults *faults, const struct chaos_note *note,
                                      uint64_t now_ms)
{
    assert(note->kind == NOTE_STEP_HELD);
    const struct worker_session *session = session_ensure(faults, note);
    const struct worker_life life = session->life;

    const bool is_dead =
        life.start != 0 && life.start <= faults->of_worker[life.index].killed_start;
    if (note->is_at_most_once && !is_dead) {
        if (life.start != 0)
            faults->of_worker[life.index].spared_look = note->look;
        return FATE_ACCEPTED;
    }

    /* The assignment of an at-most-once step, and even its run, may never be committed. */
    if (note->is_at_most_once && ledger_find_run(faults->ledger, note->run) == NULL)
        return FATE_ACCEPTED;

    const struct sighting seen = {note, session, ledger_ensure_step(faults->ledger, note), now_ms};
    if (note->delivery < seen.step->delivery) /* a deposed leader has sent the note */
        return FATE_ACCEPTED;
    if (is_dead)
        return orphan_fate(&seen);
    if (seen.step->run->is_cancelled && !seen.step->task->is_compensation && !note->is_turn_step) {
        faults->spared_until_ms = now_ms + CANCEL_CLEARANCE_MS;
        return FATE_ACCEPTED;
    }
    if (note->delivery == seen.step->delivery)
        return reported_strike(faults, &seen);
    if (note->delivery == seen.step->revoked_delivery)
        return FATE_REVOKED;

    /* Only its report shows whether a connector's request can be repeated. */
    if (note->is_turn_step || session->is_connector || session->pid == 0)
        return FATE_ACCEPTED;
    return running_strike(faults, &seen);
}
