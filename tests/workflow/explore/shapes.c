#include "tests/workflow/explore/shapes.h"

#include <fnmatch.h>
#include <stdio.h>

/* The texts below have these placeholders:
 *
 *   @  the tasks that a wrapper contains    ~  an expression for the current item, or null
 *   #  a digit that makes a name unique     ^  "p" if a commit here covers that work
 *   &  "safe" in a safe definition          %  the definition of the child
 *   !  "p" if `commit: workflow` here covers that work */
#define TASK(name, body) "{ " name ": { " body " } }, "
#define WITH(work, traits, protects)                                                               \
    "with: { work: " work ", item: '${ ~ }', is: '& " traits "', protects: '" protects "' }"
#define OPTIONS(options) ", metadata: { pawl: { " options " } }"
#define STEP(work, traits, protects, options)                                                      \
    TASK(work, "call: work, " WITH(work, traits, protects) OPTIONS(options))
#define UNDO(work, more)                                                                           \
    "compensate: { call: undo, with: { work: " work ", item: '${ ~ }'" more " } }"

#define PLAIN(work)             STEP(work, "", "", "")
#define SAGA(work)              STEP(work, "compensable", "", UNDO(work, ""))
#define BLOCK(name, tasks)      TASK(name, "do: [ " tasks " ]")
#define TRY(tasks, rest)        TASK("try#", "try: [ " tasks " ], catch: " rest)
#define FORK(options, branches) TASK("fork#", "fork: { " options "branches: [ " branches " ] }")
#define RACE(branches)          FORK("compete: true, ", branches)
#define FOR(items, tasks, rest)                                                                    \
    TASK("for#", "for: { in: '${ " items " }' }, do: [ " tasks " ]" rest)
#define COMPENSATE TASK("back#", "call: pawl.compensate")
#define RAISE      TASK("no#", "raise: { error: { type: 'https://example.com/no', status: 400 } }")
#define RUN_BODY(name, rest)                                                                       \
    "run: { workflow: { namespace: test, name: " name ", version: latest, "                        \
    "input: { item: '${ ~ }' } }" rest " }"
#define RUN(name, rest) TASK("child#", RUN_BODY(name, rest))
#define ROUND(number)   "set: { n: 0 }, export: { as: '{ round: " number " }' }"
#define LISTEN(name)    TASK(name, "listen: { to: { one: { with: { type: go } } } }")

/* A sibling is a branch beside the content. It runs a child, compensates its own work, or waits for
 * a signal. Each kind has both positions, because the engine visits branches in their order. */
#define SIBLING_CHILD RUN("side#", "")
#define SIBLING_UNDO                                                                               \
    TRY(STEP("x#", "compensable temporary", "", UNDO("x#", "")) RAISE, "{ do: [ " COMPENSATE " ] " \
                                                                       "}")
#define SIBLING_WAIT                                                                               \
    BLOCK("other#", STEP("x#", "compensable waiting", "", UNDO("x#", "")) LISTEN("hear#"))
#define BESIDE(name, text, ...) {name, text, .limits_commit = true, __VA_ARGS__}
#define SIBLING(name, branch, ...)                                                                 \
    BESIDE("before-" name, FORK("", BLOCK("left#", "@") branch), __VA_ARGS__),                     \
        BESIDE("after-" name, FORK("", branch BLOCK("left#", "@")), __VA_ARGS__),                  \
        BESIDE("race-" name, RACE(branch BLOCK("left#", "@")), .remainder = LEAVES_ALL_OR_NOTHING, \
               __VA_ARGS__)

enum definition_start { SAME_DEFINITION, CHILD, OPPOSITE_CHILD, COMPENSATING_CHILD };

