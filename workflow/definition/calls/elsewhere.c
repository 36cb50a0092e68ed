#include "workflow/definition/calls/elsewhere.h"

#include "proto/memory/arena_try.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/read/compile.h"

static void text_add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* ---- where it is ---- */

/* The text up to a '/', and what is behind that. */
static struct bytes segment_take(struct bytes *rest)
{
    const uint8_t *slash = memchr(rest->data, '/', rest->size);
    const size_t size = slash == NULL ? rest->size : (size_t)(slash - rest->data);
    const struct bytes segment = bytes_of(rest->data, size);
    const size_t taken = size + (slash != NULL);
    *rest = bytes_of(rest->data + taken, rest->size - taken);
    return segment;
}

/* github.com/OWNER/REPOSITORY/tree/BRANCH/... shows what raw.githubusercontent.com has. */
static void github_add(struct bytes path, struct buffer *out)
{
    const struct bytes owner = segment_take(&path), repository = segment_take(&path);
    struct bytes rest = path, branch = BYTES_LITERAL("HEAD");
    const struct bytes shown = segment_take(&rest);
    if (bytes_equal(shown, BYTES_LITERAL("tree")) || bytes_equal(shown, BYTES_LITERAL("blob"))) {
        branch = segment_take(&rest);
        path = rest;
    }
    const struct bytes parts[] = {owner, repository, branch, path};
    text_add(out, "https://raw.githubusercontent.com");
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        text_add(out, "/");
        buffer_append(out, parts[i].data, parts[i].size);
    }
}

/* .../-/tree/BRANCH/... shows what .../-/raw/BRANCH/... has. */
static bool gitlab_add(struct bytes uri, struct buffer *out)
{
    static const char *const shown[] = {"/-/tree/", "/-/blob/"};
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++) {
        const uint8_t *at = memmem(uri.data, uri.size, shown[i], strlen(shown[i]));
        if (at == NULL)
            continue;
        buffer_append(out, uri.data, (size_t)(at - uri.data));
        text_add(out, "/-/raw/");
        at += strlen(shown[i]);
        buffer_append(out, at, uri.size - (size_t)(at - uri.data));
        return true;
    }
    return false;
}

/* Git hosts show a page at the address that people know. */
static void address_add(struct bytes uri, struct buffer *out)
{
    const struct bytes github = BYTES_LITERAL("https://github.com/");
    if (bytes_have_prefix(uri, github))
        github_add(bytes_of(uri.data + github.size, uri.size - github.size), out);
    else if (!gitlab_add(uri, out))
        buffer_append(out, uri.data, uri.size);
}

/* "log:1.0.0" is functions/log/1.0.0/function.yaml in a catalog. */
static void catalog_add(struct bytes root, struct bytes name, struct buffer *out)
{
    struct buffer uri = {.limit = 0};
    while (root.size > 0 && root.data[root.size - 1] == '/')
        root.size--;
    buffer_append(&uri, root.data, root.size);
    text_add(&uri, "/functions/");
    for (size_t i = 0; i < name.size; i++)
        buffer_append(&uri, name.data[i] == ':' ? (const uint8_t *)"/" : &name.data[i], 1);
    text_add(&uri, "/function.yaml");
    address_add(buffer_bytes(&uri), out);
    buffer_done(&uri);
}

/* ---- how to ask for it ---- */

/* A template that needs no run. False: it does. */
static bool static_pack(const struct template *template, struct buffer *out)
{
    bool is_static = true;
    if (template->kind == TEMPLATE_VALUE) {
        pack_value(out, template->value);
        return true;
    }
    if (template->kind == TEMPLATE_MAP)
        pack_map(out, (uint32_t)template->count);
    else if (template->kind == TEMPLATE_ARRAY)
        pack_array(out, (uint32_t)template->count);
    else
        return false;
    for (size_t i = 0; i < template->count && is_static; i++) {
        if (template->kind == TEMPLATE_MAP)
            pack_string(out, template->keys[i]);
        is_static = static_pack(&template->parts[i], out);
    }
    return is_static;
}

