/* The SASL login: the `oauth` section of a mapping, and settings that are known to fail. */
#ifndef PAWL_KAFKA_LOGIN_H
#define PAWL_KAFKA_LOGIN_H

#include "programs/kafka/config/settings.h"

struct oauth {
    const char *token_file;  /* NULL: the mapping has no such section */
    const char **extensions; /* names and values */
    size_t extension_count;  /* of both */
};

/* `node` is empty if the mapping has no such section. */
MUST_USE enum pawl_error oauth_read(const struct document *document, struct bytes node,
                                    const struct settings *settings, struct oauth *oauth);
/* Reads the current token into the arena. An error never contains the token. */
MUST_USE enum pawl_error oauth_token_read(const struct oauth *oauth, struct arena *arena,
                                          const char **token_out, struct pawl_diag *diag);
/* Returns why the login may fail, or NULL. `library_version` is as from rd_kafka_version. */
const char *login_warning(const struct settings *settings, const struct oauth *oauth,
                          int library_version);

#endif
