/* Random plays: random definitions, random commands in random order, every decision made twice (see
 * world.h), and a model that knows no engine but knows what has been promised.
 *
 *   workflow_random_test [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show]
 *
 * With a mutant the test succeeds when some seed finds it. */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "author.h"
#include "deeds.h"
#include "taken.h"
#include "workflow/run/mutant.h"
#include "world.h"

enum { DEFINITIONS = 3, VERSIONS = 3, SESSIONS = 4, STARTS_MAX = 64, COMMANDS = 160 };
static const char *const versions[VERSIONS] = {"1.0.0", "2.0.0", "3.0.0"};

/* What became of a hand-out. */
enum fate { FATE_OUT, FATE_ACCEPTED, FATE_ENDED };

struct known_start {
    struct command command;
    struct bytes answer; /* in lasting */
};

/* What a person has asked of a run, and was told that it is so. */
struct controlled {
    struct id128 run;
    bool is_paused, is_cancelled;
    bool is_set; /* its data */
};

/* A run that has the past of another one. */
struct forked {
    struct id128 run, from;
    bool undoes;   /* what was done in that past */
    uint64_t done; /* steps of it that had completed: a bit for each of the first 64 */
};

struct play {
    struct world world;
    struct forked forks[STARTS_MAX];
    size_t fork_count;
    struct controlled controlled[STARTS_MAX];
    size_t controlled_count;
    struct deeds deeds;
    struct taken taken;
    enum fate *fates;  /* one per hand-out of the world */
    uint8_t *outcomes; /* accepted ones */
    size_t fate_count;
    struct known_start starts[STARTS_MAX];
    size_t start_count;
    uint64_t request_last;
    bool has_session[SESSIONS];
    struct arena lasting;
    char violation[sizeof((struct pawl_diag *)0)->text];
    bool is_mutant, is_shown;
    bool is_controlled; /* by a person, in every second play: who ends a run hides what it does */
    bool is_forked;     /* in every second of these */
    uint64_t completed, faulted, paused, migrated, forked, decisions, taken_count;
};

static bool fail(struct play *play, const char *what)
{
    if (play->violation[0] == '\0')
        (void)snprintf(play->violation, sizeof play->violation, "%s", what);
    return false;
}

static uint64_t draw(struct play *play, uint64_t below)
{
    return world_random(&play->world) % below;
}

/* ---- The model of hand-outs. ---- */

static bool is_same_step(const struct msg_handout *a, const struct msg_handout *b)
{
    return a->step == b->step && id128_equal(a->run, b->run);
}

static struct controlled *controlled_of(struct play *play, struct id128 run)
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

static bool fork_check(struct play *play, const struct msg_handout *fresh)
{
    for (size_t i = 0; i < play->fork_count; i++) {
        const struct forked *fork = &play->forks[i];
        if (id128_equal(fork->run, fresh->run) && fresh->step < 64 &&
            (fork->done >> fresh->step & 1) != 0)
            return fail(play, "a step was done again that counts as done");
        if (id128_equal(fork->from, fresh->run) && fork->undoes && is_undo(fresh))
            return fail(play, "two runs undo what one has done");
    }
    return true;
}

