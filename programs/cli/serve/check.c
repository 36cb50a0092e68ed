#include "programs/cli/serve/check.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/pawld.h"
#include "programs/cli/process/systemd.h"
#include "proto/messages/redact.h"
#include "proto/reasons/reasons.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/mistake.h"

#define UNFINISHED "the check of these settings did not finish"

enum { PATIENCE_MS = 60000, STOP_PATIENCE_MS = 5000, BEAT_MS = 1000 };

/* Returns the message of the last line, which is a log record. */
static const char *message_find(struct arena *arena, struct bytes output)
{
    struct buffer record = {0};
    if (output.data == NULL || output.size == 0)
        return UNFINISHED;
    const uint8_t *end = output.data + output.size - 1,
                  *before = memrchr(output.data, '\n', output.size - 1);
    const uint8_t *start = before != NULL ? before + 1 : output.data;
    struct bytes line = bytes_of(start, (size_t)(end - start));
    if (json_read(line, NULL, &record, NULL) == PAWL_OK)
        (void)value_string(value_member(buffer_bytes(&record), "msg"), &line);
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

/* ---- one program ---- */

struct rejection {
    const char *message;
    struct bytes report; /* names the setting; empty if the program has not */
};

/* The state stays INQUIRY_NONE if there is nothing to ask. */
static enum pawl_error inquiry_start(struct inquiry *inquiry, const struct plan *plan,
                                     const struct spec *spec, enum check_scope scope,
                                     struct arena *arena, struct pawl_diag *diag)
{
    struct launch launch = spec_launch(plan, spec);
    struct texts words = spec->words, environment = spec->environment;
    int ends[2];
    assert(inquiry->state == INQUIRY_NONE);

    if (spec->role == ROLE_STATS || spec->role == ROLE_TRACES || spec->role == ROLE_BACKUP ||
        spec->role == ROLE_SCRIPTS || spec->role == ROLE_FILES || spec->role == ROLE_ARCHIVE)
        return PAWL_OK; /* the schema covers all of their settings */
    if (spec->own_log != NULL || spec_find_hung_path(plan, spec) != NULL)
        return PAWL_OK;
    if (pipe2(ends, O_CLOEXEC) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));

    TEXTS_ADD(arena, &words, spec->role == ROLE_NODE ? "--check-config" : "--check");
    TEXTS_ADD(arena, &words, "--log-format=json");
    TEXTS_ADD(arena, &environment, MISTAKE_VARIABLE "=%s",
              scope == CHECK_START ? MISTAKE_START : "1");
    launch.words = words.at;
    launch.environment = environment.at;
    launch.output_fd = ends[1];
    const enum pawl_error error = child_start(&inquiry->child, &launch, diag);
    close(ends[1]);
    if (error != PAWL_OK) {
        close(ends[0]);
        return error;
    }

    inquiry->state = INQUIRY_RUNNING;
    inquiry->fd = ends[0];
    snprintf(inquiry->program, sizeof inquiry->program, "%s", words.at[0]);
    return PAWL_OK;
}

/* Reads until the program is silent for wait_ms. Returns whether the inquiry is over. */
static bool inquiry_read(struct inquiry *inquiry, int wait_ms)
{
    struct pollfd output = {.fd = inquiry->fd, .events = POLLIN};
    char chunk[1024];
    ssize_t count = 1;
    if (inquiry->state != INQUIRY_RUNNING)
        return true;

    while (poll(&output, 1, wait_ms) > 0 && (count = read(output.fd, chunk, sizeof chunk)) > 0)
        buffer_append(&inquiry->output, chunk, (size_t)count);
    if (count != 0 && clock_monotonic_ms() < inquiry->child.started_ms + PATIENCE_MS)
        return false;

    close(inquiry->fd);
    (count == 0 ? child_wait : child_abandon)(&inquiry->child);
    inquiry->state = count == 0 ? INQUIRY_ANSWERED : INQUIRY_TIMED_OUT;
    return true;
}

