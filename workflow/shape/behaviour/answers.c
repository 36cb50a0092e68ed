#include "workflow/shape/behaviour/answers.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/compile.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/shape/behaviour/support/paths.h"
#include "workflow/shape/behaviour/support/route.h"
#include "workflow/tasks/people/people.h"
#include "workflow/tasks/specs.h"

enum { ANSWERS_MAX = 32 };

struct answers {
    const struct task *human;
    const struct task *set; /* it follows the human task, and copies the answer */
    struct bytes field;
    struct bytes label[ANSWERS_MAX];
    uint32_t count;
};

/* ---- answers with the same effect ---- */

static struct answers answers_of(const struct review *review, const struct task *human)
{
    const struct node_pair field = wf_task_answer_field(task_form_of(human));
    struct answers answers = {
        .human = human, .set = review->compile->tasks[human->next], .field = field.key};

    struct bytes option;
    for (struct node_elements at = node_elements_of(value_member(field.value, "oneOf"));
         answers.count < ANSWERS_MAX && node_element_next(&at, &option);)
        answers.label[answers.count++] = value_map_string(option, BYTES_LITERAL("const"));
    return answers;
}

static bool is_answer(const struct answers *answers, struct bytes label)
{
    for (uint32_t i = 0; i < answers->count; i++)
        if (bytes_equal(answers->label[i], label))
            return true;
    return false;
}

/* Returns whether the template is, or has a member that is, `${ .value.FIELD }`. */
static bool copies_answer(const struct template *template, struct bytes field)
{
    for (size_t i = 0; template->kind == TEMPLATE_MAP && i < template->count; i++)
        if (copies_answer(&template->parts[i], field))
            return true;
    if (template->kind != TEMPLATE_EXPRESSION)
        return false;

    const struct field_path path = field_path_of(template->expression->root);
    return path.root->kind == NODE_IDENTITY && path.count == 2 && bytes_equal(path.name[1], field);
}

static bool reads_copy(const struct field_path *path, const void *user)
{
    const struct answers *answers = user;
    struct template member;
    return set_member_find(answers->set, path, &member) && copies_answer(&member, answers->field);
}

/* The tasks that read a stored answer. */
struct readers {
    const struct task *deciding; /* NULL if there is none */
    bool has_mail;               /* a mail reports the answer, which decides nothing */
};

/* Returns false if several tasks can decide by the answer. */
static bool readers_find(const struct review *review, const struct answers *answers,
                         struct readers *readers_out)
{
    *readers_out = (struct readers){.deciding = NULL};
    for (size_t i = 0; i < review->compile->site_count; i++) {
        const struct expression_site *site = &review->compile->sites[i];
        if (site->task == answers->set ||
            !field_path_find(review, site->expression->root, reads_copy, answers))
            continue;

        if (site_is_mail_text(site)) {
            readers_out->has_mail = true;
            continue;
        }

        const struct task *known = readers_out->deciding;
        if (site->task == NULL || (known != NULL && known != site->task))
            return false;
        readers_out->deciding = site->task;
    }
    return !review->flow->shapes->is_exhausted;
}

/* Returns whether a step other than a mail or its lookup follows the block of the switch. */
static bool precedes_work(const struct review *review, const struct task *task)
{
    struct task *const *tasks = review->compile->tasks;
    for (uint32_t i = tasks[task->owner]->last + 1; i < review->compile->task_count; i++)
        if (review_has_effect(review, i, i) && !task_is_mail(tasks[i]) &&
            tasks[i]->kind != &task_people)
            return true;
    return false;
}

/* `other` is the label of the deadline if it is no answer. */
static enum pawl_error same_effect_warn(const struct review *review, const struct answers *answers,
                                        struct bytes answer, struct bytes other)
{
    const struct task *human = answers->human;
    if (is_answer(answers, other))
        return REVIEW_WARN(review, human->name,
                           FINDING(review->compile, EQUIVALENT_ANSWERS,
                                   named_text("task", human->name), named_text("answer", answer),
                                   named_text("otherAnswer", other)),
                           "the same happens after the answer '%.*s' to '%.*s' as after '%.*s'; "
                           "give one of them its own tasks or an exit",
                           TEXT_OF(other), TEXT_OF(human->name), TEXT_OF(answer));
    if (!human->timeout.is_given)
        return PAWL_OK;

    return REVIEW_WARN(
        review, node_key(human->source, "timeout"),
        FINDING(review->compile, DEADLINE_WITHOUT_EXIT, named_text("task", human->name)),
        "after the deadline of '%.*s', the run continues as after the answer '%.*s'; give the "
        "deadline its own tasks or an exit",
        TEXT_OF(human->name), TEXT_OF(answer));
}

