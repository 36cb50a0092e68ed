#include "workflow/definition/read/read_headers.h"

#include "workflow/definition/read/variable.h"

void read_headers_note(struct compile *compile, struct bytes node,
                       const struct expression *expression)
{
    struct header_site *site = ARENA_NEW(compile->arena, struct header_site);
    *site = (struct header_site){.expression = expression,
                                 .task = compile->task,
                                 .node = node,
                                 .error_slots = compile->error_slots,
                                 .data_slots =
                                     1U << SLOT_CONTEXT | 1U << SLOT_INPUT | 1U << SLOT_OUTPUT};

    if (compile->last_header_site != NULL)
        compile->last_header_site->next = site;
    else
        compile->header_sites = site;
    compile->last_header_site = site;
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
            at->outer_key = key;
}

void read_headers_keep(struct compile *compile, struct header_site *before)
{
    for (struct header_site *at = site_after(compile, before); at != NULL; at = at->next)
        at->is_kept = true;
}
