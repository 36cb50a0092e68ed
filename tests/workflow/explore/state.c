#include "tests/workflow/explore/state.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/messages/peer_messages.h"
#include "tests/workflow/explore/fingerprint.h"
#include "tests/workflow/explore/oracle.h"
#include "tests/workflow/support/inspect.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"

enum { TYPE_COUNT = 4, DELIVERIES_MAX = 500 };

/* The step types that the worker serves, as dispatch names them. */
static const struct bytes types[TYPE_COUNT] = {
    BYTES_INITIAL("test\0work"), BYTES_INITIAL("test\0undo"), BYTES_INITIAL("test\0fn:1.0.0"),
    BYTES_INITIAL("test\0http")};

static struct right request_right = {.verb = VERB_REQUEST, .namespace_name = BYTES_INITIAL("test")};
static const struct credential_row requester = {
    .name = BYTES_INITIAL("ada"), .kind = CREDENTIAL_PERSON, .rights = {&request_right, 1}};

void stage_init(struct stage *stage, const struct shape *shape)
{
    *stage = (struct stage){.shape = shape,
                            .engine = engine_new(),
                            .dispatch = dispatch_new(),
                            .no_workers = dispatch_new()};
    assert(stage->engine != NULL && stage->dispatch != NULL && stage->no_workers != NULL);
    engine_skip_lint(stage->engine); /* a stored version can have every shape */

    const enum pawl_error error =
        dispatch_session_put(stage->dispatch, WORKER, types, TYPE_COUNT, WORKS_MAX);
    assert(error == PAWL_OK);
}

void stage_done(struct stage *stage)
{
    engine_free(stage->engine);
    dispatch_free(stage->dispatch);
    dispatch_free(stage->no_workers);
    rows_done(&stage->borrowed);
    arena_done(&stage->arena);
    arena_done(&stage->decided);
}

struct state *state_new(struct stage *stage)
{
    struct state *state = calloc(1, sizeof *state);
    assert(state != NULL);
    state->stage = stage;
    state->now_us = (uint64_t)1700000000 * 1000000;

    for (size_t i = 0; i < stage->shape->source_count; i++) {
        const struct msg_deploy deploy = {.source = buffer_bytes(&stage->shape->sources[i])};
        if (!state_decide(state, (struct command){.kind = CMD_DEPLOY, .deploy = deploy})) {
            state_free(state);
            return NULL;
        }
    }

    const struct msg_start start = {.namespace_name = NAMESPACE,
                                    .definition = BYTES_LITERAL("d0"),
                                    .workflow_id = BYTES_LITERAL("w")};
    const struct command command = {.kind = CMD_START,
                                    .verb = stage->shape->is_request ? VERB_REQUEST : VERB_START,
                                    .start = start};
    const bool has_started = state_decide(state, command);
    assert(has_started);
    (void)state_deliver(state, false);
    return state;
}

struct state *state_copy(const struct state *state, bool is_final)
{
    const size_t used =
        offsetof(struct state, books.works) + state->books.work_count * sizeof(struct work);
    struct state *copy = malloc(is_final ? used : sizeof *copy);
    assert(copy != NULL);

    memcpy(copy, state, used);
    copy->rows = rows_copy(&state->rows);
    copy->changed_runs = 0;
    return copy;
}

void state_free(struct state *state)
{
    rows_done(&state->rows);
    free(state);
}

uint64_t state_fingerprint(const struct state *state)
{
    return fingerprint_mix(fingerprint_mix(state->rows.sum, state->delivery),
                           books_fingerprint(&state->books));
}

void state_fail(const struct state *state, const char *format, ...)
{
    if (state->stage->violation[0] != '\0')
        return;

    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(state->stage->violation, sizeof state->stage->violation, format, arguments);
    va_end(arguments);
}

/* ---- reading ---- */

bool state_header(struct state *state, uint8_t run, struct arena *arena, struct run_row *row_out)
{
    const struct view view = rows_view(&state->rows);
    const struct changes rows = {.view = &view, .arena = arena};
    return find_run(&rows, state->books.runs[run].id, row_out) == PAWL_OK;
}