static bool handout_check(struct play *play, size_t at)
{
    const struct msg_handout *fresh = &play->world.handouts[at].handout;
    if (!fork_check(play, fresh))
        return false;
    const struct controlled *controlled = controlled_of(play, fresh->run);
    if (controlled != NULL && controlled->is_paused)
        return fail(play, "a paused run has begun a step");
    if (controlled != NULL && controlled->is_cancelled && !is_undo(fresh))
        return fail(play, "a cancelled run has begun something new");
    for (size_t i = 0; i < at; i++) {
        const struct msg_handout *old = &play->world.handouts[i].handout;
        if (fence_equal(&old->fence, &fresh->fence))
            return fail(play, "a fence was used twice");
        if (!is_same_step(old, fresh))
            continue;
        if (play->fates[i] == FATE_OUT)
            return fail(play, "a step was handed out twice");
        if (play->fates[i] == FATE_ACCEPTED && play->outcomes[i] == REPORT_COMPLETED)
            return fail(play, "a completed step was handed out again");
        if (old->is_at_most_once && play->fates[i] == FATE_ENDED)
            return fail(play, "an at-most-once step was handed out again");
        if (old->attempt >= fresh->attempt)
            return fail(play, "an attempt did not rise");
        if (!bytes_equal(old->idempotency_key, fresh->idempotency_key))
            return fail(play, "the idempotency key of a step changed");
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
            return fail(play, "a hand-out ended that was not out");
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

static bool header_of(struct play *play, struct arena *arena, struct id128 run, struct run_row *row)
{
    struct bytes value;
    return world_get(&play->world, TABLE_INSTANCE, id128_bytes(&run), &value) &&
           run_row_read(value, arena, row) == PAWL_OK;
}

/* One that somebody may see. */
static bool has_run(struct play *play, struct id128 run)
{
    struct arena arena = {.limit = 0};
    struct run_row row;
    const bool is_there = header_of(play, &arena, run, &row) && row.status != RUN_FORGOTTEN;
    arena_done(&arena);
    return is_there;
}

static bool is_timer_at(const struct token_row *token, uint32_t number)
{
    const struct task_frame *frames = token->frames.elements;
    if (token->timer == number)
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
    return false;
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
        return fail(play, "a timer is damaged");
    if (timer.kind > TIMER_CONTINUE) /* of no run, or one that looks for events if it is there */
        return true;
    if (!header_of(play, arena, run, &header) || !is_timer_of(&header, number))
        return fail(play, "a timer belongs to nobody");
    return true;
}

static bool ready_check(struct play *play, struct arena *arena, const struct shelf_row *row)
{
    struct run_row header;
    struct ready_place place;
    if (!key_ready_parse(row->key, &place) || !header_of(play, arena, place.run, &header))
        return fail(play, "a ready row has no run");
    const struct step_row *step = awaited_step(&header, place.step);
    if (step == NULL)
        return fail(play, "a ready row has no step");
    return step->state == STEP_READY || fail(play, "a ready row's step is not ready");
}

static bool rows_check(struct play *play)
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
                return fail(play, "one piece of work would be undone twice");
    return true;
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
        const struct pending_undo *undos = row.undos.elements;
        if (is_sound && undoing->is_on && !undoing->has_scope &&
            undoing->undo != undos[row.undos.count - 1].number)
            is_sound = fail(play, "a compensation is not in reverse order");
    }
    arena_done(&arena);
    return is_sound;
}

/* ---- Deciding. ---- */

