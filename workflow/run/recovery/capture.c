#include "workflow/run/recovery/capture.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/recovery/evidence.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/watch.h"

#define INCIDENT_LIMIT     "compensation-limit"
#define INCIDENT_ARGUMENTS "compensation-arguments"

/* A run at the limit must be able to continue under a version that commits. */
enum { UNDOS_MIGRATED_EXTRA = 256 };

static bool was_resolved(const struct run *run, struct bytes pointer)
{
    for (size_t i = 0; i < run->event_count; i++)
        if (run->events[i].kind == EV_INCIDENT_RESOLVED &&
            bytes_equal(run->events[i].task, pointer))
            return true;
    return false;
}

/* A retry is rejected if it sets `stopped_by`, but one that reaches another task is progress. */
static enum pawl_error incident_raise(struct decide *decide, struct run *run, struct token *token,
                                      const char *kind, struct bytes pointer, struct bytes detail)
{
    const struct bytes stopped_by = was_resolved(run, pointer) ? detail : run->stopped_by;
    token->row.step = 0;
    TRY(wf_run_pause(decide, run, token, kind, pointer, detail));
    run->stopped_by = stopped_by;
    return PAWL_OK;
}

static enum pawl_error arguments_describe(struct decide *decide, const struct task *task,
                                          const char *state, const struct undo_row *undo,
                                          const char *remedy, struct bytes *detail_out)
{
    const struct bytes parts[] = {
        BYTES_LITERAL("'"),
        task->name,
        bytes_string(state),
        BYTES_LITERAL(" the arguments of its compensation cannot be computed: "),
        undo->error,
        bytes_string(remedy)};
    return wf_text_join(decide, parts, sizeof parts / sizeof parts[0], detail_out);
}

/* ---- before the task ---- */

/* Counts the running calls and children that may store a compensation, except the token's own. */
static size_t reserved_count(const struct run *run, const struct token *own)
{
    size_t count = 0, child_count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        const bool is_top_excluded = token == own || token_row_lacks_arguments(&token->row);
        child_count += step->is_child && !step->is_undo;
        for (uint32_t i = 0; i + is_top_excluded < token->frame_count; i++)
            count += wf_run_task(run, &token->frames[i])->compensation != NULL &&
                     (i + 1 == token->frame_count || wf_frame_shared(run, token, i) == NULL);
    }

    /* The children of a function must leave room for its steps. If all of them store compensations,
     * the run exceeds its limit by 512 at most. */
    return count + (run_has_rules_2(&run->row) ? child_count / 2 : child_count);
}

/* `detail_out` stays empty if there is room. */
static enum pawl_error room_check(struct decide *decide, struct run *run, const struct token *token,
                                  struct bytes *detail_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));

    /* A replay comes here only if its history has an incident, which may be of the older limit. */
    const size_t limit = (run->reliving != NULL ? UNDOS_PENDING_MAX : wf_undo_limit(decide)) +
                         (run->row.past_versions.count > 0 ? UNDOS_MIGRATED_EXTRA : 0u);
    bool is_replacing = false;

    /* The operations that are paged out are counted exactly only near the limit. */
    const size_t paged_max = paged_count(&run->row, PAGED_OPEN + CODE_STEP) +
                             (paged_count(&run->row, PAGED_OPEN + CODE_CHILD) + 1) / 2;
    if (wf_undo_total(run) + reserved_count(run, token) + paged_max < limit)
        return PAWL_OK;
    TRY(wf_page_in_all(decide, run));
    if (wf_undo_total(run) + reserved_count(run, token) < limit)
        return PAWL_OK;
    if (task->compensation != NULL)
        TRY(wf_undo_is_stored(decide, run, token, &is_replacing));
    if (is_replacing)
        return PAWL_OK;
    *detail_out = wf_text(decide,
                          "'%.*s' has not started, because the run has reached the limit of %zu "
                          "pending compensations; migrate it to a version that calls pawl.commit "
                          "and retry, or cancel it",
                          TEXT_OF(task->name), limit);
    return PAWL_OK;
}

/* Only a step is checked, because the tasks of a function can still change $context. */
static enum pawl_error arguments_check(struct decide *decide, struct run *run,
                                       const struct token *token, struct bytes *detail_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct compensation_spec *spec = task->compensation;
    const uint64_t fuel_before = decide->fuel_spent;
    struct undo_row undo;
    if (spec == NULL || !spec->on_completed || task->first != 0 || wf_undo_reads_output(spec))
        return PAWL_OK;
    TRY(wf_undo_compute(decide, run, token, value_null, &undo));
    decide->fuel_end += decide->fuel_spent - fuel_before; /* the task keeps its own budget */
    if (undo.error.size == 0)
        return PAWL_OK;
    return arguments_describe(decide, task, "' has not started, because", &undo,
                              "; correct the data with set or the definition with migrate, then "
                              "retry",
                              detail_out);
}

