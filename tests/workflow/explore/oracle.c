#include "tests/workflow/explore/oracle.h"

#include "proto/reasons/doubts.h"
#include "workflow/definition/read/node.h"

#define FOR_EACH_WORK(each, books)                                                                 \
    for (const struct work *(each) = (books)->works;                                               \
         (each) < (books)->works + (books)->work_count; (each)++)

static void work_fail(const struct state *state, const struct work *work, const char *what)
{
    state_fail(state, "%s: %s", what, work->forward.key);
}

static bool may_remain(const struct work *work)
{
    return work->forward.effect != NOT_HAPPENED &&
           (work->undo.effect != HAPPENED || work->was_undone_blindly);
}

static bool protects(const struct work *later, const struct work *work)
{
    return later >= work && strchr(later->protects, work->name[0]) != NULL &&
           (work->item == 0 || work->item == later->item) &&
           (later->forward.effect != NOT_HAPPENED || calls_are_open(&later->forward));
}

/* ---- decisions ---- */

void oracle_judge_rejection(const struct state *state, const struct command *command)
{
    const struct decision *decision = &state->stage->decision;
    const enum pawl_error rejection = decision->rejection;
    const bool is_internal = command->kind == CMD_TIMER_FIRE || command->kind == CMD_DISPATCH ||
                             command->kind == CMD_LEASE_LOST;

    /* A replay that departs from its history blames an earlier release, and there is none here. */
    if (rejection == PAWL_E_CORRUPT || rejection == PAWL_E_INTERNAL ||
        rejection == PAWL_E_EXPRESSION || (rejection != PAWL_OK && is_internal) ||
        strstr(decision->diag.text, "earlier release") != NULL)
        state_fail(state, "broken: %s", decision->diag.text);
}

/* Returns whether the step is the point of no return of the run: its own, or that of a descendant
 * that protects `p`. */
static bool is_point_of(const struct books *books, const struct work *work, uint8_t run)
{
    if ((work->traits & TRAIT_IRREVOCABLE) == 0)
        return false;

    uint8_t owner = work->forward.run;
    while (owner != run && owner != NO_RUN && strchr(work->protects, 'p') != NULL)
        owner = books->runs[owner].parent;
    return owner == run;
}

/* A fork that continues after that step has passed it with its original. */
static bool has_passed_point(const struct books *books, uint8_t run)
{
    FOR_EACH_WORK (work, books)
        if (is_point_of(books, work, run) && work->forward.effect == HAPPENED)
            return true;

    for (uint8_t original = 0; original < run; original++)
        if (books->runs[original].heir == run && books->runs[original].is_fully_inherited)
            return has_passed_point(books, original);
    return false;
}

/* The end of a parent stops its child as soon as the message arrives. An operator can still
 * continue a child that has failed, or move one that has outlived its parent's cancel. */
static bool is_held(const struct state *state, uint8_t run)
{
    const struct known_run *runs = state->books.runs, *known = &runs[run];
    const bool has_passed = has_passed_point(&state->books, run);
    const bool is_too_late = known->is_cancel_last && has_passed;
    const bool is_continued = known->was_suspended || (has_passed && state->books.is_steered);
    return (known->is_stopped && !is_too_late) ||
           (known->parent != NO_RUN && runs[known->parent].status == RUN_TERMINATED &&
            !is_continued && state->delivery == DELIVERY_PROMPT);
}

/* A new child has new keys, so the service cannot recognise this repetition. */
static void successor_judge(const struct state *state, const struct work *work, uint8_t run)
{
    const struct books *books = &state->books;
    for (const struct work *earlier = books->works; earlier < work; earlier++) {
        const struct calls *calls = &earlier->forward;
        const bool is_open_question = (earlier->traits & TRAIT_ONCE) != 0 &&
                                      !calls->is_acknowledged &&
                                      (calls->effect != NOT_HAPPENED || calls_are_open(calls));
        if (work_is_same(earlier, work) && (is_open_question || calls->has_failed_late) &&
            earlier->undo.key[0] == '\0' && earlier->excuses == 0 &&
            books_top(books, calls->run) == books_top(books, run) &&
            !books_is_below_orphan(books, run))
            work_fail(state, earlier, "twice: an unrepeatable step is sent under another key");
    }
}

/* `q` follows all other work, so whatever has failed before it was caught. But the winner of a
 * race, a withdrawal and a policy that replaces a child catch nothing. */