static void decision_show(struct play *play, const struct command *command,
                          const struct decision *decision)
{
    printf("%" PRIu64 " command %d: %s, %zu writes, %zu hand-outs\n", play->world.now_us,
           (int)command->kind, pawl_error_name(decision->rejection), decision->write_count,
           decision->handout_count);
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < decision->write_count; i++) {
        struct journal_record record;
        if (decision->writes[i].table != TABLE_JOURNAL ||
            journal_record_read(decision->writes[i].value, &arena, &record) != PAWL_OK)
            continue;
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

static const struct decision *decide(struct play *play, const struct command *command)
{
    play->decisions++;
    const struct decision *decision = world_decide(&play->world, command);
    if (play->is_shown)
        decision_show(play, command, decision);
    if (decision->rejection != PAWL_OK && decision->rejection != PAWL_E_STALE &&
        decision->write_count > 0)
        (void)fail(play, "a rejection wrote something");
    (void)(fates_follow(play, decision) && undo_order_check(play, decision));
    if (!deeds_follow(&play->deeds, decision))
        (void)fail(play, "an idempotency key stands for two pieces of work");
    if (!taken_follow(&play->taken, decision))
        (void)fail(play, "a run takes an event again");
    return decision;
}

/* ---- The commands. ---- */

static void play_start(struct play *play)
{
    char name[8], id[8];
    (void)snprintf(name, sizeof name, "d%u", (unsigned)draw(play, DEFINITIONS));
    (void)snprintf(id, sizeof id, "w%u", (unsigned)draw(play, 8));
    static const uint8_t input[] = {0x81, 0xa1, 'n', 0x01};
    struct command command = {
        .kind = CMD_START,
        .request = world_id(++play->request_last),
        .start = {.namespace_name = BYTES_LITERAL("test"),
                  .definition = arena_copy(&play->lasting, bytes_string(name)),
                  .version = bytes_string(versions[draw(play, VERSIONS)]),
                  .workflow_id = arena_copy(&play->lasting, bytes_string(id)),
                  .input = bytes_of(input, sizeof input),
                  .on_conflict = (uint8_t)draw(play, 3),
                  .on_reuse = (uint8_t)draw(play, 3)}};
    const struct decision *decision = decide(play, &command);
    if (decision->rejection != PAWL_OK || play->start_count == STARTS_MAX)
        return;
    play->starts[play->start_count++] = (struct known_start){
        .command = command, .answer = arena_copy(&play->lasting, decision->answer)};
}

static void play_start_again(struct play *play)
{
    if (play->start_count == 0)
        return;
    const struct known_start *known = &play->starts[draw(play, play->start_count)];
    const struct decision *decision = decide(play, &known->command);
    if (!bytes_equal(decision->answer, known->answer) || decision->write_count > 0)
        (void)fail(play, "a repeated request got another answer");
}

static bool run_choose(struct play *play, struct id128 *run_out)
{
    size_t count = 0;
    for (size_t i = 0; i < play->world.shelf.count; i++)
        if (play->world.shelf.row[i].table == TABLE_INSTANCE && draw(play, ++count) == 0)
            memcpy(run_out->byte, play->world.shelf.row[i].key.data, sizeof run_out->byte);
    return count > 0;
}

/* For all who listen, or for one run alone; now and then one that has come before. */
static void play_publish(struct play *play)
{
    char id[16];
    struct buffer event = {.limit = 0};
    struct command command = {.kind = CMD_PUBLISH,
                              .request = world_id(++play->request_last),
                              .publish = {.namespace_name = BYTES_LITERAL("test"),
                                          .is_for_run = draw(play, 3) == 0,
                                          .keep_ms = 1 + draw(play, 2000)}};
    (void)snprintf(id, sizeof id, "n%u", (unsigned)draw(play, 1000));
    pack_map(&event, 3);
    pack_pair_string(&event, "id", bytes_string(id));
    (void)snprintf(id, sizeof id, "e%u", (unsigned)draw(play, AUTHOR_EVENTS));
    pack_pair_string(&event, "type", bytes_string(id));
    pack_text(&event, "data");
    pack_map(&event, 1);
    pack_pair_unsigned(&event, "n", draw(play, 4));
    command.publish.event = buffer_bytes(&event);
    if (!command.publish.is_for_run || run_choose(play, &command.publish.run))
        (void)decide(play, &command);
    buffer_done(&event);
}

static struct msg_report report_of(struct play *play, const struct msg_handout *handout)
{
    static const char *const types[] = {"communication", "timeout", "https://example.com/bad",
                                        "validation"};
    static const uint8_t output[] = {0x81, 0xa1, 'n', 0x02};
    struct msg_report report = {.run = handout->run,
                                .step = handout->step,
                                .fence = handout->fence,
                                .outcome = REPORT_COMPLETED};
    if (draw(play, 3) > 0)
        report.output = bytes_of(output, sizeof output);
    if (draw(play, 3) > 0)
        return report;
    report.outcome = REPORT_FAILED;
    report.output = bytes_of(NULL, 0);
    report.fault.type = bytes_string(types[draw(play, 4)]);
    report.fault.is_final = draw(play, 8) == 0;
    report.fault.retry_after_ms = draw(play, 4) == 0 ? draw(play, 1000) : 0;
    return report;
}

/* Mostly of what is out; sometimes of anything that ever was. */
static size_t handout_choose(struct play *play)
{
    size_t count = play->fate_count;
    size_t at = draw(play, count);
    for (size_t i = 0; i < count && draw(play, 8) > 0; i++) {
        if (play->fates[at] == FATE_OUT)
            break;
        at = (at + 1) % count;
    }
    return at;
}

static void play_report(struct play *play)
{
    if (play->fate_count == 0)
        return;
    size_t at = handout_choose(play);
    struct world_handout handout = play->world.handouts[at];
    struct command command = {.kind = CMD_STEP_REPORT,
                              .request = world_id(++play->request_last),
                              .session = handout.session,
                              .report = report_of(play, &handout.handout)};
    enum fate before = play->fates[at];
    uint8_t accepted = play->outcomes[at];
    const struct decision *decision = decide(play, &command);
    bool is_taken = decision->rejection == PAWL_OK && decision->write_count > 0;
    if (is_taken && before != FATE_OUT)
        (void)fail(play, "a report was taken under a fence that was not out");
    const bool is_forgotten =
        decision->rejection == PAWL_E_NOT_FOUND && !has_run(play, command.report.run);
    if (decision->rejection != PAWL_OK && before == FATE_ACCEPTED && !is_forgotten &&
        accepted == command.report.outcome)
        (void)fail(play, "a report that was accepted was refused when it came again");
    if (!is_taken && before == FATE_OUT)
        (void)fail(play, "a report under the current fence was refused");
    if (decision->rejection == PAWL_OK && decision->write_count == 0 &&
        accepted != command.report.outcome)
        (void)fail(play, "a report was answered accepted that never was");
    if (!is_taken)
        return;
    play->fates[at] = FATE_ACCEPTED;
    play->outcomes[at] = command.report.outcome;
}

static void play_lease(struct play *play)
{
    if (play->fate_count == 0)
        return;
    size_t at = handout_choose(play);
    struct command command = {
        .kind = CMD_LEASE_LOST,
        .lease = {play->world.handouts[at].session, play->world.handouts[at].handout.fence}};
    bool was_out = play->fates[at] == FATE_OUT;
    const struct decision *decision = decide(play, &command);
    if (!was_out && decision->write_count > 0)
        (void)fail(play, "a lease was lost that nobody held");
}

static void play_timer(struct play *play)
{
    const struct shelf_row *row = world_first(&play->world, TABLE_TIMER);
    if (row == NULL)
        return;
    uint64_t due_us = timer_key_due_us(row->key);
    bool is_far = due_us > play->world.now_us + (uint64_t)3600 * 1000000;
    if (draw(play, 4) > 0 && !is_far && due_us > play->world.now_us)
        play->world.now_us = due_us;
    struct command command = {.kind = CMD_TIMER_FIRE,
                              .timer_key = arena_copy(&play->lasting, row->key)};
    const struct decision *decision = decide(play, &command);
    if (decision->write_count > 0 && due_us > play->world.now_us)
        (void)fail(play, "a timer fired early");
}

static void play_dispatch(struct play *play)
{
    char type[8] = "shell";
    const uint64_t kind = draw(play, 2 * AUTHOR_TYPES + 1);
    if (kind < 2 * AUTHOR_TYPES)
        (void)snprintf(type, sizeof type, "%c%u", kind % 2 == 0 ? 't' : 'u', (unsigned)kind / 2);
    struct command command = {.kind = CMD_DISPATCH,
                              .type = world_type(&play->lasting, "test", type)};
    (void)decide(play, &command);
}

static void play_session(struct play *play)
{
    static const char *const names[] = {"t0", "t1", "t2", "t3", "u0", "u1", "u2", "u3", "shell"};
    struct bytes types[sizeof names / sizeof names[0]];
    size_t count = 0;
    size_t at = draw(play, SESSIONS);
    play->has_session[at] = !play->has_session[at];
    if (!play->has_session[at]) {
        dispatch_session_remove(play->world.dispatch, world_id(1000000 + at));
        return;
    }
    for (size_t i = 0; i < 8; i++)
        if (draw(play, 3) > 0)
            types[count++] = world_type(&play->lasting, "test", names[i]);
    enum pawl_error error = dispatch_session_put(play->world.dispatch, world_id(1000000 + at),
                                                 types, count, 1 + (uint32_t)draw(play, 3));
    assert(error == PAWL_OK);
}

static void controlled_follow(struct play *play, const struct msg_control *control)
{
    struct controlled *known = controlled_of(play, control->run);
    if (known == NULL && play->controlled_count < STARTS_MAX) {
        known = &play->controlled[play->controlled_count++];
        *known = (struct controlled){.run = control->run};
    }
    if (known == NULL)
        return;
    if (control->act == CONTROL_PAUSE)
        known->is_paused = true;
    else if (control->act == CONTROL_SET)
        known->is_set = true;
    else if (control->act == CONTROL_CANCEL)
        known->is_cancelled = true;
}

/* What a person gives with an act. */
static void control_fill(struct play *play, struct msg_control *control)
{
    static const char *const tasks[] = {"t0", "t1", "t2", "t3"};
    static const uint8_t data[] = {0x81, 0xa1, 'n', 0x03};
    if (control->act == CONTROL_MOVE)
        control->task = bytes_string(tasks[draw(play, 4)]);
    if (control->act == CONTROL_MIGRATE)
        control->version = bytes_string(versions[draw(play, VERSIONS)]);
    if (control->act == CONTROL_SET && draw(play, 2) == 0)
        control->variables = bytes_of(data, sizeof data);
    if (control->act >= CONTROL_SET && control->act <= CONTROL_MIGRATE && draw(play, 2) == 0)
        control->input = bytes_of(data, sizeof data);
}

static uint8_t act_choose(struct play *play)
{
    const uint64_t kind = draw(play, 10);
    if (kind < 1)
        return CONTROL_GIVE_UP;
    return kind < 5 ? CONTROL_MIGRATE : (uint8_t)(CONTROL_CANCEL + draw(play, CONTROL_MOVE));
}

static void play_control(struct play *play)
{
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(++play->request_last),
                              .control = {.namespace_name = BYTES_LITERAL("test"),
                                          .act = act_choose(play),
                                          .is_dry_run = draw(play, 8) == 0}};
    if (command.control.act == CONTROL_DELETE) /* has its own turn */
        command.control.act = CONTROL_RETRY;
    control_fill(play, &command.control);
    struct arena arena = {.limit = 0};
    struct run_row before, after;
    if (!run_choose(play, &command.control.run) ||
        !header_of(play, &arena, command.control.run, &before)) {
        arena_done(&arena);
        return;
    }
    struct controlled *known = controlled_of(play, command.control.run);
    if (known != NULL && !command.control.is_dry_run &&
        (command.control.act == CONTROL_RESUME || command.control.act == CONTROL_CANCEL ||
         (before.status == RUN_FAULTED && command.control.act != CONTROL_SET)))
        known->is_paused = false;
    const struct decision *decision = decide(play, &command);
    if (command.control.is_dry_run && decision->write_count > 0)
        (void)fail(play, "a dry run has changed something");
    if (decision->rejection == PAWL_OK && decision->write_count > 0)
        controlled_follow(play, &command.control);
    if (command.control.act == CONTROL_CANCEL && /* or else the last thing to undo was skipped */
        header_of(play, &arena, command.control.run, &after) && after.status == RUN_CANCELLED &&
        run_status_is_open(before.status) && before.undos.count > 0)
        (void)fail(play, "a cancelled run has ended with its work not undone");
    arena_done(&arena);
}

