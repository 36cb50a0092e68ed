#include "workflow/run/eval/attributes.h"

#include <assert.h>

#include "proto/base/utf8.h"
#include "proto/value/value_merge.h"
#include "workflow/definition/read/attribute.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/derived/run_index.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"

/* ---- attributes ---- */

struct pair {
    struct bytes name;
    struct value_head value;
};

struct pairs {
    struct pair at[ATTRIBUTES_MAX];
    uint32_t count;
};

static enum pawl_error pair_add(struct decide *decide, struct pairs *pairs, struct bytes name,
                                const struct value_head *value)
{
    struct pawl_diag *diag = &decide->decision->diag;
    if (!attribute_name_is_valid(name))
        return diag_fail(diag, PAWL_E_INVALID,
                         "no attribute can be called '%.*s': a name has up to %d letters, digits "
                         "and '_', '-' or '.', and is no word of queries",
                         (int)utf8_cut(name, 80).size, (const char *)name.data,
                         ATTRIBUTE_NAME_BYTES_MAX);
    if (!attribute_value_is_valid(value))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the attribute '%.*s' is neither a text nor a number, true or false",
                         (int)name.size, (const char *)name.data);
    uint32_t at = 0;
    while (at < pairs->count && !bytes_equal(pairs->at[at].name, name))
        at++;
    if (at == ATTRIBUTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a workflow can have at most %d attributes",
                         ATTRIBUTES_MAX);
    pairs->at[at] = (struct pair){name, *value};
    pairs->count += at == pairs->count;
    return PAWL_OK;
}

/* What is null is no attribute. */
static enum pawl_error pairs_add(struct decide *decide, struct pairs *pairs, struct bytes map)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head, name, value;
    TRY(value_next(&cursor, &head));
    if (head.kind != VALUE_MAP)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "attributes are a map");
    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes whole;
        TRY(value_next(&cursor, &name));
        TRY(value_take(&cursor, &whole));
        struct value_cursor scalar = value_cursor_of(whole);
        TRY(value_next(&scalar, &value));
        if (value.kind != VALUE_NULL)
            TRY(pair_add(decide, pairs, name.bytes, &value));
    }
    return PAWL_OK;
}

static enum pawl_error definition_add(struct decide *decide, struct run *run, struct bytes input,
                                      struct pairs *pairs)
{
    const struct place place = {.token = run->tokens, .dot = input};
    struct bytes map;
    if (run->definition->attributes == NULL)
        return PAWL_OK;
    const enum pawl_error error = wf_render(decide, run, &place, run->definition->attributes, &map);
    if (error == PAWL_E_EXPRESSION) {
        const struct bytes why = utf8_cut(decide->fault.problem.detail, 160);
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "the definition finds no attributes in this input: %.*s", (int)why.size,
                         (const char *)why.data);
    }
    TRY(error);
    return pairs_add(decide, pairs, map);
}

static void value_pack(struct buffer *out, const struct value_head *value)
{
    switch (value->kind) {
    case VALUE_BOOL:
        pack_bool(out, value->boolean);
        return;
    case VALUE_INTEGER:
        pack_integer(out, value->integer);
        return;
    case VALUE_UNSIGNED:
        pack_unsigned(out, value->unsigned_integer);
        return;
    case VALUE_FLOAT:
        pack_float(out, value->real);
        return;
    case VALUE_STRING:
        pack_string(out, value->bytes);
        return;
    case VALUE_NULL:
    case VALUE_BINARY:
    case VALUE_ARRAY:
    case VALUE_MAP:
    case VALUE_HANDLE:
        pack_null(out); /* pair_add has refused it */
        return;
    }
}

