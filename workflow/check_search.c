/* The part of wf_check for the search index. */
#include <assert.h>

#include "workflow/check.h"
#include "workflow/rows/attribute.h"
#include "workflow/rows/derived/attention.h"
#include "workflow/rows/find.h"

/* Every attribute of the map has its row, unless `overriding` has its name. */
static void check_attributes(struct check *check, struct attributes attributes,
                             struct bytes overriding)
{
    struct bytes name;
    struct value_head value;
    while (attributes_next(&attributes, &name, &value))
        assert(value_map_part(overriding, name).size > 0 ||
               has_row(check, TABLE_SEARCH,
                       key_search(&check->arena, check->row.namespace_name, name, &value,
                                  &check->run)));
    assert(!attributes.is_broken);
}

/* A named run has a row for its ID if and only if it does not have that ID now. */
static void check_id_found(struct check *check)
{
    const struct run_row *row = &check->row;
    struct id128 newest = {{0}};
    const enum pawl_error error =
        find_named(&check->rows, row->namespace_name, row->workflow_id, &newest);
    assert(error == PAWL_OK || error == PAWL_E_NOT_FOUND);
    assert(
        has_row(check, TABLE_SEARCH,
                key_search_id(&check->arena, row->namespace_name, row->workflow_id, check->run)) ==
        (!row->is_unnamed && !id128_equal(newest, check->run)));
}

static void check_concerns(struct check *check)
{
    const struct run_row *row = &check->row;
    for (enum concern concern = 0; concern < CONCERN_COUNT; concern++)
        assert(has_row(check, TABLE_SEARCH,
                       key_concern(&check->arena, row->namespace_name, concern, &check->run)) ==
               concerns_have(run_concerns(row), concern));
}

/* A run that is older than an index may have no row in it. */
void wf_check_found(struct check *check)
{
    struct attributes attributes = {.has_begun = false};
    const struct bytes space = check->row.namespace_name;
    const struct bytes changes = check->row.changed_attributes;
    struct search_since since;
    struct bytes value;
    if (changes.size > 0)
        check_attributes(check, (struct attributes){.map = changes, .has_nulls = true},
                         bytes_of(NULL, 0));
    if (check->row.has_attributes) {
        enum pawl_error error = changes_get(&check->rows, TABLE_ATTRIBUTES,
                                            key_run(&check->arena, check->run), &attributes.map);
        assert(error == PAWL_OK);
        check_attributes(check, attributes, changes);
    }
    if (changes_get(&check->rows, TABLE_META, META_SEARCH_SINCE, &value) != PAWL_OK ||
        !search_since_read(value, &since) || check->row.started_us <= since.statuses_us)
        return;
    if (since.ids_us != 0 && check->row.started_us >= since.ids_us)
        check_id_found(check);
    if (since.concerns_us != 0 && check->row.started_us >= since.concerns_us)
        check_concerns(check);
    for (int status = RUN_RUNNING; status <= RUN_FORGOTTEN; status++)
        assert(has_row(check, TABLE_SEARCH,
                       key_search_status(&check->arena, space, (uint8_t)status, check->run)) ==
               (status == check->row.status && run_status_is_found((uint8_t)status)));
}
