#include "tests/sim/actors/workload.h"

#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/limits.h"
#include "tests/sim/check/engine/batching.h"
#include "tests/sim/check/engine/quotas.h"
#include "tests/sim/must.h"
#include "tests/sim/run_limits/run_limits.h"
#include "tests/workflow/support/sizes.h"
#include "workflow/rows/state.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/overflow/overflow.h"

#define SECONDS(n) ((uint64_t)(n)*1000000)

struct intent *intent_add(struct workload *workload)
{
    if (workload->intent_count == workload->intent_capacity) {
        workload->intent_capacity = workload->intent_capacity * 2 + 64;
        workload->intents =
            must_resize(workload->intents, workload->intent_capacity * sizeof *workload->intents);
    }
    struct intent *intent = &workload->intents[workload->intent_count++];
    *intent = (struct intent){.kind = REQUEST_START};
    return intent;
}

static void add_deploys(struct workload *workload, struct random *random, const struct plan *plan)
{
    workload->definition_count = sim_definition_count - (plan->has_mender ? 0 : SIM_NEWEST_COUNT);
    const size_t extra_count =
        plan->has_signals ? 3 : (plan->has_batch_loops ? 2u : plan->has_captures);
    for (size_t i = 0; i < (workload->definition_count + extra_count) * SIM_VERSIONS; i++) {
        struct intent *intent = intent_add(workload);
        intent->kind = REQUEST_DEPLOY;
        intent->definition = (uint32_t)(i / SIM_VERSIONS);
        intent->version = i % SIM_VERSIONS;
        if (plan->has_mender && intent->definition == 0 && intent->version == 1)
            intent->own = &sim_doubtful_chain;
        intent->request = random_id(random);
        intent->at_us = random_below(random, SECONDS(1));
    }
    workload->deploy_count = workload->intent_count;
}

/* The same request by another client, or another request for the same workflow id. */
static void add_rival(struct workload *workload, struct random *random, const struct plan *plan,
                      struct intent first)
{
    const bool is_twice = plan->is_enabled[FAULT_START_TWICE] && random_chance(random, 150000);
    const bool is_conflict =
        plan->is_enabled[FAULT_START_CONFLICT] && random_chance(random, 150000);
    if (!is_twice && !is_conflict)
        return;
    struct intent *rival = intent_add(workload);
    *rival = first;
    rival->starter = (first.starter + 1) % plan->starter_count;
    rival->at_us += random_below(random, SECONDS(3));
    if (is_twice) {
        workload->twice_count++;
    } else {
        workload->conflict_count++;
        rival->request = random_id(random);
        rival->on_conflict =
            random_chance(random, 500000) ? ON_CONFLICT_FAIL : ON_CONFLICT_USE_EXISTING;
    }
}

/* A person who changes his mind: what is paused is resumed. */
static void add_control(struct workload *workload, struct random *random, const struct plan *plan,
                        struct intent start)
{
    static const enum control_act acts[] = {CONTROL_PAUSE, CONTROL_PAUSE, CONTROL_CANCEL,
                                            CONTROL_CANCEL, CONTROL_TERMINATE};
    if (!plan->is_enabled[FAULT_CONTROL] || !random_chance(random, 200000))
        return;
    struct intent *control = intent_add(workload);
    *control = start;
    control->kind = REQUEST_CONTROL;
    control->request = random_id(random);
    control->at_us += random_below(random, SECONDS(6));
    control->act = acts[random_below(random, sizeof acts / sizeof acts[0])];
    workload->control_count++;
    if (control->act != CONTROL_PAUSE)
        return;
    const struct intent pause = *control;
    struct intent *resume = intent_add(workload);
    *resume = pause;
    resume->request = random_id(random);
    resume->at_us += random_below(random, SECONDS(5));
    resume->act = CONTROL_RESUME;
    resume->after = workload->intent_count - 1;
}

