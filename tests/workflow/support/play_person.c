/* What a person asks of runs in a play, and what must come of it. */
#include <assert.h>
#include <stdio.h>

#include "tests/workflow/support/play.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/rows/changes.h"
#include "workflow/run/eval/cache.h"

static void controlled_follow(struct play *play, const struct msg_control *control)
{
    struct controlled *known = play_controlled(play, control->run);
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
    control->continues_overdue = true;
    if (control->act == CONTROL_MOVE)
        control->task = bytes_string(tasks[play_draw(play, 4)]);
    if (control->act == CONTROL_MIGRATE)
        control->version = bytes_string(play_versions[play_draw(play, VERSIONS)]);
    if (control->act == CONTROL_SET && play_draw(play, 2) == 0)
        control->variables = play_value(play, 3);
    if (control->act >= CONTROL_SET && control->act <= CONTROL_MIGRATE && play_draw(play, 2) == 0)
        control->input = play_value(play, 3);
}

static uint8_t act_choose(struct play *play)
{
    const uint64_t kind = play_draw(play, 10);
    if (kind < 1)
        return CONTROL_GIVE_UP;
    return kind < 5 ? CONTROL_MIGRATE : (uint8_t)(CONTROL_CANCEL + play_draw(play, CONTROL_MOVE));
}

static void control_ask(struct play *play, const struct command *command)
{
    const struct msg_control *control = &command->control;
    struct arena arena = {.limit = 0};
    struct run_row before, after;
    if (!play_header(play, &arena, control->run, &before)) {
        arena_done(&arena);
        return;
    }
    struct controlled *known = play_controlled(play, control->run);
    if (known != NULL && !control->is_dry_run &&
        (control->act == CONTROL_RESUME || control->act == CONTROL_CANCEL ||
         (before.status == RUN_FAULTED && control->act != CONTROL_SET)))
        known->is_paused = false;
    const struct decision *decision = play_decide(play, command);
    if (control->is_dry_run && decision->write_count > 0)
        (void)play_fail(play, "a dry run has changed something");
    if (decision->rejection == PAWL_OK && decision->write_count > 0)
        controlled_follow(play, control);
    if (control->act == CONTROL_CANCEL && run_is_irrevocable(&before) &&
        before.status == RUN_RUNNING && before.undos.count == 0 && decision->rejection == PAWL_OK)
        (void)play_fail(play, "a run has accepted a cancel after its point of no return");
    if (control->act == CONTROL_CANCEL && /* or else the last thing to undo was skipped */
        play_header(play, &arena, control->run, &after) && after.status == RUN_CANCELLED &&
        run_status_is_open(before.status) && before.undos.count > 0)
        (void)play_fail(play, "a cancelled run has ended with its work not undone");
    arena_done(&arena);
}

void play_control(struct play *play)
{
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(++play->request_last),
                              .control = {.namespace_name = BYTES_LITERAL("test"),
                                          .act = act_choose(play),
                                          .is_dry_run = play_draw(play, 8) == 0}};
    if (command.control.act == CONTROL_DELETE) /* has its own turn */
        command.control.act = CONTROL_RETRY;
    control_fill(play, &command.control);
    if (play_run_choose(play, &command.control.run))
        control_ask(play, &command);
}

void play_accept(struct play *play)
{
    struct command command = {.kind = CMD_CONTROL,
                              .request = world_id(++play->request_last),
                              .control = {.namespace_name = BYTES_LITERAL("test"),
                                          .act = CONTROL_RETRY,
                                          .continues_overdue = true,
                                          .accepts_doubt = true,
                                          .accepts_always = play_draw(play, 8) == 0}};
    if (!play_run_choose(play, &command.control.run))
        return;

    const struct decision *decision = play_decide(play, &command);
    play->accepted_count += decision->rejection == PAWL_OK;
}

void play_terminate_all(struct play *play)
{
    /* A termination changes the rows, so the runs are listed first. */
    struct arena arena = {.limit = 0};
    const struct shelf *shelf = &play->world.shelf;
    struct id128 *runs = arena_array(&arena, shelf->count, sizeof *runs);
    size_t count = 0;
    assert(runs != NULL);
    for (size_t i = 0; i < shelf->count; i++) {
        struct run_row row;
        if (shelf->row[i].table == TABLE_INSTANCE &&
            run_row_read(shelf->row[i].value, &arena, &row) == PAWL_OK &&
            run_status_is_open(row.status))
            memcpy(&runs[count++], shelf->row[i].key.data, sizeof *runs);
    }

    for (size_t i = 0; i < count; i++) {
        const struct command command = {.kind = CMD_CONTROL,
                                        .request = world_id(++play->request_last),
                                        .control = {.namespace_name = BYTES_LITERAL("test"),
                                                    .run = runs[i],
                                                    .act = CONTROL_TERMINATE}};
        control_ask(play, &command);
    }
    arena_done(&arena);
}

