#include "programs/kafka/config/login.h"

#include <ctype.h>
#include <strings.h>

#include "programs/common/resources/secret_source.h"

enum { SCRAM_FIXED_VERSION = 0x02060100 }; /* earlier versions send the client's nonce twice */

static bool setting_starts(const struct settings *settings, const char *name, const char *prefix)
{
    for (size_t i = 0; i < settings->count; i++)
        if (strcmp(settings->at[i].name, name) == 0)
            return strncasecmp(settings->at[i].value, prefix, strlen(prefix)) == 0;
    return false;
}

static bool uses_mechanism(const struct settings *settings, const char *prefix)
{
    return setting_starts(settings, "security.protocol", "sasl_") &&
           (setting_starts(settings, "sasl.mechanism", prefix) ||
            setting_starts(settings, "sasl.mechanisms", prefix));
}

static bool library_gets_tokens(const struct settings *settings)
{
    return setting_starts(settings, "sasl.oauthbearer.method", "oidc") ||
           setting_starts(settings, "enable.sasl.oauthbearer.unsecure.jwt", "t");
}

static bool consists_of(const char *text, int (*is_allowed)(int))
{
    while (is_allowed((unsigned char)*text))
        text++;
    return *text == '\0';
}

enum pawl_error oauth_token_read(const struct oauth *oauth, struct arena *arena,
                                 const char **token_out, struct pawl_diag *diag)
{
    const char *text;
    TRY(secret_source_read(&(struct secret_source){.path = oauth->token_file}, arena, &text, diag));
    while (isspace((unsigned char)*text))
        text++;
    const size_t size = strcspn(text, " \t\r\n\"");
    if ((*token_out = arena_string(arena, bytes_of(text, size))) == NULL)
        return PAWL_E_NO_MEMORY;
    if (size > 0 && consists_of(*token_out, isgraph) && consists_of(text + size, isspace))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "the file %s must contain only the token, without 'Bearer', quotes or JSON",
                     oauth->token_file);
}

static enum pawl_error extensions_read(const struct document *document, struct bytes node,
                                       struct oauth *oauth)
{
    if (node.size == 0)
        return PAWL_OK;
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(document, node, "'extensions' must be a map of names to values");
    struct node_pairs pairs = node_pairs_of(node);
    oauth->extensions = arena_array(document->arena, 2 * pairs.left + 1, sizeof *oauth->extensions);
    if (oauth->extensions == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct node_pair pair; node_pair_next(&pairs, &pair); oauth->extension_count += 2) {
        const char **texts = &oauth->extensions[oauth->extension_count];
        TRY(document_text(document, pair.key_node, "extensions", &texts[0]));
        TRY(document_text(document, pair.value, texts[0], &texts[1]));
        if (!consists_of(texts[0], isalpha) || strcmp(texts[0], "auth") == 0 ||
            !consists_of(texts[1], isprint))
            return document_fail(document, pair.key_node,
                                 "an extension needs a name of letters other than 'auth', and an "
                                 "ASCII value");
    }
    return PAWL_OK;
}

enum pawl_error oauth_read(const struct document *document, struct bytes node,
                           const struct settings *settings, struct oauth *oauth)
{
    struct pawl_diag diag = {0};
    const char *token;
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_keys(document, node, "'oauth'", NAMES("tokenFile", "extensions")));
    TRY(document_require(document, node, "'oauth'", "tokenFile"));
    if (!uses_mechanism(settings, "OAUTHBEARER"))
        return document_fail(document, node,
                             "'oauth' needs 'sasl.mechanism: OAUTHBEARER', and SASL_SSL or "
                             "SASL_PLAINTEXT as 'security.protocol'");
    if (library_gets_tokens(settings))
        return document_fail(document, node,
                             "both 'kafka' and 'oauth' have a source of tokens; remove one");
    TRY(document_member(document, node, "tokenFile", &oauth->token_file));
    if ((oauth->token_file = document_path(document, oauth->token_file)) == NULL)
        return PAWL_E_NO_MEMORY;
    if (oauth_token_read(oauth, document->arena, &token, &diag) != PAWL_OK)
        return document_fail(document, value_member(node, "tokenFile"), "%s", diag.text);
    return extensions_read(document, value_member(node, "extensions"), oauth);
}

const char *login_warning(const struct settings *settings, const struct oauth *oauth,
                          int library_version)
{
    if (uses_mechanism(settings, "SCRAM-") && library_version < SCRAM_FIXED_VERSION)
        return "Kafka 4 rejects the SCRAM login of this version even with the right password; use "
               "librdkafka 2.6.1 or later, as in Debian 13 and pawl's image";
    if (uses_mechanism(settings, "OAUTHBEARER") && oauth->token_file == NULL &&
        !library_gets_tokens(settings))
        return "OAUTHBEARER has no source of tokens; add 'oauth: { tokenFile: PATH }' to the "
               "mapping, or set sasl.oauthbearer.method to oidc";
    return NULL;
}
