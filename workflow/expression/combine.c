/* The result of a node whose operands are known. */
#include <assert.h>

#include "workflow/expression/builtins/builtin.h"
#include "workflow/expression/data/failure.h"
#include "workflow/expression/data/large.h"
#include "workflow/expression/data/number.h"
#include "workflow/expression/data/numeric_string.h"
#include "workflow/expression/data/operate.h"
#include "workflow/expression/data/paths.h"
#include "workflow/expression/data/suspicion.h"
#include "workflow/expression/data/text.h"
#include "workflow/expression/machine.h"

/* Returns whether a lookup that has given null has found that null. */
static bool has_element(struct datum target, struct datum key)
{
    if (target.kind != DATUM_ARRAY || !datum_is_number(key))
        return target.kind != DATUM_NULL;

    const double count = datum_count(target);
    return number_real(key) >= -count && number_real(key) < count;
}

/* Like path_index, but a null tells how it arose. */
static bool member_get(struct work *work, const struct node *node, struct datum target,
                       struct datum key, struct datum *output_out)
{
    const bool is_member = target.kind == DATUM_OBJECT && key.kind == DATUM_STRING;
    bool is_found = true;
    if (!(is_member ? datum_object_get(work, target, datum_bytes(key), output_out, &is_found)
                    : path_index(work, target, key, output_out)))
        return false;
    if (output_out->kind != DATUM_NULL)
        return true;

    if (node->is_optional)
        *output_out = null_marked(work);
    else if (!is_found || !has_element(target, key))
        *output_out = null_absent(work, (struct absence){node, target, key});
    return true;
}

static bool index_target(struct work *work, const struct node *node, struct datum input,
                         const struct datum *operands, struct datum *output_out)
{
    (void)input;
    return member_get(work, node, operands[1], operands[0], output_out);
}

static bool slice_target(struct work *work, const struct node *node, struct datum input,
                         const struct datum *operands, struct datum *output_out)
{
    (void)node, (void)input;
    return path_slice(work, operands[2], operands[0], operands[1], output_out);
}

static bool get_path(struct work *work, const struct node *node, struct datum input,
                     const struct datum *operands, struct datum *output_out)
{
    (void)node;
    return path_get(work, input, operands[0], output_out);
}

static bool is_boolean(struct datum datum)
{
    return datum.kind == DATUM_FALSE || datum.kind == DATUM_TRUE;
}

static enum doubt_check order_check(const struct work *work, enum operation operation,
                                    struct datum left, struct datum right, struct datum result)
{
    if (datum_is_absent(work, left) || datum_is_absent(work, right))
        return DOUBT_MISSING_OPERAND;
    if (left.kind == DATUM_NULL || right.kind == DATUM_NULL ||
        (is_boolean(left) && is_boolean(right)))
        return DOUBT_NONE;
    if (left.kind != right.kind)
        return DOUBT_MIXED_TYPES;

    int order;
    if (numeric_strings_compare(&left, &right, &order))
        return order_fits(operation, order) != datum_is_truthy(result) ? DOUBT_TEXT_ORDER
                                                                       : DOUBT_NONE;
    if (timestamps_compare(&left, &right, &order))
        return order_fits(operation, order) != datum_is_truthy(result) ? DOUBT_TIME_ORDER
                                                                       : DOUBT_NONE;
    return work->failed_check; /* among the elements of two containers */
}

/* At most one of the operands is a number. */
static enum doubt_check operation_check(const struct work *work, const struct node *node,
                                        struct datum left, struct datum right, struct datum result)
{
    const enum operation operation = (enum operation)node->operation;
    if (operation >= OPERATE_LESS)
        return order_check(work, operation, left, right, result);
    if (node->joins_text)
        return DOUBT_NONE;

    if (operation == OPERATE_ADD && is_numeric_string(&left) && is_numeric_string(&right))
        return DOUBT_TEXT_SUM;
    if (operation == OPERATE_MULTIPLY && is_numeric_string_with_number(&left, &right))
        return DOUBT_TEXT_PRODUCT;
    return DOUBT_NONE;
}

static bool operate_sides(struct work *work, const struct node *node, struct datum input,
                          const struct datum *operands, struct datum *output_out)
{
    (void)input;
    const struct datum left = operands[1], right = operands[0];
    if (!(node->is_in_place
              ? operate_in_place(work, (enum operation)node->operation, left, right, output_out)
              : operate(work, (enum operation)node->operation, left, right, output_out)))
        return false;
    if (datum_is_number(left) && datum_is_number(right))
        return true;

    const enum doubt_check check = operation_check(work, node, left, right, *output_out);
    work->failed_check = DOUBT_NONE;
    if (check != DOUBT_NONE)
        suspicion_note(work, check, (struct suspicion){.node = node, .left = left, .right = right});
    return true;
}

