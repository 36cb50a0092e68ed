/* Dispatch: which worker takes a step. Pure bookkeeping of sessions, the types they serve and their
 * credit.
 *
 * 1. A session has `credit` slots and `taken` of them in use; it takes a step only while taken <
 * credit.
 * 2. Picking is fair: the sessions of a type take turns. One that let a step go without a report is
 * asked last, until it reports one: it may hang, and others do not.
 * 3. Deterministic: the order of sessions is the order in which they were put.
 * 4. A type is plain when it is known to have no limits, and that no step with a priority waits:
 * a new step may then go to a session without a look at any row.
 * 5. So a run keeps its slot from step to step, but not for ever: when each slot of a session has
 * had some steps, the next one is for what waits. Of that, the type comes first whose turn it was
 * longest ago.
 * 6. The steps that a lost machine was assigned end in doubt. A session that has taken a few steps
 * since it was last heard is therefore asked after the others, and again later each time that their
 * number doubles. This only orders the sessions, so no free slot stays unused.
 * 7. A session's runtime is unknown until a function fails on it after a change of runtime. Workers
 * cannot announce it, because older gateways reject a poll with further members.
 * 8. A step with a large value goes only to a session that takes large values. While none of those
 * has credit, the step is set aside, so that it does not block the queue of its type.
 *
 * What is called a type here is a step type of one namespace, under one name: step_type_name. So no
 * worker ever sees the steps of another namespace.
 */
#ifndef PAWL_WORKFLOW_RUN_DISPATCH_H
#define PAWL_WORKFLOW_RUN_DISPATCH_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

enum { STEP_TYPE_NAME_BYTES_MAX = 2 * NAME_BYTES_MAX + 1 };
enum { RUNTIME_BYTES_MAX = 32 }; /* of a name such as "Python 3.15" */

/* "namespace NUL type" in room. Both are names of at most NAME_BYTES_MAX. */
struct bytes step_type_name(struct bytes namespace_name, struct bytes type,
                            uint8_t room[STEP_TYPE_NAME_BYTES_MAX]);
struct dispatch;

struct share_holder;

struct dispatch *dispatch_new(void); /* NULL: no memory */
void dispatch_free(struct dispatch *dispatch);
/* Forget all sessions. */
void dispatch_clear(struct dispatch *dispatch);

/* Add a session or change what it offers; `taken` stays. types are copied. PAWL_E_NO_MEMORY,
 * PAWL_E_LIMIT; PAWL_E_INVALID: a name of no bytes, or of more than STEP_TYPE_NAME_BYTES_MAX. */
MUST_USE enum pawl_error dispatch_session_put(struct dispatch *dispatch, struct id128 session,
                                              const struct bytes *types, size_t type_count,
                                              uint32_t credit);
/* The same, but the types that no session serves yet are claimed from the holder's share of a pool
 * (proto/base/shares.h). PAWL_E_LIMIT if they do not fit. */
MUST_USE enum pawl_error dispatch_session_put_for(struct dispatch *dispatch, struct id128 session,
                                                  const struct bytes *types, size_t type_count,
                                                  uint32_t credit, struct share_holder *holder,
                                                  unsigned pool);
/* Follows a put, and names the types for which the session is only a fallback. It takes their steps
 * only while no other session offers credit for them, apart from other fallbacks. */
void dispatch_session_fall_back(struct dispatch *dispatch, struct id128 session,
                                const struct bytes *types, size_t type_count);
/* Follows a put. A new session takes no large values. */
void dispatch_session_take_large(struct dispatch *dispatch, struct id128 session, bool takes_large);
void dispatch_session_remove(struct dispatch *dispatch, struct id128 session);
/* A paused session keeps its types and its steps, but has no credit, even if it is put again. */
void dispatch_session_pause(struct dispatch *dispatch, struct id128 session, bool is_paused);
/* Notes a frame of a session that confirms its assignments. Rule 6 applies only to those. */
void dispatch_session_heard(struct dispatch *dispatch, struct id128 session);
/* Somebody serves the type. */
bool dispatch_serves(const struct dispatch *dispatch, struct bytes type);
bool dispatch_session_has(const struct dispatch *dispatch, struct id128 session);
/* How many of its slots are in use; 0: it is not known. */
uint32_t dispatch_session_taken(const struct dispatch *dispatch, struct id128 session);
/* Of all sessions together, and how many types have steps that wait for a time. */
struct dispatch_load {
    uint64_t credit, taken, held_back;
};
struct dispatch_load dispatch_load(const struct dispatch *dispatch);
/* A hand-out was recorded / ended by its report. A session that is not known is ignored. */
void dispatch_take(struct dispatch *dispatch, struct id128 session);
void dispatch_give_back(struct dispatch *dispatch, struct id128 session);
/* A hand-out ended without its report: its slot stays taken, until the session lets go of it. */
void dispatch_withdraw(struct dispatch *dispatch, struct id128 session);
void dispatch_let_go(struct dispatch *dispatch, struct id128 session);

