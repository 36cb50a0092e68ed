#include "programs/cli/types/draft.h"

#include "proto/base/array.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

enum json_type { JSON_OBJECT, JSON_ARRAY, JSON_STRING, JSON_NUMBER, JSON_BOOLEAN, JSON_NULL };

static struct draft *member_get(struct draft *draft, struct bytes name, struct arena *arena)
{
    for (size_t i = 0; i < draft->member_count; i++)
        if (bytes_equal(draft->members[i].name, name))
            return draft->members[i].draft;
    const struct draft_member member = {arena_copy(arena, name), ARENA_NEW(arena, struct draft)};
    if ((name.size > 0 && member.name.data == NULL) || member.draft == NULL ||
        !ARENA_RESERVE(arena, &draft->members, &draft->member_capacity, draft->member_count + 1))
        return NULL;
    draft->members[draft->member_count++] = member;
    return member.draft;
}

enum pawl_error draft_add(struct draft *draft, struct bytes example, struct arena *arena)
{
    static const enum json_type types[] = {
        [VALUE_NULL] = JSON_NULL,       [VALUE_BOOL] = JSON_BOOLEAN, [VALUE_INTEGER] = JSON_NUMBER,
        [VALUE_UNSIGNED] = JSON_NUMBER, [VALUE_FLOAT] = JSON_NUMBER, [VALUE_STRING] = JSON_STRING,
        [VALUE_BINARY] = JSON_STRING,   [VALUE_ARRAY] = JSON_ARRAY,  [VALUE_MAP] = JSON_OBJECT};
    const enum json_type type = types[value_kind_of(example)];
    struct node_pairs pairs = node_pairs_of(example);
    struct node_elements elements = node_elements_of(example);
    struct node_pair pair;
    struct bytes element;
    if (draft == NULL)
        return PAWL_E_NO_MEMORY;
    draft->kinds |= 1u << type;
    draft->example_count++;
    draft->object_count += type == JSON_OBJECT;
    while (node_pair_next(&pairs, &pair))
        TRY(draft_add(member_get(draft, pair.key, arena), pair.value, arena));
    while (node_element_next(&elements, &element)) {
        if (draft->items == NULL)
            draft->items = ARENA_NEW(arena, struct draft);
        TRY(draft_add(draft->items, element, arena));
    }
    return PAWL_OK;
}

bool draft_is_known(const struct draft *draft)
{
    return (draft->kinds & ~(1u << JSON_NULL)) != 0;
}

static void kinds_pack(unsigned kinds, struct buffer *out)
{
    static const char *const names[] = {"object", "array", "string", "number", "boolean", "null"};
    const uint32_t count = (uint32_t)__builtin_popcount(kinds);
    if (count > 1)
        pack_array(out, count);
    for (enum json_type type = JSON_OBJECT; type <= JSON_NULL; type++)
        if (kinds & 1u << type)
            pack_text(out, names[type]);
}

void draft_pack(const struct draft *draft, struct buffer *out)
{
    uint32_t required = 0;
    if (!draft_is_known(draft)) {
        pack_map(out, 0);
        return;
    }
    for (size_t i = 0; i < draft->member_count; i++)
        required += draft->members[i].draft->example_count == draft->object_count;
    const struct counted map = counted_map(out);
    pack_text(out, "type");
    kinds_pack(draft->kinds, out);
    if (required > 0) {
        pack_text(out, "required");
        pack_array(out, required);
    }
    for (size_t i = 0; i < draft->member_count; i++)
        if (draft->members[i].draft->example_count == draft->object_count)
            pack_string(out, draft->members[i].name);
    if (draft->member_count > 0) {
        pack_text(out, "properties");
        pack_map(out, (uint32_t)draft->member_count);
    }
    for (size_t i = 0; i < draft->member_count; i++) {
        pack_string(out, draft->members[i].name);
        draft_pack(draft->members[i].draft, out);
    }
    if (draft->items != NULL) {
        pack_text(out, "items");
        draft_pack(draft->items, out);
    }
    counted_close(map);
}
