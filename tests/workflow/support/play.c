#include "tests/workflow/support/play.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/workflow/support/sizes.h"
#include "workflow/run/control/control.h"

const char *const play_versions[VERSIONS] = {"1.0.0", "2.0.0", "3.0.0"};

bool play_fail(struct play *play, const char *what)
{
    if (play->violation[0] == '\0')
        (void)snprintf(play->violation, sizeof play->violation, "%s", what);
    return false;
}

uint64_t play_draw(struct play *play, uint64_t below)
{
    return world_random(&play->world) % below;
}

struct bytes play_value(struct play *play, uint64_t n)
{
    struct buffer map = {.limit = 0};
    pack_map(&map, play->sizes != 0 ? 2 : 1);
    pack_pair_unsigned(&map, "n", n);
    if (play->sizes != 0)
        sizes_pad(&map, &play->sizes);
    const struct bytes value = arena_copy(&play->lasting, buffer_bytes(&map));
    buffer_done(&map);
    return value;
}

bool play_run_choose(struct play *play, struct id128 *run_out)
{
    size_t count = 0;
    for (size_t i = 0; i < play->world.shelf.count; i++)
        if (play->world.shelf.row[i].table == TABLE_INSTANCE && play_draw(play, ++count) == 0)
            memcpy(run_out->byte, play->world.shelf.row[i].key.data, sizeof run_out->byte);
    return count > 0;
}

/* ---- The model of hand-outs. ---- */

static bool is_same_step(const struct msg_handout *a, const struct msg_handout *b)
{
    return a->step == b->step && id128_equal(a->run, b->run);
}

struct controlled *play_controlled(struct play *play, struct id128 run)
{
    for (size_t i = 0; i < play->controlled_count; i++)
        if (id128_equal(play->controlled[i].run, run))
            return &play->controlled[i];
    return NULL;
}

static bool is_undo(const struct msg_handout *handout)
{
    const struct bytes key = handout->idempotency_key, end = BYTES_LITERAL("/undo");
    return key.size > end.size && memcmp(key.data + key.size - end.size, end.data, end.size) == 0;
}

/* The other run has something that the fork has taken over, or does not know what that is. */
static bool has_inherited(struct play *play, const struct forked *fork)
{
    struct arena arena = {.limit = 0};
    struct run_row row;
    bool has = fork->inherited == 0;
    if (play_header(play, &arena, fork->from, &row)) {
        const struct pending_undo *undos = row.undos.elements;
        for (size_t i = 0; i < row.undos.count; i++)
            has |= undos[i].number < 64 && (fork->inherited >> undos[i].number & 1) != 0;
    }
    arena_done(&arena);
    return has;
}

static bool fork_check(struct play *play, const struct msg_handout *fresh)
{
    for (size_t i = 0; i < play->fork_count; i++) {
        const struct forked *fork = &play->forks[i];
        if (id128_equal(fork->run, fresh->run) && fresh->step < 64 &&
            (fork->done >> fresh->step & 1) != 0)
            return play_fail(play, "a step was done again that counts as done");
        if (id128_equal(fork->from, fresh->run) && fork->undoes && is_undo(fresh) &&
            has_inherited(play, fork))
            return play_fail(play, "two runs undo what one has done");
    }
    return true;
}

static bool is_irrevocable(struct play *play, struct id128 run)
{
    struct arena arena = {.limit = 0};
    struct run_row row;
    const bool is_so = play_header(play, &arena, run, &row) && run_is_irrevocable(&row);
    arena_done(&arena);
    return is_so;
}