/* ---- Forks. ---- */

/* But for the run's id, where an expression has asked for that. */
static bool is_like(struct bytes old, struct id128 old_run, struct bytes fresh, struct id128 run)
{
    char old_id[37], id[37];
    id128_format(old_run, old_id);
    id128_format(run, id);
    for (size_t i = 0; i < old.size && old.size == fresh.size; i++) {
        const bool is_id = i + 36 <= old.size && memcmp(old.data + i, old_id, 36) == 0 &&
                           memcmp(fresh.data + i, id, 36) == 0;
        i += is_id ? 35 : 0;
        if (!is_id && old.data[i] != fresh.data[i])
            return false;
    }
    return old.size == fresh.size;
}

static void fork_note(struct play *play, struct id128 from)
{
    struct arena arena = {.limit = 0};
    struct forked *fork = &play->forks[play->fork_count++ % STARTS_MAX];
    struct run_row row;
    const struct bytes id = value_map_string(play->world.decision.answer, BYTES_LITERAL("run"));
    *fork = (struct forked){.from = from};
    if (play->fork_count > STARTS_MAX)
        play->fork_count = STARTS_MAX;
    if (!id128_parse(id, &fork->run) || !header_of(play, &arena, fork->run, &row)) {
        (void)fail(play, "a fork has no run");
        arena_done(&arena);
        return;
    }
    for (uint32_t number = 1; number <= row.step_last && number < 64; number++) {
        struct bytes value;
        struct step_row step;
        if (world_get(&play->world, TABLE_STEP, key_run_number(&arena, fork->run, number),
                      &value) &&
            codec_decode(&schema_step_row, value, &arena, &step, NULL) == PAWL_OK)
            fork->done |= (uint64_t)(step.state == STEP_COMPLETED) << number;
    }
    fork->undoes = header_of(play, &arena, from, &row) && id128_equal(row.heir, fork->run);
    play->forked++;
    arena_done(&arena);
}