static enum pawl_error pairs_write(struct decide *decide, struct run *run,
                                   const struct pairs *pairs)
{
    const size_t begin = decide->scratch->size;
    struct bytes map;
    pack_map(decide->scratch, pairs->count);
    for (uint32_t i = 0; i < pairs->count; i++) {
        pack_string(decide->scratch, pairs->at[i].name);
        value_pack(decide->scratch, &pairs->at[i].value);
    }
    TRY(wf_scratch_take(decide, begin, &map));
    if (map.size > ATTRIBUTES_BYTES_MAX)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "the attributes of a workflow can have at most %d bytes together",
                         ATTRIBUTES_BYTES_MAX);

    /* Only now, because a run without a caller starts despite that error. */
    for (uint32_t i = 0; i < pairs->count; i++)
        TRY(changes_put_new(&decide->changes, TABLE_SEARCH,
                            key_search(decide->arena, run->row.namespace_name, pairs->at[i].name,
                                       &pairs->at[i].value, &run->id),
                            bytes_of("", 0)));
    run->row.has_attributes = true;
    return changes_put_new(&decide->changes, TABLE_ATTRIBUTES, key_run(decide->arena, run->id),
                           map);
}

enum pawl_error wf_attributes_give(struct decide *decide, struct run *run, struct bytes input,
                                   struct bytes given)
{
    struct pairs pairs;
    pairs.count = 0;
    if (given.size == 0 && run->definition->attributes == NULL)
        return PAWL_OK;
    TRY(definition_add(decide, run, input, &pairs));
    if (given.size > 0)
        TRY(pairs_add(decide, &pairs, given));
    return pairs.count > 0 ? pairs_write(decide, run, &pairs) : PAWL_OK;
}

/* ---- changes ---- */

static struct value_head head_of(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    return value.size > 0 && value_next(&cursor, &head) == PAWL_OK
               ? head
               : (struct value_head){.kind = VALUE_NULL};
}

static enum pawl_error changes_check(struct decide *decide, struct bytes changes)
{
    struct node_pairs pairs = node_pairs_of(changes);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        const struct value_head value = head_of(pair.value);
        if (value.kind != VALUE_NULL && !attribute_value_is_valid(&value))
            return wf_fault(
                decide, PROBLEM_EXPRESSION,
                "the attribute '%.*s' must be a string without NUL, a number, a boolean "
                "or null; no attribute was changed",
                TEXT_OF(pair.key));
    }
    return PAWL_OK;
}

static enum pawl_error rows_change(struct decide *decide, const struct run *run,
                                   struct bytes changes)
{
    const struct bytes space = run->row.namespace_name;
    struct node_pairs pairs = node_pairs_of(changes);
    struct node_pair pair;
    while (node_pair_next(&pairs, &pair)) {
        const struct value_head before =
            head_of(value_map_part(run->row.changed_attributes, pair.key));
        const struct value_head after = head_of(pair.value);
        if (before.kind != VALUE_NULL)
            TRY(changes_delete(&decide->changes, TABLE_SEARCH,
                               key_search(decide->arena, space, pair.key, &before, &run->id)));
        if (after.kind != VALUE_NULL)
            TRY(changes_put(&decide->changes, TABLE_SEARCH,
                            key_search(decide->arena, space, pair.key, &after, &run->id),
                            bytes_of("", 0)));
    }
    return PAWL_OK;
}

enum pawl_error wf_attributes_change(struct decide *decide, struct run *run, struct bytes changes)
{
    const size_t begin = decide->scratch->size;
    struct bytes merged;
    TRY(changes_check(decide, changes));
    const uint32_t count = value_map_merge(run->row.changed_attributes, changes,
                                           run->row.has_attributes, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &merged));
    if (count > ATTRIBUTES_MAX || merged.size > ATTRIBUTES_BYTES_MAX)
        return wf_fault(decide, PROBLEM_EXPRESSION,
                        "a run can change at most %d attributes, of %d bytes together; no "
                        "attribute was changed",
                        ATTRIBUTES_MAX, ATTRIBUTES_BYTES_MAX);
    TRY(rows_change(decide, run, changes));
    if (!WF_MUTANT(ATTRIBUTE_CHANGE_LOST))
        run->row.changed_attributes = count > 0 ? merged : bytes_of(NULL, 0);
    return PAWL_OK;
}

