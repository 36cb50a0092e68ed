/* A gate: how many steps may be out at once, how many may leave in a while, and whether what they
 * call works.
 *
 * 1. Arithmetic alone. A rule is what people wish; a gate is what has become of it, and both are
 * data that rows keep. Times are the cluster's, in microseconds since 1970.
 * 2. Exact: never more than `running` are out, and in any time t never more than burst + rate * t
 * have left.
 * 3. A breaker is closed while calls work, open while they do not, and half open while a few probes
 * find out. A call that began before it opened says nothing of it any more.
 * 4. A step reaches its worker only when its assignment is committed. The steps that wait for that
 * would arrive together, so a rate admits only one burst of them, plus what it allows in
 * GATE_COMMIT_US. If their commit takes longer than that, they count as having left only then.
 */
#ifndef PAWL_WORKFLOW_GATE_GATE_H
#define PAWL_WORKFLOW_GATE_GATE_H

#include "proto/codec/codec.h"

struct breaker_rule {
    uint32_t failures; /* so many within the window open it; 0: there is no such number */
    uint32_t share;    /* so many of a hundred do; 0: there is no such share */
    uint32_t least;    /* calls within the window before a share counts */
    uint64_t window_us;
    uint64_t wait_us;   /* that it stays open */
    uint64_t slow_us;   /* a call that takes longer has failed; 0: none is too slow */
    uint32_t probes;    /* that must succeed in a row, and may be out at once, before it closes */
    struct list errors; /* struct bytes: types of error that count; none: all but refusals */
};

struct gate_rule {
    bool is_paused;
    uint32_t running; /* 0: any number */
    uint32_t rate;    /* in `rate_us`; 0: any */
    uint64_t rate_us;
    uint32_t burst; /* of the rate, that may leave at one moment; from 1 */
    struct breaker_rule breaker;
};

enum breaker_state { BREAKER_CLOSED, BREAKER_OPEN, BREAKER_HALF_OPEN };

enum { GATE_COMMIT_US = 100000 };

struct gate {
    uint32_t running;   /* out now */
    uint32_t revoked;   /* of those: their workers have yet to let go of them */
    uint32_t pending;   /* the last steps that left, and may have waited for a commit together */
    uint64_t full_ns;   /* nanoseconds since 1970: from then on the whole burst may leave again */
    uint64_t left_us;   /* when the last one left */
    uint8_t breaker;    /* enum breaker_state */
    uint64_t window_us; /* when the window began in which `calls` and `failed` are counted */
    uint32_t calls, failed;
    uint32_t calls_before, failed_before; /* in the window before it */
    uint64_t opened_us;                   /* last */
    uint64_t until_us;                    /* OPEN: probes may leave from then on */
    uint32_t probing, proved;
    uint32_t opened_calls, opened_failed; /* why it opened */
    struct bytes error;                   /* type of the last failure that counted */

    /* Not stored; see gate_follow_commits. */
    uint64_t uncommitted_us;
    uint64_t committed_us; /* when the pending steps were, if that was late; else 0 */
};

enum gate_hold {
    GATE_FREE,
    GATE_PAUSED,  /* until a person says otherwise */
    GATE_FULL,    /* until one ends */
    GATE_EARLY,   /* for the rate */
    GATE_OPEN,    /* the breaker is */
    GATE_PROBING, /* until a probe ends */
};

/* How many may leave now. */
struct gate_room {
    uint32_t count;
    uint8_t hold;      /* enum gate_hold: why none may */
    uint64_t until_us; /* when that changes by itself; 0: it does not */
};
struct gate_room gate_room(const struct gate_rule *rule, const struct gate *gate, uint64_t now_us);

/* One leaves; there is room for it. True: it is a probe. */
bool gate_take(const struct gate_rule *rule, struct gate *gate, uint64_t now_us);

enum gate_verdict {
    GATE_UNKNOWN, /* it came back, or nobody wants it any more: that says nothing */
    GATE_GOOD,
    GATE_BAD,
};
struct gate_call {
    uint64_t out_us; /* when it left */
    bool is_probe;
    bool goes_on;       /* it is too slow or revoked: nothing more counts of it, but it is out */
    uint8_t verdict;    /* enum gate_verdict */
    struct bytes error; /* BAD: its type */
};
/* From when on one that has left then is too slow; 0: never. */
uint64_t gate_slow_us(const struct gate_rule *rule, uint64_t out_us);
/* One is out no more, or no longer waited for. */
void gate_end(const struct gate_rule *rule, struct gate *gate, const struct gate_call *call,
              uint64_t now_us);

/* The rule may be another by now: a breaker goes with its rule, and is open no longer than that
 * says. */
void gate_follow(const struct gate_rule *rule, struct gate *gate);

/* Steps that left from `uncommitted_us` on wait for their commit. Those that left between the other
 * two times were committed late, at the second one. Without this call, commits take no time. */
void gate_follow_commits(struct gate *gate, uint64_t uncommitted_us, uint64_t late_from_us,
                         uint64_t late_until_us);

/* From when on the gate is as good as a new one, if nothing leaves; UINT64_MAX: not by itself. */
uint64_t gate_blank_us(const struct gate_rule *rule, const struct gate *gate);

