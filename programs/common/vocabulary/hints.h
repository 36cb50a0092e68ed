/* The cluster's messages reach every interface, so they name no command or option. These hints tell
 * a user of the command line how to do what a message advises. Each function returns NULL if there
 * is no hint. */
#ifndef PAWL_VOCABULARY_HINTS_H
#define PAWL_VOCABULARY_HINTS_H

#include "proto/base/error.h"
#include "proto/base/reason.h"

const char *hint_for_reason(struct reason reason);
/* Explains the advice in the standard text of an error code. */
const char *hint_for_code(enum pawl_error error);
/* `wait` is one element of the waits in an answer of `why`. */
const char *hint_for_wait(struct bytes wait);
/* `warning` is one element of the warnings of a deployment. */
const char *hint_for_warning(struct bytes warning);

#endif
