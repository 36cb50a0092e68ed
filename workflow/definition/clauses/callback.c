#include "workflow/definition/clauses/callback.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/secret.h"

/* A call of a function has the connector's arguments inside its own. */
static enum pawl_error name_add(struct compile *compile, struct bytes secret,
                                struct template *arguments)
{
    if (arguments->kind != TEMPLATE_WITHIN)
        return compile_argument_add(compile, "callback", secret, arguments);
    struct template *parts = arena_array(compile->arena, 2, sizeof *parts);
    arguments->parts = memcpy(parts, arguments->parts, 2 * sizeof *parts);
    return name_add(compile, secret, &parts[1]);
}

enum pawl_error compile_callback(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"secret", NULL}, {NULL, NULL}};
    struct bytes secret, name;
    if (!bytes_equal(task->call_type, BYTES_LITERAL("http")) &&
        !bytes_equal(task->call_type, BYTES_LITERAL("openapi")))
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, MISPLACED_KEY, named_string("key", "callback")),
            "'callback' is allowed only on 'call: http' and 'call: openapi'; in a "
            "reusable task, set it on that call, and in your own worker, detach the "
            "step");
    TRY(node_want_map(compile, node, "callback"));
    TRY(node_want_keys(compile, node, "callback", rules));
    TRY(node_want(compile, node, "callback", "secret", &secret));
    TRY(node_want_string(compile, secret, "the name of a secret", &name));
    if (task->spec == NULL) /* lint has reported the arguments */
        return PAWL_OK;
    const struct secret_uses uses = secret_uses(task->spec, name);
    if (uses.is_divided)
        return compile_fail(compile, secret, PAWL_E_INVALID,
                            FINDING(compile, INVALID_CALLBACK, named_text("name", name)),
                            "the callback URL is a string, so '%.*s' has no members",
                            TEXT_OF(name));
    if (!uses.is_used)
        return compile_fail(compile, secret, PAWL_E_INVALID,
                            FINDING(compile, INVALID_CALLBACK, named_text("name", name)),
                            "the call never sends its callback URL; list '%.*s' in use.secrets, "
                            "and put ${ $secrets.%.*s } into 'with'",
                            TEXT_OF(name), TEXT_OF(name));
    if (task->compensation != NULL && secret_uses(task->compensation->with, name).is_used)
        return compile_fail(compile, secret, PAWL_E_INVALID,
                            FINDING(compile, INVALID_CALLBACK, named_text("name", name)),
                            "a compensation has no callback URL; remove '%.*s' from it",
                            TEXT_OF(name));
    struct template *arguments = ARENA_NEW(compile->arena, struct template);
    *arguments = *(const struct template *)task->spec;
    task->spec = arguments;
    task->callback_secret = name;
    return name_add(compile, secret, arguments);
}
