/* How a program reaches a cluster, and as whom, in one line of text:
 *
 *   pawl://HOST:PORT,HOST:PORT/NAMESPACE?cluster=KEY&secret=KEY
 *
 * 1. cluster is the key that the cluster proves to hold, secret the one that the program does: 32
 *    bytes each, as base64url without padding. The namespace may be left out, with its slash.
 * 2. No error repeats anything of the line: where something is wrong, a secret may stand.
 */
#ifndef PAWL_CLIENT_CONNECTION_LINE_H
#define PAWL_CLIENT_CONNECTION_LINE_H

#include "client/core/addresses.h"
#include "proto/messages/key_text.h"

enum {
    CONNECTION_NODES_BYTES = ADDRESSES_MAX * (NAME_BYTES_MAX + 1),
    CONNECTION_NAMESPACE_BYTES = 64,
    CONNECTION_LINE_BYTES = CONNECTION_NODES_BYTES + CONNECTION_NAMESPACE_BYTES + 128,
};

struct connection_line {
    char nodes[CONNECTION_NODES_BYTES];              /* "host:port,host:port" */
    char namespace_name[CONNECTION_NAMESPACE_BYTES]; /* "": it names none */
    uint8_t cluster[KEY_BYTES];
    uint8_t secret[KEY_BYTES];
};

/* It begins as such a line does; anything else may be the name of a file. */
bool connection_line_is_one(struct bytes text);
/* PAWL_E_INVALID. Space around the line is none of it. */
MUST_USE enum pawl_error connection_line_read(struct bytes text, struct connection_line *line_out,
                                              struct pawl_diag *diag);
/* Like connection_line_read, but the secret is optional and line_out->secret stays zero. */
MUST_USE enum pawl_error connection_line_read_public(struct bytes text,
                                                     struct connection_line *line_out,
                                                     struct pawl_diag *diag);
/* The whole line, for a file that only its owner can read. */
void connection_line_write(const struct connection_line *line, char out[CONNECTION_LINE_BYTES]);
/* Without the secret, for people. */
void connection_line_show(const struct connection_line *line, char out[CONNECTION_LINE_BYTES]);

#endif
