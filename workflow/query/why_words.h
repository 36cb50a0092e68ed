/* Appends the parts of a sentence for why_tell.c. */
#ifndef PAWL_WORKFLOW_QUERY_WHY_WORDS_H
#define PAWL_WORKFLOW_QUERY_WHY_WORDS_H

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/utf8.h"
#include "proto/reasons/reasons.h"
#include "workflow/query/why.h"

struct teller {
    const struct why *why;
    const struct workers_seen *workers;
    uint64_t now_us;
    struct arena *arena;
    struct buffer *says;    /* the sentence */
    enum reason_id because; /* the same for programs */
    struct bytes values;    /* of that reason */
};

/* Gives programs a fact that the sentence states, unless the wait has a field for it. */
static inline void note(struct teller *teller, struct reason_value value)
{
    const struct reason reason = {.values = teller->values};
    teller->values = reason_add(teller->arena, reason, &value, 1).values;
}

static inline void say(struct teller *teller, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static inline void say(struct teller *teller, const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    const size_t written = size < 0 ? 0 : (size_t)size;
    const struct bytes whole = bytes_of(text, written < sizeof text ? written : sizeof text - 1);
    const struct bytes cut = utf8_cut(whole, sizeof text - 5);
    buffer_append(teller->says, cut.data, cut.size);
}

static inline void say_bytes(struct teller *teller, struct bytes text)
{
    buffer_append(teller->says, text.data, text.size);
}

/* "'payment.charge'" */
static inline void say_type(struct teller *teller, const struct wait *wait)
{
    say(teller, "'%.*s'", (int)wait->type.size, (const char *)wait->type.data);
}

static inline void say_time(struct teller *teller, uint64_t us)
{
    static const struct {
        uint64_t seconds;
        const char *name;
    } units[] = {{86400, "days"}, {3600, "hours"}, {60, "minutes"}};
    const uint64_t seconds = (us + 999999) / 1000000;
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++)
        if (seconds >= 2 * units[i].seconds) {
            const uint64_t rounded = (seconds + units[i].seconds / 2) / units[i].seconds;
            say(teller, "%llu %s", (unsigned long long)rounded, units[i].name);
            return;
        }
    say(teller, "%llu s", (unsigned long long)seconds);
}

static inline uint64_t since(const struct teller *teller, uint64_t at_us)
{
    return teller->now_us > at_us ? teller->now_us - at_us : 0;
}

static inline uint64_t until(const struct teller *teller, uint64_t at_us)
{
    return at_us > teller->now_us ? at_us - teller->now_us : 0;
}

static inline void say_worker(struct teller *teller, const struct worker_seen *worker)
{
    const char *name = worker_name(worker, teller->arena);
    say(teller, "%s", name != NULL ? name : "a worker");
}

static inline void say_incident(struct teller *teller, const struct wait *wait)
{
    say(teller, "an operator must resolve incident %u: ", wait->incident);
    say_bytes(teller, wait->detail);
}

#endif
