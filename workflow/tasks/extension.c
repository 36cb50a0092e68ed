/* An extension around a task: what runs before and after it, whatever the task does.
 *
 * 1. A task that one extends is compiled with another one around it, which has both lists.
 * 2. What both lists hand on is nobody's: the extended task gets the input that the extension got,
 * and its output goes on, where it leads to. The frame keeps both while `after` runs:
 * `extended_output` is the output, `exit_way` the number of the way.
 * 3. `then: exit` in `before` gives the task its result: it does not run, and neither does `after`.
 * All else is done with that result as with its own.
 * 4. A `when` that fails on a task does not hold for it.
 */
#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/advance.h"
#include "workflow/tasks/kinds.h"

/* ---- which tasks it extends ---- */

/* The kinds of tasks that one can name, and what such a task has; NULL: all. */
static const struct extended_kind {
    const char *name, *key;
} kinds[] = {{"call", "call"},     {"composite", "do"}, {"emit", "emit"}, {"for", "for"},
             {"listen", "listen"}, {"raise", "raise"},  {"run", "run"},   {"set", "set"},
             {"switch", "switch"}, {"try", "try"},      {"wait", "wait"}, {"all", NULL}};
enum { KINDS = sizeof kinds / sizeof kinds[0] };

static const struct extended_kind *kind_find(struct bytes name)
{
    for (int i = 0; i < KINDS; i++)
        if (bytes_equal(name, bytes_string(kinds[i].name)))
            return &kinds[i];
    return NULL;
}

/* One that is wrong extends nothing. */
static bool extends(struct bytes extension, struct bytes task)
{
    const struct extended_kind *kind =
        kind_find(value_map_string(extension, BYTES_LITERAL("extend")));
    struct bytes part;
    if (kind == NULL || kind->key == NULL)
        return kind != NULL;
    const bool is_composite = strcmp(kind->key, "do") == 0; /* a `for` has that too */
    return node_get(task, kind->key, &part) && !(is_composite && node_get(task, "for", &part));
}

/* The place in use.extensions of the first one from `number` on that extends the task; false: none
 * does. */
static bool extension_find(const struct compile *compile, struct bytes task, uint32_t *number,
                           struct node_pair *extension_out)
{
    struct node_elements elements = node_elements_of(compile->extensions);
    struct bytes element;
    for (uint32_t i = 0; node_element_next(&elements, &element); i++) {
        struct node_pairs pairs = node_pairs_of(element);
        if (i < *number || !node_pair_next(&pairs, extension_out) ||
            !extends(extension_out->value, task))
            continue;
        *number = i;
        return true;
    }
    return false;
}

/* ---- what it says ---- */

/* One of its lists, whose tasks are not extended. */
static enum pawl_error list_read(struct compile *compile, struct bytes extension, const char *part,
                                 uint32_t owner, uint32_t *first_out)
{
    const struct bytes extensions = compile->extensions;
    const char *around[VARIABLES_MAX];
    struct bytes list;
    if (!node_get(extension, part + 1, &list))
        return PAWL_OK;
    compile_variables_hide(compile, around);
    compile->extensions = bytes_of(NULL, 0);
    const enum pawl_error error = compile_list(compile, list, owner, part, first_out);
    compile->extensions = extensions;
    compile_variables_show(compile, around);
    return error;
}

static enum pawl_error when_read(struct compile *compile, struct bytes extension,
                                 const struct expression **when_out)
{
    const char *around[VARIABLES_MAX];
    struct bytes part;
    if (!node_get(extension, "when", &part))
        return PAWL_OK;
    compile_variables_hide(compile, around);
    const enum pawl_error error =
        compile_expression(compile, part, PLACE_TASK_BEGIN, "an extension's when", when_out);
    compile_variables_show(compile, around);
    return error;
}

/* Its tasks take no room: nothing runs them. */
static enum pawl_error body_check(struct compile *compile, struct bytes extension)
{
    const uint32_t task_count = compile->task_count;
    const struct expression *when;
    uint32_t first;
    CHECK(compile, when_read(compile, extension, &when));
    enum pawl_error error = list_read(compile, extension, "/before", 0, &first);
    if (compile_go_on(compile, error) == PAWL_OK)
        error = list_read(compile, extension, "/after", 0, &first);
    compile->task_count = task_count;
    return error;
}

