#include "proto/repairs/repair_options.h"

#include <assert.h>
#include <stdio.h>

#include "proto/large/lift.h"
#include "proto/messages/peer_messages.h"

#define ON(operation) ((uint32_t)1 << CONTROL_##operation)
#define ANY           UINT32_MAX

const struct repair_option repair_options[] = {
#define REPAIR_OPTION(member, number, kind_, max, meaning, ...)                                    \
    {.offset = offsetof(struct msg_control, member), .kind = REPAIR_##kind_, __VA_ARGS__},
#include "proto/messages/repair_options.def"
    {.name = NULL},
};

enum { OPERATIONS_MAX = 32 };

static const char *const operation_names[OPERATIONS_MAX] = {
    [CONTROL_CANCEL] = "cancel", [CONTROL_TERMINATE] = "terminate",
    [CONTROL_PAUSE] = "pause",   [CONTROL_RESUME] = "resume",
    [CONTROL_RETRY] = "retry",   [CONTROL_SKIP] = "skip",
    [CONTROL_DELETE] = "delete", [CONTROL_SET] = "set",
    [CONTROL_MOVE] = "move",     [CONTROL_MIGRATE] = "migrate",
    [CONTROL_FORK] = "fork",     [CONTROL_GIVE_UP] = "give-up",
    [CONTROL_SETTLE] = "settle",
};

uint8_t repair_operation_named(const char *name)
{
    for (size_t i = 0; i < OPERATIONS_MAX; i++)
        if (operation_names[i] != NULL && strcmp(operation_names[i], name) == 0)
            return (uint8_t)i;
    return 0;
}

const struct repair_option *repair_option_named(struct bytes name)
{
    for (const struct repair_option *option = repair_options; option->name != NULL; option++)
        if (bytes_equal(name, bytes_string(option->name)))
            return option;
    return NULL;
}

struct bytes repair_option_get(const struct repair_option *option,
                               const struct msg_control *control)
{
    const void *member = (const char *)control + option->offset;
    switch (option->kind) {
    case REPAIR_BOOL:
    case REPAIR_EFFECT:
        return bytes_of(member, *(const uint8_t *)member != 0 ? 1 : 0);
    case REPAIR_NUMBER:
        return bytes_of(member, *(const uint32_t *)member != 0 ? sizeof(uint32_t) : 0);
    case REPAIR_TEXT:
    case REPAIR_VALUE:
    case REPAIR_TABLE:
        break;
    }
    return *(const struct bytes *)member;
}

static enum pawl_error require(bool is_valid, const struct repair_option *option,
                               const char *expected, struct pawl_diag *diag)
{
    return is_valid ? PAWL_OK
                    : diag_fail(diag, PAWL_E_INVALID, "'%s' must be %s", option->name, expected);
}

static enum pawl_error option_set(const struct repair_option *option, struct bytes value,
                                  void *member, struct pawl_diag *diag)
{
    struct bytes text = {NULL, 0};
    int64_t number = 0;
    switch (option->kind) {
    case REPAIR_BOOL:
        return require(value_boolean(value, member), option, "true or false", diag);
    case REPAIR_NUMBER:
        (void)value_integer(value, &number);
        *(uint32_t *)member = (uint32_t)number;
        return require(number > 0 && number <= UINT32_MAX, option, "a positive integer", diag);
    case REPAIR_EFFECT:
        (void)value_string(value, &text);
        *(uint8_t *)member = (uint8_t)step_effect_parse(text);
        return require(step_effect_parse(text) != EFFECT_UNSTATED, option, "done or none", diag);
    case REPAIR_TEXT:
        TRY(require(value_string(value, &text), option, "a string", diag));
        *(struct bytes *)member = text;

        /* An empty selector would select everything. */
        return require(text.size > 0 || option->may_be_empty, option, "omitted if it is empty",
                       diag);
    case REPAIR_VALUE:
    case REPAIR_TABLE:
        break;
    }
    *(struct bytes *)member = value;
    /* The caller lifts the members of a large value, or else the encoder rejects it. */
    return value_check(value, option->kind == REPAIR_VALUE ? &value_limits_large : NULL, diag);
}

enum pawl_error repair_options_set(struct msg_control *control, struct bytes map,
                                   struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID, "the options must be an object");

    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes key, value, name = BYTES_LITERAL("");
        TRY(value_take(&cursor, &key));
        TRY(value_take(&cursor, &value));
        (void)value_string(key, &name);

        const struct repair_option *option = repair_option_named(name);
        if (option == NULL)
            return diag_fail(diag, PAWL_E_INVALID, "unknown option '%.*s'", (int)name.size,
                             (const char *)name.data);
        TRY(option_set(option, value, (char *)control + option->offset, diag));
    }
    return PAWL_OK;
}

static void misplaced_explain(const char *name, uint32_t accepting, enum repair_scope scope,
                              struct pawl_diag *diag)
{
    char names[192] = "";
    size_t size = 0;
    for (uint32_t i = 0; i < OPERATIONS_MAX; i++)
        if ((accepting >> i & 1) != 0 && operation_names[i] != NULL) {
            size += (size_t)snprintf(names + size, sizeof names - size, "%s%s",
                                     size > 0 ? " and " : "", operation_names[i]);
            assert(size < sizeof names);
        }

    const char *other_scope = scope == REPAIR_OF_RUN ? "a batch" : "a single workflow";
    (void)diag_fail(diag, PAWL_E_INVALID, "'%s' applies only to %s", name,
                    size > 0 ? names : other_scope);
}

const struct repair_option *repair_option_misplaced(const struct msg_control *control,
                                                    enum repair_scope scope, struct pawl_diag *diag)
{
    const uint32_t bit = (uint32_t)1 << (control->act < OPERATIONS_MAX ? control->act : 0);
    for (const struct repair_option *option = repair_options; option->name != NULL; option++) {
        const uint32_t accepting = scope == REPAIR_OF_RUN ? option->operations : option->batches;
        if ((accepting & bit) == 0 && repair_option_get(option, control).size > 0) {
            misplaced_explain(option->name, accepting, scope, diag);
            return option;
        }
    }
    return NULL;
}

uint32_t repair_options_level(const struct msg_control *control)
{
    uint32_t level = control->required_level;
    for (const struct repair_option *option = repair_options; option->name != NULL; option++)
        if (option->level > level && repair_option_get(option, control).size > 0)
            level = option->level;
    return level;
}

enum pawl_error control_started_run(const struct msg_control *control, struct id128 *run_out,
                                    struct pawl_diag *diag)
{
    *run_out = (struct id128){{0}};
    if (control->started_run.size == 0 || id128_parse(control->started_run, run_out))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "'startedRun' must be a UUID");
}
