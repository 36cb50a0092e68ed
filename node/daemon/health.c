#include "node/daemon/health.h"

#include "node/host/say.h"
#include "node/host/usage.h"
#include "node/replica/admin/metrics.h"
#include "runtime/log_writer.h"

static struct bytes problem_if(bool is_so, const char *problem)
{
    return bytes_string(is_so ? problem : "");
}

static void check_running(struct report *report, const struct replica_status *status)
{
    report_add(report, "member", status->stopped);
    report_add(report, "leader", problem_if(status->leader == 0, "no leader is known"));
    report_add(report, "data_corruption", status->quarantined);
    report_add(
        report, "replication",
        status->is_vote_withheld
            ? BYTES_LITERAL("this node is non-voting while it recovers")
            : problem_if(status->is_stalled, "this node accepts no entries from the leader"));
    report_add(
        report, "drain",
        problem_if(status->is_drained, "this node is drained; resume it to return it to service"));
}

struct report *health_report(const struct health_source *source)
{
    const struct usage usage = usage_now();
    const struct node_figures figures = {.connections = source->connections,
                                         .connections_max = source->connections_max,
                                         .cpu_seconds = usage.cpu_seconds,
                                         .resident_bytes = usage.resident_bytes,
                                         .log_lines_lost = log_writer_lost_count(),
                                         .is_debug = say_is_debug(),
                                         .uptime_seconds = (double)source->uptime_us / 1e6};
    struct report *report = report_new();
    if (report == NULL)
        return NULL;
    if (source->replica != NULL) {
        const struct replica_status status = replica_status(source->replica);
        check_running(report, &status);
    } else {
        report_add(report, "member",
                   BYTES_LITERAL("this node has no cluster yet; its status shows the next step"));
    }
    const char *lag = source->replica != NULL ? replica_lag(source->replica) : "no leader is known";
    report_add_optional(report, "caught_up", bytes_string(lag));
    metrics_write(&figures, source->replica, &report->metrics);
    return report;
}