struct bytes state_ask(struct state *state, enum request_kind kind, uint8_t run,
                       struct arena *arena)
{
    const struct view view = rows_view(&state->rows);
    const struct msg_target target = {.namespace_name = NAMESPACE,
                                      .run = state->books.runs[run].id};
    struct bytes answer = {NULL, 0};
    enum pawl_error error =
        wf_query(state->stage->engine, &view, kind, codec_encode_in(arena, &schema_target, &target),
                 arena, &answer, NULL, NULL);

    const struct workers_seen workers = {.since_us = 0};
    if (error == PAWL_OK && kind == REQUEST_WHY)
        error = wf_why_tell(answer, &workers, state->now_us, arena, &answer);
    assert(error == PAWL_OK || error == PAWL_E_NOT_FOUND);
    return answer;
}

static void *decoded(const struct state *state, const struct schema *schema, struct bytes value)
{
    struct arena *arena = &state->stage->arena;
    void *message = arena_alloc(arena, schema->struct_bytes);
    const enum pawl_error error = codec_decode(schema, value, arena, message, NULL);
    assert(error == PAWL_OK);
    return message;
}

enum timer_kind state_timer_kind(const struct state *state, const struct row *timer)
{
    const struct timer_row *row = decoded(state, &schema_timer_row, timer->value);
    return (enum timer_kind)row->kind;
}

/* ---- deciding ---- */

static struct id128 id_at(const uint8_t *bytes)
{
    struct id128 id;
    memcpy(id.byte, bytes, sizeof id.byte);
    return id;
}

/* Enters the run into the books, and returns the sum of its header. */
static uint64_t header_follow(struct state *state, const struct row_write *write)
{
    struct books *books = &state->books;
    struct run_row row = {.status = RUN_FORGOTTEN};
    if (!write->is_deleted) {
        const enum pawl_error error = run_row_read(write->value, &state->stage->arena, &row);
        assert(error == PAWL_OK);
    }

    uint8_t run = books_run(books, id_at(write->key.data));
    if (run == NO_RUN) {
        assert(books->run_count < RUNS_MAX);
        run = books->run_count;
        books->runs[run] = (struct known_run){.id = id_at(write->key.data),
                                              .parent = books_run(books, row.parent.run),
                                              .heir = NO_RUN};
        books->run_count++;
    }

    books->runs[run].status = row.status;
    books->runs[run].was_suspended |= row.status == RUN_FAULTED || row.is_quarantined;
    books->runs[run].is_stopped &= row.status != RUN_FAULTED; /* a failure ends a pause */
    state->changed_runs |= 1u << run;
    return fingerprint_message(run, &schema_run_row, &row);
}

static uint64_t row_sum(const struct state *state, const struct row_write *write)
{
    const struct bytes key = write->key;
    const bool is_list = write->table == TABLE_ATTEMPT && key.size == sizeof(struct id128) + 4;
    if (write->is_deleted)
        return 0;

    if (write->table == TABLE_COMPENSATION || is_list) {
        const struct schema *schema = is_list ? &schema_unknown_row : &schema_undo_row;
        return fingerprint_message(books_run(&state->books, id_at(key.data)), schema,
                                   decoded(state, schema, write->value));
    }
    if (write->table != TABLE_TIMER || timer_key_is_runless(key))
        return 0;
    return fingerprint_message(0, &schema_timer_row,
                               decoded(state, &schema_timer_row, write->value));
}

static void decision_show(const struct state *state, const struct decision *decision)
{
    for (size_t i = 0; i < decision->write_count; i++) {
        struct journal_record record;
        const struct row_write *write = &decision->writes[i];
        if (write->table == TABLE_JOURNAL && !write->is_deleted &&
            journal_record_read(write->value, &state->stage->arena, &record) == PAWL_OK)
            inspect_print(&record);
    }

    for (size_t i = 0; i < decision->handout_count; i++)
        printf("    -> %.*s\n", TEXT_OF(decision->handouts[i].handout.idempotency_key));
    if (decision->rejection != PAWL_OK)
        printf("    rejected: %s\n", decision->diag.text);
}

