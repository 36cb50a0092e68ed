#include "node/daemon/turns.h"

enum {
    INPUTS_MAX = 512,
    BYTES_MAX = 512 << 10, /* every payload is validated when it arrives */
    SPLIT_MIN = 128,       /* deciding half of these takes about as long as a commit */
};

/* Requests that are answered together tend to return together, and then the leader, the followers
 * and the clients work one after another. Halving such a batch lets them overlap. */
size_t turns_count(const struct replica_input *inputs, size_t count, bool is_log_idle)
{
    size_t taken = 0, bytes = 0;
    if (is_log_idle && count >= SPLIT_MIN)
        count /= 2;
    for (; taken < count && taken < INPUTS_MAX && bytes < BYTES_MAX; taken++)
        bytes += inputs[taken].kind == REPLICA_CLIENT_FRAME ? inputs[taken].body.size : 0;
    return taken;
}
