/* YAML text to a value, event by event.
 *
 * 1. libyaml cuts the text into events; what a plain scalar means is decided in yaml_scalar.c.
 * 2. libyaml counts characters, everything else here counts bytes: `spot` is one place in both.
 * 3. A text that begins like JSON is tried as JSON first: libyaml refuses some of it (surrogate
 *    pairs, keys of more than 1,024 bytes).
 * 4. An alias is built like what stands in the text, so it meets the same limits. Its own place is
 *    that of the alias; what lies inside keeps the places where it was written.
 */
#include "proto/text/yaml.h"

#include <yaml.h>

#include <stdlib.h>

#include "proto/base/text_place.h"
#include "proto/base/utf8.h"
#include "proto/text/json_hint.h"
#include "proto/text/json_quoting.h"
#include "proto/text/yaml_anchor.h"
#include "proto/text/yaml_hint.h"
#include "proto/text/yaml_merge.h"
#include "proto/text/yaml_scalar.h"
#include "proto/text/yaml_tag.h"

struct spot {
    size_t character;
    size_t offset;
};

/* An open list or map. */
struct open {
    struct bytes anchor; /* its name; empty: none */
    uint32_t merge_node; /* its key `<<`; 0: none */
};

/* libyaml rejects a tab at the start of the first line of a literal block, which YAML allows. Such
 * a tab is masked in a copy of the text, which is then parsed again, and restored in the scalar. */
struct tabs {
    uint8_t *copy;   /* NULL until a tab is masked */
    size_t masked;   /* offset of the last masked tab */
    size_t restored; /* offset of the last restored tab */
    size_t rejected; /* offset of a tab that may need masking; 0: none */
};
#define TAB_CANNOT_INDENT  "a tab cannot indent; YAML wants spaces"
#define TAB_MASK           'x'
#define REPARSED_BYTES_MAX ((size_t)4 << 20)

struct reader {
    struct tabs *tabs;
    yaml_parser_t parser;
    struct bytes text;
    struct spot spot;
    struct value_builder *builder;
    struct pawl_diag *diag;
    struct yaml_anchors anchors;
    struct open open[VALUE_STACK_MAX + 1]; /* by the builder's depth */
    bool has_document;
    bool is_at_end;
};

static enum pawl_error fail(const struct reader *reader, size_t offset, enum pawl_error error,
                            const char *what)
{
    text_place_tell(reader->text, offset, reader->diag);
    return diag_fail(reader->diag, error, "%s", what);
}

static enum pawl_error builder_fail(const struct reader *reader, enum pawl_error error)
{
    return fail(reader, reader->builder->problem_mark, error, reader->builder->problem);
}

static bool is_continuation(struct bytes text, size_t offset)
{
    return offset < text.size && (text.data[offset] & 0xc0) == 0x80;
}

/* The offset of a mark of libyaml. */
static size_t offset_of(struct reader *reader, yaml_mark_t mark)
{
    struct spot *spot = &reader->spot;
    for (; spot->character < mark.index && spot->offset < reader->text.size; spot->character++)
        do
            spot->offset++;
        while (is_continuation(reader->text, spot->offset));
    for (; spot->character > mark.index; spot->character--)
        do
            spot->offset--;
        while (is_continuation(reader->text, spot->offset));
    return spot->offset;
}

static enum pawl_error parser_fail(struct reader *reader)
{
    const yaml_parser_t *parser = &reader->parser;
    const char *problem = parser->problem != NULL ? parser->problem : "not YAML";
    if (parser->error == YAML_MEMORY_ERROR)
        return fail(reader, 0, PAWL_E_NO_MEMORY, "no memory to read the text");
    if (parser->error == YAML_READER_ERROR)
        return fail(reader, parser->problem_offset, PAWL_E_INVALID, problem);
    const size_t offset = offset_of(reader, parser->problem_mark);
    if (offset < reader->text.size && reader->text.data[offset] == '\t') {
        const size_t context = offset_of(reader, parser->context_mark);
        if (parser->context != NULL && context < offset && reader->text.data[context] == '|')
            reader->tabs->rejected = offset;
        return fail(reader, offset, PAWL_E_INVALID, TAB_CANNOT_INDENT);
    }
    const char *hint = yaml_hint(reader->text, offset);
    text_place_tell(reader->text, offset, reader->diag);
    if (parser->context == NULL)
        return diag_fail(reader->diag, PAWL_E_INVALID, "%s%s", problem, hint);
    return diag_fail(reader->diag, PAWL_E_INVALID, "%s, %s%s", parser->context, problem, hint);
}

