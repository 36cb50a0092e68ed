/* Generates random processes in the form that the designer writes. Their steps have effects
 * (effects.h) and work IDs (books.h), and a wait stands in for each person. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_DESIGNS_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_DESIGNS_H

#include "proto/base/bytes.h"

struct design_options {
    const char *namespace_name, *name, *version;
    uint64_t seed;
    /* The same blocks, with other ranges of "Send back", and with more cases and reminders. */
    bool is_edited;
};

void design_write(struct design_options options, struct buffer *text);

#endif
