/* A film while it runs, and how it shows what was decided. */
#ifndef TESTS_WORKFLOW_FILM_SHOW_H
#define TESTS_WORKFLOW_FILM_SHOW_H

#include <stdio.h>

#include "tests/workflow/support/world.h"

enum { SESSIONS_MAX = 16 };

struct session {
    char name[32];
    struct id128 id;
};

struct film {
    FILE *out;
    struct world world;
    uint64_t began_us;
    struct session sessions[SESSIONS_MAX];
    size_t session_count;
    bool is_quiet; /* decisions are not shown */
    uint64_t request_last;
    struct command last; /* for `again`; its texts lie in lasting */
    struct id128 batch;  /* the newest */
    struct arena lasting;
    struct bytes body; /* the text under the command */
};

/* A time as it is shown: since the film began. */
uint64_t millis(const struct film *film, uint64_t us);
void show_decision(struct film *film, const struct decision *decision);
/* How many rows each has. */
void show_tables(struct film *film);

#endif
