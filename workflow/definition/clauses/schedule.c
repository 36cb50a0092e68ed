#include "workflow/definition/clauses/schedule.h"

#include <stdio.h>

#include "proto/base/arena_take.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/time/duration.h"
#include "workflow/time/timestamp.h"

#define LATE_US      ((uint64_t)60000000) /* if nothing else is said */
#define INTERVAL_MIN ((uint64_t)1000000)

/* There is no run yet that could compute it. */
static enum pawl_error constant_read(struct compile *compile, struct bytes node, const char *what,
                                     uint64_t *us_out)
{
    struct duration duration;
    TRY(compile_duration(compile, node, what, &duration));
    if (duration.text != NULL)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(EXPRESSION_NOT_ALLOWED),
                            "%s cannot be an expression", what);
    *us_out = duration.us;
    return PAWL_OK;
}

static enum pawl_error interval_read(struct compile *compile, struct bytes node,
                                     struct schedule *schedule)
{
    TRY(constant_read(compile, node, "the interval of a schedule", &schedule->interval_us));
    if (schedule->interval_us < INTERVAL_MIN)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(OUT_OF_RANGE),
                            "the interval of a schedule must be at least one second");
    if (value_string(node, &schedule->text))
        return PAWL_OK;
    char text[32];
    (void)snprintf(text, sizeof text, "PT%gS", (double)schedule->interval_us / 1e6);
    schedule->text = arena_copy(compile->arena, bytes_string(text));
    return PAWL_OK;
}

static enum pawl_error cron_node_read(struct compile *compile, struct bytes node,
                                      struct schedule *schedule)
{
    const char *problem;
    TRY(node_want_string(compile, node, "schedule.cron", &schedule->text));
    if (cron_read(schedule->text, &schedule->cron, &problem))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, INVALID_CRON, named_text("expression", schedule->text),
                                named_string("problem", problem)),
                        "'%.*s' is not a valid cron expression: %s", TEXT_OF(schedule->text),
                        problem);
}

static enum pawl_error overlap_read(struct compile *compile, struct bytes node, bool *skips_out)
{
    struct bytes text;
    TRY(node_want_string(compile, node, "overlap", &text));
    *skips_out = bytes_equal(text, BYTES_LITERAL("skip"));
    if (*skips_out || bytes_equal(text, BYTES_LITERAL("allow")))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, INVALID_VALUE, named_string("key", "overlap")),
                        "overlap must be 'allow' or 'skip'");
}

/* In POSIX rules and in the zones under Etc/, + means west of Greenwich. Most people mean east. */
static enum pawl_error zone_sign_check(struct compile *compile, struct bytes node,
                                       struct bytes name)
{
    const bool is_etc = bytes_have_prefix(name, BYTES_LITERAL("Etc/"));
    const struct bytes rule = is_etc ? bytes_of(name.data + 4, name.size - 4) : name;
    struct zone zone;
    if (!zone_find(NULL, rule, &zone) || rule.size < 4 || zone.has_summer || zone.standard_s == 0)
        return PAWL_OK;
    const struct bytes letters = bytes_of(rule.data, 3); /* a rule starts with three or more */
    const bool is_of_utc = !is_etc && (word_is(letters, "utc") || word_is(letters, "gmt"));
    if (!is_of_utc && !is_etc && (rule.data[0] == '<' || memchr(rule.data, '+', rule.size) == NULL))
        return PAWL_OK;
    const int minutes = (zone.standard_s < 0 ? -zone.standard_s : zone.standard_s) / 60;
    const bool is_west = zone.standard_s < 0;
    char text[240];
    snprintf(text, sizeof text,
             "the time zone '%.*s' has the reversed sign of POSIX and means %02d:%02d %s UTC; "
             "write a name such as Europe/Athens, or a fixed offset such as '%c%02d:%02d'",
             (int)utf8_cut(name, 40).size, (const char *)name.data, minutes / 60, minutes % 60,
             is_west ? "behind" : "ahead of", is_west == is_of_utc ? '+' : '-', minutes / 60,
             minutes % 60);
    return is_of_utc
               ? compile_fail(compile, node, PAWL_E_INVALID,
                              FINDING(compile, REVERSED_TIME_ZONE, named_text("timeZone", name)),
                              "%s", text)
               : compile_warn(compile, node,
                              FINDING(compile, REVERSED_TIME_ZONE, named_text("timeZone", name)),
                              "%s", text);
}

