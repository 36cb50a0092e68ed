/* The records of the effect ledger, for the files of this folder. Lists start with the newest. */
#ifndef PAWL_TESTS_WORKFLOW_LEDGER_ENTRIES_H
#define PAWL_TESTS_WORKFLOW_LEDGER_ENTRIES_H

#include "tests/workflow/ledger/books.h"
#include "workflow/definition/clauses/task.h"

enum { RUN_TEXT_BYTES = 36 }; /* the prefix of an idempotency key */

/* What the history says about a step with an `item`, or a child, of a tracked definition. */
struct book_track {
    struct book_entry *next; /* in books.tracked */
    struct bytes task;       /* at its first dispatch */
    uint32_t step;           /* likewise; any other step of a child compensates it */

    /* See debts.c: */
    struct book_run *debtor, *heir;
    bool is_waived;

    /* See keys.c: */
    struct bytes item, revert_key;
    bool is_applied, is_reverted;
    bool may_recur, may_be_replaced, is_replaced;
};

/* The work under one idempotency key, or all work of one child. */
struct book_entry {
    struct book_entry *next;
    struct book_run *run;
    struct id128 child; /* its workflow ID; none: a worker's step */
    struct bytes key, work, task;
    struct bytes identity; /* of its task; see identities.c */
    struct bytes items;    /* the indices of the loops around it */
    struct book_track track;
    struct bytes holder; /* the task that declares its compensation; empty: it has none */
    bool is_harmless, is_at_most_once; /* by its declaration */

    bool commits; /* it has `commit: true` */

    /* According to the workers: */
    bool is_performed, is_compensated;
    bool is_late; /* it was performed after its compensation */
    bool had_final_error;
    bool is_claimed; /* by a second report of an attempt, which may be false */
    bool is_denied;  /* a worker has falsely stated that it had no effect */

    /* According to the history and the answers: */
    bool is_recorded;        /* as completed */
    bool is_doubtful;        /* pawl may name it */
    bool had_incident;       /* of its task, while it was named */
    bool is_decided;         /* an operator has resolved that incident */
    bool is_in_scope;        /* of a compensation that started after its dispatch */
    bool is_undoing;         /* its compensation was dispatched, and has no outcome yet */
    bool may_be_cut;         /* a timeout or an operator may have interrupted its compensation */
    bool may_have_lost;      /* it has completed during a drain that discards branches */
    bool has_lost;           /* that drain was certainly its own */
    bool is_in_branch;       /* of a `fork` or a concurrent loop */
    bool was_accepted;       /* its last report was a failure after the effect */
    bool has_result;         /* an operator may have supplied it since */
    bool is_waived;          /* by a commit, a skip or a fork */
    bool is_forked;          /* a fork has copied its history */
    bool was_left;           /* an attempt has failed, or was lost, stopped or detached */
    bool was_reported_first; /* its newest late report has preceded its compensation */
    bool is_unrepeatable;    /* it may not be dispatched again */
    bool is_ruled_out;       /* an operator has stated that it did not happen */
    bool is_confirmed;       /* an operator has stated that it did */
};

struct book_assignment {
    struct book_assignment *next;
    struct book_entry *entry;
    struct book_entry *tracked; /* the tracked work that it does or compensates, or NULL */
    struct book_run *copied_by; /* the newest fork whose history has it, if it is tracked */
    struct bytes identity;      /* in the event of its dispatch */
    struct msg_fence fence;
    struct bytes key; /* of a compensation; empty for a child's */
    uint32_t step;
    bool is_compensation, is_held, has_performed;
    bool is_at_most_once;
    bool is_confirmed;    /* an operator has stated that this compensation happened */
    uint8_t stated;       /* enum step_effect, in its worker's report */
    bool is_drained;      /* its scope is ending, so a failure is only recorded */
    bool may_lose, loses; /* as in its entry, if it completes */
    bool may_straggle;    /* it has ended, and its handler may still be running */
};

/* A step whose worker was interrupted in the history that a fork has copied. */
struct book_doubt {
    struct book_doubt *next;
    uint32_t step;
};

struct book_run {
    struct book_run *next;
    struct id128 id;
    struct bytes namespace_name;
    struct book_entry *origin; /* in its parent; NULL: no run awaits it */
    struct book_entry *entries;
    struct book_assignment *assignments;
    struct book_doubt *doubts;
    uint8_t outcome; /* enum event_kind; 0: it is open */
    bool is_given_up, is_migrated, is_independent;
    bool expects_notes;      /* it has started at cluster version 15, and was never quarantined */
    bool compensates_widely; /* a compensation may have covered running branches */
    bool has_identities;     /* it has started at cluster version 15 */

    bool is_tracked;         /* then also: */
    struct book_entry *call; /* like `origin`, but it stays; NULL: it is no child */
    uint8_t last_outcome;    /* like `outcome`, but it ignores failures and reopening */
    bool was_set;            /* an operator may have supplied the arguments of a compensation */
};

