#include "node/cluster/repeated.h"

#include "proto/messages/join_token.h"

static bool has_begun_it(const struct identity *identity)
{
    return identity->member_count == 1 && identity->members[0].node == identity->node;
}

/* A cluster that this node has begun is what init asked for, and the one that the token means what
 * join did. */
static bool is_so(const struct identity *identity, const struct msg_request *request,
                  struct arena *arena)
{
    struct msg_join_at join;
    struct join_token token;
    if (request->kind == REQUEST_INIT)
        return has_begun_it(identity);
    return codec_decode(&schema_join_at, request->body, arena, &join, NULL) == PAWL_OK &&
           join_token_read(join.token, arena, &token, NULL) == PAWL_OK &&
           memcmp(token.cluster, &identity->cluster_key.open, sizeof token.cluster) == 0;
}

/* The number of voters may have been changed since; only the cluster knows it. */
static enum pawl_error check_voters(const struct identity *identity,
                                    const struct msg_request *request, struct arena *arena,
                                    struct pawl_diag *diag)
{
    const uint32_t wanted = identity->voters_wanted;
    struct msg_init init;
    if (request->kind != REQUEST_INIT ||
        codec_decode(&schema_init, request->body, arena, &init, NULL) != PAWL_OK ||
        init.voters == 0 || init.voters == wanted)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_CONFLICT,
                     "this node has already created a cluster with %u voters. Nothing was changed; "
                     "to change the number, run pawl cluster voters %u",
                     (unsigned)wanted, (unsigned)init.voters);
}

static enum pawl_error refuse_second(const struct identity *identity, struct pawl_diag *diag)
{
    char cluster[37];
    id128_format(identity->cluster, cluster);
    return diag_fail(diag, PAWL_E_WRONG_CLUSTER,
                     "this node already belongs to cluster %s. To use it in another cluster, "
                     "restart it with an empty data directory",
                     cluster);
}

enum pawl_error repeated_check(const struct identity *identity, const struct msg_request *request,
                               struct arena *arena, struct pawl_diag *diag)
{
    return is_so(identity, request, arena) ? check_voters(identity, request, arena, diag)
                                           : refuse_second(identity, diag);
}
