/* Determines whether a condition has the same truth value for all data, for the linter. */
#ifndef PAWL_WORKFLOW_EXPRESSION_TRUTH_H
#define PAWL_WORKFLOW_EXPRESSION_TRUTH_H

#include "proto/base/bytes.h"

enum truth {
    TRUTH_UNKNOWN,
    TRUTH_NEVER,
    TRUTH_ALWAYS,
    TRUTH_ASSIGNMENT, /* `.a = 1`, which gives an object and is therefore always true */
};

/* Returns TRUTH_UNKNOWN for a jq program that reads its input or a variable, or that fails. */
enum truth expression_truth(struct bytes text);

#endif
