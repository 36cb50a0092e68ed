/* A worker that follows the rules of docs/reference/http-workers.md, through any gateway. It
 * does not filter repeated steps, so the ledger sees every step that the leader returns. */
#include <stdlib.h>

#include "proto/messages/fence_text.h"
#include "proto/messages/remote_messages.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/gateway.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/large/large.h"
#include "tests/sim/must.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"
#include "tests/workflow/ledger/effects.h"

enum {
    STEP_TYPES_MAX = 32,
    HELD_MAX = 256,
    HUNG_US_MIN = 11000000,
    HUNG_US_MAX = 25000000,
    RESPONSE_US = 1500000, /* after this, beyond its wait, a request is abandoned */
    RETRY_US_MAX = 200000,
};

/* A timer's detail is its kind, and a number shifted left by TIMER_BITS. */
enum worker_timer {
    TIMER_POLL,
    TIMER_ABANDON,
    TIMER_FINISH,
    TIMER_REPORT,
    TIMER_LEAVE,
    TIMER_OUTCOME
};
enum { TIMER_BITS = 3 };

#define NONE SIZE_MAX

enum task_state { TASK_WAITS, TASK_RUNS, TASK_FINISHED, TASK_DROPPED };

struct remote_task {
    enum task_state state;
    struct msg_fence fence;
    struct id128 run;
    uint32_t step;
    struct step_script script;
    bool is_turn;
    char effect[257]; /* the idempotency key, if the step returns it; else empty */
    char key[256];    /* of a step that it detaches; else empty */
    bool is_revoked;
    size_t exchange;  /* that carries its report; NONE: none */
    size_t operation; /* of that report, in the ledger */
    uint64_t report_at_us;
};

/* The work on a detached step, which survives the worker. */
struct outside_work {
    struct remote_task task;
    struct id128 request; /* that sends the outcome; none: it is settled */
};

struct polling_worker {
    struct host *host;
    struct bytes types[STEP_TYPES_MAX];
    size_t type_count;
    uint32_t slots, threads, wait_ms;
    struct msg_remote_worker identity;
    uint64_t sequence;
    struct {
        size_t exchange; /* NONE: no poll is open */
        size_t operation;
        uint64_t sent_ms;
        bool has_failed; /* the previous one */
    } poll;
    uint64_t lease_until_ms;
    struct remote_task *tasks; /* of this life */
    size_t task_count, task_capacity;
    struct outside_work *outside;
    size_t outside_count;
};

static void timer_set(struct polling_worker *worker, uint64_t after_us, enum worker_timer kind,
                      uint64_t number)
{
    host_timer(worker->host, after_us, number << TIMER_BITS | kind);
}

static uint32_t count(const struct polling_worker *worker, enum task_state state)
{
    uint32_t found = 0;
    for (size_t i = 0; i < worker->task_count; i++)
        found += worker->tasks[i].state == state;
    return found;
}

/* A turn step needs no free slot, and can overtake a step that was dispatched before it. */
static bool is_full(const struct polling_worker *worker, bool is_for_turn)
{
    uint32_t open = 0;
    for (size_t i = 0; i < worker->task_count; i++) {
        const struct remote_task *task = &worker->tasks[i];
        open += (is_for_turn || !task->is_turn) &&
                (task->state == TASK_WAITS || task->state == TASK_RUNS);
    }
    return open >= worker->slots * (is_for_turn ? 2 : 1);
}

/* The fences of the tasks from this state on that are not dropped. */
static struct list fences_from(const struct polling_worker *worker, enum task_state first,
                               struct msg_fence room[HELD_MAX])
{
    size_t found = 0;
    for (size_t i = 0; i < worker->task_count && found < HELD_MAX; i++)
        if (worker->tasks[i].state >= first && worker->tasks[i].state != TASK_DROPPED)
            room[found++] = worker->tasks[i].fence;
    return (struct list){room, found};
}

static struct remote_task *task_find(struct polling_worker *worker, struct bytes fence_text)
{
    struct msg_fence fence;
    for (size_t i = 0; fence_parse(fence_text, &fence) && i < worker->task_count; i++)
        if (fence_equal(&worker->tasks[i].fence, &fence))
            return &worker->tasks[i];
    sim_fail(worker->host->sim, "P4", "host %u is told of fence %.*s, which it never had",
             (unsigned)worker->host->index, (int)fence_text.size, (const char *)fence_text.data);
    return NULL;
}

