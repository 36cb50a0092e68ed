#include "tests/workflow/support/author.h"

#include <stdarg.h>
#include <stdio.h>

#include "proto/base/random.h"

const char *author_commit = "commit: true";
bool author_adds_options, author_adds_replies, author_adds_defaults, author_adds_doubts;

struct author {
    struct buffer *out;
    uint64_t *random;
    uint64_t *changes; /* NULL: none */
    unsigned depth;
    unsigned catches, rounds; /* open ones */
    unsigned number;          /* of the definition */
    bool is_rich, has_batches;
    unsigned concurrent_count; /* open loops with `concurrency` */
    uint64_t place;            /* rich: what the part that is being written draws from */
};

/* Rich: each part draws for itself, so that a change stays where it is. */
static void part_begin(struct author *author, uint64_t around, unsigned part)
{
    if (author->is_rich)
        *author->random = author->place = random_mix(around + part + 1);
}

static uint64_t draw(struct author *author, uint64_t below)
{
    const unsigned changes_in_100 = author->is_rich ? 6 : 2;
    const uint64_t drawn = random_next(author->random) % below;
    if (author->changes == NULL || random_next(author->changes) % 100 >= changes_in_100)
        return drawn;
    return random_next(author->changes) % below;
}

static bool chance(struct author *author, unsigned percent)
{
    return draw(author, 100) < percent;
}

/* Draws nothing for a plain definition. */
static bool rich_chance(struct author *author, unsigned percent)
{
    return author->is_rich && chance(author, percent);
}

/* Rich: a part that runs keep something of is there in one version and not in another, often. */
static bool is_turned(struct author *author)
{
    return author->is_rich && author->changes != NULL && random_next(author->changes) % 3 == 0;
}

