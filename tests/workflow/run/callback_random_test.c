/* Two concurrent steps with callback URLs, under random reports, callbacks, uses of their keys,
 * lost leases, timeouts and a cancel. A model of each step predicts the answers and assignments.
 *
 * Usage: workflow_callback_test [--seed N] [--seeds N] [--mutant NAME]
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/text/callback_token.h"
#include "tests/workflow/support/world.h"
#include "workflow/rows/mutant.h"

#define BRANCH(name)                                                                               \
    "{ " name ": { catch: { retry: { delay: PT10S } }, try: [ { ask: { call: http,"                \
    " with: { method: post, endpoint: 'https://example.com', body: '${ $secrets.url }' },"         \
    " timeout: { after: PT1H }, metadata: { pawl: { callback: { secret: url } } } } } ] } }"

static const char source[] =
    "document: { dsl: '1.0.3', namespace: test, name: d, version: '1.0.0' }\n"
    "use: { secrets: [ url ] }\n"
    "do: [ { both: { fork: { branches: [ " BRANCH("a") ", " BRANCH("b") " ] } } } ]\n";

enum { STEPS = 2, ACTIONS = 40, MINUTE_US = 60000000 };
enum phase { BETWEEN, OUT, DETACHED, COMPLETED, CANCELLED };

struct model {
    enum phase phase;
    struct msg_handout handout; /* the newest */
    bool is_report_known;       /* its worker has succeeded, or a callback has overtaken it */
    uint8_t output, failure;    /* of the last callback that took effect; 0: none */
};

static struct world world;
static struct model models[STEPS];
static size_t handouts_seen;
static uint64_t random_state;
static const char *violation;

static uint8_t random_up_to(unsigned last)
{
    random_state = random_state * 6364136223846793005u + 1442695040888963407u;
    return (uint8_t)((random_state >> 33) % (last + 1));
}

static void expect(bool holds, const char *text)
{
    if (!holds && violation == NULL)
        violation = text;
}

static enum pawl_error decide(struct command command)
{
    command.request = world_id(world.index + 100);
    command.session = world_id(1);
    return world_decide(&world, &command)->rejection;
}

static void handouts_check(void)
{
    for (; handouts_seen < world.handout_count; handouts_seen++) {
        const struct msg_handout *handout = &world.handouts[handouts_seen].handout;
        const struct bytes key = handout->idempotency_key;
        struct model *model = &models[memmem(key.data, key.size, "/b/", 3) != NULL];
        expect(handout->has_callback, "an assignment has no callback");
        expect(model->phase == BETWEEN, "a step is dispatched that is not between attempts");
        expect(model->handout.step == 0 || bytes_equal(key, model->handout.idempotency_key),
               "an attempt has another URL");
        model->phase = OUT;
        model->handout = *handout;
        model->is_report_known = false;
    }
}

static bool is_open(const struct model *model)
{
    return model->phase == OUT || model->phase == DETACHED;
}

static struct command finish_of(struct bytes key, bool is_failure, uint8_t value)
{
    static const uint8_t values[] = {0, 1, 2};
    const struct msg_fault fault = {.status = 500u + value};
    return (struct command){.kind = CMD_FINISH,
                            .verb = VERB_SERVE,
                            .finish = {.key = key,
                                       .outcome = is_failure ? REPORT_FAILED : REPORT_COMPLETED,
                                       .output = bytes_of(&values[value], !is_failure),
                                       .fault = fault}};
}

static void callback_send(struct model *model, bool is_failure)
{
    char name[CALLBACK_NAME_BYTES];
    const uint8_t value = 1 + random_up_to(1);
    callback_name(model->handout.run, model->handout.idempotency_key, name);
    struct command command = finish_of(bytes_string(name), is_failure, value);
    command.verb = VERB_CALLBACK;
    const enum pawl_error error = decide(command);
    if (is_open(model)) {
        expect(error == PAWL_OK, "a step that waits rejects its callback");
        model->phase = is_failure ? BETWEEN : COMPLETED;
        model->output = is_failure ? 0 : value;
        model->failure = is_failure ? value : 0;
        model->is_report_known = true;
    } else if (value == (is_failure ? model->failure : model->output)) {
        expect(error == PAWL_OK &&
                   value_map_is_true(world.decision.answer, BYTES_LITERAL("repeated")),
               "a repeat is not recognised");
    } else {
        expect(error == (model->phase == BETWEEN ? PAWL_E_BETWEEN_ATTEMPTS : PAWL_E_STALE),
               "a callback for a step that does not wait gets the wrong answer");
    }
}

static void key_use(const struct model *model)
{
    char name[CALLBACK_NAME_BYTES];
    callback_name(model->handout.run, model->handout.idempotency_key, name);
    const struct bytes key = random_up_to(1) ? bytes_string(name) : model->handout.idempotency_key;
    const enum pawl_error error = decide(finish_of(key, random_up_to(1), 0));
    expect(error != PAWL_OK, "a step is finished without its token");
}

