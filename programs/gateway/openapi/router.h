/* Finds the operation for a method and a path.
 *
 * The path is split before it is decoded and is never normalised, so a segment may hold any text.
 * Most clients drop the segments "." and "..", even if they are escaped; ";." and ";.." stand for
 * them.
 */
#ifndef PAWL_GATEWAY_ROUTER_H
#define PAWL_GATEWAY_ROUTER_H

#include "programs/gateway/openapi/operation.h"

struct route {
    const struct operation *operation;       /* NULL if there is none */
    const char *segments[PATH_SEGMENTS_MAX]; /* decoded */
    char allowed[48]; /* without an operation: the path's methods, as in Allow; "" if it has none */
};

/* HEAD finds the operation of GET. Returns PAWL_E_INVALID if the path cannot be decoded. */
MUST_USE enum pawl_error route_find(const struct api *api, const char *method, struct bytes path,
                                    struct arena *arena, struct route *route_out,
                                    struct pawl_diag *diag);

#endif
