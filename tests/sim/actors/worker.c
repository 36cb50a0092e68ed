/* The worker: takes steps, begins as many at once as it has threads, takes its time, reports. It
 * may hang, report twice, stand still as a whole, forget what it holds, and leave in good order. */
#include <stdlib.h>

#include "proto/messages/remote_messages.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/cluster/leases.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/must.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"
#include "tests/workflow/ledger/effects.h"

enum {
    STEP_TYPES_MAX = 32,
    HUNG_US_MIN = 11000000,
    HUNG_US_MAX = 25000000,
    NOTICED_US_MAX = 3000000,    /* until a handler looks whether its step was withdrawn */
    WITHDRAWAL_US_MAX = 1000000, /* for the news of a withdrawal to reach the worker */
    LAPSED_US = 10000,           /* between looks at a lease that is over */
};

/* Timers that are no task's. */
#define ATTACH_AGAIN UINT64_MAX
#define BEGIN_AGAIN  (UINT64_MAX - 1)
#define SAY_GOODBYE  (UINT64_MAX - 2)
/* Marks the number of a task in the timer and the request that finish its step by the key. */
#define BY_KEY ((uint64_t)1 << 40)
/* The detail of a request that saves a checkpoint. */
#define SAVING UINT64_MAX

enum task_state { TASK_WAITS, TASK_RUNS, TASK_OVER };

struct task_held {
    enum task_state state;
    uint32_t life; /* of the host: tasks of an earlier one are gone */
    struct msg_fence fence;
    struct id128 run;
    uint32_t step;
    uint64_t late_at_ms;
    uint64_t reported_us; /* for the first time; 0: not yet */
    struct step_script script;
    bool is_turn;
    char effect[257]; /* the idempotency key, if the step returns it; else empty */
    uint8_t outcome;  /* that it reports */
    bool is_withdrawn, is_reported_twice;
    char key[256];       /* of a step that it detaches; else empty */
    struct id128 finish; /* the request that is to finish that step; none: there is none to send */
};

struct worker {
    struct host *host;
    struct bytes namespace_name;
    struct bytes types[STEP_TYPES_MAX];
    size_t type_count;
    uint32_t credit, threads;
    struct task_held *tasks; /* of all its lives; a task's number is its place */
    size_t task_count, task_capacity;
};

static void offer(struct worker *worker, uint32_t credit)
{
    struct client_input input = {.kind = CLIENT_IN_WORKER};
    input.worker.types = worker->types;
    input.worker.type_count = worker->type_count;
    input.worker.credit = credit;
    input.worker.namespace_name = worker->namespace_name;
    host_input(worker->host, &input);
}

static void begin(void *self)
{
    struct worker *worker = self;
    offer(worker, worker->credit);
    for (size_t i = 0; i < worker->task_count; i++) /* outside work survives the worker */
        if (!id128_is_none(worker->tasks[i].finish))
            host_timer(worker->host, 0, BY_KEY | i);
}

static bool happens(struct host *host, enum fault_kind kind, uint32_t per_million)
{
    struct sim *sim = host->sim;
    if (!sim->plan.is_enabled[kind] || sim->is_healing ||
        !random_chance(&host->random, per_million))
        return false;
    totals_fault(&sim->totals, kind);
    return true;
}

static uint32_t count(const struct worker *worker, enum task_state state)
{
    uint32_t found = 0;
    for (size_t i = 0; i < worker->task_count; i++)
        found += worker->tasks[i].life == worker->host->life && worker->tasks[i].state == state;
    return found;
}

static uint32_t open_turns(const struct worker *worker)
{
    uint32_t found = 0;
    for (size_t i = 0; i < worker->task_count; i++) {
        const struct task_held *task = &worker->tasks[i];
        found += task->is_turn && task->life == worker->host->life &&
                 (task->state == TASK_WAITS || task->state == TASK_RUNS);
    }
    return found;
}

/* ---- reports ---- */

