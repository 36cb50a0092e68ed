#include "programs/hooks/scheme.h"

#define HMAC_KEYS "prefix", "content", "timestamp", "algorithm", "encoding", "secretEncoding"

const struct scheme scheme_presets[] = {
    {.kind = SCHEME_STANDARD,
     .signature = {"webhook-signature", "v1,"},
     .timestamp = {"webhook-timestamp", NULL},
     .content = "{header:webhook-id}.{timestamp}.{body}",
     .encoding = ENCODING_BASE64,
     .secret_encoding = ENCODING_BASE64,
     .id_header = "webhook-id"},
    {.kind = SCHEME_GITHUB,
     .signature = {"x-hub-signature-256", "sha256="},
     .content = "{body}",
     .encoding = ENCODING_HEX,
     .has_payload_field = true},
    /* Stripe changes `pending_webhooks` between the deliveries of an event. */
    {.kind = SCHEME_STRIPE,
     .signature = {"stripe-signature", "v1="},
     .timestamp = {"stripe-signature", "t="},
     .content = "{timestamp}.{body}",
     .encoding = ENCODING_HEX,
     .id_member = "id"},
    {.kind = SCHEME_TOKEN},
    /* Different topics, such as orders/create and orders/paid, can have the same body. */
    {.kind = SCHEME_SHOPIFY,
     .signature = {"x-shopify-hmac-sha256", NULL},
     .content = "{body}",
     .encoding = ENCODING_BASE64,
     .id_header = "x-shopify-webhook-id"},
    {.kind = SCHEME_SLACK,
     .signature = {"x-slack-signature", "v0="},
     .timestamp = {"x-slack-request-timestamp", NULL},
     .content = "v0:{timestamp}:{body}",
     .encoding = ENCODING_HEX,
     .id_member = "event_id",
     .has_payload_field = true,
     .is_reply_empty = true},
    {.kind = SCHEME_HMAC, .content = "{body}", .is_reply_empty = true},
};

enum piece_kind scheme_piece_take(const char **content, struct bytes *text_out)
{
    static const char *const starts[] = {[PIECE_BODY] = "{body}",
                                         [PIECE_FORM] = "{form}",
                                         [PIECE_TIMESTAMP] = "{timestamp}",
                                         [PIECE_HEADER] = "{header:"};
    *text_out = bytes_of(*content, strcspn(*content, "{"));
    *content += text_out->size;
    if (text_out->size > 0)
        return PIECE_TEXT;
    for (enum piece_kind kind = PIECE_BODY; kind <= PIECE_HEADER; kind++) {
        if (strncmp(*content, starts[kind], strlen(starts[kind])) != 0)
            continue;
        *content += strlen(starts[kind]);
        if (kind != PIECE_HEADER)
            return kind;
        *text_out = bytes_of(*content, strspn(*content, NAME_CHARACTERS));
        if (text_out->size == 0 || (*content)[text_out->size] != '}')
            break;
        *content += text_out->size + 1;
        return kind;
    }
    return PIECE_INVALID;
}

static enum pawl_error entry_read(const struct document *document, struct bytes map,
                                  struct header_entry *entry)
{
    TRY(document_member(document, map, "header", &entry->header));
    if (entry->header != NULL && entry->header[strspn(entry->header, NAME_CHARACTERS)])
        return document_fail(document, value_member(map, "header"),
                             "'header' must be the name of a header, such as X-Gitlab-Token");
    return document_member(document, map, "prefix", &entry->prefix);
}

