#include "node/settings.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "proto/base/limits.h"
#include "proto/base/suggestion.h"
#include "proto/base/utf8.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"
#include "runtime/mistake.h"
#include "runtime/variables.h"
#include "workflow/time/duration.h"

enum { FILE_BYTES_MAX = 64 << 10, HELP_COLUMN = 22 };
#define DURATION_FORM   "a duration in whole milliseconds, such as 300ms or 10s"
#define VERSION_FORM    "a cluster version that this release can hold: 16 (0.8.0) or 17 (0.9.0)"
#define VERSION_CHOICES "16|17"
static_assert(OLDEST_LEVEL == 16 && RELEASE_LEVEL == 17, "update both texts");

#define NAME_FORM "a name of at most 128 bytes"
_Static_assert(NAME_BYTES_MAX == 128, "change the text too");

/* Durations are members of the options' `timing`. */
#define OFFSET_TEXT(member)     offsetof(struct daemon_options, member)
#define OFFSET_ADDRESS(member)  OFFSET_TEXT(member)
#define OFFSET_REACHED(member)  OFFSET_TEXT(member)
#define OFFSET_CHOICE(member)   OFFSET_TEXT(member)
#define OFFSET_VERSION(member)  OFFSET_TEXT(member)
#define OFFSET_FLAG(member)     OFFSET_TEXT(member)
#define OFFSET_DURATION(member) OFFSET_TEXT(timing.member)
#define SETTING(name, kind, member, argument, preset, help)                                        \
    {name, SETTING_##kind, OFFSET_##kind(member), argument, preset, help},
const struct setting setting_table[SETTING_COUNT] = {
#include "node/settings.def"
};
#undef SETTING

/* ---- one setting ---- */

static const char **text_of(struct daemon_options *options, const struct setting *setting)
{
    return (const char **)(void *)((char *)options + setting->offset);
}

static bool *flag_of(struct daemon_options *options, const struct setting *setting)
{
    return (bool *)(void *)((char *)options + setting->offset);
}

static uint32_t *duration_of(struct daemon_options *options, const struct setting *setting)
{
    return (uint32_t *)(void *)((char *)options + setting->offset);
}

/* Returns false unless `text` is a whole number of milliseconds that fits. */
static bool parse_duration_ms(const char *text, uint32_t *ms_out)
{
    int64_t us = 0;
    if (duration_parse(bytes_string(text), &us) != NULL || us < 0 || us % 1000 != 0 ||
        us / 1000 > UINT32_MAX)
        return false;
    *ms_out = (uint32_t)(us / 1000);
    return true;
}

/* "host:port"; the host may be a name, or an address of either kind. */
static bool is_address(struct bytes text)
{
    const uint8_t *colon = text.size > 0 ? memrchr(text.data, ':', text.size) : NULL;
    uint32_t port = 0;
    if (colon == NULL || colon == text.data || colon + 1 == text.data + text.size)
        return false;
    for (const uint8_t *digit = colon + 1; digit < text.data + text.size; digit++) {
        if (*digit < '0' || *digit > '9')
            return false;
        port = port * 10 + (uint32_t)(*digit - '0');
        if (port > UINT16_MAX)
            return false;
    }
    return true;
}

/* It stands for all addresses of a machine: one can listen there, and nobody can dial it from
 * another machine. */
static bool is_any_address(const char *address)
{
    static const char *const any[] = {"0.0.0.0:", "[::]:", ":::", "*:"};
    for (size_t i = 0; i < sizeof any / sizeof any[0]; i++)
        if (strncmp(address, any[i], strlen(any[i])) == 0)
            return true;
    return false;
}

static bool is_choice(const char *choices, const char *value)
{
    for (size_t size; *choices != '\0'; choices += size + (choices[size] == '|')) {
        size = strcspn(choices, "|");
        if (bytes_equal(bytes_of(choices, size), bytes_string(value)))
            return true;
    }
    return false;
}

/* What the value is not; NULL: it is sound. An empty text is as if nothing was said. */
static const char *problem_of(const struct setting *setting, const char *value)
{
    const struct bytes text = bytes_string(value);
    if (setting->offset == OFFSET_TEXT(name) && text.size > NAME_BYTES_MAX)
        return NAME_FORM;
    if (setting->kind == SETTING_TEXT || setting->kind == SETTING_FLAG || text.size == 0)
        return NULL;
    if (setting->kind == SETTING_CHOICE)
        return is_choice(setting->argument, value) ? NULL : setting->argument;
    if (setting->kind == SETTING_VERSION)
        return is_choice(VERSION_CHOICES, value) ? NULL : VERSION_FORM;
    uint32_t ms;
    if (setting->kind == SETTING_DURATION)
        return parse_duration_ms(value, &ms) ? NULL : DURATION_FORM;
    if (!is_address(text))
        return "an address like 127.0.0.1:4770";
    if (setting->kind == SETTING_REACHED && is_any_address(value))
        return "an address that other machines can connect to; use listen-peer or listen-client "
               "for a wildcard address";
    return NULL;
}

static void put(struct settings *settings, size_t number, const char *value, int line)
{
    const struct setting *setting = &setting_table[number];
    settings->lines[number] = line;
    if (setting->kind == SETTING_FLAG) {
        *flag_of(&settings->options, setting) = value != NULL;
        return;
    }
    const char *text = value[0] != '\0' ? value : setting->preset;
    if (setting->kind == SETTING_DURATION)
        (void)parse_duration_ms(text, duration_of(&settings->options, setting));
    else
        *text_of(&settings->options, setting) = text;
}

void settings_begin(struct settings *settings)
{
    *settings = (struct settings){0};
    for (size_t i = 0; i < SETTING_COUNT; i++)
        if (setting_table[i].kind != SETTING_FLAG)
            put(settings, i, "", SETTING_PRESET);
}

enum pawl_error settings_option(struct settings *settings, size_t number, const char *value,
                                struct pawl_diag *diag)
{
    const struct setting *setting = &setting_table[number];
    const char *problem = problem_of(setting, value);
    if (problem != NULL)
        return mistake_in_option(setting->name,
                                 diag_fail(diag, PAWL_E_INVALID, "--%s: \"%s\" is not %s",
                                           setting->name, value, problem));
    put(settings, number, value != NULL ? value : "", SETTING_OPTION);
    return PAWL_OK;
}

/* ---- the environment ---- */

static enum pawl_error variable_take(struct settings *settings, size_t number,
                                     struct pawl_diag *diag)
{
    const struct setting *setting = &setting_table[number];
    char name[VARIABLE_NAME_BYTES];
    bool is_on = true;
    const char *value = variable_get("PAWLD", setting->name, name);
    if (value == NULL || settings->lines[number] == SETTING_OPTION)
        return PAWL_OK;
    if (setting->kind == SETTING_FLAG)
        TRY(variable_flag(name, value, &is_on, diag));
    const char *problem = problem_of(setting, value);
    if (problem != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "%s: \"%s\" is not %s", name, value, problem);
    put(settings, number, is_on ? value : NULL, SETTING_VARIABLE);
    return PAWL_OK;
}

enum pawl_error settings_environment(struct settings *settings, struct pawl_diag *diag)
{
    TRY(variable_take(settings, SETTING_NUMBER_OF_log_format, diag)); /* for the other errors */
    for (size_t i = 0; i < SETTING_COUNT; i++)
        TRY(variable_take(settings, i, diag));
    return PAWL_OK;
}

void settings_warn_unknown(void)
{
    const char *names[SETTING_COUNT + 2] = {"config"};
    for (size_t i = 0; i < SETTING_COUNT; i++)
        names[i + 1] = setting_table[i].name;
    variables_warn_unknown("PAWLD", names);
}

/* ---- the file ---- */

struct reading {
    struct settings *settings;
    struct bytes document;
    struct yaml_places places;
    struct pawl_diag *diag;
};

static const struct yaml_place *place_of(const struct reading *reading, struct bytes node)
{
    return yaml_place_at(&reading->places, (size_t)(node.data - reading->document.data));
}

static enum pawl_error refuse(const struct reading *reading, struct bytes node, const char *format,
                              ...) __attribute__((format(printf, 3, 4)));

static enum pawl_error refuse(const struct reading *reading, struct bytes node, const char *format,
                              ...)
{
    const struct yaml_place *place = place_of(reading, node);
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (reading->diag != NULL && place != NULL) {
        reading->diag->line = (int)place->line;
        reading->diag->column = (int)place->column;
    }
    return diag_fail(reading->diag, PAWL_E_INVALID, "%s", text);
}

static enum pawl_error find(const struct reading *reading, struct bytes key_node, struct bytes key,
                            size_t *number_out)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const struct bytes name = bytes_string(setting_table[i].name);
        if (bytes_equal(name, key)) {
            *number_out = i;
            return PAWL_OK;
        }
        suggestion_offer(&suggestion, key, name);
    }
    key = utf8_cut(key, 120);
    return refuse(reading, key_node, "unknown key '%.*s'%s", (int)key.size, (const char *)key.data,
                  suggestion.text);
}

