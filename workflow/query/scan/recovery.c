#include "workflow/query/scan/recovery.h"

#include "proto/base/arena_take.h"
#include "proto/memory/arena_try.h"
#include "proto/messages/peer_messages.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/replay.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/eval/heavy.h"
#include "workflow/run/recovery/recovered.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/storage/density.h"

enum { BYTES_PER_WORK = 1024, FUEL_PER_WORK = 10000 };
#define RECOVERY_ARENA_MAX (4 * ARENA_BYTES_MAX)
/* Of all replays for one run together, since each heavy expression causes another. */
#define RECOVERY_BYTES_MAX ((uint64_t)4 * RECOVERY_ARENA_MAX)

static enum pawl_error past_read(struct decide *decide, const struct run *run,
                                 struct past *past_out)
{
    struct query query = {.engine = decide->engine,
                          .rows = decide->changes,
                          .arena = decide->arena,
                          .scratch = decide->scratch,
                          .diag = &decide->decision->diag};
    const struct query_run found = {run->id, run->row};
    struct bytes encoded;
    TRY(query_past(&query, &found, bytes_of(NULL, 0), &encoded));
    return codec_decode(&schema_past, encoded, decide->arena, past_out, NULL);
}

static bool has_set_input(const struct past *past)
{
    const struct journal_record *records = past->records.elements;
    for (size_t i = 0; i < past->records.count; i++) {
        const struct journal_event *events = records[i].events.elements;
        for (size_t k = 0; k < records[i].events.count; k++)
            if (events[k].kind == EV_CONTROLLED &&
                wf_control_named(events[k].type) == CONTROL_SET &&
                value_map_part(events[k].value, BYTES_LITERAL("input")).size > 0)
                return true;
    }
    return false;
}

static enum pawl_error history_observe(struct decide *decide, const struct run *run,
                                       struct observer *observer)
{
    const struct run_row *row = &run->row;
    const struct past_version *versions = row->past_versions.elements;
    struct past past;
    TRY(past_read(decide, run, &past));
    observer->has_set_input = has_set_input(&past);

    const struct command start = {
        .kind = CMD_START, .start = {.priority = row->priority, .attributes = past.attributes}};
    struct run copy = {
        .id = run_id_bound(row->started_us, 0), /* no stored run has this ID */
        .observer = observer,
        .row = {.status = RUN_RUNNING,
                .namespace_name = row->namespace_name,
                .workflow_id = row->workflow_id,
                .definition = row->definition,
                .version = row->past_versions.count > 0 ? versions[0].version : row->version,
                .started_us = row->started_us,
                .since_index = row->since_index,
                .begun_index = row->begun_index,
                .baggage = row->baggage,
                .started_by = row->started_by,
                .starter_subject = row->starter_subject}};
    const struct workflow_row owner = {.run =
                                           copy.id}; /* or it could not continue after a failure */
    TRY(changes_put_row(&decide->changes, TABLE_WORKFLOW,
                        key_name(decide->arena, row->namespace_name, row->workflow_id),
                        &schema_workflow_row, &owner, false));

    TRY(wf_run_begin(decide, &copy));
    TRY(wf_run_define(decide, &copy));
    return wf_replay(decide, &copy, &past, row, &start);
}

/* Returns false, with the reason, unless every compensation can be renewed. */
static bool are_renewable(const struct observer *observer, struct pawl_diag *reason_out)
{
    for (const struct observed_compensation *each = observer->compensations; each != NULL;
         each = each->next) {
        if (each->state == RENEWAL_NEEDLESS || each->state == RENEWAL_COMPUTED)
            continue;
        const struct bytes failure = each->state == RENEWAL_FAILED
                                         ? each->failure
                                         : BYTES_LITERAL("the history cannot be replayed up to it");
        (void)diag_fail(reason_out, PAWL_OK, "%.*s (%.*s)", TEXT_OF(each->stored.pointer),
                        TEXT_OF(failure));
        return false;
    }
    return true;
}

struct recovering {
    struct decide *decide;
    struct id128 run;
    struct buffer *out; /* stays empty if nothing is needed */
};

