#include "workflow/expression/header_flow.h"

#include "proto/base/array.h"
#include "workflow/expression/reads.h"
#include "workflow/expression/syntax/compile.h"

/* What a value may be, or be a list of. A set of these is called `roles`. */
enum {
    ROLE_ERROR = 1,
    ROLE_DATA = 2,
    ROLE_HEADERS = 4,
    ROLE_MASKED = 8,  /* one of those three, with its masked values */
    ROLE_PART = 16,   /* any part of such a value, as from `..` */
    ROLE_TEXT = 32,   /* a string that quotes masked values */
    ROLE_HOLDER = 64, /* a map that has masked values in some member */
    ROLE_STATE = 128, /* the workflow's data, which is such a map in some task or other */
    ROLES_OF_MAPS = ROLE_MASKED | ROLE_HOLDER | ROLE_STATE,
    ROLES_WITH_MASKS = ROLES_OF_MAPS | ROLE_PART | ROLE_TEXT,
};

/* An expression beyond these limits counts as one that can read any header. */
enum { FUEL = 2000000, DEPTH_MAX = 600 };

struct carrier {
    struct bytes key;
    const struct header_site *owner; /* the only expression that sees it; NULL: all do */
    unsigned roles;
};

struct flow {
    struct arena *arena;
    struct header_reads *reads;
    const struct header_site *site;
    struct carrier *carriers;
    size_t carrier_count, carrier_capacity;
    unsigned unkeyed_roles;   /* stored under no known name, so any stored value may have them */
    unsigned data_roles;      /* the ROLES_WITH_MASKS of the workflow's data as a whole */
    uint64_t slots_with_data; /* the errors that have their `data` in this expression */
    struct header_finding finding;
    int64_t fuel;
    unsigned depth;
    bool mentions_headers, has_grown, is_failed;
};

/* A variable, a parameter, or a function that is being traced. */
struct binding {
    const struct binding *outer;
    struct bytes name;
    unsigned roles;                  /* of a variable */
    const struct node *argument;     /* of a parameter */
    const struct binding *caller;    /* of a parameter: the scope of its argument */
    const struct function *function; /* of a function */
};

static void misuse_note(struct flow *flow, enum header_misuse misuse)
{
    if (flow->finding.misuse == MISUSE_NONE)
        flow->finding = (struct header_finding){.misuse = misuse, .site = flow->site};

    /* A version that is already deployed needs the values, unless it looks only at names. */
    if (misuse != MISUSE_SPELLING && flow->reads->unnamed == NULL)
        flow->reads->unnamed = flow->site;
}

/* The state is exempt, because the input of most tasks is another value than that map. */
static void decision_note(struct flow *flow, unsigned roles)
{
    if ((roles & ROLES_WITH_MASKS & ~(unsigned)ROLE_STATE) != 0)
        misuse_note(flow, MISUSE_DECISION);
}

/* Returns `role` if the value has masked headers in any form. */
static unsigned masks_as(unsigned roles, unsigned role)
{
    return (roles & ROLES_WITH_MASKS) != 0 ? role : 0;
}

/* Returns the roles of a map whose members have these. */
static unsigned holder_of(unsigned roles)
{
    return masks_as(roles & ~(unsigned)ROLE_STATE, ROLE_HOLDER) | (roles & ROLE_STATE);
}

static void name_note(struct flow *flow, struct bytes name)
{
    struct header_reads *reads = flow->reads;
    flow->fuel -= (int64_t)reads->count;
    for (size_t i = 0; i < reads->count; i++)
        if (bytes_equal(reads->names[i], name))
            return;

    if (ARENA_RESERVE(flow->arena, &reads->names, &reads->capacity, reads->count + 1))
        reads->names[reads->count++] = name;
    else
        flow->is_failed = true;
}

static struct carrier *carrier_find(struct flow *flow, struct bytes key,
                                    const struct header_site *owner)
{
    flow->fuel -= (int64_t)flow->carrier_count;
    for (size_t i = 0; i < flow->carrier_count; i++)
        if (flow->carriers[i].owner == owner && bytes_equal(flow->carriers[i].key, key))
            return &flow->carriers[i];
    return NULL;
}

static void roles_add(struct flow *flow, unsigned *known, unsigned roles)
{
    flow->has_grown |= (roles & ~*known) != 0;
    *known |= roles;
}

