#include "workflow/trial/stage.h"

#include "proto/base/array.h"
#include "proto/messages/fence_text.h"
#include "proto/messages/peer_messages.h"
#include "workflow/gate/gate.h"
#include "workflow/query/scan/assignment.h"
#include "workflow/rows/state.h"
#include "workflow/run/slots/kept.h"

#define BEGINNING_US ((uint64_t)1767225600 * 1000000) /* 2026-01-01T00:00:00Z */

enum { SETTLING_MAX = 100000 }; /* timers at one moment; workflows can start each other for ever */

enum pawl_error stage_init(struct stage *stage, const struct zones *zones)
{
    *stage = (struct stage){.engine = engine_new(),
                            .dispatch = dispatch_new(),
                            .session = {{1}},
                            .now_us = BEGINNING_US};
    if (stage->engine == NULL || stage->dispatch == NULL)
        return PAWL_E_NO_MEMORY;
    engine_know_zones(stage->engine, zones);
    return PAWL_OK;
}

void stage_done(struct stage *stage)
{
    shelf_done(&stage->rows);
    engine_free(stage->engine);
    dispatch_free(stage->dispatch);
    arena_done(&stage->work);
    arena_done(&stage->names);
    buffer_done(&stage->steps.elements);
    buffer_done(&stage->revoked.elements);
    buffer_done(&stage->tasks.elements);
}

/* ---- adopting ---- */

static enum pawl_error type_note(struct stage *stage, struct bytes name)
{
    size_t at = 0;
    while (at < stage->type_count && !bytes_equal(stage->types[at].name, name))
        at++;

    if (at == stage->type_count) {
        name = arena_copy(&stage->names, name);
        if (name.data == NULL ||
            !ARENA_RESERVE(&stage->names, &stage->types, &stage->type_capacity, at + 1))
            return PAWL_E_NO_MEMORY;
        stage->types[stage->type_count++].name = name;
    }
    stage->types[at].has_waiting = true;
    return PAWL_OK;
}

static enum pawl_error tasks_note(struct stage *stage, struct bytes row)
{
    struct journal_record record;
    TRY(journal_record_read(row, &stage->work, &record));

    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++) {
        struct buffer *out = &stage->tasks.elements;
        if (events[i].kind != EV_HUMAN_TASK_OPENED)
            continue;
        pack_map(out, 3);
        pack_pair_string(out, "id", events[i].detail);
        pack_pair_id(out, "run", record.run);
        pack_text(out, "arguments");
        pack_value(out, events[i].value.size > 0 ? events[i].value : value_null);
        stage->tasks.count++;
    }
    return PAWL_OK;
}

static void worker_tell(struct stage *stage, const struct decision *decision)
{
    for (size_t i = 0; i < decision->release_count; i++) {
        char fence[FENCE_TEXT_BYTES];
        if (!decision->releases[i].is_withdrawn)
            continue;
        fence_format(&decision->releases[i].fence, fence);
        pack_text(&stage->revoked.elements, fence);
        stage->revoked.count++;
    }

    for (size_t i = 0; i < decision->handout_count; i++)
        wf_assignment_pack(&decision->handouts[i].handout, stage->now_us / 1000,
                           &stage->steps.elements);
    stage->steps.count += (uint32_t)decision->handout_count;
}

/* A test has no other workers' steps to share such a limit with. A limit on runs applies, because
 * it orders the runs that the test starts. */
static bool is_step_limit(const struct row_write *write)
{
    if (write->table != TABLE_LIMIT)
        return false;

    const size_t start = key_namespace(write->key).size + 1;
    return start > write->key.size ||
           !limit_counts_runs(bytes_of(write->key.data + start, write->key.size - start));
}

static enum pawl_error adopt(struct stage *stage, const struct decision *decision)
{
    for (size_t i = 0; i < decision->readied_count; i++)
        TRY(type_note(stage, decision->readied[i].type));
    worker_tell(stage, decision);
    wf_follow(stage->dispatch, decision);

