/* The search for words that a person has typed. All texts are valid UTF-8. */
#ifndef PAWL_WORKFLOW_FILTER_WORDS_H
#define PAWL_WORKFLOW_FILTER_WORDS_H

#include "proto/base/bytes.h"

/* Removes the first word from `rest`. The word is empty if `rest` starts with a space. */
struct bytes filter_word_take(struct bytes *rest);
/* Returns whether `text` contains `part` in any letter case. */
bool filter_contains(struct bytes text, struct bytes part);

#endif