static enum pawl_error entry_check(struct compile *compile, struct bytes element)
{
    static const struct key_rule rules[] = {
        {"extend", NULL}, {"when", NULL}, {"before", NULL}, {"after", NULL}, {NULL, NULL}};
    const char *what = "an extension";
    struct node_pair pair = {.key = {NULL, 0}};
    struct bytes part, text;
    TRY(node_want_map(compile, element, "an element of use.extensions"));
    struct node_pairs pairs = node_pairs_of(element);
    if (pairs.left != 1 || !node_pair_next(&pairs, &pair))
        return compile_fail(compile, element, PAWL_E_INVALID, REASON(MALFORMED_ENTRY),
                            "an element of use.extensions must be one name with the extension "
                            "under it");
    CHECK(compile, node_want_keys(compile, pair.value, what, rules));
    CHECK(compile, node_want(compile, pair.value, what, "extend", &part));
    if (node_get(pair.value, "extend", &part)) {
        CHECK(compile, node_want_string(compile, part, "'extend'", &text));
        if (value_string(part, &text) && kind_find(text) == NULL)
            CHECK(compile,
                  compile_fail(compile, part, PAWL_E_INVALID,
                               FINDING(compile, INVALID_VALUE, named_string("key", "extend")),
                               "'extend' must be call, composite, emit, for, listen, "
                               "raise, run, set, switch, try, wait or all"));
    }
    return body_check(compile, pair.value);
}

static enum pawl_error use_read(struct compile *compile)
{
    struct node_elements elements = node_elements_of(compile->extensions);
    struct bytes element;
    while (node_element_next(&elements, &element))
        CHECK(compile, entry_check(compile, element));
    return PAWL_OK;
}

/* ---- around a task ---- */

static enum pawl_error extended_read(struct compile *compile, const struct task_place *place,
                                     uint32_t number, struct task **task_out);

/* An extension and what is in it. The task's `if` is asked before anything of that. */
static enum pawl_error around_read(struct compile *compile, const struct task_place *place,
                                   const struct node_pair *extension, uint32_t number,
                                   struct task *task)
{
    struct extension_spec *spec = ARENA_NEW(compile->arena, struct extension_spec);
    struct task_place within = *place;
    struct task *inner = NULL;
    within.owner = task->index;
    CHECK(compile, when_read(compile, extension->value, &spec->when));
    CHECK(compile, list_read(compile, extension->value, "/before", task->index, &spec->before));
    const enum pawl_error error = extended_read(compile, &within, number + 1, &inner);
    if (inner == NULL)
        return error;
    CHECK(compile, error);
    CHECK(compile, list_read(compile, extension->value, "/after", task->index, &spec->after));
    task->condition = inner->condition;
    inner->condition = NULL;
    spec->name = extension->key;
    spec->inner = inner;
    task->extension = spec;
    task->last = compile->task_count - 1;
    return PAWL_OK;
}

static enum pawl_error extended_read(struct compile *compile, const struct task_place *place,
                                     uint32_t number, struct task **task_out)
{
    struct task_place around = *place;
    struct node_pair extension;
    if (!extension_find(compile, place->source, &number, &extension))
        return compile_task(compile, place, task_out);
    if (compile->depth == TASK_DEPTH_MAX)
        return compile_fail(compile, place->name, PAWL_E_LIMIT,
                            FINDING(compile, TOO_DEEP, named_number("limit", TASK_DEPTH_MAX)),
                            "tasks are nested more than %d deep, with the extensions around them",
                            TASK_DEPTH_MAX);
    compile_pointer(compile, place->pointer, "/extensions", number, extension.key, &around.pointer);
    TRY(compile_task_new(compile, &around, task_out));
    (*task_out)->kind = &task_extension;
    compile->depth++;
    const enum pawl_error error = around_read(compile, place, &extension, number, *task_out);
    compile->depth--;
    return error;
}

static enum pawl_error around_task_read(struct compile *compile, const struct task_place *place,
                                        struct task **task_out)
{
    return extended_read(compile, place, 0, task_out);
}

/* ---- running ---- */