static enum pawl_error take_flag(const struct reading *reading, size_t number, struct bytes value)
{
    bool is_on;
    if (!value_boolean(value, &is_on))
        return refuse(reading, value, "%s must be true or false", setting_table[number].name);
    put(reading->settings, number, is_on ? "" : NULL, (int)place_of(reading, value)->line);
    return PAWL_OK;
}

static enum pawl_error take_text(const struct reading *reading, size_t number, struct bytes value)
{
    const struct setting *setting = &setting_table[number];
    struct bytes text;
    char digits[24];
    if (setting->kind == SETTING_DURATION && !value_string(value, &text))
        return refuse(reading, value, "%s is not " DURATION_FORM, setting->name);
    if (setting->kind == SETTING_VERSION && !value_string(value, &text)) {
        int64_t version;
        if (!value_integer(value, &version))
            return refuse(reading, value, "%s is not " VERSION_FORM, setting->name);
        snprintf(digits, sizeof digits, "%lld", (long long)version);
        text = bytes_string(digits);
    } else if (!value_string(value, &text)) {
        return refuse(reading, value, "%s must be a string; put it in quotes", setting->name);
    }
    if (text.size > 0 && memchr(text.data, '\0', text.size) != NULL)
        return refuse(reading, value, "%s contains a zero byte", setting->name);
    const char *copy = arena_string(&reading->settings->arena, text);
    if (copy == NULL)
        return PAWL_E_NO_MEMORY;
    const char *problem = problem_of(setting, copy);
    if (problem != NULL)
        return refuse(reading, value, "%s is not %s", setting->name, problem);
    put(reading->settings, number, copy, (int)place_of(reading, value)->line);
    return PAWL_OK;
}

