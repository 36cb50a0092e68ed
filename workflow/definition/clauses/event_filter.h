/* Event filters: which events a task waits for.
 *
 * 1. What an event alone decides is a text of jq over it: `condition`, and where its keys stand. So
 * it is asked once of an event, however many runs wait with the same filter.
 * 2. What a run decides are the values that the keys must have, and a condition on the data that
 * names its variables.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_EVENT_FILTER_H
#define PAWL_WORKFLOW_DEFINITION_EVENT_FILTER_H

#include "workflow/definition/read/template.h"

/* A value of an event that the run knows, or that its events have in common. */
struct event_key {
    struct bytes name;               /* of the correlation; empty: an attribute */
    struct bytes text;               /* of jq, over the event */
    const struct expression *from;   /* the same */
    const struct template *expected; /* found when the task begins; NULL: what the first has */
};

struct event_filter {
    struct bytes type;                  /* of its events; empty: not known before */
    struct bytes text;                  /* of jq, over the event; empty: takes all of the type */
    const struct expression *condition; /* the same; NULL: none */
    const struct expression *of_run;    /* over the data of an event; NULL: none */
    const struct event_key *keys;
    size_t key_count;
};

/* `{ with: ..., correlate: ... }` */
MUST_USE enum pawl_error compile_event_filter(struct compile *compile, struct bytes node,
                                              struct event_filter *filter_out);
/* The attributes under a `with`, of an event or a filter: their names, and those that are texts. */
MUST_USE enum pawl_error compile_event_attributes(const struct compile *compile, struct bytes with);
/* Attributes of events are called so: lower-case letters and digits. */
bool is_attribute_name(struct bytes text);
/* One of CloudEvents itself, which is a text. */
bool is_text_attribute(struct bytes name);

struct node_pair;
/* Returns why an attribute of `event` is invalid in CloudEvents 1.0, or NULL. */
const char *event_attribute_problem(struct bytes event, const struct node_pair *attribute);

#endif
