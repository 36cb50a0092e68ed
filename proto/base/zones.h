/* Time zones by their names, and the rule of each as TZ has it: "CET-1CEST,M3.5.0,M10.5.0/3". */
#ifndef PAWL_PROTO_ZONES_H
#define PAWL_PROTO_ZONES_H

#include "proto/base/bytes.h"

struct zones {
    struct zone_name {
        struct bytes name, rule;
    } * names; /* ascending by name */
    size_t count;
};

#endif