/* Also the tag `!`, which libyaml does not tell; it stands before or behind an anchor. */
static const char *scalar_tag(const struct reader *reader, const yaml_event_t *event, size_t at)
{
    const yaml_char_t *anchor = event->data.scalar.anchor;
    if (event->data.scalar.tag != NULL)
        return (const char *)event->data.scalar.tag;
    if (anchor != NULL && at < reader->text.size && reader->text.data[at] == '&')
        for (at += 1 + strlen((const char *)anchor); at < reader->text.size; at++)
            if (strchr(" \t\r\n", reader->text.data[at]) == NULL)
                break;
    return at < reader->text.size && reader->text.data[at] == '!' ? "!" : NULL;
}

/* libyaml ends the name of an anchor at a colon, and reads the rest of it as the value. */
static enum pawl_error anchor_check(const struct reader *reader, size_t offset,
                                    const yaml_char_t *anchor)
{
    const struct bytes text = reader->text;
    const uint8_t *sign =
        anchor != NULL ? memchr(text.data + offset, '&', text.size - offset) : NULL;
    const uint8_t *end = sign != NULL ? sign + 1 + strlen((const char *)anchor) : NULL;
    if (end == NULL || end >= text.data + text.size || (*end != ':' && *end != '?'))
        return PAWL_OK;
    return fail(reader, offset, PAWL_E_INVALID,
                "the name of an anchor can have only letters, digits, '-' and '_'");
}

static enum pawl_error document_start(struct reader *reader, const yaml_event_t *event,
                                      size_t offset)
{
    if (reader->has_document)
        return fail(reader, offset, PAWL_E_INVALID, "expected one document only");
    if (event->data.document_start.tag_directives.start !=
        event->data.document_start.tag_directives.end)
        return fail(reader, offset, PAWL_E_INVALID, "%TAG is not supported");
    reader->has_document = true;
    return PAWL_OK;
}

static enum pawl_error anchors_fail(const struct reader *reader, size_t offset)
{
    if (!reader->anchors.is_past_limit)
        return fail(reader, offset, PAWL_E_NO_MEMORY, "no memory for the anchors");
    text_place_tell(reader->text, offset, reader->diag);
    return diag_fail(reader->diag, PAWL_E_LIMIT,
                     "there is too much that has an anchor; the limit is %d anchors and %zu MiB",
                     TEXT_ANCHORS_MAX, TEXT_ANCHORED_MAX >> 20);
}

static enum pawl_error container_start(struct reader *reader, bool is_map,
                                       const yaml_char_t *anchor, const yaml_char_t *tag,
                                       size_t offset)
{
    struct value_builder *builder = reader->builder;
    const char *problem = yaml_tag_check_collection((const char *)tag, is_map);
    if (problem != NULL)
        return fail(reader, offset, PAWL_E_INVALID, problem);
    TRY(anchor_check(reader, offset, anchor));
    if (value_builder_is_at_key(builder))
        return fail(reader, offset, PAWL_E_INVALID, "a key must be a scalar");
    const enum pawl_error error = value_builder_open(builder, is_map, (uint32_t)offset);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    struct open *open = &reader->open[builder->depth];
    *open = (struct open){.merge_node = 0};
    if (anchor != NULL && !yaml_anchor_name(&reader->anchors, (const char *)anchor, &open->anchor))
        return anchors_fail(reader, offset);
    return PAWL_OK;
}

static enum pawl_error sequence_start(struct reader *reader, const yaml_event_t *event,
                                      size_t offset)
{
    const yaml_char_t *anchor = event->data.sequence_start.anchor;
    return container_start(reader, false, anchor, event->data.sequence_start.tag, offset);
}