static const struct wrapper {
    const char *name, *text;
    enum remainder remainder;
    enum definition_start starts;
    const char *item; /* of a loop */
    bool limits_commit, extends_commit, retries, replaces_retries, is_request;
    bool keeps_sibling; /* the work of its other branch remains, unless something ends it */
    bool has_side_child, has_signals;
} wrappers[] = {
    {"timeout", .text = TASK("timeout#", "do: [ @ ], timeout: { after: PT1M }")},
    {"saga", TRY("@", "{ do: [ " COMPENSATE " ] }"), .remainder = LEAVES_ALL_OR_NOTHING},
    {"undo", TRY("@" RAISE, "{ do: [ " COMPENSATE " ] }"), .remainder = LEAVES_NOTHING},
    {"wipe", "@" COMPENSATE, .remainder = LEAVES_NOTHING},
    {"catch", TRY("@", "{}"), .remainder = LEAVES_ANY_PART},
    {"retry", TRY("@", "{ retry: { delay: PT1S, limit: { attempt: { count: 1 } } } }"),
     .retries = true, .replaces_retries = true},
    {"pause",
     TRY("@", "{ retry: { limit: { attempt: { count: 0 } } } }, "
              "metadata: { pawl: { onFault: pause } }"),
     .retries = true, .replaces_retries = true},
    {"fork", FORK("", BLOCK("left#", "@") SAGA("x#")), .limits_commit = true,
     .keeps_sibling = true},
    {"race", RACE(BLOCK("left#", "@") PLAIN("x#")), LEAVES_ALL_OR_NOTHING, .limits_commit = true},
    {"sweep", RACE(BLOCK("right#", SAGA("x#") COMPENSATE) BLOCK("left#", "@")), LEAVES_ANY_PART,
     .limits_commit = true},
    /* The keys of iteration 0 have another form, so this loop does its work in 1 and 2. */
    {"loop", FOR("[0, 1, 2]", TASK("item", "if: '$item > 0', do: [ @ ]"), ""), .item = "$item",
     .limits_commit = true},
    {"batch",
     FOR("[1, 2]", "@", ", metadata: { pawl: { concurrency: 2, tolerate: 1, collect: '$index' } }"),
     LEAVES_ALL_OR_NOTHING, .item = "$item", .limits_commit = true},
    {"jump",
     TASK("first", ROUND("1")) BLOCK("body", "@")
         TASK("again", "if: '$context.round == 1', " ROUND("2") ", then: body"),
     .item = "$context.round"},
    {"child", RUN("%", ""), .starts = CHILD},
    {"mixed", RUN("%", ""), .starts = OPPOSITE_CHILD},
    {"tidy", RUN("%", ""), .starts = COMPENSATING_CHILD},
    {"extend", TASK("child#", RUN_BODY("%", "") OPTIONS("commit: workflow")), .starts = CHILD,
     .extends_commit = true},
    {"request",
     TRY("@", "{ errors: { with: { type: 'https://pawl.dev/exits/request' } }, "
              "do: [ " COMPENSATE " ] }"),
     .remainder = LEAVES_ALL_OR_NOTHING, .is_request = true},
    SIBLING("child", SIBLING_CHILD, .has_side_child = true, .keeps_sibling = true),
    SIBLING("undo", SIBLING_UNDO),
    SIBLING("wait", SIBLING_WAIT, .has_signals = true, .keeps_sibling = true),
};

/* The kinds of task that leave no work. Those that nothing answers lose a race against a wait. */
#define OTHER_KINDS                                                                                \
    TASK("pick", "switch: [ { always: { then: continue } } ]")                                     \
    TASK("label", "call: pawl.attributes, with: { stage: late }")                                  \
    TASK("tell", "emit: { event: { with: { source: 'https://example.com', type: told } } }")       \
    TASK("reuse", "call: reusable")                                                                \
    RUN("idle", ", await: false")                                                                  \
    TASK("look", "call: pawl.people, with: { users: [ ada ] }")                                    \
    RACE(TASK("nap", "wait: PT1S") TASK("spawn", "run: { shell: { command: ls }, await: false }")  \
             TASK("ask", "call: pawl.human, with: { title: Ask, users: [ ada ] }")                 \
                 TASK("read",                                                                      \
                      "call: asyncapi, with: { document: { endpoint: 'https://example.com/a' }, "  \
                      "channel: c, subscription: { consume: { amount: 1 } } }"))
