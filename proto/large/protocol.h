/* The second version of the client protocol differs from PROTOCOL_VERSION only in that an answer
 * can have handles. A client of the first would drop its connection at such an answer. */
#ifndef PAWL_PROTO_LARGE_PROTOCOL_H
#define PAWL_PROTO_LARGE_PROTOCOL_H

enum { PROTOCOL_VERSION_HANDLES = 2 };

#endif