/* ---- statuses ---- */

/* `first_us` is from when on runs are indexed if none has been so far. */
static enum pawl_error search_begin(struct decide *decide, uint64_t first_us)
{
    struct search_since since = {.statuses_us = first_us};
    struct bytes row;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_META, META_SEARCH_SINCE, &row);
    if (error != PAWL_E_NOT_FOUND) {
        TRY(error);
        if (!search_since_read(row, &since))
            return PAWL_E_CORRUPT;
    }

    const bool starts_ids = since.ids_us == 0;
    const bool starts_concerns = since.concerns_us == 0;
    const bool starts_runs = !since.has_run_index;
    if (error == PAWL_OK && !starts_ids && !starts_concerns && !starts_runs)
        return PAWL_OK;

    /* A run of an earlier entry can have started in this very microsecond. The first run of a
     * cluster has no such neighbour, unless its command has waited since before an upgrade. */
    const bool is_first = error != PAWL_OK && first_us > decide->context->level_since_us;
    const uint64_t from_us = is_first ? first_us : decide->context->now_us + 1;
    if (starts_ids)
        since.ids_us = from_us;
    if (starts_concerns)
        since.concerns_us = from_us;
    if (starts_runs)
        since.indexed_from = run_id_bound(from_us, 0);
    since.has_run_index |= starts_runs;
    row = search_since_pack(decide->arena, since);
    return changes_put(&decide->changes, TABLE_META, META_SEARCH_SINCE, row);
}

enum pawl_error wf_search_begin(struct decide *decide)
{
    return search_begin(decide, decide->begun_us);
}

enum pawl_error wf_search_id_add(struct decide *decide, struct id128 run,
                                 struct bytes namespace_name, struct bytes workflow_id)
{
    return changes_put(&decide->changes, TABLE_SEARCH,
                       key_search_id(decide->arena, namespace_name, workflow_id, run),
                       bytes_of("", 0));
}

enum pawl_error wf_search_id_remove(struct decide *decide, struct id128 run,
                                    const struct run_row *row)
{
    return changes_delete(&decide->changes, TABLE_SEARCH,
                          key_search_id(decide->arena, row->namespace_name, row->workflow_id, run));
}

static enum pawl_error status_move(struct decide *decide, struct id128 run,
                                   struct bytes namespace_name, uint8_t from, uint8_t to)
{
    const bool was_found = run_status_is_found(from), is_found = run_status_is_found(to);
    if (from == to || (!was_found && !is_found))
        return PAWL_OK;
    TRY(wf_search_begin(decide));
    if (was_found)
        TRY(changes_delete(&decide->changes, TABLE_SEARCH,
                           key_search_status(decide->arena, namespace_name, from, run)));
    if (!is_found)
        return PAWL_OK;
    return changes_put(&decide->changes, TABLE_SEARCH,
                       key_search_status(decide->arena, namespace_name, to, run), bytes_of("", 0));
}

enum pawl_error wf_search_concerns(struct decide *decide, struct id128 run, struct run_row *row)
{
    const uint8_t concerns = run_concerns(row), changed = concerns ^ row->indexed_concerns;
    if (changed == 0)
        return PAWL_OK;

    for (enum concern concern = 0; concern < CONCERN_COUNT; concern++) {
        if (!concerns_have(changed, concern))
            continue;
        const struct bytes key = key_concern(decide->arena, row->namespace_name, concern, &run);
        TRY(concerns_have(concerns, concern)
                ? changes_put(&decide->changes, TABLE_SEARCH, key, bytes_of("", 0))
                : changes_delete(&decide->changes, TABLE_SEARCH, key));
    }
    row->indexed_concerns = concerns;
    return PAWL_OK;
}

/* ---- the run index (rows/derived/run_index.h) ---- */

