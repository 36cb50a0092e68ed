#include "programs/traces/settings.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "programs/traces/otlp.h"
#include "proto/base/arena.h"
#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "runtime/log.h"

enum { TIMEOUT_MS_DEFAULT = 10000, PAIRS_MAX = 128 };

#define THRESHOLD_MAX (UINT64_C(1) << 56)

struct variable {
    char name[64];
    const char *value; /* NULL: unset or empty */
};

static const char *value_of(const char *name)
{
    const char *value = getenv(name);
    const struct bytes text = text_unmarked(bytes_string(value != NULL ? value : ""));
    return text.size > 0 ? (const char *)text.data : NULL;
}

/* The variable for traces overrides the one for all signals. */
static struct variable exporter_variable(const char *suffix)
{
    struct variable variable;
    snprintf(variable.name, sizeof variable.name, "OTEL_EXPORTER_OTLP_TRACES_%s", suffix);
    if (value_of(variable.name) == NULL)
        snprintf(variable.name, sizeof variable.name, "OTEL_EXPORTER_OTLP_%s", suffix);
    variable.value = value_of(variable.name);
    return variable;
}

/* The endpoint */

static bool path_extend(CURLU *url)
{
    char *base = NULL, *path = NULL;
    if (curl_url_get(url, CURLUPART_PATH, &base, 0) != CURLUE_OK)
        return false;
    const int size = (int)strlen(base) - (base[strlen(base) - 1] == '/');
    const bool is_made = asprintf(&path, "%.*s/v1/traces", size, base) > 0;
    const bool is_set = is_made && curl_url_set(url, CURLUPART_PATH, path, 0) == CURLUE_OK;
    curl_free(base);
    if (is_made)
        free(path);
    return is_set;
}

static char *public_url_of(CURLU *url)
{
    static const CURLUPart private_parts[] = {CURLUPART_USER, CURLUPART_PASSWORD, CURLUPART_QUERY};
    CURLU *copy = curl_url_dup(url);
    char *text = NULL;
    for (size_t i = 0; i < sizeof private_parts / sizeof *private_parts; i++)
        (void)curl_url_set(copy, private_parts[i], NULL, 0);
    (void)curl_url_get(copy, CURLUPART_URL, &text, 0);
    curl_url_cleanup(copy);
    return text;
}

static enum pawl_error endpoint_read(struct otel_settings *settings, struct pawl_diag *diag)
{
    const struct variable endpoint = exporter_variable("ENDPOINT");
    const char *text = endpoint.value != NULL ? endpoint.value : "http://localhost:4318";
    settings->url = curl_url();
    if (settings->url == NULL)
        return PAWL_E_NO_MEMORY;
    if ((strncasecmp(text, "http://", 7) != 0 && strncasecmp(text, "https://", 8) != 0) ||
        curl_url_set(settings->url, CURLUPART_URL, text, 0) != CURLUE_OK)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s is not an HTTP URL; expected one such as http://collector:4318",
                         endpoint.name);
    if (strstr(endpoint.name, "TRACES") == NULL && !path_extend(settings->url))
        return PAWL_E_NO_MEMORY;
    settings->public_url = public_url_of(settings->url);
    return settings->public_url != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error path_read(const char *suffix, const char **path_out, struct pawl_diag *diag)
{
    const struct variable path = exporter_variable(suffix);
    *path_out = path.value;
    if (path.value != NULL && access(path.value, R_OK) != 0)
        return diag_fail(diag, PAWL_E_INVALID, "cannot read the file that %s names: %s", path.name,
                         strerror(errno));
    return PAWL_OK;
}

static enum pawl_error transport_read(struct otel_settings *settings, struct pawl_diag *diag)
{
    const struct variable protocol = exporter_variable("PROTOCOL");
    const struct variable compression = exporter_variable("COMPRESSION");
    const struct variable timeout = exporter_variable("TIMEOUT");
    char *end = NULL;
    if (protocol.value != NULL && strcasecmp(protocol.value, "http/protobuf") != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s is \"%s\", but only http/protobuf is supported; collectors usually "
                         "accept it on port 4318",
                         protocol.name, protocol.value);
    if (compression.value != NULL && strcasecmp(compression.value, "none") != 0) {
        settings->is_compressed = true;
        if (strcasecmp(compression.value, "gzip") != 0)
            return diag_fail(diag, PAWL_E_INVALID, "%s is \"%s\"; expected gzip or none",
                             compression.name, compression.value);
    }
    settings->timeout_ms =
        timeout.value != NULL ? strtol(timeout.value, &end, 10) : TIMEOUT_MS_DEFAULT;
    if ((end != NULL && *end != '\0') || settings->timeout_ms < 0 ||
        settings->timeout_ms > INT32_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "%s is \"%s\"; expected milliseconds, such as 10000",
                         timeout.name, timeout.value);
    TRY(path_read("CERTIFICATE", &settings->authorities, diag));
    TRY(path_read("CLIENT_CERTIFICATE", &settings->certificate, diag));
    return path_read("CLIENT_KEY", &settings->key, diag);
}

