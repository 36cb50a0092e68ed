#include "programs/common/formats/xml.h"

#include <assert.h>
#include <expat.h>
#include <stdio.h>
#include <strings.h>

#include "programs/common/formats/fields.h"
#include "proto/base/limits.h"

/* Expat 2.9 adds these functions, and deprecates the earlier ones. */
#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
#define XML_GetCurrentLineNumber64   XML_GetCurrentLineNumber
#define XML_GetCurrentColumnNumber64 XML_GetCurrentColumnNumber
#endif

enum {
    /* An element takes up to two levels of a value: a list, and a map. */
    ELEMENT_DEPTH_MAX = (VALUE_DEPTH_MAX - 2) / 2,
    MILLION = 1000000,
    DECLARED_ATTRIBUTES_MAX = 1000, /* the library compares each with the earlier ones */
    CAUSE_BYTES = 120,
};

struct element {
    struct fields members; /* its attributes, and the children that have ended */
    struct buffer text;
    bool has_children;
};

struct reader {
    XML_Parser parser;
    struct xml_options options;
    struct element open[1 + ELEMENT_DEPTH_MAX]; /* the first is the document */
    size_t depth, node_count;

    size_t declaration_end, doctype_end; /* offsets in the text; 0: there is none */
    unsigned long skipped_lines;         /* with the DOCTYPE */
    size_t declared_attribute_count;

    /* Set once a handler has stopped the parser, which may still call other handlers. */
    enum pawl_error error;
    char cause[CAUSE_BYTES];
};

static void reader_stop(struct reader *reader, enum pawl_error error, const char *cause)
{
    reader->error = error;
    snprintf(reader->cause, sizeof reader->cause, "%s", cause);
    (void)XML_StopParser(reader->parser, XML_FALSE);
}

/* ---- elements ---- */

static const char *name_of(const struct reader *reader, const char *name)
{
    const char *colon = reader->options.has_local_names ? strchr(name, ':') : NULL;
    return colon != NULL ? colon + 1 : name;
}

static bool declares_namespace(const char *attribute)
{
    return strcmp(attribute, "xmlns") == 0 || strncmp(attribute, "xmlns:", strlen("xmlns:")) == 0;
}

static void element_started(void *user, const char *name, const char **attributes)
{
    struct reader *reader = user;
    (void)name;
    if (reader->error != PAWL_OK)
        return;
    reader->node_count += 1 + (size_t)XML_GetSpecifiedAttributeCount(reader->parser) / 2;
    if (reader->node_count > (size_t)reader->options.million_nodes_max * MILLION) {
        char cause[CAUSE_BYTES];
        snprintf(cause, sizeof cause,
                 "the document has more than %u,000,000 elements and attributes",
                 reader->options.million_nodes_max);
        reader_stop(reader, PAWL_E_LIMIT, cause);
        return;
    }
    if (reader->depth == ELEMENT_DEPTH_MAX) {
        static_assert(ELEMENT_DEPTH_MAX == 31, "named in the message");
        reader_stop(reader, PAWL_E_LIMIT, "elements are nested more than 31 deep");
        return;
    }

    reader->open[reader->depth].has_children = true;
    struct buffer *pairs = &reader->open[++reader->depth].members.pairs;
    for (; *attributes != NULL; attributes += 2) {
        if (reader->options.has_local_names && declares_namespace(attributes[0]))
            continue;

        const char *key = name_of(reader, attributes[0]);
        const size_t size = strlen(key);
        pack_string_head(pairs, (uint32_t)size + 1);
        buffer_append(pairs, "@", 1);
        buffer_append(pairs, key, size);
        pack_text(pairs, attributes[1]);
    }
}

static void text_added(void *user, const char *text, int size)
{
    struct reader *reader = user;
    buffer_append(&reader->open[reader->depth].text, text, (size_t)size);
}

static bool is_blank(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] > ' ')
            return false;
    return true;
}

static void element_done(struct element *element)
{
    buffer_done(&element->members.pairs);
    buffer_done(&element->text);
    element->has_children = false;
}