static struct value_cursor array_open(struct bytes map, const char *key, uint32_t *count_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(map, bytes_string(key)));
    struct value_head head;
    *count_out = value_next(&cursor, &head) == PAWL_OK ? head.count : 0;
    return cursor;
}

static struct bytes array_next(struct value_cursor *cursor)
{
    struct bytes element;
    return value_take(cursor, &element) == PAWL_OK ? element : value_null;
}

/* ---- reports ---- */

static struct msg_report report_of(const struct remote_task *task, enum report_outcome outcome,
                                   struct arena *arena)
{
    struct buffer output = {0};
    struct msg_report report = {.run = task->run,
                                .step = task->step,
                                .fence = task->fence,
                                .outcome = (uint8_t)outcome,
                                .turn = task->script.turn};
    if (task->effect[0] != '\0')
        effect_result_pack(&output, bytes_string(task->effect));
    else
        workload_value(&output, "step", task->step, task->run);
    if (report.outcome == REPORT_COMPLETED)
        report.output = arena_copy(arena, buffer_bytes(&output));
    else if (report.outcome == REPORT_FAILED)
        report.fault = step_script_fault(&task->script);
    buffer_done(&output);
    return report;
}

/* Sends the reports that are due in one batch. Earlier batches may still be on their way. */
static void reports_send(struct polling_worker *worker)
{
    struct sim *sim = worker->host->sim;
    struct arena arena = {0};
    struct msg_report reports[REMOTE_REPORTS_MAX];
    struct msg_reports message = {.worker = worker->identity, .reports = {reports, 0}};
    for (size_t i = 0; i < worker->task_count && message.reports.count < REMOTE_REPORTS_MAX; i++) {
        struct remote_task *task = &worker->tasks[i];
        if (task->state != TASK_FINISHED || task->report_at_us > sim->events.now_us)
            continue;
        struct msg_report *report = &reports[message.reports.count++];
        *report =
            report_of(task, task->key[0] != '\0' ? REPORT_DETACHED : task->script.outcome, &arena);
        books_report(&sim->promises.books, report);
        const struct client_request request = {.kind = REQUEST_REPORT,
                                               .body =
                                                   codec_encode_in(&arena, &schema_report, report),
                                               .fence = task->fence};
        task->operation = ledger_invoke(sim, worker->host->index, &request, "");
        task->exchange = sim->exchanges.count;
        task->report_at_us = sim->events.now_us + RESPONSE_US;
    }
    if (message.reports.count > 0) {
        (void)exchange_send(worker->host,
                            (struct exchange){.kind = REQUEST_REPORTS, .may_fail = true}, &message);
        timer_set(worker, RESPONSE_US, TIMER_REPORT, 0);
    }
    arena_done(&arena);
}

static enum pawl_error error_named(struct bytes name)
{
    for (unsigned number = 1; number < PAWL_E_INTERNAL; number++)
        if (bytes_equal(name, bytes_string(pawl_error_name((enum pawl_error)number))))
            return (enum pawl_error)number;
    return bytes_equal(name, BYTES_LITERAL("OK")) ? PAWL_OK : PAWL_E_INTERNAL;
}

static void reports_answered(struct polling_worker *worker, size_t number)
{
    struct sim *sim = worker->host->sim;
    const struct exchange *exchange = &sim->exchanges.at[number];
    uint32_t left;
    struct value_cursor results = array_open(buffer_bytes(&exchange->answer), "results", &left);
    for (; exchange->error == PAWL_OK && left > 0; left--) {
        const struct bytes result = array_next(&results);
        const struct bytes code = value_map_string(result, BYTES_LITERAL("code"));
        const struct bytes fence = value_map_string(result, BYTES_LITERAL("fence"));
        struct remote_task *task = task_find(worker, fence);
        if (task == NULL)
            return;
        sim_trace(sim, "host %u: report under %.*s: %.*s", (unsigned)worker->host->index,
                  (int)fence.size, (const char *)fence.data, (int)code.size,
                  (const char *)code.data);
        if (task->exchange == number)
            ledger_answer(
                sim, task->operation,
                &(struct client_output){.error = error_named(code), .index = exchange->index});
        if (!value_map_is_true(result, BYTES_LITERAL("retryable")))
            task->state = TASK_DROPPED;
    }
}

