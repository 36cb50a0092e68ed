#include "workflow/definition/clauses/kind.h"

#include <assert.h>
#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

/* What every kind may have. */
static const char *const common_keys[] = {"if",      "input", "output",  "export",
                                          "timeout", "then",  "metadata"};

enum { KIND_PARTS_MAX = sizeof((struct task_kind *)NULL)->parts / sizeof(char *) };

void compile_kind_keys(struct compile *compile)
{
    size_t count = sizeof common_keys / sizeof common_keys[0], used = 0;
    for (const struct task_kind *const *kind = compile->kinds; *kind != NULL; kind++)
        count += 1 + KIND_PARTS_MAX;
    struct key_rule *rules = arena_array(compile->arena, count + 1, sizeof *rules);
    for (size_t i = 0; i < sizeof common_keys / sizeof common_keys[0]; i++)
        rules[used++].name = common_keys[i];
    for (const struct task_kind *const *at = compile->kinds; *at != NULL; at++) {
        const struct task_kind *kind = *at;
        if (kind->key != NULL)
            rules[used++] = (struct key_rule){kind->key, kind->refusal};
        for (size_t i = 0; i < KIND_PARTS_MAX && kind->parts[i] != NULL; i++)
            rules[used++] = (struct key_rule){kind->parts[i], kind->refusal};
    }
    compile->keys = rules;
}

static bool kind_has_part(const struct task_kind *kind, const char *key)
{
    for (size_t i = 0; i < KIND_PARTS_MAX && kind->parts[i] != NULL; i++)
        if (strcmp(kind->parts[i], key) == 0)
            return true;
    return false;
}

/* "do, call, set" */
static enum pawl_error kind_lacks(const struct compile *compile, struct bytes node)
{
    char names[200] = "";
    if (!node_lacks(compile, node, bytes_of(NULL, 0)))
        return PAWL_E_INVALID;
    for (const struct task_kind *const *at = compile->kinds; *at != NULL; at++) {
        const size_t size = strlen(names);
        if ((*at)->key != NULL && (*at)->refusal == NULL)
            snprintf(names + size, sizeof names - size, "%s%s", size > 0 ? ", " : "", (*at)->key);
    }
    return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISSING_KEY),
                        "a task must have one of %s", names);
}

/* Every part stands beside the key of its kind. */
static enum pawl_error parts_check(const struct compile *compile, struct bytes node,
                                   const struct task_kind *found)
{
    struct bytes part;
    for (const struct task_kind *const *at = compile->kinds; *at != NULL; at++)
        for (size_t i = 0; i < KIND_PARTS_MAX && (*at)->parts[i] != NULL; i++) {
            const char *key = (*at)->parts[i];
            if (node_get(node, key, &part) && strcmp(key, found->key) != 0 &&
                !kind_has_part(found, key))
                return compile_fail(compile, node_key(node, key), PAWL_E_INVALID,
                                    FINDING(compile, MISPLACED_KEY, named_string("key", key),
                                            named_string("requiredKey", (*at)->key)),
                                    "'%s' without '%s'", key, (*at)->key);
        }
    return PAWL_OK;
}

/* The kind whose key the task has. One that is a part of the other does not count: `do` beside
 * `for`. */
enum pawl_error compile_kind(const struct compile *compile, struct bytes node,
                             const struct task_kind **kind_out)
{
    const struct task_kind *found = NULL;
    struct bytes part;
    for (const struct task_kind *const *at = compile->kinds; *at != NULL; at++) {
        const struct task_kind *kind = *at;
        if (kind->key == NULL || !node_get(node, kind->key, &part) ||
            (found != NULL && kind_has_part(found, kind->key)))
            continue;
        if (found != NULL && !kind_has_part(kind, found->key))
            return compile_fail(compile, node_key(node, kind->key), PAWL_E_INVALID,
                                FINDING(compile, CONFLICTING_KEYS, named_string("key", kind->key),
                                        named_string("otherKey", found->key)),
                                "a task can do only one thing, this one has both '%s' and '%s'",
                                found->key, kind->key);
        found = kind;
    }
    if (found == NULL)
        return kind_lacks(compile, node);
    *kind_out = found;
    return parts_check(compile, node, found);
}
