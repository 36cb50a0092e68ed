/* Unquoted values in a query: numbers, ages and timestamps. */
#ifndef PAWL_WORKFLOW_FILTER_LITERAL_H
#define PAWL_WORKFLOW_FILTER_LITERAL_H

#include "workflow/filter/filter.h"

enum literal_kind {
    LITERAL_TEXT,
    LITERAL_NUMBER,    /* 12, -1.5 */
    LITERAL_CODE,      /* 007, +4930123, 1.10: a number, but equal to that string too */
    LITERAL_AMBIGUOUS, /* 1e3, 1_000, 0x10: a number to numbers, a string to strings */
    LITERAL_QUANTITY,  /* 10k, 1.000.000: a string, probably meant as a number */
    LITERAL_TOO_LARGE,
};

/* Sets `number_out` for the three kinds that are numbers. */
enum literal_kind literal_classify(struct bytes word, struct value_head *number_out);

/* Removes a final " ago". Returns false if there is none. */
bool literal_remove_ago(struct bytes *text);
/* Returns the microseconds with which `order` is compared for a timestamp. */
uint64_t literal_bound_us(int64_t us, enum filter_order order);

#endif
