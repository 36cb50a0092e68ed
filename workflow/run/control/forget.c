/* Runs that have ended are forgotten: when their time is over, or when a person says so. From then
 * on nobody sees them. What is left of one that has many rows goes piece by piece. */
#include "workflow/run/control/forget.h"

#include "workflow/definition/read/node.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"
#include "workflow/rows/planted.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/attributes.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/state/retention.h"

#define NEEDED_US ((uint64_t)600000000) /* then a run is looked at again that another one needs */

/* A run without a workflow id is named by the request that started it. That one is still answered
 * for its time, so that nothing is started twice. */
static enum pawl_error request_unname(struct decide *decide, struct id128 run,
                                      const struct run_row *row)
{
    struct request_row request;
    const struct bytes key = key_run(decide->arena, row->request);
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_REQUEST, key, &schema_request_row, &request);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (!id128_equal(request.run, run) ||
        (request.namespace_name.size == 0 && !row->is_named_child))
        return PAWL_OK;
    if (decide->context->now_us >= row->ended_us + REQUEST_HORIZON_MS * 1000)
        return changes_delete(&decide->changes, TABLE_REQUEST, key);
    request.namespace_name = bytes_of(NULL, 0);
    TRY(changes_put_row(&decide->changes, TABLE_REQUEST, key, &schema_request_row, &request,
                        false));
    return wf_request_expire(decide, row->request);
}

/* Its workflow id is free again, unless a later run has it. */
static enum pawl_error name_drop(struct decide *decide, struct id128 run, const struct run_row *row)
{
    struct workflow_row workflow;
    if (row->is_unnamed)
        return request_unname(decide, run, row);
    if (row->is_named_child)
        TRY(request_unname(decide, run, row));
    const struct bytes key = key_name(decide->arena, row->namespace_name, row->workflow_id);
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_WORKFLOW, key, &schema_workflow_row, &workflow);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && !id128_equal(workflow.run, run)))
        return wf_search_id_remove(decide, run, row);
    TRY(error);
    return changes_delete(&decide->changes, TABLE_WORKFLOW, key);
}

enum pawl_error wf_run_forget(struct decide *decide, struct id128 run, struct run_row *row)
{
    if (row->status == RUN_FORGOTTEN)
        return PAWL_OK;
    TRY(wf_deleted_work_note(decide, run, row));
    TRY(name_drop(decide, run, row));
    TRY(wf_submission_remove(decide, run, row));
    TRY(wf_index_move(decide, run, row, row->status, RUN_FORGOTTEN));
    TRY(wf_retention_forgot(decide, row->namespace_name, row->last_index));
    if (row->unknown_count > 0) /* a child may have added this row after the scan */
        TRY(changes_delete(&decide->changes, TABLE_ATTEMPT, key_run_number(decide->arena, run, 0)));
    for (size_t i = 0; i < row->arrivals.count && id128_is_none(row->heir); i++)
        TRY(wf_signal_id_delete(decide, row, i));
    TRY(wf_backlog_drop(decide, run, row, (struct queue_selection){.plain = true, .starting = true},
                        BACKLOG_DELETED));
    row->status = RUN_FORGOTTEN;
    row->input = row->result = row->context = 0;
    row->request_outcome = row->baggage = row->parent_workflow_id = bytes_of(NULL, 0);
    row->values = row->tokens = row->undos = row->checkpoints = row->code = (struct list){NULL, 0};
    row->undo_pages = (struct list){NULL, 0};
    return wf_search_concerns(decide, run, row);
}

/* All are looked at, so that the rows of their members are loaded at once. */
static enum pawl_error listed_delete(struct decide *decide, const struct list *list)
{
    const struct expired_row *rows = list->elements;
    enum pawl_error result = PAWL_OK;
    for (size_t i = 0; i < list->count; i++) {
        const enum pawl_error error =
            rows[i].table == TABLE_HOLDER
                ? wf_holder_delete(decide, rows[i].key)
                : changes_delete(&decide->changes, (enum row_table)rows[i].table, rows[i].key);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error);
    }
    return result;
}

/* All of it goes, or a piece. */
static enum pawl_error rows_delete(struct decide *decide, const struct expired_run *expired,
                                   struct run_row *row)
{
    TRY(listed_delete(decide, &expired->rows));
    if (expired->is_whole) {
        TRY(wf_quota_count(decide, expired->run, row, 0, false));
        return changes_delete(&decide->changes, TABLE_INSTANCE,
                              key_run(decide->arena, expired->run));
    }
    row->changed_attributes = bytes_of(NULL, 0); /* their rows are in the first piece */
    row->last_index = expired->left_index;
    row->last_ordinal = expired->left_ordinal;
    return wf_header_put(decide, expired->run, row, false);
}

/* What was read of the run is still all that there is: a late report adds to its journal. */
static bool is_unchanged(const struct expired_run *expired, const struct run_row *row)
{
    return row->last_index == expired->last_index && row->last_ordinal == expired->last_ordinal;
}

