/* Reads rows that must exist in a test world, and prints history records. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_INSPECT_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_INSPECT_H

#include "tests/workflow/support/world.h"

struct run_row inspect_run(struct world *world, struct id128 run);
/* The pointer and the detail are copies, which outlive later decisions. */
struct incident_row inspect_incident(struct world *world, struct id128 run, uint32_t number);
/* Prints one line for each event, unless a fork has copied the record. */
void inspect_print(const struct journal_record *record);

#endif
