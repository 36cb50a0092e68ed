/* Checks that no way of ending a human task leaves a row in an inbox. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_INBOX_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_INBOX_H

#include "workflow/rows/changes.h"

/* Returns the number of inbox rows of the namespace that belong to no open task of an open run, or,
 * in a list of decisions, to no stored decision. */
size_t inbox_orphan_count(const struct view *view, const char *namespace_name);

#endif
