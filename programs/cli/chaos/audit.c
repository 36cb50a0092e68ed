#include "programs/cli/chaos/audit.h"

#include <stdio.h>

#include "programs/common/resources/document.h"
#include "proto/value/counted.h"

enum { PAGE_RUNS = 1000, CURSOR_BYTES = 256 };

struct auditor {
    struct injector *injector;
    struct pawl *pawl;
    struct chaos_audit *audit;
    struct pawl_diag *diag;
};

/* `recorded` is NULL for a run that started before or after the command. */
typedef void (*run_visitor)(struct chaos_audit *audit, struct bytes run,
                            struct ledger_run *recorded);

static void page_visit(const struct auditor *auditor, struct bytes page, run_visitor visit)
{
    struct bytes run;
    pthread_mutex_lock(&auditor->injector->mutex);
    EACH_ELEMENT (run, member_of(page, "instances")) {
        struct id128 id = {{0}};
        (void)id128_parse(value_map_string(run, BYTES_LITERAL("run")), &id);
        visit(auditor->audit, run, ledger_find_run(&auditor->injector->ledger, id));
    }
    pthread_mutex_unlock(&auditor->injector->mutex);
}

/* The mutex is free during a request, because the leader may be waiting for an order. */
static enum pawl_error runs_visit(const struct auditor *auditor, const char *query,
                                  run_visitor visit)
{
    char cursor[CURSOR_BYTES] = "";
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_RUNS,
                                       .after = cursor,
                                       .after_bytes = strlen(cursor),
                                       .query = query,
                                       .has_details = query != NULL};
        struct pawl_answer *answer = NULL;
        const enum pawl_error error = pawl_list(auditor->pawl, &list, &answer, auditor->diag);
        if (error == PAWL_OK) {
            struct bytes page;
            page.data = pawl_answer_msgpack(answer, &page.size);
            page_visit(auditor, page, visit);

            const char *next = pawl_answer_text(answer, "next");
            snprintf(cursor, sizeof cursor, "%s", next != NULL ? next : "");
        }
        pawl_answer_free(answer);
        TRY(error);
    } while (cursor[0] != '\0');
    return PAWL_OK;
}

static void run_count(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    const struct bytes ended = member_of(run, "endedAt");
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
        pack_optional_value(out, *key, member_of(run, *key));
}

static void stuck_add(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    const bool is_new = recorded != NULL && recorded->broken_count > 0;
    audit->newly_stuck_count += is_new;

    const struct counted map = counted_map(&audit->stuck);
    members_copy(run, &audit->stuck);
    pack_text(&audit->stuck, "new");
    pack_bool(&audit->stuck, is_new);
    counted_close(map);
}

static void unsettled_add(struct chaos_audit *audit, struct bytes run, struct ledger_run *recorded)
{
    (void)recorded;
    const struct counted map = counted_map(&audit->unsettled);
    members_copy(run, &audit->unsettled);
    counted_close(map);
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
    const struct auditor auditor = {injector, pawl, audit_out, diag};
    const struct buffer empty = {.limit = SIZE_MAX};
    *audit_out = (struct chaos_audit){.lost = empty, .stuck = empty, .unsettled = empty};

    TRY(runs_visit(&auditor, NULL, run_count));
    lost_list(injector, audit_out);

    const struct counted stuck = counted_array(&audit_out->stuck);
    TRY(runs_visit(&auditor, "incident = true", stuck_add));
    counted_close(stuck);

    const struct counted unsettled = counted_array(&audit_out->unsettled);
    TRY(runs_visit(&auditor,
                   "@unsettled = true or (@unknownOutcomes = true and "
                   "status in (running, waiting, paused))",
                   unsettled_add));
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
}
