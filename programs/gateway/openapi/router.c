#include "programs/gateway/openapi/router.h"

#include <stdio.h>

#include "programs/gateway/base/fields.h"

/* Returns 0 if the path is not the operation's. An earlier literal segment gives a higher rank. */
static uint32_t rank_of(const struct operation *operation, const struct bytes *segments,
                        uint32_t count)
{
    uint32_t rank = 1U << PATH_SEGMENTS_MAX;
    if (operation->segment_count != count)
        return 0;
    for (uint32_t i = count; i-- > 0;) {
        const bool is_literal = operation->segments[i].data != NULL;
        if (is_literal ? !bytes_equal(operation->segments[i], segments[i]) : segments[i].size == 0)
            return 0;
        rank |= (uint32_t)is_literal << (PATH_SEGMENTS_MAX - 1 - i);
    }
    return rank;
}

static void allowed_write(const struct api *api, const struct bytes *segments, uint32_t count,
                          struct route *route)
{
    for (uint32_t i = 0; i < api->operation_count; i++) {
        const char *method = api->operations[i].method;
        const size_t size = strlen(route->allowed);
        if (rank_of(&api->operations[i], segments, count) > 0 &&
            strstr(route->allowed, method) == NULL)
            snprintf(route->allowed + size, sizeof route->allowed - size, "%s%s%s",
                     size > 0 ? ", " : "", method, strcmp(method, "GET") == 0 ? ", HEAD" : "");
    }
}

enum pawl_error route_find(const struct api *api, const char *method, struct bytes path,
                           struct arena *arena, struct route *route_out, struct pawl_diag *diag)
{
    struct bytes segments[PATH_SEGMENTS_MAX];
    uint32_t count = 0, best = 0;
    *route_out = (struct route){0};
    if (text_split(&path, '/').size > 0 || path.data == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "the path must start with '/'");
    for (; path.data != NULL; count++) {
        struct bytes segment = text_split(&path, '/');
        if (count == PATH_SEGMENTS_MAX)
            return PAWL_OK;
        if (text_is(segment, ";.") || text_is(segment, ";.."))
            segment = bytes_of(segment.data + 1, segment.size - 1);
        const enum pawl_error error =
            percent_decode(segment, false, arena, &route_out->segments[count]);
        if (error != PAWL_OK)
            return diag_fail(diag, error,
                             "segment %u of the path is not percent-encoded UTF-8 without NUL",
                             count + 1);
        segments[count] = bytes_string(route_out->segments[count]);
    }
    if (strcmp(method, "HEAD") == 0)
        method = "GET";
    for (uint32_t i = 0; i < api->operation_count; i++) {
        const uint32_t rank = rank_of(&api->operations[i], segments, count);
        if (rank > best && strcmp(api->operations[i].method, method) == 0) {
            best = rank;
            route_out->operation = &api->operations[i];
        }
    }
    if (route_out->operation == NULL)
        allowed_write(api, segments, count, route_out);
    return PAWL_OK;
}
