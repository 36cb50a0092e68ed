#include "workflow/run/slots/kept.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/slots/lanes.h"

static const struct field run_fields[] = {
    FIELD(struct kept_run, count, 1, FIELD_U32),
    FIELD(struct kept_run, parent, 2, FIELD_ID),
    FIELD(struct kept_run, namespace_name, 3, FIELD_STRING),
    FIELD(struct kept_run, workflow_id, 4, FIELD_STRING),
    FIELD(struct kept_run, is_limited, 5, FIELD_BOOL),
    FIELD(struct kept_run, slot_type, 6, FIELD_BINARY),
    FIELD(struct kept_run, slot_key, 7, FIELD_STRING),
    FIELD(struct kept_run, slot_number, 8, FIELD_U64),
};
static const struct schema schema_run = SCHEMA("kept-run", struct kept_run, run_fields);

static const struct field id_fields[] = {
    FIELD(struct kept_id, count, 1, FIELD_U32),
    FIELD(struct kept_id, run, 2, FIELD_ID),
    FIELD(struct kept_id, waiter, 3, FIELD_ID),
};
static const struct schema schema_id = SCHEMA("kept-id", struct kept_id, id_fields);

/* ---- rows ---- */

struct bytes kept_key(struct arena *arena, enum kept_kind kind, struct bytes rest)
{
    uint8_t *key = arena_room(arena, 2 + rest.size);
    if (key == nullptr)
        return bytes_of(nullptr, 0);

    key[0] = 0;
    key[1] = (uint8_t)kind;
    if (rest.size > 0)
        memcpy(key + 2, rest.data, rest.size);
    return bytes_of(key, 2 + rest.size);
}

static struct bytes id_key(struct arena *arena, struct bytes namespace_name,
                           struct bytes workflow_id)
{
    const struct bytes name = key_name(arena, namespace_name, workflow_id);
    return name.data != nullptr ? kept_key(arena, KEPT_OF_ID, name) : name;
}