/* ---- the rules of a step type ---- */

enum {
    LIMIT_KEY_BYTES_MAX = 64,
    LIMIT_EXCEPTIONS_MAX = 100,
    LIMIT_DECLARED_MAX = 32, /* types in a definition, and definitions for a type */
    LIMIT_PAUSED_MAX = 100,
    LIMIT_WEIGHT_MAX = 1000,
    LIMIT_DOCUMENT_BYTES_MAX = 16384,
};

/* What holds for one key in the place of `each`. */
struct limit_exception {
    struct bytes key;
    uint32_t weight; /* its share of the places, beside the others'; from 1 */
    struct gate_rule rule;
};

/* What the newest release of a definition says of the type. */
struct limit_declared {
    struct bytes definition;
    struct bytes document; /* value */
};

struct limit {
    struct bytes document; /* value: as it was given */
    struct bytes by;       /* the definition that declares it; empty: a person has set it */
    uint64_t set_us;
    uint64_t shut_us;      /* when it was last set so that a gate was shut */
    bool is_removed;       /* it limits nothing any more, and goes when nothing is left behind it */
    bool is_reviewed;      /* it has changed: keys that could not go on are looked at again */
    struct bytes reviewed; /* up to this row */
    struct bytes key;      /* expression over the arguments of a step; empty: there are no keys */
    struct bytes allowed;  /* of runs: expression over the input that replaces `each.running` */
    struct gate_rule whole; /* of all steps of the type together */
    struct gate_rule each;  /* of those of one key */
    struct list exceptions; /* struct limit_exception */
    struct list paused;     /* struct bytes: keys */
    struct list declared;   /* struct limit_declared, in the order in which they came */
};

/* ---- queues ---- */

/* Where a queue is listed, in the order in which they are looked at. */
enum lane_place {
    LANE_NOWHERE,
    LANE_TURN,  /* a step can leave it: by `turn`, the least first */
    LANE_LATER, /* by a time: nothing can leave it before, or it is as good as new then */
    LANE_SHUT,  /* steps wait in it, and no time lets them go on */
};

/* The queue of one key; that of a whole type has a gate and a turn alone. */
struct gate_lane {
    struct gate gate;
    bool is_waiting;  /* steps may wait in it */
    uint8_t place;    /* enum lane_place */
    uint64_t listed;  /* the turn or time by which it stands there */
    uint64_t turn;    /* microseconds of workers that it has had, by its weight; of a type: those of
                         the queue that was served last */
    uint64_t took_us; /* its last step: what the next one is taken to cost until it ends; of a type:
                         its shorter steps of late */
    bool has_row;     /* not in the row */

    /* Only of a limit on runs (run/slots/lanes.h). The whole limit has the sums of both counts. */
    uint32_t waiting_count;
    uint32_t ready_count; /* of the waiting runs, those that the gate of their key would admit */
    uint32_t allowed;     /* of a key: as in the slot of its newest run */
    uint32_t keyed;       /* likewise, for the expression that has given that number; 0: unknown */
    uint32_t first_running; /* the limit of the run that is next; 0: that of the rules */
    bool is_mixed;          /* the waiting runs may have different limits */
    uint32_t timer_count;   /* of the whole limit: pending TIMER_ADMISSIONs */
    uint64_t number_last;   /* given to a waiting run, or to such a timer */
    uint64_t number_near;   /* of a key: its first waiting run probably has a number just above */
};

/* Of a step that waits in a queue, or has left it and is out. */
struct queued {
    struct bytes key;
    uint64_t out_us; /* 0: it waits */
    uint64_t cost;   /* that was added to the turn; 0: none */
    bool is_probe, is_probe_of_key;
    bool was_held;  /* a gate was shut when it came */
    uint32_t keyed; /* it waits: sum of the expression that has found its key; 0: there was none */
    bool is_slow, is_slow_of_key; /* that gate has counted it as failed */
    uint32_t slow_timer;          /* of its run, for the next gate that would; 0: none */
    uint64_t slow_us;
};

extern const struct schema schema_limit, schema_lane, schema_queued;

/* Returns true if an operator has set the rules, which then override all declared ones. */
bool limit_is_overridden(const struct limit *limit);

/* What holds for a key, and its weight. Nothing holds steps that have none. */
struct gate_rule limit_rule_of(const struct limit *limit, struct bytes key, uint32_t *weight_out);

/* ---- limits on runs ---- */

/* With a definition's name, the type of the limit on its runs. No step can have such a type. */
#define LIMIT_RUNS_PREFIX "pawl.runs."

static inline bool limit_counts_runs(struct bytes type)
{
    return bytes_have_prefix(type, BYTES_LITERAL(LIMIT_RUNS_PREFIX));
}

/* As limit_rule_of, for the run of the key that is next. */
struct gate_rule limit_rule_of_lane(const struct limit *limit, struct bytes key,
                                    const struct gate_lane *lane, uint32_t *weight_out);
/* The rule of the whole limit, for the run whose turn it is. */
struct gate_rule limit_rule_of_whole(const struct limit *limit, const struct gate_lane *whole);

#endif