/* The case of an answer that has neither blocks nor an exit leaves its list. */
static enum pawl_error empty_cases_check(const struct review *review, const struct answers *answers,
                                         struct readers readers)
{
    const struct switch_spec *spec = readers.deciding->spec;
    struct bytes answer = {0}, other = {0};
    for (size_t i = 0; i < spec->count; i++) {
        struct field_path path;
        if (spec->cases[i].when == NULL || spec->cases[i].flow.kind != FLOW_EXIT)
            continue;

        const struct bytes label = label_test_read(spec->cases[i].when->root, &path);
        if (!reads_copy(&path, answers))
            continue;

        if (answer.size == 0 && is_answer(answers, label))
            answer = label;
        else if (other.size == 0 && !(readers.has_mail && is_answer(answers, label)))
            other = label;
    }

    return answer.size > 0 && other.size > 0 ? same_effect_warn(review, answers, answer, other)
                                             : PAWL_OK;
}

enum pawl_error stored_answers_check(const struct review *review, const struct task *human)
{
    const struct answers answers = answers_of(review, human);
    const bool is_stored =
        answers.set->kind == &task_set && copies_answer(answers.set->spec, answers.field);

    struct readers readers;
    if (answers.count == 0 || !is_stored || !readers_find(review, &answers, &readers))
        return PAWL_OK;

    /* To be reported can be the whole purpose of an answer. But work that needs an approval must
     * not follow a missed deadline merely because a mail mentions it. */
    const struct task *reader = readers.deciding;
    if (readers.has_mail && (reader == NULL || !precedes_work(review, reader)))
        return PAWL_OK;

    if (reader == NULL)
        return same_effect_warn(review, &answers, answers.label[0], answers.label[1]);
    return reader->kind == &task_switch ? empty_cases_check(review, &answers, readers) : PAWL_OK;
}

/* ---- blocks that never run ---- */

/* A block has a case for each of its answers and events, but none for a plain completion. */
static bool is_exhaustive(const struct route *route, const struct task *task)
{
    const struct switch_spec *spec = task->spec;
    struct field_path path;
    if (review_block(route->review, task).size == 0 || spec->cases[0].when == NULL ||
        label_test_read(spec->cases[0].when->root, &path).size == 0)
        return false;

    bool is_stored = false;
    for (uint32_t i = task->owner + 1; i < task->index; i++) {
        struct template member;
        struct bytes label;
        if (!route->is_reached[i] ||
            !set_member_find(route->review->compile->tasks[i], &path, &member))
            continue;

        if (member.kind == TEMPLATE_VALUE && value_string(member.value, &label) &&
            !switch_has_label(task, label))
            return false;
        is_stored = true;
    }
    return is_stored;
}

static bool label_takes(struct route *route, const struct task *task, const struct flow *flow)
{
    const struct switch_spec *spec = task->spec;
    const struct switch_case *last = &spec->cases[spec->count - 1];
    return flow != &last->flow || !last->is_default || !is_exhaustive(route, task);
}

enum pawl_error unreachable_blocks_check(const struct review *review)
{
    struct task *const *tasks = review->compile->tasks;
    struct route route = {.review = review, .takes = label_takes};
    (void)route_enter(&route, tasks[0]->first);

    for (uint32_t i = 1; i < review->compile->task_count; i++) {
        const struct task *blocker = tasks[i], *task = tasks[blocker->next];
        const bool blocks = route.is_reached[i] && task->index != 0 &&
                            !route.is_reached[task->index] && task_is_block(review, blocker);

        /* The tasks that only close a request, an item or a round need not be reachable. */
        const bool is_exit = task->kind == &task_raise;
        if (!blocks || (!is_exit && !task_is_block(review, task)) ||
            review->flow->shapes->is_exhausted)
            continue;

        /* The warning belongs to the first block of a round. */
        if (task_is_round(review, tasks[task->first]))
            task = tasks[tasks[task->first]->first];
        TRY(REVIEW_WARN(review, task->name,
                        FINDING(review->compile, UNREACHABLE_BLOCK, named_text("task", task->name),
                                named_text("blocker", blocker->name),
                                named_flag("isExit", is_exit)),
                        "'%.*s' never runs, because every path through '%.*s' ends or goes back; "
                        "remove it, or let one path continue",
                        TEXT_OF(task->name), TEXT_OF(blocker->name)));
    }
    return PAWL_OK;
}
