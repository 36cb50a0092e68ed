#include "programs/kafka/config/mapping.h"

#include <ctype.h>
#include <stdio.h>

#include "programs/common/rules/template.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "workflow/rows/state.h"

static enum pawl_error topic_read(const struct document *document, struct bytes map,
                                  const char *key, const char **topic_out)
{
    const struct bytes node = value_member(map, key);
    if (node.size == 0)
        return PAWL_OK;
    TRY(document_text(document, node, key, topic_out));
    if (topic_is_valid(*topic_out))
        return PAWL_OK;
    return document_fail(document, node,
                         "invalid %s '%.100s'; use up to 249 letters, digits, '.', '_' and '-'",
                         key, *topic_out);
}

/* ---- in ---- */

static const struct rule_source records = {
    .noun = "record",
    .event_defaults =
        "{id: $record.id, source: (\"/kafka/\" + $record.topic), type: $record.topic}",
    .can_signals_wait = true};

static enum pawl_error topic_add(const struct document *document, struct bytes entry,
                                 struct in_topic *topic)
{
    unsigned order;
    topic->generation = "1";
    TRY(document_member(document, entry, "generation", &topic->generation));
    TRY(document_choice(document, entry, "order", NAMES("partition", "key"), &order));
    topic->is_ordered_by_key = order == 1;
    return PAWL_OK;
}

static enum pawl_error later_rule_check(const struct document *document, struct bytes entry,
                                        const struct in_topic *topic)
{
    if (topic->rules[topic->rule_count - 1].condition == NULL)
        return document_fail(document, entry,
                             "this rule never applies: an earlier rule for %s has no 'if'",
                             topic->name);
    for (const char *const *key = NAMES("generation", "order"); *key != NULL; key++)
        if (value_member(entry, *key).size > 0)
            return document_fail(document, node_key(entry, *key),
                                 "'%s' applies to all of %s; move it to the topic's first rule",
                                 *key, topic->name);
    return PAWL_OK;
}

static enum pawl_error format_read(const struct document *document, struct bytes entry,
                                   const char *key, bool is_key, enum record_format *format_out)
{
    unsigned index;
    if (word_is(value_map_string(entry, bytes_string(key)), "protobuf"))
        return document_fail(
            document, value_member(entry, key),
            "Protobuf is not supported; use '%s: bytes', and decode it in a worker", key);
    TRY(document_choice(
        document, entry, key,
        NAMES("auto", "json", "avro", "text", "bytes", is_key ? "hex" : NULL, "integer"), &index));
    *format_out = (enum record_format)index;
    if (*format_out == FORMAT_AVRO && value_member(document->root, "schemaRegistry").size == 0)
        return document_fail(document, value_member(entry, key),
                             "Avro needs 'schemaRegistry: { url: URL }' in the mapping");
    return PAWL_OK;
}

/* Returns false only if every use of $record selects another member, as in $record.headers. */
static bool may_read(struct bytes code, struct bytes member)
{
    const struct bytes variable = BYTES_LITERAL("$record");
    for (size_t at = 0; at < code.size; at++) {
        const struct bytes rest = bytes_of(code.data + at, code.size - at);
        if (bytes_have_prefix(rest, variable) &&
            (rest.size < variable.size + 2 || rest.data[variable.size] != '.' ||
             !isalpha(rest.data[variable.size + 1]) || bytes_have_prefix(rest, member)))
            return true;
    }
    return false;
}

/* A condition that does not name the schema must be able to skip a record without the registry. */
static bool may_read_schema(struct bytes code)
{
    return may_read(code, BYTES_LITERAL("$record.schema")) &&
           memmem(code.data, code.size, "schema", strlen("schema")) != NULL;
}

static enum pawl_error formats_read(const struct document *document, struct bytes entry,
                                    const struct expression *condition,
                                    struct rule_formats *formats)
{
    *formats = (struct rule_formats){0};
    if (condition != NULL)
        formats->tested = (struct record_parts){
            .has_key = may_read(expression_text(condition), BYTES_LITERAL("$record.key")),
            .has_schema = may_read_schema(expression_text(condition)),
            .has_event = (expression_slots_used(condition) >> VARIABLE_EVENT & 1) != 0,
            .has_data = expression_reads_input(condition)};
    TRY(document_member(document, entry, "typeField", &formats->type_field));
    TRY(format_read(document, entry, "format", false, &formats->value));
    return format_read(document, entry, "keyFormat", true, &formats->key);
}

