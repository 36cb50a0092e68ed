/* The cluster's messages reach every interface, so they name no command or option. These hints tell
 * a user of the command line how to do what a message advises. */
#ifndef PAWL_VOCABULARY_HINTS_H
#define PAWL_VOCABULARY_HINTS_H

#include "proto/base/bytes.h"

/* Returns NULL if the message needs no hint. */
const char *hint_for(struct bytes message);

#endif
