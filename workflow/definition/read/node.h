/* Nodes: the maps, lists and texts of a document while it is read, and what is said about them.
 *
 * A node is a value inside the document; its place in the text is found by its offset.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_NODE_H
#define PAWL_WORKFLOW_DEFINITION_NODE_H

#include "proto/base/reason.h"
#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"
#include "proto/value/value.h"

struct compile;

/* A key that a map may have. refusal: the language has it and pawl does not run it; why. */
struct key_rule {
    const char *name;
    const char *refusal;
};

/* Write a sentence with the node's place into the diag and return error. A linter's finding also
 * gets the reason, which must be one of the group FINDING. */
enum pawl_error compile_fail(const struct compile *compile, struct bytes node,
                             enum pawl_error error, struct reason reason, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Read a part of a document. When a linter wants to know all that is wrong, what is wrong with this
 * part has been noted, and the reading goes on behind it; otherwise it ends here. Only where
 * nothing below needs what the call fills. */
#define CHECK(compile, call) TRY(compile_go_on((compile), (call)))
enum pawl_error compile_go_on(const struct compile *compile, enum pawl_error error);
/* What an earlier release has deployed is not refused by checks that came later: it must run on. */
bool compile_is_new(const struct compile *compile);
/* Note something that is allowed and probably not meant. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error compile_warn(struct compile *compile, struct bytes node,
                                      struct reason reason, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* REASON_WITH, with values that live as long as the finding. */
#define FINDING(compile, id, ...) REASON_WITH(compile_finding_arena(compile), id, __VA_ARGS__)
struct arena *compile_finding_arena(const struct compile *compile);
/* States whether the warning that a linter has just noted prevents the deployment of a new version.
 * Pass true only where lint knows that the definition is wrong or must state more. */
void compile_mark_blocking(struct compile *compile, bool is_blocking);

/* The pairs of a map, one after the other. */
struct node_pairs {
    struct value_cursor cursor;
    uint32_t left;
};
struct node_pair {
    struct bytes key_node, key, value;
};
struct node_pairs node_pairs_of(struct bytes map);
bool node_pair_next(struct node_pairs *pairs, struct node_pair *pair_out);
/* The elements of an array. */
struct node_elements {
    struct value_cursor cursor;
    uint32_t left;
};
struct node_elements node_elements_of(struct bytes array);
bool node_element_next(struct node_elements *elements, struct bytes *element_out);
/* What a map must have and does not is an error of its own: no other was noted that explains it, of
 * a key that probably means this one (empty: any key), or of a map that is none. */
bool node_lacks(const struct compile *compile, struct bytes map, struct bytes key);

/* what: how a message calls the node, as "the retry policy". PAWL_E_INVALID for another kind. */
struct reason type_mismatch(const struct compile *compile, struct bytes node,
                            enum value_kind expected);
MUST_USE enum pawl_error node_want_map(const struct compile *compile, struct bytes node,
                                       const char *what);
MUST_USE enum pawl_error node_want_array(const struct compile *compile, struct bytes node,
                                         const char *what);
MUST_USE enum pawl_error node_want_string(const struct compile *compile, struct bytes node,
                                          const char *what, struct bytes *text_out);
MUST_USE enum pawl_error node_want_bool(const struct compile *compile, struct bytes node,
                                        const char *what, bool *truth_out);
MUST_USE enum pawl_error node_want_integer(const struct compile *compile, struct bytes node,
                                           const char *what, int64_t *integer_out);
/* Is a map and has no keys but those of rules (ended by a NULL name). */
MUST_USE enum pawl_error node_want_keys(const struct compile *compile, struct bytes node,
                                        const char *what, const struct key_rule *rules);
/* The child at key; false: absent. */
bool node_get(struct bytes map, const char *key, struct bytes *child_out);
/* The key itself as a node, for messages about it; the map when it is absent. */
struct bytes node_key(struct bytes map, const char *key);
/* A node that must be there. */
MUST_USE enum pawl_error node_want(const struct compile *compile, struct bytes map,
                                   const char *what, const char *key, struct bytes *child_out);
/* precision and pointer for %.*s */
#define TEXT_OF(bytes) (int)utf8_cut(bytes, 120).size, (const char *)(bytes).data

#endif
