/* What waits for a person, and what a person has done about it, as the log says. An act names its
 * request as its reason there. */
#ifndef PAWL_SIM_INCIDENTS_H
#define PAWL_SIM_INCIDENTS_H

#include "proto/messages/peer_messages.h"
#include "tests/sim/check/cluster/ledger.h"
#include "workflow/rows/state.h"

struct listed_incident { /* a line of a list */
    struct incident_place at;
    uint64_t count; /* of its cause; 0: the list is of one cause */
    bool is_doubt;
};

struct resolved_incident { /* in the log */
    struct id128 request, run;
    uint32_t incident;
    uint64_t index;
};

struct incidents {
    struct resolved_incident *resolved;
    size_t resolved_count;
};

void incidents_done(struct incidents *incidents);
/* The lines of an answer, up to `max`. */
size_t incidents_read(struct bytes answer, struct listed_incident *out, size_t max);
/* Whether an incident stops the newest run of the workflow now. */
bool incidents_stop(struct sim *sim, const char *workflow_id);
/* An entry was committed. P12: what it resolves waited until then, and does not any more. */
void incidents_entry(struct sim *sim, uint64_t index, const struct entry *entry);
/* P10: a list has every run that waits for a person, and no other. */
void incidents_listed(struct sim *sim, const struct operation *operation,
                      const struct client_output *answer);
/* P12, at the end: what was acknowledged was done once, and what was refused was not. */
void incidents_check(struct sim *sim);

#endif
