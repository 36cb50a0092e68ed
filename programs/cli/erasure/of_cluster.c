#include "programs/cli/erasure/of_cluster.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/archive/place.h"
#include "programs/cli/erasure/near_misses.h"
#include "programs/cli/files/local.h"
#include "programs/common/resources/document.h"
#include "proto/reasons/reasons.h"
#include "runtime/bounded.h"

struct check {
    struct remains remains;
    bool with_children;
    char archive[PATH_MAX]; /* "": this machine knows of none */
    struct census census;
    bool has_census;
};

static int64_t number_of(struct bytes map, const char *key)
{
    int64_t number = 0;
    (void)value_integer(value_member(map, key), &number);
    return number;
}

static struct bytes first_of(struct bytes list)
{
    struct node_elements elements = node_elements_of(list);
    struct bytes first = value_null;
    (void)node_element_next(&elements, &first);
    return first;
}

/* Returns whether there is anything to check. Call check_close in either case. */
static bool check_open(struct check *check, const struct session *session)
{
    const struct arguments *arguments = session->arguments;
    struct pawl_diag diag = {0};
    *check = (struct check){.with_children = arguments->values[OPTION_CHILDREN] != NULL};
    if (!remains_matter(arguments))
        return false;

    if (remains_open(&check->remains, arguments, session->pawl, pawl_namespace(session->pawl),
                     &diag) != PAWL_OK) {
        remains_add(&check->remains, "", "cannot search for related workflows: %s", diag.text);
        return false;
    }

    const char *data = local_data_find(arguments, &check->remains.arena);
    if (data != NULL)
        (void)place_find(data, check->archive);
    return true;
}

static enum exit_code check_close(struct check *check, bool has_deleted)
{
    const enum exit_code code =
        check->remains.findings.count > 0 ? remains_report(&check->remains, has_deleted) : EXIT_OK;
    census_done(&check->census);
    remains_close(&check->remains);
    return code;
}

/* ---- the archive ---- */

/* Archiving suspends the namespace's retention, which is all that the cluster knows of it. */
static bool is_archiving(const struct remains *remains)
{
    struct pawl_answer *answer = NULL;
    struct bytes rules = {NULL, 0};
    if (remains->pawl != NULL && pawl_retention(remains->pawl, &answer, NULL) == PAWL_OK)
        rules.data = pawl_answer_msgpack(answer, &rules.size);

    const bool is_suspended = node_elements_of(value_member(rules, "suspended")).left > 0;
    pawl_answer_free(answer);
    return is_suspended;
}

/* Succeeds without a census if the archive has nothing of the namespace. */
static enum pawl_error archive_search(struct check *check, const char *query,
                                      struct pawl_diag *diag)
{
    struct remains *remains = &check->remains;
    if (check->archive[0] == '\0')
        return diag_fail(diag, PAWL_E_NOT_FOUND, "only the socket of pawl serve leads to it");