static void carrier_add(struct flow *flow, struct bytes key, const struct header_site *owner,
                        unsigned roles)
{
    if ((roles & ~flow->unkeyed_roles) == 0)
        return;

    struct carrier *carrier = carrier_find(flow, key, owner);
    if (carrier == NULL) {
        if (!ARENA_RESERVE(flow->arena, &flow->carriers, &flow->carrier_capacity,
                           flow->carrier_count + 1)) {
            flow->is_failed = true;
            return;
        }
        carrier = &flow->carriers[flow->carrier_count++];
        *carrier = (struct carrier){.key = key, .owner = owner};
    }
    roles_add(flow, &carrier->roles, roles);
}

static void store(struct flow *flow, struct bytes key, unsigned roles)
{
    if (key.size == 0) {
        if ((roles & ROLE_HEADERS) != 0) /* every later member could be a header */
            misuse_note(flow, MISUSE_UNKEYED);
        roles_add(flow, &flow->unkeyed_roles, roles & (ROLE_ERROR | ROLE_DATA));
        return;
    }

    /* The `message` that a task sends to a log is not the `.message` that another task tests. */
    carrier_add(flow, key, flow->site->is_kept ? NULL : flow->site, roles & ROLES_WITH_MASKS);
    carrier_add(flow, key, NULL, roles & ~(unsigned)ROLES_WITH_MASKS);
}

/* Returns an empty view unless the node is a literal string. */
static struct bytes literal_of(const struct node *node)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING
               ? datum_bytes(node->constant)
               : bytes_of(NULL, 0);
}

static unsigned stored_roles(struct flow *flow, struct bytes key)
{
    const struct carrier *shared = carrier_find(flow, key, NULL);
    const struct carrier *own = carrier_find(flow, key, flow->site);
    return (shared != NULL ? shared->roles : 0) | (own != NULL ? own->roles : 0);
}

static unsigned member_select(struct flow *flow, unsigned target, struct bytes key)
{
    unsigned roles = flow->unkeyed_roles | stored_roles(flow, key);
    if ((target & (ROLE_HEADERS | ROLE_PART)) != 0)
        name_note(flow, key);
    if ((target & ROLE_ERROR) != 0 && bytes_equal(key, BYTES_LITERAL("data")))
        roles |= ROLE_DATA | (target & ROLE_MASKED);
    if ((target & ROLE_DATA) != 0 && bytes_equal(key, BYTES_LITERAL("headers")))
        roles |= ROLE_HEADERS | ROLE_MASKED;
    return roles;
}

/* For an operation that can reach any member of its target. */
static unsigned members_select(struct flow *flow, unsigned target)
{
    if ((target & ROLE_HEADERS) != 0)
        misuse_note(flow, MISUSE_UNNAMED);
    return flow->unkeyed_roles | (target & ~(unsigned)ROLE_HEADERS);
}

/* Returns true for a name `Like-This`, which is how a connector reports every header. */
static bool is_recorded_spelling(struct bytes name)
{
    for (size_t i = 0; i < name.size; i++) {
        const uint8_t c = name.data[i];
        const bool begins_word = i == 0 || name.data[i - 1] == '-';
        if (begins_word ? c >= 'a' && c <= 'z' : c >= 'A' && c <= 'Z')
            return false;
    }
    return name.size > 0;
}

/* To test for a header is not to read it, so its value stays masked and it gets no other spelling.
 * name: empty if it is computed. */
static void presence_note(struct flow *flow, unsigned target, struct bytes name)
{
    if ((target & ROLE_HEADERS) != 0 && !is_recorded_spelling(name))
        misuse_note(flow, MISUSE_SPELLING);
}

static bool can_have_headers(const struct node *object)
{
    for (uint32_t i = 0; i < object->count; i += 2) {
        const struct bytes key = literal_of(object->child[i]);
        if (key.size == 0 || bytes_equal(key, BYTES_LITERAL("data")) ||
            bytes_equal(key, BYTES_LITERAL("headers")))
            return true;
    }
    return false;
}

/* Returns true for a literal that differs from a value with these roles, and from the beginning of
 * its text, whatever the headers are. The text of a map begins with a brace. */
static bool is_distinct_literal(const struct node *node, unsigned roles)
{
    if (node->kind == NODE_OBJECT && (roles & (ROLE_HEADERS | ROLE_PART)) == 0)
        return !can_have_headers(node);
    if (node->kind == NODE_OBJECT || node->kind == NODE_ARRAY)
        return node->count == 0;

    const struct bytes text = literal_of(node);
    if (text.size == 0)
        return node->kind == NODE_CONSTANT;
    return (roles & ROLE_PART) == 0 && memchr(text.data, '{', text.size) == NULL;
}