/* Lists of key=value */

struct pairs {
    struct arena arena;
    struct {
        const char *key, *value;
    } at[PAIRS_MAX];
    size_t count;
};

/* Trims and percent-decodes. Returns NULL unless the result is UTF-8 without control characters. */
static const char *part_decode(struct arena *arena, const char *begin, const char *end)
{
    while (begin < end && isspace((uint8_t)*begin))
        begin++;
    while (begin < end && isspace((uint8_t)end[-1]))
        end--;
    if (begin == end)
        return "";
    int size = 0;
    char *decoded = curl_easy_unescape(NULL, begin, (int)(end - begin), &size);
    const struct bytes text = text_unmarked(bytes_of(decoded, (size_t)size));
    bool is_valid = decoded != NULL && utf8_is_valid(text);
    for (size_t i = 0; is_valid && i < text.size; i++)
        is_valid = !iscntrl(text.data[i]);
    const char *copy = is_valid ? arena_string(arena, text) : NULL;
    curl_free(decoded);
    return copy;
}

/* A later key replaces an earlier one. */
static bool pair_set(struct pairs *pairs, const char *key, const char *value)
{
    size_t i = 0;
    while (i < pairs->count && strcmp(pairs->at[i].key, key) != 0)
        i++;
    if (i == PAIRS_MAX)
        return false;
    pairs->at[i].key = key;
    pairs->at[i].value = value;
    pairs->count += i == pairs->count;
    return true;
}

static enum pawl_error pairs_read(const char *name, struct pairs *pairs, struct pawl_diag *diag)
{
    const char *at = value_of(name);
    for (size_t number = 1; at != NULL && *at != '\0'; number++) {
        const char *end = strchrnul(at, ','), *equals = memchr(at, '=', (size_t)(end - at));
        const char *key = part_decode(&pairs->arena, at, equals != NULL ? equals : end);
        const char *value = equals != NULL ? part_decode(&pairs->arena, equals + 1, end) : NULL;
        const bool is_blank = equals == NULL && key != NULL && key[0] == '\0';
        if (!is_blank && (key == NULL || key[0] == '\0' || value == NULL))
            return diag_fail(diag, PAWL_E_INVALID,
                             "item %zu of %s is malformed; expected key=value,key=value", number,
                             name);
        if (!is_blank && !pair_set(pairs, key, value))
            return diag_fail(diag, PAWL_E_INVALID, "%s has too many items; the limit is %d", name,
                             PAIRS_MAX);
        at = end + (*end == ',');
    }
    return PAWL_OK;
}

static enum pawl_error header_add(struct otel_settings *settings, const char *name,
                                  const char *value)
{
    char *line = NULL;
    if (asprintf(&line, "%s: %s", name, value) < 0)
        return PAWL_E_NO_MEMORY;
    struct curl_slist *headers = curl_slist_append(settings->headers, line);
    free(line);
    if (headers == NULL)
        return PAWL_E_NO_MEMORY;
    settings->headers = headers;
    return PAWL_OK;
}

static bool is_header_name(const char *name)
{
    for (; *name != '\0'; name++)
        if (!isalnum((uint8_t)*name) && strchr("!#$%&*+-.^_`|~", *name) == NULL)
            return false;
    return true;
}

static enum pawl_error headers_read(struct otel_settings *settings, struct pairs *pairs,
                                    struct pawl_diag *diag)
{
    const struct variable headers = exporter_variable("HEADERS");
    TRY(pairs_read(headers.name, pairs, diag));
    for (size_t i = 0; i < pairs->count; i++) {
        if (!is_header_name(pairs->at[i].key))
            return diag_fail(diag, PAWL_E_INVALID,
                             "item %zu of %s has an invalid header name; expected name=value, "
                             "without quotes or a colon",
                             i + 1, headers.name);
        if (strncasecmp(pairs->at[i].key, "Content-", 8) != 0) /* these describe our body */
            TRY(header_add(settings, pairs->at[i].key, pairs->at[i].value));
    }
    if (settings->is_compressed)
        TRY(header_add(settings, "Content-Encoding", "gzip"));
    TRY(header_add(settings, "Expect", "")); /* no wait for 100 Continue */
    return header_add(settings, "Content-Type", "application/x-protobuf");
}