enum pawl_error wf_capture_prepare(struct decide *decide, struct run *run, struct token *token,
                                   bool *is_stopped_out)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const char *kind = INCIDENT_LIMIT;
    struct bytes detail = {NULL, 0};
    assert(token->move.kind == MOVE_ENTER && token->move.task == task->index);
    *is_stopped_out = false;
    if (!wf_undo_rule_applies(run, task, EV_INCIDENT_RAISED))
        return PAWL_OK;
    TRY(room_check(decide, run, token, &detail));
    if (detail.size == 0) {
        kind = INCIDENT_ARGUMENTS;
        TRY(arguments_check(decide, run, token, &detail));
    }
    if (detail.size == 0)
        return PAWL_OK;
    *is_stopped_out = true;
    token->row.task = task->index;
    token->row.value = token->move.value;
    TRY(wf_frame_pop(decide, run, token));
    return incident_raise(decide, run, token, kind, task->pointer, detail);
}

/* ---- after the task ---- */

/* `number_out` is 0 if the compensation has arguments, or a fork has left it to the original. */
static enum pawl_error incomplete_find(struct decide *decide, struct run *run,
                                       const struct token *token, uint32_t *number_out,
                                       struct undo_row *undo_out)
{
    TRY(wf_undos_merge_call(decide, run, token));
    *number_out = wf_undo_of_call(run, token);
    if (*number_out == 0)
        return PAWL_OK;
    TRY(wf_undo_get(decide, run, *number_out, undo_out));
    if (undo_out->error.size == 0)
        *number_out = 0;
    return PAWL_OK;
}

enum pawl_error wf_capture_confirm(struct decide *decide, struct run *run, struct token *token)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    struct undo_row undo;
    struct bytes detail;
    uint32_t number;
    TRY(incomplete_find(decide, run, token, &number, &undo));
    if (number == 0)
        return PAWL_OK;
    TRY(arguments_describe(decide, task, "' has completed, but", &undo,
                           "; set them as the input or migrate, then retry; skip continues "
                           "without the compensation",
                           &detail));
    token->row.value = token->move.value;
    token->row.is_settled = true;
    return incident_raise(decide, run, token, INCIDENT_ARGUMENTS, task->pointer, detail);
}

enum pawl_error wf_capture_provisionally(struct decide *decide, struct run *run,
                                         struct token *token, struct bytes output)
{
    TRY(wf_undo_capture(decide, run, token, output));
    const uint32_t number = wf_undo_of_call(run, token);
    struct undo_row undo;
    if (number == 0)
        return PAWL_OK;

    struct doubts doubts = {NULL, 0};
    TRY(wf_undo_get(decide, run, number, &undo));
    TRY(doubts_unpack(undo.doubts, decide->arena, &doubts));
    if (wf_undo_reads_output(wf_run_task(run, wf_token_top(token))->compensation))
        TRY(doubts_add(&doubts, decide->doubt, decide->arena));
    TRY(doubts_pack(doubts, decide->arena, &undo.doubts));
    undo.is_provisional = true;
    return wf_undo_put(decide, run, number, &undo);
}

enum pawl_error wf_capture_revise(struct decide *decide, struct run *run, struct token *token,
                                  struct bytes output)
{
    TRY(wf_undos_merge_call(decide, run, token));
    const uint32_t number = wf_undo_of_call(run, token);
    struct undo_row undo = {.is_provisional = false};
    if (number != 0)
        TRY(wf_undo_get(decide, run, number, &undo));
    if (!undo.is_provisional)
        return PAWL_OK;

    TRY(wf_undo_compute(decide, run, token, output, &undo));
    TRY(wf_undo_put(decide, run, number, &undo));
    return wf_capture_confirm(decide, run, token);
}

static void result_resume(struct token *token)
{
    assert(token_row_lacks_arguments(&token->row));
    wf_token_release(token);
    wf_token_resume(token, token->row.value);
    token->move.is_settled = true;
    token->row.value = 0;
    token->row.is_settled = false;
}

enum pawl_error wf_capture_retry(struct decide *decide, struct run *run, struct token *token,
                                 struct bytes output)
{
    struct undo_row undo;
    uint32_t number;
    result_resume(token);
    TRY(incomplete_find(decide, run, token, &number, &undo));
    if (number != 0 && wf_run_task(run, wf_token_top(token))->compensation != NULL) {
        TRY(wf_undo_compute(decide, run, token, output, &undo));
        TRY(wf_undo_put(decide, run, number, &undo));
    }
    return wf_capture_confirm(decide, run, token);
}

