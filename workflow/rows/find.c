#include "workflow/rows/find.h"

enum pawl_error find_header(const struct changes *rows, struct id128 run, struct run_row *row_out)
{
    struct bytes value;
    struct run_row row;
    TRY(changes_get(rows, TABLE_INSTANCE, key_run(rows->arena, run), &value));
    TRY(run_row_read(value, rows->arena, &row));
    if (row.status == RUN_FORGOTTEN)
        return PAWL_E_NOT_FOUND;
    *row_out = row;
    return PAWL_OK;
}

enum pawl_error find_ending(const struct changes *rows, struct id128 run, struct ending *ending_out)
{
    struct ending ending;
    TRY(changes_get_row(rows, TABLE_INSTANCE, key_run(rows->arena, run), &schema_ending, &ending));
    if (ending.status == RUN_FORGOTTEN)
        return PAWL_E_NOT_FOUND;
    *ending_out = ending;
    return PAWL_OK;
}

enum pawl_error find_unnamed(const struct changes *rows, struct bytes namespace_name,
                             struct bytes workflow_id, struct id128 *run_out)
{
    char text[37];
    struct id128 request;
    struct request_row row;
    if (!id128_parse(workflow_id, &request))
        return PAWL_E_NOT_FOUND;
    id128_format(request, text);
    if (!bytes_equal(bytes_of(text, 36), workflow_id))
        return PAWL_E_NOT_FOUND;
    TRY(changes_get_row(rows, TABLE_REQUEST, key_run(rows->arena, request), &schema_request_row,
                        &row));
    if (!bytes_equal(row.namespace_name, namespace_name))
        return PAWL_E_NOT_FOUND;
    *run_out = row.run;
    return PAWL_OK;
}

enum pawl_error find_named(const struct changes *rows, struct bytes namespace_name,
                           struct bytes workflow_id, struct id128 *run_out)
{
    struct workflow_row row;
    TRY(changes_get_row(rows, TABLE_WORKFLOW, key_name(rows->arena, namespace_name, workflow_id),
                        &schema_workflow_row, &row));
    *run_out = row.run;
    return PAWL_OK;
}

enum pawl_error find_workflow(const struct changes *rows, struct bytes namespace_name,
                              struct bytes workflow_id, struct id128 *run_out)
{
    enum pawl_error error = find_named(rows, namespace_name, workflow_id, run_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    return find_unnamed(rows, namespace_name, workflow_id, run_out);
}

enum pawl_error find_queue(const struct changes *rows, struct bytes namespace_name,
                           struct bytes workflow_id, struct workflow_row *row_out)
{
    const enum pawl_error error =
        changes_get_row(rows, TABLE_WORKFLOW, key_name(rows->arena, namespace_name, workflow_id),
                        &schema_workflow_row, row_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    *row_out = (struct workflow_row){.queued_count = 0};
    return find_unnamed(rows, namespace_name, workflow_id, &row_out->run);
}

enum pawl_error find_addressed(const struct changes *rows, struct bytes namespace_name,
                               struct bytes workflow_id, struct id128 *run_out)
{
    struct id128 id;
    const enum pawl_error error = find_workflow(rows, namespace_name, workflow_id, run_out);
    if (error != PAWL_E_NOT_FOUND || !id128_parse(workflow_id, &id))
        return error;

    struct request_row request;
    struct run_row row;
    TRY(changes_get_row(rows, TABLE_REQUEST, key_run(rows->arena, id), &schema_request_row,
                        &request));
    TRY(find_header(rows, request.run, &row));
    if (!row.is_named_child || !bytes_equal(row.namespace_name, namespace_name))
        return PAWL_E_NOT_FOUND;
    *run_out = request.run;
    return PAWL_OK;
}

enum pawl_error find_under_id(const struct changes *rows, struct id128 run,
                              struct bytes workflow_id)
{
    struct run_row row;
    struct id128 generated;
    if (workflow_id.size == 0)
        return PAWL_OK;

    TRY(find_header(rows, run, &row));
    const bool is_generated = (row.is_unnamed || row.is_named_child) &&
                              id128_parse(workflow_id, &generated) &&
                              id128_equal(generated, row.request);
    return is_generated || bytes_equal(row.workflow_id, workflow_id) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

enum pawl_error find_kept_events(const struct changes *rows, struct bytes namespace_name,
                                 struct events_row *row_out)
{
    *row_out = (struct events_row){.next = {0, 1}};
    const enum pawl_error error = changes_get_row(
        rows, TABLE_EVENT, key_events(rows->arena, namespace_name), &schema_events_row, row_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
