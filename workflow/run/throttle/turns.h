/* Which steps of a type that has limits leave now, and from which queues.
 *
 * 1. As many queues are looked at as steps can leave, those whose turn it is: no other could have
 * one, for serving a queue only moves it back.
 * 2. Picking changes nothing but what is loaded here. It begins anew each time, and fewer steps are
 * the first ones of more.
 */
#ifndef PAWL_WORKFLOW_RUN_TURNS_H
#define PAWL_WORKFLOW_RUN_TURNS_H

#include "workflow/run/throttle/queue.h"

struct turns {
    struct queues *queues;
    struct gate_lane whole; /* as it was loaded */
    struct turn *lanes;
    size_t lane_count, picked;
    bool are_more;    /* queues whose turn comes after those */
    bool are_others;  /* queues from which nothing can leave now */
    uint64_t next_us; /* when that changes for the first of them; 0: no time changes it */
};

/* What leaves. */
struct pick {
    struct bytes step; /* key of its row in TABLE_READY */
    struct queued queued;
};

/* Queues that could not go on are looked at again, since the limits are others now. are_any_out:
 * there were some, and nothing else can be decided with it. */
MUST_USE enum pawl_error wf_turns_review(struct decide *decide, struct queues *queues,
                                         bool *are_any_out);
/* room: how many steps could leave, if no gate held them. */
MUST_USE enum pawl_error wf_turns_load(struct decide *decide, struct queues *queues, size_t room,
                                       struct turns *turns_out);
/* At most room; picks has so many slots. */
size_t wf_turns_pick(struct turns *turns, uint64_t now_us, size_t room, struct pick *picks);
/* What was picked last has left: the queues are written, and the decision says whether more may
 * leave, and when. */
MUST_USE enum pawl_error wf_turns_end(struct decide *decide, struct turns *turns);

#endif