/* ---- checkpoints and detached steps ---- */

static void save(struct polling_worker *worker, const struct remote_task *task,
                 struct msg_fence fence, uint64_t sequence)
{
    struct host *host = worker->host;
    struct buffer body = {0}, value = {0};
    if (!host->sim->plan.has_checkpoints)
        return;
    checkpoints_value_pack(&fence, sequence, &value);
    const struct msg_save message = {.worker = worker->identity,
                                     .run = task->run,
                                     .step = task->step,
                                     .fence = fence,
                                     .sequence = sequence,
                                     .value = buffer_bytes(&value)};
    codec_encode(&schema_save, &message, &body);
    const struct client_request request = {.kind = REQUEST_SAVE, .body = buffer_bytes(&body)};
    const struct exchange exchange = {.kind = REQUEST_SAVE,
                                      .request = random_id(&host->random),
                                      .detail = ledger_invoke(host->sim, host->index, &request, ""),
                                      .may_fail = true};
    (void)exchange_send(host, exchange, &message);
    buffer_done(&body);
    buffer_done(&value);
}

static void save_answered(struct sim *sim, const struct exchange *exchange)
{
    if (exchange->error == PAWL_OK)
        totals_count(&sim->totals, TOTAL_REMOTE_CHECKPOINTS);
    ledger_answer(sim, exchange->detail,
                  &(struct client_output){.error = exchange->error, .index = exchange->index});
}

/* The outcome may follow or overtake the report that detaches the step. */
static void outside_work_begin(struct polling_worker *worker, const struct remote_task *task)
{
    struct random *random = &worker->host->random;
    const size_t number = worker->outside_count++;
    worker->outside = must_resize(worker->outside, worker->outside_count * sizeof *worker->outside);
    worker->outside[number] = (struct outside_work){*task, random_id(random)};
    timer_set(worker, random_below(random, 4 * (uint64_t)task->script.duration_us + 1),
              TIMER_OUTCOME, number);
}

static void outcome_send(struct polling_worker *worker, size_t number)
{
    const struct outside_work *work = &worker->outside[number];
    struct arena arena = {0};
    if (id128_is_none(work->request))
        return;
    const struct msg_report report = report_of(&work->task, work->task.script.outcome, &arena);
    books_report(&worker->host->sim->promises.books, &report);
    const struct msg_finish message = {worker->identity.namespace_name,
                                       bytes_string(work->task.key), report.outcome, report.output,
                                       report.fault};
    const struct exchange exchange = {
        .kind = REQUEST_FINISH, .request = work->request, .detail = number, .may_fail = true};
    (void)exchange_send(worker->host, exchange, &message);
    timer_set(worker, RESPONSE_US, TIMER_OUTCOME, number);
    arena_done(&arena);
}

static void outcome_answered(struct polling_worker *worker, const struct exchange *exchange)
{
    struct sim *sim = worker->host->sim;
    struct outside_work *work = &worker->outside[exchange->detail];
    sim_trace(sim, "host %u: finish %s: %s", (unsigned)worker->host->index, work->task.key,
              pawl_error_name(exchange->error));
    if (exchange->error == PAWL_OK)
        totals_count(&sim->totals, TOTAL_REMOTE_OUTCOMES);
    if (step_outcome_is_settled(exchange->error))
        work->request = (struct id128){{0}};
}

/* ---- running steps ---- */

