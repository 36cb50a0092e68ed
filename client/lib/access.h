/* The way into a cluster, as a program was given it, or as this machine has one.
 *
 * A context is a way that a person has named: a file that holds a connection line, or a link to a
 * node's socket, under ${XDG_CONFIG_HOME:-~/.config}/pawl/contexts. A link beside that folder,
 * named `context`, leads to the one in use.
 *
 * Members come and go after a context is created. The file .NAME.members beside the context NAME
 * lists the addresses to try when those of the context fail. The pawl command maintains the file.
 */
#ifndef PAWL_CLIENT_ACCESS_H
#define PAWL_CLIENT_ACCESS_H

#include "client/lib/connection_line.h"

enum { ACCESS_PATH_BYTES = 4096, SOCKET_PATH_BYTES = 108 };

/* A file of contexts, by its path below pawl/. False: there is no home to have any in. */
MUST_USE bool access_path(const char *name, char out[ACCESS_PATH_BYTES]);

/* The members file of a context. Returns false if there is no home. */
MUST_USE bool access_members_path(const char *context, char out[ACCESS_PATH_BYTES]);

struct access {
    bool is_public;                 /* the line is read without its secret */
    char socket[SOCKET_PATH_BYTES]; /* of a node on this machine; "": there is a line */
    struct connection_line line;
    char context[NAME_BYTES_MAX + 1];     /* that holds the line; "": it came from elsewhere */
    char members[CONNECTION_NODES_BYTES]; /* from the members file of that context; may be "" */
};

/* given: a connection line, or the path of a file that holds one, or of a node's socket. NULL: what
 * PAWL_CONNECTION says in the same way, else the context in use, else the node of this machine in
 * the usual place. A file that others than its owner can read is refused. PAWL_E_INVALID: it is no
 * way in, and why; PAWL_E_NOT_FOUND: nothing was given, and there is none. */
MUST_USE enum pawl_error access_find(const char *given, struct access *access_out,
                                     struct pawl_diag *diag);
/* Takes the credential from `secret` and the rest from a connection string, and looks nowhere else.
 * Returns PAWL_E_INVALID if `connection` is not a connection string, and PAWL_E_UNAUTHENTICATED if
 * `secret` is not a key. */
MUST_USE enum pawl_error access_with_secret(const char *connection, const char *secret,
                                            struct access *access_out, struct pawl_diag *diag);

#endif
