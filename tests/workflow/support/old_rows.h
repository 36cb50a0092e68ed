/* Loads rows that a released engine wrote at an older cluster version, so that their readers stay
 * tested without the code that wrote them. tests/workflow/old_rows/README.md lists the files. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_OLD_ROWS_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_OLD_ROWS_H

#include "tests/workflow/support/world.h"

/* Replaces the world's rows, clock, log index and past assignments, and checks every run. The world
 * keeps its cluster version and its sessions. */
void old_rows_load(struct world *world, const char *name);

#endif
