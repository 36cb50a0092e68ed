#include "programs/gateway/settings.h"

#include <stdio.h>
#include <unistd.h>

#include "programs/common/exec/gateway_command.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/sibling.h"
#include "programs/gateway/base/fields.h"
#include "proto/messages/address.h"
#include "runtime/mistake.h"

static enum pawl_error cluster_read(const struct arguments *arguments, struct config *config,
                                    struct pawl_diag *diag)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(arguments, path, &options, diag));
    config->nodes = options.nodes;
    return pawl_connection_public(options.connection, config->cluster, sizeof config->cluster,
                                  diag);
}

static enum pawl_error rate_read(const struct arguments *arguments, enum option option,
                                 const char *otherwise, struct rate *rate_out,
                                 struct pawl_diag *diag)
{
    const char *text = arguments->values[option] != NULL ? arguments->values[option] : otherwise;
    if (rate_parse(text, rate_out) && rate_out->period_s <= 24 * 3600)
        return PAWL_OK;
    return mistake_in_option(option_rows[option].name,
                             diag_fail(diag, PAWL_E_INVALID,
                                       "--%s must be a rate such as 100/s, 5/m or 20/h",
                                       option_rows[option].name));
}

static uint32_t number_read(const struct arguments *arguments, enum option option,
                            uint32_t otherwise)
{
    enum { NUMBER_MAX = 1 << 30 }; /* as milliseconds, twelve days */
    const uint32_t number = option_number(arguments, option);
    return number == 0 ? otherwise : number < NUMBER_MAX ? number : NUMBER_MAX;
}

static enum pawl_error origins_check(const char *origins, struct pawl_diag *diag)
{
    for (struct bytes rest = bytes_string(origins); rest.data != NULL;) {
        const struct bytes origin = text_trim(text_split(&rest, ','));
        struct bytes host = origin;
        const struct bytes scheme = text_split(&host, '/');
        const bool has_scheme =
            list_has("http:,https:", scheme) && text_split(&host, '/').size == 0;
        if (!text_is(origin, "*") &&
            (!has_scheme || host.size == 0 || memchr(host.data, '/', host.size) != NULL ||
             memchr(host.data, '*', host.size) != NULL)) {
            mistake_in_element("cors-origins", origin);
            return diag_fail(diag, PAWL_E_INVALID,
                             "\"%.*s\" is not an origin; write it without a path or a wildcard, "
                             "as in https://app.example.com",
                             SHOWN(origin));
        }
    }
    return PAWL_OK;
}

/* The build tree has a link in the place of the installed folder. */
static enum pawl_error console_find(const char *given, const char **folder_out,
                                    struct pawl_diag *diag)
{
    static char installed[SIBLING_PATH_BYTES + 32];
    char folder[SIBLING_PATH_BYTES];
    sibling_find(".", folder);
    snprintf(installed, sizeof installed, "%s/../share/pawl/console", folder);
    *folder_out = given != NULL ? given : installed;
    snprintf(folder, sizeof folder, "%s/index.html", given != NULL ? given : "");
    if (given != NULL && access(folder, R_OK) != 0)
        return mistake_in_option(
            "console", diag_fail(diag, PAWL_E_INVALID, "--console: cannot read %s", folder));
    return PAWL_OK;
}

static enum pawl_error stats_read(const struct arguments *arguments, struct config *config,
                                  struct pawl_diag *diag)
{
    const char *address = arguments->values[OPTION_STATS];
    const char *key = arguments->values[OPTION_STATS_KEY];
    if ((address == NULL) != (key == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "statistics need both --stats and --stats-key");
    if (address != NULL && !address_is_sound(bytes_string(address)))
        return diag_fail(diag, PAWL_E_INVALID, "--stats must be HOST:PORT, such as 127.0.0.1:4781");
    config->stats_address = address;
    config->stats_key = (struct channel_key){.service = &channel_statistics, .path = key};
    return key != NULL ? channel_key_read(&config->stats_key, diag) : PAWL_OK;
}

static enum pawl_error sso_read(const struct arguments *arguments, struct config *config,
                                struct pawl_diag *diag)
{
    const char *address = arguments->values[OPTION_SSO], *key = arguments->values[OPTION_SSO_KEY];
    if ((address == NULL) != (key == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "single sign-on needs both --sso and --sso-key");
    if (address != NULL && !address_is_sound(bytes_string(address)))
        return diag_fail(diag, PAWL_E_INVALID, "--sso must be HOST:PORT, such as 127.0.0.1:4784");
    config->sso_address = address;
    config->sso_key = (struct channel_key){.service = &channel_sso, .path = key};
    return key != NULL ? channel_key_read(&config->sso_key, diag) : PAWL_OK;
}

enum pawl_error config_read(struct arguments *arguments, struct config *config_out,
                            struct pawl_diag *diag)
{
    TRY(service_begin(arguments, "PAWL_GATEWAY", diag));
    TRY(options_refuse(arguments, (const enum option[]){OPTION_NAMESPACE, OPTION_COUNT}, "gateway",
                       diag));
    const char *const *values = arguments->values;
    const uint64_t session_ms = option_duration_ms(arguments, OPTION_SESSION_TTL);
    struct config *config = config_out;
    *config = (struct config){
        .listen = values[OPTION_LISTEN] != NULL ? values[OPTION_LISTEN] : GATEWAY_ADDRESS,
        .monitor = values[OPTION_MONITOR],
        .tls_certificate = values[OPTION_TLS_CERT],
        .tls_key = values[OPTION_TLS_KEY],
        .tls_client_ca = values[OPTION_TLS_CLIENT_CA],
        .allows_plain_http = values[OPTION_ALLOW_PLAIN_HTTP] != NULL,
        .cors_origins = values[OPTION_CORS_ORIGINS],
        .hosts = values[OPTION_HOSTS],
        .proxy_count = number_read(arguments, OPTION_PROXIES, 0),
        .connections_max = number_read(arguments, OPTION_MAX_CONNECTIONS, 16384),
        .request_timeout_ms = number_read(arguments, OPTION_TIMEOUT, 30 * 1000),
        .read_timeout_ms = number_read(arguments, OPTION_READ_TIMEOUT, 30 * 1000),
        .idle_timeout_ms = number_read(arguments, OPTION_IDLE_TIMEOUT, 120 * 1000),
        .shutdown_delay_ms = number_read(arguments, OPTION_SHUTDOWN_DELAY, 0),
        .grace_ms = number_read(arguments, OPTION_GRACE, 25 * 1000),
        .cookie_key = values[OPTION_COOKIE_KEY],
        .session_ms = session_ms != 0 ? session_ms : 12 * 3600 * 1000,
        .access_log = (enum access_log)option_choice(arguments, OPTION_ACCESS_LOG)};
    if ((config->tls_certificate == NULL) != (config->tls_key == NULL) ||
        (config->tls_client_ca != NULL && config->tls_key == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "TLS needs both --tls-cert and --tls-key");
    TRY(rate_read(arguments, OPTION_RATE, "50000/s", &config->request_rate, diag));
    TRY(rate_read(arguments, OPTION_AUTH_FAILURE_RATE, "300/m", &config->failure_rate, diag));
    TRY(origins_check(config->cors_origins, diag));
    TRY(console_find(values[OPTION_CONSOLE], &config->console, diag));
    TRY(stats_read(arguments, config, diag));
    TRY(sso_read(arguments, config, diag));
    return cluster_read(arguments, config, diag);
}
