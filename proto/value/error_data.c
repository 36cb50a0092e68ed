#include "proto/value/error_data.h"

#include "proto/value/counted.h"

bool error_data_fits(struct bytes value)
{
    static const struct value_limits limits = {.bytes_max = ERROR_DATA_BYTES_MAX,
                                               .depth_max = ERROR_DATA_DEPTH_MAX,
                                               .nodes_max = ERROR_DATA_BYTES_MAX};
    return value_check(value, &limits, NULL) == PAWL_OK;
}

struct error_data error_data_of(struct bytes value, bool is_omitted)
{
    if (value.size == 0 || bytes_equal(value, value_null))
        return (struct error_data){.is_omitted = is_omitted};
    if (!error_data_fits(value))
        return (struct error_data){.is_omitted = true};
    return (struct error_data){.value = value};
}

struct error_data error_data_unpack(struct bytes map)
{
    return (struct error_data){.value = value_map_part(map, BYTES_LITERAL("data")),
                               .is_omitted = value_map_is_true(map, BYTES_LITERAL("dataOmitted"))};
}

void error_data_pack(struct buffer *out, struct error_data data)
{
    pack_optional_value(out, "data", data.value);
    pack_optional_flag(out, "dataOmitted", data.is_omitted);
}
