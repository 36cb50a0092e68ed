#include "programs/gateway/authoring/job.h"

#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"

void job_done(struct job *job)
{
    for (size_t i = 0; i < job->definition_count; i++)
        definition_free(job->definitions[i].definition);
    buffer_done(&job->response);
    arena_done(&job->arena);
}

enum pawl_error job_require_no_errors(struct job *job, const char *member,
                                      const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++) {
        const struct finding *finding = &findings->finding[i];
        char position[32] = "";
        if (finding->error == PAWL_OK)
            continue;
        if (finding->diag.line > 0)
            snprintf(position, sizeof position, ":%d:%d", finding->diag.line, finding->diag.column);

        job->reason = REASON_WITH(
            &job->arena, SOURCE_REJECTED, named_string("member", member),
            named_number("line", (uint64_t)finding->diag.line),
            named_number("column", finding->diag.line > 0 ? (uint64_t)finding->diag.column : 0),
            named_text("finding", finding->reason.name),
            named_string("problem", finding->diag.text));
        return diag_fail(&job->diag, finding->error, "%s%s: %s", member, position,
                         finding->diag.text);
    }
    return PAWL_OK;
}

enum pawl_error job_compile(struct job *job, const char *member, struct bytes source,
                            bool must_deploy)
{
    struct findings findings;
    struct definition *definition = NULL;
    if (job->definition_count == JOB_DEFINITIONS_MAX)
        return diag_fail(&job->diag, PAWL_E_LIMIT, "a test can have at most %d child definitions",
                         JOB_DEFINITIONS_MAX - 1);
    TRY(authoring_lint(source, bytes_of(NULL, 0), &job->arena, &findings, &definition));
    if (definition == NULL) {
        TRY(job_require_no_errors(job, member, &findings));
        return PAWL_E_NO_MEMORY;
    }
    job->definitions[job->definition_count++] = (struct staged){source, definition};
    return must_deploy ? job_require_no_errors(job, member, &findings) : PAWL_OK;
}

void job_pack_finding(struct job *job, const struct finding *finding)
{
    struct buffer *out = &job->response;
    const bool has_position = finding->diag.line > 0;
    const struct counted map = counted_map(out);
    reason_pack(out, finding->reason);
    if (finding->code != NULL)
        pack_pair_string(out, "code", bytes_string(finding->code));
    pack_pair_string(out, "severity",
                     bytes_string(finding->error == PAWL_OK ? "warning" : "error"));
    pack_pair_string(out, "message", bytes_string(finding->diag.text));
    if (has_position) {
        pack_pair_unsigned(out, "line", (uint64_t)finding->diag.line);
        pack_pair_unsigned(out, "column", (uint64_t)finding->diag.column);
    }
    counted_close(map);
}

void job_pack_findings(struct job *job, const struct finding *findings, size_t count)
{
    pack_array(&job->response, (uint32_t)count);
    for (size_t i = 0; i < count; i++)
        job_pack_finding(job, &findings[i]);
}