static enum pawl_error resource_read(struct otel_settings *settings, struct pairs *pairs,
                                     struct pawl_diag *diag)
{
    const char *service = value_of("OTEL_SERVICE_NAME");
    pairs->count = 0;
    (void)pair_set(pairs, "service.name", "pawl");
    TRY(pairs_read("OTEL_RESOURCE_ATTRIBUTES", pairs, diag));
    if (service != NULL && !utf8_is_valid(bytes_string(service)))
        return diag_fail(diag, PAWL_E_INVALID, "OTEL_SERVICE_NAME is not UTF-8");
    if (service != NULL)
        pairs->at[0].value = service;
    for (size_t i = 0; i < pairs->count; i++)
        otlp_resource_text(&settings->resource, bytes_string(pairs->at[i].key),
                           bytes_string(pairs->at[i].value));
    return settings->resource.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* Sampling */

static enum pawl_error sampler_read(struct otel_settings *settings, struct pawl_diag *diag)
{
    static const char prefix[] = "parentbased_";
    const char *given = value_of("OTEL_TRACES_SAMPLER");
    const char *argument = value_of("OTEL_TRACES_SAMPLER_ARG");
    const char *sampler = given != NULL ? given : "parentbased_always_on";
    char *end = NULL;
    settings->sampler.is_parent_based = strncasecmp(sampler, prefix, sizeof prefix - 1) == 0;
    if (settings->sampler.is_parent_based)
        sampler += sizeof prefix - 1;
    if (strcasecmp(sampler, "always_on") == 0)
        return PAWL_OK;
    settings->sampler.threshold = THRESHOLD_MAX;
    if (strcasecmp(sampler, "always_off") == 0)
        return PAWL_OK;
    if (strcasecmp(sampler, "traceidratio") != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "OTEL_TRACES_SAMPLER is \"%s\"; expected always_on, always_off or "
                         "traceidratio",
                         given);
    const double ratio = argument != NULL ? strtod(argument, &end) : 1;
    if ((end != NULL && *end != '\0') || !(ratio >= 0 && ratio <= 1))
        return diag_fail(diag, PAWL_E_INVALID,
                         "OTEL_TRACES_SAMPLER_ARG is \"%s\"; expected a number from 0 to 1",
                         argument);
    settings->sampler.threshold -= (uint64_t)(ratio * (double)THRESHOLD_MAX);
    return PAWL_OK;
}

/* Switches and limits. Release 0.2 started with any value of these, so a bad one only warns. */

static void value_ignore(const char *name, const char *expected)
{
    log_print("warn", "ignoring %s, which is \"%s\"; expected %s", name, value_of(name), expected);
}

static bool is_switched_off(const char *name, const char *off, const char *on)
{
    const char *value = value_of(name);
    char expected[32];
    if (value == NULL || strcasecmp(value, on) == 0)
        return false;
    if (strcasecmp(value, off) == 0)
        return true;
    snprintf(expected, sizeof expected, "%s or %s", on, off);
    value_ignore(name, expected);
    return false;
}

static size_t limit_read(const char *name, size_t otherwise)
{
    const char *value = value_of(name);
    char *end = NULL;
    if (value == NULL)
        return otherwise;
    const long limit = strtol(value, &end, 10);
    if (*end == '\0' && limit > 0)
        return (size_t)limit;
    value_ignore(name, "a positive integer");
    return otherwise;
}

enum pawl_error otel_settings_read(struct otel_settings *settings, struct pawl_diag *diag)
{
    struct pairs pairs = {0};
    *settings = (struct otel_settings){0};
    if (is_switched_off("OTEL_SDK_DISABLED", "true", "false"))
        settings->disabled_by = "OTEL_SDK_DISABLED";
    else if (is_switched_off("OTEL_TRACES_EXPORTER", "none", "otlp"))
        settings->disabled_by = "OTEL_TRACES_EXPORTER";
    if (settings->disabled_by != NULL) {
        settings->sampler.threshold = THRESHOLD_MAX;
        return PAWL_OK;
    }
    settings->batch_spans_max = limit_read("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", SIZE_MAX);
    settings->value_length_max =
        limit_read("OTEL_SPAN_ATTRIBUTE_VALUE_LENGTH_LIMIT",
                   limit_read("OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT", SIZE_MAX));
    TRY(endpoint_read(settings, diag));
    TRY(transport_read(settings, diag));
    TRY(sampler_read(settings, diag));
    enum pawl_error error = headers_read(settings, &pairs, diag);
    if (error == PAWL_OK)
        error = resource_read(settings, &pairs, diag);
    arena_done(&pairs.arena);
    return error;
}

void otel_settings_done(struct otel_settings *settings)
{
    curl_url_cleanup(settings->url);
    curl_free(settings->public_url);
    curl_slist_free_all(settings->headers);
    buffer_done(&settings->resource);
}