static bool is_named(const struct node *node, const char *name)
{
    return bytes_equal(node->name, bytes_string(name));
}

/* names: ends with NULL. */
static bool is_among(const struct node *node, const char *const *names)
{
    while (*names != NULL && !is_named(node, *names))
        names++;
    return *names != NULL;
}

/* NOLINTBEGIN(misc-no-recursion): DEPTH_MAX limits it */

static unsigned trace(struct flow *flow, const struct node *node, unsigned input,
                      const struct binding *scope);

static unsigned key_select(struct flow *flow, unsigned target, const struct node *key)
{
    if (key->kind == NODE_CONSTANT)
        return literal_of(key).size > 0 ? member_select(flow, target, literal_of(key)) : target;
    if (key->kind != NODE_COMMA)
        return members_select(flow, target);

    unsigned roles = 0;
    for (uint32_t i = 0; i < key->count; i++)
        roles |= key_select(flow, target, key->child[i]);
    return roles;
}

static unsigned path_select(struct flow *flow, unsigned target, const struct node *path)
{
    if (path->kind != NODE_ARRAY || path->count == 0)
        return members_select(flow, target);

    const struct node *keys = path->child[0];
    if (keys->kind != NODE_COMMA)
        return key_select(flow, target, keys);
    for (uint32_t i = 0; i < keys->count; i++)
        target = key_select(flow, target, keys->child[i]);
    return target;
}

static unsigned children_trace(struct flow *flow, const struct node *node, uint32_t first,
                               unsigned input, const struct binding *scope)
{
    unsigned roles = 0;
    for (uint32_t i = first; i < node->count; i++)
        roles |= trace(flow, node->child[i], input, scope);
    return roles;
}

static unsigned object_trace(struct flow *flow, const struct node *node, unsigned input,
                             const struct binding *scope)
{
    unsigned members = 0;
    for (uint32_t i = 0; i + 1 < node->count; i += 2) {
        const struct node *key = node->child[i], *value = node->child[i + 1];
        (void)trace(flow, key, input, scope);
        const unsigned roles = value->kind == NODE_SAME ? key_select(flow, input, key)
                                                        : trace(flow, value, input, scope);
        store(flow, literal_of(key), roles);
        members |= roles;
    }
    return holder_of(members);
}

/* `contains` compares only the members that its pattern has. */
static void pattern_trace(struct flow *flow, unsigned target, const struct node *pattern,
                          unsigned input, const struct binding *scope)
{
    if (pattern->kind == NODE_ARRAY || pattern->kind == NODE_COMMA) {
        for (uint32_t i = 0; i < pattern->count; i++)
            pattern_trace(flow, target, pattern->child[i], input, scope);
    } else if (pattern->kind == NODE_OBJECT) {
        for (uint32_t i = 0; i + 1 < pattern->count; i += 2)
            pattern_trace(flow, key_select(flow, target, pattern->child[i]), pattern->child[i + 1],
                          input, scope);
        (void)object_trace(flow, pattern, input, scope);
    } else if (pattern->kind == NODE_CONSTANT) {
        decision_note(flow, target & ~(unsigned)ROLES_OF_MAPS); /* no map contains a scalar */
    } else {
        decision_note(flow, target | trace(flow, pattern, input, scope));
    }
}

/* Returns true if the paths, as `del` passes them, include the data or the headers of the input. */
static bool deletes_headers(struct flow *flow, const struct node *paths, unsigned input,
                            const struct binding *scope)
{
    if (paths->kind == NODE_ARRAY || paths->kind == NODE_PATH || paths->kind == NODE_COMMA) {
        for (uint32_t i = 0; i < paths->count; i++)
            if (deletes_headers(flow, paths->child[i], input, scope))
                return true;
        return false;
    }

    const struct bytes key =
        paths->kind == NODE_INDEX ? literal_of(paths->child[0]) : bytes_of(NULL, 0);
    return (bytes_equal(key, BYTES_LITERAL("headers")) ||
            bytes_equal(key, BYTES_LITERAL("data"))) &&
           (trace(flow, paths, input, scope) & ROLE_MASKED) != 0;
}

