#include "programs/cli/archive/match.h"

#include "programs/common/resources/document.h"
#include "proto/messages/peer_messages.h"
#include "runtime/clock.h"
#include "workflow/filter/filter.h"
#include "workflow/time/timestamp.h"

static bool is_archived_subject(enum filter_subject subject)
{
    return subject == OF_STATUS || subject == OF_DEFINITION || subject == OF_VERSION ||
           subject == OF_ID || subject == OF_RUN || subject == OF_STARTED || subject == OF_ENDED ||
           subject == OF_ATTRIBUTE;
}

static bool has_only_archived_subjects(const struct filter *filter)
{
    if (filter->kind == FILTER_COMPARE)
        return is_archived_subject(filter->subject);
    return (filter->left == NULL || has_only_archived_subjects(filter->left)) &&
           (filter->right == NULL || has_only_archived_subjects(filter->right));
}

static void comparisons_collect(struct archive_query *query, const struct filter *filter)
{
    if (filter == NULL || query->comparison_count == CHECKED_COMPARISONS_MAX)
        return;

    if (filter->kind == FILTER_COMPARE && filter->subject == OF_ATTRIBUTE)
        query->comparisons[query->comparison_count++] = filter;
    comparisons_collect(query, filter->left);
    comparisons_collect(query, filter->right);
}

enum pawl_error match_prepare(struct bytes space, struct bytes text, struct arena *arena,
                              struct archive_query *query_out, struct pawl_diag *diag)
{
    *query_out = (struct archive_query){.space = space};
    TRY(filter_read_new(text, clock_wall_us(), RELEASE_LEVEL, arena, &query_out->filter, diag));

    /* An unset variable in a script must not erase the whole archive. */
    if (query_out->filter->kind == FILTER_ALL)
        return diag_fail(diag, PAWL_E_INVALID, "missing the query that selects the workflows");
    if (!has_only_archived_subjects(query_out->filter))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a query of an archive can use only attributes, status, definition, "
                         "version, @workflowId, @run, @startedAt and @finishedAt");

    comparisons_collect(query_out, query_out->filter);
    return PAWL_OK;
}

/* The names in an archive are those that its writer used. */
static struct bytes either_text_of(struct bytes workflow, const char *standard, const char *legacy)
{
    const struct bytes text = value_member_string(workflow, standard);
    return text.size > 0 ? text : value_member_string(workflow, legacy);
}

static uint64_t us_of(struct bytes timestamp)
{
    int64_t us = 0;
    return timestamp.size > 0 && timestamp_parse(timestamp, &us) == NULL ? (uint64_t)us : 0;
}

static struct id128 id_of(struct bytes text)
{
    struct id128 id;
    return id128_parse(text, &id) ? id : (struct id128){{0}};
}

static uint8_t status_of(struct bytes name)
{
    for (int status = RUN_RUNNING; status < RUN_FORGOTTEN; status++)
        if (bytes_equal(name, bytes_string(run_status_name((uint8_t)status))))
            return (uint8_t)status;
    return RUN_RUNNING; /* the incomplete copy of a run that was waiting again */
}

struct id128 match_run_of(struct bytes workflow)
{
    return id_of(value_member_string(workflow, "run"));
}

struct id128 match_parent_of(struct bytes workflow)
{
    return id_of(either_text_of(workflow, "parentRun", "parent"));
}

bool match_is_in_space(const struct archive_query *query, struct bytes workflow)
{
    return bytes_equal(value_member_string(workflow, "namespace"), query->space);
}

bool match_wants(const struct archive_query *query, struct bytes workflow)
{
    const struct run_row row = {.namespace_name = query->space,
                                .workflow_id = value_member_string(workflow, "workflowId"),
                                .definition = value_member_string(workflow, "definition"),
                                .version = value_member_string(workflow, "version"),
                                .status = status_of(value_member_string(workflow, "status")),
                                .started_us = us_of(value_member_string(workflow, "startedAt")),
                                .ended_us =
                                    us_of(either_text_of(workflow, "finishedAt", "endedAt"))};
    const struct filtered run = {.id = match_run_of(workflow),
                                 .row = &row,
                                 .attributes = value_member(workflow, "attributes")};
    return match_is_in_space(query, workflow) && filter_wants(query->filter, &run);
}

uint32_t match_comparable(const struct archive_query *query, struct bytes workflow)
{
    const struct bytes attributes = value_member(workflow, "attributes");
    uint32_t found = 0;
    for (size_t i = 0; i < query->comparison_count; i++)
        if (value_map_part(attributes, query->comparisons[i]->name).size > 0)
            found |= 1u << i;
    return found;
}