static void add_start(struct workload *workload, struct random *random, const struct plan *plan,
                      uint32_t number)
{
    struct intent *intent = intent_add(workload);
    intent->starter = number % plan->starter_count;
    intent->definition = (uint32_t)random_below(random, workload->definition_count);
    intent->version = (uint32_t)random_below(random, SIM_VERSIONS);
    intent->request = random_id(random);
    intent->at_us = random_between(random, plan->start_from_us, plan->start_until_us);
    intent->input = (int32_t)random_below(random, 100);
    if (plan->has_mender && random_chance(random, 400000))
        intent->priority = (uint8_t)random_between(random, PRIORITY_FIRST, PRIORITY_LAST);
    if (plan->ballast_bytes_max > 0 && random_chance(random, 200000))
        intent->ballast_bytes = (uint32_t)random_between(random, 1, plan->ballast_bytes_max);
    snprintf(intent->workflow_id, sizeof intent->workflow_id, "w-%u", (unsigned)number);
    const struct intent start = *intent;
    add_rival(workload, random, plan, start);
    add_control(workload, random, plan, start);
}

/* In some runs what has ended is deleted, by hand or by rule. */
static void add_forgetting(struct workload *workload, const struct random *root,
                           const struct plan *plan)
{
    struct random random = random_fork(root, 7);
    const size_t end = workload->intent_count;
    if (random_chance(&random, 600000))
        return;
    for (size_t i = workload->deploy_count; i < end; i++) {
        if (workload->intents[i].kind != REQUEST_START || !random_chance(&random, 300000))
            continue;
        const struct intent start = workload->intents[i];
        struct intent *delete = intent_add(workload);
        *delete = start;
        delete->kind = REQUEST_CONTROL;
        delete->act = CONTROL_DELETE;
        delete->request = random_id(&random);
        delete->at_us += random_below(&random, SECONDS(20));
    }
    for (uint64_t rules = random_below(&random, 3); rules > 0; rules--)
        *intent_add(workload) = (struct intent){
            .kind = REQUEST_RETENTION_SET,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us),
            .keep_s = (uint32_t)random_between(&random, 10, 40)};

    /* These come late enough to meet runs that are about to expire. */
    for (uint64_t changes = random_below(&random, 4); changes > 0; changes--) {
        struct intent *change = intent_add(workload);
        *change = (struct intent){.kind = REQUEST_RETENTION_SUSPEND, .request = random_id(&random)};
        change->at_us =
            random_between(&random, plan->start_from_us, plan->start_until_us + SECONDS(20));
        change->retention_change = changes % 2 == 1 ? RETENTION_SUSPEND : RETENTION_RESUME;
    }
}

/* Some are tried again when they may have failed. */
static void add_mending(struct workload *workload, const struct random *root,
                        const struct plan *plan)
{
    enum { TIMES_MAX = 4 };
    struct random random = random_fork(root, 12), inputs = random_fork(root, 139);
    const size_t end = workload->intent_count;
    for (size_t i = workload->deploy_count; i < end && plan->is_enabled[FAULT_CONTROL]; i++) {
        if (workload->intents[i].kind != REQUEST_START || !random_chance(&random, 400000))
            continue;
        for (uint64_t times = random_below(&random, TIMES_MAX); times > 0; times--) {
            const struct intent start = workload->intents[i];
            struct intent *mend = intent_add(workload);
            *mend = start;
            mend->kind = REQUEST_CONTROL;
            mend->request = random_id(&random);
            mend->at_us += random_below(&random, SECONDS(20));
            mend->act = random_chance(&random, 200000)   ? CONTROL_SET
                        : random_chance(&random, 100000) ? CONTROL_CANCEL
                                                         : CONTROL_RETRY;
            if (mend->act == CONTROL_RETRY && random_chance(&inputs, 400000))
                workload_add_input(workload, &inputs);
        }
    }
}

