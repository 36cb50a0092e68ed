/* The duration parser for definitions, queries, options and settings.
 *
 * It reads ISO 8601 ("PT1.5S", "P2DT3H"), numbers with units in descending order ("90d", "1h30m",
 * "1.5 hours") and the language's object ({minutes: 1, seconds: 30}). A week has 7 days and a day
 * 24 hours. Years and months are rejected because they have no fixed length.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_DURATION_H
#define PAWL_WORKFLOW_DEFINITION_DURATION_H

#include "proto/value/value.h"

#define DURATION_US_MAX ((uint64_t)100 * 366 * 86400 * 1000000)

/* Returns NULL and the microseconds, or what `text` is instead ("a number without a unit ..."). The
 * result saturates at INT64_MAX; only ISO 8601 can be negative. The caller checks the range. */
const char *duration_parse(struct bytes text, int64_t *us_out);
/* Returns true if `text` starts like ISO 8601, the only text form that the language defines. */
bool duration_is_iso(struct bytes text);
/* Reads the period of a rate, after the slash of 100/s or 1/10s: a duration, or a unit alone. */
const char *duration_parse_period(struct bytes text, int64_t *us_out);

/* Reads a string or an object, within DURATION_US_MAX on either side of zero.
 * False: problem_out says what is wrong; us_out is untouched. */
bool duration_read(struct bytes value, int64_t *us_out, const char **problem_out);
/* A key of the object. */
bool duration_has_unit(struct bytes name);

#endif
