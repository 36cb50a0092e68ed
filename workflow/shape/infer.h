/* Infers the shape of an expression from those of its input and variables. It does not enter
 * functions, so their results are unknown. */
#ifndef PAWL_WORKFLOW_SHAPE_INFER_H
#define PAWL_WORKFLOW_SHAPE_INFER_H

#include "workflow/expression/expression.h"
#include "workflow/shape/shape.h"

enum { GUARDS_MAX = 16, ACCESS_PATH_BYTES = 120 };

struct datum;
struct node;

/* Something that an expression does with a value and probably should not. */
struct misuse {
    enum {
        MISUSE_UNLISTED_FIELD, /* reads a field that `target` does not list */
        MISUSE_INDEX,          /* indexes a value that is no object, or no array */
        MISUSE_ITERATION,
        MISUSE_OPERANDS, /* arithmetic that fails for `target` and `other` */
        MISUSE_COMPARISON,
        /* The observer judges whether these are mistakes: */
        MISUSE_EQUALITY,  /* of `target` and `other`, reported once for each side */
        MISUSE_ORDER,     /* likewise */
        MISUSE_CONDITION, /* the whole expression, without a `target` */
    } kind;
    const struct shape *input; /* `.` at this point of the expression */
    const struct shape *target, *other;
    const struct datum *literal;  /* the value of `other`, or NULL */
    struct bytes field;           /* empty: the key is not a literal string */
    char path[ACCESS_PATH_BYTES]; /* the text that yields `target`; empty for `.` */
    bool is_guarded;              /* the task tests whether the field exists */
};

/* The fields that the expressions of a task test for. */
struct guards {
    struct bytes name[GUARDS_MAX];
    uint32_t count;
};

enum presence {
    PRESENCE_CERTAIN = 1,
    PRESENCE_UNKNOWN = 2,
    PRESENCE_OPTIONAL = 4,   /* some of the objects have it, and the others are unknown */
    PRESENCE_UNDECLARED = 8, /* a schema lists other fields */
    PRESENCE_PARTIAL = 16,   /* some of the objects do not have it */
    PRESENCE_ABSENT = 32,
};

/* A read of a path of fields, such as `$context.order.total`. */
struct field_read {
    const void *site; /* the same in every analysis of the definition */
    char path[ACCESS_PATH_BYTES];
    enum presence presence; /* the highest of its fields */
    struct bytes field;     /* the first one that has this presence */
    uint32_t origin;        /* of the object that should have `field` */
    uint32_t uncertain;     /* the number of fields from the first that is not certain */
    const struct shape *value;
    enum read_use {
        READ_FOR_VALUE,
        READ_FOR_TRUTH,
        READ_WITH_DEFAULT, /* under `//`, `?` or `try` */
        READ_FOR_PRESENCE, /* by `has`, `type` or a comparison with null */
    } use;
};

struct inference {
    struct shapes *shapes;
    const struct shape *const *slots; /* of the variables that the expression uses */
    uint32_t origin;                  /* of the values that it makes */
    struct guards *guards;
    void (*report)(void *user, const struct misuse *misuse);                       /* may be NULL */
    void (*read)(void *user, const struct field_read *read);                       /* likewise */
    void (*visit)(void *user, const struct node *node, const struct shape *shape); /* likewise */
    bool is_condition;
    void *user;
};

/* Returns the shape of what expression_evaluate returns: the first output, or null. */
const struct shape *expression_infer(const struct inference *inference,
                                     const struct expression *expression,
                                     const struct shape *input);

/* Appends `.name`, in quotes if jq needs them, or `[position]` to a path. */
void access_path_add_field(char path[ACCESS_PATH_BYTES], struct bytes name);
void access_path_add_position(char path[ACCESS_PATH_BYTES], int64_t position);
/* Returns false if the node is not a variable or `.` followed by literal keys and `[]`. */
bool access_path_write(const struct node *node, char path[ACCESS_PATH_BYTES]);

#endif
