#include "workflow/run/decision/members.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/eval/run.h"

/* Spreads the deletions of many members, so that no flush has to free gigabytes. */
enum { RELEASE_US_PER_CHUNK = 1000 };

/* ---- unclaimed members ---- */

static enum pawl_error member_put(struct decide *decide, const struct large_member *member)
{
    assert((member->row.claim_count == 0) == (member->row.timer_us != 0));
    assert(member->row.claim_count == 0 || large_member_is_complete(member) ||
           WF_MUTANT(CHUNKS_UNCHECKED));
    return changes_put_row(&decide->changes, TABLE_MEMBER,
                           key_member(decide->arena, member->handle.id), &schema_member_row,
                           &member->row, false);
}

static struct id128 timer_owner(const struct large_member *member)
{
    struct id128 owner;
    memcpy(owner.byte, member->handle.id, sizeof owner.byte);
    owner.byte[12] &= 0x7f; /* or it could end like EVENT_RANGE_PART */
    return owner;
}

static enum pawl_error timer_set(struct decide *decide, struct large_member *member)
{
    const struct timer_row timer = {.kind = TIMER_MEMBER,
                                    .errand.namespace_name = member->row.namespace_name,
                                    .after = bytes_of(member->handle.id, MEMBER_ID_BYTES)};
    member->row.timer_us = member->row.kept_until_us;
    return wf_timer_row_put(decide, member->row.timer_us, timer_owner(member), REQUEST_TIMER_NUMBER,
                            &timer);
}

static enum pawl_error unclaimed_put(struct decide *decide, const struct large_member *member,
                                     const struct unclaimed_row *row)
{
    const struct bytes key = key_unclaimed(decide->arena, member->row.namespace_name);
    return row->bytes == 0 ? changes_delete(&decide->changes, TABLE_META, key)
                           : changes_put_row(&decide->changes, TABLE_META, key,
                                             &schema_unclaimed_row, row, false);
}

static enum pawl_error unclaimed_subtract(struct decide *decide, const struct large_member *member)
{
    struct unclaimed_row unclaimed;
    TRY(unclaimed_find(&decide->changes, member->row.namespace_name, &unclaimed));
    assert(unclaimed.bytes >= member->handle.size);
    unclaimed.bytes -= member->handle.size;
    return unclaimed_put(decide, member, &unclaimed);
}

enum pawl_error wf_member_renew(struct decide *decide, struct large_member *member)
{
    assert(member->row.claim_count == 0);
    member->row.kept_until_us = decide->context->now_us + UNCLAIMED_KEPT_MS * 1000;
    if (member->row.timer_us != 0)
        return member_put(decide, member);

    struct unclaimed_row unclaimed;
    TRY(unclaimed_find(&decide->changes, member->row.namespace_name, &unclaimed));
    unclaimed.bytes += member->handle.size;
    TRY(unclaimed_put(decide, member, &unclaimed));
    TRY(timer_set(decide, member));
    return member_put(decide, member);
}

enum pawl_error wf_member_expire(struct decide *decide, const struct timer_row *timer)
{
    struct large_member member;
    if (timer->after.size != MEMBER_ID_BYTES)
        return PAWL_E_CORRUPT;
    TRY(large_member_find(&decide->changes, timer->after.data, &member));
    assert(member.row.claim_count == 0);

    if (member.row.kept_until_us > decide->context->now_us) {
        TRY(timer_set(decide, &member));
        return member_put(decide, &member);
    }

    for (uint32_t i = WF_MUTANT(CHUNK_LEFT); i < member.row.chunk_count; i++)
        TRY(changes_delete(&decide->changes, TABLE_CHUNK,
                           key_chunk(decide->arena, member.handle.id, i)));
    TRY(unclaimed_subtract(decide, &member));
    return changes_delete(&decide->changes, TABLE_MEMBER,
                          key_member(decide->arena, member.handle.id));
}

/* ---- claims ---- */

static enum pawl_error missing_reject(struct decide *decide, struct bytes namespace_name,
                                      const struct value_handle *handle)
{
    char id[MEMBER_ID_TEXT_BYTES];
    member_id_format(handle->id, id);
    return wf_reject(decide, PAWL_E_CHUNKS_MISSING,
                     REASON_WITH(decide->arena, CHUNKS_MISSING, named_string("id", id),
                                 named_text("namespace", namespace_name)),
                     "a large member of %u bytes is not completely stored in namespace '%.*s'; "
                     "nothing was changed; send the value again",
                     handle->size, (int)namespace_name.size, (const char *)namespace_name.data);
}

static enum pawl_error claim_add(struct decide *decide, struct bytes namespace_name,
                                 const struct value_handle *handle)
{
    struct large_member member;
    const enum pawl_error error = large_member_find(&decide->changes, handle->id, &member);
    if (error == PAWL_E_NOT_FOUND ||
        (error == PAWL_OK && !large_member_is_complete(&member) && !WF_MUTANT(CHUNKS_UNCHECKED)))
        return missing_reject(decide, namespace_name, handle);
    TRY(error);

    if (member.row.claim_count++ == 0) {
        TRY(unclaimed_subtract(decide, &member));
        TRY(changes_delete(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, member.row.timer_us, timer_owner(&member),
                                     REQUEST_TIMER_NUMBER)));
        member.row.timer_us = member.row.kept_until_us = 0;
    }
    return member_put(decide, &member);
}

/* The chunks go soon after the last claim, because an erasure must not wait for an hour. A client
 * that has just found them complete gets PAWL_E_CHUNKS_MISSING, and uploads them again. */
static enum pawl_error claim_remove(struct decide *decide, const uint8_t id[MEMBER_ID_BYTES])
{
    struct large_member member;
    const enum pawl_error error = large_member_find(&decide->changes, id, &member);
    TRY(error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error);
    assert(member.row.claim_count > 0);
    if (--member.row.claim_count > 0)
        return member_put(decide, &member);