/* `=` does not read what it overwrites, and only `|=` gives the old value to its right side. */
static unsigned assignment_trace(struct flow *flow, const struct node *node, unsigned input,
                                 const struct binding *scope)
{
    const struct node *path = node->child[0];
    const unsigned old = is_named(node, "_assign") ? 0 : trace(flow, path, input, scope);
    const unsigned roles =
        trace(flow, node->child[1], is_named(node, "_modify") ? old : input, scope);
    store(flow, path->kind == NODE_INDEX ? literal_of(path->child[0]) : bytes_of(NULL, 0), roles);
    return input | holder_of(roles);
}

/* For a builtin that has no rule of its own. */
static unsigned result_find(struct flow *flow, const struct node *node, unsigned input,
                            unsigned arguments)
{
    static const char *const blind[] = {"keys", "keys_unsorted", "length",         "not",
                                        "now",  "type",          "utf8bytelength", NULL};
    static const char *const searching[] = {
        "_regex_capture", "_regex_match", "_regex_scan", "_regex_split", "bsearch", "endswith",
        "explode",        "fromjson",     "index",       "indices",      "rindex",  "scan",
        "split",          "splits",       "startswith",  "test",         NULL};
    static const char *const keyed[] = {"_group_by", "_max_by",    "_min_by",
                                        "_sort_by",  "_unique_by", NULL};
    static const char *const rearranging[] = {"add",        "flatten", "max",  "min",
                                              "nth",        "reverse", "sort", "toarray",
                                              "to_entries", "unique",  NULL};

    if (is_among(node, blind))
        return 0;
    if (is_named(node, "tojson") || is_named(node, "tostring"))
        return masks_as(input, ROLE_TEXT) | (input & ROLE_PART);
    if (is_named(node, "inside"))
        decision_note(flow, input | arguments);
    if (is_among(node, searching)) /* a worker's data can be a string, but then has no headers */
        decision_note(flow, (input & ~(unsigned)ROLES_OF_MAPS) | arguments);
    if (is_among(node, keyed))
        decision_note(flow, arguments);

    const unsigned roles = members_select(flow, input);
    if (node->count == 0 && (is_named(node, "recurse") || is_named(node, "tostream")))
        return roles | ((input & ROLE_MASKED) != 0 ? ROLE_PART : 0);
    if (is_among(node, keyed) || is_among(node, rearranging))
        return arguments | roles;
    return arguments | (roles & ~(unsigned)ROLES_OF_MAPS);
}

static unsigned builtin_trace(struct flow *flow, const struct node *node, unsigned input,
                              const struct binding *scope)
{
    if (node->name.size == 0) /* syntax/strict.c has made a check of the input, or a `+` */
        return node->count == 0 ? input : children_trace(flow, node, 0, input, scope);
    if (is_named(node, "delpaths")) /* to delete a header is not to read it */
        return deletes_headers(flow, node->child[0], input, scope)
                   ? input & ~(unsigned)ROLES_OF_MAPS
                   : input;
    if (is_named(node, "_assign") || is_named(node, "_assign_alternative") ||
        is_named(node, "_modify"))
        return assignment_trace(flow, node, input, scope);
    if (is_named(node, "contains")) {
        pattern_trace(flow, input, node->child[0], input, scope);
        return 0;
    }
    if (is_named(node, "startswith") && is_distinct_literal(node->child[0], input))
        return 0;

    const unsigned arguments = children_trace(flow, node, 0, input, scope);
    if (is_named(node, "setpath")) {
        store(flow, bytes_of(NULL, 0), arguments);
        return input | holder_of(arguments);
    }
    if (is_named(node, "has")) {
        presence_note(flow, input, literal_of(node->child[0]));
        return 0;
    }
    if (is_named(node, "in")) {
        presence_note(flow, arguments, bytes_of(NULL, 0));
        return 0;
    }
    return result_find(flow, node, input, arguments);
}

static unsigned pipe_trace(struct flow *flow, const struct node *node, unsigned input,
                           const struct binding *scope)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const struct node *stage = node->child[i];
        if (i > 0 && stage->kind == NODE_CALL && stage->hops == HOPS_TO_ROOT &&
            is_named(stage, "in")) {
            presence_note(flow, children_trace(flow, stage, 0, input, scope),
                          literal_of(node->child[i - 1]));
            input = 0;
        } else {
            input = trace(flow, stage, input, scope);
        }
    }
    return input;
}