/* Some go on under the other version, and perhaps back. */
static void add_migrations(struct workload *workload, const struct random *root,
                           const struct plan *plan)
{
    enum { TIMES_MAX = 4 };
    struct random random = random_fork(root, 13);
    const size_t end = workload->intent_count;
    for (size_t i = workload->deploy_count; i < end && plan->is_enabled[FAULT_CONTROL]; i++) {
        if (workload->intents[i].kind != REQUEST_START || !random_chance(&random, 500000))
            continue;
        for (uint64_t times = random_below(&random, TIMES_MAX); times > 0; times--) {
            const struct intent start = workload->intents[i];
            struct intent *migration = intent_add(workload);
            *migration = start;
            migration->kind = REQUEST_CONTROL;
            migration->act = CONTROL_MIGRATE;
            migration->request = random_id(&random);
            migration->at_us += random_below(&random, SECONDS(8));
            migration->version = (uint32_t)random_below(&random, SIM_VERSIONS);
        }
    }
}

/* Some are gone through again from a step on, perhaps beside the first one. */
static void add_forks(struct workload *workload, const struct random *root, const struct plan *plan)
{
    enum { STEPS = 8, TIMES_MAX = 3 };
    struct random random = random_fork(root, 14);
    const size_t end = workload->intent_count;
    for (size_t i = workload->deploy_count; i < end && plan->is_enabled[FAULT_CONTROL]; i++) {
        if (workload->intents[i].kind != REQUEST_START || !random_chance(&random, 400000))
            continue;
        for (uint64_t times = random_below(&random, TIMES_MAX); times > 0; times--) {
            const struct intent start = workload->intents[i];
            struct intent *fork = intent_add(workload);
            *fork = start;
            fork->kind = REQUEST_CONTROL;
            fork->act = CONTROL_FORK;
            fork->request = random_id(&random);
            fork->at_us += random_below(&random, SECONDS(15));
            fork->step = (uint32_t)random_between(&random, 1, STEPS);
            fork->is_renamed = random_chance(&random, 600000);
        }
    }
}

/* What begins by itself is begun by hand too, and paused in the end. */
static void add_schedule(struct workload *workload, const struct random *root,
                         const struct plan *plan)
{
    struct random random = random_fork(root, 15);
    struct intent asked = {.kind = REQUEST_SCHEDULE, .schedule_act = SCHEDULE_TRIGGER};
    if (workload->definition_count < sim_definition_count)
        return;
    for (uint64_t times = random_below(&random, 3); times > 0; times--) {
        asked.request = random_id(&random);
        asked.at_us = random_between(&random, plan->start_from_us, plan->start_until_us);
        *intent_add(workload) = asked;
    }
    asked.request = random_id(&random);
    asked.at_us = random_between(&random, plan->start_from_us, plan->start_until_us);
    asked.schedule_act = SCHEDULE_PAUSE;
    *intent_add(workload) = asked;
}

/* Each customer sets and pauses a schedule several times, and deletes it in the end. */
static void add_keyed_schedules(struct workload *workload, const struct random *root,
                                const struct plan *plan)
{
    static const enum schedule_act acts[] = {SCHEDULE_SET, SCHEDULE_SET, SCHEDULE_PAUSE,
                                             SCHEDULE_RESUME, SCHEDULE_DELETE};
    struct random random = random_fork(root, 1588);
    if (workload->definition_count < sim_definition_count || !random_chance(&random, 250000))
        return;

    for (unsigned key = 0; key < SIM_SCHEDULE_KEYS; key++) {
        struct intent asked = {.kind = REQUEST_SCHEDULE, .schedule_act = SCHEDULE_SET};
        snprintf(asked.workflow_id, sizeof asked.workflow_id, SIM_SCHEDULED ":%u", key);
        asked.at_us = random_between(&random, plan->start_from_us, plan->start_until_us);

        for (uint64_t left = random_between(&random, 2, 6); left > 0; left--) {
            asked.request = random_id(&random);
            asked.input = (int32_t)random_between(&random, 1, 2) * 1500;
            *intent_add(workload) = asked;

            asked.after = workload->intent_count;
            asked.at_us += random_below(&random, SECONDS(5));
            asked.schedule_act = SCHEDULE_DELETE;
            if (left != 2)
                asked.schedule_act = acts[random_below(&random, sizeof acts / sizeof *acts)];
        }
    }
}

