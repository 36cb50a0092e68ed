/* Dispatch: the sessions, and for each type those that serve it.
 *
 * 1. A type row exists exactly while some session serves the type; rows are sorted by name.
 * 2. The members of a type are in the order of their sessions' numbers, which rise with every new
 * session. Beside each stands how free its session is, by what has been adopted.
 * 3. A type's turn is the number of the session picked last; the next pick looks at higher numbers
 * first.
 * 4. A type stands in the list of offers exactly while steps of it may wait and a member has
 * credit, or steps are set aside and a member that takes large values has credit.
 * 5. What is done for every step costs the logarithm of the number of sessions at most, unless
 * only some members of its type take large values.
 */
#include "workflow/dispatch/dispatch.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/base/list.h"
#include "proto/base/shares.h"
#include "workflow/rows/mutant.h"

enum { OWED_AFTER = 16 }; /* steps in each slot: dispatch.h, 5 */

enum { UNCONFIRMED_FEW = 4, UNCONFIRMED_RANKS = 7 }; /* dispatch.h, 6 */

/* The order in which sessions are asked. The ranks after FREE are for unconfirmed assignments. A
 * session that let a step go without a report is asked last. */
enum freedom { BUSY, FREE, FREE_LAST = FREE + UNCONFIRMED_RANKS + 1 };

struct type_row {
    struct bytes name; /* owned */
    struct session **members;
    uint8_t *freedoms; /* of each member */
    size_t member_count, member_capacity;
    size_t free_count;
    size_t large_count;             /* of the members that take large values */
    bool has_fallback, has_regular; /* among its members; the second is valid with the first */
    uint64_t turn;
    bool has_waiting;   /* steps of it may wait for a session */
    bool has_set_aside; /* dispatch.h, 8 */
    uint64_t from_us;   /* and cannot leave before; 0: now */
    bool is_plain;      /* dispatch.h, 4 */
    bool is_offer;
    uint64_t offer_number; /* when it was taken last, by dispatch->offer_count */
    LIST_LINK(struct type_row) offer;
    struct share_claim share; /* of the credential that served it first */
};

struct session {
    struct id128 id;
    uint64_t number;
    uint32_t credit, taken;
    uint32_t offered_credit; /* equals `credit` unless the session is paused */
    bool is_paused, confirms, takes_large;
    uint64_t heard_count;    /* its take_count when it was last heard */
    uint64_t take_count;     /* ever */
    bool is_last;            /* since one of its hand-outs was withdrawn */
    uint8_t freedom;         /* as its types have it */
    struct type_row **types; /* that it serves */
    size_t type_count, type_capacity;
    size_t fallback_count; /* it is a fallback for the first types */
    bool is_runtime_known; /* dispatch.h, 7 */
    uint8_t runtime_size, runtime[RUNTIME_BYTES_MAX];
};

/* A session's id beside it: finding one touches no other session. */
struct session_place {
    struct id128 id;
    struct session *session;
};

struct dispatch {
    struct session_place *sessions; /* ascending by id */
    size_t session_count, session_capacity;
    struct type_row **types; /* ascending by name */
    size_t type_count, type_capacity;
    LIST_OF(struct type_row) offers;
    uint64_t offer_count; /* that were taken */
    uint64_t next_number;
    uint64_t wake_us; /* no type that waits for a time can go on before; UINT64_MAX: none does */
};

struct bytes step_type_name(struct bytes namespace_name, struct bytes type,
                            uint8_t room[STEP_TYPE_NAME_BYTES_MAX])
{
    assert(namespace_name.size <= NAME_BYTES_MAX && type.size <= NAME_BYTES_MAX);
    const size_t begin = WF_MUTANT(NAMESPACE_IGNORED) ? 0 : namespace_name.size;
    if (begin > 0)
        memcpy(room, namespace_name.data, begin);
    room[begin] = '\0';
    if (type.size > 0)
        memcpy(room + begin + 1, type.data, type.size);
    return bytes_of(room, begin + 1 + type.size);
}

struct dispatch *dispatch_new(void)
{
    struct dispatch *dispatch = calloc(1, sizeof *dispatch);
    if (dispatch == NULL)
        return NULL;
    dispatch->next_number = 1;
    dispatch->wake_us = UINT64_MAX;
    return dispatch;
}

static void session_free(struct session *session)
{
    free(session->types);
    free(session);
}

