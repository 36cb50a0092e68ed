#include "programs/connect/script.h"

/* Given the descriptor's path as a file name, both interpreters would import from its directory
 * instead of the working directory. These loaders avoid that. */

static const char python_loader[] =
    "__file__ = '/proc/%d/fd/3' % __import__('os').getpid(); "
    "exec(compile(open(3, 'rb', closefd=False).read(), __file__, 'exec'))";

/* A script that does not compile as CommonJS is an ECMAScript module. */
static const char node_loader[] =
    "{"
    "  const Module = require('module'), file = require('path').resolve('script');"
    "  const source = require('fs').readFileSync('/dev/fd/3', 'utf8');"
    "  let isCommon = true;"
    "  try { require('vm').compileFunction(source.replace(/^#!/, '//'),"
    "                                      ['exports', 'require', 'module']); }"
    "  catch { isCommon = !Module.register; }"
    "  if (isCommon) {"
    "    const main = process.mainModule = new Module('.');"
    "    Object.assign(main, { filename: file, paths: module.paths });"
    "    main._compile(source, file);"
    "  } else {"
    "    const url = require('url').pathToFileURL(file).href;"
    "    const hooks = `let main; export const initialize = data => { main = data; },"
    "      resolve = (url, context, next) =>"
    "        url === main.url ? { url, shortCircuit: true } : next(url, context),"
    "      load = (url, context, next) => url === main.url"
    "        ? { format: 'module', source: main.source, shortCircuit: true }"
    "        : next(url, context);`;"
    "    Module.register('data:text/javascript,' + encodeURIComponent(hooks),"
    "                    { data: { url, source } });"
    "    import(url);"
    "  }"
    "}";

const char *const *script_words(struct bytes language)
{
    static const char *const python[] = {"python3", "-c", python_loader, NULL};
    static const char *const node[] = {"node", "-e", node_loader, "--", "script", NULL};
    if (bytes_equal(language, BYTES_LITERAL("python")))
        return python;
    if (bytes_equal(language, BYTES_LITERAL("js")) ||
        bytes_equal(language, BYTES_LITERAL("javascript")))
        return node;
    return NULL;
}
