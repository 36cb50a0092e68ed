/* CMD_CHUNK_PUT: stores the next chunk of a large member, and answers which one is missing.
 *
 * Any other chunk is ignored, so a repeated request is harmless and needs no record. */
#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/quota.h"

/* Each of these permissions has a request that can carry a handle. */
static enum pawl_error upload_permit(struct decide *decide, struct bytes namespace_name)
{
    static const enum verb verbs[] = {VERB_START, VERB_SERVE, VERB_SIGNAL, VERB_CONTROL,
                                      VERB_CALLBACK};
    const struct credential_row *by = decide->context->by;
    const struct bytes any = {};
    if (by == nullptr)
        return PAWL_OK;

    for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++)
        if (rights_allow(&by->rights, verbs[i], namespace_name, any))
            return PAWL_OK;
    return rights_refuse(by->name, VERB_START, namespace_name, any, &decide->decision->diag);
}

static enum pawl_error upload_check(struct decide *decide, struct bytes namespace_name,
                                    struct value_handle *handle_out)
{
    const struct msg_chunk_put *put = &decide->command->chunk_put;
    struct pawl_diag *diag = &decide->decision->diag;
    if (!utf8_is_name(namespace_name))
        return diag_fail(diag, PAWL_E_INVALID, "a name has at most %d bytes of text",
                         NAME_BYTES_MAX);
    TRY(upload_permit(decide, namespace_name));

    if (decide->context->level < LEVEL_LARGE_VALUES)
        return wf_reject(decide, PAWL_E_VERSION,
                         REASON_WITH(decide->arena, CLUSTER_VERSION_TOO_LOW,
                                     named_number("requiredVersion", LEVEL_LARGE_VALUES)),
                         "a value of more than %zu bytes needs cluster version %d; nothing was "
                         "stored; upgrade all nodes first",
                         VALUE_BYTES_MAX, LEVEL_LARGE_VALUES);

    if (!value_handle(put->handle, handle_out) ||
        !member_id_is_valid(namespace_name, handle_out, put->digests))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the handle does not follow from the digests and the namespace");
    if (put->data.size > 0 && put->index >= member_chunk_count(handle_out->size))
        return diag_fail(diag, PAWL_E_INVALID, "the member has no chunk %u", put->index);
    return PAWL_OK;
}

static enum pawl_error space_check(struct decide *decide)
{
    if (!decide->context->lacks_upload_space)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_DISK_FULL, REASON(NO_SPACE_FOR_LARGE_VALUES),
                     "a node has too little disk space left for a large value; nothing was "
                     "changed; free disk space, or delete workflows");
}

static enum pawl_error chunk_store(struct decide *decide, struct large_member *member)
{
    const struct msg_chunk_put *put = &decide->command->chunk_put;
    const size_t piece_bytes = member_piece_bytes(member->handle.size, put->index);
    uint8_t *piece = arena_room(decide->arena, piece_bytes);

    const enum pawl_error error =
        chunk_verify(put->data, put->digests, put->index, piece, piece_bytes);
    if (error == PAWL_E_INVALID)
        return diag_fail(&decide->decision->diag, error,
                         "chunk %u does not match its digest; it was not stored", put->index);
    TRY(error);

    member->row.chunk_count++;
    return changes_put_new(&decide->changes, TABLE_CHUNK,
                           key_chunk(decide->arena, member->handle.id, put->index), put->data);
}

static enum pawl_error answer_make(struct decide *decide, const struct large_member *member)
{
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 1);
    pack_pair_unsigned(decide->scratch, "next", member->row.chunk_count);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

enum pawl_error wf_chunk_put(struct decide *decide)
{
    const struct msg_chunk_put *put = &decide->command->chunk_put;
    const struct bytes namespace_name =
        put->namespace_name.size > 0 ? put->namespace_name : BYTES_LITERAL("default");
    struct value_handle handle;
    TRY(upload_check(decide, namespace_name, &handle));

    struct large_member member;
    const enum pawl_error error = large_member_find(&decide->changes, handle.id, &member);
    if (error == PAWL_E_NOT_FOUND) {
        member = (struct large_member){
            .handle = handle, .row = {.namespace_name = namespace_name, .handle = put->handle}};
        TRY(wf_quota_upload(decide, namespace_name, handle.size));
    } else {
        TRY(error);
    }
    if (!large_member_is_complete(&member))
        TRY(space_check(decide));

    if (put->data.size > 0 && put->index == member.row.chunk_count) {
        /* The renewal reads this row. Without it, the chunk would be verified twice. */
        TRY(unclaimed_find(&decide->changes, namespace_name, &(struct unclaimed_row){}));
        TRY(chunk_store(decide, &member));
    }
    if (member.row.chunk_count > 0 && member.row.claim_count == 0)
        TRY(wf_member_renew(decide, &member));
    return answer_make(decide, &member);
}