static bool handout_check(struct play *play, size_t at)
{
    const struct msg_handout *fresh = &play->world.handouts[at].handout;
    if (!fork_check(play, fresh))
        return false;
    const struct controlled *controlled = play_controlled(play, fresh->run);
    if (controlled != NULL && controlled->is_paused)
        return play_fail(play, "a paused run has begun a step");
    if (controlled != NULL && controlled->is_cancelled && !is_undo(fresh) &&
        !is_irrevocable(play, fresh->run))
        return play_fail(play, "a cancelled run has begun something new");
    for (size_t i = 0; i < at; i++) {
        const struct msg_handout *old = &play->world.handouts[i].handout;
        if (fence_equal(&old->fence, &fresh->fence))
            return play_fail(play, "a fence was used twice");
        if (!is_same_step(old, fresh))
            continue;
        if (play->fates[i] == FATE_OUT)
            return play_fail(play, "a step was handed out twice");
        if (play->fates[i] == FATE_ACCEPTED && play->outcomes[i] == REPORT_COMPLETED)
            return play_fail(play, "a completed step was handed out again");
        if (old->is_at_most_once && play->fates[i] == FATE_ENDED)
            return play_fail(play, "an at-most-once step was handed out again");
        if (old->attempt >= fresh->attempt)
            return play_fail(play, "an attempt did not rise");
        if (!bytes_equal(old->idempotency_key, fresh->idempotency_key))
            return play_fail(play, "the idempotency key of a step changed");
    }
    return true;
}

static size_t handout_find(const struct play *play, const struct msg_fence *fence)
{
    for (size_t i = 0; i < play->world.handout_count; i++)
        if (fence_equal(&play->world.handouts[i].handout.fence, fence))
            return i;
    return SIZE_MAX;
}

static bool fates_follow(struct play *play, const struct decision *decision)
{
    for (size_t i = 0; i < decision->release_count; i++) {
        size_t at = handout_find(play, &decision->releases[i].fence);
        if (at == SIZE_MAX || play->fates[at] != FATE_OUT)
            return play_fail(play, "a hand-out ended that was not out");
        play->fates[at] = FATE_ENDED;
    }
    size_t count = play->world.handout_count;
    play->fates = realloc(play->fates, (count + 1) * sizeof *play->fates);
    play->outcomes = realloc(play->outcomes, (count + 1) * sizeof *play->outcomes);
    assert(play->fates != NULL && play->outcomes != NULL);
    for (size_t i = play->fate_count; i < count; i++) {
        play->fates[i] = FATE_OUT;
        play->outcomes[i] = 0;
        if (!handout_check(play, i))
            return false;
    }
    play->fate_count = count;
    return true;
}

/* ---- The rows as a whole. ---- */

bool play_header(struct play *play, struct arena *arena, struct id128 run, struct run_row *row)
{
    struct bytes value;
    return world_get(&play->world, TABLE_INSTANCE, id128_bytes(&run), &value) &&
           run_row_read(value, arena, row) == PAWL_OK;
}

static bool is_timer_at(const struct token_row *token, uint32_t number)
{
    const struct task_frame *frames = token->frames.elements;
    if (token->timer == number || token->awaited.attempt_timer == number)
        return true;
    for (size_t i = 0; i < token->frames.count; i++)
        if (frames[i].timeout_timer == number || frames[i].attempt_timer == number)
            return true;
    return false;
}

static bool is_timer_of(const struct run_row *row, uint32_t number)
{
    const struct token_row *tokens = row->tokens.elements;
    for (size_t i = 0; run_status_is_open(row->status) && i < row->tokens.count; i++)
        if (is_timer_at(&tokens[i], number))
            return true;
    return run_status_is_open(row->status) && row->stopping.children.count > 0 &&
           row->stopping.timer == number;
}

static bool timer_check(struct play *play, struct arena *arena, const struct shelf_row *row)
{
    struct timer_row timer;
    struct run_row header;
    struct id128 run;
    uint64_t due_us;
    uint32_t number;
    if (!key_timer_parse(row->key, &due_us, &run, &number) ||
        codec_decode(&schema_timer_row, row->value, arena, &timer, NULL) != PAWL_OK)
        return play_fail(play, "a timer is damaged");
    if (timer.kind > TIMER_CONTINUE) /* of no run, or one that looks for events if it is there */
        return true;
    if (!play_header(play, arena, run, &header) || !is_timer_of(&header, number))
        return play_fail(play, "a timer belongs to nobody");
    return true;
}

