#include "workflow/query/scan/version_uses.h"

#include "proto/memory/arena_try.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/document.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/query/scan/answer.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/execute/child.h"

enum { PAGE_ROWS = 128, WORK_MAX = 20000, WORK_OF_COMPILING = 500 }; /* work is counted in rows */

struct scan {
    struct query *query;
    struct undeploy *target;
    struct arena row_arena;
    size_t work;
};

static bool contains(struct bytes text, struct bytes part)
{
    return text.size >= part.size && memmem(text.data, text.size, part.data, part.size) != NULL;
}

static bool is_target(const struct undeploy *target, struct child_name name)
{
    return bytes_equal(name.namespace_name, target->namespace_name) &&
           bytes_equal(name.name, target->name) && bytes_equal(name.version, target->version);
}

/* ---- runs and timers ---- */

/* A fork replays the earlier versions of a run, and a retry starts a child of the same version. */
static bool run_names(const struct undeploy *target, const struct run_row *row)
{
    const struct past_version *past = row->past_versions.elements;
    const struct token_row *tokens = row->tokens.elements;
    struct child_name name = {row->namespace_name, row->definition, row->version};
    bool is_named = is_target(target, name);
    for (size_t i = 0; i < row->past_versions.count; i++) {
        name.version = past[i].version;
        is_named |= is_target(target, name);
    }
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct errand step = {.namespace_name = row->namespace_name,
                                    .type = tokens[i].awaited.type};
        is_named |= tokens[i].awaited.is_child && is_target(target, wf_child_name(&step));
    }
    return is_named && row->status != RUN_FORGOTTEN;
}

static enum pawl_error timer_names(const struct undeploy *target, struct bytes value,
                                   struct arena *arena, bool *is_named_out)
{
    struct timer_row timer;
    TRY(codec_decode(&schema_timer_row, value, arena, &timer, NULL));
    if (timer.kind == TIMER_PARKED && timer.after.size > 0)
        TRY(codec_decode(&schema_timer_row, timer.after, arena, &timer, NULL));
    *is_named_out = timer.kind == TIMER_ERRAND && timer.errand.kind == ERRAND_START &&
                    is_target(target, wf_child_name(&timer.errand));
    return PAWL_OK;
}

/* Leaves use_out empty if the run's header or the timer does not name the version. */
static enum pawl_error row_describe(const struct undeploy *target, enum row_table table,
                                    struct row row, struct arena *arena, struct pawl_diag *use_out)
{
    struct run_row run;
    struct id128 id;
    char text[37];
    bool is_named;
    use_out->text[0] = '\0';
    if (!contains(row.value, target->name) || !contains(row.value, target->version))
        return PAWL_OK;
    if (table == TABLE_TIMER) {
        TRY(timer_names(target, row.value, arena, &is_named));
        return is_named ? diag_fail(use_out, PAWL_OK,
                                    "a child workflow is about to start with it; delete that "
                                    "workflow when it has finished")
                        : PAWL_OK;
    }
    TRY(run_row_read(row.value, arena, &run));
    if (row.key.size != sizeof id.byte || !run_names(target, &run))
        return PAWL_OK;
    if (!bytes_equal(run.namespace_name, target->namespace_name))
        return diag_fail(use_out, PAWL_OK,
                         "a workflow in namespace '%.*s' runs it as a child; delete that workflow "
                         "first",
                         TEXT_OF(run.namespace_name));
    memcpy(id.byte, row.key.data, sizeof id.byte);
    id128_format(id, text);
    return diag_fail(use_out, PAWL_OK, "run %s uses or has used it; delete all such runs first",
                     text);
}

bool wf_writes_concern_version(const struct row_write *writes, size_t count,
                               const struct undeploy *target)
{
    struct arena arena = {.limit = 0};
    struct pawl_diag use;
    bool is_concerned = false;
    for (size_t i = 0; i < count && !is_concerned; i++) {
        const struct row row = {writes[i].key, writes[i].value};
        if (writes[i].table == TABLE_DEFINITION)
            is_concerned = contains(row.key, target->name) || contains(row.value, target->name);
        else if (target->operation == UNDEPLOY_DELETE &&
                 (writes[i].table == TABLE_INSTANCE || writes[i].table == TABLE_TIMER))
            is_concerned = row_describe(target, (enum row_table)writes[i].table, row, &arena,
                                        &use) != PAWL_OK ||
                           use.text[0] != '\0';
    }
    arena_done(&arena);
    return is_concerned;
}

