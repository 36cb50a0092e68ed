/* The tags of the YAML 1.2 core schema. No other tag has a meaning in a value. */
#ifndef PAWL_PROTO_YAML_TAG_H
#define PAWL_PROTO_YAML_TAG_H

#include "proto/text/yaml_anchor.h"

/* Both return NULL, or why the node cannot have the tag. `tag` is resolved, as libyaml reports it,
 * or NULL if the node has none. */

/* Sets whether the scalar is read as a string or by its content. */
const char *yaml_tag_apply(const char *tag, struct yaml_scalar *scalar);
const char *yaml_tag_check_collection(const char *tag, bool is_map);

#endif
