/* Finds by syntax which fields of `.` or of a variable a template reads and writes. */
#ifndef PAWL_WORKFLOW_SHAPE_FIELD_USE_H
#define PAWL_WORKFLOW_SHAPE_FIELD_USE_H

#include "workflow/definition/read/template.h"

enum { FIELD_SET_MAX = 16, ROOT_DOT = EXPRESSION_SLOTS_MAX };

struct field_set {
    struct bytes name[FIELD_SET_MAX];
    uint32_t count;
    bool has_unknown; /* it may contain any other field */
};

struct field_use {
    struct field_set read, written;
    struct field_set deleted; /* `del` removes these fields, or members of them */
    bool merges;              /* it builds on old values with `*` or `|=` */
    bool reads_clock;
};

bool field_set_lists(const struct field_set *set, struct bytes name);
void field_set_add(struct field_set *set, const struct field_set *other);
bool field_sets_overlap(const struct field_set *a, const struct field_set *b);

/* `root` is the slot of a variable, or ROOT_DOT. */
struct field_use template_reads(const struct template *template, uint32_t root);
/* Treats the result as the root's new value: `$context + { a: 1 }` writes `a` and reads nothing. */
struct field_use template_updates(const struct template *template, uint32_t root);

#endif