static void closing_judge(const struct state *state, const struct work *closing)
{
    const struct shape *shape = state->stage->shape;
    if (state->books.is_steered || state->books.runs[0].is_withdrawn || shape->has_race ||
        shape->retries_child)
        return;

    for (const struct work *work = state->books.works; work < closing; work++) {
        const struct calls *calls = &work->forward;
        const bool is_unsettled = !calls->is_acknowledged && !calls_are_open(calls) &&
                                  (calls->effect == MAYBE || calls->has_failed_late);
        if (is_unsettled && (work->traits & TRAIT_HARMLESS) == 0 && work->undo.key[0] == '\0' &&
            !work->is_passed && (work->excuses & (MAY_REMAIN | MAY_REPEAT)) == 0)
            work_fail(state, work, "blind: a write follows a failure that may have had an effect");
    }
}

/* An operator can continue a child that has failed, and no compensation waits for one that goes
 * forward. */
static void children_judge(const struct state *state, uint8_t run)
{
    const struct books *books = &state->books;
    for (uint8_t child = 0; child < books->run_count && !books->is_impatient; child++) {
        const struct known_run *known = &books->runs[child];
        if (known->parent == run && run_status_is_open(known->status) && !known->was_suspended &&
            !books->is_steered && !has_passed_point(books, child))
            state_fail(state, "early: the closing work starts while r%u is still stopping", child);
    }
}

static void dispatch_judge(const struct state *state, const struct work *work,
                           const struct msg_handout *handout)
{
    const struct calls *calls = &work->forward;
    const struct work described = books_describe(handout);
    if (is_held(state, books_run(&state->books, handout->run)))
        state_fail(state, "held: a stopped run has dispatched %s", work->name);
    if (state->books.runs[books_run(&state->books, handout->run)].is_withdrawn &&
        work->name[0] != 'q' && !state->books.is_steered)
        state_fail(state, "held: a withdrawn request has dispatched %s", work->name);
    if (!work_is_same(work, &described))
        work_fail(state, work, "merged: other work has the same key");
    if (calls->key[0] == '\0')
        successor_judge(state, work, books_run(&state->books, handout->run));
    if (calls->key[0] == '\0' && work->name[0] == 'q') {
        closing_judge(state, work);
        children_judge(state, books_run(&state->books, handout->run));
    }
    if (work->undo.key[0] != '\0')
        work_fail(state, work, "twice: the key is sent again after its compensation");
    if (calls->state == ATTEMPT_OUT)
        work_fail(state, work, "twice: the key is sent while a worker has it");

    const bool is_unrepeatable = calls->has_failed_late || ((work->traits & TRAIT_ONCE) != 0 &&
                                                            calls->effect != NOT_HAPPENED);
    if (calls->is_acknowledged && !state->stage->shape->has_retry)
        work_fail(state, work, "twice: the key is sent again after its success");
    if ((work->traits & TRAIT_GUARDED) != 0 && calls->effect != NOT_HAPPENED &&
        (work->excuses & MAY_REPEAT) == 0)
        work_fail(state, work, "twice: a write that states nothing is sent again");
    if (!calls->is_acknowledged && is_unrepeatable && (work->excuses & MAY_REPEAT) == 0)
        work_fail(state, work, "twice: an unrepeatable step is sent again");
}

