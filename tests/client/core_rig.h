/* The client core against a scripted node: what goes in is a call, what comes out is a line of
 * text.
 */
#ifndef PAWL_TESTS_CLIENT_CORE_RIG_H
#define PAWL_TESTS_CLIENT_CORE_RIG_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "client/core/core.h"

enum { TOKENS = 4096 };

struct rig {
    struct client_core *core;
    uint64_t now_ms;
    struct buffer film;           /* what came out since the last expect */
    uint64_t correlation[TOKENS]; /* of the last sending, by token: a body is its token as text */
    uint32_t wait_ms;             /* of the last request */
    struct arena arena;
    struct buffer frame;
};

/* One step; what comes out is added to the film. */
enum pawl_error rig_try(struct rig *rig, struct client_input input);
void rig_step(struct rig *rig, struct client_input input);
/* The film since the last expect. */
void expect(struct rig *rig, const char *expected);
void rig_open(struct rig *rig, const char *nodes);
void rig_close(struct rig *rig);
void tick(struct rig *rig);
/* Time passes until the core wants a tick, which is in at_most_ms at the latest. */
void tick_due(struct rig *rig, uint64_t at_most_ms);
void dialled(struct rig *rig, uint32_t slot, uint64_t connection);
void dial_lost(struct rig *rig, uint32_t slot, const char *reason);
void lost(struct rig *rig, uint64_t connection);
/* A frame from a node comes. */
void hear(struct rig *rig, uint64_t connection, uint8_t type, const struct schema *schema,
          const void *message);
void hear_welcome(struct rig *rig, uint64_t connection, uint64_t node);
void hear_welcome_alone(struct rig *rig, uint64_t connection);
void hear_leader(struct rig *rig, uint64_t connection, uint64_t term, uint64_t node);
void hear_attached(struct rig *rig, uint64_t connection, uint64_t term, uint64_t attachment,
                   enum pawl_error error);
void hear_response(struct rig *rig, uint64_t connection, int token, enum pawl_error error);
void hear_handout(struct rig *rig, uint64_t connection, uint64_t term, uint64_t attachment,
                  uint64_t index);
struct client_input request_of(int token, enum request_kind kind, uint64_t deadline_ms);
/* The body of a request is its token as text. */
void ask(struct rig *rig, int token, enum request_kind kind);
void report(struct rig *rig, int token, uint64_t term, uint64_t index);
void offer(struct rig *rig, uint32_t credit);
/* One node, connected as connection 1, leading in term 5, attached as 1. */
void rig_attach(struct rig *rig);

#endif
