#include "workflow/query/scan/candidates.h"

#include <stdlib.h>

#include "workflow/filter/error_group.h"
#include "workflow/filter/status.h"
#include "workflow/query/scan/answer.h"
#include "workflow/query/scan/descendants.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/run_index.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/cache.h"

enum { PICKED_MAX = 8192 }; /* runs with a value of a range */
/* For all parents of one query. Each page reads them again. */
enum { HISTORY_ROWS_MAX = 10000 };

static enum pawl_error source_new(struct search *search, enum source_kind kind,
                                  struct source **source_out)
{
    struct source *source = ARENA_NEW(search->arena, struct source);
    if (source == NULL)
        return PAWL_E_NO_MEMORY;
    source->kind = kind;
    source->newest = newest_of_all;
    *source_out = source;
    return PAWL_OK;
}

/* Nothing helps. */
static enum pawl_error scan_new(struct search *search, struct source **source_out)
{
    TRY(source_new(search, SOURCE_RUNS, source_out));
    (*source_out)->is_scan = true;
    return PAWL_OK;
}

/* ---- `and` and `or` ---- */

static bool is_whole(const struct source *source)
{
    return id128_is_none(source->oldest) && id128_equal(source->newest, newest_of_all);
}

static void narrow(struct source *source, const struct source *by)
{
    if (id_order(by->oldest, source->oldest) > 0)
        source->oldest = by->oldest;
    if (id_order(by->newest, source->newest) < 0)
        source->newest = by->newest;
}

static void widen(struct source *source, const struct source *by)
{
    if (id_order(by->oldest, source->oldest) < 0)
        source->oldest = by->oldest;
    if (id_order(by->newest, source->newest) > 0)
        source->newest = by->newest;
}

/* Of all runs only their bounds are of use beside another source. */
static enum pawl_error both_of(struct search *search, struct source *left, struct source *right,
                               struct source **source_out)
{
    const bool is_scan = left->is_scan || right->is_scan;
    struct source *better = left->kind == SOURCE_RUNS ? right : left;
    if (left->kind == SOURCE_RUNS || right->kind == SOURCE_RUNS) {
        narrow(better, better == left ? right : left);
        better->is_scan = better->kind == SOURCE_RUNS ? is_scan : better->is_scan;
        *source_out = better;
        return PAWL_OK;
    }
    TRY(source_new(search, SOURCE_BOTH, source_out));
    (*source_out)->left = left;
    (*source_out)->right = right;
    (*source_out)->is_scan = left->is_scan && right->is_scan;
    return PAWL_OK;
}

static enum pawl_error either_of(struct search *search, struct source *left, struct source *right,
                                 struct source **source_out)
{
    const bool is_scan = left->is_scan || right->is_scan;
    if (left->kind == SOURCE_NOTHING || right->kind == SOURCE_NOTHING) {
        *source_out = left->kind == SOURCE_NOTHING ? right : left;
        return PAWL_OK;
    }
    if (left->kind == SOURCE_RUNS && (right->kind == SOURCE_RUNS || is_whole(left))) {
        widen(left, right);
        *source_out = left;
    } else if (right->kind == SOURCE_RUNS && is_whole(right)) {
        *source_out = right;
    } else {
        TRY(source_new(search, SOURCE_EITHER, source_out));
        (*source_out)->left = left;
        (*source_out)->right = right;
    }
    (*source_out)->is_scan = is_scan;
    return PAWL_OK;
}

/* ---- moments ---- */

/* A run ends after it has started. */
static enum pawl_error moment_source(struct search *search, const struct filter *filter,
                                     struct source **source_out)
{
    const uint64_t us = filter->value.unsigned_integer;
    const bool is_before = filter->order == IS_BELOW || filter->order == IS_AT_MOST;
    TRY(source_new(search, SOURCE_RUNS, source_out));
    (*source_out)->is_scan = filter->subject == OF_ENDED;
    if (is_before)
        (*source_out)->newest = run_id_bound(us, 0xff);
    else if (filter->subject == OF_STARTED)
        (*source_out)->oldest = run_id_bound(us, 0);
    return PAWL_OK;
}