static void begin_next(struct polling_worker *worker)
{
    struct host *host = worker->host;
    struct sim *sim = host->sim;
    if (host->is_leaving || host_now_ms(host) >= worker->lease_until_ms)
        return;
    for (size_t i = 0; i < worker->task_count && count(worker, TASK_RUNS) < worker->threads; i++) {
        struct remote_task *task = &worker->tasks[i];
        if (task->state != TASK_WAITS)
            continue;
        task->state = TASK_RUNS;
        ledger_begun(sim, &task->fence);
        promises_begun(sim, task->run, &task->fence, (uint64_t)SESSION_LEASE_MS * 1000);
        if (task->script.performs_early)
            books_perform(&sim->promises.books, task->run, &task->fence);
        if (sim->plan.is_enabled[FAULT_WORKER_HANG] && !sim->is_healing &&
            random_chance(&host->random, 30000))
            task->script.duration_us =
                (uint32_t)random_between(&host->random, HUNG_US_MIN, HUNG_US_MAX);
        timer_set(worker, task->script.duration_us, TIMER_FINISH, i);
        struct msg_fence earlier = task->fence; /* which the leader must reject */
        earlier.index--;
        save(worker, task, task->fence, 1);
        save(worker, task, earlier, 3);
        if (task->key[0] != '\0')
            outside_work_begin(worker, task);
    }
}

/* A revoked step needs no report, but may get one. */
static void finish(struct polling_worker *worker, struct remote_task *task)
{
    struct random *random = &worker->host->random;
    task->state = task->is_revoked && random_chance(random, 700000) ? TASK_DROPPED : TASK_FINISHED;
    metered_end(worker->host->sim, &task->fence);
    if (task->script.outcome == REPORT_COMPLETED)
        books_perform(&worker->host->sim->promises.books, task->run, &task->fence);
    save(worker, task, task->fence, 2);
    timer_set(worker, random_below(random, 20000), TIMER_REPORT, 0);
    begin_next(worker);
}

static uint32_t member_number(struct bytes map, const char *key)
{
    return (uint32_t)value_member_integer(map, key);
}

static void step_take(struct polling_worker *worker, struct bytes step)
{
    struct host *host = worker->host;
    struct sim *sim = host->sim;
    const struct bytes fence = value_map_string(step, BYTES_LITERAL("fence"));
    struct msg_handout handout = {
        .step = member_number(step, "step"),
        .attempt = member_number(step, "attempt"),
        .type = value_map_string(step, BYTES_LITERAL("type")),
        .workflow_id = value_map_string(step, BYTES_LITERAL("workflowId")),
        .idempotency_key = value_map_string(step, BYTES_LITERAL("idempotencyKey")),
        .input = value_map_part(step, BYTES_LITERAL("input")),
        .is_at_most_once = value_map_is_true(step, BYTES_LITERAL("atMostOnce"))};
    sim_trace(sim, "host %u: polled %.*s of %.*s, fence %.*s", (unsigned)host->index,
              (int)handout.type.size, (const char *)handout.type.data,
              (int)handout.workflow_id.size, (const char *)handout.workflow_id.data,
              (int)fence.size, (const char *)fence.data);
    if (!fence_parse(fence, &handout.fence) ||
        !id128_parse(value_map_string(step, BYTES_LITERAL("run")), &handout.run))
        sim_fail(sim, "P4", "host %u receives a malformed step", (unsigned)host->index);
    /* A new leader that first sees a delayed poll cannot know of every revoked step that runs. */
    if (sim->plan.is_calm && !sim->plan.has_mover && !sim->plan.is_enabled[FAULT_WORKER_STOP] &&
        is_full(worker, functions_is_turn(handout.type)))
        sim_fail(sim, "credit", "host %u has no free slot, and receives a step",
                 (unsigned)host->index);
    ledger_handout(sim, host->index,
                   namespace_session(worker->identity.namespace_name, worker->identity.id),
                   &handout);
    (void)value_map_get(step, BYTES_LITERAL("checkpoint"), &handout.checkpoint);
    if (sim->plan.has_checkpoints && !sim_has_failed(sim))
        checkpoints_received(sim, &handout);
    if (worker->task_count == worker->task_capacity) {
        worker->task_capacity = worker->task_capacity * 2 + 32;
        worker->tasks = must_resize(worker->tasks, worker->task_capacity * sizeof *worker->tasks);
    }
    struct remote_task *task = &worker->tasks[worker->task_count++];
    *task = (struct remote_task){.fence = handout.fence,
                                 .run = handout.run,
                                 .step = handout.step,
                                 .script = step_script_of(&sim->root, &sim->plan, &handout),
                                 .is_turn = functions_is_turn(handout.type),
                                 .exchange = NONE};
    if (sim->plan.has_functions)
        functions_script(sim, &handout, &task->script);
    if (sim->plan.has_overflow)
        overflow_script(sim, &handout, &task->script);
    if (effect_is_result_of(&handout))
        snprintf(task->effect, sizeof task->effect, "%.*s", (int)handout.idempotency_key.size,
                 (const char *)handout.idempotency_key.data);
    if (step_draw_detached(&host->random, &sim->plan, handout.type))
        snprintf(task->key, sizeof task->key, "%.*s", (int)handout.idempotency_key.size,
                 (const char *)handout.idempotency_key.data);
}