#define OTHER_KINDS_USE                                                                            \
    "use: { functions: { reusable: { set: { n: 1 } } }, "                                          \
    "extensions: [ { noted: { extend: emit, before: [ { note: { set: { n: 2 } } } ] } } ] }\n"

#define SCRIPTED_STEP(work)                                                                        \
    "'command': 'step', 'name': '" work "', 'type': 'work', 'compensate': 'undo', "                \
    "'arguments': {'work': '" work "', 'item': ~, 'is': 'safe compensable'}"
#define SCRIPTED_ONCE(work)                                                                        \
    "'command': 'step', 'name': '" work "', 'type': 'work', 'compensate': 'undo', "                \
    "'atMostOnce': true, 'arguments': {'work': '" work                                             \
    "', 'item': ~, 'is': 'safe compensable once'}"
#define SCRIPTED_CHILD "'command': 'child', 'workflow': 'part', 'arguments': {'item': ~}"
static const char *const once_script[] = {SCRIPTED_STEP("a"), SCRIPTED_ONCE("b"), NULL};
static const char *const child_script[] = {SCRIPTED_CHILD, SCRIPTED_STEP("b"), NULL};
static const char *const script[] = {SCRIPTED_STEP("a"), SCRIPTED_STEP("b"), NULL};

/* A function is a child here, whose call does not extend the protection. */
static const char *const final_script[] = {
    SCRIPTED_STEP("a"),
    "'command': 'step', 'name': 'b', 'type': 'work', 'commit': 'workflow', "
    "'arguments': {'work': 'b', 'item': ~, 'is': 'safe commits irrevocable', 'protects': 'a'}",
    NULL};

static const struct content {
    const char *name, *text, *use;
    bool has_signals, is_function, is_irrevocable;
    bool has_doubt;            /* the run stops, even if nothing goes wrong */
    const char *const *script; /* of a function that catches errors */
    enum function_style style;
} contents[] = {
    /* clang-format off */
    {"steps", .text = SAGA("a") SAGA("b")},
    {"once", .text = STEP("a", "once", "", "atMostOnce: true") SAGA("b")},
    {"eager", .text =
        STEP("a", "compensable eager", "", UNDO("a", "") ", compensateOn: [completed, unknown]")
        STEP("b", "harmless", "", "harmless: true")},
    {"result", .text =
        STEP("a", "compensable", "", UNDO("a", ", id: '${ $output.id }'"))
        PLAIN("b")},
    {"doubt", .has_doubt = true, .text =
        TASK("a", "call: work, " WITH("a", "compensable", "") OPTIONS(UNDO("a", ""))
                  ", output: { as: 'if .absent > 0 then null else . end' }")
        SAGA("b")},
    {"commit", .text = SAGA("a") STEP("b", "commits", "^a", "commit: true")},
    {"final", .is_irrevocable = true, .text =
        SAGA("a") STEP("b", "commits irrevocable", "!a", "commit: workflow")},
    {"keep", .text =
        STEP("a", "compensable", "^a", UNDO("a", ""))
        TASK("keep", "call: pawl.commit")
        STEP("b", "", "^a", "")},
    {"signal", .has_signals = true, .text =
        SAGA("a")
        LISTEN("hear")
        TASK("answer", "call: pawl.reply, with: {}")
        PLAIN("b")},
    {"kinds", .use = OTHER_KINDS_USE, .text = SAGA("a") OTHER_KINDS PLAIN("b")},
    {"fn-catch", .script = once_script, .style = FUNCTION_CATCHES, .text = RUN("fn", "")},
    {"fn-child", .script = child_script, .style = FUNCTION_CATCHES, .text = RUN("fn", "")},
    {"fn-gather", .script = script, .style = FUNCTION_GATHERS, .text = RUN("fn", "")},
    {"function", .is_function = true, .text = RUN("fn", "")},
    {"finalfn", .is_function = true, .is_irrevocable = true, .text = RUN("fn", "")},
    {"write", .text =
        TASK("a", "call: http, with: { method: post, endpoint: 'https://example.com', "
                  "body: { work: a, item: '${ ~ }', is: '& guarded' } }")
        SAGA("b")},
    /* clang-format on */
};

