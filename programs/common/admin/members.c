#include "programs/common/admin/members.h"

#include <stdio.h>

#include "proto/value/value.h"

void statuses_split(struct bytes answer, struct statuses *statuses_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("statuses")));
    struct value_head head;
    /* An older node, or one without a cluster, answers with its own status only. */
    *statuses_out = (struct statuses){.at = {answer}, .count = 1};
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && i < MEMBERS_MAX; i++)
        if (value_take(&cursor, &statuses_out->at[i]) == PAWL_OK)
            statuses_out->count = i + 1;
}

struct bytes statuses_find(const struct statuses *statuses, int64_t node)
{
    for (size_t i = 0; i < statuses->count; i++)
        if (member_node_id(statuses->at[i]) == node)
            return statuses->at[i];
    return bytes_of(NULL, 0);
}

int64_t member_node_id(struct bytes member)
{
    int64_t node = 0;
    (void)value_integer(value_map_part(member, BYTES_LITERAL("node")), &node);
    return node;
}

bool member_find(struct bytes status, const char *name, struct bytes *member_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(status, BYTES_LITERAL("members")));
    struct value_head head;
    char id[24];
    if (value_next(&cursor, &head) != PAWL_OK)
        return false;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, member_out) == PAWL_OK; i++) {
        snprintf(id, sizeof id, "%lld", (long long)member_node_id(*member_out));
        if (strcmp(id, name) == 0 ||
            bytes_equal(value_map_string(*member_out, BYTES_LITERAL("name")), bytes_string(name)))
            return true;
    }
    return false;
}
