/* The resource file: named services, each of which serves the step type KIND.NAME.
 *
 *     mail: { office: { url: ..., from: ... } }
 *
 * This reader checks the kinds and the names. The program that serves a kind reads its settings, so
 * programs can share a file without having each other's secrets.
 */
#ifndef PAWL_RESOURCES_RESOURCES_H
#define PAWL_RESOURCES_RESOURCES_H

#include "programs/common/resources/document.h"

enum { RESOURCES_MAX = 50 }; /* a worker serves at most 64 step types */

struct resource {
    const char *type;      /* "mail.office" */
    struct bytes settings; /* a node of the document */
};

struct resources {
    struct document document;
    struct resource at[RESOURCES_MAX];
    size_t count;
};

/* Reads the resources of one kind. Returns PAWL_E_INVALID with FILE:LINE:COLUMN in the message. */
MUST_USE enum pawl_error resources_read(const char *path, const char *kind, struct arena *arena,
                                        struct resources *resources_out, struct pawl_diag *diag);
/* Adds the resources of a further kind in the same file. */
MUST_USE enum pawl_error resources_add(struct resources *resources, const char *kind);

#endif