static enum pawl_error zone_node_read(struct compile *compile, struct bytes node,
                                      struct schedule *schedule)
{
    struct zone zone;
    int32_t offset_s;
    TRY(node_want_string(compile, node, "timeZone", &schedule->zone));
    if (!compile_is_new(compile))
        return PAWL_OK;
    if (!timestamp_parse_offset(schedule->zone, &offset_s))
        TRY(zone_sign_check(compile, node, schedule->zone));
    if (compile->zone_exists != NULL && !zone_find(NULL, schedule->zone, &zone) &&
        !compile->zone_exists(schedule->zone))
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, UNKNOWN_TIME_ZONE, named_text("timeZone", schedule->zone)),
            "there is no time zone '%.*s'; write an IANA name such as "
            "Europe/Berlin, or a fixed offset such as '+02:00'",
            TEXT_OF(schedule->zone));
    if (schedule->kind != SCHEDULE_CRON)
        return compile_warn(compile, node, REASON(UNUSED_TIME_ZONE),
                            "timeZone has no effect: it applies only to 'cron'");
    return PAWL_OK;
}

static enum pawl_error settings_read(struct compile *compile, struct bytes node,
                                     struct schedule *schedule)
{
    static const struct key_rule rules[] = {
        {"timeZone", NULL}, {"overlap", NULL}, {"catchUp", NULL}, {"input", NULL}, {NULL, NULL}};
    struct bytes part;
    TRY(node_want_keys(compile, node, "metadata.pawl.schedule", rules));
    if (schedule->kind == SCHEDULE_ON && node_get(node, "input", &part))
        return compile_fail(compile, node_key(node, "input"), PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "input"),
                                    named_string("otherKey", "on")),
                            "a schedule with 'on' cannot have an input: the events are the input");
    if (node_get(node, "timeZone", &part))
        TRY(zone_node_read(compile, part, schedule));
    if (node_get(node, "overlap", &part))
        TRY(overlap_read(compile, part, &schedule->skips));
    if (node_get(node, "input", &schedule->input))
        TRY(node_want_map(compile, schedule->input, "the input of scheduled runs"));
    schedule->has_catch_up = node_get(node, "catchUp", &part);
    return schedule->has_catch_up ? constant_read(compile, part, "catchUp", &schedule->late_us)
                                  : PAWL_OK;
}

/* ---- events ---- */

/* There is no run yet whose data they could name. */
static enum pawl_error filter_check(const struct compile *compile, struct bytes node,
                                    const struct event_filter *filter)
{
    bool is_alone = filter->of_run == NULL;
    for (size_t i = 0; i < filter->key_count; i++)
        is_alone = is_alone && (filter->keys[i].expected == NULL ||
                                filter->keys[i].expected->kind == TEMPLATE_VALUE);
    return is_alone ? PAWL_OK
                    : compile_fail(compile, node, PAWL_E_INVALID, REASON(UNAVAILABLE_DATA),
                                   "a filter that starts a workflow can refer only to the event, "
                                   "because there is no workflow data yet");
}

/* What its events must have in common with others has that name. */
static bool is_linked_by(const struct event_filter *filter, struct bytes name)
{
    for (size_t i = 0; i < filter->key_count; i++)
        if (filter->keys[i].expected == NULL && bytes_equal(filter->keys[i].name, name))
            return true;
    return false;
}

/* With `all`: else nobody could say to which others an event belongs that comes first. */
static enum pawl_error links_check(const struct compile *compile, struct bytes node,
                                   const struct event_filter *filter,
                                   const struct event_filter *other)
{
    for (size_t i = 0; i < filter->key_count; i++)
        if (filter->keys[i].expected == NULL && !is_linked_by(other, filter->keys[i].name))
            return compile_fail(compile, node, PAWL_E_INVALID,
                                FINDING(compile, INCONSISTENT_CORRELATION,
                                        named_text("name", filter->keys[i].name)),
                                "'%.*s' must be in the 'correlate' of every event, or of none",
                                TEXT_OF(filter->keys[i].name));
    return PAWL_OK;
}

/* list: where the filters stand. */
static enum pawl_error filters_check(const struct compile *compile, struct bytes list,
                                     const struct schedule *schedule)
{
    struct node_elements elements = node_elements_of(list);
    struct bytes node = list;
    for (uint32_t i = 0; i < schedule->filter_count; i++) {
        const struct event_filter *filter = &schedule->filters[i];
        if (schedule->strategy != TO_ONE)
            (void)node_element_next(&elements, &node);
        TRY(filter_check(compile, node, filter));
        if (schedule->strategy != TO_ALL)
            continue;
        TRY(links_check(compile, node, filter, &schedule->filters[0]));
        TRY(links_check(compile, node, &schedule->filters[0], filter));
    }
    return PAWL_OK;
}

