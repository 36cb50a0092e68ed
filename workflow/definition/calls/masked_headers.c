#include "workflow/definition/calls/masked_headers.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"

bool masked_headers_apply(struct bytes type)
{
    return connector_is_served(type) || bytes_have_prefix(type, BYTES_LITERAL("api.")) ||
           bytes_have_prefix(type, BYTES_LITERAL("model."));
}

/* ---- Which errors can have masked headers. ---- */

/* Counts, up to each index, the earlier tasks that can fail with such an error. */
struct sources {
    uint16_t before[DEFINITION_TASKS_MAX + 1];
};

static bool fails_with_headers(const struct task *task)
{
    return task->awaits_child || masked_headers_apply(task->call_type);
}

static bool raises_data(const struct task *task)
{
    const bool is_raise = task->kind->key != NULL && strcmp(task->kind->key, "raise") == 0;
    const struct error_spec *spec = is_raise ? task->spec : NULL;
    return spec != NULL && spec->data != NULL;
}

static void sources_count(const struct compile *compile, struct sources *sources_out)
{
    bool has_any = false; /* whose data a `raise` can then pass on */
    for (uint32_t i = 0; i < compile->task_count; i++)
        has_any |= fails_with_headers(compile->tasks[i]);

    sources_out->before[0] = 0;
    for (uint32_t i = 0; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const bool is_source = fails_with_headers(task) || (has_any && raises_data(task));
        sources_out->before[i + 1] = (uint16_t)(sources_out->before[i] + is_source);
    }
}

/* Judges the error that a try catches, that a batch collects, or that a compensation retries. */
static bool handles_headers(const struct sources *sources, const struct task *task)
{
    if (task->compensation != NULL)
        return masked_headers_apply(task->compensation->type);

    const uint32_t handler = task->catch_spec != NULL ? task->catch_spec->first : 0;
    return sources->before[handler != 0 ? handler : task->last + 1] > sources->before[task->index];
}

/* Returns those of the site's errors that cannot have masked headers. */
static uint64_t plain_slots_find(const struct compile *compile, const struct sources *sources,
                                 const struct header_site *site)
{
    uint64_t left = site->error_slots, plain = 0;
    for (const struct task *at = site->task; at->index != 0; at = compile->tasks[at->owner]) {
        const uint64_t slot =
            at->catch_spec != NULL ? left & (uint64_t)1 << at->catch_spec->error_slot : 0;
        if (slot != 0 && !handles_headers(sources, at))
            plain |= slot;
        left &= ~slot;
    }

    /* Only the `collect` of a batch has an error that belongs to no catch. */
    return site->task->is_batch && !handles_headers(sources, site->task) ? plain | left : plain;
}

static void plain_errors_mark(const struct compile *compile)
{
    struct sources sources;
    sources_count(compile, &sources);

    for (struct header_site *site = compile->header_sites; site != NULL; site = site->next) {
        const struct task *task = site->task;
        if (task == NULL)
            continue;

        /* The first reading of a function or an extension is a check, and discards its tasks. */
        const bool runs = task->index < compile->task_count && compile->tasks[task->index] == task;
        site->plain_slots = runs ? plain_slots_find(compile, &sources, site) : site->error_slots;
        site->error_slots &= ~site->plain_slots;
        if (site->input == HEADER_INPUT_ERROR && !(runs && handles_headers(&sources, task)))
            site->input = HEADER_INPUT_PLAIN;
    }
}

/* ---- The result. ---- */

static const char *const messages[] = {
    [MISUSE_UNNAMED] =
        "this expression can read any response header of an error, but only the headers that a "
        "definition names are recorded; select each by a literal name, in any case, as in "
        ".data.headers[\"x-request-id\"]",
    [MISUSE_UNKEYED] =
        "this expression passes on the response headers of an error under no name, so pawl cannot "
        "find which of them to record; write { headers: $error.data.headers } here, and "
        ".headers[\"x-request-id\"] where you read one",
    [MISUSE_DECISION] =
        "this expression compares or searches a value that can include the response headers of an "
        "error, most of which are ***; test one part, such as $error.data.body or "
        "$error.data.headers[\"x-request-id\"], or first apply del(.data.headers)",
    [MISUSE_SPELLING] =
        "this test for a response header of an error depends on the case of its name; write a "
        "literal with a capital only at the start of each word, as in has(\"X-Request-Id\"), or "
        ".[\"x-request-id\"] != null in any case",
};

enum pawl_error masked_headers_check(struct compile *compile)
{
    struct header_finding finding;
    plain_errors_mark(compile);
    TRY(header_flow_trace(compile->header_sites, compile->arena, &compile->definition->header_reads,
                          &finding));
    if (finding.misuse == MISUSE_NONE || !compile_is_new(compile))
        return PAWL_OK;
    return compile_fail(compile, finding.site->node, PAWL_E_INVALID, REASON(UNNAMED_HEADER), "%s",
                        messages[finding.misuse]);
}
