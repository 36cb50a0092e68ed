#include "programs/sql/outbox/lineage.h"

#include "programs/common/resources/document.h"

static bool id_read(struct bytes map, char id_out[37])
{
    struct id128 id;
    if (!id128_parse(value_map_string(map, BYTES_LITERAL("cluster")), &id) || id128_is_none(id))
        return false;
    id128_format(id, id_out);
    return true;
}

bool lineage_read(struct bytes status, struct lineage *lineage_out)
{
    struct lineage lineage = {.is_paused = value_map_is_true(status, BYTES_LITERAL("paused"))};
    struct bytes element;
    if (!id_read(status, lineage.cluster))
        return false;

    EACH_ELEMENT (element, value_member(status, "formerClusters")) {
        struct former_cluster former;
        if (lineage.former_count < LINEAGE_FORMERS_MAX && id_read(element, former.id) &&
            value_integer(value_member(element, "lastIndex"), &former.last_index))
            lineage.formers[lineage.former_count++] = former;
    }
    *lineage_out = lineage;
    return true;
}

const char *lineage_origin(const struct lineage *lineage)
{
    return lineage->former_count > 0 ? lineage->formers[lineage->former_count - 1].id
                                     : lineage->cluster;
}
