#include "workflow/definition/analysis/acceptance.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/reads.h"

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
    suggestion_offer(&nearest, name, bytes_string(run_acceptance_name(ACCEPT_MISSING_VALUE)));
    suggestion_offer(&nearest, name, bytes_string(run_acceptance_name(ACCEPT_KEPT_MEMBER)));
    suggestion_offer(&nearest, name, bytes_string(run_acceptance_name(ACCEPT_PASSED_COMMIT)));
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

/* ---- the warnings of a run ---- */

const char *run_acceptance_name(enum run_acceptance acceptance)
{
    static const char *const names[] = {[ACCEPT_KEPT_MEMBER] = "kept-member",
                                        [ACCEPT_MISSING_VALUE] = "missing-value",
                                        [ACCEPT_UNESCAPED_TEXT] = "unescaped-text",
                                        [ACCEPT_STRING_ORDER] = "string-order",
                                        [ACCEPT_COMMIT_TOO_NARROW] = "commit-too-narrow",
                                        [ACCEPT_PASSED_COMMIT] = "passed-commit",
                                        [ACCEPT_RACING_EXPORT] = "racing-export",
                                        [ACCEPT_TIMESTAMP_AS_TEXT] = "timestamp-as-text",
                                        [ACCEPT_ABANDONED_COMPENSATION] = "abandoned-compensation"};
    return names[acceptance];
}

struct acceptance_search {
    struct bytes document;
    const struct task *const *tasks;
    enum run_acceptance wanted;
    bool *is_used; /* as for acceptances_check; NULL: none is marked */
};

static bool source_accepts(const struct acceptance_search *search, struct bytes source)
{
    const struct bytes acceptance =
        value_map_part(acceptances_of(source), bytes_string(run_acceptance_name(search->wanted)));

    if (search->is_used != NULL && acceptance.size > 0 && covers(search->document, acceptance))
        search->is_used[acceptance.data - search->document.data] = true;
    return is_explanation(acceptance);
}

static bool is_remote(struct bytes call)
{
    const struct bytes name = value_map_string(call, BYTES_LITERAL("call"));

    return name.size > 0 && (memchr(name.data, '@', name.size) != NULL ||
                             memmem(name.data, name.size, "://", 3) != NULL);
}

/* A reusable task that is a single call has no task of its own. */
static bool callee_accepts(const struct acceptance_search *search, struct bytes call)
{
    enum { CALLS_MAX = 8 }; /* a reusable task can name itself */
    const struct bytes functions = value_map_part(
        value_map_part(search->document, BYTES_LITERAL("use")), BYTES_LITERAL("functions"));
    bool accepts = false;

    for (size_t i = 0; i < CALLS_MAX && call.size > 0; i++) {
        if (is_remote(call))
            accepts |=
                source_accepts(search, value_map_part(search->document, BYTES_LITERAL("document")));
        call = value_map_part(functions, value_map_string(call, BYTES_LITERAL("call")));
        accepts |= source_accepts(search, call);
    }
    return accepts;
}

static bool acceptance_search_run(const struct acceptance_search *search, const struct task *task)
{
    const struct bytes header = value_map_part(search->document, BYTES_LITERAL("document"));
    const struct bytes options = value_map_part(
        value_map_part(task->source, BYTES_LITERAL("metadata")), BYTES_LITERAL("pawl"));
    if (task->index == 0)
        return source_accepts(search, header);

    bool accepts = source_accepts(search, task->source);
    if (task->call_type.size > 0)
        accepts |= callee_accepts(search, task->source);
    accepts |= callee_accepts(search, value_map_part(options, BYTES_LITERAL("compensate")));

    /* The author cannot edit a remote function, so the document can accept its warnings. */
    for (uint32_t i = task->owner; i != 0; i = search->tasks[i]->owner)
        if (is_remote(search->tasks[i]->source))
            accepts |= source_accepts(search, header);
    return accepts;
}

bool task_accepts(const struct definition *definition, const struct task *task,
                  enum run_acceptance acceptance)
{
    const struct acceptance_search search = {.document = definition->value,
                                             .tasks = (const struct task *const *)definition->tasks,
                                             .wanted = acceptance};

    return acceptance_search_run(&search, task);
}

