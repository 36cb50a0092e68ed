/* Schedules: when runs of a definition begin by themselves. `schedule` of the document says it,
 * `metadata.pawl.schedule` how exactly. */
#ifndef PAWL_WORKFLOW_DEFINITION_SCHEDULE_H
#define PAWL_WORKFLOW_DEFINITION_SCHEDULE_H

#include "proto/base/error.h"
#include "workflow/definition/clauses/event_strategy.h"
#include "workflow/time/cron.h"

struct compile;

enum schedule_kind {
    SCHEDULE_EVERY = 1, /* from its beginning on */
    SCHEDULE_CRON = 2,
    SCHEDULE_AFTER = 3, /* the end of the run before */
    SCHEDULE_ON = 4,    /* events */
};

struct schedule {
    uint8_t kind;
    uint64_t interval_us; /* EVERY, AFTER */
    struct cron cron;
    struct bytes text;  /* of the interval or the cron, or types of events; for people */
    struct bytes zone;  /* CRON: its name; empty: UTC */
    bool skips;         /* one that is due while the run before is open does not begin */
    bool has_catch_up;  /* its author has stated `late_us` */
    uint64_t late_us;   /* an older time is omitted; without `catchUp`, only for a newer one */
    struct bytes input; /* value, of every run that no event begins */
    /* ON; what is asked of events names nothing but them: */
    const struct event_filter *filters;
    uint32_t filter_count;
    enum event_strategy strategy;
    enum event_reading reading;
};

/* settings: metadata.pawl.schedule, or empty. */
MUST_USE enum pawl_error compile_schedule(struct compile *compile, struct bytes node,
                                          struct bytes settings,
                                          const struct schedule **schedule_out);
/* Reads the settings of a schedule with a key. The schedule borrows from `settings`. */
MUST_USE enum pawl_error schedule_settings_read(struct bytes settings, struct arena *arena,
                                                const struct schedule **schedule_out,
                                                struct pawl_diag *diag);
/* The first time behind a moment; UINT64_MAX: there is none, or only when the run before has ended.
 * begin_us: of the schedule. */
uint64_t schedule_next_us(const struct schedule *schedule, const struct zone *zone,
                          uint64_t begin_us, uint64_t after_us);
/* Returns the newest time of `every` or `cron` up to `until_us`. `known_us` is one such time. */
uint64_t schedule_newest_us(const struct schedule *schedule, const struct zone *zone,
                            uint64_t begin_us, uint64_t known_us, uint64_t until_us);
/* Returns the number of times after `after_us` and before `until_us`, of `every` or `cron`. */
uint64_t schedule_count(const struct schedule *schedule, const struct zone *zone, uint64_t begin_us,
                        uint64_t after_us, uint64_t until_us);

#endif
