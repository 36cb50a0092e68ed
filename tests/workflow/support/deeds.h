/* Deeds: which piece of work an idempotency key stands for, as a worker's resource would see it.
 *
 * Two steps of a run may have the same key only if a try around both was run again in between, and
 * the first was not undone, or if the first was not completed and a person had it done again, or go
 * on under another version: then they are the same work. Otherwise the second would be taken for
 * done, and be lost. An undo that was interrupted may be taken up by another step.
 */
#ifndef TESTS_WORKFLOW_DEEDS_H
#define TESTS_WORKFLOW_DEEDS_H

#include "workflow/engine.h"

struct deeds {
    struct deed { /* a step that was handed out */
        struct id128 run;
        uint32_t step;
        struct bytes key;
        struct bytes way; /* to its task, by names */
        uint64_t decision;
        bool is_completed, is_compensated;
    } * handed_out;
    size_t count, capacity;
    /* retries, with the pointer of the try as key or that of the workflow, if it was a person's;
     * and undos, without one */
    struct deed *turns;
    size_t turn_count, turn_capacity;
    uint64_t decision; /* so far */
    bool has_items;    /* a compensation may concern one item of a task; only its key says which */
    struct arena arena;
};

void deeds_init(struct deeds *deeds);
void deeds_done(struct deeds *deeds);
/* Note what a decision hands out and tries again. False: a key stands for two pieces of work. */
bool deeds_follow(struct deeds *deeds, const struct decision *decision);

#endif