static void assignment_follow(struct state *state, const struct msg_handout *handout)
{
    if (handout->is_of_function && handout->operation == 0 && !handout->is_compensation)
        return; /* a turn step, which state_deliver finds */

    struct work *work = books_assigned(&state->books, handout);
    oracle_judge_assignment(state, work, handout);
    if (work == NULL)
        return;

    struct calls *calls = handout->is_compensation ? &work->undo : &work->forward;
    if (calls_are_open(calls))
        calls_lose(calls);
    work->was_undone_blindly |= handout->is_compensation && work->forward.effect == MAYBE;
    work->is_final &= handout->is_compensation; /* a `try` stores the compensation again */

    assert(handout->idempotency_key.size < WORK_KEY_BYTES);
    (void)snprintf(calls->key, WORK_KEY_BYTES, "%.*s", (int)handout->idempotency_key.size,
                   (const char *)handout->idempotency_key.data);
    calls->state = ATTEMPT_OUT;
    calls->run = books_run(&state->books, handout->run);
    if (!handout->is_compensation && books_is_below_orphan(&state->books, calls->run))
        work->excuses |= IS_OF_ORPHAN | MAY_REMAIN;
    calls->newest =
        (struct attempt){handout->step, handout->fence, .is_in_doubt = handout->is_in_doubt};
}

static void revocation_follow(struct state *state, const struct msg_fence *fence)
{
    struct books *books = &state->books;
    for (struct work *work = books->works; work < books->works + books->work_count; work++) {
        struct calls *calls =
            fence_equal(&work->undo.newest.fence, fence) ? &work->undo : &work->forward;
        if (calls->state == ATTEMPT_OUT && fence_equal(&calls->newest.fence, fence)) {
            oracle_judge_revocation(state, work, calls);
            calls_lose(calls);
        }
    }
}

static void decision_adopt(struct state *state, const struct decision *decision)
{
    /* The headers come first, because the sums of the other rows need the numbers of their runs. */
    for (int is_header = 1; is_header >= 0; is_header--)
        for (size_t i = 0; i < decision->write_count; i++) {
            struct row_write write = decision->writes[i];
            if ((write.table == TABLE_INSTANCE) == is_header)
                rows_write(&state->rows, &write,
                           is_header ? header_follow(state, &write) : row_sum(state, &write));
        }

    for (size_t i = 0; i < decision->release_count; i++)
        revocation_follow(state, &decision->releases[i].fence);
    for (size_t i = 0; i < decision->handout_count; i++)
        assignment_follow(state, &decision->handouts[i].handout);
}

/* Does what a node's reader does before these commands. */
static void past_find(struct state *state, const struct view *view, struct command *command)
{
    struct arena *arena = &state->stage->arena;
    struct pawl_diag diag = {.text = ""};
    const uint8_t act = command->control.act;
    if (act != CONTROL_FORK && act != CONTROL_MIGRATE && act != CONTROL_DELETE &&
        act != CONTROL_DELETE_WITH_CHILDREN)
        return;

    command->past.error = wf_query(state->stage->engine, view, REQUEST_CONTROL,
                                   codec_encode_in(arena, &schema_control, &command->control),
                                   arena, &command->past.found, NULL, &diag);
    command->past.detail = arena_copy(arena, bytes_string(diag.text));
}