/* ---- values ---- */

/* The runs of all namespaces that have the value. */
static enum pawl_error value_source(struct search *search, struct bytes name,
                                    const struct value_head *value, struct source **source_out)
{
    struct source *source;
    if (search->has_more_spaces)
        return scan_new(search, source_out);
    TRY(source_new(search, SOURCE_NOTHING, source_out));
    for (size_t i = 0; i < search->space_count; i++) {
        TRY(source_new(search, SOURCE_VALUE, &source));
        source->prefix = key_search(search->arena, search->spaces[i], name, value, NULL);
        if (source->prefix.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(either_of(search, *source_out, source, source_out));
    }
    return PAWL_OK;
}

static int newest_first(const void *a, const void *b)
{
    return -memcmp(a, b, sizeof(struct id128));
}

/* The runs with a value of a range. */
struct range {
    struct source *picked;
    struct source *all; /* those, and a source for each value that many runs have */
    bool is_whole;      /* else there are too many */
};

/* A key of TABLE_SEARCH without its run. */
static struct bytes value_of(const struct row *row)
{
    return bytes_of(row->key.data, row->key.size - sizeof(struct id128));
}

/* Its runs are in order already, and are read when they are wanted. */
static enum pawl_error common_add(struct search *search, struct bytes value, struct range *range)
{
    struct source *source;
    TRY(source_new(search, SOURCE_VALUE, &source));
    source->prefix = arena_copy(search->arena, value);
    if (source->prefix.data == NULL)
        return PAWL_E_NO_MEMORY;
    return either_of(search, range->all, source, &range->all);
}

static enum pawl_error range_pick(struct search *search, struct bytes begin, struct bytes end,
                                  struct range *range)
{
    enum { PAGE = 128 };
    const struct view *view = search->view;
    struct source *picked = range->picked;
    struct row rows[PAGE];
    for (;;) {
        size_t count;
        if (begin.data == NULL || end.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(view->scan(view->self, TABLE_SEARCH, begin, end, PAGE, rows, &count));
        search->looked_at++;
        range->is_whole = picked->run_count + count <= PICKED_MAX;
        for (size_t i = 0; i < count && range->is_whole; i++)
            if (!key_search_run(rows[i].key, &picked->runs[picked->run_count++]))
                return PAWL_E_CORRUPT;
        if (!range->is_whole || count < PAGE)
            return PAWL_OK;
        const struct bytes value = value_of(&rows[0]);
        const bool is_common = bytes_equal(value, value_of(&rows[PAGE - 1]));
        if (is_common)
            TRY(common_add(search, value, range));
        begin = is_common ? key_end(search->arena, value)
                          : arena_next(search->arena, rows[PAGE - 1].key);
    }
}

static bool is_range(const struct filter *filter)
{
    return filter->kind == FILTER_COMPARE && filter->subject == OF_ATTRIBUTE &&
           filter->order != IS_UNEQUAL && (filter->order != IS_EQUAL || filter->is_beginning);
}

/* Returns the first of the conditions joined by `and` that is a range of the attribute, or NULL. */
static const struct filter *range_first(const struct filter *conjunction, struct bytes name)
{
    if (conjunction->kind != FILTER_BOTH)
        return is_range(conjunction) && bytes_equal(conjunction->name, name) ? conjunction : NULL;
    const struct filter *first = range_first(conjunction->left, name);
    return first != NULL ? first : range_first(conjunction->right, name);
}

/* The keys of one attribute in one namespace. `end` is empty until a condition has set it. */
struct bounds {
    struct bytes space, name;
    struct bytes begin, end;
};

/* An attribute has one value, which must lie within all ranges that are joined by `and`. */
static enum pawl_error bounds_narrow(struct arena *arena, const struct filter *filter,
                                     struct bounds *bounds)
{
    if (filter->kind == FILTER_BOTH) {
        TRY(bounds_narrow(arena, filter->left, bounds));
        return bounds_narrow(arena, filter->right, bounds);
    }
    if (!is_range(filter) || !bytes_equal(filter->name, bounds->name))
        return PAWL_OK;

    const bool is_from = filter->order == IS_ABOVE || filter->order == IS_AT_LEAST;
    const bool is_to = filter->order == IS_BELOW || filter->order == IS_AT_MOST;
    const struct bytes term = key_search_term(arena, bounds->space, filter->name, &filter->value);
    const struct bytes kind = key_search_kind(arena, bounds->space, filter->name, &filter->value);
    if (term.data == NULL || kind.data == NULL)
        return PAWL_E_NO_MEMORY;
    const struct bytes begin = is_to ? kind : term, end = key_end(arena, is_from ? kind : term);
    if (end.data == NULL)
        return PAWL_E_NO_MEMORY;

    const bool is_first = bounds->end.size == 0;
    if (is_first || bytes_compare(begin, bounds->begin) > 0)
        bounds->begin = begin;
    if (is_first || bytes_compare(end, bounds->end) < 0)
        bounds->end = end;
    return PAWL_OK;
}

static enum pawl_error range_source(struct search *search, const struct filter *filter,
                                    const struct filter *conjunction, struct source **source_out)
{
    struct arena *arena = search->arena;
    if (range_first(conjunction, filter->name) != filter) /* that one has these bounds too */
        return source_new(search, SOURCE_RUNS, source_out);

    TRY(source_new(search, SOURCE_PICKED, source_out));
    struct source *source = *source_out;
    struct range range = {.picked = source, .all = source, .is_whole = !search->has_more_spaces};
    source->runs = arena_array(arena, PICKED_MAX, sizeof *source->runs);
    if (source->runs == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < search->space_count && range.is_whole; i++) {
        struct bounds bounds = {.space = search->spaces[i], .name = filter->name};
        TRY(bounds_narrow(arena, conjunction, &bounds));
        if (bytes_compare(bounds.begin, bounds.end) < 0)
            TRY(range_pick(search, bounds.begin, bounds.end, &range));
    }
    if (!range.is_whole)
        return scan_new(search, source_out);
    qsort(source->runs, source->run_count, sizeof *source->runs, newest_first);
    *source_out = range.all;
    return PAWL_OK;
}

static enum pawl_error attribute_source(struct search *search, const struct filter *filter,
                                        struct source **source_out)
{
    if (filter->order == IS_UNEQUAL)
        return scan_new(search, source_out);
    return value_source(search, filter->name, &filter->value, source_out);
}

/* ---- the run index ---- */

static enum pawl_error phase_source(struct search *search, enum run_phase phase,
                                    struct source **source_out)
{
    const struct value_head value = run_phase_value(phase);
    return search->has_run_index ? value_source(search, SEARCH_PHASE, &value, source_out)
                                 : scan_new(search, source_out);
}

static enum pawl_error definition_source(struct search *search, const struct filter *filter,
                                         struct source **source_out)
{
    if (!search->has_run_index || filter->order != IS_EQUAL || filter->is_beginning ||
        filter->value.kind != VALUE_STRING)
        return scan_new(search, source_out);
    return value_source(search, SEARCH_DEFINITION, &filter->value, source_out);
}

/* Replaces each source of all runs by one of the namespace's runs, within the same bounds. */
static enum pawl_error namespace_confine(struct search *search, struct source *source)
{
    if (source->kind == SOURCE_BOTH || source->kind == SOURCE_EITHER) {
        TRY(namespace_confine(search, source->left));
        return namespace_confine(search, source->right);
    }
    if (source->kind != SOURCE_RUNS)
        return PAWL_OK;

    source->kind = SOURCE_EITHER;
    TRY(phase_source(search, RUN_PHASE_OPEN, &source->left));
    TRY(phase_source(search, RUN_PHASE_FINISHED, &source->right));
    narrow(source->left, source);
    narrow(source->right, source);
    return PAWL_OK;
}

/* ---- statuses ---- */

enum index { INDEX_STATUSES, INDEX_IDS, INDEX_CONCERNS };

/* Runs that started before the index existed. */
static enum pawl_error early_source(struct search *search, enum index index,
                                    struct source **source_out)
{
    const struct view *view = search->view;
    const struct bytes none = {NULL, 0};
    struct bytes value;
    struct search_since since;
    struct row eldest;
    size_t count;
    const enum pawl_error error = view->get(view->self, TABLE_META, META_SEARCH_SINCE, &value);
    if (error == PAWL_E_NOT_FOUND)
        return scan_new(search, source_out);
    TRY(error);
    if (!search_since_read(value, &since))
        return PAWL_E_CORRUPT;
    const uint64_t since_us[] = {[INDEX_STATUSES] = since.statuses_us,
                                 [INDEX_IDS] = since.ids_us,
                                 [INDEX_CONCERNS] = since.concerns_us};
    if (since_us[index] == 0)
        return scan_new(search, source_out);
    const struct id128 newest = run_id_bound(since_us[index] - 1, 0xff);
    TRY(view->scan(view->self, TABLE_INSTANCE, none, none, 1, &eldest, &count));
    if (count == 0 || bytes_compare(eldest.key, id128_bytes(&newest)) > 0)
        return source_new(search, SOURCE_NOTHING, source_out);
    TRY(scan_new(search, source_out));
    (*source_out)->newest = newest;
    return PAWL_OK;
}

static enum pawl_error status_source(struct search *search, uint8_t status,
                                     struct source **source_out)
{
    const struct value_head value = {.kind = VALUE_STRING,
                                     .bytes = bytes_string(run_status_name(status))};
    struct source *early, *found;
    TRY(early_source(search, INDEX_STATUSES, &early));
    TRY(value_source(search, SEARCH_STATUS, &value, &found));
    return either_of(search, early, found, source_out);
}

/* The ID of an incident's cause can start with those digits too. */
static enum pawl_error cause_source(struct search *search, const struct filter *filter,
                                    struct source **source_out)
{
    struct source *paused, *failed;
    if (!bytes_have_prefix(filter->value.bytes, BYTES_LITERAL(FAILED_GROUP_DIGITS)))
        return status_source(search, RUN_PAUSED, source_out);

    TRY(status_source(search, RUN_PAUSED, &paused));
    TRY(status_source(search, RUN_FAULTED, &failed));
    return either_of(search, paused, failed, source_out);
}

static enum pawl_error status_comparison_source(struct search *search, const struct filter *filter,
                                                struct source **source_out)
{
    if (filter->order != IS_EQUAL || filter->is_beginning)
        return scan_new(search, source_out);
    if (bytes_equal(filter->value.bytes, bytes_string(STATUS_WAITING)))
        return phase_source(search, RUN_PHASE_OPEN, source_out);

    for (uint8_t status = RUN_RUNNING; status < RUN_FORGOTTEN; status++)
        if (bytes_equal(filter->value.bytes, bytes_string(run_status_name(status))))
            return run_status_is_found(status)
                       ? status_source(search, status, source_out)
                       : phase_source(search, run_phase_of(status), source_out);
    return scan_new(search, source_out);
}

/* ---- workflow IDs and parents ---- */

/* Takes up to `capacity` runs; call picked_sort after adding them. */
static enum pawl_error picked_new(struct search *search, size_t capacity,
                                  struct source **source_out)
{
    TRY(source_new(search, SOURCE_PICKED, source_out));
    (*source_out)->runs = arena_array(search->arena, capacity, sizeof(struct id128));
    return (*source_out)->runs != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static void picked_sort(struct source *source)
{
    qsort(source->runs, source->run_count, sizeof *source->runs, newest_first);
}

/* Adds the run that has the ID in the namespace, and the one that has it from its request. */
static enum pawl_error holders_pick(struct search *search, struct bytes namespace_name,
                                    struct bytes id, struct source *picked)
{
    const struct changes rows = {.view = search->view, .arena = search->arena};
    for (int i = 0; i < 2; i++) {
        struct id128 *run = &picked->runs[picked->run_count];
        struct ending ending;
        enum pawl_error error =
            (i == 0 ? find_named : find_unnamed)(&rows, namespace_name, id, run);
        if (error == PAWL_OK) /* the request of a renamed run outlives it */
            error = find_ending(&rows, *run, &ending);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error);
        picked->run_count += error == PAWL_OK;
    }
    return PAWL_OK;
}

/* Returns PAWL_E_LIMIT if there are too many namespaces. Every run has a definition in its own. */
static enum pawl_error all_holders_pick(struct search *search, struct bytes id,
                                        struct source *picked)
{
    struct bytes name = search->namespace_name;
    if (name.size > 0)
        return holders_pick(search, name, id, picked);
    for (size_t i = 0;; i++) {
        TRY(query_namespace_next(search->view, search->arena, TABLE_DEFINITION, &name));
        if (name.size == 0 || i == SPACES_MAX)
            return name.size == 0 ? PAWL_OK : PAWL_E_LIMIT;
        TRY(holders_pick(search, name, id, picked));
    }
}

/* The runs that have the ID, and those that had it before. */
static enum pawl_error id_source(struct search *search, const struct filter *filter,
                                 struct source **source_out)
{
    const struct bytes id = filter->value.bytes;
    struct source *newest, *earlier, *early;
    if (filter->order != IS_EQUAL || filter->is_beginning)
        return scan_new(search, source_out);
    if (id.size == 0 || id.size > WORKFLOW_ID_BYTES_MAX)
        return source_new(search, SOURCE_NOTHING, source_out);
    TRY(picked_new(search, search->namespace_name.size > 0 ? 2 : 2 * SPACES_MAX, &newest));
    const enum pawl_error error = all_holders_pick(search, id, newest);
    if (error == PAWL_E_LIMIT)
        return scan_new(search, source_out);
    TRY(error);
    picked_sort(newest);
    TRY(value_source(search, SEARCH_ID, &filter->value, &earlier));
    TRY(early_source(search, INDEX_IDS, &early));
    TRY(either_of(search, early, earlier, source_out));
    return either_of(search, *source_out, newest, source_out);
}

/* Returns PAWL_E_LIMIT if only a scan finds them: the history is too long, or was deleted. */
static enum pawl_error children_of(struct search *search, struct id128 parent,
                                   struct children *children)
{
    const struct changes rows = {.view = search->view, .arena = search->arena};
    const enum pawl_error error =
        children_find(&rows, parent, HISTORY_ROWS_MAX, &search->history_rows, children);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return parent.byte[6] >> 4 == 7 ? PAWL_E_LIMIT : PAWL_OK; /* run IDs are UUIDs of version 7 */
}

/* The value of the filter is a workflow ID or, if no run has that, a run ID. */
static enum pawl_error children_named(struct search *search, const struct filter *filter,
                                      struct children *children)
{
    struct source *parents;
    struct id128 parent = newest_of_all;
    bool is_found = true, has_any = false;
    TRY(id_source(search, filter, &parents));
    if (parents->is_scan)
        return PAWL_E_LIMIT;
    while (is_found) {
        TRY(source_find(search, parents, parent, &parent, &is_found));
        if (is_found)
            TRY(children_of(search, parent, children));
        has_any |= is_found;
        is_found = is_found && id_step_back(&parent);
    }
    return !has_any && id128_parse(filter->value.bytes, &parent)
               ? children_of(search, parent, children)
               : PAWL_OK;
}

static enum pawl_error parent_source(struct search *search, const struct filter *filter,
                                     struct source **source_out)
{
    struct children children = {.count = 0};
    const enum pawl_error error = children_named(search, filter, &children);
    if (error == PAWL_E_LIMIT)
        return scan_new(search, source_out);
    TRY(error);
    if (children.count == 0)
        return source_new(search, SOURCE_NOTHING, source_out);
    TRY(source_new(search, SOURCE_PICKED, source_out));
    (*source_out)->runs = children.runs;
    (*source_out)->run_count = children.count;
    picked_sort(*source_out);
    return PAWL_OK;
}

static enum pawl_error run_source(struct search *search, const struct filter *filter,
                                  struct source **source_out)
{
    const struct changes rows = {.view = search->view, .arena = search->arena};
    struct ending ending;
    if (filter->order != IS_EQUAL)
        return scan_new(search, source_out);
    TRY(picked_new(search, 1, source_out));
    struct id128 *run = (*source_out)->runs;
    memcpy(run->byte, filter->value.bytes.data, sizeof run->byte);
    const enum pawl_error error = find_ending(&rows, *run, &ending);
    (*source_out)->run_count = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* ---- runs that need attention ---- */

static enum pawl_error concern_source(struct search *search, enum concern concern,
                                      struct source **source_out)
{
    const struct value_head value = concern_value(concern);
    struct source *early, *found;
    TRY(value_source(search, SEARCH_CONCERN, &value, &found));
    if (concern == CONCERN_POSTPONED) { /* no header had it before the index existed */
        *source_out = found;
        return PAWL_OK;
    }

    TRY(early_source(search, INDEX_CONCERNS, &early));
    if (concern == CONCERN_COMPENSATIONS && early->kind != SOURCE_NOTHING)
        return status_source(search, RUN_FAULTED, source_out);
    return either_of(search, early, found, source_out);
}

static enum pawl_error unsettled_source(struct search *search, struct source **source_out)
{
    struct source *compensations, *outcomes;
    TRY(concern_source(search, CONCERN_COMPENSATIONS, &compensations));
    TRY(concern_source(search, CONCERN_OUTCOMES, &outcomes));
    return either_of(search, compensations, outcomes, source_out);
}

/* The runs of all namespaces that have a step on a worker. */
static enum pawl_error handouts_source(struct search *search, struct source **source_out)
{
    enum { PAGE = 128 };
    const struct view *view = search->view;
    const struct bytes none = {NULL, 0};
    struct bytes begin = none;
    struct row rows[PAGE];
    size_t count = PAGE;
    TRY(picked_new(search, PICKED_MAX, source_out));
    struct source *picked = *source_out;

    while (count == PAGE) {
        TRY(view->scan(view->self, TABLE_HANDOUT, begin, none, PAGE, rows, &count));
        search->looked_at++;
        if (picked->run_count + count > PICKED_MAX)
            return scan_new(search, source_out);

        for (size_t i = 0; i < count; i++) {
            struct handout_row assignment;
            if (codec_decode(&schema_handout_row, rows[i].value, search->arena, &assignment,
                             NULL) != PAWL_OK)
                return PAWL_E_CORRUPT;
            picked->runs[picked->run_count++] = assignment.run;
        }
        if (count > 0 && (begin = arena_next(search->arena, rows[count - 1].key)).data == NULL)
            return PAWL_E_NO_MEMORY;
    }
    picked_sort(picked);
    return PAWL_OK;
}

/* Reads the namespace's open runs or the cluster's assignments, whichever are probably fewer. */
static enum pawl_error assigned_source(struct search *search, struct source **source_out)
{
    enum { OPEN_FEW = 128 };
    struct source *open, *assigned;
    TRY(phase_source(search, RUN_PHASE_OPEN, &open));
    if (open->kind == SOURCE_VALUE) {
        struct row rows[OPEN_FEW];
        size_t count;
        const struct bytes end = key_end(search->arena, open->prefix);
        if (end.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(search->view->scan(search->view->self, TABLE_SEARCH, open->prefix, end, OPEN_FEW, rows,
                               &count));
        *source_out = open;
        if (count < OPEN_FEW)
            return PAWL_OK;
    }

    TRY(handouts_source(search, &assigned));
    return both_of(search, assigned, open, source_out);
}

static bool wants_true(const struct filter *filter)
{
    return filter->order == IS_EQUAL && filter->value.boolean;
}

/* ---- the tree ---- */

static enum pawl_error comparison_source(struct search *search, const struct filter *filter,
                                         struct source **source_out)
{
    switch (filter->subject) {
    case OF_STARTED:
    case OF_ENDED:
        return moment_source(search, filter, source_out);
    case OF_STATUS:
        return status_comparison_source(search, filter, source_out);
    case OF_INCIDENT: /* it pauses a run */
        if (wants_true(filter))
            return status_source(search, RUN_PAUSED, source_out);
        break;
    case OF_PERSON:
    case OF_FAILING:
        if (wants_true(filter))
            return phase_source(search, RUN_PHASE_OPEN, source_out);
        break;
    case OF_UNSETTLED:
        if (wants_true(filter))
            return unsettled_source(search, source_out);
        break;
    case OF_COMPENSATIONS:
        if (wants_true(filter))
            return concern_source(search, CONCERN_COMPENSATIONS, source_out);
        break;
    case OF_POSTPONED:
        if (wants_true(filter))
            return concern_source(search, CONCERN_POSTPONED, source_out);
        break;
    case OF_ASSIGNED:
        return assigned_source(search, source_out);
    case OF_CAUSE:
        if (filter->order == IS_EQUAL)
            return cause_source(search, filter, source_out);
        break;
    case OF_ATTRIBUTE:
        return attribute_source(search, filter, source_out);
    case OF_ID:
        return id_source(search, filter, source_out);
    case OF_RUN:
        return run_source(search, filter, source_out);
    case OF_PARENT:
        return parent_source(search, filter, source_out);
    case OF_DEFINITION:
        return definition_source(search, filter, source_out);
    case OF_OUTCOMES: /* open runs have them too */
    case OF_VERSION:
    case OF_CHANGED:
    case OF_ERROR:
    case OF_REQUEST:
    case OF_TASK:
        break;
    }
    return scan_new(search, source_out);
}

/* `conjunction` is the widest tree of `and` around the filter, or else the filter itself. */
static enum pawl_error filter_source(struct search *search, const struct filter *filter,
                                     const struct filter *conjunction, struct source **source_out)
{
    struct source *left, *right;
    switch (filter->kind) {
    case FILTER_ALL:
        return source_new(search, SOURCE_RUNS, source_out);
    case FILTER_NOT:
        return scan_new(search, source_out);
    case FILTER_COMPARE:
        return is_range(filter) ? range_source(search, filter, conjunction, source_out)
                                : comparison_source(search, filter, source_out);
    case FILTER_BOTH:
    case FILTER_EITHER:
        break;
    }
    const bool is_both = filter->kind == FILTER_BOTH;
    TRY(filter_source(search, filter->left, is_both ? conjunction : filter->left, &left));
    TRY(filter_source(search, filter->right, is_both ? conjunction : filter->right, &right));
    return (is_both ? both_of : either_of)(search, left, right, source_out);
}

/* The namespaces in which anything is found by a value. */
static enum pawl_error spaces_find(struct search *search)
{
    struct bytes name = {NULL, 0};
    for (;;) {
        TRY(query_namespace_next(search->view, search->arena, TABLE_SEARCH, &name));
        search->has_more_spaces = name.size > 0 && search->space_count == SPACES_MAX;
        if (name.size == 0 || search->has_more_spaces)
            return PAWL_OK;
        search->spaces[search->space_count++] = name;
    }
}

enum pawl_error candidates_of(struct search *search, const struct filter *filter,
                              struct bytes namespace_name, struct source **source_out)
{
    struct run_index_state index;
    TRY(run_index_state_read(search->view, &index));
    search->has_run_index = index.is_complete;
    search->namespace_name = namespace_name;
    if (namespace_name.size > 0)
        search->spaces[search->space_count++] = namespace_name;
    else
        TRY(spaces_find(search));

    TRY(filter_source(search, filter, filter, source_out));
    return search->has_run_index && namespace_name.size > 0 ? namespace_confine(search, *source_out)
                                                            : PAWL_OK;
}

enum pawl_error candidate_check(const struct search *search, const struct filter *filter,
                                struct filtered run, struct arena *scratch, bool *is_wanted_out)
{
    const struct changes rows = {.view = search->view, .arena = scratch};
    if (filter_needs_definition(filter, run.row)) {
        engine_trim(search->engine);
        TRY(wf_definition_get(search->engine, &rows, run.row, &run.definition, NULL));
    }
    TRY(filter_details_find(filter, &rows, &run));
    *is_wanted_out = filter_wants(filter, &run);
    return PAWL_OK;
}
