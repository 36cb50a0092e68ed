/* Counterparts: which task of one version of a definition is which of another one.
 *
 * 1. The counterpart of a task has its name, and stands in the same list of the counterpart of the
 * task around it, wherever in that list. A person may name another.
 * 2. No two tasks have the same one.
 * 3. The designer gives each block a unique name, and generates wrappers around blocks: `do` and
 * `try` tasks without options. Between two designed versions, a name matches wherever it is.
 * 4. A block can also gain a race (blocks.h), or further branches at the end of its race.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_COUNTERPART_H
#define PAWL_WORKFLOW_DEFINITION_COUNTERPART_H

#include "workflow/definition/read/block_renaming.h"
#include "workflow/definition/read/blocks.h"

struct counterparts {
    const struct definition *from, *to;
    uint32_t *there; /* by index in `from`: that in `to`; 0: none. The workflow's is the workflow */
    uint32_t *back;  /* the other way round */
    bool is_by_block;
    struct renaming renaming;
};

/* map: what a person names, {task: task}, each by its pointer, or by its name if no other task has
 * that; empty: nothing. PAWL_E_INVALID: it names what is not there; PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error counterparts_find(const struct definition *from,
                                           const struct definition *to, struct bytes map,
                                           struct arena *arena, struct counterparts *found_out,
                                           struct pawl_diag *diag);

/* The same, with rule 3 if both versions are designed. */
MUST_USE enum pawl_error counterparts_find_by_block(const struct definition *from,
                                                    const struct definition *to, struct bytes map,
                                                    struct arena *arena,
                                                    struct counterparts *found_out,
                                                    struct pawl_diag *diag);
/* Returns whether `around` is a wrapper that no longer contains `task` in the other version. */
bool counterpart_leaves(const struct counterparts *found, const struct task *around,
                        const struct task *task);
/* Like counterpart_entry for a task that has started, around which wrappers may come and go. */
uint32_t counterpart_started_entry(const struct counterparts *found, const struct task *task);
/* Returns whether a run inside the task can continue in the kind of task that it has become. */
bool counterpart_has_kind(const struct counterparts *found, const struct task *task);

/* What a run enters there to come to the counterpart of a task, from the list that the task is in:
 * that itself, or what stands around it there; 0: it is in no such thing. */
uint32_t counterpart_entry(const struct counterparts *found, const struct task *task);
/* A run is at a task, and there at the entry. Another task may be done by now, and there still to
 * come; or still to come, and there passed. */
enum task_order { ORDER_KEPT, ORDER_AGAIN, ORDER_PASSED };
enum task_order counterpart_order(const struct counterparts *found, uint32_t task, uint32_t entry,
                                  uint32_t other);
/* Its branches are those of the task, except that the race of a block can have more. */
bool counterpart_has_branches(const struct counterparts *found, const struct task *task);
/* Returns false if the task is a loop that cannot continue with the options of the other. */
bool batch_can_become(const struct task *task, const struct task *other);

/* A task has ended with a flow: where the same way leads from `other`, which stands for it in
 * another version. NULL: the case that was chosen is not there, or may be one of several that
 * part there. */
const struct flow *counterpart_flow(const struct task *task, struct flow taken,
                                    const struct task *other);

/* The task stands in the catch of the try around it. */
bool task_is_in_catch(const struct definition *definition, const struct task *task);

/* A call asks for the same as its counterpart does: the same function, program or workflow with the
 * same arguments, as often. */
bool call_is_same(const struct definition *from, const struct task *call,
                  const struct definition *to, const struct task *other);
/* A task waits for the same events or messages as its counterpart does; or both for none. */
bool listen_is_same(const struct counterparts *found, const struct task *task);
/* Its counterpart says the same of how long it may take. */
bool limit_is_same(const struct counterparts *found, const struct task *task);
/* Each returns whether the counterpart has another duration, and not just another spelling. */
bool timeout_differs(const struct counterparts *found, const struct task *task);
bool wait_differs(const struct counterparts *found, const struct task *task);
/* Returns true if the compensation of its counterpart has the same step type and arguments. */
bool compensation_is_same(const struct counterparts *found, const struct task *task);
/* Its counterpart is undone otherwise, and perhaps with its input. */
bool compensation_reads_anew(const struct counterparts *found, const struct task *task);
/* What it is called with is its input as it was when the task began. */
bool call_passes_input(const struct definition *definition, const struct task *call);
/* Returns true if the other version reads the items that this task may have discarded. */
bool counterpart_misses_items(const struct counterparts *found, uint32_t task);

#endif
