/* The table of messages/repair_options.def, and what all interfaces derive from it. */
#ifndef PAWL_PROTO_REPAIRS_REPAIR_OPTIONS_H
#define PAWL_PROTO_REPAIRS_REPAIR_OPTIONS_H

#include "proto/messages/client_messages.h"

enum repair_kind {
    REPAIR_BOOL,
    REPAIR_NUMBER,
    REPAIR_EFFECT,
    REPAIR_TEXT,
    REPAIR_VALUE,
    REPAIR_TABLE, /* a large value that a batch checks once, not whenever it reads its row */
};

enum repair_scope { REPAIR_OF_RUN, REPAIR_OF_BATCH };

struct repair_option {
    const char *name; /* in the HTTP API and in `options_json`; NULL ends the table */
    const char *flag; /* of the CLI, without the hyphens; may be NULL */
    size_t offset;    /* in struct msg_control */
    enum repair_kind kind;

    /* A bit for each enum control_act that accepts it: for one run, and in a batch. The oldest
     * options have all bits, because they were released as ignored where they have no meaning. */
    uint32_t operations, batches;
    /* The cluster version that it needs. A leader checks `required_level`, and so rejects an option
     * that it does not know. Only the oldest options have 0, on which the sums of requests rely. */
    uint32_t level;
    bool may_be_empty; /* for a text */
};

extern const struct repair_option repair_options[];

/* Returns NULL if no option has the name. */
const struct repair_option *repair_option_named(struct bytes name);
/* Returns the bytes of the option's value, or none if it is not set. */
struct bytes repair_option_get(const struct repair_option *option,
                               const struct msg_control *control);
/* Sets the options that a map names. `control` then points into the map. Returns PAWL_E_INVALID for
 * an unknown name or a wrong value, and PAWL_E_LIMIT for one that is too large. */
MUST_USE enum pawl_error repair_options_set(struct msg_control *control, struct bytes map,
                                            struct pawl_diag *diag);
/* Returns an option that is set although the operation does not accept it, with a message in
 * `diag`, or else NULL. */
const struct repair_option *repair_option_misplaced(const struct msg_control *control,
                                                    enum repair_scope scope,
                                                    struct pawl_diag *diag);
/* Returns the cluster version that the options need, including those of a newer sender. */
uint32_t repair_options_level(const struct msg_control *control);

/* Reads the option `startedRun`, or gives none. Returns PAWL_E_INVALID if it is not a UUID. */
MUST_USE enum pawl_error control_started_run(const struct msg_control *control,
                                             struct id128 *run_out, struct pawl_diag *diag);

/* Returns the enum control_act with this name in the HTTP API and the CLI, or 0. */
uint8_t repair_operation_named(const char *name);

#endif
