#include "programs/cli/chaos/audit.h"

#include "programs/cli/chaos/runs.h"
#include "programs/common/resources/document.h"
#include "proto/value/counted.h"

/* `recorded` is NULL for a run that started before or after the command. */
typedef void (*run_visitor)(struct chaos_audit *audit, struct bytes run,
                            struct ledger_run *recorded);

struct auditor {
    struct injector *injector;
    struct pawl *pawl;
    struct chaos_audit *audit;
    struct pawl_diag *diag;
    run_visitor visit;
};

static void recorded_visit(void *self, struct bytes run, struct bytes why)
{
    const struct auditor *auditor = self;
    (void)why;

    pthread_mutex_lock(&auditor->injector->mutex);
    auditor->visit(auditor->audit, run,
                   ledger_find_run(&auditor->injector->ledger, run_id_of(run)));
    pthread_mutex_unlock(&auditor->injector->mutex);
}

static enum pawl_error runs_audit(struct auditor *auditor, const char *query, run_visitor visit)
{
    const struct run_search search = {.query = query, .visit = recorded_visit, .self = auditor};
    auditor->visit = visit;
    return runs_visit(auditor->pawl, &search, auditor->diag);
}

static void run_count(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    const struct bytes ended = value_member(run, "endedAt");
    audit->run_count++;
    audit->open_count += ended.size == 0 || value_kind_of(ended) == VALUE_NULL;
    if (recorded != NULL)
        recorded->is_found = true;
}

static void members_copy(struct bytes run, struct buffer *out)
{
    for (const char *const *key =
             NAMES("namespace", "workflowId", "run", "definition", "errorMessage", "unknownKeys");
         *key != NULL; key++)
        pack_optional_value(out, *key, value_member(run, *key));
}

static void stuck_add(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    const bool is_new = recorded != NULL && recorded->broken_count > 0;
    audit->newly_stuck_count += is_new;

    const struct counted map = counted_map(&audit->stuck);
    members_copy(run, &audit->stuck);
    pack_text(&audit->stuck, "new");
    pack_bool(&audit->stuck, is_new);
    pack_optional_flag(&audit->stuck, "workerKilled",
                       recorded != NULL && recorded->has_injected_doubt);
    counted_close(map);
}

static void unsettled_add(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    (void)recorded;
    const struct counted map = counted_map(&audit->unsettled);
    members_copy(run, &audit->unsettled);
    counted_close(map);
}

/* The listed work of an open run may be only notes, which need no operator. */
static void open_unsettled_add(void *audit, struct bytes run, struct bytes why)
{
    int64_t listed_count = 0, note_count = 0;
    (void)value_integer(value_member(why, "unknownOutcomes"), &listed_count);
    (void)value_integer(value_member(why, "noteCount"), &note_count);

    /* A compensation in doubt matches the query without being listed. */
    if (note_count == 0 || listed_count > note_count)
        unsettled_add(audit, run, NULL);
}

static void lost_list(struct injector *injector, struct chaos_audit *audit)
{
    const struct counted array = counted_array(&audit->lost);
    pthread_mutex_lock(&injector->mutex);
    for (const struct ledger_run *run = injector->ledger.runs; run != NULL; run = run->next) {
        if (run->is_found || run->is_deleted)
            continue;

        const struct counted map = counted_map(&audit->lost);
        pack_optional_string(&audit->lost, "workflowId", bytes_string(run->workflow_id));
        pack_pair_id(&audit->lost, "run", run->id);
        counted_close(map);
        audit->lost_count++;
    }
    pthread_mutex_unlock(&injector->mutex);
    counted_close(array);
}

enum pawl_error chaos_audit_take(struct injector *injector, struct pawl *pawl,
                                 struct chaos_audit *audit_out, struct pawl_diag *diag)
{
    struct auditor auditor = {injector, pawl, audit_out, diag, NULL};
    const struct run_search open_listed = {"@unknownOutcomes = true and " OPEN_RUNS, 0, true,
                                           open_unsettled_add, audit_out};
    const struct buffer empty = {.limit = SIZE_MAX};
    *audit_out =
        (struct chaos_audit){.lost = empty, .stuck = empty, .unsettled = empty, .waiting = empty};

    TRY(unfinished_find(injector, pawl, &audit_out->unfinished, diag));
    TRY(open_runs_pack(pawl, &audit_out->waiting, diag));
    TRY(runs_audit(&auditor, NULL, run_count));
    lost_list(injector, audit_out);

    const struct counted stuck = counted_array(&audit_out->stuck);
    TRY(runs_audit(&auditor, "incident = true", stuck_add));
    counted_close(stuck);

    const struct counted unsettled = counted_array(&audit_out->unsettled);
    TRY(runs_audit(&auditor, "@unsettled = true", unsettled_add));
    TRY(runs_visit(pawl, &open_listed, diag));
    counted_close(unsettled);

    if (audit_out->lost.is_failed || audit_out->stuck.is_failed || audit_out->unsettled.is_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot list the runs: out of memory");
    return PAWL_OK;
}

void chaos_audit_done(struct chaos_audit *audit)
{
    buffer_done(&audit->lost);
    buffer_done(&audit->stuck);
    buffer_done(&audit->unsettled);
    buffer_done(&audit->waiting);
    unfinished_done(&audit->unfinished);
}