    /* The first pass creates this folder, so an empty mount point has none. */
    if (!path_responds(check->archive, MOUNT_PATIENCE_MS) ||
        access(texts_format(&remains->arena, "%s/_audit", check->archive), F_OK) != 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s is not available", check->archive);
    if (access(texts_format(&remains->arena, "%s/%s", check->archive, remains->space), F_OK) != 0 &&
        errno == ENOENT)
        return PAWL_OK;
    if (query == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "that needs a query instead of a list");

    check->census = (struct census){
        .path = check->archive, .space = remains->space, .text = query, .includes_children = true};
    TRY(census_prepare(&check->census, diag));
    TRY(census_take(&check->census, remains->pawl, diag));
    check->has_census = true;
    return PAWL_OK;
}

/* A child that is archived while its parent is deleted could never be found again. So archiving
 * waits from the search before a deletion until the one after it, or until the command ends. */
static struct {
    char path[PATH_MAX + NAME_MAX + 1];
    struct archive_file folder;
    bool is_open;
} held;

static void archive_release(void)
{
    if (held.is_open)
        archive_close(&held.folder);
    held.is_open = false;
}

static void archive_hold(const struct check *check)
{
    struct pawl_diag ignored = {0}; /* a user who cannot write there can still search */
    archive_release();
    if (check->archive[0] == '\0' || !path_responds(check->archive, MOUNT_PATIENCE_MS))
        return;

    snprintf(held.path, sizeof held.path, "%s/%s", check->archive, check->remains.space);
    held.is_open = archive_join(held.path, &held.folder, &ignored) == PAWL_OK;
    if (held.is_open && archive_lock(&held.folder, &ignored) != PAWL_OK)
        archive_release();
}

/* Returns whether the archive was searched. */
static bool dependents_find(struct check *check, const char *query)
{
    struct remains *remains = &check->remains;
    struct pawl_diag ignored = {0}; /* the search after the deletion reports it */
    archive_hold(check);
    const bool has_searched = archive_search(check, query, &ignored) == PAWL_OK;
    if (has_searched && check->census.dependent_count > 0)
        remains_add(remains, remains_batch_command(remains, check->archive, query, true),
                    "child workflows are in the archive; erase them there first");
    if (remains->findings.count > 0)
        archive_release();
    return has_searched;
}

static void archived_find(struct check *check, const char *query, bool archives)
{
    struct remains *remains = &check->remains;
    struct pawl_diag diag = {0};
    const enum pawl_error error = archive_search(check, query, &diag);
    archive_release();

    const char *command =
        query != NULL
            ? remains_batch_command(remains, check->archive[0] != '\0' ? check->archive : "DIR",
                                    query, check->with_children)
            : "";

    if (error != PAWL_OK && (archives || error != PAWL_E_NOT_FOUND))
        remains_add(remains, command, "the namespace's archive was not searched: %s", diag.text);
    else if (error == PAWL_OK && check->census.run_count > 0)
        remains_add(remains, command, "%zu workflow(s) remain in the archive",
                    check->census.run_count);
}

void erasure_warn(const struct session *session, const char *query)
{
    struct check check;
    if (check_open(&check, session)) {
        if (is_archiving(&check.remains))
            remains_add(&check.remains, "",
                        "this namespace archives its workflows, and the archive was not searched; "
                        "pawl batch delete --archive DIR --query QUERY erases them there");
        if (query != NULL)
            near_misses_foresee(&check.remains, query);
        remains_warn(&check.remains);
    }
    remains_close(&check.remains);
}

/* ---- one run ---- */

/* A child of another namespace has no status. */
static const char *child_command(struct check *check, struct bytes child)
{
    const struct bytes status = value_member_string(child, "status");
    const bool is_open = bytes_equal(status, BYTES_LITERAL("running")) ||
                         bytes_equal(status, BYTES_LITERAL("waiting")) ||
                         bytes_equal(status, BYTES_LITERAL("paused"));
    return texts_format(&check->remains.arena, "pawl wf %s %.*s%s -n %.*s",
                        is_open ? "cancel" : "delete", TEXT_OF(value_member_string(child, "run")),
                        is_open ? "" : " --children",
                        TEXT_OF(value_member_string(child, "namespace")));
}

static const char *run_query(struct check *check, struct bytes run)
{
    return texts_format(&check->remains.arena, "@run = \"%.*s\"", TEXT_OF(run));
}

static const char *workflow_query(struct check *check, const char *workflow_id)
{
    struct buffer escaped = {0};
    for (const char *at = workflow_id; *at != '\0'; at++) {
        if (strchr("\"\\*", *at) != NULL)
            buffer_append(&escaped, "\\", 1);
        buffer_append(&escaped, at, 1);
    }
    memory_require(!escaped.is_failed);

    const char *query = texts_format(&check->remains.arena, "@workflowId = \"%.*s\"",
                                     TEXT_OF(buffer_bytes(&escaped)));
    buffer_done(&escaped);
    return query;
}

enum exit_code erasure_check_before_run(const struct session *session, struct bytes preview,
                                        bool *has_searched_out)
{
    const int64_t count = number_of(preview, "remainingChildCount");
    const struct bytes run = value_member_string(preview, "run");
    struct check check;
    struct remains *remains = &check.remains;
    if (!check_open(&check, session))
        return check_close(&check, false);

    if (count > 0 && !check.with_children)
        remains_add(remains, remains_run_command(remains, "delete", run, " --children"),
                    "%" PRId64 " child workflow(s) would remain", count);
    else if (count > 0)
        remains_add(remains,
                    child_command(&check, first_of(value_member(preview, "remainingChildren"))),
                    "%" PRId64 " child workflow(s) would remain, because they are open or in "
                    "another namespace",
                    count);
    else
        *has_searched_out = dependents_find(&check, run_query(&check, run));
    return check_close(&check, false);
}

enum exit_code erasure_check_after_run(const struct session *session, const char *workflow_id,
                                       struct bytes run)
{
    struct check check;
    struct remains *remains = &check.remains;
    if (!check_open(&check, session))
        return check_close(&check, true);