/* Of two runs. */
static bool is_same_work(const struct msg_handout *a, const struct msg_handout *b)
{
    enum { RUN_BYTES = 36 };
    const struct bytes left = a->idempotency_key, right = b->idempotency_key;
    return left.size == right.size &&
           memcmp(left.data + RUN_BYTES, right.data + RUN_BYTES, left.size - RUN_BYTES) == 0;
}

/* What such a run relived may name the one before it. */
static bool is_fork(const struct play *play, struct id128 run)
{
    for (size_t i = 0; i < play->fork_count; i++)
        if (id128_equal(play->forks[i].run, run))
            return true;
    return false;
}

/* The step from which it goes on begins as it did, under the same version. */
static void fork_compare(struct play *play, const struct msg_handout *old,
                         const struct decision *decision)
{
    const struct controlled *controlled = controlled_of(play, old->run);
    struct arena arena = {.limit = 0};
    struct run_row row;
    const bool is_same = decision->handout_count > 0 && !is_fork(play, old->run) &&
                         (controlled == NULL || !controlled->is_set) &&
                         header_of(play, &arena, decision->handouts[0].handout.run, &row) &&
                         row.past_versions.count == 0;
    arena_done(&arena);
    if (!is_same)
        return;
    for (size_t i = 0; i < decision->handout_count; i++) {
        const struct msg_handout *fresh = &decision->handouts[i].handout;
        if (is_same_work(fresh, old) && old->attempt == 1 &&
            !is_like(old->input, old->run, fresh->input, fresh->run))
            (void)fail(play, "a past was relived, and came to something else");
    }
}

