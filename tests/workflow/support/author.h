/* Author: random definitions that are valid, and small enough to come to an end now and then. */
#ifndef TESTS_WORKFLOW_AUTHOR_H
#define TESTS_WORKFLOW_AUTHOR_H

#include "proto/base/bytes.h"

enum { AUTHOR_TYPES = 4 };  /* step types "t0" to "t3", their undos "u0" to "u3", and "shell" */
enum { AUTHOR_EVENTS = 3 }; /* types of events "e0" to "e2" */

/* Definitions also gather events, wait for timestamps, record arguments and change attributes.
 * While it is false, nothing is drawn for these, so that recorded seeds keep their meaning. */
extern bool author_adds_options;
/* Likewise: definitions listen more often, and call pawl.reply. */
extern bool author_adds_replies;
/* Likewise: most definitions are safe, not standard, so deployment may reject them. */
extern bool author_adds_defaults;
/* Likewise: most forks share $context, and more tasks export. */
extern bool author_shares_contexts;
/* Likewise: many expressions and merges are doubtful. Otherwise none stops a run. */
extern bool author_adds_doubts;

/* Append the text of a definition of namespace "test", whose name is "d" and a digit. The same
 * random state gives the same text, but for a few changes that another one draws; changes NULL:
 * none. */
void author_write(const char *name, const char *version, uint64_t *random, uint64_t *changes,
                  struct buffer *out);
/* The same with more that fails once it is done, with subscriptions (steps of type "asyncapi"), and
 * with more changes, none of which changes what stands behind it. */
void author_write_rich(const char *name, const char *version, uint64_t *random, uint64_t *changes,
                       struct buffer *out);
/* The same, and most loops have `concurrency`, `tolerate` or `collect`. */
void author_write_batches(const char *name, const char *version, uint64_t *random,
                          uint64_t *changes, struct buffer *out);

/* Starts the line with a definition's extension, which can take it over the limit of tasks. */
#define AUTHOR_EXTENSION "use: { extensions:"

/* Every definition has one of these. They are equally long, so one can replace the other. */
#define AUTHOR_SAFE     "defaults:     safe"
#define AUTHOR_STANDARD "defaults: standard"

/* With author_adds_defaults, some steps have this option, and a deployment may reject it. */
extern const char *author_commit;

#endif
