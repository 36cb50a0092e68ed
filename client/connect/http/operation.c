#include "client/connect/http/operation.h"

#include <ctype.h>

#include "client/connect/http/content.h"
#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"

#define KEY(text)  BYTES_LITERAL(text)
#define TEXT(text) (int)utf8_cut(text, 200).size, (const char *)(text).data

/* What is being read. */
struct description {
    struct bytes document;
    bool is_old; /* 2.0 */
    const char *uri;
};

/* Where an operation stands. */
struct place {
    struct bytes path, method; /* names */
    struct bytes item, operation;
};

/* ---- references ---- */

static bool token_unescape(struct bytes token, struct buffer *out)
{
    for (size_t i = 0; i < token.size; i++) {
        uint8_t c = token.data[i];
        if (c == '~' && i + 1 < token.size)
            c = token.data[++i] == '1' ? '/' : '~';
        buffer_append(out, &c, 1);
    }
    return !out->is_failed;
}

/* Of a pointer (RFC 6901) into the document itself. */
static struct bytes pointer_follow(struct bytes value, struct bytes pointer)
{
    while (pointer.size > 0 && pointer.data[0] == '/') {
        const struct bytes rest = bytes_of(pointer.data + 1, pointer.size - 1);
        const uint8_t *end = memchr(rest.data, '/', rest.size);
        const size_t size = end != NULL ? (size_t)(end - rest.data) : rest.size;
        struct buffer key = {.limit = 0};
        if (token_unescape(bytes_of(rest.data, size), &key))
            value = value_map_part(value, buffer_bytes(&key));
        buffer_done(&key);
        pointer = bytes_of(rest.data + size, rest.size - size);
    }
    return value;
}

static struct bytes resolved(const struct description *description, struct bytes value)
{
    enum { REFERENCES_MAX = 8 };
    for (int i = 0; i < REFERENCES_MAX; i++) {
        const struct bytes reference = value_map_string(value, KEY("$ref"));
        if (reference.size == 0 || reference.data[0] != '#')
            break;
        value =
            pointer_follow(description->document, bytes_of(reference.data + 1, reference.size - 1));
    }
    return value;
}

/* ---- finding it ---- */

typedef bool (*each_pair)(struct bytes name, struct bytes value, void *user);

/* Until one of them says true. */
static bool pairs_search(struct bytes map, each_pair each, void *user)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head;
    struct bytes key, name, value;
    if (value_kind_of(map) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK)
        return false;
    while (cursor.at != cursor.end && value_take(&cursor, &key) == PAWL_OK &&
           value_take(&cursor, &value) == PAWL_OK)
        if (value_string(key, &name) && each(name, value, user))
            return true;
    return false;
}

struct search {
    const struct description *description;
    struct bytes id;
    struct place place;
    struct suggestion suggestion;
};

static bool method_look(struct bytes name, struct bytes operation, void *user)
{
    struct search *search = user;
    const struct bytes id = value_map_string(operation, KEY("operationId"));
    if (id.size == 0)
        return false;
    suggestion_offer(&search->suggestion, search->id, id);
    search->place.method = name;
    search->place.operation = operation;
    return bytes_equal(id, search->id);
}

static bool path_look(struct bytes name, struct bytes item, void *user)
{
    struct search *search = user;
    search->place.path = name;
    search->place.item = resolved(search->description, item);
    return pairs_search(search->place.item, method_look, search);
}

/* ---- its server ---- */

/* "https://example.com" of "https://example.com/a/b" */
static struct bytes origin_of(const char *uri)
{
    const char *begin = strstr(uri, "://");
    const char *path = begin != NULL ? strchr(begin + 3, '/') : NULL;
    return bytes_of(uri, path != NULL ? (size_t)(path - uri) : strlen(uri));
}

/* A server's address, with the values that its variables have by themselves. */
static void variables_fill(struct bytes url, struct bytes variables, struct buffer *out)
{
    for (size_t i = 0; i < url.size; i++) {
        const uint8_t *end = url.data[i] == '{' ? memchr(url.data + i, '}', url.size - i) : NULL;
        if (end == NULL) {
            buffer_append(out, url.data + i, 1);
            continue;
        }
        const struct bytes name = bytes_of(url.data + i + 1, (size_t)(end - url.data) - i - 1);
        const struct bytes value =
            value_map_string(value_map_part(variables, name), KEY("default"));
        buffer_append(out, value.data, value.size);
        i = (size_t)(end - url.data);
    }
}