/* "order.paid, order.sent" */
static void types_write(const struct compile *compile, struct schedule *schedule)
{
    struct buffer text = {.limit = 0};
    for (uint32_t i = 0; i < schedule->filter_count; i++) {
        const struct bytes type = schedule->filters[i].type;
        buffer_append(&text, ", ", i > 0 ? 2 : 0);
        buffer_append(&text, type.size > 0 ? type.data : (const uint8_t *)"*",
                      type.size > 0 ? type.size : 1);
    }
    schedule->text = arena_take(compile->arena, &text);
}

static enum pawl_error events_read(struct compile *compile, struct bytes node,
                                   struct schedule *schedule)
{
    static const struct key_rule rules[] = {
        {"one", NULL},
        {"any", NULL},
        {"all", NULL},
        {"until", "a schedule starts a workflow on one event, or on one event per filter"},
        {NULL, NULL}};
    static const uint8_t no_events[] = {0x90};
    CHECK(compile, node_want_keys(compile, node, "schedule.on", rules));
    TRY(compile_events(compile, node, &schedule->filters, &schedule->filter_count,
                       &schedule->strategy));
    struct node_pairs pairs = node_pairs_of(node); /* of one */
    struct node_pair events;
    if (node_pair_next(&pairs, &events))
        CHECK(compile, filters_check(compile, events.value, schedule));
    schedule->input = bytes_of(no_events, sizeof no_events);
    types_write(compile, schedule);
    return PAWL_OK;
}

/* ---- the whole ---- */

static enum pawl_error kind_read(struct compile *compile, struct bytes node,
                                 struct schedule *schedule)
{
    static const struct {
        const char *key;
        enum pawl_error (*read)(struct compile *, struct bytes, struct schedule *);
    } kinds[] = {[SCHEDULE_EVERY] = {"every", interval_read},
                 [SCHEDULE_CRON] = {"cron", cron_node_read},
                 [SCHEDULE_AFTER] = {"after", interval_read},
                 [SCHEDULE_ON] = {"on", events_read}};
    struct bytes part, found = {NULL, 0};
    uint32_t count = 0;
    for (uint8_t i = SCHEDULE_EVERY; i <= SCHEDULE_ON; i++)
        if (node_get(node, kinds[i].key, &part)) {
            schedule->kind = i;
            found = part;
            count++;
        }
    if (count != 1)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "schedule")),
                            "'schedule' must have exactly one of every, cron, after and on");
    if (node_get(node, "read", &part) && schedule->kind != SCHEDULE_ON)
        return compile_fail(compile, node_key(node, "read"), PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "read"),
                                    named_string("requiredKey", "on")),
                            "'read' is allowed only with 'on'");
    return kinds[schedule->kind].read(compile, found, schedule);
}

enum pawl_error compile_schedule(struct compile *compile, struct bytes node, struct bytes settings,
                                 const struct schedule **schedule_out)
{
    static const struct key_rule rules[] = {{"every", NULL}, {"cron", NULL}, {"after", NULL},
                                            {"on", NULL},    {"read", NULL}, {NULL, NULL}};
    struct schedule *schedule = ARENA_NEW(compile->arena, struct schedule);
    struct bytes part;
    *schedule = (struct schedule){.late_us = LATE_US, .input = value_empty_map};
    TRY(node_want_keys(compile, node, "'schedule'", rules));
    TRY(kind_read(compile, node, schedule));
    if (node_get(node, "read", &part))
        TRY(compile_event_reading(compile, part, "schedule.read", &schedule->reading));
    if (settings.size > 0)
        TRY(settings_read(compile, settings, schedule));
    *schedule_out = schedule;
    return PAWL_OK;
}

/* ---- schedules with a key ---- */

/* Leaves `us` as it is if the member is absent. */
static enum pawl_error milliseconds_read(const struct compile *compile, const char *key,
                                         uint64_t *us)
{
    struct bytes node;
    int64_t ms;
    if (!node_get(compile->document, key, &node))
        return PAWL_OK;
    if (!value_integer(node, &ms) || ms < 1000 || (uint64_t)ms > DURATION_US_MAX / 1000)
        return diag_fail(compile->diag, PAWL_E_INVALID,
                         "%s must be an integer between 1000 (one second) and 100 years", key);

    *us = (uint64_t)ms * 1000;
    return PAWL_OK;
}