static void say(struct author *author, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void say(struct author *author, const char *format, ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_append(author->out, text, (size_t)size);
}

static unsigned pick(struct author *author, unsigned below)
{
    return (unsigned)draw(author, below);
}

static unsigned elements_write(struct author *author, bool are_branches);
static void list_write(struct author *author)
{
    elements_write(author, false);
}

/* Flow to any task of the list of `count` tasks, which are called t0, t1 and so on; 0: it is a
 * branch, and in no list. */
static void flow_write(struct author *author, unsigned count)
{
    static const char *const directives[] = {"continue", "exit", "end"};
    if (count == 0 || chance(author, 40))
        say(author, "%s", directives[pick(author, author->concurrent_count > 0 ? 2 : 3)]);
    else
        say(author, "t%u", pick(author, count));
}

static void expression_write(struct author *author)
{
    static const char *const expressions[] = {
        ".n",           ". | length", "$input",        "$context.c // 1",
        "$workflow.id", ".a.b?",      "[., $context]", "error(\"no\")",
        "$task.name",   "empty",      "$runtime.name", "$item",
        "$index"};
    if (author_adds_doubts && chance(author, 40)) {
        say(author, "'${ %s }'", chance(author, 50) ? "., 1" : "if .absent > 1 then 1 else . end");
        return;
    }
    say(author, "'${ %s }'", expressions[pick(author, author->rounds > 0 ? 13 : 11)]);
}

static void condition_write(struct author *author)
{
    static const char *const conditions[] = {"true",       "false",     ".n == 1",
                                             "$context.c", ". != null", "(.n // null) < 2"};
    if (author_adds_doubts && chance(author, 50)) {
        say(author, "'%s'", chance(author, 50) ? ".n < 2" : "(.n? // 1 | tostring) > 1");
        return;
    }
    say(author, "'%s'", conditions[pick(author, 6)]);
}

static void call_write(struct author *author)
{
    unsigned type = pick(author, AUTHOR_TYPES);
    if (chance(author, 10)) {
        say(author, "run: { shell: { command: ls }, await: %s }",
            chance(author, 50) ? "true" : "false");
        return;
    }
    say(author, "call: t%u, with: { n: ", type);
    expression_write(author);
    say(author, " }");
    if (!chance(author, 50)) {
        if (author_adds_defaults && type == 0)
            say(author, ", metadata: { pawl: { %s } }", author_commit);
        return;
    }
    say(author, ", metadata: { pawl: { compensate: { call: u%u, with: { o: ", type);
    expression_write(author);
    say(author, " }%s }",
        chance(author, 30) ? ", retry: { limit: { attempt: { count: 1 } } }" : "");
    if (chance(author, 30))
        say(author, ", compensateOn: [completed, unknown]");
    if (type % 2 == 0)
        say(author, ", failFast: true, priority: %u", 1 + type * 2 % 5);
    if (author_adds_defaults && type % 2 == 1)
        say(author, ", attemptTimeout: PT0.2S");
    say(author, ", atMostOnce: %s } }", chance(author, 25) ? "true" : "false");
}

static void set_write(struct author *author)
{
    say(author, "set: { n: %u, x: ", pick(author, 4));
    expression_write(author);
    say(author, " }");
}

static void switch_write(struct author *author, unsigned count)
{
    say(author, "switch: [ { one: { when: ");
    condition_write(author);
    say(author, ", then: ");
    flow_write(author, count);
    say(author, " } }, { other: { then: ");
    flow_write(author, count);
    say(author, " } } ]");
}

static void retry_write(struct author *author)
{
    static const char *const backoffs[] = {"constant", "linear", "exponential"};
    say(author,
        "retry: { delay: { milliseconds: %u }, backoff: { %s: {} }, limit: { attempt: { "
        "count: %u",
        10 * pick(author, 20), backoffs[pick(author, 3)], pick(author, 4));
    if (chance(author, 20))
        say(author, ", duration: PT0.5S");
    say(author, " } }, jitter: { from: PT0S, to: PT0.05S } }, ");
}

static void try_write(struct author *author, unsigned count)
{
    say(author, "try: ");
    list_write(author);
    say(author, ", catch: { ");
    if (chance(author, 30))
        say(author, "errors: { with: { status: %u } }, ", 400 + 100 * pick(author, 2));
    if (chance(author, 60))
        retry_write(author);
    if (chance(author, 20)) {
        say(author, "exceptWhen: ");
        condition_write(author);
        say(author, ", ");
    }
    if (chance(author, 20)) {
        say(author, "then: ");
        flow_write(author, count);
        say(author, ", ");
    }
    if (chance(author, 70) != is_turned(author)) {
        author->catches++;
        say(author, "do: ");
        list_write(author);
        author->catches--;
    } else {
        say(author, "as: problem");
    }
    say(author, " }");
    if (chance(author, 20))
        say(author, ", metadata: { pawl: { onFault: pause } }");
}

static void for_write(struct author *author)
{
    static const char *const arrays[] = {"'[1, 2, 3]'", "'[.n, .n]'", "'[{ n: 1 }]'", "'.x'"};
    say(author, "for: { in: %s }, ", arrays[pick(author, 4)]);
    if (chance(author, 20)) {
        say(author, "while: ");
        condition_write(author);
        say(author, ", ");
    }
    say(author, "do: ");
    author->rounds++;
    list_write(author);
    author->rounds--;
}

static void batch_write(struct author *author)
{
    static const char *const arrays[] = {"[1, 2, 3, 4]", "[.n, .n]", "[]", ".x // [1, 2, 3]"};
    static const char *const results[] = {".", "$error, $index", "empty", "$context, .n"};
    const unsigned concurrency = pick(author, 4); /* 0: it is sequential */
    say(author, "for: { in: '%s' }, metadata: { pawl: { ", arrays[pick(author, 4)]);
    if (concurrency > 0)
        say(author, "concurrency: %u, ", is_turned(author) ? concurrency % 3 + 1 : concurrency);
    const unsigned tolerated = pick(author, 4);
    say(author, "tolerate: %u, ", tolerated);
    if (tolerated % 2 == 1 || author->number % 3 == 1) /* the second condition can fail */
        say(author, "until: '%s', ", tolerated < 3 ? "length >= 2" : ".[-1].n == 1");
    say(author, "collect: '%s' } }, ", results[pick(author, 4)]);
    if (concurrency == 0 && chance(author, 20))
        say(author, "while: '.n != 2', ");
    say(author, "do: ");
    author->rounds++;
    author->concurrent_count += concurrency > 0;
    list_write(author);
    author->concurrent_count -= concurrency > 0;
    author->rounds--;
}

bool author_shares_contexts;

static void fork_write(struct author *author)
{
    const bool competes = chance(author, 30);
    say(author, "fork: { compete: %s, branches: ", competes ? "true" : "false");
    const unsigned count = elements_write(author, true);
    say(author, " }");
    if (author_shares_contexts && chance(author, 70))
        say(author, ", metadata: { pawl: { context: shared%s } }",
            competes && count % 2 == 0 ? ", background: [ t0 ]" : "");
    else if (!author_adds_doubts)
        say(author, ", metadata: { lint: { accept: { racing-export: a, kept-member: b } } }");
}

/* Whoever listens for it hears of it while it is kept, and that is not long. */
static void emit_write(struct author *author)
{
    say(author, "emit: { event: { with: { type: e%u, data: { n: ", pick(author, AUTHOR_EVENTS));
    expression_write(author);
    say(author, " } } } }, metadata: { pawl: { keep: PT%uS } }", 1 + pick(author, 3));
}

static void filter_write(struct author *author)
{
    static const char *const correlations[] = {
        "", ", correlate: { n: { from: .data.n } }",
        ", correlate: { n: { from: .data.n, expect: '${ .n }' } }"};
    say(author, "{ with: { type: e%u%s }%s }", pick(author, AUTHOR_EVENTS),
        chance(author, 20) ? ", data: '${ .n != 1 }'" : "", correlations[pick(author, 3)]);
}

static void foreach_write(struct author *author)
{
    say(author, ", foreach: { ");
    if (rich_chance(author, 40))
        say(author, "output: { as: 'error(\"no\")' }, ");
    if (rich_chance(author, 50)) {
        say(author, "at: index }");
        return;
    }
    say(author, "do: ");
    author->rounds++;
    list_write(author);
    author->rounds--;
    say(author, " }");
}

static void subscription_write(struct author *author)
{
    static const char *const ends[] = {"amount: 2", "amount: 3, for: PT0.4S", "until: '${ false }'",
                                       "while: '${ .[0].n.x == null }'"};
    say(author,
        "call: asyncapi, with: { document: { endpoint: 'https://example.com' }, operation: o%u, "
        "subscription: { consume: { %s }",
        pick(author, 2), ends[pick(author, 4)]);
    if (chance(author, 60) != is_turned(author))
        foreach_write(author);
    say(author, " } }");
}

static void listen_write(struct author *author)
{
    static const char *const strategies[] = {"any", "all"};
    const unsigned strategy = pick(author, 3);
    say(author, "listen: { to: { %s: ", strategy == 2 ? "one" : strategies[strategy]);
    say(author, strategy == 2 ? "" : "[ ");
    for (unsigned count = strategy == 2 ? 1 : 1 + pick(author, 3); count > 0; count--) {
        filter_write(author);
        say(author, count > 1 ? ", " : "");
    }
    say(author, strategy == 2 ? "" : " ]");
    if (strategy == 0 && chance(author, 50))
        say(author, ", until: 'length > %u'", pick(author, 3));
    say(author, " }, read: %s }", chance(author, 50) ? "data" : "envelope");
    if (chance(author, 40) != is_turned(author))
        foreach_write(author);
}

/* One that stands behind this one, so that they end. */
static void child_write(struct author *author)
{
    say(author, "run: { await: %s, workflow: { namespace: test, name: d%u, version: %s } }",
        chance(author, 80) ? "true" : "false", author->number + 1 + pick(author, 2),
        chance(author, 50) ? "latest" : "'1.0.0'");
}

static void gather_write(struct author *author)
{
    static const char *const limits[] = {"count: 2", "quiet: PT0.2S", "max: PT0.3S",
                                         "quiet: PT0.2S, max: PT0.3S, count: 3",
                                         "quiet: '${ { milliseconds: (.n * 100) } }'"};
    say(author, "listen: { to: { any: [ %s",
        chance(author, 70) ? "{ with: { type: 'e.+' } }, " : "");
    filter_write(author);
    say(author, " ] } }, metadata: { pawl: { gather: { %s } } }", limits[pick(author, 5)]);
}

static void option_write(struct author *author)
{
    const unsigned kind = pick(author, 5);
    if (kind < 3 && author->concurrent_count == 0)
        gather_write(author);
    else if (kind % 2 == 1)
        say(author,
            "wait: '${ now + %u | localtime(\"Europe/Berlin\") | mktime(\"Europe/Berlin\") | "
            "todate }'",
            pick(author, 2));
    else
        say(author, "call: pawl.attributes, with: { a%u: '${ .n }', b: %s }", pick(author, 2),
            chance(author, 50) ? "null" : "'${ now }'");
}

static void request_write(struct author *author)
{
    const unsigned kind = pick(author, 4);
    if (kind < 3)
        say(author, "listen: { to: { one: { with: { type: 'e.+' } } } }");
    if (kind == 1 || kind == 2)
        say(author, ", foreach: { do: [ { t0: { call: pawl.reply } } ] }");
    if (kind < 3)
        return;
    say(author, "call: pawl.reply, with: { n: ");
    expression_write(author);
    say(author, " }");
}

static void kind_write(struct author *author, unsigned count)
{
    unsigned kind = pick(author, author->depth >= 4 ? 12 : 20);
    const bool may_listen = author->concurrent_count == 0;
    if (author_adds_replies && may_listen && chance(author, 40))
        request_write(author);
    else if (author_adds_options && chance(author, 30))
        option_write(author);
    else if (author->has_batches && author->depth < 4 && chance(author, 40 / author->depth))
        batch_write(author);
    else if (author->depth < 4 && rich_chance(author, 25))
        (chance(author, 60) && may_listen ? listen_write : subscription_write)(author);
    else if (kind == 0 && chance(author, 40))
        child_write(author);
    else if (kind == 5)
        emit_write(author);
    else if (kind == 18 && may_listen)
        listen_write(author);
    else if (kind < 6)
        call_write(author);
    else if (kind < 8)
        set_write(author);
    else if (kind == 8)
        switch_write(author, count);
    else if (kind == 9)
        say(author, "wait: { milliseconds: %u }", pick(author, 300));
    else if (kind == 10)
        say(author,
            "raise: { error: { type: timeout, status: %u, detail: ", 400 + 100 * pick(author, 2)),
            expression_write(author), say(author, " } }");
    else if (kind == 11)
        say(author, "call: pawl.compensate");
    else if (kind < 16)
        try_write(author, count);
    else if (kind == 16)
        fork_write(author);
    else if (kind == 17)
        say(author, "do: "), list_write(author);
    else
        for_write(author);
}

static void common_write(struct author *author, unsigned count)
{
    if (chance(author, 10)) {
        say(author, ", if: ");
        condition_write(author);
    }
    if (chance(author, 10)) {
        say(author, ", input: { from: '%s'%s }", chance(author, 50) ? "{ n: .n, was: . }" : ".n",
            chance(author, 30) ? ", schema: { document: { type: [ object, 'null' ] } }" : "");
    }
    if (rich_chance(author, 15)) {
        say(author, ", output: { as: 'error(\"no\")' }");
    } else if (chance(author, 10)) {
        say(author, ", output: { as: ");
        expression_write(author);
        say(author, " }");
    }
    if (chance(author, 10))
        say(author, ", export: { as: '{ c: . }' }");
    else if (author_shares_contexts && chance(author, 30))
        say(author, ", export: { as: '$context + { s%u: . }' }", pick(author, 3));
    if (rich_chance(author, 5))
        say(author, ", timeout: { after: '${ { seconds: .n } }' }");
    else if (chance(author, 15))
        say(author, ", timeout: { after: { milliseconds: %u } }", 50 + pick(author, 500));
    if (chance(author, 10)) {
        say(author, ", then: ");
        flow_write(author, count);
    }
}

static unsigned elements_write(struct author *author, bool are_branches)
{
    const uint64_t around = author->place;
    part_begin(author, around, 0);
    unsigned count = 1 + pick(author, 4);
    author->depth++;
    say(author, "[ ");
    for (unsigned i = 0; i < count; i++) {
        say(author, "%s{ t%u: { ", i == 0 ? "" : ", ", i);
        part_begin(author, around, 1 + 2 * i);
        kind_write(author, are_branches ? 0 : count);
        part_begin(author, around, 2 + 2 * i);
        common_write(author, are_branches ? 0 : count);
        say(author, " } }");
    }
    say(author, " ]");
    author->depth--;
    part_begin(author, around, 9);
    return count;
}

/* Its tasks are simple ones: they are there as often as it applies. */
static void extension_write(struct author *author)
{
    static const char *const kinds[] = {"call", "set", "switch", "try", "for", "all"};
    const unsigned depth = author->depth;
    author->depth = 4;
    author->concurrent_count = author->has_batches; /* it may apply inside such a loop */
    say(author, AUTHOR_EXTENSION " [ { e: { extend: %s, before: ", kinds[pick(author, 6)]);
    list_write(author);
    if (chance(author, 50)) {
        say(author, ", when: ");
        condition_write(author);
    }
    if (chance(author, 50)) {
        say(author, ", after: ");
        list_write(author);
    }
    say(author, " } } ] }\n");
    author->depth = depth;
    author->concurrent_count = 0;
}

static void document_write(struct author *author, const char *name, const char *version)
{
    const uint64_t around = author->place;
    const char *options = chance(author, author->is_rich ? 15 : 50) ? "onFault: compensate" : "";
    const char *defaults = AUTHOR_STANDARD;
    if (author_adds_options && chance(author, 60))
        options = "record: [ arguments ], attributes: { a0: 1, b: start }";
    if (author_adds_defaults && chance(author, 75)) {
        options = chance(author, 20) ? "onFault: compensate" : "";
        defaults = AUTHOR_SAFE;
    }
    say(author,
        "document: { dsl: '1.0.3', namespace: test, name: %s, version: '%s', "
        "metadata: { pawl: { %s, %s } } }\n",
        name, version, defaults, options);
    if (chance(author, 20))
        say(author, "timeout: { after: PT2S }\n");
    if (chance(author, author->is_rich ? 30 : 10))
        extension_write(author);
    say(author, "do: ");
    part_begin(author, around, 10);
    list_write(author);
    say(author, "\n");
}

void author_write(const char *name, const char *version, uint64_t *random, uint64_t *changes,
                  struct buffer *out)
{
    struct author author = {
        .out = out, .random = random, .changes = changes, .number = name[1] - '0'};
    document_write(&author, name, version);
}

void author_write_rich(const char *name, const char *version, uint64_t *random, uint64_t *changes,
                       struct buffer *out)
{
    struct author author = {.out = out,
                            .random = random,
                            .changes = changes,
                            .number = name[1] - '0',
                            .is_rich = true,
                            .place = *random};
    document_write(&author, name, version);
}

void author_write_batches(const char *name, const char *version, uint64_t *random,
                          uint64_t *changes, struct buffer *out)
{
    struct author author = {.out = out,
                            .random = random,
                            .changes = changes,
                            .number = name[1] - '0',
                            .is_rich = true,
                            .has_batches = true,
                            .place = *random};
    document_write(&author, name, version);
}