static enum pawl_error recover(void *user)
{
    const struct recovering *recovering = user;
    struct decide *decide = recovering->decide;
    struct buffer *out = recovering->out;
    struct observer observer = {0};
    struct pawl_diag reason;
    struct run run;
    TRY(wf_run_load(decide, recovering->run, &run));
    if (run.row.is_quarantined || run.row.tokens.count == 0)
        return PAWL_OK;
    TRY(wf_run_define(decide, &run));
    TRY(wf_migration_needs(decide, &run, &observer));

    if (observer.inputs != NULL || observer.compensations != NULL)
        TRY(history_observe(decide, &run, &observer));
    else if (!decide->command->control.renews_compensations)
        return PAWL_OK;

    if (!are_renewable(&observer, &reason)) {
        recovered_failure_pack(out, "not-computable", reason.text);
        return PAWL_OK;
    }
    recovered_pack(out, &observer, run.row.undo_last);
    return out->is_failed ? PAWL_E_NO_MEMORY : wf_value_check(decide, buffer_bytes(out), NULL);
}

/* Starts again after each heavy expression, as a decision does. */
static enum pawl_error recover_whole(const struct decide *initial, struct id128 id, uint32_t *work,
                                     struct buffer *out)
{
    struct computations computations = {.first = NULL};
    struct command_context context = *initial->context;
    enum pawl_error error = PAWL_OK;
    uint64_t total_bytes = 0;
    while (error == PAWL_OK) {
        struct decision decision = {.answer = value_null, .draft = {.arena = initial->arena}};
        struct decide decide = *initial;
        context.computed = computations.first;
        decide.context = &context;
        decide.decision = &decision;
        decide.heavy.next = wf_heavy_first(computations.first);

        arena_reset(decide.arena);
        buffer_reset(decide.scratch);
        error = arena_try(decide.arena, recover, &(struct recovering){&decide, id, out});
        *work += (uint32_t)(decide.arena->used / BYTES_PER_WORK +
                            (decide.fuel_spent + decide.heavy.fuel_spent) / FUEL_PER_WORK);
        if (decide.heavy.wanted == NULL || decide.heavy.wanted->is_anew)
            break;

        total_bytes += decide.arena->used;
        error = total_bytes <= RECOVERY_BYTES_MAX
                    ? computations_add(&computations, decide.heavy.wanted)
                    : PAWL_E_LIMIT;
        if (error == PAWL_OK)
            computations_run(&computations);
    }
    computations_done(&computations);
    return error;
}

static void failure_pack(struct buffer *out, bool is_too_long)
{
    buffer_reset(out);
    if (is_too_long)
        recovered_failure_pack(out, RECOVERY_TOO_LONG,
                               "the history or the data is too large to replay; migrate without "
                               "the renewal, and set the arguments of each compensation");
    else
        recovered_failure_pack(out, "history-not-replayable", "the history cannot be replayed");
}

enum pawl_error recovery_find(struct engine *engine, const struct changes *rows, struct id128 run,
                              const struct msg_control *migration, uint32_t *work,
                              struct bytes *recovered_out)
{
    struct dispatch *no_workers = dispatch_new();
    if (no_workers == NULL)
        return PAWL_E_NO_MEMORY;

    struct arena arena = {.limit = RECOVERY_ARENA_MAX};
    struct buffer scratch = {0}, out = {0};
    const struct command command = {.kind = CMD_CONTROL, .control = *migration};
    const struct command_context context = {
        .index = INT64_MAX, .level = RELEASE_LEVEL, .dispatch = no_workers, .arena = &arena};
    const struct decide decide = {.engine = engine,
                                  .command = &command,
                                  .context = &context,
                                  .arena = &arena,
                                  .scratch = &scratch,
                                  .changes = {.view = rows->view, .arena = &arena},
                                  .fuel_end = MOVE_FUEL,
                                  .zones = {.zones = engine_zones(engine)}};
    const enum pawl_error error = recover_whole(&decide, run, work, &out);
    if (error != PAWL_OK) /* the decision finds any other obstacle by itself */
        failure_pack(&out, error == PAWL_E_LIMIT || arena.is_past_limit);

    buffer_done(&scratch);
    arena_done(&arena);
    dispatch_free(no_workers);
    *recovered_out = out.size > 0 || out.is_failed ? arena_take(rows->arena, &out) : value_null;
    buffer_done(&out);
    return recovered_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