static enum pawl_error take_pair(const struct reading *reading, struct value_cursor *cursor)
{
    struct bytes key_node, key, value;
    size_t number = 0;
    TRY(value_take(cursor, &key_node));
    TRY(value_take(cursor, &value));
    (void)value_string(key_node, &key);
    TRY(find(reading, key_node, key, &number));
    if (reading->settings->lines[number] < SETTING_PRESET)
        return PAWL_OK;
    return setting_table[number].kind == SETTING_FLAG ? take_flag(reading, number, value)
                                                      : take_text(reading, number, value);
}

static enum pawl_error take_document(const struct reading *reading)
{
    struct value_cursor cursor = value_cursor_of(reading->document);
    struct value_head head;
    TRY(value_next(&cursor, &head));
    if (head.kind == VALUE_NULL) /* nothing but comments */
        return PAWL_OK;
    if (head.kind != VALUE_MAP)
        return refuse(reading, reading->document, "expected lines like \"name: n1\"");
    for (uint32_t i = 0; i < head.count; i++)
        TRY(take_pair(reading, &cursor));
    return PAWL_OK;
}

static enum pawl_error read_file(const char *path, struct buffer *text, struct pawl_diag *diag)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t size = fd < 0 ? -1 : 1;
    while (size > 0 && text->size <= FILE_BYTES_MAX) {
        char chunk[4096];
        size = read(fd, chunk, sizeof chunk);
        buffer_append(text, chunk, size > 0 ? (size_t)size : 0);
    }
    const int failure = errno;
    if (fd >= 0)
        close(fd);
    if (size < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", path, strerror(failure));
    if (text->size > FILE_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "%s is larger than %d bytes", path, FILE_BYTES_MAX);
    return text->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error read_text(struct settings *settings, struct bytes text,
                                 struct pawl_diag *diag)
{
    struct reading reading = {.settings = settings, .diag = diag};
    struct arena arena = {0};
    struct buffer document = {0};
    enum pawl_error error = yaml_read(text, NULL, &arena, &document, &reading.places, diag);
    reading.document = buffer_bytes(&document);
    if (error == PAWL_OK)
        error = take_document(&reading);
    buffer_done(&document);
    arena_done(&arena);
    return error;
}

enum pawl_error settings_read(struct settings *settings, const char *path, struct pawl_diag *diag)
{
    struct buffer text = {0};
    struct pawl_diag found = {0};
    enum pawl_error error = read_file(path, &text, diag);
    if (error == PAWL_OK) {
        error = read_text(settings, buffer_bytes(&text), &found);
        if (error != PAWL_OK)
            error = found.line > 0 ? diag_fail(diag, error, "%s:%d:%d: %s", path, found.line,
                                               found.column, found.text)
                                   : diag_fail(diag, error, "%s: %s", path, found.text);
    }
    settings->file = path;
    buffer_done(&text);
    return error;
}

/* ---- for people ---- */

static void write_text(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static void pack_duration(struct buffer *out, uint32_t ms)
{
    char text[16];
    snprintf(text, sizeof text, "%ums", ms);
    pack_text(out, text);
}

/* As JSON writes it, which YAML reads. */
static void write_value(const struct settings *settings, const struct setting *setting,
                        struct buffer *out)
{
    struct daemon_options options = settings->options;
    struct buffer value = {0};
    if (setting->kind == SETTING_FLAG)
        pack_bool(&value, *flag_of(&options, setting));
    else if (setting->kind == SETTING_DURATION)
        pack_duration(&value, *duration_of(&options, setting));
    else
        pack_text(&value, *text_of(&options, setting));
    json_write(buffer_bytes(&value), JSON_COMPACT, out);
    buffer_done(&value);
}

void settings_write(const struct settings *settings, struct buffer *out)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        char from[32] = "preset";
        if (settings->lines[i] == SETTING_OPTION)
            snprintf(from, sizeof from, "option");
        else if (settings->lines[i] == SETTING_VARIABLE)
            snprintf(from, sizeof from, "environment");
        else if (settings->lines[i] != SETTING_PRESET)
            snprintf(from, sizeof from, "line %d", settings->lines[i]);
        write_text(out, setting_table[i].name);
        write_text(out, ": ");
        write_value(settings, &setting_table[i], out);
        write_text(out, " # ");
        write_text(out, from);
        write_text(out, "\n");
    }
}

void settings_help(struct buffer *out)
{
    for (size_t i = 0; i < SETTING_COUNT; i++) {
        const struct setting *setting = &setting_table[i];
        const char *line = setting->help;
        char option[64];
        snprintf(option, sizeof option, "--%s %s", setting->name,
                 setting->argument != NULL ? setting->argument : "");
        if (strlen(option) >= HELP_COLUMN - 2) { /* a line of its own */
            write_text(out, "  ");
            write_text(out, option);
            write_text(out, "\n");
            option[0] = '\0';
        }
        for (const char *end = line; end != NULL; line = end + 1, option[0] = '\0') {
            char text[160];
            end = strchr(line, '\n');
            snprintf(text, sizeof text, "  %-*s%.*s", HELP_COLUMN - 2, option,
                     (int)(end != NULL ? (size_t)(end - line) : strlen(line)), line);
            write_text(out, text);
            if (end != NULL)
                write_text(out, "\n");
        }
        if (setting->preset[0] != '\0') {
            write_text(out, " (default: ");
            write_text(out, setting->preset);
            write_text(out, ")");
        }
        write_text(out, "\n");
    }
}