static void element_ended(void *user, const char *name)
{
    struct reader *reader = user;
    if (reader->error != PAWL_OK)
        return;
    assert(reader->depth > 0);
    struct element *element = &reader->open[reader->depth--];
    struct buffer *parent = &reader->open[reader->depth].members.pairs;
    const struct bytes text = buffer_bytes(&element->text);
    parent->is_failed |= element->text.is_failed || element->members.pairs.is_failed;

    pack_text(parent, name_of(reader, name));
    if (element->members.pairs.size == 0) {
        pack_string(parent, text);
    } else {
        /* White space between children is only indentation. */
        if (element->has_children ? !is_blank(text) : text.size > 0)
            pack_pair_string(&element->members.pairs, "#text", text);
        fields_take(&element->members, parent);
    }
    element_done(element);
}

/* ---- the DOCTYPE ---- */

/* Expat 2.9 deprecates positions of 32 bits, which suffice for BUFFER_BYTES_MAX. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
static size_t event_end(const struct reader *reader)
{
    return (size_t)XML_GetCurrentByteIndex(reader->parser) +
           (size_t)XML_GetCurrentByteCount(reader->parser);
}
#pragma GCC diagnostic pop

static void declaration_ended(void *user, const char *version, const char *encoding,
                              int is_standalone)
{
    struct reader *reader = user;
    (void)version, (void)encoding, (void)is_standalone;
    reader->declaration_end = event_end(reader);
}

static void doctype_started(void *user, const char *name, const char *system_id,
                            const char *public_id, int has_subset)
{
    struct reader *reader = user;
    (void)system_id, (void)public_id, (void)has_subset;

    if (reader->doctype_end > 0)
        reader_stop(reader, PAWL_E_INVALID, "the document has a second DOCTYPE");
    else if (strcasecmp(name, "html") == 0)
        reader_stop(reader, PAWL_E_INVALID, "it is a web page, such as a login page");
}

static void entity_declared(void *user, const char *name, int is_parameter, const char *value,
                            int size, const char *base, const char *system_id,
                            const char *public_id, const char *notation)
{
    (void)name, (void)is_parameter, (void)value, (void)size;
    (void)base, (void)system_id, (void)public_id, (void)notation;
    reader_stop(
        user, PAWL_E_INVALID,
        "an entity declaration is not allowed; remove <!ENTITY>, and write its text in place");
}

static void attribute_declared(void *user, const char *element, const char *name, const char *type,
                               const char *fallback, int is_required)
{
    struct reader *reader = user;
    (void)element, (void)name, (void)type, (void)is_required;

    if (fallback != NULL)
        reader_stop(reader, PAWL_E_INVALID,
                    "a default value in <!ATTLIST> is not allowed; write the attribute in place");
    else if (++reader->declared_attribute_count > DECLARED_ATTRIBUTES_MAX)
        reader_stop(reader, PAWL_E_LIMIT, "the DOCTYPE declares too many attributes");
}

static void doctype_ended(void *user)
{
    struct reader *reader = user;
    if (reader->error != PAWL_OK)
        return;

    reader->doctype_end = event_end(reader);
    reader->skipped_lines = (unsigned long)XML_GetCurrentLineNumber64(reader->parser) - 1;
    (void)XML_StopParser(reader->parser, XML_FALSE);
}

/* ---- the document ---- */

/* The library itself knows UTF-8, UTF-16, ISO-8859-1 and ASCII. */
static int encoding_requested(void *user, const char *name, XML_Encoding *encoding)
{
    enum { FIRST = 0x80, COUNT = 32, UNASSIGNED = -1 };
    /* Where Windows-1252 differs from ISO-8859-1. */
    static const int differing[COUNT] = {
        0x20ac,     UNASSIGNED, 0x201a, 0x0192, 0x201e, 0x2026,     0x2020, 0x2021,
        0x02c6,     0x2030,     0x0160, 0x2039, 0x0152, UNASSIGNED, 0x017d, UNASSIGNED,
        UNASSIGNED, 0x2018,     0x2019, 0x201c, 0x201d, 0x2022,     0x2013, 0x2014,
        0x02dc,     0x2122,     0x0161, 0x203a, 0x0153, UNASSIGNED, 0x017e, 0x0178};
    (void)user;
    if (strcasecmp(name, "windows-1252") != 0 && strcasecmp(name, "cp1252") != 0)
        return XML_STATUS_ERROR;

    for (int byte = 0; byte <= UINT8_MAX; byte++)
        encoding->map[byte] =
            byte >= FIRST && byte < FIRST + COUNT ? differing[byte - FIRST] : byte;
    return XML_STATUS_OK;
}