    /* A run that has started with the ID since then is not what was to be deleted. */
    const char *query =
        workflow_id != NULL
            ? texts_format(&remains->arena, "%s and status not in (running, waiting, paused)",
                           workflow_query(&check, workflow_id))
            : run_query(&check, run);
    if (workflow_id != NULL && remains_match(remains, query))
        remains_add(remains, remains_batch_command(remains, NULL, query, check.with_children),
                    "earlier runs of this ID remain");
    archived_find(&check, query, is_archiving(remains));
    return check_close(&check, true);
}

/* ---- a batch ---- */

enum exit_code erasure_check_before_batch(const struct session *session)
{
    struct check check;
    if (check_open(&check, session))
        (void)dependents_find(&check, session->arguments->values[OPTION_QUERY]);
    return check_close(&check, false);
}

static bool is_for(struct bytes rejection, struct reason reason)
{
    return bytes_equal(value_member_string(rejection, "stableReason"), reason.name);
}

static void rejection_explain(struct check *check, struct bytes rejection, const char *query)
{
    struct remains *remains = &check->remains;
    const struct bytes run = value_member_string(rejection, "run");
    const int64_t count = number_of(rejection, "count");

    if (is_for(rejection, REASON(RUN_OPEN)) && query != NULL) {
        const char *open =
            texts_format(&remains->arena, "(%s) and status in (running, waiting, paused)", query);
        remains_add(remains,
                    texts_format(&remains->arena, "pawl batch cancel --query %s --yes --wait -n %s",
                                 remains_quote(remains, open), remains->space),
                    "%" PRId64 " open workflow(s) remain", count);
    } else if (is_for(rejection, REASON(RUN_UNSETTLED))) {
        remains_add(remains, remains_run_command(remains, "why", run, ""),
                    "%" PRId64 " unsettled workflow(s) remain; settle each, or discard its work "
                    "with pawl wf delete",
                    count);
    } else if (is_for(rejection, REASON(CHILDREN_REMAIN))) {
        remains_add(remains,
                    check->with_children
                        ? remains_run_command(remains, "delete", run, " --children")
                        : remains_batch_command(remains, NULL, query, true),
                    "%" PRId64 " workflow(s) remain, because their children would%s", count,
                    check->with_children ? ": some are open or in another namespace" : "");
    }
}

enum exit_code erasure_check_after_batch(const struct session *session, struct bytes batch)
{
    const char *query = session->arguments->values[OPTION_QUERY];
    int64_t rejected_count = number_of(batch, "refused");
    struct bytes rejection;
    struct check check;
    const bool checks = check_open(&check, session);

    EACH_ELEMENT (rejection, value_member(batch, "refusals"))
        if (checks)
            rejection_explain(&check, rejection, query);
        else if (is_for(rejection, REASON(RUN_UNSETTLED)) ||
                 is_for(rejection, REASON(NEEDED_BY_PARENT)))
            rejected_count -= number_of(rejection, "count");

    /* Only below cluster version 17 does a batch leave children behind. */
    if (checks && number_of(batch, "remainingChildCount") > 0)
        remains_add(&check.remains,
                    child_command(&check, first_of(value_member(batch, "remainingChildren"))),
                    "%" PRId64 " child workflow(s) remain",
                    number_of(batch, "remainingChildCount"));

    if (checks)
        archived_find(&check, query, value_map_is_true(batch, BYTES_LITERAL("archiveNotSearched")));
    if (checks && query != NULL && number_of(batch, "listed") == 0)
        near_misses_find(&check.remains, query, check.has_census ? &check.census : NULL,
                         number_of(batch, "done") + rejected_count > 0);

    const enum exit_code code = check_close(&check, true);
    return rejected_count > 0 ? EXIT_CONFLICT : code;
}
