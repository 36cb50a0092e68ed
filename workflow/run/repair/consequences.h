/* What a migration means for a run beyond its position, for the answer and for evaluations. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_CONSEQUENCES_H
#define PAWL_WORKFLOW_RUN_REPAIR_CONSEQUENCES_H

#include "workflow/run/eval/run.h"

enum consequence_kind {
    CONSEQUENCE_DEADLINE_EXPIRED,
    CONSEQUENCE_APPROVAL_SKIPPED,
    CONSEQUENCE_VALUE_MISSING,
    CONSEQUENCE_DEADLINE_RENEWED,
    CONSEQUENCE_DEADLINE_KEPT,
    CONSEQUENCE_VALUE_OUTDATED,
    CONSEQUENCE_VALUE_CHANGED,
    CONSEQUENCE_VALUE_KEPT,
    CONSEQUENCE_INPUT_CHANGED,
    CONSEQUENCE_KINDS,
};

struct consequence {
    enum consequence_kind kind;
    const struct task *task; /* of the new version; NULL: it concerns a value */
    struct bytes title;      /* of that value, or of an approval */
    struct bytes message;    /* the same for similar runs, so that an evaluation can group them */
    uint64_t due_us;         /* the deadline afterwards; 0: none */
    bool is_renewable;
    struct consequence *next;
};

/* Returns whether the command is a dry run, or a part of a batch's evaluation. */
bool wf_is_preview(const struct decide *decide);
/* Adds it to the run, unless that has one with the same message, or too many of its kind. */
void wf_consequence_add(struct decide *decide, struct run *run, struct consequence added);
/* Packs the pair `consequences`, the most urgent kind first, unless the list is empty. */
void wf_consequences_pack(struct buffer *out, const struct consequence *first);
/* Returns the task's whole path, or words for the workflow itself, followed by `words`. The data is
 * NULL if there is no memory. */
struct bytes wf_consequence_message(struct arena *arena, const struct task *task,
                                    const char *words);

#endif
