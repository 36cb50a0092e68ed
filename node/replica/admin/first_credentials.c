#include "node/replica/admin/first_credentials.h"

#include "node/replica/base/partition.h"
#include "node/replica/requests/commands.h"
#include "node/replica/sessions/credentials.h"

static bool is_applied(const struct partition *partition, const struct configuration *configuration)
{
    return configuration->index > 0 && configuration->index <= partition->window.applied_index;
}

/* The last of them is the token, which proves the same as a configuration until it is deleted. */
bool first_credentials_are_pending(const struct partition *partition)
{
    const struct list *list = &partition->replica->options.first_credentials;
    const struct msg_credential *credentials = list->elements;
    return list->count > 0 && !is_applied(partition, &partition->members.latest.is) &&
           !is_applied(partition, &partition->members.before.is) &&
           credentials_find(partition, credentials[list->count - 1].key.data, true) == NULL;
}

bool first_credentials_install(struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const struct msg_credential *credentials = options->first_credentials.elements;
    const bool is_restored = !id128_is_none(partition->replica->former_clusters[0]);
    if (partition->members.latest.is.index > 0 || is_restored)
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
        if (!commands_take_now(partition, &audit, 0) || !commands_take_now(partition, &command, 0))
            return false;
    }
    return true;
}

const struct list *first_credentials_token_names(const struct partition *partition,
                                                 struct bytes key, const struct list *stored)
{
    const struct list *list = &partition->replica->options.first_credentials;
    const struct msg_credential *credentials = list->elements;
    return list->count > 0 && bytes_equal(credentials[list->count - 1].key, key)
               ? &credentials[list->count - 1].nodes
               : stored;
}
