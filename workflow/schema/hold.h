/* Holding one value against one schema: what the keywords' own files share. */
#ifndef PAWL_WORKFLOW_SCHEMA_HOLD_H
#define PAWL_WORKFLOW_SCHEMA_HOLD_H

#include "proto/base/error.h"
#include "proto/base/reason.h"
#include "workflow/expression/data/work.h"
#include "workflow/schema/schema.h"

/* The way from the whole value to the part that is looked at. */
struct way {
    const struct way *from; /* NULL: this is the whole */
    struct bytes key;       /* of an object; data NULL: */
    uint32_t index;         /* of an array */
};

struct hold {
    struct work *work;
    struct datum root;      /* schema, in which `$ref` finds its place */
    struct bytes source;    /* the root, encoded */
    uint32_t depth;         /* schemas inside of schemas, `$ref` among them */
    struct pawl_diag *diag; /* the first thing that does not fit */
    struct reason mismatch; /* the same for programs */
    /* Called for each of them, in the place of that; NULL: the first is enough. */
    schema_each each;
    void *user;
    struct bytes pattern; /* the last one that was used */
    struct datum translated;
    const struct question *base; /* the innermost open question with a discriminator */
    bool has_jq_patterns;        /* see struct schema_means */
};

/* A part of the value, and the schema object that is asked about it. */
struct question {
    struct datum schema, value;
    const struct way *way;
};

/* What a keyword asks for, with its argument. *fits_out false: the value is something else, and it
 * was told. False: a limit. */
typedef bool (*keyword_holds)(struct hold *hold, const struct question *question,
                              struct datum argument, bool *fits_out);

/* Of a keyword, in a schema. */
enum argument {
    ARGUMENT_ANY,
    ARGUMENT_NUMBER,
    ARGUMENT_BOUND, /* a number, or a flag for `minimum` or `maximum` */
    ARGUMENT_ANCHOR,
    ARGUMENT_POSITIVE,
    ARGUMENT_COUNT, /* from 0 */
    ARGUMENT_BOOL,
    ARGUMENT_TEXT,
    ARGUMENT_PATTERN, /* a regular expression */
    ARGUMENT_TEXTS,
    ARGUMENT_TYPE,
    ARGUMENT_TYPES,        /* one or several */
    ARGUMENT_VALUES,       /* an array of any */
    ARGUMENT_TEXTS_BY_KEY, /* {key: [key...]} */
    ARGUMENT_SCHEMA,
    ARGUMENT_SCHEMAS,
    ARGUMENT_SCHEMAS_BY_KEY,
    ARGUMENT_SCHEMAS_BY_PATTERN,
    ARGUMENT_PLACE, /* of a schema in the whole one: "#/$defs/item" */
};

struct keyword {
    const char *name;
    enum argument argument;
    keyword_holds holds; /* NULL: it says nothing about values by itself */
};

extern const struct keyword schema_keywords[]; /* sorted by name */
extern const size_t schema_keyword_count;

/* Returns the argument of a keyword in an opened schema, or null. Opening has paid for the scan. */
static inline struct datum schema_argument(struct datum schema, const char *name)
{
    const struct bytes key = bytes_string(name);
    for (uint32_t i = 0; i < schema.size; i++)
        if (bytes_equal(datum_bytes(schema.entries->at[i].key), key))
            return schema.entries->at[i].value;
    return (struct datum){.kind = DATUM_NULL};
}

/* A part of the value against a schema, true and false among them. */
bool hold_schema(struct hold *hold, struct datum schema, struct datum value, const struct way *way,
                 bool *fits_out);
/* The same, and nobody is told. */
bool hold_quietly(struct hold *hold, struct datum schema, struct datum value, const struct way *way,
                  bool *fits_out);
/* Say what the value should be, as in "must be %s": always true, with *fits_out false. */
bool hold_deny(struct hold *hold, const struct way *way, bool *fits_out, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* The regular expression meets the text somewhere. False: a limit, or it is none. */
bool hold_meets(struct hold *hold, struct datum pattern, struct datum text, bool *is_met_out);
/* Where "#/$defs/item" leads; false: nowhere, or a limit (work->failure). */
bool hold_follow(struct hold *hold, struct bytes place, struct datum *schema_out);

#endif
