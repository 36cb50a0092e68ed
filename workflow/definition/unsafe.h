/* Why a cluster that requires `defaults: safe` rejects a definition. */
#ifndef PAWL_WORKFLOW_DEFINITION_UNSAFE_H
#define PAWL_WORKFLOW_DEFINITION_UNSAFE_H

struct definition;

struct unsafe_kind {
    const char *name; /* the value `kind` of the reason safe-defaults-required */
    const char *remedy;
};

/* Returns NULL if such a cluster accepts the definition. */
const struct unsafe_kind *definition_unsafe_kind(const struct definition *definition);

#endif
