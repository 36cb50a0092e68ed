#include "proto/messages/remote_messages.h"

#define RULE(way_, name, number, schema_, id_, verb_)                                              \
    [number] = {.way = WAY_##way_, .id = ID_##id_, .verb = VERB_##verb_, .schema = (schema_)},

static const struct request_rule rules[UINT8_MAX + 1] = {REQUESTS(RULE)};

const struct request_rule *request_rule(uint8_t kind)
{
    return &rules[kind];
}
