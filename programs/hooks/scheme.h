/* How a sender proves and identifies its deliveries: the settings under `verify`, or a preset. */
#ifndef PAWL_HOOKS_SCHEME_H
#define PAWL_HOOKS_SCHEME_H

#include "programs/common/resources/document.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

enum scheme_kind {
    SCHEME_STANDARD,
    SCHEME_GITHUB,
    SCHEME_STRIPE,
    SCHEME_TOKEN,
    SCHEME_SHOPIFY,
    SCHEME_SLACK,
    SCHEME_HMAC
};
enum algorithm { ALGORITHM_SHA256, ALGORITHM_SHA1, ALGORITHM_SHA512 };
enum encoding { ENCODING_TEXT, ENCODING_HEX, ENCODING_BASE64 };

/* A header's value; with a prefix, the rest of the entry of its list that starts with it. */
struct header_entry {
    const char *header, *prefix;
};

struct scheme {
    enum scheme_kind kind;
    struct header_entry signature; /* without a header: a token in Authorization or the query */
    const char *token_parameter;   /* of the query; NULL: a header has the proof */
    struct header_entry timestamp; /* without a header: none */
    const char *content;           /* what is signed, with placeholders; NULL for a token */
    enum algorithm algorithm;
    enum encoding encoding, secret_encoding;
    const char *id_header, *id_member; /* what identifies a delivery; NULL: its body */
    bool has_payload_field;            /* JSON can arrive as the form payload=JSON */
    bool is_reply_empty;               /* the sender may show the body of a 200 to its user */
};

/* Indexed by kind. For tests. */
extern const struct scheme scheme_presets[];

enum piece_kind {
    PIECE_BODY,
    PIECE_FORM,
    PIECE_TIMESTAMP,
    PIECE_HEADER,
    PIECE_TEXT,
    PIECE_INVALID
};

/* Takes the first piece of a `content` that is not empty. `text_out` gets the literal text, or the
 * name of the header. */
enum piece_kind scheme_piece_take(const char **content, struct bytes *text_out);
/* Reads a `verify` map, apart from its secret. */
MUST_USE enum pawl_error scheme_read(const struct document *document, struct bytes node,
                                     struct scheme *scheme_out);

#endif
