#include "programs/connect/openapi/operation.h"

#include <strings.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"
#include "programs/connect/openapi/server.h"
#include "proto/base/array.h"
#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"

#define TEXT(text) (int)utf8_cut(text, 200).size, (const char *)(text).data

enum { PARAMETERS_MAX = 1024, SCHEMAS_MAX = 256 };

/* Where `parameters` and `servers` may be, in order of precedence. */
enum scope { OPERATION, PATH_ITEM, PATH_ITEM_TARGET /* of its $ref */, SCOPES };

/* A map or an array whose size is known only at the end. */
struct collection {
    struct buffer items;
    uint32_t count;
};

struct reader {
    const struct resolver *resolver;
    struct api_document document;
    bool is_swagger; /* version 2.0 */
    struct bytes path, method;
    struct api_node scopes[SCOPES];
    struct bytes *declared; /* the parameters so far */
    size_t declared_count, declared_capacity;
    struct collection parameters, fields;
    struct bytes media_type;
    bool has_form, has_file;
};

static bool member_is(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

static bool is_one_of(struct bytes text, const char *const *words)
{
    for (; *words != NULL; words++)
        if (text.size == strlen(*words) &&
            strncasecmp((const char *)text.data, *words, text.size) == 0)
            return true;
    return false;
}

static void member_add(struct collection *map, const char *name, struct bytes value)
{
    if (value.size == 0)
        return;
    pack_text(&map->items, name);
    pack_value(&map->items, value);
    map->count++;
}

static void string_add(struct collection *map, const char *name, struct bytes text)
{
    pack_pair_string(&map->items, name, text);
    map->count++;
}

static void flag_add(struct collection *map, const char *name, bool is_set)
{
    pack_text(&map->items, name);
    pack_bool(&map->items, is_set);
    map->count++;
}

/* Appends the collection to `out` and frees it. */
static void collection_take(struct collection *collection, enum value_kind kind, struct buffer *out)
{
    if (kind == VALUE_MAP)
        pack_map(out, collection->count);
    else
        pack_array(out, collection->count);
    buffer_append(out, collection->items.data, collection->items.size);
    out->is_failed |= collection->items.is_failed;
    buffer_done(&collection->items);
}

/* ---- finding the operation ---- */

static bool method_find(struct reader *reader, struct api_node item, struct bytes id,
                        struct suggestion *suggestion)
{
    static const char *const methods[] = {"get",  "put",   "post",  "delete", "options",
                                          "head", "patch", "trace", "query",  NULL};
    struct value_cursor members = members_of(item.value);
    while (member_next(&members, &reader->method, &item.value)) {
        const struct bytes candidate = value_map_string(item.value, KEY("operationId"));
        if (candidate.size == 0 || !is_one_of(reader->method, methods))
            continue;
        reader->scopes[OPERATION] = item;
        if (bytes_equal(candidate, id))
            return true;
        suggestion_offer(suggestion, id, candidate);
    }
    return false;
}

/* Other documents are fetched only if this one does not have the operation. An unresolvable path
 * item is an error only if no other one has the operation. */
static enum pawl_error path_find(struct reader *reader, struct bytes id)
{
    struct api_node *item = &reader->scopes[PATH_ITEM], *target = &reader->scopes[PATH_ITEM_TARGET];
    struct suggestion suggestion;
    bool has_unresolved = false;
    suggestion_begin(&suggestion);
    item->document = reader->document;
    for (int pass = 0; pass < 2; pass++) {
        struct value_cursor paths = members_of(value_map_part(reader->document.root, KEY("paths")));
        while (member_next(&paths, &reader->path, &item->value)) {
            *target = *item;
            if (!bytes_have_prefix(reader->path, KEY("/")))
                continue;
            if (pass == 0 && method_find(reader, *item, id, &suggestion))
                return reference_resolve(reader->resolver, target);
            if (value_map_part(item->value, KEY("$ref")).size == 0 ||
                reference_is_external(item->value) != (pass == 1))
                continue;
            const enum pawl_error error = reference_resolve(reader->resolver, target);
            if (error == PAWL_E_INVALID)
                has_unresolved = true;
            else if (error != PAWL_OK || method_find(reader, *target, id, &suggestion))
                return error;
        }
    }
    const struct pawl_diag unresolved = *reader->resolver->diag;
    return diag_fail(reader->resolver->diag, PAWL_E_NOT_FOUND, "it has no operation '%.*s'%s%s",
                     TEXT(id), has_unresolved ? "; " : suggestion.text,
                     has_unresolved ? unresolved.text : "");
}

static enum pawl_error uri_append(const struct reader *reader, struct buffer *out)
{
    struct api_node server = {.document = reader->document};
    const struct api_node root = {reader->document.root, reader->document};
    for (int scope = 0; scope <= SCOPES && server.value.size == 0; scope++) {
        const struct api_node owner = scope < SCOPES ? reader->scopes[scope] : root;
        struct value_cursor servers = elements_of(api_member(owner, "servers").value);
        if (element_next(&servers, &server.value))
            server.document = owner.document;
    }
    if (reader->resolver->server != NULL)
        buffer_append(out, reader->resolver->server, strlen(reader->resolver->server));
    else
        TRY(reader->is_swagger ? swagger_server_append(reader->resolver, reader->document,
                                                       reader->scopes[OPERATION].value, out)
                               : server_append(reader->resolver, server, out));
    buffer_append(out, reader->path.data, reader->path.size);
    return PAWL_OK;
}

/* ---- parameters ---- */

static void style_copy(struct bytes from, struct collection *options)
{
    member_add(options, "style", value_map_part(from, KEY("style")));
    member_add(options, "explode", value_map_part(from, KEY("explode")));
    member_add(options, "allowReserved", value_map_part(from, KEY("allowReserved")));
}

/* Translates the collectionFormat of 2.0 to a style of version 3. */
static void collection_format_add(struct bytes parameter, struct collection *options)
{
    static const char *const styles[][2] = {
        {"ssv", "spaceDelimited"}, {"tsv", "tabDelimited"}, {"pipes", "pipeDelimited"}};
    struct bytes style = value_map_string(parameter, KEY("collectionFormat"));
    const bool is_multi = bytes_equal(style, KEY("multi"));
    flag_add(options, "explode", is_multi);
    for (size_t i = 0; i < sizeof styles / sizeof styles[0]; i++)
        if (bytes_equal(style, bytes_string(styles[i][0])))
            style = bytes_string(styles[i][1]);
    if (style.size > 0 && !is_multi && !bytes_equal(style, KEY("csv")))
        string_add(options, "style", style);
}

static enum pawl_error serialization_add(struct reader *reader, struct api_node parameter,
                                         struct collection *options)
{
    struct value_cursor content = members_of(api_member(parameter, "content").value);
    struct api_node schema = api_member(parameter, "schema");
    struct bytes type, media;
    if (reader->is_swagger) {
        collection_format_add(parameter.value, options);
        string_add(options, "as", KEY("string"));
        flag_add(options, "isString", member_is(parameter.value, "type", "string"));
        return PAWL_OK;
    }
    if (member_next(&content, &type, &media)) {
        if (content_is_json(type))
            string_add(options, "as", KEY("json"));
        else
            string_add(options, "as", KEY("scalar"));
        return PAWL_OK;
    }
    style_copy(parameter.value, options);
    TRY(reference_resolve(reader->resolver, &schema));
    if (member_is(schema.value, "type", "string"))
        string_add(options, "as", KEY("string"));
    return PAWL_OK;
}

static void swagger_field_add(struct reader *reader, struct bytes name, struct bytes parameter)
{
    struct collection options = {0};
    const bool is_file = member_is(parameter, "type", "file");
    reader->has_form = true;
    reader->has_file |= is_file;
    flag_add(&options, "isFile", is_file);
    if (!member_is(parameter, "type", "string"))
        collection_format_add(parameter, &options);
    pack_string(&reader->fields.items, name);
    collection_take(&options, VALUE_MAP, &reader->fields.items);
    reader->fields.count++;
}

static bool is_declared(const struct reader *reader, struct bytes name, struct bytes in)
{
    for (size_t i = 0; i < reader->declared_count; i++)
        if (bytes_equal(value_map_string(reader->declared[i], KEY("name")), name) &&
            bytes_equal(value_map_string(reader->declared[i], KEY("in")), in))
            return true;
    return false;
}

static enum pawl_error parameter_add(struct reader *reader, struct api_node parameter)
{
    static const char *const locations[] = {"path", "query", "header", "cookie", NULL};
    static const char *const not_required[] = {"accept", "content-type", "authorization", NULL};
    struct collection options = {0};
    TRY(reference_resolve(reader->resolver, &parameter));
    const struct bytes name = value_map_string(parameter.value, KEY("name"));
    const struct bytes in = value_map_string(parameter.value, KEY("in"));
    const bool is_field = bytes_equal(in, KEY("formData"));
    if (name.size == 0 || !(is_one_of(in, locations) || is_field || bytes_equal(in, KEY("body"))))
        return diag_fail(reader->resolver->diag, PAWL_E_INVALID,
                         "the parameter '%.*s' in '%.*s' has no name or an unsupported location",
                         TEXT(name), TEXT(in));
    if (is_declared(reader, name, in))
        return PAWL_OK;
    if (reader->declared_count == PARAMETERS_MAX)
        return diag_fail(reader->resolver->diag, PAWL_E_INVALID,
                         "the operation has more than %d parameters", PARAMETERS_MAX);
    if (!ARENA_RESERVE(reader->resolver->arena, &reader->declared, &reader->declared_capacity,
                       reader->declared_count + 1))
        return PAWL_E_NO_MEMORY;
    reader->declared[reader->declared_count++] = parameter.value;
    if (is_field)
        swagger_field_add(reader, name, parameter.value);
    /* Version 3 describes these three headers elsewhere, and ignores them as parameters. */
    const bool is_ignored =
        !reader->is_swagger && bytes_equal(in, KEY("header")) && is_one_of(name, not_required);
    string_add(&options, "name", name);
    string_add(&options, "in", is_field ? KEY("form") : in);
    flag_add(&options, "required",
             bytes_equal(in, KEY("path")) ||
                 (value_map_is_true(parameter.value, KEY("required")) && !is_ignored));
    const enum pawl_error error = serialization_add(reader, parameter, &options);
    collection_take(&options, VALUE_MAP, &reader->parameters.items);
    reader->parameters.count++;
    return error;
}

static enum pawl_error parameters_add(struct reader *reader)
{
    for (int scope = 0; scope < SCOPES; scope++) {
        struct api_node parameter = api_member(reader->scopes[scope], "parameters");
        TRY(reference_resolve(reader->resolver, &parameter));
        struct value_cursor elements = elements_of(parameter.value);
        while (element_next(&elements, &parameter.value))
            TRY(parameter_add(reader, parameter));
    }
    return PAWL_OK;
}

/* ---- the body ---- */

/* Of the media types that an operation accepts, the first with the highest rank is used. */
static int media_type_rank(const struct reader *reader, struct bytes type)
{
    if (type.size == 0)
        return 0;
    if (content_is(type, CONTENT_MULTIPART))
        return reader->has_file ? 7 : 3;
    if (content_is(type, CONTENT_FORM))
        return 4;
    if (reader->has_form)
        return 0;
    if (content_is_range(type))
        return content_is_json(type) ? 2 : 1;
    return content_is_json(type) ? 5 : 2;
}

static bool media_type_offer(struct reader *reader, struct bytes type)
{
    const bool is_better =
        media_type_rank(reader, type) > media_type_rank(reader, reader->media_type);
    if (is_better)
        reader->media_type = type;
    return is_better;
}

static void swagger_body_add(struct reader *reader)
{
    struct bytes list = api_member(reader->scopes[OPERATION], "consumes").value, element, type;
    if (list.size == 0)
        list = value_map_part(reader->document.root, KEY("consumes"));
    struct value_cursor elements = elements_of(list);
    while (element_next(&elements, &element))
        if (value_string(element, &type))
            (void)media_type_offer(reader, type);
    if (reader->has_form && reader->media_type.size == 0)
        reader->media_type = reader->has_file ? KEY(CONTENT_MULTIPART) : KEY(CONTENT_FORM);
}

static enum pawl_error file_detect(const struct reader *reader, struct api_node property,
                                   bool *is_file_out)
{
    TRY(reference_resolve(reader->resolver, &property));
    if (member_is(property.value, "type", "array")) {
        property = api_member(property, "items");
        TRY(reference_resolve(reader->resolver, &property));
    }
    *is_file_out = member_is(property.value, "format", "binary") ||
                   api_member(property, "contentMediaType").value.size > 0;
    return PAWL_OK;
}

static void field_add(struct reader *reader, struct bytes name, struct bytes encoding, bool is_file)
{
    struct collection options = {0};
    struct value_cursor fields = value_cursor_of(buffer_bytes(&reader->fields.items));
    struct bytes other, value;
    while (member_next(&fields, &other, &value))
        if (bytes_equal(other, name))
            return;
    flag_add(&options, "isFile", is_file);
    member_add(&options, "contentType", value_map_part(encoding, KEY("contentType")));
    style_copy(encoding, &options);
    pack_string(&reader->fields.items, name);
    collection_take(&options, VALUE_MAP, &reader->fields.items);
    reader->fields.count++;
}

/* Adds the properties of `schema` that are files. `budget` ends cycles of schemas. */
static enum pawl_error files_add(struct reader *reader, struct api_node schema,
                                 struct bytes encodings, int *budget)
{
    static const char *const combinations[] = {"allOf", "anyOf", "oneOf"};
    struct bytes name;
    if (--*budget < 0)
        return diag_fail(reader->resolver->diag, PAWL_E_INVALID,
                         "the schema of the body combines more than %d schemas", SCHEMAS_MAX);
    TRY(reference_resolve(reader->resolver, &schema));
    struct api_node part = api_member(schema, "properties");
    struct value_cursor cursor = members_of(part.value);
    while (member_next(&cursor, &name, &part.value)) {
        bool is_file;
        TRY(file_detect(reader, part, &is_file));
        if (is_file)
            field_add(reader, name, value_map_part(encodings, name), true);
    }
    for (size_t i = 0; i < sizeof combinations / sizeof combinations[0]; i++) {
        cursor = elements_of(api_member(schema, combinations[i]).value);
        while (element_next(&cursor, &part.value))
            TRY(files_add(reader, part, encodings, budget));
    }
    return PAWL_OK;
}

/* Returns true if a named service can send {} in place of no body. PayPal rejects a POST that has
 * no Content-Type, and other servers reject JSON that has no text. */
static bool takes_empty_map(const struct reader *reader, struct api_node schema)
{
    return reader->resolver->server != NULL && bytes_equal(reader->method, KEY("post")) &&
           content_is_json(reader->media_type) &&
           reference_resolve(reader->resolver, &schema) == PAWL_OK &&
           member_is(schema.value, "type", "object") &&
           element_count(api_member(schema, "required").value) == 0;
}

static enum pawl_error document_skip(void *unused, const char *uri, struct api_document *out)
{
    (void)unused, (void)uri, (void)out;
    return PAWL_E_NOT_FOUND;
}

/* Returns true if the body is a JSON object with a member "body", like a comment on GitHub. A call
 * does not need that schema, so it must not depend on the download of another document. */
static bool has_body_member(const struct reader *reader, struct api_node schema)
{
    struct resolver local = *reader->resolver;
    local.load = document_skip;

    return content_is_json(reader->media_type) && reference_resolve(&local, &schema) == PAWL_OK &&
           member_is(schema.value, "type", "object") &&
           api_member(api_member(schema, "properties"), "body").value.size > 0;
}

static enum pawl_error request_body_add(struct reader *reader)
{
    struct api_node body = api_member(reader->scopes[OPERATION], "requestBody");
    struct collection options = {0};
    struct bytes name, value;
    int budget = SCHEMAS_MAX;
    TRY(reference_resolve(reader->resolver, &body));
    struct api_node media = {.document = body.document};
    struct value_cursor members = members_of(api_member(body, "content").value);
    while (member_next(&members, &name, &value))
        if (media_type_offer(reader, name))
            media.value = value;
    if (reader->media_type.size == 0)
        return PAWL_OK;
    TRY(reference_resolve(reader->resolver, &media));
    string_add(&options, "name", KEY("body"));
    string_add(&options, "in", KEY("body"));
    flag_add(&options, "required", value_map_is_true(body.value, KEY("required")));
    flag_add(&options, "hasBodyMember", has_body_member(reader, api_member(media, "schema")));
    flag_add(&options, "takesEmptyMap", takes_empty_map(reader, api_member(media, "schema")));
    collection_take(&options, VALUE_MAP, &reader->parameters.items);
    reader->parameters.count++;
    const struct bytes encodings = api_member(media, "encoding").value;
    if (content_is(reader->media_type, CONTENT_MULTIPART))
        TRY(files_add(reader, api_member(media, "schema"), encodings, &budget));
    members = members_of(encodings);
    while (member_next(&members, &name, &value))
        field_add(reader, name, value, false);
    return PAWL_OK;
}

/* ---- all together ---- */

/* Without quotes, YAML reads a version such as 2.0 as a number. */
static bool has_major_version(struct bytes root, const char *key, char major)
{
    struct buffer text = {0};
    struct bytes version;
    if (value_map_get(root, bytes_string(key), &version))
        value_text_append(version, &text);
    const bool has_it =
        text.size > 0 && text.data[0] == major && (text.size == 1 || text.data[1] == '.');
    buffer_done(&text);
    return has_it;
}

static enum pawl_error operation_read(struct reader *reader, struct bytes id, struct buffer *uri)
{
    if (!reader->is_swagger && !has_major_version(reader->document.root, "openapi", '3'))
        return diag_fail(reader->resolver->diag, PAWL_E_INVALID,
                         "it is no OpenAPI document of version 2.0 or 3");
    TRY(path_find(reader, id));
    TRY(uri_append(reader, uri));
    TRY(parameters_add(reader));
    if (!reader->is_swagger)
        return request_body_add(reader);
    swagger_body_add(reader);
    return PAWL_OK;
}

enum pawl_error operation_find(const struct resolver *resolver, struct api_document document,
                               struct bytes id, struct buffer *out)
{
    struct reader reader = {.resolver = resolver,
                            .document = document,
                            .is_swagger = has_major_version(document.root, "swagger", '2')};
    struct buffer uri = {0};
    const enum pawl_error error = operation_read(&reader, id, &uri);
    pack_map(out, 6);
    pack_pair_string(out, "method", reader.method);
    pack_pair_string(out, "uri", buffer_bytes(&uri));
    pack_text(out, "parameters");
    collection_take(&reader.parameters, VALUE_ARRAY, out);
    pack_pair_string(out, "mediaType", reader.media_type);
    pack_text(out, "fields");
    collection_take(&reader.fields, VALUE_MAP, out);
    pack_text(out, "takesMembers");
    pack_bool(out, !reader.is_swagger && reader.media_type.size > 0);
    out->is_failed |= uri.is_failed;
    buffer_done(&uri);
    return error == PAWL_OK && out->is_failed ? PAWL_E_NO_MEMORY : error;
}
