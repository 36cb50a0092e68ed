/* Reads the settings that the console's designer stores in metadata.designer: those of the process
 * in the document, and those of each block in the block's task. */
#ifndef PAWL_WORKFLOW_DEFINITION_BLOCKS_H
#define PAWL_WORKFLOW_DEFINITION_BLOCKS_H

#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"

/* The settings are not validated, so a list may be anything. Anything else has no elements. */
struct node_elements design_list(struct bytes list);
/* Returns the list of the record's fields, or nothing. */
struct bytes design_fields(const struct definition *definition);
/* Returns the field or column whose `key` is this encoded string, or nothing. */
struct bytes design_field_find(struct bytes fields, struct bytes key);

bool definition_is_designed(const struct definition *definition);
/* Returns whether its optional fields have the mark `?`. */
bool design_has_marks(const struct definition *definition);
bool design_has_computed_fields(const struct definition *definition);
bool task_has_design(const struct task *task);
/* Returns whether the task is the fork in which a block's events, times and reminders compete. */
bool task_is_block_race(const struct definition *definition, const struct task *task);

/* These return nothing for a task that is not a block. */
struct bytes block_settings(const struct task *block);
struct node_elements block_branches(const struct task *block);

#endif