static void compensation_judge(const struct state *state, const struct work *work,
                               const struct msg_handout *handout)
{
    const bool is_own = books_run(&state->books, handout->run) == work->forward.run;
    const bool has_other_key = work->undo.effect != NOT_HAPPENED &&
                               !bytes_equal(bytes_string(work->undo.key), handout->idempotency_key);
    if (work->undo.is_acknowledged || has_other_key)
        work_fail(state, work, "twice: the work is compensated again");
    if (work->is_final && work->excuses == 0)
        work_fail(state, work, "reversed: another branch has made the work final");

    const bool is_undecided = work->forward.effect == MAYBE && (work->traits & TRAIT_EAGER) == 0 &&
                              (work->excuses & MAY_BE_UNLISTED) == 0;

    /* A look-up or a late report can overtake a compensation that is meant for a doubt. */
    const bool is_overtaken = (work->traits & TRAIT_EAGER) != 0 &&
                              (state->delivery == DELIVERY_PENDING || work->forward.is_denied_late);

    /* An operator who answers with `retry` can overrule such a report. */
    const bool is_overruled =
        work->forward.is_denied_late && (work->excuses & MAY_BE_UNLISTED) != 0;
    const bool is_absent = work->forward.effect == NOT_HAPPENED && !is_overtaken && !is_overruled;
    if ((is_absent && work->undo.key[0] == '\0' && is_own) || is_undecided)
        work_fail(state, work, "phantom: the work may not have happened");

    FOR_EACH_WORK (later, &state->books) {
        const bool is_same_saga = later->forward.run == work->forward.run ||
                                  is_point_of(&state->books, later, work->forward.run);
        if (later <= work || !is_same_saga || later->excuses != 0)
            continue;
        if ((later->traits & TRAIT_COMMITS) != 0 && protects(later, work))
            work_fail(state, work, "reversed: a committing step may have made the work final");

        /* A `try` can store the compensation again, and another branch may have claimed it. */
        const struct shape *shape = state->stage->shape;
        if ((later->traits & TRAIT_COMPENSABLE) == 0 && protects(later, work) &&
            !shape->has_retry && shape->remainder != LEAVES_ANY_PART)
            work_fail(state, work, "reversed: the run has committed the work");

        const bool is_next = work->name[0] == 'a' && later->name[0] == 'b' &&
                             work->item == later->item &&
                             state->stage->shape->style != FUNCTION_GATHERS;
        if (is_next && state->stage->shape->remainder != LEAVES_ANY_PART &&
            later->forward.is_acknowledged && (later->traits & TRAIT_COMPENSABLE) != 0 &&
            later->undo.key[0] == '\0' && work->undo.key[0] == '\0' && work->excuses == 0 && is_own)
            work_fail(state, work, "order: later work has yet to be compensated");
    }
}

void oracle_judge_assignment(const struct state *state, const struct work *work,
                             const struct msg_handout *handout)
{
    if (work == NULL)
        state_fail(state, "phantom: no service has the work of %.*s",
                   TEXT_OF(handout->idempotency_key));
    else if (handout->is_compensation)
        compensation_judge(state, work, handout);
    else
        dispatch_judge(state, work, handout);
}

void oracle_judge_revocation(const struct state *state, const struct work *work,
                             const struct calls *calls)
{
    const bool is_awaited =
        calls == &work->forward && (work->traits & (TRAIT_COMPENSABLE | TRAIT_COMMITS)) != 0;
    const struct known_run *run = &state->books.runs[calls->run];
    if (is_awaited && !state->books.is_forced && !run->is_withdrawn)
        work_fail(state, work, "needless: a drain has revoked the step");

    /* Even a cancel waits for the running attempt of a compensation. */
    if (calls == &work->undo && !state->books.is_forced && run->parent == NO_RUN)
        work_fail(state, work, "needless: a compensation is interrupted");
}

void oracle_judge_withdrawal(const struct state *state, uint8_t run)
{
    FOR_EACH_WORK (work, &state->books)
        if (is_point_of(&state->books, work, run) && work->forward.effect != NOT_HAPPENED &&
            work->excuses == 0)
            work_fail(state, work, "omitted: a withdrawal may have come too late");
}

void oracle_judge_compensated(const struct state *state, uint8_t run)
{
    const struct books *books = &state->books;
    FOR_EACH_WORK (work, books) {
        const uint8_t owner = work->forward.run;

        /* A give-up terminates a child that compensates. The rule `missed` judges that work. */
        const bool is_covered = owner == run || (books->runs[owner].parent == run &&
                                                 books->runs[owner].status != RUN_TERMINATED);
        const bool remains = calls_are_open(&work->forward) ||
                             (work->forward.effect == HAPPENED && work->undo.effect != HAPPENED &&
                              (work->forward.is_acknowledged || work->forward.has_failed_late));
        if (is_covered && remains && work->excuses == 0 && !books->is_steered)
            work_fail(state, work, "skipped: a `compensate` has ended without reversing the work");
    }
}

/* ---- finished runs ---- */

enum listing { UNLISTED, NOTED, CALLS };

static bool is_known_in_order(const struct state *state, const struct work *work)
{
    if (state->books.is_forced || state->books.is_steered)
        return false;

    /* pawl cannot use such a report after every further attempt, nor during a compensation. */
    if (work->forward.is_denied_late)
        return false;

    /* A `try` can send completed work again, and pawl may then doubt that attempt. */
    const bool is_gone = work->forward.is_acknowledged && work->undo.is_acknowledged &&
                         !state->stage->shape->has_retry;
    return is_gone || work->forward.effect == NOT_HAPPENED || (work->traits & TRAIT_HARMLESS) != 0;
}

