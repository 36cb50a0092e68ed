#include "workflow/run/state/fault.h"

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"

enum pawl_error wf_fault(struct decide *decide, enum problem_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    decide->fault = (struct fault){.problem = problem_of(kind)};
    decide->fault.problem.detail = wf_text_of(decide, format, arguments);
    va_end(arguments);
    return PAWL_E_EXPRESSION;
}

enum pawl_error wf_fault_pack(struct decide *decide, struct bytes pointer)
{
    struct fault *fault = &decide->fault;
    if (fault->problem.instance.size == 0)
        fault->problem.instance = pointer.size > 0 ? pointer : BYTES_LITERAL("/");
    size_t begin = decide->scratch->size;
    problem_pack(&fault->problem, decide->scratch);
    return wf_scratch_take(decide, begin, &fault->value);
}

enum pawl_error wf_fault_recall(struct decide *decide, const struct problem *earlier)
{
    struct bytes *detail = &decide->fault.problem.detail;
    const struct bytes parts[] = {
        *detail,
        BYTES_LITERAL("; the last error was: "),
        earlier->title.size > 0 ? earlier->title : earlier->type,
        wf_text(decide, earlier->detail.size > 0 ? " (%lld): " : " (%lld)",
                (long long)earlier->status),
        earlier->detail,
    };
    return wf_text_join(decide, parts, sizeof parts / sizeof parts[0], detail);
}

enum pawl_error wf_fault_replace(struct decide *decide, const struct fault *earlier)
{
    const struct problem problem = decide->fault.problem;
    decide->fault = *earlier; /* whether and when its step may run again stays as it is */
    decide->fault.problem = problem;
    decide->fault.problem.effect = earlier->problem.effect;
    return wf_fault_recall(decide, &earlier->problem);
}

enum pawl_error wf_refuse_fault(struct decide *decide, const char *what)
{
    const struct bytes reason = problem_reason(&decide->fault.problem);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, WOULD_FAIL,
                                 named_flag("failsSchema", reason_is(decide->fault.reason,
                                                                     REASON_SCHEMA_MISMATCH))),
                     "%s: %.*s", what, (int)reason.size, (const char *)reason.data);
}

enum pawl_error wf_fault_describe(struct decide *decide, struct bytes task, struct bytes reason,
                                  struct bytes *detail_out)
{
    const bool is_accepted = step_effect_parse(decide->fault.problem.effect) == EFFECT_DONE;
    const struct bytes parts[] = {
        BYTES_LITERAL("'"), task, BYTES_LITERAL("' failed: "),
        bytes_string(is_accepted ? "the service accepted the call, so it is not sent again: " : ""),
        reason};
    return wf_text_join(decide, parts, sizeof parts / sizeof parts[0], detail_out);
}
