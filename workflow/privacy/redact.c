#include "workflow/privacy/redact.h"

#include <assert.h>

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

/* With these fields, scalars and arrays stay, and a map becomes empty. */
static const struct allowed scalars = {.shown = NULL};

static void mask_pack(const struct allowed *fields, struct bytes map, struct buffer *out)
{
    const struct bytes label = fields->label != NULL
                                   ? value_map_string(map, bytes_string(fields->label))
                                   : bytes_of(NULL, 0);
    const struct bytes mask = bytes_string(label.size > 0 ? " " HIDDEN_TEXT : HIDDEN_TEXT);
    pack_string_head(out, (uint32_t)(label.size + mask.size));
    buffer_append(out, label.data, label.size);
    buffer_append(out, mask.data, mask.size);
}

/* Returns false, and appends nothing, if the fields do not list the pair. */
static bool pair_copy(const struct allowed *fields, struct bytes map, const struct node_pair *pair,
                      struct buffer *out)
{
    if (allowed_names_have(fields->masked, pair->key)) {
        pack_string(out, pair->key);
        if (value_kind_of(pair->value) == VALUE_NULL)
            pack_null(out);
        else
            mask_pack(fields, map, out);
        return true;
    }

    const struct allowed *inner = allowed_names_have(fields->shown, pair->key) ? &scalars : NULL;
    for (size_t i = 0; inner == NULL && i < ALLOWED_NESTED_MAX; i++)
        if (allowed_names_have(fields->nested[i].names, pair->key))
            inner = fields->nested[i].fields;
    if (inner == NULL)
        return false;

    pack_string(out, pair->key);
    redact_value(inner, pair->value, out);
    return true;
}

static void map_copy(const struct allowed *fields, struct bytes map, struct buffer *out)
{
    const struct allowed *further = fields->further != NULL ? fields->further(map) : NULL;
    const struct counted copy = counted_map(out);
    struct node_pairs pairs = node_pairs_of(map);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (further == NULL || !pair_copy(further, map, &pair, out))
            (void)pair_copy(fields, map, &pair, out);
    counted_close(copy);
}

void redact_value(const struct allowed *fields, struct bytes value, struct buffer *out)
{
    assert(fields != NULL && value.size > 0);
    const enum value_kind kind = value_kind_of(value);
    if (fields == &allowed_everything) {
        pack_value(out, value);
    } else if (kind == VALUE_MAP) {
        map_copy(fields, value, out);
    } else if (kind == VALUE_ARRAY) {
        struct node_elements elements = node_elements_of(value);
        pack_array(out, elements.left);
        for (struct bytes element; node_element_next(&elements, &element);)
            redact_value(fields, element, out);
    } else {
        pack_value(out, fields == &scalars ? value : value_null);
    }
}

/* An error without a reason is about the request or the cluster, unless a run has raised it. */
static bool may_quote_payload(const struct msg_response *response)
{
    if (response->error == PAWL_E_EXPRESSION || response->error == PAWL_E_WORKFLOW_FAILED ||
        response->error == PAWL_E_INCIDENT_OPEN)
        return true;
    return response->reason.size > 0 && !allowed_message(response->reason);
}

static struct bytes message_replace(struct bytes reason, struct buffer *space)
{
    static const char before[] = "the request was rejected";
    static const char after[] =
        "; nothing was changed; the full message can quote payloads, and needs the permission read";
    const size_t begin = space->size;
    buffer_append(space, before, strlen(before));
    if (reason.size > 0) {
        buffer_append(space, ": ", 2);
        buffer_append(space, reason.data, reason.size);
    }
    buffer_append(space, after, strlen(after));
    return space->is_failed ? bytes_of(NULL, 0)
                            : bytes_of(space->data + begin, space->size - begin);
}

bool redact_response(enum request_kind kind, bool uses_stored_input, struct msg_response *response,
                     struct buffer *space)
{
    assert(space->size == 0);
    const struct allowed *fields =
        response->error == PAWL_OK ? allowed_answer(kind) : &allowed_error_answer;
    if (fields != NULL && response->answer.size > 0)
        redact_value(fields, response->answer, space);
    const size_t answer_bytes = space->size;

    const bool is_input_rejected =
        uses_stored_input && response->error == PAWL_E_INVALID && response->reason.size == 0;
    if (is_input_rejected || may_quote_payload(response)) {
        if (response->values.size > 0)
            redact_value(&allowed_reason_values, response->values, space);
        const size_t values_bytes = space->size - answer_bytes;
        response->detail = message_replace(response->reason, space);
        if (space->is_failed)
            return false;
        response->values = bytes_of(space->data + answer_bytes, values_bytes);
    }

    response->answer = bytes_of(space->data, answer_bytes);
    return !space->is_failed;
}

enum pawl_error redact_check_read(enum request_kind kind, struct bytes body, struct arena *arena,
                                  struct pawl_diag *diag)
{
    if (kind == REQUEST_EVALUATE) {
        struct msg_batch batch;
        TRY(codec_decode(&schema_batch, body, arena, &batch, diag));
        return allowed_search(batch.query, diag);
    }
    if (kind == REQUEST_FOLLOW) {
        struct msg_target target;
        TRY(codec_decode(&schema_target, body, arena, &target, diag));
        if (target.omissions != 0)
            return diag_fail(diag, PAWL_E_FORBIDDEN,
                             "following a workflow for someone else needs the permission read");
    }
    if (kind != REQUEST_LIST && kind != REQUEST_FIND && kind != REQUEST_QUOTAS)
        return PAWL_OK;

    struct msg_list list;
    TRY(codec_decode(&schema_list, body, arena, &list, diag));

    /* A sweep that got no mentions would delete files that are in use. */
    if (kind == REQUEST_QUOTAS && list.has_details)
        return diag_fail(diag, PAWL_E_FORBIDDEN,
                         "listing the files that events mention needs the permission read");
    return allowed_search(list.query, diag);
}
