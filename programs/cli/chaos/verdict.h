/* The verdict of a chaos test, as docs/reference/chaos.md describes it. */
#ifndef PAWL_CLI_CHAOS_VERDICT_H
#define PAWL_CLI_CHAOS_VERDICT_H

#include "programs/cli/chaos/audit.h"
#include "programs/cli/chaos/egress.h"

enum command_end { COMMAND_EXITED, COMMAND_INTERRUPTED, COMMAND_TIMED_OUT };

/* The injector has stopped, so the parts of its ledger that a verdict reads no longer change. */
struct chaos_verdict {
    const struct injector *injector;
    const struct chaos_audit *audit;
    struct egress *egress;
    int command_code;
    enum command_end command_end;
    bool is_strict;
    struct texts undisturbed; /* the names of workers that no fault has struck */
};

/* Prints it on standard output, and returns whether the test has passed. */
bool chaos_verdict_print(const struct chaos_verdict *verdict, bool is_json);

#endif
