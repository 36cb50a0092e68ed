#include "tests/workflow/ledger/effects.h"

bool effect_is_result_of(const struct msg_handout *handout)
{
    return bytes_equal(handout->type, BYTES_LITERAL(EFFECT_APPLY)) &&
           (value_map_part(handout->input, BYTES_LITERAL("item")).size > 0 ||
            value_map_part(handout->input, BYTES_LITERAL("work")).size > 0);
}

void effect_result_pack(struct buffer *out, struct bytes idempotency_key)
{
    pack_map(out, 1);
    pack_pair_string(out, "effect", idempotency_key);
}
