/* Keeps the opened form of a large array or object in its memo (memo.h), so that a loop which looks
 * up one element for each item does not open the container for each. */
#ifndef PAWL_WORKFLOW_EXPRESSION_OPENED_NOTE_H
#define PAWL_WORKFLOW_EXPRESSION_OPENED_NOTE_H

#include "workflow/expression/data/work.h"

typedef bool (*container_opener)(struct work *work, struct datum container,
                                 struct datum *opened_out);

/* Has the result and the charges of `open`, but calls it only if there is no note. Requires
 * work->extents->memos. */
bool opened_note_get(struct work *work, struct datum container, container_opener open,
                     struct datum *opened_out);

#endif