/* Finds out what an operator sees of each work who asks about the runs without a parent. */
static void listings_find(struct state *state, enum listing listings[WORKS_MAX])
{
    struct books *books = &state->books;
    for (uint8_t run = 0; run < books->run_count; run++) {
        const uint8_t parent = books->runs[run].parent;
        if (parent != NO_RUN && books->runs[parent].status != RUN_FORGOTTEN)
            continue;

        const struct bytes shown = state_ask(state, REQUEST_SHOW, run, &state->stage->arena);
        struct node_elements steps =
            node_elements_of(value_map_part(shown, BYTES_LITERAL("unknownSteps")));
        for (struct bytes step; node_element_next(&steps, &step);) {
            const struct bytes key = value_map_string(step, BYTES_LITERAL("key"));
            const bool is_note = value_map_part(step, BYTES_LITERAL("note")).size > 0;
            const struct work *work = books_work(books, key);
            if (bytes_equal(value_map_string(step, BYTES_LITERAL("cause")),
                            BYTES_LITERAL("unfinished")))
                continue; /* it names work that has not happened, and so excuses none that has */
            if (work == NULL) {
                /* It names a child or inherited work, which another run has dispatched. */
                for (uint8_t i = 0; i < books->work_count && !is_note; i++)
                    if (memcmp(books->works[i].forward.key, key.data, 36) != 0)
                        listings[i] = CALLS;
                continue;
            }

            if (!is_note && is_known_in_order(state, work))
                work_fail(state, work, "needless: work that is in order calls an operator");
            if (listings[work - books->works] != CALLS)
                listings[work - books->works] = is_note ? NOTED : CALLS;
        }
    }
}

/* Returns whether a cancel has asked for the compensation of the run's work. */
static bool is_cancelled(const struct books *books, uint8_t run)
{
    if (run == NO_RUN)
        return false;

    const struct known_run *known = &books->runs[run];
    const bool has_gone_forward = known->status == RUN_COMPLETED && has_passed_point(books, run);
    const bool is_itself =
        known->status == RUN_CANCELLED || (is_cancelled(books, known->parent) && !has_gone_forward);
    if (known->heir == NO_RUN)
        return is_itself;
    return is_cancelled(books, known->heir) && (is_itself || known->is_fully_inherited);
}

/* A failed run is unsettled as long as it has pending compensations. */
static bool has_failed(const struct books *books, uint8_t run)
{
    const struct known_run *known = &books->runs[run];
    if (known->heir != NO_RUN && has_failed(books, known->heir))
        return true;
    return known->parent == NO_RUN ? known->status == RUN_FAULTED
                                   : has_failed(books, known->parent);
}

static bool is_done(const struct books *books, char letter, uint8_t item)
{
    FOR_EACH_WORK (work, books)
        if (work->name[0] == letter && work->item == item && may_remain(work) &&
            work->forward.effect == HAPPENED)
            return true;
    return false;
}

static bool is_completed_as_written(const struct books *books)
{
    return books->runs[0].status == RUN_COMPLETED && !books->is_steered;
}

/* A completed child commits its parent, even if an operator has skipped its committing step. */
static bool is_protected_by_skip(const struct books *books, const struct work *later,
                                 const struct work *work)
{
    const unsigned skipped = MAY_REMAIN | HAS_RESULT;
    return strchr(later->protects, work->name[0]) != NULL &&
           (later->excuses & skipped) == skipped &&
           books->runs[later->forward.run].status == RUN_COMPLETED;
}

