/* CMD_BATCH: a person has many runs asked for something, and has that wait, go on or stop. What
 * comes to a run is decided by batch_step.c. */
#include "workflow/run/commands/batch.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "proto/value/counted.h"
#include "proto/value/handle.h"
#include "workflow/definition/read/node.h"
#include "workflow/filter/filter.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/events/event.h"
#include "workflow/run/state/retention.h"
#include "workflow/time/time.h"

enum {
    KEPT_MAX = 100, /* of one namespace; then the oldest that has ended goes */
    RATE_USUAL = 100,
    RATE_S_MAX = 86400,
    INTERVAL_US_MIN = 100,
};

/* ---- rows ---- */

enum pawl_error wf_batch_get(struct changes *changes, struct bytes namespace_name, struct id128 id,
                             struct batch *batch_out)
{
    struct batch batch = {.key = key_name(changes->arena, namespace_name, id128_bytes(&id)),
                          .id = id};
    TRY(changes_get_row(changes, TABLE_BATCH, batch.key, &schema_batch_row, &batch.row));
    batch.progress = batch.row.end;
    if (batch.row.end.state == 0)
        TRY(changes_get_row(changes, TABLE_BATCH_OPEN, batch.key, &schema_batch_progress,
                            &batch.progress));
    *batch_out = batch;
    return PAWL_OK;
}

enum pawl_error wf_batch_put(struct decide *decide, struct batch *batch)
{
    const uint8_t state = batch->progress.state;
    if (state == BATCH_IS_ON || state == BATCH_IS_PAUSED)
        return changes_put_row(&decide->changes, TABLE_BATCH_OPEN, batch->key,
                               &schema_batch_progress, &batch->progress, false);
    batch->progress.ended_us = decide->context->now_us;
    batch->row.end = batch->progress;
    batch->row.asked.list = batch->row.asked.control.outputs = bytes_of(NULL, 0);
    TRY(changes_delete(&decide->changes, TABLE_BATCH_OPEN, batch->key));
    return changes_put_row(&decide->changes, TABLE_BATCH, batch->key, &schema_batch_row,
                           &batch->row, false);
}

/* ---- answers ---- */

/* "100/s", as people give it too. */
static void rate_pack(struct buffer *out, const struct msg_batch *asked)
{
    char text[32];
    const char unit = asked->rate_s == 60 ? 'm' : asked->rate_s == 3600 ? 'h' : 's';
    if (asked->rate_s == 1 || unit != 's')
        snprintf(text, sizeof text, "%u/%c", asked->rate, unit);
    else
        snprintf(text, sizeof text, "%u/%us", asked->rate, asked->rate_s);
    pack_text(out, "rate");
    pack_text(out, text);
}

static void refusals_pack(struct buffer *out, const struct list *list)
{
    const struct batch_refusal *refusals = list->elements;
    pack_text(out, "refusals");
    pack_array(out, (uint32_t)list->count);
    for (size_t i = 0; i < list->count; i++) {
        const struct counted rejection = counted_map(out);
        pack_pair_string(out, "reason",
                         refusals[i].reason.size > 0 ? refusals[i].reason
                                                     : BYTES_LITERAL("other reasons"));
        pack_pair_unsigned(out, "count", refusals[i].count);
        if (id128_is_none(refusals[i].run))
            pack_pair_string(out, "run", BYTES_LITERAL(""));
        else
            pack_pair_id(out, "run", refusals[i].run);
        pack_optional_string(out, "entry", refusals[i].entry);

        /* The member `reason` was released as the message. */
        pack_optional_string(out, "stableReason", refusals[i].reason_name);
        pack_optional_value(out, "values", refusals[i].reason_values);
        counted_close(rejection);
    }
}