/* *rejection stays unchanged if the program has accepted its settings. */
static void inquiry_judge(const struct inquiry *inquiry, struct arena *arena,
                          struct rejection *rejection)
{
    const struct bytes output = buffer_bytes(&inquiry->output);
    if (inquiry->state == INQUIRY_NONE)
        return;

    if (inquiry->state != INQUIRY_ANSWERED)
        rejection->message = UNFINISHED;
    else if (child_exit_code(&inquiry->child) == PAWLD_NOT_INSTALLED)
        rejection->message =
            texts_format(arena, "%s was not found; install it beside pawl", inquiry->program);
    else if (child_exit_code(&inquiry->child) != 0)
        *rejection = (struct rejection){message_find(arena, output), report_find(arena, output)};
}

static void inquiry_done(struct inquiry *inquiry)
{
    if (inquiry->state == INQUIRY_RUNNING)
        close(inquiry->fd);
    child_abandon(&inquiry->child);
    buffer_done(&inquiry->output);
    *inquiry = (struct inquiry){0};
}

/* ---- a whole plan ---- */

/* The supervisor blocks these signals, and takes them in its loop. */
static bool is_stop_pending(void)
{
    sigset_t pending;
    return sigpending(&pending) == 0 &&
           (sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1);
}

/* A start or a reload needs the answer, but waits neither for a hung mount nor through a stop. */
static enum pawl_error program_ask(struct plan *plan, const struct spec *spec,
                                   enum check_scope scope, struct arena *arena,
                                   struct rejection *rejection, struct pawl_diag *diag)
{
    struct inquiry inquiry = {0};
    const char *hung = NULL;
    enum pawl_error error = inquiry_start(&inquiry, plan, spec, scope, arena, diag);

    systemd_beat(); /* a slow check must not look like a supervisor that hangs */
    while (error == PAWL_OK && hung == NULL && !inquiry_read(&inquiry, BEAT_MS)) {
        systemd_beat();
        survey_update(plan);
        hung = spec_find_hung_path(plan, spec);
        if (is_stop_pending() && clock_monotonic_ms() > inquiry.child.started_ms + STOP_PATIENCE_MS)
            error = diag_fail(diag, PAWL_E_CANCELLED, "a signal interrupted the check of %s",
                              spec->name);
    }

    inquiry_judge(&inquiry, arena, rejection);
    if (hung != NULL)
        rejection->message = texts_format(arena, "cannot use %s: its mount does not respond", hung);
    inquiry_done(&inquiry);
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
        !value_integer(value_member(report, "line"), &line) ||
        !value_integer(value_member(report, "column"), &column))
        return node;

    for (size_t i = 0; i < document->places.count; i++) {
        const struct yaml_place *place = &document->places.place[i];
        if (place->line == line && place->column == column)
            node = bytes_of(document->root.data + place->offset, 1);
    }

    char *problem =
        texts_format(&config->arena, "%s", config_text(config, value_member(report, "problem")));
    secrets_redact(problem);
    rejection->message = problem;
    return node;
}

/* Returns the setting that became an option: --read-timeout is readTimeout. */
static struct bytes setting_of_option(struct config *config, const struct spec *spec,
                                      const char *option)
{
    if (strcmp(option, "tls-cert") == 0)
        return value_member(config_get(config, "tls"), "certificate");
    if (strcmp(option, "tls-key") == 0)
        return value_member(config_get(config, "tls"), "key");

    char *key = texts_format(&config->arena, "%s", option), *end = key;
    for (const char *at = option; *at != '\0'; at++)
        if (*at != '-')
            *end++ = at > option && at[-1] == '-' ? (char)toupper((unsigned char)*at) : *at;
    *end = '\0';
    return value_member(spec->origin, key);
}

