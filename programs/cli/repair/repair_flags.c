#include "programs/cli/repair/repair_flags.h"

#include <assert.h>
#include <stdio.h>

#include "programs/common/shell/json_given.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

/* Some commands have their own word for a flag. */
static const struct {
    const char *verb;
    enum option given, declared;
} aliases[] = {
    {"move", OPTION_TO, OPTION_TASK},
    {"fork", OPTION_FROM, OPTION_TASK},
    {"migrate", OPTION_TO, OPTION_VERSION},
};

static enum option flag_find(const struct arguments *arguments, const char *name)
{
    enum option flag = 0;
    while (strcmp(option_rows[flag].name, name) != 0) {
        flag++;
        assert(flag < OPTION_COUNT);
    }

    for (size_t i = 0; i < sizeof aliases / sizeof aliases[0]; i++)
        if (aliases[i].declared == flag && strcmp(aliases[i].verb, arguments->command->verb) == 0)
            return aliases[i].given;
    return flag;
}

/* Packs the task with the indices of `--item 3,1`, as "charge[3][1]". */
static enum pawl_error item_pack(const struct arguments *arguments, struct buffer *out,
                                 struct pawl_diag *diag)
{
    const char *task = arguments->values[OPTION_TASK], *items = arguments->values[OPTION_ITEM];
    char text[CONTROL_TEXT_BYTES_MAX];
    size_t size = (size_t)snprintf(text, sizeof text, "%s", task != NULL ? task : "");
    do {
        const size_t digits = strspn(items, "0123456789");
        if (digits == 0 || digits != strcspn(items, ",") || size + digits + 2 >= sizeof text)
            return diag_fail(diag, PAWL_E_INVALID, "--item must be an index such as 3, or 3,1");
        size += (size_t)snprintf(text + size, sizeof text - size, "[%.*s]", (int)digits, items);
        items += digits;
    } while (*items++ == ',');

    if (arguments->values[OPTION_VARIABLES] != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "--variables changes all items; omit --item");
    pack_text(out, text);
    return PAWL_OK;
}

static void pairs_pack(const struct arguments *arguments, struct buffer *out)
{
    pack_map(out, (uint32_t)arguments->pair_count);
    for (size_t i = 0; i < arguments->pair_count; i++) {
        const char *pair = arguments->pairs[i], *middle = strchr(pair, '=');
        pack_string(out, bytes_of(pair, (size_t)(middle - pair)));
        pack_text(out, middle + 1);
    }
}

static enum exit_code option_pack(struct session *session, const struct repair_option *option,
                                  struct buffer *out)
{
    const struct arguments *arguments = session->arguments;
    const enum option flag = flag_find(arguments, option->flag);
    const char *text = arguments->values[flag], *hint = NULL;
    const bool has_item = flag == OPTION_TASK && arguments->values[OPTION_ITEM] != NULL;
    enum pawl_error error = PAWL_OK;
    if (text == NULL && !has_item)
        return EXIT_OK;

    pack_text(out, option->name);
    if (has_item) {
        error = item_pack(arguments, out, &session->diag);
    } else if (option_rows[flag].kind == KIND_PAIR) {
        pairs_pack(arguments, out);
    } else if (option->kind == REPAIR_BOOL) {
        pack_bool(out, true);
    } else if (option->kind == REPAIR_NUMBER) {
        pack_unsigned(out, option_number(arguments, flag));
    } else if (option->kind == REPAIR_VALUE) {
        char name[32];
        snprintf(name, sizeof name, "--%s", option->flag);
        error = json_given_read(name, text, out, &session->diag);
        hint = json_given_advice(text);
    } else {
        pack_text(out, text);
    }
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, hint);
}

enum exit_code repair_flags_read(struct session *session, enum repair_scope scope,
                                 struct bytes pairs, bool checks_archive, struct buffer *json)
{
    struct buffer packed = {0};
    enum exit_code code = EXIT_OK;
    const struct counted options = counted_map(&packed);
    pack_value(&packed, pairs);
    pack_optional_flag(&packed, "checksArchive", checks_archive);

    /* In a batch, flags such as --id and --dry-run have another meaning. */
    for (const struct repair_option *each = repair_options; each->name != NULL; each++)
        if (code == EXIT_OK && each->flag != NULL && (scope == REPAIR_OF_RUN || each->batches != 0))
            code = option_pack(session, each, &packed);
    counted_close(options);

    json->limit = LARGE_BUFFER_BYTES_MAX;
    json->is_failed |= packed.is_failed;
    if (code == EXIT_OK && !json->is_failed)
        json_write(buffer_bytes(&packed), JSON_COMPACT, json);
    buffer_append(json, "", 1);
    buffer_done(&packed);
    return code == EXIT_OK && json->is_failed ? session_fail(session, PAWL_E_NO_MEMORY, NULL)
                                              : code;
}