static enum pawl_error mapping_start(struct reader *reader, const yaml_event_t *event,
                                     size_t offset)
{
    const yaml_char_t *anchor = event->data.mapping_start.anchor;
    return container_start(reader, true, anchor, event->data.mapping_start.tag, offset);
}

static enum pawl_error container_end(struct reader *reader, size_t offset)
{
    struct value_builder *builder = reader->builder;
    const struct open *open = &reader->open[builder->depth];
    const uint32_t node = builder->frames[builder->depth].node_index;
    enum pawl_error error = PAWL_OK;
    if (open->merge_node != 0)
        error = yaml_merge(builder, open->merge_node);
    if (error == PAWL_OK)
        error = value_builder_close(builder);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    if (open->anchor.size > 0 && !builder->out->is_failed &&
        !yaml_anchor_value(&reader->anchors, open->anchor, builder, node))
        return anchors_fail(reader, offset);
    return PAWL_OK;
}

static enum pawl_error key_read(struct reader *reader, const struct yaml_scalar *scalar,
                                size_t offset)
{
    struct value_builder *builder = reader->builder;
    pack_string(builder->out, scalar->text);
    if (scalar->is_plain && bytes_equal(scalar->text, BYTES_LITERAL("<<"))) {
        uint32_t *merge_node = &reader->open[builder->depth].merge_node;
        if (*merge_node != 0)
            return fail(reader, offset, PAWL_E_INVALID,
                        "duplicate key; '<<' takes a list of maps, too");
        *merge_node = builder->node_count - 1;
        return PAWL_OK;
    }
    const enum pawl_error error = value_builder_key(builder, scalar->text.size, (uint32_t)offset);
    return error == PAWL_OK ? PAWL_OK : builder_fail(reader, error);
}

static enum pawl_error scalar_read(struct reader *reader, const struct yaml_scalar *scalar,
                                   size_t offset)
{
    const bool is_key = value_builder_is_at_key(reader->builder);
    const enum pawl_error error = value_builder_node(reader->builder, (uint32_t)offset);
    if (error != PAWL_OK)
        return builder_fail(reader, error);
    if (is_key)
        return key_read(reader, scalar, offset);
    if (!scalar->is_plain) {
        pack_string(reader->builder->out, scalar->text);
        return PAWL_OK;
    }
    const char *problem = yaml_scalar_pack(scalar->text, reader->builder->out);
    return problem == NULL ? PAWL_OK : fail(reader, offset, PAWL_E_INVALID, problem);
}

static void tab_restore(struct reader *reader, const yaml_event_t *event, size_t offset)
{
    const size_t end = offset_of(reader, event->end_mark);
    yaml_char_t *first = event->data.scalar.value;
    while (offset < end && reader->tabs->copy[offset] == reader->text.data[offset])
        offset++;
    first += strspn((const char *)first, "\n");
    if (offset < end && *first == TAB_MASK) {
        *first = '\t';
        reader->tabs->restored = offset;
    }
}

static enum pawl_error scalar_event(struct reader *reader, const yaml_event_t *event, size_t offset)
{
    const yaml_char_t *anchor = event->data.scalar.anchor;
    struct yaml_scalar scalar = {bytes_of(event->data.scalar.value, event->data.scalar.length),
                                 event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE};
    const char *problem = yaml_tag_apply(scalar_tag(reader, event, offset), &scalar);
    if (problem == NULL && scalar.is_plain)
        problem = yaml_plain_mistake(reader->text, offset, scalar.text,
                                     value_builder_is_at_key(reader->builder));
    if (problem != NULL)
        return fail(reader, offset, PAWL_E_INVALID, problem);
    TRY(anchor_check(reader, offset, anchor));
    if (reader->tabs->copy != NULL && event->data.scalar.style == YAML_LITERAL_SCALAR_STYLE)
        tab_restore(reader, event, offset);
    if (anchor != NULL && !yaml_anchor_scalar(&reader->anchors, (const char *)anchor, &scalar))
        return anchors_fail(reader, offset);
    return scalar_read(reader, &scalar, offset);
}

