#include "client/gateway/settings.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/exec/gateway_command.h"
#include "client/gateway/base/fields.h"
#include "client/shell/session.h"
#include "client/shell/sibling.h"

static enum pawl_error variable_take(struct arguments *arguments, enum option option,
                                     struct pawl_diag *diag)
{
    const struct option_row *row = &option_rows[option];
    struct pawl_diag why = {0};
    char name[64];
    snprintf(name, sizeof name, "PAWL_GATEWAY_%s", row->name);
    for (char *at = name; *at != '\0'; at++)
        *at = *at == '-' ? '_' : (char)toupper(*at);
    const char *value = getenv(name);
    if (arguments->values[option] != NULL || value == NULL || value[0] == '\0')
        return PAWL_OK;
    if (row->kind == KIND_FLAG) {
        if (!list_has("true,false,1,0", bytes_string(value)))
            return diag_fail(diag, PAWL_E_INVALID, "%s must be true or false", name);
        value = list_has("true,1", bytes_string(value)) ? "" : NULL;
    } else if (option_value_check(row, value, &why) != PAWL_OK) {
        return diag_fail(diag, PAWL_E_INVALID, "%s: %s", name, why.text);
    }
    arguments->values[option] = value;
    return PAWL_OK;
}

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
    return diag_fail(diag, PAWL_E_INVALID, "--%s must be a rate such as 100/s, 5/m or 20/h",
                     option_rows[option].name);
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
             memchr(host.data, '*', host.size) != NULL))
            return diag_fail(diag, PAWL_E_INVALID,
                             "\"%.*s\" is not an origin; write it without a path or a wildcard, "
                             "as in https://app.example.com",
                             SHOWN(origin));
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
        return diag_fail(diag, PAWL_E_INVALID, "--console: cannot read %s", folder);
    return PAWL_OK;
}

enum pawl_error config_read(struct arguments *arguments, struct config *config_out,
                            struct pawl_diag *diag)
{
    for (const struct command_option *at = arguments->command->options; at->help != NULL; at++)
        TRY(variable_take(arguments, at->option, diag));
    TRY(variable_take(arguments, OPTION_TIMEOUT, diag));
    TRY(options_refuse(arguments, (const enum option[]){OPTION_NAMESPACE, OPTION_COUNT}, "gateway",
                       diag));
    const char *const *values = arguments->values;
    const uint64_t session_ms = option_duration_ms(arguments, OPTION_SESSION_TTL);
    struct config *config = config_out;
    *config = (struct config){
        .listen = values[OPTION_LISTEN] != NULL ? values[OPTION_LISTEN] : GATEWAY_ADDRESS,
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
        .access_log = (enum access_log)option_choice(arguments, OPTION_ACCESS_LOG),
        .logs_json = option_choice(arguments, OPTION_LOG_FORMAT) == 1};
    if ((config->tls_certificate == NULL) != (config->tls_key == NULL) ||
        (config->tls_client_ca != NULL && config->tls_key == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "TLS needs both --tls-cert and --tls-key");
    TRY(rate_read(arguments, OPTION_RATE, "50000/s", &config->request_rate, diag));
    TRY(rate_read(arguments, OPTION_AUTH_FAILURE_RATE, "300/m", &config->failure_rate, diag));
    TRY(origins_check(config->cors_origins, diag));
    TRY(console_find(values[OPTION_CONSOLE], &config->console, diag));
    return cluster_read(arguments, config, diag);
}