static bool ready_check(struct play *play, struct arena *arena, const struct shelf_row *row)
{
    struct run_row header;
    struct ready_place place;
    if (!key_ready_parse(row->key, &place) || !play_header(play, arena, place.run, &header))
        return play_fail(play, "a ready row has no run");
    const struct step_row *step = awaited_step(&header, place.step);
    if (step == NULL)
        return play_fail(play, "a ready row has no step");
    return step->state == STEP_READY || play_fail(play, "a ready row's step is not ready");
}

bool play_rows_check(struct play *play)
{
    struct arena arena = {.limit = 0};
    bool is_sound = true;
    for (size_t i = 0; i < play->world.shelf.count && is_sound; i++) {
        const struct shelf_row *row = &play->world.shelf.row[i];
        if (row->table == TABLE_TIMER)
            is_sound = timer_check(play, &arena, row);
        else if (row->table == TABLE_READY || row->table == TABLE_FAIL_FAST)
            is_sound = ready_check(play, &arena, row);
    }
    arena_done(&arena);
    return is_sound;
}

/* What is done again under the same idempotency key is undone once. */
static bool undos_check(struct play *play, const struct run_row *row)
{
    const struct pending_undo *undos = row->undos.elements;
    for (size_t i = 0; i < row->undos.count; i++)
        for (size_t k = 0; k < i; k++)
            if (undos[i].task == undos[k].task && bytes_equal(undos[i].visit, undos[k].visit))
                return play_fail(play, "one piece of work would be undone twice");
    return true;
}

/* A committing step in doubt comes first. Compensations of other steps with an unknown outcome
 * follow all others. */
static uint32_t undo_next(const struct run_row *row)
{
    const struct pending_undo *undos = row->undos.elements;
    for (size_t i = row->undos.count; i-- > 0;)
        if (undos[i].is_commit)
            return undos[i].number;

    for (size_t i = row->undos.count; i-- > 0;)
        if (!undos[i].is_unknown)
            return undos[i].number;
    return undos[row->undos.count - 1].number;
}

/* Of everything that may be undone at a fault of a whole run, the newest comes first. */
static bool undo_order_check(struct play *play, const struct decision *decision)
{
    struct arena arena = {.limit = 0};
    bool is_sound = true;
    for (size_t i = 0; i < decision->write_count && is_sound; i++) {
        const struct row_write *write = &decision->writes[i];
        struct run_row row;
        if (write->table != TABLE_INSTANCE || run_row_read(write->value, &arena, &row) != PAWL_OK ||
            row.tokens.count != 1 || row.undos.count == 0)
            continue;
        is_sound = undos_check(play, &row);
        const struct undoing *undoing = &((const struct token_row *)row.tokens.elements)->undoing;
        if (is_sound && undoing->is_on && !undoing->has_scope && undoing->undo != undo_next(&row))
            is_sound = play_fail(play, "a compensation is not in reverse order");
    }
    arena_done(&arena);
    return is_sound;
}

/* ---- Deciding. ---- */

/* Reads the next history record, from the write `*at` on. Returns false after the last. */
static bool record_next(const struct decision *decision, size_t *at, struct arena *arena,
                        struct journal_record *record_out)
{
    while (*at < decision->write_count) {
        const struct row_write *write = &decision->writes[(*at)++];
        if (write->table == TABLE_JOURNAL && !write->is_deleted &&
            journal_record_read(write->value, arena, record_out) == PAWL_OK)
            return true;
    }
    return false;
}

static void decision_show(struct play *play, const struct command *command,
                          const struct decision *decision)
{
    printf("%" PRIu64 " command %d: %s, %zu writes, %zu hand-outs\n", play->world.now_us,
           (int)command->kind, pawl_error_name(decision->rejection), decision->write_count,
           decision->handout_count);
    struct arena arena = {.limit = 0};
    struct journal_record record;
    for (size_t at = 0; record_next(decision, &at, &arena, &record);) {
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            printf("    %s %.*s step %u\n", event_name(events[k].kind), (int)events[k].task.size,
                   events[k].task.size > 0 ? (const char *)events[k].task.data : "",
                   events[k].step);
    }
    arena_done(&arena);
    for (size_t i = 0; i < decision->handout_count; i++) {
        const struct bytes key = decision->handouts[i].handout.idempotency_key;
        printf("    -> %.*s\n", (int)key.size, (const char *)key.data);
    }
}