static bool is_unwanted(const struct state *state, const struct work *work)
{
    const struct books *books = &state->books;
    FOR_EACH_WORK (later, books)
        if (protects(later, work) || is_protected_by_skip(books, later, work))
            return false;

    /* The work that another branch has completed before the point of no return is final too. */
    const struct known_run *owner = &books->runs[work->forward.run];
    const bool is_returned = owner->status == RUN_COMPLETED && owner->parent != NO_RUN;
    if (work->name[0] == 'x' && (has_passed_point(books, work->forward.run) ||
                                 (is_returned && has_passed_point(books, owner->parent))))
        return false;
    if (is_cancelled(books, work->forward.run))
        return true;

    if (!is_completed_as_written(books) || (work->excuses & MAY_BE_UNLISTED) != 0)
        return false;

    /* A policy that replaces a failed child leaves that child's work (P22). */
    const bool is_replaced = state->stage->shape->retries_child && owner->status == RUN_FAULTED;
    if (work->name[0] != 'a' && work->name[0] != 'b')
        return !is_replaced && ((work->traits & TRAIT_TEMPORARY) != 0 ||
                                ((work->traits & TRAIT_WAITING) != 0 && !books->is_signalled));

    const bool is_whole = is_done(books, 'a', work->item) && is_done(books, 'b', work->item);
    const enum remainder remainder = state->stage->shape->remainder;
    return remainder == LEAVES_NOTHING || books->runs[0].is_withdrawn ||
           (remainder == LEAVES_ALL_OR_NOTHING && !is_whole);
}

static void remaining_judge(const struct state *state, const struct work *work,
                            enum listing listing)
{
    const struct books *books = &state->books;
    FOR_EACH_WORK (later, books)
        if (later > work && work_is_same(work, later) && may_remain(later) &&
            books_top(books, work->forward.run) == books_top(books, later->forward.run) &&
            work->undo.key[0] == '\0' && (work->traits & TRAIT_HARMLESS) == 0 &&
            (work->excuses & MAY_REPEAT) == 0 &&
            ((work->excuses | later->excuses) & IS_OF_ORPHAN) == 0 &&
            !state->stage->shape->retries_child)
            work_fail(state, work, "twice: the work was repeated under another key");

    if (listing == CALLS || (work->traits & TRAIT_HARMLESS) != 0)
        return;

    /* The author accepts the risk of an ordinary step by handling its error. */
    const bool is_ordinary =
        (work->traits & ~(TRAIT_SAFE | TRAIT_GUARDED)) == 0 && !work->forward.has_failed_late;
    const bool has_result = (work->excuses & HAS_RESULT) != 0 && work->forward.effect == HAPPENED;
    if (!work->forward.is_acknowledged && !has_result && (work->excuses & MAY_BE_UNLISTED) == 0 &&
        !(listing == NOTED && is_ordinary))
        work_fail(state, work, "missed: work in doubt calls nobody");

    if ((work->traits & TRAIT_COMPENSABLE) == 0 || (work->excuses & MAY_REMAIN) != 0 ||
        work->undo.effect == HAPPENED)
        return;
    if (work->undo.key[0] != '\0' && !has_failed(books, work->undo.run))
        work_fail(state, work, "missed: an unfinished compensation calls nobody");
    if (is_unwanted(state, work))
        work_fail(state, work, "missed: unwanted work remains, and calls nobody");
}

/* Returns whether a cancel has ended the run after its point of no return. A `skip` can deny that
 * the step has happened, and a run that has given up its child does not hear of that child's. */
static bool is_cut_short(const struct state *state, const struct work *work, uint8_t run)
{
    const struct books *books = &state->books;
    const struct known_run *known = &books->runs[run];
    if (known->status != RUN_CANCELLED || known->was_suspended || !is_point_of(books, work, run))
        return false;

    return (work->forward.is_acknowledged && !books->is_forced) ||
           (work->forward.effect == HAPPENED && work->forward.run == run && !books->is_steered);
}

/* The compensation of a child has that child's ID as its visit. */
static void owed_judge(struct state *state)
{
    const struct books *books = &state->books;
    struct run_row row;
    if (books->runs[0].status != RUN_FAULTED || books->is_steered ||
        !state_header(state, 0, &state->stage->arena, &row))
        return;

    FOR_EACH_WORK (work, books)
        if (work->forward.run != 0 && work->forward.effect != NOT_HAPPENED)
            return;
    for (uint8_t run = 1; run < books->run_count; run++)
        if (books->runs[run].status != RUN_CANCELLED || books->runs[run].was_suspended)
            return;

    const struct pending_undo *undos = row.undos.elements;
    for (size_t i = 0; i < row.undos.count; i++)
        if (id128_parse(undos[i].visit, &(struct id128){}))
            state_fail(state, "phantom: a failed run keeps the compensation of a cancelled child");
}

