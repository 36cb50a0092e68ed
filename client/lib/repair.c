#include "client/lib/repair.h"

#include "client/lib/options.h"
#include "proto/text/json.h"

static enum pawl_error new_id_check(struct bytes id, struct pawl_diag *diag)
{
    char text[NAME_BYTES_MAX + 1] = "";
    if (id.size > 0 && id.size < sizeof text) /* the encoder rejects a longer one */
        memcpy(text, id.data, id.size);
    return text_edges_check(text, "the new workflow id", diag);
}

enum pawl_error repair_complete(struct msg_control *message, enum repair_scope scope,
                                const char *options_json, struct buffer *storage,
                                struct pawl_diag *diag)
{
    /* The usual limits apply to each option, not to all of them together. */
    static const struct value_limits limits = {
        .bytes_max = FRAME_BYTES_MAX, .depth_max = VALUE_DEPTH_MAX + 1, .nodes_max = UINT32_MAX};
    if (options_json != NULL) {
        TRY(json_read(bytes_string(options_json), &limits, storage, diag));
        TRY(repair_options_set(message, buffer_bytes(storage), diag));
    }
    TRY(new_id_check(message->new_id, diag));

    /* The leader checks a batch, and gives its rejection a reason. */
    if (scope == REPAIR_OF_RUN && repair_option_misplaced(message, scope, diag) != NULL)
        return PAWL_E_INVALID;
    if (scope == REPAIR_OF_BATCH && message->is_dry_run) /* which every leader would ignore */
        return diag_fail(diag, PAWL_E_INVALID, "a batch has no dry run; evaluate it instead");

    const uint32_t level = repair_options_level(message, scope);
    message->required_level = level >= REPAIR_LEVEL_VERSIONED ? level : 0;
    message->lists_children = message->act == CONTROL_DELETE;
    if (message->signals.size > 0)
        message->act = CONTROL_SKIP_SIGNALS;
    return PAWL_OK;
}