/* A parent cancels its child by a timer. Like an operator's cancel, that ends a pause. */
static void cancels_follow(struct play *play, const struct decision *decision)
{
    struct arena arena = {.limit = 0};
    struct journal_record record;
    for (size_t at = 0; record_next(decision, &at, &arena, &record);) {
        const struct journal_event *first = record.events.elements;
        struct controlled *controlled = play_controlled(play, record.run);
        if (controlled != NULL && record.events.count > 0 && first->kind == EV_CONTROLLED &&
            wf_control_named(first->type) == CONTROL_CANCEL)
            controlled->is_paused = false;
    }
    arena_done(&arena);
}

static void records_follow(struct play *play, const struct decision *decision)
{
    const struct view view = world_view(&play->world);
    struct arena arena = {.limit = 0};
    struct journal_record record;
    for (size_t at = 0; record_next(decision, &at, &arena, &record);)
        if (!books_follow(&play->books, &view, &record))
            (void)play_fail(play, play->books.violation);
    arena_done(&arena);
    books_straggle(&play->books, 8);
}

/* Returns false if the messages outgrow the limit, as when an endless loop starts children. */
static bool deliver_messages(struct play *play)
{
    enum { TIMERS_MAX = 2000 };
    const struct shelf_row *row;
    int fired = 0;

    /* Each round carries the messages between runs one level further. Time passes, so that a run
     * that never waits cannot prolong a round. */
    for (int round = 0; round < 2 * DEFINITIONS; round++) {
        play->world.now_us++;
        while ((row = world_first(&play->world, TABLE_TIMER)) != NULL &&
               timer_key_due_us(row->key) < play->world.now_us && play->violation[0] == '\0') {
            if (++fired > TIMERS_MAX)
                return false;
            play_timer(play);
        }
    }
    return true;
}

void play_audit(struct play *play)
{
    enum { TERMINATIONS_MAX = 4 };

    /* The audit would take a message that is still under way for a lost one. An endless loop sends
     * more of them until it is terminated. */
    for (int terminations = 0; !deliver_messages(play); terminations++) {
        if (terminations == TERMINATIONS_MAX) {
            play->unaudited_count++;
            return;
        }
        play_terminate_all(play);
    }

    const struct view view = world_view(&play->world);
    books_straggle(&play->books, 1);
    if (!books_audit(&play->books, &view))
        (void)play_fail(play, play->books.violation);
}

const struct decision *play_decide(struct play *play, const struct command *command)
{
    play->decisions++;
    const struct decision *decision = world_decide(&play->world, command);
    if (play->is_shown)
        decision_show(play, command, decision);
    if (command->kind == CMD_TIMER_FIRE)
        cancels_follow(play, decision);
    if (decision->rejection != PAWL_OK && decision->rejection != PAWL_E_STALE &&
        decision->write_count > 0)
        (void)play_fail(play, "a rejection wrote something");
    if (decision->rejection == PAWL_E_CORRUPT || decision->rejection == PAWL_E_INTERNAL ||
        decision->rejection == PAWL_E_EXPRESSION)
        (void)play_fail(play, pawl_error_name(decision->rejection));
    if (decision->rejection != PAWL_OK && command->kind == CMD_DISPATCH)
        (void)play_fail(play, "a dispatch has failed");
    (void)(fates_follow(play, decision) && undo_order_check(play, decision));
    if (!deeds_follow(&play->deeds, decision) && !play->is_mapped)
        (void)play_fail(play, "an idempotency key stands for two pieces of work");
    if (!taken_follow(&play->taken, decision))
        (void)play_fail(play, "a run takes an event again");
    play_signals_follow(play, decision);
    records_follow(play, decision);
    return decision;
}
