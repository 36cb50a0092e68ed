#include "proto/base/suggestion.h"

#include <stdio.h>

#include "proto/base/utf8.h"

enum { WORD_BYTES_MAX = SUGGESTION_WORD_BYTES_MAX, SHOWN_BYTES_MAX = 70 };

bool word_is(struct bytes word, const char *lower)
{
    for (size_t i = 0; i < word.size; i++, lower++) {
        const bool is_capital = word.data[i] >= 'A' && word.data[i] <= 'Z';
        if (*lower == '\0' || (char)(word.data[i] | (is_capital ? 0x20 : 0)) != *lower)
            return false;
    }
    return *lower == '\0';
}

size_t word_distance(struct bytes a, struct bytes b)
{
    size_t row[WORD_BYTES_MAX + 1];
    if (a.size > WORD_BYTES_MAX || b.size > WORD_BYTES_MAX)
        return WORD_BYTES_MAX;
    for (size_t k = 0; k <= b.size; k++)
        row[k] = k;
    for (size_t i = 1; i <= a.size; i++) {
        size_t diagonal = row[0];
        row[0] = i;
        for (size_t k = 1; k <= b.size; k++) {
            const size_t change = diagonal + (a.data[i - 1] != b.data[k - 1]);
            const size_t insert = (row[k] < row[k - 1] ? row[k] : row[k - 1]) + 1;
            diagonal = row[k];
            row[k] = change < insert ? change : insert;
        }
    }
    return row[b.size];
}

void suggestion_begin(struct suggestion *suggestion)
{
    *suggestion = (struct suggestion){.distance = 3};
}

void suggestion_offer(struct suggestion *suggestion, struct bytes typed, struct bytes candidate)
{
    /* The distance is at least the difference in length, which rules out most candidates. */
    if (typed.size >= candidate.size + suggestion->distance ||
        candidate.size >= typed.size + suggestion->distance)
        return;

    const size_t distance = word_distance(typed, candidate);
    if (distance >= suggestion->distance || distance >= candidate.size)
        return;
    const struct bytes shown = utf8_cut(candidate, SHOWN_BYTES_MAX);
    suggestion->distance = distance;
    snprintf(suggestion->word, sizeof suggestion->word, "%.*s", (int)shown.size,
             (const char *)shown.data);
    snprintf(suggestion->text, sizeof suggestion->text, "; did you mean '%.*s'?", (int)shown.size,
             (const char *)shown.data);
}
