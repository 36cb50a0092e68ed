/* Notices the system's date in the operations of a function.
 *
 * A function that reads the system's date repeats itself all day, so no replay in a test differs.
 * Its runs pause only when they are replayed on a later day. The virtual clock has another date,
 * so today's date in an operation comes from the system's clock, unless the test has supplied it.
 * The check therefore ends as soon as the test or the virtual clock comes near that date. */
#ifndef PAWL_WORKFLOW_TRIAL_SYSTEM_DATE_H
#define PAWL_WORKFLOW_TRIAL_SYSTEM_DATE_H

#include "proto/value/value.h"

struct system_date {
    int64_t seconds;  /* since 1970; 0: unknown, so nothing is checked */
    int32_t zone_s;   /* the offset of local time from UTC */
    bool is_supplied; /* a function could have derived the date from what it was given */
};

/* Examines a request of a simulation, and appends an array of {source, message}. */
void system_date_check(struct system_date *date, struct bytes request, int64_t virtual_s,
                       struct buffer *warnings_out);

#endif