static void schedule_encode(const struct intent *intent, struct buffer *out)
{
    struct buffer settings = {0};
    if (intent->schedule_act == SCHEDULE_SET) {
        pack_map(&settings, 2);
        pack_pair_unsigned(&settings, "everyMs", (uint64_t)intent->input);
        pack_pair_unsigned(&settings, "catchUpMs", 4000);
    }

    const struct msg_schedule schedule = {
        .namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
        .definition =
            bytes_string(intent->workflow_id[0] != '\0' ? intent->workflow_id : SIM_SCHEDULED),
        .act = (uint8_t)intent->schedule_act,
        .settings = buffer_bytes(&settings)};
    codec_encode(&schema_schedule, &schedule, out);
    buffer_done(&settings);
}

/* In half of the runs steps are limited, now by this and now by that. What is paused is resumed. */
static void add_limits(struct workload *workload, const struct random *root,
                       const struct plan *plan)
{
    struct random random = random_fork(root, 17);
    if (random_chance(&random, 500000))
        return;
    if (random_chance(&random, 500000))
        *intent_add(workload) = (struct intent){.kind = REQUEST_LIMIT,
                                                .request = random_id(&random),
                                                .step = TYPE_FAILING_FAST,
                                                .input = LIMITS_TOUCHY,
                                                .limit_act = LIMIT_SET};
    for (uint64_t times = random_between(&random, 1, 12); times > 0; times--) {
        struct intent set = {.kind = REQUEST_LIMIT,
                             .request = random_id(&random),
                             .at_us =
                                 random_between(&random, plan->start_from_us, plan->start_until_us),
                             .step = (uint32_t)random_below(&random, LIMITED_TYPES),
                             .input = (int32_t)random_below(&random, LIMITS_COUNT),
                             .limit_act = random_chance(&random, 200000)   ? LIMIT_REMOVE
                                          : random_chance(&random, 250000) ? LIMIT_PAUSE
                                                                           : LIMIT_SET};
        set.is_of_key = set.limit_act == LIMIT_PAUSE && random_chance(&random, 600000);
        if (set.is_of_key) /* there must be keys to pause one */
            *intent_add(workload) = (struct intent){.kind = REQUEST_LIMIT,
                                                    .request = random_id(&random),
                                                    .at_us = set.at_us / 2,
                                                    .step = set.step,
                                                    .input = LIMITS_WITH_KEYS,
                                                    .limit_act = LIMIT_SET};
        *intent_add(workload) = set;
        if (set.limit_act != LIMIT_PAUSE)
            continue;
        set.limit_act = LIMIT_RESUME;
        set.request = random_id(&random);
        set.at_us += random_below(&random, SECONDS(5));
        set.after = workload->intent_count;
        *intent_add(workload) = set;
    }
}

/* News from outside, and words for some workflows alone; now and then the same event twice. */
static void add_events(struct workload *workload, const struct random *root,
                       const struct plan *plan)
{
    struct random random = random_fork(root, 16);
    const size_t end = workload->intent_count;
    for (size_t i = workload->deploy_count; i < end && plan->has_mender; i++) {
        if (workload->intents[i].kind != REQUEST_START || !random_chance(&random, 500000))
            continue;
        for (uint64_t times = random_below(&random, 4); times > 0; times--) {
            const struct intent start = workload->intents[i];
            struct intent *event = intent_add(workload);
            *event = start;
            event->kind = REQUEST_PUBLISH;
            event->request = random_id(&random);
            event->at_us += random_below(&random, SECONDS(8));
            event->is_signal = random_chance(&random, 500000);
            event->step = (uint32_t)random_below(&random, 3);
        }
    }
}