static enum pawl_error alias_read(struct reader *reader, const yaml_event_t *event, size_t offset)
{
    struct value_builder *builder = reader->builder;
    const struct bytes name = bytes_string((const char *)event->data.alias.anchor);
    const struct yaml_anchor *anchor = yaml_anchor_find(&reader->anchors, name);
    if (anchor == NULL) {
        text_place_tell(reader->text, offset, reader->diag);
        return diag_fail(reader->diag, PAWL_E_INVALID, "no value that ends before here is '&%.*s'",
                         (int)utf8_cut(name, 120).size, (const char *)name.data);
    }
    if (anchor->value.size == 0)
        return scalar_read(reader, &anchor->scalar, offset);
    if (value_builder_is_at_key(builder))
        return fail(reader, offset, PAWL_E_INVALID, "a key must be a scalar");
    const enum pawl_error error =
        yaml_anchor_replay(&reader->anchors, anchor, builder, (uint32_t)offset);
    return error == PAWL_OK ? PAWL_OK : fail(reader, offset, error, builder->problem);
}

static enum pawl_error stream_end(struct reader *reader, size_t offset)
{
    reader->is_at_end = true;
    if (!reader->has_document) {
        const enum pawl_error error = value_builder_node(reader->builder, (uint32_t)offset);
        if (error != PAWL_OK)
            return builder_fail(reader, error);
        pack_null(reader->builder->out);
    }
    const enum pawl_error error = value_builder_check(reader->builder, (uint32_t)offset);
    return error == PAWL_OK ? PAWL_OK : builder_fail(reader, error);
}

static enum pawl_error event_read(struct reader *reader, const yaml_event_t *event)
{
    const size_t offset = offset_of(reader, event->start_mark);
    switch (event->type) {
    case YAML_NO_EVENT:
    case YAML_STREAM_START_EVENT:
    case YAML_DOCUMENT_END_EVENT:
        return PAWL_OK;
    case YAML_STREAM_END_EVENT:
        return stream_end(reader, offset);
    case YAML_DOCUMENT_START_EVENT:
        return document_start(reader, event, offset);
    case YAML_ALIAS_EVENT:
        return alias_read(reader, event, offset);
    case YAML_SCALAR_EVENT:
        return scalar_event(reader, event, offset);
    case YAML_SEQUENCE_START_EVENT:
        return sequence_start(reader, event, offset);
    case YAML_MAPPING_START_EVENT:
        return mapping_start(reader, event, offset);
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
        return container_end(reader, offset);
    }
    return PAWL_E_INTERNAL;
}

static enum pawl_error events_read(struct reader *reader)
{
    while (!reader->is_at_end) {
        yaml_event_t event;
        if (yaml_parser_parse(&reader->parser, &event) == 0)
            return parser_fail(reader);
        const enum pawl_error error = event_read(reader, &event);
        yaml_event_delete(&event);
        TRY(error);
    }
    return PAWL_OK;
}

static enum pawl_error yaml_build(struct bytes text, struct tabs *tabs,
                                  struct value_builder *builder, struct pawl_diag *diag)
{
    struct reader reader = {.tabs = tabs, .text = text, .builder = builder, .diag = diag};
    const uint8_t *input = tabs->copy != NULL ? tabs->copy : text.data;
    TRY(text_check(text, diag));
    if (yaml_parser_initialize(&reader.parser) == 0)
        return fail(&reader, 0, PAWL_E_NO_MEMORY, "no memory to read the text");
    yaml_parser_set_encoding(&reader.parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&reader.parser, input, text.size);
    enum pawl_error error = events_read(&reader);
    if (tabs->restored != tabs->masked) { /* it was indentation after all */
        tabs->rejected = 0;
        error = fail(&reader, tabs->masked, PAWL_E_INVALID, TAB_CANNOT_INDENT);
    }
    yaml_anchors_done(&reader.anchors);
    yaml_parser_delete(&reader.parser);
    return error;
}

static bool looks_like_json(struct bytes text)
{
    size_t i = 0;
    while (i < text.size && text.data[i] != 0 && strchr(" \t\r\n", text.data[i]) != NULL)
        i++;
    return i < text.size && text.data[i] != 0 && strchr("{[\"", text.data[i]) != NULL;
}

