#include "workflow/run/forms/comparison.h"

#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/time/time.h"
#include "workflow/time/timestamp.h"
#include "workflow/time/zone.h"

enum order { UNORDERED = 0, BELOW = 1, EQUAL = 2, ABOVE = 4 };

static const struct relation {
    const char *sign, *wording, *date_wording;
    unsigned orders; /* that satisfy it */
} relations[] = {
    {"<", "be less than", "be before", BELOW},
    {"<=", "be at most", "not be after", BELOW | EQUAL},
    {">", "be greater than", "be after", ABOVE},
    {">=", "be at least", "not be before", ABOVE | EQUAL},
    {"=", "equal", "be", EQUAL},
    {"!=", "differ from", "not be", BELOW | ABOVE},
};

static const struct relation *relation_find(struct bytes rule)
{
    const struct bytes sign = value_map_string(rule, BYTES_LITERAL("is"));
    for (size_t i = 0; i < sizeof relations / sizeof relations[0]; i++)
        if (bytes_equal(sign, bytes_string(relations[i].sign)))
            return &relations[i];
    return NULL;
}

/* A timestamp counts as a number, because two of them can have different offsets. */
static bool number_read(struct bytes value, long double *number_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    int64_t time_us;
    if (value_next(&cursor, &head) != PAWL_OK)
        return false;

    if (head.kind == VALUE_INTEGER)
        *number_out = (long double)head.integer;
    else if (head.kind == VALUE_UNSIGNED)
        *number_out = (long double)head.unsigned_integer;
    else if (head.kind == VALUE_FLOAT)
        *number_out = (long double)head.real;
    else if (head.kind == VALUE_STRING && timestamp_parse(head.bytes, &time_us) == NULL)
        *number_out = (long double)time_us;
    else
        return false;
    return true;
}

static enum order text_order_of(struct bytes left, struct bytes right)
{
    const int compared = bytes_compare(left, right);
    return compared < 0 ? BELOW : compared > 0 ? ABOVE : EQUAL;
}

static enum order order_of(struct bytes left, struct bytes right)
{
    long double a, b;
    if (left.size == 0 || right.size == 0)
        return UNORDERED;
    if (number_read(left, &a) && number_read(right, &b))
        return a < b ? BELOW : a > b ? ABOVE : EQUAL;
    if (!value_string(left, &left) || !value_string(right, &right))
        return UNORDERED;
    return text_order_of(left, right);
}

/* The client does not decide the value of a field that the form only shows. */
static struct bytes sibling_get(struct bytes fields, struct bytes data, struct bytes name)
{
    const struct bytes schema = value_map_part(fields, name);
    return value_map_is_true(schema, BYTES_LITERAL("readOnly"))
               ? value_map_part(schema, BYTES_LITERAL("default"))
               : value_map_part(data, name);
}

/* Checks a rule that compares with the current date in the zone that its member `today` names. */
static enum pawl_error today_check(struct decide *decide, struct node_pair field, struct bytes rule,
                                   struct bytes value, const char *consequence)
{
    const struct relation *relation = relation_find(rule);
    const struct bytes zone_name = value_map_string(rule, BYTES_LITERAL("today"));
    struct bytes date;
    if (relation == NULL || zone_name.size == 0 || value.size == 0 || !value_string(value, &date))
        return PAWL_OK;

    struct zone zone;
    if (!zone_find(decide->zones.zones, zone_name, &zone))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "the form names the unknown time zone '%.*s'; %s", TEXT_OF(zone_name),
                         consequence);

    const int64_t now_s = (int64_t)(decide->context->now_us / 1000000);
    char local[25];
    time_format((uint64_t)(now_s + zone_ahead_s(&zone, now_s)) * 1000000, local);
    const struct bytes today = bytes_of(local, sizeof "YYYY-MM-DD" - 1);
    if ((relation->orders & text_order_of(date, today)) != 0)
        return PAWL_OK;

    const struct bytes title = value_map_string(field.value, BYTES_LITERAL("title"));
    const struct bytes name = title.size > 0 ? title : field.key;
    return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "'%.*s' must %s today, %.*s; %s",
                     TEXT_OF(name), relation->date_wording, TEXT_OF(today), consequence);
}

/* `prefill` is what the form showed in place of `data`. */
static enum pawl_error rules_check(struct decide *decide, struct bytes form, struct bytes data,
                                   struct bytes prefill, const char *consequence)
{
    const struct bytes fields = value_map_part(form, BYTES_LITERAL("properties"));
    const struct bytes items = value_map_part(form, BYTES_LITERAL("items"));
    struct node_pair field;
    struct bytes each, shown;
    if (data.size == 0)
        return PAWL_OK;

    struct node_elements prefills = node_elements_of(prefill);
    if (items.size > 0 && value_kind_of(data) == VALUE_ARRAY)
        for (struct node_elements at = node_elements_of(data); node_element_next(&at, &each);) {
            if (!node_element_next(&prefills, &shown))
                shown = bytes_of(NULL, 0);
            TRY(rules_check(decide, items, each, shown, consequence));
        }

    for (struct node_pairs at = node_pairs_of(fields); node_pair_next(&at, &field);) {
        const struct bytes value = value_map_part(data, field.key);
        shown = prefill.size > 0 ? value_map_part(prefill, field.key)
                                 : value_map_part(field.value, BYTES_LITERAL("default"));

        struct node_elements rules =
            node_elements_of(value_map_part(field.value, BYTES_LITERAL("x-compare")));
        while (node_element_next(&rules, &each)) {
            /* A date that was accepted earlier does not block a task once it has passed. */
            if (order_of(value, shown) != EQUAL)
                TRY(today_check(decide, field, each, value, consequence));

            const struct relation *relation = relation_find(each);
            const struct bytes other = value_map_string(each, BYTES_LITERAL("field"));
            const enum order order = order_of(value, sibling_get(fields, data, other));
            if (relation != NULL && order != UNORDERED && (relation->orders & order) == 0)
                return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                                 "'%.*s' must %s '%.*s'; %s", TEXT_OF(field.key), relation->wording,
                                 TEXT_OF(other), consequence);
        }
        TRY(rules_check(decide, field.value, value, shown, consequence));
    }
    return PAWL_OK;
}

enum pawl_error wf_comparisons_check(struct decide *decide, struct bytes form, struct bytes data,
                                     const char *consequence)
{
    return rules_check(decide, form, data, bytes_of(NULL, 0), consequence);
}