static void play_fork(struct play *play)
{
    static const char *const ids[] = {"", "f0", "f1", "f2"};
    char step[16];
    if (play->fate_count == 0)
        return;
    const struct world_handout old = play->world.handouts[draw(play, play->fate_count)];
    (void)snprintf(step, sizeof step, "%u", old.handout.step);
    struct command command = {
        .kind = CMD_CONTROL,
        .request = world_id(++play->request_last),
        .control = {.namespace_name = BYTES_LITERAL("test"),
                    .run = old.handout.run,
                    .act = CONTROL_FORK,
                    .task = arena_copy(&play->lasting, bytes_string(step)),
                    .new_id = bytes_string(ids[draw(play, 4)]),
                    .version =
                        bytes_string(draw(play, 4) == 0 ? versions[draw(play, VERSIONS)] : "")}};
    world_past(&play->world, &command);
    const struct decision *decision = decide(play, &command);
    if (strstr(decision->diag.text, "earlier release") != NULL)
        (void)fail(play, decision->diag.text);
    if (decision->rejection != PAWL_OK || decision->write_count == 0)
        return;
    fork_compare(play, &old.handout, decision);
    fork_note(play, old.handout.run);
}

/* What is left of a run that was forgotten. */
static void orphans_check(struct play *play)
{
    for (size_t i = 0; i < play->world.shelf.count; i++) {
        const struct shelf_row *row = &play->world.shelf.row[i];
        struct bytes header;
        if ((row->table == TABLE_STEP || row->table == TABLE_VALUE || row->table == TABLE_ATTEMPT ||
             row->table == TABLE_COMPENSATION || row->table == TABLE_INCIDENT) &&
            !world_get(&play->world, TABLE_INSTANCE, bytes_of(row->key.data, 16), &header))
            (void)fail(play, "a row is of no run");
        struct incident_place place;
        if (row->table == TABLE_STOPPED &&
            (!key_stopped_parse(row->key, &place) ||
             !world_get(&play->world, TABLE_INSTANCE, id128_bytes(&place.run), &header)))
            (void)fail(play, "an incident is listed of no run");
    }
}

