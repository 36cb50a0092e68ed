#include "programs/connect/call/effect.h"

#include <assert.h>

void effect_send(struct effect *effect)
{
    effect->earlier = effect_total(effect);
    effect->latest = PAWL_EFFECT_UNKNOWN;
}

void effect_answer(struct effect *effect, enum pawl_effect answered)
{
    assert(answered != PAWL_EFFECT_UNSTATED);

    effect->latest = answered;
}

enum pawl_effect effect_total(const struct effect *effect)
{
    if (effect->latest == PAWL_EFFECT_DONE || effect->earlier == PAWL_EFFECT_DONE)
        return PAWL_EFFECT_DONE;
    if (effect->latest == PAWL_EFFECT_UNKNOWN || effect->earlier == PAWL_EFFECT_UNKNOWN)
        return PAWL_EFFECT_UNKNOWN;
    return PAWL_EFFECT_NONE;
}