void wf_batch_pack(struct buffer *out, const struct batch *batch)
{
    static const char *const states[] = {[BATCH_IS_ON] = "running",
                                         [BATCH_IS_PAUSED] = "paused",
                                         [BATCH_IS_STOPPED] = "stopped",
                                         [BATCH_IS_DONE] = "done"};
    const struct msg_batch *asked = &batch->row.asked;
    const struct batch_progress *progress = &batch->progress;
    pack_pair_id(out, "batch", batch->id);
    pack_pair_string(out, "namespace", asked->namespace_name);
    pack_pair_string(out, "verb", bytes_string(batch_verb(asked)));
    pack_pair_string(out, "query", asked->query);
    pack_pair_string(out, "version", asked->control.version);
    rate_pack(out, asked);
    pack_pair_string(out, "by", asked->control.by);
    pack_pair_string(out, "reason", asked->control.reason);
    pack_pair_string(out, "state", bytes_string(states[progress->state]));
    time_pair_pack(out, "begunAt", batch->row.begun_us);
    time_pair_pack(out, "endedAt", progress->ended_us);
    pack_pair_unsigned(out, "done", progress->done_count);
    pack_pair_unsigned(out, "passed", progress->passed_count);
    pack_pair_unsigned(out, "refused", progress->refused_count);
    refusals_pack(out, &progress->refusals);
    time_pair_pack(out, "nextAt", progress->state == BATCH_IS_ON ? progress->due_us : 0);
    if (batch->row.listed_count > 0)
        pack_pair_unsigned(out, "listed", batch->row.listed_count);
    if (asked->control.act == CONTROL_SETTLE)
        pack_pair_string(out, "effect", bytes_string(step_effect_name(asked->control.effect)));
    if (progress->children.unsettled_count > 0)
        pack_pair_unsigned(out, "unsettledCount", progress->children.unsettled_count);
    pack_optional_flag(out, "archiveNotSearched", batch->row.skips_archive);
    if (!control_needs_descendants(&asked->control))
        return;
    pack_text(out, "children");
    pack_bool(out, asked->control.act == CONTROL_DELETE_WITH_CHILDREN);
    descendants_pack(out, &progress->children);
}

static enum pawl_error answer_make(struct decide *decide, const struct batch *batch)
{
    const size_t begin = decide->scratch->size;
    const struct counted answer = counted_map(decide->scratch);
    wf_batch_pack(decide->scratch, batch);
    counted_close(answer);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    return wf_request_answer_keep(decide);
}

/* ---- beginning ---- */

/* `option` has its name in the HTTP API. */
static enum pawl_error option_reject(struct decide *decide, const char *option, const char *text)
{
    return wf_reject(
        decide, PAWL_E_INVALID,
        REASON_WITH(decide->arena, BATCH_OPTION_INVALID, named_string("option", option)), "%s",
        text);
}

static enum pawl_error asked_check(struct decide *decide, const struct msg_batch *asked)
{
    struct pawl_diag *diag = &decide->decision->diag;
    const struct filter *filter;
    if (batch_verb(asked) == NULL)
        return option_reject(decide, "operation", "a batch does not support this command");
    if (asked->query.size == 0 && asked->list.size == 0)
        return option_reject(decide, "query", "missing the query that selects the workflows");
    if (asked->control.act == CONTROL_MIGRATE && asked->control.version.size == 0)
        return option_reject(decide, "version", "missing target version");
    if (asked->control.keeps_approved && asked->control.changes_approved)
        return option_reject(decide, "keepApproved",
                             "approved values can be kept or changed, not both");
    if (asked->rate_s > RATE_S_MAX || batch_interval_us(asked) < INTERVAL_US_MIN)
        return option_reject(
            decide, "rate",
            "the rate of a batch must be between one run per day and 10000 per second");
    return filter_read_new(asked->query, decide->context->now_us, decide->context->level,
                           decide->arena, &filter, diag);
}