/* In some runs more comes at once, and for a short time, than a task that is busy sets aside. */
static void add_bursts(struct workload *workload, const struct random *root,
                       const struct plan *plan)
{
    struct random random = random_fork(root, 20);
    if (!plan->has_mender || (random_chance(&random, 700000) && !plan->has_event_budgets))
        return;
    for (uint32_t burst = 0; burst < 2; burst++) {
        struct intent event = {
            .kind = REQUEST_PUBLISH,
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(event.workflow_id, sizeof event.workflow_id, "burst-%u", (unsigned)burst);
        for (event.step = 0; event.step < 24; event.step++) {
            event.request = random_id(&random);
            const int32_t input = (int32_t)random_below(&random, 5);
            /* In the second burst, enough events have one time to live to share a timer. */
            event.input = burst == 1 && event.step < 21 ? 0 : input;
            *intent_add(workload) = event;
        }
    }
}

static bool is_run_by_others(uint32_t definition)
{
    const char *name = sim_definitions[definition].name;
    return strcmp(name, "chain") == 0 || strcmp(name, "nap") == 0 || strcmp(name, "saga") == 0;
}

/* Now and then the same is asked of all runs of a definition, or of most that there are. */
static void add_batches(struct workload *workload, const struct random *root,
                        const struct plan *plan)
{
    static const enum control_act acts[] = {CONTROL_RETRY, CONTROL_RETRY, CONTROL_CANCEL,
                                            CONTROL_TERMINATE, CONTROL_DELETE};
    struct random random = random_fork(root, 18);
    if (!plan->is_enabled[FAULT_CONTROL])
        return;
    for (uint64_t times = random_below(&random, 6); times > 0; times--) {
        struct intent *batch = intent_add(workload);
        batch->kind = REQUEST_BATCH;
        batch->starter = (uint32_t)random_below(&random, plan->starter_count);
        batch->definition = (uint32_t)random_below(&random, workload->definition_count);
        batch->request = random_id(&random);
        batch->at_us = random_between(&random, plan->start_from_us, plan->start_until_us);
        batch->act = is_run_by_others(batch->definition)
                         ? CONTROL_RETRY
                         : acts[random_below(&random, sizeof acts / sizeof acts[0])];
        batch->rate = (uint32_t)random_between(&random, 1, 100);
    }
}

/* In half of the runs whose nodes all know them the namespace has one quota after the other, and at
 * last room for all. */
static void add_quotas(struct workload *workload, const struct random *root,
                       const struct plan *plan)
{
    struct random random = random_fork(root, 23);
    struct intent set = {.kind = REQUEST_QUOTA, .at_us = plan->start_from_us};
    if (!plan->has_mender || (random_chance(&random, 500000) && !plan->has_event_budgets))
        return;
    for (uint64_t left = random_between(&random, 2, 7); left > 0; left--) {
        set.request = random_id(&random);
        set.at_us += random_below(&random, (plan->start_until_us - set.at_us) / left + 1);
        set.input = left > 1 ? (int32_t)random_below(&random, SIM_QUOTAS) : 0;
        if (plan->has_event_budgets && left > 1)
            set.input = SIM_QUOTAS + (int32_t)random_below(&random, SIM_EVENT_BUDGETS);
        *intent_add(workload) = set;
        set.after = workload->intent_count;
    }
}

void workload_draw(struct workload *workload, const struct random *root, const struct plan *plan)
{
    struct random random = random_fork(root, 3);
    *workload = (struct workload){0};
    add_deploys(workload, &random, plan);
    for (uint32_t i = 0; i < plan->instance_count; i++)
        add_start(workload, &random, plan, i);
    add_forgetting(workload, root, plan);
    add_mending(workload, root, plan);
    add_migrations(workload, root, plan);
    add_forks(workload, root, plan);
    add_schedule(workload, root, plan);
    add_events(workload, root, plan);
    add_limits(workload, root, plan);
    add_batches(workload, root, plan);
    add_quotas(workload, root, plan);
    add_bursts(workload, root, plan);
    workload_add_repairs(workload, root, plan);
    workload_add_queued_starts(workload, root, plan);
    workload_add_documents(workload, root, plan);
    workload_add_gatherings(workload, root, plan);
    workload_add_shared_forks(workload, root, plan);
    workload_add_processes(workload, root, plan);
    workload_add_captures(workload, root, plan);
    workload_add_batch_loops(workload, root, plan);
    workload_add_signals(workload, root, plan);
    workload_add_families(workload, root, plan);
    workload_add_request_forms(workload, root, plan);
    workload_add_functions(workload, root, plan);
    add_keyed_schedules(workload, root, plan);
    workload_add_run_limits(workload, root, plan);
    workload_add_overflow(workload, root, plan);
}

void workload_done(struct workload *workload)
{
    free(workload->intents);
    arena_done(&workload->arena);
}

static bool is_deployed(const struct workload *workload)
{
    for (size_t i = 0; i < workload->deploy_count; i++)
        if (!workload->intents[i].is_done)
            return false;
    return true;
}

bool workload_is_in_turn(const struct workload *workload, const struct intent *intent)
{
    return intent->after == 0 || workload->intents[intent->after - 1].is_done;
}

bool workload_is_due(const struct workload *workload, const struct intent *intent)
{
    return intent->kind == REQUEST_DEPLOY ||
           (is_deployed(workload) && workload_is_in_turn(workload, intent));
}

bool workload_is_done(const struct workload *workload)
{
    for (size_t i = 0; i < workload->intent_count; i++)
        if (!workload->intents[i].is_done)
            return false;
    return true;
}

static void input_put(const struct intent *intent, struct buffer *out)
{
    static const char ballast[BALLAST_BYTES_MAX];
    if (intent->ballast_bytes == 0) {
        workload_value(out, "n", (uint64_t)intent->input, intent->request);
        return;
    }
    pack_map(out, 2);
    pack_text(out, "n");
    pack_unsigned(out, (uint64_t)intent->input);
    pack_text(out, "ballast");
    pack_string(out, bytes_of(ballast, intent->ballast_bytes));
}

/* Of every third: a cluster whose nodes do not all know them yet refuses such a start. */
static void attributes_put(const struct intent *intent, struct buffer *out)
{
    const char customer[] = {'c', (char)('0' + intent->input / 3 % 3), '\0'};
    if (intent->input % 3 != 0)
        return;
    pack_map(out, 2);
    pack_pair_string(out, "customer", bytes_string(customer));
    pack_pair_unsigned(out, "size", (uint64_t)intent->input % 7);
}

static void control_encode(const struct intent *intent, struct buffer *out)
{
    static const uint8_t note[] = {0x81, 0xa4, 'n', 'o', 't', 'e', 0x01};
    static const char *const names[SIM_VERSIONS] = {"last", "final"};
    struct buffer map = {0};
    char step[16], renamed[64];
    struct msg_control control = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                  .workflow_id = bytes_string(intent->workflow_id),
                                  .run = intent->run,
                                  .act = (uint8_t)intent->act};
    snprintf(step, sizeof step, "%u", (unsigned)intent->step);
    snprintf(renamed, sizeof renamed, "%s-from-%s", intent->workflow_id, step);
    if (intent->act == CONTROL_FORK || intent->act == CONTROL_MOVE)
        control.task = bytes_string(intent->task != NULL ? intent->task : step);
    if (intent->act == CONTROL_MOVE)
        control.input = value_empty_map;
    if (intent->is_renamed)
        control.new_id = bytes_string(renamed);
    if (intent->act == CONTROL_SET && intent->sizes == 0) {
        control.variables = bytes_of(note, sizeof note);
    } else if (intent->act == CONTROL_SET) {
        uint64_t sizes = intent->sizes;
        pack_map(&map, 1);
        sizes_pad(&map, &sizes);
        control.input = buffer_bytes(&map);
    }
    if (intent->act == CONTROL_MIGRATE)
        control.version = bytes_string(sim_versions[intent->version]);
    if (intent->act == CONTROL_MIGRATE && intent->own == NULL &&
        sim_definitions[intent->definition].calls_it_final) {
        pack_map(&map, 1);
        pack_text(&map, names[1 - intent->version]);
        pack_text(&map, names[intent->version]);
        control.map = buffer_bytes(&map);
    }
    codec_encode(&schema_control, &control, out);
    buffer_done(&map);
}

