/* The mender: a person who looks for what waits for one, and resolves it. What he knows may be old,
 * he asks for several things at once, and for some of them twice; so others seem to do the same. He
 * also waits for results, and wants to be told when these wait for him.
 *
 * Without the plan's `has_mender`, no definition asks for an operator, but a run still stops before
 * a write that follows a caught failure. The mender then only accepts doubts, after the healing. */
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/engine/incidents.h"
#include "tests/sim/check/engine/stalls.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

enum {
    KNOWN_MAX = 16,
    RESOLVES_MAX = 4,
    WATCHES_MAX = 4,
    PATIENCE_MS = 90000,
    TOLD_US_MAX = STALL_UNREPORTED_US_MAX, /* of who waits, where nothing is wrong */
    RESTED_US = 2000000,                   /* beyond that: so long nobody resolves anything */
};

/* What a question is about: the detail of its request. */
enum { ABOUT_LIST, ABOUT_STEPS, ABOUT_RESOLVE, ABOUT_RESULT = ABOUT_RESOLVE + RESOLVES_MAX };

struct resolve {
    bool is_open;
    struct id128 request;
    struct msg_control control;
    char reason[37];
};

struct watch {
    bool is_open;
    const char *workflow_id;
    uint64_t stopped_since_us; /* as the log says; 0: it is not */
};

struct mender {
    struct host *host;
    bool is_listing;
    uint64_t rests_from_us, rests_until_us;
    struct listed_incident known[KNOWN_MAX]; /* of the newest list */
    size_t known_count;
    struct resolve resolves[RESOLVES_MAX];
    struct watch watches[WATCHES_MAX];
};

static void begin(void *self)
{
    struct mender *mender = self;
    mender->is_listing = false;
    for (size_t i = 0; i < RESOLVES_MAX; i++)
        mender->resolves[i].is_open = false;
    for (size_t i = 0; i < WATCHES_MAX; i++)
        mender->watches[i] = (struct watch){.is_open = false};
    host_timer(mender->host, 500000, ABOUT_LIST);
}

static void ask(struct mender *mender, enum request_kind kind, struct id128 request,
                const void *message, uint32_t patience_ms, uint64_t detail)
{
    struct host *host = mender->host;
    struct buffer body = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, message, &body);
    const struct client_request asked = {.kind = kind,
                                         .request = request,
                                         .body = buffer_bytes(&body),
                                         .deadline_ms = host_now_ms(host) + patience_ms};
    actor_ask(host, &asked, "", detail);
    buffer_done(&body);
}

static const struct listed_incident *any_known(struct mender *mender)
{
    return &mender->known[random_below(&mender->host->random, mender->known_count)];
}

/* ---- lists ---- */

/* A line for each cause, or all of one cause. */
static void list(struct mender *mender)
{
    struct random *random = &mender->host->random;
    struct msg_incidents wanted = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE)};
    char cause[17];
    if (mender->known_count > 0 && random_chance(random, 500000)) {
        snprintf(cause, sizeof cause, "%016llx", (unsigned long long)any_known(mender)->at.cause);
        wanted.cause = bytes_string(cause);
    }
    mender->is_listing = true;
    ask(mender, REQUEST_INCIDENTS, (struct id128){{0}}, &wanted,
        (uint32_t)random_between(random, 500, 8000), ABOUT_LIST);
}

/* He also looks at what waits for workers. Nothing remembers that he has asked. */
static void steps_list(struct mender *mender)
{
    const struct msg_list wanted = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE)};
    ask(mender, REQUEST_STEPS, (struct id128){{0}}, &wanted, 2000, ABOUT_STEPS);
}

static void listed(struct mender *mender, const struct client_output *answer)
{
    mender->is_listing = false;
    if (answer->error == PAWL_OK)
        mender->known_count = incidents_read(answer->answer, mender->known, KNOWN_MAX);
}

/* ---- resolving ---- */

static void resolve_ask(struct mender *mender, size_t number)
{
    const struct resolve *resolve = &mender->resolves[number];
    ask(mender, REQUEST_CONTROL, resolve->request, &resolve->control,
        (uint32_t)random_between(&mender->host->random, 500, 8000), ABOUT_RESOLVE + number);
}

static void resolve(struct mender *mender, size_t number)
{
    static const enum control_act acts[] = {CONTROL_RETRY, CONTROL_RETRY, CONTROL_SKIP,
                                            CONTROL_SKIP, CONTROL_GIVE_UP};
    static const uint8_t found_out[] = {0x81, 0xa4, 'n', 'o', 't', 'e', 0x02};
    struct random *random = &mender->host->random;
    struct resolve *resolve = &mender->resolves[number];
    const struct listed_incident *incident = any_known(mender);
    if (!incident->is_doubt && !mender->host->sim->plan.has_mender)
        return;

    *resolve = (struct resolve){.is_open = true, .request = random_id(random)};
    resolve->control = (struct msg_control){
        .namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
        .run = incident->at.run,
        .incident = incident->at.incident,
        .act = (uint8_t)acts[random_below(random, sizeof acts / sizeof *acts)]};
    if (incident->is_doubt) {
        resolve->control.act = CONTROL_RETRY;
        resolve->control.accepts_doubt = true;
    }
    id128_format(resolve->request, resolve->reason); /* by which the log names it */
    resolve->control.reason = bytes_string(resolve->reason);
    if (resolve->control.act == CONTROL_SKIP && random_chance(random, 500000))
        resolve->control.output = bytes_of(found_out, sizeof found_out);
    resolve_ask(mender, number);
}