void play_repair(struct play *play)
{
    struct arena arena = {.limit = 0};
    struct run_row row;
    if (play->fate_count == 0)
        return;
    const struct id128 run = play->world.handouts[play->fate_count - 1].handout.run;
    const bool has_failed = play_header(play, &arena, run, &row) && row.status == RUN_FAULTED;
    arena_done(&arena);
    for (int i = 0; has_failed && i < 2; i++) {
        const struct command command = {
            .kind = CMD_CONTROL,
            .request = world_id(++play->request_last),
            .control = {.namespace_name = BYTES_LITERAL("test"),
                        .run = run,
                        .act = i == 0 ? CONTROL_SET : CONTROL_RETRY,
                        .continues_overdue = true,
                        .input = i == 0 ? play_value(play, 3) : bytes_of(NULL, 0)}};
        control_ask(play, &command);
    }
}

/* ---- Other versions. ---- */

/* The place of a task of the version that the row names: of that one, or of any if it is 0. */
static struct bytes pointer_choose(struct play *play, const struct run_row *row, uint32_t task)
{
    struct arena arena = {.limit = 0};
    const struct view view = world_view(&play->world);
    const struct definition *definition;
    struct changes rows = {.view = &view, .arena = &arena};
    struct pawl_diag diag;
    const enum pawl_error error =
        wf_definition_get(play->world.engine, &rows, row, &definition, &diag);
    assert(error == PAWL_OK);
    if (task == 0)
        task = 1 + (uint32_t)play_draw(play, definition->task_count - 1);
    const struct bytes pointer = arena_copy(&play->lasting, definition->tasks[task]->pointer);
    arena_done(&arena);
    return pointer;
}

/* A task that the run is in becomes any other. */
static void map_choose(struct play *play, struct run_row row, struct msg_control *control)
{
    const struct token_row *token = row.tokens.elements;
    const struct task_frame *frames = token->frames.elements;
    struct buffer map = {.limit = 0};
    if (token->frames.count == 0)
        return;
    pack_map(&map, 1);
    pack_string(&map,
                pointer_choose(play, &row, frames[play_draw(play, token->frames.count)].task));
    row.version = control->version;
    pack_string(&map, pointer_choose(play, &row, 0));
    control->map = arena_copy(&play->lasting, buffer_bytes(&map));
    buffer_done(&map);
}

static void run_look(struct play *play, struct id128 run)
{
    static const enum request_kind kinds[] = {REQUEST_SHOW, REQUEST_WHY};
    const struct msg_target target = {.namespace_name = BYTES_LITERAL("test"), .run = run};
    const struct view view = world_view(&play->world);
    struct arena arena = {.limit = 0};
    struct buffer body = {.limit = 0};
    codec_encode(&schema_target, &target, &body);
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct pawl_diag diag;
        struct bytes answer;
        if (wf_query(play->world.engine, &view, kinds[i], buffer_bytes(&body), &arena, &answer,
                     &run, &diag) != PAWL_OK)
            (void)play_fail(play, "a run under another version cannot be shown");
    }
    buffer_done(&body);
    arena_done(&arena);
}

