/* What the store has of runs whose time is over: found beside the loop, from a snapshot, so that
 * nothing of it has to be in memory to be deleted. */
#include "workflow/query/scan/expired.h"

#include "proto/base/array.h"
#include "workflow/query/index/retained.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/run_index.h"
#include "workflow/run/forms/past_decision.h"

struct sweep {
    const struct view *view;
    struct arena *arena;
    struct expired_run *runs;
    size_t run_count;
    struct expired_row *rows;    /* of the run that is looked at */
    struct bytes namespace_name; /* likewise */
    size_t row_count, row_capacity;
    size_t total_count; /* of all runs */
};

static bool is_full(const struct sweep *sweep)
{
    return sweep->total_count >= EXPIRED_ROWS_MAX;
}

static enum pawl_error row_add(struct sweep *sweep, enum row_table table, struct bytes key)
{
    const struct bytes copy = arena_copy(sweep->arena, key);
    if (copy.data == NULL ||
        !ARENA_RESERVE(sweep->arena, &sweep->rows, &sweep->row_capacity, sweep->row_count + 1))
        return PAWL_E_NO_MEMORY;
    sweep->rows[sweep->row_count++] = (struct expired_row){.table = (uint8_t)table, .key = copy};
    sweep->total_count++;
    return PAWL_OK;
}

/* Both rows of a decision go in one piece, because only this one leads to the other. */
static enum pawl_error decision_add(struct sweep *sweep, struct id128 run, struct row taken)
{
    struct bytes key;
    TRY(wf_decision_inbox_key(sweep->arena, sweep->namespace_name, run, taken, &key));
    return key.size > 0 ? row_add(sweep, TABLE_SEARCH, key) : PAWL_OK;
}