static enum pawl_error in_read(const struct document *document, struct bytes entry,
                               struct mapping *mapping)
{
    const char *name = "";
    struct in_rule rule = {0};
    TRY(document_keys(document, entry, "a rule of 'in'",
                      NAMES("topic", "generation", "order", "format", "keyFormat", "typeField",
                            "if", "start", "signal", "event")));
    TRY(document_require(document, entry, "a rule", "topic"));
    TRY(topic_read(document, entry, "topic", &name));
    if (strcmp(name, mapping->dead_letter_topic) == 0)
        return document_fail(document, value_member(entry, "topic"),
                             "%s is the dead-letter topic; a rejected record would loop", name);
    struct in_topic *topic = mapping_topic(mapping, name);
    if (topic == NULL) {
        topic = &mapping->topics[mapping->topic_count++];
        topic->name = name;
    }
    TRY(topic->rule_count == 0 ? topic_add(document, entry, topic)
                               : later_rule_check(document, entry, topic));
    TRY(rule_read(&records, document, entry, &rule));
    if (!ARENA_RESERVE(document->arena, &topic->rules, &topic->rule_capacity,
                       topic->rule_count + 1) ||
        !ARENA_RESERVE(document->arena, &topic->formats, &topic->format_capacity,
                       topic->rule_count + 1))
        return PAWL_E_NO_MEMORY;
    TRY(formats_read(document, entry, rule.condition, &topic->formats[topic->rule_count]));
    topic->rules[topic->rule_count++] = rule;
    return PAWL_OK;
}

/* ---- out ---- */

static enum pawl_error history_type_check(const struct document *document, struct bytes node,
                                          const char *type)
{
    struct pawl_diag why;
    const char *wire;
    return names_history_type(bytes_string(type), &wire, &why) == PAWL_OK
               ? PAWL_OK
               : document_fail(document, node, "%s", why.text);
}

static enum pawl_error selection_read(const struct document *document, struct bytes entry,
                                      const char *key, struct bytes *selection_out)
{
    struct bytes node = *selection_out = value_member(entry, key);
    struct node_elements types = node_elements_of(node);
    const char *type;
    if (node.size == 0 ||
        bytes_equal(value_map_string(entry, bytes_string(key)), BYTES_LITERAL("all")))
        return PAWL_OK;
    if (types.left == 0)
        return document_fail(document, node, "'%s' must be a list of types, or the word all", key);
    while (node_element_next(&types, &node)) {
        TRY(document_text(document, node, key, &type));
        if (value_kind_of(node) != VALUE_STRING || strchr(type, '*') != NULL ||
            strcmp(type, "all") == 0)
            return document_fail(document, node, "list exact types, or write '%s: all'", key);
        if (strcmp(key, "history") == 0)
            TRY(history_type_check(document, node, type));
    }
    return PAWL_OK;
}

static enum pawl_error out_read(const struct document *document, struct bytes entry,
                                struct mapping *mapping)
{
    struct out_rule *rule = &mapping->outs[mapping->out_count++];
    TRY(document_keys(document, entry, "a rule of 'out'",
                      NAMES("topic", "emitted", "history", "definition")));
    TRY(document_require(document, entry, "a rule", "topic"));
    TRY(topic_read(document, entry, "topic", &rule->topic));
    TRY(document_member(document, entry, "definition", &rule->definition));
    TRY(selection_read(document, entry, "emitted", &rule->emitted));
    TRY(selection_read(document, entry, "history", &rule->history));
    if (rule->emitted.size + rule->history.size == 0)
        return document_fail(document, entry, "a rule needs 'emitted' or 'history'");
    if (strcmp(rule->topic, mapping->cursor_topic) == 0)
        return document_fail(document, value_member(entry, "topic"),
                             "%s is the cursor topic, which can hold nothing else", rule->topic);
    return PAWL_OK;
}

bool selection_has(struct bytes selection, struct bytes type)
{
    struct bytes node, text;
    for (struct node_elements all = node_elements_of(selection); node_element_next(&all, &node);)
        if (value_string(node, &text) && bytes_equal(text, type))
            return true;
    return value_kind_of(selection) == VALUE_STRING;
}

bool rule_has_history(const struct out_rule *rule, struct bytes type)
{
    return selection_has(rule->history, names_standard(API_HistoryEventType, type));
}

