#include "workflow/run/control/children.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/forget.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/state/retention.h"

/* One decision loads the headers of a chunk of runs. */
enum {
    ID_BYTES = sizeof(struct id128),
    CHUNK_RUNS = CHILDREN_CHUNK_RUNS,
    CHUNK_BYTES = CHUNK_RUNS * ID_BYTES
};

struct chunk_result {
    uint32_t missing_count, kept_count, unsettled_count;
};

static enum pawl_error one_delete(struct decide *decide, struct id128 run, struct run_row *row)
{
    TRY(wf_run_forget(decide, run, row));
    TRY(wf_header_put(decide, run, row, false));
    return wf_expiry_put(decide, run, decide->context->now_us);
}

static enum pawl_error child_delete(struct decide *decide, struct id128 run,
                                    struct chunk_result *result)
{
    struct run_row row;
    bool is_needed;
    const enum pawl_error error = find_run(&decide->changes, run, &row);
    result->missing_count += error == PAWL_E_NOT_FOUND;
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(wf_child_is_needed(decide, run, &row, &is_needed));
    if (!is_needed && !run_status_is_open(row.status)) {
        result->unsettled_count += run_concerns(&row) != 0;
        return one_delete(decide, run, &row);
    }
    result->kept_count++;
    return PAWL_OK;
}

/* Continues after a missing row, so that all of them are loaded together. */
static enum pawl_error chunk_delete(struct decide *decide, struct bytes runs,
                                    struct chunk_result *result)
{
    bool is_loaded = true;
    for (size_t at = 0; at + ID_BYTES <= runs.size; at += ID_BYTES) {
        struct id128 run;
        memcpy(run.byte, runs.data + at, ID_BYTES);
        const enum pawl_error error = child_delete(decide, run, result);
        if (error != PAWL_E_NOT_LOADED)
            TRY(error);
        is_loaded &= error == PAWL_OK;
    }
    return is_loaded ? PAWL_OK : PAWL_E_NOT_LOADED;
}

enum pawl_error wf_children_delete(struct decide *decide, struct bytes runs)
{
    return chunk_delete(decide, runs, &(struct chunk_result){0});
}

static struct bytes chunk_at(struct bytes runs, size_t at)
{
    return bytes_of(runs.data + at, runs.size - at < CHUNK_BYTES ? runs.size - at : CHUNK_BYTES);
}

static enum pawl_error stale_fail(struct decide *decide)
{
    return diag_fail(&decide->decision->diag, PAWL_E_BUSY,
                     "the run or a child changed during the check; nothing was deleted; try again");
}

static enum pawl_error finished_delete(struct decide *decide, const struct run *run,
                                       struct descendants *found)
{
    struct chunk_result result = {0};
    uint32_t number = run->row.timer_last;
    TRY(chunk_delete(decide, chunk_at(found->deleted, 0), &result));
    if (result.kept_count > 0)
        return stale_fail(decide);
    found->deleted_count -= result.missing_count;
    found->unsettled_count += result.unsettled_count;
    for (size_t at = CHUNK_BYTES; at < found->deleted.size; at += CHUNK_BYTES) {
        const struct timer_row timer = {.kind = TIMER_ERRAND,
                                        .errand = {.kind = ERRAND_DELETE,
                                                   .namespace_name = run->row.namespace_name,
                                                   .value = chunk_at(found->deleted, at)}};
        TRY(wf_timer_row_put(decide, decide->context->now_us, run->id, ++number, &timer));
    }
    return wf_audit_in(decide, run->row.namespace_name, "children-deleted", run->row.workflow_id);
}

/* A batch may have deleted children since the scan, because it comes to newer runs first. */
static enum pawl_error remaining_refresh(struct decide *decide, struct descendants *found)
{
    struct child_run *children = found->remaining.elements;
    bool is_loaded = true;
    size_t count = 0;
    for (size_t i = 0; i < found->remaining.count; i++) {
        struct ending ending;
        const enum pawl_error error =
            count < CHUNK_RUNS ? find_ending(&decide->changes, children[i].run, &ending) : PAWL_OK;
        if (error == PAWL_E_NOT_FOUND)
            continue;
        if (error != PAWL_E_NOT_LOADED)
            TRY(error);
        is_loaded &= error == PAWL_OK;
        children[count++] = children[i];
    }
    found->remaining_count -= found->remaining.count - count;
    found->remaining.count = count;
    return is_loaded ? PAWL_OK : PAWL_E_NOT_LOADED;
}

/* A failed scan does not prevent a deletion that only wanted the list. Neither does an outdated
 * one in a batch, which would not try again. */
static enum pawl_error scan_take(struct decide *decide, const struct run *run,
                                 struct descendants *found_out)
{
    const struct command *command = decide->command;
    const enum pawl_error error = (enum pawl_error)command->past.error;
    const bool deletes = command->control.act == CONTROL_DELETE_WITH_CHILDREN;
    if (error == PAWL_E_LIMIT)
        return diag_fail(&decide->decision->diag, error,
                         "the run has more than %d finished descendants; nothing was deleted; "
                         "delete some of them first",
                         DESCENDANTS_MAX);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return deletes ? error : PAWL_OK;
    if (error == PAWL_OK)
        TRY(codec_decode(&schema_descendants, command->past.found, decide->arena, found_out, NULL));
    const bool is_current = id128_equal(found_out->run, run->id) &&
                            found_out->last_index == run->row.last_index &&
                            found_out->last_ordinal == run->row.last_ordinal;
    const bool is_in_batch = id128_is_none(command->request);
    return is_current || (is_in_batch && !deletes) ? PAWL_OK : stale_fail(decide);
}

/* A child has neither the ID nor the attributes of its parent, so nothing else would lead to it.
 * A caller that has `seen` the history keeps the link in its archive. A batch checks for itself. */
static enum pawl_error links_check(struct decide *decide, const struct descendants *found)
{
    const struct msg_control *control = &decide->command->control;
    const bool is_in_batch = id128_is_none(decide->command->request);
    const bool keeps_link = control->seen.size > 0;
    if (decide->context->level < LEVEL_WHOLE_ERASURES || is_in_batch || keeps_link ||
        control->is_dry_run || control->leaves_children)
        return PAWL_OK;

    if (found->remaining_count > 0)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(CHILDREN_REMAIN),
                         "child workflows of the run would remain; nothing was deleted; delete "
                         "them first, or the run together with its finished children");
    if (found->may_be_in_other_archive ||
        (found->may_be_in_own_archive && !control->checks_archive))
        return wf_reject(
            decide, PAWL_E_CONFLICT,
            REASON_WITH(decide->arena, CHILDREN_REMAIN, named_flag("archiveNotSearched", true)),
            "a child workflow of the run is not in the cluster, and may be in an archive that was "
            "not searched; nothing was deleted; erase the child there first, then accept that "
            "children remain");
    return PAWL_OK;
}

enum pawl_error wf_run_delete(struct decide *decide, struct run *run)
{
    if (!control_needs_descendants(&decide->command->control))
        return one_delete(decide, run->id, &run->row);
    struct descendants *found = ARENA_NEW(decide->arena, struct descendants);
    TRY(scan_take(decide, run, found));
    TRY(one_delete(decide, run->id, &run->row));
    TRY(remaining_refresh(decide, found));
    if (found->deleted.size > 0)
        TRY(finished_delete(decide, run, found));
    TRY(links_check(decide, found));
    decide->descendants = descendants_exist(found) ? found : NULL;
    return PAWL_OK;
}