/* Returns the reported setting or its element, or else the program's whole section. */
static struct bytes setting_find(struct config *config, const struct spec *spec,
                                 struct bytes report)
{
    const struct bytes setting =
        setting_of_option(config, spec, config_text(config, value_member(report, "option")));
    const char *rejected = config_text(config, value_member(report, "element"));
    struct bytes element;
    EACH_ELEMENT (element, setting)
        if (strcmp(config_text(config, element), rejected) == 0)
            return element;
    return setting.size > 0 ? setting : spec->origin;
}

/* The later rules of a path depend on its first rule. */
static void rule_omit(struct spec *spec, struct bytes list, struct bytes rule)
{
    const struct bytes path = value_member(rule, "path");
    struct bytes other;
    EACH_ELEMENT (other, list)
        if (other.data == rule.data || (other.data > rule.data && path.size > 0 &&
                                        bytes_equal(value_member(other, "path"), path)))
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
static enum pawl_error spec_check(struct plan *plan, struct spec *spec, enum check_scope scope,
                                  struct pawl_diag *diag)
{
    struct config *config = &plan->config;
    const uint8_t *previous = NULL;
    void (*const reject)(struct config *, struct bytes, const char *) =
        spec->role == ROLE_NODE ? config_reject : config_reject_part;
    for (size_t round = 0; round < MISTAKES_MAX; round++) {
        struct rejection rejection = {0};
        TRY(program_ask(plan, spec, scope, &config->arena, &rejection, diag));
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

enum pawl_error plan_check(struct plan *plan, enum check_scope scope, struct pawl_diag *diag)
{
    for (struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++)
        TRY(spec_check(plan, spec, scope, diag));
    return PAWL_OK;
}

/* ---- a running part ---- */

static enum pawl_error inquiries_start(struct start_check *check, const struct plan *plan,
                                       const struct spec *spec, struct arena *arena,
                                       struct pawl_diag *why)
{
    for (const struct spec *at = plan->specs; at < spec; at++)
        if (spec->role == ROLE_HOOKS && at->role == ROLE_GATEWAY)
            TRY(inquiry_start(&check->gateway, plan, at, CHECK_START, arena, why));
    return inquiry_start(&check->own, plan, spec, CHECK_START, arena, why);
}

static enum start_verdict verdict_find(struct start_check *check, const struct plan *plan,
                                       const struct spec *spec, struct arena *arena,
                                       struct pawl_diag *why)
{
    struct rejection rejection = {0};
    const bool is_new = check->own.state == INQUIRY_NONE && check->gateway.state == INQUIRY_NONE;
    if (spec_check_paths(plan, spec, why) != PAWL_OK ||
        (is_new && inquiries_start(check, plan, spec, arena, why) != PAWL_OK))
        return START_IMPOSSIBLE;
    if (!inquiry_read(&check->gateway, 0) || !inquiry_read(&check->own, 0))
        return START_UNDECIDED;

    inquiry_judge(&check->gateway, arena, &rejection);
    inquiry_judge(&check->own, arena, &rejection);
    if (rejection.message == NULL)
        return START_POSSIBLE;
    (void)diag_fail(why, PAWL_E_INVALID, "%s", rejection.message);
    return START_IMPOSSIBLE;
}

enum start_verdict start_check_poll(struct start_check *check, const struct plan *plan,
                                    const struct spec *spec, uint64_t settings,
                                    struct pawl_diag *why)
{
    struct arena arena = {0};
    if (check->settings != settings)
        start_check_cancel(check);
    check->settings = settings;
    check->was_polled = true;

    const enum start_verdict verdict = verdict_find(check, plan, spec, &arena, why);
    if (verdict != START_UNDECIDED)
        start_check_cancel(check);
    arena_done(&arena);
    return verdict;
}

void start_check_expire(struct start_check *check)
{
    if (!check->was_polled)
        start_check_cancel(check);
    check->was_polled = false;
}

void start_check_cancel(struct start_check *check)
{
    inquiry_done(&check->gateway);
    inquiry_done(&check->own);
}