/* Audits and counts the deletion of a run that still owes work. */
static enum pawl_error owed_work_report(struct decide *decide, struct id128 run,
                                        const struct run_row *row)
{
    static const char *const nouns[OWED_KINDS] = {
        [OWED_COMPENSATIONS] = "pending compensation",
        [OWED_SIGNALS] = "unconsumed signal",
        [OWED_OUTCOMES] = "unknown outcome",
    };
    const struct owed_work owed = wf_owed_work(row);
    const char *separator = " had";
    char id[37];
    if (row->status == RUN_FORGOTTEN || !owed.has_any)
        return PAWL_OK;
    id128_format(run, id);
    struct audit_row record = {.at_us = decide->context->now_us,
                               .by = BYTES_LITERAL("(retention)"),
                               .act = BYTES_LITERAL("workflow-expired"),
                               .namespace_name = row->namespace_name,
                               .detail = row->workflow_id,
                               .reason =
                                   wf_text(decide, "run %s of %.*s", id, TEXT_OF(row->definition))};
    for (size_t i = 0; i < OWED_KINDS && record.reason.data != NULL; i++) {
        if (owed.counts[i] == 0)
            continue;
        record.reason = wf_text(decide, "%.*s%s %u %s%s", (int)record.reason.size,
                                (const char *)record.reason.data, separator, owed.counts[i],
                                nouns[i], owed.counts[i] == 1 ? "" : "s");
        separator = ",";
    }
    decide->decision->owing_count++;
    return wf_audit_sparingly(decide, record, "further runs that owed work");
}

/* A parent that can still continue lists the unknown outcomes of this run. This matters for
 * handled failures. */
static enum pawl_error is_listed_by_parent(struct decide *decide, const struct run_row *row,
                                           bool *is_listed_out)
{
    struct run_row parent;
    const enum pawl_error error = find_header(&decide->changes, row->parent.run, &parent);
    *is_listed_out = error == PAWL_OK && parent.tokens.count > 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* An unsettled run has no expiry; settling it adds one again. If the run has finished under an
 * older cluster version, storing its header makes it visible to the alerts. */
static enum pawl_error unsettled_keep(struct decide *decide, struct id128 run, struct run_row *row,
                                      struct bytes expiry)
{
    TRY(changes_delete(&decide->changes, TABLE_EXPIRY, expiry));
    return row->indexed_concerns != run_concerns(row) ? wf_header_put(decide, run, row, false)
                                                      : PAWL_OK;
}

static enum pawl_error expired_decide(struct decide *decide, const struct expired_run *expired)
{
    const struct bytes expiry = key_expiry(decide->arena, expired->due_us, expired->run);
    struct bytes header;
    struct run_row row;
    uint64_t until_us = 0;
    bool is_needed;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_INSTANCE,
                                              key_run(decide->arena, expired->run), &header);
    if (error == PAWL_E_NOT_FOUND)
        return changes_delete(&decide->changes, TABLE_EXPIRY, expiry);
    TRY(error);
    wf_blame(decide, expired->run);
    TRY(run_row_read(header, decide->arena, &row));
    WF_PLANTED("forget", row.workflow_id);
    if (run_status_is_open(row.status)) /* that it ends will put it there again */
        return changes_delete(&decide->changes, TABLE_EXPIRY, expiry);
    if (run_concerns(&row) != 0)
        return unsettled_keep(decide, expired->run, &row, expiry);
    if (row.status != RUN_FORGOTTEN)
        TRY(wf_kept_until(decide, &row, &until_us));
    if (row.status != RUN_FORGOTTEN && until_us <= decide->context->now_us) {
        TRY(wf_child_is_needed(decide, expired->run, &row, &is_needed));
        if (!is_needed && row.unknown_count > 0 && row.parent.depth > 0)
            TRY(is_listed_by_parent(decide, &row, &is_needed));
        until_us = is_needed ? decide->context->now_us + NEEDED_US : until_us;
    }
    if (until_us > decide->context->now_us) { /* the rules have changed since, or so */
        TRY(changes_delete(&decide->changes, TABLE_EXPIRY, expiry));
        return wf_expiry_put(decide, expired->run, until_us);
    }
    if (!is_unchanged(expired, &row))
        return PAWL_OK; /* it is read again */
    TRY(owed_work_report(decide, expired->run, &row));
    TRY(wf_run_forget(decide, expired->run, &row));
    if (expired->is_whole)
        TRY(changes_delete(&decide->changes, TABLE_EXPIRY, expiry));
    return rows_delete(decide, expired, &row);
}

/* All are looked at, so that what is not in memory is loaded at once. */
enum pawl_error wf_forget(struct decide *decide)
{
    const struct list *runs = &decide->command->expired.runs;
    const struct expired_run *expired = runs->elements;
    enum pawl_error result = PAWL_OK;
    for (size_t i = 0; i < runs->count; i++) {
        const enum pawl_error error = expired_decide(decide, &expired[i]);
        if (error != PAWL_E_NOT_LOADED)
            TRY(error);
        else
            result = error;
    }
    return result;
}
