/* Charts: a definition as a Mermaid flowchart, for people who read one.
 *
 * 1. A task is a node, and one that holds others a box around them. Lines go between tasks of one
 *    list only, or to where the workflow ends, so no box is ever tied to what is inside it.
 * 2. Whatever a definition says is quoted: it cannot add to the chart.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_CHART_H
#define PAWL_WORKFLOW_DEFINITION_CHART_H

#include "proto/base/bytes.h"

struct definition;

/* Append the chart, with a newline at its end. */
void chart_write(const struct definition *definition, struct buffer *out);

#endif
