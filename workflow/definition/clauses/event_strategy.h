/* How many events are waited for, and what is handed on of them: for whoever takes events. */
#ifndef PAWL_WORKFLOW_DEFINITION_EVENT_STRATEGY_H
#define PAWL_WORKFLOW_DEFINITION_EVENT_STRATEGY_H

#include "workflow/definition/clauses/event_filter.h"

enum event_strategy { TO_ONE, TO_ANY, TO_ALL }; /* of the events of a list */
enum event_reading { READ_DATA, READ_ENVELOPE, READ_RAW };

/* `one`, `any` or `all` of a node: its filters come behind those that are there. */
MUST_USE enum pawl_error compile_events(struct compile *compile, struct bytes node,
                                        const struct event_filter **filters, uint32_t *count,
                                        enum event_strategy *strategy_out);
/* what: how a message calls it, as "listen.read". */
MUST_USE enum pawl_error compile_event_reading(const struct compile *compile, struct bytes node,
                                               const char *what, enum event_reading *reading_out);

#endif
