#include "workflow/expression/header_flow.h"

#include "proto/base/array.h"
#include "workflow/expression/syntax/compile.h"

/* What a value may be, or be a list of. A set of these is called `roles`. */
enum { ROLE_ERROR = 1, ROLE_DATA = 2, ROLE_HEADERS = 4 };

/* An expression beyond these limits counts as one that can read any header. */
enum { FUEL = 2000000, DEPTH_MAX = 600 };

struct carrier {
    struct bytes key;
    unsigned roles;
};

struct flow {
    struct arena *arena;
    struct header_reads *reads;
    const struct header_site *site;
    struct carrier *carriers;
    size_t carrier_count, carrier_capacity;
    unsigned unkeyed_roles; /* stored under no known name, so any stored value may have them */
    int64_t fuel;
    unsigned depth;
    bool has_grown, is_failed;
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

static void unnamed_note(struct flow *flow)
{
    if (flow->reads->unnamed == NULL)
        flow->reads->unnamed = flow->site;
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

static struct carrier *carrier_find(struct flow *flow, struct bytes key)
{
    flow->fuel -= (int64_t)flow->carrier_count;
    for (size_t i = 0; i < flow->carrier_count; i++)
        if (bytes_equal(flow->carriers[i].key, key))
            return &flow->carriers[i];
    return NULL;
}

static void roles_add(struct flow *flow, unsigned *known, unsigned roles)
{
    flow->has_grown |= (roles & ~*known) != 0;
    *known |= roles;
}

static void store(struct flow *flow, struct bytes key, unsigned roles)
{
    if (key.size == 0) {
        if ((roles & ROLE_HEADERS) != 0) /* every later member could be a header */
            unnamed_note(flow);
        roles_add(flow, &flow->unkeyed_roles, roles & (ROLE_ERROR | ROLE_DATA));
        return;
    }
    if ((roles & ~flow->unkeyed_roles) == 0)
        return;

    struct carrier *carrier = carrier_find(flow, key);
    if (carrier == NULL) {
        if (!ARENA_RESERVE(flow->arena, &flow->carriers, &flow->carrier_capacity,
                           flow->carrier_count + 1)) {
            flow->is_failed = true;
            return;
        }
        carrier = &flow->carriers[flow->carrier_count++];
        *carrier = (struct carrier){.key = key};
    }
    roles_add(flow, &carrier->roles, roles);
}

/* Returns an empty view unless the node is a literal string. */
static struct bytes literal_of(const struct node *node)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING
               ? datum_bytes(node->constant)
               : bytes_of(NULL, 0);
}

static unsigned member_select(struct flow *flow, unsigned target, struct bytes key)
{
    const struct carrier *carrier = carrier_find(flow, key);
    unsigned roles = flow->unkeyed_roles | (carrier != NULL ? carrier->roles : 0);
    if ((target & ROLE_HEADERS) != 0)
        name_note(flow, key);
    if ((target & ROLE_ERROR) != 0 && bytes_equal(key, BYTES_LITERAL("data")))
        roles |= ROLE_DATA;
    if ((target & ROLE_DATA) != 0 && bytes_equal(key, BYTES_LITERAL("headers")))
        roles |= ROLE_HEADERS;
    return roles;
}

/* For an operation that can reach any member of its target. */
static unsigned members_select(struct flow *flow, unsigned target)
{
    if ((target & ROLE_HEADERS) != 0)
        unnamed_note(flow);
    return flow->unkeyed_roles | (target & (ROLE_ERROR | ROLE_DATA));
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

static void object_trace(struct flow *flow, const struct node *node, unsigned input,
                         const struct binding *scope)
{
    for (uint32_t i = 0; i + 1 < node->count; i += 2) {
        const struct node *key = node->child[i], *value = node->child[i + 1];
        (void)trace(flow, key, input, scope);
        store(flow, literal_of(key),
              value->kind == NODE_SAME ? key_select(flow, input, key)
                                       : trace(flow, value, input, scope));
    }
}

static bool is_named(const struct node *node, const char *name)
{
    return bytes_equal(node->name, bytes_string(name));
}

/* `=` does not read what it overwrites, and only `|=` gives the old value to its right side. */
static void assignment_trace(struct flow *flow, const struct node *node, unsigned input,
                             const struct binding *scope)
{
    const struct node *path = node->child[0];
    const unsigned old = is_named(node, "_assign") ? 0 : trace(flow, path, input, scope);
    store(flow, path->kind == NODE_INDEX ? literal_of(path->child[0]) : bytes_of(NULL, 0),
          trace(flow, node->child[1], is_named(node, "_modify") ? old : input, scope));
}

static unsigned builtin_trace(struct flow *flow, const struct node *node, unsigned input,
                              const struct binding *scope)
{
    static const char *const blind[] = {"has", "keys", "keys_unsorted", "length",
                                        "not", "type", "tojson",        "tostring"};

    if (is_named(node, "delpaths")) /* to delete a header is not to read it */
        return input;
    if (is_named(node, "_assign") || is_named(node, "_assign_alternative") ||
        is_named(node, "_modify")) {
        assignment_trace(flow, node, input, scope);
        return input;
    }
    if (is_named(node, "setpath")) {
        store(flow, bytes_of(NULL, 0), children_trace(flow, node, 0, input, scope));
        return input;
    }

    const unsigned arguments = children_trace(flow, node, 0, input, scope);
    for (size_t i = 0; i < sizeof blind / sizeof *blind; i++)
        if (is_named(node, blind[i]))
            return 0;
    return arguments | members_select(flow, input);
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
        return (flow->site->error_slots >> node->slot & 1) != 0 ? ROLE_ERROR : flow->unkeyed_roles;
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
        for (uint32_t i = 0; i < node->count; i++)
            input = trace(flow, node->child[i], input, scope);
        return input;
    case NODE_IF:
        (void)trace(flow, node->child[0], input, scope);
        return children_trace(flow, node, 1, input, scope);
    case NODE_OBJECT:
        object_trace(flow, node, input, scope);
        return 0;
    case NODE_NATIVE:
        return builtin_trace(flow, node, input, scope);
    case NODE_CALL:
        return node->hops == HOPS_TO_ROOT ? builtin_trace(flow, node, input, scope)
                                          : call_trace(flow, node, input, scope);
    default:
        break;
    }

    const unsigned roles = children_trace(flow, node, 0, input, scope);
    const bool is_scalar = node->kind == NODE_AND || node->kind == NODE_OR ||
                           node->kind == NODE_TEXT ||
                           (node->kind == NODE_OPERATE && node->operation >= OPERATE_EQUAL);
    return is_scalar ? 0 : roles;
}

/* Returns the roles of the node's outputs. */
static unsigned trace(struct flow *flow, const struct node *node, unsigned input,
                      const struct binding *scope)
{
    if (--flow->fuel < 0 || flow->depth >= DEPTH_MAX) {
        unnamed_note(flow);
        return 0;
    }

    flow->depth++;
    const unsigned roles = kind_trace(flow, node, input, scope);
    flow->depth--;
    return roles;
}

/* NOLINTEND(misc-no-recursion) */

static bool is_worth_tracing(const struct header_site *sites)
{
    bool has_error = false, has_headers = false;
    for (const struct header_site *at = sites; at != NULL; at = at->next) {
        const struct bytes text = at->expression->text;
        has_error |= at->has_error_input || (at->error_slots & at->expression->slots_used) != 0;
        has_headers |= text.size > 0 && memmem(text.data, text.size, "headers", 7) != NULL;
    }
    return has_error && has_headers;
}

enum pawl_error header_reads_find(const struct header_site *sites, struct arena *arena,
                                  struct header_reads *reads_out)
{
    struct flow flow = {
        .arena = arena, .reads = reads_out, .fuel = FUEL, .has_grown = is_worth_tracing(sites)};
    *reads_out = (struct header_reads){};

    /* In a loop, an expression can read what a later one has stored. */
    while (flow.has_grown && !flow.is_failed) {
        flow.has_grown = false;
        for (flow.site = sites; flow.site != NULL; flow.site = flow.site->next) {
            const unsigned input = flow.site->has_error_input ? ROLE_ERROR : flow.unkeyed_roles;
            const unsigned output = trace(&flow, flow.site->expression->root, input, NULL);
            if (!flow.site->is_consumed)
                store(&flow, flow.site->key, output);
        }
    }
    return flow.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
