#include "tests/transcripts/script.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>

#include "proto/base/arena.h"

enum { MACROS_MAX = 80, CALL_ARGUMENTS_MAX = 24 };

struct script {
    struct arena arena;
    variant_run run;
    const char *names[MACROS_MAX], *bodies[MACROS_MAX];
    size_t macro_count;
    size_t variant_count; /* of the current case */
    const char *last_result;
    FILE *out;
};

struct macro_call {
    const char *before, *after, *arguments[CALL_ARGUMENTS_MAX];
    size_t count;
};

static char *copy(struct script *script, const char *begin, const char *end)
{
    return arena_string(&script->arena, bytes_of(begin, (size_t)(end - begin)));
}

static char *join(struct script *script, const char *first, const char *second, const char *third)
{
    const size_t size = strlen(first) + strlen(second) + strlen(third) + 1;
    char *text = arena_alloc(&script->arena, size);
    snprintf(text, size, "%s%s%s", first, second, third);
    return text;
}

static bool call_find(struct script *script, const char *text, const char *name,
                      struct macro_call *call)
{
    const size_t size = strlen(name);
    const char *at = strstr(text, name);
    while (at != NULL &&
           ((at > text && isalnum((unsigned char)at[-1])) || isalnum((unsigned char)at[size])))
        at = strstr(at + 1, name);
    if (at == NULL)
        return false;

    *call = (struct macro_call){.before = copy(script, text, at), .after = at + size};
    if (at[size] != '(')
        return true;

    at = ++call->after;
    for (int depth = 1; depth > 0; at++) {
        assert(*at != '\0' && call->count < CALL_ARGUMENTS_MAX);
        depth += (*at == '(') - (*at == ')');
        if (depth == 0 || (depth == 1 && *at == ';')) {
            call->arguments[call->count++] = copy(script, call->after + (*call->after == ' '), at);
            call->after = at + 1;
        }
    }
    return true;
}

static const char *body_fill(struct script *script, const char *body, const struct macro_call *call)
{
    const char *text = call->before;
    for (const char *mark; (mark = strchr(body, '%')) != NULL; body = mark + 2) {
        const size_t index = (size_t)(mark[1] - '1');
        text = join(script, text, copy(script, body, mark),
                    index < call->count ? call->arguments[index] : "");
    }
    return join(script, text, body, call->after);
}

static void variant_play(struct script *script, const char *text)
{
    struct macro_call call;
    for (size_t i = script->macro_count; i-- > 0;) /* a macro can use the earlier ones */
        while (call_find(script, text, script->names[i], &call))
            text = body_fill(script, script->bodies[i], &call);

    const char *rest = text + strcspn(text, " "), *verb = copy(script, text, rest);
    char *fields[CASE_FIELDS_MAX];
    for (size_t i = 0; i < CASE_FIELDS_MAX; i++) {
        const char *end = strstr(rest, " => ");
        fields[i] = copy(script, rest, end != NULL ? end : rest + strlen(rest));
        fields[i] += fields[i][0] == ' ';
        rest = end != NULL ? end + strlen(" => ") : rest + strlen(rest);
    }

    assert(*rest == 0);

    char *result = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&result, &size);
    assert(out != NULL);
    script->run(verb, fields, out);
    (void)fclose(out);

    const char *shown = size > 0 ? result : "nothing";
    if (++script->variant_count == 1)
        fprintf(script->out, "= %s\n", shown);
    else if (strcmp(script->last_result, result) != 0)
        fprintf(script->out, "=%zu %s\n", script->variant_count, shown);
    script->last_result = copy(script, result, result + size);
    free(result);
}

static void variants_play(struct script *script, const char *text)
{
    struct macro_call call;
    const bool is_choice = call_find(script, text, "EACH", &call);
    if (!is_choice && !call_find(script, text, "ANY", &call)) {
        variant_play(script, text);
        return;
    }

    for (size_t first = 0; first < call.count; first++) {
        const char *list = call.arguments[first];
        for (size_t i = 1; !is_choice && i < call.count; i++)
            list = join(script, list, ", ", call.arguments[(first + i) % call.count]);
        variants_play(script, join(script, call.before, list, call.after));
    }
}

void script_play(const char *text, variant_run run, FILE *out)
{
    struct script script = {.run = run, .out = out, .arena = {.limit = 256 << 20}};
    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        char *line = copy(&script, text, end);
        if (line[0] == '=')
            continue;
        fprintf(out, "%s\n", line);

        if (strncmp(line, "let ", 4) == 0) {
            assert(script.macro_count < MACROS_MAX);
            line += 4;
            script.names[script.macro_count] = strsep(&line, " ");
            script.bodies[script.macro_count++] = line;
        } else if (line[0] != '\0' && line[0] != '#') {
            script.variant_count = 0;
            variants_play(&script, line);
        }
    }
    arena_done(&script.arena);
}
