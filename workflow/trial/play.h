/* Playing a scenario: the engine itself, over rows in memory. Time is that of its timers and of the
 * workers' answers, so nothing waits. */
#ifndef PAWL_WORKFLOW_TRIAL_PLAY_H
#define PAWL_WORKFLOW_TRIAL_PLAY_H

#include "workflow/trial/scenario.h"

enum { PLAYED_TURNS_MAX = 20000 };

enum played_end {
    PLAYED_COMPLETED,  /* result: its output */
    PLAYED_FAILED,     /* result: the error */
    PLAYED_ASKS,       /* an incident waits for a person; result: what it says */
    PLAYED_UNANSWERED, /* nothing in the scenario answers a call; result: its arguments */
    PLAYED_WAITS,      /* for ever: for an answer to `type`, or for what result says */
    PLAYED_ENDLESS,    /* it has done much, and has not ended */
    PLAYED_REJECTED,   /* scenario_play returned an error */
    PLAYED_CANCELLED,
    PLAYED_OPEN, /* at the scenario's `stop`; result: what it waits for */
};

struct names {
    struct bytes *name;
    size_t count, capacity;
};

/* One dispatch of a step. */
struct played_step {
    struct bytes task; /* empty: a step of a child workflow */
    struct bytes type, arguments;
    bool is_compensation;
    const struct definition *definition; /* of its run; NULL: a stand-in for a child */
    const struct answer *answer;         /* the mock that gave `result`; NULL: none did */
    struct bytes result;
};

/* In the arena. */
struct played {
    enum played_end end;
    struct bytes result;     /* value */
    struct bytes task, type; /* of the incident, or the call */
    struct names path;       /* pointers of the tasks that ran */
    struct names unfinished; /* of those, the ones whose last start has not completed */
    struct names waiting;    /* the tasks that the run is at when it cannot continue */
    struct names undone;     /* types of the steps that undid something */
    struct names emitted;    /* types of events */
    struct bytes shown;      /* the answer to REQUEST_SHOW, if the scenario expects attributes */
    struct names warnings, warned_tasks; /* lines and their pointers, also of child workflows */
    struct names replies;                /* values */
    struct names incidents, causes; /* of the open incidents: pointers, and details as values */
    struct bytes response; /* PLAYED_REJECTED: the node of the mock that caused it, or empty */
    /* The values of `schema-mismatch`, if the input or the answer to `task` has ended the play. */
    struct bytes mismatch;
    bool is_cancelled;
    bool has_doubt; /* one of its incidents was about a doubtful value */
    uint64_t took_us;
    struct played_step *steps;
    size_t step_count, step_capacity;
};

/* A workflow that the definition runs, and that is not staged, is answered like a step.
 * PAWL_E_NO_MEMORY; others: the engine refuses a definition or the start, and diag says why. */
MUST_USE enum pawl_error scenario_play(const struct scenarios *scenarios, size_t number,
                                       struct arena *arena, struct played *played_out,
                                       struct pawl_diag *diag);

#endif
