/* Findings: all that a linter says of a text, in the order of its places.
 *
 * While they are collected, what is wrong with one part of a document does not end the reading: it
 * is noted, and the next part is read. An error that only follows from another one is not noted.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_FINDING_H
#define PAWL_WORKFLOW_DEFINITION_FINDING_H

#include "proto/base/arena.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"
#include "proto/base/reason.h"

struct finding {
    enum pawl_error error; /* PAWL_OK: a warning, of what is allowed and probably not meant */
    struct pawl_diag diag;
    struct reason reason; /* never empty */
    bool is_blocking; /* it is an error unless the author accepts it; the definition compiles */
    const char *code; /* names the rule of a warning; may be NULL */
    struct bytes node; /* that a warning points at; valid only while the document is compiled */
};

struct findings {
    struct arena *arena;
    struct finding *finding;
    size_t count, capacity, error_count;
    struct misspelling { /* a key that its map cannot have */
        struct bytes map, meant;
    } * misspelt;
    size_t misspelt_count, misspelt_capacity;
    struct wanted { /* a function that is called and not in the document */
        struct bytes name;
        struct bytes request; /* that brings it: what 'call: http' would be called with */
        int line, column;     /* of the first call */
    } * wanted;
    size_t wanted_count, wanted_capacity;
    bool is_failed; /* no memory for one of them */
};

/* A finding whose text and place are still to be written; NULL: no memory. */
struct finding *finding_new(struct findings *findings, enum pawl_error error, struct reason reason);
/* An error of the text as a whole, such as one of its YAML, whose text and place are known. */
void finding_put(struct findings *findings, enum pawl_error error, const struct pawl_diag *diag);
/* meant: what is probably meant by a key that the map cannot have; empty: nothing like it. */
void finding_misspelt(struct findings *findings, struct bytes map, struct bytes meant);
/* Each once; both lie in the findings' arena then. The newest finding says that it is missing. */
void finding_want(struct findings *findings, struct bytes name, struct bytes request);
/* The map has a key that probably means this one; key empty: any that it cannot have. */
bool finding_is_misspelt(const struct findings *findings, struct bytes map, struct bytes key);
/* By place, each once. */
void findings_sort(struct findings *findings);

#endif