static enum pawl_error options_check(struct decide *decide, const struct msg_batch *asked)
{
    const struct msg_control *control = &asked->control;
    const bool is_settle = control->act == CONTROL_SETTLE;
    const uint32_t level = repair_options_level(control);
    if (decide->context->level < level)
        return wf_reject(
            decide, PAWL_E_VERSION,
            REASON_WITH(decide->arena, CLUSTER_VERSION_TOO_LOW,
                        named_number("requiredVersion", level)),
            "this batch needs cluster version %u; no batch was started; upgrade all nodes first",
            level);

    if (is_settle && control->effect != EFFECT_DONE && control->effect != EFFECT_NONE)
        return option_reject(decide, "effect", "settle needs the effect done or none");
    if (is_settle && control->selects_notes && control->effect != EFFECT_NONE)
        return option_reject(decide, "notes", "notes are settled with the effect none");

    /* The batch outlives the hour for which chunks wait, and belongs to no run that holds them. */
    if (value_has_handle(control->input) || value_has_handle(control->output) ||
        value_has_handle(control->variables))
        return wf_reject(
            decide, PAWL_E_LIMIT,
            REASON_WITH(decide->arena, VALUE_TOO_LARGE, named_number("limit", VALUE_BYTES_MAX)),
            "a value of a batch can have at most %zu bytes; no batch was started; repair each "
            "workflow by itself",
            VALUE_BYTES_MAX);

    struct pawl_diag diag;
    const struct repair_option *misplaced =
        repair_option_misplaced(control, REPAIR_OF_BATCH, &diag);
    return misplaced != NULL ? option_reject(decide, misplaced->name, diag.text) : PAWL_OK;
}

static enum pawl_error list_check(struct decide *decide, struct bytes list, uint32_t *count_out)
{
    *count_out = 0;
    for (size_t offset = 0; offset < list.size;) {
        const struct bytes entry = batch_entry_at(list, offset);
        offset += entry.size + 1;
        ++*count_out;
        if (entry.size == 0 || entry.size > BATCH_ENTRY_BYTES_MAX || !utf8_is_valid(entry) ||
            memchr(entry.data, '\0', entry.size) != NULL)
            return wf_reject(
                decide, PAWL_E_INVALID,
                REASON_WITH(decide->arena, BATCH_ENTRY_INVALID, named_number("entry", *count_out),
                            named_number("limit", BATCH_ENTRY_BYTES_MAX)),
                "entry %u of the list is not a text of 1 to %d bytes; no batch was started",
                *count_out, BATCH_ENTRY_BYTES_MAX);
    }
    return PAWL_OK;
}

static int by_bytes(const void *left, const void *right)
{
    return bytes_compare(*(const struct bytes *)left, *(const struct bytes *)right);
}

/* A result under a misspelt key would leave its step without one. */
static enum pawl_error outputs_check(struct decide *decide, const struct batch_row *row)
{
    const struct bytes outputs = row->asked.control.outputs;
    if (outputs.size == 0)
        return PAWL_OK;
    TRY(value_check(outputs, NULL, &decide->decision->diag));
    if (!row->asked.lists_keys || value_kind_of(outputs) != VALUE_MAP)
        return option_reject(decide, "outputs", "'outputs' must map listed keys to their results");
    if (row->asked.control.effect == EFFECT_NONE)
        return option_reject(decide, "outputs", "a step that did not happen has no result");

    struct bytes *keys = arena_array(decide->arena, row->listed_count + 1, sizeof *keys);
    for (size_t i = 0, offset = 0; i < row->listed_count; offset += keys[i++].size + 1)
        keys[i] = batch_entry_at(row->asked.list, offset);
    qsort(keys, row->listed_count, sizeof *keys, by_bytes);

    struct node_pairs pairs = node_pairs_of(outputs);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        struct pawl_diag diag;
        if (bsearch(&pair.key, keys, row->listed_count, sizeof *keys, by_bytes) != NULL)
            continue;
        (void)diag_fail(&diag, PAWL_E_INVALID, "'outputs' has a key that is not listed: %.*s",
                        (int)pair.key.size, (const char *)pair.key.data);
        return option_reject(decide, "outputs", diag.text);
    }
    return PAWL_OK;
}

