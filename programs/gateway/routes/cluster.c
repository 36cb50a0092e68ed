/* Cluster health, membership and node maintenance. */
#include "client/lib/receipts.h"
#include "programs/common/admin/members.h"
#include "programs/common/admin/report.h"
#include "programs/gateway/routes/once.h"
#include "programs/gateway/routes/route.h"
#include "proto/reasons/reasons.h"

static void on_cluster_status(struct request *request, struct pawl_answer *answer)
{
    struct statuses statuses;
    struct buffer report = {0};
    if (request_relay_error(request, answer))
        return;
    statuses_split(answer_value(answer), &statuses);
    if (value_member(statuses.at[0], "members").size == 0) {
        route_fail(request, PAWL_E_NOT_BOOTSTRAPPED);
        return;
    }
    cluster_report(statuses.at, statuses.count, &report);
    request_reply_take(request, 200, &report);
}

void route_get_cluster(struct request *request)
{
    REQUEST_CALL(request, on_cluster_status, pawl_cluster_status);
}

static void members_change(struct request *request)
{
    struct pawl_members members = {.size = sizeof members,
                                   .voters =
                                       (uint32_t)request_member_integer(request->body, "voters", 0),
                                   .standby = body_text(request, "standby"),
                                   .end_standby = body_text(request, "endStandby")};
    members.remove = body_texts(request, "remove", &members.remove_count);
    REQUEST_CALL(request, once_relay, pawl_change_members, &members);
}

void route_change_members(struct request *request)
{
    once_begin(request, ONCE_NEEDS_LEADER, members_change);
}

static void cluster_resume(struct request *request)
{
    REQUEST_CALL(request, once_relay, cluster_resume_ask);
}

void route_resume_cluster(struct request *request)
{
    once_begin(request, ONCE_NEEDS_LEADER, cluster_resume);
}

/* The choice of a successor has its own receipt, so that all attempts transfer to the same node. */
static const struct call_options successor_receipt = {.id_salt = "successor"};

static void on_successor_receipt(struct request *request, struct pawl_answer *answer);

static void on_successor_chosen(struct request *request, struct pawl_answer *answer)
{
    if (request_relay_error(request, answer))
        return;
    request_next_call(request, &successor_receipt);
    REQUEST_CALL(request, on_successor_receipt, receipt_ask, answer_value(answer));
}

static void on_successor_receipt(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) == PAWL_E_QUOTA) {
        REQUEST_CALL(request, once_relay, pawl_transfer, NULL);
        return;
    }
    if (request_relay_error(request, answer))
        return;
    const char *successor = request_member_text(request, answer_value(answer), "successor");
    if (successor == NULL)
        REQUEST_CALL(request, on_successor_chosen, successor_ask);
    else
        REQUEST_CALL(request, once_relay, pawl_transfer, successor);
}

static void leadership_transfer(struct request *request)
{
    const char *node = body_text(request, "node");
    if (node != NULL || !once_is_remembered(request)) {
        REQUEST_CALL(request, once_relay, pawl_transfer, node);
        return;
    }
    request_next_call(request, &successor_receipt);
    REQUEST_CALL(request, on_successor_receipt, receipt_ask, bytes_of(NULL, 0));
}

void route_transfer_leadership(struct request *request)
{
    once_begin(request, ONCE_NEEDS_LEADER, leadership_transfer);
}

static void cluster_unblock(struct request *request)
{
    REQUEST_CALL(request, once_relay, pawl_unblock);
}

void route_unblock_cluster(struct request *request)
{
    once_begin(request, ONCE_NEEDS_LEADER, cluster_unblock);
}

/* ---- one node ---- */

/* Finds the member that the path names. Returns false after failing the request. */
static bool find_node(struct request *request, struct bytes status, struct bytes *member_out)
{
    const char *name = request_text(request, "node");
    if (member_find(status, name, member_out))
        return true;
    (void)diag_fail(&request->diag, PAWL_E_NOT_FOUND,
                    "the cluster has no member \"%s\"; GET /v1/cluster lists the members", name);
    request_fail_with(request, &(struct problem){.error = PAWL_E_NOT_FOUND,
                                                 .detail = request->diag.text,
                                                 .reason = REASON(MEMBER_NOT_FOUND)});
    return false;
}

static void fail_unreachable(struct request *request)
{
    request_fail(request, PAWL_E_NOT_READY, "node %s does not answer; nothing changed",
                 request_text(request, "node"));
}

static void on_node_statuses(struct request *request, struct pawl_answer *answer)
{
    struct statuses statuses;
    struct bytes member;
    if (request_relay_error(request, answer))
        return;
    statuses_split(answer_value(answer), &statuses);
    if (!find_node(request, statuses.at[0], &member))
        return;
    const struct bytes status = statuses_find(&statuses, member_node_id(member));
    if (status.size == 0)
        fail_unreachable(request);
    else
        request_reply(request, 200, status);
}

void route_get_node(struct request *request)
{
    REQUEST_CALL(request, on_node_statuses, pawl_cluster_status);
}

static void on_node_operated(struct request *request, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) == PAWL_E_NO_LEADER) /* the request was never sent */
        fail_unreachable(request);
    else
        once_relay(request, answer);
}

/* The request goes to the node itself, at the address that the cluster has for it. */
static void on_node_located(struct request *request, struct pawl_answer *answer)
{
    enum { NODE_TIMEOUT_MS = 5000 };
    struct bytes member;
    if (request_relay_error(request, answer) || !find_node(request, answer_value(answer), &member))
        return;
    const uint64_t node = (uint64_t)member_node_id(member);
    const struct call_options options = {.node =
                                             request_member_text(request, member, "clientAddress"),
                                         .timeout_ms = NODE_TIMEOUT_MS};
    request_next_call(request, &options);
    if (route_action_is(request, "defragment"))
        REQUEST_CALL(request, on_node_operated, pawl_compact, node);
    else
        REQUEST_CALL(request, on_node_operated, pawl_drain, node,
                     route_action_is(request, "resume"));
}

static void node_operate(struct request *request)
{
    REQUEST_CALL(request, on_node_located, pawl_status);
}

void route_operate_node(struct request *request)
{
    once_begin(request, ONCE_LEADER_OPTIONAL, node_operate);
}
