/* Functions that a definition calls and that stand elsewhere: at an address, or in a catalog. They
 * are fetched by pawl-connect, over TLS alone unless --allow names the host, and come into the
 * document: what is deployed has them, and nobody fetches them again. */
#ifndef PAWL_CLI_FUNCTIONS_H
#define PAWL_CLI_FUNCTIONS_H

#include "programs/common/shell/command.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"

struct document {
    struct findings findings;      /* all that is wrong with it */
    struct definition *definition; /* NULL if anything is */
    bool is_completed;             /* functions have come into it */
};

/* Read a text, with the functions that it calls. Findings lie in the arena. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error source_read(const struct arguments *arguments, struct bytes source,
                                     struct arena *arena, struct document *document_out);
/* The text with what has come into it, if anything has; a NUL behind it. */
MUST_USE enum pawl_error document_write(const struct document *document, struct buffer *source);

#endif
