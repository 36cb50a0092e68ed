#include "programs/kafka/config/asyncapi.h"

#include "proto/base/array.h"

enum { REFERENCES_MAX = 32 };

struct reading {
    struct document document;
    struct bytes endpoint;
    struct asyncapi *asyncapi;
};

/* Follows a JSON pointer (RFC 6901) through maps, and overwrites the pointer. */
static struct bytes pointer_follow(struct bytes node, char *pointer)
{
    while (*pointer == '/') {
        char *token = ++pointer;
        size_t size = 0;
        for (; *pointer != '\0' && *pointer != '/'; pointer++) {
            const bool is_escape = pointer[0] == '~' && pointer[1] != '\0';
            token[size++] = (char)(!is_escape ? *pointer : *++pointer == '1' ? '/' : '~');
        }
        node = value_map_part(node, bytes_of(token, size));
    }
    return *pointer == '\0' ? node : bytes_of(NULL, 0);
}

static enum pawl_error reference_resolve(const struct document *document, struct bytes *node)
{
    for (int count = 0; value_member(*node, "$ref").size > 0; count++) {
        const struct bytes origin = *node, text = value_map_string(*node, BYTES_LITERAL("$ref"));
        char *reference = arena_string(document->arena, text);
        if (reference == NULL)
            return PAWL_E_NO_MEMORY;
        if (reference[0] != '#')
            return document_fail(document, origin,
                                 "the $ref '%.*s' names another file; bundle the document",
                                 TEXT_OF(text));
        *node = pointer_follow(document->root, reference + 1);
        if (node->size == 0 || count == REFERENCES_MAX)
            return document_fail(document, origin, "cannot resolve the $ref '%.*s'", TEXT_OF(text));
    }
    return PAWL_OK;
}

static enum pawl_error target_add(const struct reading *reading, bool is_operation,
                                  struct bytes name, struct bytes channel, struct bytes address)
{
    const struct document *document = &reading->document;
    struct asyncapi *asyncapi = reading->asyncapi;
    struct bytes bindings = value_member(channel, "bindings");
    TRY(reference_resolve(document, &bindings));
    (void)value_string(value_member(value_member(bindings, "kafka"), "topic"), &address);
    const char *topic = arena_string(document->arena, address);
    if (topic == NULL ||
        !ARENA_RESERVE(document->arena, &asyncapi->at, &asyncapi->capacity, asyncapi->count + 1))
        return PAWL_E_NO_MEMORY;
    asyncapi->at[asyncapi->count++] = (struct asyncapi_target){
        reading->endpoint, is_operation, name, topic_is_valid(topic) ? topic : NULL};
    return PAWL_OK;
}

/* In version 2, a channel's name is its address, and the channel contains its operations. */
static enum pawl_error version_2_read(const struct reading *reading, struct node_pair channel)
{
    static const char *const verbs[] = {"publish", "subscribe"};
    TRY(target_add(reading, false, channel.key, channel.value, channel.key));
    for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++) {
        struct bytes id;
        if (value_string(value_member(value_member(channel.value, verbs[i]), "operationId"), &id))
            TRY(target_add(reading, true, id, channel.value, channel.key));
    }
    return PAWL_OK;
}

static enum pawl_error version_3_add(const struct reading *reading, bool is_operation,
                                     struct bytes name, struct bytes channel)
{
    TRY(reference_resolve(&reading->document, &channel));
    return target_add(reading, is_operation, name, channel,
                      value_map_string(channel, BYTES_LITERAL("address")));
}

