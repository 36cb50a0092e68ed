/* World: an engine over rows in memory, a dispatch and a clock, for tests that decide one command
 * after the other.
 *
 * 1. world_decide decides and adopts: the writes are in the rows and the hand-outs out when it
 * returns.
 * 2. Every decision is made twice, the first time by a view that misses rows at random; the two
 * must be the same.
 * 3. wf_check runs over every run that a decision touched, and who waits for something is told.
 */
#ifndef TESTS_WORKFLOW_WORLD_H
#define TESTS_WORKFLOW_WORLD_H

#include "workflow/engine.h"
#include "workflow/rows/shelf.h"
#include "workflow/rows/state.h"

struct world_handout {
    struct id128 session;
    struct msg_handout handout; /* texts in the world's arena */
};

/* Of all decisions so far; `read_count` also has the reads of queries and checks. */
struct world_cost {
    uint64_t read_count, write_count, written_bytes;
    size_t writes_max, bytes_max; /* of one decision */
};

struct world {
    struct engine *engine;
    struct dispatch *dispatch;
    struct shelf shelf;
    uint64_t now_us, index, random;
    uint32_t level;                  /* of the cluster; RELEASE_LEVEL from the beginning */
    const struct defect *defect;     /* for the context of decisions; NULL from the beginning */
    const struct credential_row *by; /* likewise */
    bool keeps_headers_whole;        /* likewise; false from the beginning */
    bool tracks_revoked_steps;       /* likewise */
    uint64_t uncommitted_us, late_from_us, late_until_us; /* likewise; 0 from the beginning */
    bool misses_rows;                                     /* see 2; true from the beginning */
    bool is_checked_inside;                               /* see 3; true from the beginning */
    bool has_old_rows;                                    /* see old_rows.h */
    uint32_t missed;                /* of 16 reads; while a decision is made with misses */
    struct world_handout *handouts; /* every one ever made */
    size_t handout_count, handout_capacity;
    struct arena lasting; /* the texts of hand-outs */
    struct arena arena;   /* of the last decision */
    struct arena trial;   /* of the decision with misses */
    struct decision decision;
    struct world_cost cost;
};

void world_init(struct world *world);
void world_done(struct world *world);
/* Whether this node has the package tzdata, so to speak. */
void world_know_zones(struct world *world, bool are_known);
struct view world_view(struct world *world);
uint64_t world_random(struct world *world);
/* The value of a row, or no bytes. */
bool world_get(struct world *world, enum row_table table, struct bytes key,
               struct bytes *value_out);
/* The first row of a table; NULL: it is empty. */
const struct shelf_row *world_first(const struct world *world, enum row_table table);
/* Put a row there that no decision writes. */
void world_put(struct world *world, enum row_table table, struct bytes key, struct bytes value);
/* Decide and adopt; the decision lives in world->decision until the next one. */
const struct decision *world_decide(struct world *world, const struct command *command);
/* One that the test has had made itself. */
void world_adopt(struct world *world, const struct decision *decision);
/* What a reader finds for a fork, with the command; lasting. */
void world_past(struct world *world, struct command *command);
struct id128 world_id(uint64_t number);
/* What dispatch calls a step type of a namespace; in the arena. */
struct bytes world_type(struct arena *arena, const char *namespace_name, const char *type);
/* The newest run of a workflow id in a namespace; none: no such workflow. */
struct id128 world_run(struct world *world, const char *namespace_name, const char *workflow_id);

#endif
