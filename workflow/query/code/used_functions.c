/* No index leads from a version to its runs, so this reads the headers of the open runs. It starts
 * with the oldest, because they have the versions that a release is about to drop. */
#include "workflow/query/code/used_functions.h"

#include "proto/base/array.h"
#include "proto/memory/arena_try.h"
#include "proto/value/code_step.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/run_index.h"
#include "workflow/rows/find.h"
#include "workflow/run/events/schedule_rows.h"

enum { PAGE_ROWS = 128, ROWS_MAX = 100000, VERSIONS_MAX = 1000 };

struct use {
    struct bytes namespace_name, definition, version;
    uint32_t run_count, schedule_count;
};

struct scan {
    struct query *query;
    struct bytes namespace_name;
    struct changes rows; /* in an arena that lasts for one row */
    struct use *uses;    /* also of definitions that are no functions */
    size_t use_count, use_capacity, row_count;
    bool is_truncated;
};

/* Sets `use_out` to NULL if the list is full. */
static void use_find(struct scan *scan, struct bytes definition, struct bytes version,
                     struct use **use_out)
{
    struct arena *arena = scan->query->arena;
    for (size_t i = scan->use_count; i-- > 0;) {
        *use_out = &scan->uses[i];
        if (bytes_equal((*use_out)->version, version) &&
            bytes_equal((*use_out)->definition, definition) &&
            bytes_equal((*use_out)->namespace_name, scan->namespace_name))
            return;
    }

    *use_out = NULL;
    if (scan->use_count == VERSIONS_MAX) {
        scan->is_truncated = true;
        return;
    }

    const struct use use = {.namespace_name = scan->namespace_name,
                            .definition = arena_copy(arena, definition),
                            .version = arena_copy(arena, version)};
    ARENA_RESERVE(arena, &scan->uses, &scan->use_capacity, scan->use_count + 1);
    *use_out = &scan->uses[scan->use_count++];
    **use_out = use;
}

static enum pawl_error run_note(struct scan *scan, const struct row *indexed)
{
    struct id128 id;
    struct run_row run;
    struct use *use;
    if (!key_search_run(indexed->key, &id))
        return PAWL_E_CORRUPT;

    TRY(find_header(&scan->rows, id, &run));
    use_find(scan, run.definition, run.version, &use);
    if (use != NULL)
        use->run_count++;
    return PAWL_OK;
}

static enum pawl_error schedule_note(struct scan *scan, const struct row *stored)
{
    const struct schedule_place place = key_schedule_place(stored->key);
    const struct bytes definition = schedule_definition(&place);
    struct schedule_row row;
    struct use *use;
    TRY(codec_decode(&schema_schedule_row, stored->value, scan->rows.arena, &row, NULL));
    if (row.is_paused)
        return PAWL_OK;

    if (schedule_has_key(&place)) /* it starts the latest version */
        TRY(changes_get(&scan->rows, TABLE_LATEST,
                        key_name(scan->rows.arena, place.namespace_name, definition),
                        &row.version));
    use_find(scan, definition, row.version, &use);
    if (use != NULL)
        use->schedule_count++;
    return PAWL_OK;
}

static enum pawl_error rows_count(struct scan *scan, enum row_table table, struct bytes prefix,
                                  enum pawl_error (*count_one)(struct scan *, const struct row *))
{
    const struct view *view = scan->rows.view;
    const struct bytes end = key_end(scan->query->arena, prefix);
    struct row rows[PAGE_ROWS];
    size_t count;

    for (struct bytes begin = prefix; scan->row_count < ROWS_MAX; scan->row_count += PAGE_ROWS) {
        TRY(view->scan(view->self, table, begin, end, PAGE_ROWS, rows, &count));
        for (size_t i = 0; i < count; i++) {
            arena_reset(scan->rows.arena);
            TRY(count_one(scan, &rows[i]));
        }

        if (count < PAGE_ROWS)
            return PAWL_OK;
        begin = arena_next(scan->query->arena, rows[count - 1].key);
    }
    scan->is_truncated = true;
    return PAWL_OK;
}

static enum pawl_error namespace_scan(struct scan *scan)
{
    struct arena *arena = scan->query->arena;
    TRY(rows_count(scan, TABLE_SCHEDULE, key_name(arena, scan->namespace_name, bytes_of("", 0)),
                   schedule_note));
    return rows_count(scan, TABLE_SEARCH,
                      key_run_phase(arena, scan->namespace_name, RUN_PHASE_OPEN, NULL), run_note);
}

static enum pawl_error namespaces_scan(struct scan *scan)
{
    if (scan->namespace_name.size > 0)
        return namespace_scan(scan);

    for (;;) {
        TRY(query_namespace_next(scan->rows.view, scan->query->arena, TABLE_DEFINITION,
                                 &scan->namespace_name));
        if (scan->namespace_name.size == 0)
            return PAWL_OK;
        TRY(namespace_scan(scan));
    }
}

static bool is_function(struct bytes definition)
{
    struct node_elements tasks = node_elements_of(value_map_part(definition, BYTES_LITERAL("do")));
    struct bytes first = {NULL, 0};
    (void)node_element_next(&tasks, &first);

    struct node_pairs named = node_pairs_of(first);
    struct node_pair task;
    return code_is_generated(definition) ||
           (node_pair_next(&named, &task) &&
            bytes_equal(value_map_string(task.value, BYTES_LITERAL("call")),
                        BYTES_LITERAL("pawl.code")));
}

static enum pawl_error use_pack(struct scan *scan, const struct use *use, struct buffer *out)
{
    struct definition_row row;
    arena_reset(scan->rows.arena);
    TRY(changes_get_row(
        &scan->rows, TABLE_DEFINITION,
        key_definition(scan->rows.arena, use->namespace_name, use->definition, use->version),
        &schema_definition_row, &row));
    if (!is_function(row.value))
        return PAWL_OK;

    pack_map(out, 5);
    pack_pair_string(out, "namespace", use->namespace_name);
    pack_pair_string(out, "definition", use->definition);
    pack_pair_string(out, "version", use->version);
    pack_pair_unsigned(out, "openRuns", use->run_count);
    pack_pair_unsigned(out, "schedules", use->schedule_count);
    return PAWL_OK;
}

static enum pawl_error answer_make(struct scan *scan, struct bytes *answer_out)
{
    struct buffer *out = scan->query->scratch;
    struct run_index_state index;
    TRY(run_index_state_read(scan->rows.view, &index));
    TRY(namespaces_scan(scan));

    const struct counted answer = counted_map(out);
    pack_text(out, "truncated");
    pack_bool(out, scan->is_truncated || !index.is_complete);
    pack_text(out, "versions");
    const struct counted versions = counted_array(out);
    for (size_t i = 0; i < scan->use_count; i++)
        TRY(use_pack(scan, &scan->uses[i], out));
    counted_close(versions);
    counted_close(answer);
    return query_answer_take(scan->query, answer.head, answer_out);
}

enum pawl_error query_used_functions(struct query *query, struct bytes namespace_name,
                                     struct bytes *answer_out)
{
    struct arena row_arena = {.limit = 0};
    ARENA_SCOPED(&row_arena);
    struct scan scan = {.query = query,
                        .namespace_name = namespace_name,
                        .rows = {.view = query->rows.view, .arena = &row_arena}};
    return answer_make(&scan, answer_out);
}