/* The rows of a table whose keys begin with the run. */
static enum pawl_error table_add(struct sweep *sweep, enum row_table table, struct id128 run)
{
    enum { PAGE = 64 };
    struct row rows[PAGE];
    const struct view *view = sweep->view;
    const struct bytes end = key_end(sweep->arena, key_run(sweep->arena, run));
    struct bytes begin = key_run(sweep->arena, run);
    for (size_t count = PAGE; count == PAGE && !is_full(sweep);) {
        TRY(view->scan(view->self, table, begin, end, PAGE, rows, &count));
        for (size_t i = 0; i < count && !is_full(sweep); i++) {
            TRY(row_add(sweep, table, rows[i].key));
            if (table == TABLE_TAKEN)
                TRY(decision_add(sweep, run, rows[i]));
            if (table == TABLE_HOLDER) /* the row of its member changes too, and may get a timer */
                sweep->total_count += 2;
        }
        if (count > 0)
            begin = arena_next(sweep->arena, rows[count - 1].key);
        if (begin.data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    return PAWL_OK;
}

/* The chain of its records, from the newest on. */
static enum pawl_error journal_add(struct sweep *sweep, struct expired_run *run)
{
    while (run->left_index != 0 && !is_full(sweep)) {
        const struct bytes key = key_journal(sweep->arena, run->left_index, run->left_ordinal);
        struct journal_link link;
        struct bytes value;
        TRY(sweep->view->get(sweep->view->self, TABLE_JOURNAL, key, &value));
        if (codec_decode(&schema_journal_link, value, sweep->arena, &link, NULL) != PAWL_OK ||
            !id128_equal(link.run, run->run))
            return PAWL_E_CORRUPT;
        TRY(row_add(sweep, TABLE_JOURNAL, key));
        run->left_index = link.previous_index;
        run->left_ordinal = link.previous_ordinal;
    }
    return PAWL_OK;
}

static enum pawl_error search_rows_add(struct sweep *sweep, struct id128 run,
                                       struct bytes namespace_name, struct bytes map)
{
    struct attributes attributes = {.map = map, .has_nulls = true};
    struct bytes name;
    struct value_head value;
    while (attributes_next(&attributes, &name, &value))
        TRY(row_add(sweep, TABLE_SEARCH,
                    key_search(sweep->arena, namespace_name, name, &value, &run)));
    return attributes.is_broken ? PAWL_E_CORRUPT : PAWL_OK;
}

/* What it is found by: all of it at once, since the map alone says what else there is. */
static enum pawl_error attributes_add(struct sweep *sweep, struct id128 run,
                                      struct bytes namespace_name)
{
    struct bytes map;
    const enum pawl_error error =
        sweep->view->get(sweep->view->self, TABLE_ATTRIBUTES, id128_bytes(&run), &map);
    if (error == PAWL_E_NOT_FOUND) /* it went with an earlier piece */
        return PAWL_OK;
    TRY(error);
    TRY(search_rows_add(sweep, run, namespace_name, map));
    return row_add(sweep, TABLE_ATTRIBUTES, id128_bytes(&run));
}

static enum pawl_error rows_add(struct sweep *sweep, struct expired_run *run)
{
    static const enum row_table tables[] = {TABLE_STEP,         TABLE_VALUE,    TABLE_ATTEMPT,
                                            TABLE_COMPENSATION, TABLE_INCIDENT, TABLE_TAKEN};
    for (size_t i = 0; i < sizeof tables / sizeof tables[0]; i++)
        TRY(table_add(sweep, tables[i], run->run));
    return journal_add(sweep, run);
}

static enum pawl_error run_add(struct sweep *sweep, uint64_t due_us, struct id128 id)
{
    struct expired_run *run = &sweep->runs[sweep->run_count++];
    struct bytes header;
    struct run_row row;
    *run = (struct expired_run){.run = id, .due_us = due_us, .is_whole = true};
    sweep->rows = NULL;
    sweep->row_count = sweep->row_capacity = 0;
    const enum pawl_error error =
        sweep->view->get(sweep->view->self, TABLE_INSTANCE, id128_bytes(&id), &header);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(run_row_read(header, sweep->arena, &row));
    sweep->namespace_name = row.namespace_name;
    run->last_index = run->left_index = row.last_index;
    run->last_ordinal = run->left_ordinal = row.last_ordinal;
    if (row.has_attributes)
        TRY(attributes_add(sweep, id, row.namespace_name));
    if (row.changed_attributes.size > 0)
        TRY(search_rows_add(sweep, id, row.namespace_name, row.changed_attributes));
    if (row.member_bytes > 0)
        TRY(table_add(sweep, TABLE_HOLDER, id));
    TRY(rows_add(sweep, run));
    run->is_whole = !is_full(sweep);
    run->rows = (struct list){sweep->rows, sweep->row_count};
    return PAWL_OK;
}

enum pawl_error wf_expired(const struct view *view, uint64_t now_us, struct bytes after,
                           struct arena *arena, struct expired *expired_out,
                           struct bytes *after_out)
{
    static const struct id128 none;
    struct row rows[EXPIRED_RUNS_MAX];
    size_t count;
    struct sweep sweep = {.view = view, .arena = arena};
    sweep.runs = arena_array(arena, EXPIRED_RUNS_MAX, sizeof *sweep.runs);
    const struct bytes end = key_expiry(arena, now_us + 1, none);
    if (sweep.runs == NULL || end.data == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_EXPIRY, after, end, EXPIRED_RUNS_MAX, rows, &count));
    *after_out = bytes_of(NULL, 0);
    expired_out->broken_count = 0;
    for (size_t i = 0; i < count && !is_full(&sweep); i++) {
        uint64_t due_us;
        struct id128 run;
        if (!key_expiry_parse(rows[i].key, &due_us, &run))
            return PAWL_E_CORRUPT;
        const enum pawl_error error = run_add(&sweep, due_us, run);
        if (error == PAWL_E_CORRUPT || error == PAWL_E_NOT_FOUND) {
            sweep.run_count--;
            expired_out->broken_count++;
        } else {
            TRY(error);
        }
        *after_out = arena_next(arena, rows[i].key);
    }
    expired_out->runs = (struct list){sweep.runs, sweep.run_count};
    return PAWL_OK;
}

/* ---- runs that had ended before the rules were set ---- */

/* The first rules that are not in force yet. */
static enum pawl_error retention_find(const struct view *view, struct arena *arena,
                                      struct ended *ended, struct list *rules_out)
{
    enum { PAGE = 64 };
    struct row rows[PAGE];
    struct bytes begin = {NULL, 0};
    const struct bytes none = {NULL, 0};
    for (size_t count = PAGE; count == PAGE;) {
        TRY(view->scan(view->self, TABLE_RETENTION, begin, none, PAGE, rows, &count));
        for (size_t i = 0; i < count; i++) {
            struct retention_row row;
            if (codec_decode(&schema_retention_row, rows[i].value, arena, &row, NULL) != PAWL_OK)
                return PAWL_E_CORRUPT;
            if (row.is_in_force)
                continue;
            ended->namespace_name = arena_copy(arena, rows[i].key);
            ended->set_us = row.set_us;
            ended->seen = row.seen;
            *rules_out = row.rules;
            return ended->namespace_name.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
        }
        if (count > 0)
            begin = arena_next(arena, rows[count - 1].key);
    }
    return PAWL_OK;
}

static enum pawl_error ended_add(struct ended *ended, struct arena *arena, const struct row *found)
{
    struct ended_run *runs = ended->runs.elements;
    struct run_row row;
    if (found->key.size != 16)
        return PAWL_E_CORRUPT;
    const enum pawl_error error = run_row_read(found->value, arena, &row);
    if (error == PAWL_E_CORRUPT) /* what it says cannot be told, and others have ended too */
        return PAWL_OK;
    TRY(error);
    if (run_status_is_open(row.status) || row.status == RUN_FORGOTTEN ||
        row.ended_us > ended->set_us || !bytes_equal(row.namespace_name, ended->namespace_name))
        return PAWL_OK;
    struct ended_run *run = &runs[ended->runs.count++];
    *run = (struct ended_run){.definition = arena_copy(arena, row.definition),
                              .ended_us = row.ended_us};
    memcpy(run->run.byte, found->key.data, 16);
    return run->definition.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum { HEADERS = 500 }; /* at a time */

static enum pawl_error all_runs_scan(const struct view *view, struct arena *arena,
                                     struct ended *ended)
{
    struct row *rows = arena_array(arena, HEADERS, sizeof *rows);
    const struct bytes none = {NULL, 0};
    size_t count;
    if (rows == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(view->scan(view->self, TABLE_INSTANCE, key_run(arena, ended->seen), none, HEADERS, rows,
                   &count));
    for (size_t i = 0; i < count; i++)
        TRY(ended_add(ended, arena, &rows[i]));
    ended->is_last = count < HEADERS;
    if (count > 0) /* the next one begins with it again, which is harmless */
        memcpy(ended->seen.byte, rows[count - 1].key.data, 16);
    return PAWL_OK;
}

/* Both scans continue from a run ID, so the index can become complete between two pieces. */
static enum pawl_error own_runs_scan(const struct view *view, struct arena *arena,
                                     struct list rules, struct ended *ended)
{
    struct retained_runs found;
    TRY(retained_runs_find(view, arena, ended->namespace_name, rules, ended->seen, HEADERS,
                           &found));
    for (size_t i = 0; i < found.count; i++) {
        struct row header = {.key = id128_bytes(&found.runs[i])};
        TRY(view->get(view->self, TABLE_INSTANCE, header.key, &header.value));
        TRY(ended_add(ended, arena, &header));
        ended->seen = found.runs[i];
    }
    ended->is_last = found.is_last;
    return PAWL_OK;
}

enum pawl_error wf_ended(const struct view *view, struct arena *arena, struct ended *ended_out)
{
    struct ended ended = {.runs = {arena_array(arena, HEADERS, sizeof(struct ended_run)), 0}};
    struct list rules = {NULL, 0};
    struct run_index_state index;
    if (ended.runs.elements == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(retention_find(view, arena, &ended, &rules));
    *ended_out = ended;
    if (ended.namespace_name.size == 0)
        return PAWL_OK;

    TRY(run_index_state_read(view, &index));
    TRY(index.is_complete ? own_runs_scan(view, arena, rules, &ended)
                          : all_runs_scan(view, arena, &ended));
    *ended_out = ended;
    return PAWL_OK;
}
