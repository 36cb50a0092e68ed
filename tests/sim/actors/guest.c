/* The warden makes credentials with few rights and deletes them; the guest holds the newest
 * one, and asks for what it allows and for what it does not, also when it is long gone. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

/* ---- the guest ---- */

struct guest {
    struct host *host;
    uint32_t asked_count;
    struct pass_question questions[16]; /* by token */
};

static size_t newest(const struct host *host)
{
    return host->sim->passes.count - 1;
}

static void offer(struct guest *guest)
{
    static const struct bytes type = BYTES_INITIAL("guest.work");
    const struct pass *pass = &guest->host->sim->passes.at[newest(guest->host)];
    struct client_input input = {.kind = CLIENT_IN_WORKER};
    for (size_t i = 0; i < SPACES; i++)
        if (pass->may_serve[i])
            input.worker.namespace_name = bytes_string(pass_spaces[i]);
    if (input.worker.namespace_name.size == 0)
        return; /* else nothing else would be answered either */
    input.worker.types = &type;
    input.worker.type_count = 1;
    input.worker.credit = 16;
    host_input(guest->host, &input);
}

static void guest_begin(void *self)
{
    struct guest *guest = self;
    guest->asked_count = 0;
    if (guest->host->key == NULL)
        return; /* he has none yet */
    offer(guest);
    host_timer(guest->host, 1000, 0);
}

static void encode(const struct guest *guest, const struct pass_question *question,
                   struct buffer *out)
{
    struct random *random = &guest->host->random;
    const struct bytes space = bytes_string(pass_spaces[question->space]);
    char id[40];
    snprintf(id, sizeof id, "guest%u-%u", (unsigned)question->pass, (unsigned)random_u64(random));
    const struct msg_start start = {.namespace_name = space,
                                    .definition = random_chance(random, 500000)
                                                      ? BYTES_LITERAL("quick")
                                                      : BYTES_LITERAL("work"),
                                    .workflow_id = bytes_string(id)};
    const struct msg_definition definition = {.namespace_name = space,
                                              .name = BYTES_LITERAL("quick")};
    const struct msg_list list = {.namespace_name = space, .limit = 3};
    if (question->kind == REQUEST_START)
        codec_encode(&schema_start, &start, out);
    else if (question->kind == REQUEST_LIST)
        codec_encode(&schema_list, &list, out);
    else
        codec_encode(&schema_definition, &definition, out);
}

static void guest_timer(void *self, uint64_t detail)
{
    static const enum request_kind kinds[] = {REQUEST_START, REQUEST_LIST, REQUEST_DEFINITION_SHOW};
    struct guest *guest = self;
    struct host *host = guest->host;
    struct buffer body = {0};
    const uint32_t token = guest->asked_count % 16;
    host_timer(host, random_between(&host->random, 20000, 200000), detail);
    if (guest->questions[token].is_open || host->sim->is_finished)
        return;
    guest->asked_count++;
    struct pass_question *question = &guest->questions[token];
    *question = (struct pass_question){.is_open = true,
                                       .pass = newest(host),
                                       .kind = kinds[random_below(&host->random, 3)],
                                       .space = random_below(&host->random, SPACES),
                                       .was_made = host->sim->passes.at[newest(host)].is_made};
    encode(guest, question, &body);
    struct client_input input = {
        .kind = CLIENT_IN_REQUEST,
        .request = {.token = token + 1,
                    .kind = question->kind,
                    .request = random_id(&host->random),
                    .body = buffer_bytes(&body),
                    .deadline_ms = host_now_ms(host) + random_between(&host->random, 300, 3000)}};
    host_input(host, &input);
    buffer_done(&body);
}

static void guest_answer(void *self, const struct client_output *answer)
{
    struct guest *guest = self;
    struct pass_question *question = &guest->questions[answer->token - 1];
    question->is_open = false;
    passes_answer(guest->host->sim, question, answer);
}

/* He takes what he is handed, and never reports it. */
static void guest_handout(void *self, const struct client_output *output)
{
    (void)self, (void)output;
}