static void report(struct worker *worker, uint64_t number)
{
    struct task_held *task = &worker->tasks[number & ~BY_KEY];
    const uint8_t outcome = number & BY_KEY ? (uint8_t)task->script.outcome : task->outcome;
    struct host *host = worker->host;
    struct buffer body = {0}, output = {0};
    if (task->effect[0] != '\0')
        effect_result_pack(&output, bytes_string(task->effect));
    else
        workload_value(&output, "step", task->step, task->run);
    struct msg_report message = {.run = task->run,
                                 .step = task->step,
                                 .fence = task->fence,
                                 .outcome = outcome,
                                 .turn = task->script.turn};
    if (outcome == REPORT_COMPLETED)
        message.output = buffer_bytes(&output);
    else if (outcome == REPORT_FAILED)
        message.fault = step_script_fault(&task->script);
    books_report(&host->sim->promises.books, &message);
    struct client_request request = {.kind = REQUEST_FINISH, .request = task->finish};
    if (number & BY_KEY) {
        const struct msg_finish finish = {worker->namespace_name, bytes_string(task->key), outcome,
                                          message.output, message.fault};
        codec_encode(&schema_finish, &finish, &body);
    } else {
        codec_encode(&schema_report, &message, &body);
        request = (struct client_request){
            .kind = REQUEST_REPORT, .request = random_id(&host->random), .fence = task->fence};
    }
    if (task->reported_us == 0)
        task->reported_us = host->sim->events.now_us;
    request.body = buffer_bytes(&body);
    actor_ask(host, &request, "", number);
    buffer_done(&body);
    buffer_done(&output);
}

static void save(struct host *host, const struct task_held *task, uint64_t sequence)
{
    struct buffer body = {0}, value = {0};
    if (!host->sim->plan.has_checkpoints)
        return;
    checkpoints_value_pack(&task->fence, sequence, &value);
    const struct msg_save message = {.run = task->run,
                                     .step = task->step,
                                     .fence = task->fence,
                                     .sequence = sequence,
                                     .value = buffer_bytes(&value)};
    codec_encode(&schema_save, &message, &body);
    const struct client_request request = {
        .kind = REQUEST_SAVE, .request = random_id(&host->random), .body = buffer_bytes(&body)};
    actor_ask(host, &request, "", SAVING);
    buffer_done(&body);
    buffer_done(&value);
}

/* A late request of an earlier assignment, which the leader must reject. */
static void save_as_earlier_holder(struct host *host, const struct task_held *task)
{
    struct task_held earlier = *task;
    earlier.fence.index--;
    save(host, &earlier, 3);
}

static void give_back(struct worker *worker, size_t number, enum report_outcome outcome)
{
    struct task_held *task = &worker->tasks[number];
    task->state = TASK_OVER;
    task->outcome = (uint8_t)outcome;
    metered_end(worker->host->sim, &task->fence);
    totals_count(&worker->host->sim->totals, TOTAL_GIVEN_BACK);
    report(worker, number);
}

/* ---- beginning ---- */

static void begin_task(struct worker *worker, size_t number)
{
    struct task_held *task = &worker->tasks[number];
    struct host *host = worker->host;
    task->state = TASK_RUNS;
    ledger_begun(host->sim, &task->fence);
    promises_begun(host->sim, task->run, &task->fence, WITHDRAWAL_US_MAX);
    if (task->script.performs_early)
        books_perform(&host->sim->promises.books, task->run, &task->fence);
    if (happens(host, FAULT_WORKER_HANG, 30000))
        task->script.duration_us =
            (uint32_t)random_between(&host->random, HUNG_US_MIN, HUNG_US_MAX);
    task->is_reported_twice = happens(host, FAULT_WORKER_DOUBLE, 60000);
    if (task->outcome == REPORT_FAILED)
        totals_fault(&host->sim->totals,
                     task->script.is_final ? FAULT_STEP_FAULT_FINAL : FAULT_STEP_FAULT);
    host_timer(host, task->script.duration_us, number);
    save(host, task, 1);
    save_as_earlier_holder(host, task);
    if (task->key[0] == '\0')
        return;
    task->outcome = REPORT_DETACHED;
    task->finish = random_id(&host->random);
    host_timer(host, random_below(&host->random, 4 * (uint64_t)task->script.duration_us + 1),
               BY_KEY | number);
}

/* As the threads of libpawl do: in order, under the lease, and nothing that is late. */
static void begin_next(struct worker *worker)
{
    struct host *host = worker->host;
    for (size_t i = 0; i < worker->task_count && count(worker, TASK_RUNS) < worker->threads; i++) {
        const struct task_held *task = &worker->tasks[i];
        if (task->state != TASK_WAITS || task->life != host->life)
            continue;
        if (host_now_ms(host) >= client_lease_until(host->core)) {
            host_input(host, &(struct client_input){.kind = CLIENT_IN_RENEW});
            host_timer(host, LAPSED_US, BEGIN_AGAIN);
            return;
        }
        if (task->late_at_ms <= host_now_ms(host))
            give_back(worker, i, REPORT_RETURNED);
        else
            begin_task(worker, i);
    }
}