static void server_write(const struct description *description, struct bytes servers,
                         struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(servers);
    struct value_head head;
    struct bytes server = {NULL, 0};
    if (value_kind_of(servers) == VALUE_ARRAY && value_next(&cursor, &head) == PAWL_OK &&
        head.count > 0 && value_take(&cursor, &server) != PAWL_OK)
        server = bytes_of(NULL, 0);
    const struct bytes url = value_map_string(server, KEY("url"));
    if (url.size == 0 || memmem(url.data, url.size, "://", 3) == NULL) {
        struct bytes base = origin_of(description->uri);
        if (url.size > 0 && url.data[0] != '/') { /* beside the document */
            const char *query = strchr(description->uri, '?');
            base.size =
                query != NULL ? (size_t)(query - description->uri) : strlen(description->uri);
            while (base.size > 0 && base.data[base.size - 1] != '/')
                base.size--;
        }
        buffer_append(out, base.data, base.size);
    }
    variables_fill(url, value_map_part(server, KEY("variables")), out);
}

static bool is_listed(struct bytes list, const char *word)
{
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    struct bytes element, text;
    if (value_kind_of(list) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return false;
    while (cursor.at != cursor.end && value_take(&cursor, &element) == PAWL_OK)
        if (value_string(element, &text) && bytes_equal(text, bytes_string(word)))
            return true;
    return false;
}

static void old_server_write(const struct description *description, struct buffer *out)
{
    const struct bytes document = description->document;
    const struct bytes schemes = value_map_part(document, KEY("schemes"));
    const struct bytes host = value_map_string(document, KEY("host"));
    const struct bytes base = value_map_string(document, KEY("basePath"));
    const struct bytes origin = origin_of(description->uri);
    if (host.size == 0) {
        buffer_append(out, origin.data, origin.size);
    } else {
        const bool is_secure =
            is_listed(schemes, "https") ||
            (!is_listed(schemes, "http") && bytes_have_prefix(origin, KEY("https:")));
        const struct bytes scheme = is_secure ? KEY("https://") : KEY("http://");
        buffer_append(out, scheme.data, scheme.size);
        buffer_append(out, host.data, host.size);
    }
    buffer_append(out, base.data, base.size);
}

static void uri_pack(const struct description *description, const struct place *place,
                     struct buffer *out)
{
    struct buffer uri = {.limit = 0};
    struct bytes servers = value_map_part(place->operation, KEY("servers"));
    if (servers.size == 0)
        servers = value_map_part(place->item, KEY("servers"));
    if (servers.size == 0)
        servers = value_map_part(description->document, KEY("servers"));
    if (description->is_old)
        old_server_write(description, &uri);
    else
        server_write(description, servers, &uri);
    while (uri.size > 0 && uri.data[uri.size - 1] == '/')
        uri.size--;
    buffer_append(&uri, place->path.data, place->path.size);
    pack_text(out, "uri");
    pack_string(out, buffer_bytes(&uri));
    buffer_done(&uri);
}

/* ---- its parameters ---- */

static struct bytes between_of(const struct description *description, struct bytes parameter)
{
    static const struct {
        const char *style, *between;
    } styles[] = {{"ssv", " "},   {"spaceDelimited", " "}, {"tsv", "\t"},
                  {"pipes", "|"}, {"pipeDelimited", "|"},  {"multi", ""}};
    const struct bytes style =
        value_map_string(parameter, description->is_old ? KEY("collectionFormat") : KEY("style"));
    const struct bytes in = value_map_string(parameter, KEY("in"));
    struct bytes explode;
    bool is_apart = true;
    for (size_t i = 0; i < sizeof styles / sizeof styles[0]; i++)
        if (bytes_equal(style, bytes_string(styles[i].style)))
            return bytes_string(styles[i].between);
    if (value_map_get(parameter, KEY("explode"), &explode))
        (void)value_boolean(explode, &is_apart);
    return !description->is_old && is_apart && bytes_equal(in, KEY("query")) ? KEY("") : KEY(",");
}

static void parameter_pack(struct bytes name, struct bytes in, bool is_needed, struct bytes between,
                           struct buffer *out)
{
    pack_map(out, 4);
    pack_pair_string(out, "name", name);
    pack_pair_string(out, "in", in);
    pack_text(out, "isNeeded");
    pack_bool(out, is_needed);
    pack_pair_string(out, "between", between);
}

/* The same one, of the operation, goes before that of its path. */
static bool is_overridden(const struct description *description, struct bytes parameter,
                          struct bytes by)
{
    struct value_cursor cursor = value_cursor_of(by);
    struct value_head head;
    struct bytes other;
    if (value_kind_of(by) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return false;
    while (cursor.at != cursor.end && value_take(&cursor, &other) == PAWL_OK) {
        other = resolved(description, other);
        if (bytes_equal(value_map_string(other, KEY("name")),
                        value_map_string(parameter, KEY("name"))) &&
            bytes_equal(value_map_string(other, KEY("in")), value_map_string(parameter, KEY("in"))))
            return true;
    }
    return false;
}

static uint32_t parameters_add(const struct description *description, struct bytes list,
                               struct bytes unless, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    struct bytes parameter;
    uint32_t count = 0;
    if (value_kind_of(list) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return 0;
    while (cursor.at != cursor.end && value_take(&cursor, &parameter) == PAWL_OK) {
        parameter = resolved(description, parameter);
        struct bytes in = value_map_string(parameter, KEY("in"));
        if (bytes_equal(in, KEY("formData")))
            in = KEY("form");
        if (is_overridden(description, parameter, unless))
            continue;
        parameter_pack(value_map_string(parameter, KEY("name")), in,
                       value_map_is_true(parameter, KEY("required")),
                       between_of(description, parameter), out);
        count++;
    }
    return count;
}

/* ---- its body ---- */

struct form {
    struct bytes type; /* empty: none yet */
};

/* JSON before a form, and that before others. */
static bool type_consider(struct bytes name, struct bytes value, void *user)
{
    struct form *form = user;
    (void)value;
    const bool is_better = content_is_json(name) || bytes_have_prefix(name, KEY(CONTENT_FORM));
    if (form->type.size == 0 || (is_better && !content_is_json(form->type)))
        form->type = name;
    return false;
}

static struct bytes old_form(const struct description *description, const struct place *place)
{
    struct form form = {.type = {NULL, 0}};
    struct bytes list = value_map_part(place->operation, KEY("consumes")), element, text;
    struct value_head head;
    if (list.size == 0)
        list = value_map_part(description->document, KEY("consumes"));
    struct value_cursor cursor = value_cursor_of(list);
    if (value_kind_of(list) == VALUE_ARRAY && value_next(&cursor, &head) == PAWL_OK)
        while (cursor.at != cursor.end && value_take(&cursor, &element) == PAWL_OK)
            if (value_string(element, &text))
                (void)type_consider(text, element, &form);
    return form.type;
}

static struct bytes new_form(const struct description *description, const struct place *place,
                             bool *is_needed_out)
{
    struct form form = {.type = {NULL, 0}};
    const struct bytes body =
        resolved(description, value_map_part(place->operation, KEY("requestBody")));
    *is_needed_out = value_map_is_true(body, KEY("required"));
    (void)pairs_search(value_map_part(body, KEY("content")), type_consider, &form);
    return form.type;
}

/* ---- all together ---- */

static void operation_pack(const struct description *description, const struct place *place,
                           struct buffer *out)
{
    struct buffer parameters = {.limit = 0};
    char method[16] = "";
    const struct bytes own = value_map_part(place->operation, KEY("parameters"));
    bool is_needed = false;
    for (size_t i = 0; i < place->method.size && i + 1 < sizeof method; i++)
        method[i] = (char)toupper(place->method.data[i]);
    uint32_t count = parameters_add(description, own, bytes_of(NULL, 0), &parameters);
    count += parameters_add(description, value_map_part(place->item, KEY("parameters")), own,
                            &parameters);
    const struct bytes form = description->is_old ? old_form(description, place)
                                                  : new_form(description, place, &is_needed);
    if (!description->is_old && form.size > 0) {
        parameter_pack(KEY("body"), KEY("member"), is_needed, KEY(""), &parameters);
        count++;
    }
    pack_map(out, 4);
    pack_text(out, "method");
    pack_text(out, method);
    uri_pack(description, place, out);
    pack_pair_string(out, "form", form);
    pack_text(out, "parameters");
    pack_array(out, count);
    buffer_append(out, parameters.data, parameters.size);
    buffer_done(&parameters);
}

enum pawl_error operation_find(struct bytes document, struct bytes id, const char *uri,
                               struct buffer *out, struct pawl_diag *diag)
{
    const struct description description = {
        .document = document,
        .is_old = bytes_equal(value_map_string(document, KEY("swagger")), KEY("2.0")),
        .uri = uri};
    struct search search = {.description = &description, .id = id};
    const struct bytes version = value_map_string(document, KEY("openapi"));
    if (!description.is_old && !bytes_have_prefix(version, KEY("3.")))
        return diag_fail(diag, PAWL_E_INVALID, "it is no OpenAPI document of version 2.0 or 3");
    suggestion_begin(&search.suggestion);
    if (!pairs_search(value_map_part(document, KEY("paths")), path_look, &search))
        return diag_fail(diag, PAWL_E_NOT_FOUND, "it has no operation '%.*s'%s", TEXT(id),
                         search.suggestion.text);
    operation_pack(&description, &search.place, out);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