static void guest_withdrawn(void *self, const struct msg_fence *fence)
{
    (void)self, (void)fence;
}

struct actor guest_new(struct host *host)
{
    struct guest *guest = must_alloc(sizeof *guest);
    guest->host = host;
    return (struct actor){.self = guest,
                          .begin = guest_begin,
                          .timer = guest_timer,
                          .answer = guest_answer,
                          .handout = guest_handout,
                          .withdrawn = guest_withdrawn,
                          .free = free};
}

/* ---- the warden ---- */

enum duty { DUTY_DEPLOY, DUTY_MAKE, DUTY_DELETE };
enum { BAIT_TOKEN_FIRST = 2 };

struct warden {
    struct host *host, *guest;
    enum duty duty;
    size_t deployed_count;
    struct id128 request; /* of what is not done yet */
    bool is_asking;
};

static void go_on(struct warden *warden, enum duty duty)
{
    warden->duty = duty;
    warden->request = random_id(&warden->host->random);
}

static void warden_begin(void *self)
{
    struct warden *warden = self;
    warden->is_asking = false;
    if (id128_is_none(warden->request))
        go_on(warden, DUTY_DEPLOY);
    host_timer(warden->host, 1000000, 0);
}

static void definition_encode(const struct warden *warden, struct buffer *out)
{
    static const char *const tasks[] = {
        "quick, version: 1.0.0 }\ndo: [ { done: { set: { ok: true } } } ]\n",
        "work, version: 1.0.0 }\ndo: [ { work: { call: guest.work } } ]\n"};
    char text[256];
    snprintf(text, sizeof text, "document: { dsl: 1.0.3, namespace: %s, name: %s",
             pass_spaces[warden->deployed_count / 2], tasks[warden->deployed_count % 2]);
    codec_encode(&schema_deploy, &(struct msg_deploy){.source = bytes_string(text)}, out);
}

static void rights_add(const bool may[SPACES], const char *verb, char *text, size_t size)
{
    for (size_t i = 0; i < SPACES; i++)
        if (may[i])
            snprintf(text + strlen(text), size - strlen(text), "%s%s/%s",
                     text[0] != '\0' ? "," : "", pass_spaces[i], verb);
}

static void credential_encode(const struct warden *warden, struct buffer *out)
{
    const struct pass *pass = &warden->host->sim->passes.at[newest(warden->host)];
    struct arena arena = {0};
    char rights[256] = "", name[16];
    rights_add(pass->may_start, "start", rights, sizeof rights);
    rights_add(pass->may_read, "read", rights, sizeof rights);
    rights_add(pass->may_serve, "serve:guest.*", rights, sizeof rights);
    snprintf(name, sizeof name, "p%u", (unsigned)newest(warden->host));
    struct msg_credential credential = {.name = bytes_string(name),
                                        .key = bytes_of(pass->key, KEY_BYTES),
                                        .kind = CREDENTIAL_SERVICE,
                                        .life_ms = pass->life_us / 1000};
    if (rights_parse(rights[0] != '\0' ? rights : "nowhere/read", bytes_of(NULL, 0), &arena,
                     &credential.rights, NULL) == PAWL_OK)
        codec_encode(&schema_credential, &credential, out);
    arena_done(&arena);
}

static enum request_kind duty_encode(const struct warden *warden, struct buffer *out)
{
    char name[16];
    switch (warden->duty) {
    case DUTY_DEPLOY:
        definition_encode(warden, out);
        return REQUEST_DEPLOY;
    case DUTY_MAKE:
        credential_encode(warden, out);
        return REQUEST_CREDENTIAL;
    case DUTY_DELETE:
        break;
    }
    snprintf(name, sizeof name, "p%u", (unsigned)newest(warden->host));
    codec_encode(&schema_revoke, &(struct msg_revoke){.name = bytes_string(name)}, out);
    return REQUEST_REVOKE;
}

