#include "node/http/answer.h"

#include <stdarg.h>
#include <stdio.h>

enum { OK = 200, NOT_FOUND = 404, NOT_ALLOWED = 405, UNAVAILABLE = 503 };

#define TEXT "text/plain; charset=utf-8"

static void print(struct buffer *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void print(struct buffer *out, const char *format, ...)
{
    char text[REPORT_PROBLEM_BYTES + 128];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_append(out, text, size < (int)sizeof text ? (size_t)size : sizeof text - 1);
}

static struct http_answer say(unsigned status, const char *text)
{
    struct http_answer answer = {.status = status, .type = TEXT};
    print(&answer.text, "%s\n", text);
    return answer;
}

static bool is_excluded(const struct http_request *request, const char *name)
{
    for (size_t i = 0; i < request->excluded_count; i++)
        if (strcmp(request->excluded[i], name) == 0)
            return true;
    return false;
}

/* The loop itself, which every probe looks at, and what it says. Liveness is the loop alone: a node
 * that lacks a leader is not mended by a restart. */
static size_t checks_of(bool is_readiness, const struct report *report, struct report_check *out)
{
    size_t count = 1;
    out[0] = (struct report_check){.name = "loop"};
    if (report == NULL)
        snprintf(out[0].problem, sizeof out[0].problem,
                 "the event loop has been stalled for a second");
    for (size_t i = 0; is_readiness && report != NULL && i < report->check_count; i++)
        out[count++] = report->checks[i];
    return count;
}

/* One line; false: it keeps the probe from passing. */
static bool tell(const struct http_request *request, const struct report_check *check,
                 struct buffer *out)
{
    const bool is_sound = check->problem[0] == '\0';
    if (is_excluded(request, check->name)) {
        print(out, "[+]%s excluded: ok\n", check->name);
        return true;
    }
    if (is_sound)
        print(out, "[+]%s ok\n", check->name);
    else
        print(out, "[-]%s failed: %s\n", check->name, check->problem);
    return is_sound;
}

/* only: the one check that is asked for; "": all. */
static struct http_answer probe(const struct http_request *request, const char *name,
                                const char *only, const struct report *report)
{
    struct report_check checks[REPORT_CHECKS_MAX + 1];
    const size_t count = checks_of(strcmp(name, "readyz") == 0, report, checks);
    struct http_answer answer = {.status = OK, .type = TEXT};
    size_t told = 0;
    bool has_unknown = request->included != NULL && report != NULL;
    for (size_t i = 0; i < count; i++) {
        const bool is_included =
            request->included != NULL && strcmp(request->included, checks[i].name) == 0;
        has_unknown = has_unknown && !is_included;
        if (checks[i].is_optional && !is_included && only[0] == '\0')
            continue;
        /* without the loop nothing is known of the others */
        if (only[0] != '\0' && report != NULL && strcmp(only, checks[i].name) != 0)
            continue;
        told++;
        if (!tell(request, &checks[i], &answer.text))
            answer.status = UNAVAILABLE;
    }
    if (told == 0 || has_unknown) {
        buffer_done(&answer.text);
        return say(NOT_FOUND, "unknown check; use ?verbose to list the current checks");
    }
    if (answer.status == OK && !request->is_verbose) {
        buffer_done(&answer.text);
        return say(OK, "ok");
    }
    print(&answer.text, "%s check %s\n", name, answer.status == OK ? "passed" : "failed");
    return answer;
}

static struct http_answer metrics(const struct report *report)
{
    struct http_answer answer = {.status = OK, .type = "text/plain; version=0.0.4; charset=utf-8"};
    if (report == NULL)
        return say(UNAVAILABLE, "the event loop has been stalled for a second");
    buffer_append(&answer.text, report->metrics.data, report->metrics.size);
    return answer;
}

/* What follows after "/name", or "/name/": else NULL. */
static const char *rest_of(const char *path, const char *name)
{
    const size_t size = strlen(name);
    if (path[0] != '/' || strncmp(path + 1, name, size) != 0)
        return NULL;
    path += 1 + size;
    if (path[0] == '\0')
        return path;
    return path[0] == '/' ? path + 1 : NULL;
}

struct http_answer http_answer(const struct http_request *request, const struct report *report)
{
    static const char *const probes[] = {"livez", "readyz"};
    if (!request->is_read)
        return say(NOT_ALLOWED, "method not allowed; use GET or HEAD");
    if (strcmp(request->path, "/metrics") == 0)
        return metrics(report);
    for (size_t i = 0; i < sizeof probes / sizeof probes[0]; i++) {
        const char *only = rest_of(request->path, probes[i]);
        if (only != NULL)
            return probe(request, probes[i], only, report);
    }
    return say(NOT_FOUND, "not found; the endpoints are /livez, /readyz and /metrics");
}