static void revoke(struct polling_worker *worker, struct bytes value)
{
    struct bytes fence = {NULL, 0};
    (void)value_string(value, &fence);
    struct remote_task *task = task_find(worker, fence);
    if (task == NULL)
        return;
    sim_trace(worker->host->sim, "host %u: %.*s is revoked", (unsigned)worker->host->index,
              (int)fence.size, (const char *)fence.data);
    task->is_revoked = true;
    if (task->state == TASK_WAITS)
        task->state = TASK_DROPPED;
}

/* ---- polls ---- */

/* Where no step may be lost, no two polls in a row are disturbed. */
static void poll_send(struct polling_worker *worker)
{
    struct host *host = worker->host;
    struct sim *sim = host->sim;
    struct msg_fence held[HELD_MAX];
    const struct msg_poll poll = {.worker = worker->identity,
                                  .sequence = ++worker->sequence,
                                  .types = {worker->types, worker->type_count},
                                  .slots = worker->slots,
                                  .held = fences_from(worker, TASK_WAITS, held),
                                  .wait_ms = worker->wait_ms,
                                  .takes_large_values = large_is_taken_by(sim, host->index),
                                  .program = BYTES_LITERAL(SIM_PROGRAM),
                                  .pid = host->index};
    worker->poll.sent_ms = host_now_ms(host);
    worker->poll.operation =
        ledger_invoke(sim, host->index, &(struct client_request){.kind = REQUEST_POLL}, "");
    const struct exchange exchange = {.kind = REQUEST_POLL,
                                      .may_fail = !sim->plan.is_calm || !worker->poll.has_failed};
    worker->poll.exchange = exchange_send(host, exchange, &poll);
    timer_set(worker, (uint64_t)worker->wait_ms * 1000 + RESPONSE_US, TIMER_ABANDON,
              worker->poll.exchange);
}

static void poll_abandon(struct polling_worker *worker)
{
    if (worker->poll.exchange != NONE)
        exchange_hang_up(worker->host, worker->poll.exchange);
    worker->poll.exchange = NONE;
    worker->poll.has_failed = true;
}

static void poll_answered(struct polling_worker *worker)
{
    struct host *host = worker->host;
    const struct exchange *exchange = &host->sim->exchanges.at[worker->poll.exchange];
    const struct bytes answer = buffer_bytes(&exchange->answer);
    uint32_t left;
    worker->poll.exchange = NONE;
    worker->poll.has_failed = exchange->error != PAWL_OK;
    if (worker->poll.has_failed) {
        sim_trace(host->sim, "host %u: poll: %s", (unsigned)host->index,
                  pawl_error_name(exchange->error));
        timer_set(worker, random_below(&host->random, RETRY_US_MAX), TIMER_POLL, 0);
        return;
    }
    ledger_answer(host->sim, worker->poll.operation,
                  &(struct client_output){.index = exchange->index});
    worker->lease_until_ms = worker->poll.sent_ms + member_number(answer, "leaseMs");
    metered_heard(host->sim, host->index,
                  host->sim->events.now_us - (host_now_ms(host) - worker->poll.sent_ms) * 1000);
    for (struct value_cursor at = array_open(answer, "revoked", &left); left > 0; left--)
        revoke(worker, array_next(&at));
    for (struct value_cursor at = array_open(answer, "steps", &left); left > 0; left--)
        step_take(worker, array_next(&at));
    if (!sim_has_failed(host->sim))
        begin_next(worker);
    poll_send(worker);
}