/* The store need not look for a row that is known to be new, and never sees one that is deleted
 * before the next flush. */
static enum pawl_error row_put(struct decide *decide, struct bytes key, bool is_new)
{
    return (is_new ? changes_put_new : changes_put)(&decide->changes, TABLE_SEARCH, key,
                                                    bytes_of("", 0));
}

static enum pawl_error rows_move(struct decide *decide, struct id128 run, const struct run_row *row,
                                 enum run_phase from, enum run_phase to, bool is_new)
{
    const struct bytes space = row->namespace_name;
    if (from != RUN_PHASE_NONE)
        TRY(changes_delete(&decide->changes, TABLE_SEARCH,
                           key_run_phase(decide->arena, space, from, &run)));
    if (to != RUN_PHASE_NONE)
        TRY(row_put(decide, key_run_phase(decide->arena, space, to, &run), is_new));
    if (from != RUN_PHASE_NONE && to != RUN_PHASE_NONE)
        return PAWL_OK;

    const struct bytes key = key_run_definition(decide->arena, space, row->definition, &run);
    return to == RUN_PHASE_NONE ? changes_delete(&decide->changes, TABLE_SEARCH, key)
                                : row_put(decide, key, is_new);
}

enum pawl_error wf_index_move(struct decide *decide, struct id128 run, const struct run_row *row,
                              uint8_t from, uint8_t to)
{
    if (from == to)
        return PAWL_OK;
    TRY(status_move(decide, run, row->namespace_name, from, to));

    const enum run_phase before = run_phase_of(from), after = run_phase_of(to);
    /* The rows are new, because no run has one for a phase that it is not in. */
    return before != after ? rows_move(decide, run, row, before, after, true) : PAWL_OK;
}

/* ---- runs that are older than the index ---- */

/* Reads the header again, because the run may have finished or been deleted since the scan. */
static enum pawl_error old_run_add(struct decide *decide, struct id128 run)
{
    struct bytes header;
    struct run_row row;
    enum pawl_error error =
        changes_get(&decide->changes, TABLE_INSTANCE, key_run(decide->arena, run), &header);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);

    error = run_row_read(header, decide->arena, &row);
    if (error == PAWL_E_CORRUPT) /* it must not keep all others from being indexed */
        return PAWL_OK;
    TRY(error);

    const enum run_phase phase = run_phase_of(row.status);
    return phase != RUN_PHASE_NONE ? rows_move(decide, run, &row, RUN_PHASE_NONE, phase, false)
                                   : PAWL_OK;
}

/* Asks for every header before it returns PAWL_E_NOT_LOADED, so that they are loaded together. */
static enum pawl_error old_runs_add(struct decide *decide, struct bytes runs)
{
    struct id128 run;
    enum pawl_error result = PAWL_OK;
    assert(runs.size % sizeof run.byte == 0);
    for (size_t at = 0; at < runs.size; at += sizeof run.byte) {
        memcpy(run.byte, runs.data + at, sizeof run.byte);
        const enum pawl_error error = old_run_add(decide, run);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else
            TRY(error);
    }
    return result;
}

enum pawl_error wf_index(struct decide *decide)
{
    const struct index_piece *piece = &decide->command->index_piece;
    struct search_since since;
    struct bytes row;

    TRY(search_begin(decide, decide->context->now_us + 1)); /* it starts no run itself */
    TRY(changes_get(&decide->changes, TABLE_META, META_SEARCH_SINCE, &row));
    if (!search_since_read(row, &since))
        return PAWL_E_CORRUPT;
    if (piece->runs.size == 0 || !id128_equal(piece->from, since.indexed_from))
        return PAWL_OK;

    TRY(old_runs_add(decide, piece->runs));
    since.indexed_from = piece->to;
    row = search_since_pack(decide->arena, since);
    return changes_put(&decide->changes, TABLE_META, META_SEARCH_SINCE, row);
}
