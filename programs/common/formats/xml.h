/* XML as a value, with the mapping that docs/reference/mappings.md describes. Pure.
 *
 * A DOCTYPE is skipped, so no entity is ever expanded or fetched. One that declares entities or
 * default values is rejected, because the document would be misread without them. */
#ifndef PAWL_FORMATS_XML_H
#define PAWL_FORMATS_XML_H

#include "proto/value/value.h"

/* Appends a map with the root element, within VALUE_DEPTH_MAX. Returns PAWL_E_INVALID or
 * PAWL_E_LIMIT, with the cause and its position in the text of `diag`, or PAWL_E_NO_MEMORY. After
 * an error, `value_out` may hold a part of a value. */
MUST_USE enum pawl_error xml_read(struct bytes text, struct buffer *value_out,
                                  struct pawl_diag *diag);

struct xml_options {
    bool is_utf8;               /* the text is already decoded, whatever encoding it declares */
    bool has_local_names;       /* omits prefixes, and the attributes that declare namespaces */
    unsigned million_nodes_max; /* of elements and attributes; 0: 1 */
};

MUST_USE enum pawl_error xml_read_with(struct bytes text, struct xml_options options,
                                       struct buffer *value_out, struct pawl_diag *diag);

#endif
