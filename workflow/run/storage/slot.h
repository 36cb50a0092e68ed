/* A value of a run during one decision. */
#ifndef PAWL_WORKFLOW_RUN_STORAGE_SLOT_H
#define PAWL_WORKFLOW_RUN_STORAGE_SLOT_H

#include "workflow/expression/expression.h"

struct slot {
    uint32_t number;
    uint32_t element_at;          /* the offset of the array element that was read last */
    struct bytes value;           /* data NULL: not loaded yet, or deferred */
    const struct datum *deferred; /* a result of run->series that is encoded on demand */
    uint32_t element_bytes;       /* the size of that element; 0: none was read */
    uint32_t node_count;          /* of the value; 0: unknown */
    uint16_t pin_count;           /* references from operations that are paged out */
    bool is_named;                /* the header refers to it, as of the last sweep */
    bool is_stored;               /* it has a row already */
    bool is_inlined;              /* it is in the header, and has no row */
    bool is_lasting;              /* its row is kept as long as the run, for the history */
    bool is_patch;                /* its row refers to other rows */
};

#endif
