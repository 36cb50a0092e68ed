/* Finds the time zones that an expression names. */
#include "workflow/expression/expression.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/time/zone.h"

bool expression_uses_zones(const struct expression *expression)
{
    return expression->zones != NULL;
}

bool expression_find_unknown_zone(const struct expression *expression,
                                  bool (*exists)(struct bytes name), struct bytes *name_out)
{
    struct zone fixed;
    for (const struct zone_argument *zone = expression->zones; zone != NULL; zone = zone->next) {
        if (zone->node->kind != NODE_CONSTANT || zone->node->constant.kind != DATUM_STRING)
            continue;
        *name_out = datum_bytes(zone->node->constant);
        if (!zone_use(NULL, *name_out, &fixed) && !exists(*name_out))
            return true;
    }
    return false;
}
