#include "programs/gateway/callers/sso.h"

#include "programs/common/shell/sso_protocol.h"
#include "programs/gateway/base/members.h"
#include "proto/value/counted.h"

enum { THREADS_MAX = 16, WAITING_MAX = 2048, SUSPECT_WAITING_MAX = 256 };

void sso_init(struct sso *sso, struct callers *callers, struct log *log)
{
    const struct config *config = callers->config;
    const struct query_queue queue = {.loop = callers->loop,
                                      .address = config->sso_address,
                                      .key = &config->sso_key,
                                      .timeout_ms = config->request_timeout_ms,
                                      .threads_max = THREADS_MAX};
    *sso = (struct sso){.callers = callers, .log = log, .logins = queue, .tokens = queue};
}

struct query *sso_ask(struct sso *sso, const char *operation, const char *const *members,
                      const char *address, query_answered answered, void *user)
{
    struct query_queue *queue = strcmp(operation, SSO_EXCHANGE) == 0 ? &sso->tokens : &sso->logins;
    struct buffer content = {0};
    if (queue->waiting_count >=
        (callers_is_suspect(sso->callers, address) ? SUSPECT_WAITING_MAX : WAITING_MAX))
        return NULL;

    const struct counted map = counted_map(&content);
    pack_pair_string(&content, "cluster", channel_cluster_key(sso->callers->config->cluster));
    pack_pair_string(&content, "operation", bytes_string(operation));
    for (size_t i = 0; members[i] != NULL; i += 2)
        pack_pair_string(&content, members[i], bytes_string(members[i + 1]));
    counted_close(map);
    return query_start(queue, &content, answered, user);
}

enum pawl_error sso_error_publish(struct sso *sso, enum pawl_error error, const char **detail)
{
    if (error == PAWL_OK || error == PAWL_E_UNAUTHENTICATED || error == PAWL_E_FORBIDDEN ||
        error == PAWL_E_NOT_FOUND)
        return error;
    log_message(sso->log, "error", "single sign-on failed: %s", *detail);
    *detail = "single sign-on is unavailable, and the gateway's log has the cause; retry later";
    return PAWL_E_NOT_READY;
}

bool sso_credential_take(struct sso *sso, struct bytes reply, struct sso_credential *credential_out)
{
    const struct bytes secret = value_map_binary(reply, BYTES_LITERAL("secret"));
    const struct bytes identity = value_map_binary(reply, BYTES_LITERAL("identity"));
    int64_t life_ms;
    if (secret.size != KEY_BYTES || !value_integer(value_member(reply, "lifeMs"), &life_ms) ||
        life_ms <= 0)
        return false;
    memcpy(credential_out->secret, secret.data, KEY_BYTES);
    memcpy(credential_out->identity, (identity.size == KEY_BYTES ? identity : secret).data,
           KEY_BYTES);
    credential_out->life_ms = (uint64_t)life_ms;
    callers_renew(sso->callers, secret.data, value_map_string(reply, BYTES_LITERAL("name")));
    return true;
}
