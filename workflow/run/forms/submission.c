#include "workflow/run/forms/submission.h"

#include <assert.h>

#include "workflow/definition/read/version.h"

enum { ID_BYTES = sizeof(struct id128) };

enum pawl_error wf_request_form_find(struct changes *rows, struct bytes namespace_name,
                                     struct bytes name, struct request_form *form_out,
                                     struct pawl_diag *diag)
{
    struct definition_row row;
    struct bytes version;
    const enum pawl_error error =
        changes_get(rows, TABLE_LATEST, key_name(rows->arena, namespace_name, name), &version);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && version_is_release(version)) {
        TRY(changes_get_row(rows, TABLE_DEFINITION,
                            key_definition(rows->arena, namespace_name, name, version),
                            &schema_definition_row, &row));
        if (request_form_read(row.value, form_out))
            return PAWL_OK;
    }
    return diag_fail(diag, PAWL_E_NOT_FOUND,
                     "there is no request form \"%.*s\" in namespace \"%.*s\"", TEXT_OF(name),
                     TEXT_OF(namespace_name));
}

bool wf_submission_is_of(const struct run_row *row, struct id128 requester)
{
    return bytes_have_prefix(row->submission, id128_bytes(&requester));
}

bool wf_submission_asks(const struct run_row *row, const struct human_task *task,
                        const struct task_viewer *viewer)
{
    return wf_human_is_with(task, viewer->name) &&
           wf_human_standing(task, viewer) == HUMAN_CANDIDATE &&
           wf_submission_is_of(row, requester_of(viewer));
}

/* Run IDs sort by time, and scans only run forward. */
static void id_invert(const uint8_t *id, uint8_t *out)
{
    for (size_t i = 0; i < ID_BYTES; i++)
        out[i] = (uint8_t)~id[i];
}

struct bytes wf_submission_key(struct arena *arena, struct bytes namespace_name,
                               struct id128 requester, const struct id128 *run)
{
    static const char index[] = "@submitted-requests";
    uint8_t rest[sizeof index + ID_BYTES + ID_BYTES];
    memcpy(rest, index, sizeof index);
    memcpy(rest + sizeof index, requester.byte, ID_BYTES);
    if (run != NULL)
        id_invert(run->byte, rest + sizeof index + ID_BYTES);
    return key_name(arena, namespace_name,
                    bytes_of(rest, run != NULL ? sizeof rest : sizeof rest - ID_BYTES));
}

struct id128 wf_submission_key_run(struct bytes key)
{
    struct id128 run;
    assert(key.size > ID_BYTES);
    id_invert(key.data + key.size - ID_BYTES, run.byte);
    return run;
}

static struct bytes key_of(struct arena *arena, struct id128 run, const struct run_row *row)
{
    struct id128 requester;
    assert(row->submission.size >= ID_BYTES);
    memcpy(requester.byte, row->submission.data, ID_BYTES);
    return wf_submission_key(arena, row->namespace_name, requester, &run);
}

enum pawl_error wf_submission_add(struct decide *decide, struct run *run, struct bytes submission)
{
    if (submission.size == 0)
        return PAWL_OK;
    assert(run->is_new);
    run->row.submission = submission;
    return changes_put_new(&decide->changes, TABLE_SEARCH,
                           key_of(decide->arena, run->id, &run->row), bytes_of(NULL, 0));
}

enum pawl_error wf_submission_remove(struct decide *decide, struct id128 run, struct run_row *row)
{
    if (row->submission.size > 0)
        TRY(changes_delete(&decide->changes, TABLE_SEARCH, key_of(decide->arena, run, row)));
    row->submission = bytes_of(NULL, 0);
    return PAWL_OK;
}
