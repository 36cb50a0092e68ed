#include "node/daemon/timing.h"

#include "node/replica/replica.h"
#include "runtime/mistake.h"

enum {
    ELECTION_TIMEOUT_MS_MIN = 200,
    ELECTION_TIMEOUT_MS_MAX = 30 * 1000,
    HEARTBEAT_INTERVAL_MS_MIN = 10,
    HEARTBEAT_INTERVAL_MS_MAX = 500, /* a node takes a second without a turn for its own stall */
    WORKER_LEASE_MS_MAX = 600 * 1000,
    FLUSH_INTERVAL_MS_MIN = 10,
    FLUSH_INTERVAL_MS_MAX = 2000,
    HEARTBEATS_PER_TIMEOUT_MIN = 4,
    HEARTBEATS_PER_RETRY = 6,
    TIMEOUTS_PER_LEASE_MIN = 2,
    HANDOVER_MS_MIN = 1000,
};

static enum pawl_error check_range(const char *name, uint32_t value_ms, uint32_t min_ms,
                                   uint32_t max_ms, struct pawl_diag *diag)
{
    if (value_ms >= min_ms && value_ms <= max_ms)
        return PAWL_OK;
    return mistake_in_option(name, diag_fail(diag, PAWL_E_INVALID,
                                             "%s is %ums; it must be between %ums and %ums", name,
                                             value_ms, min_ms, max_ms));
}

enum pawl_error timing_check(const struct timing *timing, struct pawl_diag *diag)
{
    const uint32_t timeout_ms = timing->election_timeout_ms;
    TRY(check_range("election-timeout", timeout_ms, ELECTION_TIMEOUT_MS_MIN,
                    ELECTION_TIMEOUT_MS_MAX, diag));
    TRY(check_range("heartbeat-interval", timing->heartbeat_interval_ms, HEARTBEAT_INTERVAL_MS_MIN,
                    HEARTBEAT_INTERVAL_MS_MAX, diag));
    TRY(check_range("worker-lease", timing->worker_lease_ms, SESSION_LEASE_MS_MIN,
                    WORKER_LEASE_MS_MAX, diag));
    TRY(check_range("flush-interval", timing->flush_interval_ms, FLUSH_INTERVAL_MS_MIN,
                    FLUSH_INTERVAL_MS_MAX, diag));
    const uint32_t timeout_ms_min = HEARTBEATS_PER_TIMEOUT_MIN * timing->heartbeat_interval_ms;
    if (timeout_ms < timeout_ms_min)
        return mistake_in_option(
            "election-timeout",
            diag_fail(diag, PAWL_E_INVALID,
                      "election-timeout (%ums) is less than %d times heartbeat-interval (%ums); "
                      "set election-timeout to at least %ums",
                      timeout_ms, HEARTBEATS_PER_TIMEOUT_MIN, timing->heartbeat_interval_ms,
                      timeout_ms_min));
    const uint32_t lease_ms_min = TIMEOUTS_PER_LEASE_MIN * timeout_ms;
    if (timing->worker_lease_ms < lease_ms_min)
        return mistake_in_option(
            "worker-lease",
            diag_fail(diag, PAWL_E_INVALID,
                      "worker-lease (%ums) is less than %d times election-timeout (%ums); set "
                      "worker-lease to at least %ums",
                      timing->worker_lease_ms, TIMEOUTS_PER_LEASE_MIN, timeout_ms, lease_ms_min));
    return PAWL_OK;
}

void timing_apply(const struct timing *timing, struct replica_options *options)
{
    options->election_timeout_ms_min = timing->election_timeout_ms;
    options->election_timeout_ms_max = 2 * timing->election_timeout_ms;
    options->heartbeat_ms = timing->heartbeat_interval_ms;
    options->start_retry_ms = HEARTBEATS_PER_RETRY * timing->heartbeat_interval_ms;
    options->session_lease_ms = timing->worker_lease_ms;
    options->flush_interval_ms = timing->flush_interval_ms;
}

uint64_t timing_handover_us(const struct timing *timing)
{
    const uint64_t timeout_ms = timing->election_timeout_ms;
    return 1000 * (timeout_ms > HANDOVER_MS_MIN ? timeout_ms : HANDOVER_MS_MIN);
}