static void leave_send(struct polling_worker *worker)
{
    struct msg_fence started[HELD_MAX];
    const struct msg_leave leave = {.worker = worker->identity,
                                    .sequence = ++worker->sequence,
                                    .started = fences_from(worker, TASK_RUNS, started)};
    sim_trace(worker->host->sim, "host %u: leaves", (unsigned)worker->host->index);
    (void)exchange_send(worker->host, (struct exchange){.kind = REQUEST_LEAVE, .may_fail = true},
                        &leave);
}

/* ---- the actor ---- */

static void response_take(struct polling_worker *worker, size_t number)
{
    struct sim *sim = worker->host->sim;
    const struct exchange *exchange = &sim->exchanges.at[number];
    if (exchange->is_restored != sim->restoration.is_done)
        return; /* the checkers have forgotten that cluster */
    if (number == worker->poll.exchange)
        poll_answered(worker);
    else if (exchange->kind == REQUEST_REPORTS)
        reports_answered(worker, number);
    else if (exchange->kind == REQUEST_SAVE)
        save_answered(sim, exchange);
    else if (exchange->kind == REQUEST_FINISH)
        outcome_answered(worker, exchange);
}

static void timer(void *self, uint64_t detail)
{
    struct polling_worker *worker = self;
    const size_t number = detail >> TIMER_BITS;
    if ((detail & EXCHANGE_RESPONSE) != 0) {
        response_take(worker, detail & ~EXCHANGE_RESPONSE);
        return;
    }
    switch ((enum worker_timer)(detail & ((1 << TIMER_BITS) - 1))) {
    case TIMER_ABANDON:
        if (number != worker->poll.exchange)
            return;
        poll_abandon(worker);
        poll_send(worker);
        return;
    case TIMER_POLL:
        if (!worker->host->is_leaving)
            poll_send(worker);
        return;
    case TIMER_FINISH:
        finish(worker, &worker->tasks[number]);
        return;
    case TIMER_REPORT:
        reports_send(worker);
        return;
    case TIMER_OUTCOME:
        outcome_send(worker, number);
        return;
    case TIMER_LEAVE:
        leave_send(worker);
        return;
    }
}

static void leave(void *self, uint64_t after_us)
{
    struct polling_worker *worker = self;
    worker->host->is_leaving = true;
    poll_abandon(worker);
    timer_set(worker, after_us, TIMER_LEAVE, 0);
}

static void begin(void *self)
{
    struct polling_worker *worker = self;
    worker->identity.id = random_id(&worker->host->random);
    worker->sequence = worker->lease_until_ms = 0;
    worker->task_count = 0;
    poll_send(worker);
    for (size_t i = 0; i < worker->outside_count; i++)
        outcome_send(worker, i);
}

static void worker_free(void *self)
{
    struct polling_worker *worker = self;
    free(worker->outside);
    free(worker->tasks);
    free(worker);
}

struct actor remote_worker_new(struct host *host, bool serves_all)
{
    struct polling_worker *worker = must_alloc(sizeof *worker);
    struct random random = random_fork(&host->sim->root, 200 + host->index);
    worker->host = host;
    worker->identity.namespace_name = BYTES_LITERAL(SIM_NAMESPACE);
    worker->slots = (uint32_t)random_between(&random, 1, 6);
    worker->threads = (uint32_t)random_between(&random, 1, worker->slots);
    worker->wait_ms = (uint32_t)random_between(&random, 100, host->sim->plan.is_calm ? 1000 : 5000);
    for (size_t i = 0; i < sim_step_type_count; i++)
        if (serves_all || random_chance(&random, 600000))
            worker->types[worker->type_count++] = bytes_string(sim_step_types[i]);
    if (host->sim->plan.has_run_limits)
        worker->types[worker->type_count++] = BYTES_LITERAL(SIM_METERED_TYPE);
    if (host->sim->plan.has_overflow)
        worker->type_count += overflow_types_add(&worker->types[worker->type_count]);
    if (host->sim->plan.has_functions) {
        worker->types[worker->type_count++] = BYTES_LITERAL(SIM_FUNCTION_TYPE);
        worker->types[worker->type_count++] = BYTES_LITERAL(SIM_JOB_TYPE);
    }
    return (struct actor){
        .self = worker, .begin = begin, .timer = timer, .leave = leave, .free = worker_free};
}
