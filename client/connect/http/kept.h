/* What others have said and will be asked for again: tokens of authorities, descriptions of
 * services. */
#ifndef PAWL_CONNECT_KEPT_H
#define PAWL_CONNECT_KEPT_H

#include "client/connect/call/call.h"

/* A copy in the call's arena, as a text too; data NULL: there is none that is good. question: all
 * by which one answer differs from another. */
struct bytes kept_get(struct call *call, struct bytes question);
/* Keep one for a time; without memory it is asked for again. */
void kept_put(struct connector *connector, struct bytes question, struct bytes answer,
              uint64_t life_ms);
/* It is no good. True: it had been used before. */
bool kept_drop(struct connector *connector, struct bytes answer);
void kept_free(struct connector *connector);

#endif