/* An older leader would reject the name of a type that it does not know, so `all` names none. */
static enum pawl_error feed_types_find(struct mapping *mapping)
{
    char types[EV_COUNT * 32] = "";
    for (unsigned kind = 1; kind < EV_COUNT; kind++) {
        const char *name = event_name((uint8_t)kind);
        const size_t size = strlen(types);
        bool is_needed = false;
        for (size_t i = 0; i < mapping->out_count; i++) {
            const struct out_rule *rule = &mapping->outs[i];
            if (value_kind_of(rule->history) == VALUE_STRING)
                return PAWL_OK;
            is_needed |= rule_has_history(rule, bytes_string(name)) ||
                         (kind == EV_EVENT_EMITTED && rule->emitted.size > 0);
        }
        if (is_needed)
            snprintf(types + size, sizeof types - size, "%s%s", size > 0 ? "," : "", name);
    }
    mapping->feed_types = arena_string(&mapping->arena, bytes_string(types));
    return mapping->feed_types != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- the file ---- */

static enum pawl_error rules_read(const struct document *document, const char *key,
                                  enum pawl_error (*read)(const struct document *, struct bytes,
                                                          struct mapping *),
                                  struct mapping *mapping)
{
    struct bytes node = value_member(document->root, key);
    if (node.size > 0 && value_kind_of(node) != VALUE_ARRAY)
        return document_fail(document, node, "'%s' must be a list of rules: - topic: ...", key);
    for (struct node_elements all = node_elements_of(node); node_element_next(&all, &node);)
        TRY(read(document, node, mapping));
    return PAWL_OK;
}

static enum pawl_error names_read(const struct document *document, struct mapping *mapping)
{
    const size_t size = NAME_BYTES_MAX + sizeof ".dead-letters";
    char *dead_letters = arena_alloc(document->arena, size);
    char *cursor = arena_alloc(document->arena, size);
    if (dead_letters == NULL || cursor == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(document_require(document, document->root, "the mapping", "name"));
    TRY(topic_read(document, document->root, "name", &mapping->name));
    if (strlen(mapping->name) > NAME_BYTES_MAX)
        return document_fail(document, value_member(document->root, "name"),
                             "'name' can have at most %d characters", NAME_BYTES_MAX);
    snprintf(dead_letters, size, "%s.dead-letters", mapping->name);
    snprintf(cursor, size, "%s.cursor", mapping->name);
    mapping->dead_letter_topic = dead_letters;
    mapping->cursor_topic = cursor;
    TRY(topic_read(document, document->root, "deadLetterTopic", &mapping->dead_letter_topic));
    TRY(topic_read(document, document->root, "cursorTopic", &mapping->cursor_topic));
    if (strcmp(mapping->dead_letter_topic, mapping->cursor_topic) == 0)
        return document_fail(document, document->root,
                             "'deadLetterTopic' and 'cursorTopic' must be different topics");
    return document_member(document, document->root, "namespace", &mapping->namespace_name);
}

enum pawl_error mapping_read(const char *path, struct mapping *mapping_out, struct pawl_diag *diag)
{
    struct mapping *mapping = mapping_out;
    struct document document;
    *mapping = (struct mapping){.arena = {.limit = HEAVY_ARENA_MAX}};
    TRY(document_read(path, &mapping->arena, &document, diag));
    const struct bytes root = document.root, asyncapi = value_member(root, "asyncapi");
    TRY(document_keys(&document, root, "the mapping",
                      NAMES("name", "namespace", "kafka", "in", "out", "asyncapi",
                            "deadLetterTopic", "cursorTopic", "oauth", "schemaRegistry")));
    TRY(names_read(&document, mapping));
    TRY(document_require(&document, root, "the mapping", "kafka"));
    TRY(settings_read(&document, value_member(root, "kafka"), &mapping->settings));
    TRY(oauth_read(&document, value_member(root, "oauth"), &mapping->settings, &mapping->oauth));
    TRY(registry_options_read(&document, value_member(root, "schemaRegistry"), &mapping->registry));
    mapping->topics =
        arena_array(&mapping->arena, node_elements_of(value_member(root, "in")).left + 1,
                    sizeof *mapping->topics);
    mapping->outs =
        arena_array(&mapping->arena, node_elements_of(value_member(root, "out")).left + 1,
                    sizeof *mapping->outs);
    if (mapping->topics == NULL || mapping->outs == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(rules_read(&document, "in", in_read, mapping));
    TRY(rules_read(&document, "out", out_read, mapping));
    if (asyncapi.size > 0)
        TRY(asyncapi_read(&document, asyncapi, &mapping->asyncapi));
    if (mapping->topic_count + mapping->out_count + mapping->asyncapi.count == 0)
        return document_fail(&document, root, "the mapping needs 'in', 'out' or 'asyncapi'");
    return feed_types_find(mapping);
}

struct in_topic *mapping_topic(const struct mapping *mapping, const char *name)
{
    for (size_t i = 0; i < mapping->topic_count; i++)
        if (strcmp(mapping->topics[i].name, name) == 0)
            return &mapping->topics[i];
    return NULL;
}
