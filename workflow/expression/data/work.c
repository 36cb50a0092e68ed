#include "workflow/expression/data/work.h"

#include "workflow/regex/regex.h"

static const char too_much_work[] = "it takes more work than one evaluation may do";
static const char too_much_memory[] = "it takes more memory than one evaluation may use";

bool work_limit_of(struct work *work, const char *limit, size_t max, const char *unit)
{
    work->failure = PAWL_E_LIMIT;
    work->limit = limit;
    work->limit_max = max;
    work->limit_unit = unit;
    return false;
}

bool work_limit(struct work *work, const char *limit)
{
    return work_limit_of(work, limit, 0, NULL);
}

enum pawl_error work_limit_report(struct work *work, const char *subject, uint64_t fuel_max,
                                  size_t bytes_max, struct pawl_diag *diag)
{
    const char *limit = work->limit != NULL ? work->limit : "";
    /* Only the caller knows the size of these two limits. */
    if (limit == too_much_work || strcmp(limit, REGEX_TOO_MUCH_WORK) == 0)
        work_limit_of(work, limit, (size_t)fuel_max, "units of work");
    else if (limit == too_much_memory || strcmp(limit, REGEX_TOO_MUCH_MEMORY) == 0)
        work_limit_of(work, limit, bytes_max >> 20, "MiB");
    if (work->limit_unit == NULL)
        return diag_fail(diag, PAWL_E_LIMIT, "the %s was stopped: %s", subject, work->limit);
    return diag_fail(diag, PAWL_E_LIMIT, "the %s was stopped: %s; the limit is %zu %s", subject,
                     work->limit, work->limit_max, work->limit_unit);
}

bool work_charge(struct work *work, uint64_t units)
{
    if (units > work->fuel) {
        work->fuel = 0;
        return work_limit(work, too_much_work);
    }
    work->fuel -= units;
    return true;
}

bool work_charge_bytes(struct work *work, size_t byte_count)
{
    const size_t bytes_per_element = WORK_BYTES_PER_UNIT / WORK_ELEMENTS_PER_UNIT;
    return work_charge_elements(work, byte_count / bytes_per_element);
}

void *work_alloc_charged(struct work *work, size_t size)
{
    if (!work_charge_bytes(work, size))
        return NULL;
    void *memory = arena_alloc(work->arena, size);
    if (memory == NULL)
        work_limit(work, too_much_memory);
    return memory;
}

bool work_raise(struct work *work, struct datum error)
{
    work->failure = PAWL_E_EXPRESSION;
    work->error = error;
    return false;
}
