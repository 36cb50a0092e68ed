#include "runtime/variables.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "proto/base/suggestion.h"
#include "runtime/log.h"

static void name_write(const char *prefix, const char *setting, char name[VARIABLE_NAME_BYTES])
{
    snprintf(name, VARIABLE_NAME_BYTES, "%s_%s", prefix, setting);
    for (char *at = name; *at != '\0'; at++)
        *at = *at == '-' ? '_' : (char)toupper(*at);
}

const char *variable_get(const char *prefix, const char *setting,
                         char name_out[VARIABLE_NAME_BYTES])
{
    name_write(prefix, setting, name_out);
    const char *value = getenv(name_out);
    if ((value == NULL || value[0] == '\0') && strcmp(setting, "log-format") == 0) {
        name_write("PAWL", setting, name_out);
        value = getenv(name_out);
    }
    return value != NULL && value[0] != '\0' ? value : NULL;
}

enum pawl_error variable_flag(const char *name, const char *value, bool *is_on_out,
                              struct pawl_diag *diag)
{
    *is_on_out = strcasecmp(value, "true") == 0 || strcmp(value, "1") == 0;
    if (*is_on_out || strcasecmp(value, "false") == 0 || strcmp(value, "0") == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "%s must be true or false", name);
}

/* Copies the name of a NAME=VALUE pair if it has the prefix and fits. */
static bool name_copy(const char *pair, const char *prefix, char name_out[VARIABLE_NAME_BYTES])
{
    const size_t size = strcspn(pair, "="), prefix_size = strlen(prefix);
    if (strncmp(pair, prefix, prefix_size) != 0 || pair[prefix_size] != '_' || pair[size] != '=' ||
        size >= VARIABLE_NAME_BYTES)
        return false;
    memcpy(name_out, pair, size);
    name_out[size] = '\0';
    return true;
}

/* A service NAME has NAME_SERVICE_HOST, NAME_SERVICE_PORT..., NAME_PORT=tcp://... and
 * NAME_PORT_4780_TCP.... */
static bool is_service_link(const char *pair, const char *name)
{
    const char *port = strstr(name, "_PORT_");
    return strstr(name, "_SERVICE_HOST") != NULL || strstr(name, "_SERVICE_PORT") != NULL ||
           strstr(pair, "_PORT=tcp://") != NULL || (port != NULL && isdigit(port[6]));
}

static void unknown_warn(const char *name, const char *prefix, const char *const *settings)
{
    const size_t skipped = strlen(prefix) + 1;
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (; *settings != NULL; settings++) {
        char known[VARIABLE_NAME_BYTES];
        name_write(prefix, *settings, known);
        if (strcmp(known, name) == 0)
            return;
        suggestion_offer(&suggestion, bytes_string(name + skipped), bytes_string(known + skipped));
    }
    log_print("warn", "%s is not a setting and has no effect%s", name, suggestion.text);
}

void variables_warn_unknown(const char *prefix, const char *const *settings)
{
    char name[VARIABLE_NAME_BYTES];
    for (char **pair = environ; *pair != NULL; pair++)
        if (name_copy(*pair, prefix, name) && !is_service_link(*pair, name))
            unknown_warn(name, prefix, settings);
}

void variables_remove(const char *prefix)
{
    char name[VARIABLE_NAME_BYTES];
    for (size_t i = 0; environ[i] != NULL;)
        if (!name_copy(environ[i], prefix, name) || unsetenv(name) != 0)
            i++;
}
