/* Notes the expressions that can read response headers, for calls/masked_headers.h. */
#ifndef PAWL_WORKFLOW_DEFINITION_READ_HEADERS_H
#define PAWL_WORKFLOW_DEFINITION_READ_HEADERS_H

#include "workflow/definition/read/compile.h"

/* Call this for each expression. It becomes compile->last_header_site. */
void read_headers_note(struct compile *compile, struct bytes node,
                       const struct expression *expression);
/* The next two apply to the expressions after `before`, an earlier compile->last_header_site. */
/* Notes that their outputs are in a member with this key. */
void read_headers_enclose(struct compile *compile, struct header_site *before, struct bytes key);
/* Notes that their outputs become the workflow's data. */
void read_headers_keep(struct compile *compile, struct header_site *before);

#endif