/* catalog: of use.catalogs; empty: the name is an address. */
static enum pawl_error want(struct compile *compile, struct bytes node, struct bytes name,
                            struct bytes catalog)
{
    struct buffer uri = {.limit = 0}, with = {.limit = 0}, request = {.limit = 0};
    BUFFER_SCOPED(&uri);
    BUFFER_SCOPED(&with);
    BUFFER_SCOPED(&request);
    const struct bytes endpoint = value_map_part(catalog, BYTES_LITERAL("endpoint"));
    const struct bytes who = value_map_part(endpoint, BYTES_LITERAL("authentication"));
    const struct template *arguments = NULL;
    struct bytes root = value_map_string(endpoint, BYTES_LITERAL("uri"));
    if (root.size == 0)
        (void)value_string(endpoint, &root);
    if (catalog.size > 0)
        catalog_add(
            root,
            bytes_of(name.data,
                     (size_t)((const uint8_t *)memchr(name.data, '@', name.size) - name.data)),
            &uri);
    else
        address_add(name, &uri);
    pack_map(&with, 2);
    pack_pair_string(&with, "method", BYTES_LITERAL("get"));
    pack_text(&with, "endpoint");
    pack_map(&with, who.size > 0 ? 2 : 1);
    pack_pair_string(&with, "uri", buffer_bytes(&uri));
    if (who.size > 0) {
        pack_text(&with, "authentication");
        pack_value(&with, who);
    }
    const struct bytes copy = arena_copy(compile->arena, buffer_bytes(&with));
    TRY(compile_connector(compile, BYTES_LITERAL("http"), copy, PLACE_TASK, &arguments));
    if (!static_pack(arguments, &request))
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(EXPRESSION_NOT_ALLOWED),
                            "the address of the reusable task '%.*s' must be known at "
                            "deployment: its catalog can contain no expressions except $secrets",
                            TEXT_OF(name));
    finding_want(compile->findings, name, buffer_bytes(&request));
    return PAWL_OK;
}

/* What stands behind the '@' of a name; data NULL: it has none. */
static struct bytes catalog_of(struct bytes name)
{
    const uint8_t *at = memchr(name.data, '@', name.size);
    return at == NULL ? bytes_of(NULL, 0)
                      : bytes_of(at + 1, name.size - (size_t)(at + 1 - name.data));
}

enum pawl_error compile_elsewhere(struct compile *compile, struct bytes node, struct bytes *name)
{
    const bool has_address = memmem(name->data, name->size, "://", 3) != NULL;
    const struct bytes catalog = has_address ? bytes_of(NULL, 0) : catalog_of(*name);
    struct bytes entry = {NULL, 0};
    if (!has_address && catalog.data == NULL)
        return PAWL_OK;
    if (catalog.data != NULL && !value_map_get(compile->catalogs, catalog, &entry)) {
        if (!bytes_equal(catalog, BYTES_LITERAL("default")))
            return compile_fail(compile, node, PAWL_E_INVALID,
                                FINDING(compile, UNDEFINED_NAME,
                                        named_string("section", "catalogs"),
                                        named_text("name", catalog)),
                                "use.catalogs has no '%.*s'; '@default' is what workers serve",
                                TEXT_OF(catalog));
        name->size -= catalog.size + 1;
        return PAWL_OK;
    }
    const enum pawl_error error =
        compile_fail(compile, node, PAWL_E_UNSUPPORTED,
                     FINDING(compile, FUNCTION_NOT_EMBEDDED, named_text("name", *name)),
                     "the reusable task '%.*s' is not in the document, and nodes do not fetch "
                     "files; deploy with the command line, which embeds it",
                     TEXT_OF(*name));
    if (compile->findings != NULL)
        TRY(want(compile, node, *name, entry));
    return error;
}