enum pawl_error wf_kept_run_get(const struct changes *rows, struct id128 run,
                                struct kept_run *kept_out)
{
    *kept_out = (struct kept_run){};
    const struct bytes key = kept_key(rows->arena, KEPT_OF_RUN, id128_bytes(&run));
    const enum pawl_error error = changes_get_row(rows, TABLE_TURN, key, &schema_run, kept_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_kept_id_get(const struct changes *rows, struct bytes namespace_name,
                               struct bytes workflow_id, struct kept_id *kept_out)
{
    *kept_out = (struct kept_id){};
    const struct bytes key = id_key(rows->arena, namespace_name, workflow_id);
    const enum pawl_error error = changes_get_row(rows, TABLE_TURN, key, &schema_id, kept_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error run_put(struct decide *decide, struct id128 run, const struct kept_run *kept)
{
    const struct bytes key = kept_key(decide->arena, KEPT_OF_RUN, id128_bytes(&run));
    if (kept->count == 0)
        return changes_delete(&decide->changes, TABLE_TURN, key);
    return changes_put_row(&decide->changes, TABLE_TURN, key, &schema_run, kept, false);
}

static enum pawl_error id_put(struct decide *decide, struct bytes namespace_name,
                              struct bytes workflow_id, const struct kept_id *kept)
{
    const struct bytes key = id_key(decide->arena, namespace_name, workflow_id);
    if (kept->count == 0)
        return changes_delete(&decide->changes, TABLE_TURN, key);
    return changes_put_row(&decide->changes, TABLE_TURN, key, &schema_id, kept, false);
}

/* ---- keeping and releasing ---- */

bool wf_places_are_kept(const struct decide *decide)
{
    return decide->context->tracks_revoked_steps && decide->context->level >= LEVEL_KEPT_PLACES;
}

/* Creates the row of a run. It counts for the parent too, unless that was deleted: then `row` has
 * the parent's header, and `parent_out` its ID. */
static enum pawl_error run_add(struct decide *decide, struct id128 run, struct run_row *row,
                               struct id128 *parent_out)
{
    struct kept_id id;
    TRY(wf_kept_id_get(&decide->changes, row->namespace_name, row->workflow_id, &id));
    id.count++;
    id.run = run;
    TRY(id_put(decide, row->namespace_name, row->workflow_id, &id));

    struct kept_run kept = {.count = 1,
                            .namespace_name = row->namespace_name,
                            .workflow_id = row->workflow_id,
                            .is_limited = run_slot_state(row) == SLOT_HELD};
    if (row->parent.depth > 0) {
        const struct id128 parent = row->parent.run;
        const enum pawl_error error = find_header(&decide->changes, parent, row);
        if (error != PAWL_E_NOT_FOUND) {
            TRY(error);
            kept.parent = parent;
        }
    }
    *parent_out = kept.parent;
    return run_put(decide, run, &kept);
}

enum pawl_error wf_places_keep(struct decide *decide, const struct run *run)
{
    struct run_row row = run->row;
    for (struct id128 id = run->id; !id128_is_none(id);) {
        struct kept_run kept;
        TRY(wf_kept_run_get(&decide->changes, id, &kept));
        if (kept.count++ > 0)
            return run_put(decide, id, &kept);
        TRY(run_add(decide, id, &row, &id));
    }
    return PAWL_OK;
}

static enum pawl_error slot_free(struct decide *decide, struct id128 run,
                                 const struct kept_run *kept)
{
    struct run_slot slot = {.state = SLOT_HELD, .key = kept->slot_key, .number = kept->slot_number};
    struct slots slots;
    TRY(wf_slots_open(&decide->changes, arena_copy(decide->arena, kept->slot_type), &slots));
    TRY(wf_slots_select(&decide->changes, &slots, slot.key));
    TRY(wf_slots_move(decide, &slots, run, &slot, SLOT_NONE));
    return wf_slots_close(decide, &slots);
}

enum pawl_error wf_kept_run_release(struct decide *decide, struct id128 run,
                                    struct id128 *parent_out, struct id128 *waiter_out)
{
    struct kept_run kept;
    *parent_out = *waiter_out = (struct id128){};
    TRY(wf_kept_run_get(&decide->changes, run, &kept));
    assert(kept.count > 0);
    kept.count--;
    TRY(run_put(decide, run, &kept));
    if (kept.count > 0)
        return PAWL_OK;

    struct kept_id id;
    TRY(wf_kept_id_get(&decide->changes, kept.namespace_name, kept.workflow_id, &id));
    assert(id.count > 0);
    if (--id.count == 0)
        *waiter_out = id.waiter;
    TRY(id_put(decide, kept.namespace_name, kept.workflow_id, &id));

    *parent_out = kept.parent;
    return kept.slot_type.size > 0 ? slot_free(decide, run, &kept) : PAWL_OK;
}

/* ---- slots and queued runs ---- */

enum pawl_error wf_kept_slot_take(struct decide *decide, struct run *run)
{
    struct run_slot *slot = run->row.slot.elements;
    struct kept_run kept;
    TRY(wf_kept_run_get(&decide->changes, run->id, &kept));
    if (kept.count == 0)
        return PAWL_OK;

    assert(slot->state == SLOT_HELD && kept.slot_type.size == 0);
    kept.is_limited = true;
    kept.slot_type = slots_type(decide->arena, &run->row);
    kept.slot_key = slot->key;
    kept.slot_number = slot->number;
    slot->state = SLOT_NONE;
    return run_put(decide, run->id, &kept);
}

enum pawl_error wf_kept_slot_return(struct decide *decide, struct run *run)
{
    struct run_slot *slot = run->row.slot.elements;
    struct kept_run kept;
    TRY(wf_kept_run_get(&decide->changes, run->id, &kept));
    if (kept.slot_type.size == 0)
        return PAWL_OK;

    assert(slot->state == SLOT_NONE && bytes_equal(slot->key, kept.slot_key));
    assert(slot->number == kept.slot_number);
    slot->state = SLOT_HELD;
    kept.slot_type = bytes_of(nullptr, 0);
    return run_put(decide, run->id, &kept);
}

enum pawl_error wf_kept_id_await(struct decide *decide, const struct run *run, bool *is_kept_out)
{
    const struct run_row *row = &run->row;
    struct kept_id kept;
    TRY(wf_kept_id_get(&decide->changes, row->namespace_name, row->workflow_id, &kept));
    *is_kept_out = kept.count > 0;
    kept.waiter = run->id;
    return *is_kept_out ? id_put(decide, row->namespace_name, row->workflow_id, &kept) : PAWL_OK;
}
