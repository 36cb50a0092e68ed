#include "programs/gateway/workers/omitted_input.h"

#include <sodium.h>

#include "programs/gateway/base/config.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/members.h"
#include "proto/text/base64.h"
#include "proto/value/counted.h"
#include "proto/value/handle.h"

static void step_pack(struct bytes step, struct buffer *out)
{
    if (!value_has_handle(step)) {
        pack_value(out, step);
        return;
    }

    struct members at = members_of(step);
    const struct counted members = counted_map(out);
    while (members_next(&at)) {
        if (!text_is(at.key, "input")) {
            pack_string(out, at.key);
            pack_value(out, at.value);
            continue;
        }
        pack_text(out, "inputOmitted");
        pack_bool(out, true);
        pack_text(out, "inputReference");
        base64_pack(at.value, out);
    }
    counted_close(members);
}

void inputs_omit(struct bytes answer, struct buffer *out)
{
    struct members at = members_of(answer);
    pack_map(out, at.count);
    while (members_next(&at)) {
        pack_string(out, at.key);
        if (!text_is(at.key, "steps")) {
            pack_value(out, at.value);
            continue;
        }

        struct members steps = members_of(at.value);
        pack_array(out, steps.count);
        while (members_next(&steps))
            step_pack(steps.value, out);
    }
}

enum pawl_error input_reference_read(struct bytes reference, struct buffer *input_out,
                                     struct pawl_diag *diag)
{
    static const struct value_limits limits = {
        .bytes_max = BODY_BYTES_MAX, .depth_max = BODY_DEPTH_MAX, .nodes_max = UINT32_MAX};
    uint8_t *room = buffer_extend(input_out, reference.size + 1);
    if (room == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the reference");

    if (sodium_base642bin(room, reference.size, (const char *)reference.data, reference.size, NULL,
                          &input_out->size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0 ||
        value_check_stored(buffer_bytes(input_out), &limits, NULL) != PAWL_OK ||
        !value_has_handle(buffer_bytes(input_out)))
        return diag_fail(diag, PAWL_E_INVALID,
                         "'reference' is not valid; send the step's inputReference unchanged");
    return PAWL_OK;
}
