/* The starter: deploys the definitions and starts workflows, and does not give up before it knows.
 */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

struct starter {
    struct host *host;
    uint32_t number;
};

static bool is_mine(const struct starter *starter, const struct intent *intent)
{
    return intent->starter == starter->number;
}

static void begin(void *self)
{
    struct starter *starter = self;
    const struct sim *sim = starter->host->sim;
    for (size_t i = 0; i < sim->workload.intent_count; i++) {
        const struct intent *intent = &sim->workload.intents[i];
        if (!is_mine(starter, intent) || intent->is_done)
            continue;
        const uint64_t now_us = sim->events.now_us;
        host_timer(starter->host, intent->at_us > now_us ? intent->at_us - now_us : 0, i);
    }
}

static void timer(void *self, uint64_t number)
{
    enum { WAIT_US = 200000 };
    struct starter *starter = self;
    struct host *host = starter->host;
    struct sim *sim = host->sim;
    struct intent *intent = &sim->workload.intents[number];
    if (!workload_is_due(&sim->workload, intent)) {
        host_timer(host, WAIT_US, number);
        return;
    }
    struct buffer body = {0};
    workload_encode(intent, &body);
    intent->spelling += intent->spelling > 0;
    const struct client_request request = {
        .kind = intent->kind,
        .request = intent->request,
        .alias = intent->alias,
        .body = buffer_bytes(&body),
        .deadline_ms = host_now_ms(host) + random_between(&host->random, 500, 8000),
    };
    actor_ask(host, &request, intent->workflow_id, number);
    buffer_done(&body);
}

static void trace(const struct host *host, const struct intent *intent,
                  const struct client_output *answer)
{
    static const char *const kinds[] = {
        [REQUEST_DEPLOY] = "deploy",     [REQUEST_START] = "start",
        [REQUEST_PUBLISH] = "event for", [REQUEST_LIMIT] = "limit",
        [REQUEST_QUOTA] = "quota",       [REQUEST_BATCH] = "batch",
        [REQUEST_SCHEDULE] = "schedule", [REQUEST_RETENTION_SET] = "retention",
        [REQUEST_SIGNAL] = "signal",     [REQUEST_RETENTION_SUSPEND] = "suspension"};
    static const char *const acts[] = {
        [CONTROL_CANCEL] = "cancel", [CONTROL_TERMINATE] = "terminate",
        [CONTROL_PAUSE] = "pause",   [CONTROL_RESUME] = "resume",
        [CONTROL_RETRY] = "retry",   [CONTROL_DELETE] = "delete",
        [CONTROL_SET] = "set",       [CONTROL_MIGRATE] = "migrate",
        [CONTROL_FORK] = "fork",     [CONTROL_MOVE] = "move",
        [CONTROL_SKIP] = "skip"};
    sim_trace(host->sim, "host %u: %s %s: %s as of %llu %.*s", (unsigned)host->index,
              intent->kind == REQUEST_CONTROL ? acts[intent->act] : kinds[intent->kind],
              intent->workflow_id,
              answer->error == PAWL_OK ? "done" : pawl_error_name(answer->error),
              (unsigned long long)answer->index, (int)answer->detail.size,
              answer->detail.size > 0 ? (const char *)answer->detail.data : "");
}

static void answer(void *self, const struct client_output *answer)
{
    struct starter *starter = self;
    struct host *host = starter->host;
    struct sim *sim = host->sim;
    const uint64_t number = actor_answered(host, answer);
    struct intent *intent = &sim->workload.intents[number];
    /* A young cluster has not heard yet what each of its nodes knows. */
    const bool is_young = (intent->kind == REQUEST_DEPLOY || intent->kind == REQUEST_QUOTA ||
                           intent->start_at_us != 0) &&
                          answer->error == PAWL_E_VERSION;
    /* Where the cluster was set back, a narrow quota may have been the last to be set. */
    const bool gives_up = answer->error == PAWL_E_QUOTA && sim->is_healing;
    const bool is_open =
        answer->error != PAWL_OK && (is_young || pawl_error_is_retryable(answer->error) ||
                                     pawl_error_outcome(answer->error) == PAWL_OUTCOME_UNKNOWN);
    /* The cluster was set back to before that: the same request again would do nothing. */
    const bool is_early = !workload_is_in_turn(&sim->workload, intent);
    if (answer->error == PAWL_E_QUOTA || answer->error == PAWL_E_QUOTA_PAYLOAD)
        totals_count(&sim->totals, TOTAL_QUOTA_REFUSALS);
    if (is_early)
        intent->request = random_id(&host->random);
    if ((is_open && !gives_up) || is_early) {
        host_timer(host, random_between(&host->random, 20000, 500000), number);
        return;
    }
    intent->is_done = true;
    if (intent->kind == REQUEST_START && answer->error == PAWL_OK)
        workload_note_run(&sim->workload, number, answer->answer);
    intent->is_acknowledged = answer->error == PAWL_OK;
    if (intent->kind == REQUEST_PUBLISH && answer->error == PAWL_OK)
        totals_count(&sim->totals, TOTAL_EVENTS_PUBLISHED);
    if (intent->kind == REQUEST_LIMIT && answer->error == PAWL_OK)
        totals_count(&sim->totals, TOTAL_LIMITS_SET);
    trace(host, intent, answer);
    if (intent->spelling > 0 &&
        (answer->error == PAWL_E_CONFLICT || answer->error == PAWL_E_EXISTS))
        sim_fail(sim, "P2", "a retry of the start of %s with an equal input is a conflict",
                 intent->workflow_id);
    if (intent->kind == REQUEST_DEPLOY && answer->error != PAWL_OK)
        sim_fail(sim, "deploy", "definition %u is refused: %s: %.*s", (unsigned)intent->definition,
                 pawl_error_name(answer->error), (int)answer->detail.size,
                 (const char *)answer->detail.data);
}

static void no_handout(void *self, const struct client_output *output)
{
    struct starter *starter = self;
    (void)output;
    sim_fail(starter->host->sim, "P4", "a client that works for nobody was handed a step");
}

struct actor starter_new(struct host *host, uint32_t number)
{
    struct starter *starter = must_alloc(sizeof *starter);
    *starter = (struct starter){.host = host, .number = number};
    return (struct actor){.self = starter,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