static void resolved(struct mender *mender, size_t number, const struct client_output *answer)
{
    const bool is_open =
        answer->error != PAWL_OK && (pawl_error_is_retryable(answer->error) ||
                                     pawl_error_outcome(answer->error) == PAWL_OUTCOME_UNKNOWN);
    sim_trace(mender->host->sim, "host %u: resolve %s: %s %.*s", (unsigned)mender->host->index,
              mender->resolves[number].reason,
              answer->error == PAWL_OK ? "done" : pawl_error_name(answer->error),
              (int)answer->detail.size, (const char *)answer->detail.data);
    mender->resolves[number].is_open = is_open;
    if (is_open)
        host_timer(mender->host, random_between(&mender->host->random, 20000, 500000),
                   ABOUT_RESOLVE + number);
}

static bool is_at_rest(const struct mender *mender)
{
    const uint64_t now_us = mender->host->sim->events.now_us;
    return now_us >= mender->rests_from_us && now_us < mender->rests_until_us;
}

/* ---- waiting for results ---- */

static void watch_begin(struct mender *mender, size_t number)
{
    const struct workload *workload = &mender->host->sim->workload;
    const struct intent *intent = &workload->intents[random_between(
        &mender->host->random, workload->deploy_count, workload->intent_count - 1)];
    const struct msg_target target = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                      .workflow_id = bytes_string(intent->workflow_id),
                                      .is_told = true};
    if (intent->kind != REQUEST_START)
        return;
    mender->watches[number] = (struct watch){.is_open = true, .workflow_id = intent->workflow_id};
    ask(mender, REQUEST_RESULT, (struct id128){{0}}, &target, PATIENCE_MS, ABOUT_RESULT + number);
}

/* He is told, and not only once the waiting is over. */
static void watch_check(struct mender *mender, struct watch *watch)
{
    struct sim *sim = mender->host->sim;
    const bool is_stalled =
        watch->is_open && sim->is_healing && incidents_stop(sim, watch->workflow_id);
    if (stall_is_overdue(sim, is_stalled, &watch->stopped_since_us))
        sim_fail(sim, "told", "%s waits for a person, and who waits for its result does not know",
                 watch->workflow_id);
}

/* ---- */

static void look_around(struct mender *mender)
{
    const struct sim *sim = mender->host->sim;
    struct random *random = &mender->host->random;
    host_timer(mender->host, random_between(random, 50000, 1000000), ABOUT_LIST);
    if (sim->is_finished || (!sim->plan.has_mender && !sim->is_healing))
        return;
    if (!mender->is_listing)
        list(mender);
    if (random_chance(random, 100000))
        steps_list(mender);
    const size_t resolve_number = random_below(random, RESOLVES_MAX);
    if (mender->known_count > 0 && !is_at_rest(mender) && !mender->resolves[resolve_number].is_open)
        resolve(mender, resolve_number);
    if (!sim->plan.has_mender)
        return;

    const size_t watch_number = random_below(random, WATCHES_MAX);
    if (!mender->watches[watch_number].is_open)
        watch_begin(mender, watch_number);
    for (size_t i = 0; i < WATCHES_MAX; i++)
        watch_check(mender, &mender->watches[i]);
}

static void timer(void *self, uint64_t detail)
{
    if (detail == ABOUT_LIST)
        look_around(self);
    else
        resolve_ask(self, detail - ABOUT_RESOLVE);
}

static void answer(void *self, const struct client_output *answer)
{
    struct mender *mender = self;
    const uint64_t detail = actor_answered(mender->host, answer);
    if (detail == ABOUT_LIST)
        listed(mender, answer);
    else if (detail >= ABOUT_RESOLVE && detail < ABOUT_RESULT)
        resolved(mender, detail - ABOUT_RESOLVE, answer);
    else if (detail >= ABOUT_RESULT)
        mender->watches[detail - ABOUT_RESULT].is_open = false;
}

static void no_handout(void *self, const struct client_output *output)
{
    struct mender *mender = self;
    (void)output;
    sim_fail(mender->host->sim, "P4", "a client that works for nobody was handed a step");
}

struct actor mender_new(struct host *host)
{
    struct mender *mender = must_alloc(sizeof *mender);
    const struct plan *plan = &host->sim->plan;
    mender->host = host;
    if (random_chance(&host->random, 300000)) {
        mender->rests_from_us = random_between(&host->random, 0, plan->fault_until_us);
        mender->rests_until_us = plan->fault_until_us + TOLD_US_MAX + RESTED_US;
    }
    return (struct actor){.self = mender,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
