#include "workflow/run/forks/forks.h"

#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/warnings/watch.h"

enum {
    FORKS_MAX = 16,   /* in a header */
    LOOKUPS_MAX = 64, /* of headers, for one fork; beyond that, it counts as relying on the work */
};

/* ---- the list ---- */

void wf_fork_note(struct decide *decide, struct run_row *original, struct run_fork fork)
{
    const size_t count = original->forks.count;
    struct run_fork *forks = arena_array(decide->arena, count + 1, sizeof *forks);
    if (count > 0)
        memcpy(forks, original->forks.elements, count * sizeof *forks);

    if (count < FORKS_MAX) {
        forks[count] = fork;
        original->forks = (struct list){forks, count + 1};
        return;
    }

    struct run_fork *rest = &forks[count - 1];
    rest->run = (struct id128){};
    rest->undo_last = rest->undo_last > fork.undo_last ? rest->undo_last : fork.undo_last;
    original->forks.elements = forks;
}

void wf_forks_inherit(struct decide *decide, const struct run_row *original, struct run *heir)
{
    const struct run_fork *forks = original->forks.elements;
    for (size_t i = 0; i < original->forks.count; i++) {
        struct run_fork fork = forks[i];
        if (fork.undo_last > heir->row.undo_last)
            fork.undo_last = heir->row.undo_last;
        if (fork.undo_last > 0)
            wf_fork_note(decide, &heir->row, fork);
    }
}

/* ---- the incident ---- */

/* A batch cancels a fork just before its original, so the fork may still be compensating. */
static bool is_cancelled(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; i < row->tokens.count && run_status_is_open(row->status); i++)
        if (tokens[i].undoing.is_for_cancel && !tokens[i].undoing.keeps_result)
            return true;
    return row->status == RUN_CANCELLED;
}

/* A deleted run may have completed. `lookups` bounds the recursion. */
static enum pawl_error reliance_find(struct decide *decide, struct id128 fork, uint32_t *lookups,
                                     bool *relies_out)
{
    struct run_row row;
    *relies_out = true;
    if (id128_is_none(fork) || ++*lookups > LOOKUPS_MAX)
        return PAWL_OK;
    const enum pawl_error error = find_header(&decide->changes, fork, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    const struct run_fork *forks = row.forks.elements;
    *relies_out = !is_cancelled(&row);
    for (size_t i = 0; i < row.forks.count && !*relies_out; i++)
        TRY(reliance_find(decide, forks[i].run, lookups, relies_out));
    return PAWL_OK;
}

/* The subject of the doubt is the run ID of the fork. */
static enum pawl_error doubt_find(struct decide *decide, const struct run *run, uint32_t number,
                                  struct doubt *doubt_out)
{
    const struct run_fork *forks = run->row.forks.elements;
    for (size_t i = 0; i < run->row.forks.count; i++) {
        bool relies = false;
        if (number <= forks[i].undo_last)
            TRY(reliance_find(decide, forks[i].run, &(uint32_t){0}, &relies));
        if (!relies)
            continue;

        char id[37];
        id128_format(forks[i].run, id);
        doubt_out->check = DOUBT_FORKED_WORK;
        if (!id128_is_none(forks[i].run))
            doubt_out->subject = wf_text(decide, "%s", id);
        break;
    }
    return PAWL_OK;
}

/* No fork relies on the loser of a race. */
static enum pawl_error abandonment_find(struct decide *decide, struct run *run,
                                        const struct undo_row *undo, bool *is_abandoned_out)
{
    struct bytes key;
    struct unknown_step *entry;
    TRY(wf_undo_work_key(decide, run, undo, &key));
    TRY(wf_unknown_find(decide, run, key, &entry));

    *is_abandoned_out = entry != nullptr && entry->cause == LISTED_ABANDONED;
    return PAWL_OK;
}

static struct doubt doubt_recall(const struct journal_record *record, const struct undo_row *undo)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++) {
        if (events[i].kind != EV_INCIDENT_RAISED || !bytes_equal(events[i].task, undo->pointer))
            continue;
        const struct doubt doubt = doubt_unpack(events[i].value);
        if (doubt.check == DOUBT_FORKED_WORK)
            return (struct doubt){.check = doubt.check, .subject = doubt.subject};
    }
    return (struct doubt){.check = DOUBT_NONE};
}

enum pawl_error wf_forked_work_check(struct decide *decide, struct run *run,
                                     const struct token *token, const struct pending_undo *pending,
                                     const struct undo_row *undo)
{
    struct doubt doubt = {.check = DOUBT_NONE};
    if (run->reliving != nullptr)
        doubt = doubt_recall(run->reliving->record, undo);
    else
        TRY(doubt_find(decide, run, pending->number, &doubt));
    if (doubt.check == DOUBT_NONE)
        return PAWL_OK;

    bool is_abandoned = false;
    if (run->reliving == nullptr)
        TRY(abandonment_find(decide, run, undo, &is_abandoned));
    if (is_abandoned)
        return PAWL_OK;

    const struct doubt_watch outer = decide->watch;
    decide->watch = (struct doubt_watch){.token = token};
    const enum pawl_error error =
        wf_doubt_raise(decide, run, run->definition->tasks[pending->task], doubt);
    decide->watch = outer;
    return error;
}

void wf_forked_work_accept(struct run *run)
{
    struct run_fork *forks = run->row.forks.elements;
    for (size_t i = 0; i < run->row.forks.count; i++)
        forks[i].undo_last = 0;
}
