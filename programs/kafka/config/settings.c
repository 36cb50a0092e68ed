#include "programs/kafka/config/settings.h"

#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/resources/secret_source.h"

/* The delivery guarantees depend on these. */
static const char *const reserved[] = {"group.id",
                                       "enable.auto.commit",
                                       "auto.commit.enable",
                                       "enable.idempotence",
                                       "enable.auto.offset.store",
                                       "enable.partition.eof",
                                       "transactional.id",
                                       "delivery.report.only.error",
                                       "acks",
                                       "request.required.acks"};

static bool is_secret(const char *name)
{
    static const char *const parts[] = {"password", "secret", "key.pem", "jaas", "bearer.config"};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (strcasestr(name, parts[i]) != NULL)
            return true;
    return false;
}

static enum pawl_error value_read(const struct document *document, struct bytes node,
                                  struct setting *setting)
{
    struct secret_source source;
    struct bytes text;
    bool truth;
    if (value_kind_of(node) == VALUE_MAP &&
        (!setting->is_secret ||
         value_member(node, "file").size + value_member(node, "env").size > 0))
        return secret_source_parse(document, node, setting->name, &source, &setting->value);
    if (value_string(node, &text)) {
        if (bytes_have_prefix(text, BYTES_LITERAL("${")))
            return document_fail(document, node, "to read %s from a variable, write { env: NAME }",
                                 setting->name);
        setting->value = arena_string(document->arena, text);
        return setting->value != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    }
    if (setting->is_secret) /* YAML reads 007 as 7 */
        return document_fail(document, node,
                             "%s must be a quoted string, { file: PATH } or { env: NAME }",
                             setting->name);
    if (value_kind_of(node) == VALUE_ARRAY)
        return document_fail(document, node, "%s must be one string; separate items with commas",
                             setting->name);
    if (!value_boolean(node, &truth))
        return document_text(document, node, setting->name, &setting->value);
    setting->value = truth ? "true" : "false";
    return PAWL_OK;
}

/* librdkafka lists its properties only as a table, with the name at the start of each line. */
static enum pawl_error unknown_fail(const struct document *document, const struct node_pair *pair)
{
    struct suggestion suggestion;
    char *table = NULL, *rest;
    size_t size;
    FILE *file = open_memstream(&table, &size);
    if (file == NULL)
        return PAWL_E_NO_MEMORY;
    rd_kafka_conf_properties_show(file);
    (void)fclose(file);
    suggestion_begin(&suggestion);
    for (char *line = strtok_r(table, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
        suggestion_offer(&suggestion, pair->key, bytes_of(line, strcspn(line, " ")));
    free(table);
    /* What follows "=" or a space may be a secret that was pasted from a properties file. */
    const char *name = arena_string(document->arena, pair->key);
    if (name == NULL)
        return PAWL_E_NO_MEMORY;
    return document_fail(document, pair->key_node, "librdkafka %s has no property '%.*s'%s",
                         rd_kafka_version_str(), (int)strcspn(name, "=: "), name, suggestion.text);
}

static enum pawl_error setting_read(const struct document *document, const struct node_pair *pair,
                                    rd_kafka_conf_t *trial, struct setting *setting)
{
    char problem[256];
    TRY(document_text(document, pair->key_node, "kafka", &setting->name));
    setting->is_secret = is_secret(setting->name);
    for (size_t i = 0; i < sizeof reserved / sizeof *reserved; i++)
        if (strcmp(setting->name, reserved[i]) == 0)
            return document_fail(
                document, pair->key_node, "pawl kafka sets %s itself; %s", setting->name,
                i == 0 ? "the consumer group is the mapping's 'name'" : "remove this line");
    if (strpbrk(setting->name, "=: ") != NULL)
        return unknown_fail(document, pair);
    TRY(value_read(document, pair->value, setting));
    const rd_kafka_conf_res_t result =
        rd_kafka_conf_set(trial, setting->name, setting->value, problem, sizeof problem);
    if (result == RD_KAFKA_CONF_UNKNOWN)
        return unknown_fail(document, pair);
    if (result == RD_KAFKA_CONF_OK)
        return PAWL_OK;
    if (strstr(setting->name, "oauthbearer") && strstr(problem, "not supported in this build"))
        return document_fail(document, pair->key_node,
                             "this build of librdkafka %s cannot fetch tokens; use 'oauth: { "
                             "tokenFile: PATH }', or Debian 13 or pawl's image",
                             rd_kafka_version_str());
    const bool is_hidden = setting->is_secret || value_kind_of(pair->value) == VALUE_MAP;
    if (is_hidden && strstr(problem, setting->value) != NULL)
        return document_fail(document, pair->value, "invalid value for %s", setting->name);
    return document_fail(document, pair->value, "%s", problem);
}

enum pawl_error settings_read(const struct document *document, struct bytes node,
                              struct settings *settings_out)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    enum pawl_error error = PAWL_OK;
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(document, node,
                             "'kafka' must be a map, such as { bootstrap.servers: HOST:9092 }");
    struct settings settings = {arena_array(document->arena, pairs.left + 1, sizeof *settings.at),
                                0};
    if (settings.at == NULL)
        return PAWL_E_NO_MEMORY;
    rd_kafka_conf_t *trial = rd_kafka_conf_new();
    while (error == PAWL_OK && node_pair_next(&pairs, &pair))
        error = setting_read(document, &pair, trial, &settings.at[settings.count++]);
    rd_kafka_conf_destroy(trial);
    TRY(error);
    *settings_out = settings;
    return value_member(node, "metadata.broker.list").size > 0
               ? PAWL_OK
               : document_require(document, node, "'kafka'", "bootstrap.servers");
}

static size_t secret_size_at(const struct settings *settings, const char *text)
{
    size_t longest = 0;
    for (size_t i = 0; i < settings->count; i++) {
        const size_t size = settings->at[i].is_secret ? strlen(settings->at[i].value) : 0;
        if (size > longest && strncmp(text, settings->at[i].value, size) == 0)
            longest = size;
    }
    return longest;
}

void settings_mask(const struct settings *settings, const char *text, struct buffer *out)
{
    while (*text != '\0') {
        const size_t size = secret_size_at(settings, text);
        buffer_append(out, size > 0 ? "***" : text, size > 0 ? 3 : 1);
        text += size > 0 ? size : 1;
    }
    buffer_append(out, "", 1);
}