/* A signature that omits the body or the timestamp would not protect them. */
static enum pawl_error content_check(const struct document *document, struct bytes node,
                                     const struct scheme *scheme)
{
    bool has[PIECE_INVALID + 1] = {false};
    struct bytes text;
    for (const char *rest = scheme->content; *rest != '\0' && !has[PIECE_INVALID];)
        has[scheme_piece_take(&rest, &text)] = true;
    if (has[PIECE_INVALID])
        return document_fail(document, node,
                             "'content' has an unknown placeholder; use {body}, {form}, "
                             "{timestamp} or {header:NAME}");
    if (has[PIECE_BODY] == has[PIECE_FORM])
        return document_fail(document, node, "'content' needs either {body} or {form}");
    if (has[PIECE_TIMESTAMP] != (scheme->timestamp.header != NULL))
        return document_fail(document, node,
                             "set both 'timestamp' and a 'content' with {timestamp}, or neither");
    return PAWL_OK;
}

static enum pawl_error hmac_read(const struct document *document, struct bytes node,
                                 struct scheme *scheme)
{
    const struct bytes timestamp = value_member(node, "timestamp");
    unsigned algorithm, encoding, secret_encoding;
    TRY(document_require(document, node, "the scheme 'hmac'", "header"));
    TRY(entry_read(document, node, &scheme->signature));
    TRY(document_choice(document, node, "algorithm", NAMES("sha256", "sha1", "sha512"),
                        &algorithm));
    TRY(document_choice(document, node, "encoding", NAMES("hex", "base64"), &encoding));
    TRY(document_choice(document, node, "secretEncoding", NAMES("text", "hex", "base64"),
                        &secret_encoding));
    scheme->algorithm = (enum algorithm)algorithm;
    scheme->encoding = (enum encoding)(ENCODING_HEX + encoding);
    scheme->secret_encoding = (enum encoding)secret_encoding;
    if (timestamp.size > 0) {
        TRY(document_keys(document, timestamp, "'timestamp'", NAMES("header", "prefix")));
        TRY(document_require(document, timestamp, "'timestamp'", "header"));
        TRY(entry_read(document, timestamp, &scheme->timestamp));
    }
    TRY(document_member(document, node, "content", &scheme->content));
    return content_check(document, node, scheme);
}

static enum pawl_error parameter_read(const struct document *document, struct bytes node,
                                      struct scheme *scheme)
{
    const struct bytes given = value_member(node, "query");
    if (given.size == 0)
        return PAWL_OK;
    if (scheme->kind != SCHEME_TOKEN || value_member(node, "header").size > 0)
        return document_fail(document, node_key(node, "query"),
                             "only the scheme 'token' has a 'query' in 'verify', and only in place "
                             "of 'header'");

    TRY(document_text(document, given, "query", &scheme->token_parameter));
    const char *name = scheme->token_parameter;
    if (name[strspn(name, NAME_CHARACTERS ".")] != '\0')
        return document_fail(document, given,
                             "'query' in 'verify' must be the name of a parameter, such as code");
    return PAWL_OK;
}

enum pawl_error scheme_read(const struct document *document, struct bytes node,
                            struct scheme *scheme_out)
{
    unsigned kind;
    TRY(document_keys(document, node, "'verify'",
                      NAMES("scheme", "secret", "header", "query", HMAC_KEYS)));
    TRY(document_require(document, node, "'verify'", "scheme"));
    TRY(document_choice(document, node, "scheme",
                        NAMES("standard", "github", "stripe", "token", "shopify", "slack", "hmac"),
                        &kind));
    *scheme_out = scheme_presets[kind];
    TRY(parameter_read(document, node, scheme_out));
    if (kind == SCHEME_HMAC)
        return hmac_read(document, node, scheme_out);
    for (const char *const *key = NAMES(HMAC_KEYS); *key != NULL; key++)
        if (value_member(node, *key).size > 0)
            return document_fail(document, node_key(node, *key), "only the scheme 'hmac' has '%s'",
                                 *key);
    if (kind != SCHEME_TOKEN && value_member(node, "header").size > 0)
        return document_fail(document, node_key(node, "header"),
                             "only the scheme 'token' or 'hmac' has a 'header'");
    return entry_read(document, node, &scheme_out->signature);
}