static int mark_compare(const void *left, const void *right)
{
    const struct value_node *a = left, *b = right;
    return (a->mark > b->mark) - (a->mark < b->mark);
}

static int offset_compare(const void *left, const void *right)
{
    const struct yaml_place *a = left, *b = right;
    return (a->offset > b->offset) - (a->offset < b->offset);
}

/* One walk through the text, in the order of the marks, which is not that of the nodes where there
 * were aliases. */
static enum pawl_error places_keep(struct buffer *nodes, struct bytes text, struct arena *arena,
                                   struct yaml_places *places_out, struct pawl_diag *diag)
{
    struct value_node *node = (struct value_node *)(void *)nodes->data;
    const size_t count = nodes->size / sizeof *node;
    struct text_place at = TEXT_PLACE_BEGIN;
    struct yaml_place *places = arena_array(arena, count, sizeof *places);
    if (places == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the places");
    qsort(node, count, sizeof *node, mark_compare);
    for (size_t i = 0; i < count; i++) {
        text_place_advance(&at, text, node[i].mark);
        places[i] = (struct yaml_place){node[i].offset, at.line, at.column};
    }
    qsort(places, count, sizeof *places, offset_compare);
    *places_out = (struct yaml_places){places, count};
    return PAWL_OK;
}

struct request {
    struct bytes text;
    const struct value_limits *limits;
    struct arena *arena;
    struct yaml_places *places_out;
};

/* tabs NULL: reads the text as JSON. */
static enum pawl_error read_with(struct tabs *tabs, const struct request *request,
                                 struct buffer *value_out, struct pawl_diag *diag)
{
    struct value_builder builder;
    struct buffer nodes = {0};
    value_builder_init(&builder, value_out, &nodes, request->limits);
    enum pawl_error error = tabs != NULL ? yaml_build(request->text, tabs, &builder, diag)
                                         : json_build(request->text, &builder, diag);
    if (error == PAWL_OK && request->places_out != NULL)
        error = places_keep(&nodes, request->text, request->arena, request->places_out, diag);
    buffer_done(&nodes);
    return value_builder_finish(&builder, error);
}

enum pawl_error yaml_read(struct bytes text, const struct value_limits *limits, struct arena *arena,
                          struct buffer *value_out, struct yaml_places *places_out,
                          struct pawl_diag *diag)
{
    text = text_unmarked(text);
    const struct request request = {text, limits, arena, places_out};
    struct pawl_diag as_json = {.line = 0};
    if (looks_like_json(text) && read_with(NULL, &request, value_out, &as_json) == PAWL_OK)
        return PAWL_OK;
    /* With keys in quotes, the text was written as JSON, and YAML would misread it. */
    if (as_json.line > 0 && memmem(text.data, text.size, "\":", 2) != NULL &&
        json_error_is_yaml_string(text, &as_json)) {
        json_explain(text, &as_json);
        if (diag != NULL)
            *diag = as_json;
        return PAWL_E_INVALID;
    }
    struct tabs tabs = {.copy = NULL};
    enum pawl_error error = read_with(&tabs, &request, value_out, diag);
    for (size_t reparsed = text.size; tabs.rejected != 0 && reparsed <= REPARSED_BYTES_MAX;
         reparsed += text.size) {
        if (tabs.copy == NULL && (tabs.copy = malloc(text.size)) != NULL)
            memcpy(tabs.copy, text.data, text.size);
        if (tabs.copy == NULL)
            break;
        tabs = (struct tabs){.copy = tabs.copy, .masked = tabs.rejected};
        tabs.copy[tabs.masked] = TAB_MASK;
        if (diag != NULL)
            *diag = (struct pawl_diag){.line = 0};
        error = read_with(&tabs, &request, value_out, diag);
    }
    free(tabs.copy);
    return error;
}

const struct yaml_place *yaml_place_at(const struct yaml_places *places, size_t offset)
{
    size_t begin = 0,
           end = places->count; /* all before begin are at most offset, none from end on */
    while (begin < end) {
        const size_t middle = begin + (end - begin) / 2;
        if (places->place[middle].offset <= offset)
            begin = middle + 1;
        else
            end = middle;
    }
    return begin == 0 ? NULL : &places->place[begin - 1];
}
