/* The dialogue between a leader and `pawl dev --chaos`, which chooses the faults.
 *
 * The leader sends a note and waits for the order, so a fault strikes at a known point of the work.
 * Both ends are programs of one release on one machine, and exchange these structs as they are. */
#ifndef PAWL_PROTO_CHAOS_NOTE_H
#define PAWL_PROTO_CHAOS_NOTE_H

#include "proto/base/bytes.h"
#include "proto/base/limits.h"

#define CHAOS_SOCKET_VARIABLE "PAWL_CHAOS_SOCKET"

enum { CHAOS_KEY_BYTES = 512, CHAOS_RESULT_BYTES = 2048, CHAOS_SHOWN_BYTES = 120 };

enum chaos_note_kind {
    NOTE_RUN_STARTED, /* the start is committed, and is about to be acknowledged */
    NOTE_RUN_DELETED, /* on purpose; this may not be committed yet */
    NOTE_STEP_SUCCEEDED,
    NOTE_STEP_FAILED,
    NOTE_STEP_HELD, /* it is assigned to a worker; see node/replica/chaos/held_steps.h */
};

/* The report of a step can be noted several times, also by different leaders. */
struct chaos_note {
    enum chaos_note_kind kind;
    struct id128 run;

    /* Of a step. Each string ends with a NUL. */
    uint64_t delivery; /* the log index of the assignment */
    uint64_t turn;     /* the number of the turn that the report carries, or 0 */
    uint64_t result_sum;
    uint32_t step; /* its number in the run */
    bool is_turn_step;
    bool is_at_most_once; /* by its definition, or by its connector */
    bool is_harmless;
    char workflow_id[WORKFLOW_ID_BYTES_MAX + 1], type[NAME_BYTES_MAX + 1], key[CHAOS_KEY_BYTES];
    char result[CHAOS_RESULT_BYTES]; /* the start of the output as JSON, or of the error */

    /* Of a held step. */
    uint64_t look; /* the same in all notes of one look */
    struct id128 session;
    uint32_t pid; /* as the worker states it; 0: this leader has not heard from it */
    bool is_received;
    bool has_free_slot; /* some worker could start a second attempt now */
};

enum report_fate {
    FATE_ACCEPTED,
    FATE_DEFERRED,   /* the leader answers that it is busy, so the worker reports again later */
    FATE_LOST,       /* the worker loses the step just before its report arrives */
    FATE_TURN_STALE, /* the step's result counts, but the function's turn does not */
    /* The failure counts, and also stands for the attempts that the test has interrupted. Otherwise
     * every test of a declined payment would stop at an incident that only the fault has caused. */
    FATE_EXCUSED,

    /* Only for a held step. FATE_ACCEPTED leaves it alone, and FATE_LOST is for a dead worker. */
    FATE_REVOKED,       /* the worker loses the step while its handler may be running */
    FATE_WORKER_KILLED, /* the session gets no further steps */
};

struct chaos_order {
    enum report_fate fate;
    uint32_t partition_ms; /* the node exchanges no frames with its peers for this long */
};

#endif
