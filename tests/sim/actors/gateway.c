#include "tests/sim/actors/gateway.h"

#include <stdlib.h>

#include "tests/sim/must.h"
#include "tests/sim/sim.h"

enum {
    DROP_PPM = 30000,
    DELAY_PPM = 30000,
    DUPLICATE_PPM = 50000,
    DELAY_US_MAX = 15000000, /* longer than a lease */
    CALL_TIMEOUT_MS = 15000,
    LIFE_US_MAX = 40000000,
    DOWN_US_MAX = 3000000,
};

/* A gateway's timers; any other detail is an exchange whose request arrives. */
#define DIE     UINT64_MAX
#define HANG_UP ((uint64_t)1 << 61)

struct host *gateway_any(struct sim *sim, struct random *random)
{
    return &sim->hosts[SIM_PROGRAMS_MAX + random_below(random, SIM_GATEWAYS)];
}

static bool befalls(struct host *host, const struct exchange *exchange, uint32_t per_million)
{
    if (!exchange->may_fail || host->sim->is_healing || !random_chance(&host->random, per_million))
        return false;
    totals_count(&host->sim->totals, TOTAL_EXCHANGES_DISTURBED);
    return true;
}

/* Carries a request or a response, which arrives as the receiver's timer. */
static void carry(struct host *from, struct host *to, const struct exchange *exchange,
                  uint64_t detail)
{
    if (befalls(from, exchange, DROP_PPM))
        return;
    const bool is_late = exchange->is_duplicate ? random_chance(&from->random, 500000)
                                                : befalls(from, exchange, DELAY_PPM);
    host_timer(to, random_between(&from->random, 100, is_late ? DELAY_US_MAX : 3000), detail);
}

static void respond(struct host *from, size_t number, enum pawl_error error)
{
    struct sim *sim = from->sim;
    struct exchange *exchange = &sim->exchanges.at[number];
    struct host *worker = &sim->hosts[exchange->worker];
    exchange->error = error;
    exchange->is_restored = sim->restoration.is_done;
    if (!exchange->is_duplicate && worker->life == exchange->worker_life)
        carry(from, worker, exchange, EXCHANGE_RESPONSE | number);
}

static size_t exchange_begin(struct host *worker, struct exchange exchange, const void *message)
{
    struct exchanges *exchanges = &worker->sim->exchanges;
    struct host *gateway = gateway_any(worker->sim, &worker->random);
    if (exchanges->count == exchanges->capacity) {
        exchanges->capacity = exchanges->capacity * 2 + 256;
        exchanges->at = must_resize(exchanges->at, exchanges->capacity * sizeof *exchanges->at);
    }
    const size_t number = exchanges->count++;
    exchange.gateway = gateway->index;
    codec_encode(request_rule((uint8_t)exchange.kind)->schema, message, &exchange.body);
    exchanges->at[number] = exchange;
    totals_count(&worker->sim->totals, TOTAL_EXCHANGES);
    if (gateway->is_up)
        carry(worker, gateway, &exchange, number);
    else
        respond(worker, number, PAWL_E_NETWORK);
    return number;
}

size_t exchange_send(struct host *worker, struct exchange exchange, const void *message)
{
    exchange.worker = worker->index;
    exchange.worker_life = worker->life;
    const size_t number = exchange_begin(worker, exchange, message);
    exchange.is_duplicate = true;
    if (befalls(worker, &exchange, DUPLICATE_PPM))
        (void)exchange_begin(worker, exchange, message);
    return number;
}

void exchange_hang_up(struct host *worker, size_t number)
{
    const struct exchange *exchange = &worker->sim->exchanges.at[number];
    if (random_chance(&worker->random, 700000))
        carry(worker, &worker->sim->hosts[exchange->gateway], exchange, HANG_UP | number);
}

void exchanges_done(struct exchanges *exchanges)
{
    for (size_t i = 0; i < exchanges->count; i++) {
        buffer_done(&exchanges->at[i].body);
        buffer_done(&exchanges->at[i].answer);
    }
    free(exchanges->at);
}

/* ---- the gateway ---- */

static void begin(void *self)
{
    struct host *host = self;
    host_timer(host, random_below(&host->random, LIFE_US_MAX), DIE);
}

static void die(struct host *host)
{
    struct sim *sim = host->sim;
    if (sim->is_healing)
        return;
    sim_trace(sim, "host %u: the gateway dies", (unsigned)host->index);
    totals_count(&sim->totals, TOTAL_GATEWAY_DEATHS);
    host_crash(host);
    events_put(&sim->events, (struct event){.at_us = sim->events.now_us +
                                                     random_below(&host->random, DOWN_US_MAX),
                                            .kind = EVENT_HOST_BOOT,
                                            .life = host->life,
                                            .target = host->index});
}

/* A token is the exchange's number plus 1. */
static void timer(void *self, uint64_t detail)
{
    struct host *host = self;
    if (detail == DIE) {
        die(host);
        return;
    }
    const uint64_t number = detail & ~HANG_UP;
    struct exchange *exchange = &host->sim->exchanges.at[number];
    if ((detail & HANG_UP) != 0) {
        if (exchange->is_relayed)
            host_input(host, &(struct client_input){.kind = CLIENT_IN_CANCEL, .token = number + 1});
        return;
    }
    exchange->is_relayed = true;
    host_input(
        host, &(struct client_input){.kind = CLIENT_IN_REQUEST,
                                     .request = {.token = number + 1,
                                                 .kind = exchange->kind,
                                                 .request = exchange->request,
                                                 .body = buffer_bytes(&exchange->body),
                                                 .deadline_ms = host_now_ms(host) + CALL_TIMEOUT_MS,
                                                 .is_patient = exchange->kind == REQUEST_POLL}});
}

static void answer(void *self, const struct client_output *answer)
{
    struct host *host = self;
    struct exchange *exchange = &host->sim->exchanges.at[answer->token - 1];
    exchange->is_relayed = false;
    exchange->index = answer->index;
    buffer_append(&exchange->answer, answer->answer.data, answer->answer.size);
    respond(host, answer->token - 1, answer->error);
}

struct actor gateway_new(struct host *host)
{
    return (struct actor){.self = host, .begin = begin, .timer = timer, .answer = answer};
}
