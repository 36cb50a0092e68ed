/* The operations of the OpenAPI document, compiled. */
#ifndef PAWL_GATEWAY_OPERATION_H
#define PAWL_GATEWAY_OPERATION_H

#include "programs/gateway/openapi/shape.h"

enum { PATH_SEGMENTS_MAX = 12 };

enum parameter_location { IN_PATH, IN_QUERY, IN_HEADER };

struct parameter {
    const char *name;
    const char *subject; /* for messages: "the query parameter 'limit'" */
    struct bytes description;
    enum parameter_location location;
    uint32_t segment; /* IN_PATH: its index */
    bool is_required;
    const char *fallback; /* the default as text, or NULL */
    const struct shape *shape;
};

struct content {
    const char *media_type;
    const struct shape *shape; /* NULL unless it is JSON */
    bool is_raw;               /* x-raw: the handler parses the body itself */
};

struct response {
    unsigned status;
    const struct content *contents;
    uint32_t content_count;
};

struct operation {
    const char *id;
    uint32_t index; /* in struct api */
    const char *method;
    const char *path;
    struct bytes source;
    struct bytes tag; /* the first one */
    bool is_public;
    bool has_open_query;     /* x-open-query: unknown query parameters are ignored */
    bool has_streamed_body;  /* x-streamed-body: the handler takes the body while it arrives */
    bool takes_large_values; /* x-large-values: see bodies/shrink.h */
    struct bytes segments[PATH_SEGMENTS_MAX]; /* data is NULL for a parameter */
    uint32_t segment_count;
    const struct parameter *parameters;
    uint32_t parameter_count;
    bool needs_body;
    const struct content *bodies;
    uint32_t body_count;
    const struct response *responses; /* those with a numeric status, in the document's order */
    uint32_t response_count;
};

struct api {
    struct arena arena;
    struct bytes document;
    struct operation *operations;
    uint32_t operation_count;
    const struct shape *quota; /* the schema ExceededQuota; NULL if there is none */
};

struct fragment;

/* Call api_done also after a failure. */
MUST_USE enum pawl_error api_init(struct api *api, const struct fragment *fragments,
                                  struct pawl_diag *diag);
void api_done(struct api *api);

bool operation_has_parameter(const struct operation *operation, const char *name);
/* Returns NULL if the operation does not declare the status. */
const struct response *operation_response(const struct operation *operation, unsigned status);
/* Returns the operation's first 2xx status. */
unsigned operation_success(const struct operation *operation);
/* Returns the first content that has a shape, or NULL. Accepts NULL. */
const struct content *response_json(const struct response *response);

#endif
