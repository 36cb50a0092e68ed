/* Scenarios: what workers answer to a definition, and what is to come of it.
 * docs/reference/authoring.md says how people write them.
 *
 * 1. Everything that is wrong with a file of scenarios is found before one is played, with its
 *    place.
 * 2. What is expected stays a node of the file, so that what does not come true is told there.
 */
#ifndef PAWL_WORKFLOW_TRIAL_SCENARIO_H
#define PAWL_WORKFLOW_TRIAL_SCENARIO_H

#include "proto/messages/client_messages.h"
#include "workflow/definition/read/finding.h"
#include "workflow/definition/read/template.h"

struct definition;

/* How a worker answers one call. */
struct answer {
    struct bytes node;
    struct bytes with; /* only to arguments that have all of this; empty: to any */
    uint32_t times;    /* so often; 0: always */
    struct bytes by;   /* the user who answers a human task; empty: `approver` */
    uint64_t after_us;
    bool is_never;                 /* its worker hangs */
    bool is_lost;                  /* its worker dies */
    bool is_failure;               /* with fault */
    bool is_echo;                  /* it returns the arguments */
    const struct template *output; /* of `.`, the arguments; NULL: null */
    struct msg_fault fault;
};

/* Those of a step type, or of one task. */
struct answers {
    struct bytes name, node;
    struct answer *answer;
    size_t count;
};

struct answers_list {
    struct answers *answers;
    size_t count;
};

enum expected_end {
    EXPECT_COMPLETED,
    EXPECT_FAILED,
    EXPECT_INCIDENT,
    EXPECT_CANCELLED,
    EXPECT_OPEN
};

/* Nodes; empty: nothing is expected. */
struct expected {
    enum expected_end end;
    struct bytes end_node;     /* the member that implies `end`, or the scenario's name */
    struct bytes path, undone; /* tasks that ran; what was called to undo them */
    struct bytes emitted;      /* types of events */
    struct bytes replies;      /* values of pawl.reply, as they were sent */
    struct bytes output, error;
    struct bytes attributes; /* at the end */
    struct bytes incident;   /* the task at which a person is asked */
    struct bytes took;
};

/* An event that comes from outside. */
struct timed_event {
    struct bytes event;
    uint64_t after_us; /* the beginning */
    bool is_before_start;
    bool wants_reply, starts; /* either makes it a signal */
};

struct scenario {
    struct bytes name, node; /* the name's */
    struct bytes input;
    uint64_t now_us;             /* when it begins */
    uint64_t cancel_us, stop_us; /* by the same clock; UINT64_MAX: never */
    struct answers_list steps;
    struct timed_event *events;
    size_t event_count;
    struct expected expected;
};

/* A definition that takes part. */
struct staged {
    struct bytes source;
    struct definition *definition;
};

struct zones;

struct scenarios {
    struct bytes definition;   /* path of its file */
    struct bytes others;       /* a list of those that it runs; or empty */
    struct answers_list steps; /* where a scenario has none of its own */
    struct scenario *scenario;
    size_t count;
    struct compile *reading; /* notes findings with their places */
    /* Filled by the caller: that definition, and behind it the others, read from these texts. */
    const struct staged *staged;
    size_t staged_count;
    bool echoes_unmocked;      /* a step without a response returns its arguments */
    const struct zones *zones; /* NULL: expressions know none, and schedules use UTC */
};

/* Everything lives in the arena, which must outlast it, the text's places included. PAWL_OK
 * whatever is found; then findings->error_count says whether scenarios_out may be played. */
MUST_USE enum pawl_error scenarios_read(struct bytes source, struct arena *arena,
                                        struct findings *findings, struct scenarios *scenarios_out);
/* Like scenarios_read, for a caller that already has the definition: `definition` is optional. */
MUST_USE enum pawl_error scenarios_read_inline(struct bytes source, struct arena *arena,
                                               struct findings *findings,
                                               struct scenarios *scenarios_out);
/* The same of what they name in their definition. */
MUST_USE enum pawl_error scenarios_check(const struct scenarios *scenarios);
/* The task that a name or pointer of the file means; 0: there is none. Several may have the name.
 */
bool task_is_named(const struct definition *definition, uint32_t index, struct bytes name);

#endif