static void type_free(struct type_row *type)
{
    free((void *)(uintptr_t)type->name.data);
    share_release(&type->share);
    free(type->members);
    free(type->freedoms);
    free(type);
}

void dispatch_clear(struct dispatch *dispatch)
{
    for (size_t i = 0; i < dispatch->session_count; i++)
        session_free(dispatch->sessions[i].session);
    for (size_t i = 0; i < dispatch->type_count; i++)
        type_free(dispatch->types[i]);
    dispatch->session_count = dispatch->type_count = 0;
    dispatch->offers.first = dispatch->offers.last = NULL;
    dispatch->wake_us = UINT64_MAX;
}

void dispatch_free(struct dispatch *dispatch)
{
    if (dispatch == NULL)
        return;
    dispatch_clear(dispatch);
    free(dispatch->sessions);
    free(dispatch->types);
    free(dispatch);
}

/* ---- offers ---- */

static void offer_remove(struct dispatch *dispatch, struct type_row *type)
{
    LIST_REMOVE(&dispatch->offers, type, offer);
    type->is_offer = false;
}

static void offer_append(struct dispatch *dispatch, struct type_row *type)
{
    LIST_APPEND(&dispatch->offers, type, offer);
    type->is_offer = true;
}

static bool has_free_for_large(const struct type_row *type)
{
    for (size_t i = 0; i < type->member_count && type->large_count > 0; i++)
        if (type->freedoms[i] != BUSY && type->members[i]->takes_large)
            return true;
    return false;
}

/* In the list or not, by what is so now. */
static void offer_settle(struct dispatch *dispatch, struct type_row *type)
{
    const bool is_offer = (type->has_waiting && type->from_us == 0 && type->free_count > 0) ||
                          (type->has_set_aside && has_free_for_large(type));
    if (is_offer && !type->is_offer)
        offer_append(dispatch, type);
    else if (!is_offer && type->is_offer)
        offer_remove(dispatch, type);
}

/* ---- finding ---- */

