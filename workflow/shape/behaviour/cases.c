/* Warns about a case of a `switch`, or a branch of an `if`, that can never be taken.
 *
 * The first true condition wins, so a narrow condition after a wider one is unreachable. This file
 * tries to prove that the later condition (`narrow`) implies an earlier one (`wide`). It splits
 * both at `and` and `or`. Two comparisons of the same expression with constants are then compared
 * as ranges, and any other parts must have equal syntax trees.
 *
 * A warning needs a proof, so an unknown construct or an exhausted budget gives none. Conditions
 * are compared in pairs, which misses a case that only several earlier ones cover together.
 *
 * For example, `.total > 1000 and .urgent` after `.total > 100` gets a warning, because every total
 * above 1000 is also above 100. In the opposite order, both cases can be taken.
 */
#include "workflow/shape/behaviour/cases.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/data/number.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/shape/behaviour/support/paths.h"
#include "workflow/tasks/specs.h"

enum { CASES_MAX = 64, STEPS_MAX = 4096 };

/* `subject OPERATION bound` */
struct comparison {
    const struct node *subject;
    enum operation operation;
    struct datum bound;
};

static bool constants_equal(struct datum a, struct datum b)
{
    if (datum_is_number(a) && datum_is_number(b))
        return number_compare(a, b) == 0;
    if (a.kind == DATUM_STRING && b.kind == DATUM_STRING)
        return bytes_equal(datum_bytes(a), datum_bytes(b));
    return a.kind == b.kind &&
           (a.kind == DATUM_NULL || a.kind == DATUM_TRUE || a.kind == DATUM_FALSE);
}

/* Returns the text of `"text" | casefold`, which may have a default, or no bytes. */
static struct bytes folded_text(const struct node *node)
{
    if (node->kind != NODE_PIPE || node->count != 2 ||
        !bytes_equal(node->child[1]->name, BYTES_LITERAL("casefold")))
        return bytes_of(NULL, 0);

    const struct node *text = node->child[0];
    return literal_text(text->kind == NODE_ALTERNATIVE ? text->child[0] : text);
}

static bool folded_texts_equal(struct bytes a, struct bytes b)
{
    for (size_t i = 0; i < a.size && i < b.size; i++) {
        const int lower = a.data[i] | 0x20;
        const bool is_same_letter = lower >= 'a' && lower <= 'z' && lower == (b.data[i] | 0x20);
        if (a.data[i] != b.data[i] && !is_same_letter)
            return false;
    }
    return a.size > 0 && a.size == b.size;
}

/* Returns whether two syntax trees are equal. Calls must refer to the same function, because two
 * expressions can define different functions of one name. The parser limits the recursion. */
static bool nodes_equal(const struct node *a, const struct node *b)
{
    if (folded_texts_equal(folded_text(a), folded_text(b)))
        return true;

    if (a->kind != b->kind || a->operation != b->operation || a->count != b->count ||
        a->hops != b->hops || a->is_optional != b->is_optional || !bytes_equal(a->name, b->name) ||
        (a->kind == NODE_CALL && a->function != b->function) ||
        (a->kind == NODE_SLOT && a->slot != b->slot) ||
        (a->kind == NODE_CONSTANT && !constants_equal(a->constant, b->constant)))
        return false;
    for (uint32_t i = 0; i < a->count; i++)
        if (!nodes_equal(a->child[i], b->child[i]))
            return false;
    return true;
}

static bool bound_read(const struct node *node, struct datum *bound_out)
{
    if (literal_text(node).size > 0) {
        *bound_out = node->constant;
        return true;
    }

    const struct node *digits = node->kind == NODE_NEGATE ? node->child[0] : node;
    if (digits->kind != NODE_CONSTANT || !datum_is_number(digits->constant))
        return false;
    *bound_out = digits == node ? node->constant : number_negate(digits->constant);
    return true;
}

static bool comparison_read(const struct node *node, struct comparison *out)
{
    static const enum operation mirrored[] = {
        [OPERATE_EQUAL] = OPERATE_EQUAL,  [OPERATE_UNEQUAL] = OPERATE_UNEQUAL,
        [OPERATE_LESS] = OPERATE_GREATER, [OPERATE_LESS_EQUAL] = OPERATE_GREATER_EQUAL,
        [OPERATE_GREATER] = OPERATE_LESS, [OPERATE_GREATER_EQUAL] = OPERATE_LESS_EQUAL};
    if (node->kind != NODE_OPERATE || node->operation < OPERATE_EQUAL)
        return false;

    /* The right operand is the first child. */
    const bool is_mirrored = !bound_read(node->child[0], &out->bound);
    out->subject = node->child[is_mirrored ? 0 : 1];
    out->operation = is_mirrored ? mirrored[node->operation] : (enum operation)node->operation;
    return !is_mirrored || bound_read(node->child[1], &out->bound);
}

/* Returns true only if every value that satisfies `narrow` satisfies `wide`. */
static bool comparison_implies(struct comparison narrow, struct comparison wide)
{
    if (datum_is_number(narrow.bound) != datum_is_number(wide.bound))
        return false;

    const int order = datum_is_number(wide.bound)
                          ? number_compare(narrow.bound, wide.bound)
                          : bytes_compare(datum_bytes(narrow.bound), datum_bytes(wide.bound));
    const bool is_equality = narrow.operation == OPERATE_EQUAL;
    const bool is_above = narrow.operation == OPERATE_GREATER,
               is_below = narrow.operation == OPERATE_LESS;
    const bool has_floor = is_equality || is_above || narrow.operation == OPERATE_GREATER_EQUAL;
    const bool has_ceiling = is_equality || is_below || narrow.operation == OPERATE_LESS_EQUAL;
    const bool is_all_above = has_floor && (order > 0 || (order == 0 && is_above));
    const bool is_all_below = has_ceiling && (order < 0 || (order == 0 && is_below));

    if (wide.operation == OPERATE_GREATER || wide.operation == OPERATE_LESS)
        return wide.operation == OPERATE_GREATER ? is_all_above : is_all_below;
    if (wide.operation == OPERATE_GREATER_EQUAL)
        return has_floor && order >= 0;
    if (wide.operation == OPERATE_LESS_EQUAL)
        return has_ceiling && order <= 0;
    return wide.operation == OPERATE_EQUAL ? is_equality && order == 0
                                           : is_all_above || is_all_below;
}

