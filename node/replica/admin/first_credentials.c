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
        struct command command = {.kind = CMD_CREDENTIAL, .credential = credentials[i]};
        options->entropy.fill(options->entropy.self, &command.request, sizeof command.request);
        if (!commands_take_now(partition, &command))
            return false;
    }
    return true;
}
