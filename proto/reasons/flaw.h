/* A fact about a value that is joined into a connector's arguments. The compensations of a run
 * store these, and workflow/definition/calls/flaws.h finds and judges them. */
#ifndef PAWL_PROTO_REASONS_FLAW_H
#define PAWL_PROTO_REASONS_FLAW_H

#include "proto/base/bytes.h"

/* The numbers of these two are stored. */
enum flaw_kind {
    FLAW_NULL = 1,
    FLAW_EMPTY = 2,
    FLAW_DEFAULTED = 3, /* the author has made it empty, with `// ""` */
    FLAW_NULL_WORD = 4, /* its text has that word, perhaps from an earlier task */
    FLAW_RESERVED = 5,  /* it has a character that has a meaning in a URL */
};

enum flaw_site {
    SITE_TEXT = 0, /* any other string */
    SITE_PATH = 1,
    SITE_URL_QUERY = 2,
    SITE_QUERY = 3,     /* a member of that argument, which the connector escapes */
    SITE_HEADER = 4,    /* or the business key of a SQL step */
    SITE_PARAMETER = 5, /* of an OpenAPI operation */
};

struct flaw {
    uint8_t kind, site;
    bool is_whole;        /* nothing is joined to it */
    bool has_other_value; /* its string also has a value that is not missing */
    struct bytes name;    /* of the header or the parameter; otherwise of the argument */
    struct bytes expression;

    /* From LEVEL_DOUBTS on. */
    bool is_absent; /* it would be sent as null, because a member does not exist */
    bool is_marked; /* the author has expected it to be missing */
    bool is_syntax; /* FLAW_RESERVED: it has ?, # or a segment of dots */
    struct bytes subject, members, fix; /* as in struct doubt */
};

#endif
