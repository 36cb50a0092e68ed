/* P10: compares the outcome of a read with the one that the log gives at the same index. */
#ifndef PAWL_TESTS_SIM_CHECK_CLUSTER_READ_VERDICT_H
#define PAWL_TESTS_SIM_CHECK_CLUSTER_READ_VERDICT_H

#include "workflow/engine.h"

struct read_outcome {
    enum pawl_error error;
    struct bytes answer;
};

enum read_verdict { READ_RIGHT, READ_WRONG_ERROR, READ_WRONG_ANSWER };

static inline enum read_verdict read_judge(enum request_kind kind, struct read_outcome logged,
                                           struct read_outcome given)
{
    /* The pending input may have arrived after the read, so only the state itself is certain. */
    if (kind == REQUEST_STATE && logged.error == PAWL_E_NOT_READY) {
        logged.error = PAWL_OK;
        logged.answer = value_map_part(logged.answer, BYTES_LITERAL("state"));
        given.answer = value_map_part(given.answer, BYTES_LITERAL("state"));
    }

    if (logged.error != given.error)
        return READ_WRONG_ERROR;
    return bytes_equal(logged.answer, given.answer) ? READ_RIGHT : READ_WRONG_ANSWER;
}

#endif