static void play_forget(struct play *play)
{
    struct arena arena = {.limit = 0};
    const struct view view = world_view(&play->world);
    struct command delete = {
        .kind = CMD_CONTROL,
        .request = world_id(++play->request_last),
        .control = {.namespace_name = BYTES_LITERAL("test"), .act = CONTROL_DELETE}};
    struct command forget = {.kind = CMD_FORGET};
    struct bytes after = {NULL, 0};
    struct run_row before;
    if (run_choose(play, &delete.control.run) &&
        header_of(play, &arena, delete.control.run, &before)) {
        const struct decision *decision = decide(play, &delete);
        if (decision->rejection == PAWL_OK && run_status_is_open(before.status))
            (void)fail(play, "a run was deleted that had not ended");
    }
    const enum pawl_error error =
        wf_expired(&view, play->world.now_us, after, &arena, &forget.expired, &after);
    assert(error == PAWL_OK);
    if (forget.expired.runs.count > 0)
        (void)decide(play, &forget);
    orphans_check(play);
    arena_done(&arena);
}

static void play_once(struct play *play)
{
    uint64_t kind = draw(play, play->is_forked ? 26 : play->is_controlled ? 24 : 20);
    if (draw(play, 12) == 0)
        play_publish(play);
    else if (kind < 3)
        play_start(play);
    else if (kind < 4)
        play_start_again(play);
    else if (kind < 10)
        play_report(play);
    else if (kind < 14)
        play_timer(play);
    else if (kind < 16)
        play_dispatch(play);
    else if (kind < 18)
        play_lease(play);
    else if (kind < 19)
        play_session(play);
    else if (kind == 20)
        play_forget(play);
    else if (kind > 23)
        play_fork(play);
    else if (kind > 20)
        play_control(play);
    else
        play->world.now_us += draw(play, 100000);
}

static void version_deploy(struct play *play, const char *name, const char *version,
                           uint64_t random, uint64_t *changes)
{
    struct buffer text = {.limit = 0};
    author_write(name, version, &random, changes, &text);
    if (play->is_shown)
        printf("%.*s\n", (int)text.size, (const char *)text.data);
    struct command command = {.kind = CMD_DEPLOY,
                              .request = world_id(++play->request_last),
                              .deploy = {.source = buffer_bytes(&text)}};
    const struct decision *decision = decide(play, &command);
    if (decision->rejection != PAWL_OK)
        (void)fail(play, decision->diag.text);
    buffer_done(&text);
}

/* Versions of one definition are much alike. */
static void play_deploy(struct play *play)
{
    for (unsigned i = 0; i < DEFINITIONS; i++) {
        char name[8];
        const uint64_t random = world_random(&play->world);
        uint64_t changes = world_random(&play->world);
        (void)snprintf(name, sizeof name, "d%u", i);
        for (unsigned k = 0; k < VERSIONS; k++)
            version_deploy(play, name, versions[k], random, k == 0 ? NULL : &changes);
    }
}

static void totals_take(struct play *play)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < play->world.shelf.count; i++) {
        struct run_row row;
        if (play->world.shelf.row[i].table != TABLE_INSTANCE ||
            run_row_read(play->world.shelf.row[i].value, &arena, &row) != PAWL_OK)
            continue;
        play->completed += row.status == RUN_COMPLETED;
        play->faulted += row.status == RUN_FAULTED;
        play->paused += row.status == RUN_PAUSED;
        play->migrated += row.past_versions.count > 0;
    }
    arena_done(&arena);
}

/* The violation is in play; false: there is one. */
static bool play_run(struct play *play, uint64_t seed)
{
    world_init(&play->world);
    deeds_init(&play->deeds);
    play->violation[0] = '\0';
    play->fate_count = play->start_count = play->controlled_count = play->fork_count = 0;
    play->is_controlled = seed % 2 == 0;
    play->is_forked = seed % 4 == 0;
    play->request_last = 0;
    memset(play->has_session, 0, sizeof play->has_session);
    play->world.random = seed * 0x9e3779b97f4a7c15u;
    play->world.is_checked_inside = play->world.misses_rows = !play->is_mutant;
    play_deploy(play);
    play_session(play);
    for (int i = 0; i < COMMANDS && play->violation[0] == '\0'; i++) {
        play_once(play);
        (void)rows_check(play);
    }
    totals_take(play);
    free(play->fates);
    free(play->outcomes);
    play->fates = NULL;
    play->outcomes = NULL;
    deeds_done(&play->deeds);
    play->taken_count += play->taken.count;
    taken_done(&play->taken);
    arena_done(&play->lasting);
    play->lasting = (struct arena){.limit = 0};
    world_done(&play->world);
    return play->violation[0] == '\0';
}

