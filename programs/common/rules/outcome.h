/* What pawl's answer to a request means for the message that caused it. */
#ifndef PAWL_RULES_OUTCOME_H
#define PAWL_RULES_OUTCOME_H

enum request_outcome {
    OUTCOME_ACKNOWLEDGED, /* it has taken effect, now or earlier */
    OUTCOME_REJECTED,     /* it is unusable */
    OUTCOME_RETRY,        /* send the same request again */
    OUTCOME_WAIT,         /* a signal whose workflow does not exist yet */
};

#endif
