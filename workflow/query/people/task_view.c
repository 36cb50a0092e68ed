#include "workflow/query/people/task_view.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "proto/value/counted.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/definition.h"
#include "workflow/query/people/directory.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/cache.h"
#include "workflow/run/forms/claim.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/run/state/human.h"
#include "workflow/time/time.h"

static void part_pack(struct buffer *out, struct bytes arguments, const char *key)
{
    const struct bytes part = value_map_part(arguments, bytes_string(key));
    pack_text(out, key);
    pack_value(out, part.size > 0 ? part : value_null);
}

/* A migration replaces a task, but keeps the path under which its run first knew it. */
static void lineage_pack(struct buffer *out, const struct open_task *found)
{
    const struct step_row *step = found->step;
    char text[REVISION_BYTES];
    if (run_code(&found->run.row) != NULL) /* all tasks of a function have one path */
        return;

    uint64_t sum = wf_sum(0, id128_bytes(&found->run.id));
    sum = wf_sum(sum, step->name.pointer.size > 0 ? step->name.pointer : step->pointer);
    (void)snprintf(text, sizeof text, "%016" PRIx64, wf_sum(sum, step->items));
    pack_pair_string(out, "lineage", bytes_string(text));
}

static enum pawl_error revision_pack(struct query *query, struct task_page page,
                                     struct bytes arguments)
{
    char revision[REVISION_BYTES];
    page.arguments = arguments;
    TRY(wf_revision_compute(&page, query->scratch, revision));
    pack_pair_string(query->scratch, "revision", bytes_string(revision));
    return PAWL_OK;
}

/* After a return, the record of a designed process holds the discarded entry for the field KEY as
 * `KEY_entry`, and a form starts with that entry (console/src/designer/model/snapshots.ts). */
static bool has_discarded_entry(struct bytes record, struct bytes key)
{
    const struct bytes suffix = BYTES_LITERAL("_entry");
    struct node_pair member;
    for (struct node_pairs at = node_pairs_of(record); node_pair_next(&at, &member);)
        if (bytes_have_prefix(member.key, key) &&
            bytes_equal(bytes_of(member.key.data + key.size, member.key.size - key.size), suffix))
            return value_kind_of(member.value) == VALUE_ARRAY;
    return false;
}

/* The task of a block has the name `ID-block`, and the ID has no hyphen. */
static struct bytes block_id_of(struct bytes name)
{
    const uint8_t *hyphen = name.size > 0 ? memchr(name.data, '-', name.size) : NULL;
    return hyphen != NULL ? bytes_of(name.data, (size_t)(hyphen - name.data)) : name;
}

/* Finds the record whose fields a form has: that of the innermost loop's item, or else the request.
 * The designer keeps an item in the $context of its branch, under the ID of the loop's block. */
static enum pawl_error record_find(struct query *query, const struct open_task *found,
                                   struct bytes *record_out)
{
    const struct query_run *run = &found->run;
    const struct token_row *token = run->row.tokens.elements, *end = token + run->row.tokens.count;
    const struct definition *definition;
    struct bytes name = BYTES_LITERAL("request"), context;
    uint32_t number = run->row.context;

    TRY(wf_definition_get(query->engine, &query->rows, &run->row, &definition, query->diag));
    while (token < end && &token->awaited != found->step)
        token++;
    assert(token < end);

    const struct task_frame *frames = token->frames.elements;
    for (size_t i = 0; i < token->frames.count; i++) {
        const struct task *task = definition->tasks[frames[i].task];
        if (task_copies_context(task))
            number = frames[i].context;
        if (task->kind->has_rounds)
            name = block_id_of(task->name);
    }

    TRY(query_value(query, run->id, &run->row.values, number, &context));
    *record_out = value_map_part(context, name);
    return PAWL_OK;
}

/* Adds `x-stored` to the form: the record's own value of each field with a discarded entry. This
 * includes a field that the page hides, because the form would otherwise start with that value. */