/* A map literal compares the members that it names with those of the other operand. */
static void members_compare(struct flow *flow, const struct node *literal, unsigned other)
{
    if (literal->kind != NODE_OBJECT || (other & (ROLE_HOLDER | ROLE_STATE)) == 0)
        return;

    for (uint32_t i = 0; i + 1 < literal->count; i += 2) {
        const unsigned member = stored_roles(flow, literal_of(literal->child[i]));
        if (is_distinct_literal(literal->child[i + 1], member))
            members_compare(flow, literal->child[i + 1], member);
        else
            decision_note(flow, member);
    }
}

static unsigned operation_trace(struct flow *flow, const struct node *node, unsigned input,
                                const struct binding *scope)
{
    const unsigned right = trace(flow, node->child[0], input, scope);
    const unsigned left = trace(flow, node->child[1], input, scope);
    if (node->operation == OPERATE_DIVIDE) /* it splits a string */
        decision_note(flow, left & ROLE_TEXT);
    if (node->operation < OPERATE_EQUAL)
        return left | right;

    if (!is_distinct_literal(node->child[0], left) && !is_distinct_literal(node->child[1], right))
        decision_note(flow, left | right);
    members_compare(flow, node->child[0], left);
    members_compare(flow, node->child[1], right);
    return 0;
}

/* Binds the parameters from `at` on, and traces the body. */
static unsigned body_trace(struct flow *flow, const struct node *call, uint32_t at, unsigned input,
                           const struct binding *caller, const struct binding *scope)
{
    if (at == call->count)
        return trace(flow, call->function->body, input, scope);

    const struct binding parameter = {.outer = scope,
                                      .name = call->function->parameter[at],
                                      .argument = call->child[at],
                                      .caller = caller};
    flow->depth++;
    const unsigned roles = body_trace(flow, call, at + 1, input, caller, &parameter);
    flow->depth--;
    return roles;
}

static unsigned call_trace(struct flow *flow, const struct node *call, unsigned input,
                           const struct binding *scope)
{
    for (const struct binding *at = scope; at != NULL; at = at->outer)
        if (at->function == call->function && at->roles == input) /* nothing new can happen */
            return input | children_trace(flow, call, 0, input, scope);

    const struct binding function = {.outer = scope, .function = call->function, .roles = input};
    return body_trace(flow, call, 0, input, scope, &function);
}

static unsigned name_trace(struct flow *flow, const struct node *node, unsigned input,
                           const struct binding *scope)
{
    const bool is_parameter = node->kind == NODE_CLOSURE;
    for (const struct binding *at = scope; at != NULL; at = at->outer)
        if (at->function == NULL && (at->argument != NULL) == is_parameter &&
            bytes_equal(at->name, node->name))
            return is_parameter ? trace(flow, at->argument, input, at->caller) : at->roles;
    return 0;
}

static unsigned binding_trace(struct flow *flow, const struct node *node, unsigned input,
                              const struct binding *scope)
{
    const struct binding variable = {
        .outer = scope, .name = node->name, .roles = trace(flow, node->child[0], input, scope)};
    if (node->kind == NODE_BIND)
        return trace(flow, node->child[1], input, &variable);

    const unsigned state = trace(flow, node->child[1], input, scope);
    const unsigned next = state | trace(flow, node->child[2], state, &variable);
    return next == state ? state : next | trace(flow, node->child[2], next, &variable);
}

static unsigned kind_trace(struct flow *flow, const struct node *node, unsigned input,
                           const struct binding *scope)
{
    switch (node->kind) {
    case NODE_IDENTITY:
        return input;
    case NODE_SLOT:
        if ((flow->site->error_slots >> node->slot & 1) != 0)
            return ROLE_ERROR | ((flow->slots_with_data >> node->slot & 1) != 0 ? ROLE_MASKED : 0);
        if ((flow->site->plain_slots >> node->slot & 1) != 0)
            return 0;
        return flow->unkeyed_roles |
               ((flow->site->data_slots >> node->slot & 1) != 0 ? flow->data_roles : 0);
    case NODE_VARIABLE:
    case NODE_CLOSURE:
        return name_trace(flow, node, input, scope);
    case NODE_BIND:
    case NODE_REDUCE:
    case NODE_FOREACH:
        return binding_trace(flow, node, input, scope);
    case NODE_INDEX:
        (void)trace(flow, node->child[0], input, scope);
        return key_select(flow, trace(flow, node->child[1], input, scope), node->child[0]);
    case NODE_GETPATH:
        (void)trace(flow, node->child[0], input, scope);
        return path_select(flow, input, node->child[0]);
    case NODE_ITERATE:
        return members_select(flow, input);
    case NODE_PIPE:
    case NODE_STEP:
        return pipe_trace(flow, node, input, scope);
    case NODE_OPERATE:
        return operation_trace(flow, node, input, scope);
    case NODE_FORMAT:
        return masks_as(input, ROLE_TEXT);
    case NODE_TEXT:
        return masks_as(children_trace(flow, node, 0, input, scope), ROLE_TEXT);
    case NODE_IF:
        (void)trace(flow, node->child[0], input, scope);
        return children_trace(flow, node, 1, input, scope);
    case NODE_OBJECT:
        return object_trace(flow, node, input, scope);
    case NODE_NATIVE:
        return builtin_trace(flow, node, input, scope);
    case NODE_CALL:
        return node->hops == HOPS_TO_ROOT ? builtin_trace(flow, node, input, scope)
                                          : call_trace(flow, node, input, scope);
    default:
        break;
    }

    const unsigned roles = children_trace(flow, node, 0, input, scope);
    return node->kind == NODE_AND || node->kind == NODE_OR ? 0 : roles;
}

