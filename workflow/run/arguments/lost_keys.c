#include "workflow/run/arguments/lost_keys.h"

#include "proto/reasons/argument_notes.h"
#include "proto/value/counted.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/arguments/rendering.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/events/topics.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/warnings/warning.h"

static bool is_business_key(const struct flaw *flaw)
{
    return bytes_equal(flaw->name, BYTES_LITERAL(BUSINESS_KEY));
}

/* Returns the scheme and the host of `call: http`. The type of any other step names its service. */
static struct bytes origin_of(struct bytes arguments)
{
    struct bytes endpoint = value_map_part(arguments, BYTES_LITERAL("endpoint")), uri = {NULL, 0};
    if (value_kind_of(endpoint) == VALUE_MAP)
        endpoint = value_map_part(endpoint, BYTES_LITERAL("uri"));
    if (!value_string(endpoint, &uri)) /* it has secrets, or is that of an OpenAPI document */
        return endpoint.size > 0 ? endpoint : value_map_part(arguments, BYTES_LITERAL("document"));

    size_t size = 0;
    for (size_t slash_count = 0; size < uri.size && slash_count < 3; size++)
        slash_count += uri.data[size] == '/';
    return bytes_of(uri.data, size);
}

enum claim_scope { SCOPE_RUN = 2, SCOPE_SIBLINGS = 4 }; /* the numbers are part of stored keys */

/* The row is in TABLE_TAKEN, which is deleted with its run. That of siblings is their parent's. */
static struct bytes row_key(struct decide *decide, const struct run *run, enum claim_scope scope,
                            const struct step_row *step, struct bytes arguments,
                            const struct flaw *flaw)
{
    const struct bytes text = wf_key_value(arguments, flaw);

    /* A SQL compensation must repeat the business key of its step. */
    uint64_t sum[2] = {is_business_key(flaw) && step->is_undo, scope};
    for (size_t i = 0; i < 2; i++)
        sum[i] = wf_sum(
            wf_sum(wf_sum(wf_sum(sum[i], step->type), origin_of(arguments)), flaw->name), text);
    return key_taken(decide->arena, scope == SCOPE_RUN ? run->id : run->row.parent.run, sum);
}

static enum pawl_error nothing_get(void *self, enum row_table table, struct bytes key,
                                   struct bytes *value_out)
{
    (void)self, (void)table, (void)key, (void)value_out;
    return PAWL_E_NOT_FOUND;
}

static enum pawl_error owner_get(struct decide *decide, const struct run *run, struct bytes key,
                                 struct bytes *owner_out)
{
    /* A new run has no stored rows, and may get another ID if the decision waits for one. */
    static const struct view nothing = {.get = nothing_get};
    struct changes rows = decide->changes;
    if (run->is_new || run->reliving != NULL)
        rows.view = &nothing;

    const enum pawl_error error = changes_get(&rows, TABLE_TAKEN, key, owner_out);
    struct row near;
    if (error == PAWL_E_NOT_LOADED) /* loads its neighbours too, for the other items */
        TRY(wf_first_row(decide, TABLE_TAKEN, id128_bytes(&run->id), key, &near));
    return error;
}

/* The row holds a sum of pawl's own key of the first step, which its retries share. */
static enum pawl_error key_claim(struct decide *decide, const struct run *run,
                                 const struct step_row *step, struct bytes key, bool *is_shared_out)
{
    struct bytes identity, owner;
    uint8_t *sum = arena_alloc(decide->arena, sizeof(uint64_t));
    TRY(wf_idempotency_key(decide->arena, run->id, step, &identity));
    le64_put(sum, wf_sum(0, identity));

    const struct bytes own = bytes_of(sum, sizeof(uint64_t));
    const enum pawl_error error = owner_get(decide, run, key, &owner);
    *is_shared_out = error == PAWL_OK && !bytes_equal(owner, own);
    return error == PAWL_E_NOT_FOUND ? changes_put(&decide->changes, TABLE_TAKEN, key, own) : error;
}

/* A run that has been deleted has the status 0. */
static enum pawl_error status_find(struct decide *decide, struct id128 run, uint8_t *status_out)
{
    struct ending ending;
    const enum pawl_error error = find_ending(&decide->changes, run, &ending);

    *status_out = error == PAWL_OK ? ending.status : 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The row holds a sum of the arguments, and the child that has sent them. A parent's retry starts
 * another child, which is right to repeat the key of one that has failed. */
static enum pawl_error sibling_claim(struct decide *decide, const struct run *run,
                                     struct bytes arguments, struct bytes key, bool *is_shared_out)
{
    enum { CHILD_AT = sizeof(uint64_t), ROW_BYTES = CHILD_AT + sizeof(struct id128) };
    uint8_t status;
    TRY(status_find(decide, run->row.parent.run, &status));
    if (status == 0 || !run_status_is_open(status)) /* its deletion could miss the row */
        return PAWL_OK;

    uint8_t *own = arena_alloc(decide->arena, ROW_BYTES);
    le64_put(own, wf_sum(0, arguments));
    memcpy(own + CHILD_AT, &run->id, sizeof run->id);

    struct bytes first;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TAKEN, key, &first);
    if (error == PAWL_E_NOT_FOUND)
        return changes_put(&decide->changes, TABLE_TAKEN, key, bytes_of(own, ROW_BYTES));
    TRY(error);
    if (first.size != ROW_BYTES)
        return PAWL_E_CORRUPT;

