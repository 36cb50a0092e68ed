#include "programs/sql/copy/scales.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "workflow/definition/read/node.h"

enum { TEXT_BYTES = 400, EXPONENT_MAX = 1000000 };

static bool scale_take(void *self, const struct cell *cells, size_t count, struct failure *failure)
{
    struct scales *scales = self;
    char name[TEXT_BYTES], digits[TEXT_BYTES];
    (void)count, (void)failure;
    if (cells[1].text.data == NULL)
        return true;
    snprintf(name, sizeof name, "%.*s", TEXT_OF(cells[0].text));
    snprintf(digits, sizeof digits, "%.*s", TEXT_OF(cells[1].text));
    for (size_t i = 0; i < scales->count; i++)
        if (scales->dialect == DIALECT_MARIADB ? strcasecmp(name, scales->columns[i]) == 0
                                               : strcmp(name, scales->columns[i]) == 0)
            scales->digits[i] = strtol(digits, NULL, 10);
    return true;
}

bool scales_read(struct scales *scales, const struct plan *plan, struct connection *target,
                 struct arena *arena, struct failure *failure)
{
    struct statement read;
    struct batch batch = {.statements = (struct statement *const[]){&read}, .count = 1};
    scales->digits = arena_array(arena, scales->count, sizeof *scales->digits);
    if (scales->digits == NULL)
        return failure_no_memory(failure);
    for (size_t i = 0; i < scales->count; i++)
        scales->digits[i] = -1;
    if (!plan_scales(plan, scales->dialect, arena, &read, failure))
        return false;
    read.row_take = scale_take;
    read.user = scales;
    return connection_run(target, &batch, failure);
}

/* Returns the number of digits after the point, without trailing zeros. */
static long scale_of(struct bytes text)
{
    long digits = 0, exponent = 0;
    const uint8_t *point = memchr(text.data, '.', text.size), *end = text.data + text.size;
    for (const uint8_t *at = point != NULL ? point + 1 : end; at < end && *at >= '0' && *at <= '9';
         at++)
        digits = *at != '0' ? at - point : digits;
    const uint8_t *mark = memchr(text.data, 'e', text.size);
    if (mark != NULL) {
        char rest[TEXT_BYTES];
        snprintf(rest, sizeof rest, "%.*s", (int)(end - mark - 1), (const char *)mark + 1);
        exponent = strtol(rest, NULL, 10);
    }
    return exponent < -EXPONENT_MAX ? EXPONENT_MAX : digits - exponent;
}

bool scales_check(const struct scales *scales, const struct cell *cells, struct failure *failure)
{
    for (size_t i = 0; i < scales->count; i++)
        if (scales->digits[i] >= 0 && cells[i].text.data != NULL && cells[i].kind != CELL_BYTES &&
            scale_of(cells[i].text) > scales->digits[i])
            return failure_set(failure, FAILURE_DATA,
                               "column '%s' keeps %ld digits after the point, and would round "
                               "'%.*s'; change the column, or round the value in the query",
                               cells[i].name, scales->digits[i], TEXT_OF(cells[i].text));
    return true;
}
