/* The `schemaRegistry` section of a mapping. */
#ifndef PAWL_KAFKA_REGISTRY_OPTIONS_H
#define PAWL_KAFKA_REGISTRY_OPTIONS_H

#include "programs/common/resources/secret_source.h"

struct registry_options {
    const char *url;            /* without a final slash; NULL: there is no registry */
    const char *ca_file, *user; /* may be NULL */
    struct secret_source password;
};

/* `node` is empty if the mapping has no such section. */
MUST_USE enum pawl_error registry_options_read(const struct document *document, struct bytes node,
                                               struct registry_options *options);

#endif