#ifdef PAWL_MUTANTS
static bool choose_mutant(const char *name)
{
    static const struct {
        const char *name;
        enum wf_mutant mutant;
    } mutants[] = {
        {"fence-unchecked", WF_MUTANT_FENCE_UNCHECKED},
        {"request-forgotten", WF_MUTANT_REQUEST_FORGOTTEN},
        {"step-handed-out-twice", WF_MUTANT_STEP_HANDED_OUT_TWICE},
        {"undo-forward", WF_MUTANT_UNDO_FORWARD},
        {"timer-early", WF_MUTANT_TIMER_EARLY},
        {"attempt-forgotten", WF_MUTANT_ATTEMPT_FORGOTTEN},
        {"undo-doubled", WF_MUTANT_UNDO_DOUBLED},
        {"loop-uncounted", WF_MUTANT_LOOP_UNCOUNTED},
        {"round-unnamed", WF_MUTANT_ROUND_UNNAMED},
        {"paused-run-goes-on", WF_MUTANT_PAUSED_RUN_GOES_ON},
        {"cancel-forgets-to-undo", WF_MUTANT_CANCEL_FORGETS_TO_UNDO},
        {"failure-uncounted", WF_MUTANT_FAILURE_UNCOUNTED},
        {"event-repeated", WF_MUTANT_EVENT_REPEATED},
    };
    for (size_t i = 0; i < sizeof mutants / sizeof mutants[0]; i++) {
        if (strcmp(mutants[i].name, name) == 0) {
            wf_mutant = mutants[i].mutant;
            return true;
        }
    }
    return false;
}
#else
static bool choose_mutant(const char *name)
{
    (void)name;
    return false;
}
#endif

struct plan {
    uint64_t first_seed, seed_count;
    const char *mutant;
    bool is_shown;
};

static bool plan_read(struct plan *plan, int argc, char **argv)
{
    *plan = (struct plan){.first_seed = 1, .seed_count = 200};
    for (int i = 1; i < argc; i++) {
        bool has_value = i + 1 < argc;
        if (strcmp(argv[i], "--show") == 0)
            plan->is_shown = true;
        else if (strcmp(argv[i], "--seeds") == 0 && has_value)
            plan->seed_count = strtoull(argv[++i], NULL, 0);
        else if (strcmp(argv[i], "--mutant") == 0 && has_value)
            plan->mutant = argv[++i];
        else if (strcmp(argv[i], "--seed") == 0 && has_value)
            plan->first_seed = strtoull(argv[++i], NULL, 0), plan->seed_count = 1;
        else
            return false;
    }
    return plan->mutant == NULL || choose_mutant(plan->mutant);
}

int main(int argc, char **argv)
{
    static struct play play;
    struct plan plan;
    if (!plan_read(&plan, argc, argv)) {
        fprintf(stderr, "usage: %s [--seeds COUNT] [--seed SEED] [--mutant NAME] [--show]\n",
                argv[0]);
        return 2;
    }
    play.is_mutant = plan.mutant != NULL;
    play.is_shown = plan.is_shown;
    for (uint64_t i = 0; i < plan.seed_count; i++) {
        uint64_t seed = plan.first_seed + i;
        if (play_run(&play, seed))
            continue;
        printf("seed %" PRIu64 ": %s\n", seed, play.violation);
        return play.is_mutant ? 0 : 1;
    }
    printf("%" PRIu64 " seeds: %" PRIu64 " decisions, %" PRIu64 " runs completed, %" PRIu64
           " faulted, %" PRIu64 " paused, %" PRIu64 " under another version, %" PRIu64 " forked, "
           "%" PRIu64 " events taken\n",
           plan.seed_count, play.decisions, play.completed, play.faulted, play.paused,
           play.migrated, play.forked, play.taken_count);
    return plan.mutant != NULL ? 1 : 0;
}
