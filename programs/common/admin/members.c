#include "programs/common/admin/members.h"

#include <stdio.h>
#include <string.h>

#include "proto/value/value.h"

void statuses_split(struct bytes answer, struct statuses *statuses_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("statuses")));
    struct value_head head;
    /* A node without a cluster answers with its own status only. */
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

/* Returns whether `name` is the first label of the member's name, as n1 is of n1.example. */
static bool has_short_name(struct bytes member, const char *name)
{
    const struct bytes full = value_map_string(member, BYTES_LITERAL("name"));
    const size_t size = strlen(name);
    const bool is_number = name[strspn(name, "0123456789")] == '\0';
    return !is_number && strchr(name, '.') == NULL && full.size > size && full.data[size] == '.' &&
           bytes_have_prefix(full, bytes_string(name));
}

bool member_find(struct bytes status, const char *name, struct bytes *member_out)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(status, BYTES_LITERAL("members")));
    struct value_head head;
    struct bytes abbreviated = {NULL, 0};
    size_t abbreviated_count = 0;
    char id[24];
    if (value_next(&cursor, &head) != PAWL_OK)
        return false;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, member_out) == PAWL_OK; i++) {
        snprintf(id, sizeof id, "%lld", (long long)member_node_id(*member_out));
        if (strcmp(id, name) == 0 ||
            bytes_equal(value_map_string(*member_out, BYTES_LITERAL("name")), bytes_string(name)))
            return true;
        if (has_short_name(*member_out, name)) {
            abbreviated = *member_out;
            abbreviated_count++;
        }
    }
    *member_out = abbreviated;
    return abbreviated_count == 1;
}