bool state_decide(struct state *state, struct command command)
{
    struct stage *stage = state->stage;
    const struct view view = rows_view(&state->rows);
    const uint64_t index = ++state->index;
    const struct command_context context = {
        .now_us = ++state->now_us,
        .term = 1,
        .index = index,
        .level = RELEASE_LEVEL,
        .seed = {index * 77, index * 1001},
        .dispatch = state->delivery == DELIVERY_SLOW ? stage->no_workers : stage->dispatch,
        .by = command.verb == VERB_REQUEST ? &requester : NULL,
        .arena = &stage->decided,
        .defect = stage->defect};
    be64_put(command.request.byte + 8, index);
    if (command.kind == CMD_CONTROL)
        past_find(state, &view, &command);

    arena_reset(&stage->decided);
    const enum pawl_error error =
        wf_decide_whole(stage->engine, &view, &command, &context, &stage->decision);
    assert(error == PAWL_OK);

    if (stage->decision.write_count > 0) {
        rows_done(&stage->borrowed);
        stage->borrowed = rows_copy(&state->rows);
    }

    if (stage->is_shown)
        decision_show(state, &stage->decision);
    oracle_judge_rejection(state, &command);
    decision_adopt(state, &stage->decision);
    return stage->decision.rejection == PAWL_OK;
}

/* ---- what happens by itself ---- */

/* pawl acknowledges a late success if the errand that answers an incident records a command. */
static void answer_follow(struct state *state, const struct errand *errand)
{
    struct books *books = &state->books;
    if (errand->kind != ERRAND_ANSWER || errand->parent.step == 0 ||
        state->stage->decision.records == NULL)
        return;

    for (struct work *work = books->works; work < books->works + books->work_count; work++)
        work->forward.is_acknowledged |= work->forward.late_step == errand->parent.step &&
                                         work->forward.run == books_run(books, errand->parent.run);
}

static bool message_deliver(struct state *state, bool is_dry_run)
{
    const struct row *timer;
    for (size_t i = 0; (timer = rows_at(&state->rows, TABLE_TIMER, i)) != NULL &&
                       timer_key_due_us(timer->key) <= state->now_us;
         i++) {
        if (state_timer_kind(state, timer) <= TIMER_ATTEMPT) /* firing it is an action */
            continue;

        if (is_dry_run)
            return true;

        const struct bytes key = arena_copy(&state->stage->arena, timer->key);
        const struct timer_row *row = decoded(state, &schema_timer_row, timer->value);
        (void)state_decide(state, (struct command){.kind = CMD_TIMER_FIRE, .timer_key = key});
        answer_follow(state, &row->errand);
        return true;
    }
    return false;
}

static bool step_dispatch(struct state *state, bool is_dry_run)
{
    const struct row *ready;
    for (size_t i = 0; (ready = rows_at(&state->rows, TABLE_READY, i)) != NULL; i++)
        for (size_t k = 0; k < TYPE_COUNT; k++) {
            if (!bytes_have_prefix(ready->key, types[k]))
                continue;

            if (!is_dry_run)
                (void)state_decide(state, (struct command){.kind = CMD_DISPATCH, .type = types[k]});
            return true;
        }
    return false;
}

static bool turn_take(struct state *state, bool is_dry_run)
{
    const struct view view = rows_view(&state->rows);
    const struct row *row;
    for (size_t i = 0; (row = rows_at(&state->rows, TABLE_HANDOUT, i)) != NULL; i++) {
        struct id128 session;
        struct msg_fence fence;
        struct msg_handout handout;
        if (!handout_key_parse(row->key, &session, &fence) ||
            wf_handout(&view, session, &fence, &state->stage->arena, &handout) != PAWL_OK ||
            !bytes_equal(handout.type, BYTES_LITERAL("fn:1.0.0")))
            continue;

        if (!is_dry_run)
            function_turn(state, &handout);
        return true;
    }
    return false;
}

bool state_deliver(struct state *state, bool is_dry_run)
{
    int count = 0;
    while (message_deliver(state, is_dry_run) || step_dispatch(state, is_dry_run) ||
           (state->stage->shape->script != NULL && turn_take(state, is_dry_run))) {
        if (++count == DELIVERIES_MAX)
            state_fail(state, "stuck: messages or dispatches do not end");
        if (is_dry_run || count == DELIVERIES_MAX)
            break;
    }
    return count > 0;
}