enum {
    WRAPPER_COUNT = sizeof wrappers / sizeof wrappers[0],
    CONTENT_COUNT = sizeof contents / sizeof contents[0],
};

/* ---- names ---- */

/* Of one part of a name: the defaults, a wrapper or the content. */
struct choices {
    const char *names[WRAPPER_COUNT + CONTENT_COUNT];
    size_t count;
};

static void choice_offer(struct choices *choices, const char *pattern, const char *name)
{
    if (fnmatch(pattern, name, FNM_EXTMATCH) == 0)
        choices->names[choices->count++] = name;
}

/* Returns the number of parts, or 0 if no name has that many. */
static size_t choices_find(const char *pattern, struct choices parts[WRAPPERS_MAX + 2])
{
    for (size_t count = 0; count < WRAPPERS_MAX + 2; count++) {
        char word[256];
        const int size = (int)strcspn(pattern, "/");
        const bool is_last = pattern[size] == '\0';
        (void)snprintf(word, sizeof word, "%.*s", size, pattern);
        pattern += size + 1;

        for (size_t i = 0; i < 2 && count == 0; i++)
            choice_offer(&parts[count], word, i == 0 ? "safe" : "plain");
        for (size_t i = 0; i < (is_last ? CONTENT_COUNT : WRAPPER_COUNT) && count > 0; i++)
            choice_offer(&parts[count], word, is_last ? contents[i].name : wrappers[i].name);
        if (is_last)
            return count == 0 ? 0 : count + 1;
    }
    return 0;
}

bool shape_match(const char *pattern, size_t number, char name_out[SHAPE_NAME_BYTES])
{
    struct choices parts[WRAPPERS_MAX + 2] = {};
    const size_t count = choices_find(pattern, parts);
    char *end = name_out;
    for (size_t i = 0; i < count; i++) {
        if (parts[i].count == 0)
            return false;

        end = stpcpy(stpcpy(end, i > 0 ? "/" : ""), parts[i].names[number % parts[i].count]);
        number /= parts[i].count;
    }
    return count > 0 && number == 0;
}

struct layers {
    const struct wrapper *wrappers[WRAPPERS_MAX];
    unsigned count;
    const struct content *content;
};

static bool prefix_take(const char **text, const char *word)
{
    const size_t size = strlen(word);
    if (strncmp(*text, word, size) != 0 || (*text)[size] != '/')
        return false;
    *text += size + 1;
    return true;
}

static bool layers_parse(const char *text, struct layers *layers)
{
    for (size_t i = 0; i < WRAPPER_COUNT && layers->count < WRAPPERS_MAX; i++)
        if (prefix_take(&text, wrappers[i].name)) {
            layers->wrappers[layers->count++] = &wrappers[i];
            return layers_parse(text, layers);
        }

    for (size_t i = 0; i < CONTENT_COUNT; i++)
        if (strcmp(text, contents[i].name) == 0)
            layers->content = &contents[i];
    return layers->content != NULL;
}

/* ---- sources ---- */

struct place {
    const struct layers *layers;
    unsigned depth; /* of the layer that is being written */
    const char *item;
    bool is_safe, commit_covers_p, workflow_covers_p;
};