static void report_send(struct model *model, bool is_failure)
{
    const struct msg_report report = {.run = model->handout.run,
                                      .step = model->handout.step,
                                      .fence = model->handout.fence,
                                      .outcome = is_failure ? REPORT_FAILED : REPORT_COMPLETED};
    const enum pawl_error error =
        decide((struct command){.kind = CMD_STEP_REPORT, .report = report});
    const bool is_overtaken = model->phase == COMPLETED && model->is_report_known && !is_failure;
    expect(error == PAWL_OK || (model->phase != OUT && !is_overtaken), "a report is rejected");
    if (model->phase == OUT)
        model->phase = is_failure ? BETWEEN : DETACHED;
}

static void lease_lose(struct model *model)
{
    if (model->phase != OUT)
        return;
    model->phase = BETWEEN;
    (void)decide((struct command){
        .kind = CMD_LEASE_LOST, .lease = {.session = world_id(1), .fence = model->handout.fence}});
}

/* ACTIONS minutes are less than the timeout. */
static void time_pass(bool times_out)
{
    world.now_us += (uint64_t)(times_out ? 120 : 1) * MINUTE_US;
    for (size_t i = 0; i < STEPS && times_out; i++)
        if (is_open(&models[i]))
            models[i].phase = BETWEEN;
    for (const struct shelf_row *timer; (timer = world_first(&world, TABLE_TIMER)) != NULL &&
                                        timer_key_due_us(timer->key) <= world.now_us;)
        (void)decide((struct command){.kind = CMD_TIMER_FIRE,
                                      .timer_key = arena_copy(&world.lasting, timer->key)});
}

static void cancel(void)
{
    const struct msg_control control = {.namespace_name = BYTES_LITERAL("test"),
                                        .workflow_id = BYTES_LITERAL("w"),
                                        .act = CONTROL_CANCEL};
    const enum pawl_error error = decide((struct command){.kind = CMD_CONTROL, .control = control});
    expect(error == PAWL_OK || (models[0].phase >= COMPLETED && models[1].phase >= COMPLETED),
           "a cancel is rejected");
    for (size_t i = 0; i < STEPS; i++)
        if (models[i].phase != COMPLETED)
            models[i].phase = CANCELLED;
}

static void action_take(void)
{
    struct model *model = &models[random_up_to(STEPS - 1)];
    const unsigned choice = random_up_to(39);
    if (choice < 10)
        report_send(model, choice < 3);
    else if (choice < 20)
        callback_send(model, choice < 17);
    else if (choice < 27)
        key_use(model);
    else if (choice < 30)
        lease_lose(model);
    else if (choice < 39)
        time_pass(choice < 32);
    else
        cancel();
}

static void seed_run(uint64_t seed)
{
    const struct msg_start start = {.namespace_name = BYTES_LITERAL("test"),
                                    .definition = BYTES_LITERAL("d"),
                                    .workflow_id = BYTES_LITERAL("w")};
    world_init(&world);
    engine_skip_lint(world.engine); /* a stored version can be any generated one */
    memset(models, 0, sizeof models);
    handouts_seen = 0;
    random_state = seed;
    const struct bytes type = world_type(&world.lasting, "test", "http");
    expect(dispatch_session_put(world.dispatch, world_id(1), &type, 1, 1000) == PAWL_OK &&
               decide((struct command){.kind = CMD_DEPLOY,
                                       .deploy = {.source = bytes_string(source)}}) == PAWL_OK &&
               decide((struct command){.kind = CMD_START, .start = start}) == PAWL_OK &&
               world.handout_count == STEPS,
           "the workflow does not start");
    for (size_t i = 0; i < ACTIONS && violation == NULL; i++) {
        handouts_check();
        action_take();
    }
    world_done(&world);
}

static bool mutant_choose(const char *name)
{
#ifdef PAWL_MUTANTS
    wf_mutant = strcmp(name, "by-key") == 0      ? WF_MUTANT_CALLBACK_BY_KEY
                : strcmp(name, "by-worker") == 0 ? WF_MUTANT_CALLBACK_BY_WORKER
                                                 : WF_MUTANT_NONE;
    return wf_mutant != WF_MUTANT_NONE;
#else
    (void)name;
    return false;
#endif
}

int main(int argc, char **argv)
{
    uint64_t first = 1, count = 1;
    for (int i = 1; i + 1 < argc; i += 2) {
        if (strcmp(argv[i], "--seed") == 0)
            first = strtoull(argv[i + 1], NULL, 0);
        else if (strcmp(argv[i], "--seeds") == 0)
            count = strtoull(argv[i + 1], NULL, 0);
        else if (strcmp(argv[i], "--mutant") != 0 || !mutant_choose(argv[i + 1]))
            return 2;
    }
    for (uint64_t seed = first; seed < first + count; seed++) {
        seed_run(seed);
        if (violation == NULL)
            continue;
        printf("seed %" PRIu64 ": %s\n", seed, violation);
        return 1;
    }
    return 0;
}
