/* The command line of `pawl sso`, for the command tables of pawl and pawl-sso. */
#ifndef PAWL_EXEC_SSO_COMMAND_H
#define PAWL_EXEC_SSO_COMMAND_H

#include "programs/common/shell/command.h"

#define SSO_ADDRESS "127.0.0.1:4784"

/* clang-format off */
#define SSO_COMMAND(function)                                                                      \
    {"sso", NULL, "[FILE] --key FILE --identity-key FILE",                                         \
     "Issue credentials for OpenID Connect identities",                                            \
     "pawl sso rules.yaml --key sso.key --identity-key identity.key", WORDS(0, 1),                 \
     .run = (function), .words_setting = "rules",                                                  \
     OPTIONS(OPT(KEY, "File with the key that the gateways have as --sso-key (required)"),         \
             OPT(IDENTITY_KEY, "File with the key from which the keys of credentials are "         \
                               "derived; gateways must not have it (required)"),                   \
             OPT(LISTEN, "Address for gateways, metrics and health checks; port 0 is any free "    \
                         "port (default: " SSO_ADDRESS ")"),                                       \
             OPT(CHECK, "Check the rules and exit, without connecting"),                           \
             OPT(SHUTDOWN_DELAY, "Time to keep serving after SIGTERM, while /readyz fails"),       \
             LOG_FORMAT_OPTION),                                                                   \
     .details = "Rules that give the members of a group their human tasks:\n"                      \
                "  issuers:\n"                                                                     \
                "    - url: https://login.example.com/realms/shop\n"                               \
                "      audience: pawl\n"                                                           \
                "      name: 'sso:${ .sub }'\n"                                                    \
                "      groups: ${ .groups }\n"                                                     \
                "      login: { redirectUrl: 'https://pawl.example.com/v1/sso/callback' }\n"       \
                "      rules:\n"                                                                   \
                "        - if: ${ any(.groups[]; . == \"finance\") }\n"                            \
                "          can: [ shop/work ]\n"                                                   \
                "\n"                                                                               \
                "The credential needs the permission issue:sso:*, and the permissions and\n"       \
                "groups that it grants. Generate each key with:\n"                                 \
                "  head -c 32 /dev/urandom | base64\n"                                             \
                "\n"                                                                               \
                "PAWL_SSO_RULES can name the file. Each option can also be set in the\n"           \
                "environment: PAWL_SSO_KEY for --key, and so on.\n"}
/* clang-format on */

#endif
