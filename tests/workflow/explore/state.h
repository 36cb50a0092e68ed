/* One state of the exploration, and the engine that leads from one state to the next. */
#ifndef PAWL_TESTS_WORKFLOW_EXPLORE_STATE_H
#define PAWL_TESTS_WORKFLOW_EXPLORE_STATE_H

#include "tests/workflow/explore/books.h"
#include "tests/workflow/explore/rows.h"
#include "tests/workflow/explore/shapes.h"
#include "workflow/engine.h"

#define NAMESPACE BYTES_LITERAL("test")
#define WORKER    ((struct id128){{1}})

enum { VIOLATION_BYTES = 512 };

/* What all states of one shape share. */
struct stage {
    const struct shape *shape;
    struct engine *engine;
    struct dispatch *dispatch; /* one worker, which always has a free slot */
    struct dispatch *no_workers;
    struct arena arena;   /* of one action */
    struct arena decided; /* of the last decision */
    struct decision decision;
    struct rows borrowed;            /* the rows before that decision, into which it points */
    const struct defect *defect;     /* for the next decision */
    char violation[VIOLATION_BYTES]; /* the first one; empty: none */
    bool is_shown;                   /* histories and assignments are printed */
};

/* Messages between runs, dispatches and the turns of functions normally follow each action. */
enum delivery {
    DELIVERY_PROMPT,
    DELIVERY_SLOW,    /* those of the next action will wait */
    DELIVERY_PENDING, /* they are waiting, and one action can overtake them */
};

struct state {
    struct stage *stage;
    struct rows rows;
    uint64_t now_us, index;
    enum delivery delivery;
    uint32_t changed_runs; /* by the last action: a bit for each */
    uint8_t repair_count;  /* that `why` has offered; not in the fingerprint */
    struct books books;    /* stays last, because a copy omits its unused part */
};

void stage_init(struct stage *stage, const struct shape *shape);
void stage_done(struct stage *stage);

/* Deploys the shape and starts its run. Returns NULL if the deployment is rejected. */
struct state *state_new(struct stage *stage);
/* Only a state that is not `is_final` has room for further work. */
struct state *state_copy(const struct state *state, bool is_final);
void state_free(struct state *state);
uint64_t state_fingerprint(const struct state *state);

/* Notes a violation, which starts with the name of its rule. */
void state_fail(const struct state *state, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Returns whether the command was accepted. Its decision is in the stage. */
bool state_decide(struct state *state, struct command command);
/* Lets everything happen that needs neither time, a service nor an operator. Returns whether there
 * was any such thing; `is_dry_run` only finds that out. */
bool state_deliver(struct state *state, bool is_dry_run);

/* For a deleted run, the first returns false, and the second no bytes. */
bool state_header(struct state *state, uint8_t run, struct arena *arena, struct run_row *row_out);
struct bytes state_ask(struct state *state, enum request_kind kind, uint8_t run,
                       struct arena *arena);
enum timer_kind state_timer_kind(const struct state *state, const struct row *timer);

/* function.c: answers a turn step as the script of the shape says. */
void function_turn(struct state *state, const struct msg_handout *handout);

#endif