static void append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static const char *layer_text(struct place place)
{
    const struct layers *layers = place.layers;
    return place.depth < layers->count ? layers->wrappers[place.depth]->text
                                       : layers->content->text;
}

static struct place place_inside(struct place place)
{
    const struct wrapper *wrapper = place.layers->wrappers[place.depth++];
    if (wrapper->item != NULL)
        place.item = wrapper->item;
    if (wrapper->starts != SAME_DEFINITION)
        place.item = "$workflow.input.item";
    place.is_safe ^= wrapper->starts == OPPOSITE_CHILD;
    place.commit_covers_p &= !wrapper->limits_commit && wrapper->starts == SAME_DEFINITION;
    place.workflow_covers_p &= wrapper->extends_commit || wrapper->starts == SAME_DEFINITION;
    return place;
}

static void text_expand(const char *text, struct place place, struct buffer *out)
{
    const char digit[] = {(char)('0' + place.depth), '\0'};
    const char child[] = {'d', (char)('1' + place.depth), '\0'};
    for (; *text != '\0'; text++)
        if (*text == '@')
            text_expand(layer_text(place_inside(place)), place_inside(place), out);
        else if (*text == '#')
            append(out, digit);
        else if (*text == '%')
            append(out, child);
        else if (*text == '~')
            append(out, place.item);
        else if (*text == '&')
            append(out, place.is_safe ? "safe" : "");
        else if (*text == '^')
            append(out, place.commit_covers_p ? "p" : "");
        else if (*text == '!')
            append(out, place.workflow_covers_p ? "p" : "");
        else
            buffer_append(out, text, 1);
}

static struct buffer *source_start(struct shape *shape, const char *name, const char *version,
                                   bool is_safe, bool compensates)
{
    const bool is_request = shape->is_request && strcmp(name, "d0") == 0;
    char head[256];
    (void)snprintf(head, sizeof head,
                   "document: { dsl: '1.0.3', namespace: test, name: %s, version: '%s', "
                   "metadata: { pawl: { %s%s%s } } }\n",
                   name, version, is_safe ? "" : "defaults: standard, ",
                   is_request ? "request: { withdraw: exit }, " : "",
                   compensates ? "onFault: compensate" : "");

    struct buffer *out = &shape->sources[shape->source_count++];
    append(out, head);
    return out;
}

static void definition_write(struct shape *shape, struct place place, bool compensates)
{
    const char name[] = {'d', (char)('0' + place.depth), '\0'};
    const bool is_first = place.depth == 0;
    for (int is_second = 0; is_second <= 1; is_second++) {
        struct buffer *out = source_start(shape, name, is_second ? SECOND_VERSION : FIRST_VERSION,
                                          place.is_safe, compensates);
        if (place.layers->content->use != NULL)
            append(out, place.layers->content->use);

        append(out, is_second ? "do: [ " TASK("new", "set: { n: 0 }") : "do: [ ");
        text_expand(is_first ? SAGA("p") : "", place, out);
        text_expand(layer_text(place), place, out);
        text_expand(is_first ? PLAIN("q") : "", place, out);
        append(out, "]\n");
    }
}

/* Adds a function that catches errors, and the workflow `part` if it has that child. */
static void catching_write(struct shape *shape, const struct content *content)
{
    append(source_start(shape, "fn", FIRST_VERSION, true, false),
           "do: [ " TASK("function", "call: pawl.code") "]\n");
    shape->retries_child |= shape->has_retry;
    shape->script = content->script;
    shape->style = content->style;
    if (shape->remainder < LEAVES_ALL_OR_NOTHING)
        shape->remainder = LEAVES_ALL_OR_NOTHING;

    const struct place place = {.item = "$workflow.input.item", .is_safe = true};
    if (content->script == child_script)
        text_expand("do: [ " SAGA("a") "]\n", place,
                    source_start(shape, "part", FIRST_VERSION, true, false));
}

