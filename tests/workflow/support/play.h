/* Play: a world, and a model that knows no engine but knows what has been promised.
 *
 * 1. Every command goes through play_decide, which holds the decision against the model.
 * 2. All that is random is drawn from the world, so a seed says all that happens.
 * 3. The first violation is kept, and ends the play.
 */
#ifndef TESTS_WORKFLOW_PLAY_H
#define TESTS_WORKFLOW_PLAY_H

#include "tests/workflow/ledger/books.h"
#include "tests/workflow/support/deeds.h"
#include "tests/workflow/support/taken.h"
#include "tests/workflow/support/world.h"

enum { DEFINITIONS = 3, VERSIONS = 3, SESSIONS = 4, STARTS_MAX = 64, COMMANDS = 160 };
extern const char *const play_versions[VERSIONS];

/* What became of a hand-out. */
enum fate { FATE_OUT, FATE_ACCEPTED, FATE_ENDED };

struct known_start {
    struct command command;
    struct bytes answer; /* in lasting */
};

/* What a person has asked of a run, and was told that it is so. */
struct controlled {
    struct id128 run;
    bool is_paused, is_cancelled;
    bool is_set; /* its data */
};

/* A run that has the past of another one. */
struct forked {
    struct id128 run, from;
    bool undoes;        /* what was done in that past */
    uint64_t inherited; /* by their numbers in the other run, what it undoes */
    uint64_t done;      /* steps of it that had completed: a bit for each of the first 64 */
};

/* An accepted signal with start or a reply. Its ID is "s" and its index. */
struct sent_signal {
    struct id128 run; /* that has it now */
    bool wants_reply, is_taken, is_answered;
    bool is_owed;     /* it was sent with start to an open run, which must consume or forward it */
    bool is_underway; /* forwarded in this decision, and not yet received */
};

struct play {
    struct world world;
    struct forked forks[STARTS_MAX];
    size_t fork_count;
    struct controlled controlled[STARTS_MAX];
    size_t controlled_count;
    struct sent_signal signals[COMMANDS];
    size_t signal_count;
    uint64_t reply_count, forwarded_count;
    struct books books;
    struct deeds deeds;
    struct taken taken;
    enum fate *fates;  /* one per hand-out of the world */
    uint8_t *outcomes; /* accepted ones */
    size_t fate_count;
    struct known_start starts[STARTS_MAX];
    size_t start_count;
    uint64_t request_last;
    uint64_t sizes; /* the random state for sizes.h; 0: values are not padded */
    bool has_session[SESSIONS];
    struct arena lasting;
    char violation[sizeof((struct pawl_diag *)0)->text];
    bool is_mutant, is_shown;
    bool is_controlled; /* by a person, in every second play: who ends a run hides what it does */
    bool is_forked;     /* in every second of these */
    bool is_migrating;  /* runs come to other versions all the time, and are helped on there */
    bool has_batches;   /* most loops have `concurrency`, `tolerate` or `collect` */
    bool is_mapped;     /* a person has said that one task is another: so it has that one's keys */
    uint64_t completed, faulted, paused, migrated, forked, decisions, taken_count;
    uint64_t accepted_count;  /* commands that have accepted a doubt */
    uint64_t unaudited_count; /* scenarios that had too many messages for play_audit */
};

/* ---- The model: play.c. ---- */

/* Note a violation; always false. */
bool play_fail(struct play *play, const char *what);
uint64_t play_draw(struct play *play, uint64_t below);
/* Returns {n}, padded to a drawn size. The value lasts as long as the play. */
struct bytes play_value(struct play *play, uint64_t n);
/* Any that has a header. False: there is none. */
bool play_run_choose(struct play *play, struct id128 *run_out);
/* NULL: nobody has asked anything of it. */
struct controlled *play_controlled(struct play *play, struct id128 run);
/* False: the run has none. */
bool play_header(struct play *play, struct arena *arena, struct id128 run, struct run_row *row);
/* Every timer and every step that waits is of a run that knows of it. */
bool play_rows_check(struct play *play);
/* Checks the books of the families that have finished. */
void play_audit(struct play *play);
const struct decision *play_decide(struct play *play, const struct command *command);

/* ---- What programs, workers and the node do, drawn at random: play_work.c. ---- */

void play_deploy(struct play *play);
void play_start(struct play *play);
void play_start_again(struct play *play);
void play_publish(struct play *play);
void play_report(struct play *play);
void play_lease(struct play *play);
void play_timer(struct play *play);
void play_dispatch(struct play *play);
void play_session(struct play *play);

/* ---- Signals with start or a reply: play_signals.c. ---- */

void play_signal(struct play *play);
/* Checks what a decision does with those signals. */
void play_signals_follow(struct play *play, const struct decision *decision);

/* ---- What a person does: play_person.c. ---- */

void play_control(struct play *play);
/* Terminates every open run. */
void play_terminate_all(struct play *play);
/* Sets the input of a failed run, and retries it. */
void play_repair(struct play *play);
/* Migrates a run, has it go on in some way, and looks at it. */
/* Accepts the doubts of some run, sometimes for its whole version. */
void play_accept(struct play *play);
void play_migrate(struct play *play);
void play_fork(struct play *play);
void play_forget(struct play *play);

#endif
