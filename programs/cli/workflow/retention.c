/* pawl retention ... */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/lib/receipts.h"
#include "programs/cli/serve/config.h"
#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/session.h"
#include "proto/value/value.h"
#include "workflow/definition/read/node.h"
#include "workflow/time/duration.h"

static const struct unit {
    const char *name;
    uint64_t seconds;
} units[] = {{"d", 86400}, {"h", 3600}, {"m", 60}, {"s", 1}};

/* 12h, 30d, forever; 0: for ever. */
static enum pawl_error keep_read(const char *text, uint64_t *seconds_out, struct pawl_diag *diag)
{
    int64_t us = 0;
    *seconds_out = 0;
    if (strcmp(text, "forever") == 0 || strcmp(text, "forever") == 0)
        return PAWL_OK;
    TRY(config_period_check(bytes_string(text), diag));
    const char *problem = duration_parse(bytes_string(text), &us);
    if (problem != NULL || us <= 0)
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is %s; write 12h, 30d or forever", text,
                         problem != NULL ? problem : "not a positive duration");
    *seconds_out = ((uint64_t)us + 999999) / 1000000;
    return PAWL_OK;
}

static void keep_pack(struct bytes seconds, struct buffer *out)
{
    int64_t number = 0;
    char text[32];
    if (!value_integer(seconds, &number) || number <= 0) {
        pack_text(out, "forever");
        return;
    }
    const struct unit *unit = units;
    while ((uint64_t)number % unit->seconds != 0)
        unit++;
    snprintf(text, sizeof text, "%" PRIu64 "%s", (uint64_t)number / unit->seconds, unit->name);
    pack_text(out, text);
}

/* A line of the table. space: of all the rules, or none: then each names its own.
 * Returns whether the rule has a period for failed runs. */
static bool rule_pack(struct bytes rule, struct bytes space, struct buffer *out)
{
    const struct bytes definition = value_map_string(rule, BYTES_LITERAL("definition"));
    struct bytes seconds = value_null, failed;
    (void)value_map_get(rule, BYTES_LITERAL("keepSeconds"), &seconds);
    pack_map(out, 4);
    pack_pair_string(out, "namespace",
                     space.size > 0 ? space : value_map_string(rule, BYTES_LITERAL("namespace")));
    pack_pair_string(out, "definition",
                     definition.size > 0 ? definition : BYTES_LITERAL("(all others)"));
    pack_text(out, "kept");
    keep_pack(seconds, out);
    const bool has_failed = value_map_get(rule, BYTES_LITERAL("keepFailedSeconds"), &failed);
    pack_text(out, "failed");
    keep_pack(has_failed ? failed : seconds, out);
    return has_failed;
}

static void rules_print(struct bytes answer)
{
    struct column columns[] = {
        {"NAMESPACE", "namespace"}, {"DEFINITION", "definition"}, {"KEPT", "kept"}, {0}, {0}};
    const struct bytes space = value_map_string(answer, BYTES_LITERAL("namespace"));
    struct bytes rules, rule;
    struct value_head head;
    struct buffer lines = {0};
    if (!value_map_get(answer, BYTES_LITERAL("rules"), &rules))
        return;
    struct value_cursor cursor = value_cursor_of(rules);
    if (value_next(&cursor, &head) != PAWL_OK || head.kind != VALUE_ARRAY)
        return;
    pack_array(&lines, head.count);
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &rule) == PAWL_OK; i++)
        if (rule_pack(rule, space, &lines))
            columns[3] = (struct column){"FAILED", "failed"};
    if (head.count > 0) {
        table_print(buffer_bytes(&lines), columns);
    } else {
        fputs("no retention rules in ", stdout);
        text_print(stdout, space.size > 0 ? space : BYTES_LITERAL("any namespace"));
        puts(value_map_part(answer, BYTES_LITERAL("suspended")).size > 0
                 ? ""
                 : "; finished workflows are kept forever");
    }
    buffer_done(&lines);

    struct node_elements suspended =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("suspended")));
    for (struct bytes node, name;
         node_element_next(&suspended, &node) && value_string(node, &name);) {
        fputs("(retention is suspended in ", stdout);
        text_print(stdout, name);
        puts(", whose workflows stay until they are archived)");
    }
    if (!value_map_is_true(answer, BYTES_LITERAL("inForce")))
        puts("(the rules are still being applied to workflows that finished earlier)");
}

static enum exit_code change(const struct arguments *arguments, const char *keep, bool is_removed)
{
    struct session session;
    struct pawl_retention rule = {.size = sizeof rule,
                                  .definition = arguments->values[OPTION_DEFINITION],
                                  .is_removed = is_removed};
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    enum pawl_error error = is_removed ? PAWL_OK : keep_read(keep, &rule.keep_s, &session.diag);
    if (error == PAWL_OK && arguments->values[OPTION_FAILED] != NULL) {
        error = keep_read(arguments->values[OPTION_FAILED], &rule.keep_failed_s, &session.diag);
        rule.keep_failed_s = rule.keep_failed_s != 0 ? rule.keep_failed_s : UINT64_MAX;
    }
    if (error == PAWL_OK)
        error = pawl_retention_set(session.pawl, &rule, &session.answer, &session.diag);
    code = session_answered(&session, error, rules_print);
    session_close(&session);
    return code;
}

enum exit_code retention_set(const struct arguments *arguments)
{
    return change(arguments, arguments->words[0], false);
}

enum exit_code retention_unset(const struct arguments *arguments)
{
    return change(arguments, NULL, true);
}

static enum exit_code suspension_set(const struct arguments *arguments, bool suspends)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;

    const enum pawl_error error = retention_suspend_ask(session.pawl, pawl_namespace(session.pawl),
                                                        suspends, &session.answer, &session.diag);
    code = session_answered(&session, error, rules_print);
    session_close(&session);
    return code;
}

enum exit_code retention_suspend(const struct arguments *arguments)
{
    return suspension_set(arguments, true);
}

enum exit_code retention_resume(const struct arguments *arguments)
{
    return suspension_set(arguments, false);
}

enum exit_code retention_ls(const struct arguments *arguments)
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const enum pawl_error error = pawl_retention(session.pawl, &session.answer, &session.diag);
    code = session_answered(&session, error, rules_print);
    session_close(&session);
    return code;
}
