#include "node/http/report.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/utf8.h"

struct report *report_new(void)
{
    return calloc(1, sizeof(struct report));
}

void report_free(struct report *report)
{
    if (report == NULL)
        return;
    buffer_done(&report->metrics);
    free(report);
}

void report_add(struct report *report, const char *name, struct bytes problem)
{
    assert(report->check_count < REPORT_CHECKS_MAX);
    struct report_check *check = &report->checks[report->check_count++];
    problem = utf8_cut(problem, sizeof check->problem - 1);
    check->name = name;
    if (problem.size > 0)
        memcpy(check->problem, problem.data, problem.size);
}

void report_add_optional(struct report *report, const char *name, struct bytes problem)
{
    report_add(report, name, problem);
    report->checks[report->check_count - 1].is_optional = true;
}