static bool may_warn(enum run_acceptance acceptance, struct bytes type, const struct template *with)
{
    if (acceptance == ACCEPT_MISSING_VALUE)
        return step_is_connector(type);

    const struct template *path =
        template_member(with, bytes_equal(type, BYTES_LITERAL("http")) ? BYTES_LITERAL("endpoint")
                                                                       : BYTES_LITERAL("path"));
    return step_is_request(type) && path != NULL && path->kind != TEMPLATE_VALUE;
}

/* Lint cannot tell whether a run will warn, so it only asks whether a run can. */
static void run_acceptances_mark(const struct compile *compile, bool *is_used)
{
    struct acceptance_search search = {.document = compile->document,
                                       .tasks = (const struct task *const *)compile->tasks,
                                       .is_used = is_used};

    for (search.wanted = ACCEPT_MISSING_VALUE; search.wanted <= ACCEPT_UNESCAPED_TEXT;
         search.wanted++)
        for (uint32_t i = 1; i < compile->task_count; i++) {
            const struct task *task = compile->tasks[i];
            const struct compensation_spec *undo = task->compensation;
            if ((step_is_connector(task->call_type) &&
                 may_warn(search.wanted, task->call_type, task->spec)) ||
                (undo != NULL && may_warn(search.wanted, undo->type, undo->with)))
                (void)acceptance_search_run(&search, task);
        }

    /* Only a run knows whether a child has committed, and what a commit has dropped. */
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        search.wanted = ACCEPT_COMMIT_TOO_NARROW;
        if (task->compensation != NULL || task->awaits_child ||
            (task->is_committing_step && !task->commits_workflow))
            (void)acceptance_search_run(&search, task);

        search.wanted = ACCEPT_ABANDONED_COMPENSATION;
        if (task->awaits_child)
            (void)acceptance_search_run(&search, task);

        search.wanted = ACCEPT_PASSED_COMMIT;
        if (bytes_equal(value_map_string(task->source, BYTES_LITERAL("call")),
                        BYTES_LITERAL("pawl.compensate")))
            (void)acceptance_search_run(&search, task);
    }

    for (uint32_t i = 1; i < compile->task_count; i++) {
        if (!compile->tasks[i]->kind->has_branches)
            continue;
        search.wanted = ACCEPT_KEPT_MEMBER;
        (void)acceptance_search_run(&search, compile->tasks[i]);
        search.wanted = ACCEPT_RACING_EXPORT;
        (void)acceptance_search_run(&search, compile->tasks[i]);
    }

    for (size_t i = 0; i < compile->site_count; i++) {
        const struct expression_site *site = &compile->sites[i];
        const struct task *task = site->task != NULL ? site->task : compile->tasks[0];
        if (!expression_needs_numbers(site->expression))
            continue;
        search.wanted = ACCEPT_STRING_ORDER;
        (void)acceptance_search_run(&search, task);
        search.wanted = ACCEPT_TIMESTAMP_AS_TEXT;
        (void)acceptance_search_run(&search, task);
    }
}

/* The rule's own text has named the fix, which therefore precedes the acceptance. */
static void finding_promote(struct findings *findings, struct finding *finding)
{
    const struct pawl_diag warning = finding->diag;
    finding->code = (const char *)finding->reason.name.data; /* a literal of the table */
    finding->error =
        diag_fail(&finding->diag, PAWL_E_INVALID, "%s; otherwise accept '%s' in metadata.lint",
                  warning.text, finding->code);
    finding->diag.line = warning.line;
    finding->diag.column = warning.column;
    findings->error_count++;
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
        if (acceptance.data != NULL && is_explanation(acceptance))
            is_used[acceptance.data - compile->document.data] = true;
        else
            findings->finding[kept++] = finding;
    }
    findings->count = kept;
    for (size_t i = 0; i < kept; i++)
        if (findings->finding[i].is_blocking)
            finding_promote(findings, &findings->finding[i]);
    run_acceptances_mark(compile, is_used);

    for (size_t i = 0; i < owners.count; i++) {
        TRY(settings_check(compile, settings_of(owners.source[i])));
        TRY(acceptances_check(compile, acceptances_of(owners.source[i]), is_used));
    }
    return PAWL_OK;
}
