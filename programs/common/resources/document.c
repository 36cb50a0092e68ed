#include "programs/common/resources/document.h"

#include <stdarg.h>
#include <stdio.h>

#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "runtime/file.h"
#include "runtime/log.h"
#include "runtime/mistake.h"

static enum pawl_error text_parse(struct document *document, struct bytes text)
{
    struct buffer value = {0};
    const enum pawl_error error =
        yaml_read(text, NULL, document->arena, &value, &document->places, document->diag);
    document->root = arena_copy(document->arena, buffer_bytes(&value));
    buffer_done(&value);
    return error == PAWL_OK && document->root.data == NULL ? PAWL_E_NO_MEMORY : error;
}

static enum pawl_error excerpt_read(struct document *document, const char *path)
{
    struct buffer file = {0};
    const enum pawl_error error = file_read_regular(path, "excerpt", &file, document->diag);
    const struct bytes excerpt = arena_copy(document->arena, buffer_bytes(&file));
    buffer_done(&file);
    TRY(error);
    if (excerpt.data == NULL)
        return PAWL_E_NO_MEMORY;
    const struct bytes places = value_map_binary(excerpt, BYTES_LITERAL("places"));
    document->root = value_member(excerpt, "value");
    document->path =
        arena_string(document->arena, value_map_string(excerpt, BYTES_LITERAL("path")));
    document->places.place = (void *)arena_string(document->arena, places); /* for its alignment */
    document->places.count = places.size / sizeof(struct yaml_place);
    if (document->path == NULL || document->places.place == NULL)
        return PAWL_E_NO_MEMORY;
    return value_check(document->root, NULL, document->diag);
}

enum pawl_error document_read(const char *path, struct arena *arena, struct document *document_out,
                              struct pawl_diag *diag)
{
    struct buffer text = {0};
    *document_out = (struct document){.path = path, .arena = arena, .diag = diag};
    if (bytes_have_prefix(bytes_string(path), BYTES_LITERAL(EXCERPT_PREFIX)))
        return excerpt_read(document_out, path + strlen(EXCERPT_PREFIX));
    enum pawl_error error = text_read(path, TEXT_BYTES_MAX, &text, diag);
    if (error == PAWL_OK)
        error = text_parse(document_out, bytes_of(text.data, text.size - 1));
    buffer_done(&text);
    diag_locate(path_name(path), diag);
    return error == PAWL_OK || error == PAWL_E_NO_MEMORY ? error : PAWL_E_INVALID;
}

enum pawl_error document_fail(const struct document *document, struct bytes node,
                              const char *format, ...)
{
    const struct yaml_place *place =
        yaml_place_at(&document->places, (size_t)(node.data - document->root.data));
    char text[sizeof document->diag->text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    const uint32_t line = place != NULL ? place->line : 1,
                   column = place != NULL ? place->column : 1;
    mistake_in_file(document->path, line, column, text);
    return diag_fail(document->diag, PAWL_E_INVALID, "%s:%u:%u: %s", path_name(document->path),
                     line, column, text);
}

enum pawl_error document_fail_check(const struct document *document, struct bytes node,
                                    const char *text)
{
    if (!mistake_is_tolerated())
        return document_fail(document, node, "%s", text);

    const struct yaml_place *place =
        yaml_place_at(&document->places, (size_t)(node.data - document->root.data));
    log_print("warn", "%s:%u: %s", path_name(document->path), place != NULL ? place->line : 1,
              text);
    return PAWL_OK;
}

const char *document_path(const struct document *document, const char *path)
{
    const char *slash = strrchr(document->path, '/');
    if (path[0] == '/' || slash == NULL)
        return path;
    const size_t size = strlen(document->path) + strlen(path) + 1;
    char *joined = arena_alloc(document->arena, size);
    if (joined != NULL)
        snprintf(joined, size, "%.*s/%s", (int)(slash - document->path), document->path, path);
    return joined;
}

/* Returns the index of `word` in `names`, or fails with the nearest name and the whole list. */
static enum pawl_error name_find(const struct document *document, struct bytes node,
                                 struct bytes word, const char *kind, const char *what,
                                 const char *const *names, unsigned *index_out)
{
    struct suggestion suggestion;
    char list[200] = "";
    suggestion_begin(&suggestion);
    for (unsigned i = 0; names[i] != NULL; i++) {
        const size_t size = strlen(list);
        *index_out = i;
        if (bytes_equal(word, bytes_string(names[i])))
            return PAWL_OK;
        suggestion_offer(&suggestion, word, bytes_string(names[i]));
        snprintf(list + size, sizeof list - size, "%s%s", i > 0 ? ", " : "", names[i]);
    }
    if (suggestion.text[0] != '\0')
        return document_fail(document, node, "unknown %s '%.*s' in %s%s", kind, TEXT_OF(word), what,
                             suggestion.text);
    return document_fail(document, node, "unknown %s '%.*s' in %s; expected one of: %s", kind,
                         TEXT_OF(word), what, list);
}

enum pawl_error document_keys(const struct document *document, struct bytes node, const char *what,
                              const char *const *keys)
{
    struct node_pair pair;
    unsigned index;
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(document, node, "%s must be a map, with keys such as '%s'", what,
                             keys[0]);
    for (struct node_pairs pairs = node_pairs_of(node); node_pair_next(&pairs, &pair);)
        TRY(name_find(document, pair.key_node, pair.key, "key", what, keys, &index));
    return PAWL_OK;
}

enum pawl_error document_require(const struct document *document, struct bytes map,
                                 const char *what, const char *key)
{
    return value_member(map, key).size > 0
               ? PAWL_OK
               : document_fail(document, map, "%s needs '%s'", what, key);
}

enum pawl_error document_text(const struct document *document, struct bytes node, const char *what,
                              const char **text_out)
{
    char digits[24];
    struct bytes text = {0};
    int64_t integer;
    if (value_kind_of(node) == VALUE_INTEGER && value_integer(node, &integer))
        text =
            bytes_of(digits, (size_t)snprintf(digits, sizeof digits, "%lld", (long long)integer));
    else if (!value_string(node, &text) || text.size == 0 || memchr(text.data, 0, text.size))
        return document_fail(document, node, "'%s' must be a string that is not empty", what);
    if (memmem(text.data, text.size, "${", 2) != NULL)
        return document_fail(document, node, "'%s' cannot contain an expression", what);
    *text_out = arena_string(document->arena, text);
    return *text_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error document_member(const struct document *document, struct bytes map, const char *key,
                                const char **text_out)
{
    const struct bytes node = value_member(map, key);
    return node.size > 0 ? document_text(document, node, key, text_out) : PAWL_OK;
}

enum pawl_error document_choice(const struct document *document, struct bytes map, const char *key,
                                const char *const *choices, unsigned *index_out)
{
    const char *text = choices[0];
    TRY(document_member(document, map, key, &text));
    return name_find(document, value_member(map, key), bytes_string(text), "value", key, choices,
                     index_out);
}
