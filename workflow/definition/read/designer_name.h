/* Parses and builds the names of the tasks that the console's designer generates.
 *
 * A name is `ID[_correctionN][-PART[N]][TAIL]`, as console/src/designer/model/taskNames.ts
 * describes. For example, `review-won2` stores that branch 2 of the block `review` has won. The
 * tests of both parsers share tests/workflow/definition/designer_names.txt. */
#ifndef PAWL_WORKFLOW_DEFINITION_DESIGNER_NAME_H
#define PAWL_WORKFLOW_DEFINITION_DESIGNER_NAME_H

#include "proto/base/arena.h"

/* The parts on which the engine acts. Any other part stays in the tail. */
enum designer_part {
    DESIGNER_OTHER,
    DESIGNER_STAGE,      /* holds the blocks that repeat after "Send back" */
    DESIGNER_EXIT,       /* closes a list of blocks */
    DESIGNER_RESULT,     /* stores the result of a call or of the request */
    DESIGNER_BRANCH,     /* holds the blocks of a branch */
    DESIGNER_ON,         /* waits for the event or time of a branch */
    DESIGNER_WON,        /* stores that a branch has won its race */
    DESIGNER_CORRECTION, /* runs after a branch has sent the request back */
    DESIGNER_RESTORE,    /* restores the record at the start of a branch */
    DESIGNER_PARTS,
};

enum { DESIGNER_NO_BRANCH = INT32_MAX };

struct designer_name {
    struct bytes id;
    uint32_t form; /* the branch to whose correction form the task belongs, or DESIGNER_NO_BRANCH */
    enum designer_part part;
    uint32_t number; /* the branch of the part, or DESIGNER_NO_BRANCH */
    struct bytes tail;
};

/* Returns false unless `text` starts with `id`. The result borrows `text`. */
bool designer_name_parse(struct bytes text, struct bytes id, struct designer_name *name_out);
/* Returns the part with which a name ends, whatever its ID is. */
enum designer_part designer_name_part(struct bytes text);
/* The result is in the arena. Its `data` is NULL if there is no memory. */
struct bytes designer_name_build(const struct designer_name *name, struct arena *arena);

#endif
