/* The effect of one attempt of a step, over everything that the attempt has sent. No I/O.
 *
 * A transport calls effect_send before it passes on anything that can change the outside world.
 * The effect is unknown from then on, until effect_answer says more. A failure therefore has the
 * right effect wherever it arises, and the code that fails does not state one.
 */
#ifndef PAWL_CONNECT_EFFECT_H
#define PAWL_CONNECT_EFFECT_H

#include "client/pawl.h"

/* All zeros: nothing was sent. */
struct effect {
    enum pawl_effect latest;  /* of the latest transmission */
    enum pawl_effect earlier; /* the strongest of those before it */
};

void effect_send(struct effect *effect);
/* Sets the effect of the latest transmission. It says nothing about the earlier ones. */
void effect_answer(struct effect *effect, enum pawl_effect answered);
/* Returns none, unknown or done. */
enum pawl_effect effect_total(const struct effect *effect);

#endif
