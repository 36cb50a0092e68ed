#include "workflow/schema/discriminator.h"

#include "workflow/expression/data/large.h"

/* Sets `out` to null unless `from` is an object with the string `key`. Returns false at a limit. */
static bool member_get(struct hold *hold, struct datum from, struct datum key, struct datum *out)
{
    bool is_found = false;
    if (datum_apparent_kind(from) == DATUM_OBJECT && datum_apparent_kind(key) == DATUM_STRING &&
        (!work_may_read(hold->work, from) || !work_may_read(hold->work, key)))
        return false;
    if (from.kind == DATUM_OBJECT && key.kind == DATUM_STRING &&
        !datum_object_get(hold->work, from, datum_bytes(key), out, &is_found))
        return false;
    if (!is_found)
        *out = (struct datum){.kind = DATUM_NULL};
    return true;
}

/* `name` is a whole reference, or its last segment. */
static bool refers_to(struct bytes reference, struct bytes name)
{
    if (reference.size <= name.size)
        return bytes_equal(reference, name);
    const uint8_t *tail = reference.data + reference.size - name.size;
    return tail[-1] == '/' && bytes_equal(bytes_of(tail, name.size), name);
}

bool discriminator_select(struct hold *hold, const struct question *question, struct datum branches,
                          struct datum *branch_out)
{
    const struct datum discriminator = schema_argument(question->schema, "discriminator");
    struct datum property, tag, mapping, name, reference;
    *branch_out = (struct datum){.kind = DATUM_NULL};
    if (!member_get(hold, discriminator, datum_text(BYTES_LITERAL("propertyName")), &property) ||
        !member_get(hold, discriminator, datum_text(BYTES_LITERAL("mapping")), &mapping) ||
        !member_get(hold, question->value, property, &tag) ||
        !member_get(hold, mapping, tag, &name))
        return false;
    if (name.kind == DATUM_NULL)
        name = tag;
    if (name.kind != DATUM_STRING)
        return true;
    if (!datum_open(hold->work, branches, &branches))
        return false;
    for (uint32_t i = 0; i < branches.size && branch_out->kind == DATUM_NULL; i++) {
        if (!member_get(hold, branches.items->at[i], datum_text(BYTES_LITERAL("$ref")), &reference))
            return false;
        if (reference.kind == DATUM_STRING && refers_to(datum_bytes(reference), datum_bytes(name)))
            *branch_out = branches.items->at[i];
    }
    return true;
}