/* After "these happened", a batch for "the rest did not" could overtake the first one. */
static enum pawl_error settling_check(struct decide *decide, const struct row *stored)
{
    struct batch_row other;
    TRY(codec_decode(&schema_batch_row, stored->value, decide->arena, &other, NULL));
    if (other.end.state != 0 || other.asked.control.act != CONTROL_SETTLE ||
        other.asked.control.effect == decide->command->batch.control.effect)
        return PAWL_OK;

    struct id128 id; /* with which the key ends */
    char text[37];
    memcpy(id.byte, stored->key.data + stored->key.size - sizeof id.byte, sizeof id.byte);
    id128_format(id, text);
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, BATCH_SETTLING, named_string("batch", text),
                    named_string("effect", step_effect_name(other.asked.control.effect))),
        "another batch is still settling steps with the opposite effect; no batch was "
        "started; wait for that one, or stop it");
}

/* The same event for all, with the batch's own id if it is given none. */
static enum pawl_error event_make(struct decide *decide, struct id128 id, struct msg_batch *asked)
{
    char text[37];
    id128_format(id, text);
    const struct event_defaults defaults = {
        .id = bytes_of(text, 36),
        .source = wf_text(decide, "/%.*s", (int)asked->namespace_name.size,
                          (const char *)asked->namespace_name.data)};
    if (asked->event.size == 0)
        return PAWL_OK;
    TRY(wf_quota_payload(decide, asked->namespace_name, "the signal", asked->event));
    TRY(wf_event_admit(asked->event, &decide->decision->diag));
    return wf_event_make(decide, asked->event, &defaults, &asked->event, &decide->decision->diag);
}

/* There is room for one more. */
static enum pawl_error room_make(struct decide *decide, const struct msg_batch *asked)
{
    const struct view *view = decide->changes.view;
    const struct bytes begin = key_name(decide->arena, asked->namespace_name, bytes_of("", 0));
    const struct bytes end = key_end(decide->arena, begin);
    struct row *rows = arena_array(decide->arena, KEPT_MAX, sizeof *rows);
    size_t count;
    TRY(view->scan(view->self, TABLE_BATCH, begin, end, KEPT_MAX, rows, &count));
    for (size_t i = 0; i < count && asked->control.act == CONTROL_SETTLE; i++)
        TRY(settling_check(decide, &rows[i]));
    if (count < KEPT_MAX)
        return PAWL_OK;
    for (size_t i = 0; i < count; i++) {
        struct bytes open;
        const struct bytes key = arena_copy(decide->arena, rows[i].key);
        const enum pawl_error error = changes_get(&decide->changes, TABLE_BATCH_OPEN, key, &open);
        if (error == PAWL_E_NOT_FOUND)
            return changes_delete(&decide->changes, TABLE_BATCH, key);
        TRY(error);
    }
    return wf_reject(decide, PAWL_E_LIMIT,
                     REASON_WITH(decide->arena, TOO_MANY_BATCHES, named_number("limit", KEPT_MAX)),
                     "this namespace already has %d unfinished batches; stop one of them first",
                     KEPT_MAX);
}

static struct bytes batch_describe(struct decide *decide, const struct batch_row *row)
{
    const struct bytes query = row->asked.query.size > 0 ? row->asked.query : BYTES_LITERAL("all");
    char listed[32] = "";
    if (row->listed_count > 0)
        snprintf(listed, sizeof listed, ", of %u listed", row->listed_count);
    return wf_text(decide, "%s: %.*s%s", batch_verb(&row->asked), (int)query.size,
                   (const char *)query.data, listed);
}

static bool is_deletion(const struct msg_batch *asked)
{
    return asked->control.act == CONTROL_DELETE ||
           asked->control.act == CONTROL_DELETE_WITH_CHILDREN;
}

/* Archiving suspends the namespace's retention, which is all that the cluster knows of it. */
static enum pawl_error archiving_note(struct decide *decide, struct batch_row *row)
{
    struct retention_row retention;
    if (!is_deletion(&row->asked))
        return PAWL_OK;

