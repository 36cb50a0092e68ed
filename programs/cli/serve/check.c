#include "programs/cli/serve/check.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/admin/pawld.h"
#include "proto/text/json.h"

enum { PATIENCE_MS = 60000 };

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

/* *message_out stays unchanged if the program accepts its settings. */
static enum pawl_error program_ask(const struct plan *plan, const struct spec *spec,
                                   struct arena *arena, const char **message_out,
                                   struct pawl_diag *diag)
{
    struct launch launch = spec_launch(plan, spec);
    struct texts words = spec->words;
    struct child child = {0};
    struct buffer output = {0};
    char chunk[1024];
    int ends[2];
    if (spec->role == ROLE_STATS || spec->role == ROLE_TRACES || spec->role == ROLE_BACKUP ||
        spec->role == ROLE_SCRIPTS)
        return PAWL_OK; /* the schema covers all of their settings */
    if (pipe2(ends, O_CLOEXEC) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));
    TEXTS_ADD(arena, &words, spec->role == ROLE_NODE ? "--check-config" : "--check");
    TEXTS_ADD(arena, &words, "--log-format=json");
    launch.words = words.at;
    launch.output_fd = ends[1];
    const enum pawl_error error = child_start(&child, &launch, diag);
    close(ends[1]);
    ssize_t count = 1;
    while (poll(&(struct pollfd){.fd = ends[0], .events = POLLIN}, 1, PATIENCE_MS) > 0 &&
           (count = read(ends[0], chunk, sizeof chunk)) > 0)
        buffer_append(&output, chunk, (size_t)count);
    close(ends[0]);
    (count == 0 ? child_wait : child_kill)(&child);
    if (child_exit_code(&child) == PAWLD_NOT_INSTALLED)
        *message_out = texts_format(arena, "%s was not found; install it beside pawl", words.at[0]);
    else if (child_exit_code(&child) != 0)
        *message_out = message_find(arena, buffer_bytes(&output));
    buffer_done(&output);
    return error;
}

/* Removes FILE:LINE:COLUMN from a message, and returns the start of the innermost node there. */
static struct bytes position_take(const struct document *document, const char **message)
{
    const size_t size = strlen(document->path);
    struct bytes node = {0};
    char *end;
    if (strncmp(*message, document->path, size) != 0 || (*message)[size] != ':')
        return node;
    const unsigned long line = strtoul(*message + size + 1, &end, 10);
    const unsigned long column = *end == ':' ? strtoul(end + 1, &end, 10) : 0;
    for (size_t i = 0; i < document->places.count; i++) {
        const struct yaml_place *place = &document->places.place[i];
        if (place->line == line && place->column == column)
            node = bytes_of(document->root.data + place->offset, 1);
    }
    *message = end + strspn(end, ": ");
    return node;
}

/* Returns the setting whose option or value a message without a position mentions. */
static struct bytes setting_find(struct config *config, const struct spec *spec,
                                 const char *message)
{
    char *letters = texts_format(&config->arena, "%s", message), *end = letters;
    struct node_pair pair;
    struct bytes element;
    for (const char *at = message; *at != '\0'; at++)
        if (isalpha((unsigned char)*at))
            *end++ = *at;
    *end = '\0';
    EACH_PAIR (pair, config_get(config, "tls"))
        if (strstr(message, config_path(config, pair.value)) != NULL)
            return pair.value;
    EACH_PAIR (pair, spec->origin) {
        EACH_ELEMENT (element, pair.value)
            if (strstr(message, config_text(config, element)) != NULL)
                return element;
        if (strcasestr(letters, config_text(config, pair.key_node)) != NULL)
            return pair.value;
    }
    return spec->origin;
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
    for (size_t round = 0; round < MISTAKES_MAX; round++) {
        const char *message = NULL;
        TRY(program_ask(plan, spec, &config->arena, &message, diag));
        if (message == NULL)
            break;
        const struct bytes node = position_take(&config->document, &message);
        const bool is_entry = node.data != previous && entry_omit(spec, node.data);
        const struct bytes setting = setting_find(config, spec, message);
        if (node.size > 0 && (is_entry || round == 0))
            config_reject(config, node, message);
        else if (round == 0 && !has_mistake(config, setting))
            config_reject(config, setting, message);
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
    const char *message = NULL;
    enum pawl_error error = PAWL_OK;
    for (const struct spec *at = plan->specs; at <= spec && error == PAWL_OK; at++)
        if (at == spec || (spec->role == ROLE_HOOKS && at->role == ROLE_GATEWAY))
            error = program_ask(plan, at, &arena, &message, why);
    if (message != NULL)
        error = diag_fail(why, PAWL_E_INVALID, "%s", message);
    arena_done(&arena);
    return error == PAWL_OK;
}