    struct unclaimed_row unclaimed;
    const uint64_t now_us = decide->context->now_us;
    TRY(unclaimed_find(&decide->changes, member.row.namespace_name, &unclaimed));
    member.row.kept_until_us = unclaimed.release_us > now_us ? unclaimed.release_us : now_us;
    unclaimed.release_us =
        member.row.kept_until_us + (uint64_t)member.row.chunk_count * RELEASE_US_PER_CHUNK;
    unclaimed.bytes += member.handle.size;
    TRY(unclaimed_put(decide, &member, &unclaimed));
    TRY(timer_set(decide, &member));
    return member_put(decide, &member);
}

/* ---- values ---- */

/* Who brings a value, or keeps it. */
struct claimant {
    struct bytes namespace_name;
    struct id128 id; /* of a run; may be none */
    struct run_row *header;
};

typedef enum pawl_error (*handle_visitor)(struct decide *decide, const struct claimant *claimant,
                                          const struct value_handle *handle);

static enum pawl_error handles_visit(struct decide *decide, const struct claimant *claimant,
                                     struct bytes value, handle_visitor visit)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_handle handle;
    enum pawl_error result = PAWL_OK;
    while (handle_next(&cursor, &handle)) {
        const enum pawl_error error = visit(decide, claimant, &handle);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else if (error != PAWL_OK)
            return result != PAWL_OK ? result : error;
    }
    return result;
}

static enum pawl_error holder_find(struct decide *decide, struct id128 run,
                                   const struct value_handle *handle)
{
    struct bytes nothing;
    return changes_get(&decide->changes, TABLE_HOLDER, key_holder(decide->arena, run, handle->id),
                       &nothing);
}

/* A missing member passes, so that a repeated request gets its stored answer, and a value over a
 * quota its own rejection. The claim then finds that it is missing. */
static enum pawl_error handle_permit(struct decide *decide, const struct claimant *claimant,
                                     const struct value_handle *handle)
{
    struct large_member member;
    enum pawl_error error = large_member_find(&decide->changes, handle->id, &member);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    if (member.handle.kind != handle->kind || member.handle.length != handle->length ||
        member.handle.size != handle->size)
        return missing_reject(decide, claimant->namespace_name, handle);
    if (bytes_equal(member.row.namespace_name, claimant->namespace_name))
        return PAWL_OK;

    error = holder_find(decide, claimant->id, handle);
    return error == PAWL_E_NOT_FOUND ? missing_reject(decide, claimant->namespace_name, handle)
                                     : error;
}

enum pawl_error wf_members_permit(struct decide *decide, struct bytes namespace_name,
                                  struct id128 run, struct bytes value)
{
    if (value.size < HANDLE_BYTES || decide->context->by == nullptr)
        return PAWL_OK;

    const struct claimant claimant = {.namespace_name = namespace_name, .id = run};
    return handles_visit(decide, &claimant, value, handle_permit);
}

enum pawl_error wf_members_permit_repair(struct decide *decide, struct bytes namespace_name,
                                         struct id128 run, const struct msg_control *control)
{
    TRY(wf_members_permit(decide, namespace_name, run, control->input));
    TRY(wf_members_permit(decide, namespace_name, run, control->output));
    return wf_members_permit(decide, namespace_name, run, control->variables);
}

static enum pawl_error handle_hold(struct decide *decide, const struct claimant *claimant,
                                   const struct value_handle *handle)
{
    const enum pawl_error error = claimant->header->member_bytes == 0
                                      ? PAWL_E_NOT_FOUND
                                      : holder_find(decide, claimant->id, handle);
    if (error != PAWL_E_NOT_FOUND)
        return error;

    TRY(claim_add(decide, claimant->namespace_name, handle));
    claimant->header->member_bytes += handle->size;
    return changes_put_new(&decide->changes, TABLE_HOLDER,
                           key_holder(decide->arena, claimant->id, handle->id),
                           bytes_of(nullptr, 0));
}

enum pawl_error wf_members_hold(struct decide *decide, struct run *run, struct bytes value)
{
    if (value.size < HANDLE_BYTES || value.data == nullptr)
        return PAWL_OK;

    const struct claimant claimant = {run->row.namespace_name, run->id, &run->row};
    return handles_visit(decide, &claimant, value, handle_hold);
}

enum pawl_error wf_holder_delete(struct decide *decide, struct bytes key)
{
    struct bytes nothing;
    if (key.size != HOLDER_KEY_BYTES)
        return PAWL_E_CORRUPT;

    const enum pawl_error error = changes_get(&decide->changes, TABLE_HOLDER, key, &nothing);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (!WF_MUTANT(CLAIM_KEPT))
        TRY(claim_remove(decide, key.data + sizeof(struct id128)));
    return changes_delete(&decide->changes, TABLE_HOLDER, key);
}

static enum pawl_error handle_pin(struct decide *decide, const struct claimant *claimant,
                                  const struct value_handle *handle)
{
    return claim_add(decide, claimant->namespace_name, handle);
}

enum pawl_error wf_members_pin(struct decide *decide, struct bytes namespace_name,
                               struct bytes value)
{
    const struct claimant claimant = {.namespace_name = namespace_name};
    return handles_visit(decide, &claimant, value, handle_pin);
}

static enum pawl_error handle_unpin(struct decide *decide, const struct claimant *,
                                    const struct value_handle *handle)
{
    return claim_remove(decide, handle->id);
}

enum pawl_error wf_members_unpin(struct decide *decide, struct bytes value)
{
    return handles_visit(decide, nullptr, value, handle_unpin);
}
