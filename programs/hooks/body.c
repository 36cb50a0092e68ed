#include "programs/hooks/body.h"

#include "programs/common/files/store.h"
#include "programs/common/formats/disposition.h"
#include "programs/common/formats/multipart.h"
#include "programs/common/formats/xml.h"
#include "programs/common/rules/numbers.h"
#include "programs/hooks/form.h"
#include "proto/base/limits.h"

#define PAYLOAD_FIELD BYTES_LITERAL("payload=")

enum syntax { SYNTAX_JSON, SYNTAX_PAYLOAD, SYNTAX_FORM, SYNTAX_XML, SYNTAX_MULTIPART, SYNTAX_FILE };

struct reader {
    const char *namespace_name;
    const struct endpoint *endpoint;
    const struct post *post;
    struct body *body;
};

static enum syntax syntax_of(const struct endpoint *endpoint, const struct post *post)
{
    if (endpoint->body == BODY_FILE)
        return SYNTAX_FILE;
    if (endpoint->body == BODY_XML)
        return SYNTAX_XML;
    if (endpoint->body == BODY_MULTIPART && multipart_has_boundary(post->body))
        return SYNTAX_MULTIPART;
    if (endpoint->scheme.has_payload_field && bytes_have_prefix(post->body, PAYLOAD_FIELD))
        return SYNTAX_PAYLOAD;
    return form_is_posted(post) ? SYNTAX_FORM : SYNTAX_JSON;
}

bool body_can_have_files(const struct endpoint *endpoint, const struct post *post)
{
    const enum syntax syntax = syntax_of(endpoint, post);
    return syntax == SYNTAX_FILE || syntax == SYNTAX_MULTIPART;
}

/* ---- files ---- */

static enum pawl_error file_put(void *user, const struct multipart_file *file,
                                struct buffer *value_out, struct pawl_diag *diag)
{
    const struct reader *reader = user;
    struct file_reference reference;
    const enum pawl_error error =
        file_store_put(reader->endpoint->store, reader->namespace_name, file->content, file->name,
                       file->type, &reference, diag);

    reader->body->is_unstored = error != PAWL_OK;
    if (error == PAWL_OK)
        file_reference_pack(&reference, value_out);
    return error;
}

static enum pawl_error whole_store(struct reader *reader, struct pawl_diag *diag)
{
    const struct post *post = reader->post;
    struct buffer name = {0};
    disposition_file_name(post_header(post, "content-disposition"), bytes_of(NULL, 0), &name);
    struct multipart_file file = {.content = post->body,
                                  .name = buffer_bytes(&name),
                                  .type = post_header(post, "content-type")};
    if (file.name.size == 0)
        file.name = bytes_string(strrchr(reader->endpoint->path, '/') + 1);

    const enum pawl_error error = file_put(reader, &file, &reader->body->data, diag);
    buffer_done(&name);
    return reader->body->data.is_failed ? PAWL_E_NO_MEMORY : error;
}

/* ---- JSON ---- */

static enum pawl_error json_parse(struct bytes text, struct body *body, struct pawl_diag *diag)
{
    /* The limits of a payload apply only to what a rule takes from the body. */
    static const struct value_limits limits = {BUFFER_BYTES_MAX, VALUE_DEPTH_MAX, UINT32_MAX};

    return numbers_json_read(text.size > 0 ? text : BYTES_LITERAL("null"), &limits, &body->data,
                             &body->rounded, diag);
}

/* Some senders post their JSON as the one field of a form. */
static enum pawl_error payload_parse(struct bytes form, struct body *body, struct pawl_diag *diag)
{
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    const struct bytes text = form_unescape(
        bytes_of(form.data + PAYLOAD_FIELD.size, form.size - PAYLOAD_FIELD.size), &arena);

    const enum pawl_error error =
        text.data != NULL ? json_parse(text, body, diag) : PAWL_E_NO_MEMORY;
    arena_done(&arena);
    return error;
}

/* ---- any body ---- */

static enum pawl_error syntax_parse(struct reader *reader, enum syntax syntax,
                                    struct pawl_diag *diag)
{
    const struct bytes text = reader->post->body;
    struct body *body = reader->body;

    switch (syntax) {
    case SYNTAX_JSON:
        return json_parse(text, body, diag);
    case SYNTAX_PAYLOAD:
        return payload_parse(text, body, diag);
    case SYNTAX_FORM:
        return form_read(text, post_header(reader->post, "content-type"), &body->data, diag);
    case SYNTAX_XML:
        return xml_read_with(
            text, (struct xml_options){.has_local_names = reader->endpoint->has_local_names},
            &body->data, diag);
    case SYNTAX_MULTIPART:
        return multipart_read(text, &(struct multipart_store){file_put, reader}, &body->data, diag);
    case SYNTAX_FILE:
        break;
    }
    return whole_store(reader, diag);
}

static const char *remedy_of(enum syntax syntax, struct bytes text)
{
    if (syntax != SYNTAX_XML && bytes_have_prefix(text, BYTES_LITERAL("<")))
        return "; for XML, set 'body: xml'";
    if (syntax != SYNTAX_MULTIPART && multipart_has_boundary(text))
        return "; for a multipart form, set 'body: multipart'";
    return "";
}

enum pawl_error body_read(const char *namespace_name, const struct endpoint *endpoint,
                          const struct post *post, struct body *body, struct pawl_diag *diag)
{
    struct reader reader = {namespace_name, endpoint, post, body};
    struct pawl_diag cause = {0};
    const enum syntax syntax = syntax_of(endpoint, post);
    body->is_multipart = syntax == SYNTAX_MULTIPART;

    const enum pawl_error error = syntax_parse(&reader, syntax, &cause);
    if (error == PAWL_OK)
        return PAWL_OK;

    body->is_compressed = error == PAWL_E_INVALID && !body->is_unstored && post_is_compressed(post);
    if (body->is_compressed)
        return diag_fail(diag, error, COMPRESSION_PROBLEM);

    const char *text = cause.text[0] != '\0' ? cause.text : pawl_error_text(error);
    if (syntax == SYNTAX_FORM || syntax == SYNTAX_FILE || body->is_unstored)
        return diag_fail(diag, error, "%s", text);
    return diag_fail(diag, error, "the body cannot be read as %s: %s%s",
                     syntax == SYNTAX_XML         ? "XML"
                     : syntax == SYNTAX_MULTIPART ? "a multipart form"
                                                  : "JSON",
                     text, remedy_of(syntax, post->body));
}

void body_done(struct body *body)
{
    buffer_done(&body->data);
    buffer_done(&body->rounded);
}
