/* The worker of a scripted function. The function awaits the operations of its script as its style
 * says (shapes.h), and answers a cancel as the SDKs do. It finds its place in the run's header. */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/messages/fence_text.h"
#include "proto/text/json.h"
#include "tests/workflow/explore/oracle.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"

enum { COMPENSATE_ID = 9 }; /* after the operations of any script */

/* Appends JSON that is written with single quotes. */
__attribute__((format(printf, 2, 3))) static void json_add(struct buffer *out, const char *format,
                                                           ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    for (const char *at = text; *at != '\0'; at++)
        buffer_append(out, *at == '\'' ? "\"" : at, 1);
}

static void operation_add(struct buffer *out, const char *command, uint32_t id, int item)
{
    if (command == NULL) {
        json_add(out, ", {'command': 'return', 'value': {}}");
        return;
    }

    const int before_item = (int)strcspn(command, "~");
    json_add(out, ", {'id': %u, %.*s%d%s}", id, before_item, command, item,
             command + before_item + 1);
}

static void cancel_add(struct buffer *out, const struct code_row *code)
{
    const struct code_operation *operations = code->operations.elements;
    json_add(out, "{'input': 'cancel'}, ");
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].state == OPERATION_OPEN || operations[i].state == OPERATION_DEFERRED)
            json_add(out, "{'command': 'cancel', 'id': %u}, ", operations[i].id);
    json_add(out, "{'command': 'return', 'value': {}}");
}

/* A function cannot return while it drops work. */
static void others_cancel(struct buffer *out, const struct code_row *code)
{
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].id != COMPENSATE_ID)
            json_add(out, ", {'command': 'cancel', 'id': %u}", operations[i].id);
}

/* Adds what follows the result of the operation `id`, or the start if that is 0. */
static void sequel_add(struct buffer *out, const struct shape *shape, const struct code_row *code,
                       uint32_t id, int item)
{
    if (shape->style != FUNCTION_GATHERS) {
        operation_add(out, shape->script[id], id + 1, item);
    } else if (id == 0) {
        for (uint32_t i = 0; shape->script[i] != NULL; i++)
            operation_add(out, shape->script[i], i + 1, item);
    } else if (code->operations.count == 1) {
        operation_add(out, NULL, 0, item);
    }
}

/* Each turn consumes one input, and the engine offers the others again. */
static void turn_write(struct buffer *out, const struct shape *shape, const struct run_row *row,
                       struct bytes input, int item)
{
    const struct code_row *code = run_code(row);
    const struct bytes kind = value_map_string(input, BYTES_LITERAL("input"));
    char previous[FENCE_TEXT_BYTES] = "";
    int64_t id = 0;
    (void)value_integer(value_map_part(input, BYTES_LITERAL("id")), &id);
    if (code->turn_count > 0)
        fence_format(&code->fence, previous);

    json_add(out, "{'number': %u, 'previous': '%s', %s'events': [", code->turn_count + 1, previous,
             code->turn_count == 0 ? "'rules': 2, " : "");

    const bool is_error = bytes_equal(kind, BYTES_LITERAL("error"));
    if (is_error && (shape->style == FUNCTION_AWAITS || id == COMPENSATE_ID)) {
        json_add(out, "], 'uncaught': %d}", (int)id);
        return;
    }

    if (bytes_equal(kind, BYTES_LITERAL("cancel"))) {
        cancel_add(out, code);
        json_add(out, "]}");
        return;
    }

    json_add(out, id == 0 ? "{'input': '%.*s'}" : "{'input': '%.*s', 'id': %d}", TEXT_OF(kind),
             (int)id);
    const bool has_caught = operation_find(code, COMPENSATE_ID) != NULL;
    if (id == COMPENSATE_ID) {
        others_cancel(out, code);
        operation_add(out, NULL, 0, item);
    } else if (is_error && !has_caught) {
        json_add(out, ", {'id': %d, 'command': 'compensate'}", COMPENSATE_ID);
    } else if (!has_caught) {
        sequel_add(out, shape, code, (uint32_t)id, item);
    }
    json_add(out, "]}");
}

static bool is_end_of_compensate(struct bytes input)
{
    int64_t id = 0;
    (void)value_integer(value_map_part(input, BYTES_LITERAL("id")), &id);
    return id == COMPENSATE_ID &&
           bytes_equal(value_map_string(input, BYTES_LITERAL("input")), BYTES_LITERAL("result"));
}

void function_turn(struct state *state, const struct msg_handout *handout)
{
    const uint8_t run = books_run(&state->books, handout->run);
    struct run_row row;
    const bool exists = state_header(state, run, &state->stage->arena, &row);
    assert(exists);

    struct buffer text = {0}, turn = {0};
    struct node_elements inputs =
        node_elements_of(value_map_part(handout->input, BYTES_LITERAL("inputs")));
    struct bytes input;
    if (node_element_next(&inputs, &input)) {
        int64_t item = state->books.runs[run].item;
        (void)value_integer(
            value_map_part(value_map_part(input, BYTES_LITERAL("value")), BYTES_LITERAL("item")),
            &item);
        state->books.runs[run].item = (uint8_t)item;

        if (is_end_of_compensate(input))
            oracle_judge_compensated(state, run);
        turn_write(&text, state->stage->shape, &row, input, (int)item);
        const enum pawl_error error = json_read(buffer_bytes(&text), NULL, &turn, NULL);
        assert(error == PAWL_OK);
    }

    const struct msg_report report = {.run = handout->run,
                                      .step = handout->step,
                                      .fence = handout->fence,
                                      .outcome = REPORT_COMPLETED,
                                      .turn = buffer_bytes(&turn)};
    (void)state_decide(
        state, (struct command){.kind = CMD_STEP_REPORT, .session = WORKER, .report = report});
    buffer_done(&text);
    buffer_done(&turn);
}
