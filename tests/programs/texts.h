/* Values and files from texts, in an arena that TEST frees after each case. */
#ifndef PAWL_TESTS_PROGRAMS_TEXTS_H
#define PAWL_TESTS_PROGRAMS_TEXTS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#include "programs/common/resources/document.h"
#include "proto/text/json.h"

#define TEST(name) cmocka_unit_test_teardown(name, texts_free)
#define FOR_EACH(at, array)                                                                        \
    for (__typeof__ (&(array)[0])(at) = (array); (at) < (array) + sizeof(array) / sizeof *(array); \
         (at)++)

static struct arena texts;

static inline int texts_free(void **state)
{
    (void)state;
    arena_done(&texts);
    return 0;
}

static inline __attribute__((format(printf, 1, 2))) const char *formatted(const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    const int size = vasprintf(&text, format, arguments);
    va_end(arguments);
    assert_true(size >= 0);
    const char *kept = arena_string(&texts, bytes_string(text));
    free(text);
    return kept;
}

static inline const char *repeated(const char *text, size_t count)
{
    char *all = arena_alloc(&texts, strlen(text) * count + 1);
    for (char *end = all; count > 0; count--)
        end = stpcpy(end, text);
    return all;
}

/* Returns the path of a file in memory, which lasts until the process exits. */
static inline const char *file_of(const char *text)
{
    const int fd = memfd_create("text", 0);
    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
    return formatted("/proc/self/fd/%d", fd);
}

static inline struct document *document_of(const char *yaml)
{
    struct document *document = ARENA_NEW(&texts, struct document);
    struct pawl_diag *diag = ARENA_NEW(&texts, struct pawl_diag);
    if (document_read(file_of(yaml), &texts, document, diag) != PAWL_OK)
        fail_msg("%s: %s", yaml, diag->text);
    return document;
}

static inline const char *json_of(struct bytes value)
{
    struct buffer json = {0};
    json_write(value, JSON_COMPACT, &json);
    const char *kept = arena_string(&texts, buffer_bytes(&json));
    buffer_done(&json);
    return kept;
}

/* Asserts that `input` was accepted if `part` is NULL, and otherwise rejected with that message. */
static inline void assert_verdict(const char *input, bool is_accepted, const char *message,
                                  const char *part)
{
    if (is_accepted ? part != NULL : part == NULL || strstr(message, part) == NULL)
        fail_msg("%.300s: expected %s, got %s", input, part != NULL ? part : "success",
                 is_accepted ? "success" : message);
}

#endif