static enum pawl_error applies(struct decide *decide, struct run *run, struct token *token,
                               const struct expression *when, bool *applies_out)
{
    struct place place;
    *applies_out = true;
    if (when == NULL)
        return PAWL_OK;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    const enum pawl_error error = wf_evaluate_truth(decide, run, &place, when, applies_out);
    if (error == PAWL_E_EXPRESSION)
        *applies_out = false;
    return error == PAWL_E_EXPRESSION ? PAWL_OK : error;
}

static enum pawl_error extension_run(struct decide *decide, struct run *run, struct token *token,
                                     const struct task *task)
{
    const struct extension_spec *spec = task->extension;
    struct task_frame *frame = wf_token_top(token);
    bool is_meant;
    TRY(applies(decide, run, token, spec->when, &is_meant));
    frame->phase = is_meant ? PHASE_BEFORE : PHASE_BODY;
    if (is_meant)
        wf_list_begin(token, spec->before, frame->input);
    else
        wf_token_enter(token, spec->inner->index, frame->input);
    return PAWL_OK;
}

/* One of its lists has ended. */
static enum pawl_error extension_resume(struct decide *decide, struct run *run, struct token *token,
                                        uint32_t value)
{
    (void)decide;
    (void)value;
    struct task_frame *frame = wf_token_top(token);
    const struct task *inner = wf_run_task(run, frame)->extension->inner;
    struct way_on way;
    if (frame->phase == PHASE_BEFORE) {
        frame->phase = PHASE_EXTENDED;
        wf_token_enter(token, inner->index, frame->input);
        return PAWL_OK;
    }
    const bool is_known = task_way(inner, frame->exit_way, &way);
    wf_token_leave(token, frame->extended_output, is_known ? *way.flow : inner->flow);
    return PAWL_OK;
}

/* The task has a result without having run; extensions nearer to it are passed over. */
static enum pawl_error task_answer(struct decide *decide, struct run *run, struct token *token,
                                   uint32_t value)
{
    const uint32_t input = wf_token_top(token)->input;
    const struct task *inner = wf_run_task(run, wf_token_top(token))->extension->inner;
    wf_token_top(token)->phase = PHASE_BODY;
    for (; inner->extension != NULL; inner = inner->extension->inner)
        TRY(wf_frame_push(decide, run, token, inner->index, input));
    return wf_task_answer(decide, run, token, inner, input, value);
}

static enum pawl_error extension_follow(struct decide *decide, struct run *run, struct token *token,
                                        bool *is_followed_out)
{
    struct task_frame *frame = wf_token_top(token);
    const struct extension_spec *spec = wf_run_task(run, frame)->extension;
    const struct move move = token->move;
    *is_followed_out = true;
    if (move.task != spec->inner->index) {
        *is_followed_out = frame->phase == PHASE_BEFORE && move.flow.kind == FLOW_EXIT;
        return *is_followed_out ? task_answer(decide, run, token, move.value) : PAWL_OK;
    }
    if (frame->phase == PHASE_BODY) {
        wf_token_leave(token, move.value, move.flow);
        return PAWL_OK;
    }
    frame->phase = PHASE_AFTER;
    frame->loops = 0;
    frame->extended_output = move.value;
    frame->exit_way = task_way_find(spec->inner, &move.flow);
    wf_list_begin(token, spec->after, move.value);
    return PAWL_OK;
}

static bool extension_way(const struct task *task, uint32_t number, struct way_on *way_out)
{
    return task_way(task->extension->inner, number, way_out);
}

static void extension_check(const struct task *task, const struct token_row *token,
                            const struct task_frame *frame)
{
    const struct task_frame *inside = frame + 1;
    const bool is_top = token_row_top(token) == frame;
    const bool is_in_lists = frame->phase == PHASE_BEFORE || frame->phase == PHASE_AFTER;
    assert(is_in_lists || frame->phase == PHASE_EXTENDED || frame->phase == PHASE_BODY);
    assert(frame->phase == PHASE_AFTER ||
           frame->extended_output == 0); /* a skipped step may give none */
    assert(is_top || is_in_lists == (inside->task != task->extension->inner->index));
}

const struct task_kind task_extension = {
    .effect = KIND_CONTROLS,
    .read_use = use_read,
    .read_around = around_task_read,
    .way = extension_way,
    .run = extension_run,
    .resume = extension_resume,
    .follow = extension_follow,
    .check = extension_check,
};
