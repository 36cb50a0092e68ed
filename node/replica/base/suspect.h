/* Suspects: engine work that has failed an assertion or crashed a node.
 *
 * A fingerprint identifies the work by its content, not by its request id, so it is the same on
 * every node and for every client that repeats it. All functions are async-signal-safe.
 */
#ifndef PAWL_NODE_REPLICA_BASE_SUSPECT_H
#define PAWL_NODE_REPLICA_BASE_SUSPECT_H

#include "workflow/engine.h"

/* One call of the engine. */
struct engine_work {
    const struct command *command; /* a decision; or NULL */
    struct bytes body;             /* a query: its body and its kind, otherwise 0 */
    enum request_kind request;
    uint64_t fingerprint;          /* of any other work */
    uint64_t at_us;                /* cluster time */
    struct id128 run;              /* the run (or batch) that the engine is working on, if any */
    struct msg_definition version; /* of the definition that it is evaluating, if any */
    bool is_background;            /* other work: the node starts it by itself, again and again */
};

enum { SUSPECT_CAUSE_BYTES = 160, SUSPECT_RECORD_BYTES = 32 + SUSPECT_CAUSE_BYTES };
enum { SUSPECT_VERSION_BYTES = 104 };

enum suspect_kind {
    SUSPECT_EXPIRING, /* a crash blocks the work for an hour */
    SUSPECT_LASTING,  /* background work, which would crash every hour: until it is unblocked */
    SUSPECT_UNBLOCK,  /* no work: an operator has unblocked everything before at_us */
};

struct suspect {
    uint8_t kind; /* enum suspect_kind */
    uint64_t fingerprint;
    uint64_t at_us;
    struct id128 run;
    char cause[SUSPECT_CAUSE_BYTES];     /* printable ASCII without double quotes */
    uint64_t version_sum;                /* wf_version_sum; 0: it evaluated no definition */
    char version[SUSPECT_VERSION_BYTES]; /* namespace/name@version, truncated, like `cause` */
};

uint64_t engine_work_fingerprint(const struct engine_work *work);
/* Returns true if no client sends the work and no quarantine of a run would stop it. */
bool engine_work_is_background(const struct engine_work *work);
/* Returns until when a crash blocks its work. `unblocked_us` is the time of the last unblock. */
uint64_t suspect_crash_end_us(const struct suspect *suspect, uint64_t unblocked_us);
/* A long cause is truncated. */
struct suspect suspect_of(const struct engine_work *work, const char *cause);
/* Crash notes on disk and messages between nodes are sequences of these records. */
void suspect_encode(const struct suspect *suspect, uint8_t record_out[SUSPECT_RECORD_BYTES]);
struct suspect suspect_decode(const uint8_t record[SUSPECT_RECORD_BYTES]);

#endif