    TRY(wf_retention_get(decide, row->asked.namespace_name, &retention));
    row->skips_archive = retention.is_suspended;
    return PAWL_OK;
}

/* A query can also match archived runs, so its batch would complete an erasure only in part. */
static enum pawl_error archive_check(struct decide *decide, const struct batch_row *row)
{
    const struct msg_control *control = &row->asked.control;
    if (!row->skips_archive || row->listed_count > 0 || control->leaves_children ||
        control->checks_archive || decide->context->level < LEVEL_WHOLE_ERASURES)
        return PAWL_OK;
    return option_reject(decide, "onlyThese",
                         "this namespace archives its workflows, and only the command line can "
                         "search the archive; delete them with it on a node, or set 'onlyThese' "
                         "if archived workflows may stay");
}

static enum pawl_error batch_store(struct decide *decide, struct batch *batch)
{
    const struct msg_batch *asked = &batch->row.asked;
    TRY(room_make(decide, asked));
    batch->key = key_name(decide->arena, asked->namespace_name, id128_bytes(&batch->id));
    batch->progress = (struct batch_progress){.state = BATCH_IS_ON,
                                              .next = run_id_bound(batch->row.begun_us, 0xff),
                                              .due_us = batch->row.begun_us};
    TRY(changes_put_row(&decide->changes, TABLE_BATCH, batch->key, &schema_batch_row, &batch->row,
                        true));
    TRY(wf_batch_put(decide, batch));
    return wf_audit_with_reason(decide, asked->namespace_name, "batch-begun",
                                batch_describe(decide, &batch->row), asked->control.reason);
}

enum pawl_error wf_batch_release(struct decide *decide, struct run *run, struct bytes cause)
{
    enum { RATE = 1000 };
    const struct msg_control *control = &decide->command->control;
    const struct msg_batch asked = {
        .namespace_name = run->row.namespace_name,
        .act = BATCH_BEGIN_VERSIONED,
        .query = wf_text(decide, "@cause = \"%.*s\" and version = \"%.*s\"", TEXT_OF(cause),
                         (int)run->row.version.size, (const char *)run->row.version.data),
        .rate = RATE,
        .rate_s = 1,
        .control = {.namespace_name = run->row.namespace_name,
                    .act = CONTROL_RETRY,
                    .by = wf_asker(decide, control->by),
                    .reason = control->reason,
                    .accepts_doubt = true,
                    .cause = cause}};
    struct batch batch = {.id = wf_id_make(decide),
                          .row = {.asked = asked, .begun_us = decide->context->now_us}};

    run->release = batch.id;
    return batch_store(decide, &batch);
}

static enum pawl_error batch_begin(struct decide *decide, struct bytes namespace_name)
{
    struct batch batch = {
        .id = wf_id_make(decide),
        .row = {.asked = decide->command->batch, .begun_us = decide->context->now_us}};
    struct msg_batch *asked = &batch.row.asked;
    asked->namespace_name = asked->control.namespace_name = namespace_name;
    asked->control.by = wf_asker(decide, asked->control.by);
    asked->control.run = (struct id128){{0}};
    asked->control.workflow_id = bytes_of(NULL, 0);
    asked->control.is_dry_run = false;
    asked->rate = asked->rate > 0 ? asked->rate : RATE_USUAL;
    asked->rate_s = asked->rate_s > 0 ? asked->rate_s : 1;
    TRY(asked_check(decide, asked));
    TRY(options_check(decide, asked));
    TRY(list_check(decide, asked->list, &batch.row.listed_count));
    TRY(outputs_check(decide, &batch.row));
    TRY(archiving_note(decide, &batch.row));
    TRY(archive_check(decide, &batch.row));
    TRY(event_make(decide, batch.id, asked));
    if (decide->context->evaluated != NULL) { /* the evaluation continues with this row */
        decide->decision->answer = wf_encode(decide, &schema_batch_row, &batch.row);
        return PAWL_OK;
    }
    TRY(batch_store(decide, &batch));
    return answer_make(decide, &batch);
}

