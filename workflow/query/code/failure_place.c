#include "workflow/query/code/failure_place.h"

#include "proto/base/utf8.h"
#include "proto/value/counted.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/code_row.h"

/* A function that only handles signals can take any number of turns without an operation. */
enum { TURNS_MAX = 16, LABEL_BYTES_MAX = 256 };

/* Returns the last command of a turn that has started an operation, or no bytes. */
static struct bytes last_operation_of(struct bytes turn)
{
    struct bytes last = {NULL, 0};
    struct node_elements events = node_elements_of(value_map_part(turn, BYTES_LITERAL("events")));
    for (struct bytes event; node_element_next(&events, &event);) {
        const struct bytes command = value_map_string(event, BYTES_LITERAL("command"));
        if (command.size > 0 && !bytes_equal(command, BYTES_LITERAL("cancel")) &&
            value_map_part(event, BYTES_LITERAL("id")).size > 0)
            last = event;
    }
    return last;
}

static struct bytes text_of(struct bytes command, const char *key)
{
    return utf8_cut(value_map_string(command, bytes_string(key)), LABEL_BYTES_MAX);
}

enum pawl_error failure_place_find(struct query *query, const struct query_run *run,
                                   const struct definition *definition, struct bytes task,
                                   struct bytes *place_out)
{
    const struct code_row *code = run_code(&run->row);
    *place_out = bytes_of(NULL, 0);
    if (code == NULL || definition == NULL ||
        (!bytes_equal(task, definition->tasks[CODE_FUNCTION]->pointer) &&
         !bytes_equal(task, definition->tasks[CODE_TURN]->pointer)))
        return PAWL_OK;

    struct bytes operation = {NULL, 0};
    for (uint32_t back = 0; back < code->turn_count && back < TURNS_MAX && operation.size == 0;
         back++) {
        struct bytes turn;
        const struct bytes key = key_code_turn(query->arena, run->id, code->turn_count - back);
        const enum pawl_error error = changes_get(&query->rows, TABLE_TAKEN, key, &turn);
        if (error == PAWL_E_NOT_FOUND) /* the rest of the explanation is still of use */
            break;
        TRY(error);
        operation = last_operation_of(turn);
    }

    const struct counted map = counted_map(query->scratch);
    if (operation.size > 0) {
        const struct bytes name = text_of(operation, "name");
        pack_pair_string(query->scratch, "lastOperation",
                         name.size > 0 ? name : text_of(operation, "command"));
        pack_optional_string(query->scratch, "source", text_of(operation, "source"));
    }
    counted_close(map);
    return query_answer_take(query, map.head, place_out);
}
