#include "workflow/definition/analysis/acceptance.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/reads.h"

/* A connector gives this warning, so lint cannot tell whether a request needs its acceptance. */
#define MISSING_VALUE BYTES_LITERAL("missing-value")

/* The parts that can accept a warning: first the document, then its functions and its tasks. */
struct owners {
    struct bytes *source;
    size_t count;
};

static struct bytes settings_of(struct bytes source)
{
    return value_map_part(value_map_part(source, BYTES_LITERAL("metadata")), BYTES_LITERAL("lint"));
}

static struct bytes acceptances_of(struct bytes source)
{
    return value_map_part(settings_of(source), BYTES_LITERAL("accept"));
}

/* A task's name is the key that is encoded directly before its source. */
static bool covers(struct bytes source, struct bytes node)
{
    const uintptr_t start = (uintptr_t)source.data, at = (uintptr_t)node.data;
    return source.size > 0 &&
           ((at >= start && at < start + source.size) || at + node.size == start);
}

/* Each call of a function has tasks of its own, which share their source. */
static void owner_add(struct owners *owners, struct bytes source)
{
    for (size_t i = 0; i < owners->count; i++)
        if (owners->source[i].data == source.data)
            return;
    owners->source[owners->count++] = source;
}

static enum pawl_error owners_list(const struct compile *compile, struct owners *owners)
{
    struct node_pairs functions = node_pairs_of(compile->functions);
    owners->source = arena_array(compile->findings->arena, functions.left + compile->task_count,
                                 sizeof *owners->source);
    if (owners->source == NULL)
        return PAWL_E_NO_MEMORY;

    owner_add(owners, value_map_part(compile->document, BYTES_LITERAL("document")));
    for (struct node_pair pair; node_pair_next(&functions, &pair);)
        owner_add(owners, pair.value);
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (!compile->tasks[i]->is_part)
            owner_add(owners, compile->tasks[i]->source);
    return PAWL_OK;
}

static struct bytes owner_find(const struct owners *owners, struct bytes node)
{
    size_t innermost = 0;
    for (size_t i = 1; i < owners->count; i++)
        if (covers(owners->source[i], node) &&
            (innermost == 0 || owners->source[i].size < owners->source[innermost].size))
            innermost = i;
    return owners->source[innermost];
}

static bool is_explanation(struct bytes node)
{
    struct bytes text;
    if (node.size == 0 || !value_string(node, &text))
        return false;

    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] > ' ')
            return true;
    return false;
}

/* Returns the value of the acceptance that names the warning, or an empty view. */
static struct bytes acceptance_find(const struct compile *compile, const struct owners *owners,
                                    const struct finding *warning)
{
    const struct bytes own =
        value_map_part(acceptances_of(owner_find(owners, warning->node)), warning->reason.name);

    /* The author cannot edit a remote function, so the document can accept its warnings too. */
    if (own.size == 0 && covers(compile->fetched, warning->node))
        return value_map_part(acceptances_of(owners->source[0]), warning->reason.name);
    return own;
}

static enum pawl_error malformed_warn(struct compile *compile, struct bytes node)
{
    TRY(compile_warn(compile, node, REASON(INVALID_ACCEPTANCE),
                     "this accepts nothing; give the warning's name and your explanation, as in "
                     "\"accept: { no-timeout: The account stays open until it is closed. }\""));
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

/* Returns the nearest name of a finding. Its distance is 0 if `name` is one. */
static struct suggestion name_suggest(struct bytes name)
{
    static const struct {
        const char *group, *name;
    } reasons[] = {
#define REASON_ROW(group, id, name, meaning) {#group, name},
#include "proto/reasons/reasons.def"
#undef REASON_ROW
    };

    struct suggestion nearest;
    suggestion_begin(&nearest);
    for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++)
        if (bytes_equal(bytes_string(reasons[i].group), BYTES_LITERAL("FINDING")))
            suggestion_offer(&nearest, name, bytes_string(reasons[i].name));
    suggestion_offer(&nearest, name, MISSING_VALUE);
    return nearest;
}