/* The place of a session, or the place where it would be inserted. */
static size_t session_place(const struct dispatch *dispatch, struct id128 id)
{
    size_t begin = 0, end = dispatch->session_count;
    while (begin < end) {
        size_t middle = begin + (end - begin) / 2;
        if (memcmp(dispatch->sessions[middle].id.byte, id.byte, sizeof id.byte) < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

static struct session *session_find(const struct dispatch *dispatch, struct id128 id)
{
    const size_t place = session_place(dispatch, id);
    if (place < dispatch->session_count && id128_equal(dispatch->sessions[place].id, id))
        return dispatch->sessions[place].session;
    return NULL;
}

static size_t type_place(const struct dispatch *dispatch, struct bytes name)
{
    size_t begin = 0, end = dispatch->type_count;
    while (begin < end) {
        size_t middle = begin + (end - begin) / 2;
        if (bytes_compare(dispatch->types[middle]->name, name) < 0)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

static struct type_row *type_find(const struct dispatch *dispatch, struct bytes name)
{
    size_t place = type_place(dispatch, name);
    if (place < dispatch->type_count && bytes_equal(dispatch->types[place]->name, name))
        return dispatch->types[place];
    return NULL;
}

bool dispatch_serves(const struct dispatch *dispatch, struct bytes type)
{
    return type_find(dispatch, type) != NULL;
}

/* The first member whose session has this number or a higher one. */
static size_t member_place(const struct type_row *type, uint64_t number)
{
    size_t begin = 0, end = type->member_count;
    while (begin < end) {
        size_t middle = begin + (end - begin) / 2;
        if (type->members[middle]->number < number)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin;
}

static bool is_member(const struct type_row *type, const struct session *session)
{
    const size_t place = member_place(type, session->number);
    return place < type->member_count && type->members[place] == session;
}

/* ---- fallbacks ---- */

static bool is_fallback(const struct type_row *type, const struct session *session)
{
    for (size_t i = 0; i < session->fallback_count; i++)
        if (session->types[i] == type)
            return true;
    return false;
}

/* Returns whether the session leaves the steps of the type to others, even if those are busy. */
static bool is_excused(const struct type_row *type, const struct session *session)
{
    return type->has_fallback && type->has_regular && is_fallback(type, session);
}

static uint8_t freedom_for(const struct type_row *type, const struct session *session)
{
    return is_excused(type, session) ? BUSY : session->freedom;
}

/* Call this after a change of the members or their offers, if one of them is or was a fallback. */
static void fallbacks_review(struct dispatch *dispatch, struct type_row *type)
{
    type->has_fallback = type->has_regular = false;
    for (size_t i = 0; i < type->member_count; i++) {
        if (is_fallback(type, type->members[i]))
            type->has_fallback = true;
        else if (type->members[i]->offered_credit > 0)
            type->has_regular = true;
    }

    type->free_count = 0;
    for (size_t i = 0; i < type->member_count; i++) {
        type->freedoms[i] = freedom_for(type, type->members[i]);
        type->free_count += type->freedoms[i] != BUSY;
    }
    offer_settle(dispatch, type);
}

void dispatch_session_fall_back(struct dispatch *dispatch, struct id128 id,
                                const struct bytes *types, size_t type_count)
{
    struct session *session = session_find(dispatch, id);
    assert(session != NULL);

    session->fallback_count = 0;
    for (size_t i = 0; i < session->type_count; i++) {
        struct type_row *type = session->types[i];
        bool is_named = false;
        for (size_t k = 0; k < type_count && !is_named; k++)
            is_named = bytes_equal(types[k], type->name);
        if (is_named) {
            session->types[i] = session->types[session->fallback_count];
            session->types[session->fallback_count++] = type;
        }
    }

    for (size_t i = 0; i < session->type_count; i++)
        if (i < session->fallback_count || session->types[i]->has_fallback)
            fallbacks_review(dispatch, session->types[i]);
}

/* ---- types and their members ---- */

static struct type_row *type_new(struct bytes name)
{
    struct type_row *type = calloc(1, sizeof *type);
    uint8_t *copy = malloc(name.size + 1);
    if (type == NULL || copy == NULL) {
        free(type);
        free(copy);
        return NULL;
    }
    if (name.size > 0)
        memcpy(copy, name.data, name.size);
    type->name = bytes_of(copy, name.size);
    return type;
}

static struct type_row *type_insert(struct dispatch *dispatch, struct bytes name)
{
    struct type_row *type = type_find(dispatch, name);
    if (type != NULL)
        return type;
    if (!ARRAY_RESERVE(&dispatch->types, &dispatch->type_capacity, dispatch->type_count + 1) ||
        (type = type_new(name)) == NULL)
        return NULL;
    const size_t place = type_place(dispatch, name);
    memmove(dispatch->types + place + 1, dispatch->types + place,
            (dispatch->type_count - place) * sizeof(struct type_row *));
    dispatch->types[place] = type;
    dispatch->type_count++;
    return type;
}

static void type_remove(struct dispatch *dispatch, struct type_row *type)
{
    const size_t place = type_place(dispatch, type->name);
    if (type->is_offer)
        offer_remove(dispatch, type);
    dispatch->type_count--;
    memmove(dispatch->types + place, dispatch->types + place + 1,
            (dispatch->type_count - place) * sizeof(struct type_row *));
    type_free(type);
}

/* Room for one member more. */
static bool members_grow(struct type_row *type)
{
    const size_t count = type->member_count + 1;
    size_t freedom_capacity = type->member_capacity;
    return ARRAY_RESERVE(&type->freedoms, &freedom_capacity, count) &&
           ARRAY_RESERVE(&type->members, &type->member_capacity, count);
}

static bool member_insert(struct dispatch *dispatch, struct type_row *type, struct session *session)
{
    if (is_member(type, session))
        return true;
    if (!members_grow(type) ||
        !ARRAY_RESERVE(&session->types, &session->type_capacity, session->type_count + 1))
        return false;
    const size_t place = member_place(type, session->number);
    const size_t after = type->member_count - place;
    memmove(type->members + place + 1, type->members + place, after * sizeof(struct session *));
    memmove(type->freedoms + place + 1, type->freedoms + place, after);
    type->members[place] = session;
    type->freedoms[place] = session->freedom;
    type->member_count++;
    type->large_count += session->takes_large;
    type->free_count += session->freedom != BUSY;
    session->types[session->type_count++] = type;
    offer_settle(dispatch, type);
    return true;
}

static void member_remove(struct dispatch *dispatch, struct type_row *type,
                          const struct session *session)
{
    const size_t place = member_place(type, session->number);
    const size_t after = type->member_count - place - 1;
    type->free_count -= type->freedoms[place] != BUSY;
    memmove(type->members + place, type->members + place + 1, after * sizeof(struct session *));
    memmove(type->freedoms + place, type->freedoms + place + 1, after);
    type->member_count--;
    type->large_count -= session->takes_large;
    offer_settle(dispatch, type);
}

/* Take the session out of all types; types that nobody serves any more go. */
static void types_remove(struct dispatch *dispatch, struct session *session)
{
    for (size_t i = 0; i < session->type_count; i++) {
        member_remove(dispatch, session->types[i], session);
        if (session->types[i]->member_count == 0)
            type_remove(dispatch, session->types[i]);
        else if (session->types[i]->has_fallback)
            fallbacks_review(dispatch, session->types[i]);
    }
    session->type_count = session->fallback_count = 0;
}

/* ---- sessions ---- */

static struct session *session_add(struct dispatch *dispatch, struct id128 id)
{
    if (!ARRAY_RESERVE(&dispatch->sessions, &dispatch->session_capacity,
                       dispatch->session_count + 1))
        return NULL;
    struct session *session = calloc(1, sizeof *session);
    if (session == NULL)
        return NULL;
    session->id = id;
    session->number = dispatch->next_number++;
    const size_t place = session_place(dispatch, id);
    memmove(dispatch->sessions + place + 1, dispatch->sessions + place,
            (dispatch->session_count - place) * sizeof *dispatch->sessions);
    dispatch->sessions[place] = (struct session_place){.id = id, .session = session};
    dispatch->session_count++;
    return session;
}

static uint8_t rank_of(const struct session *session)
{
    if (session->is_last)
        return FREE_LAST;

    const uint64_t unconfirmed = session->confirms ? session->take_count - session->heard_count : 0;
    uint8_t rank = 0;
    while (rank < UNCONFIRMED_RANKS && unconfirmed >= (uint64_t)UNCONFIRMED_FEW << rank)
        rank++;
    return FREE + rank;
}

/* Its types know how free it is. */
static void session_settle(struct dispatch *dispatch, struct session *session)
{
    const uint8_t before = session->freedom;
    const uint8_t freedom = session->taken < session->credit ? rank_of(session) : BUSY;
    if (freedom == before)
        return;
    session->freedom = freedom;
    for (size_t i = 0; i < session->type_count; i++) {
        struct type_row *type = session->types[i];
        if (is_excused(type, session))
            continue;
        type->freedoms[member_place(type, session->number)] = freedom;
        type->free_count += (size_t)(freedom != BUSY) - (size_t)(before != BUSY);
        offer_settle(dispatch, type);
    }
}

static size_t types_count_new(const struct dispatch *dispatch, const struct bytes *types,
                              size_t type_count)
{
    size_t new_count = 0;
    for (size_t i = 0; i < type_count; i++)
        new_count += type_find(dispatch, types[i]) == NULL;
    return new_count;
}

static enum pawl_error types_put(struct dispatch *dispatch, struct session *session,
                                 const struct bytes *types, size_t type_count)
{
    for (size_t i = 0; i < type_count; i++) {
        struct type_row *type = type_insert(dispatch, types[i]);
        if (type == NULL)
            return PAWL_E_NO_MEMORY;
        if (!member_insert(dispatch, type, session)) {
            if (type->member_count == 0)
                type_remove(dispatch, type);
            return PAWL_E_NO_MEMORY;
        }
    }
    return PAWL_OK;
}

/* Whether a put session offers exactly these types already: their turns are kept then. */
static bool types_are_same(const struct dispatch *dispatch, const struct session *session,
                           const struct bytes *types, size_t type_count)
{
    for (size_t i = 0; i < type_count; i++) {
        const struct type_row *type = type_find(dispatch, types[i]);
        if (type == NULL || !is_member(type, session))
            return false;
    }
    return session->type_count == type_count;
}

enum pawl_error dispatch_session_put(struct dispatch *dispatch, struct id128 id,
                                     const struct bytes *types, size_t type_count, uint32_t credit)
{
    if (type_count > REMOTE_TYPES_MAX || credit > SESSION_CREDIT_MAX)
        return PAWL_E_LIMIT;
    for (size_t i = 0; i < type_count; i++)
        if (types[i].size == 0 || types[i].size > STEP_TYPE_NAME_BYTES_MAX)
            return PAWL_E_INVALID;
    if (dispatch->type_count + types_count_new(dispatch, types, type_count) > TYPES_SERVED_MAX)
        return PAWL_E_LIMIT;
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        session = session_add(dispatch, id);
    if (session == NULL)
        return PAWL_E_NO_MEMORY;
    session->offered_credit = credit;
    session->credit = session->is_paused ? 0 : credit;
    session_settle(dispatch, session);
    if (types_are_same(dispatch, session, types, type_count))
        return PAWL_OK;
    types_remove(dispatch, session);
    return types_put(dispatch, session, types, type_count);
}

enum pawl_error dispatch_session_put_for(struct dispatch *dispatch, struct id128 id,
                                         const struct bytes *types, size_t type_count,
                                         uint32_t credit, struct share_holder *holder,
                                         unsigned pool)
{
    if (!share_admit(holder, pool, types_count_new(dispatch, types, type_count)))
        return PAWL_E_LIMIT;
    TRY(dispatch_session_put(dispatch, id, types, type_count, credit));
    for (size_t i = 0; i < type_count; i++) {
        struct type_row *type = type_find(dispatch, types[i]);
        if (type->share.holder == NULL)
            share_force(&type->share, holder, pool, 1);
    }
    return PAWL_OK;
}

void dispatch_session_take_large(struct dispatch *dispatch, struct id128 id, bool takes_large)
{
    struct session *session = session_find(dispatch, id);
    assert(session != NULL);
    if (session->takes_large == takes_large)
        return;

    session->takes_large = takes_large;
    for (size_t i = 0; i < session->type_count; i++) {
        struct type_row *type = session->types[i];
        type->large_count = takes_large ? type->large_count + 1 : type->large_count - 1;
        offer_settle(dispatch, type);
    }
}

void dispatch_session_remove(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        return;
    const size_t place = session_place(dispatch, id);
    types_remove(dispatch, session);
    dispatch->session_count--;
    memmove(dispatch->sessions + place, dispatch->sessions + place + 1,
            (dispatch->session_count - place) * sizeof *dispatch->sessions);
    session_free(session);
}

void dispatch_session_pause(struct dispatch *dispatch, struct id128 id, bool is_paused)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        return;

    session->is_paused = is_paused;
    session->credit = is_paused ? 0 : session->offered_credit;
    session_settle(dispatch, session);
}

void dispatch_session_heard(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        return;

    session->confirms = true;
    session->heard_count = session->take_count;
    session_settle(dispatch, session);
}

bool dispatch_session_has(const struct dispatch *dispatch, struct id128 session)
{
    return session_find(dispatch, session) != NULL;
}

uint32_t dispatch_session_taken(const struct dispatch *dispatch, struct id128 id)
{
    const struct session *session = session_find(dispatch, id);
    return session != NULL ? session->taken : 0;
}

struct dispatch_load dispatch_load(const struct dispatch *dispatch)
{
    struct dispatch_load load = {0};
    for (size_t i = 0; i < dispatch->session_count; i++) {
        load.credit += dispatch->sessions[i].session->offered_credit;
        load.taken += dispatch->sessions[i].session->taken;
    }
    for (size_t i = 0; i < dispatch->type_count; i++)
        load.held_back += dispatch->types[i]->has_waiting && dispatch->types[i]->from_us != 0;
    return load;
}

void dispatch_take(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        return;
    session->taken++;
    session->take_count++;
    session_settle(dispatch, session);
}

void dispatch_give_back(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL || session->taken == 0)
        return;
    session->taken--;
    session->is_last = false;
    session_settle(dispatch, session);
}

void dispatch_withdraw(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL)
        return;
    session->is_last = true;
    session_settle(dispatch, session);
}

void dispatch_let_go(struct dispatch *dispatch, struct id128 id)
{
    struct session *session = session_find(dispatch, id);
    if (session == NULL || session->taken == 0)
        return;
    session->taken--;
    session_settle(dispatch, session);
}

/* ---- what one decision does ---- */

static int32_t draft_taken(const struct dispatch_draft *draft, struct id128 session)
{
    for (size_t i = 0; i < draft->row_count; i++)
        if (id128_equal(draft->rows[i].session, session))
            return draft->rows[i].taken;
    return 0;
}

/* False: no memory. */
static bool draft_add(struct dispatch_draft *draft, struct id128 session, int32_t change)
{
    for (size_t i = 0; i < draft->row_count; i++) {
        if (id128_equal(draft->rows[i].session, session)) {
            draft->rows[i].taken += change;
            return true;
        }
    }
    if (!ARENA_RESERVE(draft->arena, &draft->rows, &draft->row_capacity, draft->row_count + 1))
        return false;
    draft->rows[draft->row_count++] =
        (struct dispatch_draft_row){.session = session, .taken = change};
    return true;
}

void dispatch_draft_give_back(struct dispatch_draft *draft, struct id128 session)
{
    (void)draft_add(draft, session, -1); /* without memory the slot is only counted back later */
}

static struct dispatch_pick_row *draft_pick_of(const struct dispatch_draft *draft,
                                               const struct type_row *type)
{
    for (size_t i = 0; i < draft->pick_count; i++)
        if (draft->picks[i].type == type)
            return &draft->picks[i];
    return NULL;
}

static bool draft_pick_put(struct dispatch_draft *draft, struct type_row *type, uint64_t turn)
{
    struct dispatch_pick_row *row = draft_pick_of(draft, type);
    if (row != NULL) {
        row->turn = turn;
        return true;
    }
    if (!ARENA_RESERVE(draft->arena, &draft->picks, &draft->pick_capacity, draft->pick_count + 1))
        return false;
    draft->picks[draft->pick_count++] = (struct dispatch_pick_row){.type = type, .turn = turn};
    return true;
}

static bool has_credit(const struct session *session, const struct dispatch_draft *draft)
{
    int64_t taken = (int64_t)session->taken + draft_taken(draft, session->id);
    return taken < (int64_t)session->credit;
}

/* How many others are looked at before this one. */
static uint64_t distance(const struct session *session, uint64_t turn)
{
    return session->number - turn - 1; /* lower numbers come last: it wraps */
}

static const struct session *nearer(const struct session *a, const struct session *b, uint64_t turn)
{
    if (a == NULL || (b != NULL && distance(b, turn) < distance(a, turn)))
        return b;
    return a;
}

/* Of the members in [begin, end), the first that is so free, with credit that the draft has not
 * used up. */
static const struct session *free_member(const struct type_row *type, size_t begin, size_t end,
                                         enum freedom freedom, const struct dispatch_draft *draft)
{
    const uint8_t *found;
    while (begin < end && (found = memchr(type->freedoms + begin, freedom, end - begin)) != NULL) {
        begin = (size_t)(found - type->freedoms);
        if (has_credit(type->members[begin], draft))
            return type->members[begin];
        begin++;
    }
    return NULL;
}

/* The same among all members, from `first` on and then from the beginning. */
static const struct session *free_member_next(const struct type_row *type, size_t first,
                                              enum freedom freedom,
                                              const struct dispatch_draft *draft)
{
    const struct session *session = free_member(type, first, type->member_count, freedom, draft);
    return session != NULL ? session : free_member(type, 0, first, freedom, draft);
}

/* The nearest member that has credit only by what the draft gives back. */
static const struct session *freed_member(const struct dispatch *dispatch,
                                          const struct type_row *type, uint64_t turn,
                                          const struct dispatch_draft *draft)
{
    const struct session *nearest = NULL;
    for (size_t i = 0; i < draft->row_count; i++) {
        if (draft->rows[i].taken >= 0)
            continue;
        const struct session *session = session_find(dispatch, draft->rows[i].session);
        if (session != NULL && session->freedom == BUSY && has_credit(session, draft) &&
            is_member(type, session) && !is_excused(type, session))
            nearest = nearer(nearest, session, turn);
    }
    return nearest;
}

static bool can_be_preferred(const struct type_row *type, const struct session *session)
{
    return !session->is_last && !is_excused(type, session);
}

static const struct session *preferred_member(const struct dispatch *dispatch,
                                              const struct type_row *type,
                                              const struct dispatch_draft *draft)
{
    const struct session *session = session_find(dispatch, *draft->preferred);
    if (session == NULL || !can_be_preferred(type, session))
        return NULL;
    return is_member(type, session) ? session : NULL;
}

/* NULL: none has credit. */
static const struct session *member_next(const struct dispatch *dispatch,
                                         const struct type_row *type,
                                         const struct dispatch_draft *draft)
{
    assert(draft->arena != NULL);
    if (draft->preferred != NULL) {
        const struct session *preferred = preferred_member(dispatch, type, draft);
        if (preferred != NULL && has_credit(preferred, draft))
            return preferred;
    }

    const struct dispatch_pick_row *pick = draft_pick_of(draft, type);
    const uint64_t turn = pick != NULL ? pick->turn : type->turn;
    const size_t first = member_place(type, turn + 1);
    const struct session *session = nearer(free_member_next(type, first, FREE, draft),
                                           freed_member(dispatch, type, turn, draft), turn);
    for (enum freedom rank = FREE + 1; session == NULL && type->free_count > 0 && rank <= FREE_LAST;
         rank++)
        session = free_member_next(type, first, rank, draft);
    return session;
}

/* Its next slot is for a step that waits. */
static bool is_owed(const struct session *session)
{
    if ((session->take_count + 1) % ((uint64_t)session->credit * OWED_AFTER + 1) != 0)
        return false;
    for (size_t i = 0; i < session->type_count; i++)
        if ((session->types[i]->has_waiting && session->types[i]->from_us == 0) ||
            (session->types[i]->has_set_aside && session->takes_large))
            return true;
    return false;
}

static bool member_pick(struct type_row *type, const struct session *session,
                        struct dispatch_draft *draft, struct id128 *session_out)
{
    if (session == NULL || !draft_pick_put(draft, type, session->number) ||
        !draft_add(draft, session->id, 1))
        return false;
    *session_out = session->id;
    return true;
}

bool dispatch_pick(const struct dispatch *dispatch, struct bytes type_name,
                   struct dispatch_draft *draft, struct id128 *session_out)
{
    struct type_row *type = type_find(dispatch, type_name);
    return type != NULL &&
           member_pick(type, member_next(dispatch, type, draft), draft, session_out);
}

static bool new_pick(const struct dispatch *dispatch, struct type_row *type,
                     struct dispatch_draft *draft, struct id128 *session_out)
{
    const struct session *session = member_next(dispatch, type, draft);
    return session != NULL && !is_owed(session) && member_pick(type, session, draft, session_out);
}

bool dispatch_pick_new(const struct dispatch *dispatch, struct bytes type_name,
                       struct dispatch_draft *draft, struct id128 *session_out)
{
    struct type_row *type = type_find(dispatch, type_name);
    return type != NULL && new_pick(dispatch, type, draft, session_out);
}

bool dispatch_pick_plain(const struct dispatch *dispatch, struct bytes type_name,
                         struct dispatch_draft *draft, struct id128 *session_out)
{
    struct type_row *type = type_find(dispatch, type_name);
    return type != NULL && type->is_plain && new_pick(dispatch, type, draft, session_out);
}

static bool has_spare(const struct session *session, const struct dispatch_draft *draft)
{
    const int64_t doubled = 2 * (int64_t)session->credit;
    int64_t taken = session->taken;
    for (size_t i = 0; i < draft->row_count; i++)
        taken += id128_equal(draft->rows[i].session, session->id) ? draft->rows[i].taken : 0;
    return taken < doubled && taken < SESSION_CREDIT_MAX;
}

bool dispatch_pick_brief(const struct dispatch *dispatch, struct bytes type_name,
                         struct dispatch_draft *draft, struct id128 *session_out)
{
    enum { LOOKS_MAX = 16 };
    struct type_row *type = type_find(dispatch, type_name);
    if (type == NULL || !type->is_plain)
        return false;

    const struct session *session =
        draft->preferred != NULL ? preferred_member(dispatch, type, draft) : NULL;
    if (session == NULL || !has_spare(session, draft))
        session = member_next(dispatch, type, draft);

    const size_t first = member_place(type, type->turn + 1);
    for (size_t i = 0; session == NULL && i < type->member_count && i < LOOKS_MAX; i++) {
        const struct session *next = type->members[(first + i) % type->member_count];
        session = can_be_preferred(type, next) && has_spare(next, draft) ? next : NULL;
    }
    return member_pick(type, session, draft, session_out);
}

static bool all_take_large(const struct type_row *type)
{
    return type->large_count == type->member_count || WF_MUTANT(LARGE_TO_ANYBODY);
}

bool dispatch_all_take_large(const struct dispatch *dispatch, struct bytes type_name)
{
    const struct type_row *type = type_find(dispatch, type_name);
    return type == NULL || all_take_large(type);
}

bool dispatch_pick_large(const struct dispatch *dispatch, struct bytes type_name,
                         struct dispatch_draft *draft, struct id128 *session_out)
{
    struct type_row *type = type_find(dispatch, type_name);
    if (type == NULL)
        return false;
    if (all_take_large(type))
        return member_pick(type, member_next(dispatch, type, draft), draft, session_out);

    const struct dispatch_pick_row *pick = draft_pick_of(draft, type);
    const struct session *nearest = NULL;
    for (size_t i = 0; i < type->member_count && type->large_count > 0; i++)
        if (type->freedoms[i] != BUSY && type->members[i]->takes_large &&
            has_credit(type->members[i], draft))
            nearest = nearer(nearest, type->members[i], pick != NULL ? pick->turn : type->turn);
    return member_pick(type, nearest, draft, session_out);
}

bool dispatch_runtime_note(const struct dispatch *dispatch, struct id128 session,
                           struct bytes runtime, struct dispatch_draft *draft)
{
    assert(runtime.size <= RUNTIME_BYTES_MAX);
    draft->identified = session_find(dispatch, session);
    draft->runtime = runtime;
    return draft->identified != NULL && !draft->identified->is_runtime_known;
}

static bool may_have_runtime(const struct session *session, struct bytes runtime,
                             const struct dispatch_draft *draft)
{
    if (session == draft->identified)
        return bytes_equal(draft->runtime, runtime);
    return !session->is_runtime_known ||
           bytes_equal(bytes_of(session->runtime, session->runtime_size), runtime);
}

bool dispatch_runtime_find(const struct dispatch *dispatch, struct bytes type_name,
                           struct bytes runtime, const struct dispatch_draft *draft,
                           struct id128 *session_out)
{
    const struct type_row *type = type_find(dispatch, type_name);
    bool is_found = false;
    for (size_t i = 0; type != NULL && i < type->member_count; i++) {
        const struct session *session = type->members[i];
        if (session->credit == 0 || !can_be_preferred(type, session) ||
            !may_have_runtime(session, runtime, draft))
            continue;

        is_found = true;
        *session_out = session->id;
        if (has_credit(session, draft)) /* a busy one is only better than none */
            break;
    }
    return is_found;
}

void dispatch_adopt(const struct dispatch_draft *draft)
{
    for (size_t i = 0; i < draft->pick_count; i++)
        draft->picks[i].type->turn = draft->picks[i].turn;

    struct session *session = draft->identified;
    if (session == NULL)
        return;
    session->is_runtime_known = true;
    session->runtime_size = (uint8_t)draft->runtime.size;
    if (draft->runtime.size > 0)
        memcpy(session->runtime, draft->runtime.data, draft->runtime.size);
}

/* ---- steps that wait ---- */

void dispatch_type_waits(struct dispatch *dispatch, struct bytes name, uint64_t from_us)
{
    struct type_row *type = type_find(dispatch, name);
    if (type == NULL)
        return;
    if (!type->has_waiting || from_us < type->from_us)
        type->from_us = from_us;
    type->has_waiting = true;
    if (type->from_us != 0 && type->from_us < dispatch->wake_us)
        dispatch->wake_us = type->from_us;
    offer_settle(dispatch, type);
}

void dispatch_type_has_set_aside(struct dispatch *dispatch, struct bytes name)
{
    struct type_row *type = type_find(dispatch, name);
    if (type == NULL)
        return;
    type->has_set_aside = true;
    offer_settle(dispatch, type);
}

void dispatch_know_plain(struct dispatch *dispatch, struct bytes name, bool is_plain)
{
    struct type_row *type = type_find(dispatch, name);
    if (type != NULL)
        type->is_plain = is_plain;
}

bool dispatch_is_plain(const struct dispatch *dispatch, struct bytes name)
{
    const struct type_row *type = type_find(dispatch, name);
    return type != NULL && type->is_plain;
}

uint64_t dispatch_wake_us(const struct dispatch *dispatch)
{
    return dispatch->wake_us;
}

void dispatch_wake(struct dispatch *dispatch, uint64_t now_us)
{
    if (now_us < dispatch->wake_us)
        return;
    dispatch->wake_us = UINT64_MAX;
    for (size_t i = 0; i < dispatch->type_count; i++) {
        struct type_row *type = dispatch->types[i];
        if (!type->has_waiting || type->from_us == 0)
            continue;
        if (type->from_us <= now_us) {
            type->from_us = 0;
            offer_settle(dispatch, type);
        } else if (type->from_us < dispatch->wake_us) {
            dispatch->wake_us = type->from_us;
        }
    }
}

bool dispatch_offer_take(struct dispatch *dispatch, struct bytes *type_out)
{
    struct type_row *type = dispatch->offers.first;
    if (type == NULL)
        return false;
    for (struct type_row *other = type->offer.next; other != NULL && type->offer_number > 0;
         other = other->offer.next)
        if (other->offer_number < type->offer_number)
            type = other;
    type->offer_number = ++dispatch->offer_count;
    type->has_waiting = type->has_set_aside = false;
    offer_remove(dispatch, type);
    *type_out = type->name;
    return true;
}