static void publish_encode(const struct intent *intent, struct buffer *out)
{
    struct buffer event = {0};
    char id[64];
    snprintf(id, sizeof id, "%s-%u", intent->workflow_id, (unsigned)intent->step);
    pack_map(&event, 3);
    pack_pair_string(&event, "type", bytes_string(intent->is_signal ? "word" : "news"));
    pack_pair_string(&event, "id", bytes_string(id));
    pack_text(&event, "data");
    workload_value(&event, "n", (uint64_t)intent->input % 5, intent->request);
    const struct msg_publish publish = {
        .namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
        .event = buffer_bytes(&event),
        .keep_ms = 1 + (uint64_t)intent->input * 100,
        .is_for_run = intent->is_signal,
        .workflow_id = intent->is_signal ? bytes_string(intent->workflow_id) : bytes_of(NULL, 0)};
    codec_encode(&schema_publish, &publish, out);
    buffer_done(&event);
}

static void batch_encode(const struct intent *intent, struct buffer *out)
{
    char query[64] = SIM_BATCH_QUERY;
    if (intent->act != CONTROL_RETRY)
        snprintf(query, sizeof query, "definition = %s", sim_definitions[intent->definition].name);
    char list[256] = "";
    for (uint32_t i = 0; i < 20 && intent->rate % 3 == 0; i++) /* some of them never start */
        snprintf(list + strlen(list), sizeof list - strlen(list), "w-%u\n", i * 7 % 40);
    const struct msg_batch batch = {
        .list = bytes_string(list),
        .namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
        .act = BATCH_BEGIN,
        .query = bytes_string(query),
        .control = {.act = (uint8_t)intent->act, .reason = BYTES_LITERAL(SIM_BATCH_REASON)},
        .rate = intent->rate};
    codec_encode(&schema_batch, &batch, out);
}