static enum pawl_error unused_warn(struct compile *compile, const struct node_pair *acceptance)
{
    const struct suggestion nearest = name_suggest(acceptance->key);
    const struct reason reason =
        FINDING(compile, UNUSED_ACCEPTANCE, named_text("finding", acceptance->key));

    if (nearest.distance == 0)
        TRY(compile_warn(compile, acceptance->key_node, reason,
                         "there is no warning '%.*s' to accept here; remove the acceptance, "
                         "or move it to the task that the warning points at",
                         TEXT_OF(acceptance->key)));
    else
        TRY(compile_warn(compile, acceptance->key_node, reason,
                         "lint has no warning named '%.*s'%s", TEXT_OF(acceptance->key),
                         nearest.text[0] != '\0' ? nearest.text
                                                 : "; use the name that lint prints in brackets"));
    compile_mark_pedantic(compile);
    return PAWL_OK;
}

/* Warns of a misspelt or omitted `accept`. Other keys may belong to another tool. */
static enum pawl_error settings_check(struct compile *compile, struct bytes settings)
{
    if (settings.size == 0 || value_kind_of(settings) != VALUE_MAP ||
        covers(compile->fetched, settings))
        return PAWL_OK;

    struct node_pairs pairs = node_pairs_of(settings);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        const size_t distance = word_distance(pair.key, BYTES_LITERAL("accept"));
        if (distance == 1 || distance == 2 || name_suggest(pair.key).distance == 0)
            TRY(malformed_warn(compile, pair.key_node));
    }
    return PAWL_OK;
}

/* `is_used` is indexed by the offset of an acceptance's value in the document. */
static enum pawl_error acceptances_check(struct compile *compile, struct bytes acceptances,
                                         const bool *is_used)
{
    if (acceptances.size == 0 || covers(compile->fetched, acceptances))
        return PAWL_OK;
    if (value_kind_of(acceptances) != VALUE_MAP)
        return malformed_warn(compile, acceptances);

    struct node_pairs pairs = node_pairs_of(acceptances);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        if (!is_explanation(pair.value))
            TRY(malformed_warn(compile, pair.key_node));
        else if (!is_used[pair.value.data - compile->document.data])
            TRY(unused_warn(compile, &pair));
    }
    return PAWL_OK;
}

bool task_accepts_missing_values(const struct task *task)
{
    return is_explanation(value_map_part(acceptances_of(task->source), MISSING_VALUE));
}

static void request_acceptances_mark(const struct compile *compile, bool *is_used)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct bytes acceptance = value_map_part(acceptances_of(task->source), MISSING_VALUE);
        const bool has_request =
            step_is_request(task->call_type) ||
            (task->compensation != NULL && step_is_request(task->compensation->type));

        if (has_request && acceptance.size > 0 && covers(compile->document, acceptance))
            is_used[acceptance.data - compile->document.data] = true;
    }
}

enum pawl_error acceptances_apply(struct compile *compile)
{
    struct findings *findings = compile->findings;
    assert(findings != NULL && compile->task_count > 0);

    struct owners owners = {.count = 0};
    TRY(owners_list(compile, &owners));
    bool *is_used = arena_array(findings->arena, compile->document.size, sizeof *is_used);
    if (is_used == NULL)
        return PAWL_E_NO_MEMORY;
    memset(is_used, 0, compile->document.size * sizeof *is_used);

    size_t kept = 0;
    for (size_t i = 0; i < findings->count; i++) {
        const struct finding finding = findings->finding[i];
        const struct bytes acceptance = finding.error == PAWL_OK
                                            ? acceptance_find(compile, &owners, &finding)
                                            : bytes_of(NULL, 0);
        if (is_explanation(acceptance))
            is_used[acceptance.data - compile->document.data] = true;
        else
            findings->finding[kept++] = finding;
    }
    findings->count = kept;
    request_acceptances_mark(compile, is_used);

    for (size_t i = 0; i < owners.count; i++) {
        TRY(settings_check(compile, settings_of(owners.source[i])));
        TRY(acceptances_check(compile, acceptances_of(owners.source[i]), is_used));
    }
    return PAWL_OK;
}