/* Returns false once it has used up `steps`, because `and` and `or` multiply the work. */
static bool implies(const struct node *narrow, const struct node *wide, int *steps)
{
    struct comparison a, b;
    if (--*steps < 0)
        return false;

    if (wide->kind == NODE_AND)
        return implies(narrow, wide->child[0], steps) && implies(narrow, wide->child[1], steps);
    if (narrow->kind == NODE_OR)
        return implies(narrow->child[0], wide, steps) && implies(narrow->child[1], wide, steps);
    if (narrow->kind == NODE_AND &&
        (implies(narrow->child[0], wide, steps) || implies(narrow->child[1], wide, steps)))
        return true;
    if (wide->kind == NODE_OR)
        return implies(narrow, wide->child[0], steps) || implies(narrow, wide->child[1], steps);

    if (comparison_read(narrow, &a) && comparison_read(wide, &b) &&
        nodes_equal(a.subject, b.subject))
        return comparison_implies(a, b);
    return narrow->kind != NODE_CONSTANT && nodes_equal(narrow, wide);
}

/* Returns whether `earlier` takes all values of `later`. Conditions with identical text are
 * excluded, because they already get the warning `dead-code`. */
static bool covers(const struct switch_case *earlier, const struct switch_case *later)
{
    int steps = STEPS_MAX;
    return earlier->when != NULL && later->when != NULL &&
           !bytes_equal(expression_text(earlier->when), expression_text(later->when)) &&
           implies(later->when->root, earlier->when->root, &steps);
}

enum pawl_error covered_cases_check(const struct review *review, const struct task *task)
{
    const struct switch_spec *spec = task->spec;
    for (size_t i = 1; i < spec->count && i < CASES_MAX; i++) {
        const struct switch_case *later = &spec->cases[i], *earlier = spec->cases;
        while (earlier < later && !covers(earlier, later))
            earlier++;
        if (earlier == later)
            continue;

        TRY(REVIEW_WARN(review, later->name,
                        FINDING(review->compile, COVERED_CASE, named_text("task", task->name),
                                named_text("case", later->name),
                                named_text("earlier", earlier->name)),
                        "the case '%.*s' is never taken, because the earlier case '%.*s' takes all "
                        "of its values; put it first",
                        TEXT_OF(later->name), TEXT_OF(earlier->name)));
    }
    return PAWL_OK;
}

/* ---- chains of `elif` ---- */

/* Returns the number, from 1, of the first branch that covers `later`, or 0. */
static uint32_t covering_branch(const struct review *review, const struct node *chain,
                                const struct node *later)
{
    for (uint32_t number = 1; chain != later; number++, chain = chain->child[2]) {
        const struct node *wide = chain->child[0];
        const bool is_always = wide->kind == NODE_CONSTANT && wide->constant.kind == DATUM_TRUE;
        int steps = STEPS_MAX;
        if (is_always || implies(later->child[0], wide, &steps))
            return number;
        if (!shapes_charge(review->flow->shapes, (uint64_t)(STEPS_MAX - steps) / 4))
            break;
    }
    return 0;
}

static enum pawl_error branch_warn(const struct review *review, struct bytes place,
                                   struct bytes field, uint32_t number, uint32_t earlier)
{
    const struct reason reason =
        FINDING(review->compile, COVERED_BRANCH, named_text("field", field),
                named_number("position", number), named_number("earlierPosition", earlier));

    /* The designer repeats a table in every task that changes one of its inputs. */
    if (review->has_blocks && field.size > 0 && review_has_warned(review, reason))
        return PAWL_OK;

    return REVIEW_WARN(review, place, reason,
                       "branch %u of the 'if'%s%.*s is never taken, because branch %u takes "
                       "all of its values; put it first",
                       number, field.size > 0 ? " for " : "", TEXT_OF(field), earlier);
}

/* `field` is the member whose value `node` computes, if any. The parser limits the depth. */
static enum pawl_error chains_check(const struct review *review, struct bytes place,
                                    const struct node *node, struct bytes field)
{
    const struct node *chain = node;
    for (uint32_t number = 1; node->kind == NODE_IF; number++, node = node->child[2]) {
        const uint32_t earlier = covering_branch(review, chain, node);
        if (earlier != 0)
            TRY(branch_warn(review, place, field, number, earlier));

        TRY(chains_check(review, place, node->child[1], field));
    }

    for (uint32_t i = 0; i < node->count; i++) {
        const bool is_member =
            node->kind == NODE_OBJECT && i % 2 == 1 && literal_text(node->child[i - 1]).size > 0;
        TRY(chains_check(review, place, node->child[i],
                         is_member ? literal_text(node->child[i - 1]) : field));
    }
    return PAWL_OK;
}

enum pawl_error covered_branches_check(const struct review *review)
{
    for (size_t i = 0; i < review->compile->site_count; i++) {
        const struct expression_site *site = &review->compile->sites[i];
        TRY(chains_check(review, site->node, site->expression->root, BYTES_LITERAL("")));
    }
    return PAWL_OK;
}
