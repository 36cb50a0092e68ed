#include "programs/cli/serve/check.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/pawld.h"
#include "programs/cli/process/systemd.h"
#include "proto/messages/redact.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "runtime/mistake.h"

enum { PATIENCE_MS = 60000, BEAT_MS = 1000 };

/* Returns the message of the last line, which is a log record. */
static const char *message_find(struct arena *arena, struct bytes output)
{
    struct buffer record = {0};
    if (output.data == NULL || output.size == 0)
        return "the check of these settings did not finish";
    const uint8_t *end = output.data + output.size - 1,
                  *before = memrchr(output.data, '\n', output.size - 1);
    const uint8_t *start = before != NULL ? before + 1 : output.data;
    struct bytes line = bytes_of(start, (size_t)(end - start));
    if (json_read(line, NULL, &record, NULL) == PAWL_OK)
        (void)value_string(member_of(buffer_bytes(&record), "msg"), &line);
    const char *message = texts_format(arena, "%.*s", (int)line.size, (const char *)line.data);
    buffer_done(&record);
    return message;
}

/* Returns the values of the last report of runtime/mistake.h, or no bytes. */
static struct bytes report_find(struct arena *arena, struct bytes output)
{
    struct buffer record = {0};
    struct bytes values = {0};
    assert(output.data != NULL || output.size == 0);

    while (output.size > 0) {
        const uint8_t *end = memchr(output.data, '\n', output.size);
        const size_t size = end != NULL ? (size_t)(end - output.data) + 1 : output.size;

        buffer_reset(&record);
        if (json_read(bytes_of(output.data, size), NULL, &record, NULL) == PAWL_OK) {
            const struct reason reason = reason_unpack(buffer_bytes(&record));
            if (reason_is(reason, REASON_INVALID_SETTING))
                values = arena_copy(arena, reason.values);
        }
        output = bytes_of(output.data + size, output.size - size);
    }
    buffer_done(&record);
    return values;
}

/* A slow check must not look like a supervisor that hangs. */
static bool output_await(int fd)
{
    for (unsigned waited_ms = 0; waited_ms < PATIENCE_MS; waited_ms += BEAT_MS) {
        systemd_beat();
        if (poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, BEAT_MS) > 0)
            return true;
    }
    return false;
}

struct rejection {
    const char *message;
    struct bytes report; /* names the setting; empty if the program has not */
};

/* *rejection stays unchanged if the program accepts its settings. */
static enum pawl_error program_ask(const struct plan *plan, const struct spec *spec,
                                   struct arena *arena, struct rejection *rejection,
                                   struct pawl_diag *diag)
{
    struct launch launch = spec_launch(plan, spec);
    struct texts words = spec->words, environment = spec->environment;
    struct child child = {0};
    struct buffer output = {0};
    char chunk[1024];
    int ends[2];
    if (spec->role == ROLE_STATS || spec->role == ROLE_TRACES || spec->role == ROLE_BACKUP ||
        spec->role == ROLE_SCRIPTS || spec->role == ROLE_FILES)
        return PAWL_OK; /* the schema covers all of their settings */
    if (spec->own_log != NULL || spec_find_hung_path(plan, spec) != NULL)
        return PAWL_OK;
    if (pipe2(ends, O_CLOEXEC) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));
    TEXTS_ADD(arena, &words, spec->role == ROLE_NODE ? "--check-config" : "--check");
    TEXTS_ADD(arena, &words, "--log-format=json");
    TEXTS_ADD(arena, &environment, MISTAKE_VARIABLE "=1");
    launch.words = words.at;
    launch.environment = environment.at;
    launch.output_fd = ends[1];
    const enum pawl_error error = child_start(&child, &launch, diag);
    close(ends[1]);
    ssize_t count = 1;
    while (output_await(ends[0]) && (count = read(ends[0], chunk, sizeof chunk)) > 0)
        buffer_append(&output, chunk, (size_t)count);
    close(ends[0]);
    (count == 0 ? child_wait : child_kill)(&child);
    if (child_exit_code(&child) == PAWLD_NOT_INSTALLED)
        rejection->message =
            texts_format(arena, "%s was not found; install it beside pawl", words.at[0]);
    else if (child_exit_code(&child) != 0)
        *rejection = (struct rejection){message_find(arena, buffer_bytes(&output)),
                                        report_find(arena, buffer_bytes(&output))};
    buffer_done(&output);
    return error;
}

/* Returns the start of the innermost node at the reported position, and then replaces the message
 * with one that does not repeat the position. */
static struct bytes position_take(struct config *config, struct rejection *rejection)
{
    const struct document *document = &config->document;
    const struct bytes report = rejection->report;
    struct bytes node = {0};
    int64_t line, column;
    if (!bytes_equal(value_map_string(report, BYTES_LITERAL("file")),
                     bytes_string(document->path)) ||
        !value_integer(member_of(report, "line"), &line) ||
        !value_integer(member_of(report, "column"), &column))
        return node;

    for (size_t i = 0; i < document->places.count; i++) {
        const struct yaml_place *place = &document->places.place[i];
        if (place->line == line && place->column == column)
            node = bytes_of(document->root.data + place->offset, 1);
    }

