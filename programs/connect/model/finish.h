/* The reasons for which a model stops. No I/O. */
#ifndef PAWL_CONNECT_MODEL_FINISH_H
#define PAWL_CONNECT_MODEL_FINISH_H

#include "proto/base/bytes.h"

bool finish_is_complete(struct bytes reason);

#endif