/* ---- hand-outs ---- */

/* A hand-out that cannot be run now. It comes again with the next attach. */
static void drop(struct host *host, const struct msg_handout *handout)
{
    host_input(host, &(struct client_input){.kind = CLIENT_IN_DROP, .fence = handout->fence});
    host_timer(host, random_below(&host->random, 2000000), ATTACH_AGAIN);
}

static struct task_held *task_add(struct worker *worker)
{
    if (worker->task_count == worker->task_capacity) {
        worker->task_capacity = worker->task_capacity * 2 + 32;
        worker->tasks = must_resize(worker->tasks, worker->task_capacity * sizeof *worker->tasks);
    }
    return &worker->tasks[worker->task_count++];
}

static void handout(void *self, const struct client_output *output)
{
    struct worker *worker = self;
    struct host *host = worker->host;
    struct sim *sim = host->sim;
    const struct msg_handout *handout = &output->handout;
    const uint32_t open = count(worker, TASK_WAITS) + count(worker, TASK_RUNS);
    sim_trace(sim, "host %u: handed %.*s of %.*s, fence (%llu, %llu, %u)", (unsigned)host->index,
              (int)handout->type.size, (const char *)handout->type.data,
              (int)handout->workflow_id.size, (const char *)handout->workflow_id.data,
              (unsigned long long)handout->fence.term, (unsigned long long)handout->fence.index,
              (unsigned)handout->fence.ordinal);
    if (!bytes_equal(handout->namespace_name, worker->namespace_name))
        sim_fail(sim, "P15", "host %u serves %.*s, and is handed a step of %.*s",
                 (unsigned)host->index, (int)worker->namespace_name.size,
                 (const char *)worker->namespace_name.data, (int)handout->namespace_name.size,
                 (const char *)handout->namespace_name.data);
    /* A turn step needs no free slot, and can overtake a step that was dispatched before it. */
    if (functions_is_turn(handout->type) ? open >= 2 * worker->credit
                                         : open - open_turns(worker) >= worker->credit)
        sim_fail(sim, "credit", "host %u has %u steps at once, and is handed another one",
                 (unsigned)host->index, (unsigned)open);
    if (happens(host, FAULT_HANDOUT_DROP, 20000)) {
        sim_trace(sim, "host %u: drops it", (unsigned)host->index);
        drop(host, handout);
        return;
    }
    ledger_handout(sim, host->index, host->session, handout);
    if (sim->plan.has_checkpoints)
        checkpoints_received(sim, handout);
    struct task_held *task = task_add(worker);
    *task = (struct task_held){.life = host->life,
                               .fence = handout->fence,
                               .run = handout->run,
                               .step = handout->step,
                               .late_at_ms = output->late_at_ms,
                               .is_turn = functions_is_turn(handout->type),
                               .script = step_script_of(&sim->root, &sim->plan, handout)};
    if (sim->plan.has_functions)
        functions_script(sim, handout, &task->script);
    if (sim->plan.has_overflow)
        overflow_script(sim, handout, &task->script);
    task->outcome = (uint8_t)task->script.outcome;
    if (effect_is_result_of(handout))
        snprintf(task->effect, sizeof task->effect, "%.*s", (int)handout->idempotency_key.size,
                 (const char *)handout->idempotency_key.data);
    if (step_draw_detached(&host->random, &sim->plan, handout->type))
        snprintf(task->key, sizeof task->key, "%.*s", (int)handout->idempotency_key.size,
                 (const char *)handout->idempotency_key.data);
    if (host->is_leaving)
        give_back(worker, worker->task_count - 1, REPORT_RETURNED);
    else
        begin_next(worker);
}

/* What waits is given back; a handler notices sooner or later, or never. */
static void withdrawn(void *self, const struct msg_fence *fence)
{
    struct worker *worker = self;
    struct host *host = worker->host;
    for (size_t i = 0; i < worker->task_count; i++) {
        struct task_held *task = &worker->tasks[i];
        if (task->life != host->life || task->fence.term != fence->term ||
            task->fence.index != fence->index || task->fence.ordinal != fence->ordinal)
            continue;
        sim_trace(host->sim, "host %u: (%llu, %llu, %u) is withdrawn", (unsigned)host->index,
                  (unsigned long long)fence->term, (unsigned long long)fence->index,
                  (unsigned)fence->ordinal);
        if (task->state == TASK_WAITS)
            give_back(worker, i, REPORT_RETURNED);
        else if (task->state == TASK_RUNS && !task->is_withdrawn &&
                 random_chance(&host->random, 500000))
            host_timer(host, random_below(&host->random, NOTICED_US_MAX), i);
        task->is_withdrawn = true;
    }
}

