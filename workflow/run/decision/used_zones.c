#include "workflow/run/decision/used_zones.h"

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/time/zone.h"

static int64_t data_sum(const struct zone_name *zone)
{
    return (int64_t)(wf_sum(wf_sum(0, zone->rule), zone->table) >> 1);
}

enum pawl_error wf_used_zones_pack(struct decide *decide, struct bytes *map_out)
{
    const struct zones *zones = decide->zones.zones;
    const size_t begin = decide->scratch->size;
    const struct counted map = counted_map(decide->scratch);
    for (size_t i = 0; i < zones->count; i++) {
        if (!zone_is_used(&decide->zones, i))
            continue;
        pack_string(decide->scratch, zones->names[i].name);
        pack_integer(decide->scratch, data_sum(&zones->names[i]));
    }
    counted_close(map);
    return wf_scratch_take(decide, begin, map_out);
}

static enum pawl_error reject(struct decide *decide, struct bytes name)
{
    return diag_fail(&decide->decision->diag, PAWL_E_CONFLICT,
                     "cannot replay the history: the leader has other data for the time zone "
                     "'%.*s' than the run has used; no workflow was started; choose a step before "
                     "the zone was used, or move the run",
                     TEXT_OF(name));
}

/* Marks the zones of one record in `recorded`. A zone that is missing now made the replay fail. */
static enum pawl_error record_check(struct decide *decide, struct bytes map,
                                    struct zone_uses *recorded)
{
    struct node_pairs pairs = node_pairs_of(map);
    struct node_pair pair;
    struct zone ignored;
    int64_t sum;
    while (node_pair_next(&pairs, &pair)) {
        const struct zone_name *zone = zone_named(recorded->zones, pair.key);
        if (zone == NULL || !value_integer(pair.value, &sum))
            return reject(decide, pair.key);
        if (zone_is_used(&decide->zones, (size_t)(zone - recorded->zones->names)) &&
            sum != data_sum(zone))
            return reject(decide, pair.key);
        (void)zone_use(recorded, pair.key, &ignored);
    }
    return PAWL_OK;
}

enum pawl_error wf_used_zones_check(struct decide *decide, struct list records)
{
    const struct journal_record *record = records.elements;
    struct zone_uses recorded = {.zones = decide->zones.zones};
    for (size_t i = 0; i < records.count; i++)
        if (record[i].zones.size > 0)
            TRY(record_check(decide, record[i].zones, &recorded));
    /* A zone that no record has was unknown to the original. */
    for (size_t i = 0; decide->zones.has_any && i < recorded.zones->count; i++)
        if (zone_is_used(&decide->zones, i) && !zone_is_used(&recorded, i))
            return reject(decide, recorded.zones->names[i].name);
    return PAWL_OK;
}