    for (size_t i = 0; i < decision->write_count; i++) {
        const struct row_write *write = &decision->writes[i];
        if (write->table == TABLE_JOURNAL)
            TRY(tasks_note(stage, write->value));
        if (!is_step_limit(write))
            shelf_write(&stage->rows, write);
    }
    return stage->rows.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error stage_decide(struct stage *stage, struct command *command)
{
    const struct view view = shelf_view(&stage->rows);
    const uint64_t index = ++stage->index;
    const struct command_context context = {.now_us = stage->now_us,
                                            .term = 1,
                                            .index = index,
                                            .level = RELEASE_LEVEL,
                                            .tracks_revoked_steps = true,
                                            .seed = {index * 77, index * 1001},
                                            .dispatch = stage->dispatch,
                                            .arena = &stage->work};
    command->request = (struct id128){{2}};
    be64_put(command->request.byte + 8, index);

    arena_reset(&stage->work);
    TRY(wf_decide_whole(stage->engine, &view, command, &context, &stage->decision));
    return adopt(stage, &stage->decision);
}

enum pawl_error stage_let_go(struct stage *stage, struct msg_fence fence)
{
    const struct view view = shelf_view(&stage->rows);
    const struct bytes key =
        kept_key(&stage->work, KEPT_BY_STEP, key_handout(&stage->work, stage->session, &fence));
    if (key.data == nullptr)
        return PAWL_E_NO_MEMORY;

    struct bytes row;
    const enum pawl_error error = view.get(view.self, TABLE_TURN, key, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return stage_decide(stage,
                        &(struct command){.kind = CMD_LEASE_LOST,
                                          .lease = {.session = stage->session, .fence = fence}});
}

/* ---- what happens by itself ---- */

static enum pawl_error types_serve(struct stage *stage)
{
    struct bytes *names = arena_array(&stage->work, stage->type_count, sizeof *names);
    if (names == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < stage->type_count; i++)
        names[i] = stage->types[i].name;
    TRY(dispatch_session_put(stage->dispatch, stage->session, names, stage->type_count,
                             SESSION_CREDIT_MAX));
    dispatch_session_take_large(stage->dispatch, stage->session, true);
    return PAWL_OK;
}

static enum pawl_error steps_dispatch(struct stage *stage)
{
    for (size_t i = 0; i < stage->type_count; i++)
        for (bool has_moved = true; has_moved && stage->types[i].has_waiting;) {
            struct command command = {.kind = CMD_DISPATCH, .type = stage->types[i].name};
            if (!dispatch_serves(stage->dispatch, command.type))
                TRY(types_serve(stage));

            stage->types[i].has_waiting = false;
            TRY(stage_decide(stage, &command));
            stage->types[i].has_waiting |= stage->decision.has_more;
            has_moved = stage->decision.handout_count > 0;
        }
    return PAWL_OK;
}

/* Finds the first timer at or after the key `begin`. Its key has no data if there is none. */
static enum pawl_error timer_find(struct stage *stage, struct bytes begin, struct row *timer_out)
{
    const struct view view = shelf_view(&stage->rows);
    size_t count;
    TRY(view.scan(view.self, TABLE_TIMER, begin, bytes_of(NULL, 0), 1, timer_out, &count));
    if (count == 0)
        timer_out->key = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error stage_settle(struct stage *stage)
{
    for (int i = 0; i < SETTLING_MAX; i++) {
        uint8_t key[TIMER_KEY_BYTES];
        struct row timer;
        TRY(steps_dispatch(stage));
        TRY(timer_find(stage, bytes_of(NULL, 0), &timer));
        if (timer.key.size != sizeof key || timer_key_due_us(timer.key) > stage->now_us)
            return PAWL_OK;

        memcpy(key, timer.key.data, sizeof key);
        struct command fire = {.kind = CMD_TIMER_FIRE, .timer_key = bytes_of(key, sizeof key)};
        TRY(stage_decide(stage, &fire));
    }
    return PAWL_E_LIMIT;
}

enum pawl_error stage_advance(struct stage *stage, uint64_t until_us, bool *is_idle_out)
{
    struct timer_row kept = {.kind = TIMER_REQUEST_EXPIRY};
    struct row timer;
    for (struct bytes begin = {NULL, 0};; begin = arena_next(&stage->work, timer.key)) {
        TRY(timer_find(stage, begin, &timer));
        if (timer.key.size == 0)
            break;
        TRY(codec_decode(&schema_timer_row, timer.value, &stage->work, &kept, NULL));
        if (kept.kind != TIMER_REQUEST_EXPIRY && kept.kind != TIMER_EVENT_EXPIRY &&
            kept.kind != TIMER_MEMBER)
            break;
    }

    *is_idle_out = timer.key.size == 0;
    if (!*is_idle_out && timer_key_due_us(timer.key) < until_us)
        until_us = timer_key_due_us(timer.key);
    if (until_us != UINT64_MAX && until_us > stage->now_us)
        stage->now_us = until_us;
    return PAWL_OK;
}
