/* What others have said and will be asked for again: tokens of authorities, descriptions of
 * services. */
#ifndef PAWL_CONNECT_KEPT_H
#define PAWL_CONNECT_KEPT_H

#include "programs/connect/call/call.h"

#define KEPT_PERMANENTLY UINT64_MAX

struct kept_lock {
    struct kept_lock *next;
    struct bytes question;
};

/* A copy in the call's arena, as a text too; data NULL: there is none that is good. question: all
 * by which one answer differs from another. */
struct bytes kept_get(struct call *call, struct bytes question);
/* Keep one for a time; without memory it is asked for again. An entry whose life is
 * KEPT_PERMANENTLY is not evicted for entries that expire. */
void kept_put(struct connector *connector, struct bytes question, struct bytes answer,
              uint64_t life_ms);
/* Removes every entry with this answer. */
void kept_drop(struct connector *connector, struct bytes answer);
void kept_free(struct connector *connector);

/* Waits until no other call holds the lock for `question`, so that one call at a time fetches the
 * answer. `lock` and `question` are borrowed until kept_unlock. Returns PAWL_E_CANCELLED, without
 * the lock, if the step is cancelled first. */
MUST_USE enum pawl_error kept_lock(struct call *call, struct bytes question,
                                   struct kept_lock *lock);
void kept_unlock(struct connector *connector, struct kept_lock *lock);

#endif