/* One history record while it is read. */
struct book_page {
    struct books *books;
    const struct view *view;
    struct book_run *run;
    const struct definition *definition;
    const struct journal_event *events;
    size_t event_count;
    bool is_past; /* a fork has copied it */
};

static inline bool book_is_child(const struct book_entry *entry)
{
    return !id128_is_none(entry->child);
}

/* Whether the effect exists outside pawl. */
static inline bool book_remains(const struct book_entry *entry)
{
    return entry->is_performed && (!entry->is_compensated || entry->is_late);
}

/* ---- entries.c ---- */

void book_violation(struct books *books, const char *what, struct bytes subject);
/* Notes the violation of a clause about tracked definitions. */
void book_tracked_violation(struct books *books, const char *what, struct bytes subject);
bool book_contains(struct bytes text, const char *part);
/* Returns the last segment of a path, with its slash; empty for the root. */
struct bytes book_name_of(struct bytes path);
/* Returns a path without its last `count` segments. */
struct bytes book_ancestor_of(struct bytes path, unsigned count);
/* These return NULL if there is none. */
struct book_assignment *book_tracked_assignment(const struct books *books,
                                                const struct msg_fence *fence);
struct book_run *book_run_find(const struct books *books, struct id128 id);
struct book_assignment *book_assignment_of(const struct book_run *run, uint32_t step);
const struct task *book_task_find(const struct definition *definition, struct bytes pointer);
/* Whether a task pointer or a work ID is `outer`, or lies inside it. */
bool book_is_inside(struct bytes path, struct bytes outer);
bool book_is_command(const struct journal_event *event, const char *name);
/* Whether the record has a move, a termination, or a timeout around `task` (empty: any). */
bool book_is_forced(const struct book_page *page, struct bytes task);
/* Returns the answer of `show`, in the scratch arena; empty if the run was deleted. */
struct bytes book_show(struct books *books, const struct view *view, const struct book_run *run);
/* Whether that answer lists the key. `if_capped` is the result for a key that an incomplete list
 * does not have. */
bool book_is_named(struct bytes shown, struct bytes key, bool if_capped);
/* Whether that answer says that the compensation of the entry was interrupted. */
bool book_is_named_interrupted(struct bytes shown, const struct book_entry *entry);
/* Whether that answer lists as many steps and notes as it counts, or has reached its cap. */
bool book_is_count_right(struct bytes shown);
/* Notes a violation if that answer names the entry without a reason. */
void book_name_check(struct books *books, struct bytes shown, const struct book_entry *entry);
/* Returns the element of that answer's list with the key; empty if there is none. */
struct bytes book_listing_of(struct bytes shown, struct bytes key);
bool book_is_note(struct bytes listing);
bool book_has_member(struct bytes map, const char *name, const char *text);

/* ---- calls.c ---- */

void book_late_report_follow(const struct journal_event *event,
                             const struct book_assignment *assignment);
/* Counts the entry if `shown` lists it, and notes a missed loss or an avoidable call. */
void book_call_check(struct books *books, struct bytes shown, const struct book_entry *entry);

/* ---- identities.c ---- */

/* Whether an event of `run` is about the task of a tracked entry. */
bool book_is_same_task(const struct book_run *run, const struct book_entry *entry,
                       const struct journal_event *event);
void book_identity_check(const struct book_page *page, const struct journal_event *event);

/* ---- keys.c and debts.c ---- */

/* Checks a dispatch, whose entry is `own`. Returns the tracked work that it concerns, or NULL. */
struct book_entry *book_key_check(const struct book_page *page, const struct journal_event *event,
                                  const struct msg_handout *handout, struct book_entry *own);
void book_key_follow(const struct book_page *page, const struct journal_event *event);
/* Starts to track an entry at its first dispatch. */
void book_track_start(const struct book_page *page, const struct journal_event *event,
                      struct book_entry *entry);
void book_debt_follow(const struct book_page *page, const struct journal_event *event);

/* ---- steps.c and scopes.c ---- */

void book_step_follow(const struct book_page *page, const struct journal_event *event);
void book_scope_follow(const struct book_page *page, const struct journal_event *event);
/* Notes whether the step of this task commits. */
void book_commit_describe(const struct book_page *page, struct book_entry *step,
                          struct bytes pointer);
/* Notes that pawl knows of the step's effect, which may have made any earlier work final. */
void book_commit_follow(const struct book_entry *step);
/* Returns the innermost branch of a `fork`, or concurrent loop, that contains a task, or NULL. */
const struct task *book_branch_of(const struct definition *definition, struct bytes pointer);
/* Notes that the compensation of an entry was dispatched. */
void book_compensation_follow(struct books *books, struct book_entry *entry);

#endif
