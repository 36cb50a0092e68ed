/* Runs a definition against mocked steps. The paths in a scenario file are ignored: the definitions
 * are those in the request. */
#include "programs/gateway/authoring/operations.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

static const char *status_of(enum played_end end)
{
    switch (end) {
    case PLAYED_COMPLETED:
        return "completed";
    case PLAYED_FAILED:
        return "failed";
    case PLAYED_ASKS:
        return "incident";
    case PLAYED_UNANSWERED:
        return "unanswered";
    case PLAYED_WAITS:
        return "blocked";
    case PLAYED_ENDLESS:
        return "endless";
    case PLAYED_CANCELLED:
        return "cancelled";
    case PLAYED_OPEN:
        return "open";
    case PLAYED_REJECTED:
        break;
    }
    return "rejected";
}

static void names_pack(const char *key, const struct names *names, struct buffer *out)
{
    pack_text(out, key);
    pack_array(out, (uint32_t)names->count);
    for (size_t i = 0; i < names->count; i++)
        pack_string(out, names->name[i]);
}

static void steps_pack(const struct played *played, struct buffer *out)
{
    pack_text(out, "steps");
    pack_array(out, (uint32_t)played->step_count);
    for (size_t i = 0; i < played->step_count; i++) {
        const struct played_step *step = &played->steps[i];
        const struct counted map = counted_map(out);
        if (step->task.size > 0)
            pack_pair_string(out, "task", step->task);
        pack_pair_string(out, "type", step->type);
        pack_text(out, "input");
        pack_value(out, step->arguments.size > 0 ? step->arguments : value_null);
        pack_text(out, "compensation");
        pack_bool(out, step->is_compensation);
        counted_close(map);
    }
}

/* Returns the member that holds played->result, or NULL if that is not part of the response. */
static const char *result_member(const struct played *played)
{
    if (played->end == PLAYED_COMPLETED)
        return "output";
    if (played->end == PLAYED_FAILED)
        return "error";
    const bool has_stopped =
        played->end == PLAYED_ASKS || played->end == PLAYED_WAITS || played->end == PLAYED_OPEN;
    return has_stopped && value_kind_of(played->result) == VALUE_STRING ? "message" : NULL;
}

static enum pawl_error scenario_run(struct job *job, const struct scenarios *scenarios,
                                    size_t number, struct findings *findings, bool has_positions)
{
    struct buffer *out = &job->response;
    const size_t first = findings->count;
    struct played played;
    TRY(authoring_run_scenario(scenarios, number, findings, &played));
    for (size_t i = first; i < findings->count && !has_positions; i++)
        findings->finding[i].diag.line = 0;
    const char *member = result_member(&played);
    const bool has_task = (played.end == PLAYED_ASKS || played.end == PLAYED_UNANSWERED ||
                           played.mismatch.size > 0) &&
                          played.task.size > 0;
    const struct counted map = counted_map(out);
    pack_pair_string(out, "scenario", scenarios->scenario[number].name);
    pack_text(out, "passed");
    pack_bool(out, findings->count == first);
    pack_text(out, "failures");
    job_pack_findings(job, findings->count > first ? &findings->finding[first] : NULL,
                      findings->count - first);
    pack_pair_string(out, "status", bytes_string(status_of(played.end)));
    if (member != NULL) {
        pack_text(out, member);
        pack_value(out, played.result.size > 0 ? played.result : value_null);
    }
    if (has_task)
        pack_pair_string(out, "task", played.task);
    pack_optional_value(out, "mismatch", played.mismatch);
    names_pack("path", &played.path, out);
    names_pack("unfinished", &played.unfinished, out);
    names_pack("waiting", &played.waiting, out);
    steps_pack(&played, out);
    names_pack("compensations", &played.undone, out);
    names_pack("emitted", &played.emitted, out);
    pack_pair_unsigned(out, "durationMs", played.took_us / 1000);
    counted_close(map);
    return PAWL_OK;
}

/* Writes the request's single scenario as a scenario file. */
static enum pawl_error scenario_wrap(struct job *job, struct bytes *text_out)
{
    struct buffer file = {0}, text = {0};
    struct bytes scenario = value_empty_map;
    (void)value_map_get(job->body, BYTES_LITERAL("scenario"), &scenario);
    pack_map(&file, 1);
    pack_text(&file, "scenarios");
    pack_map(&file, 1);
    pack_text(&file, "scenario");
    pack_value(&file, scenario);
    if (!file.is_failed)
        json_write(buffer_bytes(&file), JSON_COMPACT, &text);
    *text_out = arena_copy(&job->arena, buffer_bytes(&text));
    const bool is_failed = file.is_failed || text.is_failed || text_out->data == NULL;
    buffer_done(&file);
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error definitions_compile(struct job *job)
{
    struct node_elements children =
        node_elements_of(value_map_part(job->body, BYTES_LITERAL("children")));
    struct bytes child, source;
    TRY(job_compile(job, "source", value_map_string(job->body, BYTES_LITERAL("source")), true));
    while (node_element_next(&children, &child) && value_string(child, &source))
        TRY(job_compile(job, "children", source, true));
    return PAWL_OK;
}

enum pawl_error job_test(struct job *job)
{
    struct findings findings = {.arena = &job->arena};
    struct scenarios scenarios;
    struct bytes text = {NULL, 0};
    const bool is_file = value_string(value_map_part(job->body, BYTES_LITERAL("scenarios")), &text);
    if (is_file && value_map_part(job->body, BYTES_LITERAL("scenario")).size > 0)
        return diag_fail(&job->diag, PAWL_E_INVALID,
                         "the request has both 'scenario' and 'scenarios'; send only one");
    TRY(definitions_compile(job));
    TRY(is_file ? authoring_expect_scenarios(text, &job->diag) : scenario_wrap(job, &text));
    TRY(scenarios_read_inline(text, &job->arena, &findings, &scenarios));
    scenarios.staged = job->definitions;
    scenarios.staged_count = job->definition_count;
    scenarios.echoes_unmocked = value_map_is_true(job->body, BYTES_LITERAL("echoUnmocked"));
    if (findings.error_count == 0)
        TRY(scenarios_check(&scenarios));
    findings_sort(&findings);
    for (size_t i = 0; i < findings.count && !is_file; i++)
        findings.finding[i].diag.line = 0; /* the caller never saw the generated file */
    TRY(job_require_no_errors(job, is_file ? "scenarios" : "scenario", &findings));

    const size_t warning_count = findings.count;
    pack_map(&job->response, 2);
    pack_text(&job->response, "results");
    pack_array(&job->response, (uint32_t)scenarios.count);
    for (size_t i = 0; i < scenarios.count; i++)
        TRY(scenario_run(job, &scenarios, i, &findings, is_file));
    pack_text(&job->response, "passed");
    pack_bool(&job->response, findings.count == warning_count);
    return PAWL_OK;
}
