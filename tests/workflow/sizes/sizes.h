/* Builds large inputs for the driver's world. The results last as long as that world. */
#ifndef PAWL_TESTS_WORKFLOW_SIZES_SIZES_H
#define PAWL_TESTS_WORKFLOW_SIZES_SIZES_H

#include "tests/workflow/code/function.h"
#include "workflow/definition/read/node.h"

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* Turns off the world's own checks, whose cost grows with the size of a run. */
void checks_skip(void);
uint32_t draw_below(uint32_t limit);

const char *letters(size_t count);
/* Repeats the pattern for the numbers from `first` to `last`, which replace each '#'. */
const char *series(const char *pattern, uint32_t first, uint32_t last);

const char *string_at(struct bytes map, const char *key);
int64_t integer_at(struct bytes map, const char *key);
/* Returns the content of a JSON string that has no escapes. */
struct bytes string_content(const char *quoted);

#endif
