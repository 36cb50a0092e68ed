#include "proto/large/parcel.h"

#include <stdatomic.h>
#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/large/summary.h"
#include "proto/reasons/excess.h"

/* ---- parcels ---- */

static void member_release(struct parcel_member *member)
{
    if (atomic_fetch_sub(&member->reference_count, 1) == 1)
        free(member);
}

void parcel_done(struct parcel *parcel)
{
    if (parcel->members == NULL)
        return;
    for (size_t i = 0; i < parcel->count; i++)
        member_release(parcel->members[i]);
    free(parcel->members);
    *parcel = (struct parcel){0};
}

static struct parcel_member *parcel_find(const struct parcel *parcel,
                                         const struct value_handle *handle)
{
    for (size_t i = 0; parcel != NULL && i < parcel->count; i++)
        if (memcmp(parcel->members[i]->handle.id, handle->id, MEMBER_ID_BYTES) == 0)
            return parcel->members[i];
    return NULL;
}

static bool parcel_add(struct parcel *parcel, struct parcel_member *member)
{
    if (parcel_find(parcel, &member->handle) != NULL)
        return true;
    if (!ARRAY_RESERVE(&parcel->members, &parcel->capacity, parcel->count + 1))
        return false;

    atomic_fetch_add(&member->reference_count, 1);
    parcel->members[parcel->count++] = member;
    return true;
}

bool parcel_share(struct parcel *parcel, const struct parcel *from)
{
    for (size_t i = 0; i < from->count; i++)
        if (!parcel_add(parcel, from->members[i]))
            return false;
    return true;
}

size_t parcel_bytes(const struct parcel *parcel)
{
    size_t bytes = 0;
    for (size_t i = 0; i < parcel->count; i++)
        bytes += parcel->members[i]->value.size;
    return bytes;
}

static struct parcel_member *member_new(struct bytes namespace_name, struct bytes value)
{
    struct parcel_member *member = malloc(sizeof *member + value.size + namespace_name.size);
    if (member == NULL)
        return NULL;

    atomic_init(&member->reference_count, 1);
    member->value = bytes_of(memcpy(member->content, value.data, value.size), value.size);
    member->namespace_name = bytes_of(member->content + value.size, namespace_name.size);
    if (namespace_name.size > 0)
        memcpy(member->content + value.size, namespace_name.data, namespace_name.size);
    member->digests =
        member_describe(namespace_name, member->value, member->digest_room, &member->handle);
    return member;
}

/* ---- shrinking ---- */

void lifting_done(struct lifting *lifting)
{
    parcel_done(&lifting->parcel);
    arena_done(&lifting->arena);
}

/* Copies a value while parts of it are replaced, in their order. */
struct rewrite {
    const uint8_t *copied;
    struct buffer out;
};

static void rewrite_skip(struct rewrite *rewrite, struct bytes part)
{
    buffer_append(&rewrite->out, rewrite->copied, (size_t)(part.data - rewrite->copied));
    rewrite->copied = part.data + part.size;
}

static struct bytes rewrite_end(struct rewrite *rewrite, struct bytes whole)
{
    rewrite_skip(rewrite, bytes_of(whole.data + whole.size, 0));
    return buffer_bytes(&rewrite->out);
}

/* Frees the rewrite. */
static enum pawl_error rewrite_keep(struct rewrite *rewrite, struct bytes result,
                                    struct arena *arena, struct bytes *value_out,
                                    struct pawl_diag *diag)
{
    const struct bytes kept =
        rewrite->out.is_failed ? bytes_of(NULL, 0) : arena_copy(arena, result);
    buffer_done(&rewrite->out);
    if (kept.data == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a large value");
    *value_out = kept;
    return PAWL_OK;
}

static void members_lift(struct lifting *lifting, struct bytes value, size_t kept_bytes,
                         struct rewrite *rewrite)
{
    struct lift_choice choice;
    lift_choose(value, kept_bytes, &choice);
    for (size_t i = 0; i < choice.count && !rewrite->out.is_failed; i++) {
        struct parcel_member *member = member_new(lifting->namespace_name, choice.members[i]);
        if (member == NULL) {
            rewrite->out.is_failed = true;
            return;
        }

        rewrite->out.is_failed |= !parcel_add(&lifting->parcel, member);
        rewrite_skip(rewrite, choice.members[i]);
        summary_pack(&rewrite->out, &member->handle);
        member_release(member);
    }
}

static enum pawl_error large_value_check(struct bytes value, struct pawl_diag *diag)
{
    if (value.size > LARGE_VALUE_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the value has %zu bytes, and the limit is %zu MiB; pass it as a file",
                         value.size, LARGE_VALUE_BYTES_MAX >> 20);
    return value_check(value, &value_limits_large, diag);
}

static enum pawl_error checked_shrink(struct lifting *lifting, struct bytes *value,
                                      struct pawl_diag *diag)
{
    if (value->size <= VALUE_BYTES_MAX)
        return PAWL_OK;

