/* Chooses the earlier value on which a new one is based, and tracks which patch owns which rows.
 *
 * A step that changes one member of a large document produces a new value. Writing all of it would
 * copy the document to every node's log and store again. The engine does not know from which value
 * an expression derived the new one, so this file tries a few *bases* of a similar size: the run's
 * input, the values that this decision has replaced, and its new lasting values. A *lasting* value
 * keeps its row as long as the run exists, because the history refers to it.
 *
 * Rows have no reference counts. Instead, every row that a patch reads is owned by that patch,
 * or kept by a lasting value, which may itself be a patch that owns the row. A base that is not
 * lasting therefore has at most one *heir*, which takes over the rows that it needs. The other rows
 * that the base owned are deleted in the same decision.
 *
 * For example, $context is value 5, with 100 kB, and a task appends a few bytes. Value 6 becomes a
 * patch that owns row 5. After another append, value 7 takes over row 5 and copies the few bytes of
 * row 6, which is deleted. Deleting value 7 finally deletes rows 7 and 5.
 */
#include "workflow/run/storage/sharing.h"

#include <assert.h>

#include "workflow/rows/values/patch.h"
#include "workflow/run/decision/decision.h"

enum {
    COMPARISONS_MAX = 8, /* in one decision */
    BASES_TRIED_MAX = 2, /* for one value */
    BASES_MAX = 16,
    /* Limits the patches that own rows, so that one log entry can delete all of their rows. */
    OWNERS_MAX = 16,
};

/* A value on which a patch can be based. */
struct base {
    uint32_t number;
    size_t size;
    struct slot *slot; /* NULL: it lasts, and the run no longer refers to it */
    uint32_t tried_for;
    bool is_gone;
};

struct sharing {
    struct decide *decide;
    struct run *run;
    struct base bases[BASES_MAX];
    size_t base_count, comparison_count, owner_count;
};

static enum pawl_error patch_get(struct decide *decide, const struct run *run, uint32_t number,
                                 struct patch *patch_out)
{
    struct bytes row;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_VALUE,
                                              key_run_number(decide->arena, run->id, number), &row);
    TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
    return patch_decode(row, number, patch_out);
}

/* Deletes a row. `stored_bytes` stops at 0, because an earlier release may not have counted it. */
static enum pawl_error row_delete(struct decide *decide, struct run *run, uint32_t number,
                                  size_t bytes)
{
    run->row.stored_bytes -= bytes < run->row.stored_bytes ? bytes : run->row.stored_bytes;
    return changes_delete(&decide->changes, TABLE_VALUE,
                          key_run_number(decide->arena, run->id, number));
}

/* Returns true if the header or the history refers to the value, as far as the slots show. */
static bool is_needed(const struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->slot_count; i++)
        if (run->slots[i].number == number)
            return run->slots[i].is_named || run->slots[i].is_lasting;
    return false;
}

/* Deletes the rows that `old` owns, except the sources of `heir`, which may be NULL. */
static enum pawl_error owned_delete(struct decide *decide, struct run *run, const struct patch *old,
                                    const struct patch *heir)
{
    for (size_t i = 0; i < old->source_count; i++) {
        const struct patch_source *source = &old->sources[i];
        assert(!source->is_owned || !is_needed(run, source->number));
        bool is_kept = !source->is_owned;
        for (size_t k = 0; heir != NULL && k < heir->source_count; k++)
            is_kept |= heir->sources[k].number == source->number;
        if (!is_kept)
            TRY(row_delete(decide, run, source->number, source->size));
    }
    return PAWL_OK;
}

enum pawl_error wf_value_delete(struct decide *decide, struct run *run, const struct slot *slot)
{
    struct patch patch;
    assert(slot->is_stored && !slot->is_named && !slot->is_lasting);
    if (!slot->is_patch)
        return row_delete(decide, run, slot->number, slot->value.size);
    const enum pawl_error error = patch_get(decide, run, slot->number, &patch);
    if (error == PAWL_E_CORRUPT) /* the run can still be terminated; retention deletes the rest */
        return row_delete(decide, run, slot->number, 0);
    for (size_t i = 0; error == PAWL_E_NOT_LOADED && i < run->slot_count; i++)
        if (run->slots[i].is_patch && !run->slots[i].is_named) /* one load brings them all */
            (void)patch_get(decide, run, run->slots[i].number, &patch);
    TRY(error);
    return owned_delete(decide, run, &patch, NULL);
}

enum pawl_error wf_value_nodes_get(struct decide *decide, const struct run *run, uint32_t number,
                                   uint32_t *count_out)
{
    struct patch patch;
    *count_out = 0;
    for (size_t i = 0; i < run->slot_count; i++) {
        const struct slot *slot = &run->slots[i];
        if (slot->number != number)
            continue;
        if (slot->is_patch)
            TRY(patch_get(decide, run, number, &patch));
        *count_out = slot->is_patch ? patch.node_count : slot->node_count;
    }
    return PAWL_OK;
}

void wf_value_nodes_set(struct run *run, uint32_t count)
{
    assert(run->slot_count > 0 && !run->slots[run->slot_count - 1].is_stored);
    run->slots[run->slot_count - 1].node_count = count;
}