/* What one decision has taken and given back so far, before it is adopted. Zeroed is empty. */
struct dispatch_draft {
    struct dispatch_draft_row {
        struct id128 session;
        int32_t taken; /* taken minus given back by this decision */
    } * rows;          /* in the arena */
    size_t row_count, row_capacity;
    struct dispatch_pick_row {
        struct type_row *type;
        uint64_t turn; /* the number of the session picked last for the type */
    } * picks;         /* in the arena */
    size_t pick_count, pick_capacity;
    struct arena *arena;
    const struct id128 *preferred; /* takes a step out of turn if it has credit; NULL: none */
    struct session *identified;    /* has shown that its runtime is `runtime`; NULL: none */
    struct bytes runtime;
};

/* The session that takes the next step of a type, counting the draft in and adding to it. False:
 * none has credit. */
bool dispatch_pick(const struct dispatch *dispatch, struct bytes type, struct dispatch_draft *draft,
                   struct id128 *session_out);
/* The same for a step that has not waited; false as well: it is the turn of those that have. */
bool dispatch_pick_new(const struct dispatch *dispatch, struct bytes type,
                       struct dispatch_draft *draft, struct id128 *session_out);
/* The same of a type that is plain; false as well: it is not. */
bool dispatch_pick_plain(const struct dispatch *dispatch, struct bytes type,
                         struct dispatch_draft *draft, struct id128 *session_out);
/* The same for a step that takes no time to speak of, and must not wait behind slow ones: a session
 * takes it up to twice its credit. */
bool dispatch_pick_brief(const struct dispatch *dispatch, struct bytes type,
                         struct dispatch_draft *draft, struct id128 *session_out);
/* Like dispatch_pick, among the sessions that take large values. */
bool dispatch_pick_large(const struct dispatch *dispatch, struct bytes type,
                         struct dispatch_draft *draft, struct id128 *session_out);
/* Returns whether every session that serves the type takes large values. */
bool dispatch_all_take_large(const struct dispatch *dispatch, struct bytes type);
/* Notes a session's runtime, which is empty if its SDK states none. Returns true if the runtime was
 * unknown. The name must live as long as the draft. */
bool dispatch_runtime_note(const struct dispatch *dispatch, struct id128 session,
                           struct bytes runtime, struct dispatch_draft *draft);
/* Finds a session of the type that can be preferred, and is not known to have another runtime. */
bool dispatch_runtime_find(const struct dispatch *dispatch, struct bytes type, struct bytes runtime,
                           const struct dispatch_draft *draft, struct id128 *session_out);
/* The draft's session gave one back (its report is being decided). */
void dispatch_draft_give_back(struct dispatch_draft *draft, struct id128 session);
/* After a decision was adopted: turn-taking moves on past the session picked last for each type. No
 * session was put or removed meanwhile. */
void dispatch_adopt(const struct dispatch_draft *draft);

/* Steps of the type may wait for a session, but none of them can leave before from_us (0: now). A
 * type that nobody serves is not remembered: when a session is put, say again what may wait for it.
 */
void dispatch_type_waits(struct dispatch *dispatch, struct bytes type, uint64_t from_us);
/* While steps of the type are set aside, it is offered whenever a session that takes large values
 * has credit. The offer clears that. */
void dispatch_type_has_set_aside(struct dispatch *dispatch, struct bytes type);
/* Until that is said it is not plain. */
void dispatch_know_plain(struct dispatch *dispatch, struct bytes type, bool is_plain);
bool dispatch_is_plain(const struct dispatch *dispatch, struct bytes type);
/* When the next of those that may wait can leave; UINT64_MAX: none of them waits for a time. Then
 * dispatch_wake makes it an offer. */
uint64_t dispatch_wake_us(const struct dispatch *dispatch);
void dispatch_wake(struct dispatch *dispatch, uint64_t now_us);
/* The next type of which steps may wait and which a session with credit serves. It counts as not
 * waiting from now on, until that is said again; types take turns. The name lives until the next
 * put or removal. False: there is none. */
bool dispatch_offer_take(struct dispatch *dispatch, struct bytes *type_out);

#endif
