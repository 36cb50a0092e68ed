/* A YAML file whose errors are reported as FILE:LINE:COLUMN. */
#ifndef PAWL_RESOURCES_DOCUMENT_H
#define PAWL_RESOURCES_DOCUMENT_H

#include "proto/text/yaml.h"
#include "workflow/definition/read/node.h"

#define NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Loop over a map or a list, and over nothing for any other node. The caller declares `item`. */
#define EACH_PAIR(item, map)                                                                       \
    for (struct node_pairs item##_rest = node_pairs_of(map); node_pair_next(&item##_rest, &(item));)
#define EACH_ELEMENT(item, list)                                                                   \
    for (struct node_elements item##_rest = node_elements_of(list);                                \
         node_element_next(&item##_rest, &(item));)

/* Before the path of a file that excerpt_write has filled. */
#define EXCERPT_PREFIX "pawl-excerpt:"

struct document {
    const char *path;
    struct bytes root; /* every node is a part of this value */
    struct yaml_places places;
    struct arena *arena; /* owns the document and everything that is read from it */
    struct pawl_diag *diag;
};

MUST_USE enum pawl_error document_read(const char *path, struct arena *arena,
                                       struct document *document_out, struct pawl_diag *diag);
/* Returns PAWL_E_INVALID, with the position of `node` before the message. */
enum pawl_error document_fail(const struct document *document, struct bytes node,
                              const char *format, ...) __attribute__((format(printf, 3, 4)));
/* The same under --check. A program that is about to run logs the mistake, and continues. */
MUST_USE enum pawl_error document_fail_check(const struct document *document, struct bytes node,
                                             const char *text);
/* Resolves a path relative to the document's directory. Returns NULL if there is no memory. */
const char *document_path(const struct document *document, const char *path);

/* Checks that `node` is a map with no keys other than `keys`. `what` names it in errors. */
MUST_USE enum pawl_error document_keys(const struct document *document, struct bytes node,
                                       const char *what, const char *const *keys);
/* Fails unless the map has the key. */
MUST_USE enum pawl_error document_require(const struct document *document, struct bytes map,
                                          const char *what, const char *key);
/* Reads a string that is not empty and has no expression. An integer is read as its digits. */
MUST_USE enum pawl_error document_text(const struct document *document, struct bytes node,
                                       const char *what, const char **text_out);
/* The same for a member. Leaves *text_out unchanged if the member is absent. */
MUST_USE enum pawl_error document_member(const struct document *document, struct bytes map,
                                         const char *key, const char **text_out);
/* Returns the index of a member's value in `choices`; 0 if the member is absent. */
MUST_USE enum pawl_error document_choice(const struct document *document, struct bytes map,
                                         const char *key, const char *const *choices,
                                         unsigned *index_out);

#endif
