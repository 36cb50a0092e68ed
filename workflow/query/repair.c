#include "workflow/query/repair.h"

#include "proto/value/counted.h"

static void repair_pack(struct buffer *out, const struct repair *repair)
{
    const struct counted whole = counted_map(out);
    pack_pair_string(out, "operation", bytes_string(repair->operation));
    pack_pair_string(out, "when", bytes_string(repair->when));
    pack_optional_string(out, "needs", bytes_string(repair->needs));

    pack_text(out, "request");
    const struct counted request = counted_map(out);
    pack_optional_string(out, "effect", bytes_string(step_effect_name(repair->effect)));
    pack_optional_string(out, "key", repair->key);
    pack_optional_string(out, "task", repair->task);
    pack_optional_unsigned(out, "incident", repair->incident);
    pack_optional_flag(out, "newKey", repair->renews_key);
    pack_optional_flag(out, "lateReport", repair->uses_late_report);
    counted_close(request);
    counted_close(whole);
}

void repairs_pack(struct buffer *out, const char *name, const struct repair *repairs,
                  uint32_t count)
{
    pack_text(out, name);
    pack_array(out, count);
    for (uint32_t i = 0; i < count; i++)
        repair_pack(out, &repairs[i]);
}