static enum pawl_error timing_read(struct compile *compile, struct schedule *schedule)
{
    struct bytes cron, zone;
    const bool has_cron = node_get(compile->document, "cron", &cron);
    const bool has_zone = node_get(compile->document, "timeZone", &zone);
    TRY(milliseconds_read(compile, "everyMs", &schedule->interval_us));
    if (has_cron == (schedule->interval_us != 0))
        return diag_fail(compile->diag, PAWL_E_INVALID,
                         "a schedule needs either a cron expression or an interval");
    if (has_zone && !has_cron)
        return diag_fail(compile->diag, PAWL_E_INVALID,
                         "a time zone applies only to a cron expression");

    schedule->kind = has_cron ? SCHEDULE_CRON : SCHEDULE_EVERY;
    if (has_zone) {
        TRY(node_want_string(compile, zone, "timeZone", &schedule->zone));
        TRY(zone_sign_check(compile, zone, schedule->zone));
    }
    if (has_cron)
        return cron_node_read(compile, cron, schedule);

    char text[32];
    (void)snprintf(text, sizeof text, "PT%.15gS", (double)schedule->interval_us / 1e6);
    schedule->text = arena_copy(compile->arena, bytes_string(text));
    return PAWL_OK;
}

enum pawl_error schedule_settings_read(struct bytes settings, struct arena *arena,
                                       const struct schedule **schedule_out, struct pawl_diag *diag)
{
    static const struct key_rule rules[] = {
        {"cron", NULL},      {"everyMs", NULL}, {"timeZone", NULL}, {"overlap", NULL},
        {"catchUpMs", NULL}, {"input", NULL},   {NULL, NULL}};
    struct compile compile = {.arena = arena, .document = settings, .diag = diag};
    struct schedule *schedule = ARENA_NEW(arena, struct schedule);
    struct bytes part;

    *schedule = (struct schedule){.late_us = LATE_US, .input = value_empty_map};
    TRY(node_want_keys(&compile, settings, "a schedule", rules));
    TRY(timing_read(&compile, schedule));
    TRY(milliseconds_read(&compile, "catchUpMs", &schedule->late_us));
    schedule->has_catch_up = node_get(settings, "catchUpMs", &part);
    if (node_get(settings, "overlap", &part))
        TRY(overlap_read(&compile, part, &schedule->skips));
    if (node_get(settings, "input", &part))
        schedule->input = part;

    *schedule_out = schedule;
    return PAWL_OK;
}

/* ---- times ---- */

uint64_t schedule_next_us(const struct schedule *schedule, const struct zone *zone,
                          uint64_t begin_us, uint64_t after_us)
{
    if (schedule->kind == SCHEDULE_AFTER || schedule->kind == SCHEDULE_ON)
        return UINT64_MAX;
    if (schedule->kind == SCHEDULE_EVERY) {
        const uint64_t passed_us = after_us > begin_us ? after_us - begin_us : 0;
        return begin_us + (passed_us / schedule->interval_us + 1) * schedule->interval_us;
    }
    const int64_t next_s = cron_next_s(&schedule->cron, zone, (int64_t)(after_us / 1000000));
    return next_s == INT64_MAX ? UINT64_MAX : (uint64_t)next_s * 1000000;
}

/* Cron can only be searched forwards, and an outage can span millions of times, so this bisects. */
uint64_t schedule_newest_us(const struct schedule *schedule, const struct zone *zone,
                            uint64_t begin_us, uint64_t known_us, uint64_t until_us)
{
    while (known_us < until_us) {
        const uint64_t middle_us = known_us + (until_us - known_us) / 2;
        const uint64_t next_us = schedule_next_us(schedule, zone, begin_us, middle_us);
        if (next_us <= until_us)
            known_us = next_us;
        else
            until_us = middle_us;
    }
    return known_us;
}

uint64_t schedule_count(const struct schedule *schedule, const struct zone *zone, uint64_t begin_us,
                        uint64_t after_us, uint64_t until_us)
{
    const uint64_t first_us = schedule_next_us(schedule, zone, begin_us, after_us);
    if (first_us >= until_us)
        return 0;
    if (schedule->kind == SCHEDULE_EVERY)
        return (until_us - 1 - first_us) / schedule->interval_us + 1;
    return cron_count(&schedule->cron, zone, (int64_t)(after_us / 1000000),
                      (int64_t)((until_us + 999999) / 1000000));
}