    struct id128 sibling;
    memcpy(&sibling, first.data + CHILD_AT, sizeof sibling);
    if (id128_equal(sibling, run->id))
        return PAWL_OK;
    TRY(status_find(decide, sibling, &status));
    if (status != 0 && status != RUN_COMPLETED && !run_status_is_open(status))
        return changes_put(&decide->changes, TABLE_TAKEN, key, bytes_of(own, ROW_BYTES));

    *is_shared_out = le64_get(first.data) != le64_get(own);
    return PAWL_OK;
}

static enum pawl_error sharing_find(struct decide *decide, const struct run *run,
                                    const struct step_row *step, struct bytes arguments,
                                    const struct flaw *flaw, bool *is_shared_out)
{
    TRY(key_claim(decide, run, step, row_key(decide, run, SCOPE_RUN, step, arguments, flaw),
                  is_shared_out));
    if (*is_shared_out || run->row.parent.step == 0 || run->reliving != NULL)
        return PAWL_OK;

    return sibling_claim(decide, run, arguments,
                         row_key(decide, run, SCOPE_SIBLINGS, step, arguments, flaw),
                         is_shared_out);
}

static enum pawl_error shared_pack(struct decide *decide, const struct run *run,
                                   const struct step_row *step, struct bytes arguments,
                                   struct list flaws, struct buffer *out)
{
    const struct flaw *flaw = flaws.elements;
    const size_t begin = out->size;
    pack_text(out, NOTE_SHARED_KEYS);
    const struct counted list = counted_array(out);

    for (size_t i = 0; i < flaws.count; i++) {
        bool is_lost = flaw[i].has_other_value && wf_key_value(arguments, &flaw[i]).size > 0;
        if (is_lost)
            TRY(sharing_find(decide, run, step, arguments, &flaw[i], &is_lost));
        if (!is_lost)
            continue;
        pack_string(out, flaw[i].name);
        pack_string(out, flaw[i].expression);
    }

    if (counted_close(list) == 0)
        out->size = begin;
    return PAWL_OK;
}

/* If both items have a missing value, the header is in NOTE_SHARED_KEYS instead. */
static enum pawl_error reuse_find(struct decide *decide, const struct run *run,
                                  const struct step_row *step, struct bytes arguments,
                                  struct bytes text, bool has_missing_value, bool *is_reused_out)
{
    enum { STEP_AT = 0, ARGUMENTS_AT = 8, MISSING_AT = 16, ROW_BYTES = 17 };
    *is_reused_out = false;
    if (run->reliving != NULL) /* a fork would write the rows of all items in one decision */
        return PAWL_OK;

    struct bytes identity, first;
    uint8_t *own = arena_alloc(decide->arena, ROW_BYTES);
    TRY(wf_idempotency_key(decide->arena, run->id, step, &identity));
    le64_put(own + STEP_AT, wf_sum(0, identity));
    le64_put(own + ARGUMENTS_AT, wf_sum(0, arguments));
    own[MISSING_AT] = has_missing_value;

    uint64_t sum[2] = {step->is_undo, 3};
    for (size_t i = 0; i < 2; i++)
        sum[i] = wf_sum(wf_sum(wf_sum(sum[i], step->pointer), origin_of(arguments)), text);
    const struct bytes key = key_taken(decide->arena, run->id, sum);
    const enum pawl_error error = owner_get(decide, run, key, &first);
    if (error == PAWL_E_NOT_FOUND)
        return changes_put(&decide->changes, TABLE_TAKEN, key, bytes_of(own, ROW_BYTES));
    TRY(error);

    *is_reused_out = first.size == ROW_BYTES &&
                     le64_get(first.data + STEP_AT) != le64_get(own + STEP_AT) &&
                     le64_get(first.data + ARGUMENTS_AT) != le64_get(own + ARGUMENTS_AT) &&
                     !(first.data[MISSING_AT] && has_missing_value);
    return PAWL_OK;
}

static bool has_flaw(struct list flaws, struct bytes header)
{
    const struct flaw *flaw = flaws.elements;

    for (size_t i = 0; i < flaws.count; i++)
        if (flaw[i].site == SITE_HEADER && bytes_equal(flaw[i].name, header))
            return true;
    return false;
}

enum pawl_error wf_lost_keys_find(struct decide *decide, struct run *run,
                                  struct computed_arguments computed, const struct step_row *step,
                                  struct buffer *out)
{
    struct node_pairs pairs =
        node_pairs_of(value_map_part(computed.value, BYTES_LITERAL("headers")));

    for (struct node_pair pair; step_is_request(step->type) && node_pair_next(&pairs, &pair);) {
        bool is_reused = false;
        if (header_is_idempotency_key(pair.key) && value_kind_of(pair.value) != VALUE_NULL)
            TRY(reuse_find(decide, run, step, computed.value, pair.value,
                           has_flaw(computed.flaws.list, pair.key), &is_reused));
        if (is_reused)
            TRY(wf_warn(
                decide, run, computed.task, ACCEPT_MISSING_VALUE,
                wf_text(decide,
                        "an earlier item had the same %.*s with other arguments, so the "
                        "service may have skipped this request; check the values in the key",
                        TEXT_OF(pair.key))));
    }
    return shared_pack(decide, run, step, computed.value, computed.flaws.list, out);
}
