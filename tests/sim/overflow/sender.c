/* Signals the function, each signal after the answer to the one before, and repeats a few. The data
 * of a signal is its number. */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/overflow/overflow.h"
#include "tests/sim/sim.h"

enum { PAUSE_US = 200000 };

struct sender {
    struct host *host;
    uint32_t next; /* the first signal that is not acknowledged */
};

static const char *type_of(uint32_t number)
{
    if (number == MAILBOX_SIGNALS)
        return "g";
    return number < ARRIVALS_MAX || number % 3 == 0 ? "a" : "b";
}

static void signal_send(struct host *host, uint32_t number)
{
    struct buffer event = {};
    char id[24];
    (void)snprintf(id, sizeof id, "%u", (unsigned)number);
    pack_map(&event, 3);
    pack_pair_string(&event, "id", bytes_string(id));
    pack_pair_string(&event, "type", bytes_string(type_of(number)));
    pack_pair_unsigned(&event, "data", number);

    const struct msg_publish signal = {.namespace_name = BYTES_LITERAL(SIM_NAMESPACE),
                                       .event = buffer_bytes(&event),
                                       .is_for_run = true,
                                       .workflow_id = BYTES_LITERAL(SIM_MAILBOX)};
    actor_send(host, REQUEST_SIGNAL, random_id(&host->random), &signal, SIM_MAILBOX, number);
    buffer_done(&event);
}

static void timer(void *self, uint64_t)
{
    const struct sender *sender = self;
    struct host *host = sender->host;
    const struct workload *workload = &host->sim->workload;
    const struct intent *start = &workload->intents[workload->overflow->mailbox_intent];
    if (!start->is_done) {
        host_timer(host, PAUSE_US, 0);
        return;
    }
    if (!start->is_acknowledged || sender->next > MAILBOX_SIGNALS)
        return;

    const bool repeats = sender->next > 0 && random_chance(&host->random, 50000);
    signal_send(host, repeats ? (uint32_t)random_below(&host->random, sender->next) : sender->next);
}

static void answer(void *self, const struct client_output *answer)
{
    struct sender *sender = self;
    struct host *host = sender->host;
    const uint64_t number = actor_answered(host, answer);
    if (answer->error == PAWL_OK) {
        sender->next += number == sender->next;
        host_timer(host, 1, 0);
    } else if (pawl_error_is_retryable(answer->error) ||
               pawl_error_outcome(answer->error) == PAWL_OUTCOME_UNKNOWN) {
        host_timer(host, random_between(&host->random, 1, PAUSE_US), 0);
    } /* otherwise an operator has ended the run; if not, it never finishes */
}

static void begin(void *self)
{
    const struct sender *sender = self;
    host_timer(sender->host, PAUSE_US, 0);
}

static void no_handout(void *self, const struct client_output *)
{
    const struct sender *sender = self;
    sim_fail(sender->host->sim, "P4", "a step was assigned to a client that is no worker");
}

struct actor sender_new(struct host *host)
{
    struct sender *sender = must_alloc(sizeof *sender);
    sender->host = host;
    return (struct actor){.self = sender,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = free};
}
