/* After every entry, each inbox row belongs to an open human task. wf_check has the converse. */
#ifndef PAWL_TESTS_SIM_INBOXES_H
#define PAWL_TESTS_SIM_INBOXES_H

#include <stdint.h>

struct sim;

void inboxes_entry(struct sim *sim, uint64_t index);

#endif