static void ending_judge(struct state *state)
{
    const struct books *books = &state->books;
    const struct shape *shape = state->stage->shape;
    enum listing listings[WORKS_MAX] = {UNLISTED};
    listings_find(state, listings);
    owed_judge(state);
    FOR_EACH_WORK (work, books)
        if (may_remain(work))
            remaining_judge(state, work, listings[work - books->works]);

    FOR_EACH_WORK (work, books)
        for (uint8_t run = 0; run < books->run_count; run++)
            if (is_cut_short(state, work, run))
                work_fail(state, work, "omitted: a run was cancelled after its point of no return");

    if (!is_completed_as_written(books) || shape->remainder != LEAVES_ALL)
        return;
    for (uint8_t item = shape->has_items; item <= 2 * shape->has_items; item++)
        if (!is_done(books, 'a', item) || !is_done(books, 'b', item))
            state_fail(state, "omitted: the run has completed without all of its work");

    /* A loop can be inside or outside the branches. */
    if (shape->keeps_sibling && !is_done(books, 'x', 0) &&
        !(is_done(books, 'x', 1) && is_done(books, 'x', 2)))
        state_fail(state, "omitted: the run has completed without the work of a branch");
}

static bool has_doubt(const struct books *books)
{
    FOR_EACH_WORK (work, books)
        if (work->forward.effect == MAYBE || work->undo.effect == MAYBE)
            return true;
    return false;
}

/* A compensation rightly stops after a commit, and a write after a caught failure whose work has
 * happened. The books must show that reason. */
static bool is_rightly_held(struct state *state)
{
    bool has_commit = false, has_lost_result = false;
    FOR_EACH_WORK (work, &state->books) {
        const struct calls *calls = &work->forward;
        has_commit |= work->protects[0] != '\0' && calls->effect == HAPPENED;
        has_lost_result |=
            calls->effect != NOT_HAPPENED && (!calls->is_acknowledged || calls->late_step != 0);
    }

    for (uint8_t run = 0; run < state->books.run_count; run++) {
        if (state->books.runs[run].status != RUN_PAUSED)
            continue;

        const struct bytes why = state_ask(state, REQUEST_WHY, run, &state->stage->arena);
        struct node_elements waits = node_elements_of(value_map_part(why, BYTES_LITERAL("waits")));
        for (struct bytes wait; node_element_next(&waits, &wait);) {
            const struct doubt doubt = doubt_unpack(value_map_part(wait, BYTES_LITERAL("doubt")));
            const bool is_of_catch =
                doubt.check == DOUBT_CAUGHT_UNKNOWN || doubt.check == DOUBT_CAUGHT_EFFECT;
            const bool is_of_commit =
                doubt.check == DOUBT_PRECEDES_COMMIT || doubt.check == DOUBT_PASSED_COMMIT;
            if ((has_commit && is_of_commit) || (has_lost_result && is_of_catch))
                return true;
        }
    }
    return false;
}

void oracle_judge_state(struct state *state, bool is_idle)
{
    const struct books *books = &state->books;
    const struct shape *shape = state->stage->shape;
    const struct view view = rows_view(&state->rows);
    bool is_any_open = false, is_any_paused = false, has_any_failed = false;
    for (uint8_t run = 0; run < books->run_count; run++) {
        is_any_open |= run_status_is_open(books->runs[run].status);
        is_any_paused |= books->runs[run].status == RUN_PAUSED;
        has_any_failed |= books->runs[run].status == RUN_FAULTED;
        if ((state->changed_runs >> run & 1) != 0 && books->runs[run].status != RUN_FORGOTTEN)
            wf_check(state->stage->engine, &view, books->runs[run].id);
    }

    if (shape->survives_outage && !books->is_troubled && is_any_paused && !is_rightly_held(state))
        state_fail(state, "needless: an outage has stopped a run");

    /* Where work can be left, a paused child may be one that its parent has given up. */
    const bool has_stopped =
        shape->remainder == LEAVES_ALL ? is_any_paused : books->runs[0].status == RUN_PAUSED;
    if (shape->survives_outage && !books->needs_operator && !has_doubt(books) && !has_any_failed &&
        has_stopped && !is_rightly_held(state))
        state_fail(state, "needless: a run has stopped although its workers have answered");
    if (shape->is_safe && !books->is_forced && books->runs[0].status == RUN_FAULTED)
        state_fail(state, "needless: a run with safe defaults has failed");

    if (is_idle && is_any_open && !is_any_paused)
        state_fail(state, "stuck: an open run waits for nothing");
    if (is_idle && !is_any_open)
        ending_judge(state);
}
