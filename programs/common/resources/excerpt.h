/* A section of a document, with the path and the positions of the original. pawl serve passes one
 * to each part, which sees no other section and no later edit, and reports the user's lines. */
#ifndef PAWL_RESOURCES_EXCERPT_H
#define PAWL_RESOURCES_EXCERPT_H

#include "programs/common/resources/document.h"

/* `omitted` holds a struct bytes for each node within `section` to leave out. */
void excerpt_write(const struct document *document, struct bytes section,
                   const struct buffer *omitted, struct buffer *out);
/* Returns the content of an excerpt, without the positions. */
struct bytes excerpt_value(struct bytes excerpt);

#endif