void workload_encode(const struct intent *intent, struct buffer *out)
{
    const struct sim_definition *definition =
        intent->own != NULL ? intent->own : &sim_definitions[intent->definition];
    if (intent->kind == REQUEST_DEPLOY) {
        const struct msg_deploy deploy = {
            .source = bytes_string(intent->version == 0 ? definition->source : definition->later)};
        codec_encode(&schema_deploy, &deploy, out);
        return;
    }
    if (intent->kind == REQUEST_CONTROL) {
        control_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_SCHEDULE) {
        schedule_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_LIMIT) {
        limits_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_PUBLISH) {
        publish_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_SIGNAL) {
        workload_signal_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_BATCH) {
        batch_encode(intent, out);
        return;
    }
    if (intent->kind == REQUEST_QUOTA) {
        quotas_encode((size_t)intent->input, out);
        return;
    }
    if (intent->kind == REQUEST_RETENTION_SET || intent->kind == REQUEST_RETENTION_SUSPEND) {
        const struct msg_retention retention = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                                .keep_s = intent->keep_s,
                                                .change = (uint8_t)intent->retention_change};
        codec_encode(&schema_retention, &retention, out);
        return;
    }
    struct buffer input = {0}, attributes = {0};
    (intent->spelling > 0 ? workload_spell : input_put)(intent, &input);
    attributes_put(intent, &attributes);
    const struct msg_start start = {
        .namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
        .definition = bytes_string(definition->name),
        .version = bytes_string(sim_versions[intent->version]),
        .workflow_id = bytes_string(intent->workflow_id),
        .input = buffer_bytes(&input),
        .on_conflict = intent->on_conflict,
        .priority = intent->priority,
        .attributes = buffer_bytes(&attributes),
        .start_at_us = intent->start_at_us,
    };
    codec_encode(&schema_start, &start, out);
    buffer_done(&attributes);
    buffer_done(&input);
}