static void side_child_write(struct shape *shape, struct place place)
{
    const char name[] = {'s', 'i', 'd', 'e', (char)('0' + place.depth), '\0'};
    place.item = "$workflow.input.item";
    text_expand("do: [ " SAGA("x#") "]\n", place,
                source_start(shape, name, FIRST_VERSION, place.is_safe, false));
    shape->retries_child |= shape->has_retry;
}

static void sources_write(struct shape *shape, const struct layers *layers)
{
    struct place place = {layers, .item = "null", shape->is_safe, .commit_covers_p = true,
                          .workflow_covers_p = true};
    definition_write(shape, place, false);
    while (place.depth < layers->count) {
        const struct wrapper *wrapper = layers->wrappers[place.depth];
        if (wrapper->has_side_child)
            side_child_write(shape, place);
        place = place_inside(place);
        if (wrapper->starts != SAME_DEFINITION) {
            definition_write(shape, place, wrapper->starts == COMPENSATING_CHILD);
            shape->retries_child |= shape->has_retry;
        }

        shape->has_retry |= wrapper->retries;
        shape->survives_outage &= place.is_safe && !wrapper->replaces_retries;
        if (wrapper->remainder > shape->remainder)
            shape->remainder = wrapper->remainder;
    }

    if (layers->content->is_function) {
        append(source_start(shape, "fn", FIRST_VERSION, true, false),
               "do: [ " TASK("function", "call: pawl.code") "]\n");
        shape->retries_child |= shape->has_retry;
        shape->script = layers->content->is_irrevocable ? final_script : script;
    } else if (layers->content->use != NULL) {
        append(source_start(shape, "idle", FIRST_VERSION, true, false),
               "do: [ " TASK("nothing", "set: { n: 0 }") "]\n");
    } else if (layers->content->script != NULL) {
        catching_write(shape, layers->content);
    }
}

/* The call of a child commits when it completes, but the books know only steps. So such a child
 * must be one that cannot complete without its irrevocable step. */
static bool extensions_are_known(const struct layers *layers)
{
    bool ends_irrevocable = layers->content->is_irrevocable && !layers->content->is_function;
    for (unsigned i = layers->count; i-- > 0;) {
        const struct wrapper *wrapper = layers->wrappers[i];
        if (wrapper->extends_commit && !ends_irrevocable)
            return false;
        ends_irrevocable &= wrapper->remainder == LEAVES_ALL &&
                            (wrapper->extends_commit || wrapper->starts == SAME_DEFINITION);
    }
    return true;
}

bool shape_init(struct shape *shape, const char *name)
{
    struct layers layers = {.count = 0};
    *shape = (struct shape){.source_count = 0};
    (void)snprintf(shape->name, sizeof shape->name, "%s", name);

    shape->is_safe = shape->survives_outage = prefix_take(&name, "safe");
    if ((!shape->is_safe && !prefix_take(&name, "plain")) || !layers_parse(name, &layers))
        return false;
    shape->survives_outage &= !layers.content->has_doubt;

    for (unsigned i = 0; i < layers.count; i++) {
        if (shape->has_items && layers.wrappers[i]->item != NULL)
            return false;
        if (i > 0 && layers.wrappers[i]->is_request)
            return false;
        shape->has_items |= layers.wrappers[i]->item != NULL;
        shape->is_request |= layers.wrappers[i]->is_request;
        shape->has_signals |= layers.wrappers[i]->has_signals;
        shape->has_race |= strstr(layers.wrappers[i]->text, "compete: true") != NULL;
        shape->keeps_sibling |= layers.wrappers[i]->keeps_sibling;
    }

    if (!extensions_are_known(&layers))
        return false;

    shape->has_signals |= layers.content->has_signals;
    sources_write(shape, &layers);
    return true;
}

void shape_done(struct shape *shape)
{
    for (size_t i = 0; i < shape->source_count; i++)
        buffer_done(&shape->sources[i]);
}
