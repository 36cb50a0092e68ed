#include "workflow/definition/read/read_headers.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/variable.h"
#include "workflow/expression/header_use.h"

enum pawl_error read_headers_note(struct compile *compile, struct bytes node,
                                  const struct expression *expression)
{
    struct header_use *use = ARENA_NEW(compile->arena, struct header_use);
    if (use == NULL)
        return PAWL_E_NO_MEMORY;
    *use = (struct header_use){
        .site = {.expression = expression, .node = node, .error_slots = compile->error_slots},
        .data_slots = 1U << SLOT_CONTEXT | 1U << SLOT_INPUT | 1U << SLOT_OUTPUT};

    struct header_site *site = &use->site;
    if (compile->last_header_site != NULL)
        compile->last_header_site->next = site;
    else
        compile->header_sites = site;
    compile->last_header_site = site;
    return PAWL_OK;
}

static struct header_site *site_after(const struct compile *compile, struct header_site *before)
{
    return before != NULL ? before->next : compile->header_sites;
}

void read_headers_enclose(struct compile *compile, struct header_site *before, struct bytes key)
{
    for (struct header_site *at = site_after(compile, before); at != NULL; at = at->next)
        if (at->key.size == 0)
            at->key = key;
        else
            ((struct header_use *)at)->outer_key = key;
}

void read_headers_keep(struct compile *compile, struct header_site *before)
{
    for (struct header_site *at = site_after(compile, before); at != NULL; at = at->next)
        ((struct header_use *)at)->is_kept = true;
}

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

enum pawl_error read_headers_find(struct compile *compile)
{
    TRY(header_reads_find(compile->header_sites, compile->arena,
                          &compile->definition->header_reads));
    if (!compile_is_new(compile))
        return PAWL_OK;

    struct header_finding finding;
    TRY(header_misuse_find(compile->header_sites, compile->arena, &finding));
    if (finding.misuse == MISUSE_NONE)
        return PAWL_OK;
    return compile_fail(compile, finding.site->node, PAWL_E_INVALID, REASON(UNNAMED_HEADER), "%s",
                        messages[finding.misuse]);
}