/* Returns the roles of the node's outputs. */
static unsigned trace(struct flow *flow, const struct node *node, unsigned input,
                      const struct binding *scope)
{
    if (--flow->fuel < 0 || flow->depth >= DEPTH_MAX) {
        if (flow->mentions_headers)
            misuse_note(flow, MISUSE_UNNAMED);
        return 0;
    }

    flow->depth++;
    const unsigned roles = kind_trace(flow, node, input, scope);
    flow->depth--;
    return roles;
}

/* NOLINTEND(misc-no-recursion) */

/* A variable has an error's `data` only in an expression that names it. */
static uint64_t slots_with_data_find(const struct header_site *site)
{
    const uint64_t errors = site->error_slots & site->expression->slots_used;
    uint64_t slots = 0;
    for (uint32_t slot = 0; slot < 64; slot++) {
        bool uses_whole = false, names_data = false;
        if ((errors >> slot & 1) == 0)
            continue;

        expression_note_member(site->expression, slot, BYTES_LITERAL("data"), &uses_whole,
                               &names_data);
        if (!uses_whole || names_data)
            slots |= (uint64_t)1 << slot;
    }
    return slots;
}

static unsigned input_roles(const struct flow *flow)
{
    switch (flow->site->input) {
    case HEADER_INPUT_ERROR:
        return ROLE_ERROR | ROLE_MASKED;
    case HEADER_INPUT_PLAIN:
        return 0;
    case HEADER_INPUT_DATA:
        break;
    }
    return flow->unkeyed_roles | flow->data_roles;
}

static void site_trace(struct flow *flow)
{
    const struct header_site *site = flow->site;
    flow->slots_with_data = slots_with_data_find(site);

    const unsigned output = trace(flow, site->expression->root, input_roles(flow), NULL);
    const unsigned stored = site->is_consumed ? masks_as(output, ROLE_TEXT) : output;

    store(flow, site->key, stored);
    if (!site->is_kept)
        return;

    if (site->outer_key.size > 0)
        store(flow, site->outer_key, holder_of(stored));
    const unsigned whole = site->key.size > 0 ? holder_of(stored) : stored & ROLES_WITH_MASKS;
    roles_add(flow, &flow->data_roles,
              (whole & ~(unsigned)ROLE_HOLDER) | masks_as(whole & ROLE_HOLDER, ROLE_STATE));
}

enum pawl_error header_flow_trace(const struct header_site *sites, struct arena *arena,
                                  struct header_reads *reads_out,
                                  struct header_finding *finding_out)
{
    struct flow flow = {.arena = arena, .reads = reads_out, .fuel = FUEL};
    *reads_out = (struct header_reads){};

    for (const struct header_site *at = sites; at != NULL; at = at->next) {
        const struct bytes text = at->expression->text;
        flow.has_grown |=
            at->input == HEADER_INPUT_ERROR || (at->error_slots & at->expression->slots_used) != 0;
        flow.mentions_headers |=
            text.size > 0 && memmem(text.data, text.size, "headers", 7) != NULL;
    }

    /* In a loop, an expression can read what a later one has stored. */
    while (flow.has_grown && !flow.is_failed) {
        flow.has_grown = false;
        for (flow.site = sites; flow.site != NULL; flow.site = flow.site->next)
            site_trace(&flow);
    }
    *finding_out = flow.finding;
    return flow.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
