/* The parts of a warning: what a shape is, where it comes from, and what to write instead. */
#ifndef PAWL_WORKFLOW_SHAPE_REMEDY_H
#define PAWL_WORKFLOW_SHAPE_REMEDY_H

#include "proto/reasons/reasons.h"
#include "workflow/shape/scope.h"

struct phrase {
    char text[200];
};

struct phrase phrase_of(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Returns, for example, "a string or an array". Null is named only if it is the only kind. */
struct phrase kinds_phrase(const struct shape *shape);
/* Returns, for example, "the data from 'reserve'". `path` is the text that reads the shape. */
struct phrase origin_phrase(const struct data_flow *flow, const struct shape *shape,
                            const char *path);
/* Returns the listed field whose name is nearest to a mistyped one, or NULL. */
const struct shape_field *field_similar(const struct shape *shape, struct bytes name);
/* Returns the path that was probably meant, or an empty phrase. */
struct phrase remedy_path(const struct data_flow *flow, const struct scope *scope,
                          const struct misuse *misuse);
/* Returns "; write 'PATH'" for a field that the scope has elsewhere or under a similar name, or an
 * empty phrase. */
struct phrase remedy_find(const struct data_flow *flow, const struct scope *scope,
                          const struct misuse *misuse);
/* The same for a `{name}` in a URI, which cannot hold a path. */
struct phrase remedy_for_uri(const struct data_flow *flow, const struct scope *scope,
                             const struct misuse *misuse);
/* Returns true if there is a remedy, and the text of the expression does not have its path. */
bool remedy_is_new(const struct data_flow *flow, const struct scope *scope,
                   const struct misuse *misuse, struct bytes text);
/* Returns "; it has a, b", or an empty phrase. */
struct phrase fields_phrase(const struct shape *shape);

/* Describes a shape for programs, as {kinds, origin, task, path, fields, hasMoreFields}. */
struct reason_value named_shape(struct arena *arena, const char *key, const struct data_flow *flow,
                                const struct shape *shape, const char *path);

#endif
