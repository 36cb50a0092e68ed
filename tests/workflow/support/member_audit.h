/* Checks the rows of all large members against each other. wf_check sees only one run. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_MEMBER_AUDIT_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_MEMBER_AUDIT_H

#include "proto/messages/rows.h"

/* Returns the first broken invariant of workflow/rows/values/member_row.h, or null. */
const char *member_audit(const struct view *view);

#endif
