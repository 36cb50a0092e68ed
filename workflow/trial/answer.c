#include "workflow/trial/answer.h"

#include "proto/base/array.h"
#include "proto/base/suggestion.h"
#include "proto/base/zones.h"
#include "proto/reasons/argument_notes.h"
#include "proto/text/json.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"

/* All that wanted has: of maps these members, of anything else the same. */
static bool value_has(struct bytes value, struct bytes wanted)
{
    struct node_pairs pairs = node_pairs_of(wanted);
    struct node_pair pair;
    struct bytes part;
    if (value_kind_of(wanted) != VALUE_MAP)
        return value_equal(value, wanted);
    while (node_pair_next(&pairs, &pair))
        if (!value_map_get(value, pair.key, &part) || !value_has(part, pair.value))
            return false;
    return value_kind_of(value) == VALUE_MAP;
}

/* ---- choosing ---- */

static uint32_t given_count(const struct given *given, const struct answer *answer)
{
    uint32_t count = 0;
    for (size_t i = 0; i < given->count; i++)
        count += given->answer[i] == answer;
    return count;
}

static bool is_for_task(const struct asked *asked, struct bytes name)
{
    for (uint32_t i = 1; i < asked->definition->task_count; i++)
        if (bytes_equal(asked->definition->tasks[i]->pointer, asked->task))
            return task_is_named(asked->definition, i, name);
    return false;
}

static const struct answer *list_find(const struct answers_list *list, const struct asked *asked,
                                      const struct given *given, bool are_of_tasks)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct answers *answers = &list->answers[i];
        if (are_of_tasks ? !is_for_task(asked, answers->name)
                         : !bytes_equal(answers->name, asked->type))
            continue;
        for (size_t k = 0; k < answers->count; k++) {
            const struct answer *answer = &answers->answer[k];
            if ((answer->times == 0 || given_count(given, answer) < answer->times) &&
                (answer->with.size == 0 || value_has(asked->arguments, answer->with)))
                return answer;
        }
    }
    return NULL;
}

const struct answer *answer_find(const struct scenarios *scenarios, const struct scenario *scenario,
                                 const struct asked *asked, struct given *given,
                                 struct arena *arena)
{
    const struct answers_list *const lists[] = {&scenario->steps, &scenarios->steps};
    const struct answer *found = NULL;
    for (size_t i = 0; i < 2 && found == NULL; i++) {
        found = list_find(lists[i], asked, given, true);
        if (found == NULL)
            found = list_find(lists[i], asked, given, false);
    }
    if (found == NULL || found->times == 0)
        return found;
    if (!ARENA_RESERVE(arena, &given->answer, &given->capacity, given->count + 1))
        return NULL;
    given->answer[given->count++] = found;
    return found;
}

/* ---- what it returns ---- */

struct rendering {
    struct arena *arena;
    struct bytes dot;
    uint64_t fuel;
    struct zone_uses zones;
    struct buffer *out;
    struct pawl_diag *diag;
};

static enum pawl_error evaluate(struct rendering *rendering, const struct expression *expression,
                                struct bytes *value_out)
{
    const struct bytes nothing[SLOT_TASKS_FIRST] = {{NULL, 0}};
    const struct expression_context context = {.input = rendering->dot,
                                               .variables = nothing,
                                               .fuel = &rendering->fuel,
.zones = &rendering->zones,
                                               .arena = rendering->arena,
                                               .arena_bytes_max = HEAVY_ARENA_MAX};
    return expression_evaluate(expression, &context, value_out, NULL, rendering->diag);
}

/* Its parts one behind the other. */
static enum pawl_error text_render(struct rendering *rendering, const struct template *template)
{
    struct buffer text = {.limit = 0};
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < template->count && error == PAWL_OK; i++) {
        const struct template *part = &template->parts[i];
        struct bytes piece = part->value, value;
        if (part->kind == TEMPLATE_EXPRESSION) {
            error = evaluate(rendering, part->expression, &value);
            if (error == PAWL_OK && !value_string(value, &piece)) {
                json_write(value, JSON_COMPACT, &text);
                continue;
            }
        }
        if (error == PAWL_OK)
            buffer_append(&text, piece.data, piece.size);
    }
    pack_string(rendering->out, buffer_bytes(&text));
    buffer_done(&text);
    return error;
}