static bool negate(struct work *work, const struct node *node, struct datum input,
                   const struct datum *operands, struct datum *output_out)
{
    (void)node, (void)input;
    if (!datum_is_number(operands[0]))
        return work_fail(work, "%v cannot be negated", &operands[0]);
    *output_out = number_negate(operands[0]);
    return true;
}

/* Only holds a place: make_object looks at the key. */
static bool hold_place(struct work *work, const struct node *node, struct datum input,
                       const struct datum *operands, struct datum *output_out)
{
    (void)work, (void)node, (void)input, (void)operands;
    *output_out = datum_null();
    return true;
}

static bool make_object(struct work *work, const struct node *node, struct datum input,
                        const struct datum *operands, struct datum *output_out)
{
    struct datum object;
    if (!datum_object_new(work, node->count / 2, &object))
        return false;
    for (uint32_t i = 0; i < node->count; i += 2) {
        const struct datum key = operands[i];
        struct datum value = operands[i + 1];
        if (key.kind != DATUM_STRING)
            return work_fail(work, "Cannot use %v as object key", &key);
        if (node->child[i + 1]->kind == NODE_SAME &&
            !member_get(work, node->child[i + 1], input, key, &value))
            return false;
        if (!datum_object_put(work, &object, key, value))
            return false;
    }
    *output_out = object;
    return true;
}

/* Operands stand last part first; every second one is literal text. */
static bool make_text(struct work *work, const struct node *node, struct datum input,
                      const struct datum *operands, struct datum *output_out)
{
    (void)input;
    struct text text = {.work = work};
    for (uint32_t i = node->count; i-- > 0;) {
        const bool is_literal = (node->count - 1 - i) % 2 == 0;
        if (is_literal)
            text_append(&text, datum_bytes(operands[i]));
        else if (!format_append(&text, (enum format)node->operation, operands[i]))
            return false;
    }
    return text_take(&text, output_out);
}

static bool format_input(struct work *work, const struct node *node, struct datum input,
                         const struct datum *operands, struct datum *output_out)
{
    (void)operands;
    struct text text = {.work = work};
    return format_append(&text, (enum format)node->operation, input) &&
           text_take(&text, output_out);
}

/* The builtin has failed, which it might not have done for the member that a handle stands for. */
static void failure_review(struct work *work, const struct node *node, struct datum input,
                           const struct datum *arguments)
{
    if (work->failure != PAWL_E_EXPRESSION || node->native == value_error ||
        node->native == value_error_with || !work_may_read(work, input))
        return;

    for (uint32_t i = 0; i < node->count; i++)
        if (!work_may_read(work, arguments[i]))
            return;
}

static bool call(struct work *work, const struct node *node, struct datum input,
                 const struct datum *operands, struct datum *output_out)
{
    struct datum arguments[NATIVE_ARGUMENTS_MAX];
    for (uint32_t i = 0; i < node->count; i++)
        arguments[i] = operands[node->count - 1 - i];
    const bool is_done =
        work_charge_elements(work, 4) && node->native(work, input, arguments, output_out);
    if (!is_done)
        failure_review(work, node, input, arguments);
    if (work->failed_check == DOUBT_NONE)
        return is_done;

    if (!node->joins_text)
        suspicion_note(work, work->failed_check, (struct suspicion){.node = node});
    work->failed_check = DOUBT_NONE;
    return is_done;
}

bool combine(struct work *work, const struct node *node, struct datum input,
             const struct datum *operands, struct datum *output_out)
{
    static bool (*const combiners[NODE_KINDS])(struct work *, const struct node *, struct datum,
                                               const struct datum *, struct datum *) = {
        [NODE_INDEX] = index_target,    [NODE_SLICE] = slice_target, [NODE_GETPATH] = get_path,
        [NODE_OPERATE] = operate_sides, [NODE_NEGATE] = negate,      [NODE_OBJECT] = make_object,
        [NODE_SAME] = hold_place,       [NODE_TEXT] = make_text,     [NODE_FORMAT] = format_input,
        [NODE_NATIVE] = call,
    };
    assert(combiners[node->kind] != NULL);
    return combiners[node->kind](work, node, input, operands, output_out);
}