    struct rewrite rewrite = {.copied = value->data};
    members_lift(lifting, *value, LIFT_KEPT_BYTES, &rewrite);
    return rewrite_keep(&rewrite, rewrite_end(&rewrite, *value), &lifting->arena, value, diag);
}

enum pawl_error lifting_shrink(struct lifting *lifting, struct bytes *value, struct pawl_diag *diag)
{
    TRY(large_value_check(*value, diag));
    return checked_shrink(lifting, value, diag);
}

/* Returns the value of a command that can be large, or no bytes. */
static struct bytes command_payload(struct bytes event)
{
    const char *key = command_payload_key(value_map_string(event, BYTES_LITERAL("command")));
    return key != NULL ? value_map_part(event, bytes_string(key)) : bytes_of(NULL, 0);
}

/* Shrinks each payload of more than `bytes_max`. One that is invalid is left to turn_admit. */
static struct bytes payloads_lift(struct lifting *lifting, struct bytes turn, size_t bytes_max,
                                  struct rewrite *rewrite)
{
    *rewrite = (struct rewrite){.copied = turn.data, .out.limit = LARGE_BUFFER_BYTES_MAX};
    struct value_cursor cursor = value_cursor_of(value_map_part(turn, BYTES_LITERAL("events")));
    struct value_head events;
    if (value_next(&cursor, &events) != PAWL_OK || events.kind != VALUE_ARRAY)
        events.count = 0;

    struct bytes event;
    for (uint32_t i = 0; i < events.count && value_take(&cursor, &event) == PAWL_OK; i++) {
        const struct bytes payload = command_payload(event);
        if (payload.size > bytes_max && value_check(payload, &value_limits_large, NULL) == PAWL_OK)
            members_lift(lifting, payload, bytes_max / (VALUE_BYTES_MAX / LIFT_KEPT_BYTES),
                         rewrite);
    }
    return rewrite_end(rewrite, turn);
}

/* The part of a payload that is left must not become a member with the summaries in it. So the
 * second try starts from the original. */
enum pawl_error lifting_shrink_turn(struct lifting *lifting, struct bytes *turn,
                                    struct pawl_diag *diag)
{
    enum { CROWDED_BYTES_MAX = 16 << 10 };
    if (turn->size <= VALUE_BYTES_MAX) {
        *turn = turn_admit(*turn, &lifting->arena);
        return PAWL_OK;
    }

    struct rewrite rewrite;
    const size_t earlier_count = lifting->parcel.count;
    struct bytes shrunk = payloads_lift(lifting, *turn, VALUE_BYTES_MAX, &rewrite);
    if (shrunk.size > VALUE_BYTES_MAX) {
        while (lifting->parcel.count > earlier_count)
            member_release(lifting->parcel.members[--lifting->parcel.count]);
        buffer_done(&rewrite.out);
        shrunk = payloads_lift(lifting, *turn, CROWDED_BYTES_MAX, &rewrite);
    }
    return rewrite_keep(&rewrite, turn_admit(shrunk, &lifting->arena), &lifting->arena, turn, diag);
}

/* ---- sealing ---- */

enum pawl_error lifting_seal(struct lifting *lifting, struct bytes *value, struct pawl_diag *diag)
{
    if (lifting->parcel.count == 0 && (lifting->relayed == NULL || lifting->relayed->count == 0))
        return PAWL_OK;

    struct rewrite rewrite = {.copied = value->data};
    struct value_cursor cursor = value_cursor_of(*value);
    struct value_handle handle;
    for (struct bytes summary; summary_next(&cursor, &summary, &handle);) {
        struct parcel_member *member = parcel_find(&lifting->parcel, &handle);
        if (member == NULL && (member = parcel_find(lifting->relayed, &handle)) == NULL)
            continue;

        rewrite.out.is_failed |= !parcel_add(&lifting->parcel, member);
        rewrite_skip(&rewrite, summary);
        pack_handle(&rewrite.out, &member->handle);
    }
    if (rewrite.copied == value->data)
        return PAWL_OK;
    return rewrite_keep(&rewrite, rewrite_end(&rewrite, *value), &lifting->arena, value, diag);
}

enum pawl_error lifting_take(struct lifting *lifting, struct bytes *value, struct pawl_diag *diag)
{
    TRY(lifting_shrink(lifting, value, diag));
    return lifting_seal(lifting, value, diag);
}

enum pawl_error lifting_take_parsed(struct lifting *lifting, struct bytes *value,
                                    struct pawl_diag *diag)
{
    TRY(checked_shrink(lifting, value, diag));
    TRY(lifting_seal(lifting, value, diag));

    struct value_cursor cursor = value_cursor_of(*value);
    struct value_handle handle;
    if (!summary_next(&cursor, &(struct bytes){}, &handle))
        return PAWL_OK;
    char id[MEMBER_ID_TEXT_BYTES];
    member_id_format(handle.id, id);
    return diag_fail(diag, PAWL_E_INVALID,
                     "the value contains the summary of a large value instead of its data; nothing "
                     "was changed; download %s, and replace the object that has \"$large\" with it",
                     id);
}

enum pawl_error lifting_take_given(struct lifting *lifting, struct bytes *value,
                                   struct pawl_diag *diag)
{
    if (value->size == 0)
        return PAWL_OK;
    TRY(large_value_check(*value, diag));
    return lifting_take_parsed(lifting, value, diag);
}
