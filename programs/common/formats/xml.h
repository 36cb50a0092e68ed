/* XML as a value, with the mapping that docs/reference/mappings.md describes. Pure.
 *
 * A document with a DTD is rejected before its declarations are read, so no entity is ever expanded
 * or fetched. */
#ifndef PAWL_FORMATS_XML_H
#define PAWL_FORMATS_XML_H

#include "proto/value/value.h"

/* Appends a map with the root element, within VALUE_DEPTH_MAX. Returns PAWL_E_INVALID or
 * PAWL_E_LIMIT, with the cause and its position in the text of `diag`, or PAWL_E_NO_MEMORY. After
 * an error, `value_out` may hold a part of a value. */
MUST_USE enum pawl_error xml_read(struct bytes text, struct buffer *value_out,
                                  struct pawl_diag *diag);
/* The same for text that is already decoded, whatever encoding it declares. */
MUST_USE enum pawl_error xml_read_utf8(struct bytes text, struct buffer *value_out,
                                       struct pawl_diag *diag);

#endif
