/* The worker of a scripted function. The function awaits the operations of its script in order. It
 * leaves the error of an operation uncaught, and answers a cancel as the SDKs do. */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/messages/fence_text.h"
#include "proto/text/json.h"
#include "tests/workflow/explore/state.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"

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
        json_add(out, "{'command': 'return', 'value': {}}");
        return;
    }

    const int before_item = (int)strcspn(command, "~");
    json_add(out, "{'id': %u, %.*s%d%s}", id, before_item, command, item,
             command + before_item + 1);
}

static void cancel_add(struct buffer *out, const struct code_row *code)
{
    const struct code_operation *operations = code->operations.elements;
    json_add(out, "{'input': 'cancel'}, ");
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].state == OPERATION_OPEN)
            json_add(out, "{'command': 'cancel', 'id': %u}, ", operations[i].id);
    json_add(out, "{'command': 'return', 'value': {}}");
}

/* Each turn consumes one input, and the engine offers the others again. */
static void turn_write(struct buffer *out, const char *const *script, const struct run_row *row,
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
    if (bytes_equal(kind, BYTES_LITERAL("error"))) {
        json_add(out, "], 'uncaught': %d}", (int)id);
        return;
    }

    if (bytes_equal(kind, BYTES_LITERAL("cancel"))) {
        cancel_add(out, code);
    } else {
        json_add(out, id == 0 ? "{'input': 'start'}, " : "{'input': 'result', 'id': %d}, ",
                 (int)id);
        operation_add(out, script[id], (uint32_t)id + 1, item);
    }
    json_add(out, "]}");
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

        turn_write(&text, state->stage->shape->script, &row, input, (int)item);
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