enum pawl_error wf_capture_skip(struct decide *decide, struct run *run, struct token *token)
{
    result_resume(token);
    wf_work_lasts(run);
    return wf_undo_drop(decide, run, wf_undo_of_call(run, token));
}

enum pawl_error wf_capture_demand(struct decide *decide, struct run *run, struct token *token,
                                  const struct undo_row *undo)
{
    struct bytes detail;
    TRY(arguments_describe(decide, wf_undo_task(run, token->row.undoing.undo),
                           "' must be compensated, but", undo,
                           "; set them as the input and retry, or skip the compensation", &detail));
    return incident_raise(decide, run, token, INCIDENT_ARGUMENTS, undo->pointer, detail);
}

/* No service has seen the key of a function, so this names those of its steps. */
static enum pawl_error function_describe(struct decide *decide, struct run *run,
                                         struct bytes call_key, struct bytes *text_out)
{
    struct list listed;
    struct bytes first = {NULL, 0};
    size_t count = 0;
    TRY(wf_unknown_list(decide, run, &listed));
    const struct unknown_step *steps = listed.elements;
    for (size_t i = 0; i < listed.count; i++)
        if (bytes_equal(steps[i].covered_by, call_key) && count++ == 0)
            first = steps[i].key;

    *text_out = first;
    if (count == 0)
        return PAWL_OK;
    const struct bytes parts[] = {BYTES_LITERAL(" under the key "), first,
                                  bytes_string(count > 1 ? " and others that why lists" : "")};
    return wf_text_join(decide, parts, sizeof parts / sizeof parts[0], text_out);
}

/* The steps of a function share one task, so only the end of the pointer has a step's name. */
static struct bytes work_name(const struct run *run, const struct task *task, struct bytes pointer)
{
    if (!run->definition->is_code)
        return task->name;

    size_t begin = pointer.size;
    while (begin > 0 && pointer.data[begin - 1] != '/')
        begin--;
    return begin > 0 ? bytes_of(pointer.data + begin, pointer.size - begin) : task->name;
}

enum pawl_error wf_capture_doubt(struct decide *decide, struct run *run, struct token *token,
                                 const struct undo_row *undo)
{
    const struct task *task = wf_undo_task(run, token->row.undoing.undo);
    const struct bytes name = work_name(run, task, undo->pointer);
    struct bytes parts[3] = {BYTES_LITERAL("the compensation of ")}, detail;
    TRY(wf_doubt_describe(decide, name, &parts[1]));
    parts[2] =
        BYTES_LITERAL("; to correct it with set, give the compensation's whole 'with' as the "
                      "input, with values in place of its expressions");
    TRY(wf_text_join(decide, parts, doubt_is_about_kept_work(decide->doubt->check) ? 2 : 3,
                     &detail));

    token->row.step = 0;
    TRY(wf_timeouts_stop(decide, run, token));
    wf_token_wait(token, BRANCH_STOPPED);
    return wf_incident_raise_doubt(decide, run, token, undo->pointer, detail);
}

enum pawl_error wf_capture_ask(struct decide *decide, struct run *run, struct token *token,
                               const struct undo_row *undo)
{
    const struct task *task = wf_undo_task(run, token->row.undoing.undo);
    const char *state = "' may have taken effect under the key ";
    const char *remedy =
        "; find out, then settle it: the effect done compensates it, and none does not";
    struct bytes key;
    TRY(wf_undo_work_key(decide, run, undo, &key));
    TRY(wf_evidence_recall(decide, run, key));

    if (wf_undo_undecided(run, token)->is_commit)
        remedy = "; find out, then settle it: the effect done keeps the earlier work, and none "
                 "compensates that work";

    if (wf_undo_undecided(run, token)->is_partial) {
        state = "' may have taken effect only in part: some of its steps have completed";
        remedy = "; settling it with the effect done compensates it, and skip keeps their work";
        key = bytes_of(NULL, 0);
    } else if (wf_visit_is_inherited(undo->visit)) {
        TRY(wf_inherited_key(decide->arena, undo, &key));
        if (key.size == 0)
            state = "' may have taken effect in the run from which this one was forked";
    } else if (task->first != 0) {
        state = "' may have taken effect";
        TRY(function_describe(decide, run, key, &key));
    }

    const struct bytes parts[] = {BYTES_LITERAL("'"), work_name(run, task, undo->pointer),
                                  bytes_string(state), key, bytes_string(remedy)};
    struct bytes detail;
    TRY(wf_text_join(decide, parts, sizeof parts / sizeof parts[0], &detail));
    return incident_raise(decide, run, token, "outcome-unknown", undo->pointer, detail);
}