/* ---- definitions ---- */

static enum pawl_error text_keep(struct scan *scan, struct bytes text, struct bytes *kept_out)
{
    *kept_out = arena_copy(scan->query->arena, text);
    return PAWL_OK;
}

static enum pawl_error version_get(struct scan *scan, struct bytes version,
                                   struct definition_row *row_out)
{
    const struct undeploy *target = scan->target;
    return changes_get_row(
        &scan->query->rows, TABLE_DEFINITION,
        key_definition(scan->query->arena, target->namespace_name, target->name, version),
        &schema_definition_row, row_out);
}

/* As for the start of a child, both the version and the latest one must allow the namespace. */
static enum pawl_error may_run(struct scan *scan, struct bytes namespace_name, bool *may_out)
{
    const struct undeploy *target = scan->target;
    struct definition_row row;
    struct bytes latest;
    TRY(version_get(scan, target->version, &row));
    *may_out = document_is_run_by(row.value, namespace_name);
    if (!*may_out)
        return PAWL_OK;
    TRY(changes_get(&scan->query->rows, TABLE_LATEST,
                    key_name(scan->query->arena, target->namespace_name, target->name), &latest));
    TRY(version_get(scan, latest, &row));
    *may_out = document_is_run_by(row.value, namespace_name);
    return PAWL_OK;
}

/* Another namespace counts only if it may run the version. Otherwise any tenant could keep the
 * versions of any other from being deleted. */
static enum pawl_error caller_note(struct scan *scan, const struct definition *caller,
                                   struct bytes *use_out)
{
    struct pawl_diag use;
    bool is_allowed;
    if (bytes_equal(caller->namespace_name, scan->target->namespace_name)) {
        (void)diag_fail(&use, PAWL_OK, "version %.*s of '%.*s' runs it; delete that version first",
                        TEXT_OF(caller->version), TEXT_OF(caller->name));
        return text_keep(scan, bytes_string(use.text), use_out);
    }
    TRY(may_run(scan, caller->namespace_name, &is_allowed));
    if (!is_allowed)
        return PAWL_OK;
    (void)diag_fail(&use, PAWL_OK,
                    "a definition in namespace '%.*s' runs it; delete that definition first",
                    TEXT_OF(caller->namespace_name));
    return text_keep(scan, bytes_string(use.text), use_out);
}

static enum pawl_error task_scan(struct scan *scan, const struct definition *caller,
                                 const struct task *task)
{
    struct undeploy *target = scan->target;
    const struct bytes run = value_map_part(task->source, BYTES_LITERAL("run"));
    const struct bytes child = value_map_part(run, BYTES_LITERAL("workflow"));
    const struct bytes version = value_map_string(child, BYTES_LITERAL("version"));
    if (!bytes_equal(workflow_run_by(task), target->name) ||
        !bytes_equal(value_map_string(child, BYTES_LITERAL("namespace")), target->namespace_name))
        return PAWL_OK;
    if (bytes_equal(version, BYTES_LITERAL("latest")))
        return caller_note(scan, caller, &target->latest_use);
    return bytes_equal(version, target->version) ? caller_note(scan, caller, &target->use)
                                                 : PAWL_OK;
}

