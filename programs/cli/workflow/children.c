#include "programs/cli/workflow/children.h"

#include <stdio.h>

#include "programs/common/shell/session.h"
#include "proto/value/value.h"

enum pawl_act delete_operation(const struct arguments *arguments)
{
    return arguments->values[OPTION_CHILDREN] != NULL ? PAWL_ACT_DELETE_WITH_CHILDREN
                                                      : PAWL_ACT_DELETE;
}

static long long count_of(struct bytes answer, const char *key)
{
    return (long long)value_member_integer(answer, key);
}

void deleted_children_print(struct bytes answer)
{
    static const struct column columns[] = {{"NAMESPACE", "namespace"},
                                            {"WORKFLOW", "workflowId"},
                                            {"STATUS", "status"},
                                            {"RUN", "run"},
                                            {0}};
    const long long deleted = count_of(answer, "deletedChildCount");
    const long long remaining = count_of(answer, "remainingChildCount");
    const long long batch_count = count_of(answer, "unsettledCount");
    const long long unsettled = batch_count + count_of(answer, "unsettledChildCount");
    const struct bytes listed = value_map_part(answer, BYTES_LITERAL("remainingChildren"));
    struct value_cursor cursor = value_cursor_of(listed);
    struct value_head head;
    if (deleted > 0)
        printf("%lld child workflow%s deleted as well\n", deleted, deleted == 1 ? " is" : "s are");
    if (unsettled > 0)
        printf("warning: the deletion discards the pending compensations or unknown outcomes of "
               "%lld %sworkflow%s\n",
               unsettled, batch_count > 0 ? "" : "child ", unsettled == 1 ? "" : "s");
    if (remaining == 0 || value_next(&cursor, &head) != PAWL_OK)
        return;
    printf("%lld child workflow%s; to delete a finished one: pawl wf delete RUN --children\n",
           remaining, remaining == 1 ? " remains" : "s remain");
    table_print(listed, columns);
    if (remaining > head.count)
        printf("and %lld more\n", remaining - head.count);
}
