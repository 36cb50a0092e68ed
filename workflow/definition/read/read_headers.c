#include "workflow/definition/read/read_headers.h"

#include "proto/reasons/reasons.h"

enum pawl_error read_headers_note(struct compile *compile, struct bytes node,
                                  const struct expression *expression)
{
    struct header_site *site = ARENA_NEW(compile->arena, struct header_site);
    if (site == NULL)
        return PAWL_E_NO_MEMORY;
    *site = (struct header_site){
        .expression = expression, .node = node, .error_slots = compile->error_slots};

    if (compile->last_header_site != NULL)
        compile->last_header_site->next = site;
    else
        compile->header_sites = site;
    compile->last_header_site = site;
    return PAWL_OK;
}

enum pawl_error read_headers_find(struct compile *compile)
{
    struct header_reads *reads = &compile->definition->header_reads;
    TRY(header_reads_find(compile->header_sites, compile->arena, reads));
    if (reads->unnamed == NULL || !compile_is_new(compile))
        return PAWL_OK;

    return compile_fail(compile, reads->unnamed->node, PAWL_E_INVALID, REASON(UNNAMED_HEADER),
                        "this expression can read any response header of an error, but only the "
                        "headers that a definition names are recorded; select each by a literal "
                        "name, in any case, as in .data.headers[\"x-request-id\"]");
}