static enum pawl_error stored_values_add(struct query *query, const struct open_task *found,
                                         struct bytes *form)
{
    struct buffer *out = query->scratch;
    const struct bytes properties = value_map_part(*form, BYTES_LITERAL("properties"));
    struct node_pair pair;
    struct bytes record;
    if (properties.size == 0 || run_code(&found->run.row) != NULL)
        return PAWL_OK;

    TRY(record_find(query, found, &record));

    const struct counted values = counted_map(out);
    for (struct node_pairs at = node_pairs_of(properties); node_pair_next(&at, &pair);)
        if (has_discarded_entry(record, pair.key)) {
            const struct bytes value = value_map_part(record, pair.key);
            pack_string(out, pair.key);
            request_field_pack(out, value.size > 0 ? value : value_null, pair.value);
        }
    const uint32_t count = counted_close(values);
    struct bytes stored;
    TRY(query_answer_take(query, values.head, &stored));
    if (count == 0)
        return PAWL_OK;

    const struct counted copy = counted_map(out);
    for (struct node_pairs at = node_pairs_of(*form); node_pair_next(&at, &pair);) {
        pack_value(out, pair.key_node);
        pack_value(out, pair.value);
    }
    pack_optional_value(out, "x-stored", stored);
    counted_close(copy);
    return query_answer_take(query, copy.head, form);
}

enum pawl_error task_view_pack(struct query *query, const struct open_task *found,
                               enum detail detail)
{
    struct buffer *out = query->scratch;
    assert(found->step != NULL);
    struct bytes arguments = found->step->arguments;
    char id[HUMAN_ID_BYTES];
    if (found->step->arguments_value != 0)
        TRY(query_value(query, found->run.id, &found->run.row.values, found->step->arguments_value,
                        &arguments));
    struct bytes claimant;
    TRY(claimant_find(&query->rows, &found->task, 0, &claimant));
    wf_human_id_format(found->run.id, found->task.number, id);
    const bool is_whole = detail == DETAIL_WHOLE;
    const bool has_rejection =
        is_whole && value_map_part(arguments, BYTES_LITERAL("requiredToReject")).size > 0;
    const struct counted view = counted_map(out);
    pack_pair_string(out, "id", bytes_string(id));
    pack_pair_string(out, "namespace", found->run.row.namespace_name);
    pack_pair_string(out, "title", wf_human_title(arguments));
    pack_text(out, "openedAt");
    time_pack(found->task.opened_us, out);
    if (found->task.due_us != 0) {
        pack_text(out, "dueAt");
        time_pack(found->task.due_us, out);
    }
    pack_optional_string(out, "claimedBy", claimant);
    pack_optional_string(out, "requestTitle", found->request_title);
    pack_optional_string(out, "requestedBy", found->requester);
    if (detail != DETAIL_OPERATOR)
        lineage_pack(out, found);
    if (is_whole) {
        TRY(revision_pack(query, found->page, arguments));
        part_pack(out, arguments, "show");
        pack_text(out, "form");
        const size_t begin = out->size;
        struct bytes form;
        wf_task_form_pack(arguments, bytes_of(NULL, 0), out);
        TRY(query_answer_take(query, begin, &form));
        TRY(stored_values_add(query, found, &form));
        TRY(directory_form_pack(query, found->run.row.namespace_name, form, bytes_of(NULL, 0)));
    }
    if (has_rejection)
        part_pack(out, arguments, "requiredToReject");
    if (found->request.size > 0) {
        pack_text(out, "request");
        pack_value(out, found->request);
    }
    if (found->is_unreachable) {
        pack_text(out, "unreachable");
        pack_bool(out, true);
    }
    if (detail == DETAIL_OPERATOR) {
        pack_pair_string(out, "workflowId", found->run.row.workflow_id);
        wf_human_names_pack(out, "users", found->task.users);
        wf_human_names_pack(out, "groups", found->task.groups);
        wf_human_names_pack(out, "excluded", found->task.except);
    }
    counted_close(view);
    return PAWL_OK;
}
