#include "workflow/run/recovery/fault_summary.h"

#include <string.h>

#include "proto/messages/remote_messages.h"
#include "workflow/run/decision/decision.h"

static const char *const general_titles[] = {REPORT_GENERAL_TITLES};

static bool title_adds_to_detail(const struct problem *problem)
{
    const struct bytes title = problem->title;
    if (!problem_is(problem->type, PROBLEM_RUNTIME) || title.size == 0 || problem->detail.size == 0)
        return false;

    for (size_t i = 0; i < sizeof general_titles / sizeof general_titles[0]; i++)
        if (bytes_equal(title, bytes_string(general_titles[i])))
            return false;
    return !bytes_equal(title, problem_of(PROBLEM_RUNTIME).title) &&
           !bytes_have_prefix(problem->detail, title);
}

enum pawl_error wf_problem_summary(struct arena *arena, const struct problem *problem,
                                   struct bytes *summary_out)
{
    *summary_out = problem_reason(problem);
    if (!title_adds_to_detail(problem))
        return PAWL_OK;

    const struct bytes title = problem->title, separator = BYTES_LITERAL(": ");
    const size_t size = title.size + separator.size + problem->detail.size;
    uint8_t *text = arena_room(arena, size);

    memcpy(text, title.data, title.size);
    memcpy(text + title.size, separator.data, separator.size);
    memcpy(text + title.size + separator.size, problem->detail.data, problem->detail.size);
    *summary_out = bytes_of(text, size);
    return PAWL_OK;
}

enum pawl_error wf_fault_summary(struct decide *decide, struct bytes *summary_out)
{
    return wf_problem_summary(decide->arena, &decide->fault.problem, summary_out);
}