static enum pawl_error targets_read(const struct reading *reading)
{
    const struct document *document = &reading->document;
    const struct bytes version = value_map_string(document->root, BYTES_LITERAL("asyncapi"));
    const bool is_version_2 = bytes_have_prefix(version, BYTES_LITERAL("2."));
    const size_t count_before = reading->asyncapi->count;
    struct node_pairs channels = node_pairs_of(value_member(document->root, "channels"));
    struct node_pairs operations = node_pairs_of(value_member(document->root, "operations"));
    struct node_pair pair;
    if (!is_version_2 && !bytes_have_prefix(version, BYTES_LITERAL("3.")))
        return document_fail(document, document->root,
                             "expected an AsyncAPI document with a version such as 2.6.0 or 3.0.0");
    while (node_pair_next(&channels, &pair)) {
        TRY(reference_resolve(document, &pair.value));
        TRY(is_version_2 ? version_2_read(reading, pair)
                         : version_3_add(reading, false, pair.key, pair.value));
    }
    while (!is_version_2 && node_pair_next(&operations, &pair)) {
        TRY(reference_resolve(document, &pair.value));
        TRY(version_3_add(reading, true, pair.key, value_member(pair.value, "channel")));
    }
    if (reading->asyncapi->count == count_before)
        return document_fail(document, document->root, "the document has no channels");
    return PAWL_OK;
}

enum pawl_error asyncapi_read(const struct document *mapping, struct bytes node,
                              struct asyncapi *asyncapi_out)
{
    struct node_pairs pairs = node_pairs_of(node);
    struct node_pair pair;
    if (pairs.left == 0)
        return document_fail(mapping, node,
                             "'asyncapi' must map the endpoints of documents to files, such as "
                             "{ 'https://example.com/shop.yaml': shop.yaml }");
    while (node_pair_next(&pairs, &pair)) {
        struct reading reading = {.endpoint = pair.key, .asyncapi = asyncapi_out};
        const char *path;
        TRY(document_text(mapping, pair.value, "asyncapi", &path));
        path = document_path(mapping, path);
        if (path == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(document_read(path, mapping->arena, &reading.document, mapping->diag));
        TRY(targets_read(&reading));
    }
    return PAWL_OK;
}

static struct bytes endpoint_of(struct bytes arguments)
{
    const struct bytes endpoint = value_member(value_member(arguments, "document"), "endpoint");
    struct bytes uri;
    return value_string(endpoint, &uri) ? uri : value_map_string(endpoint, BYTES_LITERAL("uri"));
}

enum pawl_error asyncapi_topic(const struct asyncapi *asyncapi, struct bytes arguments,
                               const char **topic_out, struct pawl_diag *diag)
{
    const bool is_operation = value_member(arguments, "operation").size > 0;
    const char *kind = is_operation ? "operation" : "channel";
    const struct bytes name = value_map_string(arguments, bytes_string(kind));
    const struct bytes endpoint = endpoint_of(arguments);
    struct suggestion suggestion;
    bool has_document = false;
    suggestion_begin(&suggestion);
    for (const struct asyncapi_target *at = asyncapi->at; at < asyncapi->at + asyncapi->count;
         at++) {
        if (!bytes_equal(at->endpoint, endpoint))
            continue;
        has_document = true;
        if (at->is_operation != is_operation)
            continue;
        suggestion_offer(&suggestion, name, at->name);
        if (!bytes_equal(at->name, name))
            continue;
        *topic_out = at->topic;
        return at->topic != NULL ? PAWL_OK
                                 : diag_fail(diag, PAWL_E_NOT_FOUND,
                                             "the address of the %s '%.*s' is not a Kafka topic; "
                                             "set bindings.kafka.topic in its channel",
                                             kind, TEXT_OF(name));
    }
    if (!has_document)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "the mapping of pawl kafka does not list the document %.*s; add it under "
                         "'asyncapi'",
                         TEXT_OF(endpoint));
    return diag_fail(diag, PAWL_E_NOT_FOUND, "the document %.*s has no %s '%.*s'%s",
                     TEXT_OF(endpoint), kind, TEXT_OF(name), suggestion.text);
}

bool topic_is_valid(const char *name)
{
    enum { TOPIC_BYTES_MAX = 249 };
    const size_t size =
        strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-");
    return name[size] == '\0' && size > 0 && size <= TOPIC_BYTES_MAX && strcmp(name, ".") != 0 &&
           strcmp(name, "..") != 0;
}