    char *problem =
        texts_format(&config->arena, "%s", config_text(config, member_of(report, "problem")));
    secrets_redact(problem);
    rejection->message = problem;
    return node;
}

/* Returns the setting that became an option: --read-timeout is readTimeout. */
static struct bytes setting_of_option(struct config *config, const struct spec *spec,
                                      const char *option)
{
    if (strcmp(option, "tls-cert") == 0)
        return member_of(config_get(config, "tls"), "certificate");
    if (strcmp(option, "tls-key") == 0)
        return member_of(config_get(config, "tls"), "key");

    char *key = texts_format(&config->arena, "%s", option), *end = key;
    for (const char *at = option; *at != '\0'; at++)
        if (*at != '-')
            *end++ = at > option && at[-1] == '-' ? (char)toupper((unsigned char)*at) : *at;
    *end = '\0';
    return member_of(spec->origin, key);
}

/* Returns the reported setting or its element, or else the program's whole section. */
static struct bytes setting_find(struct config *config, const struct spec *spec,
                                 struct bytes report)
{
    const struct bytes setting =
        setting_of_option(config, spec, config_text(config, member_of(report, "option")));
    const char *rejected = config_text(config, member_of(report, "element"));
    struct bytes element;
    EACH_ELEMENT (element, setting)
        if (strcmp(config_text(config, element), rejected) == 0)
            return element;
    return setting.size > 0 ? setting : spec->origin;
}

/* The later rules of a path depend on its first rule. */
static void rule_omit(struct spec *spec, struct bytes list, struct bytes rule)
{
    const struct bytes path = member_of(rule, "path");
    struct bytes other;
    EACH_ELEMENT (other, list)
        if (other.data == rule.data || (other.data > rule.data && path.size > 0 &&
                                        bytes_equal(member_of(other, "path"), path)))
            buffer_append(&spec->omitted, &other, sizeof other);
}

/* Omits the rule or resource that contains a node. Returns false if there is none. */
static bool entry_omit(struct spec *spec, const uint8_t *node)
{
    const struct bytes *lists = (const void *)spec->lists.data;
    const size_t before = spec->omitted.size;
    struct node_pair pair;
    struct bytes rule;
    for (size_t i = 0; node != NULL && i < spec->lists.size / sizeof *lists; i++) {
        EACH_PAIR (pair, lists[i])
            if (node >= pair.key_node.data && node < pair.value.data + pair.value.size)
                buffer_append(&spec->omitted, &pair.value, sizeof pair.value);
        EACH_ELEMENT (rule, lists[i])
            if (node >= rule.data && node < rule.data + rule.size)
                rule_omit(spec, lists[i], rule);
    }
    return spec->omitted.size > before;
}

static bool has_mistake(const struct config *config, struct bytes node)
{
    const struct document *document = &config->document;
    if (node.size == 0)
        return config->mistake_count > 0;
    const size_t offset = (size_t)(node.data - document->root.data);
    for (size_t i = 0; i < config->mistake_count; i++)
        if (config->mistakes[i].line >= yaml_place_at(&document->places, offset)->line &&
            config->mistakes[i].line <=
                yaml_place_at(&document->places, offset + node.size - 1)->line)
            return true;
    return false;
}

/* A program stops at its first mistake, so it is asked again without the entry that has it. */
static enum pawl_error spec_check(struct plan *plan, struct spec *spec, struct pawl_diag *diag)
{
    struct config *config = &plan->config;
    const uint8_t *previous = NULL;
    void (*const reject)(struct config *, struct bytes, const char *) =
        spec->role == ROLE_NODE ? config_reject : config_reject_part;
    for (size_t round = 0; round < MISTAKES_MAX; round++) {
        struct rejection rejection = {0};
        TRY(program_ask(plan, spec, &config->arena, &rejection, diag));
        if (rejection.message == NULL)
            break;
        const struct bytes node = position_take(config, &rejection);
        const bool is_entry = node.data != previous && entry_omit(spec, node.data);
        const struct bytes setting = setting_find(config, spec, rejection.report);
        if (node.size > 0 && (is_entry || round == 0))
            reject(config, node, rejection.message);
        else if (round == 0 && !has_mistake(config, setting))
            reject(config, setting, rejection.message);
        if (!is_entry)
            break;
        previous = node.data;
        spec_write_excerpt(plan, spec);
    }
    return PAWL_OK;
}

enum pawl_error plan_check(struct plan *plan, struct pawl_diag *diag)
{
    for (struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++)
        TRY(spec_check(plan, spec, diag));
    return PAWL_OK;
}

/* The check of the gateway covers the certificate, which the webhooks share. */
bool spec_can_start(const struct plan *plan, const struct spec *spec, struct pawl_diag *why)
{
    struct arena arena = {0};
    struct rejection rejection = {0};
    enum pawl_error error = PAWL_OK;
    for (const struct spec *at = plan->specs; at <= spec && error == PAWL_OK; at++)
        if (at == spec || (spec->role == ROLE_HOOKS && at->role == ROLE_GATEWAY))
            error = program_ask(plan, at, &arena, &rejection, why);
    if (rejection.message != NULL)
        error = diag_fail(why, PAWL_E_INVALID, "%s", rejection.message);
    arena_done(&arena);
    return error == PAWL_OK;
}