static enum pawl_error definition_scan(struct scan *scan, struct row row)
{
    struct undeploy *target = scan->target;
    const struct definition *caller;
    struct definition_row stored;
    const struct bytes prefix =
        key_definition(&scan->row_arena, target->namespace_name, target->name, bytes_of("", 0));
    TRY(codec_decode(&schema_definition_row, row.value, &scan->row_arena, &stored, NULL));
    if (bytes_have_prefix(row.key, prefix)) {
        const struct bytes version =
            bytes_of(row.key.data + prefix.size, row.key.size - prefix.size);
        if (bytes_equal(version, target->version))
            return PAWL_OK;
        if (stored.is_withdrawn)
            target->has_withdrawn = true;
        else if (target->successor.size == 0 || version_is_later(version, target->successor))
            TRY(text_keep(scan, version, &target->successor));
    }
    if (target->operation != UNDEPLOY_DELETE) /* only the successor matters */
        return PAWL_OK;
    if (!contains(stored.value, target->name) || !contains(stored.value, BYTES_LITERAL("workflow")))
        return PAWL_OK;
    scan->work += WORK_OF_COMPILING;
    TRY(engine_definition(scan->query->engine, row.value, &scan->row_arena, &caller,
                          scan->query->diag));
    for (uint32_t i = 1; i < caller->task_count && target->use.size == 0; i++)
        TRY(task_scan(scan, caller, caller->tasks[i]));
    return PAWL_OK;
}

/* ---- the scan ---- */

static enum pawl_error row_scan(struct scan *scan, enum row_table table, struct row row)
{
    struct pawl_diag use;
    arena_reset(&scan->row_arena);
    scan->work++;
    if (table == TABLE_DEFINITION)
        return definition_scan(scan, row);
    TRY(row_describe(scan->target, table, row, &scan->row_arena, &use));
    return use.text[0] != '\0' ? text_keep(scan, bytes_string(use.text), &scan->target->use)
                               : PAWL_OK;
}

/* `latest` names the last release. While there are others, it moves to one of them. */
static void stage_end(struct undeploy *target)
{
    const bool has_other_release =
        target->successor.size > 0 && version_is_release(target->successor);
    if (version_is_release(target->version) && !has_other_release)
        target->use = target->latest_use;
    const bool is_done = target->use.size > 0 || target->operation != UNDEPLOY_DELETE;
    target->stage = is_done ? UNDEPLOY_SCANNED : target->stage + 1;
    target->next = bytes_of(NULL, 0);
}

static enum pawl_error page_scan(struct scan *scan)
{
    static const enum row_table tables[] = {[UNDEPLOY_DEFINITIONS] = TABLE_DEFINITION,
                                            [UNDEPLOY_TIMERS] = TABLE_TIMER,
                                            [UNDEPLOY_RUNS] = TABLE_INSTANCE};
    const struct view *view = scan->query->rows.view;
    struct undeploy *target = scan->target;
    struct row rows[PAGE_ROWS];
    size_t count, done = 0;
    TRY(view->scan(view->self, tables[target->stage], target->next, bytes_of(NULL, 0), PAGE_ROWS,
                   rows, &count));
    while (done < count && scan->work < WORK_MAX && target->use.size == 0)
        TRY(row_scan(scan, tables[target->stage], rows[done++]));
    if (target->use.size > 0) {
        target->stage = UNDEPLOY_SCANNED;
    } else if (done == count && count < PAGE_ROWS) {
        stage_end(target);
    } else {
        target->next = arena_next(scan->query->arena, rows[done - 1].key);
        return PAWL_OK;
    }
    return PAWL_OK;
}

enum pawl_error query_version_uses(struct query *query, struct bytes body, struct bytes *answer_out)
{
    struct undeploy target;
    struct definition_row row;
    struct scan scan = {.query = query, .target = &target};
    ARENA_SCOPED(&scan.row_arena);
    TRY(codec_decode(&schema_undeploy, body, query->arena, &target, query->diag));
    enum pawl_error error = version_get(&scan, target.version, &row);
    if (error == PAWL_E_NOT_FOUND) { /* the decision reports that, or repeats its answer */
        target.stage = UNDEPLOY_SCANNED;
        error = PAWL_OK;
    }
    while (error == PAWL_OK && target.stage < UNDEPLOY_SCANNED && scan.work < WORK_MAX)
        error = page_scan(&scan);
    TRY(error);
    *answer_out = codec_encode_in(query->arena, &schema_undeploy, &target);
    return answer_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
