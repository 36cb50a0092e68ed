/* A credential, as a row holds it under the open half of its key: whose it is, and what he may do
 * who proves to hold the secret half. No node ever sees that one.
 *
 * Each node has all of these rows in memory (node/replica/sessions/credentials.h). An entry that
 * changes one begins with it.
 */
#ifndef PAWL_PROTO_CREDENTIAL_H
#define PAWL_PROTO_CREDENTIAL_H

#include "proto/base/limits.h"
#include "proto/messages/key_text.h"
#include "proto/messages/rights.h"

enum credential_kind {
    CREDENTIAL_PERSON = 1,
    CREDENTIAL_SERVICE,
    CREDENTIAL_WORKER,
    CREDENTIAL_TOKEN, /* lets nodes join */
};

enum { GROUPS_MAX = 256, SUBJECT_BYTES = 32, ENDED_LOGINS_MAX = 64 };

struct credential_row {
    struct bytes name;
    uint8_t kind;       /* enum credential_kind; 0: not a row, but somebody on a node itself */
    struct list rights; /* struct right */
    uint64_t created_us;
    uint64_t expires_us;     /* by the cluster's clock; 0: it is valid until it is deleted */
    struct bytes created_by; /* name of a credential */
    struct list nodes; /* struct bytes: of a token, the names of nodes that it lets in; none: one */
    struct id128 joined; /* ... of whatever name: this was its data. None: nobody has come yet */
    struct list groups;  /* struct bytes: for human tasks */
    struct bytes email;  /* for request forms; may be empty */
    bool has_standard_names; /* it was created while the cluster required safe defaults */
    bool is_new;             /* a release after 0.8.0 created it */
    /* The IDs of browser sessions that have logged out, concatenated in ascending order, which is
     * that of their expiry. In a full list, the first also stands for all earlier ones. */
    struct bytes ended_logins;
    /* Only in the rows of issued.h: */
    struct bytes key;           /* the whole public key */
    struct bytes subject;       /* a digest of the identity */
    struct bytes issuer;        /* the public key of the credential that issued this one */
    uint64_t issuer_created_us; /* tells that credential from a later one with the same key */
    bool is_blocked;
    struct bytes primary_key; /* of a scoped credential */
    struct bytes scoped_keys; /* of a primary one: concatenated, the least recently issued first */
    uint64_t own_expires_us;  /* its expiry before scoped credentials extended it; 0: the same */
};

extern const struct schema schema_credential_row;

/* Returns false for the ID "none", which a caller without a browser session has. */
bool credential_login_has_ended(const struct credential_row *row, struct id128 login);

/* Returns whether the text is a single address of the form NAME@DOMAIN. */
bool credential_email_is_valid(struct bytes text);

/* What the session that a client has drawn is called in rows: of another key it is another one. */
struct id128 credential_session(const uint8_t key[KEY_BYTES], struct id128 drawn);
/* ... and what that one is called in a cluster that was made of another one's rows: none of those
 * that were open there. */
struct id128 cluster_session(struct id128 cluster, struct id128 session);
/* A remote worker's ID, made specific to its namespace. */
struct id128 namespace_session(struct bytes namespace_name, struct id128 worker);

#endif