static enum pawl_error render(struct rendering *rendering, const struct template *template)
{
    struct bytes value = template->value;
    if (template->kind == TEMPLATE_TEXT)
        return text_render(rendering, template);
    if (template->kind == TEMPLATE_EXPRESSION)
        TRY(evaluate(rendering, template->expression, &value));
    if (template->kind == TEMPLATE_EXPRESSION || template->kind == TEMPLATE_VALUE) {
        pack_value(rendering->out, value);
        return PAWL_OK;
    }
    if (template->kind == TEMPLATE_MAP)
        pack_map(rendering->out, (uint32_t) template->count);
    else
        pack_array(rendering->out, (uint32_t) template->count);
    for (size_t i = 0; i < template->count; i++) {
        if (template->kind == TEMPLATE_MAP)
            pack_string(rendering->out, template->keys[i]);
        TRY(render(rendering, &template->parts[i]));
    }
    return PAWL_OK;
}

/* Sets the request's URL or path, or NULL if the step has none. */
static enum pawl_error url_find(const struct msg_handout *handout, struct arena *arena,
                                const char **url_out)
{
    const bool is_http = bytes_equal(handout->type, BYTES_LITERAL("http"));
    const char *argument = is_http ? "endpoint" : "path";
    struct bytes value = value_map_part(handout->input, bytes_string(argument));
    struct bytes text;
    *url_out = NULL;
    if (value.size > 0 && value_kind_of(value) == VALUE_MAP)
        value = value_map_part(value, BYTES_LITERAL("uri"));
    if (!step_is_request(handout->type) || value.size == 0 || !value_string(value, &text))
        return PAWL_OK;

    char *url = arena_alloc(arena, text.size + 1);
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    memcpy(url, text.data, text.size);
    url[text.size] = '\0';
    *url_out = url;
    return PAWL_OK;
}

enum pawl_error answer_rejection(const struct msg_handout *handout, struct arena *arena,
                                 const struct answer **answer_out)
{
    struct pawl_diag diag = {.text = "the value at the end of the path is empty, so the DELETE "
                                     "would address the whole collection; no request was sent"};
    const bool deletes_collection =
        handout->empty_segment == EMPTY_SEGMENT_LAST &&
        word_is(value_map_string(handout->input, BYTES_LITERAL("method")), "delete");
    const char *url;
    *answer_out = NULL;
    TRY(url_find(handout, arena, &url));
    if (url != NULL && url_has_dot_segment(url))
        diag = (struct pawl_diag){.text = "the path has a '.' or '..' segment, which would select "
                                          "another resource; no request was sent"};
    else if (!deletes_collection &&
        argument_notes_check_key(handout->argument_notes, BUSINESS_KEY, &diag) == PAWL_OK)
        return PAWL_OK;

    struct answer *answer = ARENA_NEW(arena, struct answer);
    const struct bytes detail = arena_copy(arena, bytes_string(diag.text));
    if (answer == NULL || detail.data == NULL)
        return PAWL_E_NO_MEMORY;

    *answer = (struct answer){.is_failure = true,
                              .fault = {.type = BYTES_LITERAL("configuration"),
                                        .detail = detail,
                                        .is_final = true,
                                        .effect = EFFECT_NONE}};
    *answer_out = answer;
    return PAWL_OK;
}

enum pawl_error answer_output(const struct answer *answer, struct bytes arguments,
                              const struct zones *zones, struct arena *arena,
                              struct bytes *output_out, struct pawl_diag *diag)
{
    struct buffer out = {.limit = 0};
    struct rendering rendering = {.arena = arena,
                                  .dot = arguments,
                                  .fuel = HEAVY_FUEL,
                                  .zones = {.zones = zones},
                                  .out = &out,
                                  .diag = diag};
    *output_out = answer->is_echo ? arguments : value_null;
    if (answer->output == NULL)
        return PAWL_OK;
    const enum pawl_error error = render(&rendering, answer->output);
    *output_out = arena_copy(arena, buffer_bytes(&out));
    buffer_done(&out);
    return error == PAWL_OK && output_out->data == NULL ? PAWL_E_NO_MEMORY : error;
}
