/* The usual causes of YAML that is rejected, or that libyaml would read differently than meant. */
#ifndef PAWL_PROTO_YAML_HINT_H
#define PAWL_PROTO_YAML_HINT_H

#include "proto/base/bytes.h"

/* Returns the likely cause of a syntax error at `offset`, starting with "; ", or "". */
const char *yaml_hint(struct bytes text, size_t offset);
/* Returns why the plain scalar at `offset` is a mistake, or NULL. */
const char *yaml_plain_mistake(struct bytes text, size_t offset, struct bytes scalar, bool is_key);

#endif
