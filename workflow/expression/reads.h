/* Finds the two halves of a read that spans expressions: one passes a whole variable on, and
 * another selects its member. */
#ifndef PAWL_WORKFLOW_EXPRESSION_READS_H
#define PAWL_WORKFLOW_EXPRESSION_READS_H

#include "workflow/expression/expression.h"

/* Sets the first flag if the expression uses the whole variable, and the second if it has the name
 * as a key or a string. Clears neither. */
void expression_note_member(const struct expression *expression, uint32_t slot, struct bytes name,
                            bool *uses_whole, bool *has_name);

/* Like expression_reads_input, but also looks into `reduce`, `range` and the like. That function
 * cannot become more precise, because it decides which data a run stores. */
bool expression_uses_dot(const struct expression *expression);

#endif
