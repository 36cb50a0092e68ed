/* The mapping file of pawl kafka, as docs/guides/webhooks.md describes it. Immutable once read. */
#ifndef PAWL_KAFKA_MAPPING_H
#define PAWL_KAFKA_MAPPING_H

#include "client/names/names.h"
#include "programs/common/rules/rule.h"
#include "programs/kafka/config/asyncapi.h"
#include "programs/kafka/config/login.h"
#include "programs/kafka/config/registry_options.h"
#include "programs/kafka/formats/format.h"

struct record_parts {
    bool has_key, has_schema, has_event, has_data;
};

struct rule_formats {
    enum record_format key, value;
    const char *type_field;     /* NULL: none */
    struct record_parts tested; /* what the rule's condition can depend on */
};

struct in_topic {
    const char *name, *generation;
    bool is_ordered_by_key;
    struct in_rule *rules;        /* the first one whose condition holds applies */
    struct rule_formats *formats; /* one for each rule */
    size_t rule_count, rule_capacity, format_capacity;
};

struct out_rule {
    const char *topic;
    const char *definition; /* NULL: all */
    struct bytes emitted;   /* an array of event types, the string "all", or empty */
    struct bytes history;   /* the same for types of history events */
};

struct mapping {
    struct arena arena;
    const char *name;
    const char *namespace_name; /* NULL: the connection's */
    const char *dead_letter_topic, *cursor_topic;
    struct settings settings;
    struct oauth oauth;
    struct registry_options registry;
    struct schema_source schemas; /* the caller sets it if there is a registry */
    struct in_topic *topics;
    size_t topic_count;
    struct out_rule *outs;
    size_t out_count;
    const char *feed_types; /* that `outs` need, as in struct pawl_events */
    struct asyncapi asyncapi;
};

/* Returns PAWL_E_INVALID, with FILE:LINE:COLUMN in diag. Free the arena whatever the result. */
MUST_USE enum pawl_error mapping_read(const char *path, struct mapping *mapping_out,
                                      struct pawl_diag *diag);
/* Returns NULL if no rule reads the topic. */
struct in_topic *mapping_topic(const struct mapping *mapping, const char *name);
/* Returns true if `emitted` or `history` of an out_rule includes the type. */
bool selection_has(struct bytes selection, struct bytes type);
/* Returns true if `history` includes the type, which has the wire's name. */
bool rule_has_history(const struct out_rule *rule, struct bytes type);

#endif
