/* The limits that people set in a run, and of which step types. */
#ifndef TESTS_SIM_LIMITS_H
#define TESTS_SIM_LIMITS_H

#include "tests/sim/actors/workload.h"

enum { LIMITED_TYPES = 6, TYPE_FAILING_FAST = 5 };
enum { LIMITS_COUNT = 12, LIMITS_WITH_KEYS = 1, LIMITS_TOUCHY = 2 };

/* The body of the request: its `step` is one of the types, its `input` one of the limits. */
void limits_encode(const struct intent *intent, struct buffer *out);

#endif
