#include "workflow/run/recovery/recovered.h"

#include <stdio.h>

#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/state/value.h"

enum { POSITION_BYTES = 17 };

/* A number of 64 bits would not survive JSON. */
static struct bytes position_text(uint64_t position, char text[POSITION_BYTES])
{
    snprintf(text, POSITION_BYTES, "%016llx", (unsigned long long)position);
    return bytes_string(text);
}

static bool is_recovered(const struct observed_input *input)
{
    return input->is_wanted && input->raw.size > 0;
}

static void inputs_pack(struct buffer *out, const struct observed_input *first)
{
    uint32_t count = 0;
    for (const struct observed_input *each = first; each != NULL; each = each->next)
        count += is_recovered(each);
    pack_array(out, count);

    for (const struct observed_input *each = first; each != NULL; each = each->next) {
        char text[POSITION_BYTES];
        if (!is_recovered(each))
            continue;
        const bool is_transformed = !bytes_equal(each->raw, each->input);
        const struct counted map = counted_map(out);
        pack_pair_string(out, "position", position_text(each->position, text));
        pack_text(out, "raw");
        pack_value(out, each->raw);
        if (is_transformed) {
            pack_text(out, "input");
            pack_value(out, each->input);
        }
        counted_close(map);
    }
}

static void compensations_pack(struct buffer *out, const struct observed_compensation *first)
{
    uint32_t count = 0;
    for (const struct observed_compensation *each = first; each != NULL; each = each->next)
        count += each->state == RENEWAL_COMPUTED;
    pack_array(out, count);

    for (const struct observed_compensation *each = first; each != NULL; each = each->next) {
        if (each->state != RENEWAL_COMPUTED)
            continue;
        pack_map(out, 4);
        pack_pair_unsigned(out, "number", each->number);
        pack_pair_string(out, "task", each->target->pointer);
        pack_pair_string(out, "type", each->target->compensation->type);
        pack_text(out, "arguments");
        pack_value(out, each->arguments);
    }
}

void recovered_pack(struct buffer *out, const struct observer *observer, uint32_t last)
{
    pack_map(out, 3);
    pack_text(out, "inputs");
    inputs_pack(out, observer->inputs);
    pack_text(out, "compensations");
    compensations_pack(out, observer->compensations);
    pack_pair_unsigned(out, "lastCompensation", last);
}

void recovered_failure_pack(struct buffer *out, const char *cause, const char *reason)
{
    pack_map(out, 2);
    pack_pair_string(out, "cause", bytes_string(cause));
    pack_pair_string(out, "failure", bytes_string(reason));
}

struct bytes wf_recovered(const struct decide *decide)
{
    const struct command *command = decide->command;
    const bool is_usable =
        command->control.act == CONTROL_MIGRATE && command->past.error == PAWL_OK;
    if (!is_usable || command->past.found.size == 0 || bytes_equal(command->past.found, value_null))
        return bytes_of(NULL, 0);
    return command->past.found;
}

enum pawl_error wf_recovered_input(struct decide *decide, struct run *run,
                                   const struct token *token, uint32_t *raw_out,
                                   uint32_t *input_out)
{
    char text[POSITION_BYTES];
    const struct bytes position = position_text(wf_position(run, token), text);
    if (wf_recovered(decide).size == 0)
        return PAWL_OK;
    struct node_elements inputs =
        node_elements_of(value_map_part(wf_recovered(decide), BYTES_LITERAL("inputs")));

    for (struct bytes each; node_element_next(&inputs, &each);) {
        if (!bytes_equal(value_map_string(each, BYTES_LITERAL("position")), position))
            continue;
        const struct bytes input = value_map_part(each, BYTES_LITERAL("input"));
        TRY(wf_value_add(decide, run, value_map_part(each, BYTES_LITERAL("raw")), raw_out));
        *input_out = *raw_out;
        return input.size > 0 ? wf_value_add(decide, run, input, input_out) : PAWL_OK;
    }
    return PAWL_OK;
}
