/* The workflows that the simulated people run: one for each thing the engine can do. */
#ifndef PAWL_SIM_DEFINITIONS_H
#define PAWL_SIM_DEFINITIONS_H

#include "proto/base/bytes.h"

/* The head of a definition whose runs fail at an uncaught error. */
#define SIM_STANDARD_HEAD(name, version, options)                                                  \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " name ", version: '" version   \
    "',\n  metadata: { pawl: { defaults: standard, " options " } } }\n"

#define SIM_NAMESPACE "sim"

enum { SIM_VERSIONS = 2 };
extern const char *const sim_versions[SIM_VERSIONS];

struct sim_definition {
    const char *name;
    const char *source;
    const char *later;   /* version: it does more, but a step that is tried again does the same */
    bool calls_it_final; /* the later version does, what is `last` in this one */
};

extern const struct sim_definition sim_definitions[];
extern const size_t sim_definition_count; /* without those of the special seed ranges */
/* Replaces the later version of the first definition in a run that has a mender. */
extern const struct sim_definition sim_doubtful_chain;
/* The last of them are for nodes of the newest release, and some wait for a person now and then. */
enum { SIM_NEWEST_COUNT = 11 };
/* The last of all begins by itself, until somebody pauses that. */
#define SIM_SCHEDULED "tick"
enum { SIM_SCHEDULE_KEYS = 2 }; /* it also gets the schedules tick:0 and tick:1 */
/* Before it: each event of the type "news" begins one, and two of them that are alike one. */
#define SIM_HEARD  "hear"
#define SIM_PAIRED "pair"
/* The ledger of effects checks this definition and its child, whose name has it as a prefix. */
#define SIM_REPAIRED "repaired"
#define SIM_BATCH    SIM_REPAIRED "-items"
#define SIM_FAMILY   SIM_REPAIRED "-family" /* the prefix of the definitions of families.c */
#define SIM_REQUEST  SIM_FAMILY "-request"  /* the same for the family of requester.c */
extern const char sim_batch_source[], sim_batch_later[];
#define SIM_SIGNALLED "signalled" /* the definition of signals.c, and the type of its events */
extern const char sim_signalled_source[], sim_signalled_later[];
enum { SIM_REPAIRED_TASKS = 12 };
extern const char *const sim_repaired_tasks[SIM_REPAIRED_TASKS]; /* pointers */
/* What a run of "rounds" comes to whenever it completes: its steps, each once, in their order. */
extern const char sim_rounds_result[];

/* Every step type that they call. */
extern const char *const sim_step_types[];
extern const size_t sim_step_type_count;

/* Of a task, by its pointer, which another version may have elsewhere: its name, and how long it
 * waits; 0: it does not. */
struct bytes sim_task_name(struct bytes task);
uint64_t sim_task_wait_us(struct bytes task);

#endif
