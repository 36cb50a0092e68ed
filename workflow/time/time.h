/* Times for people and for expressions: RFC 3339 in UTC, from microseconds since 1970. */
#ifndef PAWL_WORKFLOW_DEFINITION_TIME_H
#define PAWL_WORKFLOW_DEFINITION_TIME_H

#include "proto/value/value.h"

/* "2026-11-23T14:05:06.789Z" and a NUL. Years past 9999 are written as the last moment of 9999.
 * Outside of its file for tests. */
void time_format(uint64_t us, char text_out[25]);
/* The text as a string value. */
void time_pack(uint64_t us, struct buffer *out);
/* The same behind a key; 0: null. */
void time_pair_pack(struct buffer *out, const char *key, uint64_t us);
/* The language's descriptor: {iso8601, epoch: {seconds, milliseconds}}. */
void time_descriptor_pack(uint64_t us, struct buffer *out);

#endif