void play_migrate(struct play *play)
{
    static const uint8_t nexts[] = {CONTROL_RETRY, CONTROL_RETRY,   CONTROL_RETRY, CONTROL_SKIP,
                                    CONTROL_MOVE,  CONTROL_MIGRATE, CONTROL_RESUME};
    struct arena arena = {.limit = 0};
    struct run_row row;
    struct id128 run;
    const bool is_there = play_run_choose(play, &run) && play_header(play, &arena, run, &row) &&
                          row.tokens.count > 0 && row.status != RUN_FORGOTTEN;
    for (int i = 0; is_there && i < 2; i++) {
        struct command command = {
            .kind = CMD_CONTROL,
            .request = world_id(++play->request_last),
            .control = {.namespace_name = BYTES_LITERAL("test"),
                        .run = run,
                        .act = i == 0 ? CONTROL_MIGRATE : nexts[play_draw(play, sizeof nexts)]}};
        control_fill(play, &command.control);
        if (i == 0 && play->is_mapped && play_draw(play, 2) == 0)
            map_choose(play, row, &command.control);
        if (command.control.act == CONTROL_MIGRATE) {
            command.control.accepts_doubt = true; /* few random versions keep all inputs */
            command.control.renews_compensations = play->request_last % 4 == 0;
            command.control.renews_deadlines = play->request_last % 3 != 0;
            world_past(&play->world, &command);
        }
        control_ask(play, &command);
        run_look(play, run);
    }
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
    if (!id128_parse(id, &fork->run) || !play_header(play, &arena, fork->run, &row)) {
        (void)play_fail(play, "a fork has no run");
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
    fork->undoes = play_header(play, &arena, from, &row) && id128_equal(row.heir, fork->run);
    const struct pending_undo *undos = row.undos.elements;
    for (size_t i = 0; fork->undoes && i < row.undos.count; i++)
        fork->inherited |= (uint64_t)undos[i].is_inherited
                           << (undos[i].number < 64 ? undos[i].number : 0);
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
    const struct controlled *controlled = play_controlled(play, old->run);
    struct arena arena = {.limit = 0};
    struct run_row row;
    const bool is_same = decision->handout_count > 0 && !is_fork(play, old->run) &&
                         (controlled == NULL || !controlled->is_set) &&
                         play_header(play, &arena, decision->handouts[0].handout.run, &row) &&
                         row.past_versions.count == 0;
    arena_done(&arena);
    if (!is_same)
        return;
    for (size_t i = 0; i < decision->handout_count; i++) {
        const struct msg_handout *fresh = &decision->handouts[i].handout;
        if (is_same_work(fresh, old) && old->attempt == 1 &&
            !is_like(old->input, old->run, fresh->input, fresh->run))
            (void)play_fail(play, "a past was relived, and came to something else");
    }
}

void play_fork(struct play *play)
{
    static const char *const ids[] = {"", "f0", "f1", "f2"};
    char step[16];
    if (play->fate_count == 0)
        return;
    const struct world_handout old = play->world.handouts[play_draw(play, play->fate_count)];
    (void)snprintf(step, sizeof step, "%u", old.handout.step);
    struct command command = {
        .kind = CMD_CONTROL,
        .request = world_id(++play->request_last),
        .control = {.namespace_name = BYTES_LITERAL("test"),
                    .run = old.handout.run,
                    .act = CONTROL_FORK,
                    .task = arena_copy(&play->lasting, bytes_string(step)),
                    .new_id = bytes_string(ids[play_draw(play, 4)]),
                    .version = bytes_string(
                        play_draw(play, 4) == 0 ? play_versions[play_draw(play, VERSIONS)] : "")}};
    world_past(&play->world, &command);
    const struct decision *decision = play_decide(play, &command);
    if (strstr(decision->diag.text, "earlier release") != NULL)
        (void)play_fail(play, decision->diag.text);
    if (decision->rejection != PAWL_OK || decision->write_count == 0)
        return;
    fork_compare(play, &old.handout, decision);
    fork_note(play, old.handout.run);
}

/* ---- Deleting. ---- */

/* What is left of a run that was forgotten. */
static void orphans_check(struct play *play)
{
    for (size_t i = 0; i < play->world.shelf.count; i++) {
        const struct shelf_row *row = &play->world.shelf.row[i];
        struct bytes header;
        if ((row->table == TABLE_STEP || row->table == TABLE_VALUE || row->table == TABLE_ATTEMPT ||
             row->table == TABLE_COMPENSATION || row->table == TABLE_INCIDENT) &&
            !world_get(&play->world, TABLE_INSTANCE, bytes_of(row->key.data, 16), &header))
            (void)play_fail(play, "a row is of no run");
        struct incident_place place;
        if (row->table == TABLE_STOPPED &&
            (!key_stopped_parse(row->key, &place) ||
             !world_get(&play->world, TABLE_INSTANCE, id128_bytes(&place.run), &header)))
            (void)play_fail(play, "an incident is listed of no run");
    }
}

void play_forget(struct play *play)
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
    if (play_run_choose(play, &delete.control.run) &&
        play_header(play, &arena, delete.control.run, &before)) {
        const struct decision *decision = play_decide(play, &delete);
        if (decision->rejection == PAWL_OK && run_status_is_open(before.status))
            (void)play_fail(play, "a run was deleted that had not ended");
    }
    const enum pawl_error error =
        wf_expired(&view, play->world.now_us, after, &arena, &forget.expired, &after);
    assert(error == PAWL_OK);
    if (forget.expired.runs.count > 0)
        (void)play_decide(play, &forget);
    orphans_check(play);
    arena_done(&arena);
}
