#include "node/daemon/gather.h"

#include "node/replica/replica.h"

enum { PERIOD_US = 1000, CLIENTS_MIN = 4 /* in a period */ };
enum { DEFER_US = 20000, BUSY_US = 50000 };

uint64_t gather_turn(struct gather *gather, uint64_t now_us, uint64_t client_count)
{
    const uint64_t past_us = now_us - gather->since_us;
    gather->heard_count += client_count;
    if (past_us >= PERIOD_US) {
        gather->is_worthwhile = gather->heard_count * PERIOD_US >= CLIENTS_MIN * past_us;
        gather->since_us = now_us;
        gather->heard_count = 0;
    }
    if (gather->is_worthwhile)
        gather->busy_until_us = now_us + BUSY_US;
    const uint64_t busy_us = gather->busy_until_us > now_us ? gather->busy_until_us - now_us : 0;
    gather->defer_until_us = now_us + (busy_us < DEFER_US ? busy_us : DEFER_US);
    return gather->is_worthwhile ? now_us + PERIOD_US : now_us;
}

enum {
    INPUTS_MAX = 512,
    BYTES_MAX = 512 << 10, /* every payload is validated when it arrives */
    SPLIT_MIN = 128,       /* deciding half of these takes about as long as a commit */
};

/* Requests that are answered together tend to return together, and then the leader, the followers
 * and the clients work one after another. Halving such a batch lets them overlap. */
size_t gather_count(const struct replica_input *inputs, size_t count, bool is_log_idle)
{
    size_t taken = 0, bytes = 0;
    if (is_log_idle && count >= SPLIT_MIN)
        count /= 2;
    for (; taken < count && taken < INPUTS_MAX && bytes < BYTES_MAX; taken++)
        bytes += inputs[taken].kind == REPLICA_CLIENT_FRAME ? inputs[taken].body.size : 0;
    return taken;
}
