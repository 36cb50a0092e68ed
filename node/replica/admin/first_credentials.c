#include "node/replica/admin/first_credentials.h"

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/credentials.h"

/* A restored cluster has the credentials of its backup. */
bool first_credentials_are_pending(const struct partition *partition)
{
    const struct replica *replica = partition->replica;
    return replica->options.first_credentials.count > 0 &&
           partition->members.latest.is.index == 0 && id128_is_none(replica->former_clusters[0]);
}

bool first_credentials_install(struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const struct msg_credential *credentials = options->first_credentials.elements;
    if (!first_credentials_are_pending(partition))
        return true;
    for (size_t i = 0; i < options->first_credentials.count; i++) {
        if (credentials_find(partition, credentials[i].key.data, false) != NULL)
            continue;
        const bool is_token = credentials[i].kind == CREDENTIAL_TOKEN;
        const struct command audit = {
            .kind = CMD_ACT,
            .act = {.by = BYTES_LITERAL("pawl cluster prepare"),
                    .act = bytes_string(is_token ? "token-created" : "credential-created"),
                    .detail = credentials[i].name}};
        struct command command = {.kind = CMD_CREDENTIAL, .credential = credentials[i]};
        options->entropy.fill(options->entropy.self, &command.request, sizeof command.request);
        if (!commands_take_now(partition, &audit) || !commands_take_now(partition, &command))
            return false;
    }
    return true;
}