static const char *remedy_of(enum XML_Error error)
{
    if (error == XML_ERROR_UNKNOWN_ENCODING)
        return "; use UTF-8, UTF-16, ISO-8859-1 or Windows-1252";
    if (error == XML_ERROR_INVALID_TOKEN)
        return "; escape & and <, and declare an encoding other than UTF-8";
    if (error == XML_ERROR_UNDEFINED_ENTITY)
        return "; write the character itself, or its number, such as &#160;";
    if (error == XML_ERROR_NO_ELEMENTS)
        return "; the document is incomplete";
    return "";
}

static enum pawl_error reader_fail(const struct reader *reader, struct pawl_diag *diag)
{
    const enum XML_Error error = XML_GetErrorCode(reader->parser);
    const bool is_own = reader->error != PAWL_OK;
    if (error == XML_ERROR_NO_MEMORY)
        return PAWL_E_NO_MEMORY;
    return diag_fail(diag, is_own ? reader->error : PAWL_E_INVALID, "line %lu, column %lu: %s%s",
                     reader->skipped_lines +
                         (unsigned long)XML_GetCurrentLineNumber64(reader->parser),
                     (unsigned long)XML_GetCurrentColumnNumber64(reader->parser) + 1,
                     is_own ? reader->cause : XML_ErrorString(error), remedy_of(error));
}

/* Templates often leave an empty line before the declaration, where XML allows nothing. */
static struct bytes declaration_find(struct bytes text)
{
    struct bytes rest = text;
    while (rest.size > 0 && rest.data[0] != '\0' && strchr(" \t\r\n", rest.data[0]) != NULL)
        rest = bytes_of(rest.data + 1, rest.size - 1);
    return bytes_have_prefix(rest, BYTES_LITERAL("<?xml ")) ? rest : text;
}

/* Parses the concatenation of two texts. */
static bool parser_run(struct reader *reader, struct bytes head, struct bytes rest)
{
    XML_Parser parser = reader->parser;
    (void)XML_ParserReset(parser, reader->options.is_utf8 ? "UTF-8" : NULL);
    XML_SetUserData(parser, reader);
    XML_SetElementHandler(parser, element_started, element_ended);
    XML_SetCharacterDataHandler(parser, text_added);
    XML_SetXmlDeclHandler(parser, declaration_ended);
    XML_SetDoctypeDeclHandler(parser, doctype_started, doctype_ended);
    XML_SetEntityDeclHandler(parser, entity_declared);
    XML_SetAttlistDeclHandler(parser, attribute_declared);
    XML_SetUnknownEncodingHandler(parser, encoding_requested, NULL);

    return (head.size == 0 || XML_Parse(parser, (const char *)head.data, (int)head.size,
                                        XML_FALSE) == XML_STATUS_OK) &&
           XML_Parse(parser, (const char *)rest.data, (int)rest.size, XML_TRUE) == XML_STATUS_OK;
}

/* After a DOCTYPE that names a DTD, the library drops an unknown entity from an attribute without
 * any report. The parser therefore stops after the DOCTYPE, and restarts on the text without it. */
static bool document_parse(struct reader *reader, struct bytes text)
{
    if (parser_run(reader, bytes_of(NULL, 0), text))
        return true;
    if (reader->doctype_end == 0)
        return false;

    assert(reader->declaration_end < reader->doctype_end && reader->doctype_end <= text.size);
    return parser_run(reader, bytes_of(text.data, reader->declaration_end),
                      bytes_of(text.data + reader->doctype_end, text.size - reader->doctype_end));
}

enum pawl_error xml_read_with(struct bytes text, struct xml_options options,
                              struct buffer *value_out, struct pawl_diag *diag)
{
    options.million_nodes_max += options.million_nodes_max == 0;
    text = declaration_find(text);
    if (text.size > BUFFER_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the document exceeds %zu MiB",
                         BUFFER_BYTES_MAX >> 20);
    struct reader reader = {.parser = XML_ParserCreate(NULL), .options = options};
    if (reader.parser == NULL)
        return PAWL_E_NO_MEMORY;

    enum pawl_error error = PAWL_OK;
    if (document_parse(&reader, text))
        fields_take(&reader.open[0].members, value_out);
    else
        error = reader_fail(&reader, diag);

    for (size_t i = 0; i <= reader.depth; i++)
        element_done(&reader.open[i]);
    XML_ParserFree(reader.parser);
    return error == PAWL_OK && value_out->is_failed ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error xml_read(struct bytes text, struct buffer *value_out, struct pawl_diag *diag)
{
    return xml_read_with(text, (struct xml_options){0}, value_out, diag);
}