static void base_add(struct sharing *sharing, uint32_t number, size_t size, struct slot *slot)
{
    if (size >= SHARED_BYTES_MIN && sharing->base_count < BASES_MAX)
        sharing->bases[sharing->base_count++] =
            (struct base){.number = number, .size = size, .slot = slot};
}

/* Collects the run's input and the values that this decision has replaced. The old header's values
 * and the slots both ascend by number, so one pass compares them. */
static void bases_find(struct sharing *sharing)
{
    const struct run *run = sharing->run;
    const struct live_value *live = run->row.values.elements;
    size_t at = 0;
    for (size_t i = 0; i < run->row.values.count; i++) {
        assert(i == 0 || live[i - 1].number < live[i].number);
        while (at < run->slot_count && run->slots[at].number < live[i].number)
            at++;
        const bool has_slot = at < run->slot_count && run->slots[at].number == live[i].number;
        struct slot *slot = has_slot ? &run->slots[at] : NULL;
        sharing->owner_count += live[i].is_patch && !live[i].is_lasting;
        if (slot == NULL || !slot->is_named || (slot->is_lasting && slot->number == run->row.input))
            base_add(sharing, live[i].number, live[i].size, slot);
    }
}

static bool is_lasting(const struct base *base)
{
    return base->slot == NULL || base->slot->is_lasting;
}

/* Returns the untried base of the most similar size, and of those the newest; or NULL. */
static struct base *base_choose(struct sharing *sharing, const struct slot *slot)
{
    const size_t size = slot->value.size;
    struct base *best = NULL;
    size_t best_distance = size * 3 / 4;
    for (size_t i = 0; i < sharing->base_count; i++) {
        struct base *base = &sharing->bases[i];
        const size_t distance = base->size > size ? base->size - size : size - base->size;
        if (base->is_gone || base->tried_for == slot->number || distance > best_distance ||
            (!is_lasting(base) && sharing->owner_count >= OWNERS_MAX))
            continue;
        best = base;
        best_distance = distance;
    }
    return best;
}

static enum pawl_error base_read(const struct sharing *sharing, const struct base *base,
                                 struct patch *patch, struct bytes *value_out)
{
    *value_out = base->slot != NULL ? base->slot->value : bytes_of(NULL, 0);
    if (base->slot != NULL && value_out->data != NULL &&
        !base->slot->is_patch) /* it may have no row yet */
        TRY(patch_decode(*value_out, base->number, patch));
    else
        TRY(patch_get(sharing->decide, sharing->run, base->number, patch));
    if (value_out->data == NULL)
        TRY(stored_value_get(&sharing->decide->changes, sharing->run->id, base->number, value_out));
    /* A lasting base still needs its rows, so the new patch must not own them. */
    for (size_t i = 0; is_lasting(base) && i < patch->source_count; i++)
        patch->sources[i].is_owned = false;
    return PAWL_OK;
}

static enum pawl_error patch_try(struct sharing *sharing, struct slot *slot, struct base *base)
{
    struct decide *decide = sharing->decide;
    struct run *run = sharing->run;
    struct patch old, heir;
    struct bytes base_value, row;
    assert(slot_may_share(slot) && !slot->is_patch);
    assert(!base->is_gone && base->number != slot->number);
    assert(is_lasting(base) || (base->slot->is_stored && !base->slot->is_named));
    base->tried_for = slot->number;
    TRY(base_read(sharing, base, &old, &base_value));
    TRY(patch_encode(&old, base_value, slot->value, slot->node_count, decide->arena, &row));
    if (row.size == 0)
        return PAWL_OK;
    assert(row_is_patch(row) && row.size < slot->value.size);
    TRY(changes_put_new(&decide->changes, TABLE_VALUE,
                        key_run_number(decide->arena, run->id, slot->number), row));
    run->row.stored_bytes += row.size;
    slot->is_stored = slot->is_patch = true;
    if (is_lasting(base))
        return PAWL_OK;
    base->is_gone = true;
    base->slot->is_stored = false;
    sharing->owner_count++;
    assert(sharing->owner_count <= OWNERS_MAX);
    TRY(patch_decode(row, slot->number, &heir));
    assert(heir.value_bytes == slot->value.size);
    return owned_delete(decide, run, &old, &heir);
}

enum pawl_error wf_values_share(struct decide *decide, struct run *run)
{
    struct sharing sharing = {.decide = decide, .run = run};
    bases_find(&sharing);
    for (size_t i = 0; i < run->slot_count; i++) {
        struct slot *slot = &run->slots[i];
        if (!slot_may_share(slot))
            continue;
        for (int tried = 0; tried < BASES_TRIED_MAX && !slot->is_patch; tried++) {
            struct base *base = base_choose(&sharing, slot);
            if (base != NULL && sharing.comparison_count++ < COMPARISONS_MAX)
                TRY(patch_try(&sharing, slot, base));
        }
        if (slot->is_lasting)
            base_add(&sharing, slot->number, slot->value.size, slot);
    }
    return PAWL_OK;
}