/* ---- time passes ---- */

static void timer(void *self, uint64_t number)
{
    struct worker *worker = self;
    if (number == ATTACH_AGAIN) {
        network_host_break(worker->host->sim, worker->host->index);
        return;
    }
    if (number == SAY_GOODBYE) {
        lease_check_goodbye(worker->host);
        host_input(worker->host, &(struct client_input){.kind = CLIENT_IN_GOODBYE});
        return;
    }
    if (number == BEGIN_AGAIN) {
        begin_next(worker);
        return;
    }
    if (number & BY_KEY) {
        report(worker, number);
        return;
    }
    struct task_held *task = &worker->tasks[number];
    const bool has_ended = task->state == TASK_RUNS;
    task->state = TASK_OVER;
    metered_end(worker->host->sim, &task->fence);
    if (has_ended)
        save(worker->host, task, 2);
    if (has_ended)
        begin_next(worker); /* a thread is free before anybody is told */
    report(worker, number);
    task = &worker->tasks[number]; /* they may have moved */
    if (task->is_reported_twice) { /* at once, or when the step may have been tried anew */
        task->is_reported_twice = false;
        host_timer(worker->host, random_below(&worker->host->random, 2) * 1000000, number);
    }
}

static void finish_answered(struct worker *worker, uint64_t number, enum pawl_error error)
{
    struct host *host = worker->host;
    struct task_held *task = &worker->tasks[number & ~BY_KEY];
    sim_trace(host->sim, "host %u: finish %s: %s", (unsigned)host->index, task->key,
              error == PAWL_OK ? "taken" : pawl_error_name(error));
    if (step_outcome_is_settled(error))
        task->finish = (struct id128){{0}};
    else
        host_timer(host, random_between(&host->random, 10000, 300000), number);
}

static void answer(void *self, const struct client_output *answer)
{
    struct worker *worker = self;
    const uint64_t number = actor_answered(worker->host, answer);
    if (number == SAVING)
        return;
    if (number & BY_KEY) {
        finish_answered(worker, number, answer->error);
        return;
    }
    const struct msg_fence *fence = &worker->tasks[number].fence;
    const bool is_open = answer->error != PAWL_OK && pawl_error_is_retryable(answer->error);
    sim_trace(worker->host->sim, "host %u: report under (%llu, %llu, %u): %s",
              (unsigned)worker->host->index, (unsigned long long)fence->term,
              (unsigned long long)fence->index, (unsigned)fence->ordinal,
              answer->error == PAWL_OK ? "taken" : pawl_error_name(answer->error));
    if (answer->error == PAWL_OK)
        lease_check_heard(worker->host, worker->tasks[number].reported_us);
    if (is_open)
        host_timer(worker->host, random_between(&worker->host->random, 10000, 300000), number);
}

static void worker_free(void *self)
{
    struct worker *worker = self;
    free(worker->tasks);
    free(worker);
}

static void leave(void *self, uint64_t after_us)
{
    struct worker *worker = self;
    struct host *host = worker->host;
    host->is_leaving = true;
    offer(worker, 0);
    for (size_t i = 0; i < worker->task_count; i++)
        if (worker->tasks[i].life == host->life && worker->tasks[i].state != TASK_OVER)
            give_back(worker, i,
                      worker->tasks[i].state == TASK_WAITS ? REPORT_RETURNED : REPORT_HANDED_OVER);
    host_timer(host, after_us, SAY_GOODBYE);
}

struct actor worker_new(struct host *host, struct bytes namespace_name, bool serves_all)
{
    struct worker *worker = must_alloc(sizeof *worker);
    struct random random = random_fork(&host->sim->root, 200 + host->index);
    worker->host = host;
    worker->namespace_name = namespace_name;
    worker->credit = (uint32_t)random_between(&random, 1, 6);
    worker->threads = (uint32_t)random_between(&random, 1, worker->credit);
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
    return (struct actor){.self = worker,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = handout,
                          .withdrawn = withdrawn,
                          .leave = leave,
                          .free = worker_free};
}
