/* Drafts a JSON Schema from examples. */
#ifndef PAWL_CLI_TYPES_DRAFT_H
#define PAWL_CLI_TYPES_DRAFT_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

/* What the examples have had at one position. A zeroed draft has seen none. */
struct draft {
    unsigned kinds; /* a bit for each JSON type */
    size_t example_count, object_count;
    struct draft *items;
    struct draft_member {
        struct bytes name;
        struct draft *draft;
    } *members;
    size_t member_count, member_capacity;
};

/* Returns PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error draft_add(struct draft *draft, struct bytes example, struct arena *arena);
/* Whether an example was not null. Null alone says nothing about a type. */
bool draft_is_known(const struct draft *draft);
/* Appends a schema that all examples fit. Objects stay open, and every number is a `number`. */
void draft_pack(const struct draft *draft, struct buffer *out);

#endif