/* The caller erases the runs itself, because only it can reach the archive. */
static enum pawl_error archive_erasure_audit(struct decide *decide, struct bytes namespace_name)
{
    const struct msg_batch *asked = &decide->command->batch;
    if (!is_deletion(asked) || asked->query.size == 0)
        return option_reject(decide, "operation", "an archive supports only a deletion by query");

    const bool has_children = asked->control.act == CONTROL_DELETE_WITH_CHILDREN;
    const struct bytes detail =
        wf_text(decide, "%.*s%s", (int)asked->query.size, (const char *)asked->query.data,
                has_children ? ", with children" : "");
    TRY(wf_audit_with_reason(decide, namespace_name, "archive-erasure-started", detail,
                             asked->control.reason));
    decide->decision->answer = value_empty_map;
    return wf_request_answer_keep(decide);
}

/* ---- what is asked of one that has begun ---- */

static enum pawl_error batch_find(struct decide *decide, struct bytes namespace_name,
                                  struct batch *batch_out)
{
    char id[37];
    id128_format(decide->command->batch.batch, id);
    const enum pawl_error error =
        wf_batch_get(&decide->changes, namespace_name, decide->command->batch.batch, batch_out);
    if (error == PAWL_E_NOT_FOUND)
        return wf_reject(decide, PAWL_E_NOT_FOUND,
                         REASON_WITH(decide->arena, BATCH_NOT_FOUND, named_string("batch", id)),
                         "there is no batch %s in namespace \"%.*s\"", id, (int)namespace_name.size,
                         (const char *)namespace_name.data);
    return error;
}

static enum pawl_error batch_move(struct decide *decide, struct bytes namespace_name)
{
    static const struct {
        uint8_t state;
        const char *act;
    } acts[] = {[BATCH_PAUSE] = {BATCH_IS_PAUSED, "batch-paused"},
                [BATCH_RESUME] = {BATCH_IS_ON, "batch-resumed"},
                [BATCH_STOP] = {BATCH_IS_STOPPED, "batch-stopped"}};
    const uint8_t act = decide->command->batch.act;
    char id[37];
    struct batch batch;
    if (act >= sizeof acts / sizeof acts[0] || acts[act].act == NULL)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "unknown batch operation");
    TRY(batch_find(decide, namespace_name, &batch));
    if (batch.progress.state == acts[act].state)
        return answer_make(decide, &batch);
    if (batch.row.end.state != 0)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(BATCH_FINISHED),
                         "the batch has finished and cannot be changed");
    batch.progress.state = acts[act].state;
    if (act == BATCH_RESUME && batch.progress.due_us < decide->context->now_us)
        batch.progress.due_us = decide->context->now_us; /* the pause is not made up for */
    id128_format(batch.id, id);
    TRY(wf_batch_put(decide, &batch));
    TRY(wf_audit_in(decide, namespace_name, acts[act].act, wf_text(decide, "%s", id)));
    return answer_make(decide, &batch);
}

enum pawl_error wf_batch(struct decide *decide)
{
    const struct msg_batch *asked = &decide->command->batch;
    const struct bytes namespace_name =
        asked->namespace_name.size > 0 ? asked->namespace_name : BYTES_LITERAL("default");
    bool is_answered;
    TRY(wf_permit(decide, namespace_name));
    if (decide->context->evaluated != NULL)
        return batch_begin(decide, namespace_name);
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    if (asked->act == BATCH_OF_ARCHIVE)
        return archive_erasure_audit(decide, namespace_name);
    return asked->act == BATCH_BEGIN || asked->act == BATCH_BEGIN_EXTENDED ||
                   asked->act == BATCH_BEGIN_VERSIONED
               ? batch_begin(decide, namespace_name)
               : batch_move(decide, namespace_name);
}