/* Makes a step ready for the guest just after its credential is deleted. */
static void bait_start(struct host *host)
{
    const struct pass *pass = &host->sim->passes.at[newest(host)];
    struct buffer body = {0};
    char id[40];
    snprintf(id, sizeof id, PASS_BAIT "%u", (unsigned)newest(host));
    const struct msg_start start = {.namespace_name = bytes_string(pass_spaces[pass->may_serve[1]]),
                                    .definition = BYTES_LITERAL("work"),
                                    .workflow_id = bytes_string(id)};
    codec_encode(&schema_start, &start, &body);
    host_input(host, &(struct client_input){.kind = CLIENT_IN_REQUEST,
                                            .request = {.token = BAIT_TOKEN_FIRST + newest(host),
                                                        .kind = REQUEST_START,
                                                        .request = random_id(&host->random),
                                                        .body = buffer_bytes(&body),
                                                        .deadline_ms = host_now_ms(host) + 2000}});
    buffer_done(&body);
}

static void warden_timer(void *self, uint64_t detail)
{
    struct warden *warden = self;
    struct host *host = warden->host;
    struct buffer body = {0};
    (void)detail;
    if (warden->is_asking || host->sim->is_finished)
        return;
    const bool is_first_deletion =
        warden->duty == DUTY_DELETE && !host->sim->passes.at[newest(host)].is_ending;
    if (is_first_deletion)
        host->sim->passes.at[newest(host)].is_ending = true;
    struct client_input input = {.kind = CLIENT_IN_REQUEST};
    input.request = (struct client_request){.token = 1,
                                            .kind = duty_encode(warden, &body),
                                            .request = warden->request,
                                            .deadline_ms = host_now_ms(host) + 2000};
    input.request.body = buffer_bytes(&body);
    warden->is_asking = true;
    host_input(host, &input);
    if (is_first_deletion)
        bait_start(host);
    buffer_done(&body);
}

/* A new credential for the guest, who begins anew with it: before the cluster has heard of it. */
static void next_pass(struct warden *warden)
{
    struct host *guest = warden->guest;
    struct pass *pass = pass_draw(guest->sim);
    if (guest->is_up)
        host_crash(guest);
    guest->key = pass->key;
    host_boot(guest);
    go_on(warden, DUTY_MAKE);
}

static void duty_done(struct warden *warden)
{
    struct sim *sim = warden->host->sim;
    switch (warden->duty) {
    case DUTY_DEPLOY:
        warden->deployed_count++;
        if (warden->deployed_count == 2 * SPACES)
            next_pass(warden);
        else
            go_on(warden, DUTY_DEPLOY);
        return;
    case DUTY_MAKE:
        sim->passes.at[newest(warden->host)].is_made = true;
        go_on(warden, DUTY_DELETE);
        return;
    case DUTY_DELETE:
        if (sim->passes.count < PASSES_MAX)
            next_pass(warden);
        return;
    }
}

static void warden_answer(void *self, const struct client_output *answer)
{
    struct warden *warden = self;
    struct random *random = &warden->host->random;
    if (answer->token >= BAIT_TOKEN_FIRST)
        return;
    warden->is_asking = false;
    const bool is_gone = warden->duty == DUTY_DELETE && answer->error == PAWL_E_NOT_FOUND;
    const bool is_open = answer->error != PAWL_OK && !is_gone;
    if (is_open && !pawl_error_is_retryable(answer->error) &&
        pawl_error_outcome(answer->error) != PAWL_OUTCOME_UNKNOWN)
        sim_fail(warden->host->sim, "P15", "the warden is refused: %s: %.*s",
                 pawl_error_name(answer->error), (int)answer->detail.size,
                 (const char *)answer->detail.data);
    if (!is_open)
        duty_done(warden);
    host_timer(warden->host,
               is_open || warden->duty == DUTY_DEPLOY ? random_between(random, 10000, 200000)
                                                      : random_between(random, 200000, 3000000),
               0);
}

struct actor warden_new(struct host *host, struct host *guest)
{
    struct warden *warden = must_alloc(sizeof *warden);
    *warden = (struct warden){.host = host, .guest = guest};
    return (struct actor){.self = warden,
                          .begin = warden_begin,
                          .timer = warden_timer,
                          .answer = warden_answer,
                          .handout = guest_handout,
                          .free = free};
}
